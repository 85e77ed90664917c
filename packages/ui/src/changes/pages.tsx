/** The Changes page, and the page of one revision. */
import type { HistoryPage } from '@quorate/client'
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks'
import {
  Archive,
  ChevronLeft,
  ChevronRight,
  Clock,
  History,
  Lock,
} from '../../vendor/lucide/icons.ts'
import { usePlainKeys } from '../config/prefixes.tsx'
import { formatKey, type Raw, rawOf } from '../keys/raw.ts'
import { Failure } from '../parts/dialog.tsx'
import { Icon } from '../parts/icon.tsx'
import { EmptyState, PageHeader } from '../parts/layout.tsx'
import { useRetrying } from '../parts/retry.ts'
import { hrefOf, navigate } from '../router.ts'
import type { Session } from '../session.ts'
import { readHistory } from './history.ts'
import { Revision } from './revision.tsx'
import { RollbackDialog, type RollbackTarget } from './rollback-dialog.tsx'
import { covers, spanOfScope } from './scope.ts'
import { Timeline } from './timeline.tsx'

const ALL = { prefix: '' }
/** The pause in typing after which the filter applies, in milliseconds. */
const TYPING_MS = 300

export function ChangesPage({ session, prefix }: { session: Session; prefix: Raw }) {
  /** The text that the user typed, until a link or the Back button changes the prefix. */
  const [typed, setTyped] = useState<string | null>(null)
  const applied = useRef<Raw | null>(null)
  useEffect(() => {
    if (typed === null) return undefined
    const timer = setTimeout(() => {
      applied.current = rawOf(typed)
      navigate({ page: 'changes', prefix: applied.current }, { replace: true })
    }, TYPING_MS)
    return () => clearTimeout(timer)
  }, [typed])
  useLayoutEffect(() => {
    if (prefix !== applied.current) setTyped(null)
    applied.current = null
  }, [prefix])
  const [typedAuthor, setTypedAuthor] = useState('')
  const [author, setAuthor] = useState('')
  useEffect(() => {
    const timer = setTimeout(() => setAuthor(typedAuthor.trim()), TYPING_MS)
    return () => clearTimeout(timer)
  }, [typedAuthor])
  const hasPlainKeys = usePlainKeys(session)
  const [showsLeased, setShowsLeased] = useState(false)
  return (
    <div class="page changes-page">
      <PageHeader title="Changes" description="Who changed what and when, newest first." />
      <div class="bar filters">
        <input
          type="search"
          aria-label="Filter by key prefix"
          placeholder="Filter by key prefix"
          autocapitalize="off"
          spellcheck={false}
          value={typed ?? formatKey(prefix)}
          onInput={(event) => setTyped(event.currentTarget.value)}
        />
        <input
          type="search"
          aria-label="Filter by author"
          placeholder="Filter by author"
          autocapitalize="off"
          spellcheck={false}
          value={typedAuthor}
          onInput={(event) => setTypedAuthor(event.currentTarget.value)}
        />
        {hasPlainKeys && (
          <label class="check" title="Such as locks and service registrations">
            <input
              type="checkbox"
              checked={showsLeased}
              onChange={() => setShowsLeased(!showsLeased)}
            />
            Show keys with a lease
          </label>
        )}
      </div>
      <Timeline session={session} keys={{ prefix }} filter={{ author, showsLeased }} />
    </div>
  )
}

interface RevisionProps {
  readonly session: Session
  readonly revision: bigint
}

export function RevisionPage({ session, revision }: RevisionProps) {
  return (
    <div class="page changes-page">
      <PageHeader
        title={`Revision ${revision}`}
        description={<a href={hrefOf({ page: 'changes', ...ALL })}>All changes</a>}
      >
        {revision > 1n && (
          <a class="button" href={hrefOf({ page: 'revision', revision: revision - 1n })}>
            <Icon of={ChevronLeft} /> Older
          </a>
        )}
        <a class="button" href={hrefOf({ page: 'revision', revision: revision + 1n })}>
          Newer <Icon of={ChevronRight} />
        </a>
      </PageHeader>
      <RevisionDetails key={revision} session={session} revision={revision} />
    </div>
  )
}

function RevisionDetails({ session, revision }: RevisionProps) {
  const [page, setPage] = useState<HistoryPage | null>(null)
  const [target, setTarget] = useState<RollbackTarget | null>(null)
  const read = (signal: AbortSignal) =>
    readHistory(session, spanOfScope(ALL), { limit: 1, maxRevision: revision, signal })
  const failure = useRetrying((signal) => read(signal).then(setPage), [session])
  if (page === null)
    return failure ? <Failure>{failure.message}</Failure> : <p class="loading">Loading…</p>
  const { compactRevision } = page
  const [entry] = page.revisions
  if (entry?.revision !== revision)
    return <Unavailable session={session} revision={revision} page={page} />
  return (
    <>
      {revision <= compactRevision && (
        <p class="note hint">
          <Icon of={Archive} /> This revision was compacted. Only the writes that were still current
          at revision {String(compactRevision)} are listed.
        </p>
      )}
      <div class="card">
        <Revision
          session={session}
          entry={entry}
          compactRevision={compactRevision}
          keys={ALL}
          layout="page"
          onRollback={setTarget}
        />
      </div>
      {!covers(session.readable, ALL) && (
        <p class="hint">Only the keys that you may read are listed.</p>
      )}
      {target && <RollbackDialog session={session} {...target} onClose={() => setTarget(null)} />}
    </>
  )
}

function Unavailable({ session, revision, page }: RevisionProps & { readonly page: HistoryPage }) {
  if (session.readable.length > 0 && revision > page.revision)
    return (
      <EmptyState icon={Clock} title="This revision does not exist yet">
        <a href={hrefOf({ page: 'revision', revision: page.revision })}>
          Go to the latest revision, {String(page.revision)}
        </a>
      </EmptyState>
    )
  if (revision <= page.compactRevision)
    return (
      <EmptyState icon={Archive} title="This revision was compacted">
        <p>The history is complete only after revision {String(page.compactRevision)}.</p>
      </EmptyState>
    )
  if (revision > 1n && !covers(session.readable, ALL))
    return (
      <EmptyState icon={Lock} title="You do not have permission to see this revision">
        <p>It changed none of the keys that you may read.</p>
      </EmptyState>
    )
  return <EmptyState icon={History} title="This revision changed no keys" />
}
