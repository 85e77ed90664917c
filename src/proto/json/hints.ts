/** Explains common mistakes in JSON requests, which etcd ignores or reports obscurely. */
import { lossy, QUOTE } from './cursor.ts'
import type { Field, MessageSchema } from './schema.ts'

/** Longer names are truncated, and longer values are not examined. */
const MAX_CHARS = 64
const PLAIN_TEXT = new Uint8Array(256)
for (const char of 'abcdefghijklmnopqrstuvwxyz0123456789/-_') PLAIN_TEXT[char.charCodeAt(0)] = 1

export function base64Hint({ name }: Field): string {
  return `"${name}" must be base64-encoded. For example, foo is "Zm9v"`
}

export function plainTextHint({ name }: Field): string {
  return `"${name}" looks like plain text, but was decoded as base64. For example, foo is "Zm9v"`
}

export function unknownEnumHint({ name, enumNames }: Field): string {
  return `ignored the unknown value of "${name}". Valid values: ${enumNames.join(', ')}`
}

/** `name` is the field's name as it was sent, without its quotes. */
export function unknownFieldHint(name: Uint8Array, { fields }: MessageSchema): string {
  const shown = lossy.decode(name.subarray(0, MAX_CHARS)).replace(/[^\x20-\x7e]/g, '?')
  const valid = fields.map((field) => field.name).join(', ') || 'none'
  return `ignored the unknown field "${shown}". Valid fields: ${valid}`
}

/**
 * Reports whether the string whose text starts at `from` has no capitals or padding. Real base64
 * nearly always has a capital among its first characters, which ends the search.
 */
export function looksLikePlainText(json: Uint8Array, from: number): boolean {
  let at = from
  while (at < from + MAX_CHARS && PLAIN_TEXT[json[at] as number] === 1) at++
  return at > from && json[at] === QUOTE
}

/** Reports whether a range of `bytes` is invalid UTF-8. */
export function isBinary(bytes: Uint8Array, from: number, to: number): boolean {
  let at = from
  while (at < to && (bytes[at] as number) < 0x80) at++
  return at < to && lossy.decode(bytes.subarray(at, to)).includes('\ufffd')
}
