/**
 * Lists the values of a request that its ID is derived from. A retry may reach a member that runs
 * another release, so these lists are frozen: never reorder them. Append a new field only if it is
 * set, so that requests without it keep their IDs. The message of a put, delete or transaction is
 * not listed, and adding it would change existing IDs.
 */
import type { AuthOp } from '../../auth/types.ts'
import { encodeListChange } from '../../cluster/list-wire.ts'
import { decode } from '../../etcd/codec.ts'
import type { RangeRequest, RequestOp } from '../../mvcc/model/types.ts'
import { quorate } from '../../proto/generated/member.js'
import { decodeIfWrite, type EntryRequest } from '../storage/log-entry.ts'
import type { Content } from './content-digest.ts'

const { Method } = quorate.member

/** Returns the request's values regardless of how they were encoded, or null for a read. */
export function requestContent(method: quorate.member.Method, body: Uint8Array): Content {
  switch (method) {
    case Method.MEMBER_ADD: {
      const { peerURLs, isLearner } = decode('MemberAddRequest', body)
      return [0n, peerURLs, isLearner]
    }
    case Method.MEMBER_PROMOTE:
    case Method.MEMBER_UPDATE:
    case Method.MEMBER_REMOVE: {
      const { ID, peerURLs } = decode('MemberUpdateRequest', body)
      return [ID, peerURLs, false]
    }
    default: {
      const request = decodeIfWrite(method, body)
      return request === null ? null : writeContent(request)
    }
  }
}

function writeContent(request: EntryRequest): Content {
  switch (request.kind) {
    case 'put':
    case 'deleteRange':
    case 'txn':
      return opContent(request)
    case 'rollback': {
      const { key, rangeEnd, revision, message, ifUnchangedSince } = request
      const condition = ifUnchangedSince === 0 ? [] : [ifUnchangedSince]
      return [key, rangeEnd, revision, message ?? null, ...condition]
    }
    case 'compaction':
      return [request.revision, request.physical]
    case 'leaseGrant':
      return request.fixed ? [request.id, request.ttl, true] : [request.id, request.ttl]
    case 'leaseRevoke':
      return [request.id]
    case 'auth':
      return authContent(request.op)
    case 'alarm':
      return [request.action, request.member, request.alarm]
    case 'downgrade':
      return [request.action, request.version]
    case 'raiseFormat':
      return [request.format]
    case 'clusters':
      return encodeListChange(request.change)
    case 'setCacheLifetime':
      return [request.lifetimeMs]
    case 'shortenSettleWait':
      return [request.lifetimeVersion]
    case 'expireRemoval':
    case 'confirmRemoval':
      return [request.member]
  }
}

/** Each list starts with the operation's field number in etcd's RequestOp. */
function opContent(op: RequestOp): Content {
  switch (op.kind) {
    case 'empty':
      return [0]
    case 'range':
      return [1, rangeContent(op)]
    case 'put':
      return [2, op.key, op.value, op.lease, op.prevKv, op.ignoreValue, op.ignoreLease]
    case 'deleteRange':
      return [3, op.key, op.rangeEnd, op.prevKv]
    case 'increment':
      return [110, op.key, op.by, op.min ?? null, op.max ?? null, op.ttl]
    case 'txn': {
      const compare = op.compare.map((c) => [c.result, c.target, c.key, c.rangeEnd, c.operand])
      return [4, compare, op.success.map(opContent), op.failure.map(opContent)]
    }
  }
}

function rangeContent(range: RangeRequest): Content {
  return [
    [range.key, range.rangeEnd, range.limit, range.revision, range.sortOrder, range.sortTarget],
    [range.serializable, range.keysOnly, range.countOnly],
    [range.minModRevision, range.maxModRevision, range.minCreateRevision, range.maxCreateRevision],
  ]
}

/** The kind of operation is omitted, because the request ID also covers the method. */
function authContent(op: AuthOp): Content {
  switch (op.kind) {
    case 'enable':
    case 'disable':
      return []
    case 'authenticate':
      return [op.name, op.checked, op.secret, op.now, op.expires]
    case 'use':
      return [op.index, op.now, op.expires]
    case 'bootstrap':
      return [op.password]
    case 'userAdd':
      return [op.name, op.password, op.noPassword]
    case 'userDelete':
      return [op.name]
    case 'userChangePassword':
      return [op.name, op.password]
    case 'userGrantRole':
    case 'userRevokeRole':
      return [op.name, op.role]
    case 'apiKeyCreate':
      return [op.name, op.user, op.hash, op.created]
    case 'apiKeyRevoke':
      return [op.name, op.user]
    case 'roleAdd':
    case 'roleDelete':
      return [op.role]
    case 'roleGrantPermission': {
      const { role, permission } = op
      return [role, permission && [permission.type, permission.key, permission.rangeEnd]]
    }
    case 'roleRevokePermission':
      return [op.role, op.key, op.rangeEnd]
  }
}
