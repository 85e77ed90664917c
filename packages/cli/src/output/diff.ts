import { clip } from '@quorate/client/internal'
import { type StructuredPatchHunk, structuredPatch } from 'diff'
import type { Paint } from './terminal.ts'
import { formatValue } from './values.ts'

/**
 * Limits on computing a diff, which takes time proportional to the number of edits times the number
 * of lines. Beyond them, every line counts as changed. The timeout is in milliseconds.
 */
const DIFF_LIMITS = { maxEditLength: 1000, timeout: 1000 }

/**
 * Returns `old → new` for two values of one line, and otherwise a unified diff. Returns an empty
 * string if they are equal.
 */
export function diffValues(
  before: Uint8Array | undefined,
  after: Uint8Array | undefined,
  paint: Paint,
): string {
  if (before !== undefined && after !== undefined && Buffer.compare(before, after) === 0) return ''
  const [old = '', updated = ''] = [before, after].map((value) => value && formatValue(value))
  if (old === updated)
    return paint('dim', 'The values differ only in formatting or invisible characters.\n')
  if (!`${old}${updated}`.includes('\n')) {
    const [from, to] = [shown(before, old), shown(after, updated)]
    return `    ${paint('red', from)} → ${paint('green', to)}\n`
  }
  // Most values have no final newline. Report that only if the other value has one.
  const end = old.endsWith('\n') || updated.endsWith('\n') ? '' : '\n'
  const [from, to] = [old, updated].map((text) => text && text + end) as [string, string]
  return diffTexts(from, to, paint)
}

function shown(value: Uint8Array | undefined, text: string): string {
  return value === undefined ? '(none)' : clip(text) || '(empty)'
}

const STYLES = { '@': 'cyan', '-': 'red', '+': 'green', '\\': 'dim' } as const

/** Returns the diff hunks of two texts that are already escaped. A long diff is cut off. */
export function diffTexts(from: string, to: string, paint: Paint): string {
  const patch = structuredPatch('', '', from, to, '', '', { context: 3, ...DIFF_LIMITS })
  const text = (patch?.hunks ?? [replaceAllHunk(from, to)]).map(formatHunk).join('\n')
  const highlight = (kept: string) =>
    kept.replace(/^[-+@\\].*/gm, (line) => paint(STYLES[line[0] as keyof typeof STYLES], line))
  return text && `${clip(text, highlight)}\n`
}

function formatHunk({ oldStart, oldLines, newStart, newLines, lines }: StructuredPatchHunk) {
  return `@@ -${oldStart},${oldLines} +${newStart},${newLines} @@\n${lines.join('\n')}`
}

function replaceAllHunk(from: string, to: string): StructuredPatchHunk {
  const linesOf = (text: string) => (text === '' ? [] : text.replace(/\n$/, '').split('\n'))
  const [old, updated] = [linesOf(from), linesOf(to)]
  return {
    oldStart: 1,
    oldLines: old.length,
    newStart: 1,
    newLines: updated.length,
    lines: [...old.map((line) => `-${line}`), ...updated.map((line) => `+${line}`)],
  }
}
