/** The snapshot format, shared by the sender and the receiver. */
import { Code, EtcdError } from '../../errors/index.ts'
import { quorate } from '../../proto/generated/storage.js'
import { toNumber } from '../../proto/int64.ts'
import { decodeMessage } from '../../proto/wire.ts'
import { type LogIndex, logIndex, type Revision, revision } from '../../types.ts'
import type { RowKey } from '../tables/history-table.ts'
import type { SnapshotHeaderState } from '../tables/meta.ts'

const wire = quorate.storage

/** The format of the headers and chunks that this version sends and accepts. */
export const SNAPSHOT_FORMAT = 2

/**
 * Describes the state that a snapshot contains and, for an incremental snapshot, the state that it
 * starts from. `fromRevision` and `fromIndex` are 0 for a full snapshot.
 */
export interface SnapshotHeader {
  readonly index: LogIndex
  readonly revision: Revision
  readonly compactRevision: Revision
  readonly fromRevision: Revision
  readonly fromIndex: LogIndex
  /** Whether the snapshot may still contain compacted versions. */
  readonly unpurged: boolean
  /**
   * If true, the keys are sent after the history, and the receiver does not have to derive them
   * from the history.
   */
  readonly withKeys: boolean
}

export function headerToState(h: SnapshotHeader): SnapshotHeaderState {
  return {
    index: h.index,
    revision: h.revision,
    compacted: h.compactRevision,
    fromRevision: h.fromRevision,
    fromIndex: h.fromIndex,
    unpurged: h.unpurged,
    withKeys: h.withKeys,
  }
}

export function headerFromState(h: SnapshotHeaderState): SnapshotHeader {
  return {
    index: h.index,
    revision: h.revision,
    compactRevision: h.compacted,
    fromRevision: h.fromRevision,
    fromIndex: h.fromIndex,
    unpurged: h.unpurged,
    withKeys: h.withKeys,
  }
}

export function encodeSnapshotHeader(h: SnapshotHeader): Uint8Array {
  return wire.SnapshotHeader.encode({ format: SNAPSHOT_FORMAT, ...headerToState(h) }).finish()
}

/** Thrown during a rolling deployment if the sender uses a different snapshot format. */
export class SnapshotFormatError extends EtcdError {
  constructor() {
    super(
      Code.Unavailable,
      'quorate: the snapshot is from a different version; retry after the deployment finishes',
    )
    this.name = 'SnapshotFormatError'
  }
}

/**
 * Decodes a snapshot header or chunk.
 * @throws SnapshotFormatError
 */
export function decodeSnapshotMessage<T extends { readonly format: number }>(
  type: { readonly decode: (bytes: Uint8Array) => T },
  bytes: Uint8Array,
): T {
  const sent = decodeMessage(type, bytes)
  if (sent.format !== SNAPSHOT_FORMAT) throw new SnapshotFormatError()
  return sent
}

/** @throws SnapshotFormatError */
export function decodeSnapshotHeader(bytes: Uint8Array): SnapshotHeader {
  const h = decodeSnapshotMessage(wire.SnapshotHeader, bytes)
  return {
    index: logIndex(toNumber(h.index)),
    revision: revision(toNumber(h.revision)),
    compactRevision: revision(toNumber(h.compacted)),
    fromRevision: revision(toNumber(h.fromRevision)),
    fromIndex: logIndex(toNumber(h.fromIndex)),
    unpurged: h.unpurged,
    withKeys: h.withKeys,
  }
}

/** The position at which the next chunk starts. */
export interface ExportPosition {
  readonly stage: ExportStage
  /**
   * The last history row visited. Compaction may since have merged its contents into later rows.
   */
  readonly row: RowKey
  /** The last version visited. `index` is the last log entry visited. */
  readonly rev: Revision
  readonly sub: number
  readonly index: LogIndex
  /** The last key visited. */
  readonly key: Uint8Array
  /** The last lease sent. */
  readonly lease: Uint8Array
  /** The number of auth rows sent. */
  readonly auth: number
}

export const ExportStage = { History: 0, Keys: 3, Leases: 1, Auth: 2 } as const
export type ExportStage = (typeof ExportStage)[keyof typeof ExportStage]

export function encodePosition(p: ExportPosition): Uint8Array {
  return wire.ExportCursor.encode(p).finish()
}

export function decodePosition(bytes: Uint8Array): ExportPosition {
  const c = wire.ExportCursor.decode(bytes)
  return {
    stage: c.stage as ExportStage,
    row: rowKeyOf(c.row),
    rev: revision(toNumber(c.rev)),
    sub: toNumber(c.sub),
    index: logIndex(toNumber(c.index)),
    key: c.key,
    lease: c.lease,
    auth: toNumber(c.auth),
  }
}

function rowKeyOf(message: quorate.storage.RowKey.$Properties | null | undefined): RowKey {
  return {
    rev: revision(toNumber(message?.rev)),
    part: toNumber(message?.part),
  }
}
