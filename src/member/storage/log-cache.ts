/** An in-memory cache of decoded Raft log entries. */
import { invariant } from '../../base/invariant.ts'
import type { Entry } from '../../raft/index.ts'
import type { LogIndex } from '../../types.ts'

/** Limits on the cached tail of the log, which serves peers that are not far behind. */
const MAX_BYTES = 4 * 1024 * 1024
const MAX_ENTRIES = 8192
/** The memory overhead of an entry, excluding its data. */
const ENTRY_BYTES = 200

/** Caches the newest entries of the log and the most recently read row. */
export class LogCache {
  #newest: Entry[] = []
  #bytes = 0
  #row: readonly Entry[] = []
  #rowBytes = 0

  get bytes(): number {
    return this.#bytes + this.#rowBytes + (this.#newest.length + this.#row.length) * ENTRY_BYTES
  }

  /** Returns the entry, or undefined on a cache miss. */
  get(index: LogIndex): Entry | undefined {
    return entryAt(this.#newest, index) ?? entryAt(this.#row, index)
  }

  /** Adds newly appended entries, and evicts the oldest if the cache is full. */
  add(entries: readonly Entry[]): void {
    for (const entry of entries) {
      this.#newest.push(entry)
      this.#bytes += entry.data.length
    }
    if (this.#bytes <= MAX_BYTES && this.#newest.length <= MAX_ENTRIES) return
    let drop = 0
    for (const entry of this.#newest) {
      if (this.#bytes <= MAX_BYTES / 2 && this.#newest.length - drop <= MAX_ENTRIES / 2) break
      this.#bytes -= entry.data.length
      drop++
    }
    if (drop > 0) this.#newest = this.#newest.slice(drop)
  }

  /** Caches a row that was just read, since its other entries are likely to be read next. */
  keepRow(entries: readonly Entry[]): void {
    this.#row = entries
    this.#rowBytes = entries.reduce((sum, { data }) => sum + data.length, 0)
  }

  clear(): void {
    this.#newest = []
    this.#bytes = 0
    this.keepRow([])
  }
}

/**
 * Returns the entry at `index` in a contiguous run of entries, or undefined if it is out of range.
 */
function entryAt(entries: readonly Entry[], index: LogIndex): Entry | undefined {
  const first = entries[0]
  if (first === undefined || index < first.index) return undefined
  const entry = entries[index - first.index]
  invariant(entry === undefined || entry.index === index, 'cached log entries must be contiguous')
  return entry
}
