/**
 * The state as etcd keeps it, piece by piece, for a backup: all versions in the order of their
 * revisions, leases, auth. The state stays as it was while further entries are applied. A pin holds
 * its history. Memory holds the leases that are revoked meanwhile, and all of auth, which is small.
 * A reader goes through it twice, first for the sizes alone: the same cursor gives the same piece.
 */
import { type AuthRow, isPermanentRow, readAuthRows } from '../../auth/index.ts'
import { compareBytes } from '../../base/bytes.ts'
import { Errors } from '../../errors.ts'
import { type GrantedLease, leaseBytes, leaseIdFromBytes, listGranted } from '../../lease/index.ts'
import { blob } from '../../ports.ts'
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

/** Of BackupChunk (storage.proto). */
export const BACKUP_FORMAT = 2

const wire = quorate.storage
const NOTHING = new Uint8Array(0)

/** The state of which this is a backup. */
export interface BackupHeader {
  readonly index: LogIndex
  readonly revision: Revision
  /** −1: nothing was ever compacted. */
  readonly compacted: Revision
}

/** `Compacted`: finds out what is compacted and still on the disk. */
const Stage = { Keys: 0, Leases: 1, Auth: 2, Compacted: 3 } as const

/** Where a piece begins. */
export interface BackupPosition {
  readonly stage: number
  readonly main: Revision
  readonly sub: number
  readonly lease: Uint8Array
  readonly auth: number
}

/**
 * A position in a backup, as it travels. It names the backup's state, so that a backup that was
 * lost with the memory can begin again if nothing has changed.
 */
export interface BackupCursor extends BackupHeader {
  readonly id: Uint8Array
  readonly at: BackupPosition
}

export const BACKUP_START: BackupPosition = {
  stage: Stage.Compacted,
  main: revision(0),
  sub: -1,
  lease: NOTHING,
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
  /** Null after the last piece. */
  readonly next: BackupPosition | null
}

interface Chunk {
  rows: number
  bytes: number
  /** Stretches of the history's rows. */
  readonly versions: Uint8Array[]
  readonly sizes: number[]
  readonly leases: quorate.storage.SnapshotLease.$Properties[]
  readonly auth: AuthRow[]
}

/** Guards one backup's state, in memory. */
export class Backup implements ExportHold {
  readonly header: BackupHeader
  readonly #store: StoreState
  readonly #pin: { readonly revision: Revision; expiresAt: number }
  readonly #revoked: GrantedLease[] = []
  readonly #auth: readonly AuthRow[]
  /** Compacted versions that are still on the disk. */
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

  /** The backup's reader is still there. */
  renew(expiresAt: number): void {
    this.#pin.expiresAt = expiresAt
  }

  /** Throws EtcdError `compacted` where the backup expired and its history is gone: begin again. */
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
        at = this.#lookForCompacted(at)
        // A piece without keys: so a piece is the same whether or not there was anything to find.
        if (at.stage === Stage.Compacted) break
      } else if (at.stage === Stage.Keys) at = this.#keys(chunk, at, sizes)
      else at = at.stage === Stage.Leases ? this.#leases(chunk, at) : this.#authRows(chunk, at)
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

  #lookForCompacted(from: BackupPosition): BackupPosition {
    const to = revision(from.main + BACKUP_SCAN_REVISIONS)
    this.#compacted.buildUpTo(to)
    // A restore may have left a gap of a billion revisions: it is passed in one step.
    const main = higher(to, this.#compacted.reached)
    return main < this.header.compacted ? { ...from, main } : { ...from, ...KEYS_START }
  }

  #keys(chunk: Chunk, from: BackupPosition, sizes: boolean): BackupPosition {
    const { sql } = this.#store
    const to = this.header.revision
    // After a loss of memory it is made anew.
    this.#compacted.buildUpTo(this.header.compacted)
    this.#store.flush()
    let at = from
    let row = rowFrom(sql, at.main, at.sub + 1)
    let ahead: HistoryRow[] = []
    while (row !== null) {
      const versions = row.versions === null ? NOTHING : blob(row.versions)
      at = this.#row(chunk, versions, at, sizes)
      if (chunk.rows <= 0 || chunk.bytes <= 0) return at
      if (row.key.rev > to) break
      if (ahead.length === 0) {
        // Large ones come one by one: no more are read than a piece has room for.
        const room = Math.ceil(chunk.bytes / (versions.length + 1))
        ahead = nextRows(sql, row.key, Math.min(room, BACKUP_ROWS_PER_QUERY))
      }
      row = ahead.shift() ?? null
    }
    return { ...from, stage: Stage.Leases }
  }

  /** What is kept of a row, behind a position. Returns that of the last version that was taken. */
  #row(chunk: Chunk, row: Uint8Array, from: BackupPosition, sizes: boolean): BackupPosition {
    const record = new RecordReader(row)
    let { main, sub } = from
    // Versions that follow each other leave in one stretch.
    let [begin, end] = [0, 0]
    const add = (): void => {
      if (!sizes && end > begin) chunk.versions.push(row.subarray(begin, end))
    }
    // The budget is checked after a change, never before the first one: so the next piece begins
    // further on, whatever the budget.
    while (chunk.rows > 0 && chunk.bytes > 0 && record.next()) {
      const { rev } = record
      if (rev > this.header.revision) break
      // Only what is kept counts: the next piece begins where it would without the rest.
      if (rev < main || (rev === main && record.sub <= sub) || !this.#kept(record)) continue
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

  /** Whether etcd would still have the version after the whole compaction (compact.ts). */
  #kept(record: VersionRef): boolean {
    const { compacted } = this.header
    if (record.rev > compacted) return true
    return !this.#compacted.has(record) && (!record.deleted || record.rev === compacted)
  }

  /**
   * A page of leases: those granted up to the backup, even if they were revoked since. It is the
   * same page each time.
   */
  #leases(chunk: Chunk, from: BackupPosition): BackupPosition {
    const last = from.lease.length === 0 ? null : leaseIdFromBytes(from.lease)
    const there = listGranted(this.#store.sql, last, this.header.index, BACKUP_PAGE_LEASES)
    const page = [...there, ...this.#revoked]
      .map(({ id, ttl }) => ({ id: leaseBytes(id), ttl }))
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

  #authRows(chunk: Chunk, from: BackupPosition): BackupPosition | null {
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
