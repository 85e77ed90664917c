/**
 * Chooses the control for a value, and converts between the two. Values stay JSON text throughout,
 * so that editing one part never rounds a number in another.
 */
import { isJson, JSON_TOKENS } from '@quorate/client/internal'
import type { JSONSchema, SchemaObject } from '../../../../src/schema/index.ts'

/** A value with more parts than this is edited as JSON. */
const MAX_PARTS = 50
const NUMBER = /^-?(0|[1-9]\d*)(\.\d+)?(e[+-]?\d+)?$/i

export type Kind = 'switch' | 'choice' | 'number' | 'text' | 'list' | 'group' | 'json'

export function objectOf(schema: JSONSchema | SchemaObject['items'] | null): SchemaObject {
  return typeof schema !== 'object' || schema === null || 'length' in schema ? {} : schema
}

export function defaultOf(schema: SchemaObject): string | null {
  return 'default' in schema ? JSON.stringify(schema.default) : null
}

/** Returns every value that a schema allows, or null if it does not list them. */
export function choicesOf(schema: SchemaObject): readonly string[] | null {
  if ('const' in schema) return [JSON.stringify(schema.const)]
  if (schema.enum) return schema.enum.map((value) => JSON.stringify(value))
  const lists = (schema.anyOf ?? schema.oneOf)?.map((one) => choicesOf(objectOf(one)))
  return lists?.every((list) => list !== null) ? lists.flat() : null
}

export function kindOf(schema: SchemaObject): Kind {
  const { type, properties, items } = schema
  if (choicesOf(schema) !== null) return 'choice'
  if (type === 'boolean') return 'switch'
  if (type === 'number' || type === 'integer') return 'number'
  if (type === 'string') return 'text'
  if (type === 'array' && items && !('prefixItems' in schema)) return 'list'
  return type === 'object' && properties ? 'group' : 'json'
}

/** Reports whether controls other than the JSON editor can show all of a value. */
export function hasControls(schema: SchemaObject, text: string | null): boolean {
  const kind = kindOf(schema)
  if (kind !== 'list' && kind !== 'group') return kind !== 'json'
  const parts = text === null ? new Map<string, string>() : split(text, kind)
  if (parts === null || parts.size > MAX_PARTS) return false
  const { properties = {}, items } = schema
  if (kind === 'list')
    return [null, ...parts.values()].every((item) => hasControls(objectOf(items), item))
  return (
    [...parts.keys()].every((name) => Object.hasOwn(properties, name)) &&
    Object.entries(properties).every(([name, property]) =>
      hasControls(objectOf(property), parts.get(name) ?? defaultOf(objectOf(property))),
    )
  )
}

/** Returns a list's items by index, or a group's properties. Null if the text is something else. */
export function split(text: string, kind: 'list' | 'group'): Map<string, string> | null {
  const tokens = isJson(text) ? (text.match(JSON_TOKENS) ?? []) : []
  if (tokens[0] !== (kind === 'list' ? '[' : '{')) return null
  const parts = new Map<string, string>()
  let [start, depth] = [1, 0]
  for (const [i, token] of tokens.entries()) {
    if (token === '[' || token === '{') depth++
    if (token === ']' || token === '}') depth--
    if (i === start || depth !== (token === ',' ? 1 : 0)) continue
    const part = tokens.slice(start, i)
    if (kind === 'list') parts.set(String(parts.size), part.join(''))
    else parts.set(JSON.parse(part[0] ?? ''), part.slice(2).join(''))
    start = i + 1
  }
  return parts
}

export function joinGroup(parts: Iterable<readonly [string, string]>): string {
  return `{${[...parts].map(([name, text]) => `${JSON.stringify(name)}:${text}`).join()}}`
}

/** Returns a value as an input shows it: a string has no quotes. */
export function toInput(text: string): string {
  return /^\s*"/.test(text) && isJson(text) ? JSON.parse(text) : text
}

/** Returns typed text as JSON. A malformed number becomes a string, which its schema rejects. */
export function fromInput(kind: Kind, typed: string): string {
  return kind === 'number' && NUMBER.test(typed.trim()) ? typed.trim() : JSON.stringify(typed)
}

/** Repairs a string that lacks its quotes, or a number that has them. Returns null otherwise. */
export function convert(kind: Kind, text: string): string | null {
  const typed = toInput(text)
  if (typed === text) return kind === 'text' ? JSON.stringify(text) : null
  return kind === 'number' && NUMBER.test(typed) ? typed : null
}

/** Returns the value that a new record or list item starts with. */
export function initialOf(schema: SchemaObject): string {
  const { properties = {}, required = [], minimum = 0 } = schema
  const initial = defaultOf(schema) ?? choicesOf(schema)?.[0]
  if (initial !== undefined) return initial
  const kind = kindOf(schema)
  if (kind === 'switch') return 'false'
  if (kind === 'number') return String(Math.max(0, minimum))
  if (kind === 'text') return '""'
  if (schema.type === 'array') return '[]'
  const needed = Object.entries(properties).filter(([name]) => required.includes(name))
  return joinGroup(needed.map(([name, property]) => [name, initialOf(objectOf(property))]))
}
