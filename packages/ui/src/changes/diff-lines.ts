/** Computes a line diff with word-level highlights. */
import { indentJson } from '@quorate/client/internal'
import { diffArrays, diffWordsWithSpace } from 'diff'
import { decodeText, hex } from '../keys/raw.ts'

export interface Line {
  /** `@` marks a note that stands for unchanged lines. */
  readonly sign: '+' | '-' | ' ' | '@'
  readonly parts: readonly { readonly text: string; readonly isChanged: boolean }[]
}

/** Comparing larger values would freeze the page. */
const MAX_BYTES = 100_000
/** The time to compute a diff is quadratic in the number of edits. */
const MAX_EDITS = 300
/** The number of unchanged lines shown around a change. */
const CONTEXT = 2
/** Long lines are split, so that a line limit also limits the size on the page. */
const CHUNK = /.{1,240}/gsu
const INVISIBLE = /(?![\n\t])[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu

/** Returns the lines of the diff, or a message that explains why there are none. */
export function compare(from: Uint8Array | null, to: Uint8Array | null): readonly Line[] | string {
  const values = [from, to]
  if (values.some((value) => value !== null && value.length > MAX_BYTES)) {
    const sizes = values.flatMap((value) =>
      value ? `${value.length.toLocaleString('en')} bytes` : [],
    )
    return `Too large to ${from && to ? 'compare' : 'show'}: ${sizes.join(' to ')}.`
  }
  if (values.every((value) => !value?.length)) return 'The value is empty.'
  // Use the most readable format in which the values differ.
  for (const format of [toPrettyText, decodeText, toHex]) {
    const [before, after] = values.map((value) => (value === null ? [] : splitLines(format(value))))
    if (before && after && (!from || !to || before.join('\n') !== after.join('\n')))
      return compareLines(before, after)
  }
  return 'The value is unchanged.'
}

function toHex(value: Uint8Array): string {
  return Array.from(value, (byte, i) => hex(byte) + (i % 16 === 15 ? '\n' : ' '))
    .join('')
    .trimEnd()
}

function toPrettyText(value: Uint8Array): string | null {
  const text = decodeText(value)
  return text && (indentJson(text) ?? text)
}

function splitLines(text: string | null): string[] | undefined {
  return text
    ?.replace(INVISIBLE, (char) => `\\u{${char.codePointAt(0)?.toString(16)}}`)
    .split('\n')
    .flatMap((line) => line.match(CHUNK) ?? [''])
}

function plain(sign: Line['sign'], text: string): Line {
  return { sign, parts: [{ text, isChanged: false }] }
}

function compareLines(before: string[], after: string[]): readonly Line[] {
  const blocks = diffArrays(before, after, { maxEditLength: MAX_EDITS })
  if (blocks === undefined)
    return [...before.map((text) => plain('-', text)), ...after.map((text) => plain('+', text))]
  return blocks.flatMap(({ value, added, removed }, i) => {
    if (!added && !removed) {
      const head = i === 0 ? 0 : CONTEXT
      const hidden = value.length - head - (i === blocks.length - 1 ? 0 : CONTEXT)
      const lines = value.map((text) => plain(' ', text))
      if (hidden < 2) return lines
      return lines.toSpliced(head, hidden, plain('@', `${hidden} unchanged lines`))
    }
    const other = blocks[added ? i - 1 : i + 1]
    const partners = other?.added || other?.removed ? other.value : []
    return value.map((text, at) => highlight(added ? '+' : '-', text, partners[at]))
  })
}

/** Marks the words of a line that differ from the line that it replaces or is replaced by. */
function highlight(sign: '+' | '-', text: string, partner: string | undefined): Line {
  if (partner === undefined) return plain(sign, text)
  const [before, after] = sign === '+' ? [partner, text] : [text, partner]
  const parts = diffWordsWithSpace(before, after, { maxEditLength: 30 })
    ?.filter(({ added, removed }) => (sign === '+' ? !removed : !added))
    .map(({ value, added, removed }) => ({ text: value, isChanged: added || removed }))
  return parts === undefined ? plain(sign, text) : { sign, parts }
}
