/** One revision: who made it, when and why, what it changed, and the ways to undo it. */
import type { HistoryRevision } from '@quorate/client'
import { useMemo } from 'preact/hooks'
import { History, type IconNode, Pencil, TimerOff, Undo2 } from '../../vendor/lucide/icons.ts'
import { formatKeyCount, formatMessage, type Raw, rawOf, toRaw } from '../keys/raw.ts'
import { Icon } from '../parts/icon.tsx'
import { Menu } from '../parts/menu.tsx'
import { RelativeTime } from '../parts/relative-time.tsx'
import { hrefOf } from '../router.ts'
import type { Session } from '../session.ts'
import { ChangeList, kindOf } from './change-list.tsx'
import type { RollbackTarget } from './rollback-dialog.tsx'
import { commonScope, isEverything, mayRestore, type Scope, shortKey } from './scope.ts'

const VERBS = { create: 'Created', update: 'Updated', delete: 'Deleted' }
const ICONS: Readonly<Record<HistoryRevision['cause'], IconNode>> = {
  request: Pencil,
  rollback: Undo2,
  leaseExpired: TimerOff,
  leaseRevoked: TimerOff,
}
const FIRST_CHANGES = { compact: 2, list: 3, page: 20 }

interface RevisionProps {
  readonly session: Session
  readonly entry: HistoryRevision
  /** The keys whose history is shown. */
  readonly keys: Scope
  readonly compactRevision: bigint
  readonly layout: keyof typeof FIRST_CHANGES
  readonly onRollback: (target: RollbackTarget) => void
}

export function Revision(props: RevisionProps) {
  const { session, entry, keys, compactRevision, layout, onRollback } = props
  const { revision, time, user, message, cause, truncated } = entry
  // Every update of the timeline reads the same changes again. Keep them, and so their diffs.
  const changes = useMemo(() => entry.changes, [revision, compactRevision, entry.changes.length])
  const isCompact = layout === 'compact'
  // A rollback cannot bring back the keys of a lease.
  const isUndoable = revision > compactRevision && (cause === 'request' || cause === 'rollback')
  const undo = (keys: Scope) => onRollback({ keys, revision: revision - 1n, isUndo: true })
  const changed = changes.map(({ keyBytes }) => toRaw(keyBytes))
  const touched = commonScope(changed, keys)
  const restored = isEverything(keys) ? touched : keys
  const undoItem = isUndoable &&
    mayRestore(session, touched) && {
      title: 'key' in touched ? 'Undo this change…' : `Undo in ${nameOf(touched)}…`,
      icon: Undo2,
      onSelect: () => undo(touched),
    }
  const restoreItem = revision >= compactRevision &&
    mayRestore(session, restored) && {
      title: `Restore ${nameOf(restored)} to this revision…`,
      icon: History,
      onSelect: () => onRollback({ keys: restored, revision }),
    }
  const items = [layout !== 'page' && undoItem, restoreItem].filter((item) => item !== false)
  const undoKey = (key: Raw) =>
    mayRestore(session, { key }) && (
      <button
        type="button"
        class="ghost square small"
        title="Undo the change to this key"
        aria-label={`Undo the change to ${shortKey(key)}`}
        onClick={() => undo({ key })}
      >
        <Icon of={Undo2} />
      </button>
    )
  const summary = summarize(entry, 'key' in keys)
  const hasSummary = message !== null && (cause !== 'request' || changes.length > 1)
  return (
    <article class="revision">
      <span class={`cause tone-${cause === 'rollback' ? 'warning' : 'neutral'}`}>
        <Icon of={ICONS[cause]} />
      </span>
      <header>
        <div>
          <p class="subject">{message === null ? summary : formatMessage(message)}</p>
          <p class="byline">
            {user !== null && <bdi>{shortKey(rawOf(user))}</bdi>}
            {time !== null &&
              (layout === 'page' ? (
                <span>{formatTime(time)}</span>
              ) : (
                <RelativeTime time={new Date(time)} />
              ))}
            {layout !== 'page' && (
              <a href={hrefOf({ page: 'revision', revision })}>Revision {String(revision)}</a>
            )}
            {hasSummary && <span>{summary}</span>}
          </p>
        </div>
        {layout === 'page' && undoItem && (
          <button type="button" onClick={undoItem.onSelect}>
            <Icon of={Undo2} /> Undo…
          </button>
        )}
        {!isCompact && items.length > 0 && (
          <Menu label={`Actions for revision ${revision}`} items={items} />
        )}
      </header>
      <ChangeList
        changes={changes}
        first={FIRST_CHANGES[layout]}
        compact={isCompact}
        hidesKeys={'key' in keys}
        actionFor={(key) => !isCompact && isUndoable && changes.length > 1 && undoKey(key)}
      />
      {truncated && !isCompact && (
        <p class="hint">
          This revision is too large to list in full. An undo may miss the keys that are not listed.
          To see them, filter the Changes page by prefix.
        </p>
      )}
    </article>
  )
}

function nameOf(keys: Scope): string {
  return 'key' in keys ? 'this key' : shortKey(keys.prefix)
}

function summarize(entry: HistoryRevision, isOneKey: boolean): string {
  const { cause, changes, truncated } = entry
  if (cause === 'rollback') return `Rolled back to revision ${entry.restoredRevision}`
  if (cause === 'leaseExpired') return 'Lease expired'
  if (cause === 'leaseRevoked') return 'Lease revoked'
  const [kind, other] = new Set(changes.map(kindOf))
  const verb = kind === undefined || other !== undefined ? 'Changed' : VERBS[kind]
  if (isOneKey) return `${verb} this key`
  return `${verb} ${truncated ? 'more than ' : ''}${formatKeyCount(changes.length)}`
}

function formatTime(time: number): string {
  return new Date(time).toLocaleString('en', { dateStyle: 'medium', timeStyle: 'long' })
}
