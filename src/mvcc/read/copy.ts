/** Checks whether a reader's copy of a range is still current. */
import { following, revision } from '../../types.ts'
import { inSpan, type Span } from '../model/keys.ts'
import { HISTORY_ROW_BYTES, QUERY_ROWS, VERSIONS_PER_ROW } from '../model/limits.ts'
import type { RangeCopy } from '../model/types.ts'
import type { StoreState } from '../state/store-state.ts'
import type { Work } from '../state/work.ts'
import { HistoryWalk } from '../tables/history-walk.ts'
import { recordToVersion } from '../tables/record.ts'
import { type Budget, Scan } from '../tables/scan.ts'
import type { ReadPoint } from '../tables/versions.ts'

/**
 * Reports whether a span has the same contents as a copy that was read earlier. If no live key has
 * been written since, every key is also in the copy, so an equal count rules out deletions.
 */
export function* matchesCopy(
  store: StoreState,
  span: Span,
  at: ReadPoint,
  copy: RangeCopy,
  budget: Budget,
): Work<boolean> {
  if (at.main <= copy.revision) return at.main === copy.revision
  const matches = yield* matchesByHistory(store, span, at, copy, budget)
  if (matches !== null) return matches
  const scan = new Scan(store, span, at, 'meta')
  let count = 0
  let isModified = false
  for (;;) {
    const ended = scan.run(budget, Number.MAX_SAFE_INTEGER, ({ rev }) => {
      count++
      isModified = rev > copy.revision
      return !isModified
    })
    if (isModified) return false
    if (ended) return count === copy.count
    yield* store.pause(budget)
  }
}

/** Reads the writes since the copy. Returns null if they cost more than a scan or do not decide. */
function* matchesByHistory(
  store: StoreState,
  span: Span,
  at: ReadPoint,
  copy: RangeCopy,
  budget: Budget,
): Work<boolean | null> {
  // The reader supplies the count, so it may be exaggerated.
  let rowsLeft = QUERY_ROWS + Math.min(copy.count, store.keys ?? copy.count)
  if ((at.main - copy.revision) / VERSIONS_PER_ROW > rowsLeft) return null
  const walk = new HistoryWalk(store, following(revision(copy.revision)), at.main, span)
  for (let records = walk.next(); records !== null; records = walk.next()) {
    const written = records.map(recordToVersion).find(({ key }) => inSpan(key, span))
    // A key that is absent now may have been absent from the copy too.
    if (written) return store.versions.at(written.key, at, false, budget)?.version ? false : null
    const bytes = records.reduce((sum, { message }) => sum + message.length, 0)
    const rows = 1 + records.length / VERSIONS_PER_ROW
    budget.rows -= rows
    budget.bytes -= bytes
    rowsLeft -= rows + bytes / HISTORY_ROW_BYTES
    if (rowsLeft < 0) return null
    yield* store.pause(budget)
  }
  // A compaction, even during the walk, keeps each live key's last put but may remove deletes.
  if (copy.revision >= store.compact.compacted) return true
  return (yield* store.count(span, at, budget)) === copy.count
}
