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
  /** Bytes of its versions; infinite where it is closed. */
  readonly bytes: number
}

/**
 * Guards the end of `history`, where rows are added. A revision has room for 65,536 of them. So a
 * write of many steps goes on in the row that the step before has begun, and one that is very long
 * gets large rows.
 */
export class HistoryEnd {
  readonly #sql: Sql
  #last: LastRow | null = null

  constructor(sql: Sql) {
    this.#sql = sql
  }

  /** How many rows the revision has that was written last; 0: this life has written none. */
  get rows(): number {
    return this.#last === null ? 0 : this.#last.part + 1
  }

  /** How many bytes of an entry's versions are to be gathered for the next `add`. */
  room(rev: Revision, idx: LogIndex): number {
    return this.#most(rev) - (this.#open(rev, idx)?.bytes ?? 0)
  }

  /** Adds a row behind all rows of its revision, or its versions to the last of them. */
  add(rev: Revision, row: RowContent): void {
    const { idx, sub, entries, versions } = row
    const open = entries === null ? this.#open(rev, idx) : null
    if (open !== null && versions !== null) {
      extendRow(this.#sql, open, sub, versions)
      this.#last = { ...open, bytes: open.bytes + versions.length }
      return
    }
    const part = this.#nextPart(rev)
    if (part > LAST_PART) failInvariant(`revision ${rev} has no room for another row of history`)
    insertRow(this.#sql, { rev, part }, row)
    const isOpen = entries === null && versions !== null
    this.#last = { rev, part, idx, bytes: isOpen ? versions.length : Number.POSITIVE_INFINITY }
  }

  /** Other code has changed the rows. */
  forget(): void {
    this.#last = null
  }

  #most(rev: Revision): number {
    const isLong = this.#last?.rev === rev && this.#last.part >= LONG_REVISION_ROWS
    return isLong ? LONG_REVISION_ROW_BYTES : HISTORY_ROW_BYTES
  }

  /** The last row, if more versions of this entry may come into it. */
  #open(rev: Revision, idx: LogIndex): LastRow | null {
    const last = this.#last
    return last?.rev === rev && last.idx === idx && last.bytes < this.#most(rev) ? last : null
  }

  #nextPart(rev: Revision): number {
    const known = this.#last !== null && this.#last.rev <= rev
    const last = known ? this.#last : newestRow(this.#sql, rev)?.key
    return last?.rev === rev ? last.part + 1 : 0
  }
}
