/** Turns the validator's errors into words for someone who has not seen the schema. */
import type { OutputUnit } from '@cfworker/json-schema'
import { follow, type JSONSchema, parsePointer, type SchemaObject } from './normalize.ts'

/** The longest name, value or list that a message quotes, in characters. */
const QUOTE_CHARS = 80
/** How many names are compared with a misspelled one. */
const MAX_COMPARED = 500
/** The keywords that `describeSchema` covers. */
const DESCRIBED =
  /^(type|enum|const|anyOf|oneOf|pattern|multipleOf|(exclusiveM|m)(in|ax)(imum|Length|Items))$/
/** Their errors only point to those of a subschema. */
const POINTERS = /^(properties|items|prefixItems|additionalItems|allOf|if)$/

/** Shortens text for a message. */
export function clip(text: string, chars = QUOTE_CHARS): string {
  return text.length > chars ? `${text.slice(0, chars).toWellFormed()}…` : text
}

export const quote = (value: unknown): string => clip(JSON.stringify(value))

/** Returns the most specific of the validator's errors, and the path to it within `value`. */
export function explain(
  schema: JSONSchema,
  value: unknown,
  errors: readonly OutputUnit[],
): { readonly path: string[]; readonly message: string } {
  const index = mostSpecific(errors)
  const { keyword, instanceLocation, keywordLocation, error } = errors[index] as OutputUnit
  const path = parsePointer(instanceLocation)
  // The error of a `false` schema has no location of its own.
  const location = keyword === 'false' ? errors[index - 1]?.keywordLocation : keywordLocation
  const node = follow(schema, parsePointer(location ?? '#').slice(0, -1)) as SchemaObject
  const found = follow(value, path)
  if (keyword === 'false' && errors[index - 1]?.keyword === 'additionalProperties')
    return { path, message: unknownName(path.at(-1) ?? '', Object.keys(node.properties ?? {})) }
  if (keyword === 'required') {
    const name = node.required?.find((name) => !Object.hasOwn(found as object, name))
    return { path, message: `expected the property ${quote(name)}, received ${quote(found)}` }
  }
  const expected = DESCRIBED.test(keyword)
    ? `expected ${describeSchema(node)},`
    : `${keyword === 'false' ? 'No value is allowed here.' : clip(error)} It`
  // A property's name is checked at the location of its value.
  const isName = /\/propertyNames(\/|$)/.test(keywordLocation)
  return { path, message: `${expected} received ${quote(isName ? path.at(-1) : found)}` }
}

/** Prefers the deepest error. A constant that differs usually means a union's wrong alternative. */
function mostSpecific(errors: readonly OutputUnit[]): number {
  const scores = errors.slice(0, 100).map(({ keyword, instanceLocation, keywordLocation }) => {
    if (POINTERS.test(keyword) || keyword === 'additionalProperties') return -1
    const isWrongAlternative = keyword === 'const' && /\/(any|one)Of\//.test(keywordLocation)
    // Reading more than the length would flatten the string, which can be several megabytes.
    return isWrongAlternative ? 0 : instanceLocation.length
  })
  return scores.indexOf(Math.max(...scores))
}

/** Describes the values that a schema accepts, as in "an integer from 0 to 100". */
export function describeSchema(schema: JSONSchema): string {
  if (typeof schema === 'boolean') return schema ? 'any JSON value' : 'no value'
  if ('const' in schema) return quote(schema.const)
  if (schema.enum) return `one of ${clip(schema.enum.map(quote).join(', '), 3 * QUOTE_CHARS)}`
  const alternatives = schema.anyOf ?? schema.oneOf
  if (alternatives)
    return clip([...new Set(alternatives.map(describeSchema))].join(' or '), 3 * QUOTE_CHARS)
  const types = [schema.type ?? []].flat()
  const described = types.map((type) => describeType(type, schema)).join(' or ')
  return (
    described ||
    (schema.allOf?.[0] ? describeSchema(schema.allOf[0]) : 'a value that fits the schema')
  )
}

function describeType(type: string, schema: SchemaObject): string {
  const { pattern, multipleOf } = schema
  switch (type) {
    case 'boolean':
      return 'true or false'
    case 'string': {
      const length = range(schema.minLength, schema.maxLength)
      return `a string${length && ` of${length} characters`}${pattern ? ` that matches /${clip(pattern)}/` : ''}`
    }
    case 'array': {
      const length = range(schema.minItems, schema.maxItems)
      return `a list${length && ` of${length} items`}`
    }
    case 'number':
    case 'integer': {
      const { exclusiveMinimum: above, exclusiveMaximum: below } = schema
      const bounds = range(schema.minimum, schema.maximum)
      return [
        type === 'number' ? 'a number' : 'an integer',
        bounds && (bounds.includes(' to ') ? ` from${bounds}` : ` of${bounds}`),
        above === undefined ? '' : ` above ${above}`,
        below === undefined ? '' : ` below ${below}`,
        multipleOf === undefined ? '' : ` that is a multiple of ${multipleOf}`,
      ].join('')
    }
    default:
      return type === 'null' ? 'null' : 'an object'
  }
}

/** Leaves out the bounds that Zod gives every integer. */
function range(min = Number.MIN_SAFE_INTEGER, max = Number.MAX_SAFE_INTEGER): string {
  const [hasMin, hasMax] = [min > Number.MIN_SAFE_INTEGER, max < Number.MAX_SAFE_INTEGER]
  if (hasMin && hasMax) return ` ${min} to ${max}`
  return hasMin ? ` at least ${min}` : hasMax ? ` at most ${max}` : ''
}

/** Describes a name that is not among `names`, and suggests the closest one if it may be a typo. */
export function unknownName(name: string, names: readonly string[]): string {
  let best = { name: '', distance: Math.min(3, Math.ceil(name.length / 3)) + 1 }
  for (const other of name.length > QUOTE_CHARS ? [] : names.slice(0, MAX_COMPARED)) {
    if (Math.abs(other.length - name.length) >= best.distance) continue
    const distance = editDistance(name.toLowerCase(), other.toLowerCase())
    if (distance < best.distance) best = { name: other, distance }
  }
  if (best.name !== '') return `the schema has no such field. Did you mean ${quote(best.name)}?`
  return `the schema has no such field. It has ${clip(names.map(quote).join(', '), 3 * QUOTE_CHARS) || 'none'}`
}

/** Returns the Levenshtein distance. */
function editDistance(a: string, b: string): number {
  let row = Array.from({ length: b.length + 1 }, (_, j) => j)
  for (let i = 0; i < a.length; i++) {
    const next = [i + 1]
    for (let j = 0; j < b.length; j++)
      next.push(
        Math.min((next[j] ?? 0) + 1, (row[j + 1] ?? 0) + 1, (row[j] ?? 0) + Number(a[i] !== b[j])),
      )
    row = next
  }
  return row[b.length] ?? 0
}
