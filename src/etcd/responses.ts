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
  response: RangeResponse | PutResponse | DeleteRangeResponse | TxnResponse | OpResponse,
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
  } else if (response.kind === 'increment') {
    w.bigint(2, response.value)
  } else {
    for (let i = response.responses.length - 1; i >= 0; i--)
      writeOp(w, response.responses[i] as OpResponse)
    w.bool(2, response.succeeded)
  }
}

const OP_FIELD = { range: 1, put: 2, deleteRange: 3, txn: 4, increment: 110 } as const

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
  return response.kind === 'increment' ? 96 : estimateTxnSize(response)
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
export function encodeHeaderResponse(h: Header): Uint8Array {
  const w = new ReverseWriter(64)
  writeHeader(w, h)
  return w.finish()
}

/** Encodes a grant or keepalive response. A TTL of 0 means that the lease does not exist. */
export function encodeLeaseResponse(h: Header, id: LeaseId, ttl: number): Uint8Array {
  const w = new ReverseWriter(96)
  w.number(3, ttl)
  w.bigint(2, id)
  writeHeader(w, h)
  return w.finish()
}

/** Avoids an object per lease, because there may be hundreds of thousands. */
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
