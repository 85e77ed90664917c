import { concat } from '../../base/bytes.ts'
import { bytesOfHex } from '../../base/hex.ts'
import type { Sql } from '../../ports.ts'
import { type LogIndex, preceding, type RequestId } from '../../types.ts'
import { SEGMENT_ENTRIES, UNSAVED_HISTORY_ROWS } from '../model/limits.ts'
import { RequestRecords } from '../model/request-records.ts'
import type { RecentEntry } from '../model/types.ts'
import { decodeEntries, type EntryRecord } from '../tables/entries.ts'
import type { HistoryEnd } from '../tables/history-end.ts'
import { readSegments, removeSegments, type Segment, writeSegment } from '../tables/meta.ts'

/**
 * The deduplication window. It holds the results of the last `size` applied entries, regardless of
 * batch boundaries, and is loaded on first use.
 *
 * The `history` table is the source of truth, but it may have a row for each entry. The window is
 * therefore also saved in a few large segments, and only newer entries are loaded from `history`.
 * A segment describes committed entries, so it stays correct after a snapshot is installed.
 */
export class RequestWindow {
  readonly size: number
  readonly #sql: Sql
  readonly #history: HistoryEnd
  #records: RequestRecords | null = null
  /** The saved segments, oldest first. */
  #segments: Segment[] = []
  /** The value of `HistoryEnd.added` at which the next save is due. */
  #saveAt = Number.POSITIVE_INFINITY

  constructor(sql: Sql, history: HistoryEnd, size: number) {
    this.#sql = sql
    this.#history = history
    this.size = size
  }

  get bytes(): number {
    return this.#records?.bytes ?? 0
  }

  /** Whether loading the window has become too expensive. */
  get shouldSave(): boolean {
    return this.#history.added >= this.#saveAt
  }

  /** Looks up a request ID. `applied` is the index of the last applied entry. */
  find(id: RequestId, applied: LogIndex): RecentEntry | null {
    this.#records ??= this.#load(applied)
    const entry = this.#records.find(bytesOfHex(id))
    return entry === null || entry.index <= applied - this.size ? null : entry
  }

  add(id: Uint8Array, entry: RecentEntry): void {
    this.#records ??= this.#load(preceding(entry.index))
    this.#records.add(id, entry)
  }

  /** Saves a segment if one is due. The entries up to `applied` must have been flushed. */
  save(applied: LogIndex): void {
    this.#records ??= this.#load(applied)
    // Wait for an unfinished entry, because the segment would not cover its rows.
    if (!this.shouldSave || !this.#history.endsAt(applied)) return
    if (this.#segments.length === 0) removeSegments(this.#sql)
    const segment = this.#takeSegment(applied)
    writeSegment(this.#sql, segment, this.#records.after(segment.after))
    this.#segments.push(segment)
    this.#saveAt = this.#history.added + UNSAVED_HISTORY_ROWS
  }

  /** Extends the newest segment if it is small, or starts one, in an expired slot if possible. */
  #takeSegment(upTo: LogIndex): Segment {
    const segments = this.#segments
    const expired = Math.max(0, upTo - this.size)
    const [oldest] = segments
    const newest = segments.at(-1)
    if (newest !== undefined && newest.upTo - newest.after < SEGMENT_ENTRIES) {
      segments.pop()
      return { slot: newest.slot, after: Math.max(newest.after, expired), upTo }
    }
    const reused = oldest !== undefined && oldest.upTo <= expired ? segments.shift() : undefined
    const slot = reused?.slot ?? segments.length
    return { slot, after: Math.max(newest?.upTo ?? 0, expired), upTo }
  }

  /** Drops the cache after other code has changed the rows. */
  invalidate(): void {
    this.#records = null
    this.#saveAt = Number.POSITIVE_INFINITY
  }

  #load(applied: LogIndex): RequestRecords {
    const expired = applied - this.size
    const stored = readSegments(this.#sql)
    // Segments that are ahead of the store are left over from a state that has been replaced.
    const saved = stored.some(({ upTo }) => upTo > applied) ? [] : stored
    this.#segments = saved.map(({ slot, after, upTo }) => ({ slot, after, upTo }))
    const live = saved.filter(({ upTo }) => upTo > expired)
    const records = new RequestRecords(this.size, concat(live.map((each) => each.records)))
    const after = Math.max(saved.at(-1)?.upTo ?? 0, expired)
    const rows = readEntryRows(this.#sql, after, applied)
    for (const entries of rows)
      for (const entry of entries) if (entry.index > after) records.add(entry.requestId, entry)
    // A burst of writes leaves few rows, but many entries to decode.
    const rowsLeft = applied - after > SEGMENT_ENTRIES ? 0 : UNSAVED_HISTORY_ROWS - rows.length
    this.#saveAt = this.#history.added + rowsLeft
    return records
  }
}

/** Returns the entries of each history row that ends after index `after`, oldest first. */
function readEntryRows(sql: Sql, after: number, applied: LogIndex): EntryRecord[][] {
  const rows: EntryRecord[][] = []
  for (const [index, column] of sql.query('SELECT idx, entries FROM history ORDER BY id DESC')) {
    if (Number(index) <= after) break
    const entries = Number(index) <= applied ? decodeEntries(column) : []
    rows.push(entries)
    // Earlier rows may have the same index, as all rows of a restored backup do.
    if (entries[0] !== undefined && entries[0].index <= after + 1) break
  }
  return rows.reverse()
}
