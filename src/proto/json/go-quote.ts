/** Quotes text for error messages like Go's %q (strconv.Quote). */

const SHORT_ESCAPES: Readonly<Record<number, string>> = {
  7: 'a',
  8: 'b',
  9: 't',
  10: 'n',
  11: 'v',
  12: 'f',
  13: 'r',
  92: '\\',
}

/** Quotes a byte as a character literal. */
export function quotedByte(byte: number): string {
  if (byte === 0x27) return "'\\''"
  return `'${escaped(byte)}'`
}

/** Quotes UTF-8 bytes as a string. Invalid bytes are escaped individually. */
export function quotedBytes(bytes: Uint8Array): string {
  let text = ''
  for (let at = 0; at < bytes.length; ) {
    const rune = runeAt(bytes, at)
    if (rune === null) text += `\\x${hex(bytes[at++] as number, 2)}`
    else {
      text += rune.code === 0x22 ? '\\"' : escaped(rune.code)
      at += rune.length
    }
  }
  return `"${text}"`
}

function escaped(code: number): string {
  const short = SHORT_ESCAPES[code]
  if (short !== undefined) return `\\${short}`
  if (code < 0x20 || code === 0x7f) return `\\x${hex(code, 2)}`
  const char = String.fromCodePoint(code)
  if (/^[\p{L}\p{M}\p{N}\p{P}\p{S} ]$/u.test(char)) return char
  return code < 0x1_0000 ? `\\u${hex(code, 4)}` : `\\U${hex(code, 8)}`
}

/** The smallest code point for each UTF-8 sequence length. */
const MIN_CODE_POINT = [0, 0, 0x80, 0x800, 0x1_0000] as const

/**
 * Decodes the UTF-8 character at `at`, or returns null if it is invalid. This is handwritten
 * because TextDecoder is hundreds of times slower at rejecting an incomplete character.
 */
export function runeAt(
  bytes: Uint8Array,
  at: number,
): { readonly code: number; readonly length: number } | null {
  const first = bytes[at]
  if (first === undefined) return null
  if (first < 0x80) return { code: first, length: 1 }
  const length = first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4
  if (first < 0xc0 || first >= 0xf8) return null
  let code = first & (0x7f >> length)
  for (let i = 1; i < length; i++) {
    const next = bytes[at + i] ?? 0
    if ((next & 0xc0) !== 0x80) return null
    code = (code << 6) | (next & 0x3f)
  }
  const isSurrogate = code >= 0xd800 && code < 0xe000
  return code < (MIN_CODE_POINT[length] ?? 0) || code > 0x10_ffff || isSurrogate
    ? null
    : { code, length }
}

function hex(n: number, digits: number): string {
  return n.toString(16).padStart(digits, '0')
}
