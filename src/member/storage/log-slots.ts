/**
 * Stores the Raft log as a ring buffer of rows. Each row holds a batch of entries in a numbered
 * slot. Slots are overwritten rather than deleted, because a Durable Object is billed per row
 * written.
 *
 * Slots are filled in laps: 0, 1, 2 and so on until the lap has enough rows or bytes, then from 0
 * again with the next lap number. Slots 0..head hold the current lap, and slots head+1..end hold
 * the remainder of the previous one. Lap numbers never increase with the slot number, so startup
 * finds the ends of both laps by binary search instead of scanning the log.
 *
 * Slot -1 is the base: the log starts after its (index, term), and rows from earlier laps than the
 * base's are invalid.
 */

import { invariant } from '../../base/invariant.ts'
import { blob, firstRow } from '../../base/sql.ts'
import type { Sql } from '../../ports.ts'
import { following, type LogIndex, logIndex, type Term, term } from '../../types.ts'

/** The number of upcoming slots whose last index is prefetched in one query. */
const LOOK_AHEAD = 32
/** The number of rows sampled to estimate the size of a lap. */
const SAMPLED_ROWS = 33

/** A lap is full when it reaches either of these limits. */
export interface LapLimits {
  readonly tailRows: number
  readonly tailBytes: number
}

/** A row's metadata: the lap that wrote it, and its first and last index. */
interface Slot {
  readonly lap: number
  readonly first: LogIndex
  readonly last: LogIndex
}

/** Creates an empty log that starts after (index, term). */
export function createLog(sql: Sql, index: LogIndex = logIndex(0), at: Term = term(0)): void {
  sql.run(
    'CREATE TABLE log(slot INTEGER PRIMARY KEY, lap INTEGER NOT NULL, first INTEGER NOT NULL, last INTEGER NOT NULL, data BLOB)',
  )
  sql.run('INSERT INTO log VALUES(-1, 1, ?, ?, NULL)', index, at)
}

/** The only writer of the `log` table. */
export class LogSlots {
  readonly #sql: Sql
  readonly #limits: LapLimits
  #base: { readonly index: LogIndex; readonly term: Term; readonly lap: number }
  #lap: number
  /** The slot of the newest row, or -1 if the log is empty. */
  #head = -1
  /**
   * The last slot of the previous lap. Once that lap is fully overwritten, this is no greater than
   * `#head`.
   */
  #end = -1
  /** The index of the first entry of the current lap. */
  #lapFirst: LogIndex
  #lapBytes = 0
  #last: LogIndex
  #dummy: LogIndex
  /** The prefetched last indexes of `slot` and the slots after it. */
  #ahead: { slot: number; readonly last: LogIndex[] } | null = null
  /** The slot that `readRow` returned last. */
  #lastRead = -1

  constructor(sql: Sql, limits: LapLimits) {
    this.#sql = sql
    this.#limits = limits
    const row = firstRow(sql.query('SELECT lap, first, last FROM log WHERE slot = +?', -1))
    invariant(row !== null, 'the log must have a base row')
    const index = logIndex(Number(row[1]))
    this.#base = { index, term: term(Number(row[2])), lap: Number(row[0]) }
    this.#lap = this.#base.lap
    this.#last = index
    this.#dummy = index
    this.#lapFirst = following(index)
    this.#open()
  }

  #open(): void {
    const zero = this.#slot(0)
    if (zero === null || zero.lap < this.#base.lap) return
    const max = Number(firstRow(this.#sql.query('SELECT max(slot) FROM log'))?.[0] ?? 0)
    this.#lap = zero.lap
    this.#lapFirst = zero.first
    this.#head = this.#findLapEnd(zero.lap, 0, max)
    this.#last = this.#slotInUse(this.#head).last
    this.#end = this.#head
    if (this.#lap > this.#base.lap) {
      const older = this.#slot(this.#head + 1)
      if (older !== null && older.lap === this.#lap - 1) {
        this.#end = this.#findLapEnd(this.#lap - 1, this.#head + 1, max)
        this.#dummy = older.first
      } else this.#dummy = zero.first
    }
    // The size of a lap is not stored, so estimate it from the lap's first rows.
    const size = 'SELECT total(length(data)) FROM log WHERE slot BETWEEN 0 AND ?'
    this.#lapBytes = Number(
      firstRow(this.#sql.query(size, Math.min(this.#head, SAMPLED_ROWS - 1)))?.[0] ?? 0,
    )
    if (this.#head >= SAMPLED_ROWS)
      this.#lapBytes = (this.#lapBytes / SAMPLED_ROWS) * (this.#head + 1)
  }

  #findLapEnd(lap: number, from: number, to: number): number {
    let lo = from
    let hi = to
    while (lo < hi) {
      const mid = (lo + hi + 1) >>> 1
      if ((this.#slot(mid)?.lap ?? -1) === lap) lo = mid
      else hi = mid - 1
    }
    return lo
  }

  #slot(slot: number): Slot | null {
    const row = firstRow(this.#sql.query('SELECT lap, first, last FROM log WHERE slot = +?', slot))
    return row === null
      ? null
      : { lap: Number(row[0]), first: logIndex(Number(row[1])), last: logIndex(Number(row[2])) }
  }

  #slotInUse(slot: number): Slot {
    const row = this.#slot(slot)
    invariant(row !== null, 'a log slot in use must have a row')
    return row
  }

  /** The log starts after this entry. */
  get base(): { readonly index: LogIndex; readonly term: Term } {
    return this.#base
  }

  /** The index of the last entry, or of the base if the log is empty. */
  get last(): LogIndex {
    return this.#last
  }

  /** The index before the first entry. Only its term is available, as with etcd's dummy entry. */
  get dummy(): LogIndex {
    return this.#dummy
  }

  /** Invalidates all rows and restarts the log after (index, term). */
  restart(index: LogIndex, at: Term): void {
    this.#base = { index, term: at, lap: this.#lap + 1 }
    this.#lap = this.#base.lap
    this.#head = -1
    this.#end = -1
    this.#last = index
    this.#dummy = index
    this.#lapFirst = following(index)
    this.#lapBytes = 0
    this.#ahead = null
    this.#sql.run('INSERT OR REPLACE INTO log VALUES(-1, ?, ?, ?, NULL)', this.#lap, index, at)
  }

  /** Reports whether the next row would overwrite entries that the store still needs. */
  isNextNeeded(written: LogIndex): boolean {
    const { slot } = this.#next(written)
    return slot <= this.#end && this.#lastIndexIn(slot) >= written
  }

  #next(written: LogIndex): { slot: number; wraps: boolean } {
    const full = this.#head + 1 >= this.#limits.tailRows || this.#lapBytes >= this.#limits.tailBytes
    // Start a new lap only if the store no longer needs the entries in slot 0.
    const wraps = full && this.#head > 0 && this.#lastIndexIn(0) < written
    return wraps ? { slot: 0, wraps } : { slot: this.#head + 1, wraps }
  }

  #lastIndexIn(slot: number): LogIndex {
    if (this.#ahead?.slot !== slot || this.#ahead.last.length === 0) {
      const rows = this.#sql.query(
        'SELECT last FROM log WHERE slot >= +? AND slot >= 0 ORDER BY slot LIMIT +?',
        slot,
        LOOK_AHEAD,
      )
      this.#ahead = { slot, last: Array.from(rows, (row) => logIndex(Number(row[0]))) }
    }
    return this.#ahead.last[0] ?? logIndex(0)
  }

  /** Writes the entries from `first` to `last` as the next row. */
  write(first: LogIndex, last: LogIndex, data: Uint8Array, written: LogIndex): void {
    const { slot, wraps } = this.#next(written)
    const overwritten = wraps || slot <= this.#end ? this.#lastIndexIn(slot) : null
    if (wraps) {
      this.#lap++
      this.#end = this.#head
      this.#lapBytes = 0
      this.#lapFirst = first
    }
    if (overwritten !== null) {
      // The first remaining entry becomes the dummy entry, so that the term preceding the log's
      // first index is still available.
      invariant(
        overwritten < written,
        'a log slot must be flushed to the store before it is overwritten',
      )
      this.#dummy = following(overwritten)
      if (this.#ahead !== null) {
        this.#ahead.slot = slot + 1
        this.#ahead.last.shift()
      }
    } else this.#ahead = null
    this.#sql.run(
      'INSERT OR REPLACE INTO log VALUES(?, ?, ?, ?, ?)',
      slot,
      this.#lap,
      first,
      last,
      data,
    )
    this.#head = slot
    if (this.#end < slot) this.#end = slot
    this.#last = last
    this.#lapBytes += data.length
  }

  /** Returns the data of the row that contains `index`, which must be in the log. */
  readRow(index: LogIndex): Uint8Array {
    const current = index >= this.#lapFirst
    let lo = current ? 0 : this.#head + 1
    let hi = current ? this.#head : this.#end
    // Rows are usually read in order, so try the next one before searching.
    const next = ++this.#lastRead
    if (next >= lo && next <= hi) {
      const text = 'SELECT data FROM log WHERE slot = +? AND +? BETWEEN first AND last'
      const row = firstRow(this.#sql.query(text, next, index))
      if (row !== null) return blob(row[0])
    }
    while (lo < hi) {
      const mid = (lo + hi) >>> 1
      if (this.#slotInUse(mid).last >= index) hi = mid
      else lo = mid + 1
    }
    this.#lastRead = lo
    const row = firstRow(this.#sql.query('SELECT data FROM log WHERE slot = +?', lo))
    invariant(row !== null, 'a log slot in use must have a row')
    return blob(row[0])
  }
}
