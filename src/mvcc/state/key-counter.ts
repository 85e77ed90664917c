import { successor } from '../../base/bytes.ts'
import { blob, firstRow, rowCost, rowLimitAfter } from '../../base/sql.ts'
import type { Span } from '../model/keys.ts'
import { type Budget, NewestScan, rowLimit, type ScanSource, SEEN } from '../tables/scan.ts'
import type { ReadPoint } from '../tables/versions.ts'

const PAGE = `SELECT count(*), total(seen AND version > 0), total(NOT seen), max(key) FROM (
    SELECT key, version, ${SEEN} AS seen FROM key WHERE key >= +?`
const COUNT_BOUNDED = `${PAGE} AND key < +? ORDER BY key LIMIT +?)`
const COUNT_UNBOUNDED = `${PAGE} ORDER BY key LIMIT +?)`

/** Counting a row inside SQLite costs about a quarter as much as returning it. */
const COUNTED_PER_ROW = 4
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
  #pageRows = MIN_PAGE_ROWS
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
    const maxRows = rowLimit(Math.max(64, budget.rows * COUNTED_PER_ROW), this.#pageRows)
    const limit = rowLimitAfter(from, maxRows)
    this.#store.flush()
    const { sql } = this.#store
    const rows =
      end === null
        ? sql.query(COUNT_UNBOUNDED, at.main, at.main, at.sub, from, limit)
        : sql.query(COUNT_BOUNDED, at.main, at.main, at.sub, from, end, limit)
    const [keys, live, changed, last] = firstRow(rows) ?? []
    const count = Number(keys ?? 0)
    budget.rows--
    if (count === 0) {
      this.#from = null
      return
    }
    const next = successor(blob(last))
    budget.rows -= Math.ceil((count * rowCost(next)) / COUNTED_PER_ROW)
    this.#from = count < limit || single ? null : next
    if (Number(changed) === 0) {
      this.total += Number(live)
      this.#pageRows = Math.min(MAX_PAGE_ROWS, this.#pageRows * 2)
      return
    }
    this.#changed = new NewestScan(this.#store, { start: from, end: next, single: false })
    this.#pageRows = MIN_PAGE_ROWS
  }

  /** A version reference includes the tombstone flag, so the version itself need not be read. */
  #runChanged(scan: NewestScan, budget: Budget): void {
    const keys = scan.next(rowLimit(budget.rows, MIN_PAGE_ROWS))
    for (const { key } of keys) budget.rows -= rowCost(key)
    for (const ref of this.#store.versions.refsAt(keys, this.#at, budget))
      if (ref?.deleted === false) this.total++
    if (scan.ended) this.#changed = null
  }
}
