/**
 * Physical compaction, which runs in bounded slices. It removes versions and tombstones that are no
 * longer visible to any read, and merges history rows that become small as a result. Like etcd 3.7,
 * it keeps the newest version of each key, as well as any tombstones written at the compaction
 * revision.
 */
import { EMPTY } from '../../base/bytes.ts'
import { blob } from '../../base/sql.ts'
import { MAX_HOLD_MS } from '../../limits.ts'
import { lower, MAX_REVISION, type Revision, revision } from '../../types.ts'
import {
  HISTORY_ROW_BYTES,
  PURGE_VERSIONS,
  PURGE_VERSIONS_FIRST,
  VERSIONS_PER_ROW,
} from '../model/limits.ts'
import type { PurgePass, StoreState } from '../state/store-state.ts'
import {
  decodeEntries,
  type EntryRecord,
  encodeEntries,
  revisionBefore,
  totalsAfter,
} from '../tables/entries.ts'
import {
  BEFORE_ALL,
  type HistoryRow,
  nextRow,
  type RowKey,
  removeRow,
  replaceRow,
  rowFrom,
} from '../tables/history-table.ts'
import { removeKey } from '../tables/key-table.ts'
import { writeCompact } from '../tables/meta.ts'
import { filterRecords } from '../tables/origin.ts'
import {
  decodeRecords,
  RecordWriter,
  recordToVersion,
  type StoredVersion,
} from '../tables/record.ts'
import type { Budget } from '../tables/scan.ts'
import { Superseded } from './superseded.ts'

/** For budgeting, this many bytes of a large value count as one row of small values. */
const LARGE_ROW_BYTES = 4 * HISTORY_ROW_BYTES

/**
 * Reports whether a pin or export has expired. An expiry time too far in the future is also treated
 * as expired, because the clock may have moved backward since it was set.
 */
function isExpired({ expiresAt }: { readonly expiresAt: number }, now: number): boolean {
  return expiresAt <= now || expiresAt > now + MAX_HOLD_MS
}

/** Returns the highest revision that may be purged now, given the pins and the grace period. */
function purgeLimit(store: StoreState, now: number, graceMs: number): Revision {
  let pinned = MAX_REVISION
  for (const pin of store.pins) {
    if (isExpired(pin, now)) store.pins.delete(pin)
    else pinned = lower(pinned, pin.revision)
  }
  // If an export expires, its reader has to start over.
  for (const hold of store.exports) if (isExpired(hold, now)) store.exports.delete(hold)
  const limit =
    graceMs === 0 ? store.compact.compacted : advanceGracePeriod(store, now, graceMs, pinned)
  return lower(limit, pinned)
}

/**
 * Returns the highest compacted revision whose grace period (`graceMs`) has ended.
 *
 * Readers pin a revision to keep it from being purged, but pins are lost on restart. The grace
 * period gives readers time to renew them. Its deadline is stored in SQLite, because otherwise a
 * member that restarts frequently would never reach it. An active pin extends the deadline in case
 * the member restarts again soon. Revisions that are compacted during a grace period have to wait
 * for the next one.
 */
function advanceGracePeriod(
  store: StoreState,
  now: number,
  graceMs: number,
  pinned: Revision,
): Revision {
  const { compact } = store
  const remainingMs = compact.waitingUntil - now
  if (compact.waiting <= compact.purged) {
    if (compact.compacted <= compact.purged) return compact.purged
    compact.waiting = compact.compacted
  } else if (remainingMs <= graceMs && (pinned >= compact.waiting || remainingMs > graceMs / 2)) {
    return remainingMs > 0 ? compact.purged : compact.waiting
  }
  compact.waitingUntil = now + graceMs
  writeCompact(store.sql, compact)
  return compact.purged
}

/**
 * Runs one slice of physical compaction. Returns true if there is nothing more to do for now.
 * `graceMs` is how long to wait for readers to renew lost pins, or 0 if none were lost.
 */
export function compactSlice(
  store: StoreState,
  rowBudget: number,
  now: number,
  graceMs: number,
): boolean {
  if (store.importing !== null) return true
  const { compact, sql } = store
  const limit = purgeLimit(store, now, graceMs)
  if (compact.target === 0) {
    if (limit <= compact.purged) return true
    compact.target = limit
    writeCompact(sql, compact)
  }
  store.purge ??= new Purge(store, compact.target, store.purgeVersions)
  if (!store.purge.run(Math.max(1, rowBudget))) return false
  compact.purged = store.purge.upTo
  store.purge = null
  store.purgeVersions = Math.min(PURGE_VERSIONS, store.purgeVersions * 4)
  if (compact.purged === compact.target) compact.target = revision(0)
  writeCompact(sql, compact)
  return compact.target === 0 && limit <= compact.purged
}

/**
 * A single compaction pass over the `history` table. The pass first collects the superseded
 * versions and then removes them, starting with the oldest row. Because of this order, every
 * version that still has to be removed is referenced by a remaining row. If the member restarts, it
 * can safely run the pass again.
 *
 * The first pass after a restart is small enough to finish in one slice, which ensures progress
 * even if the member restarts frequently. Later passes are larger for efficiency, since every pass
 * may have to rewrite the same old rows.
 */
class Purge implements PurgePass {
  readonly #store: StoreState
  readonly #superseded: Superseded
  readonly #purged: Revision
  readonly #maxVersions: number
  #ready = false
  /** The last row processed. */
  #at: RowKey = BEFORE_ALL
  /** The sub revision of the last version in that row. */
  #sub = -1

  /** The pass removes roughly `maxVersions` versions. */
  constructor(store: StoreState, target: Revision, maxVersions: number) {
    this.#store = store
    this.#purged = store.compact.purged
    this.#superseded = new Superseded(store, this.#purged, target)
    this.#maxVersions = maxVersions
  }

  /**
   * The last revision covered by this pass. It is lower than the target if one pass cannot cover
   * everything.
   */
  get upTo(): Revision {
    return this.#superseded.upTo
  }

  /** Runs one slice. Returns true when the pass is complete. */
  run(rowBudget: number): boolean {
    const budget = { rows: rowBudget, bytes: Number.MAX_SAFE_INTEGER }
    const first = this.#maxVersions === PURGE_VERSIONS_FIRST
    this.#ready ||= first
      ? this.#superseded.buildBounded(budget, this.#maxVersions)
      : this.#superseded.build(budget, this.#maxVersions)
    if (!this.#ready) return false
    if (first) budget.rows = Number.POSITIVE_INFINITY
    const merger = new RowMerger(this.#store)
    let done = false
    while (budget.rows > 0 && !done) {
      const row = this.#next(merger)
      if (row === null) done = true
      else this.#clean(row, merger, budget)
    }
    merger.finish()
    return done
  }

  /** Returns the next row to process, or null at the end. */
  #next(merger: RowMerger): HistoryRow | null {
    const { sql } = this.#store
    const at = this.#at
    // Skip rows that were already purged, unless they contain a superseded version or can absorb
    // what is left of the previous row. Do not skip the rows of the last purged revision, because
    // its tombstones can now be removed.
    if (at.rev < this.#purged && !merger.isSmall) {
      merger.finish()
      const superseded = this.#superseded.next(at.rev, this.#sub + 1)
      const from =
        superseded !== null && superseded.rev < this.#purged
          ? superseded
          : { rev: this.#purged, sub: 0 }
      return this.#ifInRange(rowFrom(sql, from.rev, from.sub))
    }
    return this.#ifInRange(nextRow(sql, at))
  }

  /** Returns `row`, or null if it lies entirely beyond the end of the pass. */
  #ifInRange(row: HistoryRow | null): HistoryRow | null {
    if (row === null || row.key.rev <= this.upTo) return row
    if (row.versions === null) return null
    const first = decodeRecords(blob(row.versions))[0]
    return first === undefined || first.rev > this.upTo ? null : row
  }

  #clean(row: HistoryRow, merger: RowMerger, budget: Budget): void {
    const versions = row.versions === null ? EMPTY : blob(row.versions)
    const records = decodeRecords(versions)
    // Advance to the sub revision recorded on the row. The last version left in the row may have a
    // lower one, and the superseded set may still list later versions that were already removed.
    if (row.versions !== null || row.key.rev !== this.#at.rev) this.#sub = row.sub
    this.#at = row.key
    budget.rows -= 1 + records.length / VERSIONS_PER_ROW
    budget.rows -= Math.floor(versions.length / LARGE_ROW_BYTES)
    const remaining = filterRecords(records, (record) => !this.#shouldDrop(record))
    budget.rows -= (records.length - remaining.length) / 4
    this.#store.removed += records.length - remaining.length
    merger.add(row, records.length, remaining)
  }

  /** Reports whether to drop a version. Dropping a tombstone also deletes the key's row. */
  #shouldDrop(record: StoredVersion): boolean {
    if (record.rev > this.upTo) return false
    if (this.#superseded.has(record)) return true
    if (!record.deleted || record.rev === this.upTo) return false
    const { sql, versions } = this.#store
    const { key } = recordToVersion(record)
    removeKey(sql, key, record.rev, record.sub)
    versions.invalidateKey(key)
    return true
  }
}

/** Merges adjacent history rows into one. */
class RowMerger {
  readonly #store: StoreState
  readonly #writer = new RecordWriter()
  /** The rows to merge. Their versions are omitted, because a merge may cover many large rows. */
  #rows: Omit<HistoryRow, 'versions'>[] = []
  /** The sub revision of the last version in those rows. */
  #sub = 0
  #entries: EntryRecord[] = []
  #entryBytes = 0
  #changed = false

  constructor(store: StoreState) {
    this.#store = store
  }

  /** Whether the pending data is so small that it should be merged with the next row. */
  get isSmall(): boolean {
    return this.#writer.length > 0 && this.#writer.length < HISTORY_ROW_BYTES / 4
  }

  /** Adds a row that had `originalCount` versions, of which `remaining` are kept. */
  add(row: HistoryRow, originalCount: number, remaining: readonly StoredVersion[]): void {
    const { appliedIndex, window, exports } = this.#store
    // While a snapshot is being sent, keep all entries. The receiver needs the deduplication window
    // as it was at the snapshot's index.
    const recent = exports.size > 0 || row.idx > appliedIndex - window.size
    const entries = recent && row.entries !== null ? blob(row.entries) : null
    const bytes = remaining.reduce((sum, { encoded }) => sum + encoded.length, 0)
    const entryBytes = entries?.length ?? 0
    if (Math.max(this.#writer.length + bytes, this.#entryBytes + entryBytes) > HISTORY_ROW_BYTES)
      this.finish()
    // Do not carry a sub revision over from an older revision. The merged row would then appear to
    // contain versions of its own revision, although those versions are in the next row.
    if (row.versions !== null || row.key.rev !== this.#rows.at(-1)?.key.rev) this.#sub = row.sub
    this.#rows.push({ key: row.key, sub: row.sub, idx: row.idx, entries: row.entries })
    this.#changed ||= remaining.length < originalCount
    for (const { encoded } of remaining) this.#writer.copy(encoded)
    if (entries !== null) this.#entries.push(...decodeEntries(entries))
    this.#entryBytes += entryBytes
  }

  finish(): void {
    const { sql, writtenIndex } = this.#store
    const end = this.#rows.at(-1)
    const versions = this.#writer.take()
    const [first] = this.#entries
    if (end !== undefined && (this.#changed || this.#rows.length > 1)) {
      for (const { key } of this.#rows) if (key !== end.key) removeRow(sql, key)
      const entries =
        first === undefined
          ? null
          : encodeEntries(revisionBefore(first), this.#entries, totalsAfter(end.entries))
      // The newest row records the applied index, so it is kept even if it is otherwise empty.
      if (versions.length > 0 || entries !== null || end.idx === writtenIndex)
        replaceRow(sql, end.key, {
          sub: this.#sub,
          idx: end.idx,
          entries,
          versions: versions.length > 0 ? versions : null,
        })
      else removeRow(sql, end.key)
    }
    this.#rows = []
    this.#entries = []
    this.#entryBytes = 0
    this.#changed = false
  }
}
