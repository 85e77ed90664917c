/**
 * Codecs for etcd's Lock and Election services. The edge implements these services on top of other
 * RPCs, so this file also decodes the parts of those responses that it needs.
 */

import { ReverseWriter } from '../proto/wire.ts'
import { type LeaseId, leaseId, type Revision, revision } from '../types.ts'
import { Fields } from './fields.ts'

/** The key of an election's current or former leader. */
export interface LeaderKey {
  readonly name: Uint8Array
  readonly key: Uint8Array
  /** The key's create revision. */
  readonly rev: bigint
  readonly lease: LeaseId
}

export interface LockRequest {
  readonly name: Uint8Array
  readonly lease: LeaseId
}

export interface CampaignRequest extends LockRequest {
  readonly value: Uint8Array
}

export interface ProclaimRequest {
  /** Null if the field is absent. */
  readonly leader: LeaderKey | null
  readonly value: Uint8Array
}

export function decodeLock(message: Uint8Array): LockRequest {
  const f = new Fields(message)
  return { name: f.bytes(1), lease: leaseId(f.bigint(2)) }
}

export function decodeUnlock(message: Uint8Array): Uint8Array {
  return new Fields(message).bytes(1)
}

export function decodeCampaign(message: Uint8Array): CampaignRequest {
  return { ...decodeLock(message), value: new Fields(message).bytes(3) }
}

/** Decodes a ProclaimRequest, or a ResignRequest, which is the same without a value. */
export function decodeProclaim(message: Uint8Array): ProclaimRequest {
  const f = new Fields(message)
  const leader = f.message(1)
  return { leader: leader === null ? null : decodeLeaderKey(leader), value: f.bytes(2) }
}

function decodeLeaderKey(message: Uint8Array): LeaderKey {
  const f = new Fields(message)
  return { name: f.bytes(1), key: f.bytes(2), rev: f.bigint(3), lease: leaseId(f.bigint(4)) }
}

/** Returns the election name in a LeaderRequest. */
export function decodeLeader(message: Uint8Array): Uint8Array {
  return new Fields(message).bytes(1)
}

/** A key-value pair decoded from a response. */
export interface DecodedKeyValue {
  readonly key: Uint8Array
  readonly value: Uint8Array
  readonly createRevision: bigint
  readonly modRevision: bigint
  /** The whole KeyValue, encoded. */
  readonly wire: Uint8Array
}

export interface RangeResult {
  /** The encoded header. */
  readonly header: Uint8Array
  readonly revision: Revision
  readonly kvs: readonly DecodedKeyValue[]
}

export interface TxnResult {
  readonly header: Uint8Array
  readonly revision: Revision
  readonly succeeded: boolean
  /** The results of the transaction's range operations, in order. */
  readonly ranges: readonly RangeResult[]
}

/** Returns the encoded header of any response. */
export function decodeHeader(message: Uint8Array): Uint8Array {
  return new Fields(message).bytes(1)
}

function decodeRevision(header: Uint8Array): Revision {
  return revision(Number(new Fields(header).bigint(3)))
}

export function decodeKeyValue(wire: Uint8Array): DecodedKeyValue {
  const f = new Fields(wire)
  return {
    key: f.bytes(1),
    value: f.bytes(5),
    createRevision: f.bigint(2),
    modRevision: f.bigint(3),
    wire,
  }
}

export function decodeRangeResponse(message: Uint8Array): RangeResult {
  const f = new Fields(message)
  const header = f.bytes(1)
  return { header, revision: decodeRevision(header), kvs: f.list(2).map(decodeKeyValue) }
}

export function decodeTxnResponse(message: Uint8Array): TxnResult {
  const f = new Fields(message)
  const header = f.bytes(1)
  const ranges: RangeResult[] = []
  for (const op of f.list(3)) {
    const range = new Fields(op).message(1)
    if (range !== null) ranges.push(decodeRangeResponse(range))
  }
  return { header, revision: decodeRevision(header), succeeded: f.bigint(2) !== 0n, ranges }
}

/** Returns the ID of the granted lease. */
export function decodeLeaseGrantResponse(message: Uint8Array): LeaseId {
  return leaseId(new Fields(message).bigint(2))
}

/** Encodes a response that has only a header. */
export function encodeHeaderOnlyResponse(header: Uint8Array): Uint8Array {
  const w = new ReverseWriter()
  w.bytesPresent(1, header)
  return w.finish()
}

export function encodeLockResponse(header: Uint8Array, key: Uint8Array): Uint8Array {
  const w = new ReverseWriter()
  w.bytes(2, key)
  w.bytesPresent(1, header)
  return w.finish()
}

export function encodeCampaignResponse(header: Uint8Array, leader: LeaderKey): Uint8Array {
  const w = new ReverseWriter()
  const { mark } = w
  w.bigint(4, leader.lease)
  w.bigint(3, leader.rev)
  w.bytes(2, leader.key)
  w.bytes(1, leader.name)
  w.submessage(2, mark)
  w.bytesPresent(1, header)
  return w.finish()
}

export function encodeLeaderResponse(header: Uint8Array, kv: DecodedKeyValue): Uint8Array {
  const w = new ReverseWriter(kv.wire.length + 128)
  w.bytesPresent(2, kv.wire)
  w.bytesPresent(1, header)
  return w.finish()
}

/** Returns a copy of an encoded ResponseHeader with a different revision. */
export function headerWithRevision(header: Uint8Array, at: bigint): Uint8Array {
  const f = new Fields(header)
  const w = new ReverseWriter()
  for (const field of [4, 3, 2, 1]) w.bigint(field, field === 3 ? at : f.bigint(field))
  return w.finish()
}

/** Encodes a WatchRequest that creates a watch. An empty `rangeEnd` watches one key. */
export function encodeWatchCreate(key: Uint8Array, rangeEnd: Uint8Array, from: number): Uint8Array {
  const w = new ReverseWriter()
  const { mark } = w
  w.number(3, from)
  w.bytes(2, rangeEnd)
  w.bytes(1, key)
  w.submessage(1, mark)
  return w.finish()
}

export interface WatchedEvent {
  /** The encoded header of the response that carried the event. */
  readonly header: Uint8Array
  readonly isDelete: boolean
  readonly kv: DecodedKeyValue
}

export function decodeWatchResponse(message: Uint8Array): {
  readonly canceled: boolean
  readonly events: readonly WatchedEvent[]
} {
  const f = new Fields(message)
  const events = f.list(11).map((bytes) => {
    const event = new Fields(bytes)
    return {
      header: f.bytes(1),
      isDelete: event.int32(1) === 1,
      kv: decodeKeyValue(event.bytes(2)),
    }
  })
  return { canceled: f.bigint(4) !== 0n, events }
}
