/**
 * Fails a call over from one member to the next. A write is resent with the same request ID and
 * marked as a retry, so it is applied at most once. If an attempt may have been applied and none
 * has a definite result, the response reports an unknown outcome.
 */
import { Code, Errors } from '../../errors.ts'
import { MAX_CALL_TIMEOUT_MS, PROPOSAL_TIMEOUT_MS } from '../../limits.ts'
import { reasonOf } from '../context/reason.ts'
import type { Call, CallResponse, SendOutcome } from '../transport/call-batcher.ts'
import type { RoutingScope } from './caller.ts'
import type { ClusterLocation } from './cluster-locations.ts'
import { backoffMs, failOver, type MemberAttempt, type RetryPolicy } from './failover.ts'
import type { MemberAddress } from './member-addresses.ts'
import { MIN_ATTEMPT_MS, sendToMember } from './member-call.ts'

const RETRIES: RetryPolicy = { maxAttempts: 4, pauseMs: backoffMs }

/** The largest value of `Call.age_ms`. A larger age would wrap around and look recent. */
const MAX_AGE_MS = 2 ** 32 - 1

const TIMEOUT: CallResponse = Errors.timeout().fields
const UNKNOWN: FailoverResult = { response: { ...TIMEOUT, unknown: true } }

/** The result of a call after failover. */
export interface FailoverResult {
  readonly response: CallResponse
  readonly address?: MemberAddress
  /** Whether every member reported that it is uninitialized. */
  readonly notCreated?: boolean
  /** Whether every member that was tried reported that it has stopped. */
  readonly allStopped?: boolean
  /** Whether an earlier attempt may have been applied. */
  readonly maybeApplied?: boolean
}

/**
 * Tries the members in order until one returns a definite result. `firstSentAt` is the earliest
 * time at which the call may have been sent, in milliseconds since the epoch.
 */
export async function callWithFailover(
  call: Call,
  addresses: readonly MemberAddress[],
  deadline: number,
  location: ClusterLocation,
  caller: RoutingScope,
  firstSentAt = Date.now(),
): Promise<FailoverResult> {
  const attempts = new CallAttempts(call, firstSentAt)
  const time = { deadline, caller }
  const result = await failOver(addresses, RETRIES, time, async (attempt) => {
    const { address, losses } = attempt
    const budget = attemptTimeout(attempt)
    // From the third attempt on, the call is sent in its own batch. If it crashes the member, it
    // does not take other calls with it.
    const outcome = await sendToMember(
      attempts.callFor(budget),
      address,
      location,
      Date.now() + budget,
      caller,
      losses >= 2,
    )
    // Time that a member spent working on the call does not count, so the next one gets a chance.
    if ('worked' in outcome && outcome.worked) {
      time.deadline = Math.max(time.deadline, Date.now() + PROPOSAL_TIMEOUT_MS)
    }
    return attempts.onOutcome(outcome, address)
  })
  return result ?? attempts.finalResult(addresses.length)
}

/**
 * Returns the timeout of one attempt in milliseconds, leaving a share for the remaining members. A
 * call that is still running at the timeout is awaited anyway (transport/continuation.ts).
 */
function attemptTimeout({ remainingMs, membersLeft }: MemberAttempt): number {
  const limit = Math.min(remainingMs, MAX_CALL_TIMEOUT_MS)
  return membersLeft === 0
    ? limit
    : Math.min(limit, Math.max(MIN_ATTEMPT_MS, limit / (membersLeft + 1)))
}

/** Tracks the attempts of one call and decides whether to fail over. */
class CallAttempts {
  readonly #call: Call
  readonly #firstSentAt: number
  readonly #isWrite: boolean
  #uninitialized = 0
  #stopped = 0
  #maybeApplied = false
  #rejection: CallResponse | undefined
  #tooOld: CallResponse | undefined
  /** The members that have rejected an attempt as too old. */
  #tooOldAt: readonly MemberAddress[] = []
  #attempts = 0

  constructor(call: Call, firstSentAt: number) {
    this.#call = call
    this.#firstSentAt = firstSentAt
    this.#isWrite = (call.requestId?.length ?? 0) > 0
  }

  /** Returns the call to send in the next attempt. */
  callFor(budget: number): Call {
    const { retry, clientAssignedId } = this.#call
    // A caller that chose the request ID may retry through another edge while this one fails over.
    const isRetry = retry || this.#maybeApplied || (clientAssignedId && this.#attempts > 0)
    this.#attempts++
    const next = {
      ...this.#call,
      timeoutMs: Math.ceil(budget),
      retry: Boolean(isRetry || clientAssignedId),
    }
    // The age of a first attempt starts when it leaves the queue. Otherwise a long queue would make
    // every write in it too old.
    if (!isRetry) return next
    const sentAt = Date.now()
    return { ...next, sentAt, ageMs: Math.min(Math.max(0, sentAt - this.#firstSentAt), MAX_AGE_MS) }
  }

  onOutcome(outcome: SendOutcome, address: MemberAddress): FailoverResult | 'lost' | 'next' {
    if (outcome.kind === 'responded') return this.#onResponse(outcome.response, address)
    if (outcome.kind === 'rejected') {
      return this.#isWrite && this.#maybeApplied
        ? UNKNOWN
        : { response: Errors.tooManyRequests().fields }
    }
    if (outcome.kind === 'unsent') return 'next'
    this.#maybeApplied = true
    return 'lost'
  }

  #onResponse(response: CallResponse, address: MemberAddress): FailoverResult | 'lost' | 'next' {
    const reason = reasonOf(response)
    if (reason === 'writeTooOld') return this.#onTooOld(response, address)
    if (response.unknown) this.#maybeApplied = true
    // This error precedes deduplication, so it says nothing about the earlier attempt.
    else if (this.#isWrite && this.#maybeApplied && mayPrecedeProposal(response)) return UNKNOWN
    // Another member may know a token that is new to this isolate, because it has just issued it.
    else if (response.code === Code.Unauthenticated && hasUnverifiedToken(this.#call))
      this.#rejection = response
    // The member was promoted but has not applied that entry yet, or this edge's list is stale.
    else if (reason === 'learnerNotSupported') this.#rejection = response
    // Passing an overloaded member's calls on to the others would multiply the load.
    else if (response.code !== Code.Unavailable || reason === 'tooManyRequests')
      return { response, address, maybeApplied: this.#maybeApplied }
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
  #onTooOld(response: CallResponse, address: MemberAddress): 'lost' | 'next' {
    this.#tooOld = response
    this.#maybeApplied = true
    if (this.#tooOldAt.includes(address)) return 'next'
    this.#tooOldAt = [...this.#tooOldAt, address]
    return 'lost'
  }

  /** Returns the result if none of the `memberCount` members gave a definite one. */
  finalResult(memberCount: number): FailoverResult {
    const allStopped = this.#stopped === memberCount
    if (this.#tooOld !== undefined) return { response: this.#tooOld, maybeApplied: true }
    if (this.#isWrite && this.#maybeApplied) return { ...UNKNOWN, allStopped }
    return {
      response: this.#rejection ?? TIMEOUT,
      notCreated: this.#uninitialized === memberCount,
      allStopped,
    }
  }
}

/** Reports whether the call has a token that this isolate has never seen a member accept. */
function hasUnverifiedToken({ token, authRequired, tokenSeen }: Call): boolean {
  return (token ?? '') !== '' && authRequired === true && tokenSeen !== true
}

/** Reports whether a member may return this error without proposing the write. */
function mayPrecedeProposal(response: CallResponse): boolean {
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
