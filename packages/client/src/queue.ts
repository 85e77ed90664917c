/**
 * Queues for one place: a lock, or the lead of an election. Who stands in a queue has a key there
 * with a lease, and the oldest key has the place. The keys are named as etcd's own clients name
 * them, so that all of them stand in one queue.
 */

import type { Caller, CallOptions } from './caller.ts'
import { BYTES, CALL, CALL_OPTIONS, check, integer, is, settings } from './check.ts'
import { QuorateError, toError } from './errors.ts'
import { type Bytes, KeySpace, toBytes } from './keys.ts'
import { DEFAULT_TTL, grant, type Lease } from './lease.ts'
import { type Condition, revisionOf } from './operations.ts'
import { Txn } from './rpc.ts'
import { cutAfter, pause, stopwatch } from './time.ts'
import { Watcher } from './watch.ts'

export interface HoldOptions {
  /** Gives up waiting, and the place in the queue. */
  readonly signal?: AbortSignal | undefined
  /** Milliseconds to wait at most; without it, as long as it takes. */
  readonly timeout?: number | undefined
  /** Seconds until the next one has it, if its holder is gone without a word: 30. */
  readonly ttl?: number | undefined
  /** A lease to hold it with, instead of one of its own. `release` leaves it as it is. */
  readonly lease?: Lease | undefined
}

export const HOLD_OPTIONS = settings({
  ...CALL,
  ttl: integer(1),
  lease: is('the result of q.lease()', (lease) => typeof lease?.id === 'bigint' && lease.lost),
})

/** All keys as the cluster knows them. */
const WHOLE = new KeySpace(new Uint8Array(0))
/** The first of a queue. */
export const OLDEST = {
  sort_target: 'CREATE',
  sort_order: 'ASCEND',
  limit: 1n,
  keys_only: true,
} as const
/** What leaving a queue may take. After that the place there ends with its lease. */
const LEAVING = { timeout: 5000 } as const

/** A place that is held: a lock, or the lead of an election. */
export class Held {
  /**
   * Greater than that of every holder before: who is asked to do something can refuse an older one.
   */
  readonly fence: bigint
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

  /** Aborted when it may be somebody else's: stop whatever needs it. */
  get lost(): AbortSignal {
    return this.lease.lost
  }

  /**
   * A condition for writes: they are done only as long as it is held, whatever clocks say.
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
   * Tells the others something about the holder: `election.leader()` reads it.
   *
   * ```ts
   * await using lead = await q.election('scheduler').campaign('starting')
   * await lead.proclaim('http://10.0.0.7')
   * ```
   */
  async proclaim(value: Bytes, options?: CallOptions): Promise<void> {
    check('proclaim', arguments, { value: BYTES, options: CALL_OPTIONS })
    const put = { key: this.#key, value: toBytes(value), lease: this.lease.id }
    const request = { compare: [this.guard()(WHOLE)], success: [{ request_put: put }] }
    const { succeeded } = await this.#caller.call(Txn, request, options)
    if (!succeeded) throw new QuorateError('FAILED_PRECONDITION', 'it is not held any more')
  }

  /**
   * Gives it to the next one.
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
    const request = { compare: [this.guard()(WHOLE)], success: [remove] }
    await this.#caller.call(Txn, request, options)
  }

  /**
   * As `release`; but if the cluster can't be reached, it ends with its lease. Where that is one of
   * the caller's own, which goes on, it waits until either has happened.
   */
  async [Symbol.asyncDispose](): Promise<void> {
    const release = () => this.release(LEAVING)
    await (this.#isOwnLease ? release() : insist(this.lease, release)).catch(() => {})
  }
}

/**
 * Tries until it succeeds or the lease has ended: one that goes on would keep a place that nobody
 * wants or knows of, and all behind it would wait for ever.
 */
async function insist<T>(lease: Lease, attempt: () => Promise<T>): Promise<T> {
  const age = stopwatch()
  for (;;) {
    try {
      return await attempt()
    } catch (thrown) {
      // One that was revoked does not count as lost, but lasts no longer than this either.
      const isOver = lease.lost.aborted || age() > lease.ttl * 1000
      if (isOver || !toError(thrown).retryable) throw thrown
    }
    await pause(1000, lease.lost)
  }
}

/** All who stand in a queue, in the space of its keys. */
export const EVERYBODY = { prefix: '/' } as const

/** A queue as one who stands in it sees it. */
interface Place {
  readonly caller: Caller
  readonly everybody: { readonly key: Uint8Array; readonly range_end?: Uint8Array }
  /** One's own key. */
  readonly key: Uint8Array
  readonly signal: AbortSignal
}

/**
 * Takes a place in a queue, and waits until it is the first. With `isPatient` false it
 * takes none where anybody stands already, and resolves with null.
 */
export async function hold(
  caller: Caller,
  queue: KeySpace,
  value: Bytes,
  options: HoldOptions,
  isPatient: boolean,
): Promise<Held | null> {
  const { timeout = Number.POSITIVE_INFINITY, ttl = DEFAULT_TTL } = options
  const cut = cutAfter(timeout, options.signal)
  const { signal } = cut
  const isOwnLease = options.lease === undefined
  const nothing = async (): Promise<void> => {}
  /** Who stays in a queue and does not want the place any more holds up all behind him. */
  let leave = nothing
  let forget = (): void => {}
  try {
    const lease = options.lease ?? (await grant(caller, ttl, { signal }))
    if (isOwnLease) leave = () => lease.revoke(LEAVING)
    const { id, lost } = lease
    const onLost = (): void => cut.end(toError(lost.reason))
    lost.addEventListener('abort', onLost)
    forget = () => lost.removeEventListener('abort', onLost)
    if (lost.aborted) onLost()
    signal.throwIfAborted()
    const key = queue.key(`/${id.toString(16)}`)
    const place = { caller, everybody: queue.range(EVERYBODY), key, signal }
    // With a lease that goes on this is not given up half-way, nor left unknown.
    const entering = isOwnLease ? { signal } : {}
    const ask = () => enter(place, toBytes(value), id, isPatient, entering)
    const { revision: seen } = caller
    const { isNew, fence, first } = await ask().catch(async (error: QuorateError) => {
      if (isOwnLease || error.outcome !== 'unknown') throw error
      const entered = await insist(lease, ask)
      return { ...entered, isNew: (entered.fence ?? 0n) > seen }
    })
    if (fence === undefined) return null
    const held = new Held(caller, key, fence, lease, isOwnLease)
    if (isNew) leave = () => held[Symbol.asyncDispose]()
    signal.throwIfAborted()
    if (fence !== first) {
      if (!isPatient) return null
      await wait(place, fence)
    }
    leave = nothing
    return held
  } finally {
    cut.release()
    forget()
    await leave().catch(() => {})
  }
}

/**
 * The create revisions of one's own key, if one stands in the queue now, and of the first one.
 * `isNew` is false where the lease had a place there before.
 */
async function enter(
  { caller, everybody, key }: Place,
  value: Uint8Array,
  lease: bigint,
  isPatient: boolean,
  options: CallOptions,
): Promise<{
  readonly isNew: boolean
  readonly fence: bigint | undefined
  readonly first: bigint | undefined
}> {
  const oldest = { request_range: { ...everybody, ...OLDEST } }
  const isAbsent = { ...(isPatient ? { key } : everybody), target: 'CREATE' } as const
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

/** Resolves when all who stand before are gone: it watches the one next to it alone. */
async function wait({ caller, everybody, key, signal }: Place, fence: bigint): Promise<void> {
  const before = { ...OLDEST, sort_order: 'DESCEND', max_create_revision: fence - 1n } as const
  const success = [{ request_range: { key } }, { request_range: { ...everybody, ...before } }]
  for (;;) {
    const response = await caller.call(Txn, { success }, { signal })
    const [own, next] = response.responses.map(({ response_range }) => response_range?.kvs[0])
    if (own?.create_revision !== fence)
      throw new QuorateError('NOT_FOUND', 'the place in the queue has ended with its lease')
    if (next === undefined) return
    const options = { signal, startRevision: revisionOf(response) + 1n, only: 'delete' } as const
    try {
      for await (const _ of new Watcher(caller, WHOLE, next.key, options)) break
    } catch (thrown) {
      // History was compacted before the watch had begun again: look once more.
      if (toError(thrown).code !== 'OUT_OF_RANGE') throw thrown
    }
    if (signal.aborted) throw signal.reason
  }
}
