/** Decoded entries of the Raft log in memory. */
import { invariant } from '../../base/invariant.ts'
import type { Entry } from '../../raft/index.ts'
import type { LogIndex } from '../../types.ts'

/** The newest entries are kept for peers that are not far behind: so many bytes and entries. */
const MAX_BYTES = 4 * 1024 * 1024
const MAX_ENTRIES = 8192
/** The memory of an entry without its data. */
const ENTRY_BYTES = 200

/** Guards the newest entries of the log, and the row that was read last. */
export class LogCache {
  #newest: Entry[] = []
  #bytes = 0
  #row: readonly Entry[] = []
  #rowBytes = 0

  get bytes(): number {
    return this.#bytes + this.#rowBytes + (this.#newest.length + this.#row.length) * ENTRY_BYTES
  }

  /** Undefined: the entry is not in memory. */
  get(index: LogIndex): Entry | undefined {
    return entryAt(this.#newest, index) ?? entryAt(this.#row, index)
  }

  /** Entries were written behind the newest. */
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

  /** A row was read: its neighbours are asked for next. */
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

/** The entry at `index` in a part of the log; undefined: the part does not reach there. */
function entryAt(entries: readonly Entry[], index: LogIndex): Entry | undefined {
  const first = entries[0]
  if (first === undefined || index < first.index) return undefined
  const entry = entries[index - first.index]
  invariant(entry === undefined || entry.index === index, 'a part of the log has no gap')
  return entry
}
