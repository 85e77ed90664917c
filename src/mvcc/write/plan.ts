/**
 * Plans a transaction before executing any of it. First, all compares, including those in nested
 * transactions, are evaluated against the state before the transaction. Then etcd's checks run on
 * the chosen branches. Once they and `planIncrements` pass, execution cannot fail.
 */

import { compareBytes, EMPTY } from '../../base/bytes.ts'
import { findLease } from '../../lease/index.ts'
import { NO_LEASE, type Revision } from '../../types.ts'
import { spanOf } from '../model/keys.ts'
import { QUERY_ROWS } from '../model/limits.ts'
import { Result } from '../model/results.ts'
import type { Compare, PutRequest, RangeRequest, RequestOp, TxnRequest } from '../model/types.ts'
import { CompareResult, CompareTarget } from '../model/types.ts'
import type { Version } from '../model/version.ts'
import type { StoreState } from '../state/store-state.ts'
import { isExhausted, type Work } from '../state/work.ts'
import { type Budget, Scan } from '../tables/scan.ts'
import { isVisibleAt, type ReadPoint } from '../tables/versions.ts'

/** An operation other than a nested transaction or an empty one. */
export type LeafOp = Exclude<RequestOp, { kind: 'txn' | 'empty' }>

/** Returns whether each transaction that runs succeeds at `at`, in the order of the request. */
export function* chooseBranches(
  store: StoreState,
  root: TxnRequest,
  at: ReadPoint,
  budget: Budget,
): Work<readonly boolean[]> {
  const branches: boolean[] = []
  const pending = [root]
  for (let txn = pending.pop(); txn !== undefined; txn = pending.pop()) {
    let holds = true
    for (const compare of txn.compare) holds &&= yield* compareHolds(store, compare, at, budget)
    branches.push(holds)
    pending.push(...(holds ? txn.success : txn.failure).filter((op) => op.kind === 'txn').reverse())
  }
  return branches
}

/** Returns the operations of the chosen branches, in execution order. */
export function leafOps(txn: TxnRequest, branches: readonly boolean[]): LeafOp[] {
  const leaves: LeafOp[] = []
  let next = 0
  const walk = (t: TxnRequest): void => {
    for (const op of branches[next++] ? t.success : t.failure) {
      if (op.kind === 'txn') walk(op)
      else if (op.kind !== 'empty') leaves.push(op)
    }
  }
  walk(txn)
  return leaves
}

function* compareHolds(
  store: StoreState,
  c: Compare,
  at: ReadPoint,
  budget: Budget,
): Work<boolean> {
  if (isExhausted(budget)) yield
  if (c.rangeEnd.length > 0) budget.rows -= QUERY_ROWS
  else if (isSizeDecisive(c) && hasOtherSize(store, c, at)) {
    budget.rows--
    return c.result === CompareResult.NotEqual
  }
  const scan = new Scan(
    store,
    spanOf(c.key, c.rangeEnd),
    at,
    c.target === CompareTarget.Value ? 'value' : 'meta',
  )
  let found = false
  let holds = true
  for (;;) {
    const ended = scan.run(budget, Number.MAX_SAFE_INTEGER, (version) => {
      found = true
      holds = versionHolds(c, version)
      budget.bytes -= version.key.length + version.value.length
      return holds && budget.bytes > 0
    })
    if (!holds) return false
    if (ended) break
    if (isExhausted(budget)) yield
  }
  if (found) return true
  // For a missing key, numeric targets are zero and every value compare fails.
  return c.target !== CompareTarget.Value && versionHolds(c, null)
}

/**
 * Reports whether a compare tests a value for equality. It then reads the value only if it has the
 * operand's size, so a small request cannot cause a large read.
 */
export function isSizeDecisive({ target, result }: Compare): boolean {
  const isEquality = result === CompareResult.Equal || result === CompareResult.NotEqual
  return target === CompareTarget.Value && isEquality
}

/** Reports whether the key's row shows a value at `at` whose size differs from the operand's. */
function hasOtherSize(store: StoreState, { key, operand }: Compare, at: ReadPoint): boolean {
  const newest = store.versions.newest(key)
  if (newest === null || newest.version === 0 || !isVisibleAt(newest.rev, newest.sub, at))
    return false
  return newest.size !== (operand instanceof Uint8Array ? operand.length : 0)
}

/** The property of a version that each numeric target names. */
const NUMERIC_TARGETS: Readonly<Record<number, 'version' | 'createRev' | 'rev' | 'lease'>> = {
  [CompareTarget.Version]: 'version',
  [CompareTarget.Create]: 'createRev',
  [CompareTarget.Mod]: 'rev',
  [CompareTarget.Lease]: 'lease',
}

/** The signs of `difference` that make each operator fail. An unknown operator never fails. */
const FAILING_SIGNS: Readonly<Record<number, readonly number[]>> = {
  [CompareResult.Equal]: [-1, 1],
  [CompareResult.NotEqual]: [0],
  [CompareResult.Greater]: [-1, 0],
  [CompareResult.Less]: [0, 1],
}

function versionHolds(c: Compare, version: Version | null): boolean {
  return !FAILING_SIGNS[c.result]?.includes(Math.sign(difference(c, version)))
}

/** Returns a positive number if the target exceeds the operand. An unknown target equals it. */
function difference({ target, operand }: Compare, version: Version | null): number {
  const isNumber = typeof operand === 'bigint'
  if (target === CompareTarget.Value)
    return compareBytes(version?.value ?? EMPTY, isNumber ? EMPTY : operand)
  const property = NUMERIC_TARGETS[target]
  return property ? Number(BigInt(version?.[property] ?? 0) - (isNumber ? operand : 0n)) : 0
}

/**
 * Validates a transaction's operations. Returns the first error, or `Ok`.
 * `current` is the revision before the transaction.
 */
export function checkLeaves(
  store: StoreState,
  leaves: readonly LeafOp[],
  at: ReadPoint,
  current: Revision,
): Result {
  for (const op of leaves) {
    const result =
      op.kind === 'put'
        ? checkPutPreconditions(store, op, at)
        : op.kind === 'range'
          ? checkRange(op, current, store.compact.compacted)
          : Result.Ok
    if (result !== Result.Ok) return result
  }
  return Result.Ok
}

function checkRange(op: RangeRequest, current: Revision, compacted: Revision): Result {
  if (op.revision === 0) return Result.Ok
  if (op.revision > current) return Result.FutureRevision
  if (op.revision < compacted) return Result.Compacted
  return Result.Ok
}

/**
 * Validates a put. Its lease must exist, and so must its key if ignore_value or ignore_lease is
 * set. If both are missing, etcd reports the lease.
 */
export function checkPutPreconditions(store: StoreState, op: PutRequest, at: ReadPoint): Result {
  if (op.lease !== NO_LEASE && findLease(store.sql, op.lease) === null) return Result.LeaseNotFound
  if (!op.ignoreValue && !op.ignoreLease) return Result.Ok
  const version = store.versions.at(op.key, at, false)
  return version === null || version.version === 0 ? Result.KeyNotFound : Result.Ok
}
