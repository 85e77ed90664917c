/** Turns the cache's snapshots into configurations. field.ts has the rule for each field. */
import { waitUntil } from '#wait-until'
import { cancellationError, toError } from '../base/errors.ts'
import { pause, stopwatch } from '../base/time.ts'
import { type ErrorHandler, logError, report } from '../cache/errors.ts'
import { MEMORY_MS } from '../cache/policy.ts'
import { Refresher } from '../cache/refresher.ts'
import type { CachedOptions, Content, Values } from '../cache/snapshot.ts'
import type { Rejection } from '../generated/messages.ts'
import { Range } from '../generated/rpcs.ts'
import { type Entry, toEntry } from '../kv/entry.ts'
import type { CallOptions } from '../transport/caller.ts'
import { choiceOf, fallbacksOf, invalidFallback } from './definition.ts'
import { Field, type LookUp } from './field.ts'
import { Reporter, reasonOf } from './reporter.ts'
import { Run } from './run.ts'
import { Trials } from './trial.ts'
import {
  ConfigError,
  type ConfigRunKey,
  type ConfigRunOptions,
  type ConfigSnapshot,
  type ConfigWork,
  type Frozen,
} from './types.ts'
import { type Choice, isFieldName, objectOf } from './values.ts'
import type { ConfigTarget } from './writer.ts'

/** The bounds of the delay between retries, in milliseconds. It doubles until a field finishes. */
const FIRST_RETRY_MS = 2000
const LAST_RETRY_MS = 60_000
/** The most calls that one attempt makes. They count toward the subrequests of one request. */
const MAX_LOOKUPS = 16
const POLL_MS = 10
const FAIL_AFTER_MS = 10_000

/** The fields of one copy of the keys. */
interface View<Output> {
  /** The cache keeps the identity of its entries for as long as they are unchanged. */
  readonly entries: Values['entries']
  readonly cluster: bigint | undefined
  readonly fields: ReadonlyMap<string, Field>
  /** The fields that were not final when `result` was computed, and their verdicts at that time. */
  unfinished: readonly Field[]
  verdicts?: readonly unknown[]
  result?: Result<Output>
}

interface Result<Output> extends Pick<ConfigSnapshot<Output>, 'invalid'> {
  /** What reads return or throw. */
  readonly value: Frozen<Output> | ConfigError
  /** The invalid fields that the cluster has yet to be told about. */
  readonly unreported: Rejection[]
}

/** The stored values, and their source. */
interface Stored<Output> {
  readonly snapshot: ConfigSnapshot<Output>
  readonly cluster: bigint | undefined
  /** Their copy, unless it is stale. */
  readonly fresh: Content | undefined
}

/** Validates each change of a field once, and remembers the result. */
export class ConfigReader<Output> {
  readonly resets: number
  readonly #target: ConfigTarget
  readonly #onError: ErrorHandler
  readonly #cache: Refresher
  readonly #trials: Trials
  readonly #fallbacks: ReadonlyMap<string, Choice>
  readonly #jitter = 1 + Math.random() / 2
  #view: View<Output> | undefined
  #sinceRetry = stopwatch()
  /** The time since a read last found an unfinished field. */
  #sinceRead = stopwatch()
  #retryMs = FIRST_RETRY_MS

  constructor(target: ConfigTarget, options: CachedOptions, resets: number) {
    this.resets = resets
    this.#target = target
    this.#onError = options.onError ?? logError
    this.#trials = new Trials(target)
    this.#cache = new Refresher({ ...target, prefix: '', resets }, options)
    this.#fallbacks = fallbacksOf(target.definition)
    waitUntil(this.#checkFallbacks())
  }

  async read(options: CallOptions): Promise<ConfigSnapshot<Output>> {
    const { snapshot } = await this.#read(options, '')
    // Unlike `withJSON`, this leaves the app's own values to their `toJSON` methods.
    const toJSON = () => ({ ...snapshot, revision: String(snapshot.revision) })
    return Object.defineProperty({ ...snapshot }, 'toJSON', { value: toJSON })
  }

  async run<T>(
    key: ConfigRunKey,
    work: ConfigWork<Output, T>,
    { failAfter = FAIL_AFTER_MS, ...options }: ConfigRunOptions,
  ): Promise<T> {
    const user = String(key ?? '')
    const found = await this.#read(options, user)
    if (found instanceof Run) return found.join(work)
    const { snapshot, cluster, fresh } = found
    const assignment = fresh?.trial
      ? await this.#trials.assign(snapshot, fresh, user, failAfter)
      : { snapshot, isTrial: false }
    return new Run({ target: this.#target, cluster, user, failAfter }, assignment).start(work)
  }

  /** Returns the run that the caller is part of, or else the stored values. */
  async #read(options: CallOptions, user: string): Promise<Run<Output> | Stored<Output>> {
    const run = Run.around<Output>(this.#target, user)
    if (run) return run
    const copy = await this.#cache.read(options)
    const { entries, revision, stale, error } = copy
    const { content } = this.#cache
    // A stale copy may have missed the end of its trial, and a refresh may have just replaced it.
    const fresh = !stale && content?.entries === entries ? content : undefined
    const { value, invalid, unreported } = await this.#resultOf(copy, options)
    // Otherwise, every isolate that shares the copy would report.
    if (unreported.length > 0 && fresh?.isShared === false)
      new Reporter(this.#target, fresh.cluster).reject(unreported.splice(0))
    if (value instanceof ConfigError) throw value
    const snapshot = { value, revision, stale, error, invalid }
    const cluster = content?.cluster
    return Run.around<Output>(this.#target, user, cluster) ?? { snapshot, cluster, fresh }
  }

  /** Reports what an asynchronous validator rejects, before an outage needs the fallback. */
  async #checkFallbacks(): Promise<void> {
    const choices = [...this.#fallbacks.values()]
    await Promise.all(choices.map((choice) => choice.check()))
    const issues = choices.flatMap(({ result }) => result.issues ?? [])
    if (issues.length > 0)
      report(this.#onError, invalidFallback(this.#target.definition.prefix, issues))
  }

  async #resultOf(copy: Values, options: CallOptions) {
    const resolving = this.#view?.entries === copy.entries ? undefined : this.#replaceView(copy)
    const view = this.#view as View<Output>
    if (view.unfinished.length > 0) {
      this.#retryIfDue(view.unfinished)
      await this.#wait(view.unfinished, resolving, options)
      const verdicts = view.unfinished.flatMap(verdictsOf)
      if (verdicts.some((verdict, i) => verdict !== view.verdicts?.[i])) delete view.result
    }
    view.result ??= this.#compute(view)
    return view.result
  }

  /** Creates the view of a new copy, and resolves the fields that have changed. */
  #replaceView({ entries, revision }: Values): Promise<unknown> {
    const { definition } = this.#target
    const hasCopy = revision > 0n
    const cluster = hasCopy ? this.#cache.content?.cluster : undefined
    // A restored cluster reuses revisions and versions for other values.
    const known = this.#view?.cluster === cluster ? this.#view?.fields : undefined
    const keys = (hasCopy ? entries : this.#fallbacks).keys()
    const fields = new Map<string, Field>()
    const changed: Field[] = []
    for (const name of definition.entries ? keys : Object.keys(definition.fields)) {
      if (!isFieldName(name)) continue
      const [entry, fallback] = [entries.get(name), this.#fallbacks.get(name)]
      let field = known?.get(name)
      if (!field || field.first.entry !== entry) {
        const first = !hasCopy && fallback ? fallback : choiceOf(definition, name, entry)
        field = new Field(definition, first, fallback, field)
        changed.push(field)
      }
      fields.set(name, field)
    }
    const resolving = this.#resolve(changed)
    const unfinished = [...fields.values()].filter(isUnfinished)
    this.#view = { entries, cluster, fields, unfinished }
    const started = changed.filter(isUnfinished).length
    if (started > 0) this.#retryMs = FIRST_RETRY_MS
    // A field that keeps changing must not postpone the retries of another.
    if (started === unfinished.length) this.#sinceRetry = this.#sinceRead = stopwatch()
    return resolving
  }

  /** In a Worker, a request must not await a promise of another request, so it polls. */
  async #wait(fields: readonly Field[], own: Promise<unknown> | undefined, options: CallOptions) {
    const { signal, timeout = this.#target.caller.timeout } = options
    const waited = stopwatch()
    for (let until = own; !signal?.aborted; until = undefined) {
      const longest = fields.reduce((ms, field) => Math.max(ms, field.waitMs), 0)
      const ms = Math.min(longest, timeout - waited(), POLL_MS)
      if (ms <= 0) return
      await pause(Math.ceil(ms), signal, until)
    }
    throw cancellationError(signal.reason)
  }

  #retryIfDue(fields: readonly Field[]): void {
    // A validator that has not finished may be holding back a valid write.
    const retryMs = fields.some(({ first }) => first.isPending) ? FIRST_RETRY_MS : this.#retryMs
    const hasPaused = this.#sinceRead() >= MEMORY_MS
    this.#sinceRead = stopwatch()
    // What failed before a long pause may work again, so the read waits for the retry.
    if (hasPaused) for (const field of fields) field.waitAgain()
    else if (this.#sinceRetry() < retryMs * this.#jitter) return
    this.#sinceRetry = stopwatch()
    this.#retryMs = Math.min(LAST_RETRY_MS, 2 * this.#retryMs)
    void this.#resolve(fields).then(() => {
      if (!fields.every(isUnfinished)) this.#retryMs = FIRST_RETRY_MS
    })
  }

  #resolve(fields: readonly Field[]): Promise<unknown> {
    const lookUp = createLookUp(this.#target)
    const resolving = Promise.all(fields.map((field) => field.resolve(lookUp)))
    waitUntil(resolving)
    return resolving
  }

  /** Returns what reads return or throw, and reports each invalid value once. */
  #compute(view: View<Output>): Result<Output> {
    const { prefix, entries, fallback } = this.#target.definition
    const errorOf = (issues: ConfigError['issues']) =>
      new ConfigError('FAILED_PRECONDITION', `invalid field under "${prefix}"`, issues)
    view.unfinished = view.unfinished.filter(isUnfinished)
    view.verdicts = view.unfinished.flatMap(verdictsOf)
    const values = new Map<string, unknown>()
    const invalid = []
    const unreported: Rejection[] = []
    for (const [name, field] of view.fields) {
      const { first, served } = field
      const { issues } = first.result
      if (served) values.set(name, served.result.value)
      if (!issues || (served && !first.entry)) continue
      invalid.push({ field: name, issues })
      const mod_revision = first.entry?.revision ?? 0n
      if (!first.isPending) unreported.push({ field: name, mod_revision, reason: reasonOf(issues) })
      if (!field.isReported) report(this.#onError, errorOf(issues))
      field.isReported = true
    }
    const missing = entries && fallback ? [] : invalid.filter(({ field }) => !values.has(field))
    const error = missing.length > 0 && errorOf(missing.flatMap(({ issues }) => issues))
    return { value: error || (objectOf(values) as Frozen<Output>), invalid, unreported }
  }
}

const isUnfinished = (field: Field) => !field.isFinal
const verdictsOf = ({ served, first, isFinal }: Field) => [served, first.isPending, isFinal]

/**
 * Returns the lookups of one attempt. Keys that were written together share a call. Every isolate
 * makes these calls at once, so they count as refreshes, which need no quorum and may be shed.
 */
function createLookUp({ caller, space }: ConfigTarget): LookUp {
  const batches = new Map<bigint, { keys: Uint8Array[]; found: Promise<Map<string, Entry>> }>()
  let calls = 0
  const read = async (revision: bigint, keys: readonly Uint8Array[]) => {
    // Let the other fields join the batch.
    await undefined
    batches.delete(revision)
    if (++calls > MAX_LOOKUPS) throw new Error('left for the next attempt')
    const range = space.range((keys.length === 1 && keys[0]) || { prefix: '' })
    const request = { ...range, revision: revision - 1n, serializable: true, quorate_cache: {} }
    const { kvs } = await caller
      .call(Range, request, { isRefresh: true })
      .catch((error: unknown) => {
        if (toError(error).reason !== 'compacted') throw error
        return { kvs: [] }
      })
    return new Map(kvs.map((kv) => toEntry(space, kv)).map((entry) => [entry.key, entry]))
  }
  return async ({ key, keyBytes, revision }) => {
    const keys = batches.get(revision)?.keys ?? []
    const found = batches.get(revision)?.found ?? read(revision, keys)
    batches.set(revision, { keys, found })
    keys.push(keyBytes)
    return (await found).get(key)
  }
}
