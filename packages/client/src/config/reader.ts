/** Converts the cache's snapshots to configurations. field.ts has the rule for each field. */
import { type ErrorHandler, logError, report } from '../cache/errors.ts'
import { Refresher } from '../cache/refresher.ts'
import type { CachedOptions, Content, Values } from '../cache/snapshot.ts'
import type { Rejection } from '../generated/messages.ts'
import type { CallOptions } from '../transport/caller.ts'
import { choiceOf, fallbacksOf } from './definition.ts'
import { Field } from './field.ts'
import { Lookups } from './lookups.ts'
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

const FAIL_AFTER_MS = 10_000

/** The fields of one copy of the keys. */
interface View<Output> extends Pick<ConfigSnapshot<Output>, 'invalid'> {
  /** The cache keeps the identity of its entries for as long as they are unchanged. */
  readonly entries: Values['entries']
  readonly cluster: bigint | undefined
  readonly fields: ReadonlyMap<string, Field>
  /** The invalid fields that the cluster has yet to be told about. */
  readonly unreported: Rejection[]
  /** The fields that still needed a lookup when `value` was computed. */
  unresolved: readonly Field[]
  /** What reads return or throw. */
  value: Frozen<Output> | ConfigError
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
  readonly #target: ConfigTarget
  readonly #onError: ErrorHandler
  readonly #cache: Refresher
  readonly #trials: Trials
  readonly #fallbacks: ReadonlyMap<string, Choice>
  readonly #lookups: Lookups
  #view: View<Output> | undefined

  constructor(target: ConfigTarget, options: CachedOptions) {
    this.#target = target
    this.#onError = options.onError ?? logError
    this.#trials = new Trials(target)
    const survivesRejection = target.definition.fallback !== undefined
    this.#cache = new Refresher({ ...target, prefix: '' }, options, { survivesRejection })
    this.#fallbacks = fallbacksOf(target.definition)
    this.#lookups = new Lookups(target)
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
    { failAfter = FAIL_AFTER_MS, route = '', ...options }: ConfigRunOptions,
  ): Promise<T> {
    const user = String(key ?? '')
    const found = await this.#read(options, user)
    if (found instanceof Run) return found.join(work)
    const { snapshot, cluster, fresh } = found
    const assignment = fresh?.trial
      ? await this.#trials.assign(snapshot, fresh, user, failAfter, route)
      : { snapshot, isTrial: false }
    return new Run({ target: this.#target, cluster, user, failAfter }, assignment).start(work)
  }

  /** Returns the run that the caller is part of, or else the stored values. */
  async #read(options: CallOptions, user: string): Promise<Run<Output> | Stored<Output>> {
    const run = Run.around<Output>(this.#target, user)
    if (run) return run
    const copy = await this.#cache.read(options)
    const { entries, revision, stale, error } = copy
    const { content, isRejected } = this.#cache
    // A stale copy may have missed the end of its trial, and a refresh may have just replaced it.
    const fresh = !stale && content?.entries === entries ? content : undefined
    const { value, invalid, unreported } = await this.#viewOf(copy, options)
    // Otherwise, every isolate that shares the copy would report.
    if (unreported.length > 0 && fresh?.isShared === false)
      new Reporter(this.#target, fresh.cluster).reject(unreported.splice(0))
    if (value instanceof ConfigError) throw value
    const snapshot = { value, revision, stale, error, invalid }
    // A rejected client must not get newer values by joining the run of another client.
    const cluster = isRejected ? undefined : content?.cluster
    return Run.around<Output>(this.#target, user, cluster) ?? { snapshot, cluster, fresh }
  }

  async #viewOf(copy: Values, options: CallOptions): Promise<View<Output>> {
    if (this.#view?.entries !== copy.entries) this.#view = this.#createView(copy)
    const view = this.#view
    const unresolved = view.unresolved.filter(isUnresolved)
    if (unresolved.length > 0) await this.#lookups.advance(unresolved, options)
    if (!view.unresolved.every(isUnresolved)) {
      view.unresolved = view.unresolved.filter(isUnresolved)
      view.value = this.#valueOf(view.fields)
    }
    return view
  }

  /** Validates the fields that have changed since the last view, and reports the invalid ones. */
  #createView({ entries, revision }: Values): View<Output> {
    const { definition } = this.#target
    const hasCopy = revision > 0n
    const cluster = hasCopy ? this.#cache.content?.cluster : undefined
    // A restored cluster reuses revisions and versions for other values.
    const known = this.#view?.cluster === cluster ? this.#view?.fields : undefined
    const keys = (hasCopy ? entries : this.#fallbacks).keys()
    const fields = new Map<string, Field>()
    const invalid = []
    const unreported: Rejection[] = []
    for (const name of definition.entries ? keys : Object.keys(definition.fields)) {
      if (!isFieldName(name)) continue
      const [entry, fallback] = [entries.get(name), this.#fallbacks.get(name)]
      let field = known?.get(name)
      if (!field || field.first.entry !== entry) {
        const first = !hasCopy && fallback ? fallback : choiceOf(definition, name, entry)
        field = new Field(definition, first, fallback, field)
      }
      fields.set(name, field)
      const { issues } = field.first
      // An absent field is not invalid if it has a fallback.
      if (!issues || (!entry && field.served)) continue
      invalid.push({ field: name, issues })
      unreported.push({
        field: name,
        mod_revision: entry?.revision ?? 0n,
        reason: reasonOf(issues),
      })
      if (field !== known?.get(name)) report(this.#onError, this.#errorOf(issues))
    }
    const unresolved = [...fields.values()].filter(isUnresolved)
    const value = this.#valueOf(fields)
    return { entries, cluster, fields, invalid, unreported, unresolved, value }
  }

  /** Returns an error only if the definition fails closed. */
  #valueOf(fields: View<Output>['fields']): View<Output>['value'] {
    const issues = [...fields.values()].map(({ first }) => first.issues).filter((list) => !!list)
    if (issues.length > 0 && !this.#target.definition.fallback) return this.#errorOf(issues.flat())
    const values = Array.from(fields, ([name, { served }]) => [name, served?.value] as const)
    return objectOf(values) as Frozen<Output>
  }

  #errorOf(issues: ConfigError['issues']): ConfigError {
    const { prefix } = this.#target.definition
    return new ConfigError('FAILED_PRECONDITION', `invalid field under "${prefix}"`, issues)
  }
}

const isUnresolved = (field: Field) => !field.isResolved
