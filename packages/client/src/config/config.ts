import {
  CALL_OPTIONS,
  COMMIT,
  check,
  invalid,
  is,
  isPlain,
  optional,
  PLAIN,
  REVISION,
  type Rule,
  settings,
} from '../base/check.ts'
import { CACHED_OPTIONS } from '../cache/cached.ts'
import { resettable } from '../cache/reset.ts'
import type { CachedOptions } from '../cache/snapshot.ts'
import type { HistoryOptions, HistoryPage } from '../kv/history.ts'
import type { WriteResult } from '../kv/operations.ts'
import type { CommitOptions } from '../kv/transaction.ts'
import type { CallOptions } from '../transport/caller.ts'
import { DEFINITION } from './definition.ts'
import { ConfigReader } from './reader.ts'
import type {
  ConfigPatch,
  ConfigRollbackResult,
  ConfigSetOptions,
  ConfigSnapshot,
  Frozen,
} from './types.ts'
import { type ConfigTarget, rollbackConfig, setConfig } from './writer.ts'

/** Options for `q.config`. */
export interface ConfigOptions extends Pick<CachedOptions, 'shared' | 'onError'> {
  /**
   * Only for a definition that fails closed: the maximum age of the data in milliseconds, unless
   * the cluster's cache lifetime is shorter. Defaults to 5,000.
   */
  readonly maxStale?: number | undefined
}

/** The validation rules for the arguments of `q.config`. */
export const CONFIG_PARAMETERS = { definition: DEFINITION, options: CACHED_OPTIONS }

const DEFAULT_MAX_STALE_MS = 5000
const COMMIT_OPTIONS = settings(COMMIT)
/** In a read, revision 0 means the current revision, so a check against it would always pass. */
const PAST_REVISION: Rule = (value, path) => {
  REVISION(value, path)
  is('at least 1n', Boolean)(value, path)
}
const SET_OPTIONS = settings({ ...COMMIT, ifRevision: PAST_REVISION })
const PATCH = is(
  'an object or a function',
  (value) => isPlain(value) || typeof value === 'function',
)

/**
 * A typed, validated configuration that is read from memory, returned by `q.config`. Each
 * field is stored as JSON in its own key.
 */
export class Config<Input, Output = Input> {
  readonly #target: ConfigTarget
  readonly #reader: () => ConfigReader<Output>

  constructor(target: ConfigTarget, options: ConfigOptions) {
    this.#target = target
    if ('fallback' in options) invalid('config: pass the fallback to defineConfig')
    const { fallback } = target.definition
    if (fallback && options.maxStale !== undefined)
      invalid('config: options.maxStale needs a definition with failClosed: true')
    // The cache's fallback only tells the reader that there is no copy.
    const cacheOptions = fallback
      ? { ...options, fallback: {} }
      : { ...options, maxStale: options.maxStale ?? DEFAULT_MAX_STALE_MS }
    this.#reader = resettable(() => new ConfigReader(target, cacheOptions))
  }

  /**
   * Returns the configuration from memory, with the schema's defaults and transforms applied. The
   * value is a frozen copy, because all callers share it.
   *
   * An invalid field has the newest valid one of its last four versions, or else its fallback. In
   * an outage, or if the cluster denies access, the result is the last one that was read, or else
   * the fallback. A definition that fails closed rejects instead, with a `ConfigError` if a field
   * is invalid or missing.
   *
   * Call it once per request and pass the value on, because two calls can see different revisions.
   *
   * ```ts
   * const { checkout } = await config.get()
   * ```
   */
  async get(options?: CallOptions): Promise<Frozen<Output>> {
    check('get', arguments, { options: CALL_OPTIONS })
    return (await this.snapshot(options)).value
  }

  /**
   * Like `get`, but also returns the revision, whether the value is stale, and the invalid fields.
   *
   * ```ts
   * const { value, revision, stale, invalid } = await config.snapshot()
   * ```
   */
  async snapshot(options?: CallOptions): Promise<ConfigSnapshot<Output>> {
    check('snapshot', arguments, { options: CALL_OPTIONS })
    return this.#reader().read(options ?? {})
  }

  /**
   * Changes the fields in `patch` atomically, whatever the other fields hold. If one is invalid, it
   * writes nothing and rejects with a `ConfigError`.
   *
   * To compute the patch, pass a function. It receives the stored values, without defaults or
   * transforms, and every field that the function returns is written. It runs again if another
   * client first changes a field that it reads or returns, so it should have no side effects.
   *
   * ```ts
   * await config.set({ checkout: false }, { settle: true, message: 'Payment provider is down' })
   * await config.set(({ rateLimit = 100 }) => ({ rateLimit: rateLimit * 2 }))
   * await config.set({ rateLimit: RESET }) // back to the default
   * ```
   */
  async set(
    patch: ConfigPatch<Input> | ((current: Frozen<Input>) => ConfigPatch<Input>),
    options: ConfigSetOptions = {},
  ): Promise<WriteResult> {
    check('set', arguments, { patch: PATCH, options: SET_OPTIONS })
    return setConfig(this.#target, patch, options)
  }

  /**
   * Lists the changes under the configuration's prefix, newest first, with the time, user and
   * message of each. It works like `q.history`, and the key of each change is the field's name.
   *
   * ```ts
   * for (const { revision, user, message } of (await config.history({ limit: 10 })).revisions)
   *   console.log(revision, user, message)
   * ```
   */
  async history(options: HistoryOptions = {}): Promise<HistoryPage> {
    check('history', arguments, { options: optional(PLAIN) })
    return this.#target.keys.history({ prefix: '' }, options)
  }

  /**
   * Restores every field to its value at `revision`, atomically and as a new revision. Rejects with
   * a `ConfigError` if a restored field is invalid under the current schema, or if a nested key
   * under the prefix has changed since. Like `q.rollback`, it skips keys with a lease, and can fail
   * for the same reasons.
   *
   * ```ts
   * const { revision } = await config.set({ rateLimit: 1 })
   * await config.rollback(revision - 1n, { settle: true }) // undoes that change
   * ```
   */
  async rollback(revision: bigint, options: CommitOptions = {}): Promise<ConfigRollbackResult> {
    check('rollback', arguments, { revision: PAST_REVISION, options: COMMIT_OPTIONS })
    return rollbackConfig(this.#target, revision, options)
  }
}
