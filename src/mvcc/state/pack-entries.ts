import type { Sql } from '../../ports.ts'
import type { Revision } from '../../types.ts'
import { ENTRIES_PER_ROW } from '../model/limits.ts'
import { decodeEntries, encodeEntries, revisionBefore, totalsAfter } from '../tables/entries.ts'
import type { HistoryEnd } from '../tables/history-end.ts'
import { takeEntryRows } from '../tables/history-table.ts'

/**
 * Repacks the trailing history rows, which contain entries but no versions, into fewer rows.
 * Without this, a long run of entries that change no keys (logins, leases, failed compares) would
 * use up the revision's row IDs. Entries up to index `expired` are dropped.
 */
export function packEntries(
  sql: Sql,
  history: HistoryEnd,
  revision: Revision,
  expired: number,
): void {
  const rows = takeEntryRows(sql, revision, expired)
  history.invalidate()
  const last = rows.at(-1)
  if (last === undefined) return
  const entries = rows.flatMap((row) => decodeEntries(row.entries))
  do {
    const group = entries.splice(0, ENTRIES_PER_ROW)
    const [first] = group
    const isLast = entries.length === 0
    const totals = isLast ? totalsAfter(last.entries) : {}
    history.add(revision, {
      sub: 0,
      idx: isLast ? last.idx : (group.at(-1)?.index ?? last.idx),
      entries: first === undefined ? null : encodeEntries(revisionBefore(first), group, totals),
      versions: null,
    })
  } while (entries.length > 0)
}
