/** A folder as a live table, with search and paging. */
import { useEffect, useState } from 'preact/hooks'
import { describeError } from '../parts/describe-error.ts'
import { Failure } from '../parts/dialog.tsx'
import { type LoadFailure, useRetry } from '../parts/retry.ts'
import type { Session } from '../session.ts'
import { FolderPanel } from './folder-panel.tsx'
import { KeyTable } from './key-table.tsx'
import { Listing, type ListingOptions } from './listing.ts'
import { folderHref } from './location.ts'
import { formatKeyCount, type Raw } from './raw.ts'

/** The number of keys that a search examines before it asks whether to continue. */
const SEARCH_LIMIT = 10_000
const SEPARATORS = [
  ['/', 'Group by /'],
  ['.', 'Group by .'],
  [':', 'Group by :'],
  ['', 'Flat list'],
] as const
/** Kept while the user moves between folders. */
let lastSeparator = '/'

function useListing(session: Session, options: ListingOptions) {
  const [listing, setListing] = useState<Listing | null>(null)
  const [failed, setFailed] = useState<LoadFailure | null>(null)
  const retries = useRetry(failed)
  const [, draw] = useState(0)
  const fail = (thrown: unknown) => setFailed({ message: describeError(thrown) })
  useEffect(() => {
    let frame = 0
    // Render at most once per frame, however many changes arrive.
    const created = new Listing(session, options, () => {
      frame ||= requestAnimationFrame(() => {
        frame = 0
        draw((drawn) => drawn + 1)
      })
    })
    setListing(created)
    setFailed(null)
    created.run().catch(fail)
    return () => {
      cancelAnimationFrame(frame)
      created.close()
    }
  }, [session, retries, ...Object.values(options)])
  return { listing, failed, fail }
}

export interface FolderPageProps {
  readonly session: Session
  readonly prefix: Raw
  readonly query: string
  readonly onNew: () => void
}

export function FolderPage({ session, prefix, query, onNew }: FolderPageProps) {
  const [text, setText] = useState(query)
  const [separator, setSeparator] = useState(lastSeparator)
  useEffect(() => {
    const onHashChange = () => clearTimeout(timer)
    const timer = setTimeout(() => {
      if (text !== query) location.replace(folderHref(prefix, text))
    }, 200)
    addEventListener('hashchange', onHashChange)
    return () => {
      clearTimeout(timer)
      removeEventListener('hashchange', onHashChange)
    }
  }, [text, query])
  useEffect(() => {
    if (!document.activeElement?.matches('[type=search]')) setText(query)
  }, [query])
  if (session.readable.length === 0)
    return <p class="empty">You do not have permission to read any keys.</p>
  return (
    <>
      <div class="bar">
        <input
          type="search"
          aria-label="Search keys"
          placeholder="Search keys…"
          spellcheck={false}
          value={text}
          onInput={(event) => setText(event.currentTarget.value)}
        />
        <select
          aria-label="Group keys"
          value={separator}
          onChange={({ currentTarget: { value } }) => {
            lastSeparator = value
            setSeparator(value)
          }}
        >
          {SEPARATORS.map(([value, name]) => (
            <option key={value} value={value}>
              {name}
            </option>
          ))}
        </select>
        <button type="button" class="primary" onClick={onNew}>
          New key
        </button>
      </div>
      <Pages key={`${separator} ${query}`} {...{ session, prefix, query, separator }} />
      <FolderPanel session={session} raw={prefix} />
    </>
  )
}

interface PagesProps extends Omit<FolderPageProps, 'onNew'> {
  readonly separator: string
}

function Pages({ session, prefix, query, separator }: PagesProps) {
  /** The first key of each page after the first, up to the current page. */
  const [starts, setStarts] = useState<readonly Raw[]>([])
  const [searchLimit, setSearchLimit] = useState(SEARCH_LIMIT)
  const [error, setError] = useState<string | null>(null)
  const options = { prefix, from: starts.at(-1) ?? prefix, separator, query, searchLimit }
  const { listing, failed, fail } = useListing(session, options)
  if (failed !== null) return <Failure>{failed.message}</Failure>
  if (listing === null || listing.total === null) return <p class="hint">Loading…</p>
  const { rows, total, next, isAtLimit } = listing
  const none = total === 0 ? 'No keys yet. Click "New key" to create one.' : 'No keys on this page.'
  const empty = query === '' ? none : `Found no keys that contain "${query}".`
  return (
    <div class="key-table">
      {error !== null && <Failure>{error}</Failure>}
      <KeyTable session={session} prefix={prefix} rows={rows} empty={empty} onError={setError} />
      <div class="bar">
        <p class="hint" role="status">
          {isAtLimit
            ? `Searched ${searchLimit.toLocaleString('en')} of ${formatKeyCount(total)}`
            : `${formatKeyCount(total)} in this folder`}
        </p>
        {listing.arePreviewsPaused && (
          <button type="button" onClick={() => listing.readValues().catch(fail)}>
            Load more values
          </button>
        )}
        {starts.length > 0 && (
          <button type="button" onClick={() => setStarts(starts.slice(0, -1))}>
            Previous page
          </button>
        )}
        {isAtLimit && (
          <button type="button" onClick={() => setSearchLimit(searchLimit * 10)}>
            Continue search
          </button>
        )}
        {!isAtLimit && next !== null && (
          <button type="button" onClick={() => setStarts([...starts, next])}>
            Next page
          </button>
        )}
      </div>
    </div>
  )
}
