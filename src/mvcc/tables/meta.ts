/**
 * The store's metadata rows: the format, the compaction state, the unfinished entry, the incoming
 * snapshot, the lease sweeps and the saved deduplication window.
 */

import { blob, firstRow } from '../../base/sql.ts'
import type { Sql } from '../../ports.ts'
import { quorate } from '../../proto/generated/storage.js'
import { toNumber } from '../../proto/int64.ts'
import { type LogIndex, logIndex, type Revision, revision } from '../../types.ts'
import type { KeyFilter } from '../model/key-filter.ts'

const wire = quorate.storage

export interface CompactState {
  /** The revision of the last compaction, or −1 if there was none. */
  compacted: Revision
  /** Versions superseded at or before this revision have been removed from disk. 0 if none have. */
  purged: Revision
  /** The revision up to which versions are being removed, or 0 if compaction is idle. */
  target: Revision
  /**
   * Revisions up to this one can be purged once `waitingUntil` (milliseconds since the epoch) has
   * passed. If this is not greater than `purged`, no revisions are waiting.
   */
  waiting: Revision
  waitingUntil: number
}

export interface JobState {
  readonly index: LogIndex
  readonly revision: Revision
  op: number
  lastKey: Uint8Array
  sub: number
  changed: number[]
}

export interface SnapshotHeaderState {
  readonly index: LogIndex
  readonly revision: Revision
  readonly compacted: Revision
  readonly fromRevision: Revision
  readonly fromIndex: LogIndex
  readonly unpurged: boolean
  readonly withKeys: boolean
}

export interface ImportRow {
  readonly id: Uint8Array
  readonly header: SnapshotHeaderState
  clearing: boolean
  cursor: Uint8Array
  aborting: boolean
  /** The keys received so far. The filter is kept only in memory and is absent after a restart. */
  readonly seenKeys?: KeyFilter
}

/** A saved part of the deduplication window. It covers the entries in (after, upTo]. */
export interface Segment {
  readonly slot: number
  readonly after: number
  readonly upTo: number
}

function read(sql: Sql, name: string): Uint8Array | null {
  const row = firstRow(sql.query('SELECT data FROM mvcc_meta WHERE name = +?', name))
  return row === null ? null : blob(row[0])
}

function write(sql: Sql, name: string, data: Uint8Array): void {
  sql.run('INSERT OR REPLACE INTO mvcc_meta(name, data) VALUES (?, ?)', name, data)
}

function remove(sql: Sql, name: string): void {
  sql.run('DELETE FROM mvcc_meta WHERE name = +?', name)
}

/** Throws if a newer version wrote the row in an unsupported format. */
export function checkFormat(subject: string, format: number): void {
  if (format > 1)
    throw new Error(
      `${subject} was written by a newer version: format ${format}, this version supports up to 1`,
    )
}

export function readFormat(sql: Sql): number {
  return wire.Format.decode(read(sql, 'format') ?? new Uint8Array(0)).version
}

export function writeFormat(sql: Sql, version: number): void {
  write(sql, 'format', wire.Format.encode({ version }).finish())
}

export function readCompact(sql: Sql): CompactState {
  const data = read(sql, 'compact')
  if (data === null) {
    return {
      compacted: revision(-1),
      purged: revision(0),
      target: revision(0),
      waiting: revision(0),
      waitingUntil: 0,
    }
  }
  const m = wire.CompactState.decode(data)
  checkFormat('the compaction state', m.format)
  return {
    compacted: revision(toNumber(m.compacted)),
    purged: revision(toNumber(m.purged)),
    target: revision(toNumber(m.target)),
    waiting: revision(toNumber(m.waiting)),
    waitingUntil: toNumber(m.waitingUntil),
  }
}

export function writeCompact(sql: Sql, state: CompactState): void {
  write(sql, 'compact', wire.CompactState.encode({ format: 1, ...state }).finish())
}

const SEGMENTS = "FROM mvcc_meta WHERE name > 'requests ' AND name < 'requests!'"

/** Returns the segments, oldest first. */
export function readSegments(sql: Sql): (Segment & { readonly records: Uint8Array })[] {
  return Array.from(sql.query(`SELECT data ${SEGMENTS}`), ([data]) => {
    const { format, slot, after, upTo, records } = wire.RequestSegment.decode(blob(data))
    checkFormat('a row of request IDs', format)
    return { slot, after: toNumber(after), upTo: toNumber(upTo), records }
  }).sort((a, b) => a.upTo - b.upTo)
}

export function writeSegment(sql: Sql, segment: Segment, records: Uint8Array): void {
  const data = wire.RequestSegment.encode({ format: 1, ...segment, records }).finish()
  write(sql, `requests ${segment.slot}`, data)
}

export function removeSegments(sql: Sql): void {
  sql.run(`DELETE ${SEGMENTS}`)
}

export function readJob(sql: Sql): JobState | null {
  const data = read(sql, 'job')
  if (data === null) return null
  const m = wire.JobState.decode(data)
  checkFormat('the unfinished entry', m.format)
  return {
    index: logIndex(toNumber(m.index)),
    revision: revision(toNumber(m.revision)),
    op: m.op,
    lastKey: m.lastKey,
    sub: toNumber(m.sub),
    changed: m.changed.map(toNumber),
  }
}

export function writeJob(sql: Sql, job: JobState): void {
  write(sql, 'job', wire.JobState.encode({ format: 1, ...job }).finish())
}

export function removeJob(sql: Sql): void {
  remove(sql, 'job')
}

export function readImport(sql: Sql): ImportRow | null {
  const data = read(sql, 'import')
  if (data === null) return null
  const m = wire.ImportState.decode(data)
  checkFormat('the incoming snapshot', m.format)
  const header = m.header ?? {}
  return {
    id: m.id,
    header: {
      index: logIndex(toNumber(header.index)),
      revision: revision(toNumber(header.revision)),
      compacted: revision(toNumber(header.compacted)),
      fromRevision: revision(toNumber(header.fromRevision)),
      fromIndex: logIndex(toNumber(header.fromIndex)),
      unpurged: header.unpurged ?? false,
      withKeys: header.withKeys ?? false,
    },
    clearing: m.clearing,
    cursor: m.cursor,
    aborting: m.aborting,
  }
}

export function writeImport(sql: Sql, state: ImportRow): void {
  const { id, header, clearing, cursor, aborting } = state
  write(
    sql,
    'import',
    wire.ImportState.encode({
      format: 1,
      id,
      header: { format: 1, ...header },
      clearing,
      cursor,
      aborting,
    }).finish(),
  )
}

export function removeImport(sql: Sql): void {
  remove(sql, 'import')
}

const sweepRow = (fixed: boolean): string => (fixed ? 'fixed lease sweep' : 'lease sweep')

/** Returns a time at which no due time of this kind of lease was too late, or null if unknown. */
export function readSweepTime(sql: Sql, fixed: boolean): number | null {
  const data = read(sql, sweepRow(fixed))
  return data === null ? null : toNumber(wire.LeaseSweep.decode(data).time)
}

export function writeSweepTime(sql: Sql, fixed: boolean, time: number): void {
  write(sql, sweepRow(fixed), wire.LeaseSweep.encode({ time }).finish())
}

export function removeSweepTimes(sql: Sql): void {
  for (const fixed of [false, true]) remove(sql, sweepRow(fixed))
}
