import { blob } from '../../base/sql.ts'
import { preceding, type Revision, revision } from '../../types.ts'
import type { Span } from '../model/keys.ts'
import { BEFORE_ALL, LAST_PART, nextRow, type RowKey } from './history-table.ts'
import { decodeRecords, type StoredVersion } from './record.ts'
import type { ScanSource } from './scan.ts'

/**
 * Iterates over the history row by row, in revision order. Each version is returned once, even if
 * compaction merges rows during the iteration. Versions that compaction has already removed are not
 * returned.
 */
export class HistoryWalk {
  readonly #store: ScanSource
  readonly #to: Revision
  readonly #span: Span | undefined
  #row: RowKey
  #main: Revision
  #sub = -1

  /** `from` and `to` are inclusive. If `span` is set, versions of other keys may be missing. */
  constructor(store: ScanSource, from: Revision, to: Revision, span?: Span) {
    this.#span = span
    this.#store = store
    this.#to = to
    this.#row = from <= 0 ? BEFORE_ALL : { rev: preceding(from), part: LAST_PART }
    this.#main = from <= 0 ? revision(0) : from
  }

  /** Returns the next row's versions, or null at the end. The list may be empty. */
  next(): StoredVersion[] | null {
    if (this.#span) this.#store.flushSpan(this.#span)
    else this.#store.flush()
    const row = nextRow(this.#store.sql, this.#row)
    if (row === null) return null
    this.#row = row.key
    if (row.versions === null) return []
    const records = decodeRecords(blob(row.versions))
    const first = records[0]
    if (first !== undefined && first.rev > this.#to) return null
    const fresh = records.filter(
      (r) =>
        r.rev <= this.#to && (r.rev > this.#main || (r.rev === this.#main && r.sub > this.#sub)),
    )
    const last = fresh.at(-1)
    if (last !== undefined) {
      this.#main = last.rev
      this.#sub = last.sub
    }
    return fresh
  }
}
