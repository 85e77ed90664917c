import {
  CALL,
  CALL_OPTIONS,
  COMMIT,
  check,
  DURATION,
  FUNCTION,
  invalid,
  is,
  isPlain,
  listOf,
  oneOf,
  optional,
  PLAIN,
  REVISION,
  type Rule,
  STRING,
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
import { countStoredRead } from './trial.ts'
import type {
  ConfigPatch,
  ConfigRollbackResult,
  ConfigRollout,
  ConfigRolloutOptions,
  ConfigRunKey,
  ConfigRunOptions,
  ConfigSetOptions,
  ConfigSnapshot,
  ConfigWork,
  Frozen,
} from './types.ts'
import {
  type ConfigTarget,
  endRollout,
  getRollout,
  rollbackConfig,
  setConfig,
  startRollout,
} from './writer.ts'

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

/** On the wire, zero would select the default, and a larger number would wrap around. */
const COUNT = is(
  'an integer from 1 to 2^32 - 1',
  (value) => Number.isInteger(value) && Number(value) >= 1 && Number(value) < 2 ** 32,
)
const ROLLOUT_OPTIONS = settings({
  ...CALL,
  message: STRING,
  stages: listOf(COUNT),
  bakeSeconds: COUNT,
  deadlineSeconds: COUNT,
  minUsers: COUNT,
  ignore: listOf(oneOf('errors', '4xx', 'redirects', 'latency', 'traffic')),
})
const END_PARAMETERS = { id: PAST_REVISION, options: COMMIT_OPTIONS }

const RUN_PARAMETERS = {
  key: is(
    'a string, a number or undefined',
    (value) => value === null || /string|number|bigint|undefined/.test(typeof value),
  ),
  work: FUNCTION,
  options: settings({ ...CALL, failAfter: DURATION, route: STRING }),
}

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
   * is invalid or missing. Inside `run`, it returns the values of that request.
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
    countStoredRead(this.#target.definition)
    return this.#reader().read(options ?? {})
  }

  /**
   * Calls `work` with the configuration, and returns its result. During a guarded rollout, the keys
   * in the trial get the trial values, and their outcomes decide whether those are promoted.
   *
   * Work fails if it throws, hangs, or calls `trial.fail()`. A `Response`, or a redirect or HTTP
   * error that a framework throws, counts by its status.
   *
   * Inside `work`, `get` and `snapshot` return the same values, until `work` ends, `failAfter`
   * passes, or `work` writes under the prefix. A nested `run` with the same key or none is part of
   * the same request. This needs AsyncLocalStorage. Without it, `get` returns the stored values.
   *
   * ```ts
   * const response = await config.run('ann', ({ rateLimit }) => Response.json({ rateLimit }))
   * ```
   */
  async run<T>(
    key: ConfigRunKey,
    work: ConfigWork<Output, T>,
    options: ConfigRunOptions = {},
  ): Promise<T> {
    check('run', arguments, RUN_PARAMETERS)
    return this.#reader().run(key, work, options)
  }

  /**
   * Changes the fields in `patch` atomically, whatever the other fields hold. If one is invalid, it
   * writes nothing and rejects with a `ConfigError`.
   *
   * To compute the patch, pass a function. It receives the stored values, without defaults or
   * transforms, and the returned fields that differ from them are written. It runs again if another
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
   * Starts a guarded rollout of `patch`, which it validates like `set`, and returns the rollout's
   * ID. The cluster gives the change to more and more users of `run`, and then promotes or aborts
   * it. Rejects with reason `rolloutRunning` if the configuration already has one. Experimental.
   *
   * ```ts
   * const { id } = await config.rollout({ rateLimit: 50 }, { message: 'Try a lower limit' })
   * ```
   */
  async rollout(
    patch: ConfigPatch<Input>,
    options: ConfigRolloutOptions = {},
  ): Promise<Pick<ConfigRollout, 'id'>> {
    check('rollout', arguments, { patch: PLAIN, options: ROLLOUT_OPTIONS })
    return startRollout(this.#target, patch, options)
  }

  /**
   * Returns the running rollout, or else the last one, or null if there has been none. The call
   * needs a quorum and wakes the cluster, so do not make it in every request.
   *
   * ```ts
   * const rollout = await config.getRollout()
   * console.log(rollout?.state, rollout?.reason)
   * ```
   */
  async getRollout(options: CallOptions = {}): Promise<ConfigRollout | null> {
    check('getRollout', arguments, { options: CALL_OPTIONS })
    return getRollout(this.#target, options)
  }

  /**
   * Ends a rollout and keeps the stored values. With `settle`, no request that starts afterward
   * gets the trial values. Rejects with reason `rolloutNotRunning` if the rollout has ended.
   *
   * ```ts
   * const { id } = await config.rollout({ rateLimit: 50 })
   * await config.abortRollout(id, { settle: true, message: 'Customers are complaining' })
   * ```
   */
  async abortRollout(id: bigint, options: CommitOptions = {}): Promise<WriteResult> {
    check('abortRollout', arguments, END_PARAMETERS)
    return endRollout(this.#target, id, false, options)
  }

  /**
   * Ends a rollout and stores its change, without waiting for evidence. Rejects with reason
   * `rolloutNotRunning` if the rollout has already ended.
   *
   * ```ts
   * const { id } = await config.rollout({ rateLimit: 50 })
   * await config.promoteRollout(id, { settle: true })
   * ```
   */
  async promoteRollout(id: bigint, options: CommitOptions = {}): Promise<WriteResult> {
    check('promoteRollout', arguments, END_PARAMETERS)
    return endRollout(this.#target, id, true, options)
  }

  /**
   * Lists the changes under the configuration's prefix, newest first, with the time, user and
   * message of each. It works like `q.history`, and the key of each change is the field's name.
   * The end of a rollout is a revision too, with its result in `rollouts`.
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
