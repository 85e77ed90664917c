import { BYTES, CALL_OPTIONS, check, optional, SIGNAL, settings } from '../base/check.ts'
import { isRejection, toError } from '../base/errors.ts'
import type { Bytes, KeySpace } from '../base/keys.ts'
import { backoff, sleep } from '../base/time.ts'
import { Range } from '../generated/rpcs.ts'
import { type Entry, toEntry } from '../kv/entry.ts'
import { revisionOf } from '../kv/operations.ts'
import { startWatch } from '../kv/watch.ts'
import type { Caller, CallOptions } from '../transport/caller.ts'
import {
  ALL_WAITERS,
  acquire,
  assertWaiter,
  LOCK_OPTIONS,
  type LockHandle,
  type LockOptions,
  OLDEST,
} from './lock.ts'

/** A leader election, returned by `q.election`. At most one candidate is the leader at a time. */
export class Election {
  readonly #caller: Caller
  readonly #queue: KeySpace

  constructor(caller: Caller, queue: KeySpace) {
    this.#caller = caller
    this.#queue = queue
  }

  /**
   * Joins the election and resolves when this candidate becomes the leader. Other clients can read
   * `value`, which is typically the candidate's name or address. Release the handle to resign.
   *
   * ```ts
   * await using lead = await q.election('scheduler').campaign('http://10.0.0.7')
   * await nightly(lead)
   * ```
   */
  async campaign(value: Bytes = '', options: LockOptions = {}): Promise<LockHandle> {
    check('campaign', arguments, {
      value: arguments.length === 0 ? optional(BYTES) : BYTES,
      options: LOCK_OPTIONS,
    })
    return acquire(this.#caller, this.#queue, value, options, true) as Promise<LockHandle>
  }

  /**
   * Returns an entry that holds the current leader's value, or null if there is no leader.
   *
   * ```ts
   * const address = (await q.election('scheduler').leader())?.text()
   * ```
   */
  async leader(options?: CallOptions): Promise<Entry | null> {
    check('leader', arguments, { options: CALL_OPTIONS })
    return (await readLeader(this.#caller, this.#queue, options)).leader
  }

  /**
   * Yields the current leader's entry, then yields again whenever the leader changes or proclaims a
   * new value. Yields null when there is no leader. Ends when `signal` is aborted or the client is
   * closed.
   *
   * ```ts
   * for await (const leader of q.election('scheduler').observe()) console.log(leader?.text())
   * ```
   */
  observe(options: Pick<CallOptions, 'signal'> = {}): AsyncGenerator<Entry | null> {
    check('observe', arguments, { options: settings({ signal: SIGNAL }) })
    return observeLeader(this.#caller, this.#queue, options.signal)
  }
}

async function readLeader(
  caller: Caller,
  queue: KeySpace,
  options?: CallOptions,
): Promise<{ leader: Entry | null; revision: bigint }> {
  const request = { ...queue.range(ALL_WAITERS), ...OLDEST }
  const response = await caller.call(Range, request, options)
  const [kv] = response.kvs
  assertWaiter(queue, kv)
  const leader = kv === undefined ? null : toEntry(queue, kv)
  return { leader, revision: revisionOf(response) }
}

async function* observeLeader(
  caller: Caller,
  queue: KeySpace,
  signal: AbortSignal | undefined,
): AsyncGenerator<Entry | null> {
  const { closeCount } = caller
  const isStopped = () => signal?.aborted || caller.closeCount > closeCount
  for (let failures = 0, isFirst = true; !isStopped(); ) {
    try {
      const { leader, revision } = await readLeader(caller, queue, { signal })
      isFirst = false
      yield leader
      // A watch that starts after the client was closed would never end.
      if (isStopped()) return
      failures = 0
      const keys = leader?.keyBytes ?? ALL_WAITERS
      const options = { signal, startRevision: revision + 1n }
      for await (const { entry } of await startWatch(caller, queue, keys, options)) {
        // The leader has left, or the first candidate has joined.
        if (leader === null || entry === null) break
        yield entry
      }
    } catch (thrown) {
      if (isStopped()) return
      const error = toError(thrown)
      if (isFirst || isRejection(error)) throw thrown
      await sleep(backoff(failures++, error), signal)
    }
  }
}
