/** The `-w fields` format: one `"Name" : value` line per field. */
import { isUtf8 } from 'node:buffer'

/** Quotes text as Go does, escaping unprintable characters. */
export function quoted(text: string | Uint8Array): string {
  const chars = Array.from(charsOf(Buffer.from(text)), (char) => {
    if (typeof char === 'number') return `\\x${hex(char, 2)}`
    const short = ESCAPES[char]
    if (short !== undefined) return short
    const code = char.codePointAt(0) ?? 0
    if (code < 0x80) return code < 0x20 || code === 0x7f ? `\\x${hex(code, 2)}` : char
    if (/[\p{L}\p{M}\p{N}\p{P}\p{S}]/u.test(char)) return char
    return code < 0x10000 ? `\\u${hex(code, 4)}` : `\\U${hex(code, 8)}`
  })
  return `"${chars.join('')}"`
}

/** Yields each UTF-8 character as a string, and each invalid byte as a number. */
function* charsOf(bytes: Uint8Array): Generator<string | number> {
  if (isUtf8(bytes)) return yield* Buffer.from(bytes).toString()
  for (let at = 0; at < bytes.length; ) {
    const first = bytes[at] ?? 0
    const length = first < 0xc0 ? 1 : first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4
    const char = bytes.subarray(at, at + length)
    const isChar = isUtf8(char)
    yield isChar ? Buffer.from(char).toString() : first
    at += isChar ? length : 1
  }
}

const ESCAPES: Readonly<Record<string, string>> = {
  '"': '\\"',
  '\\': '\\\\',
  '\x07': '\\a',
  '\b': '\\b',
  '\f': '\\f',
  '\n': '\\n',
  '\r': '\\r',
  '\t': '\\t',
  '\v': '\\v',
}

function hex(code: number, digits: number): string {
  return code.toString(16).padStart(digits, '0')
}

/** Formats all fields of an object recursively. Each object in a list ends with an empty line. */
export function formatFields(value: unknown, name = ''): string {
  if (value === undefined) return ''
  if (Array.isArray(value))
    return value
      .map((item) => (isObject(item) ? `${formatFields(item)}\n` : formatFields(item, name)))
      .join('')
  if (isObject(value))
    return Object.entries(value)
      .map(([field, item]) => formatFields(item, field))
      .join('')
  const text =
    typeof value === 'string' || value instanceof Uint8Array ? quoted(value) : String(value)
  return `"${name}" : ${text}\n`
}

function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null && !(value instanceof Uint8Array)
}
