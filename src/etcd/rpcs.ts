/**
 * etcd's calls with one answer, but for those of Auth: path, member's method, messages, and the
 * checks before a member's store sees them.
 */
import { Errors } from '../errors.ts'
import { MAX_BODY_BYTES } from '../limits.ts'
import { bounds, checkRequest, isReadOnly } from '../mvcc/model/validate.ts'
import { quorate } from '../proto/generated/member.js'
import type { MessageName } from '../proto/json/protojson.ts'
import { decodeDeleteRange, decodePut, decodeRange, decodeTxn } from './convert.ts'

const { Method } = quorate.member

export interface UnaryCall {
  readonly method: quorate.member.Method
  readonly request: MessageName
  readonly response: MessageName
  /** The call has a request id, so it is done once, however often it is sent. */
  readonly write: boolean
  /** The repeated field of the answer that may come in pages. */
  readonly pages: string | null
  /** Throws etcd's refusal. */
  readonly check: (message: Uint8Array) => void
}

/**
 * What etcd adds to a request before it compares it with --max-request-bytes: the raft request's
 * header with an id of ten bytes, and tag and length of the request within it (measured on 3.7.3).
 */
const ENVELOPE_BYTES = 18

export function proposable(message: Uint8Array): void {
  if (message.length + ENVELOPE_BYTES > bounds.requestBytes) throw Errors.requestTooLarge()
}

/** Throws etcd's refusal of a transaction. */
export function checkTxn(message: Uint8Array): void {
  const txn = decodeTxn(message)
  checkRequest(txn)
  if (!isReadOnly(txn)) proposable(message)
}

function checkPut(message: Uint8Array): void {
  checkRequest(decodePut(message))
  proposable(message)
}

/** Throws etcd's refusal of a delete. */
export function checkDeleteRange(message: Uint8Array): void {
  checkRequest(decodeDeleteRange(message))
  proposable(message)
}

/** Throws etcd's refusal of a message that its gRPC server would not receive. */
export function receivable(message: Uint8Array): void {
  if (message.length > MAX_BODY_BYTES) throw Errors.messageTooLarge(message.length, MAX_BODY_BYTES)
}

/** What calls have in common that change nothing, and that change something. */
export const READ = { write: false, pages: null, check: (): void => {} }
export const WRITE = { ...READ, write: true, check: proposable }

const timeToLive: UnaryCall = {
  ...READ,
  method: Method.LEASE_TIME_TO_LIVE,
  request: 'LeaseTimeToLiveRequest',
  response: 'LeaseTimeToLiveResponse',
  pages: 'keys',
}
const leases: UnaryCall = {
  ...READ,
  method: Method.LEASE_LEASES,
  request: 'LeaseLeasesRequest',
  response: 'LeaseLeasesResponse',
  pages: 'leases',
}
const revoke: UnaryCall = {
  ...WRITE,
  method: Method.LEASE_REVOKE,
  request: 'LeaseRevokeRequest',
  response: 'LeaseRevokeResponse',
}

/** By path. */
export const UNARY_CALLS: Readonly<Record<string, UnaryCall>> = {
  '/v3/kv/range': {
    ...READ,
    method: Method.RANGE,
    request: 'RangeRequest',
    response: 'RangeResponse',
    pages: 'kvs',
    check: (message) => checkRequest(decodeRange(message)),
  },
  '/v3/kv/put': {
    ...WRITE,
    method: Method.PUT,
    request: 'PutRequest',
    response: 'PutResponse',
    check: checkPut,
  },
  '/v3/kv/deleterange': {
    ...WRITE,
    method: Method.DELETE_RANGE,
    request: 'DeleteRangeRequest',
    response: 'DeleteRangeResponse',
    pages: 'prev_kvs',
    check: checkDeleteRange,
  },
  '/v3/kv/txn': {
    ...WRITE,
    method: Method.TXN,
    request: 'TxnRequest',
    response: 'TxnResponse',
    check: checkTxn,
  },
  '/v3/kv/compaction': {
    ...WRITE,
    method: Method.COMPACT,
    request: 'CompactionRequest',
    response: 'CompactionResponse',
  },
  '/v3/lease/grant': {
    ...WRITE,
    method: Method.LEASE_GRANT,
    request: 'LeaseGrantRequest',
    response: 'LeaseGrantResponse',
  },
  '/v3/lease/revoke': revoke,
  '/v3/kv/lease/revoke': revoke,
  '/v3/lease/timetolive': timeToLive,
  '/v3/kv/lease/timetolive': timeToLive,
  '/v3/lease/leases': leases,
  '/v3/kv/lease/leases': leases,
  '/v3/maintenance/status': {
    ...READ,
    method: Method.STATUS,
    request: 'StatusRequest',
    response: 'StatusResponse',
  },
  '/v3/maintenance/hashkv': {
    ...READ,
    method: Method.HASH_KV,
    request: 'HashKVRequest',
    response: 'HashKVResponse',
  },
  '/v3/maintenance/alarm': {
    ...WRITE,
    method: Method.ALARM,
    request: 'AlarmRequest',
    response: 'AlarmResponse',
  },
  '/v3/maintenance/defragment': {
    ...READ,
    method: Method.DEFRAGMENT,
    request: 'DefragmentRequest',
    response: 'DefragmentResponse',
  },
  '/v3/maintenance/hash': {
    ...READ,
    method: Method.HASH,
    request: 'HashRequest',
    response: 'HashResponse',
  },
  '/v3/maintenance/transfer-leadership': {
    ...READ,
    method: Method.MOVE_LEADER,
    request: 'MoveLeaderRequest',
    response: 'MoveLeaderResponse',
  },
  '/v3/maintenance/downgrade': {
    ...WRITE,
    method: Method.DOWNGRADE,
    request: 'DowngradeRequest',
    response: 'DowngradeResponse',
  },
  '/v3/cluster/member/list': {
    ...READ,
    method: Method.MEMBER_LIST,
    request: 'MemberListRequest',
    response: 'MemberListResponse',
  },
  '/v3/cluster/member/add': {
    ...WRITE,
    method: Method.MEMBER_ADD,
    request: 'MemberAddRequest',
    response: 'MemberAddResponse',
  },
  '/v3/cluster/member/remove': {
    ...WRITE,
    method: Method.MEMBER_REMOVE,
    request: 'MemberRemoveRequest',
    response: 'MemberRemoveResponse',
  },
  '/v3/cluster/member/update': {
    ...WRITE,
    method: Method.MEMBER_UPDATE,
    request: 'MemberUpdateRequest',
    response: 'MemberUpdateResponse',
  },
  '/v3/cluster/member/promote': {
    ...WRITE,
    method: Method.MEMBER_PROMOTE,
    request: 'MemberPromoteRequest',
    response: 'MemberPromoteResponse',
  },
}
