import type { Sql } from '../../ports.ts'
import type { Revision } from '../../types.ts'
import { ENTRIES_PER_ROW } from '../model/limits.ts'
import { decodeEntries, encodeEntries, keysAfter, revisionBefore } from '../tables/entries.ts'
import type { HistoryEnd } from '../tables/history-end.ts'
import { takeEntryRows } from '../tables/history-table.ts'

/**
 * Writes the entries behind the newest versions into few rows again. Where much is logged and no
 * key is written (logins, leases, transactions whose compares fail), that revision would else run
 * out of room for rows. Entries up to index `expired` are dropped.
 */
export function packEntries(
  sql: Sql,
  history: HistoryEnd,
  revision: Revision,
  expired: number,
): void {
  const rows = takeEntryRows(sql, revision, expired)
  history.forget()
  const last = rows.at(-1)
  if (last === undefined) return
  const entries = rows.flatMap((row) => decodeEntries(row.entries))
  do {
    const some = entries.splice(0, ENTRIES_PER_ROW)
    const [first] = some
    const isLast = entries.length === 0
    const keys = isLast ? keysAfter(last.entries) : null
    history.add(revision, {
      sub: 0,
      idx: isLast ? last.idx : (some.at(-1)?.index ?? last.idx),
      entries: first === undefined ? null : encodeEntries(revisionBefore(first), some, keys),
      versions: null,
    })
  } while (entries.length > 0)
}
