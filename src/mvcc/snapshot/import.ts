/**
 * Imports a snapshot. The import first removes conflicting rows and then writes the chunks. The new
 * data stays invisible until the last chunk arrives.
 */
import { commitStagedAuth, dropStagedAuth, stageAuth } from '../../auth/index.ts'
import { EMPTY, equalBytes } from '../../base/bytes.ts'
import { hexOf } from '../../base/hex.ts'
import { blob, firstRow } from '../../base/sql.ts'
import {
  attach,
  detach,
  dropStagedLeases,
  findLease,
  installStagedLeases,
  leaseIdFromBytes,
  listUnstaged,
  removeLease,
  stageLease,
} from '../../lease/index.ts'
import type { SqlValue } from '../../ports.ts'
import { quorate } from '../../proto/generated/storage.js'
import { toNumber } from '../../proto/int64.ts'
import { higher, logIndex, MAX_REVISION, NO_LEASE, revision } from '../../types.ts'
import { KeyFilter } from '../model/key-filter.ts'
import { NO_OLDER } from '../model/older-versions.ts'
import type { StoreState } from '../state/store-state.ts'
import { newestRow, removeRow, removeRows, rowAt, storedVersion } from '../tables/history-table.ts'
import { removeKey, writeNewest } from '../tables/key-table.ts'
import {
  type ImportRow,
  removeImport,
  removeJob,
  removeSegments,
  removeSweepTimes,
  writeCompact,
  writeImport,
} from '../tables/meta.ts'
import { originAt } from '../tables/origin.ts'
import { decodeRecords, recordToVersion, type StoredVersion } from '../tables/record.ts'
import { STORE_FORMAT } from '../tables/schema.ts'
import { fillTables, type SentRow } from './fill.ts'
import {
  decodeSnapshotMessage,
  headerFromState,
  headerToState,
  SnapshotFormatError,
  type SnapshotHeader,
} from './format.ts'
import { importKeys } from './snapshot-keys.ts'

const wire = quorate.storage

/** The state of an incoming snapshot. It survives a restart. */
export interface ImportState {
  readonly header: SnapshotHeader
  /** The ID that the caller passed to `beginImport` to identify the snapshot and its sender. */
  readonly id: Uint8Array
  /**
   * True while old rows are being removed. Call `importSlice` until it returns true, then request
   * chunks.
   */
  readonly clearing: boolean
  /** True while the import is being aborted. Call `abortImport` until it returns true. */
  readonly aborting: boolean
  /** The cursor of the next chunk to request. */
  readonly cursor: Uint8Array
}

export function importState(store: StoreState): ImportState | null {
  const { importing } = store
  if (importing === null) return null
  const { id, header, clearing, aborting, cursor } = importing
  return { header: headerFromState(header), id, clearing, aborting, cursor }
}

export function beginImport(store: StoreState, id: Uint8Array, header: SnapshotHeader): void {
  const full = header.fromRevision === 0
  if (!full && store.restoring)
    throw new Error('an unfinished full snapshot can only be followed by another full snapshot')
  if (
    !full &&
    (header.fromRevision !== store.revision || header.fromIndex !== store.appliedIndex)
  ) {
    const at = `revision ${store.revision}, index ${store.appliedIndex}`
    throw new Error(
      `the snapshot starts from revision ${header.fromRevision}, index ${header.fromIndex}; this store is at ${at}`,
    )
  }
  store.flush()
  // A full import removes all the data that open exports depend on.
  if (full) for (const hold of store.exports) hold.close()
  store.importing = {
    id,
    header: headerToState(header),
    clearing: true,
    cursor: EMPTY,
    aborting: false,
    ...(full && !header.withKeys ? { seenKeys: new KeyFilter() } : {}),
  }
  store.job = null
  removeJob(store.sql)
  writeImport(store.sql, store.importing)
  store.reload()
}

/** Runs one slice of clearing. Returns true when the store is ready for chunks. */
export function importSlice(store: StoreState, rowBudget: number): boolean {
  const state = currentImport(store)
  if (state.aborting) throw new Error('the import is being aborted')
  if (!state.clearing) return true
  if (!clear(store, state, rowBudget)) return false
  state.clearing = false
  writeImport(store.sql, state)
  return true
}

/**
 * Runs one slice of work to abort an import. Returns true when the abort is complete. The store is
 * then back in its previous state, or empty if a full import had already cleared it.
 */
export function abortImport(store: StoreState, rowBudget: number): boolean {
  const state = currentImport(store)
  if (!state.aborting) {
    state.aborting = true
    writeImport(store.sql, state)
  }
  if (!clear(store, state, rowBudget)) return false
  removeImport(store.sql)
  store.importing = null
  store.reload()
  return true
}

function currentImport(store: StoreState): ImportRow {
  if (store.importing === null) throw new Error('no snapshot is being received')
  return store.importing
}

/** Returns a chunk's own cursor and the next chunk's cursor, in hex. */
export function chunkCursors(data: Uint8Array): { readonly cursor: string; readonly next: string } {
  const { cursor, next } = wire.SnapshotChunk.decode(data)
  return { cursor: hexOf(cursor), next: hexOf(next) }
}

/** Imports the next chunk. Returns true if it was the last one and the new state is visible. */
export function importChunk(store: StoreState, data: Uint8Array): boolean {
  const state = currentImport(store)
  const chunk = decodeSnapshotMessage(wire.SnapshotChunk, data)
  if (state.clearing || state.aborting) throw new Error('the store is not ready for chunks')
  if (!equalBytes(chunk.cursor, state.cursor))
    throw new Error('the chunk does not match the requested cursor')
  if ((chunk.storeFormat?.version ?? 0) > STORE_FORMAT) throw new SnapshotFormatError()
  const rows = chunk.rows.map(decodeRow)
  if (state.header.withKeys) for (const row of rows) store.history.add(row.rev, row)
  else if (state.header.fromRevision === 0) fillTables(store, rows, state.seenKeys ?? null)
  else appendRows(store, rows)
  if (chunk.keys) importKeys(store.sql, chunk.keys)
  for (const lease of chunk.leases) {
    const index = logIndex(toNumber(lease.index))
    const id = leaseIdFromBytes(lease.id ?? EMPTY)
    const fixed = lease.fixed ?? false
    stageLease(store.sql, { id, ttl: toNumber(lease.ttl), index, due: toNumber(lease.due), fixed })
  }
  for (const { kind, key, data } of chunk.auth)
    stageAuth(store.sql, { kind: kind ?? 0, key: key ?? EMPTY, data: data ?? EMPTY })
  if (chunk.next.length > 0) {
    state.cursor = chunk.next
    writeImport(store.sql, state)
    return false
  }
  finish(store, state)
  return true
}

function decodeRow(row: quorate.storage.SnapshotRow.$Properties): SentRow {
  const entries = row.entries ?? EMPTY
  return {
    rev: revision(toNumber(row.rev)),
    idx: logIndex(toNumber(row.idx)),
    sub: toNumber(row.sub),
    entries: entries.length === 0 ? null : entries,
    versions: row.versions?.length ? row.versions : null,
  }
}

/** Appends the history rows of an incremental snapshot. */
function appendRows({ versions, writer }: StoreState, rows: readonly SentRow[]): void {
  const sent = rows.map((row) =>
    decodeRecords(row.versions ?? EMPTY).map((record, i, records) => ({
      version: recordToVersion(record),
      origin: originAt(records, i),
    })),
  )
  versions.prefetch(sent.flat().map(({ version }) => version.key))
  for (const [i, { rev, idx, entries }] of rows.entries()) {
    for (const { version, origin } of sent[i] ?? [])
      writer.write(version, versions.newest(version.key), origin)
    // Keep the row's revision even if its last versions were compacted, so that rows stay in order.
    versions.flushHistory(rev, idx, entries, rev)
  }
  versions.flushKeys()
}

/** Makes the imported state visible, in the same transaction as the last chunk. */
function finish(store: StoreState, state: ImportRow): void {
  const { sql, compact, exports } = store
  // Notify open exports of the leases that this snapshot removes. The snapshot replaces the entries
  // that revoked them, so this member will not apply those entries.
  if (exports.size > 0)
    for (const lease of listUnstaged(sql)) for (const hold of exports) hold.leaseRevoked(lease)
  installStagedLeases(sql)
  removeSweepTimes(sql)
  commitStagedAuth(sql)
  const { compacted, fromRevision, unpurged, revision: current, index } = state.header
  if (fromRevision === 0) {
    store.compact = {
      compacted,
      purged: unpurged ? revision(0) : higher(revision(0), compacted),
      target: revision(0),
      // No reader can have pinned this new state, so compaction needs no grace period.
      waiting: higher(revision(0), compacted),
      waitingUntil: 0,
    }
  } else compact.compacted = higher(compact.compacted, compacted)
  writeCompact(sql, store.compact)
  // The newest row must record the revision and the applied index.
  const newest = newestRow(sql, current)
  if (newest === null || newest.key.rev < current || newest.idx < index)
    store.history.add(current, { sub: 0, idx: index, entries: null, versions: null })
  removeImport(sql)
  store.importing = null
  store.reload()
}

/** Removes rows that would conflict with the snapshot. Returns true when none remain. */
function clear(store: StoreState, state: ImportRow, rowBudget: number): boolean {
  const done =
    state.header.fromRevision === 0 ? wipe(store, rowBudget) : undo(store, state, rowBudget)
  if (done) {
    dropStagedLeases(store.sql)
    dropStagedAuth(store.sql)
  }
  return done
}

/**
 * Rolls the store back to the import's base state. It removes any rows written since then by an
 * import or an unfinished entry, newest first.
 */
function undo(store: StoreState, state: ImportRow, rowBudget: number): boolean {
  const { sql } = store
  const { fromRevision, fromIndex } = state.header
  let rows = Math.max(1, rowBudget)
  while (rows > 0) {
    const newest = newestRow(sql, MAX_REVISION)
    if (newest === null || newest.key.rev < fromRevision) return true
    if (newest.key.rev === fromRevision && newest.idx <= fromIndex) return true
    const row = rowAt(sql, newest.key)
    const records = row.versions === null ? [] : decodeRecords(blob(row.versions))
    for (const record of records.reverse()) undoVersion(store, record, fromIndex)
    removeRow(sql, newest.key)
    rows -= 1 + 2 * records.length
  }
  return false
}

/** Rolls back a version, so that its predecessor is the key's newest version again. */
function undoVersion(store: StoreState, record: StoredVersion, fromIndex: number): void {
  const { sql, versions } = store
  const { key, lease } = recordToVersion(record)
  versions.invalidateKey(key)
  const before = record.prev === null ? null : storedVersion(sql, record.prev.rev, record.prev.sub)
  if (before === null) removeKey(sql, key, record.rev, record.sub)
  else {
    const version = recordToVersion(before)
    // The skew-binary list's roots cannot be restored here. Lookups will follow the links in the
    // history instead.
    const older = before.prev === null ? NO_OLDER : [{ ...before.prev, weight: 1 }]
    writeNewest(sql, [{ ...version, size: version.value.length, older }])
    if (version.lease !== NO_LEASE) attach(sql, version.lease, key)
  }
  if (lease === NO_LEASE || (before !== null && lease === recordToVersion(before).lease)) return
  detach(sql, lease, key)
  // An unfinished increment has granted this lease. If it runs again, it must find the ID unused.
  if ((findLease(sql, lease)?.index ?? 0) > fromIndex) removeLease(sql, lease)
}

interface Wipe {
  /** Finds the row at a given offset. */
  readonly find: string
  /** Deletes the rows up to and including that row. */
  readonly before: string
  readonly bind: (row: SqlValue[]) => SqlValue[]
  readonly all: string
}

const WIPES: readonly Wipe[] = [
  {
    find: 'SELECT key FROM key ORDER BY key LIMIT 1 OFFSET +?',
    before: 'DELETE FROM key WHERE key <= +?',
    bind: (row) => [blob(row[0])],
    all: 'DELETE FROM key',
  },
  {
    find: 'SELECT lease, key FROM lease_key ORDER BY lease, key LIMIT 1 OFFSET +?',
    before: 'DELETE FROM lease_key WHERE (lease, key) <= (+?, +?)',
    bind: (row) => [blob(row[0]), blob(row[1])],
    all: 'DELETE FROM lease_key',
  },
  {
    find: 'SELECT id FROM lease ORDER BY id LIMIT 1 OFFSET +?',
    before: 'DELETE FROM lease WHERE id <= +?',
    bind: (row) => [blob(row[0])],
    all: 'DELETE FROM lease',
  },
]

/** Deletes all data, one table at a time. */
function wipe(store: StoreState, rowBudget: number): boolean {
  const { sql } = store
  if (!removeRows(sql, Math.max(1, rowBudget))) return false
  for (const table of WIPES) {
    const row = firstRow(sql.query(table.find, Math.max(1, rowBudget)))
    if (row !== null) {
      sql.run(table.before, ...table.bind(row))
      return false
    }
    sql.run(table.all)
  }
  removeSegments(sql)
  return true
}
