import { type StructuredPatchHunk, structuredPatch } from 'diff'
import type { Paint } from './terminal.ts'
import { readable } from './values.ts'

/** After this many milliseconds, the diff gives up and shows every line as changed. */
const TIMEOUT = 2000

/** Returns a unified diff of two values, or an empty string if they are equal. */
export function differenceOf(
  before: Uint8Array | undefined,
  after: Uint8Array | undefined,
  paint: Paint,
): string {
  if (before !== undefined && after !== undefined && Buffer.compare(before, after) === 0) return ''
  const [old = '', young = ''] = [before, after].map((value) => value && readable(value))
  if (old === young)
    return paint('dim', 'The values differ only in formatting or invisible characters.\n')
  // Most values have no final newline. Report that only if the other value has one.
  const end = old.endsWith('\n') || young.endsWith('\n') ? '' : '\n'
  const [from, to] = [old, young].map((text) => text && text + end) as [string, string]
  return hunksOf(from, to, paint)
}

/** Returns the diff hunks of two texts that are already escaped for the terminal. */
export function hunksOf(from: string, to: string, paint: Paint): string {
  const patch = structuredPatch('', '', from, to, '', '', { context: 3, timeout: TIMEOUT })
  const hunks = patch?.hunks ?? [whole(from, to)]
  return hunks.map((hunk) => textOf(hunk, paint)).join('')
}

function textOf(hunk: StructuredPatchHunk, paint: Paint): string {
  const { oldStart, oldLines, newStart, newLines, lines } = hunk
  const head = paint('cyan', `@@ -${oldStart},${oldLines} +${newStart},${newLines} @@`)
  const painted = lines.map((line) => {
    const style = { '-': 'red', '+': 'green', '\\': 'dim' } as const
    const own = style[line[0] as keyof typeof style]
    return own === undefined ? line : paint(own, line)
  })
  return [head, ...painted].map((line) => `${line}\n`).join('')
}

function whole(from: string, to: string): StructuredPatchHunk {
  const [old, young] = [from, to].map((text) => text.replace(/\n$/, '').split('\n')) as [
    string[],
    string[],
  ]
  return {
    ...{ oldStart: 1, oldLines: old.length, newStart: 1, newLines: young.length },
    lines: [...old.map((line) => `-${line}`), ...young.map((line) => `+${line}`)],
  }
}
