/**
 * Reads the store's state in chunks for a backup. The order is the same as in etcd: all versions by
 * revision, then leases, then auth data.
 *
 * The backup stays consistent while new entries are applied. It pins the history that it needs, and
 * holds the auth data (which is small) and any leases revoked since it started in memory. The same
 * cursor must always lead to the same versions, because the reader makes two passes: first for the
 * sizes, then for the data.
 */
import { type AuthRow, isPermanentRow, readAuthRows } from '../../auth/index.ts'
import { compareBytes, EMPTY } from '../../base/bytes.ts'
import { blob } from '../../base/sql.ts'
import { Errors } from '../../errors/index.ts'
import { type GrantedLease, leaseBytes, leaseIdFromBytes, listGranted } from '../../lease/index.ts'
import { quorate } from '../../proto/generated/storage.js'
import { toNumber } from '../../proto/int64.ts'
import {
  higher,
  type LogIndex,
  logIndex,
  MAX_REVISION,
  type Revision,
  revision,
} from '../../types.ts'
import { Superseded } from '../compaction/superseded.ts'
import {
  BACKUP_PAGE_LEASES,
  BACKUP_ROWS_PER_QUERY,
  BACKUP_SCAN_REVISIONS,
  BACKUP_VERSIONS_PER_ROW,
  EXPORT_REVOKED_LEASES,
} from '../model/limits.ts'
import type { VersionRef } from '../model/older-versions.ts'
import type { ExportHold, StoreState } from '../state/store-state.ts'
import { type HistoryRow, nextRows, rowFrom } from '../tables/history-table.ts'
import { RecordReader } from '../tables/record.ts'

/** The format version of BackupChunk (storage.proto). */
export const BACKUP_FORMAT = 2

const wire = quorate.storage

/** Identifies the state that a backup captures. */
export interface BackupHeader {
  readonly index: LogIndex
  readonly revision: Revision
  /** −1 if the store has never been compacted. */
  readonly compacted: Revision
}

/** The `Compacted` stage finds the versions that are compacted but not yet purged. */
const Stage = { Keys: 0, Leases: 1, Auth: 2, Compacted: 3 } as const

/** The position at which a chunk starts. */
export interface BackupPosition {
  readonly stage: number
  readonly main: Revision
  readonly sub: number
  readonly lease: Uint8Array
  readonly auth: number
}

/**
 * The cursor sent to the reader. It includes the header so that the member can reopen the backup
 * after a restart, provided that the state has not changed.
 */
export interface BackupCursor extends BackupHeader {
  readonly id: Uint8Array
  readonly at: BackupPosition
}

export const BACKUP_START: BackupPosition = {
  stage: Stage.Compacted,
  main: revision(0),
  sub: -1,
  lease: EMPTY,
  auth: 0,
}

export function encodeBackupCursor({ at, ...rest }: BackupCursor): Uint8Array {
  return wire.BackupCursor.encode({ ...rest, ...at }).finish()
}

export function decodeBackupCursor(bytes: Uint8Array): BackupCursor {
  const c = wire.BackupCursor.decode(bytes)
  return {
    id: c.id,
    index: logIndex(toNumber(c.index)),
    revision: revision(toNumber(c.revision)),
    compacted: revision(toNumber(c.compacted)),
    at: {
      stage: c.stage,
      main: revision(toNumber(c.main)),
      sub: toNumber(c.sub),
      lease: c.lease,
      auth: toNumber(c.auth),
    },
  }
}

const KEYS_START = { stage: Stage.Keys, main: revision(0), sub: -1 }

export interface BackupChunk {
  /** An encoded BackupChunk. */
  readonly data: Uint8Array
  /** Null after the last chunk. */
  readonly next: BackupPosition | null
}

interface Chunk {
  rows: number
  bytes: number
  /** Contiguous runs of versions from history rows. */
  readonly versions: Uint8Array[]
  readonly sizes: number[]
  readonly leases: quorate.storage.SnapshotLease.$Properties[]
  readonly auth: AuthRow[]
}

/** The in-memory state of one backup. */
export class Backup implements ExportHold {
  readonly header: BackupHeader
  readonly #store: StoreState
  readonly #pin: { readonly revision: Revision; expiresAt: number }
  readonly #revoked: GrantedLease[] = []
  readonly #auth: readonly AuthRow[]
  /** Versions that are compacted but not yet purged. */
  readonly #compacted: Superseded

  constructor(store: StoreState, expiresAt: number) {
    store.checkReadable(MAX_REVISION)
    const { compacted } = store.compact
    this.#store = store
    this.header = { index: store.appliedIndex, revision: store.revision, compacted }
    this.#auth = readAuthRows(store.sql).filter(isPermanentRow)
    this.#pin = { revision: higher(revision(0), compacted), expiresAt }
    this.#compacted = new Superseded(store, store.compact.purged, this.#pin.revision)
    store.pins.add(this.#pin)
    store.exports.add(this)
  }

  get expiresAt(): number {
    return this.#pin.expiresAt
  }

  leaseRevoked(lease: GrantedLease): void {
    if (lease.index > this.header.index) return
    this.#revoked.push(lease)
    if (this.#revoked.length > EXPORT_REVOKED_LEASES) this.close()
  }

  close(): void {
    this.#store.exports.delete(this)
    this.#store.pins.delete(this.#pin)
  }

  /** Extends the backup's lifetime while its reader is active. */
  renew(expiresAt: number): void {
    this.#pin.expiresAt = expiresAt
  }

  /**
   * Returns the chunk at `from`. Throws the EtcdError `compacted` if the backup has expired and its
   * history is gone, in which case the reader must start over.
   */
  chunk(from: BackupPosition, sizes: boolean, rowBudget: number, byteBudget: number): BackupChunk {
    if (!this.#store.exports.has(this)) throw Errors.compacted()
    this.#store.checkReadable(this.#pin.revision)
    const chunk: Chunk = {
      rows: Math.max(1, rowBudget),
      bytes: Math.max(1, byteBudget),
      versions: [],
      sizes: [],
      leases: [],
      auth: [],
    }
    let at: BackupPosition | null = from
    while (at !== null && chunk.rows > 0 && chunk.bytes > 0) {
      if (at.stage === Stage.Compacted) {
        at = this.#scanCompacted(at)
        // Return an empty chunk, so that chunk contents do not depend on what this stage finds.
        if (at.stage === Stage.Compacted) break
      } else if (at.stage === Stage.Keys) at = this.#addKeys(chunk, at, sizes)
      else
        at = at.stage === Stage.Leases ? this.#addLeases(chunk, at) : this.#addAuthRows(chunk, at)
    }
    const { versions, leases, auth } = chunk
    const rows = auth.map((row) => ({ ...row }))
    return {
      data: wire.BackupChunk.encode({
        format: BACKUP_FORMAT,
        versions,
        sizes: chunk.sizes,
        leases,
        auth: rows,
      }).finish(),
      next: at,
    }
  }

  #scanCompacted(from: BackupPosition): BackupPosition {
    const to = revision(from.main + BACKUP_SCAN_REVISIONS)
    this.#compacted.buildUpTo(to)
    // A restore may leave a gap of a billion revisions. Skip it in one step.
    const main = higher(to, this.#compacted.reached)
    return main < this.header.compacted ? { ...from, main } : { ...from, ...KEYS_START }
  }

  #addKeys(chunk: Chunk, from: BackupPosition, sizes: boolean): BackupPosition {
    const { sql } = this.#store
    const to = this.header.revision
    // The set has to be rebuilt after a restart.
    this.#compacted.buildUpTo(this.header.compacted)
    this.#store.flush()
    let at = from
    let row = rowFrom(sql, at.main, at.sub + 1)
    let ahead: HistoryRow[] = []
    while (row !== null) {
      const versions = row.versions === null ? EMPTY : blob(row.versions)
      at = this.#addRow(chunk, versions, at, sizes)
      if (chunk.rows <= 0 || chunk.bytes <= 0) return at
      if (row.key.rev > to) break
      if (ahead.length === 0) {
        // Read ahead only as many rows as fit in the chunk, so large rows are read one at a time.
        const rowsThatFit = Math.ceil(chunk.bytes / (versions.length + 1))
        ahead = nextRows(sql, row.key, Math.min(rowsThatFit, BACKUP_ROWS_PER_QUERY))
      }
      row = ahead.shift() ?? null
    }
    return { ...from, stage: Stage.Leases }
  }

  /**
   * Adds the row's retained versions that come after `from`. Returns the position of the last
   * version added.
   */
  #addRow(chunk: Chunk, row: Uint8Array, from: BackupPosition, sizes: boolean): BackupPosition {
    const record = new RecordReader(row)
    let { main, sub } = from
    // Consecutive versions are sent as one run.
    let [begin, end] = [0, 0]
    const add = (): void => {
      if (!sizes && end > begin) chunk.versions.push(row.subarray(begin, end))
    }
    // The budget can only run out after a version is added, so every chunk makes progress.
    while (chunk.rows > 0 && chunk.bytes > 0 && record.next()) {
      const { rev } = record
      if (rev > this.header.revision) break
      // Count only the retained versions. A chunk must not be used up by versions that are
      // waiting to be purged.
      if (rev < main || (rev === main && record.sub <= sub) || !this.#isRetained(record)) continue
      main = rev
      sub = record.sub
      chunk.rows -= 1 / BACKUP_VERSIONS_PER_ROW
      if (sizes) {
        chunk.sizes.push(record.messageBytes * 2 + (record.deleted ? 1 : 0))
        continue
      }
      if (record.begin > end) {
        add()
        begin = record.begin
      }
      end = record.end
      chunk.bytes -= end - record.begin
    }
    add()
    return { ...from, main, sub }
  }

  /** Reports whether etcd would still have the version after compaction finishes (compact.ts). */
  #isRetained(record: VersionRef): boolean {
    const { compacted } = this.header
    if (record.rev > compacted) return true
    return !this.#compacted.has(record) && (!record.deleted || record.rev === compacted)
  }

  /**
   * Adds a page of leases. It covers the leases that existed when the backup started, even if they
   * have been revoked since. The same position always yields the same page.
   */
  #addLeases(chunk: Chunk, from: BackupPosition): BackupPosition {
    const last = from.lease.length === 0 ? null : leaseIdFromBytes(from.lease)
    const stored = listGranted(this.#store.sql, last, this.header.index, BACKUP_PAGE_LEASES)
    const page = [...stored, ...this.#revoked]
      .map(({ id, ttl, fixed, due }) => ({ id: leaseBytes(id), ttl, ...(fixed && { fixed, due }) }))
      .filter(({ id }) => compareBytes(id, from.lease) > 0)
      .sort((a, b) => compareBytes(a.id, b.id))
      .slice(0, BACKUP_PAGE_LEASES)
    chunk.leases.push(...page)
    chunk.rows -= page.length + 1
    const newest = page.at(-1)
    if (page.length < BACKUP_PAGE_LEASES || newest === undefined)
      return { ...from, stage: Stage.Auth }
    return { ...from, lease: newest.id }
  }

  #addAuthRows(chunk: Chunk, from: BackupPosition): BackupPosition | null {
    let { auth } = from
    for (; auth < this.#auth.length && chunk.rows > 0 && chunk.bytes > 0; auth++) {
      const row = this.#auth[auth] as AuthRow
      chunk.auth.push(row)
      chunk.rows--
      chunk.bytes -= row.key.length + row.data.length
    }
    return auth < this.#auth.length ? { ...from, auth } : null
  }
}
