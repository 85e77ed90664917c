import type { Change } from '@quorate/client'
import { useState } from 'preact/hooks'
import { toRaw } from '../keys/raw.ts'
import { Badge } from '../parts/layout.tsx'
import { hrefOf } from '../router.ts'
import { Diff } from './diff.tsx'
import { shortKey } from './scope.ts'

const TONES = { create: 'good', update: 'accent', delete: 'danger' } as const
const MORE_CHANGES = 20

export function kindOf({ entry, previous }: Change): keyof typeof TONES {
  if (entry === null) return 'delete'
  // A compacted update has no previous entry either, but its version is above 1.
  return previous === null && entry.version <= 1 ? 'create' : 'update'
}

interface ChangeListProps {
  readonly changes: readonly Change[]
  /** The number of changes shown at first. */
  readonly first: number
  readonly hasDiffs: boolean
}

export function ChangeList({ changes, first, hasDiffs }: ChangeListProps) {
  const [shown, setShown] = useState(first)
  return (
    <>
      {changes.slice(0, shown).map((change) => {
        const [key, kind] = [toRaw(change.keyBytes), kindOf(change)]
        const { entry, previous } = change
        return (
          <div key={key} class="key-change">
            <div>
              <Badge tone={TONES[kind]}>{kind}</Badge>{' '}
              <a class="mono" href={hrefOf({ page: 'key', key })}>
                {shortKey(key)}
              </a>
              {kind === 'update' && previous === null && (
                <span class="hint"> The previous value was compacted.</span>
              )}
            </div>
            {hasDiffs && <Diff from={previous?.value ?? null} to={entry?.value ?? null} />}
          </div>
        )
      })}
      {changes.length > shown && (
        <button type="button" class="ghost small" onClick={() => setShown(shown + MORE_CHANGES)}>
          Show more keys ({changes.length - shown} left)
        </button>
      )}
    </>
  )
}
