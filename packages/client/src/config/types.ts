/** The public types and values of `q.config`. */

import { type Code, QuorateError } from '../base/errors.ts'
import type { WriteResult } from '../kv/operations.ts'
import type { CommitOptions } from '../kv/transaction.ts'

/**
 * The part of the [Standard Schema](https://standardschema.dev) interface that `q.config` uses.
 * Zod, Valibot, ArkType and other validators implement it.
 */
export interface ConfigSchema<Input = unknown, Output = Input> {
  readonly '~standard': {
    readonly validate: (value: unknown) => SchemaResult<Output> | Promise<SchemaResult<Output>>
    readonly types?: { readonly input: Input; readonly output: Output } | undefined
  }
}

export type SchemaResult<Output> =
  | { readonly value: Output; readonly issues?: undefined }
  | { readonly issues: readonly SchemaIssue[] }

interface SchemaIssue {
  readonly message: string
  readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined
}

/** The schema of one field. The tuples are what ArkType's `default` and `optional` return. */
export type ConfigField =
  | ConfigSchema
  | readonly [ConfigSchema, '=', unknown]
  | readonly [ConfigSchema, '?']

export type FieldType<Field, Side extends 'input' | 'output'> = Field extends ConfigSchema
  ? NonNullable<Field['~standard']['types']>[Side]
  : Field extends readonly [infer Schema, infer Operator, ...unknown[]]
    ? FieldType<Schema, Side> | ([Operator, Side] extends ['=', 'output'] ? never : undefined)
    : never

export type FieldTypes<Fields, Side extends 'input' | 'output'> = WithOptional<{
  -readonly [Name in keyof Fields]: FieldType<Fields[Name], Side>
}>

/** `T`, in which the properties that can be undefined are optional. */
type WithOptional<T> = Flat<
  { [Key in keyof T as undefined extends T[Key] ? never : Key]: T[Key] } & {
    [Key in keyof T as undefined extends T[Key] ? Key : never]?: T[Key]
  }
>

type Flat<T> = { [Key in keyof T]: T[Key] } & {}

/** The type that TypeScript infers for a `T` in a JSON file: it has no literal types or tuples. */
type Imported<T> = T extends string
  ? string
  : T extends number
    ? number
    : T extends boolean
      ? boolean
      : T extends readonly (infer Item)[]
        ? readonly Imported<Item>[]
        : T extends object
          ? { readonly [Key in keyof T]: Imported<T[Key]> }
          : T

/**
 * What readers do if they have no valid value. A definition must choose one:
 *
 * - `fallback` has the values to serve, as you would store them. It needs every field that has no
 *   default. No outage, denied access or stored value can then make a read throw.
 * - With `failClosed`, a read throws if its copy is stale, or if a field is invalid, or is absent
 *   and has no default. It never serves an earlier value.
 */
export type ConfigFailure<Input> =
  | { readonly fallback: Imported<Input>; readonly failClosed?: false | undefined }
  | { readonly failClosed: true; readonly fallback?: undefined }

/** The result of `defineConfig`. Pass it to `q.config`. */
export interface ConfigDefinition<Input = unknown, Output = unknown> {
  readonly prefix: string
  /** The schema of each field. Empty for a record. */
  readonly fields: Readonly<Record<string, ConfigField>>
  /** The schema of a record's entries. */
  readonly entries: ConfigSchema | undefined
  /** The JSON of each field in the fallback. Undefined if the definition fails closed. */
  readonly fallback: ReadonlyMap<string, string> | undefined
  /** Only for type inference. It is never set. */
  readonly types?: { readonly input: Input; readonly output: Output }
}

/** The type that `config.get` returns for a definition: `ConfigValue<typeof shop>`. */
export type ConfigValue<Definition extends ConfigDefinition> = Frozen<
  NonNullable<Definition['types']>['output']
>

/** `T`, with its arrays and plain objects read-only at every depth. */
export type Frozen<T> = T extends Readonly<Record<string, unknown>> | readonly unknown[]
  ? { readonly [Key in keyof T]: Frozen<T[Key]> }
  : T

/**
 * Pass this to `config.set` as the value of a field to delete the field's key, so that the schema's
 * default applies again.
 */
export const RESET: unique symbol = /* @__PURE__ */ Symbol.for('quorate.reset')

/** The fields that `config.set` changes. Each value replaces the whole field. */
export type ConfigPatch<Input> = {
  readonly [Field in keyof Input]?: Frozen<Exclude<Input[Field], undefined>> | typeof RESET
}

/** The result of `config.snapshot`. */
export interface ConfigSnapshot<Output> {
  /** The configuration, as `config.get` returns it. */
  readonly value: Frozen<Output>
  /** The revision at which `value` was read. 0n for the fallback. */
  readonly revision: bigint
  /** True in an outage, or if access is denied. A stale value may miss a settled write. */
  readonly stale: boolean
  /** Why the value is stale. */
  readonly error: QuorateError | undefined
  /**
   * The fields whose stored value the schema rejects. For each, `value` has an earlier version or
   * the fallback. A record entry without a valid version is left out.
   */
  readonly invalid: readonly { readonly field: string; readonly issues: readonly ConfigIssue[] }[]
}

/** Options for `config.set`. */
export interface ConfigSetOptions extends CommitOptions {
  /**
   * Rejects with code `FAILED_PRECONDITION` if a field in the patch has changed since this
   * revision, which comes from `config.snapshot()` or an earlier `set`. Use it to save a form
   * without overwriting a change that its user has not seen.
   */
  readonly ifRevision?: bigint | undefined
}

/** The result of `config.rollback`. */
export interface ConfigRollbackResult extends WriteResult {
  /** The keys that were not restored, because they have a lease or had one at that revision. */
  readonly skipped: readonly string[]
}

/** One reason why a configuration is invalid. */
export interface ConfigIssue {
  /** The location of the invalid value, starting with the field: `['hosts', 0]`. */
  readonly path: readonly (string | number)[]
  readonly message: string
}

/** The number of issues that the message of a `ConfigError` describes. */
const DESCRIBED_ISSUES = 3

/**
 * The error for a configuration that does not match its schema. It is a `QuorateError` with code
 * `INVALID_ARGUMENT` if a write or a fallback is invalid, or `FAILED_PRECONDITION` if a stored
 * field is.
 */
export class ConfigError extends QuorateError {
  override readonly name = 'ConfigError'
  /** What is invalid, and where. */
  readonly issues: readonly ConfigIssue[]

  constructor(code: Code, summary: string, issues: readonly ConfigIssue[]) {
    const described = issues
      .slice(0, DESCRIBED_ISSUES)
      .map(({ path, message }) => `${path.join('.')}: ${message}`)
    if (issues.length > DESCRIBED_ISSUES)
      described.push(`and ${issues.length - DESCRIBED_ISSUES} more`)
    super(code, `${summary}: ${described.join('; ')}`)
    this.issues = issues
  }
}
