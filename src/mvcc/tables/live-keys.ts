import { compareBytes } from '../../base/bytes.ts'
import { blob } from '../../base/sql.ts'
import type { Sql } from '../../ports.ts'
import { following, MAX_REVISION, type Revision, revision } from '../../types.ts'
import { byteString, fromByteString, type Span, spanBytes, spanTest } from '../model/keys.ts'
import {
  COMPARED_BYTES_PER_ROW,
  COMPARED_KEYS_PER_ROW,
  HISTORY_ROW_BYTES,
  LOOK_BACK_PER_TOMBSTONE,
  LOOK_BACK_ROWS,
  RECENT_DELETE_BYTES,
  RECENT_DELETES,
  VERSIONS_PER_ROW,
} from '../model/limits.ts'
import type { Version } from '../model/version.ts'
import { type RowKey, rowBefore } from './history-table.ts'
import { type NewestVersion, readKeys } from './key-table.ts'
import { findLiveIndex, type KeySource, type LiveIndex } from './live-index.ts'
import { decodeRecords, recordToVersion } from './record.ts'
import { afterRevision, beforeChange, isVisibleAt, type ReadPoint } from './versions.ts'

interface Delete {
  /** The key as a `byteString`. */
  readonly name: string
  readonly rev: Revision
  readonly sub: number
}

/** The first keys of a span, in scan order. */
export interface KeyPage<T> {
  readonly keys: readonly T[]
  /** Whether these are the last keys. */
  readonly ended: boolean
}

/** The approximate memory used by a `Delete`, without its key. */
const DELETE_BYTES = 200

/** Returns the cost of comparing each of these keys once, in rows. */
function compareCost(names: readonly string[]): number {
  const bytes = names.reduce((sum, name) => sum + name.length, 0)
  return names.length / COMPARED_KEYS_PER_ROW + bytes / COMPARED_BYTES_PER_ROW
}

/**
 * Lets scans skip deleted keys. A key that was live at a read point is either in the live index or
 * has been deleted since, so this class keeps the latest deletes in memory. After a restart, it
 * looks back through the history for them, but only as far as scans need.
 */
export class LiveKeys {
  readonly #sql: Sql
  readonly #index: LiveIndex
  /** All deletes after `#horizon`, oldest first. */
  #deletes: Delete[] = []
  #keyBytes = 0
  #horizon = afterRevision(MAX_REVISION)
  /** Earlier deletes are in the history rows before this one. Null if looking back has ended. */
  #lookBackFrom: RowKey | null = null
  /** How many history rows looking back has read, and how many it may read. */
  #spent = 0
  #allowance = 0

  constructor(sql: Sql) {
    this.#sql = sql
    this.#index = findLiveIndex(sql)
  }

  /** The approximate memory use. */
  get bytes(): number {
    return this.#keyBytes + DELETE_BYTES * this.#deletes.length
  }

  /** Forgets all deletes. `end` is the point that the tables have reached, or null if unknown. */
  reset(end: ReadPoint | null): void {
    this.#deletes = []
    this.#keyBytes = 0
    this.#horizon = end ?? afterRevision(MAX_REVISION)
    this.#lookBackFrom = end === null ? null : { rev: following(end.main), part: 0 }
    this.#spent = 0
    this.#allowance = 0
  }

  onDeleted(tombstone: Version): void {
    if (isVisibleAt(tombstone.rev, tombstone.sub, this.#horizon)) return
    this.#deletes.push(this.#retain(tombstone))
    this.#trim()
  }

  #retain({ key, rev, sub }: Version): Delete {
    this.#keyBytes += key.length
    return { name: byteString(key), rev, sub }
  }

  #trim(): void {
    const deletes = this.#deletes
    if (deletes.length <= 2 * RECENT_DELETES && this.#keyBytes <= 2 * RECENT_DELETE_BYTES) return
    let dropped = 0
    while (deletes.length - dropped > RECENT_DELETES || this.#keyBytes > RECENT_DELETE_BYTES) {
      const { name, rev, sub } = deletes[dropped++] as Delete
      this.#keyBytes -= name.length
      this.#horizon = { main: rev, sub: sub + 1 }
    }
    deletes.splice(0, dropped)
    this.#lookBackFrom = null
  }

  /** Whether a scan that has to read all rows may yet be able to switch to the index. */
  get #canLookBack(): boolean {
    return this.#lookBackFrom !== null && this.#spent < LOOK_BACK_ROWS
  }

  /** Records that a scan has read tombstones. Looking back is worthwhile only in proportion. */
  onTombstonesRead(count: number): void {
    this.#allowance += LOOK_BACK_PER_TOMBSTONE * count
  }

  /** Returns the source for the next page of a scan. A page from an index needs `addDeleted`. */
  sourceAt(at: ReadPoint, budget: { rows: number }): KeySource {
    while (!this.#covers(at)) {
      if (!this.#canLookBack || this.#spent >= this.#allowance || budget.rows <= 0) return 'all'
      budget.rows -= this.#lookBack()
    }
    return this.#index
  }

  #covers({ main, sub }: ReadPoint): boolean {
    return main > this.#horizon.main || (main === this.#horizon.main && sub >= this.#horizon.sub)
  }

  /** Moves the horizon back by one history row, and returns the cost for a slice's budget. */
  #lookBack(): number {
    const row = rowBefore(this.#sql, this.#lookBackFrom)
    this.#lookBackFrom = row?.key ?? null
    if (row === null) {
      this.#horizon = afterRevision(revision(0))
      return 1
    }
    const versions = blob(row.versions)
    const records = decodeRecords(versions)
    const earlier = records.filter(({ rev, sub }) => isVisibleAt(rev, sub, this.#horizon))
    const found = earlier.filter(({ deleted }) => deleted).map(recordToVersion)
    this.#deletes = [...found.map((version) => this.#retain(version)), ...this.#deletes]
    if (earlier[0] !== undefined) this.#horizon = beforeChange(earlier[0].rev, earlier[0].sub)
    this.#trim()
    const rows = Math.max(1, versions.length / HISTORY_ROW_BYTES)
    this.#spent += rows
    return rows + records.length / VERSIONS_PER_ROW
  }

  /** Returns the keys in a span that were deleted after `at`. They may have been created again. */
  deletedAfter(at: ReadPoint, span: Span, budget: { rows: number }): string[] {
    const first = this.#deletes.findLastIndex(({ rev, sub }) => isVisibleAt(rev, sub, at)) + 1
    const names = this.#deletes.slice(first).map(({ name }) => name)
    if (names.length === 0) return names
    budget.rows -= compareCost(names) + spanBytes(span) / COMPARED_BYTES_PER_ROW
    return names.filter(spanTest(span))
  }

  /** Merges the keys deleted after `at` into a page from the index, keeping up to `limit` keys. */
  addDeleted<T extends { readonly key: Uint8Array }>(
    page: KeyPage<T>,
    span: Span,
    at: ReadPoint,
    limit: number,
    budget: { rows: number },
    backward = false,
  ): KeyPage<T | NewestVersion> {
    const order = (a: Uint8Array, b: Uint8Array) => (backward ? -1 : 1) * compareBytes(a, b)
    const last = page.ended ? undefined : page.keys.at(-1)
    const covered = last && (backward ? { start: last.key } : { end: last.key })
    const deleted = this.deletedAfter(at, { ...span, ...covered }, budget)
    if (deleted.length === 0) return page
    budget.rows -= compareCost(deleted) * Math.log2(deleted.length)
    const missing = new Set(deleted)
    for (const { key } of page.keys) missing.delete(byteString(key))
    const sorted = [...missing].sort()
    const nearest = backward ? sorted.slice(-limit) : sorted.slice(0, limit)
    const rows = readKeys(this.#sql, nearest.map(fromByteString))
    return {
      keys: [...page.keys, ...rows].sort((a, b) => order(a.key, b.key)).slice(0, limit),
      ended: page.ended && page.keys.length + missing.size <= limit,
    }
  }
}
