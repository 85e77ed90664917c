/** Reads and observes the leader of an election. Loaded on first use. */
import type { Caller, CallOptions } from './caller.ts'
import { type Entry, toEntry } from './entry.ts'
import { toError } from './errors.ts'
import type { KeySpace } from './keys.ts'
import { ALL_WAITERS, assertWaiter, OLDEST } from './lock.ts'
import { revisionOf } from './operations.ts'
import { Range } from './rpc.ts'
import { backoff, sleep } from './time.ts'
import { Watcher } from './watch.ts'

export async function readLeader(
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

export async function* observeLeader(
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
      for await (const { entry } of new Watcher(caller, queue, keys, options)) {
        // The leader has left, or the first candidate has joined.
        if (leader === null || entry === null) break
        yield entry
      }
    } catch (thrown) {
      if (isStopped()) return
      const error = toError(thrown)
      if (isFirst || (error.code !== 'OUT_OF_RANGE' && !error.retryable)) throw thrown
      await sleep(backoff(failures++, error), signal)
    }
  }
}
