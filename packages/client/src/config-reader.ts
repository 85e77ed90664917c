/** Turns the cache's snapshots into validated configurations. Imported on the first read. */
import { isWorker } from './caller.ts'
import { ConfigError, type ConfigSchema, type ConfigSnapshot, type Frozen } from './config-types.ts'
import { fieldsOf, type Validation, validate, withRevisionJSON } from './config-values.ts'
import type { CacheSnapshot } from './snapshot.ts'

type Entries = CacheSnapshot['entries']

/** The validation of one version of the keys. */
interface Check<Output> {
  result?: { readonly value: Frozen<Output> } | ConfigError
  pending?: Promise<Validation<Output>>
}

/** Validates each version of a configuration once, and remembers the last valid one. */
export class ConfigReader<Output> {
  readonly #prefix: string
  readonly #schema: ConfigSchema<unknown, Output>
  readonly #onInvalid: (error: ConfigError) => unknown
  /** The cache keeps the identity of its entries for as long as they are unchanged. */
  readonly #checks = new WeakMap<Entries, Check<Output>>()
  #readCount = 0
  /** `read` is the number of the read that returned the value. */
  #lastValid: { value: Frozen<Output>; revision: bigint; read: number } | undefined

  constructor(
    prefix: string,
    schema: ConfigSchema<unknown, Output>,
    onInvalid: (error: ConfigError) => unknown = console.error,
  ) {
    this.#prefix = prefix
    this.#schema = schema
    this.#onInvalid = onInvalid
  }

  async read({ entries, revision, stale }: CacheSnapshot): Promise<ConfigSnapshot<Output>> {
    const read = ++this.#readCount
    const result = this.#checks.get(entries)?.result ?? (await this.#check(entries))
    if (result instanceof ConfigError) {
      // The defaults are not a safe fallback: they could undo a kill switch.
      if (this.#lastValid === undefined) throw result
      const { value, revision } = this.#lastValid
      return withRevisionJSON({ value, revision, stale: true, error: result })
    }
    const { value } = result
    // An asynchronous validator may finish an older version after a newer one.
    if (read > (this.#lastValid?.read ?? 0)) this.#lastValid = { value, revision, read }
    return withRevisionJSON({ value, revision, stale, error: undefined })
  }

  async #check(entries: Entries): Promise<NonNullable<Check<Output>['result']>> {
    const check = this.#checks.get(entries) ?? {}
    this.#checks.set(entries, check)
    // In a Worker, a request cannot wait for a validator that another request started, because its
    // I/O ends with that request.
    if (isWorker || check.pending === undefined)
      check.pending = validate(this.#schema, fieldsOf(entries.values()))
    const validation = await check.pending
    if (check.result !== undefined) return check.result
    if (validation.issues) {
      const summary = `the configuration stored under "${this.#prefix}" is invalid`
      check.result = new ConfigError('FAILED_PRECONDITION', summary, validation.issues)
      void this.#report(check.result)
    } else check.result = validation
    return check.result
  }

  async #report(error: ConfigError): Promise<void> {
    const onInvalid = this.#onInvalid
    try {
      await onInvalid(error)
    } catch (thrown) {
      console.error(thrown)
    }
  }
}
