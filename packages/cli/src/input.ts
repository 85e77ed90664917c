/** Reads values and command lines from stdin. */
import { createInterface } from 'node:readline'
import { buffer } from 'node:stream/consumers'
import { CommandError, checkText, EXIT } from './errors.ts'

/** Reads all of stdin. */
export function readAll(): Promise<Buffer> {
  return buffer(process.stdin)
}

/** Yields the lines of stdin without their line endings. */
export async function* stdinLines(): AsyncIterable<string> {
  for await (const line of createInterface({ input: process.stdin })) {
    checkText(line, 'a line of stdin', EXIT.badInput)
    yield line
  }
}

const WORDS = /"(?:[^"\\]|\\.)*"|'[^']*'|[^'"\s]\S*/g

/**
 * Splits a line into words. Quotes group words, and double quotes support Go's escape sequences.
 */
export function splitWords(line: string): string[] {
  return (line.match(WORDS) ?? []).map((word) => {
    if (word.startsWith("'")) return word.slice(1, -1)
    return word.startsWith('"') ? unquote(word) : word
  })
}

const ESCAPES: Readonly<Record<string, string>> = {
  a: '\x07',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
  '\\': '\\',
  '"': '"',
}

/** Decodes a double-quoted Go string. */
export function unquote(quoted: string): string {
  return quoted
    .slice(1, -1)
    .replace(
      /\\(?:x([\da-fA-F]{2})|u([\da-fA-F]{4})|U([\da-fA-F]{8})|([0-7]{3})|(.))/gs,
      (whole, x?: string, u?: string, long?: string, octal?: string, char = '') => {
        const byte = x ?? octal
        const code = Number.parseInt(byte ?? u ?? long ?? '', octal === undefined ? 16 : 8)
        const isByte = byte !== undefined && code > 0x7f
        const text = Number.isNaN(code) ? ESCAPES[char] : String.fromCodePoint(code)
        if (text !== undefined && !isByte) return text
        throw new CommandError(`unsupported escape sequence ${whole} in ${quoted}`, EXIT.badInput)
      },
    )
}
