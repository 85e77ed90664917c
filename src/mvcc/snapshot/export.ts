import { type AuthRow, readAuthRows } from '../../auth/index.ts'
import { compareBytes, concat, EMPTY, equalBytes } from '../../base/bytes.ts'
import { hexOf } from '../../base/hex.ts'
import { blob } from '../../base/sql.ts'
import { Errors } from '../../errors/index.ts'
import { type GrantedLease, leaseBytes, leaseIdFromBytes, listLeases } from '../../lease/index.ts'
import { quorate } from '../../proto/generated/storage.js'
import {
  higher,
  type LogIndex,
  logIndex,
  lower,
  MAX_REVISION,
  preceding,
  type Revision,
  revision,
} from '../../types.ts'
import { Superseded } from '../compaction/superseded.ts'
import { EXPORT_REVOKED_LEASES, VERSIONS_PER_ROW } from '../model/limits.ts'
import type { ExportHold, Pin, StoreState } from '../state/store-state.ts'
import { decodeEntries, encodeEntries, revisionBefore } from '../tables/entries.ts'
import { BEFORE_ALL, LAST_PART, nextRow } from '../tables/history-table.ts'
import { filterRecords } from '../tables/origin.ts'
import { decodeRecords, type StoredVersion } from '../tables/record.ts'
import {
  decodePosition,
  type ExportPosition,
  ExportStage,
  encodePosition,
  encodeSnapshotHeader,
  SNAPSHOT_FORMAT,
  type SnapshotHeader,
} from './format.ts'
import { readKeysPage } from './snapshot-keys.ts'

const wire = quorate.storage
const LEASE_PAGE = 1000
const LEASE_BYTES = 24

/**
 * An outgoing snapshot. It is held only in memory. If the sender restarts, the receiver has to
 * request a new snapshot.
 */
export interface Export {
  readonly header: SnapshotHeader
  /**
   * Returns the chunk at `cursor`. An empty cursor selects the first chunk, and the same cursor
   * always yields the same rows. Throws the `compacted` EtcdError if the export has expired or been
   * closed, or if its history has been purged. The receiver must then start over.
   */
  chunk(cursor: Uint8Array, rowBudget: number, byteBudget: number): ExportedChunk
  /** Extends the export's lifetime while the receiver is still fetching chunks. */
  renew(expiresAt: number): void
  /** Releases the export's pin. */
  close(): void
}

export interface ExportedChunk {
  readonly data: Uint8Array
  /** The cursor of the next chunk, or null after the last. */
  readonly next: Uint8Array | null
}

/** A cached chunk. The cache key combines the snapshot header, the cursor and the budgets. */
interface CachedChunk {
  readonly cacheKey: string
  readonly chunk: ExportedChunk
}

interface Chunk {
  rows: number
  bytes: number
  readonly message: {
    rows: quorate.storage.SnapshotRow.$Properties[]
    leases: quorate.storage.SnapshotLease.$Properties[]
    auth: quorate.storage.AuthRow.$Properties[]
    keys?: quorate.storage.SnapshotKeys.$Properties
  }
}

/**
 * Produces the chunks of a snapshot, and keeps the snapshot consistent while new entries are
 * applied. It pins the history that it needs, and holds the auth data (which is small) and any
 * leases revoked since it started in memory.
 *
 * Versions that were already compacted are identified up front and left out, even if they have not
 * been purged yet. Otherwise, the receiver could get an old version without its tombstone, which
 * would resurrect the key.
 */
export class Exporter implements Export, ExportHold {
  readonly header: SnapshotHeader
  readonly #store: StoreState
  readonly #pin: Pin
  readonly #revoked: GrantedLease[] = []
  readonly #authRows: readonly AuthRow[]
  /** Versions that are compacted but not yet purged. */
  readonly #compacted: Superseded
  /** The number of keys in the snapshot, or null if unknown. */
  readonly #keys: number | null
  #last: CachedChunk | null = null

  constructor(
    store: StoreState,
    from: { readonly revision: Revision; readonly index: LogIndex } | null,
    expiresAt: number,
  ) {
    store.checkReadable(MAX_REVISION)
    store.flush()
    const { compacted, purged } = store.compact
    const incremental = from !== null && from.revision >= Math.max(1, compacted)
    this.#store = store
    this.#keys = store.keys
    this.#authRows = readAuthRows(store.sql)
    this.header = {
      index: store.appliedIndex,
      revision: store.revision,
      compactRevision: compacted,
      fromRevision: incremental ? from.revision : revision(0),
      fromIndex: incremental ? from.index : logIndex(0),
      unpurged: false,
      withKeys: !incremental,
    }
    this.#pin = { revision: higher(revision(0), compacted), expiresAt }
    this.#compacted = new Superseded(store, purged, this.#pin.revision)
    store.pins.add(this.#pin)
    store.exports.add(this)
  }

  get expiresAt(): number {
    return this.#pin.expiresAt
  }

  /** Has no effect on an export that has already expired and been released. */
  renew(expiresAt: number): void {
    this.#pin.expiresAt = expiresAt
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

  chunk(cursor: Uint8Array, rowBudget: number, byteBudget: number): ExportedChunk {
    if (!this.#store.exports.has(this)) throw Errors.compacted()
    this.#store.checkReadable(this.#pin.revision)
    const ids = [encodeSnapshotHeader(this.header), cursor].map(hexOf)
    const cacheKey = [...ids, rowBudget, byteBudget].join()
    const chunk = this.#findCached(cacheKey) ?? this.#buildChunk(cursor, rowBudget, byteBudget)
    // Building the chunk flushes the store, which may have closed this export.
    if (!this.#store.exports.has(this)) throw Errors.compacted()
    // If the cursor did not advance, this call spent its whole budget building the superseded set.
    // Do not cache the chunk, because the next request has to continue that work.
    const advances = chunk.next === null || !equalBytes(chunk.next, cursor)
    this.#last = advances ? { cacheKey, chunk } : null
    return chunk
  }

  /**
   * Checks whether any open export has already built this chunk. This is common in a new cluster,
   * where all members catch up at the same time and request the same chunks.
   */
  #findCached(cacheKey: string): ExportedChunk | null {
    for (const hold of this.#store.exports)
      if (hold instanceof Exporter && hold.#last?.cacheKey === cacheKey) return hold.#last.chunk
    return null
  }

  #buildChunk(cursor: Uint8Array, rowBudget: number, byteBudget: number): ExportedChunk {
    const chunk: Chunk = {
      rows: Math.max(1, rowBudget),
      bytes: Math.max(1, byteBudget),
      message: { rows: [], leases: [], auth: [] },
    }
    let position: ExportPosition | null =
      cursor.length === 0 ? this.#start() : decodePosition(cursor)
    while (position !== null && chunk.rows > 0 && chunk.bytes > 0) {
      if (position.stage === ExportStage.Auth) position = this.#addAuthRows(chunk, position)
      else if (position.stage === ExportStage.Leases) position = this.#addLeases(chunk, position)
      else if (position.stage === ExportStage.Keys) position = this.#addKeys(chunk, position)
      else position = this.#addRow(chunk, position)
    }
    const next = position === null ? null : encodePosition(position)
    const data = wire.SnapshotChunk.encode({
      format: SNAPSHOT_FORMAT,
      cursor,
      next: next ?? EMPTY,
      ...chunk.message,
    }).finish()
    return { data, next }
  }

  #start(): ExportPosition {
    const { fromRevision, fromIndex } = this.header
    const row = fromRevision === 0 ? BEFORE_ALL : { rev: preceding(fromRevision), part: LAST_PART }
    return {
      stage: ExportStage.History,
      row,
      rev: fromRevision,
      sub: Number.MAX_SAFE_INTEGER,
      index: fromIndex,
      key: EMPTY,
      lease: EMPTY,
      auth: 0,
    }
  }

  /**
   * Reads the next history row, and adds any versions and entries that the receiver does not have
   * yet.
   */
  #addRow(chunk: Chunk, position: ExportPosition): ExportPosition {
    const { index, revision } = this.header
    if (!this.#compacted.build(chunk)) return position
    const row = nextRow(this.#store.sql, position.row)
    const stored = row === null || row.versions === null ? [] : decodeRecords(blob(row.versions))
    // If compaction has merged rows, a row may also contain changes made after the snapshot
    // started.
    if (row === null || (stored[0]?.rev ?? row.key.rev) > revision)
      return { ...position, stage: this.header.withKeys ? ExportStage.Keys : ExportStage.Leases }
    const records = filterRecords(
      stored,
      ({ rev, sub }) =>
        rev <= revision && (rev > position.rev || (rev === position.rev && sub > position.sub)),
    )
    const sent = filterRecords(records, (record) => this.#isRetained(record))
    const entries = decodeEntries(row.entries).filter(
      (e) => e.index > position.index && e.index <= index,
    )
    const first = entries[0]
    if (sent.length > 0 || first !== undefined) {
      const versions = concat(sent.map(({ encoded }) => encoded))
      const keys = entries.at(-1)?.index === index ? this.#keys : null
      const encoded =
        first === undefined ? EMPTY : encodeEntries(revisionBefore(first), entries, { keys })
      const rev = lower(row.key.rev, revision)
      const last = sent.at(-1)
      chunk.message.rows.push({
        rev,
        sub: last?.rev === rev ? last.sub : 0,
        idx: lower(row.idx, index),
        entries: encoded,
        versions,
      })
      chunk.bytes -= versions.length + encoded.length + 20
    }
    chunk.rows -= 1 + records.length / VERSIONS_PER_ROW
    const { rev, sub } = records.at(-1) ?? position
    return {
      ...position,
      row: row.key,
      rev,
      sub,
      index: entries.at(-1)?.index ?? position.index,
    }
  }

  /** Reports whether the version survives compaction (compact.ts). */
  #isRetained(record: StoredVersion): boolean {
    const { compactRevision } = this.header
    if (record.rev > compactRevision) return true
    return !this.#compacted.has(record) && (!record.deleted || record.rev === compactRevision)
  }

  /** Adds a page of keys as of the snapshot's revision. */
  #addKeys(chunk: Chunk, position: ExportPosition): ExportPosition {
    const { keys, last } = readKeysPage(this.#store, this.header, position.key, chunk)
    chunk.message.keys = keys
    // A chunk holds at most one page of keys.
    chunk.bytes = 0
    return last === null ? { ...position, stage: ExportStage.Leases } : { ...position, key: last }
  }

  /**
   * Adds a page of leases. It covers the leases that existed when the snapshot started, even if
   * they have been revoked since.
   */
  #addLeases(chunk: Chunk, position: ExportPosition): ExportPosition {
    const last = position.lease.length === 0 ? null : leaseIdFromBytes(position.lease)
    const page = listLeases(this.#store.sql, last, LEASE_PAGE)
    const end =
      page.length < LEASE_PAGE ? null : leaseBytes((page[page.length - 1] as GrantedLease).id)
    const revoked = this.#revoked.filter((lease) => {
      const id = leaseBytes(lease.id)
      return compareBytes(id, position.lease) > 0 && (end === null || compareBytes(id, end) <= 0)
    })
    for (const lease of [...page.filter((l) => l.index <= this.header.index), ...revoked]) {
      chunk.message.leases.push({
        id: leaseBytes(lease.id),
        ttl: lease.ttl,
        index: lease.index,
        due: lease.due,
        ...(lease.fixed && { fixed: true }),
      })
      chunk.rows--
      chunk.bytes -= LEASE_BYTES
    }
    return end === null ? { ...position, stage: ExportStage.Auth } : { ...position, lease: end }
  }

  #addAuthRows(chunk: Chunk, position: ExportPosition): ExportPosition | null {
    let i = position.auth
    for (; i < this.#authRows.length && chunk.rows > 0 && chunk.bytes > 0; i++) {
      const row = this.#authRows[i] as AuthRow
      chunk.message.auth.push({ ...row })
      chunk.rows--
      chunk.bytes -= row.key.length + row.data.length + 10
    }
    return i < this.#authRows.length ? { ...position, auth: i } : null
  }
}
