// @module-tag slow
import Long from 'long'
import { describe, expect, it } from 'vitest'
import { encode } from '../../src/etcd/codec.ts'
import * as convert from '../../src/etcd/convert.ts'
import type {
  Compare,
  KeyValue,
  OpResponse,
  RangeRequest,
  RequestOp,
  TxnRequest,
} from '../../src/mvcc/model/types.ts'
import { clusterId, leaseId, memberId, revision, term } from '../../src/types.ts'
import fc from '../harness/fast-check.ts'
import { etcd } from './generated/etcd.js'

const bytes = fc.uint8Array({ maxLength: 200 })
const safe = fc.maxSafeInteger()
const nat = fc.oneof(fc.nat(), fc.bigInt({ min: 0n, max: 9007199254740991n }).map(Number))
const int64 = fc.oneof(
  fc.constant(0n),
  fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n }),
  fc.bigInt({ min: -3n, max: 300n }),
)
const uint64 = fc.bigInt({ min: 0n, max: 2n ** 64n - 1n })
const lease = int64.map(leaseId)

const long = (v: bigint | number, unsigned = false) => Long.fromString(String(v), unsigned)
/**
 * Converts a generated message to plain data: bytes become hex, 64-bit numbers become strings, and
 * unset fields are dropped.
 */
function plain(v: unknown): unknown {
  if (Long.isLong(v)) return v.toString()
  if (v instanceof Uint8Array) return Buffer.from(v).toString('hex')
  if (Array.isArray(v)) return v.map(plain)
  if (v !== null && typeof v === 'object') {
    return Object.fromEntries(
      Object.entries(v)
        .filter(([k, x]) => !k.startsWith('$') && x !== null && x !== undefined)
        .map(([k, x]) => [k, plain(x)]),
    )
  }
  return typeof v === 'bigint' ? String(v) : v
}

const put = fc.record({
  kind: fc.constant('put' as const),
  key: bytes,
  value: bytes,
  lease,
  prevKv: fc.boolean(),
  ignoreValue: fc.boolean(),
  ignoreLease: fc.boolean(),
})
const range: fc.Arbitrary<RangeRequest> = fc.record({
  kind: fc.constant('range' as const),
  key: bytes,
  rangeEnd: bytes,
  limit: safe,
  revision: safe,
  sortOrder: fc.constantFrom(0, 1, 2),
  sortTarget: fc.constantFrom(0, 1, 2, 3, 4),
  serializable: fc.boolean(),
  keysOnly: fc.boolean(),
  countOnly: fc.boolean(),
  minModRevision: safe,
  maxModRevision: safe,
  minCreateRevision: safe,
  maxCreateRevision: safe,
})
const deleteRange = fc.record({
  kind: fc.constant('deleteRange' as const),
  key: bytes,
  rangeEnd: bytes,
  prevKv: fc.boolean(),
})
const increment = fc.record(
  {
    kind: fc.constant('increment' as const),
    key: bytes,
    by: int64,
    min: int64,
    max: int64,
    ttl: safe,
  },
  { requiredKeys: ['kind', 'key', 'by', 'ttl'] },
)
const compare: fc.Arbitrary<Compare> = fc
  .record({ result: fc.nat(5), target: fc.nat(6), key: bytes, rangeEnd: bytes, bytes, int64 })
  .map(({ bytes, int64, ...c }) => ({
    ...c,
    operand: c.target === 3 ? bytes : c.target > 4 ? 0n : int64,
  }))
const { txn } = fc.letrec<{ op: RequestOp; txn: TxnRequest }>((tie) => ({
  op: fc.oneof(
    { maxDepth: 3 },
    put,
    range,
    deleteRange,
    increment,
    fc.constant({ kind: 'empty' as const }),
    tie('txn'),
  ),
  txn: fc.record({
    kind: fc.constant('txn' as const),
    compare: fc.array(compare, { maxLength: 3 }),
    success: fc.array(tie('op'), { maxLength: 3 }),
    failure: fc.array(tie('op'), { maxLength: 3 }),
  }),
}))

/** Converts a request to the properties that the generated code expects. */
function properties(op: RequestOp): Record<string, unknown> {
  switch (op.kind) {
    case 'put':
      return { ...op, kind: undefined, lease: long(op.lease) }
    case 'range':
      return {
        ...op,
        kind: undefined,
        limit: long(op.limit),
        revision: long(op.revision),
        minModRevision: long(op.minModRevision),
        maxModRevision: long(op.maxModRevision),
        minCreateRevision: long(op.minCreateRevision),
        maxCreateRevision: long(op.maxCreateRevision),
      }
    case 'deleteRange':
      return { ...op, kind: undefined }
    case 'increment': {
      const { kind: _, key, ...numbers } = op
      return { key, ...Object.fromEntries(Object.entries(numbers).map(([k, n]) => [k, long(n)])) }
    }
    case 'empty':
      return {}
    case 'txn': {
      const ops = (list: readonly RequestOp[]) =>
        list.map((o) =>
          o.kind === 'empty'
            ? {}
            : {
                [{
                  put: 'requestPut',
                  range: 'requestRange',
                  deleteRange: 'requestDeleteRange',
                  txn: 'requestTxn',
                  increment: 'quorateIncrement',
                }[o.kind]]: properties(o),
              },
        )
      return {
        compare: op.compare.map((c) => {
          const field = ['version', 'createRevision', 'modRevision', 'value', 'lease'][c.target]
          const operand = typeof c.operand === 'bigint' ? long(c.operand) : c.operand
          return {
            result: c.result,
            target: c.target,
            key: c.key,
            rangeEnd: c.rangeEnd,
            ...(field ? { [field]: operand } : {}),
          }
        }),
        success: ops(op.success),
        failure: ops(op.failure),
      }
    }
  }
}

/** Compares by content, so that a view into a larger buffer equals a standalone array. */
const expectSame = (a: unknown, b: unknown) => expect(plain(a)).toEqual(plain(b))

describe('requests', () => {
  it.each([
    ['put', put, etcd.PutRequest, convert.decodePut, (op: never) => encode('PutRequest', op)],
    [
      'range',
      range,
      etcd.RangeRequest,
      convert.decodeRange,
      (op: never) => encode('RangeRequest', op),
    ],
    [
      'deleteRange',
      deleteRange,
      etcd.DeleteRangeRequest,
      convert.decodeDeleteRange,
      (op: never) => encode('DeleteRangeRequest', op),
    ],
    ['txn', txn, etcd.TxnRequest, convert.decodeTxn, convert.encodeTxnRequest],
  ])(
    'a %s round-trips between our codec and the generated code',
    (_, arbitrary, Type, decode, encodeOp) => {
      fc.assert(
        fc.property(arbitrary as fc.Arbitrary<RequestOp>, (op) => {
          const theirs = Type.encode(properties(op) as never).finish()
          expectSame(decode(theirs), op)
          const ours = encodeOp(op as never)
          expectSame(decode(ours), op)
          expectSame(decode(Type.encode(Type.decode(ours) as never).finish()), op)
        }),
      )
    },
  )

  it('numbers beyond 2^53 are clamped, but lease IDs stay exact', () => {
    const huge = etcd.RangeRequest.encode({
      limit: Long.MAX_VALUE,
      revision: Long.MIN_VALUE,
    } as never).finish()
    expect(convert.decodeRange(huge)).toMatchObject({
      limit: Number.MAX_SAFE_INTEGER,
      revision: -Number.MAX_SAFE_INTEGER,
    })
    expect(
      convert.decodePut(etcd.PutRequest.encode({ lease: Long.MIN_VALUE } as never).finish()).lease,
    ).toBe(-(2n ** 63n))
  })

  it('a compare operand that does not match its target decodes as zero', () => {
    const other = etcd.TxnRequest.encode({
      compare: [
        { target: 1, value: Buffer.from('x') },
        { target: 3, lease: Long.ONE },
      ],
    } as never)
    expect(convert.decodeTxn(other.finish()).compare.map((c) => c.operand)).toEqual([
      0n,
      new Uint8Array(0),
    ])
  })

  it('malformed bytes are rejected and never read out of bounds', () => {
    for (const decode of [
      convert.decodePut,
      convert.decodeRange,
      convert.decodeTxn,
      convert.decodeLeaseGrant,
      convert.decodeCompaction,
    ]) {
      fc.assert(
        fc.property(fc.uint8Array({ maxLength: 60 }), (b) => {
          try {
            decode(b)
          } catch (e) {
            expect(String(e)).toContain('proto: cannot parse invalid wire-format data')
          }
        }),
        { numRuns: 300 },
      )
    }
    expect(() => convert.decodePut(new Uint8Array([0x0a, 5, 1]))).toThrow('invalid wire-format')
    // A submessage whose length extends past the end of its parent.
    expect(() => convert.decodeTxn(new Uint8Array([0x12, 4, 0x12, 9, 0x0a, 1, 65]))).toThrow(
      'invalid wire-format',
    )
  })

  it('the other requests round-trip', () => {
    expectSame(
      convert.decodeCompaction(
        etcd.CompactionRequest.encode({ revision: long(77), physical: true } as never).finish(),
      ),
      {
        kind: 'compaction',
        revision: 77,
        physical: true,
      },
    )
    expectSame(
      convert.decodeCompaction(encode('CompactionRequest', { revision: -5, physical: false })),
      {
        kind: 'compaction',
        revision: -5,
        physical: false,
      },
    )
    fc.assert(
      fc.property(lease, safe, (id, ttl) => {
        const grant = { kind: 'leaseGrant' as const, id, ttl }
        expect(convert.decodeLeaseGrant(convert.encodeLeaseGrantRequest(grant))).toEqual(grant)
        expect(
          convert.decodeLeaseRevoke(convert.encodeLeaseRevokeRequest({ kind: 'leaseRevoke', id }))
            .id,
        ).toBe(id)
        const theirs = etcd.LeaseGrantRequest.encode({
          ID: long(id),
          TTL: long(ttl),
        } as never).finish()
        expect(convert.decodeLeaseGrant(theirs)).toEqual(grant)
        expect(
          convert.decodeLeaseKeepAlive(
            etcd.LeaseKeepAliveRequest.encode({ ID: long(id) } as never).finish(),
          ),
        ).toBe(id)
        const time = etcd.LeaseTimeToLiveRequest.encode({
          ID: long(id),
          keys: true,
        } as never).finish()
        expect(convert.decodeLeaseTimeToLive(time)).toEqual({ id, keys: true })
      }),
    )
    expect(
      convert.decodeHashKV(etcd.HashKVRequest.encode({ revision: long(9) } as never).finish()),
    ).toBe(9)
    expect(
      convert.decodeMemberList(
        etcd.MemberListRequest.encode({ linearizable: true } as never).finish(),
      ),
    ).toBe(true)
    expect(convert.decodeMemberList(new Uint8Array(0))).toBe(false)
  })
})

const header = fc.record({
  clusterId: uint64.map(clusterId),
  memberId: uint64.map(memberId),
  revision: nat.map(revision),
  raftTerm: nat.map(term),
})
const kv: fc.Arbitrary<KeyValue> = fc.record({
  key: bytes,
  value: bytes,
  createRevision: nat.map(revision),
  modRevision: nat.map(revision),
  version: nat,
  lease,
})
const kvs = fc.array(kv, { maxLength: 5 })
const rangeResponse = fc.record({
  kind: fc.constant('range' as const),
  kvs,
  more: fc.boolean(),
  count: nat,
})
const putResponse = fc.record({ kind: fc.constant('put' as const), prevKv: fc.option(kv) })
const deleteResponse = fc.record({
  kind: fc.constant('deleteRange' as const),
  deleted: nat,
  prevKvs: kvs,
})
const incrementResponse = fc.record({ kind: fc.constant('increment' as const), value: int64 })
const headerRevision = fc.option(nat.map(revision))
const { txnResponse } = fc.letrec<{
  op: OpResponse
  txnResponse: Extract<OpResponse, { kind: 'txn' }>
}>((tie) => ({
  op: fc.oneof(
    { maxDepth: 3 },
    fc
      .tuple(
        fc.oneof(rangeResponse, putResponse, deleteResponse, incrementResponse),
        headerRevision,
      )
      .map(([a, headerRevision]) => ({ ...a, headerRevision })),
    tie('txnResponse'),
  ),
  txnResponse: fc.record({
    kind: fc.constant('txn' as const),
    succeeded: fc.boolean(),
    responses: fc.array(tie('op'), { maxLength: 3 }),
    headerRevision,
  }),
}))

/** Reports whether a value is a protobuf default, which comparisons ignore. */
const isDefault = (v: unknown) =>
  v === '0' || v === '' || v === false || v === 0 || (Array.isArray(v) && v.length === 0)
function withoutDefaults(v: unknown): unknown {
  if (Array.isArray(v)) return v.map(withoutDefaults)
  if (v !== null && typeof v === 'object') {
    return Object.fromEntries(
      Object.entries(v)
        .filter(([, x]) => !isDefault(x))
        .map(([k, x]) => [k, withoutDefaults(x)]),
    )
  }
  return v
}
const keyValue = (k: KeyValue) => plain({ ...k })
function response(a: OpResponse | Omit<OpResponse, 'headerRevision'>): Record<string, unknown> {
  const op = a as OpResponse
  switch (op.kind) {
    case 'range':
      return { kvs: op.kvs.map(keyValue), more: op.more, count: String(op.count) }
    case 'put':
      return op.prevKv ? { prevKv: keyValue(op.prevKv) } : {}
    case 'deleteRange':
      return { deleted: String(op.deleted), prevKvs: op.prevKvs.map(keyValue) }
    case 'increment':
      return { value: String(op.value) }
    case 'txn':
      return {
        succeeded: op.succeeded,
        responses: op.responses.map((r) => ({
          [{
            put: 'responsePut',
            range: 'responseRange',
            deleteRange: 'responseDeleteRange',
            txn: 'responseTxn',
            increment: 'quorateIncrement',
          }[r.kind]]: {
            header: r.headerRevision === null ? {} : { revision: String(r.headerRevision) },
            ...response(r),
          },
        })),
      }
  }
}
const strings = (v: unknown): unknown =>
  Array.isArray(v)
    ? v.map(strings)
    : v !== null && typeof v === 'object'
      ? Object.fromEntries(Object.entries(v).map(([k, x]) => [k, strings(x)]))
      : typeof v === 'number'
        ? String(v)
        : v

describe('responses', () => {
  it.each([
    ['range', rangeResponse, etcd.RangeResponse, convert.encodeRangeResponse],
    ['put', putResponse, etcd.PutResponse, convert.encodePutResponse],
    ['deleteRange', deleteResponse, etcd.DeleteRangeResponse, convert.encodeDeleteRangeResponse],
    ['txn', txnResponse, etcd.TxnResponse, convert.encodeTxnResponse],
  ])('the generated code decodes our %s response', (_, arbitrary, Type, encode) => {
    fc.assert(
      fc.property(header, arbitrary as fc.Arbitrary<OpResponse>, (h, a) => {
        const read = Type.decode(encode(h, a as never))
        expect(withoutDefaults(strings(plain(read)))).toEqual(
          withoutDefaults(strings({ header: plain(h), ...response(a) })),
        )
      }),
    )
  })

  it('the generated code decodes our other responses', () => {
    fc.assert(
      fc.property(header, lease, nat, fc.array(lease), (h, id, n, ids) => {
        const check = (read: unknown, want: Record<string, unknown>) =>
          expect(withoutDefaults(strings(plain(read)))).toEqual(
            withoutDefaults(strings({ header: plain(h), ...(plain(want) as object) })),
          )
        check(etcd.CompactionResponse.decode(convert.encodeHeaderResponse(h)), {})
        check(etcd.LeaseRevokeResponse.decode(convert.encodeHeaderResponse(h)), {})
        check(etcd.LeaseGrantResponse.decode(convert.encodeLeaseResponse(h, id, n)), {
          ID: id,
          TTL: n,
        })
        check(etcd.LeaseKeepAliveResponse.decode(convert.encodeLeaseResponse(h, id, n)), {
          ID: id,
          TTL: n,
        })
        check(etcd.LeaseLeasesResponse.decode(convert.encodeLeaseLeasesResponse(h, ids)), {
          leases: ids.map((ID) => ({ ID })),
        })
      }),
      { numRuns: 50 },
    )
  })
})
