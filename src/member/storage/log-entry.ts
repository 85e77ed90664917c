/**
 * Encodes requests as log entries. An entry holds the request, its ID, and only what apply needs.
 */

import { ANONYMOUS_PRINCIPAL, type Principal } from '../../auth/index.ts'
import { EMPTY } from '../../base/bytes.ts'
import { bytesOfHex } from '../../base/hex.ts'
import { invariant } from '../../base/invariant.ts'
import type { ListChange } from '../../cluster/list.ts'
import { decodeListChange } from '../../cluster/list-wire.ts'
import { decodeAuthOp } from '../../etcd/auth.ts'
import { decode } from '../../etcd/codec.ts'
import {
  decodeCompaction,
  decodeDeleteRange,
  decodeLeaseGrant,
  decodeLeaseRevoke,
  decodePut,
  decodeTxn,
} from '../../etcd/convert.ts'
import { decodeRollback } from '../../etcd/history.ts'
import {
  type AlarmRequest,
  type DowngradeRequest,
  decodeAlarm,
  decodeDowngrade,
} from '../../etcd/maintenance.ts'
import { decodeSetCacheLifetime } from '../../etcd/settle.ts'
import { requestIdOf } from '../../mvcc/model/keys.ts'
import type { Stamp, WriteRequest } from '../../mvcc/model/types.ts'
import { quorate } from '../../proto/generated/member.js'
import { fromU64, toNumber, toU64 } from '../../proto/int64.ts'
import { decodeMessage } from '../../proto/wire.ts'
import {
  authRevision,
  type LogIndex,
  leaseId,
  logIndex,
  type MemberId,
  memberId,
  NO_LEASE,
  type RequestId,
} from '../../types.ts'

const Method = quorate.member.Method
type Method = quorate.member.Method

/** Raises the cluster's format. See ClusterFormat. */
export interface FormatRequest {
  readonly kind: 'raiseFormat'
  readonly format: number
}

/** A change to the state in apply/settlement.ts. */
export type SettlementRequest =
  | { readonly kind: 'setCacheLifetime'; readonly lifetimeMs: number }
  | { readonly kind: 'shortenSettleWait'; readonly lifetimeVersion: number }
  | { readonly kind: 'expireRemoval' | 'confirmRemoval'; readonly member: MemberId }

export type FlagsRequest = AlarmRequest | DowngradeRequest | FormatRequest | SettlementRequest

/** A change to the cluster list. */
export interface ListRequest {
  readonly kind: 'clusters'
  readonly change: ListChange
}

/** A request that changes replicated state outside the store. */
export type StateRequest = FlagsRequest | ListRequest

/** Any request in the log. It changes the store, the cluster's flags or the cluster list. */
export type EntryRequest = WriteRequest | StateRequest

/** A request that grants or revokes a lease. */
export type LeaseChange = Extract<WriteRequest, { kind: 'leaseGrant' | 'leaseRevoke' }>

const STATE_KINDS: Readonly<Record<StateRequest['kind'], true>> = {
  alarm: true,
  downgrade: true,
  raiseFormat: true,
  setCacheLifetime: true,
  shortenSettleWait: true,
  expireRemoval: true,
  confirmRemoval: true,
  clusters: true,
}

export function isStateRequest(request: EntryRequest): request is StateRequest {
  return request.kind in STATE_KINDS
}

/** A request to be proposed. */
export interface Proposal {
  readonly id: RequestId
  readonly method: Method
  /** The encoded etcd request. */
  readonly body: Uint8Array
  /** The decoded request, including the fields that etcd's encoding lacks. */
  readonly request?: EntryRequest
  /** The caller, or null if the call is anonymous or auth is disabled. */
  readonly principal: Principal | null
  /** When this member received the request, in milliseconds since the epoch. */
  readonly time?: number
}

/** Describes the earlier attempts of an entry's request. */
export interface RetryInfo {
  /** Whether there may be earlier attempts. */
  readonly retry: boolean
  /** All earlier attempts are after this index. 0 means unknown. */
  readonly since: LogIndex
}

export interface LoggedRequest {
  readonly id: RequestId
  readonly principal: Principal
  readonly request: EntryRequest
  /** See {@link RetryInfo.since}. */
  readonly since: LogIndex
  readonly stamp: Stamp
}

/** Encodes a log entry. `format` is the cluster's format as applied by the proposer. */
export function encodeEntry(p: Proposal, { retry, since }: RetryInfo, format: number): Uint8Array {
  const wire: quorate.member.ILogEntry = { version: format, requestId: bytesOfHex(p.id), retry }
  if (since > 0) wire.since = since
  if (p.time !== undefined) wire.time = p.time
  if (p.principal !== null) {
    wire.user = p.principal.user
    wire.authRevision = p.principal.revision
  }
  switch (p.method) {
    case Method.PUT:
      wire.put = p.body
      break
    case Method.DELETE_RANGE:
      wire.deleteRange = p.body
      break
    case Method.TXN:
      wire.txn = p.body
      if (p.request?.kind === 'txn' && p.request.grants !== undefined) {
        wire.firstLease = fromU64(p.request.grants.firstId)
        wire.time = p.request.grants.time
      }
      break
    case Method.ROLLBACK:
      wire.rollback = p.body
      break
    case Method.COMPACT:
      wire.compaction = p.body
      break
    case Method.LEASE_GRANT:
      wire.leaseGrant = p.body
      if (p.request?.kind === 'leaseGrant' && p.request.time !== undefined)
        wire.time = p.request.time
      break
    case Method.LEASE_REVOKE:
      wire.leaseRevoke = p.body
      if (p.request?.kind === 'leaseRevoke' && p.request.granted !== undefined)
        wire.granted = p.request.granted
      break
    case Method.ALARM:
      wire.alarm = p.body
      break
    case Method.DOWNGRADE:
      wire.downgrade = p.body
      break
    case Method.RAISE_FORMAT:
      wire.raiseFormat = quorate.member.FormatChange.decode(p.body).format
      break
    case Method.CLUSTER_CHANGE:
      wire.clusters = p.body
      break
    case Method.SET_CACHE_LIFETIME:
    case Method.SHORTEN_SETTLE_WAIT:
    case Method.EXPIRE_REMOVAL:
    case Method.CONFIRM_REMOVAL:
      wire.settlement = { method: p.method, body: p.body }
      break
    default:
      invariant(decodeAuthOp(p.method, p.body) !== null, 'only writes can be proposed')
      wire.auth = { method: p.method, body: p.body }
  }
  return quorate.member.LogEntry.encode(wire).finish()
}

/**
 * Decodes a log entry. The result depends only on the entry, so all members apply the same request.
 * `format` is the cluster's format.
 */
export function decodeEntry(data: Uint8Array, format: number): LoggedRequest {
  const wire = quorate.member.LogEntry.decode(data)
  invariant(wire.version <= format, "an entry's format must not exceed the cluster's")
  return {
    id: requestIdOf(wire.requestId),
    principal:
      wire.user === ''
        ? ANONYMOUS_PRINCIPAL
        : { user: wire.user, revision: authRevision(toNumber(wire.authRevision)) },
    request: decodeRequest(wire),
    since: logIndex(toNumber(wire.since)),
    stamp: { time: toNumber(wire.time), user: wire.user },
  }
}

/**
 * Decodes the request of a log entry if it grants or revokes a lease. For any other entry, it
 * returns null without decoding the request. The grants of increments appear as one grant of
 * NO_LEASE, because only apply determines their IDs.
 */
export function decodeLeaseChange(data: Uint8Array): LeaseChange | null {
  const wire = quorate.member.LogEntry.decode(data)
  if (toNumber(wire.firstLease) !== 0) return { kind: 'leaseGrant', id: NO_LEASE, ttl: 0 }
  return wire.leaseGrant || wire.leaseRevoke ? (decodeRequest(wire) as LeaseChange) : null
}

function decodeRequest(e: quorate.member.LogEntry): EntryRequest {
  switch (e.request) {
    case 'put':
      return decodePut(e.put ?? EMPTY)
    case 'deleteRange':
      return decodeDeleteRange(e.deleteRange ?? EMPTY)
    case 'txn': {
      const request = decodeTxn(e.txn ?? EMPTY)
      const grants = { firstId: leaseId(toU64(e.firstLease)), time: toNumber(e.time) }
      return grants.firstId === NO_LEASE ? request : { ...request, grants }
    }
    case 'rollback':
      return decodeRollback(e.rollback ?? EMPTY)
    case 'compaction':
      return decodeCompaction(e.compaction ?? EMPTY)
    case 'leaseGrant':
      return { ...decodeLeaseGrant(e.leaseGrant ?? EMPTY), time: toNumber(e.time) }
    case 'leaseRevoke': {
      const request = decodeLeaseRevoke(e.leaseRevoke ?? EMPTY)
      const granted = toNumber(e.granted)
      return granted === 0 ? request : { ...request, granted: logIndex(granted) }
    }
    case 'auth':
    case 'settlement': {
      const call = e[e.request]
      return decodeWrite(call?.method ?? Method.METHOD_UNSPECIFIED, call?.body ?? EMPTY)
    }
    case 'alarm':
      return decodeAlarm(e.alarm ?? EMPTY)
    case 'downgrade':
      return decodeDowngrade(e.downgrade ?? EMPTY)
    case 'raiseFormat':
      return { kind: 'raiseFormat', format: e.raiseFormat ?? 0 }
    case 'clusters':
      return { kind: 'clusters', change: decodeListChange(e.clusters ?? EMPTY) }
    default:
      invariant(false, 'unknown request type in log entry')
  }
}

export function decodeWrite(method: Method, body: Uint8Array): EntryRequest {
  const request = decodeIfWrite(method, body)
  invariant(request !== null, 'expected a write method')
  return request
}

/** Decodes a call's request, or returns null if its method does not write to the log. */
export function decodeIfWrite(method: Method, body: Uint8Array): EntryRequest | null {
  switch (method) {
    case Method.PUT:
      return decodePut(body)
    case Method.DELETE_RANGE:
      return decodeDeleteRange(body)
    case Method.TXN:
      return decodeTxn(body)
    case Method.ROLLBACK:
      return decodeRollback(body)
    case Method.COMPACT:
      return decodeCompaction(body)
    case Method.LEASE_GRANT:
      return decodeLeaseGrant(body)
    case Method.LEASE_REVOKE:
      return decodeLeaseRevoke(body)
    case Method.ALARM:
      return decodeAlarm(body)
    case Method.DOWNGRADE:
      return decodeDowngrade(body)
    case Method.CLUSTER_CHANGE:
      return { kind: 'clusters', change: decodeListChange(body) }
    case Method.SET_CACHE_LIFETIME:
      return { kind: 'setCacheLifetime', lifetimeMs: decodeSetCacheLifetime(body) }
    case Method.SHORTEN_SETTLE_WAIT: {
      const { lifetimeVersion } = decodeMessage(quorate.member.SettleGoal, body)
      return { kind: 'shortenSettleWait', lifetimeVersion: toNumber(lifetimeVersion) }
    }
    case Method.EXPIRE_REMOVAL:
      return { kind: 'expireRemoval', member: memberId(decode('MemberRemoveRequest', body).ID) }
    case Method.CONFIRM_REMOVAL:
      return { kind: 'confirmRemoval', member: memberId(decode('MemberRemoveRequest', body).ID) }
    default: {
      const op = decodeAuthOp(method, body)
      return op === null ? null : { kind: 'auth', op }
    }
  }
}
