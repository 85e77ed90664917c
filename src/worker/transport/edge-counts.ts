/**
 * Counts an isolate's responses by cluster. Isolates are short-lived and cannot be scraped, so each
 * one attaches its counts to a batch of calls, and the members' `/metrics` report the totals.
 * Counts are lost if the isolate sends no further call.
 */
import { EDGE_COUNTS_MS, MAX_ROUTING_CACHE_ENTRIES } from '../../limits.ts'
import type { quorate } from '../../proto/generated/member.js'

interface Counters {
  /** By path, then by status. */
  readonly requests: Map<string, Map<number, number>>
  limited: number
  reportedAt: number
}

/** The counts that are sent with a batch of calls. */
export interface EdgeCounts {
  readonly counts: quorate.member.IEdgeCount[]
  readonly limited: number
}

/** The maximum number of cluster names to track that have not been confirmed to exist. */
const MAX_UNCONFIRMED = 100

/** Clusters that are known to exist, because a call was sent to their members. */
const clusters = new Map<string, Counters>()
/**
 * Cluster names that have not been confirmed. Any client can make these up, so they are stored
 * separately and cannot evict a real cluster.
 */
const unconfirmed = new Map<string, Counters>()

function getCounters(cluster: string): Counters {
  return (
    clusters.get(cluster) ?? unconfirmed.get(cluster) ?? add(unconfirmed, cluster, MAX_UNCONFIRMED)
  )
}

/** Marks a cluster as existing and returns its counters. */
function confirmCluster(cluster: string): Counters {
  const known = clusters.get(cluster)
  if (known !== undefined) return known
  const counters = unconfirmed.get(cluster)
  unconfirmed.delete(cluster)
  return add(clusters, cluster, MAX_ROUTING_CACHE_ENTRIES, counters)
}

/** Adds a cluster, evicting the oldest entry if the map is full. */
function add(
  map: Map<string, Counters>,
  cluster: string,
  limit: number,
  counters?: Counters,
): Counters {
  if (map.size >= limit) {
    for (const oldest of map.keys()) {
      map.delete(oldest)
      break
    }
  }
  const added = counters ?? { requests: new Map(), limited: 0, reportedAt: 0 }
  map.set(cluster, added)
  return added
}

/** Counts a response. `path` must be a known route or "other". */
export function countRequest(cluster: string, path: string, status: number): void {
  const { requests } = getCounters(cluster)
  let statuses = requests.get(path)
  if (statuses === undefined) {
    statuses = new Map()
    requests.set(path, statuses)
  }
  statuses.set(status, (statuses.get(status) ?? 0) + 1)
}

/** Counts a call that was rejected by this isolate's limits. */
export function countLimited(cluster: string): void {
  getCounters(cluster).limited++
}

/**
 * Returns and resets the counts. Returns null if there is nothing to report or the last report was
 * recent. `/metrics` sets `force` to report regardless of the interval. `now` is in milliseconds
 * since the epoch.
 */
export function takeCounts(cluster: string, now: number, force: boolean): EdgeCounts | null {
  const counters = confirmCluster(cluster)
  if (counters.requests.size === 0 && counters.limited === 0) return null
  if (!force && Math.abs(now - counters.reportedAt) < EDGE_COUNTS_MS) return null
  const counts = [...counters.requests].flatMap(([path, statuses]) =>
    [...statuses].map(([status, count]) => ({ path, status, count })),
  )
  const { limited } = counters
  counters.requests.clear()
  counters.limited = 0
  counters.reportedAt = now
  return { counts, limited }
}
