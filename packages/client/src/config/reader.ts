/** Converts the cache's snapshots to configurations. field.ts has the rule for each field. */
import { type ErrorHandler, logError, report } from '../cache/errors.ts'
import { Refresher } from '../cache/refresher.ts'
import type { CachedOptions, Values } from '../cache/snapshot.ts'
import type { CallOptions } from '../transport/caller.ts'
import { choiceOf, fallbacksOf } from './definition.ts'
import { Field } from './field.ts'
import { Lookups } from './lookups.ts'
import { ConfigError, type ConfigSnapshot, type Frozen } from './types.ts'
import { type Choice, isFieldName, objectOf } from './values.ts'
import type { ConfigTarget } from './writer.ts'

/** The fields of one copy of the keys. */
interface View<Output> extends Pick<ConfigSnapshot<Output>, 'invalid'> {
  /** The cache keeps the identity of its entries for as long as they are unchanged. */
  readonly entries: Values['entries']
  readonly cluster: bigint | undefined
  readonly fields: ReadonlyMap<string, Field>
  /** The fields that still needed a lookup when `value` was computed. */
  unresolved: readonly Field[]
  /** What reads return or throw. */
  value: Frozen<Output> | ConfigError
}

/** Validates each change of a field once, and remembers the result. */
export class ConfigReader<Output> {
  readonly #target: ConfigTarget
  readonly #onError: ErrorHandler
  readonly #cache: Refresher
  readonly #fallbacks: ReadonlyMap<string, Choice>
  readonly #lookups: Lookups
  #view: View<Output> | undefined

  constructor(target: ConfigTarget, options: CachedOptions) {
    this.#target = target
    this.#onError = options.onError ?? logError
    const survivesRejection = target.definition.fallback !== undefined
    this.#cache = new Refresher({ ...target, prefix: '' }, options, { survivesRejection })
    this.#fallbacks = fallbacksOf(target.definition)
    this.#lookups = new Lookups(target)
  }

  async read(options: CallOptions): Promise<ConfigSnapshot<Output>> {
    const copy = await this.#cache.read(options)
    const { value, invalid } = await this.#viewOf(copy, options)
    if (value instanceof ConfigError) throw value
    const { revision, stale, error } = copy
    const snapshot = { value, revision, stale, error, invalid }
    // Unlike `withJSON`, this leaves the app's own values to their `toJSON` methods.
    const toJSON = () => ({ ...snapshot, revision: String(snapshot.revision) })
    return Object.defineProperty({ ...snapshot }, 'toJSON', { value: toJSON })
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
    const cluster = hasCopy ? this.#cache.cluster : undefined
    // A restored cluster reuses revisions and versions for other values.
    const known = this.#view?.cluster === cluster ? this.#view?.fields : undefined
    const keys = (hasCopy ? entries : this.#fallbacks).keys()
    const fields = new Map<string, Field>()
    const invalid = []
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
      if (field !== known?.get(name)) report(this.#onError, this.#errorOf(issues))
    }
    const unresolved = [...fields.values()].filter(isUnresolved)
    const value = this.#valueOf(fields)
    return { entries, cluster, fields, invalid, unresolved, value }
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
