import { type Schema, validate } from '@cfworker/json-schema'
import { MAX_SCHEMA_BYTES, MAX_SCHEMA_DEPTH, MAX_SCHEMA_STEPS } from '../limits.ts'
import { clip, describeSchema, explain, quote, unknownName } from './explain.ts'
import {
  BYTES_PER_STEP,
  isObject,
  type JSONSchema,
  Normalizer,
  SchemaError,
  type SchemaObject,
  stepsPerItem,
} from './normalize.ts'

/** The schema of the prefix `shop/` is the value of the key `_quorate/schemas/shop/`. */
export const SCHEMA_KEY_PREFIX = '_quorate/schemas/'

/** Why a value is invalid. */
export interface ValueIssue {
  /** The location within the value. Empty if the value as a whole, or its name, is at fault. */
  readonly path: readonly string[]
  /** Such as `expected an integer from 0 to 100, received 150`. */
  readonly message: string
}

/** The steps that are left for checking one write. See MAX_SCHEMA_STEPS. */
export interface Budget {
  steps: number
}

/** Bounds the size of all fields' schemas, if they share the alternatives of a union. */
const MAX_UNION_BYTES = 16 * MAX_SCHEMA_BYTES

export const TOO_LARGE =
  'the write is too large to check against the schema. Split it into smaller ones'

/** The schema of a prefix. Each direct child of the prefix is a field, and its value is JSON. */
export class PrefixSchema {
  /** The declared fields, in order. */
  readonly fields: ReadonlyMap<string, JSONSchema>
  /** The schema of every other field, as in a record. Null if there may be no others. */
  readonly others: JSONSchema | null
  /** Whether readers ignore a field that is not declared, such as one that has been retired. */
  readonly ignoresOthers: boolean
  /** The fields that every valid configuration has. Deleting one is not prevented. */
  readonly required: readonly string[]
  /** The work that parsing took, in the units of MAX_SCHEMA_STEPS. */
  readonly steps: number
  readonly #names: JSONSchema

  /**
   * Throws a SchemaError if the schema is malformed or too large. With `thorough`, checks include
   * `pattern` and `uniqueItems`, whose time is not bounded.
   */
  constructor(json: Uint8Array, { thorough = false } = {}) {
    if (json.length > MAX_SCHEMA_BYTES)
      throw new SchemaError(`it has ${json.length} bytes, and the limit is ${MAX_SCHEMA_BYTES}`)
    const parsed = parse(json)
    if ('problem' in parsed) throw new SchemaError(`it ${parsed.problem}`)
    const normalizer = new Normalizer(parsed.value, thorough)
    const root = normalizer.normalize(parsed.value)
    const alternatives = alternativesOf(root)
    const objects = alternatives.filter((node) => node.properties || isRecord(node))
    if (!isObject(root) || objects.length === 0)
      throw new SchemaError(
        'it must describe an object, with "properties" or "additionalProperties"',
      )
    const names = new Set(objects.flatMap(({ properties = {} }) => Object.keys(properties)))
    // Every field can include a part of each alternative.
    const bytes = normalizer.bytes * (alternatives.length > 1 ? names.size + 1 : 1)
    if (bytes > MAX_UNION_BYTES)
      throw new SchemaError('it has too many fields for a union or an intersection')
    this.fields = new Map([...names].map((name) => [name, fieldOf(root, name) ?? true]))
    this.others = fieldOf(root, null) ?? null
    this.ignoresOthers = objects.every((node) => node.additionalProperties === undefined)
    const records = objects.filter(isRecord)
    this.#names = anyOf(records.map(({ propertyNames = true }) => propertyNames))
    this.required = (root as SchemaObject).required ?? []
    this.steps = parsed.items + bytes / BYTES_PER_STEP
  }

  /** Checks one field by itself. Returns null if it is valid. */
  check(
    name: string,
    json: Uint8Array,
    budget: Budget = { steps: MAX_SCHEMA_STEPS },
  ): ValueIssue | null {
    const declared = this.fields.get(name)
    const schema = declared ?? this.others
    const issue = (message: string): ValueIssue => ({ path: [], message })
    if (schema === null) return issue(unknownName(name, [...this.fields.keys()]))
    // Readers ignore such keys.
    if (name === '__proto__' || name.includes('\ufffd')) return issue('this name is not allowed')
    const badName =
      declared === undefined
        ? run(this.#names, name, 1 + name.length / BYTES_PER_STEP, budget)
        : null
    if (badName !== null) return issue(`the name is invalid: ${badName.message}`)
    const items = countItems(json)
    const parsed = items > budget.steps ? null : parse(json)
    if (parsed && !('problem' in parsed)) return run(schema, parsed.value, parsed.items, budget)
    budget.steps -= items
    if (parsed === null) return issue(TOO_LARGE)
    const text = clip(new TextDecoder().decode(json.subarray(0, 400))) || 'an empty value'
    const expected = describeSchema(schema)
    const advice = /^(a string|"|one of ")/.test(expected) ? '. A string needs double quotes' : ''
    return issue(`expected ${expected}, received ${text}, which ${parsed.problem}${advice}`)
  }
}

function run(schema: JSONSchema, value: unknown, items: number, budget: Budget): ValueIssue | null {
  // Measuring the schema takes time too.
  budget.steps -= items * stepsPerItem(schema) + JSON.stringify(schema).length / BYTES_PER_STEP
  if (budget.steps < 0) return { path: [], message: TOO_LARGE }
  try {
    const { valid, errors } = validate(value, schema as Schema, '2020-12', {})
    return valid ? null : explain(schema, value, errors)
  } catch {
    // The validator throws for a name that is not valid Unicode, and for very many errors.
    return { path: [], message: `expected ${describeSchema(schema)}, received ${quote(value)}` }
  }
}

/** Parses JSON by the same rules as `q.config`. `items` measures its size, in steps. */
function parse(json: Uint8Array): { value: unknown; items: number } | { problem: string } {
  let value: unknown
  try {
    value = JSON.parse(new TextDecoder('utf-8', { fatal: true, ignoreBOM: false }).decode(json))
  } catch {
    return { problem: 'is not JSON' }
  }
  let items = json.length / BYTES_PER_STEP
  let level = [value]
  for (let depth = 0; level.length > 0; depth++) {
    items += level.length
    const next: unknown[] = []
    for (const item of level) {
      if (typeof item === 'number' && !Number.isFinite(item))
        return { problem: 'has a number that is too large' }
      if (typeof item !== 'object' || item === null) continue
      if (depth >= MAX_SCHEMA_DEPTH)
        return { problem: `is nested more than ${MAX_SCHEMA_DEPTH} deep` }
      if (Object.hasOwn(item, '__proto__')) return { problem: 'has a property named __proto__' }
      for (const child of Object.values(item)) next.push(child)
    }
    level = next
  }
  return { value, items }
}

/** Returns a schema and, recursively, the members of its unions and intersections. */
function alternativesOf(schema: JSONSchema): SchemaObject[] {
  if (typeof schema === 'boolean') return []
  const { allOf = [], anyOf = [], oneOf = [] } = schema
  return [schema, ...[...allOf, ...anyOf, ...oneOf].flatMap(alternativesOf)]
}

/**
 * Returns what a schema says about one field, or undefined if it does not allow it. A null `name`
 * stands for every field that is not declared. Rules across fields are not checked, so the field
 * may fit any alternative of a union.
 */
function fieldOf(
  schema: JSONSchema,
  name: string | null,
  isDeclared = false,
): JSONSchema | undefined {
  if (typeof schema === 'boolean') return undefined
  const { properties = {}, allOf = [] } = schema
  const other = isRecord(schema) ? schema.additionalProperties : undefined
  const own = name !== null && Object.hasOwn(properties, name) ? properties[name] : other
  const parts = own === undefined ? [] : [own]
  for (const part of allOf) parts.push(...[fieldOf(part, name, true) ?? []].flat())
  for (const union of [schema.anyOf ?? [], schema.oneOf ?? []]) {
    const found = union.flatMap(
      (alternative) => fieldOf(alternative, name, isDeclared || parts.length > 0) ?? [],
    )
    // An alternative that does not mention a field leaves it to the rest of the schema.
    const isOpen = found.length < union.length && (isDeclared || parts.length > 0)
    if (found.length > 0) parts.push(isOpen ? true : anyOf(found))
  }
  return parts.length > 1 ? { allOf: parts } : parts[0]
}

/** Counts the characters that can start an item. Parsing takes time and memory for each. */
function countItems(json: Uint8Array): number {
  let items = json.length / BYTES_PER_STEP
  for (const byte of json) if (byte === 0x2c || byte === 0x5b || byte === 0x7b) items++
  return items
}

/** Unlike in JSON Schema, other fields must be allowed explicitly, so that a typo is rejected. */
function isRecord({ additionalProperties = false }: SchemaObject): boolean {
  return additionalProperties !== false
}

function anyOf(schemas: readonly JSONSchema[]): JSONSchema {
  return schemas.length > 1 ? { anyOf: schemas } : (schemas[0] ?? true)
}
