/** Converts between the model's types and protobuf messages. */

import { quorate } from '../../src/proto/generated/member.js'
import { etcd } from '../proto/generated/etcd.js'
import type { Compare, Kv, KvOp, KvResponse, ModelOp, ModelResponse, TxnStep } from './model.ts'
import { FIXED_TTLS, incrementsOf } from './model.ts'

type Num = number | string | { toString(): string } | null | undefined

/** Converts a 64-bit field, which may be a Long or a number. */
export function num(value: Num): number {
  if (typeof value === 'number') return value
  return value === null || value === undefined ? 0 : Number(value.toString())
}

export function text(bytes: Uint8Array | null | undefined): string {
  return bytes === null || bytes === undefined
    ? ''
    : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('latin1')
}

export function bytesOf(s: string): Uint8Array {
  return Buffer.from(s, 'latin1')
}

const RESULTS = ['equal', 'greater', 'less', 'not equal']
const ORDERS = ['none', 'ascend', 'descend']
const Method = quorate.member.Method

export function methodOf(op: ModelOp): number {
  switch (op.kind) {
    case 'range':
      return Method.RANGE
    case 'put':
      return Method.PUT
    case 'delete':
      return Method.DELETE_RANGE
    case 'txn':
      return Method.TXN
    case 'rollback':
      return Method.ROLLBACK
    case 'compact':
      return Method.COMPACT
    case 'grant':
      return Method.LEASE_GRANT
    case 'revoke':
      return Method.LEASE_REVOKE
    case 'keepalive':
      return Method.LEASE_KEEP_ALIVE
  }
}

type Plain = Record<string, unknown>

function plain(op: TxnStep, serializable: boolean): Plain {
  switch (op.kind) {
    case 'range':
      return {
        key: bytesOf(op.key),
        rangeEnd: bytesOf(op.end),
        limit: op.limit,
        revision: op.revision,
        sortOrder: ORDERS.indexOf(op.order),
        keysOnly: op.keysOnly,
        countOnly: op.countOnly,
        ...(op.noCount && { quorateNoCount: true }),
        serializable,
      }
    case 'put':
      return {
        key: bytesOf(op.key),
        value: bytesOf(op.value),
        lease: long(op.lease),
        prevKv: op.prevKv,
      }
    case 'delete':
      return { key: bytesOf(op.key), rangeEnd: bytesOf(op.end), prevKv: op.prevKv }
    case 'increment':
      return { key: bytesOf(op.key), by: op.by, min: op.min, max: op.max, ttl: op.ttl }
    case 'txn':
      return {
        compare: op.compare.map(plainCompare),
        success: op.success.map((o) => plainOp(o, serializable)),
        failure: op.failure.map((o) => plainOp(o, serializable)),
        quorateMessage: op.message,
      }
  }
}

function plainOp(op: TxnStep, serializable: boolean): Plain {
  const body = plain(op, serializable)
  switch (op.kind) {
    case 'range':
      return { requestRange: body }
    case 'put':
      return { requestPut: body }
    case 'delete':
      return { requestDeleteRange: body }
    case 'increment':
      return { quorateIncrement: body }
    case 'txn':
      return { requestTxn: body }
  }
}

function plainCompare(c: Compare): Plain {
  const base = { key: bytesOf(c.key), result: RESULTS.indexOf(c.result) }
  switch (c.target) {
    case 'version':
      return { ...base, target: 0, version: c.operand }
    case 'create':
      return { ...base, target: 1, createRevision: c.operand }
    case 'mod':
      return { ...base, target: 2, modRevision: c.operand }
    case 'value':
      return { ...base, target: 3, value: bytesOf(c.operand) }
  }
}

/** Lease IDs in a run are small enough to be exact as numbers. */
function long(id: string): number {
  return Number(id)
}

export function encode(op: ModelOp, serializable: boolean): Uint8Array {
  switch (op.kind) {
    case 'range':
      return etcd.RangeRequest.encode(plain(op, serializable)).finish()
    case 'put':
      return etcd.PutRequest.encode(plain(op, false)).finish()
    case 'delete':
      return etcd.DeleteRangeRequest.encode(plain(op, false)).finish()
    case 'txn':
      return etcd.TxnRequest.encode(plain(op, serializable)).finish()
    case 'rollback': {
      const { key, end, revision } = op
      return etcd.RollbackRequest.encode({
        key: bytesOf(key),
        rangeEnd: bytesOf(end),
        revision,
      }).finish()
    }
    case 'compact':
      return etcd.CompactionRequest.encode({
        revision: op.revision,
        physical: op.physical,
      }).finish()
    case 'grant':
      return etcd.LeaseGrantRequest.encode({
        ID: long(op.id),
        TTL: op.ttl,
        ...(FIXED_TTLS.includes(op.ttl) && { quorateFixed: true }),
      }).finish()
    case 'revoke':
      return etcd.LeaseRevokeRequest.encode({ ID: long(op.id) }).finish()
    case 'keepalive':
      return etcd.LeaseKeepAliveRequest.encode({ ID: long(op.id) }).finish()
  }
}

function kvOf(kv: etcd.KeyValue.$Properties): Kv {
  return {
    key: text(kv.key),
    value: text(kv.value),
    create: num(kv.createRevision),
    mod: num(kv.modRevision),
    version: num(kv.version),
    lease: String(kv.lease ?? 0),
  }
}

function rangeOf(r: etcd.RangeResponse.$Properties): KvResponse {
  return { kind: 'range', kvs: (r.kvs ?? []).map(kvOf), more: r.more ?? false, count: num(r.count) }
}
function putOf(r: etcd.PutResponse.$Properties): KvResponse {
  return { kind: 'put', prev: r.prevKv ? kvOf(r.prevKv) : null }
}
function deleteOf(r: etcd.DeleteRangeResponse.$Properties): KvResponse {
  return { kind: 'delete', deleted: num(r.deleted), prevs: (r.prevKvs ?? []).map(kvOf) }
}
function txnOf(r: etcd.TxnResponse.$Properties): KvResponse {
  return { kind: 'txn', succeeded: r.succeeded ?? false, responses: (r.responses ?? []).map(opOf) }
}
function opOf(r: etcd.ResponseOp.$Properties): KvResponse {
  if (r.responseRange) return rangeOf(r.responseRange)
  if (r.responsePut) return putOf(r.responsePut)
  if (r.responseDeleteRange) return deleteOf(r.responseDeleteRange)
  if (r.quorateIncrement) return { kind: 'increment', value: String(r.quorateIncrement.value) }
  if (r.responseTxn) return txnOf(r.responseTxn)
  throw new Error('a txn contains an empty response')
}

export interface Decoded {
  readonly revision: number
  readonly response: ModelResponse
  /** Whether the response has only a header, which is allowed for a retry of an old write. */
  readonly headerOnly: boolean
}

export function decode(op: ModelOp, body: Uint8Array): Decoded {
  switch (op.kind) {
    case 'range': {
      const r = etcd.RangeResponse.decode(body)
      return { revision: num(r.header?.revision), response: rangeOf(r), headerOnly: false }
    }
    case 'put': {
      const r = etcd.PutResponse.decode(body)
      return { revision: num(r.header?.revision), response: putOf(r), headerOnly: !r.prevKv }
    }
    case 'delete': {
      const r = etcd.DeleteRangeResponse.decode(body)
      return {
        revision: num(r.header?.revision),
        response: deleteOf(r),
        headerOnly: num(r.deleted) === 0,
      }
    }
    case 'txn': {
      const r = etcd.TxnResponse.decode(body)
      return {
        revision: num(r.header?.revision),
        response: txnOf(r),
        // A retried increment must return its result or an unknown outcome.
        headerOnly: !r.succeeded && r.responses.length === 0 && incrementsOf(op).length === 0,
      }
    }
    case 'rollback': {
      const { header, changed } = etcd.RollbackResponse.decode(body)
      return {
        revision: num(header?.revision),
        response: { kind: 'rollback', changed },
        headerOnly: false,
      }
    }
    case 'compact': {
      const r = etcd.CompactionResponse.decode(body)
      return { revision: num(r.header?.revision), response: { kind: 'compact' }, headerOnly: true }
    }
    case 'grant': {
      const r = etcd.LeaseGrantResponse.decode(body)
      return {
        revision: num(r.header?.revision),
        response: { kind: 'grant', id: String(r.ID) },
        headerOnly: num(r.ID) === 0,
      }
    }
    case 'revoke': {
      const r = etcd.LeaseRevokeResponse.decode(body)
      return { revision: num(r.header?.revision), response: { kind: 'revoke' }, headerOnly: true }
    }
    case 'keepalive': {
      const r = etcd.LeaseKeepAliveResponse.decode(body)
      return {
        revision: num(r.header?.revision),
        response: { kind: 'keepalive', ttl: num(r.TTL) },
        headerOnly: false,
      }
    }
  }
}

/** Decodes the request in a log entry. */
export function decodeRequest(field: string, body: Uint8Array): ModelOp {
  switch (field) {
    case 'put':
      return putRequest(etcd.PutRequest.decode(body))
    case 'deleteRange':
      return deleteRequest(etcd.DeleteRangeRequest.decode(body))
    case 'txn':
      return txnRequest(etcd.TxnRequest.decode(body))
    case 'rollback': {
      const r = etcd.RollbackRequest.decode(body)
      return {
        kind: 'rollback',
        key: text(r.key),
        end: text(r.rangeEnd),
        revision: num(r.revision),
      }
    }
    case 'compaction': {
      const r = etcd.CompactionRequest.decode(body)
      return { kind: 'compact', revision: num(r.revision), physical: r.physical }
    }
    case 'leaseGrant': {
      const r = etcd.LeaseGrantRequest.decode(body)
      return { kind: 'grant', id: String(r.ID), ttl: num(r.TTL) }
    }
    case 'leaseRevoke':
      return { kind: 'revoke', id: String(etcd.LeaseRevokeRequest.decode(body).ID) }
    default:
      throw new Error(`unsupported request in the log: ${field}`)
  }
}

function putRequest(r: etcd.PutRequest.$Properties): KvOp {
  return {
    kind: 'put',
    key: text(r.key),
    value: text(r.value),
    lease: String(r.lease ?? 0),
    prevKv: r.prevKv ?? false,
  }
}
function deleteRequest(r: etcd.DeleteRangeRequest.$Properties): KvOp {
  return { kind: 'delete', key: text(r.key), end: text(r.rangeEnd), prevKv: r.prevKv ?? false }
}
function rangeRequest(r: etcd.RangeRequest.$Properties): KvOp {
  return {
    kind: 'range',
    key: text(r.key),
    end: text(r.rangeEnd),
    limit: num(r.limit),
    revision: num(r.revision),
    order: (ORDERS[num(r.sortOrder)] ?? 'none') as 'none',
    keysOnly: r.keysOnly ?? false,
    countOnly: r.countOnly ?? false,
  }
}
function incrementRequest(r: etcd.IncrementRequest.$Properties): TxnStep {
  const [min, max] = [r.min?.toString() ?? null, r.max?.toString() ?? null]
  return { kind: 'increment', key: text(r.key), by: String(r.by), min, max, ttl: num(r.ttl) }
}
function txnRequest(r: etcd.TxnRequest.$Properties): KvOp {
  const ops = (list: etcd.RequestOp.$Properties[] | null | undefined): TxnStep[] =>
    (list ?? []).map((o) => {
      if (o.requestRange) return rangeRequest(o.requestRange)
      if (o.requestPut) return putRequest(o.requestPut)
      if (o.requestDeleteRange) return deleteRequest(o.requestDeleteRange)
      if (o.quorateIncrement) return incrementRequest(o.quorateIncrement)
      if (o.requestTxn) return txnRequest(o.requestTxn)
      throw new Error('a txn contains an empty request')
    })
  const compare = (r.compare ?? []).map((c): Compare => {
    const base = { key: text(c.key), result: RESULTS[num(c.result)] as Compare['result'] }
    switch (num(c.target)) {
      case 0:
        return { ...base, target: 'version', operand: num(c.version) }
      case 1:
        return { ...base, target: 'create', operand: num(c.createRevision) }
      case 2:
        return { ...base, target: 'mod', operand: num(c.modRevision) }
      default:
        return { ...base, target: 'value', operand: text(c.value) }
    }
  })
  const message = r.quorateMessage ? { message: r.quorateMessage } : {}
  return { kind: 'txn', compare, success: ops(r.success), failure: ops(r.failure), ...message }
}

/** Returns the member ID in the header of any response. The header is always field 1. */
export function memberIdOf(body: Uint8Array): bigint {
  return BigInt(String(etcd.CompactionResponse.decode(body).header?.memberId ?? 0))
}
