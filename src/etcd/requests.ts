/**
 * Decodes etcd requests into the store's types. Decoded bytes are views of the message, not copies.
 * Unknown fields are skipped, and the last value of a duplicated field wins. Invalid input throws
 * `malformed()`.
 */
import { EMPTY } from '../base/bytes.ts'
import { emptyRange } from '../mvcc/model/range-defaults.ts'
import type {
  CompactionRequest,
  Compare,
  DeleteRangeRequest,
  LeaseGrantRequest,
  LeaseRevokeRequest,
  PutRequest,
  RangeRequest,
  RequestOp,
  SortOrder,
  SortTarget,
  TxnRequest,
} from '../mvcc/model/types.ts'
import { CompareTarget } from '../mvcc/model/types.ts'
import { BYTES, malformed, VARINT, WireReader } from '../proto/wire.ts'
import type { LeaseId } from '../types.ts'
import { leaseId, NO_LEASE } from '../types.ts'
import { clamp, decode } from './codec.ts'

/** The maximum nesting depth of transactions, implied by etcd's limit of 128 operations. */
const MAX_TXN_DEPTH = 128

/** The tag of `quorate_message`. */
const MESSAGE = (110 << 3) | BYTES

/** Reads the message of a write. As in proto3, an empty one is the same as none. */
function readMessage(r: WireReader, request: { message?: Uint8Array }): void {
  const message = r.bytes()
  if (message.length > 0) request.message = message
  else if (request.message !== undefined) delete request.message
}

function readLease(r: WireReader): LeaseId {
  const id = r.int64()
  return id === 0n ? NO_LEASE : leaseId(id)
}

type Mutable<T> = { -readonly [K in keyof T]: T[K] }

function readRange(r: WireReader, end: number): RangeRequest {
  const q = emptyRange()
  while (r.pos < end) {
    const tag = r.tag()
    switch (tag) {
      case (1 << 3) | BYTES:
        q.key = r.bytes()
        break
      case (2 << 3) | BYTES:
        q.rangeEnd = r.bytes()
        break
      case (3 << 3) | VARINT:
        q.limit = r.int64Clamped()
        break
      case (4 << 3) | VARINT:
        q.revision = r.int64Clamped()
        break
      case (5 << 3) | VARINT:
        q.sortOrder = r.int32() as SortOrder
        break
      case (6 << 3) | VARINT:
        q.sortTarget = r.int32() as SortTarget
        break
      case (7 << 3) | VARINT:
        q.serializable = r.bool()
        break
      case (8 << 3) | VARINT:
        q.keysOnly = r.bool()
        break
      case (9 << 3) | VARINT:
        q.countOnly = r.bool()
        break
      case (10 << 3) | VARINT:
        q.minModRevision = r.int64Clamped()
        break
      case (11 << 3) | VARINT:
        q.maxModRevision = r.int64Clamped()
        break
      case (12 << 3) | VARINT:
        q.minCreateRevision = r.int64Clamped()
        break
      case (13 << 3) | VARINT:
        q.maxCreateRevision = r.int64Clamped()
        break
      case (101 << 3) | VARINT:
        if (r.bool()) q.noCount = true
        else delete q.noCount
        break
      default:
        r.skip(tag & 7)
    }
  }
  return q
}

function readPut(r: WireReader, end: number): PutRequest {
  const q: Mutable<PutRequest> = {
    kind: 'put',
    key: EMPTY,
    value: EMPTY,
    lease: NO_LEASE,
    prevKv: false,
    ignoreValue: false,
    ignoreLease: false,
  }
  while (r.pos < end) {
    const tag = r.tag()
    switch (tag) {
      case (1 << 3) | BYTES:
        q.key = r.bytes()
        break
      case (2 << 3) | BYTES:
        q.value = r.bytes()
        break
      case (3 << 3) | VARINT:
        q.lease = readLease(r)
        break
      case (4 << 3) | VARINT:
        q.prevKv = r.bool()
        break
      case (5 << 3) | VARINT:
        q.ignoreValue = r.bool()
        break
      case (6 << 3) | VARINT:
        q.ignoreLease = r.bool()
        break
      case MESSAGE:
        readMessage(r, q)
        break
      default:
        r.skip(tag & 7)
    }
  }
  return q
}

function readDeleteRange(r: WireReader, end: number): DeleteRangeRequest {
  const q: Mutable<DeleteRangeRequest> = {
    kind: 'deleteRange',
    key: EMPTY,
    rangeEnd: EMPTY,
    prevKv: false,
  }
  while (r.pos < end) {
    const tag = r.tag()
    if (tag === ((1 << 3) | BYTES)) q.key = r.bytes()
    else if (tag === ((2 << 3) | BYTES)) q.rangeEnd = r.bytes()
    else if (tag === ((3 << 3) | VARINT)) q.prevKv = r.bool()
    else if (tag === MESSAGE) readMessage(r, q)
    else r.skip(tag & 7)
  }
  return q
}

/** Maps each compare target to the oneof field that holds its operand. */
const OPERAND_FIELD: Readonly<Record<number, number>> = {
  [CompareTarget.Version]: 4,
  [CompareTarget.Create]: 5,
  [CompareTarget.Mod]: 6,
  [CompareTarget.Value]: 7,
  [CompareTarget.Lease]: 8,
}

function readCompare(r: WireReader, end: number): Compare {
  let result = 0
  let target = 0
  let key = EMPTY as Uint8Array
  let rangeEnd = EMPTY as Uint8Array
  let unionField = 0
  let union: Uint8Array | bigint = 0n
  while (r.pos < end) {
    const tag = r.tag()
    switch (tag) {
      case (1 << 3) | VARINT:
        result = r.int32()
        break
      case (2 << 3) | VARINT:
        target = r.int32()
        break
      case (3 << 3) | BYTES:
        key = r.bytes()
        break
      case (4 << 3) | VARINT:
      case (5 << 3) | VARINT:
      case (6 << 3) | VARINT:
      case (8 << 3) | VARINT:
        unionField = tag >>> 3
        union = r.int64()
        break
      case (7 << 3) | BYTES:
        unionField = 7
        union = r.bytes()
        break
      case (64 << 3) | BYTES:
        rangeEnd = r.bytes()
        break
      default:
        r.skip(tag & 7)
    }
  }
  const zero = target === CompareTarget.Value ? EMPTY : 0n
  return {
    result,
    target,
    key,
    rangeEnd,
    operand: OPERAND_FIELD[target] === unionField ? union : zero,
  }
}

/** Reads the submessage at the current position with `read`, limiting the reader to its bytes. */
function readSubmessage<T>(r: WireReader, read: (r: WireReader, end: number) => T): T {
  const outer = r.end
  const end = r.submessage()
  r.end = end
  const value = read(r, end)
  r.end = outer
  return value
}

function readRequestOp(r: WireReader, end: number, depth: number): RequestOp {
  let op: RequestOp = { kind: 'empty' }
  let increment: Uint8Array | null = null
  while (r.pos < end) {
    const tag = r.tag()
    if (tag === ((1 << 3) | BYTES)) op = readSubmessage(r, readRange)
    else if (tag === ((2 << 3) | BYTES)) op = readSubmessage(r, readPut)
    else if (tag === ((3 << 3) | BYTES)) op = readSubmessage(r, readDeleteRange)
    else if (tag === ((4 << 3) | BYTES))
      op = readSubmessage(r, (r, end) => readTxn(r, end, depth + 1))
    else if (tag === ((110 << 3) | BYTES)) increment = r.bytes()
    else r.skip(tag & 7)
  }
  // etcd skips the increment, so if the operation also has one of etcd's, that one wins.
  if (increment === null || op.kind !== 'empty') return op
  const request = decode('IncrementRequest', increment)
  return { kind: 'increment', ...request, by: request.by ?? 1n, ttl: clamp(request.ttl) }
}

function readTxn(r: WireReader, end: number, depth: number): TxnRequest {
  if (depth > MAX_TXN_DEPTH) throw malformed()
  const compare: Compare[] = []
  const success: RequestOp[] = []
  const failure: RequestOp[] = []
  const q: Mutable<TxnRequest> = { kind: 'txn', compare, success, failure }
  const readOp = (r: WireReader, end: number): RequestOp => readRequestOp(r, end, depth)
  while (r.pos < end) {
    const tag = r.tag()
    if (tag === ((1 << 3) | BYTES)) compare.push(readSubmessage(r, readCompare))
    else if (tag === ((2 << 3) | BYTES)) success.push(readSubmessage(r, readOp))
    else if (tag === ((3 << 3) | BYTES)) failure.push(readSubmessage(r, readOp))
    else if (tag === MESSAGE) readMessage(r, q)
    else r.skip(tag & 7)
  }
  return q
}

export function decodeRange(message: Uint8Array): RangeRequest {
  return readRange(new WireReader(message), message.length)
}

export function decodePut(message: Uint8Array): PutRequest {
  return readPut(new WireReader(message), message.length)
}

export function decodeDeleteRange(message: Uint8Array): DeleteRangeRequest {
  return readDeleteRange(new WireReader(message), message.length)
}

export function decodeTxn(message: Uint8Array): TxnRequest {
  return readTxn(new WireReader(message), message.length, 0)
}

export function decodeCompaction(message: Uint8Array): CompactionRequest {
  const { revision, physical } = decode('CompactionRequest', message)
  return { kind: 'compaction', revision: clamp(revision), physical }
}

/** Decodes a grant without validating its TTL. An ID of 0 lets the server choose the ID. */
export function decodeLeaseGrant(message: Uint8Array): LeaseGrantRequest {
  const { ID, TTL, quorateFixed } = decode('LeaseGrantRequest', message)
  const request = { kind: 'leaseGrant', id: leaseId(ID), ttl: clamp(TTL) } as const
  return quorateFixed ? { ...request, fixed: true } : request
}

export function decodeLeaseRevoke(message: Uint8Array): LeaseRevokeRequest {
  return { kind: 'leaseRevoke', id: leaseId(decode('LeaseRevokeRequest', message).ID) }
}

export function decodeLeaseKeepAlive(message: Uint8Array): LeaseId {
  return leaseId(decode('LeaseKeepAliveRequest', message).ID)
}

export interface LeaseTimeToLiveRequest {
  readonly id: LeaseId
  /** Whether the response should list the lease's keys. */
  readonly keys: boolean
}

export function decodeLeaseTimeToLive(message: Uint8Array): LeaseTimeToLiveRequest {
  const { ID, keys } = decode('LeaseTimeToLiveRequest', message)
  return { id: leaseId(ID), keys }
}

/** Returns the revision to hash at. A value ≤ 0 means the latest. */
export function decodeHashKV(message: Uint8Array): number {
  return clamp(decode('HashKVRequest', message).revision)
}

/** Returns the request's `linearizable` flag. */
export function decodeMemberList(message: Uint8Array): boolean {
  return decode('MemberListRequest', message).linearizable
}
