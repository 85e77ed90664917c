/**
 * The wait queue behind locks and elections. Each waiter creates a key attached to its lease, and
 * the waiter with the oldest key holds the lock. The keys follow the same naming scheme as in
 * etcd's own clients, so those clients can contend for the same lock.
 */

import type { Caller, CallOptions } from './caller.ts'
import { BYTES, CALL_OPTIONS, check } from './check.ts'
import { QuorateError, toError } from './errors.ts'
import { type Bytes, KeySpace, toBytes } from './keys.ts'
import { grantLease, type Lease } from './lease.ts'
import { type Condition, revisionOf } from './operations.ts'
import { Txn } from './rpc.ts'
import { backoff, createDeadline, sleep, stopwatch } from './time.ts'
import { Watcher } from './watch.ts'

/** Options for `q.lock`, `q.tryLock` and `election.campaign`. */
export interface LockOptions {
  /** Stops waiting and leaves the queue when aborted. The call rejects with code `CANCELLED`. */
  readonly signal?: AbortSignal | undefined
  /** The maximum time to wait, in milliseconds. Default: no limit. */
  readonly timeout?: number | undefined
  /**
   * The time to live of the lock's lease, in seconds. If the holder crashes, the lock is released
   * after this time. Default: 30.
   */
  readonly ttl?: number | undefined
  /** An existing lease to use instead of granting a new one. `release` does not revoke it. */
  readonly lease?: Lease | undefined
}

/** The key space without a prefix. */
const UNPREFIXED = new KeySpace(new Uint8Array(0))
/** Range options that select the first key in a queue. */
export const OLDEST = {
  sort_target: 'CREATE',
  sort_order: 'ASCEND',
  limit: 1n,
  keys_only: true,
} as const
/** Call options for leaving a queue. If the call times out, the key expires with its lease. */
const LEAVE_OPTIONS = { timeout: 5000 } as const

/**
 * A held lock or election leadership, returned by `q.lock`, `q.tryLock` and `election.campaign`.
 * `await using` releases it at the end of the block.
 */
export class LockHandle {
  /**
   * A fencing token, which increases with each new holder of the lock. Pass it to external systems
   * so that they can reject requests from a stale holder.
   */
  readonly fence: bigint
  /** The lease that the lock is attached to. */
  readonly lease: Lease
  readonly #caller: Caller
  readonly #key: Uint8Array
  readonly #isOwnLease: boolean

  constructor(caller: Caller, key: Uint8Array, fence: bigint, lease: Lease, isOwnLease: boolean) {
    this.#caller = caller
    this.#key = key
    this.fence = fence
    this.lease = lease
    this.#isOwnLease = isOwnLease
  }

  /** Aborted when the lock may have been lost. Stop any work that depends on it. */
  get lost(): AbortSignal {
    return this.lease.lost
  }

  /**
   * Returns a condition that is true only while this handle holds the lock. The cluster evaluates
   * it atomically with the write, so it is safe regardless of clocks and pauses.
   *
   * ```ts
   * await using lock = await q.lock('report')
   * await q.put('report', await write(lock.lost), { if: lock.guard() })
   * ```
   */
  guard(): Condition {
    return () => ({ key: this.#key, target: 'CREATE', create_revision: this.fence })
  }

  /**
   * Updates the leader's value without a new election. Other clients see it through
   * `election.leader()` and `election.observe()`. Rejects with code `FAILED_PRECONDITION` if this
   * handle is no longer the leader.
   *
   * ```ts
   * await using lead = await q.election('scheduler').campaign('starting')
   * await lead.proclaim('http://10.0.0.7')
   * ```
   */
  async proclaim(value: Bytes, options?: CallOptions): Promise<void> {
    check('proclaim', arguments, { value: BYTES, options: CALL_OPTIONS })
    const put = { key: this.#key, value: toBytes(value), lease: this.lease.id }
    const request = { compare: [this.guard()(UNPREFIXED)], success: [{ request_put: put }] }
    const { succeeded } = await this.#caller.call(Txn, request, options)
    if (!succeeded) throw new QuorateError('FAILED_PRECONDITION', 'the lock is no longer held')
  }

  /**
   * Releases the lock, or resigns the leadership, so that the next waiter can acquire it.
   *
   * ```ts
   * const lock = await q.lock('report')
   * try {
   *   await write(lock.lost)
   * } finally {
   *   await lock.release()
   * }
   * ```
   */
  async release(options?: CallOptions): Promise<void> {
    check('release', arguments, { options: CALL_OPTIONS })
    if (this.#isOwnLease) return this.lease.revoke(options)
    const remove = { request_delete_range: { key: this.#key } }
    const request = { compare: [this.guard()(UNPREFIXED)], success: [remove] }
    await this.#caller.call(Txn, request, options)
  }

  /**
   * Like `release`, but ignores errors. If the cluster is unreachable, the lock expires with its
   * lease. If the caller supplied the lease, that lease keeps being renewed, so the release is
   * retried until it succeeds or the lease ends.
   */
  async [Symbol.asyncDispose](): Promise<void> {
    const release = () => this.release(LEAVE_OPTIONS)
    await (this.#isOwnLease ? release() : retryWhileLeased(this.lease, release)).catch(() => {})
  }
}

/**
 * Retries `attempt` until it succeeds or the lease ends. Otherwise a live lease could keep an
 * abandoned key in the queue, which would block all later waiters forever.
 */
async function retryWhileLeased<T>(lease: Lease, attempt: () => Promise<T>): Promise<T> {
  const age = stopwatch()
  for (;;) {
    try {
      return await attempt()
    } catch (thrown) {
      // Revoking a lease does not abort `lost`, so also stop after one TTL.
      const isLeaseOver = lease.lost.aborted || age() > lease.ttl * 1000
      if (isLeaseOver || !toError(thrown).retryable) throw thrown
    }
    // The call has already been retried, so use the longest backoff.
    await sleep(backoff(Number.POSITIVE_INFINITY), lease.lost)
  }
}

/** The range of all waiters' keys, relative to the queue's key space. */
export const ALL_WAITERS = { prefix: '/' } as const

/** One waiter in a queue. */
interface Waiter {
  readonly caller: Caller
  readonly waiters: { readonly key: Uint8Array; readonly range_end?: Uint8Array }
  /** This waiter's key. */
  readonly key: Uint8Array
  readonly signal: AbortSignal
}

/**
 * Joins a queue and waits to reach its front. If `shouldWait` is false and the queue is not empty,
 * resolves to null without joining.
 */
export async function acquire(
  caller: Caller,
  queue: KeySpace,
  value: Bytes,
  options: LockOptions,
  shouldWait: boolean,
): Promise<LockHandle | null> {
  const { timeout = Number.POSITIVE_INFINITY, ttl } = options
  const cut = createDeadline(timeout, options.signal)
  const { signal } = cut
  const isOwnLease = options.lease === undefined
  const noop = async (): Promise<void> => {}
  /** Cleans up on failure. An abandoned key would block all later waiters. */
  let leave = noop
  let removeListener = (): void => {}
  try {
    const lease = options.lease ?? (await grantLease(caller, ttl, { signal }))
    if (isOwnLease) leave = () => lease.revoke(LEAVE_OPTIONS)
    const { id, lost } = lease
    const onLost = (): void => cut.abort(toError(lost.reason))
    lost.addEventListener('abort', onLost)
    removeListener = () => lost.removeEventListener('abort', onLost)
    if (lost.aborted) onLost()
    signal.throwIfAborted()
    const key = queue.key(`/${id.toString(16)}`)
    const waiter = { caller, waiters: queue.range(ALL_WAITERS), key, signal }
    // If the caller supplied the lease, it outlives this call and would keep an abandoned key in
    // the queue. In that case, do not abort the join, and retry it if its outcome is unknown.
    const joinOptions = isOwnLease ? { signal } : {}
    const join = () => enqueue(waiter, toBytes(value), id, shouldWait, joinOptions)
    const { revision: seenRevision } = caller
    const { isNew, fence, first } = await join().catch(async (error: QuorateError) => {
      if (isOwnLease || error.outcome !== 'unknown') throw error
      const joined = await retryWhileLeased(lease, join)
      return { ...joined, isNew: (joined.fence ?? 0n) > seenRevision }
    })
    if (fence === undefined) return null
    const handle = new LockHandle(caller, key, fence, lease, isOwnLease)
    if (isNew) leave = () => handle[Symbol.asyncDispose]()
    signal.throwIfAborted()
    if (fence !== first) {
      if (!shouldWait) return null
      await waitForTurn(waiter, fence)
    }
    leave = noop
    return handle
  } finally {
    cut.release()
    removeListener()
    await leave().catch(() => {})
  }
}

/**
 * Adds this waiter's key to the queue. In the result, `fence` is the create revision of that key,
 * or undefined if the waiter did not join. `first` is the create revision of the first key in the
 * queue. `isNew` is false if the lease already had a key in the queue.
 */
async function enqueue(
  { caller, waiters, key }: Waiter,
  value: Uint8Array,
  lease: bigint,
  shouldWait: boolean,
  options: CallOptions,
): Promise<{
  readonly isNew: boolean
  readonly fence: bigint | undefined
  readonly first: bigint | undefined
}> {
  const oldest = { request_range: { ...waiters, ...OLDEST } }
  const isAbsent = { ...(shouldWait ? { key } : waiters), target: 'CREATE' } as const
  const request = {
    compare: [{ ...isAbsent, create_revision: 0n }],
    success: [{ request_put: { key, value, lease } }, oldest],
    failure: [{ request_range: { key, keys_only: true } }, oldest],
  }
  const response = await caller.call(Txn, request, options)
  const [own, first] = response.responses.map(({ response_range }) => response_range?.kvs[0])
  const isNew = response.succeeded
  const fence = isNew ? revisionOf(response) : own?.create_revision
  return { isNew, fence, first: first?.create_revision }
}

/** Resolves when all earlier waiters have left. Watches only the immediate predecessor. */
async function waitForTurn({ caller, waiters, key, signal }: Waiter, fence: bigint): Promise<void> {
  const predecessor = { ...OLDEST, sort_order: 'DESCEND', max_create_revision: fence - 1n } as const
  const success = [{ request_range: { key } }, { request_range: { ...waiters, ...predecessor } }]
  for (;;) {
    const response = await caller.call(Txn, { success }, { signal })
    const [own, next] = response.responses.map(({ response_range }) => response_range?.kvs[0])
    if (own?.create_revision !== fence)
      throw new QuorateError('NOT_FOUND', 'lease expired while waiting')
    if (next === undefined) return
    const options = { signal, startRevision: revisionOf(response) + 1n, only: 'delete' } as const
    try {
      for await (const _ of new Watcher(caller, UNPREFIXED, next.key, options)) break
    } catch (thrown) {
      // If the history was compacted before the watch resumed, read the queue again.
      if (toError(thrown).code !== 'OUT_OF_RANGE') throw thrown
    }
    if (signal.aborted) throw signal.reason
  }
}
