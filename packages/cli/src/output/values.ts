/** Formats values for display: text as is, JSON indented, and binary data as a hex dump. */
import { isUtf8 } from 'node:buffer'
import { type Paint, printable } from './terminal.ts'
import { formatSize } from './units.ts'

/** The control characters that `file` treats as a sign of binary data. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: matching them is the purpose.
const BINARY = /[\x00-\x06\x0e-\x1a\x1c-\x1f\x7f]/

export function isText(value: Uint8Array): boolean {
  return isUtf8(value) && !BINARY.test(Buffer.from(value).toString())
}

/** Formats a value on a single line. */
export function summarizeValue(value: Uint8Array): string {
  return isText(value) ? printable(value) : `(${formatSize(value.length)}, binary)`
}

const plain: Paint = (_, text) => text

/** Formats a value on multiple lines. No final newline is added to text that has none. */
export function formatValue(value: Uint8Array, paint = plain): string {
  if (!isText(value)) return dump(value, paint)
  const text = Buffer.from(value).toString()
  return isJsonContainer(text) ? indentJson(text, paint) : printable(text, true)
}

/** Matches JSON tokens: strings, punctuation, numbers and literals. */
const TOKENS = /"(?:[^"\\]|\\.)*"|[{}[\],:]|[^\s{}[\],:"]+/g

/** Removes the whitespace between JSON tokens. */
export function minifyJson(json: string): string {
  return (json.match(TOKENS) ?? []).join('')
}

/** Reports whether the text is a JSON object or array. */
export function isJsonContainer(text: string): boolean {
  if (!/^\s*[[{]/.test(text)) return false
  try {
    JSON.parse(text)
    return true
  } catch {
    return false
  }
}

/**
 * Indents JSON without changing its tokens. Parsing and serializing it would round large numbers
 * and drop duplicate keys.
 */
export function indentJson(json: string, paint = plain, shown = printable): string {
  const tokens: readonly string[] = json.match(TOKENS) ?? []
  let depth = 0
  const line = () => `\n${'  '.repeat(depth)}`
  const parts = tokens.map((token, i) => {
    const next = tokens[i + 1] ?? ''
    if (token === ':') return ': '
    if (token === ',') return `,${line()}`
    if (/^[{[]$/.test(token)) {
      if (/^[}\]]$/.test(next)) return token
      depth++
      return token + line()
    }
    if (/^[}\]]$/.test(token)) {
      if (/^[{[]$/.test(tokens[i - 1] ?? '')) return token
      depth--
      return line() + token
    }
    const style = next === ':' ? 'cyan' : token.startsWith('"') ? 'green' : 'magenta'
    return paint(style, shown(token))
  })
  return parts.join('')
}

/** Returns a hex dump with 16 bytes per line: offset, hexadecimal and ASCII. */
function dump(value: Uint8Array, paint: Paint): string {
  const lines = Array.from({ length: Math.ceil(value.length / 16) }, (_, i) => {
    const bytes = Buffer.from(value.subarray(i * 16, i * 16 + 16))
    const numbers = bytes.toString('hex').replace(/(..)(?=.)/g, '$1 ')
    const text = bytes.toString('latin1').replace(/[^ -~]/g, '.')
    const at = (i * 16).toString(16).padStart(8, '0')
    return `${paint('dim', at)}  ${numbers.padEnd(47)}  ${paint('green', text)}\n`
  })
  return lines.join('')
}
