/** The definition of a configuration, which the app and the tools share. */
import { BOOLEAN, check, invalid, is, isPlain, matching, object, PLAIN } from '../base/check.ts'
import type { Entry } from '../kv/entry.ts'
import {
  type ConfigDefinition,
  ConfigError,
  type ConfigFailure,
  type ConfigField,
  type ConfigSchema,
  type FieldType,
  type FieldTypes,
} from './types.ts'
import { type Choice, isFieldName, jsonIssue, type Validation, validate } from './values.ts'

/** Marks a definition, also for a tool that has its own copy of this package. */
const BRAND = /* @__PURE__ */ Symbol.for('quorate.definition')

const EXAMPLE =
  "defineConfig('app/', { fields: { checkout: z.boolean() }, fallback: { checkout: false } })"

/** The validated fields of each definition's fallback. */
const validFallbacks = new WeakMap<ConfigDefinition, ReadonlyMap<string, Validation>>()

/**
 * Defines a configuration. Each field has its own Standard Schema, such as one from Zod, Valibot or
 * ArkType, and is stored as JSON in its own key under `prefix`. Put values that depend on each
 * other into one field. If the names are not known in advance, use `entries` instead of `fields`.
 * Validators must be synchronous: if one returns a promise, the value is invalid.
 *
 * Export the result from `quorate.config.ts`, so that the CLI finds it. Throws a `ConfigError` if
 * the fallback is invalid, and a `TypeError` if there is neither a `fallback` nor `failClosed`.
 *
 * ```ts
 * import { defineConfig } from '@quorate/client'
 * import * as z from 'zod'
 *
 * const shop = defineConfig('shop/', {
 *   fields: { checkout: z.boolean(), banner: z.string().default('') },
 *   fallback: { checkout: false },
 * })
 * const plans = defineConfig('plans/', { entries: z.enum(['free', 'pro']), fallback: {} })
 * ```
 */
export function defineConfig<
  Fields extends Readonly<Record<string, ConfigField>> = never,
  Entries extends ConfigSchema = never,
>(
  prefix: string,
  options: (
    | { readonly fields: Fields; readonly entries?: undefined }
    | { readonly entries: Entries; readonly fields?: undefined }
  ) &
    ConfigFailure<NoInfer<Shape<Fields, Entries, 'input'>>>,
): ConfigDefinition<Shape<Fields, Entries, 'input'>, Shape<Fields, Entries, 'output'>> {
  checkArguments(arguments)
  const { fields = {}, entries } = options
  const fallback = isPlain(options.fallback) ? copyFallback(prefix, options.fallback) : undefined
  const definition = Object.freeze({
    [BRAND]: true,
    prefix,
    fields: { ...fields },
    entries,
    fallback,
  })
  if (fallback) validFallbacks.set(definition, checkFallback(definition))
  return definition
}

type Shape<Fields, Entries, Side extends 'input' | 'output'> = [Fields] extends [never]
  ? { [name: string]: FieldType<Entries, Side> }
  : FieldTypes<Fields, Side>

function checkArguments(args: IArguments): void {
  const { fields, entries, fallback, failClosed } = Object(args[1])
  if (isSchema(args[1]) || isSchema(fields))
    invalid(
      `defineConfig: give each field its own schema, instead of one for the whole object: ${EXAMPLE}`,
    )
  const SCHEMA = is('a Standard Schema, such as z.boolean()', isSchema)
  check('defineConfig', args, {
    prefix: matching('a string that is empty or ends with "/"', /(^|\/)$/),
    options: object({ fields: PLAIN, entries: SCHEMA, fallback: PLAIN, failClosed: BOOLEAN }),
  })
  if (Boolean(fields) === Boolean(entries))
    invalid(`defineConfig: pass either fields, or entries for a record: ${EXAMPLE}`)
  if (Boolean(fallback) === Boolean(failClosed))
    invalid(
      'defineConfig: pass either a fallback, which readers serve in an outage, or failClosed: true, which makes them throw',
    )
  for (const [name, field] of Object.entries(fields ?? {})) {
    if (!isFieldName(name)) invalid(`defineConfig: "${name}" is not a valid field name`)
    const isTuple = Array.isArray(field) && (field[1] === '=' || field[1] === '?')
    SCHEMA(isTuple ? field[0] : field, `defineConfig: options.fields.${name}`)
  }
}

function isSchema(value: unknown): boolean {
  return typeof Object(value)['~standard']?.validate === 'function'
}

export function isDefinition(value: unknown): value is ConfigDefinition {
  return isPlain(value) && BRAND in value
}

/** Validates the argument of `q.config`. */
export const DEFINITION = is(`a definition, such as ${EXAMPLE}`, isDefinition)

/** Returns the JSON of each field. A values file may have a `$schema` for editors. */
function copyFallback(prefix: string, { $schema: _, ...values }: Record<string, unknown>) {
  const issue = jsonIssue(values, [])
  if (issue) throw invalidFallback(prefix, [issue])
  return new Map(Object.entries(values).map(([name, value]) => [name, JSON.stringify(value)]))
}

/** Throws if the fallback is invalid. */
function checkFallback(definition: ConfigDefinition): Map<string, Validation> {
  const { prefix, fields, fallback = new Map<string, string>() } = definition
  const valid = new Map<string, Validation>()
  const issues = [...new Set([...Object.keys(fields), ...fallback.keys()])].flatMap((name) => {
    const result = validateField(definition, name, fallback.get(name))
    valid.set(name, result)
    return result.issues ?? []
  })
  if (issues.length > 0) throw invalidFallback(prefix, issues)
  return valid
}

function invalidFallback(prefix: string, issues: ConfigError['issues']): ConfigError {
  return new ConfigError('INVALID_ARGUMENT', `the fallback for "${prefix}" is invalid`, issues)
}

/** Returns each field's value in the fallback, which is its default if the fallback omits it. */
export function fallbacksOf(definition: ConfigDefinition): Map<string, Choice> {
  const { fields, fallback } = definition
  const choices = new Map<string, Choice>()
  for (const name of fallback ? [...Object.keys(fields), ...fallback.keys()] : []) {
    const known = validFallbacks.get(definition)?.get(name)
    const json = fallback?.get(name)
    // A default is computed again: it may read the clock, which a Worker does not have at startup.
    const result = known && json ? known : validateField(definition, name, json)
    choices.set(name, known && result.issues ? known : result)
  }
  return choices
}

/** Returns the value in `entry`, or the field's default if there is none. */
export function choiceOf(definition: ConfigDefinition, name: string, entry?: Entry): Choice {
  return { ...validateField(definition, name, entry?.value), entry }
}

/** Returns the schema of a field or record entry, or undefined if the definition lacks the name. */
export function schemaOf(
  { fields, entries }: ConfigDefinition,
  name: string,
): ConfigField | undefined {
  if (!isFieldName(name)) return undefined
  return Object.hasOwn(fields, name) ? fields[name] : entries
}

/**
 * Validates the JSON of one field with the app's validator. If `json` is undefined, the result is
 * the field's default, or an issue if it has none. It never throws.
 */
export function validateField(
  definition: ConfigDefinition,
  name: string,
  json: string | Uint8Array | undefined,
): Validation {
  const schema = schemaOf(definition, name)
  if (schema === undefined) {
    const message = isFieldName(name)
      ? 'the definition has no such field'
      : 'not a valid field name'
    return { issues: [{ path: [name], message }] }
  }
  return json === undefined && definition.entries
    ? { value: undefined }
    : validate(schema, name, json)
}
