/** The keys that a revision or a rollback changes, with their old and new values. */
import type { Change } from '@quorate/client'
import type { ComponentChildren } from 'preact'
import { useState } from 'preact/hooks'
import { ArrowRight } from '../../vendor/lucide/icons.ts'
import { type Raw, toRaw } from '../keys/raw.ts'
import { Icon } from '../parts/icon.tsx'
import { Badge } from '../parts/layout.tsx'
import { hrefOf } from '../router.ts'
import { Diff } from './diff.tsx'
import { shortKey } from './scope.ts'

const TONES = { create: 'good', update: 'accent', delete: 'danger' } as const
const MORE_CHANGES = 20
const MAX_INLINE_BYTES = 32

export function kindOf({ entry, previous }: Change): keyof typeof TONES {
  if (entry === null) return 'delete'
  // A compacted update has no previous entry either, but its version is above 1.
  return previous === null && entry.version <= 1 ? 'create' : 'update'
}

/** Returns a short, printable value as text, '' for no value, and null if it needs a diff. */
function inlineText(value: Uint8Array | null): string | null {
  if (value === null) return ''
  const text = value.length > MAX_INLINE_BYTES ? '' : toRaw(value)
  return /^(?![[{])[!-~]+(?: [!-~]+)*$/.test(text) ? text : null
}

interface ChangeListProps {
  readonly changes: readonly Change[]
  /** The number of changes shown at first. */
  readonly first: number
  /** Omits diffs, and the changes after the first ones. */
  readonly compact?: boolean
  readonly hidesKeys?: boolean
  readonly actionFor?: (key: Raw) => ComponentChildren
}

export function ChangeList({ changes, first, compact, hidesKeys, actionFor }: ChangeListProps) {
  const [shown, setShown] = useState(first)
  const left = changes.length - shown
  return (
    <>
      {changes.slice(0, shown).map((change, i) => {
        const [key, kind] = [toRaw(change.keyBytes), kindOf(change)]
        const [from, to] = [change.previous?.value ?? null, change.entry?.value ?? null]
        const [before, after] = [inlineText(from), inlineText(to)]
        const isInline = before !== null && after !== null && before !== after
        const losesLease = Boolean(change.previous?.lease) && change.entry?.lease === 0n
        return (
          <div key={key} class="key-change">
            <div class="key-line">
              <Badge tone={TONES[kind]}>{kind}</Badge>
              <div>
                {!hidesKeys && (
                  <a class="mono" href={hrefOf({ page: 'key', key })}>
                    {shortKey(key)}
                  </a>
                )}
                {isInline && (
                  <span class="inline-diff mono">
                    {before && <del>{before}</del>}
                    {before && after && <Icon of={ArrowRight} />}
                    {after && <ins>{after}</ins>}
                  </span>
                )}
                {losesLease && <Badge tone="warning">lease removed</Badge>}
                {compact && left > 0 && i === shown - 1 && <span class="hint">and more</span>}
                {!compact && kind === 'update' && from === null && (
                  <span class="hint">The previous value was compacted.</span>
                )}
              </div>
              {actionFor?.(key)}
            </div>
            {!compact && !isInline && <Diff from={from} to={to} />}
          </div>
        )
      })}
      {left > 0 && !compact && (
        <button type="button" class="small" onClick={() => setShown(shown + MORE_CHANGES)}>
          Show more keys ({left.toLocaleString('en')} left)
        </button>
      )}
    </>
  )
}
