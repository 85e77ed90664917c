/** The JSON file format of `quorate export` and `quorate import`. */
import { type Raw, rawOf, toBytes, toRaw } from './raw.ts'

export interface Item {
  /** The key without the export prefix. */
  readonly key: Raw
  readonly value: Uint8Array
}

/** Marks base64-encoded binary data. */
const MARK = '$base64'
const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })

function textOf(bytes: Uint8Array): string | null {
  try {
    return decoder.decode(bytes)
  } catch {
    return null
  }
}

function nameOf(key: Raw): string {
  const text = textOf(toBytes(key))
  const isPlain = text !== null && !text.startsWith(`${MARK}:`) && !text.startsWith('\ufeff')
  return isPlain ? text : `${MARK}:${btoa(key)}`
}

/** Returns a value as it is written in the file: a string, parsed JSON, or a `$base64` object. */
function structureOf(value: Uint8Array): unknown {
  const text = textOf(value)
  if (text === null) return { [MARK]: btoa(toRaw(value)) }
  if (!/^[[{]/.test(text)) return text
  try {
    const structure: unknown = JSON.parse(text)
    const isExact = JSON.stringify(structure) === text && bytesIn(structure) === null
    return isExact ? structure : text
  } catch {
    return text
  }
}

function bytesIn(structure: unknown): Uint8Array | null {
  if (typeof structure !== 'object' || structure === null) return null
  const [[name, text] = [], ...more] = Object.entries(structure)
  if (name !== MARK || more.length > 0 || typeof text !== 'string') return null
  return toBytes(atob(text))
}

export function lineOf({ key, value }: Item): string {
  const text = JSON.stringify(structureOf(value), null, 2).replaceAll('\n', '\n  ')
  return `  ${JSON.stringify(nameOf(key))}: ${text}`
}

/** Parses an export file. Throws a user-facing error if it is invalid. */
export function itemsIn(text: string): readonly Item[] {
  const all = parsed(text.replace(/^\ufeff/, ''))
  if (typeof all !== 'object' || all === null || Array.isArray(all))
    throw new Error('The file must contain a JSON object, such as {"flags/dark":"on"}.')
  return Object.entries(all).map(([name, structure]) => ({
    key: name.startsWith(`${MARK}:`) ? atob(name.slice(MARK.length + 1)) : rawOf(name),
    value:
      bytesIn(structure) ??
      new TextEncoder().encode(
        typeof structure === 'string' ? structure : JSON.stringify(structure),
      ),
  }))
}

function parsed(text: string): unknown {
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
