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
import type { Config, ConfigSnapshot } from '@quorate/client'
import { isFlagdDefinition } from './flag.ts'

export { flagSchema } from './flag.ts'

type Flags = Readonly<Record<string, unknown>>
type FlagSource = Pick<Config<unknown, Flags>, 'snapshot'>

/** Workers forbid `eval`, so targeting rules are interpreted instead of compiled. */
const FLAGD_OPTIONS = { disableDynamicCodeGeneration: true }

/**
 * Evaluates the flags of a configuration whose entries have `flagSchema`, from memory.
 *
 * Each evaluation reads the current flags, so two in one request may see different revisions.
 *
 * The provider does no I/O until the first evaluation, so you can register it at module scope.
 * Its status is that of the latest evaluation: `READY`, `STALE`, or `ERROR` if the read failed.
 *
 * ```ts
 * OpenFeature.setProvider(new QuorateProvider(q.config(flags)))
 * const isEnabled = await OpenFeature.getClient().getBooleanValue('new-checkout', false)
 * ```
 */
export class QuorateProvider implements Provider {
  readonly metadata = { name: 'quorate' } as const
  readonly runsOn = 'server'
  readonly events = new OpenFeatureEventEmitter()
  readonly #config: FlagSource
  #lastEvent = ProviderEvents.Ready
  /** For each flag, its last value and that value's evaluator. */
  readonly #parsed = new Map<string, { value: unknown; evaluator: FlagdCore }>()
  /** The flags for which `#parsed` was last cleared of deleted ones. */
  #prunedFor: Flags | undefined

  constructor(config: FlagSource) {
    if (typeof config?.snapshot !== 'function' || 'txn' in config)
      throw new TypeError(
        "QuorateProvider: pass a configuration, such as q.config(defineConfig('flags/', { entries: flagSchema, fallback: {} }))",
      )
    this.#config = config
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
    const snapshot = await this.#config.snapshot().catch((error: Error) => error)
    this.#updateStatus(snapshot)
    // Do not throw: the SDK would report a QuorateError's gRPC code as its own error code.
    if (snapshot instanceof Error) return failure(fallback, ErrorCode.GENERAL, snapshot.message)
    const { value: flags } = snapshot
    if (!Object.hasOwn(flags, key)) return failure(fallback, ...explainAbsence(snapshot, key))
    const flag = this.#evaluatorOf(flags, key, flags[key], logger)
    const details = flag.resolve(type, key, fallback, context, logger)
    const isStale = snapshot.stale && details.errorCode === undefined
    return isStale ? { ...details, reason: StandardResolutionReasons.STALE } : details
  }

  /** Parses a flag on first use. The client keeps a value's identity until its key changes. */
  #evaluatorOf(flags: Flags, key: string, value: unknown, logger: Logger): FlagdCore {
    const known = this.#parsed.get(key)
    if (known && known.value === value) return known.evaluator
    if (this.#prunedFor !== flags)
      for (const name of this.#parsed.keys())
        if (!Object.hasOwn(flags, name)) this.#parsed.delete(name)
    this.#prunedFor = flags
    const evaluator = parse(key, value, logger)
    this.#parsed.set(key, { value, evaluator })
    return evaluator
  }

  #updateStatus(result: ConfigSnapshot<Flags> | Error): void {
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

function explainAbsence(
  { invalid, revision, error }: ConfigSnapshot<Flags>,
  key: string,
): [ErrorCode, string] {
  const issue = invalid.find(({ field }) => field === key)?.issues[0]
  if (issue) return [ErrorCode.PARSE_ERROR, `${issue.path.join('.')}: ${issue.message}`]
  // The flag may exist, although the fallback lacks it.
  if (error && revision === 0n) return [ErrorCode.GENERAL, error.message]
  const problem = key.includes('/') ? 'has a slash in its name. Rename it' : 'does not exist'
  return [ErrorCode.FLAG_NOT_FOUND, `flag "${key}" ${problem}`]
}

function parse(key: string, value: unknown, logger: Logger): FlagdCore {
  const definition = isFlagdDefinition(value)
    ? value
    : { state: 'ENABLED', variants: { default: value }, defaultVariant: 'default' }
  const flag = new FlagdCore(undefined, logger, FLAGD_OPTIONS)
  flag.setConfigurations(JSON.stringify({ flags: { [key]: definition } }))
  return flag
}
