import { failInvariant } from '../../base/invariant.ts'
import type { Sql } from '../../ports.ts'
import type { LogIndex, Revision } from '../../types.ts'
import { HISTORY_ROW_BYTES, LONG_REVISION_ROW_BYTES, LONG_REVISION_ROWS } from '../model/limits.ts'
import {
  extendRow,
  insertRow,
  LAST_PART,
  newestRow,
  type RowContent,
  type RowKey,
} from './history-table.ts'

interface LastRow extends RowKey {
  readonly idx: LogIndex
  /** The total size of the row's versions, or infinity if the row is closed. */
  readonly bytes: number
}

/**
 * Appends rows to `history`. A revision can have at most 65,536 rows. To stay under this limit,
 * each slice of a long write appends to the previous slice's row, and very long writes switch to
 * larger rows.
 */
export class HistoryEnd {
  /** The number of rows added since the restart. */
  added = 0
  readonly #sql: Sql
  #last: LastRow | null = null

  constructor(sql: Sql) {
    this.#sql = sql
  }

  /**
   * How many rows the most recently written revision has, or 0 if nothing has been written since
   * the restart.
   */
  get rows(): number {
    return this.#last === null ? 0 : this.#last.part + 1
  }

  /** Reports whether the row that was added last ends at this log index. */
  endsAt(idx: LogIndex): boolean {
    return this.#last?.idx === idx
  }

  /** Returns how many bytes of an entry's versions to buffer before the next `add`. */
  remainingBytes(rev: Revision, idx: LogIndex): number {
    return this.#maxRowBytes(rev) - (this.#open(rev, idx)?.bytes ?? 0)
  }

  /**
   * Adds a new row for the revision. If the last row is still open, the versions are appended to
   * that row instead.
   */
  add(rev: Revision, row: RowContent): void {
    const { idx, sub, entries, versions } = row
    const open = entries === null ? this.#open(rev, idx) : null
    if (open !== null && versions !== null) {
      extendRow(this.#sql, open, sub, versions)
      this.#last = { ...open, bytes: open.bytes + versions.length }
      return
    }
    const part = this.#nextPart(rev)
    if (part > LAST_PART)
      failInvariant(`revision ${rev} has reached the maximum number of history rows`)
    insertRow(this.#sql, { rev, part }, row)
    this.added++
    const isOpen = entries === null && versions !== null
    const bytes = isOpen ? versions.length : Number.POSITIVE_INFINITY
    this.#last = { rev, part, idx, bytes }
  }

  /** Drops the cached last row after other code has changed the table. */
  invalidate(): void {
    this.#last = null
  }

  #maxRowBytes(rev: Revision): number {
    const isLong = this.#last?.rev === rev && this.#last.part >= LONG_REVISION_ROWS
    return isLong ? LONG_REVISION_ROW_BYTES : HISTORY_ROW_BYTES
  }

  /** Returns the last row if it can accept more versions of this entry. */
  #open(rev: Revision, idx: LogIndex): LastRow | null {
    const last = this.#last
    return last?.rev === rev && last.idx === idx && last.bytes < this.#maxRowBytes(rev)
      ? last
      : null
  }

  #nextPart(rev: Revision): number {
    const isCached = this.#last !== null && this.#last.rev <= rev
    const last = isCached ? this.#last : newestRow(this.#sql, rev)?.key
    return last?.rev === rev ? last.part + 1 : 0
  }
}
