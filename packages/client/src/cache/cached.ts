import {
  CALL_OPTIONS,
  check,
  DURATION,
  FUNCTION,
  invalid,
  matching,
  PLAIN,
  type Rule,
  STRING,
  settings,
} from '../base/check.ts'
import type { Bytes, KeySpace } from '../base/keys.ts'
import { type Entry, GetQuery } from '../kv/entry.ts'
import type { Caller, CallOptions } from '../transport/caller.ts'
import { Refresher } from './refresher.ts'
import { resettable } from './reset.ts'
import type { CachedOptions, CacheSnapshot } from './snapshot.ts'

export const CACHED_OPTIONS: Rule = (value, path) => {
  settings({
    maxStale: DURATION,
    fallback: PLAIN,
    shared: matching('a non-empty string', /./s),
    onError: FUNCTION,
  })(value, path)
  const { maxStale, fallback }: CachedOptions = value ?? {}
  if (maxStale !== undefined && fallback)
    invalid(`${path}.maxStale cannot be combined with fallback, because it makes reads fail closed`)
}

/**
 * An in-memory cache of the keys under a prefix, returned by `q.cached`. While its copy is valid,
 * reads never wait for the network. Once the copy has expired, or this client has written to the
 * prefix, reads wait for a refresh. If one has failed or taken over three seconds within the last
 * ten, they return the last copy or the `fallback`, marked stale. They reject with a `QuorateError`
 * if there is neither, or if the cluster denies access.
 */
export class PrefixCache {
  readonly #refresher: () => Refresher

  constructor(caller: Caller, space: KeySpace, prefix: Bytes, options: CachedOptions) {
    const copied = { ...options }
    this.#refresher = resettable(() => new Refresher({ caller, space, prefix }, copied))
  }

  /**
   * Returns the entry for `key`, or null if the key does not exist. Pass the full key, including
   * the cached prefix.
   *
   * ```ts
   * const flags = q.cached('flags/')
   * const dark = (await flags.get('flags/dark').text()) === 'true'
   * ```
   */
  get(key: string, options?: CallOptions): GetQuery {
    return new GetQuery((resolve) => {
      check('get', arguments, { key: STRING, options: CALL_OPTIONS })
      resolve(this.#read(options).then(({ entries }) => entries.get(key) ?? null))
    })
  }

  /**
   * Returns all entries under the prefix, sorted by key.
   *
   * ```ts
   * const flags = q.cached('flags/')
   * for (const flag of await flags.getAll()) console.log(flag.key, flag.text())
   * ```
   */
  async getAll(options?: CallOptions): Promise<readonly Entry[]> {
    check('getAll', arguments, { options: CALL_OPTIONS })
    return [...(await this.#read(options)).entries.values()]
  }

  /**
   * Returns all entries at one revision, and whether they are stale. Use it to read several keys
   * consistently, because the cache may be refreshed between two calls to `get`.
   *
   * ```ts
   * const flags = q.cached('flags/')
   * const { entries, revision, stale } = await flags.snapshot()
   * ```
   */
  async snapshot(options?: CallOptions): Promise<CacheSnapshot> {
    check('snapshot', arguments, { options: CALL_OPTIONS })
    return this.#read(options)
  }

  #read(options: CallOptions = {}): Promise<CacheSnapshot> {
    return this.#refresher().read(options)
  }
}
