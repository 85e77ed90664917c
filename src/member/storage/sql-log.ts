/**
 * The Raft core's log storage, backed by SQLite. Each batch of entries is one row (see
 * log-slots.ts).
 *
 * Conflicts are rare, so they reuse the snapshot path: the log restarts after the last entry that
 * the store has flushed, and the surviving entries are appended again.
 */

import { invariant } from '../../base/invariant.ts'
import { LOG_ROW_BYTES, LOG_TAIL_BYTES, LOG_TAIL_ROWS } from '../../limits.ts'
import type { Sql } from '../../ports.ts'
import { quorate } from '../../proto/generated/member.js'
import { toNumber } from '../../proto/int64.ts'
import type { ConfState, Entry, HardState, LogStorage, SnapshotMeta } from '../../raft/index.ts'
import { following, type LogIndex, logIndex, lower, type Term } from '../../types.ts'
import { LogCache } from './log-cache.ts'
import { type LapLimits, LogSlots } from './log-slots.ts'
import { entryFromWire } from './peer-codec.ts'

const FORMAT = 1

export interface LogLimits extends LapLimits {
  readonly rowBytes: number
}

const DEFAULT_LIMITS: LogLimits = {
  tailRows: LOG_TAIL_ROWS,
  tailBytes: LOG_TAIL_BYTES,
  rowBytes: LOG_ROW_BYTES,
}

/**
 * Implements `LogStorage`. Entries may be discarded once the store has flushed their effects. The
 * `state` callback supplies the values that `initialState` and `snapshot` return.
 */
export class SqlLog implements LogStorage {
  readonly #slots: LogSlots
  readonly #cache = new LogCache()
  readonly #limits: LogLimits
  readonly #state: () => { hardState: HardState; conf: ConfState }
  #written: LogIndex
  /** The approximate size of the entries after `#written`. */
  #waitingBytes = 0
  /**
   * The commit index stored in the newest row at startup, or 0 if all entries are already flushed.
   */
  readonly committed: LogIndex

  constructor(
    sql: Sql,
    written: LogIndex | null,
    state: () => { hardState: HardState; conf: ConfState },
    limits: Partial<LogLimits> = {},
  ) {
    this.#state = state
    this.#limits = { ...DEFAULT_LIMITS, ...limits }
    this.#slots = new LogSlots(sql, this.#limits)
    const { dummy, last } = this.#slots
    this.#written = written ?? dummy
    invariant(
      this.#written <= last && this.#written >= dummy,
      'the written index must be within the log',
    )
    this.committed =
      last > this.#written ? readCommit(this.#slots.readRow(last), last) : logIndex(0)
  }

  /**
   * The last index that the store has flushed to its tables. During a restore, this is the previous
   * value or the start of the log.
   */
  get written(): LogIndex {
    return this.#written
  }

  // ---- LogStorage ----

  initialState(): { hardState: HardState; conf: ConfState } {
    return this.#state()
  }

  firstIndex(): LogIndex {
    return following(this.#slots.dummy)
  }

  lastIndex(): LogIndex {
    return this.#slots.last
  }

  term(i: LogIndex): Term | 'compacted' | 'unavailable' {
    const { base, dummy, last } = this.#slots
    if (i === base.index) return base.term
    if (i < dummy) return 'compacted'
    if (i > last) return 'unavailable'
    return this.entry(i).term
  }

  entries(
    lo: LogIndex,
    hi: LogIndex,
    maxBytes: number,
  ): readonly Entry[] | 'compacted' | 'unavailable' {
    if (lo <= this.#slots.dummy) return 'compacted'
    if (hi > following(this.#slots.last)) return 'unavailable'
    const out: Entry[] = []
    let bytes = 0
    for (let i = lo; i < hi; i = following(i)) {
      const entry = this.entry(i)
      bytes += entry.data.length
      if (out.length > 0 && bytes > maxBytes) break
      out.push(entry)
    }
    return out
  }

  snapshot(): SnapshotMeta | 'unavailable' {
    const term = this.term(this.#written)
    if (typeof term === 'string') return 'unavailable'
    return { index: this.#written, term, conf: this.#state().conf }
  }

  /** Returns the entry at index `i`, which must be in the log. */
  entry(i: LogIndex): Entry {
    const cached = this.#cache.get(i)
    if (cached !== undefined) return cached
    this.#cache.keepRow(decodeRow(this.#slots.readRow(i)))
    const entry = this.#cache.get(i)
    invariant(entry !== undefined, 'a log row must contain the entries in its index range')
    return entry
  }

  get cacheBytes(): number {
    return this.#cache.bytes
  }

  clearCache(): void {
    this.#cache.clear()
  }

  // ---- writing ----

  /** Whether so much of the log is unflushed that the store should flush now. */
  get needsFlush(): boolean {
    return !this.#isBacklogWithin(1 / 2)
  }

  /**
   * Records that the store has flushed all entries up to `written`, so their slots may be reused.
   * The applied index can be higher, because applied changes start out in memory.
   */
  setWritten(written: LogIndex): void {
    const { last } = this.#slots
    const waiting = last - this.#written
    // Individual entry sizes are not tracked, so assume that the remaining ones are of average
    // size.
    this.#waitingBytes =
      waiting > 0 ? this.#waitingBytes * Math.max(0, (last - written) / waiting) : 0
    this.#written = written
  }

  /**
   * Whether a leader may propose more entries. False while the unflushed backlog is far above the
   * log's normal size.
   */
  get mayPropose(): boolean {
    return this.#isBacklogWithin(8)
  }

  /**
   * Whether a follower may append more entries. The limit is twice the leader's, which guarantees
   * room for a finish marker if apply is blocked waiting for it.
   */
  get mayAppend(): boolean {
    return this.#isBacklogWithin(16)
  }

  #isBacklogWithin(tails: number): boolean {
    return (
      this.#slots.last - this.#written <= tails * this.#limits.tailRows &&
      this.#waitingBytes <= tails * this.#limits.tailBytes
    )
  }

  /**
   * Appends entries in the caller's transaction, replacing any stored entries from
   * `entries[0].index` on. `commit` is the commit index that holds once the transaction is durable.
   */
  append(entries: readonly Entry[], commit = this.#state().hardState.commit): void {
    const first = entries[0]
    if (first === undefined) return
    if (first.index <= this.#slots.last) this.#rewrite(first.index, commit)
    invariant(first.index === following(this.#slots.last), 'the log must be contiguous')
    let row: Entry[] = []
    let bytes = 0
    for (const entry of entries) {
      if (row.length > 0 && bytes + entry.data.length > this.#limits.rowBytes) {
        this.#write(row, commit)
        row = []
        bytes = 0
      }
      row.push(entry)
      bytes += entry.data.length
    }
    this.#write(row, commit)
  }

  #write(row: readonly Entry[], commit: LogIndex): void {
    if (this.#slots.isNextNeeded(this.#written)) this.#rewrite(following(this.#slots.last), commit)
    const first = row[0]
    const last = row[row.length - 1]
    invariant(first !== undefined && last !== undefined, 'a log row must not be empty')
    const data = encodeRow(row, commit)
    this.#slots.write(first.index, last.index, data, this.#written)
    this.#waitingBytes += data.length
    this.#cache.add(row)
  }

  /**
   * Restarts the log after the written index, and rewrites the entries from there up to `before`.
   */
  #rewrite(before: LogIndex, commit: LogIndex): void {
    const from = following(this.#written)
    invariant(before >= from, 'a flushed entry must never be replaced')
    const kept = before > from ? this.entries(from, before, Number.POSITIVE_INFINITY) : []
    const term = this.term(this.#written)
    invariant(
      typeof kept !== 'string' && typeof term !== 'string',
      'the log must contain the written index and all later entries',
    )
    this.reset(this.#written, term)
    if (kept.length > 0) this.append(kept, commit)
  }

  /** Empties the log and restarts it after (index, term), as when a snapshot is installed. */
  reset(index: LogIndex, term: Term): void {
    this.#slots.restart(index, term)
    this.#waitingBytes = 0
    this.#cache.clear()
  }
}

function encodeRow(entries: readonly Entry[], commit: LogIndex): Uint8Array {
  const row = { version: FORMAT, entries: entries as Entry[], commit }
  return quorate.member.LogRow.encode(row).finish()
}

/** Returns the commit index stored in a row, capped at `last`. */
function readCommit(data: Uint8Array, last: LogIndex): LogIndex {
  return lower(logIndex(toNumber(quorate.member.LogRow.decode(data).commit)), last)
}

function decodeRow(data: Uint8Array): readonly Entry[] {
  const row = quorate.member.LogRow.decode(data)
  invariant(row.version === FORMAT, 'unsupported log row format')
  return row.entries.map(entryFromWire)
}
