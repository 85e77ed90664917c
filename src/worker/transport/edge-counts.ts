/**
 * Counts an isolate's responses by cluster. Isolates are short-lived and cannot be scraped, so each
 * one attaches its counts to a batch of calls, and the members' `/metrics` report the totals.
 * Counts are lost if the isolate sends no further call.
 */
import { EDGE_COUNTS_MS, MAX_ROUTING_CACHE_ENTRIES } from '../../limits.ts'
import type { quorate } from '../../proto/generated/member.js'

interface Counted {
  /** By path, then by status. */
  readonly requests: Map<string, Map<number, number>>
  limited: number
  toldAt: number
}

/** The counts that are sent with a batch of calls. */
export interface EdgeCounts {
  readonly counts: quorate.member.IEdgeCount[]
  readonly limited: number
}

/** The maximum number of cluster names to track that have not been confirmed to exist. */
const MAX_UNPROVEN = 100

/** Clusters that are known to exist, because a call was sent to their members. */
const clusters = new Map<string, Counted>()
/** Other names. Any client can invent these, so they evict only each other and no real cluster. */
const unproven = new Map<string, Counted>()

function countedOf(cluster: string): Counted {
  return clusters.get(cluster) ?? unproven.get(cluster) ?? add(unproven, cluster, MAX_UNPROVEN)
}

/** Marks a cluster as existing and returns its counters. */
function proven(cluster: string): Counted {
  const known = clusters.get(cluster)
  if (known !== undefined) return known
  const counted = unproven.get(cluster)
  unproven.delete(cluster)
  return add(clusters, cluster, MAX_ROUTING_CACHE_ENTRIES, counted)
}

/** Adds a cluster, evicting the oldest entry if the map is full. */
function add(map: Map<string, Counted>, cluster: string, most: number, counted?: Counted): Counted {
  if (map.size >= most) {
    for (const first of map.keys()) {
      map.delete(first)
      break
    }
  }
  const added = counted ?? { requests: new Map(), limited: 0, toldAt: 0 }
  map.set(cluster, added)
  return added
}

/** Counts a response. `path` must be a known route or "other". */
export function countRequest(cluster: string, path: string, status: number): void {
  const { requests } = countedOf(cluster)
  let statuses = requests.get(path)
  if (statuses === undefined) {
    statuses = new Map()
    requests.set(path, statuses)
  }
  statuses.set(status, (statuses.get(status) ?? 0) + 1)
}

/** Counts a call that was rejected by this isolate's limits. */
export function countLimited(cluster: string): void {
  countedOf(cluster).limited++
}

/**
 * Returns and resets the counts. Returns null if there are none, or if they were reported recently
 * and `force` is not set, as it is for `/metrics`. `now` is in milliseconds since the epoch.
 */
export function takeCounts(cluster: string, now: number, all: boolean): EdgeCounts | null {
  const counted = proven(cluster)
  if (counted.requests.size === 0 && counted.limited === 0) return null
  if (!all && Math.abs(now - counted.toldAt) < EDGE_COUNTS_MS) return null
  const counts = [...counted.requests].flatMap(([path, statuses]) =>
    [...statuses].map(([status, count]) => ({ path, status, count })),
  )
  const { limited } = counted
  counted.requests.clear()
  counted.limited = 0
  counted.toldAt = now
  return { counts, limited }
}
