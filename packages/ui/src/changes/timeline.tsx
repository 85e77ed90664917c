/** A live list of who changed what and when. */
import type { HistoryRevision } from '@quorate/client'
import { useRef, useState } from 'preact/hooks'
import { Archive, ArrowUp, History, Lock, Pause, Play } from '../../vendor/lucide/icons.ts'
import { readableSpans } from '../keys/read.ts'
import { Failure } from '../parts/dialog.tsx'
import { Icon } from '../parts/icon.tsx'
import { EmptyState } from '../parts/layout.tsx'
import type { Session } from '../session.ts'
import { type Filter, useHistory } from './history.ts'
import { Revision } from './revision.tsx'
import { RollbackDialog, type RollbackTarget } from './rollback-dialog.tsx'
import { covers, describeScope, type Scope, spanOfScope } from './scope.ts'

export interface TimelineProps {
  readonly session: Session
  readonly keys: Scope
  /** The number of revisions per page. */
  readonly limit?: number
  /** By default, only the history of a single key includes changes with a lease. */
  readonly filter?: Filter
  /** Omits days, diffs, actions and paging. */
  readonly compact?: boolean
}

export function Timeline(props: TimelineProps) {
  if (readableSpans(props.session, spanOfScope(props.keys)).length === 0)
    return <EmptyState icon={Lock} title="You do not have permission to see these changes" />
  return <Revisions key={JSON.stringify([props.keys, props.filter])} {...props} />
}

function Revisions({ session, keys, limit = 25, compact = false, ...props }: TimelineProps) {
  const { filter = { author: '', showsLeased: 'key' in keys } } = props
  const history = useHistory(session, spanOfScope(keys), limit, filter)
  const { pages, failure, isPaused, setLive } = history
  const [target, setTarget] = useState<RollbackTarget | null>(null)
  const top = useRef<HTMLDivElement>(null)
  const error = failure && <Failure>{failure.message}</Failure>
  const last = pages.at(-1)
  if (last === undefined) return error ?? <p class="loading">Loading…</p>
  const { next, compactRevision } = last
  const entries = pages.flatMap((page) => page.revisions)
  const toRow = (entry: HistoryRevision) => (
    <Revision
      key={entry.revision}
      session={session}
      entry={entry}
      keys={keys}
      compactRevision={compactRevision}
      layout={compact ? 'compact' : 'list'}
      onRollback={setTarget}
    />
  )
  const empty = entries.length === 0 && (
    <NoChanges keys={keys} filter={filter} hasOlder={next !== null} isRoot={session.isRoot} />
  )
  if (compact)
    return (
      <div class="timeline compact">
        {error}
        {empty || entries.map(toRow)}
      </div>
    )
  const showLatest = () => {
    setLive(true)
    top.current?.scrollIntoView()
  }
  const retained = entries.filter(({ revision }) => revision <= compactRevision)
  const recent = entries.filter(({ revision }) => revision > compactRevision)
  return (
    <div ref={top} class="timeline">
      {error}
      {history.hasNewer && (
        <button type="button" class="primary newer" onClick={showLatest}>
          <Icon of={ArrowUp} /> Show the latest changes
        </button>
      )}
      {'prefix' in keys && !empty && !history.hasNewer && (
        <button type="button" class="ghost small pause" onClick={() => setLive(isPaused)}>
          <Icon of={isPaused ? Play : Pause} /> {isPaused ? 'Resume updates' : 'Pause updates'}
        </button>
      )}
      {compactRevision === 0n && empty}
      {groupByDay(recent).map(([day, group]) => (
        <section key={day}>
          <h2 class="day">{day}</h2>
          <div class="card">{group.map(toRow)}</div>
        </section>
      ))}
      {compactRevision > 0n && compactRevision >= (next ?? 0n) && (
        <p class="note hint">
          <Icon of={Archive} /> The history up to revision {String(compactRevision)} was compacted.
          {retained.length > 0 && ' Only the writes that were still current then are listed below.'}
        </p>
      )}
      {retained.length > 0 && <div class="card">{retained.map(toRow)}</div>}
      {next !== null && (
        <button type="button" class="older" onClick={history.loadOlder}>
          {history.isLoadingOlder ? 'Loading…' : 'Show older changes'}
        </button>
      )}
      {!covers(session.readable, keys) && (
        <p class="hint">Only the keys that you may read are listed.</p>
      )}
      {target && <RollbackDialog session={session} {...target} onClose={() => setTarget(null)} />}
    </div>
  )
}

function NoChanges(props: { keys: Scope; filter: Filter; hasOlder: boolean; isRoot: boolean }) {
  const { keys, filter, hasOlder, isRoot } = props
  return (
    <EmptyState icon={History} title={hasOlder ? 'No recent changes' : 'No changes yet'}>
      <p>
        Changes to {describeScope(keys)}
        {filter.author && ' by this author'} appear here as they happen.
        {!filter.showsLeased && isRoot && ' Keys with a lease are hidden.'}
      </p>
    </EmptyState>
  )
}

/** Times can be slightly out of order. A revision then stays in the day before it in the list. */
function groupByDay(entries: readonly HistoryRevision[]): [string, HistoryRevision[]][] {
  const days = new Map<string, HistoryRevision[]>()
  let group: HistoryRevision[] = []
  for (const entry of entries) {
    const day = dayOf(entry)
    if (!days.has(day)) {
      group = []
      days.set(day, group)
    }
    group.push(entry)
  }
  return [...days]
}

function dayOf({ time }: HistoryRevision): string {
  if (time === null) return 'Time not recorded'
  const [date, now] = [new Date(time), new Date()]
  if (date.toDateString() === now.toDateString()) return 'Today'
  now.setDate(now.getDate() - 1)
  if (date.toDateString() === now.toDateString()) return 'Yesterday'
  return date.toLocaleDateString('en', { dateStyle: 'full' })
}
