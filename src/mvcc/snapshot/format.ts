/** What the sender and the receiver of a snapshot share. */
import { Code, EtcdError } from '../../errors.ts'
import { quorate } from '../../proto/generated/storage.js'
import { toNumber } from '../../proto/int64.ts'
import { decodeMessage } from '../../proto/wire.ts'
import { type LogIndex, logIndex, type Revision, revision } from '../../types.ts'
import type { RowKey } from '../tables/history-table.ts'
import type { SnapshotHeaderState } from '../tables/meta.ts'

const wire = quorate.storage

/** The format of headers and chunks that this code sends and takes. */
export const SNAPSHOT_FORMAT = 2

/** The state that a snapshot holds, and the state from which it starts (0 and 0: from nothing). */
export interface SnapshotHeader {
  readonly index: LogIndex
  readonly revision: Revision
  readonly compactRevision: Revision
  readonly fromRevision: Revision
  readonly fromIndex: LogIndex
  /** The snapshot may still have versions that were compacted. */
  readonly unpurged: boolean
  /** The keys come behind the history: the receiver need not make them of it. */
  readonly withKeys: boolean
}

export function headerState(h: SnapshotHeader): SnapshotHeaderState {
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

export function headerOf(h: SnapshotHeaderState): SnapshotHeader {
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
  return wire.SnapshotHeader.encode({ format: SNAPSHOT_FORMAT, ...headerState(h) }).finish()
}

/** While a deployment goes round: the sender's code writes snapshots in another format. */
export class SnapshotFormatError extends EtcdError {
  constructor() {
    super(
      Code.Unavailable,
      'quorate: the snapshot is of another version: it can be taken after the deployment',
    )
    this.name = 'SnapshotFormatError'
  }
}

/**
 * A header or a chunk.
 * @throws SnapshotFormatError
 */
export function decodeSent<T extends { readonly format: number }>(
  type: { readonly decode: (bytes: Uint8Array) => T },
  bytes: Uint8Array,
): T {
  const sent = decodeMessage(type, bytes)
  if (sent.format !== SNAPSHOT_FORMAT) throw new SnapshotFormatError()
  return sent
}

/** @throws SnapshotFormatError */
export function decodeSnapshotHeader(bytes: Uint8Array): SnapshotHeader {
  const h = decodeSent(wire.SnapshotHeader, bytes)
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

/** Where the next chunk begins. */
export interface ExportPosition {
  readonly stage: ExportStage
  /** The last row of history that was looked at. Rows behind it may come to hold what it held. */
  readonly row: RowKey
  /** The last version that was looked at, and the last log entry. */
  readonly rev: Revision
  readonly sub: number
  readonly index: LogIndex
  /** The last key that was looked at. */
  readonly key: Uint8Array
  /** The last lease that was sent. */
  readonly lease: Uint8Array
  /** How many rows of auth were sent. */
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
