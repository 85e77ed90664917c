import { failInvariant, invariant } from '../base/invariant.ts'
import { type LogIndex, logIndex, type Term, term } from '../types.ts'
import { Tail } from './tail.ts'
import type { Entry, LogStorage, SnapshotMeta } from './types.ts'

export interface EntryId {
  readonly term: Term
  readonly index: LogIndex
}

const NO_ENTRIES: readonly Entry[] = []

/**
 * One node's Raft log: the entries in storage, the unstable tail, and the commit and applied
 * indexes. Invariant: applied ≤ applying ≤ committed ≤ lastIndex.
 */
export class RaftLog {
  committed: LogIndex
  /** The index of the last entry handed to the host to be applied. */
  applying: LogIndex
  applied: LogIndex
  readonly tail: Tail
  readonly #storage: LogStorage
  readonly #maxApplyBytes: number
  /** The cached end of the log. Only this object changes it, so storage is read just once. */
  #lastIndex: LogIndex
  #lastTerm: Term

  constructor(storage: LogStorage, maxApplyBytes: number) {
    this.#storage = storage
    this.#maxApplyBytes = maxApplyBytes
    this.#lastIndex = storage.lastIndex()
    const lastTerm = storage.term(this.#lastIndex)
    if (typeof lastTerm === 'string')
      failInvariant('the last entry of the stored log has a term', this.#lastIndex, lastTerm)
    this.#lastTerm = lastTerm
    this.tail = new Tail(logIndex(this.#lastIndex + 1))
    // Compacted entries were applied, so they are committed.
    this.committed = logIndex(storage.firstIndex() - 1)
    this.applying = this.committed
    this.applied = this.committed
  }

  get lastIndex(): LogIndex {
    return this.#lastIndex
  }
  get lastTerm(): Term {
    return this.#lastTerm
  }
  get firstIndex(): LogIndex {
    const snapshot = this.tail.snapshot
    return snapshot === null ? this.#storage.firstIndex() : logIndex(snapshot.index + 1)
  }

  /**
   * Returns the term of entry `i`, for firstIndex-1 <= i <= lastIndex. The term of the last
   * compacted entry is retained for log matching.
   */
  term(i: LogIndex): Term | 'compacted' | 'unavailable' {
    if (i === this.#lastIndex) return this.#lastTerm
    if (i > this.#lastIndex) return 'unavailable'
    const known = this.tail.term(i)
    if (known !== undefined) return known
    if (i + 1 < this.firstIndex) return 'compacted'
    return this.#storage.term(i)
  }

  matches(id: EntryId): boolean {
    return this.term(id.index) === id.term
  }

  /**
   * Reports whether a log that ends with `id` is at least as up to date as this one (paper §5.4.1).
   */
  isUpToDate(id: EntryId): boolean {
    return id.term > this.#lastTerm || (id.term === this.#lastTerm && id.index >= this.#lastIndex)
  }

  /** Appends `entries`, truncating any existing entries from their first index on. */
  append(entries: readonly Entry[]): void {
    const first = entries[0]
    const last = entries.at(-1)
    if (first === undefined || last === undefined) return
    invariant(
      first.index > this.committed,
      'a committed entry is never replaced',
      first.index,
      this.committed,
    )
    invariant(
      first.index <= this.#lastIndex + 1,
      'contiguous appends',
      first.index,
      this.#lastIndex,
    )
    this.tail.append(entries)
    this.#lastIndex = last.index
    this.#lastTerm = last.term
  }

  /**
   * Appends entries from the leader that follow the entry `prev` (paper §5.3). Returns the last
   * index known to match the leader's log, or null if this log does not contain `prev`. Matching
   * entries are left in place, so that a delayed append cannot truncate entries from a later append
   * by the same leader.
   */
  maybeAppend(prev: EntryId, entries: readonly Entry[], commit: LogIndex): LogIndex | null {
    if (!this.matches(prev)) return null
    const last = logIndex(prev.index + entries.length)
    const conflict = this.findConflict(entries)
    if (conflict !== null) {
      invariant(
        conflict > this.committed,
        'a committed entry is never in conflict',
        conflict,
        this.committed,
      )
      this.append(conflict === prev.index + 1 ? entries : entries.slice(conflict - prev.index - 1))
    }
    // The leader's commit index may be beyond the entries that this append has verified.
    this.commitTo(commit < last ? commit : last)
    return last
  }

  /** Returns the index of the first of `entries` that is not in this log, or null if all are. */
  findConflict(entries: readonly Entry[]): LogIndex | null {
    for (const entry of entries) if (!this.matches(entry)) return entry.index
    return null
  }

  /**
   * Given another log that has term `bound` at `index`, returns the last index up to `index` where
   * this log could match it. Terms never decrease along a log, so an entry with a greater term
   * cannot match. An index with an unknown term is treated as a possible match.
   */
  findConflictByTerm(index: LogIndex, bound: Term): EntryId {
    for (let i = index; i > 0; i = logIndex(i - 1)) {
      const t = this.term(i)
      if (typeof t === 'string') return { index: i, term: term(0) }
      if (t <= bound) return { index: i, term: t }
    }
    return { index: logIndex(0), term: term(0) }
  }

  commitTo(index: LogIndex): void {
    if (index <= this.committed) return
    invariant(index <= this.#lastIndex, 'commit ≤ lastIndex', index, this.#lastIndex)
    this.committed = index
  }

  /**
   * Commits up to `index` if that entry has the term `at`. Entries from earlier terms are never
   * committed by counting replicas (paper §5.4.2, figure 8).
   */
  maybeCommit(index: LogIndex, at: Term): boolean {
    if (index <= this.committed || this.term(index) !== at) return false
    this.commitTo(index)
    return true
  }

  appliedTo(index: LogIndex): void {
    invariant(
      this.applied <= index && index <= this.committed,
      'applied grows and applied ≤ commit',
      index,
      this.committed,
    )
    this.applied = index
    if (this.applying < index) this.applying = index
  }

  acceptApplying(index: LogIndex): void {
    invariant(
      this.applying < index && index <= this.committed,
      'entries are applied once and in order',
      index,
      this.applying,
    )
    this.applying = index
  }

  /**
   * Reports whether there are committed entries to apply. A pending snapshot must be applied first,
   * or the order of the two would be ambiguous.
   */
  hasNextCommitted(): boolean {
    return this.applying < this.committed && this.tail.snapshot === null
  }

  nextCommitted(): readonly Entry[] {
    if (!this.hasNextCommitted()) return NO_ENTRIES
    const entries = this.slice(this.applying + 1, this.committed + 1, this.#maxApplyBytes)
    if (entries === 'compacted')
      failInvariant('unapplied entries are not compacted', this.applying + 1, this.firstIndex)
    invariant(
      entries[0]?.index === this.applying + 1,
      'entries are applied once and in order',
      this.applying + 1,
    )
    return entries
  }

  /** Returns the entries from `lo` to the end of the log, limited to `maxBytes`. */
  entriesFrom(lo: LogIndex, maxBytes: number): readonly Entry[] | 'compacted' {
    return lo > this.#lastIndex ? NO_ENTRIES : this.slice(lo, this.#lastIndex + 1, maxBytes)
  }

  /** Calls `visit` with the entries in [lo, hi), one page at a time, until it returns false. */
  scan(
    lo: LogIndex,
    hi: LogIndex,
    pageBytes: number,
    visit: (entries: readonly Entry[]) => boolean,
  ): void {
    let at: number = lo
    while (at < hi) {
      const page = this.slice(at, hi, pageBytes)
      if (page === 'compacted' || page.length === 0)
        failInvariant('the scanned entries are in the log', at, hi)
      if (!visit(page)) return
      at += page.length
    }
  }

  /**
   * Returns the entries in [lo, hi), limited to `maxBytes` of data. The first entry is returned
   * even if it exceeds the limit.
   */
  slice(lo: number, hi: number, maxBytes: number): readonly Entry[] | 'compacted' {
    invariant(lo <= hi && hi <= this.#lastIndex + 1, 'a slice lies within the log', lo, hi)
    if (lo < this.firstIndex) return 'compacted'
    if (lo === hi) return NO_ENTRIES
    const start = this.tail.start
    if (lo >= start) return limitSize(this.tail.slice(lo, hi), maxBytes)
    const cut = Math.min(hi, start)
    const stored = this.#storage.entries(logIndex(lo), logIndex(cut), maxBytes)
    if (stored === 'compacted') return stored
    if (stored === 'unavailable') failInvariant('the stored log reaches up to the tail', lo, cut)
    const fits = limitSize(stored, maxBytes)
    if (hi <= start || fits.length < cut - lo) return fits
    let remainingBytes = maxBytes - dataBytes(fits)
    const out = [...fits]
    for (let i = start; i < hi && remainingBytes > 0; i = logIndex(i + 1)) {
      const entry = this.tail.at(i)
      if (entry === undefined || entry.data.length > remainingBytes) break
      remainingBytes -= entry.data.length
      out.push(entry)
    }
    return out
  }

  snapshot(): SnapshotMeta | 'unavailable' {
    return this.tail.snapshot ?? this.#storage.snapshot()
  }

  /** Discards the log and restarts it after a snapshot from the leader. */
  restore(snapshot: SnapshotMeta): void {
    invariant(
      snapshot.index > this.committed,
      'a snapshot never decreases the commit index',
      snapshot.index,
      this.committed,
    )
    this.committed = snapshot.index
    this.#lastIndex = snapshot.index
    this.#lastTerm = snapshot.term
    this.tail.restore(snapshot)
  }
}

/**
 * Returns the longest prefix that fits in `maxBytes`, but at least one entry, so that an oversized
 * entry cannot stall the log.
 */
export function limitSize(entries: readonly Entry[], maxBytes: number): readonly Entry[] {
  let bytes = entries[0]?.data.length ?? 0
  for (let i = 1; i < entries.length; i++) {
    bytes += entries[i]?.data.length ?? 0
    if (bytes > maxBytes) return entries.slice(0, i)
  }
  return entries
}

export function dataBytes(entries: readonly Entry[]): number {
  let bytes = 0
  for (const entry of entries) bytes += entry.data.length
  return bytes
}
