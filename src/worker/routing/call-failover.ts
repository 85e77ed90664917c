/**
 * Handles failover between members for a unary call. A write is resent with the same request ID and
 * marked as a retry, so it is applied at most once.
 */
import { isApiKey } from '../../base/api-key.ts'
import { Code, Errors, errorFields } from '../../errors/index.ts'
import {
  HEDGE_AFTER_MS,
  HEDGE_LINEARIZABLE_AFTER_MS,
  HEDGE_WAIT_MS,
  MAX_CALL_TIMEOUT_MS,
  PROPOSAL_TIMEOUT_MS,
} from '../../limits.ts'
import { Method } from '../context/contract.ts'
import { reasonOf } from '../context/reason.ts'
import type { Call, CallResponse, SendOutcome } from '../transport/call-batcher.ts'
import { isRefresh, isServedLocally, laneOf } from '../transport/lanes.ts'
import type { RoutingScope } from './caller.ts'
import type { ClusterLocation } from './cluster-locations.ts'
import { CALL_RETRIES, failOver, type MemberAttempt } from './failover.ts'
import { type Candidate, hedge } from './hedge.ts'
import { decisiveMembers, type MemberAddress } from './member-addresses.ts'
import { currentMembers, MIN_ATTEMPT_MS, sendToMember } from './member-call.ts'

/** The largest value of `Call.age_ms`. A larger age would wrap around and look recent. */
const MAX_AGE_MS = 2 ** 32 - 1

const TIMEOUT: CallResponse = errorFields('timeout')

/** The result of a call after failover. */
export interface FailoverResult {
  readonly response: CallResponse
  readonly address?: MemberAddress
  /** Whether every voter reported that it is uninitialized. */
  readonly notCreated?: boolean
  /** Whether every voter that was tried reported that it has stopped. */
  readonly allStopped?: boolean
  /** Whether an attempt may have been applied without its result being known. */
  readonly maybeApplied: boolean
}

type Stop = Omit<FailoverResult, 'maybeApplied'>

/**
 * Tries the members in order until one returns a definite result. `startedAt` is when the edge
 * began to route the call, and `firstSentAt` is the earliest time that it could have been sent.
 * Both are in milliseconds since the epoch.
 */
export async function callWithFailover(
  call: Call,
  addresses: readonly MemberAddress[],
  deadline: number,
  location: ClusterLocation,
  caller: RoutingScope,
  { startedAt = Date.now(), firstSentAt = Date.now() } = {},
): Promise<FailoverResult> {
  const attempts = new CallAttempts(call, addresses, firstSentAt)
  const limits = {
    deadline,
    caller,
    // Other calls must not be able to use up the retries that keep leases alive.
    budgetKey: laneOf(call) === 'keepalives' ? null : location.key,
    clusterKey: location.key,
    startedAt,
    delayMs: hedgeDelayMs(call),
  }
  const isHedged = Number.isFinite(limits.delayMs)
  const send = async (attempt: MemberAttempt, isHedge = false) => {
    const { address, losses } = attempt
    const budget = attemptTimeout(attempt, isHedged)
    // From the third attempt on, send the call in its own batch. This way, other calls are not lost
    // if this call is what crashes the member.
    const outcome = await sendToMember(
      attempts.callFor(budget, isHedge),
      address,
      location,
      Date.now() + budget,
      caller,
      losses >= 2,
    )
    // If the member was working on the call, extend the deadline to give the next member enough
    // time.
    if ('worked' in outcome && outcome.worked) {
      limits.deadline = Math.max(limits.deadline, Date.now() + PROPOSAL_TIMEOUT_MS)
    }
    return attempts.onOutcome(outcome, address)
  }
  const result = await (isHedged
    ? hedge(addresses, limits, (...attempt) => send(...attempt).then(toCandidate))
    : failOver(addresses, CALL_RETRIES, limits, send))
  return { ...(result ?? attempts.finalResult(location)), maybeApplied: attempts.maybeApplied }
}

/** Returns the milliseconds after which a call is hedged, or infinity if it never is. */
function hedgeDelayMs(call: Call): number {
  if (call.method === Method.CLUSTER_FIND) return HEDGE_AFTER_MS
  // A refresh may be waiting for this check.
  if (call.method === Method.AUTH_ADMIT && isApiKey(call.token) && isServedLocally(call))
    return HEDGE_AFTER_MS
  if (!isRefresh(call)) return Number.POSITIVE_INFINITY
  return isServedLocally(call) ? HEDGE_AFTER_MS : HEDGE_LINEARIZABLE_AFTER_MS
}

function toCandidate(result: Stop | 'lost' | 'next'): Candidate<Stop> | 'lost' | 'next' {
  if (typeof result === 'string') return result
  const { response } = result
  const reason = reasonOf(response)
  if (reason === 'tooManyRequests') return { kind: 'shed', value: result }
  if (reason === 'overloaded') return { kind: 'overloaded', value: result }
  return { kind: response.stale ? 'stale' : 'final', value: result }
}

/**
 * Returns the timeout for one attempt in milliseconds, leaving some time for the remaining members.
 * If the member is still working on the call when it expires, the edge keeps waiting
 * (transport/continuation.ts).
 */
function attemptTimeout({ remainingMs, membersLeft }: MemberAttempt, isHedged: boolean): number {
  const limit = Math.min(remainingMs, MAX_CALL_TIMEOUT_MS)
  if (membersLeft === 0) return limit
  // Hedged attempts overlap, so they need not share the time. But those that hang block their lane.
  const share = isHedged ? HEDGE_WAIT_MS : limit / (membersLeft + 1)
  return Math.min(limit, Math.max(MIN_ATTEMPT_MS, share))
}

/** Tracks the attempts of one call and decides whether to fail over. */
class CallAttempts {
  /** See FailoverResult. */
  maybeApplied = false
  readonly #call: Call
  readonly #addresses: readonly MemberAddress[]
  readonly #firstSentAt: number
  #uninitialized = 0
  #stopped = 0
  /** The members whose logs cannot hold the call's API key. */
  #withoutApiKey: readonly string[] = []
  #rejection: CallResponse | undefined
  #overloaded: CallResponse | undefined
  #tooOld: CallResponse | undefined
  /** The members that have rejected an attempt as too old. */
  #tooOldAt: readonly MemberAddress[] = []
  #attempts = 0

  constructor(call: Call, addresses: readonly MemberAddress[], firstSentAt: number) {
    this.#call = call
    this.#addresses = addresses
    this.#firstSentAt = firstSentAt
  }

  /** Returns the call to send in the next attempt. */
  callFor(budget: number, isHedge: boolean): Call {
    const { retry, clientAssignedId } = this.#call
    // A caller that chose the request ID may retry through another edge while this one fails over.
    const isRetry = retry || this.maybeApplied || (clientAssignedId && this.#attempts > 0)
    this.#attempts++
    const next = {
      ...this.#call,
      timeoutMs: Math.ceil(budget),
      retry: Boolean(isRetry || clientAssignedId),
      ...(isHedge && { hedge: true }),
    }
    // The age of a first attempt is measured from when it leaves the queue. Otherwise writes could
    // be rejected as too old just because the queue is long.
    if (!isRetry) return next
    const sentAt = Date.now()
    return { ...next, sentAt, ageMs: Math.min(Math.max(0, sentAt - this.#firstSentAt), MAX_AGE_MS) }
  }

  onOutcome(outcome: SendOutcome, address: MemberAddress): Stop | 'lost' | 'next' {
    if (outcome.kind === 'responded') return this.#onResponse(outcome.response, address)
    if (outcome.kind === 'rejected') return { response: Errors.tooManyRequests().fields }
    if (outcome.kind === 'unsent') return 'next'
    this.maybeApplied = true
    if (outcome.kind === 'lost') return 'lost'
    // One overloaded member may just have stalled. After two, more attempts would only add load.
    // `hedge` applies the same rule itself.
    const mayFailOver = !this.#overloaded && !Number.isFinite(hedgeDelayMs(this.#call))
    this.#overloaded = { ...Errors.overloaded().fields, unknown: isWrite(this.#call) }
    return mayFailOver ? 'next' : { response: this.#overloaded }
  }

  #onResponse(response: CallResponse, address: MemberAddress): Stop | 'lost' | 'next' {
    if (response.stale) return { response, address }
    const reason = reasonOf(response)
    if (response.unknown) this.maybeApplied = true
    if (reason === 'writeTooOld') return this.#onTooOld(response, address)
    // No other member is tried. One that has missed the restore would serve old data, and the write
    // limit applies to the whole cluster.
    if (reason === 'clusterReplacing' || reason === 'writeRateLimited') return { response }
    if (reason === 'apiKeyNotInLog') {
      this.#withoutApiKey = [...this.#withoutApiKey, address.object]
      this.#rejection ??= Errors.catchingUp().fields
      return 'next'
    }
    if (reason === 'stopped' && this.#isDecisive(address)) this.#stopped++
    if (response.unknown) return 'next'
    // Another member may have just issued a token that is new to this isolate. A learner may not
    // have applied its promotion yet, or this edge's list is stale.
    const mayBeStale =
      (response.code === Code.Unauthenticated && hasUnverifiedToken(this.#call)) ||
      reason === 'learnerNotSupported'
    // Passing the calls that a member sheds on to the others would multiply the load.
    const isUnavailable = response.code === Code.Unavailable && reason !== 'tooManyRequests'
    if (!mayBeStale && !isUnavailable) return { response, address }
    if (mayBeStale || this.#isDecisive(address)) this.#rejection = response
    if (reason === 'uninitialized' && this.#isDecisive(address)) this.#uninitialized++
    return 'next'
  }

  #isDecisive(address: MemberAddress): boolean {
    return decisiveMembers(this.#addresses).includes(address)
  }

  /**
   * Handles a write that a member rejected as too old to deduplicate. This member may have been
   * offline when the write was first sent, so another member may still be able to check it. The
   * cause could also be clock skew. The edge has just measured the skew from the response, so this
   * member gets one more attempt too.
   */
  #onTooOld(response: CallResponse, address: MemberAddress): 'lost' | 'next' {
    this.#tooOld = response
    if (this.#tooOldAt.includes(address)) return 'next'
    this.#tooOldAt = [...this.#tooOldAt, address]
    return 'lost'
  }

  /** Returns the result to report when no member returned a definite result. */
  finalResult(location: ClusterLocation): Stop {
    // A valid key is in the logs of a majority, even if the call was addressed to one member.
    const voters = decisiveMembers(currentMembers(location))
    if (
      2 * voters.filter(({ object }) => this.#withoutApiKey.includes(object)).length >
      voters.length
    )
      return { response: Errors.invalidAuthToken().fields }
    const memberCount = decisiveMembers(this.#addresses).length
    if (this.#tooOld !== undefined) return { response: this.#tooOld }
    return {
      response: this.#rejection ?? this.#overloaded ?? TIMEOUT,
      notCreated: this.#uninitialized === memberCount,
      allStopped: this.#stopped === memberCount,
    }
  }
}

/**
 * Reports whether the call has a token that this isolate has never seen a member accept. API keys
 * do not count, because a member rejects one only if it is certain.
 */
function hasUnverifiedToken({ token, authRequired, tokenSeen }: Call): boolean {
  return (token ?? '') !== '' && authRequired === true && tokenSeen !== true && !isApiKey(token)
}

export function isWrite({ requestId }: Call): boolean {
  return (requestId?.length ?? 0) > 0
}

/**
 * Returns the response for a write of which an earlier attempt may have been applied. An error that
 * the log did not record only describes the last attempt, so the outcome is unknown. Its code is
 * replaced too, because clientv3 resends the write under a new request ID after some errors.
 */
export function afterUnknownAttempt(response: CallResponse): CallResponse {
  const isConclusive = !response.code || response.recorded || response.unknown
  return isConclusive ? response : { ...TIMEOUT, unknown: true }
}
