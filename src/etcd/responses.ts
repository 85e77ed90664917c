/**
 * Encodes the store's response types as etcd messages. Each encoder takes the header of the member
 * that is responding. Operations nested in a transaction do not get that header, only the
 * `headerRevision` that the store reports.
 */
import type {
  DeleteRangeResponse,
  KeyValue,
  OpResponse,
  PutResponse,
  RangeResponse,
  TxnResponse,
} from '../mvcc/model/types.ts'
import { ReverseWriter } from '../proto/wire.ts'
import {
  type ClusterId,
  type LeaseId,
  type LogIndex,
  type MemberId,
  NO_LEASE,
  type Revision,
  type Term,
} from '../types.ts'

/**
 * A response header, which identifies the responding member and its revision. A revision of 0 is
 * left out of the encoding, as in responses from etcd's Cluster service.
 */
export interface Header {
  readonly clusterId: ClusterId
  readonly memberId: MemberId
  readonly revision: Revision
  readonly raftTerm: Term
}

/** Writes the response header, which is field 1 in every response. */
export function writeHeader(w: ReverseWriter, h: Header): void {
  const mark = w.mark
  w.number(4, h.raftTerm)
  w.number(3, h.revision)
  w.bigint(2, h.memberId)
  w.bigint(1, h.clusterId)
  w.submessage(1, mark)
}

/**
 * Writes the header for an operation nested in a transaction. The header contains only the
 * revision, and is empty if `revision` is null.
 */
function writeOpHeader(w: ReverseWriter, revision: Revision | null): void {
  const mark = w.mark
  if (revision !== null) w.number(3, revision)
  w.submessage(1, mark)
}

/** Writes a KeyValue as field `field`. */
export function writeKeyValue(w: ReverseWriter, field: number, kv: KeyValue): void {
  const mark = w.mark
  w.bigint(6, kv.lease)
  w.bytes(5, kv.value)
  w.number(4, kv.version)
  w.number(3, kv.modRevision)
  w.number(2, kv.createRevision)
  w.bytes(1, kv.key)
  w.submessage(field, mark)
}

function writeKeyValues(w: ReverseWriter, field: number, kvs: readonly KeyValue[]): void {
  for (let i = kvs.length - 1; i >= 0; i--) writeKeyValue(w, field, kvs[i] as KeyValue)
}

/** Writes a response without its header. */
function writeResponse(
  w: ReverseWriter,
  response: RangeResponse | PutResponse | DeleteRangeResponse | TxnResponse,
): void {
  if (response.kind === 'range') {
    w.number(4, response.count)
    w.bool(3, response.more)
    writeKeyValues(w, 2, response.kvs)
  } else if (response.kind === 'put') {
    if (response.prevKv !== null) writeKeyValue(w, 2, response.prevKv)
  } else if (response.kind === 'deleteRange') {
    writeKeyValues(w, 3, response.prevKvs)
    w.number(2, response.deleted)
  } else {
    for (let i = response.responses.length - 1; i >= 0; i--)
      writeOp(w, response.responses[i] as OpResponse)
    w.bool(2, response.succeeded)
  }
}

const OP_FIELD = { range: 1, put: 2, deleteRange: 3, txn: 4 } as const

function writeOp(w: ReverseWriter, response: OpResponse): void {
  const op = w.mark
  writeResponse(w, response)
  writeOpHeader(w, response.headerRevision)
  w.submessage(OP_FIELD[response.kind], op)
  w.submessage(3, op)
}

/** Estimates the encoded size of key-value pairs, so that the buffer rarely has to grow. */
function estimateSize(kvs: readonly KeyValue[]): number {
  let n = 96
  for (const kv of kvs) n += kv.key.length + kv.value.length + 40
  return n
}

/** Estimates the encoded size of an operation's response. */
function estimateOpSize(response: OpResponse): number {
  if (response.kind === 'range') return estimateSize(response.kvs)
  if (response.kind === 'deleteRange') return estimateSize(response.prevKvs)
  if (response.kind === 'put')
    return response.prevKv === null ? 96 : estimateSize([response.prevKv])
  return estimateTxnSize(response)
}

function estimateTxnSize({ responses }: TxnResponse): number {
  return responses.reduce((n, response) => n + estimateOpSize(response), 96)
}

function encode(
  h: Header,
  response: RangeResponse | PutResponse | DeleteRangeResponse | TxnResponse,
  capacity: number,
): Uint8Array {
  const w = new ReverseWriter(capacity)
  writeResponse(w, response)
  writeHeader(w, h)
  return w.view()
}

export function encodeRangeResponse(h: Header, response: RangeResponse): Uint8Array {
  return encode(h, response, estimateSize(response.kvs))
}

/** Encodes a continuation page of a range response, which has only key-value pairs. */
export function encodeRangePage(kvs: readonly KeyValue[]): Uint8Array {
  const w = new ReverseWriter(estimateSize(kvs))
  writeKeyValues(w, 2, kvs)
  return w.view()
}

export function encodePutResponse(h: Header, response: PutResponse): Uint8Array {
  return encode(h, response, response.prevKv === null ? 64 : estimateSize([response.prevKv]))
}

export function encodeDeleteRangeResponse(h: Header, response: DeleteRangeResponse): Uint8Array {
  return encode(h, response, estimateSize(response.prevKvs))
}

export function encodeTxnResponse(h: Header, response: TxnResponse): Uint8Array {
  return encode(h, response, estimateTxnSize(response))
}

/** Encodes a response that has only a header. */
export function encodeHeader(h: Header): Uint8Array {
  const w = new ReverseWriter(64)
  writeHeader(w, h)
  return w.finish()
}

export function encodeCompactionResponse(h: Header): Uint8Array {
  return encodeHeader(h)
}

export function encodeLeaseRevokeResponse(h: Header): Uint8Array {
  return encodeHeader(h)
}

/** Encodes a grant or keepalive response. Both use the same fields for the ID and the TTL. */
function encodeLease(h: Header, id: LeaseId, ttl: number): Uint8Array {
  const w = new ReverseWriter(96)
  w.number(3, ttl)
  w.bigint(2, id)
  writeHeader(w, h)
  return w.finish()
}

export function encodeLeaseGrantResponse(h: Header, id: LeaseId, ttl: number): Uint8Array {
  return encodeLease(h, id, ttl)
}

/** A TTL of 0 means that the lease does not exist. */
export function encodeLeaseKeepAliveResponse(h: Header, id: LeaseId, ttl: number): Uint8Array {
  return encodeLease(h, id, ttl)
}

export interface LeaseTimeToLiveResponse {
  readonly id: LeaseId
  /** The remaining seconds, or -1 if the lease does not exist. */
  readonly ttl: number
  readonly grantedTtl: number
  readonly keys: readonly Uint8Array[]
}

export function encodeLeaseTimeToLiveResponse(
  h: Header,
  response: LeaseTimeToLiveResponse,
): Uint8Array {
  const w = new ReverseWriter()
  for (let i = response.keys.length - 1; i >= 0; i--)
    w.bytesPresent(5, response.keys[i] as Uint8Array)
  w.number(4, response.grantedTtl)
  w.number(3, response.ttl)
  w.bigint(2, response.id)
  writeHeader(w, h)
  return w.finish()
}

export function encodeLeaseLeasesResponse(h: Header, ids: readonly LeaseId[]): Uint8Array {
  const w = new ReverseWriter(96 + ids.length * 13)
  for (let i = ids.length - 1; i >= 0; i--) {
    const mark = w.mark
    w.bigint(1, ids[i] ?? NO_LEASE)
    w.submessage(2, mark)
  }
  writeHeader(w, h)
  return w.finish()
}

export interface StatusResponse {
  readonly version: string
  readonly dbSize: number
  readonly leader: MemberId
  readonly raftIndex: LogIndex
  readonly raftTerm: Term
  readonly raftAppliedIndex: LogIndex
  readonly errors: readonly string[]
  readonly dbSizeInUse: number
  readonly isLearner: boolean
  readonly storageVersion: string
  readonly dbSizeQuota: number
  /** The target version of a downgrade in progress, or null if there is none. */
  readonly downgradeTarget: string | null
}

export function encodeStatusResponse(h: Header, response: StatusResponse): Uint8Array {
  const w = new ReverseWriter()
  const mark = w.mark
  if (response.downgradeTarget !== null) {
    w.string(2, response.downgradeTarget)
    w.bool(1, true)
  }
  w.submessage(13, mark)
  w.number(12, response.dbSizeQuota)
  w.string(11, response.storageVersion)
  w.bool(10, response.isLearner)
  w.number(9, response.dbSizeInUse)
  for (let i = response.errors.length - 1; i >= 0; i--)
    w.stringPresent(8, response.errors[i] as string)
  w.number(7, response.raftAppliedIndex)
  w.number(6, response.raftTerm)
  w.number(5, response.raftIndex)
  w.bigint(4, response.leader)
  w.number(3, response.dbSize)
  w.string(2, response.version)
  writeHeader(w, h)
  return w.finish()
}

export interface HashKVResponse {
  /** An unsigned 32-bit integer. */
  readonly hash: number
  /** −1 if the store has never been compacted. */
  readonly compactRevision: Revision
  readonly hashRevision: Revision
}

export function encodeHashKVResponse(h: Header, response: HashKVResponse): Uint8Array {
  const w = new ReverseWriter(96)
  w.number(4, response.hashRevision)
  w.number(3, response.compactRevision)
  w.number(2, response.hash >>> 0)
  writeHeader(w, h)
  return w.finish()
}

/** A member as reported by etcd's Cluster service. */
export interface EtcdMember {
  readonly id: MemberId
  readonly name: string
  readonly peerUrls: readonly string[]
  readonly clientUrls: readonly string[]
  readonly isLearner: boolean
}

/** Writes a Member as field `field`. */
export function writeMember(w: ReverseWriter, field: number, m: EtcdMember): void {
  const mark = w.mark
  w.bool(5, m.isLearner)
  for (let k = m.clientUrls.length - 1; k >= 0; k--) w.stringPresent(4, m.clientUrls[k] as string)
  for (let k = m.peerUrls.length - 1; k >= 0; k--) w.stringPresent(3, m.peerUrls[k] as string)
  w.string(2, m.name)
  w.bigint(1, m.id)
  w.submessage(field, mark)
}

/** Pass a header with revision 0, because etcd omits the revision from this response. */
export function encodeMemberListResponse(h: Header, members: readonly EtcdMember[]): Uint8Array {
  const w = new ReverseWriter(512)
  for (let i = members.length - 1; i >= 0; i--) writeMember(w, 2, members[i] as EtcdMember)
  writeHeader(w, h)
  return w.finish()
}
