import { ENTRIES_PER_ROW } from '../model/limits.ts'
import { decodeEntries, encodeEntries, keysAfter, revisionBefore } from '../tables/entries.ts'
import { takeEntryRows } from '../tables/history-table.ts'
import type { StoreState } from './store-state.ts'

/**
 * Writes the entries behind the newest versions into few rows again. Where much is logged and no
 * key is written (logins, leases, transactions whose compares fail), that revision would else run
 * out of room for rows.
 */
export function packEntries(store: StoreState): void {
  const { sql, history, window, exports } = store
  // They go on behind the row that they have read last, and would miss what now comes before it.
  for (const hold of exports) hold.close()
  const rows = takeEntryRows(sql, store.revision, store.appliedIndex - window.size)
  history.forget()
  const last = rows.at(-1)
  if (last === undefined) return
  const entries = rows.flatMap((row) => decodeEntries(row.entries))
  do {
    const some = entries.splice(0, ENTRIES_PER_ROW)
    const [first] = some
    const isLast = entries.length === 0
    const keys = isLast ? keysAfter(last.entries) : null
    history.add(store.revision, {
      sub: 0,
      idx: isLast ? last.idx : (some.at(-1)?.index ?? last.idx),
      entries: first === undefined ? null : encodeEntries(revisionBefore(first), some, keys),
      versions: null,
    })
  } while (entries.length > 0)
}
