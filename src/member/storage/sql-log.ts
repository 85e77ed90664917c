/**
 * The Raft log in SQLite, as the core reads it. A batch of entries is one row
 * (member/storage/log-slots.ts).
 *
 * A conflict is rare: the log is then started anew behind what the store has written, and the
 * entries that stay are written again. So a snapshot and a conflict take the same path.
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
 * Guards how far the log is of use: entries whose effects are in the store's tables may be given
 * up. The owner supplies the state that `initialState` and `snapshot` answer with.
 */
export class SqlLog implements LogStorage {
  readonly #slots: LogSlots
  readonly #cache = new LogCache()
  readonly #limits: LogLimits
  readonly #state: () => { hardState: HardState; conf: ConfState }
  #written: LogIndex
  /** About how many bytes are in the log behind `#written`. */
  #waitingBytes = 0
  /** The commit index that the newest row knew at the start of this life; 0: it does not matter. */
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
      'the written index lies within the log',
    )
    this.committed = last > this.#written ? commitOf(this.#slots.readRow(last), last) : logIndex(0)
  }

  /**
   * The store's tables hold what entries up to here did; while the store is being restored, what
   * they held before, or nothing up to the log's beginning.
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

  /** The entry at `i`, which the log must have. */
  entry(i: LogIndex): Entry {
    const known = this.#cache.get(i)
    if (known !== undefined) return known
    this.#cache.keepRow(decodeRow(this.#slots.readRow(i)))
    const entry = this.#cache.get(i)
    invariant(entry !== undefined, 'a log row holds the entries it names')
    return entry
  }

  get cacheBytes(): number {
    return this.#cache.bytes
  }

  clearCache(): void {
    this.#cache.clear()
  }

  // ---- writing ----

  /** So much is held for the store alone that it should write what it has applied. */
  get holdsMuch(): boolean {
    return !this.#isBacklogWithin(1 / 2)
  }

  /**
   * The store's tables hold what entries up to `written` did: these may be given up once their
   * slot is to be overwritten. The applied index may be ahead: its effects are in memory.
   */
  setWritten(written: LogIndex): void {
    const { last } = this.#slots
    const waiting = last - this.#written
    // Sizes of single entries are not kept: the entries that are left are taken to be of average
    // size.
    this.#waitingBytes =
      waiting > 0 ? this.#waitingBytes * Math.max(0, (last - written) / waiting) : 0
    this.#written = written
  }

  /**
   * Whether a leader may propose more. It may not while far more waits for the store than the log
   * should hold.
   */
  get mayPropose(): boolean {
    return this.#isBacklogWithin(8)
  }

  /**
   * Whether a follower may take more. It takes twice what a leader proposes, so that an entry that
   * apply waits for (the finish of a long entry) always gets in.
   */
  get mayTake(): boolean {
    return this.#isBacklogWithin(16)
  }

  #isBacklogWithin(tails: number): boolean {
    return (
      this.#slots.last - this.#written <= tails * this.#limits.tailRows &&
      this.#waitingBytes <= tails * this.#limits.tailBytes
    )
  }

  /**
   * Appends in the caller's transaction. Stored entries from entries[0].index on are replaced.
   * `commit`: what is committed once that transaction is durable.
   */
  append(entries: readonly Entry[], commit = this.#state().hardState.commit): void {
    const first = entries[0]
    if (first === undefined) return
    if (first.index <= this.#slots.last) this.#rewrite(first.index, commit)
    invariant(first.index === following(this.#slots.last), 'the log has no gap')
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
    invariant(first !== undefined && last !== undefined, 'a log row holds entries')
    const data = encodeRow(row, commit)
    this.#slots.write(first.index, last.index, data, this.#written)
    this.#waitingBytes += data.length
    this.#cache.add(row)
  }

  /**
   * Starts the log anew behind the written index, and writes the entries from there up to `before`
   * again.
   */
  #rewrite(before: LogIndex, commit: LogIndex): void {
    const from = following(this.#written)
    invariant(before >= from, 'an entry that is in the store is never replaced')
    const kept = before > from ? this.entries(from, before, Number.POSITIVE_INFINITY) : []
    const term = this.term(this.#written)
    invariant(
      typeof kept !== 'string' && typeof term !== 'string',
      'the log holds the written index and what follows',
    )
    this.reset(this.#written, term)
    if (kept.length > 0) this.append(kept, commit)
  }

  /** Starts the log anew after (index, term): a snapshot took the place of all before. */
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

/** The commit index that a row knew; `last` where it is lower. */
function commitOf(data: Uint8Array, last: LogIndex): LogIndex {
  return lower(logIndex(toNumber(quorate.member.LogRow.decode(data).commit)), last)
}

function decodeRow(data: Uint8Array): readonly Entry[] {
  const row = quorate.member.LogRow.decode(data)
  invariant(row.version === FORMAT, 'a log row is of a format this code knows')
  return row.entries.map(entryFromWire)
}
