/** Shows the difference between two values. The diff library loads on first use. */
import { useEffect, useState } from 'preact/hooks'
import type { Line } from './diff-lines.ts'

/** The number of lines shown at first. Each click shows four times as many. */
const FIRST_LINES = 16
const TAGS = { '+': 'ins', '-': 'del', ' ': 'span', '@': 'small' } as const

export interface DiffProps {
  /** Null if the key did not exist. */
  readonly from: Uint8Array | null
  /** Null if the key was deleted. */
  readonly to: Uint8Array | null
}

export function Diff({ from, to }: DiffProps) {
  const [lines, setLines] = useState<readonly Line[] | string>('Loading…')
  const [shown, setShown] = useState(FIRST_LINES)
  useEffect(() => {
    import('./diff-lines.ts').then(
      ({ compare }) => setLines(compare(from, to)),
      () => setLines('The diff could not be loaded. Reload the page.'),
    )
  }, [from, to])
  if (typeof lines === 'string') return <p class="hint">{lines}</p>
  return (
    <div class="value-diff">
      {lines.slice(0, shown).map(({ sign, parts }, i) => {
        const Tag = TAGS[sign]
        return (
          <Tag key={i}>
            <span class="sign">{sign === '@' ? '' : sign} </span>
            {parts.map(({ text, isChanged }) => (isChanged ? <mark>{text}</mark> : text))}
          </Tag>
        )
      })}
      {lines.length > shown && (
        <button type="button" class="ghost small" onClick={() => setShown(shown * 4)}>
          Show more lines ({(lines.length - shown).toLocaleString('en')} left)
        </button>
      )}
    </div>
  )
}
