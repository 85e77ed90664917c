/**
 * Produces protojson's error for a string that Go's encoding/json accepts but protojson rejects.
 * The two differ because protojson parses each string again, byte by byte (internal/encoding/json,
 * parseString). This code only runs for rejected strings. Valid strings are read just once, by
 * proto/json/read.ts.
 */
import { quotedBytes, runeAt } from './go-quote.ts'

const QUOTE = 0x22
const BACKSLASH = 0x5c
/** The length of `\uXXXX`. */
const ESCAPE_BYTES = 6

/**
 * Returns protojson's error message for the string whose opening quote is at `from`. `json` must
 * end where the enclosing value ends. Returns null if the input ends where another escape sequence
 * is expected.
 */
export function stringFault(json: Uint8Array, from: number): string | null {
  for (let p = from + 1; json[p] !== QUOTE; ) {
    if (json[p] !== BACKSLASH) {
      const rune = runeAt(json, p)
      if (rune === null) return 'invalid UTF-8 in string'
      p += rune.length
      continue
    }
    const unit = escapedUnit(json, p)
    p += unit === null ? 2 : ESCAPE_BYTES
    if (unit === null || (unit & 0xf800) !== 0xd800) continue
    if (json.length < p + ESCAPE_BYTES) return null
    const low = escapedUnit(json, p)
    if (unit >= 0xdc00 || low === null || (low & 0xfc00) !== 0xdc00) {
      return `invalid escape code ${quotedBytes(json.subarray(p, p + ESCAPE_BYTES))} in string`
    }
    p += ESCAPE_BYTES
  }
  throw new Error('the string is valid')
}

/** Returns the UTF-16 code unit of the \u escape at `at`, or null if there is none. */
function escapedUnit(json: Uint8Array, at: number): number | null {
  const written = /^\\u([0-9a-fA-F]{4})$/.exec(
    String.fromCharCode(...json.subarray(at, at + ESCAPE_BYTES)),
  )
  return written === null ? null : Number.parseInt(written[1] ?? '', 16)
}
