/**
 * The client that the edge uses to implement locks and elections. As in etcd's server, both are
 * built on key-value, lease and watch calls. Waiters use a watch socket, which allows the member to
 * hibernate.
 */

import { EMPTY } from '../../../base/bytes.ts'
import { Code, Errors, EtcdError } from '../../../errors/index.ts'
import { decode, encode, type Messages } from '../../../etcd/codec.ts'
import * as convert from '../../../etcd/convert.ts'
import { checkDeleteRange, checkTxn } from '../../../etcd/rpcs.ts'
import {
  LOCK_CALLS_CHECK_MS,
  PROPOSAL_TIMEOUT_MS,
  RETRY_AFTER_MS,
  WATCH_RETRY_MS,
} from '../../../limits.ts'
import type { RangeRequest, TxnRequest } from '../../../mvcc/model/types.ts'
import { type LeaseId, leaseId, NO_LEASE } from '../../../types.ts'
import type { CallContext, CallOptions } from '../../context/context.ts'
import {
  type CallResponse,
  type ClientCall,
  type MemberClient,
  Method,
} from '../../context/contract.ts'
import { pause, withJitter } from '../../transport/pause.ts'
import { buildCall, callMember, responseError } from '../members.ts'
import { sizeOfBatch } from '../responses.ts'
import type { RunningCall } from '../running-call.ts'
import { MemberWatchStream } from '../watch.ts'
import { QueuePosition } from './queue-positions.ts'
import { deleteRequest, releaseRequest } from './requests.ts'

/**
 * The TTL in seconds of the lease granted if the caller has none (concurrency.defaultSessionTTL).
 */
const SESSION_TTL = 60
/** The maximum number of attempts to remove a key from the queue. */
const MAX_RELEASE_ATTEMPTS = 3
/**
 * The maximum backoff between attempts to open a watch while there is no leader, in milliseconds.
 * An outage may be long, and the platform limits the number of subrequests.
 */
const LEADERLESS_PAUSE_MS = 5000
/** How long a waiter's read waits for a member to catch up, in milliseconds. */
const NEARBY_READ_MS = 1000

const DELETE_EVENT = 1

export type Header = Messages['ResponseHeader'] | undefined
export type KeyValue = Messages['KeyValue']

interface TxnResult {
  readonly header: Header
  readonly revision: bigint
  readonly succeeded: boolean
  /** The results of the transaction's range operations, in order. */
  readonly ranges: readonly Messages['RangeResponse'][]
}

function decodeTxnResult(body: Uint8Array): TxnResult {
  const { header, succeeded, responses } = decode('TxnResponse', body)
  const ranges = responses.flatMap((op) => op.responseRange ?? [])
  return { header, revision: header?.revision ?? 0n, succeeded, ranges }
}

/** Drops an error's code, as etcd's server does when it calls itself through an internal client. */
function withoutCode(error: EtcdError): EtcdError {
  return error.hasEtcdPrefix ? new EtcdError(Code.Unknown, error.message, error.reason) : error
}

/**
 * Makes the cluster calls for a single lock or election RPC, and tracks the caller's queue
 * position.
 */
export class ConcurrencyClient {
  readonly #running: RunningCall
  readonly #context: CallContext
  readonly #client: MemberClient
  readonly #options: CallOptions
  /** The caller's position in a queue, or null if it has none. */
  #position: QueuePosition | null = null
  #supersededTimer: ReturnType<typeof setInterval> | null = null
  /** The call that joins the queue. Set only while its outcome is unknown. */
  #unresolvedJoin: ClientCall | null = null
  /** Whether the last detached call failed because a member was overloaded. */
  #isOverloaded = false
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
    if (this.#supersededTimer !== null) clearInterval(this.#supersededTimer)
  }

  /**
   * Returns the time until the caller's deadline in milliseconds, or `fallbackMs` if there is no
   * deadline.
   */
  #timeLeft(fallbackMs: number): number {
    return this.#options.ownTimeout ? this.#running.deadline - Date.now() : fallbackMs
  }

  async #call(
    method: Method,
    body: Uint8Array,
    write: boolean,
    minRevision = 0,
  ): Promise<Uint8Array> {
    this.#signal.throwIfAborted()
    if (this.#context.subrequests.isExhausted) throw Errors.streamExpired()
    const leftMs = this.#timeLeft(this.#options.timeoutMs)
    const timeoutMs = minRevision > 0 ? Math.min(Math.ceil(leftMs / 2), NEARBY_READ_MS) : leftMs
    // The caller's request ID applies only to the RPC's main write, not to the lease grant.
    const requestId =
      write && method !== Method.LEASE_GRANT ? this.#context.options.requestId : null
    const call = buildCall(method, body, write, {
      ...this.#options,
      timeoutMs,
      requestId,
      minRevision,
    })
    const result = await callMember(this.#client, call, this.#options.ownTimeout)
    const error = responseError(result)
    if (error !== null) throw withoutCode(error)
    // Copy the body. A view would keep the whole response batch in memory while the call waits.
    const response = new Uint8Array(result.body ?? EMPTY)
    if (!write) this.#running.charge('response', response.length)
    return response
  }

  async txn(request: TxnRequest): Promise<TxnResult> {
    return decodeTxnResult(await this.#call(Method.TXN, encodeChecked(request), true))
  }

  async range(request: RangeRequest): Promise<Messages['RangeResponse']> {
    const body = encode('RangeRequest', request)
    return decode('RangeResponse', await this.#call(Method.RANGE, body, false))
  }

  /**
   * Runs several reads at the same revision, which is at least `minRevision`. They need a quorum
   * only if that is 0, or if the nearest member is behind or fails.
   */
  async ranges(requests: RangeRequest[], minRevision: bigint): Promise<TxnResult> {
    const body = encodeChecked({ kind: 'txn', compare: [], success: requests, failure: [] })
    try {
      return decodeTxnResult(await this.#call(Method.TXN, body, false, Number(minRevision)))
    } catch (e) {
      if (minRevision === 0n || !(e instanceof EtcdError) || e.reason === 'overloaded') throw e
      return this.ranges(requests, 0n)
    }
  }

  /** Deletes a key and returns the response header. */
  async delete(key: Uint8Array): Promise<Header> {
    const body = encode('DeleteRangeRequest', deleteRequest(key))
    try {
      checkDeleteRange(body)
    } catch (e) {
      throw e instanceof EtcdError ? withoutCode(e) : e
    }
    return decode('DeleteRangeResponse', await this.#call(Method.DELETE_RANGE, body, true)).header
  }

  /** Returns the caller's lease, or else grants a new one, which is never renewed. */
  async lease(requested: LeaseId): Promise<LeaseId> {
    this.#hasOwnLease = requested !== NO_LEASE
    if (this.#hasOwnLease) return requested
    const body = encode('LeaseGrantRequest', { TTL: SESSION_TTL })
    const response = await this.#call(Method.LEASE_GRANT, body, true)
    return leaseId(decode('LeaseGrantResponse', response).ID)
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
  ): AsyncGenerator<{
    readonly header: Header
    readonly isDelete: boolean
    readonly kv: KeyValue
  }> {
    let next = from
    for (let canceled = false; !canceled; await pause(withJitter(WATCH_RETRY_MS), this.#signal)) {
      const stream = await this.#openWatch()
      try {
        const createRequest = { key, rangeEnd, startRevision: next }
        await stream.send([encode('WatchRequest', { createRequest })])
        for await (const batch of stream) {
          this.#running.charge('response', sizeOfBatch(batch))
          for (const response of batch.map((message) => decode('WatchResponse', message))) {
            canceled ||= response.canceled
            for (const { type, kv = decode('KeyValue', EMPTY) } of response.events) {
              yield { header: response.header, isDelete: type === DELETE_EVENT, kv }
              next = Number(kv.modRevision) + 1
            }
          }
          if (canceled) break
        }
      } catch (e) {
        // Retry on a new socket, unless a binding's prefix check failed. That is the only error
        // that would recur.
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
      await pause(withJitter(ms), this.#signal)
    }
  }

  /**
   * Joins a queue. The write runs to completion even if the caller disconnects, because the edge
   * can only undo it if it knows the outcome.
   */
  async join(key: Uint8Array, request: TxnRequest): Promise<TxnResult> {
    this.#signal.throwIfAborted()
    const position = await QueuePosition.claim(this.#context.target.cluster, key, this.#signal)
    this.#position = position
    this.#signal.throwIfAborted()
    // Poll with this request's own timer, because another request cannot abort this one's work.
    this.#supersededTimer = setInterval(() => {
      if (position.isSuperseded) this.#running.abort(Errors.etcdTooManyRequests())
    }, LOCK_CALLS_CHECK_MS)
    const call = this.#detachedCall(request, this.#timeLeft(0))
    const response = await this.#sendDetached(call)
    if (response.unknown) this.#unresolvedJoin = call
    const error = responseError(response)
    if (error !== null) throw withoutCode(error)
    return decodeTxnResult(response.body ?? EMPTY)
  }

  /**
   * Records the create revision of the caller's key. If `needsRelease` is set, the key is deleted
   * unless the response is delivered.
   */
  onJoined(revision: bigint, needsRelease: boolean): void {
    this.#position?.onJoined(revision, needsRelease)
  }

  /** Whether there is a key to delete if the response is not delivered. */
  get needsRelease(): boolean {
    return this.#position?.needsRelease ?? false
  }

  /**
   * Releases the call's claim on its queue position. If `delivered` is false, the caller's key is
   * deleted. The exception is an expired session: the key is kept, because the caller will retry
   * with the same lease.
   */
  async settle(delivered: boolean): Promise<void> {
    const reason: EtcdError | undefined = this.#signal.reason
    if (reason?.reason === 'streamExpired' && this.#hasOwnLease) this.#position?.keep()
    else if (this.#unresolvedJoin !== null) await this.#resolveJoin(this.#unresolvedJoin)
    if (this.#position !== null) await this.#settle(this.#position, delivered)
  }

  async #settle(position: QueuePosition, delivered: boolean): Promise<void> {
    const revisions = position.settle(delivered)
    if (revisions.length === 0) return
    try {
      for (const revision of revisions)
        await this.#callWithRetries(this.#detachedCall(releaseRequest(position.key, revision)))
    } finally {
      position.onReleased()
    }
  }

  /**
   * Retries a join whose outcome is unknown. The retry either returns the first attempt's result or
   * joins the queue.
   */
  async #resolveJoin(call: ClientCall): Promise<void> {
    this.#unresolvedJoin = null
    const response = await this.#callWithRetries({ ...call, retry: true })
    if (responseError(response) !== null) return
    const { succeeded, revision } = decodeTxnResult(response.body ?? EMPTY)
    if (succeeded) this.onJoined(revision, true)
  }

  /** Retries a call until it succeeds, up to MAX_RELEASE_ATTEMPTS attempts in total. */
  async #callWithRetries(call: ClientCall): Promise<CallResponse> {
    let response = await this.#sendDetached(call)
    for (
      let attempts = 1;
      attempts < MAX_RELEASE_ATTEMPTS && responseError(response) !== null;
      attempts++
    )
      response = await this.#sendDetached({ ...call, retry: true })
    return response
  }

  #detachedCall(request: TxnRequest, atLeastMs = 0): ClientCall {
    const timeoutMs = Math.max(PROPOSAL_TIMEOUT_MS, atLeastMs)
    return buildCall(Method.TXN, encodeChecked(request), true, {
      ...this.#options,
      ownTimeout: false,
      timeoutMs,
    })
  }

  /**
   * Sends a call without the caller's signal, so that it is not dropped if the caller disconnects.
   *
   * The cleanup of a queue key is the only call that the edge repeats after `overloaded`, and it
   * waits first. An abandoned key would block the lock for as long as its lease is renewed.
   */
  async #sendDetached(call: ClientCall): Promise<CallResponse> {
    if (this.#isOverloaded) await pause(withJitter(RETRY_AFTER_MS))
    const { ports, target } = this.#context
    const client = ports.client(target, { ...this.#context, signal: undefined })
    const response = await callMember(client, call, false)
    this.#isOverloaded = response.reason === 'overloaded'
    return response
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
