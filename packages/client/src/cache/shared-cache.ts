/**
 * Shares the copies behind `q.cached` between the isolates of a data center, through the Cache API.
 *
 * When the copy is due, one isolate writes a claim, calls the cluster and saves the result. The
 * others see the claim, and wait for that result instead of calling too.
 *
 * It is an optimization: if the Cache API fails or is slow, the cluster is read instead.
 */
import { waitUntil } from '#wait-until'
import { QuorateError } from '../base/errors.ts'
import { abortable, createDeadline, stopwatch, wallClock } from '../base/time.ts'
import { RangeResponse } from '../generated/messages.ts'
import { fromJSON, toJSON } from '../transport/json.ts'
import { resettable } from './reset.ts'
import {
  type CachedOptions,
  type CacheTarget,
  type Copy,
  contentOf,
  type Rejection,
  UNPREFIXED,
} from './snapshot.ts'

/**
 * The assumed bound on the difference between two clocks in one data center, in milliseconds. Time
 * synchronization on a local network is accurate to a few milliseconds, so this leaves a wide
 * margin, and it costs only 5% of the default lifetime.
 */
const MAX_SKEW_MS = 250
/** How long a claim keeps other isolates from calling the cluster, at most, in milliseconds. */
export const CLAIM_MS = 1500
/** How much two measurements of the same entry's age can differ, in milliseconds. */
export const ROUNDING_MS = 2
/** How long an entry is kept for new isolates to use in an outage, in seconds. */
const KEEP_SECONDS = 24 * 3600
/** How long to wait for the Cache API, in milliseconds. */
const TIMEOUT_MS = 1000

/** The Cache API cannot be cleared, so a test discards its entries by changing their keys. */
const keySuffix = /* @__PURE__ */ resettable((id) => id)

/** The subset of the Workers Cache API used here. */
interface CacheAPI {
  match(url: string): Promise<Response | undefined>
  put(url: string, response: Response): Promise<void>
}
const cacheAPI = (): CacheAPI | undefined =>
  (globalThis as { readonly caches?: { readonly default?: CacheAPI } }).caches?.default

/** The JSON of a claim, a rejection or a copy. A copy also has the fields of a range response. */
interface Stored {
  /** The wall clock from before the cluster was called. */
  readonly at: number
  readonly lifetime?: number
  readonly error?: QuorateError
}

/**
 * Returns a random duration of at most `ms`, for probabilistic early expiration. Most results are
 * close to `ms`, and shorter ones are exponentially rare. Among many isolates, one therefore acts
 * well before the rest, and its refresh spares them theirs.
 */
export function randomlyEarly(ms: number): number {
  return ms * Math.max(0, 1 + Math.log(1 - Math.random()) / 12)
}

/** The data center's latest copy of one prefix, or the rejection that has replaced it. */
export class SharedCache {
  readonly #url: string

  constructor(url: string) {
    this.#url = url
  }

  /** Returns undefined if the copy cannot be shared. The key includes the caller's credentials. */
  static async open(
    { caller, space, prefix }: CacheTarget,
    { shared, maxStale }: CachedOptions,
    timeout: number,
  ): Promise<SharedCache | undefined> {
    const suffix = keySuffix()
    const scope = cacheAPI() && (await bestEffort(caller.scope, timeout))
    if (typeof scope !== 'string') return undefined
    // A cache with `maxStale` must not use a copy that was read without a quorum.
    const name = [scope, shared, space.key(''), space.key(prefix), maxStale !== undefined, suffix]
    const hash = await crypto.subtle.digest('SHA-256', new TextEncoder().encode(toJSON(name)))
    // This host does not exist. The URL is used only as a cache key.
    return new SharedCache(`https://cached.quorate.internal/${new Uint8Array(hash).join('-')}`)
  }

  /** Returns null if there is no entry, or undefined if it cannot be read. */
  load(): Promise<Copy | Rejection | null | undefined> {
    return bestEffort(async () => {
      const found = await get(this.#url)
      if (found === undefined) return null
      const { stored, age } = found
      const { error, lifetime } = stored
      if (error) return { error: new QuorateError(error.code, error.message, error), age }
      const content = { ...contentOf(UNPREFIXED, fromJSON(RangeResponse, stored)), isShared: true }
      if (!content.revision) return undefined
      return { content, age, clusterLifetime: lifetime, writeId: 0 }
    })
  }

  /** Replaces the entry in the background, unless it holds a rejection newer than `result`. */
  save(result: Copy | Rejection): void {
    // A copy from a stale response has an infinite age, which JSON cannot represent.
    const at = Math.max(0, wallClock() - result.age())
    const fields = 'error' in result ? { error: result.error } : toFields(result)
    const saving = this.load().then(async (found) => {
      const isSuperseded = found && 'error' in found && found.age() - MAX_SKEW_MS < result.age()
      if (!isSuperseded) await put(this.#url, { at, ...fields })
    })
    waitUntil(saving)
  }

  /**
   * Claims the next call to the cluster. Returns false if another isolate has a recent claim whose
   * result has not arrived. This is not a lock, because the Cache API has none: isolates that check
   * at the same moment all succeed.
   */
  async claimRefresh(copy: Copy | undefined): Promise<boolean> {
    const url = `${this.#url}/claim`
    const age = (await bestEffort(() => get(url)))?.age() ?? Number.POSITIVE_INFINITY
    const hasResult = copy !== undefined && copy.age() <= age + ROUNDING_MS
    if (!hasResult && age < MAX_SKEW_MS + randomlyEarly(CLAIM_MS)) return false
    waitUntil(put(url, { at: wallClock() }))
    return true
  }
}

/** Returns an entry, and an upper bound on its age. */
async function get(url: string): Promise<{ stored: Stored; age: () => number } | undefined> {
  const stored = (await (await cacheAPI()?.match(url))?.json()) as Stored | undefined
  if (stored === undefined) return undefined
  const ageAtLoad = wallClock() - stored.at + MAX_SKEW_MS
  const sinceLoad = stopwatch()
  // An entry dated further in the future would outlive its lifetime.
  return ageAtLoad >= 0 ? { stored, age: () => ageAtLoad + sinceLoad() } : undefined
}

async function put(url: string, entry: object): Promise<void> {
  const headers = { 'cache-control': `max-age=${KEEP_SECONDS}` }
  await bestEffort(async () => cacheAPI()?.put(url, new Response(toJSON(entry), { headers })))
}

/** Returns undefined if `work` fails or is slow. */
async function bestEffort<T>(work: () => Promise<T>, ms = TIMEOUT_MS): Promise<T | undefined> {
  const { signal, release } = createDeadline(ms, undefined)
  try {
    return await abortable(signal, work())
  } catch {
    return undefined
  } finally {
    release()
  }
}

function toFields({ content: { entries, cluster, revision }, clusterLifetime }: Copy): object {
  const kvs = Array.from(entries.values(), (entry) => ({
    key: entry.keyBytes,
    value: entry.value,
    mod_revision: entry.revision,
    create_revision: entry.createRevision,
    version: String(entry.version),
    lease: entry.lease,
  }))
  const header = { cluster_id: cluster, revision }
  return { lifetime: clusterLifetime, header, kvs }
}
