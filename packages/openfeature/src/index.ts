/** An OpenFeature server provider for Quorate. See docs/guides/feature-flags.md. */
import { FlagdCore } from '@openfeature/flagd-core'
import {
  ErrorCode,
  type EvaluationContext,
  type FlagValue,
  type FlagValueType,
  type JsonValue,
  type Logger,
  OpenFeatureEventEmitter,
  type Provider,
  ProviderEvents,
  type ResolutionDetails,
  StandardResolutionReasons,
} from '@openfeature/server-sdk'
import type { CachedOptions, CacheSnapshot, Client, Entry, PrefixCache } from '@quorate/client'

/** Options for `QuorateProvider`. It also accepts the options of `q.cached`. */
export type QuorateProviderOptions = CachedOptions & {
  /** The prefix of the keys that hold the flags. Default: `'flags/'`. */
  readonly prefix?: string | undefined
  /**
   * The flags to evaluate if the cluster is unavailable before the first copy, by name. Pass JSON
   * values, or the file that `quorate export` writes.
   */
  readonly fallback?: Readonly<Record<string, unknown>> | undefined
}

/** Workers forbid `eval`, so targeting rules are interpreted instead of compiled. */
const FLAGD_OPTIONS = { disableDynamicCodeGeneration: true }

/**
 * Evaluates the flags under a prefix from the client's in-memory cache. Each key holds one flag:
 * either a flagd flag definition, or any other JSON value as a static flag.
 *
 * The provider does no I/O until the first evaluation, so you can register it at module scope.
 * Its status is that of the latest evaluation: `READY`, `STALE`, or `ERROR` if it has no flags.
 *
 * ```ts
 * OpenFeature.setProvider(new QuorateProvider(q))
 * const isEnabled = await OpenFeature.getClient().getBooleanValue('new-checkout', false)
 * ```
 */
export class QuorateProvider implements Provider {
  readonly metadata = { name: 'quorate' } as const
  readonly runsOn = 'server'
  readonly events = new OpenFeatureEventEmitter()
  readonly #cache: PrefixCache
  #lastEvent = ProviderEvents.Ready
  /** Each flag is parsed separately, on first use, so that a malformed flag affects no other. */
  readonly #flags = new WeakMap<Entry, FlagdCore | Error>()

  constructor(client: Client, options: QuorateProviderOptions = {}) {
    const { prefix = 'flags/', ...cacheOptions } = options
    this.#cache = client.namespace(prefix).cached('', cacheOptions)
  }

  resolveBooleanEvaluation(
    key: string,
    fallback: boolean,
    context: EvaluationContext,
    logger: Logger,
  ): Promise<ResolutionDetails<boolean>> {
    return this.#resolve('boolean', key, fallback, context, logger)
  }

  resolveStringEvaluation(
    key: string,
    fallback: string,
    context: EvaluationContext,
    logger: Logger,
  ): Promise<ResolutionDetails<string>> {
    return this.#resolve('string', key, fallback, context, logger)
  }

  resolveNumberEvaluation(
    key: string,
    fallback: number,
    context: EvaluationContext,
    logger: Logger,
  ): Promise<ResolutionDetails<number>> {
    return this.#resolve('number', key, fallback, context, logger)
  }

  async resolveObjectEvaluation<T extends JsonValue>(
    key: string,
    fallback: T,
    context: EvaluationContext,
    logger: Logger,
  ): Promise<ResolutionDetails<T>> {
    const details = await this.#resolve('object', key, fallback, context, logger)
    // Copy the value, so that one caller's changes do not reach the next.
    if (details.value === fallback) return details
    return { ...details, value: structuredClone(details.value) }
  }

  async #resolve<T extends FlagValue>(
    type: FlagValueType,
    key: string,
    fallback: T,
    context: EvaluationContext,
    logger: Logger,
  ): Promise<ResolutionDetails<T>> {
    const snapshot = await this.#cache.snapshot().catch((error: Error) => error)
    this.#updateStatus(snapshot)
    // Do not throw: the SDK would report a QuorateError's gRPC code as its own error code.
    if (snapshot instanceof Error) return failure(fallback, ErrorCode.GENERAL, snapshot.message)
    const entry = snapshot.entries.get(key)
    if (entry === undefined)
      return failure(fallback, ErrorCode.FLAG_NOT_FOUND, `flag "${key}" does not exist`)
    const flag = this.#flags.get(entry) ?? parse(entry, logger)
    this.#flags.set(entry, flag)
    if (flag instanceof Error) return failure(fallback, ErrorCode.PARSE_ERROR, flag.message)
    const details = flag.resolve(type, key, fallback, context, logger)
    const isStale = snapshot.stale && details.errorCode === undefined
    return isStale ? { ...details, reason: StandardResolutionReasons.STALE } : details
  }

  #updateStatus(result: CacheSnapshot | Error): void {
    const error = result instanceof Error ? result : result.error
    const problem = result instanceof Error ? ProviderEvents.Error : ProviderEvents.Stale
    const event = error === undefined ? ProviderEvents.Ready : problem
    if (event === this.#lastEvent) return
    this.#lastEvent = event
    this.events.emit(event, error && { message: error.message })
  }
}

function failure<T>(value: T, errorCode: ErrorCode, errorMessage: string): ResolutionDetails<T> {
  return { value, reason: StandardResolutionReasons.ERROR, errorCode, errorMessage }
}

/** Returns an evaluator for the flag in `entry`. If it is malformed, logs and returns an error. */
function parse(entry: Entry, logger: Logger): FlagdCore | Error {
  try {
    const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: false })
    const value: unknown = JSON.parse(decoder.decode(entry.value))
    const definition = Object.hasOwn(Object(value), 'variants')
      ? value
      : { state: 'ENABLED', variants: { default: value }, defaultVariant: 'default' }
    const flag = new FlagdCore(undefined, logger, FLAGD_OPTIONS)
    flag.setConfigurations(JSON.stringify({ flags: { [entry.key]: definition } }))
    return flag
  } catch (thrown) {
    // flagd-core puts the specific problem in `cause`.
    const { message } = ((thrown as Error).cause ?? thrown) as Error
    const error = new Error(`flag "${entry.key}" is malformed: ${message}`)
    logger.error(error.message)
    return error
  }
}
