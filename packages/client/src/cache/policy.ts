/**
 * Decides what a cached read does. All that a cache knows is reduced to the states below, so this
 * table is the whole policy:
 *
 * | Copy       | `responsive` | `failing`   | `down`      |
 * | ---------- | ------------ | ----------- | ----------- |
 * | `valid`    | serve        | serve       | serve       |
 * | `due`      | serve        | serve       | serve       |
 * | `expired`  | wait         | serve stale | serve stale |
 * | `absent`   | wait         | wait        | fail        |
 * | `rejected` | wait         | fail        | fail        |
 *
 * Unless the copy is `valid`, the read also starts a refresh if the schedule allows one.
 *
 * For example, a busy app holds a copy with a lifetime of 5 s, and the cluster stops responding:
 *
 * - At 3 s, the copy is `due`. A read serves it, and starts a refresh, which hangs.
 * - At 5 s, the copy is `expired`. Nothing has failed yet, so reads wait.
 * - At 6 s, the refresh is late, and the cluster is `failing`. Reads serve the copy as stale, and
 *   retry in the background until a refresh succeeds.
 */

/** A refresh that takes this many milliseconds counts as failed, although it keeps running. */
export const LATE_MS = 3000

/**
 * How long a reader remembers a failure, in milliseconds, from the start of the attempt. No read
 * may be stale 10 seconds after an outage. This is shorter, because the reader's clock may lag, and
 * members need a moment to notice that the outage is over.
 */
export const MEMORY_MS = 7800

/**
 * What the cache can serve:
 *
 * - `valid`: a copy that includes every settled write.
 * - `due`: such a copy, which expires soon.
 * - `expired`: an older copy, or the fallback.
 * - `absent`: nothing. A cache that fails closed counts an older copy as nothing.
 * - `rejected`: nothing, because the cluster has denied access. A configuration with a fallback
 *   counts as `expired` instead, because a restore or an interrupted deploy also denies access.
 */
export type CopyState = 'valid' | 'due' | 'expired' | 'absent' | 'rejected'

/**
 * What this cache's own refreshes show:
 *
 * - `responsive`: none has failed recently, or a later one has succeeded in time.
 * - `failing`: one has failed recently, but a retry may succeed within the read's timeout.
 * - `down`: the read has timed out, or waiting is pointless: refreshes have been failing for longer
 *   than its timeout, the error is permanent, or its `retryAfter` exceeds that timeout.
 */
export type ClusterState = 'responsive' | 'failing' | 'down'

export interface Decision {
  readonly action: 'serve' | 'wait' | 'serveStale' | 'fail'
  /** Whether to start a refresh. */
  readonly refresh: boolean
}

const ACTIONS: Record<CopyState, Record<ClusterState, Decision['action']>> = {
  valid: { responsive: 'serve', failing: 'serve', down: 'serve' },
  due: { responsive: 'serve', failing: 'serve', down: 'serve' },
  expired: { responsive: 'wait', failing: 'serveStale', down: 'serveStale' },
  absent: { responsive: 'wait', failing: 'wait', down: 'fail' },
  rejected: { responsive: 'wait', failing: 'fail', down: 'fail' },
}

/** `mayRefresh` is false while a refresh is running, and during the backoff after a failed one. */
export function decide(copy: CopyState, cluster: ClusterState, mayRefresh: boolean): Decision {
  return { action: ACTIONS[copy][cluster], refresh: mayRefresh && copy !== 'valid' }
}
