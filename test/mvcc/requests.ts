/** Request builders and fast-check generators for the store's tests. */

import type {
  Compare,
  DeleteRangeRequest,
  HistoryRequest,
  IncrementRequest,
  PutRequest,
  RangeRequest,
  RequestOp,
  RollbackRequest,
  TxnRequest,
  WriteRequest,
} from '../../src/mvcc/model/types.ts'
import { checkRequest } from '../../src/mvcc/model/validate.ts'
import type { LeaseId } from '../../src/types.ts'
import { latin1Bytes } from '../harness/encoding.ts'
import fc from '../harness/fast-check.ts'

export function put(key: string, value: string, overrides: Partial<PutRequest> = {}): PutRequest {
  const none = { lease: 0n as LeaseId, prevKv: false, ignoreValue: false, ignoreLease: false }
  return { kind: 'put', key: latin1Bytes(key), value: latin1Bytes(value), ...none, ...overrides }
}

export function del(key: string, rangeEnd = '', prevKv = false): DeleteRangeRequest {
  return { kind: 'deleteRange', key: latin1Bytes(key), rangeEnd: latin1Bytes(rangeEnd), prevKv }
}

export function range(
  key: string,
  rangeEnd = '',
  overrides: Partial<RangeRequest> = {},
): RangeRequest {
  return {
    kind: 'range',
    key: latin1Bytes(key),
    rangeEnd: latin1Bytes(rangeEnd),
    limit: 0,
    revision: 0,
    sortOrder: 0,
    sortTarget: 0,
    serializable: false,
    keysOnly: false,
    countOnly: false,
    minModRevision: 0,
    maxModRevision: 0,
    minCreateRevision: 0,
    maxCreateRevision: 0,
    ...overrides,
  }
}

export function txn(
  compare: Compare[],
  success: RequestOp[],
  failure: RequestOp[] = [],
): TxnRequest {
  return { kind: 'txn', compare, success, failure }
}

export function grant(id: bigint, ttl = 60): WriteRequest {
  return { kind: 'leaseGrant', id: id as LeaseId, ttl }
}

export function revoke(id: bigint): WriteRequest {
  return { kind: 'leaseRevoke', id: id as LeaseId }
}

export function compaction(revision: number): WriteRequest {
  return { kind: 'compaction', revision, physical: true }
}

export function rollback(key: string, rangeEnd: string, revision: number): RollbackRequest {
  const range = { key: latin1Bytes(key), rangeEnd: latin1Bytes(rangeEnd) }
  return { kind: 'rollback', ...range, revision, dryRun: false, ifUnchangedSince: 0 }
}

export function history(
  key: string,
  rangeEnd = '',
  overrides: Partial<HistoryRequest> = {},
): HistoryRequest {
  const range = { key: latin1Bytes(key), rangeEnd: latin1Bytes(rangeEnd) }
  return { ...range, maxRevision: 0, limit: 0, keysOnly: false, ...overrides }
}

export const LEASES = [7n, 4611686018427387905n, -3n] as LeaseId[]
/** A small set of keys, so that each gets many versions. Some are adjacent in byte order. */
export const KEYS = [
  'a',
  'a\0',
  'a\0\0',
  'aa',
  '\xff',
  '\0',
  'c/long/kkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkk',
].map(latin1Bytes)

const key = fc.constantFrom(...KEYS)
const value = fc.constantFrom('', '\0\x01', '1', 'x'.repeat(40)).map(latin1Bytes)
const rangeEnd = fc.oneof(
  { weight: 3, arbitrary: fc.constant(latin1Bytes('')) },
  { weight: 2, arbitrary: fc.constant(latin1Bytes('\0')) },
  { weight: 3, arbitrary: key },
)
const lease = fc.oneof(
  { weight: 3, arbitrary: fc.constant(0n as LeaseId) },
  { weight: 2, arbitrary: fc.constantFrom(...LEASES) },
)
const rarely = fc.integer({ min: 0, max: 5 }).map((n) => n === 0)
const revisionBound = fc.oneof(
  { weight: 9, arbitrary: fc.constant(0) },
  { weight: 1, arbitrary: fc.integer({ min: -2, max: 12 }) },
)

export const anyPut: fc.Arbitrary<PutRequest> = fc.record({
  kind: fc.constant('put' as const),
  key,
  value,
  lease,
  prevKv: fc.boolean(),
  ignoreValue: rarely,
  ignoreLease: rarely,
})

export const anyDelete: fc.Arbitrary<DeleteRangeRequest> = fc.record({
  kind: fc.constant('deleteRange' as const),
  key,
  rangeEnd,
  prevKv: fc.boolean(),
})

const anySpan = fc.oneof(
  { weight: 2, arbitrary: fc.constant({ key: latin1Bytes('\0'), rangeEnd: latin1Bytes('\0') }) },
  { weight: 3, arbitrary: fc.record({ key, rangeEnd }) },
)

const anyRangeOptions = fc.record({
  kind: fc.constant('range' as const),
  limit: fc.constantFrom(0, 0, -1, 1, 2, 3, 100),
  /**
   * `resolveRevisions` in model.test.ts treats this as a percentage. Inside a transaction, it is
   * used unchanged.
   */
  revision: fc.oneof(
    { weight: 2, arbitrary: fc.constant(0) },
    { weight: 2, arbitrary: fc.integer({ min: -2, max: 100 }) },
  ),
  sortOrder: fc.constantFrom(0 as const, 0 as const, 1 as const, 2 as const),
  sortTarget: fc.constantFrom(
    0 as const,
    0 as const,
    1 as const,
    2 as const,
    3 as const,
    4 as const,
  ),
  serializable: fc.boolean(),
  keysOnly: rarely,
  countOnly: rarely,
  minModRevision: revisionBound,
  maxModRevision: revisionBound,
  minCreateRevision: revisionBound,
  maxCreateRevision: revisionBound,
})

export const anyRange: fc.Arbitrary<RangeRequest> = fc
  .tuple(anySpan, anyRangeOptions)
  .map(([span, options]) => ({ ...options, ...span }))

const anyCompare: fc.Arbitrary<Compare> = fc
  .record({
    result: fc.integer({ min: 0, max: 4 }),
    target: fc.integer({ min: 0, max: 5 }),
    key,
    rangeEnd,
    number: fc.oneof(fc.bigInt({ min: -1n, max: 6n }), fc.constantFrom<bigint>(...LEASES)),
    value,
  })
  .map(({ number, value, ...c }) => ({ ...c, operand: c.target === 3 ? value : number }))

function anyOps(depth: number): fc.Arbitrary<RequestOp[]> {
  const leaf = fc.oneof<fc.Arbitrary<RequestOp>[]>(anyPut, anyDelete, anyRange)
  const op =
    depth === 0
      ? leaf
      : fc.oneof({ weight: 5, arbitrary: leaf }, { weight: 2, arbitrary: anyTxnOf(depth - 1) })
  return fc.array(op as fc.Arbitrary<RequestOp>, { maxLength: 4 })
}

function anyTxnOf(depth: number): fc.Arbitrary<TxnRequest> {
  return fc.record({
    kind: fc.constant('txn' as const),
    compare: fc.array(anyCompare, { maxLength: 2 }),
    success: anyOps(depth),
    failure: anyOps(depth),
  })
}

/** Reports whether the request passes the edge's validation. */
function isValid(request: WriteRequest): boolean {
  try {
    checkRequest(request)
    return true
  } catch {
    return false
  }
}

export const anyTxn = anyTxnOf(2).filter(isValid)

/** `resolveRevisions` in model.test.ts treats both revisions as percentages. */
const anyRollback: fc.Arbitrary<RollbackRequest> = fc
  .tuple(
    anySpan,
    fc.oneof(fc.integer({ min: 1, max: 20 }), fc.integer({ min: 40, max: 100 })),
    fc.oneof(fc.constant(0), fc.integer({ min: 50, max: 95 })),
  )
  .map(([span, revision, ifUnchangedSince]) => ({
    kind: 'rollback',
    ...span,
    revision,
    dryRun: false,
    ifUnchangedSince,
  }))

export const anyHistory: fc.Arbitrary<HistoryRequest> = fc
  .tuple(
    anySpan,
    fc.record({
      maxRevision: fc.oneof(fc.constant(0), fc.integer({ min: -1, max: 110 })),
      limit: fc.constantFrom(0, 1, 3),
      keysOnly: rarely,
    }),
  )
  .map(([span, options]) => ({ ...span, ...options }))

export const anyWrite: fc.Arbitrary<WriteRequest> = fc.oneof(
  { weight: 14, arbitrary: anyPut.filter(isValid) },
  { weight: 2, arbitrary: anyDelete },
  { weight: 5, arbitrary: anyTxn },
  { weight: 2, arbitrary: fc.constantFrom(...LEASES).map((id) => grant(id)) },
  { weight: 1, arbitrary: fc.constantFrom(...LEASES).map((id) => revoke(id)) },
  { weight: 1, arbitrary: fc.integer({ min: -1, max: 100 }).map(compaction) },
)

/** `anyWrite` has only the writes that etcd supports too. */
export const anyWriteOrRollback: fc.Arbitrary<WriteRequest> = fc.oneof(
  { weight: 8, arbitrary: anyWrite },
  { weight: 1, arbitrary: anyRollback },
)

const amount = fc.constantFrom(0n, 1n, 1n, -1n, 2n, -3n, 2n ** 63n - 1n, -(2n ** 63n))
const anyIncrement: fc.Arbitrary<IncrementRequest> = fc
  .tuple(
    fc.record({ key, by: amount, ttl: fc.constantFrom(0, 30) }),
    fc.oneof(fc.constant({}), fc.record({ min: amount, max: amount }, { requiredKeys: [] })),
  )
  .map(([fields, bounds]) => ({ kind: 'increment', ...fields, ...bounds }))

/** A transaction with increments. Its lease IDs collide with earlier ones and with LEASES. */
export const anyCounterTxn: fc.Arbitrary<WriteRequest> = fc
  .array(
    fc
      .tuple(fc.oneof(anyIncrement, anyIncrement, anyIncrement, anyDelete, anyPut), rarely)
      .map(([op, isNested]) => (isNested ? txn([], [op, range('\0', '\0')]) : op)),
    { minLength: 1, maxLength: 4 },
  )
  .map((ops) => ({ ...txn([], ops), grants: { firstId: 6n as LeaseId, time: 0 } }))
  .filter(isValid)

export const anyReadTxn: fc.Arbitrary<TxnRequest> = fc.record({
  kind: fc.constant('txn' as const),
  compare: fc.array(anyCompare, { maxLength: 2 }),
  success: fc.array(anyRange, { maxLength: 3 }),
  failure: fc.array(anyRange, { maxLength: 3 }),
})
