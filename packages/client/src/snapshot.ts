/** Loads and revalidates the snapshots behind `q.cached`. Imported on the first cached read. */
import type { Caller } from './caller.ts'
import { Entry } from './entry.ts'
import { type Compare, RangeResponse } from './generated/messages.ts'
import { fromJSON, toJSON } from './json.ts'
import { type Bytes, KeySpace, type Range } from './keys.ts'
import { KeyIterator } from './list.ts'
import { Txn } from './rpc.ts'
import { abortable, createDeadline, stopwatch } from './time.ts'
import type { Input } from './wire.ts'

/** Options for `q.cached`. */
export interface CachedOptions {
  /**
   * The maximum age of the data that a read returns, in milliseconds. Once the data is half this
   * old, the next read refreshes the cache while other reads continue to use the cached data.
   */
  readonly maxStale: number
  /**
   * Workers only. If set, the isolates in a data center share cached values under this name, using
   * the Cache API. Values are shared only between clients with the same cluster, credentials and
   * prefix. A client with a custom `fetch` or a token function does not share values.
   */
  readonly shared?: string | undefined
}

interface Source {
  readonly cluster: bigint
  readonly revision: bigint
}

/**
 * The maximum size of a value that is sent to the cluster for comparison during revalidation, in
 * bytes.
 */
const MAX_COMPARED_BYTES = 16_384

/** All keys under a prefix at one point in time. */
export interface Snapshot {
  /** Sorted and indexed by key, without the client's prefix. */
  readonly entries: ReadonlyMap<string, Entry>
  /**
   * The ID of the cluster that this client read the entries from, and the revision of that read.
   * Absent if the entries came from the shared cache. Such entries must be reloaded instead of
   * revalidated, because revalidation does not compare every value.
   */
  readonly source?: Source | undefined
  /** Returns the time since the read was sent to the cluster, in milliseconds. */
  readonly age: () => number
}

/**
 * Returns a fresh snapshot. It comes from the shared cache if the copy there is younger than half
 * of `maxStale`, and from the cluster otherwise. `timeout` applies to each call, in milliseconds.
 */
export async function refreshSnapshot(
  caller: Caller,
  space: KeySpace,
  prefix: Bytes,
  { maxStale, shared, timeout }: CachedOptions & { readonly timeout: number },
  previous: Snapshot | undefined,
): Promise<Snapshot> {
  // The shared cache is an optimization: if it fails, the cluster is read instead.
  const name = [shared, space.key(''), space.key(prefix)]
  const url =
    shared && sharedCache() && (await cacheKey(caller, name, timeout).catch(() => undefined))
  const stored = url && (await load(url).catch(() => undefined))
  if (stored && stored.age() < maxStale / 2) return stored
  const range = { prefix }
  const age = stopwatch()
  // Reload an expired snapshot instead of revalidating it, because the cluster may have been
  // restored from a backup in the meantime.
  const isCurrent =
    previous !== undefined &&
    previous.age() < maxStale &&
    (await isUnchanged(caller, space, range, previous, timeout))
  const read = isCurrent
    ? previous
    : await readAll(caller, new KeyIterator(caller, space, range, { timeout }))
  const snapshot = { ...read, age }
  if (url) await save(url, snapshot, maxStale).catch(() => {})
  return snapshot
}

/**
 * Reports whether the range is unchanged since the snapshot, meaning that no key has been written
 * or deleted. Revisions alone are not enough, because a restored etcd cluster keeps its ID and
 * reuses revisions. The snapshot's newest key is therefore compared with the cluster's copy as
 * well.
 */
async function isUnchanged(
  caller: Caller,
  space: KeySpace,
  keys: Range,
  { entries, source }: Snapshot,
  timeout: number,
): Promise<boolean> {
  if (source === undefined) return false
  let newest: Entry | undefined
  for (const entry of entries.values())
    if (entry.revision > (newest?.revision ?? 0n)) newest = entry
  const range = space.range(keys)
  const compare: Input<Compare>[] = [
    { ...range, target: 'MOD', result: 'LESS', mod_revision: (newest?.revision ?? 0n) + 1n },
  ]
  if (newest !== undefined) {
    const { keyBytes, revision, value } = newest
    const key = space.key(keyBytes)
    compare.push({ key, target: 'MOD', mod_revision: revision })
    if (value.length <= MAX_COMPARED_BYTES) compare.push({ key, target: 'VALUE', value })
  }
  const request = { compare, success: [{ request_range: { ...range, count_only: true } }] }
  const { header, succeeded, responses } = await caller.call(Txn, request, { timeout })
  return (
    succeeded &&
    responses[0]?.response_range?.count === BigInt(entries.size) &&
    header?.cluster_id === source.cluster &&
    header.revision >= source.revision
  )
}

async function readAll(caller: Caller, list: KeyIterator): Promise<Omit<Snapshot, 'age'>> {
  const entries = new Map<string, Entry>()
  let source: Source | undefined
  for await (const page of list.pages()) {
    for (const entry of page) entries.set(entry.key, entry)
    // Record the source of the first page. If a different cluster serves a later page, the next
    // revalidation then fails.
    source ??= { cluster: caller.cluster, revision: page.revision }
  }
  return { entries, source }
}

/** The subset of the Workers Cache API used here. All isolates in a data center share it. */
interface SharedCache {
  match(url: string): Promise<Response | undefined>
  put(url: string, response: Response): Promise<void>
}
const sharedCache = (): SharedCache | undefined =>
  (globalThis as { readonly caches?: { readonly default?: SharedCache } }).caches?.default

/**
 * Returns the cache key, which is a hash of the caller's scope and `name`. Returns undefined if the
 * scope is unknown.
 */
async function cacheKey(
  caller: Caller,
  name: unknown,
  timeout: number,
): Promise<string | undefined> {
  const { signal, release } = createDeadline(timeout / 3, undefined)
  try {
    const scope = await abortable(signal, caller.scope())
    if (typeof scope !== 'string') return undefined
    const hash = await crypto.subtle.digest(
      'SHA-256',
      new TextEncoder().encode(toJSON([scope, name])),
    )
    // This host does not exist. The URL is used only as a cache key.
    return `https://cached.quorate.internal/${new Uint8Array(hash).join('-')}`
  } finally {
    release()
  }
}

/** Keys in the shared cache are stored without the client's prefix. */
const UNPREFIXED = new KeySpace(new Uint8Array(0))

async function load(url: string): Promise<Snapshot | undefined> {
  const response = await sharedCache()?.match(url)
  if (response === undefined) return undefined
  const { at, kvs } = (await response.json()) as Readonly<Record<string, string>>
  const entries = fromJSON(RangeResponse, { kvs }).kvs.map((kv) => new Entry(UNPREFIXED, kv))
  const ageAtLoad = Date.now() - Number(at)
  // An entry dated in the future would never expire.
  if (!(ageAtLoad >= 0)) return undefined
  const sinceLoad = stopwatch()
  return {
    entries: new Map(entries.map((entry) => [entry.key, entry])),
    age: () => ageAtLoad + sinceLoad(),
  }
}

async function save(url: string, snapshot: Snapshot, maxStale: number): Promise<void> {
  const { entries, age } = snapshot
  const kvs = Array.from(entries.values(), (entry) => ({
    key: entry.keyBytes,
    value: entry.value,
    mod_revision: entry.revision,
    create_revision: entry.createRevision,
    version: String(entry.version),
    lease: entry.lease,
  }))
  const headers = { 'cache-control': `max-age=${Math.ceil(maxStale / 1000)}` }
  const body = toJSON({ at: Date.now() - age(), kvs })
  await sharedCache()?.put(url, new Response(body, { headers }))
}
