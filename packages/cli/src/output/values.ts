/** Formats values for display: text as is, JSON indented, and binary data as a hex dump. */
import { isUtf8 } from 'node:buffer'
import { clip, indentJson, isJsonContainer, JSON_TOKENS } from '@quorate/client/internal'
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
  return isText(value)
    ? clip(Buffer.from(value).toString(), printable)
    : `(${formatSize(value.length)}, binary)`
}

/** Formats a whole value on multiple lines. No final newline is added to text that has none. */
export function formatValue(value: Uint8Array): string {
  if (!isText(value)) return dump(value, (_, text) => text)
  const text = Buffer.from(value).toString()
  return printable(indentJson(text) ?? text, true)
}

/** Formats a value in color, and cuts off long text. */
export function showValue(value: Uint8Array, paint: Paint): string {
  if (!isText(value)) return dump(value, paint)
  const highlight = (json: string) =>
    json.replace(JSON_TOKENS, (token, at: number) => {
      if ('{}[],:'.includes(token)) return token
      if (json[at + token.length] === ':') return paint('cyan', token)
      return paint(token.startsWith('"') ? 'green' : 'magenta', token)
    })
  return clip(
    formatValue(value),
    isJsonContainer(Buffer.from(value).toString()) ? highlight : String,
  )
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
