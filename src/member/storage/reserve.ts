/**
 * Reserved space for recovering from a full database. Deletes and compaction append to the log, and
 * committed entries have to be applied, so a member needs free space in order to free space. It
 * holds that space as rows of zeros, and deletes them after the platform has rejected a write.
 */

import { firstRow, hasTable } from '../../base/sql.ts'
import { MAX_RESERVE_BYTES, RESERVE_BASE_BYTES, RESERVE_ROW_BYTES } from '../../limits.ts'
import type { Sql } from '../../ports.ts'

/** Above RESERVE_BASE_BYTES, the reserve grows by one byte for this many bytes of data. */
const DATA_PER_BYTE = 64
/** The maximum number of rows that one turn adds. */
const ROWS_PER_TURN = 8

/** The only writer of the `reserve` table. Its rows are numbered from 1. */
export class Reserve {
  readonly #sql: Sql
  /** Null if there is no table, and undefined until it has been looked up. */
  #count: number | null | undefined

  constructor(sql: Sql) {
    this.#sql = sql
  }

  get #rows(): number | null {
    if (this.#count === undefined)
      this.#count = hasTable(this.#sql, 'reserve')
        ? Number(firstRow(this.#sql.query('SELECT max(n) FROM reserve'))?.[0] ?? 0)
        : null
    return this.#count
  }

  /** Whether the database has ever been large enough to have a reserve. */
  get exists(): boolean {
    return this.#rows !== null
  }

  /** The size of the database without the reserve, in bytes. */
  get dataBytes(): number {
    return this.#sql.size - (this.#rows ?? 0) * RESERVE_ROW_BYTES
  }

  /**
   * Moves the reserve toward the size that the data needs, in the caller's transaction. Returns
   * true if it has to grow further. A small database gets no reserve.
   */
  resize(): boolean {
    const data = this.dataBytes
    const bytes = Math.min(data, RESERVE_BASE_BYTES + data / DATA_PER_BYTE, MAX_RESERVE_BYTES)
    const target = Math.floor(bytes / RESERVE_ROW_BYTES)
    const rows = this.#rows ?? 0
    // Shrink late, because a size that goes up and down would rewrite the same rows.
    if (rows > 2 * (target + 1)) this.#truncate(target)
    if (rows >= target) return false
    if (!this.exists) this.#sql.run('CREATE TABLE reserve(n INTEGER PRIMARY KEY, zeros BLOB)')
    const grown = Math.min(target, rows + ROWS_PER_TURN)
    for (let n = rows + 1; n <= grown; n++)
      this.#sql.run('INSERT INTO reserve VALUES(?, zeroblob(?))', n, RESERVE_ROW_BYTES)
    this.#count = grown
    return grown < target
  }

  /** Frees the whole reserve, in the caller's transaction. Returns its size in bytes. */
  release(): number {
    const rows = this.#rows ?? 0
    if (rows > 0) this.#truncate(0)
    return rows * RESERVE_ROW_BYTES
  }

  #truncate(rows: number): void {
    this.#sql.run('DELETE FROM reserve WHERE n > +?', rows)
    this.#count = rows
  }
}
