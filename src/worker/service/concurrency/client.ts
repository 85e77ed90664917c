/**
 * The client through which the edge implements locks and elections. As in etcd's server, they are
 * built from key-value, lease and watch calls. A waiter uses a watch socket, which lets the member
 * hibernate.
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
 * The TTL in seconds of the lease granted if the caller has none (concurrency.defaultSessionTTL).
 */
const SESSION_TTL = 60
/** The maximum number of attempts to remove a key from the queue. */
const GIVE_UP_TRIES = 3
/**
 * The maximum backoff between attempts to open a watch while there is no leader, in milliseconds.
 * An outage may be long, and the platform limits the number of subrequests.
 */
const LEADERLESS_PAUSE_MS = 5000

/** Drops an error's code, as etcd's server does when it calls itself through an internal client. */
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

  /** Milliseconds until the caller's deadline, or `fallbackMs` if it set none. */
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

  /** Runs several reads at the same revision. */
  async ranges(requests: RangeRequest[]): Promise<wire.TxnResult> {
    const body = encodeChecked({ kind: 'txn', compare: [], success: requests, failure: [] })
    return wire.decodeTxnResponse(await this.#call(Method.TXN, body, false))
  }

  /** Deletes a key and returns the response header. */
  async delete(key: Uint8Array): Promise<Uint8Array> {
    const body = convert.encodeDeleteRangeRequest(deletion(key))
    try {
      checkDeleteRange(body)
    } catch (e) {
      throw e instanceof EtcdError ? withoutCode(e) : e
    }
    return wire.decodeHeader(await this.#call(Method.DELETE_RANGE, body, true))
  }

  /** Returns the caller's lease, or else grants a new one, which is never renewed. */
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
   * Yields the events of a key, or of the keys up to `rangeEnd`, starting at revision `from`. It
   * resumes on another member if its socket breaks, and ends only if the watch is canceled, for
   * example by compaction. Throws the signal's reason once the call is aborted.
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
   * Opens a watch on a member that has a leader. A partitioned member would report no changes, and
   * its waiter would block everyone behind it.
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
   * Joins a queue. The write runs to completion even if the caller disconnects, because the edge
   * can only undo it if it knows the outcome.
   */
  async enter(key: Uint8Array, request: TxnRequest): Promise<wire.TxnResult> {
    this.#signal.throwIfAborted()
    const place = await Place.come(this.#context.target.cluster, key, this.#signal)
    this.#place = place
    this.#signal.throwIfAborted()
    // Poll with this request's own timer, because another request cannot abort this one's work.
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
   * Records the create revision of the caller's key. If `needsRelease` is set, the key is deleted
   * unless the response is delivered.
   */
  stand(revision: bigint, owed: boolean): void {
    this.#place?.stand(revision, owed)
  }

  /** Whether there is a key to delete if the response is not delivered. */
  get owes(): boolean {
    return this.#place?.owed ?? false
  }

  /**
   * Ends the call's part in the queue. If the response was not `delivered`, its key is deleted. The
   * key stays if the caller's session expired, because the caller then retries with its lease.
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

  /**
   * Resolves an unknown outcome with a retry, which either finds the first attempt or joins the
   * queue.
   */
  async #findOut(call: ClientCall): Promise<void> {
    this.#unsure = null
    const response = await this.#insist({ ...call, retry: true })
    if (errorOf(response) !== null) return
    const { succeeded, revision } = wire.decodeTxnResponse(response.body ?? NOTHING)
    if (succeeded) this.stand(BigInt(revision), true)
  }

  /** Retries a call until it succeeds, up to MAX_RELEASE_ATTEMPTS attempts in total. */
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
   * Sends a call without the caller's signal, so that it is not dropped if the caller disconnects.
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
