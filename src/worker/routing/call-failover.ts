/**
 * One call at several members. A write goes to another member with the same request id, marked as a
 * second try, so it is done once. If its outcome stays unknown, the answer says so.
 */
import { Code, Errors } from '../../errors.ts'
import { MAX_CALL_TIMEOUT_MS, PROPOSAL_TIMEOUT_MS } from '../../limits.ts'
import { reasonOf } from '../context/reason.ts'
import type { Call, CallResponse, Outcome } from '../transport/call-batcher.ts'
import type { Caller } from './caller.ts'
import type { ClusterLocation } from './cluster-locations.ts'
import { backoffMs, type Retries, type Try, tryInTurn } from './failover.ts'
import type { MemberAddress } from './member-addresses.ts'
import { SHORTEST_TRY_MS, sendToMember } from './member-call.ts'

const RETRIES: Retries = { triesAtOne: 4, pauseMs: backoffMs }

/** The largest value of `Call.age_ms`. A larger age would wrap around and look recent. */
const MAX_AGE_MS = 2 ** 32 - 1

const TIMEOUT: CallResponse = Errors.timeout().fields
const UNKNOWN: CallResult = { response: { ...TIMEOUT, unknown: true } }

/** What came of a call. */
export interface CallResult {
  readonly response: CallResponse
  readonly address?: MemberAddress
  /** Every member said that it is blank. */
  readonly notCreated?: boolean
  /** Every member that was asked said that it has stopped. */
  readonly gone?: boolean
  /** A member that was asked before may have done the call. */
  readonly maybeDone?: boolean
}

/**
 * Asks one member after the other until one says how the call ended. `firstSentAt`: when it may
 * first have been sent, milliseconds since the epoch.
 */
export async function tryEach(
  call: Call,
  addresses: readonly MemberAddress[],
  deadline: number,
  location: ClusterLocation,
  caller: Caller,
  firstSentAt = Date.now(),
): Promise<CallResult> {
  const tries = new CallTries(call, firstSentAt)
  const time = { deadline, caller }
  const result = await tryInTurn(addresses, RETRIES, time, async (one) => {
    const { address, losses } = one
    const budget = budgetOf(one)
    // From the third try on, the call travels in a list of its own: if it breaks the member, other
    // calls are not lost with it.
    const outcome = await sendToMember(
      tries.callFor(budget),
      address,
      location,
      Date.now() + budget,
      caller,
      losses >= 2,
    )
    // The time that a member was at work does not count, so the next member has time to begin.
    if ('worked' in outcome && outcome.worked) {
      time.deadline = Math.max(time.deadline, Date.now() + PROPOSAL_TIMEOUT_MS)
    }
    return tries.onOutcome(outcome, address)
  })
  return result ?? tries.inVain(addresses.length)
}

/**
 * Milliseconds for one try: the other members get a share of the time that is left. A call that is
 * under way when they are over is waited for all the same (worker/transport/continuation.ts).
 */
function budgetOf({ left, waiting }: Try): number {
  const most = Math.min(left, MAX_CALL_TIMEOUT_MS)
  return waiting === 0 ? most : Math.min(most, Math.max(SHORTEST_TRY_MS, most / (waiting + 1)))
}

/** Guards what the tries of one call have come to. */
class CallTries {
  readonly #call: Call
  readonly #firstSentAt: number
  readonly #isWrite: boolean
  #uninitialized = 0
  #stopped = 0
  #maybeDone = false
  #rejection: CallResponse | undefined
  #tooLate: CallResponse | undefined
  /** The members that have rejected an attempt as too old. */
  #tooLateAt: readonly MemberAddress[] = []
  #attempts = 0

  constructor(call: Call, firstSentAt: number) {
    this.#call = call
    this.#firstSentAt = firstSentAt
    this.#isWrite = (call.requestId?.length ?? 0) > 0
  }

  /** The call as the next try sends it. */
  callFor(budget: number): Call {
    const { retry, clientAssignedId: named } = this.#call
    // A caller that chose the request ID may retry through another edge while this one fails over.
    const isRetry = retry || this.#maybeDone || (named && this.#attempts > 0)
    this.#attempts++
    const next = { ...this.#call, timeoutMs: Math.ceil(budget), retry: Boolean(isRetry || named) }
    // The age of a first attempt starts when it leaves the queue. Otherwise a long queue would make
    // every write in it too old.
    if (!isRetry) return next
    const sentAt = Date.now()
    return { ...next, sentAt, ageMs: Math.min(Math.max(0, sentAt - this.#firstSentAt), MAX_AGE_MS) }
  }

  onOutcome(outcome: Outcome, address: MemberAddress): CallResult | 'lost' | 'next' {
    if (outcome.kind === 'answered') return this.#onResponse(outcome.response, address)
    if (outcome.kind === 'refused') {
      return this.#isWrite && this.#maybeDone
        ? UNKNOWN
        : { response: Errors.tooManyRequests().fields }
    }
    if (outcome.kind === 'unsent') return 'next'
    this.#maybeDone = true
    return 'lost'
  }

  #onResponse(response: CallResponse, address: MemberAddress): CallResult | 'lost' | 'next' {
    const reason = reasonOf(response)
    if (reason === 'writeTooOld') return this.#onTooLate(response, address)
    if (response.unknown) this.#maybeDone = true
    // A member that refuses a second try before it looks at it does not know about the first.
    else if (this.#isWrite && this.#maybeDone && isTurnedAway(response)) return UNKNOWN
    // A token that this isolate has not seen to be good may be known to another member, which made
    // it just now.
    else if (response.code === Code.Unauthenticated && isUnknown(this.#call))
      this.#rejection = response
    // The member was promoted but has not applied that entry yet, or this edge's list is stale.
    else if (reason === 'learnerNotSupported') this.#rejection = response
    // Passing an overloaded member's calls on to the others would multiply the load.
    else if (response.code !== Code.Unavailable || reason === 'tooManyRequests')
      return { response, address, maybeDone: this.#maybeDone }
    else if (reason === 'uninitialized') this.#uninitialized++
    if (reason === 'stopped') this.#stopped++
    if (!response.unknown) this.#rejection = response
    return 'next'
  }

  /**
   * Another member may still be able to check the write: this one may have been offline when it was
   * first sent. This member also gets one more attempt, because the cause may be clock skew, which
   * the edge has just measured from the response.
   */
  #onTooLate(response: CallResponse, address: MemberAddress): 'lost' | 'next' {
    this.#tooLate = response
    this.#maybeDone = true
    if (this.#tooLateAt.includes(address)) return 'next'
    this.#tooLateAt = [...this.#tooLateAt, address]
    return 'lost'
  }

  /**
   * The result when no member said how the call ended; `asked`: how many members were to be asked.
   */
  inVain(asked: number): CallResult {
    const gone = this.#stopped === asked
    if (this.#tooLate !== undefined) return { response: this.#tooLate, maybeDone: true }
    if (this.#isWrite && this.#maybeDone) return { ...UNKNOWN, gone }
    return { response: this.#rejection ?? TIMEOUT, notCreated: this.#uninitialized === asked, gone }
  }
}

/** Whether nobody here knows yet that the call's token was ever given to anybody. */
function isUnknown({ token, authRequired: closed, tokenSeen: seen }: Call): boolean {
  return (token ?? '') !== '' && closed === true && seen !== true
}

/** Whether a member may return this error without proposing the write. */
function isTurnedAway(response: CallResponse): boolean {
  const { code } = response
  const reason = reasonOf(response)
  return (
    code === Code.ResourceExhausted ||
    code === Code.DataLoss ||
    code === Code.Unauthenticated ||
    code === Code.PermissionDenied ||
    reason === 'tooManyRequests' ||
    // clientv3 logs in again after this error and resends the write under a new request ID.
    reason === 'authOldRevision'
  )
}
