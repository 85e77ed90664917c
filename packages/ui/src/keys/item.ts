/** The JSON file format of `quorate export` and `quorate import`. */
import { type Raw, rawOf, toBytes, toRaw } from './raw.ts'

export interface Item {
  /** The key without the export prefix. */
  readonly key: Raw
  readonly value: Uint8Array
}

/** Marks base64-encoded binary data. */
const BASE64_TAG = '$base64'
const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })

function decodeText(bytes: Uint8Array): string | null {
  try {
    return decoder.decode(bytes)
  } catch {
    return null
  }
}

function encodeKey(key: Raw): string {
  const text = decodeText(toBytes(key))
  const isPlain = text !== null && !text.startsWith(`${BASE64_TAG}:`) && !text.startsWith('\ufeff')
  return isPlain ? text : `${BASE64_TAG}:${btoa(key)}`
}

/** Returns a value as it is written in the file: a string, parsed JSON, or a `$base64` object. */
function encodeValue(value: Uint8Array): unknown {
  const text = decodeText(value)
  if (text === null) return { [BASE64_TAG]: btoa(toRaw(value)) }
  if (!/^[[{]/.test(text)) return text
  try {
    const structure: unknown = JSON.parse(text)
    const isExact = JSON.stringify(structure) === text && taggedBytes(structure) === null
    return isExact ? structure : text
  } catch {
    return text
  }
}

function taggedBytes(structure: unknown): Uint8Array | null {
  if (typeof structure !== 'object' || structure === null) return null
  const [[name, text] = [], ...more] = Object.entries(structure)
  if (name !== BASE64_TAG || more.length > 0 || typeof text !== 'string') return null
  return toBytes(atob(text))
}

export function formatItem({ key, value }: Item): string {
  const text = JSON.stringify(encodeValue(value), null, 2).replaceAll('\n', '\n  ')
  return `  ${JSON.stringify(encodeKey(key))}: ${text}`
}

/** Parses an export file. Throws a user-facing error if it is invalid. */
export function parseItems(text: string): readonly Item[] {
  const all = parseJson(text.replace(/^\ufeff/, ''))
  if (typeof all !== 'object' || all === null || Array.isArray(all))
    throw new Error('The file must contain a JSON object, such as {"flags/dark":"on"}.')
  return Object.entries(all).map(([name, structure]) => ({
    key: name.startsWith(`${BASE64_TAG}:`) ? atob(name.slice(BASE64_TAG.length + 1)) : rawOf(name),
    value:
      taggedBytes(structure) ??
      new TextEncoder().encode(
        typeof structure === 'string' ? structure : JSON.stringify(structure),
      ),
  }))
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text, (_, value: unknown) => {
      // JSON.parse has already rounded it. Fail instead of importing a different number.
      if (typeof value === 'number' && Math.abs(value) > Number.MAX_SAFE_INTEGER)
        throw new RangeError(
          `A number near ${value} is too large to read exactly. Put it in quotes.`,
        )
      return value
    })
  } catch (error) {
    if (error instanceof RangeError) throw error
    throw new Error(`Invalid JSON: ${error instanceof Error ? error.message : error}`)
  }
}
