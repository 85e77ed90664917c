import { invariant } from '../base/invariant.ts'
import { type LogIndex, logIndex, type Term } from '../types.ts'
import type { Entry, SnapshotMeta } from './types.ts'

/** Limits on the stable entries cached in memory. Most reads are for the newest entries. */
const MAX_CACHED_ENTRIES = 1024
const MAX_CACHED_BYTES = 1024 * 1024

/**
 * The in-memory end of the log. It holds the unstable entries and snapshot, like `unstable` in
 * etcd-io/raft. It also caches the latest stable entries, so that they can be replicated and
 * applied without being read back.
 *
 * Invariant: first ≤ offset ≤ offsetInProgress ≤ end.
 *
 * - [first, offset) is stable and cached.
 * - [offset, offsetInProgress) is in the Ready that is being written.
 * - [offsetInProgress, end) has not been included in a Ready yet.
 */
export class Tail {
  #entries: (Entry | undefined)[] = []
  /**
   * entries[head] has the index `first`. The slots before `head` are empty and are removed in
   * batches.
   */
  #head = 0
  #first: LogIndex
  #cachedBytes = 0
  offset: LogIndex
  #offsetInProgress: LogIndex
  /** A snapshot from the leader that is not durable yet. The log starts after it. */
  snapshot: SnapshotMeta | null = null
  #snapshotInProgress = false

  constructor(next: LogIndex) {
    this.#first = next
    this.offset = next
    this.#offsetInProgress = next
  }

  /** The index after the last entry. */
  get end(): LogIndex {
    return logIndex(this.#first + this.#entries.length - this.#head)
  }

  /** The first index in memory. */
  get start(): LogIndex {
    return this.#first
  }

  at(i: LogIndex): Entry | undefined {
    return i < this.#first ? undefined : this.#entries[this.#head + i - this.#first]
  }

  term(i: LogIndex): Term | undefined {
    if (this.snapshot !== null && this.snapshot.index === i) return this.snapshot.term
    return this.at(i)?.term
  }

  slice(lo: number, hi: number): Entry[] {
    invariant(
      this.#first <= lo && lo <= hi && hi <= this.end,
      'a slice lies within the tail',
      lo,
      hi,
    )
    const base = this.#head - this.#first
    return this.#entries.slice(base + lo, base + hi) as Entry[]
  }

  hasNext(): boolean {
    return this.#offsetInProgress < this.end
  }

  /** Returns the unstable entries that have not been included in a Ready yet. */
  next(): Entry[] {
    return this.slice(this.#offsetInProgress, this.end)
  }

  nextSnapshot(): SnapshotMeta | null {
    return this.#snapshotInProgress ? null : this.snapshot
  }

  /** Marks the results of next() and nextSnapshot() as being written. */
  accept(): void {
    this.#offsetInProgress = this.end
    if (this.snapshot !== null) this.#snapshotInProgress = true
  }

  /**
   * Marks the in-progress entries as stable. Entries that were replaced in the meantime are
   * excluded, because append() moved `offsetInProgress` below them. Only one Ready is outstanding
   * at a time, so an old write cannot be mistaken for a newer one (the ABA problem) and terms need
   * not be compared.
   */
  stabilize(): void {
    for (let i = this.offset; i < this.#offsetInProgress; i = logIndex(i + 1))
      this.#cachedBytes += this.at(i)?.data.length ?? 0
    this.offset = this.#offsetInProgress
    this.#evict()
  }

  stabilizeSnapshot(index: LogIndex): void {
    // A newer snapshot may have arrived during the write. It remains unstable.
    if (this.snapshot?.index !== index) return
    this.snapshot = null
    this.#snapshotInProgress = false
  }

  restore(snapshot: SnapshotMeta): void {
    this.#clear(logIndex(snapshot.index + 1))
    this.snapshot = snapshot
    this.#snapshotInProgress = false
  }

  /** Appends `entries`, truncating any existing entries from their first index on. */
  append(entries: readonly Entry[]): void {
    const from = entries[0]?.index ?? this.end
    invariant(from <= this.end, 'contiguous appends', from, this.end)
    if (from < this.#first) {
      this.#clear(from)
    } else if (from < this.end) {
      for (let i = from; i < this.offset; i = logIndex(i + 1))
        this.#cachedBytes -= this.at(i)?.data.length ?? 0
      this.#entries.length = this.#head + from - this.#first
      if (this.offset > from) this.offset = from
      if (this.#offsetInProgress > from) this.#offsetInProgress = from
    }
    for (const entry of entries) {
      invariant(entry.index === this.end, 'contiguous appends', entry.index, this.end)
      this.#entries.push(entry)
    }
  }

  #clear(next: LogIndex): void {
    this.#entries = []
    this.#head = 0
    this.#cachedBytes = 0
    this.#first = next
    this.offset = next
    this.#offsetInProgress = next
  }

  #evict(): void {
    while (
      this.#first < this.offset &&
      (this.offset - this.#first > MAX_CACHED_ENTRIES || this.#cachedBytes > MAX_CACHED_BYTES)
    ) {
      this.#cachedBytes -= this.#entries[this.#head]?.data.length ?? 0
      this.#entries[this.#head++] = undefined
      this.#first = logIndex(this.#first + 1)
    }
    // Shrink the array once half of it is empty, which takes amortized constant time per entry.
    if (this.#head > 64 && this.#head * 2 > this.#entries.length) {
      this.#entries.splice(0, this.#head)
      this.#head = 0
    }
  }
}
