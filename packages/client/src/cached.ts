import { type Caller, type CallOptions, isWorker } from './caller.ts'
import { CALL_OPTIONS, check, STRING } from './check.ts'
import { type Entry, GetQuery } from './entry.ts'
import type { Bytes, KeySpace } from './keys.ts'
import type { CachedOptions, Snapshot } from './snapshot.ts'
import { abortable, createDeadline, stopwatch } from './time.ts'

/**
 * An in-memory cache of the keys under a prefix, returned by `q.cached`. Reads never return data
 * older than `maxStale`. If a refresh fails, reads use the cached data until it expires, and then
 * reject with a `QuorateError`.
 */
export class PrefixCache {
  readonly #caller: Caller
  readonly #space: KeySpace
  readonly #prefix: Bytes
  readonly #options: CachedOptions
  #snapshot: Snapshot | undefined
  /** Returns the time since a refresh was last requested, in milliseconds. */
  #sinceRefresh = (): number => Number.POSITIVE_INFINITY
  /**
   * The refresh in progress, if any. `age` returns how long it has been running, in milliseconds.
   */
  #pending: { readonly snapshot: Promise<Snapshot>; readonly age: () => number } | undefined

  constructor(caller: Caller, space: KeySpace, prefix: Bytes, options: CachedOptions) {
    this.#caller = caller
    this.#space = space
    this.#prefix = prefix
    this.#options = options
  }

  /**
   * Returns the entry for `key`, or null if the key does not exist. Pass the full key, including
   * the cached prefix.
   *
   * ```ts
   * const flags = q.cached('flags/', { maxStale: 5000 })
   * const dark = (await flags.get('flags/dark').text()) === 'on'
   * ```
   */
  get(key: string, options?: CallOptions): GetQuery {
    return new GetQuery((resolve) => {
      check('get', arguments, { key: STRING, options: CALL_OPTIONS })
      resolve(this.#current(options).then(({ entries }) => entries.get(key) ?? null))
    })
  }

  /**
   * Returns all entries under the prefix, sorted by key.
   *
   * ```ts
   * const flags = q.cached('flags/', { maxStale: 5000 })
   * for (const flag of await flags.getAll()) console.log(flag.key, flag.text())
   * ```
   */
  async getAll(options?: CallOptions): Promise<readonly Entry[]> {
    check('getAll', arguments, { options: CALL_OPTIONS })
    return [...(await this.#current(options)).entries.values()]
  }

  async #current({ signal, timeout }: CallOptions = {}): Promise<Snapshot> {
    const cached = this.#snapshot
    const { maxStale } = this.#options
    const age = cached?.age() ?? maxStale
    // Once the snapshot is older than half of `maxStale`, one reader refreshes it while the other
    // readers keep using it.
    if (cached && age < (this.#sinceRefresh() < maxStale / 2 ? maxStale : maxStale / 2))
      return cached
    this.#sinceRefresh = stopwatch()
    // Share the pending refresh if possible. That is not possible in a Worker, where a request
    // cannot await I/O that another request started. A refresh that started more than `maxStale`
    // ago is not shared either, because its values may be too old.
    if (isWorker || this.#pending === undefined || this.#pending.age() > maxStale)
      this.#pending = { snapshot: this.#refresh(cached, timeout), age: stopwatch() }
    const pending = this.#pending.snapshot
    // Other readers may share this refresh, so a timeout or abort must not cancel it.
    const deadline = createDeadline(timeout ?? Number.POSITIVE_INFINITY, signal)
    try {
      return await abortable(deadline.signal, pending)
    } catch (thrown) {
      if (cached && cached.age() < maxStale) return cached
      throw thrown
    } finally {
      deadline.release()
    }
  }

  async #refresh(cached: Snapshot | undefined, timeout = 0): Promise<Snapshot> {
    try {
      const { refreshSnapshot } = await import('./lazy.ts')
      const options = { ...this.#options, timeout: Math.max(timeout, this.#caller.timeout) }
      const next = await refreshSnapshot(this.#caller, this.#space, this.#prefix, options, cached)
      // A concurrent request may already have stored a newer snapshot.
      if (this.#snapshot === undefined || next.age() < this.#snapshot.age()) this.#snapshot = next
      return next
    } finally {
      this.#pending = undefined
    }
  }
}
