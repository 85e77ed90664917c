/** Builders for calls to a member. They set no request ID by default; the sender assigns one. */

import { quorate } from '../../src/proto/generated/member.js'
import { fromU64 } from '../../src/proto/int64.ts'
import { etcd } from '../proto/generated/etcd.js'
import { bytes } from './encoding.ts'
import type { ICall } from './sim-member.ts'

export const { Keepalives, Method } = quorate.member
export type Method = quorate.member.Method
export type Text = string | Uint8Array

/** The fields of a call other than its request, such as credentials, request ID and timeout. */
export type CallMetadata = Omit<ICall, 'method' | 'body'>

interface MessageType {
  encode(message: object): { finish(): Uint8Array }
}

export function call(
  method: Method,
  type: MessageType,
  message: object,
  metadata: CallMetadata = {},
): ICall {
  return { ...metadata, method, body: type.encode(message).finish() }
}

function range(key: Text, rangeEnd?: Text) {
  return { key: bytes(key), ...(rangeEnd === undefined ? {} : { rangeEnd: bytes(rangeEnd) }) }
}

/** Returns a request ID whose 16 bytes all equal `fill`. */
export function fixedId(fill: number): Uint8Array {
  return new Uint8Array(16).fill(fill)
}

/**
 * Returns a distinct request ID for each `n`. Its first half is nonzero because a lease ID may be
 * derived from it.
 */
export function numberedId(n: number): Uint8Array {
  const id = fixedId(7)
  const view = new DataView(id.buffer)
  view.setUint32(4, n)
  view.setUint32(12, n)
  return id
}

/** Builders for the operations of a transaction. */
export const putOp = (key: string, value = 'v'): etcd.IRequestOp => ({
  requestPut: { key: bytes(key), value: bytes(value) },
})
export const rangeOp = (key: Text, rangeEnd?: Text): etcd.IRequestOp => ({
  requestRange: range(key, rangeEnd),
})
export const deleteOp = (key: Text, rangeEnd?: Text): etcd.IRequestOp => ({
  requestDeleteRange: range(key, rangeEnd),
})

/** Builds a transaction that puts `count` keys, named `name(0)`, `name(1)` and so on. */
export function manyPuts(count: number, name: (i: number) => string): ICall {
  return txn(Array.from({ length: count }, (_, i) => putOp(name(i))))
}

export function put(
  key: Text,
  value: Text = 'v',
  metadata: CallMetadata & { readonly lease?: number } = {},
): ICall {
  const { lease, ...rest } = metadata
  return call(Method.PUT, etcd.PutRequest, { key: bytes(key), value: bytes(value), lease }, rest)
}

/** Builds a range call, which is linearizable unless `serializable` is set. */
export function get(
  key: Text,
  metadata: CallMetadata & { readonly serializable?: boolean; readonly rangeEnd?: Text } = {},
): ICall {
  const { serializable, rangeEnd, ...rest } = metadata
  return call(Method.RANGE, etcd.RangeRequest, { ...range(key, rangeEnd), serializable }, rest)
}

export function del(key: Text, metadata: CallMetadata & { readonly rangeEnd?: Text } = {}): ICall {
  const { rangeEnd, ...rest } = metadata
  return call(Method.DELETE_RANGE, etcd.DeleteRangeRequest, range(key, rangeEnd), rest)
}

export function txn(
  success: readonly etcd.IRequestOp[],
  metadata: CallMetadata & { readonly failure?: readonly etcd.IRequestOp[] } = {},
): ICall {
  const { failure, ...rest } = metadata
  return call(Method.TXN, etcd.TxnRequest, { success, failure }, rest)
}

/**
 * Builds a compaction call. If `physical` is set, the member responds only after it has deleted the
 * revisions from disk.
 */
export function compact(
  revision: number,
  metadata: CallMetadata & { readonly physical?: boolean } = {},
): ICall {
  const { physical, ...rest } = metadata
  return call(Method.COMPACT, etcd.CompactionRequest, { revision, physical }, rest)
}

/** Builds the grant of a fixed lease. */
export function grantFixed(id: number, ttl: number, metadata: CallMetadata = {}): ICall {
  const request = { ID: id, TTL: ttl, quorateFixed: true }
  return call(Method.LEASE_GRANT, etcd.LeaseGrantRequest, request, metadata)
}

/** Builds a lease grant call. If `id` is 0, the member chooses the ID. */
export function grant(id: number, ttl: number, metadata: CallMetadata = {}): ICall {
  return call(Method.LEASE_GRANT, etcd.LeaseGrantRequest, { ID: id, TTL: ttl }, metadata)
}

export function revoke(id: number, metadata: CallMetadata = {}): ICall {
  return call(Method.LEASE_REVOKE, etcd.LeaseRevokeRequest, { ID: id }, metadata)
}

export function keepAlive(id: number, metadata: CallMetadata = {}): ICall {
  return call(Method.LEASE_KEEP_ALIVE, etcd.LeaseKeepAliveRequest, { ID: id }, metadata)
}

/** Renews several leases in one call. */
export function keepAlives(ids: readonly number[], metadata: CallMetadata = {}): ICall {
  const messages = ids.map((ID) => etcd.LeaseKeepAliveRequest.encode({ ID }).finish())
  return call(Method.LEASE_KEEP_ALIVES, Keepalives, { messages }, metadata)
}

export function timeToLive(id: number, metadata: CallMetadata = {}): ICall {
  return call(
    Method.LEASE_TIME_TO_LIVE,
    etcd.LeaseTimeToLiveRequest,
    { ID: id, keys: true },
    metadata,
  )
}

/** See AlarmAction and AlarmType in src/etcd/maintenance.ts. A `member` of 0 means all members. */
export function alarm(
  action: number,
  alarm: number,
  member: bigint = 0n,
  metadata: CallMetadata = {},
): ICall {
  return call(
    Method.ALARM,
    etcd.AlarmRequest,
    { action, memberID: fromU64(member), alarm },
    metadata,
  )
}

/** Calls without a body. */
export const status: ICall = { method: Method.STATUS }
export const metrics: ICall = { method: Method.METRICS }
export const defragment: ICall = { method: Method.DEFRAGMENT }
/** Builds a call that runs the named health check. */
export const check = (name: string): ICall => ({ method: Method.CHECK, body: bytes(name) })
/** Succeeds if the member has a leader and has caught up with it. */
export const linearizable: ICall = check('linearizable_read')

export function memberAdd(peerURL: string, learner = false, metadata: CallMetadata = {}): ICall {
  return call(
    Method.MEMBER_ADD,
    etcd.MemberAddRequest,
    { peerURLs: [peerURL], isLearner: learner },
    metadata,
  )
}

export function memberPromote(id: bigint): ICall {
  return call(Method.MEMBER_PROMOTE, etcd.MemberPromoteRequest, { ID: fromU64(id) })
}

export function memberRemove(id: bigint): ICall {
  return call(Method.MEMBER_REMOVE, etcd.MemberRemoveRequest, { ID: fromU64(id) })
}

export function memberUpdate(id: bigint, peerURL: string): ICall {
  return call(Method.MEMBER_UPDATE, etcd.MemberUpdateRequest, {
    ID: fromU64(id),
    peerURLs: [peerURL],
  })
}

export function memberList(metadata: CallMetadata = {}): ICall {
  return call(Method.MEMBER_LIST, etcd.MemberListRequest, { linearizable: true }, metadata)
}

export function moveLeader(to: bigint, metadata: CallMetadata = {}): ICall {
  return call(Method.MOVE_LEADER, etcd.MoveLeaderRequest, { targetID: fromU64(to) }, metadata)
}
