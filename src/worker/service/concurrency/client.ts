/**
 * The edge as a client of the cluster, for lock and election: etcd's server carries these calls out
 * by other calls. They wait on a watch at a member, over a socket for which the member need not
 * stay in memory.
 */

import { Code, Errors, EtcdError } from '../../../errors.ts'
import * as wire from '../../../etcd/concurrency.ts'
import * as convert from '../../../etcd/convert.ts'
import { checkDeleteRange, checkTxn } from '../../../etcd/rpcs.ts'
import { LOCK_CALLS_CHECK_MS, PROPOSAL_TIMEOUT_MS, WATCH_RETRY_MS } from '../../../limits.ts'
import type { RangeRequest, TxnRequest } from '../../../mvcc/model/types.ts'
import { type LeaseId, NO_LEASE } from '../../../types.ts'
import type { CallContext, CallOptions } from '../../context/context.ts'
import {
  type CallResponse,
  type ClientCall,
  type MemberClient,
  Method,
} from '../../context/contract.ts'
import { pause } from '../../transport/pause.ts'
import { callMember, callOf, errorOf } from '../members.ts'
import { sizeOfBatch } from '../responses.ts'
import type { RunningCall } from '../running-call.ts'
import { MemberWatchStream } from '../watch.ts'
import { Place } from './queue-places.ts'
import { deletion, giveUp } from './requests.ts'

const NOTHING = new Uint8Array(0)
/**
 * Seconds of the lease that is granted where the caller gives none (concurrency.defaultSessionTTL).
 */
const SESSION_TTL = 60
/** How often the edge tries to give a place up. */
const GIVE_UP_TRIES = 3
/**
 * Milliseconds between two tries to watch, at most, while no member knows a leader: the platform
 * lets a request make so many of its own, and an outage may be long.
 */
const LEADERLESS_PAUSE_MS = 5000

/** etcd's server calls itself through a client, and the errors lose their code on that way. */
function withoutCode(error: EtcdError): EtcdError {
  return error.hasEtcdPrefix ? new EtcdError(Code.Unknown, error.message, error.reason) : error
}

/** The calls that one lock or election RPC makes, and its position in a queue. */
export class Client {
  readonly #running: RunningCall
  readonly #context: CallContext
  readonly #client: MemberClient
  readonly #options: CallOptions
  /** The caller's position in a queue, or null if it has none. */
  #place: Place | null = null
  #overtakenTimer: ReturnType<typeof setInterval> | null = null
  /** The call that was to join the queue, if its outcome is unknown. */
  #unsure: ClientCall | null = null
  /** Whether the position belongs to the caller's own lease, so that a retry can find it. */
  #hasOwnLease = false

  constructor(call: RunningCall) {
    const { context } = call
    this.#running = call
    this.#context = context
    this.#options = { ...context.options, minRevision: 0, requestId: null }
    this.#client = context.ports.client(context.target, context)
  }

  get #signal(): AbortSignal {
    return this.#running.signal
  }

  /** Stops the timer. Call this when the RPC has its result. */
  close(): void {
    if (this.#overtakenTimer !== null) clearInterval(this.#overtakenTimer)
  }

  /** Milliseconds until the caller's deadline, or `otherwise` if it set none. */
  #timeLeft(otherwise: number): number {
    return this.#options.ownTimeout ? this.#running.deadline - Date.now() : otherwise
  }

  async #call(method: Method, body: Uint8Array, write: boolean): Promise<Uint8Array> {
    this.#signal.throwIfAborted()
    if (this.#context.subrequests.isExhausted) throw Errors.streamExpired()
    const timeoutMs = this.#timeLeft(this.#options.timeoutMs)
    // The caller's request ID belongs to its one write. Granting a lease is an extra one.
    const requestId =
      write && method !== Method.LEASE_GRANT ? this.#context.options.requestId : null
    const call = callOf(method, body, write, { ...this.#options, timeoutMs, requestId })
    const answer = await callMember(this.#client, call, this.#options.ownTimeout)
    const error = errorOf(answer)
    if (error !== null) throw withoutCode(error)
    // A copy, because a view would keep the whole batch of responses in memory while the call
    // waits.
    const response = new Uint8Array(answer.body ?? NOTHING)
    if (!write) this.#running.charge('response', response.length)
    return response
  }

  async txn(request: TxnRequest): Promise<wire.TxnResult> {
    return wire.decodeTxnResponse(await this.#call(Method.TXN, encodeChecked(request), true))
  }

  async range(request: RangeRequest): Promise<wire.RangeResult> {
    return wire.decodeRangeResponse(
      await this.#call(Method.RANGE, convert.encodeRangeRequest(request), false),
    )
  }

  /** Several reads of one state. */
  async ranges(requests: RangeRequest[]): Promise<wire.TxnResult> {
    const body = encodeChecked({ kind: 'txn', compare: [], success: requests, failure: [] })
    return wire.decodeTxnResponse(await this.#call(Method.TXN, body, false))
  }

  /** Deletes a key; returns the answer's header. */
  async delete(key: Uint8Array): Promise<Uint8Array> {
    const body = convert.encodeDeleteRangeRequest(deletion(key))
    try {
      checkDeleteRange(body)
    } catch (e) {
      throw e instanceof EtcdError ? withoutCode(e) : e
    }
    return wire.decodeHeader(await this.#call(Method.DELETE_RANGE, body, true))
  }

  /** The lease that the caller gives, or a new one, which nobody keeps alive. */
  async lease(given: LeaseId): Promise<LeaseId> {
    this.#hasOwnLease = given !== NO_LEASE
    if (this.#hasOwnLease) return given
    const body = convert.encodeLeaseGrantRequest({
      kind: 'leaseGrant',
      id: NO_LEASE,
      ttl: SESSION_TTL,
    })
    return wire.decodeLeaseGrantResponse(await this.#call(Method.LEASE_GRANT, body, true))
  }

  /**
   * Yields the events of a key, or of the keys up to `rangeEnd`, from a revision on. It resumes on
   * another member if its socket breaks, and ends only if the watch is cancelled, as by compaction.
   * Throws the signal's reason once the call is aborted.
   */
  async *events(
    key: Uint8Array,
    rangeEnd: Uint8Array,
    from: number,
  ): AsyncGenerator<wire.WatchedEvent> {
    let next = from
    for (let canceled = false; !canceled; await pause(WATCH_RETRY_MS, this.#signal)) {
      const stream = await this.#openWatch()
      try {
        await stream.send([wire.encodeWatchCreate(key, rangeEnd, next)])
        for await (const batch of stream) {
          this.#running.charge('response', sizeOfBatch(batch))
          for (const response of batch.map(wire.decodeWatchResponse)) {
            canceled ||= response.canceled
            yield* response.events
            next = Number(response.events.at(-1)?.kv.modRevision ?? next - 1) + 1
          }
          if (canceled) break
        }
      } catch (e) {
        // A binding's prefix check is the only error that a new socket would repeat.
        if (!(e instanceof EtcdError) || e.code === Code.PermissionDenied) throw e
      } finally {
        stream.close()
      }
    }
  }

  /**
   * Opens a watch at a member that knows a leader. A partitioned member would report no changes,
   * and its waiter would block everyone behind it.
   */
  async #openWatch(): Promise<MemberWatchStream> {
    for (let ms = WATCH_RETRY_MS; ; ms = Math.min(2 * ms, LEADERLESS_PAUSE_MS)) {
      this.#signal.throwIfAborted()
      try {
        return await MemberWatchStream.open(this.#running, true)
      } catch (e) {
        if (!(e instanceof EtcdError) || e.reason !== 'noLeader') throw e
      }
      await pause(ms, this.#signal)
    }
  }

  /**
   * Takes a place in a queue. The call is carried to its end even if the caller leaves: the edge
   * can undo only what it knows was done.
   */
  async enter(key: Uint8Array, request: TxnRequest): Promise<wire.TxnResult> {
    this.#signal.throwIfAborted()
    const place = await Place.come(this.#context.target.cluster, key, this.#signal)
    this.#place = place
    this.#signal.throwIfAborted()
    // A timer of this request's own, since another request can't end what belongs to this one.
    this.#overtakenTimer = setInterval(() => {
      if (place.isOvertaken) this.#running.abort(Errors.etcdTooManyRequests())
    }, LOCK_CALLS_CHECK_MS)
    const call = this.#aloneCall(request, this.#timeLeft(0))
    const response = await this.#askAlone(call)
    if (response.unknown) this.#unsure = call
    const error = errorOf(response)
    if (error !== null) throw withoutCode(error)
    return wire.decodeTxnResponse(response.body ?? NOTHING)
  }

  /**
   * The caller's key was created at this revision. `owed`: the place is given up unless the caller
   * is told of it.
   */
  stand(revision: bigint, owed: boolean): void {
    this.#place?.stand(revision, owed)
  }

  /** Whether there is something to undo if the caller does not hear the answer. */
  get owes(): boolean {
    return this.#place?.owed ?? false
  }

  /**
   * Ends the call's part in the queue. If the response was not `delivered`, the position is given
   * up. It stays if the caller's session expired, because the caller then retries with its lease.
   */
  async settle(delivered: boolean): Promise<void> {
    const reason: EtcdError | undefined = this.#signal.reason
    if (reason?.reason === 'streamExpired' && this.#hasOwnLease) this.#place?.keep()
    else if (this.#unsure !== null) await this.#findOut(this.#unsure)
    if (this.#place !== null) await this.#settle(this.#place, delivered)
  }

  async #settle(place: Place, told: boolean): Promise<void> {
    const revisions = place.settle(told)
    if (revisions.length === 0) return
    try {
      for (const revision of revisions)
        await this.#insist(this.#aloneCall(giveUp(place.key, revision)))
    } finally {
      place.cleared()
    }
  }

  /** Finds out whether the call took the place: a second try finds the first one, or takes it. */
  async #findOut(call: ClientCall): Promise<void> {
    this.#unsure = null
    const response = await this.#insist({ ...call, retry: true })
    if (errorOf(response) !== null) return
    const { succeeded, revision } = wire.decodeTxnResponse(response.body ?? NOTHING)
    if (succeeded) this.stand(BigInt(revision), true)
  }

  /** Asks until the outcome is known, at most GIVE_UP_TRIES times. */
  async #insist(call: ClientCall): Promise<CallResponse> {
    let response = await this.#askAlone(call)
    for (let tries = 1; tries < GIVE_UP_TRIES && errorOf(response) !== null; tries++)
      response = await this.#askAlone({ ...call, retry: true })
    return response
  }

  #aloneCall(request: TxnRequest, atLeastMs = 0): ClientCall {
    const timeoutMs = Math.max(PROPOSAL_TIMEOUT_MS, atLeastMs)
    return callOf(Method.TXN, encodeChecked(request), true, {
      ...this.#options,
      ownTimeout: false,
      timeoutMs,
    })
  }

  /**
   * Asks as a request of its own, with a time of its own: a call of the caller's request may be
   * dropped when the caller is gone.
   */
  #askAlone(call: ClientCall): Promise<CallResponse> {
    const { ports, target } = this.#context
    return callMember(ports.client(target, { ...this.#context, signal: undefined }), call, false)
  }
}

function encodeChecked(request: TxnRequest): Uint8Array {
  const body = convert.encodeTxnRequest(request)
  try {
    checkTxn(body)
  } catch (e) {
    throw e instanceof EtcdError ? withoutCode(e) : e
  }
  return body
}
