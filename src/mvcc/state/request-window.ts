import { blob } from '../../base/sql.ts'
import type { Sql } from '../../ports.ts'
import type { LogIndex, RequestId } from '../../types.ts'
import { requestIdOf } from '../model/keys.ts'
import { REQUEST_ENTRY_BYTES } from '../model/limits.ts'
import type { RecentEntry } from '../model/types.ts'
import { decodeEntries, type EntryRecord } from '../tables/entries.ts'

/**
 * The deduplication window. It holds the results of the last `size` applied entries, regardless of
 * batch boundaries. The `history` table is the source of truth, and the window is loaded from it on
 * the first lookup.
 */
export class RequestWindow {
  readonly size: number
  readonly #sql: Sql
  /**
   * The cache has two generations. When the current generation holds a full window, it replaces the
   * older generation. We avoid deleting items individually, because finding a Map's first entry
   * gets slow after many deletions from the front.
   */
  #current: Map<RequestId, RecentEntry> | null = null
  #older = new Map<RequestId, RecentEntry>()
  /** Entries that have not been flushed yet. Used only until `#current` is loaded. */
  #pending: [RequestId, RecentEntry][] = []

  constructor(sql: Sql, size: number) {
    this.#sql = sql
    this.size = size
  }

  /** The approximate memory use of the cached entries. */
  get bytes(): number {
    return ((this.#current?.size ?? 0) + this.#older.size) * REQUEST_ENTRY_BYTES
  }

  /** Looks up a request ID. `applied` is the index of the last applied entry. */
  find(id: RequestId, applied: LogIndex): RecentEntry | null {
    this.#current ??= this.#load(applied)
    const entry = this.#current.get(id) ?? this.#older.get(id)
    return entry === undefined || entry.index <= applied - this.size ? null : entry
  }

  add(id: RequestId, entry: RecentEntry): void {
    const current = this.#current
    if (current === null) {
      this.#pending.push([id, entry])
      return
    }
    current.set(id, entry)
    if (current.size < this.size) return
    this.#older = current
    this.#current = new Map()
  }

  /** Called after the pending entries have been written to the table. */
  markFlushed(): void {
    this.#pending = []
  }

  /** Drops the cache after other code has changed the rows. */
  invalidate(): void {
    this.#current = null
    this.#older = new Map()
    this.#pending = []
  }

  #load(applied: LogIndex): Map<RequestId, RecentEntry> {
    const rows: EntryRecord[][] = []
    const newestFirst = this.#sql.query(
      'SELECT idx, entries FROM history WHERE entries IS NOT NULL ORDER BY id DESC',
    )
    for (const row of newestFirst) {
      const index = row[0] as number
      if (index <= applied - this.size) break
      if (index <= applied) rows.push(decodeEntries(blob(row[1])))
    }
    const current = new Map<RequestId, RecentEntry>()
    for (const entries of rows.reverse()) {
      for (const e of entries) {
        if (e.requestId.length === 0 || e.index <= applied - this.size) continue
        current.set(requestIdOf(e.requestId), toRecentEntry(e))
      }
    }
    for (const [id, entry] of this.#pending) current.set(id, entry)
    this.#pending = []
    return current
  }
}

function toRecentEntry(e: EntryRecord): RecentEntry {
  return { index: e.index, revision: e.revision, wrote: e.wrote, result: e.result }
}
