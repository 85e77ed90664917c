/** A folder as a live table, with search and paging. */

import { useEffect, useRef, useState } from 'preact/hooks'
import { FolderOpen, Lock, Search, SearchX } from '../../vendor/lucide/icons.ts'
import { usePrefixes } from '../config/prefixes.tsx'
import { describeError } from '../parts/describe-error.ts'
import { Failure } from '../parts/dialog.tsx'
import { Icon } from '../parts/icon.tsx'
import { useActiveEffect } from '../parts/idle.ts'
import { Card, EmptyState } from '../parts/layout.tsx'
import { type LoadFailure, useRetry } from '../parts/retry.ts'
import { hasReason } from '../reason.ts'
import { navigate } from '../router.ts'
import type { Session } from '../session.ts'
import { FolderHeader } from './folder-header.tsx'
import { Heading } from './heading.tsx'
import { KeyTable, type KeyTableProps } from './key-table.tsx'
import { Listing, type ListingOptions } from './listing.ts'
import { folderHref } from './location.ts'
import { folderOf, formatKeyCount, prefixEnd, type Raw, shortName } from './raw.ts'
import { readableSpans } from './read.ts'

const SEARCH_DELAY_MS = 200

/** Returns the latest listing that has loaded, so that the table stays while the next one loads. */
function useListing(session: Session, options: ListingOptions) {
  const [{ listing }, show] = useState<{ listing?: Listing }>({})
  const [failed, setFailed] = useState<LoadFailure | null>(null)
  const retries = useRetry(failed)
  const fail = (thrown: unknown) => {
    const isBehind = hasReason(thrown, 'compacted')
    setFailed({ message: isBehind ? 'Catching up after a compaction…' : describeError(thrown) })
  }
  useActiveEffect(() => {
    let frame = 0
    let isFirst = true
    // Render at most once per frame, however many changes arrive.
    const created = new Listing(session, options, () => {
      if (isFirst) setFailed(null)
      isFirst = false
      frame ||= requestAnimationFrame(() => {
        frame = 0
        show({ listing: created })
      })
    })
    created.run(listing).catch(fail)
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
}

export function FolderPage(props: FolderPageProps) {
  const { session, prefix } = props
  const { prefixes: forms } = usePrefixes(session, folderOf(prefix))
  if (readableSpans(session, { from: prefix, to: prefixEnd(prefix) }).length === 0)
    return (
      <>
        <Heading raw={prefix} />
        <Card>
          <EmptyState icon={Lock} title="No access">
            <p>You do not have permission to read any keys{prefix && ' in this folder'}.</p>
          </EmptyState>
        </Card>
      </>
    )
  return (
    <>
      <FolderHeader session={session} raw={prefix} forms={forms} />
      <Pages {...props} forms={forms} />
      <p class="hint">
        To copy keys to or from a file, run <span class="mono">quorate export</span> or{' '}
        <span class="mono">quorate import</span>.
      </p>
    </>
  )
}

function SearchBox({ prefix, query }: Omit<FolderPageProps, 'session'>) {
  const [text, setText] = useState(query)
  const submitted = useRef(query)
  useEffect(() => {
    if (text === submitted.current) return undefined
    const timer = setTimeout(() => {
      // The user may have just followed a link.
      if (location.hash.split('?')[0] !== hash.split('?')[0]) return
      submitted.current = text
      navigate({ page: 'keys', prefix, query: text }, { replace: true })
    }, SEARCH_DELAY_MS)
    const { hash } = location
    return () => clearTimeout(timer)
  }, [text])
  useEffect(() => {
    if (query !== submitted.current) setText(query)
    submitted.current = query
  }, [query])
  return (
    <div class="key-search">
      <Icon of={Search} />
      <input
        type="search"
        aria-label="Search keys"
        placeholder={`Search key names${prefix && ` in ${shortName(prefix)}`}`}
        spellcheck={false}
        value={text}
        onInput={(event) => setText(event.currentTarget.value)}
      />
    </div>
  )
}

function Pages({ session, prefix, query, forms }: FolderPageProps & Pick<KeyTableProps, 'forms'>) {
  const [paging, setPaging] = useState({ query, starts: [] as readonly Raw[] })
  /** The first key of each page after the first, up to the current page. */
  const starts = paging.query === query ? paging.starts : []
  const turnTo = (next: readonly Raw[]) => setPaging({ query, starts: next })
  useEffect(() => turnTo([]), [query])
  const from = starts.at(-1) ?? prefix
  const { listing, failed, fail } = useListing(session, { prefix, from, query })
  const isBusy =
    listing?.options.query !== query || listing.options.from !== from || listing.isSearching
  const next = listing === undefined || listing.isAtLimit ? null : listing.next
  const action = (title: string, onClick: () => void) => (
    <button type="button" class="small" disabled={isBusy} onClick={onClick}>
      {title}
    </button>
  )
  return (
    <>
      {failed !== null && <Failure>{failed.message}</Failure>}
      {listing !== undefined && (listing.isStale || failed !== null) && (
        <p class="note stale">
          These keys may be out of date. The table updates when a quorum responds.
        </p>
      )}
      <Card isFlush>
        <div class="key-toolbar bar">
          <SearchBox prefix={prefix} query={query} />
          <p class="hint" role="status">
            {listing && (isBusy && query !== '' ? 'Searching…' : describe(listing))}
          </p>
          {listing?.isAtLimit && action('Continue search', () => listing.searchMore().catch(fail))}
          {listing?.arePreviewsPaused &&
            action('Load more values', () => listing.readValues().catch(fail))}
        </div>
        {listing === undefined && failed === null && <p class="loading">Loading…</p>}
        {listing?.rows.length === 0 && <NoRows listing={listing} />}
        {listing?.rows[0] && <KeyTable session={session} listing={listing} forms={forms} />}
        {(starts.length > 0 || next !== null) && (
          <div class="key-paging bar">
            <span class="hint space">Page {starts.length + 1}</span>
            {starts.length > 0 && action('Previous page', () => turnTo(starts.slice(0, -1)))}
            {next !== null && action('Next page', () => turnTo([...starts, next]))}
          </div>
        )}
      </Card>
    </>
  )
}

function describe({ options, total, rows, next, examined, isAtLimit }: Listing): string {
  if (options.query === '') return `${formatKeyCount(total)} in this folder`
  const more = next !== null && !isAtLimit ? '+' : ''
  const matches = `${rows.length}${more} ${rows.length === 1 ? 'match' : 'matches'}, ignoring case`
  if (!isAtLimit) return matches
  return `${matches}. Searched ${examined.toLocaleString('en')} of ${formatKeyCount(total)}`
}

function NoRows({ listing: { options, total, isAtLimit } }: { readonly listing: Listing }) {
  const { prefix, query } = options
  if (query !== '')
    return (
      <EmptyState icon={SearchX} title={isAtLimit ? 'No matches so far' : 'No matches'}>
        <p>A search covers the key names in this folder and its subfolders, but not the values.</p>
        {prefix !== '' && <a href={folderHref('', query)}>Search all folders</a>}
      </EmptyState>
    )
  if (total > 0) return <EmptyState icon={FolderOpen} title="No keys on this page" />
  return (
    <EmptyState icon={FolderOpen} title={prefix === '' ? 'No keys yet' : 'This folder is empty'}>
      <p>Keys appear here as soon as they are created or imported.</p>
    </EmptyState>
  )
}
