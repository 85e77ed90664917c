/** Loads the copies behind `q.cached`, and decides which of two copies to keep. */

import { invalid } from '../base/check.ts'
import { describe, isRejection, type QuorateError } from '../base/errors.ts'
import { type Bytes, compareBytes, KeySpace, toBytes } from '../base/keys.ts'
import { stopwatch } from '../base/time.ts'
import type { RangeResponse } from '../generated/messages.ts'
import { Range } from '../generated/rpcs.ts'
import { decodeItem } from '../internal/items.ts'
import { type Entry, toEntry } from '../kv/entry.ts'
import type { Caller, LastWrite } from '../transport/caller.ts'

/** Options for `q.cached`. */
export interface CachedOptions {
  /**
   * Makes reads fail closed: they throw instead of returning stale values. It is also the maximum
   * age of the data in milliseconds, unless the cluster's cache lifetime is shorter. Refreshes then
   * need a quorum. Cannot be combined with `fallback`.
   */
  readonly maxStale?: number | undefined
  /**
   * The values to serve, marked stale, if the cluster is unavailable before the cache has its first
   * copy. Pass the JSON that `quorate export` writes: keys with or without the cached prefix, and
   * values that are stored as JSON. For other text, use `{ $text: 'on' }`.
   */
  readonly fallback?: Readonly<Record<string, unknown>> | undefined
  /**
   * Workers only. If set, the isolates in a data center share copies under this name, using the
   * Cache API, and one refreshes them for all. Copies are shared only between clients with the
   * same cluster, credentials and prefix. A client with a custom `fetch` or a token function does
   * not share them. The clocks in a data center must differ by at most 250 ms.
   */
  readonly shared?: string | undefined
  /**
   * Called once per outage or rejection, when reads start to be stale or to fail. `q.config` also
   * calls it once for each invalid value of a field. By default, it logs one line.
   */
  readonly onError?: ((error: QuorateError) => unknown) | undefined
}

/** All keys under a cached prefix at one revision. */
export interface CacheSnapshot {
  /**
   * The entries in key order, by key without the client's prefix. The cache returns the same map
   * for as long as the entries are unchanged, and the same entry for as long as its key is, so you
   * can use either to memoize derived values.
   */
  readonly entries: ReadonlyMap<string, Entry>
  /** The revision at which the entries were last found to be current. 0n for the fallback. */
  readonly revision: bigint
  /** True if the entries are an expired copy or the fallback. They may miss a settled write. */
  readonly stale: boolean
  /** Why the entries are stale. Undefined if they are not. */
  readonly error: QuorateError | undefined
}

/** What a read returns: a copy's content, or the fallback. */
export type Values = Pick<CacheSnapshot, 'entries' | 'revision'>

/** The keys that a cache holds. */
export interface CacheTarget {
  readonly caller: Caller
  readonly space: KeySpace
  readonly prefix: Bytes
}

/** The keys under a prefix at one revision. */
export interface Content {
  readonly entries: ReadonlyMap<string, Entry>
  /** The number of keys. It exceeds `entries.size` if binary keys decode to the same string. */
  readonly count: number
  readonly cluster: bigint
  readonly revision: bigint
  /** Whether it came from the Cache API. Other code can write there, so it is never renewed. */
  readonly isShared: boolean
}

/** Content, and the facts that determine how long it may be served. */
export interface Copy {
  readonly content: Content
  /** Returns the time since before the copy was requested from the cluster, in milliseconds. */
  readonly age: () => number
  /** The cluster's cache lifetime in milliseconds. Undefined if the server did not report one. */
  readonly clusterLifetime: number | undefined
  /** The copy includes the client's writes up to this `LastWrite.id`. */
  readonly writeId: number
  /** Content that this copy replaces despite a lower revision, because of a restore. */
  readonly replaces?: Content | undefined
  /** Set on a response if no member could confirm that its data is recent. */
  readonly isStale?: boolean | undefined
}

/** The error with which the cluster rejected a refresh, and the time since that was requested. */
export interface Rejection extends Pick<Copy, 'age'> {
  readonly error: QuorateError
}

/** For keys from which the client's prefix has already been removed. */
export const UNPREFIXED = new KeySpace(new Uint8Array(0))

/** The lifetime of a copy if neither the server nor the options set one, in milliseconds. */
const DEFAULT_LIFETIME_MS = 5000

/** Returns how long a copy may be served, in milliseconds. */
export function lifetimeOf(copy: Copy | undefined, options: CachedOptions): number {
  const own = options.maxStale
  const limit = copy?.clusterLifetime
  return Math.min(own ?? limit ?? DEFAULT_LIFETIME_MS, limit ?? Number.POSITIVE_INFINITY)
}

/** Converts the `fallback` option to entries. */
export function fallbackOf(prefix: Bytes, fallback: object): Values {
  const start = toBytes(prefix)
  const kvs = Object.entries(fallback).map(([name, structure]) => {
    try {
      const { key, value } = decodeItem(name, structure)
      const hasPrefix = compareBytes(key.subarray(0, start.length), start) === 0
      const fullKey = hasPrefix ? key : new KeySpace(start).key(key)
      return { key: fullKey, value, mod_revision: 0n, create_revision: 0n, version: 0n, lease: 0n }
    } catch (error) {
      return invalid(`cached: options.fallback has an invalid "${name}": ${describe(error)}`)
    }
  })
  kvs.sort((a, b) => compareBytes(a.key, b.key))
  return contentOf(UNPREFIXED, { kvs })
}

/** The inputs of one refresh. */
export interface RefreshRequest {
  readonly previous: Content | undefined
  /** The last content that came from the cluster itself. The cluster checks it for changes. */
  readonly base: Content | undefined
  /** The client's latest write to the prefix, if the previous copy does not include it. */
  readonly write: (Pick<LastWrite, 'revision'> & { readonly isUnknown: boolean }) | undefined
  readonly needsQuorum: boolean
  /** The timeout of each call, in milliseconds. */
  readonly timeout: number
}

/**
 * Reads the prefix from the cluster. This takes one call, unless the nearest member turns out to be
 * missing data that the client has already seen.
 */
export async function readCopy(
  { caller, space, prefix }: CacheTarget,
  { previous, base, write, needsQuorum, timeout }: RefreshRequest,
): Promise<Copy> {
  // Both are taken before the first attempt, because the response may reflect any later moment.
  const age = stopwatch()
  const writeId = caller.lastWrite.id
  const quorate_cache = base
    ? { cluster_id: base.cluster, revision: base.revision, count: BigInt(base.count) }
    : {}
  const read = async (serializable: boolean, ms: number): Promise<Copy> => {
    const request = {
      ...space.range({ prefix }),
      serializable,
      quorate_cache,
      quorate_no_count: true,
    }
    const response = await caller.call(Range, request, { timeout: ms, isRefresh: true })
    const status = response.quorate_cache
    return {
      content: contentOf(space, response, status?.unchanged ? base : undefined),
      age,
      clusterLifetime: status && Number(status.lifetime_ms),
      writeId,
      // A linearizable read is behind an earlier one only if the cluster was restored.
      replaces: serializable ? undefined : previous,
      isStale: status?.stale,
    }
  }
  if (needsQuorum) return read(false, timeout)
  if (write?.isUnknown) {
    try {
      return await read(false, timeout / 5)
    } catch (error) {
      // Without a quorum, the outcome stays unknown. That must not stop the cache from working.
      if (isRejection(error as QuorateError)) throw error
    }
  }
  const copy = await read(true, timeout)
  // There is no quorum, so a linearizable read could only time out.
  if (copy.isStale) return copy
  const { cluster, revision } = copy.content
  // The response may be older than the previous copy. In Quorate, the member then merely lags, and
  // `mergeCopies` keeps the newer data. But etcd may have been restored under the same cluster ID,
  // and a shared copy may be forged. In those cases, a linearizable read decides.
  const isLagCertain = previous?.isShared === false && copy.clusterLifetime !== undefined
  const isSuspect = !isLagCertain && cluster === previous?.cluster && revision < previous.revision
  return isSuspect || revision < (write?.revision ?? 0n) ? read(false, timeout) : copy
}

/** Returns the content of a response, or `unchanged` at the revision of the response. */
export function contentOf(
  space: KeySpace,
  { header, kvs }: Pick<RangeResponse, 'header' | 'kvs'>,
  unchanged?: Content,
): Content {
  const entries = kvs.map((kv) => toEntry(space, kv))
  return {
    entries: unchanged?.entries ?? new Map(entries.map((entry) => [entry.key, entry])),
    count: unchanged?.count ?? kvs.length,
    cluster: header?.cluster_id ?? 0n,
    revision: header?.revision ?? 0n,
    isShared: false,
  }
}

/**
 * Combines the cache's copy with one that has just arrived. Within a cluster, the result has the
 * content with the higher revision, and the age of the later request.
 *
 * For example, the cache holds revision 9, and a member that lags responds with 8. That response
 * shows that no write after 8 has settled. Revision 9 includes 8, so it is valid for as long.
 */
export function mergeCopies(current: Copy | undefined, { replaces, ...next }: Copy): Copy {
  if (current === undefined) return next
  const later = next.age() <= current.age() ? next : current
  const [old, received] = [current.content, next.content]
  const isSameCluster = old.cluster === received.cluster
  const keepsOld = isSameCluster
    ? old.revision > received.revision && old !== replaces
    : later === current
  return {
    ...later,
    content: keepsOld ? old : { ...received, entries: reuse(old.entries, received.entries) },
    writeId: isSameCluster ? Math.max(current.writeId, next.writeId) : later.writeId,
  }
}

/** Takes the content of a stale response if it is the first or is newer. Never renews the copy. */
export function mergeStaleCopy(current: Copy | undefined, received: Copy): Copy {
  const { content, clusterLifetime } = received
  if (current === undefined)
    return { content, clusterLifetime, age: () => Number.POSITIVE_INFINITY, writeId: 0 }
  const old = current.content
  if (old.cluster !== content.cluster || old.revision >= content.revision) return current
  return { ...current, content: { ...content, entries: reuse(old.entries, content.entries) } }
}

/** Returns `received`, reusing each unchanged entry of `old`, or `old` itself if all are. */
function reuse(old: Content['entries'], received: Content['entries']): Content['entries'] {
  if (old === received) return old
  let isSame = old.size === received.size
  const entries = new Map(received)
  for (const [key, entry] of received) {
    const other = old.get(key)
    if (other !== undefined && isSameEntry(other, entry)) entries.set(key, other)
    else isSame = false
  }
  return isSame ? old : entries
}

function isSameEntry(a: Entry, b: Entry): boolean {
  // Revisions are not enough, because a restored cluster reuses them.
  return (
    a.revision === b.revision &&
    a.createRevision === b.createRevision &&
    a.version === b.version &&
    a.lease === b.lease &&
    compareBytes(a.keyBytes, b.keyBytes) === 0 &&
    compareBytes(a.value, b.value) === 0
  )
}
