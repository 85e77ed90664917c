import { type StructuredPatchHunk, structuredPatch } from 'diff'
import type { Paint } from './terminal.ts'
import { formatValue } from './values.ts'

/**
 * How long to spend computing a diff, in milliseconds. After that, every line is shown as changed.
 */
const TIMEOUT_MS = 2000

/** Returns a unified diff of two values, or an empty string if they are equal. */
export function diffValues(
  before: Uint8Array | undefined,
  after: Uint8Array | undefined,
  paint: Paint,
): string {
  if (before !== undefined && after !== undefined && Buffer.compare(before, after) === 0) return ''
  const [old = '', updated = ''] = [before, after].map((value) => value && formatValue(value))
  if (old === updated)
    return paint('dim', 'The values differ only in formatting or invisible characters.\n')
  // Most values have no final newline. Report that only if the other value has one.
  const end = old.endsWith('\n') || updated.endsWith('\n') ? '' : '\n'
  const [from, to] = [old, updated].map((text) => text && text + end) as [string, string]
  return diffTexts(from, to, paint)
}

/** Returns the diff hunks of two texts that are already escaped for the terminal. */
export function diffTexts(from: string, to: string, paint: Paint): string {
  const patch = structuredPatch('', '', from, to, '', '', { context: 3, timeout: TIMEOUT_MS })
  const hunks = patch?.hunks ?? [replaceAllHunk(from, to)]
  return hunks.map((hunk) => formatHunk(hunk, paint)).join('')
}

function formatHunk(hunk: StructuredPatchHunk, paint: Paint): string {
  const { oldStart, oldLines, newStart, newLines, lines } = hunk
  const head = paint('cyan', `@@ -${oldStart},${oldLines} +${newStart},${newLines} @@`)
  const painted = lines.map((line) => {
    const style = { '-': 'red', '+': 'green', '\\': 'dim' } as const
    const lineStyle = style[line[0] as keyof typeof style]
    return lineStyle === undefined ? line : paint(lineStyle, line)
  })
  return [head, ...painted].map((line) => `${line}\n`).join('')
}

function replaceAllHunk(from: string, to: string): StructuredPatchHunk {
  const [old, updated] = [from, to].map((text) => text.replace(/\n$/, '').split('\n')) as [
    string[],
    string[],
  ]
  return {
    ...{ oldStart: 1, oldLines: old.length, newStart: 1, newLines: updated.length },
    lines: [...old.map((line) => `-${line}`), ...updated.map((line) => `+${line}`)],
  }
}
