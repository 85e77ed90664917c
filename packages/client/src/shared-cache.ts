/** Shares the copies behind `q.cached` between the isolates of a data center. */
import { RangeResponse } from './generated/messages.ts'
import { fromJSON, toJSON } from './json.ts'
import { KeySpace } from './keys.ts'
import { type CachedOptions, type CacheTarget, type Copy, contentOf } from './snapshot.ts'
import { abortable, createDeadline, stopwatch, wallClock } from './time.ts'

/** The subset of the Workers Cache API used here. All isolates in a data center share it. */
interface SharedCache {
  match(url: string): Promise<Response | undefined>
  put(url: string, response: Response): Promise<void>
}
const sharedCache = (): SharedCache | undefined =>
  (globalThis as { readonly caches?: { readonly default?: SharedCache } }).caches?.default

/** Keys in the shared cache are stored without the client's prefix. */
const UNPREFIXED = new KeySpace(new Uint8Array(0))

/**
 * Returns the key of a prefix in the shared cache, which is a hash of the caller's scope and the
 * prefix. Returns undefined if the copy cannot be shared.
 */
export async function sharedKey(
  { caller, space, prefix, resets }: CacheTarget,
  { shared, maxStale }: CachedOptions,
  timeout: number,
): Promise<string | undefined> {
  if (sharedCache() === undefined) return undefined
  const { signal, release } = createDeadline(timeout / 3, undefined)
  try {
    const scope = await abortable(signal, caller.scope())
    if (typeof scope !== 'string') return undefined
    // A cache with `maxStale` must not use a copy that was read without a quorum.
    const name = [scope, shared, space.key(''), space.key(prefix), maxStale !== undefined, resets]
    const hash = await crypto.subtle.digest('SHA-256', new TextEncoder().encode(toJSON(name)))
    // This host does not exist. The URL is used only as a cache key.
    return `https://cached.quorate.internal/${new Uint8Array(hash).join('-')}`
  } finally {
    release()
  }
}

/** Returns the shared copy, if any. Its age includes the time that it spent in the shared cache. */
export async function loadShared(url: string, writeId: number): Promise<Copy | undefined> {
  const response = await sharedCache()?.match(url)
  if (response === undefined) return undefined
  const stored = (await response.json()) as { readonly at: number; readonly lifetime?: number }
  const ageAtLoad = wallClock() - stored.at
  const sinceLoad = stopwatch()
  // An entry dated in the future would never expire.
  if (!(ageAtLoad >= 0)) return undefined
  return {
    content: { ...contentOf(UNPREFIXED, fromJSON(RangeResponse, stored)), isShared: true },
    age: () => ageAtLoad + sinceLoad(),
    clusterLifetime: stored.lifetime,
    writeId,
  }
}

/** Stores a copy for `lifetime` milliseconds. */
export async function saveShared(url: string, copy: Copy, lifetime: number): Promise<void> {
  const { entries, cluster, revision } = copy.content
  const kvs = Array.from(entries.values(), (entry) => ({
    key: entry.keyBytes,
    value: entry.value,
    mod_revision: entry.revision,
    create_revision: entry.createRevision,
    version: String(entry.version),
    lease: entry.lease,
  }))
  const body = toJSON({
    at: wallClock() - copy.age(),
    lifetime: copy.clusterLifetime,
    header: { cluster_id: cluster, revision },
    kvs,
  })
  const headers = { 'cache-control': `max-age=${Math.ceil(lifetime / 1000)}` }
  await sharedCache()?.put(url, new Response(body, { headers }))
}
