/**
 * The wait queue behind locks and elections. Each waiter creates a key attached to its lease, and
 * the waiter with the oldest key holds the lock. The keys follow the same naming scheme as in
 * etcd's own clients, so those clients can contend for the same lock.
 */

import { waitUntil } from '#wait-until'
import { BYTES, CALL, CALL_OPTIONS, check, integer, settings } from '../base/check.ts'
import { isRejection, QuorateError, toError } from '../base/errors.ts'
import { type Bytes, KeySpace, toBytes, toText } from '../base/keys.ts'
import { abortable, backoff, createDeadline, pause, sleep } from '../base/time.ts'
import type { KeyValue } from '../generated/messages.ts'
import { Range, Txn } from '../generated/rpcs.ts'
import { CLEANUP_OPTIONS, randomLeaseId, writeDuringGrant } from '../kv/grant.ts'
import { ReadTxn, readNearby } from '../kv/nearby.ts'
import { type Condition, revisionOf } from '../kv/operations.ts'
import { startWatch } from '../kv/watch.ts'
import { type Caller, type CallOptions, isWorker } from '../transport/caller.ts'
import { grantLease, isOverdue, type Lease, renewalChecks, startRenewalGap } from './lease.ts'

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
}

export const LOCK_OPTIONS = settings({ ...CALL, ttl: integer(1) })

/** The key space without a prefix. */
const UNPREFIXED = new KeySpace(new Uint8Array(0))
/** Range options that select the first key in a queue. `keys_only` would omit the key's lease. */
export const OLDEST = { sort_target: 'CREATE', sort_order: 'ASCEND', limit: 1n } as const

/** For each lock that keeps a Worker's request alive, a function that stops doing so. */
const extensions = new WeakMap<LockHandle, () => void>()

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

  constructor(caller: Caller, key: Uint8Array, fence: bigint, lease: Lease) {
    this.#caller = caller
    this.#key = key
    this.fence = fence
    this.lease = lease
    renewalChecks.set(lease, async (context) => {
      const request = { key, keys_only: true, quorate_passive: true }
      const { kvs } = await caller.call(Range, request, context)
      if (kvs[0]?.create_revision !== fence) throw lockLostError()
    })
  }

  /**
   * Aborted when the lock may have been lost: its lease may have expired, or its key was deleted up
   * to one TTL ago. Stop any work that depends on it.
   */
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
    return () => isCreatedAt(this.#key, this.fence)
  }

  /**
   * Updates the leader's value without a new election. Other clients see it through
   * `election.leader()` and `election.observe()`. Rejects with reason `lockLost` if this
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
    if (!succeeded) throw lockLostError()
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
    const releasing = this.lease.revoke(options)
    waitUntil(releasing.catch(() => {}).then(extensions.get(this)))
    await releasing
  }

  /**
   * Returns the lock's lease, and its fencing token as a decimal string, for `JSON.stringify`.
   *
   * ```ts
   * await using lock = await q.lock('report')
   * JSON.stringify(lock) // {"fence":"42","lease":{"id":"7587869165532041223","ttl":30}}
   * ```
   */
  toJSON(): { readonly fence: string; readonly lease: ReturnType<Lease['toJSON']> } {
    return { fence: String(this.fence), lease: this.lease.toJSON() }
  }

  /**
   * Like `release`, but ignores errors. If the cluster is unreachable, the lock expires with its
   * lease.
   */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.release(CLEANUP_OPTIONS).catch(() => {})
  }
}

function isCreatedAt(key: Uint8Array, fence: bigint): ReturnType<Condition> {
  return { key, target: 'CREATE', create_revision: fence }
}

function lockLostError(): QuorateError {
  const message = "the lock's key was deleted, or its lease has expired"
  return new QuorateError('FAILED_PRECONDITION', message, { reason: 'lockLost' })
}

/** The range of all waiters' keys, relative to the queue's key space. */
export const ALL_WAITERS = { prefix: '/' } as const

/** Returns the key of the waiter with this lease, relative to the queue's key space. */
const waiterKey = (lease: bigint): string => `/${lease.toString(16)}`

/**
 * Throws if `kv`, a key in the queue's range, is not one of its waiters. Such a key is data or
 * belongs to a nested lock, and may never be deleted. It cannot be skipped, because the cluster
 * cannot filter it out and etcd's clients would still wait for it.
 */
export function assertWaiter(queue: KeySpace, kv: KeyValue | undefined): void {
  if (kv === undefined) return
  // Some clients, such as the `etcd3` package, write the lease ID in decimal.
  const waiterKeys = kv.lease === 0n ? [] : [waiterKey(kv.lease), `/${kv.lease}`]
  if (waiterKeys.includes(toText(queue.strip(kv.key)))) return
  const [name, key] = [queue.key(''), kv.key].map((bytes) => toText(bytes.subarray(0, 200)))
  throw new QuorateError(
    'FAILED_PRECONDITION',
    `cannot use ${JSON.stringify(name)} for a lock or election, because the key ` +
      `${JSON.stringify(key)} exists under it. Choose a name that has no other keys or locks under it`,
    { reason: 'lockNameInUse' },
  )
}

/** One waiter in a queue. */
interface Waiter {
  readonly caller: Caller
  readonly queue: KeySpace
  readonly leaseId: bigint
  readonly key: Uint8Array
  readonly value: Uint8Array
  readonly shouldWait: boolean
  /** Aborted when the call is canceled or times out, or when the lease is lost. */
  readonly signal: AbortSignal
}

/** The result of an attempt to join a queue. */
interface Position {
  /** The create revision of the waiter's key, or undefined if the waiter did not join. */
  readonly fence: bigint | undefined
  /** The first key in the queue. */
  readonly first: KeyValue | undefined
}

/**
 * Joins a queue and waits to reach its front. If `shouldWait` is false and the queue is not empty,
 * resolves to null without joining.
 */
export function acquire(...args: Parameters<typeof joinAndWait>): Promise<LockHandle | null> {
  const acquiring = joinAndWait(...args)
  // If its visitor disconnects, a Worker's request ends without running `finally`, and its key
  // would block the queue. Keep it alive, so that it acquires and releases the lock itself.
  if (isWorker) waitUntil(acquiring.then(whileHeld, () => {}))
  return acquiring
}

/**
 * Resolves when the lock is released or lost, and at the latest before its next renewal. A lock
 * that is never released therefore still expires after its TTL.
 */
async function whileHeld(handle: LockHandle | null): Promise<void> {
  if (handle === null) return
  const released = new Promise<void>((resolve) => extensions.set(handle, resolve))
  await pause(startRenewalGap(handle.lease), handle.lost, released)
}

async function joinAndWait(
  caller: Caller,
  queue: KeySpace,
  value: Bytes,
  options: LockOptions,
  shouldWait: boolean,
): Promise<LockHandle | null> {
  const { timeout = Number.POSITIVE_INFINITY, ttl } = options
  const { signal, abort, release } = createDeadline(timeout, options.signal)
  const done = new AbortController()
  const abortIfLost = ({ lost }: Lease): void => {
    const onLost = (): void => abort(toError(lost.reason))
    if (lost.aborted) onLost()
    else lost.addEventListener('abort', onLost, { signal: done.signal })
  }
  // Closing the client also ends its leases, but not one whose grant is still in flight.
  const unregister = caller.onClose(() =>
    abort(new QuorateError('CANCELLED', 'the client was closed')),
  )
  try {
    signal.throwIfAborted()
    const leaseId = randomLeaseId()
    const key = queue.key(waiterKey(leaseId))
    const waiter = { caller, queue, leaseId, key, value: toBytes(value), shouldWait, signal }
    // Do not abort the grant, because the lease can only be revoked if its response arrives.
    const grant = grantLease(caller, ttl, {}, leaseId)
    grant.then(abortIfLost, () => {})
    return await acquireDuringGrant(waiter, grant)
  } finally {
    release()
    unregister()
    done.abort()
  }
}

/** Acquires a lock with a new lease, whose `grant` is still in flight. */
async function acquireDuringGrant(
  waiter: Waiter,
  grant: Promise<Lease>,
): Promise<LockHandle | null> {
  const { caller, key, signal } = waiter
  let isGrantPending = true
  const onSettled = (): void => {
    isGrantPending = false
  }
  grant.then(onSettled, onSettled)
  let position: Position | undefined
  /** Leaves the queue, because an abandoned key would block all later waiters. */
  const leave = (): Promise<void> =>
    grant
      .then(
        (lease) => lease.revoke(CLEANUP_OPTIONS),
        async () => {
          // The lease may belong to another client, so delete only the key that this call created.
          if (position?.fence === undefined) return
          const compare = [isCreatedAt(key, position.fence)]
          const success = [{ request_delete_range: { key } }]
          await caller.call(Txn, { compare, success }, CLEANUP_OPTIONS)
        },
      )
      .catch(() => {})
  try {
    position = await writeDuringGrant(grant, signal, () => enqueue(waiter))
    const { fence, first } = position
    if (fence === undefined && !waiter.shouldWait) assertWaiter(waiter.queue, first)
    else {
      const lease = await abortable(signal, grant)
      signal.throwIfAborted()
      // Another client has written a key with this name, and two holders must never share one.
      if (fence === undefined) throw lockLostError()
      if (fence !== first?.create_revision) {
        assertWaiter(waiter.queue, first)
        await waitUntilFirst(waiter, fence, lease)
      }
      return new LockHandle(caller, key, fence, lease)
    }
  } catch (thrown) {
    const leaving = leave()
    waitUntil(leaving)
    // A pending grant can take much longer than this call's timeout.
    if (!isGrantPending) await leaving
    throw thrown
  }
  // The lease has no keys, so it blocks no other waiter, and the caller does not have to wait.
  waitUntil(leave())
  return null
}

/** Adds the waiter's key to the queue. A waiter that should not wait joins only an empty queue. */
async function enqueue(waiter: Waiter): Promise<Position> {
  const { caller, queue, leaseId: lease, key, value, shouldWait, signal } = waiter
  const waiters = queue.range(ALL_WAITERS)
  const oldest = { request_range: { ...waiters, ...OLDEST } }
  const isAbsent = { ...(shouldWait ? { key } : waiters), target: 'CREATE' } as const
  const request = {
    compare: [{ ...isAbsent, create_revision: 0n }],
    success: [{ request_put: { key, value, lease } }, oldest],
    failure: [oldest],
  }
  const response = await caller.call(Txn, request, { signal })
  const first = response.responses.at(-1)?.response_range?.kvs[0]
  return { fence: response.succeeded ? revisionOf(response) : undefined, first }
}

/**
 * Resolves when all earlier waiters have left. Watches only the immediate predecessor. No earlier
 * waiter can appear after the fence, so any member that has applied it can show that none is left.
 */
async function waitUntilFirst(
  { caller, queue, key, signal }: Waiter,
  fence: bigint,
  lease: Lease,
): Promise<void> {
  const waiters = queue.range(ALL_WAITERS)
  const predecessor = { ...OLDEST, sort_order: 'DESCEND', max_create_revision: fence - 1n } as const
  const ranges = [{ key }, { ...waiters, ...predecessor }]
  const request = (serializable: boolean) => ({
    success: ranges.map((range) => ({ request_range: { ...range, serializable } })),
  })
  const { cluster } = caller
  let seen = fence
  for (let failures = 0; ; ) {
    try {
      if (caller.revision > seen) seen = caller.revision
      const floor = { cluster, revision: seen }
      // A lagging member may still have the key of an expired lease, or a compacted revision.
      const context = { signal, patienceMs: failures > 0 || isOverdue(lease) ? 0 : undefined }
      const { response, isLinearizable } = await readNearby(
        caller,
        ReadTxn,
        request,
        floor,
        context,
      )
      if (!isLinearizable && isOverdue(lease)) continue
      const [own, next] = response.responses.map(({ response_range }) => response_range?.kvs[0])
      if (own?.create_revision !== fence) throw lockLostError()
      if (next === undefined) return
      assertWaiter(queue, next)
      const options = { signal, startRevision: revisionOf(response) + 1n, only: 'delete' } as const
      for await (const release of await startWatch(caller, UNPREFIXED, next.key, options)) {
        seen = release.revision
        failures = 0
        break
      }
    } catch (thrown) {
      // After an outage or a compaction, read the queue again. Losing the lease ends the wait.
      const error = toError(thrown)
      if (isRejection(error)) throw error
      await sleep(backoff(failures++, error), signal)
    }
    signal.throwIfAborted()
  }
}
