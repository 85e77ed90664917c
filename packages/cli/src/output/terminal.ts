/** Terminal output: colors, and escaping for untrusted keys and values. */
import { isUtf8 } from 'node:buffer'
import { once } from 'node:events'

/** Styles that are readable on both dark and light backgrounds. */
const STYLES = { bold: 1, dim: 2, red: 31, green: 32, magenta: 35, cyan: 36 } as const
export type Paint = (style: keyof typeof STYLES, text: string) => string

/**
 * Returns a function that colors text, if the stream is a color terminal and NO_COLOR is not set.
 */
export function paintFor(stream: NodeJS.WriteStream): Paint {
  const isPlain = !stream.isTTY || !stream.hasColors()
  return (style, text) => (isPlain || text === '' ? text : `\x1b[${STYLES[style]}m${text}\x1b[0m`)
}

/** Newlines and tabs, which are escaped unless multi-line text is allowed. */
const LAYOUT = /[\t\n]/
/**
 * Characters that could move the cursor or reorder text. The two joiners are exempt because some
 * scripts and emoji need them.
 */
const CONTROL = /(?![\u200c\u200d])[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu
const ESCAPES: Readonly<Record<string, string>> = { '\t': '\\t', '\n': '\\n', '\r': '\\r' }

/** Escapes all characters that a terminal would interpret instead of displaying. */
export function printable(text: string | Uint8Array, hasLines = false): string {
  if (typeof text !== 'string' && !isUtf8(text))
    return Buffer.from(text)
      .toString('latin1')
      .replace(/[^ -~]/g, escaped)
  return Buffer.from(text)
    .toString()
    .replace(CONTROL, (char: string) => (hasLines && LAYOUT.test(char) ? char : escaped(char)))
}

function escaped(char: string): string {
  const code = char.codePointAt(0) ?? 0
  const digits = code.toString(16)
  return ESCAPES[char] ?? (code < 0x100 ? `\\x${digits.padStart(2, '0')}` : `\\u{${digits}}`)
}

/**
 * Writes a message to stderr. Control characters are escaped because the message may include text
 * from the server.
 */
export function warn(text: string): void {
  process.stderr.write(printable(text, true))
}

/** Writes to stdout and waits if the reader is slow (backpressure). */
export async function print(text: string): Promise<void> {
  if (!process.stdout.write(text)) await once(process.stdout, 'drain')
}

/** Resolves when stdout is flushed. A pipe accepts data only as fast as it is read. */
export async function flushed(): Promise<void> {
  const { stdout } = process
  if (stdout.writableLength > 0) await new Promise((resolve) => stdout.write('', resolve))
}

/** Truncates a line to the terminal's width, minus `reserved` columns. */
export function truncate(line: string, reserved = 0): string {
  const { columns = Number.POSITIVE_INFINITY } = process.stdout
  const available = columns - reserved
  if (line.length * 2 < available) return line
  let [width, end, cut] = [0, 0, 0]
  for (const { segment } of new Intl.Segmenter().segment(line)) {
    width += WIDE.test(segment) ? 2 : 1
    if (width > available) return `${line.slice(0, cut)}…`
    if (width < available) cut = end + segment.length
    end += segment.length
  }
  return line
}

/** Characters that are two columns wide: emoji and East Asian scripts. */
const WIDE =
  /\p{Emoji_Presentation}|[\u1100-\u115f\u2e80-\ua4cf\uac00-\ud7a3\uf900-\ufaff\ufe30-\ufe6f\uff00-\uff60\uffe0-\uffe6\u{20000}-\u{3fffd}]/u
