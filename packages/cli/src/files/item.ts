import { isUtf8 } from 'node:buffer'
import { CommandError, EXIT } from '../errors.ts'
import { printable } from '../output/terminal.ts'

/** A key-value pair in a file. The key does not include the import or export prefix. */
export interface Item {
  readonly key: Uint8Array
  readonly value: Uint8Array
}

/** A text file format for keys. */
export interface Format {
  /** Yields chunks, so that the whole file is never in memory. */
  readonly write: (items: AsyncIterable<Item>) => AsyncIterable<string>
  readonly read: (text: string) => readonly Item[]
}

export const inputError = (message: string): CommandError =>
  new CommandError(message, EXIT.badInput)

/** Marks base64-encoded binary data in JSON and YAML. */
const BASE64_TAG = '$base64'

export function encodeKey(key: Uint8Array): string {
  const text = Buffer.from(key).toString()
  // Encode a leading byte order mark, which would be stripped at the start of a file.
  if (isUtf8(key) && !text.startsWith(`${BASE64_TAG}:`) && !text.startsWith('\ufeff')) return text
  return `${BASE64_TAG}:${Buffer.from(key).toString('base64')}`
}

export function decodeKey(name: string): Uint8Array {
  return name.startsWith(`${BASE64_TAG}:`)
    ? decodeBase64(name.slice(BASE64_TAG.length + 1))
    : Buffer.from(name)
}

/** Decodes strictly, because Node silently skips invalid base64 characters. */
function decodeBase64(base64: string): Uint8Array {
  const bytes = Buffer.from(base64, 'base64')
  if (bytes.toString('base64') === base64) return bytes
  throw inputError(`invalid base64: ${printable(base64.slice(0, 40))}`)
}

/**
 * Converts a value to its JSON or YAML representation. Binary data becomes a `$base64` object. JSON
 * text is parsed if serializing it again gives exactly the same text. Anything else becomes a
 * string.
 */
export function encodeValue(value: Uint8Array): unknown {
  if (!isUtf8(value)) return { [BASE64_TAG]: Buffer.from(value).toString('base64') }
  const text = Buffer.from(value).toString()
  if (!/^[[{]/.test(text)) return text
  try {
    const structure: unknown = JSON.parse(text)
    const isExact =
      JSON.stringify(structure, rejectUnsafeNumber) === text && taggedBytes(structure) === undefined
    return isExact ? structure : text
  } catch {
    return text
  }
}

/** The inverse of `encodeValue`. Objects and arrays are stored as single-line JSON. */
export function decodeValue(structure: unknown): Uint8Array {
  if (typeof structure === 'string') return Buffer.from(structure)
  if (structure instanceof Uint8Array) return structure
  return Buffer.from(taggedBytes(structure) ?? JSON.stringify(structure, rejectUnsafeNumber))
}

function taggedBytes(structure: unknown): Uint8Array | undefined {
  if (typeof structure !== 'object' || structure === null) return undefined
  const [[name, text] = [], ...more] = Object.entries(structure)
  if (name !== BASE64_TAG || more.length > 0 || typeof text !== 'string') return undefined
  return decodeBase64(text)
}

/** Rejects numbers that JSON.parse has rounded, instead of importing a different number. */
function rejectUnsafeNumber(_name: string, value: unknown): unknown {
  if (typeof value === 'number' && Math.abs(value) > Number.MAX_SAFE_INTEGER)
    throw inputError(`a number near ${value} is too large to read exactly. Put it in quotes.`)
  return value
}
