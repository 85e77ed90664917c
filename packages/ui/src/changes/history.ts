/** Reads and follows the history of the keys that the user may read. */
import type { Change, HistoryPage, HistoryRevision } from '@quorate/client'
import { useState } from 'preact/hooks'
import type { Span } from '../keys/raw.ts'
import { readableSpans, toClientRange } from '../keys/read.ts'
import { useRetrying } from '../parts/retry.ts'
import { hasReason } from '../reason.ts'
import type { Session } from '../session.ts'

/** The minimum time between two updates, in milliseconds. */
const REFRESH_MS = 1000
/** Loading more pages than this drops the newest one. A page holds about 1 MiB at most. */
const MAX_PAGES = 10
/** The reads that one filtered page may take, and the revisions in each read after the first. */
const MAX_SCANS = 10
const SCAN_REVISIONS = 200

export interface Filter {
  /** A part of the user's name, or ''. */
  readonly author: string
  /** Includes revisions that changed only keys with a lease, such as locks. */
  readonly showsLeased: boolean
}

function matches({ user, changes }: HistoryRevision, filter: Filter): boolean {
  const isShown = ({ entry, previous }: Change) => entry?.lease === 0n || previous?.lease === 0n
  return (
    (user ?? '').toLowerCase().includes(filter.author.toLowerCase()) &&
    (filter.showsLeased || changes.some(isShown))
  )
}

/**
 * Follows the newest page of a range's history. Loading an older page pauses the updates, so that
 * the list does not move while the user reads it. The range and the filter must not change.
 */
export function useHistory(session: Session, range: Span, limit: number, filter: Filter) {
  const [pages, setPages] = useState<readonly HistoryPage[]>([])
  const [isPaused, setPaused] = useState(false)
  const [hasNewer, setHasNewer] = useState(false)
  /** The `maxRevision` of the older page that is being loaded. */
  const [older, setOlder] = useState<bigint | null>(null)
  const load = (signal: AbortSignal, onLoaded: () => void) => {
    const follow = async () => {
      for (let latest: HistoryPage | undefined; ; ) {
        latest = await readMatches(session, range, { limit, signal }, filter, latest)
        signal.throwIfAborted()
        setPages([latest])
        onLoaded()
        do await new Promise((resolve) => setTimeout(resolve, REFRESH_MS))
        while (document.hidden && !signal.aborted)
        await waitForChange(session, range, latest.revision, signal)
      }
    }
    const append = async (maxRevision: bigint) => {
      const page = await readMatches(session, range, { limit, maxRevision, signal }, filter)
      signal.throwIfAborted()
      // Every page keeps the revision up to which the list is complete.
      const revision = pages[0]?.revision ?? page.revision
      setPages([...pages, { ...page, revision }].slice(-MAX_PAGES))
      if (pages.length >= MAX_PAGES) setHasNewer(true)
      setOlder(null)
    }
    const awaitNewer = async () => {
      onLoaded()
      await waitForChange(session, range, pages[0]?.revision ?? 0n, signal)
      if (!signal.aborted) setHasNewer(true)
    }
    return !isPaused ? follow() : older === null ? awaitNewer() : append(older)
  }
  const failure = useRetrying(load, [session, limit, isPaused, older])
  const setLive = (isLive: boolean) => {
    setPaused(!isLive)
    setHasNewer(false)
    setOlder(null)
  }
  const loadOlder = () => {
    setPaused(true)
    setOlder(pages.at(-1)?.next ?? null)
  }
  return { pages, failure, isPaused, hasNewer, isLoadingOlder: older !== null, setLive, loadOlder }
}

interface PageOptions {
  readonly limit: number
  readonly keysOnly?: boolean
  readonly maxRevision?: bigint
  readonly signal?: AbortSignal
}

/**
 * Reads one page of the revisions that match. The cluster cannot filter, so a page may end early.
 * It reuses the `known` previous result, so that an update reads only the new revisions.
 */
async function readMatches(
  session: Session,
  range: Span,
  options: PageOptions,
  filter: Filter,
  known?: HistoryPage,
): Promise<HistoryPage> {
  const first = await readHistory(session, range, options)
  const found: HistoryRevision[] = []
  let { revisions, next } = first
  for (let scans = 1; ; scans++) {
    found.push(...revisions.filter((entry) => matches(entry, filter)))
    if (next === null || found.length >= options.limit) break
    const maxRevision = next
    const isKnown = known && (known.next ?? 0n) < next && next <= known.revision
    if (isKnown && known.compactRevision === first.compactRevision) {
      found.push(...known.revisions.filter(({ revision }) => revision <= maxRevision))
      next = known.next
      break
    }
    if (scans === MAX_SCANS) break
    const scan = { ...options, maxRevision, limit: SCAN_REVISIONS }
    ;({ revisions, next } = await readHistory(session, range, scan))
  }
  const { limit } = options
  return { ...first, revisions: found.slice(0, limit), next: found[limit]?.revision ?? next }
}

/** Reads one page, merged from all readable parts of the range. */
export async function readHistory(
  session: Session,
  range: Span,
  options: PageOptions,
): Promise<HistoryPage> {
  let merged: HistoryPage | undefined
  for (const span of readableSpans(session, range)) {
    const maxRevision = options.maxRevision ?? merged?.revision
    const page = await session.client.history(toClientRange(span), { ...options, maxRevision })
    merged = merged === undefined ? page : merge(merged, page, options.limit)
  }
  return merged ?? { revisions: [], next: null, compactRevision: 0n, revision: 0n }
}

/** Merges the pages of two ranges, keeping only the revisions that both pages cover. */
function merge(a: HistoryPage, b: HistoryPage, limit: number): HistoryPage {
  const next = (a.next ?? 0n) > (b.next ?? 0n) ? a.next : b.next
  const byRevision = new Map<bigint, HistoryRevision>()
  for (const entry of [...a.revisions, ...b.revisions]) {
    if (entry.revision <= (next ?? 0n)) continue
    const other = byRevision.get(entry.revision)
    const changes = [...(other?.changes ?? []), ...entry.changes]
    const truncated = entry.truncated || other?.truncated === true
    byRevision.set(entry.revision, { ...entry, changes, truncated })
  }
  const all = [...byRevision.values()].sort((x, y) => Number(y.revision - x.revision))
  return { ...a, revisions: all.slice(0, limit), next: all[limit]?.revision ?? next }
}

/** Waits for a change after `revision`. It then stops watching, so a busy range cannot flood it. */
async function waitForChange(
  session: Session,
  range: Span,
  revision: bigint,
  signal: AbortSignal,
): Promise<void> {
  const done = new AbortController()
  const options = { startRevision: revision + 1n, signal: AbortSignal.any([signal, done.signal]) }
  const waits = readableSpans(session, range).map(async (span) => {
    for await (const _ of await session.client.watch(toClientRange(span), options)) return
  })
  try {
    await Promise.race(waits)
  } catch (error) {
    if (!hasReason(error, 'compacted')) throw error
  } finally {
    done.abort()
  }
}
