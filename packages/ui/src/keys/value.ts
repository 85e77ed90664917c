/** Formats values for display and parses edited values. */
import { indentJson, isJson, minifyJson } from '@quorate/client/internal'
import { parseDocument, stringify } from 'yaml'
import { decodeText, hex } from './raw.ts'

export const FORMATS = ['text', 'json', 'yaml', 'hex'] as const
export type Format = (typeof FORMATS)[number]

/** The maximum number of bytes shown as hex. */
const MAX_HEX_BYTES = 16_384

/** Matches numbers that JavaScript might round. */
const LONG_NUMBER = /\d{16}/

/** Reports whether the text is JSON without whitespace. Other JSON keeps its layout. */
function isCompact(text: string): boolean {
  return isJson(text) && minifyJson(text) === text
}

/** Longer text is never treated as YAML, because parsing it would freeze the page. */
export const MAX_YAML_CHARS = 100_000

/**
 * Matches a line of a YAML list or map. A stored value is not parsed until it is edited, because
 * the parser takes quadratic time for some aliases and errors.
 */
const YAML_LINE = /^(?:-|[\w"'][^\n\r\u2028\u2029:]*:)(?:\s|$)/m

/**
 * Converts JSON to YAML, and returns YAML unchanged. Returns null if the value is not a map or a
 * list.
 */
function toYaml(text: string): string | null {
  if (text.length > MAX_YAML_CHARS) return null
  if (!isJson(text)) return YAML_LINE.test(text) ? text : null
  return indentJson(text) !== null && !LONG_NUMBER.test(text)
    ? stringify(JSON.parse(text), { compat: 'yaml-1.1' })
    : null
}

/** Parses YAML. Throws if the text is empty or invalid, or has an unknown tag. */
function parseYaml(text: string): unknown {
  const document = parseDocument(text, { merge: true })
  const [problem] = [...document.errors, ...document.warnings]
  if (problem !== undefined) throw problem
  if (document.contents === null) throw new Error('the text is empty')
  return document.toJS()
}

/** Returns the formats in which a value can be shown, best first. */
export function availableFormats(value: Uint8Array): readonly Format[] {
  const text = decodeText(value)
  if (text === null) return ['hex']
  const yaml = toYaml(text) === null ? [] : (['yaml'] as const)
  if (!isJson(text)) return ['text', ...yaml, 'hex']
  return /^\s*[[{]/.test(text) ? ['json', ...yaml, 'text', 'hex'] : ['text', 'json', 'hex']
}

export function format(value: Uint8Array, as: Format): string {
  const text = as === 'hex' ? null : decodeText(value)
  if (text === null) return toHex(value)
  if (as === 'json' && isCompact(text)) return indentJson(text) ?? text
  return (as === 'yaml' ? toYaml(text) : null) ?? text
}

function toHex(value: Uint8Array): string {
  const lines: string[] = []
  for (let at = 0; at < Math.min(value.length, MAX_HEX_BYTES); at += 16)
    lines.push(Array.from(value.subarray(at, at + 16), hex).join(' '))
  if (value.length > MAX_HEX_BYTES) lines.push(`… ${value.length - MAX_HEX_BYTES} more bytes`)
  return lines.join('\n')
}

/**
 * Reports whether a value can be edited without side effects. A truncated hex view cannot, and
 * neither can JSON that a conversion from YAML would not reproduce.
 */
export function isEditable(value: Uint8Array, as: Format): boolean {
  if (as === 'hex') return value.length <= MAX_HEX_BYTES
  const text = decodeText(value) ?? ''
  return as !== 'yaml' || !isJson(text) || stringifyLike(JSON.parse(text), text) === text
}

/** Returns JSON with the indentation and the trailing whitespace of `model`. */
function stringifyLike(structure: unknown, model: string): string {
  const indent = /^.\n([ \t]+)/.exec(model)?.[1]
  return JSON.stringify(structure, null, indent) + model.slice(model.trimEnd().length)
}

/**
 * Parses the edited text of the value `before`. Compact JSON stays compact. Throws a user-facing
 * error if the text is invalid.
 */
export function parse(edited: string, as: Format, before: Uint8Array): Uint8Array {
  // Keep the exact bytes if the text is unchanged.
  if (before.length > 0 && edited === format(before, as)) return before
  if (as === 'hex') {
    const digits = edited.replace(/\s+/g, '')
    if (!/^(?:[\da-f]{2})*$/i.test(digits))
      throw new Error('Invalid hex: use pairs of the digits 0–9 and a–f.')
    return Uint8Array.from(digits.match(/../g) ?? [], (pair) => Number.parseInt(pair, 16))
  }
  if (as === 'json') {
    try {
      JSON.parse(edited)
      // Remove only the whitespace outside strings, so that numbers stay as they were typed.
      if (isCompact(decodeText(before) ?? '')) return new TextEncoder().encode(minifyJson(edited))
    } catch (error) {
      throw new Error(`Invalid JSON: ${error instanceof Error ? error.message : error}`)
    }
  }
  return as === 'yaml' ? fromYaml(edited, before) : new TextEncoder().encode(edited)
}

/** Parses edited YAML. If the original value was JSON, the result is converted back to JSON. */
function fromYaml(edited: string, before: Uint8Array): Uint8Array {
  let structure: unknown
  try {
    structure = parseYaml(edited)
  } catch (error) {
    throw new Error(`Invalid YAML: ${error instanceof Error ? error.message : error}`)
  }
  const old = decodeText(before) ?? ''
  if (!isJson(old)) return new TextEncoder().encode(edited)
  if (LONG_NUMBER.test(edited))
    throw new Error(
      'A number is too long and would be rounded. Edit the value as JSON or text instead.',
    )
  JSON.stringify(structure, (_, value: unknown) => {
    if (typeof value === 'number' && !Number.isFinite(value))
      throw new Error(`JSON cannot represent ${value}. Put the value in quotes.`)
    return value
  })
  return new TextEncoder().encode(stringifyLike(structure, old))
}
