/**
 * Physical compaction, in slices. It removes versions and tombstones that no read can see any more,
 * and puts what is left of small rows together. It keeps what etcd 3.7 keeps: the newest version of
 * each key, and the tombstones of the compacted revision itself.
 */
import { MAX_HOLD_MS } from '../../limits.ts'
import { blob } from '../../ports.ts'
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
  keysAfter,
  revisionBefore,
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
import { RecordWriter, recordsOf, type StoredVersion, versionOfRecord } from '../tables/record.ts'
import type { Budget } from '../tables/scan.ts'
import { Superseded } from './superseded.ts'

const NOTHING = new Uint8Array(0)
/** So much of a large value costs as much as a row of small ones. */
const LARGE_ROW_BYTES = 4 * HISTORY_ROW_BYTES

/** Whether a hold has ended. Its end may have been set by a clock that has gone back since. */
function isOver({ expiresAt }: { readonly expiresAt: number }, now: number): boolean {
  return expiresAt <= now || expiresAt > now + MAX_HOLD_MS
}

/**
 * How far physical compaction may go now: no further than the lowest pin, nor than the revisions
 * that have waited long enough.
 */
function limitOf(store: StoreState, now: number, graceMs: number): Revision {
  let pinned = MAX_REVISION
  for (const pin of store.pins) {
    if (isOver(pin, now)) store.pins.delete(pin)
    else pinned = lower(pinned, pin.revision)
  }
  // Whoever reads a state whose pin is over begins again.
  for (const hold of store.exports) if (isOver(hold, now)) store.exports.delete(hold)
  const limit = graceMs === 0 ? store.compact.compacted : waited(store, now, graceMs, pinned)
  return lower(limit, pinned)
}

/**
 * The revision up to which everything compacted has waited for `graceMs`. A new life of a member
 * does not know who reads here: pins are lost with the memory, and their readers make them again
 * within that time. The end of the wait is in a row, since short lives would else all wait in vain.
 * A pin moves that end on, because the next life may be short, too. What is compacted meanwhile
 * waits next.
 */
function waited(store: StoreState, now: number, graceMs: number, pinned: Revision): Revision {
  const { compact } = store
  const left = compact.waitingUntil - now
  if (compact.waiting <= compact.purged) {
    if (compact.compacted <= compact.purged) return compact.purged
    compact.waiting = compact.compacted
  } else if (left <= graceMs && (pinned >= compact.waiting || left > graceMs / 2)) {
    return left > 0 ? compact.purged : compact.waiting
  }
  compact.waitingUntil = now + graceMs
  writeCompact(store.sql, compact)
  return compact.purged
}

/**
 * Does one slice. True: nothing is left to do now. `graceMs`: how long what was compacted waits for
 * pins to be made again; 0: none are missing.
 */
export function compactSlice(
  store: StoreState,
  rowBudget: number,
  now: number,
  graceMs: number,
): boolean {
  if (store.importing !== null) return true
  const { compact, sql } = store
  const limit = limitOf(store, now, graceMs)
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
 * Guards one pass over the rows of `history`. First it finds what was superseded; then it removes
 * that, from the oldest row on. So what is left always names all that is to go, and a life that
 * ends in the middle costs no more than that the next one begins the pass anew.
 *
 * The first pass of a life is small and takes one slice: a member whose lives are short gets on,
 * too. Later ones are larger, because each may write the same old rows again.
 */
class Purge implements PurgePass {
  readonly #store: StoreState
  readonly #dead: Superseded
  readonly #purged: Revision
  readonly #most: number
  #ready = false
  /** Rows up to here are done. */
  #at: RowKey = BEFORE_ALL
  /** Number of the last version there, within its revision. */
  #sub = -1

  /** It removes about `most` versions. */
  constructor(store: StoreState, target: Revision, most: number) {
    this.#store = store
    this.#purged = store.compact.purged
    this.#dead = new Superseded(store, this.#purged, target)
    this.#most = most
  }

  /** The revision to which it goes: the target, or lower where that would be too much at once. */
  get upTo(): Revision {
    return this.#dead.upTo
  }

  /** True: it is done. */
  run(rowBudget: number): boolean {
    const budget = { rows: rowBudget, bytes: Number.MAX_SAFE_INTEGER }
    const first = this.#most === PURGE_VERSIONS_FIRST
    this.#ready ||= first
      ? this.#dead.makeSome(budget, this.#most)
      : this.#dead.make(budget, this.#most)
    if (!this.#ready) return false
    if (first) budget.rows = Number.POSITIVE_INFINITY
    const packer = new Packer(this.#store)
    let done = false
    while (budget.rows > 0 && !done) {
      const row = this.#next(packer)
      if (row === null) done = true
      else this.#clean(row, packer, budget)
    }
    packer.finish()
    return done
  }

  /** The next row to look at; null: there is none. */
  #next(packer: Packer): HistoryRow | null {
    const { sql } = this.#store
    const at = this.#at
    // Old rows are looked at only if something in them is to go, or if they can take in what is
    // left of the row before. The rows of the last compacted revision have tombstones that go now.
    if (at.rev < this.#purged && !packer.small) {
      packer.finish()
      const dead = this.#dead.next(at.rev, this.#sub + 1)
      const from = dead !== null && dead.rev < this.#purged ? dead : { rev: this.#purged, sub: 0 }
      return this.#within(rowFrom(sql, from.rev, from.sub))
    }
    return this.#within(nextRow(sql, at))
  }

  /** A row that has nothing up to the pass's end is none. */
  #within(row: HistoryRow | null): HistoryRow | null {
    if (row === null || row.key.rev <= this.upTo) return row
    if (row.versions === null) return null
    const first = recordsOf(blob(row.versions))[0]
    return first === undefined || first.rev > this.upTo ? null : row
  }

  #clean(row: HistoryRow, packer: Packer, budget: Budget): void {
    const versions = row.versions === null ? NOTHING : blob(row.versions)
    const records = recordsOf(versions)
    // Not that of the last version that is left: what went after it may still be named.
    if (row.versions !== null || row.key.rev !== this.#at.rev) this.#sub = row.sub
    this.#at = row.key
    budget.rows -= 1 + records.length / VERSIONS_PER_ROW
    budget.rows -= Math.floor(versions.length / LARGE_ROW_BYTES)
    const left = records.filter((record) => !this.#goes(record))
    budget.rows -= (records.length - left.length) / 4
    this.#store.removed += records.length - left.length
    packer.add(row, records.length, left)
  }

  /** Whether a version goes; the row of a key that was deleted goes with its tombstone. */
  #goes(record: StoredVersion): boolean {
    if (record.rev > this.upTo) return false
    if (this.#dead.has(record)) return true
    if (!record.deleted || record.rev === this.upTo) return false
    const { sql, versions } = this.#store
    const { key } = versionOfRecord(record)
    removeKey(sql, key, record.rev, record.sub)
    versions.forgetKey(key)
    return true
  }
}

/** Guards neighbouring rows that become one. */
class Packer {
  readonly #store: StoreState
  readonly #writer = new RecordWriter()
  /** Without their versions: many rows with large ones may go at once. */
  #rows: Omit<HistoryRow, 'versions'>[] = []
  /** Number of the last version in them, within its revision. */
  #sub = 0
  #entries: EntryRecord[] = []
  #entryBytes = 0
  #changed = false

  constructor(store: StoreState) {
    this.#store = store
  }

  /** What is left is so little that the next row should take it in. */
  get small(): boolean {
    return this.#writer.length > 0 && this.#writer.length < HISTORY_ROW_BYTES / 4
  }

  /** `before`: how many versions the row has had, of which some are left. */
  add(row: HistoryRow, before: number, left: readonly StoredVersion[]): void {
    const { appliedIndex, window, exports } = this.#store
    // Who is being sent a state needs the entries that were recent there.
    const recent = exports.size > 0 || row.idx > appliedIndex - window.size
    const entries = recent && row.entries !== null ? blob(row.entries) : null
    const bytes = left.reduce((sum, { whole }) => sum + whole.length, 0)
    const entryBytes = entries?.length ?? 0
    if (Math.max(this.#writer.length + bytes, this.#entryBytes + entryBytes) > HISTORY_ROW_BYTES)
      this.finish()
    // Not that of an older revision: it would say that the row has versions of its own one, which
    // are in the next.
    if (row.versions !== null || row.key.rev !== this.#rows.at(-1)?.key.rev) this.#sub = row.sub
    this.#rows.push({ key: row.key, sub: row.sub, idx: row.idx, entries: row.entries })
    this.#changed ||= left.length < before
    for (const { whole } of left) this.#writer.copy(whole)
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
          : encodeEntries(revisionBefore(first), this.#entries, keysAfter(end.entries))
      // The newest row says how far entries are applied, even if nothing else is left of it.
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
