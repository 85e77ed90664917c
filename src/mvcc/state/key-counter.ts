import { successor } from '../../base/bytes.ts'
import { blob, firstRow, rowCost, rowLimitAfter } from '../../base/sql.ts'
import type { Span } from '../model/keys.ts'
import { perSource } from '../tables/live-index.ts'
import { type Budget, NewestScan, rowLimit, type ScanSource } from '../tables/scan.ts'
import type { ReadPoint } from '../tables/versions.ts'

/** Whether a key's newest version is visible at the read point. */
const SEEN = '(rev < ? OR (rev = ? AND sub < ?))'
/**
 * Like SEEN, but for the creation of a key, so that the index alone can answer. It has no sub
 * revision, so a revision counts only if the read point is at its end.
 */
const CREATED = `(create_rev < +? OR (create_rev = +? AND +? = ${Number.MAX_SAFE_INTEGER}))`
const COUNT = perSource((from, isIndex) => {
  const page = `SELECT count(*), total(seen AND live), total(NOT seen), max(key) FROM (
    SELECT key, ${isIndex ? 1 : 'version > 0'} AS live, ${isIndex ? CREATED : SEEN} AS seen
    ${from} key >= +?`
  return {
    bounded: `${page} AND key < +? ORDER BY key LIMIT +?)`,
    unbounded: `${page} ORDER BY key LIMIT +?)`,
  }
})

/** Counting a row inside SQLite costs about a quarter as much as returning it. */
const COUNTED_PER_ROW = 4
/** The first page is small, because its tombstones may let the next page use the index. */
const FIRST_PAGE_ROWS = 64
const MIN_PAGE_ROWS = 512
const MAX_PAGE_ROWS = 16_384

/**
 * Counts the live keys in a span at a read point. If no key in a page has changed since the read
 * point, SQLite counts the page directly. Otherwise, each key in the page is resolved individually.
 */
export class KeyCounter {
  total = 0
  #from: Uint8Array | null
  /** The remainder of a page that contains changed keys. */
  #changed: NewestScan | null = null
  #pageRows = FIRST_PAGE_ROWS
  readonly #store: ScanSource
  readonly #span: Span
  readonly #at: ReadPoint

  constructor(store: ScanSource, span: Span, at: ReadPoint) {
    this.#store = store
    this.#span = span
    this.#at = at
    this.#from = span.start
  }

  /** Runs one slice. Returns true when `total` is final. */
  run(budget: Budget): boolean {
    while ((this.#from !== null || this.#changed !== null) && budget.rows > 0) {
      if (this.#changed !== null) this.#runChanged(this.#changed, budget)
      else if (this.#from !== null) this.#runPage(this.#from, budget)
    }
    return this.#from === null && this.#changed === null
  }

  #runPage(from: Uint8Array, budget: Budget): void {
    const at = this.#at
    const { end, single } = this.#span
    const { sql, live } = this.#store
    const source = live.sourceAt(at, budget)
    if (source !== 'all') this.#pageRows = Math.max(this.#pageRows, MIN_PAGE_ROWS)
    const maxRows = rowLimit(Math.max(64, budget.rows * COUNTED_PER_ROW), this.#pageRows)
    const limit = rowLimitAfter(from, maxRows)
    this.#store.flushSpan(this.#span)
    const rows =
      end === null
        ? sql.query(COUNT[source].unbounded, at.main, at.main, at.sub, from, limit)
        : sql.query(COUNT[source].bounded, at.main, at.main, at.sub, from, end, limit)
    const [keys, present, changed, last] = firstRow(rows) ?? []
    const count = Number(keys ?? 0)
    const next = count === 0 ? from : successor(blob(last))
    budget.rows -= 1 + Math.ceil((count * rowCost(next)) / COUNTED_PER_ROW)
    this.#from = count < limit || single ? null : next
    const page = { start: from, end: this.#from ?? end, single: false }
    const lacksDeleted = source !== 'all' && live.deletedAfter(at, page, budget).length > 0
    if (Number(changed) === 0 && !lacksDeleted) {
      this.total += Number(present)
      live.onTombstonesRead(count - Number(present))
      this.#pageRows = Math.min(MAX_PAGE_ROWS, this.#pageRows * 2)
      return
    }
    this.#changed = new NewestScan(this.#store, page, at)
    this.#pageRows = MIN_PAGE_ROWS
  }

  /** A version reference includes the tombstone flag, so the version itself need not be read. */
  #runChanged(scan: NewestScan, budget: Budget): void {
    const keys = scan.next(rowLimit(budget.rows, MIN_PAGE_ROWS), budget)
    for (const { key } of keys) budget.rows -= rowCost(key)
    for (const ref of this.#store.versions.refsAt(keys, this.#at, budget))
      if (ref?.deleted === false) this.total++
    if (scan.ended) this.#changed = null
  }
}
