/** A line diff between two values. */
import { diffLines } from 'diff'
import { availableFormats, type Format, format } from './value.ts'

/** Comparing more characters than this would freeze the page. */
const MAX_DIFF_CHARS = 200_000
/**
 * If more than this many lines were added or removed, the whole value is shown as replaced. The
 * time to compute a diff is quadratic in the number of changed lines. For example, comparing two
 * lists of 8000 numbers takes seconds.
 */
const MAX_EDIT_LENGTH = 500

export interface DiffProps {
  readonly from: Uint8Array
  readonly to: Uint8Array
}

export function Diff({ from, to }: DiffProps) {
  const formats = availableFormats(from)
  const as: Format = availableFormats(to).find((candidate) => formats.includes(candidate)) ?? 'hex'
  const [before, after] = [format(from, as), format(to, as)]
  if (before.length + after.length > MAX_DIFF_CHARS)
    return <p class="hint">These values are too large to compare.</p>
  if (before === after) return <p class="hint">The values are identical.</p>
  const parts = diffLines(`${before}\n`, `${after}\n`, { maxEditLength: MAX_EDIT_LENGTH }) ?? [
    { value: before, removed: true, added: false },
    { value: after, removed: false, added: true },
  ]
  return (
    <pre class="difference">
      {parts.map(({ value, added, removed }, i) => {
        const sign = added ? '+' : removed ? '-' : ' '
        const lines = value.replace(/\n$/, '').split('\n')
        const text = lines.map((line) => `${sign} ${line}\n`).join('')
        const Tag = added ? 'ins' : removed ? 'del' : 'span'
        return <Tag key={`${i} ${sign}`}>{text}</Tag>
      })}
    </pre>
  )
}
