/** Reads and follows the history of the keys that the user may read. */
import type { HistoryPage, HistoryRevision } from '@quorate/client'
import { readableSpans, toClientRange } from '../keys/read.ts'
import { hasReason } from '../reason.ts'
import type { Session, Span } from '../session.ts'

interface PageOptions {
  readonly limit: number
  readonly maxRevision: bigint | undefined
  readonly signal: AbortSignal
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
export async function waitForChange(
  session: Session,
  range: Span,
  revision: bigint,
  signal: AbortSignal,
): Promise<void> {
  const done = new AbortController()
  const options = { startRevision: revision + 1n, signal: AbortSignal.any([signal, done.signal]) }
  const waits = readableSpans(session, range).map(async (span) => {
    for await (const _ of session.client.watch(toClientRange(span), options)) return
  })
  try {
    await Promise.race(waits)
  } catch (error) {
    if (!hasReason(error, 'compacted')) throw error
  } finally {
    done.abort()
  }
}
