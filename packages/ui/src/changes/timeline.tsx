/** A live list of who changed what and when. It holds one page at a time. */
import type { HistoryPage, HistoryRevision } from '@quorate/client'
import { useEffect, useState } from 'preact/hooks'
import { previewValue, toRaw } from '../keys/raw.ts'
import { describeError } from '../parts/describe-error.ts'
import { Failure } from '../parts/dialog.tsx'
import { Menu } from '../parts/menu.tsx'
import { RelativeTime } from '../parts/relative-time.tsx'
import { type LoadFailure, useRetry } from '../parts/retry.ts'
import { hrefOf } from '../router.ts'
import type { Session } from '../session.ts'
import { ChangeList } from './change-list.tsx'
import { readHistory, waitForChange } from './history.ts'
import { RollbackDialog } from './rollback-dialog.tsx'
import { describeScope, type Scope, spanOfScope } from './scope.ts'

/** The minimum time between two updates. */
const REFRESH_MS = 1000
const CAUSES = { request: '', leaseRevoked: 'Lease revoked', leaseExpired: 'Lease expired' }

export interface TimelineProps {
  readonly session: Session
  readonly keys: Scope
  /** The number of revisions per page. */
  readonly limit?: number
  /** Omits days, diffs, actions and paging. */
  readonly compact?: boolean
  /** Shows only this revision. */
  readonly revision?: bigint
}

export function Timeline(props: TimelineProps) {
  return <Pages key={`${JSON.stringify(props.keys)} ${props.revision}`} {...props} />
}

function Pages({ session, keys, limit = 25, compact = false, revision }: TimelineProps) {
  const [page, setPage] = useState<HistoryPage | null>(null)
  /** The newest revision to list. If undefined, the list is live. */
  const [maxRevision, setMaxRevision] = useState(revision)
  const [failure, setFailure] = useState<LoadFailure | null>(null)
  const [target, setTarget] = useState<{ keys: Scope; revision: bigint } | null>(null)
  const retries = useRetry(failure)
  useEffect(() => {
    const controller = new AbortController()
    const { signal } = controller
    const range = spanOfScope(keys)
    const follow = async () => {
      while (!signal.aborted) {
        const latest = await readHistory(session, range, { limit, maxRevision, signal })
        setPage(latest)
        setFailure(null)
        if (maxRevision !== undefined) return
        do await new Promise((resolve) => setTimeout(resolve, REFRESH_MS))
        while (document.hidden && !signal.aborted)
        await waitForChange(session, range, latest.revision, signal)
      }
    }
    follow().catch((thrown) => signal.aborted || setFailure({ message: describeError(thrown) }))
    return () => controller.abort()
  }, [session, limit, maxRevision, retries])
  const error = failure && <Failure>{failure.message}</Failure>
  if (page === null) return error ?? <p class="hint">Loading…</p>
  const { next, compactRevision } = page
  const entries = page.revisions.filter((e) => revision === undefined || e.revision === revision)
  const hasPaging = !compact && revision === undefined
  const actions = (entry: HistoryRevision) => {
    const [only] = entry.changes.length === 1 && !entry.truncated ? entry.changes : []
    const changed = only ? { key: toRaw(only.keyBytes) } : keys
    const undo = only ? 'Undo this change' : `Restore ${describeScope(keys)} to before this change`
    return [
      { title: undo, keys: changed, revision: entry.revision - 1n },
      { title: `Restore ${describeScope(keys)} to this revision`, keys, revision: entry.revision },
    ]
      .filter((action) => action.revision >= compactRevision)
      .map((action) => ({ title: `${action.title}…`, onSelect: () => setTarget(action) }))
  }
  return (
    <div class="timeline">
      {error}
      {hasPaging && (
        <button
          type="button"
          class="small"
          onClick={() => setMaxRevision(maxRevision === undefined ? page.revision : undefined)}
        >
          {maxRevision === undefined ? 'Pause updates' : 'Show the latest changes'}
        </button>
      )}
      {entries.length === 0 && <p class="hint">No changes to show.</p>}
      {entries.map((entry, i) => {
        const [day, before, items] = [dayOf(entry), entries[i - 1], compact ? [] : actions(entry)]
        const { time, user, message, cause, changes } = entry
        return (
          <div key={entry.revision}>
            {!compact && (before === undefined || dayOf(before) !== day) && <h2>{day}</h2>}
            <article>
              <header>
                <a href={hrefOf({ page: 'revision', revision: entry.revision })}>
                  Revision {String(entry.revision)}
                </a>
                {user !== null && <strong>{visible(user)}</strong>}
                <span class="hint">
                  {time !== null && <RelativeTime time={new Date(time)} />}{' '}
                  {cause === 'rollback' ? `Rollback to ${entry.restoredRevision}` : CAUSES[cause]}
                </span>
                {items.length > 0 && (
                  <Menu label={`Actions for revision ${entry.revision}`} items={items} />
                )}
              </header>
              {message !== null && <p>{visible(message)}</p>}
              <ChangeList changes={changes} first={revision ? 20 : 3} hasDiffs={!compact} />
              {entry.truncated && (
                <p class="hint">This revision changed more keys. Filter by prefix to see them.</p>
              )}
            </article>
          </div>
        )
      })}
      {!compact && compactRevision > (next ?? 0n) && (
        <p class="hint">
          The history up to revision {String(compactRevision)} was compacted. Only the writes that
          were still current then are listed.
        </p>
      )}
      {hasPaging && next !== null && (
        <button type="button" onClick={() => setMaxRevision(next)}>
          Show older changes
        </button>
      )}
      {target && <RollbackDialog session={session} {...target} onClose={() => setTarget(null)} />}
    </div>
  )
}

function dayOf({ time }: HistoryRevision): string {
  if (time === null) return 'Time not recorded'
  return new Date(time).toLocaleDateString('en', { dateStyle: 'full' })
}

/** Escapes invisible characters, with which one user could pose as another. */
function visible(text: string): string {
  return previewValue(new TextEncoder().encode(text), 1024)
}
