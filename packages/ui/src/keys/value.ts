/** Formats values for display and parses edited values. */
import { parseDocument, stringify } from 'yaml'
import { hex } from './raw.ts'

export const FORMATS = ['text', 'json', 'yaml', 'hex'] as const
export type Format = (typeof FORMATS)[number]

/** The maximum number of bytes shown as hex. */
const MOST_HEX = 16_384
const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })

function textOf(value: Uint8Array): string | null {
  try {
    const text = decoder.decode(value)
    return text.includes('\0') ? null : text
  } catch {
    return null
  }
}

/** Matches numbers that JavaScript might round. */
const LONG_NUMBER = /\d{16}/

function isCompact(value: Uint8Array): boolean {
  const text = textOf(value) ?? ''
  return jsonOf(text) !== null && text === JSON.stringify(JSON.parse(text))
}

function jsonOf(text: string): string | null {
  try {
    const pretty = JSON.stringify(JSON.parse(text), null, 2)
    return LONG_NUMBER.test(text) ? text : pretty
  } catch {
    return null
  }
}

/** Longer text is never treated as YAML, because parsing it would freeze the page. */
const MOST_YAML = 100_000

/** Converts JSON to YAML, and returns YAML unchanged. Returns null unless it is a map or a list. */
function yamlOf(text: string): string | null {
  if (text.length > MOST_YAML) return null
  try {
    // The check for duplicate keys takes quadratic time, so it waits until the value is saved.
    if (jsonOf(text) === null)
      return isStructure(parseYaml(text, { uniqueKeys: false })) ? text : null
    const structure: unknown = JSON.parse(text)
    return isStructure(structure) && !LONG_NUMBER.test(text)
      ? stringify(structure, { compat: 'yaml-1.1' })
      : null
  } catch {
    return null
  }
}

/** Throws if the text is empty or invalid, or has a tag that the parser does not know. */
function parseYaml(text: string, options: { readonly uniqueKeys: boolean }): unknown {
  const document = parseDocument(text, options)
  const [problem] = [...document.errors, ...document.warnings]
  if (problem !== undefined) throw problem
  if (document.contents === null) throw new Error('the text is empty')
  return document.toJS()
}

function isStructure(value: unknown): boolean {
  return typeof value === 'object' && value !== null
}

/** Returns the formats in which a value can be shown, best first. */
export function formatsOf(value: Uint8Array): readonly Format[] {
  const text = textOf(value)
  if (text === null) return ['hex']
  const yaml = yamlOf(text) === null ? [] : (['yaml'] as const)
  if (jsonOf(text) === null) return ['text', ...yaml, 'hex']
  return /^\s*[[{]/.test(text) ? ['json', ...yaml, 'text', 'hex'] : ['text', 'json', 'hex']
}

export function format(value: Uint8Array, as: Format): string {
  const text = as === 'hex' ? null : textOf(value)
  if (text === null) return hexOf(value)
  return (as === 'json' ? jsonOf(text) : as === 'yaml' ? yamlOf(text) : null) ?? text
}

function hexOf(value: Uint8Array): string {
  const lines: string[] = []
  for (let at = 0; at < Math.min(value.length, MOST_HEX); at += 16)
    lines.push(Array.from(value.subarray(at, at + 16), hex).join(' '))
  if (value.length > MOST_HEX) lines.push(`… ${value.length - MOST_HEX} more bytes`)
  return lines.join('\n')
}

/** Reports whether a value can be edited. A truncated hex view cannot. */
export function isEditable(value: Uint8Array, as: Format): boolean {
  return as !== 'hex' || value.length <= MOST_HEX
}

/**
 * Parses the edited text of the value `before`. Compact JSON stays compact. Throws a user-facing
 * error if the text is invalid.
 */
export function parse(written: string, as: Format, before: Uint8Array): Uint8Array {
  // Keep the exact bytes if the text is unchanged.
  if (written === format(before, as) && isEditable(before, as)) return before
  if (as === 'hex') {
    const digits = written.replace(/\s+/g, '')
    if (!/^(?:[\da-f]{2})*$/i.test(digits))
      throw new Error('Invalid hex: use pairs of the digits 0–9 and a–f.')
    return Uint8Array.from(digits.match(/../g) ?? [], (pair) => Number.parseInt(pair, 16))
  }
  if (as === 'json') {
    try {
      const compact = JSON.stringify(JSON.parse(written))
      if (!LONG_NUMBER.test(written) && isCompact(before)) return new TextEncoder().encode(compact)
    } catch (error) {
      throw new Error(`Invalid JSON: ${error instanceof Error ? error.message : error}`)
    }
  }
  return as === 'yaml' ? fromYaml(written, before) : new TextEncoder().encode(written)
}

/** A value that was JSON is saved as JSON. */
function fromYaml(written: string, before: Uint8Array): Uint8Array {
  let structure: unknown
  try {
    structure = parseYaml(written, { uniqueKeys: true })
  } catch (error) {
    throw new Error(`Invalid YAML: ${error instanceof Error ? error.message : error}`)
  }
  const old = textOf(before) ?? ''
  if (jsonOf(old) === null) return new TextEncoder().encode(written)
  if (LONG_NUMBER.test(written))
    throw new Error(
      'A number is too long and would be rounded. Edit the value as JSON or text instead.',
    )
  const compact = JSON.stringify(structure)
  const text = isCompact(before) ? compact : JSON.stringify(structure, null, 2)
  return new TextEncoder().encode(text)
}

export function sizeOf(bytes: number): string {
  if (bytes < 1024) return `${bytes} ${bytes === 1 ? 'byte' : 'bytes'}`
  const units = ['KiB', 'MiB', 'GiB', 'TiB']
  let size = bytes / 1024
  let unit = 0
  for (; size >= 1024 && unit < units.length - 1; unit++) size /= 1024
  return `${size < 10 ? size.toFixed(1) : Math.round(size)} ${units[unit]}`
}
