/** Converts between the JSON of a field and its validated value. */
import { isPlain } from '../base/check.ts'
import { describe } from '../base/errors.ts'
import type { Entry } from '../kv/entry.ts'
import type { ConfigField, ConfigIssue } from './types.ts'

export type Validation =
  | { readonly value: unknown; readonly issues?: undefined }
  | { readonly value?: undefined; readonly issues: readonly ConfigIssue[] }

/** How many issues are kept for one value. A long list can have one for each item. */
const MAX_ISSUES = 20
/** The maximum nesting of a value. It also stops the traversal of a circular value. */
const MAX_DEPTH = 64

/** Zod also returns a promise if a synchronous refinement or transform throws. */
const RETURNED_PROMISE =
  'the validator is asynchronous or has thrown. It must return its result synchronously'

/** A value that a field could have. `entry` is absent for a default or a fallback. */
export type Choice = Validation & { readonly entry?: Entry | undefined }

/**
 * Reports whether a key, relative to the configuration's prefix, can be a field. That excludes
 * nested keys, and keys that are not valid Unicode, which decode with U+FFFD.
 */
export function isFieldName(name: string): boolean {
  return name !== '__proto__' && /^[^/\ufffd\p{Surrogate}]+$/u.test(name)
}

/** Returns the first part of `value` that JSON would lose or change, or that is unsafe to merge. */
export function jsonIssue(value: unknown, path: ConfigIssue['path']): ConfigIssue | undefined {
  if (value === null || typeof value === 'string' || typeof value === 'boolean') return undefined
  if (Number.isFinite(value)) return undefined
  if (!Array.isArray(value) && !isPlain(value)) {
    const isShown = value === undefined || typeof value === 'number'
    const kind = isShown ? value : `a value of type ${Object(value).constructor?.name}`
    return { path, message: `JSON cannot represent ${kind}` }
  }
  if (path.length > MAX_DEPTH)
    return { path: path.slice(0, 1), message: `circular, or nested more than ${MAX_DEPTH} deep` }
  for (const [key, item] of Array.isArray(value) ? value.entries() : Object.entries(value)) {
    if (key === '__proto__') return { path: [...path, key], message: 'this name is not allowed' }
    const issue = jsonIssue(item, [...path, key])
    if (issue) return issue
  }
  return undefined
}

/** Parses the JSON of a field. */
export function parse(name: string, json: string | Uint8Array): Validation {
  try {
    const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: false })
    const value: unknown = JSON.parse(typeof json === 'string' ? json : decoder.decode(json))
    const issue = jsonIssue(value, [name])
    return issue ? { issues: [issue] } : { value }
  } catch {
    // The parser's message is left out, because it quotes the value, which may be a secret.
    return { issues: [{ path: [name], message: 'not JSON (a string needs double quotes)' }] }
  }
}

/** Parses and validates a field, and freezes the result. See `validateField`. */
export function validate(
  field: ConfigField,
  name: string,
  json: string | Uint8Array | undefined,
): Validation {
  const parsed = json === undefined ? { value: undefined } : parse(name, json)
  if (parsed.issues) return parsed
  const rejected = (message: string): Validation => ({ issues: [{ path: [name], message }] })
  try {
    const result = run(field, parsed.value)
    if ('then' in result) {
      // An unhandled rejection would end a Node.js process.
      Promise.resolve(result).catch(() => {})
      return rejected(RETURNED_PROMISE)
    }
    if (!result.issues) return { value: frozenCopy(result.value) }
    if (json === undefined) return rejected('the field is required, and has no default')
    // Validators may use subclasses of Array, which `map` would preserve.
    const issues = [...result.issues].slice(0, MAX_ISSUES).map(({ path = [], message }) => ({
      path: [name, ...Array.from(path, keyOf)],
      message,
    }))
    return { issues }
  } catch (thrown) {
    return rejected(`the validator threw: ${describe(thrown)}`)
  }
}

function run(field: ConfigField, input: unknown) {
  if ('~standard' in field) return field['~standard'].validate(input)
  const [{ '~standard': standard }, operator, preset] = field
  if (input !== undefined) return standard.validate(input)
  if (operator === '?') return { value: undefined }
  return standard.validate(typeof preset === 'function' ? preset() : preset)
}

function keyOf(segment: PropertyKey | { readonly key: PropertyKey }): string | number {
  const key = typeof segment === 'object' ? segment.key : segment
  return typeof key === 'number' ? key : String(key)
}

/** Returns a frozen object with the fields whose value is not undefined. */
export function objectOf(fields: Iterable<readonly [string, unknown]>): object {
  return Object.freeze(Object.fromEntries([...fields].filter(([, value]) => value !== undefined)))
}

/**
 * Copies arrays and plain objects at every depth, and freezes the copies. The originals may belong
 * to the app, if a default or a transform returns them. Freezing could break a class instance.
 */
export function frozenCopy<T>(root: T): T {
  const copies = new Map<object, object>()
  const copyOf = (value: unknown): unknown => {
    if (!Array.isArray(value) && !isPlain(value)) return value
    if (!copies.has(value))
      copies.set(
        value,
        Object.setPrototypeOf(Array.isArray(value) ? [] : {}, Object.getPrototypeOf(value)),
      )
    return copies.get(value)
  }
  const result = copyOf(root) as T
  for (const [original, copy] of copies) {
    for (const key of Reflect.ownKeys(original)) {
      const property = Object.getOwnPropertyDescriptor(original, key) as PropertyDescriptor
      if ('value' in property) property.value = copyOf(property.value)
      Object.defineProperty(copy, key, property)
    }
    Object.freeze(copy)
  }
  return result
}
