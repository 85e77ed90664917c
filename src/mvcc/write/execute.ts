/** Executes writes that change keys. Each write runs in slices and creates one revision. */

import { successor } from '../../base/bytes.ts'
import { failInvariant } from '../../base/invariant.ts'
import { detachAll, findLease, insertLease, listKeys } from '../../lease/index.ts'
import { type LeaseId, leaseId, MAX_REVISION, NO_LEASE, preceding } from '../../types.ts'
import { type Span, spanOf } from '../model/keys.ts'
import { QUERY_ROWS } from '../model/limits.ts'
import { Result } from '../model/results.ts'
import type {
  DeleteRangeRequest,
  IncrementRequest,
  LeaseRevokeRequest,
  OpOutcome,
  PutRequest,
  RollbackRequest,
  TxnRequest,
} from '../model/types.ts'
import type { StoreState } from '../state/store-state.ts'
import { isExhausted, type Work } from '../state/work.ts'
import type { ChangeSink } from '../state/writer.ts'
import type { KeyState } from '../tables/key-pages.ts'
import type { JobState } from '../tables/meta.ts'
import { type Budget, NewestScan, rowLimit } from '../tables/scan.ts'
import { afterRevision } from '../tables/versions.ts'
import { planIncrements } from './increment.ts'
import { checkLeaves, checkPutPreconditions, chooseBranches, type LeafOp, leafOps } from './plan.ts'
import { planRollback } from './rollback.ts'

/** A write that changes keys. */
export type KeyRequest =
  | PutRequest
  | DeleteRangeRequest
  | TxnRequest
  | RollbackRequest
  | LeaseRevokeRequest

export interface Execution {
  readonly store: StoreState
  readonly sink: ChangeSink
  /** The write's progress. If `resumed` is true, it includes progress made before a restart. */
  readonly job: JobState
  readonly resumed: boolean
  /** The encoded origin of the new revision. */
  readonly origin: Uint8Array
}

export interface ExecutionResult {
  readonly result: Result
  readonly branches: readonly boolean[]
  readonly ops: readonly OpOutcome[]
}

/** The maximum number of keys deleted between budget checks. */
const DELETE_PAGE = 1024
/**
 * Budget weights. Writing this many tombstones in bulk, or scanning this many rows without their
 * values, costs as much as writing one row.
 */
const TOMBSTONES_PER_ROW = 4
const SCANNED_PER_ROW = 8
/** A lease, its index entry and its key. */
const GRANT_ROWS = 3
const NO_BRANCH: readonly boolean[] = []
const encoder = new TextEncoder()
const NO_KEY = new Uint8Array(0)

function rejected(result: Result): ExecutionResult {
  return { result, branches: NO_BRANCH, ops: [] }
}

/** `details` has the other fields of each operation's outcome. */
function done(
  branches: readonly boolean[],
  changed: readonly number[],
  details: readonly Partial<OpOutcome>[] = [],
): ExecutionResult {
  let sub = 0
  const ops = changed.map((n, i) => {
    const op = { ...details[i], sub, changed: n }
    sub += n
    return op
  })
  return { result: Result.Ok, branches, ops }
}

/**
 * Executes a write. It yields when the budget is exhausted, and records where to resume in `job`.
 * All entries in a batch share one byte budget, because even a small request can read a large
 * value.
 */
export function* execute(x: Execution, request: KeyRequest, budget: Budget): Work<ExecutionResult> {
  if (budget.bytes <= 0) yield
  switch (request.kind) {
    case 'put': {
      const result = checkPutPreconditions(
        x.store,
        request,
        afterRevision(preceding(x.job.revision)),
      )
      if (result !== Result.Ok) return rejected(result)
      put(x, request, 0, budget)
      return done(NO_BRANCH, x.job.changed)
    }
    case 'deleteRange':
      if (x.job.op === 0) yield* removeSpan(x, spanOf(request.key, request.rangeEnd), 0, budget)
      return done(NO_BRANCH, x.job.changed)
    case 'leaseRevoke':
      return yield* revoke(x, request, budget)
    case 'txn':
      return yield* executeTxn(x, request, budget)
    case 'rollback':
      return yield* rollBack(x, request, budget)
  }
}

function* executeTxn(x: Execution, request: TxnRequest, budget: Budget): Work<ExecutionResult> {
  const { store, job } = x
  const current = preceding(job.revision)
  const before = afterRevision(current)
  const branches = yield* chooseBranches(store, request, before, budget)
  const leaves = leafOps(request, branches)
  if (!x.resumed) {
    const result = checkLeaves(store, leaves, before, current)
    if (result !== Result.Ok) return rejected(result)
  }
  const sums = yield* planIncrements(store, leaves, before, budget)
  if (typeof sums === 'number') {
    if (x.resumed) failInvariant('a transaction that has changed keys cannot be rejected')
    return rejected(sums)
  }
  const details: Partial<OpOutcome>[] = []
  for (const [i, value] of sums) details[i] = { value }
  for (const [i, op] of remaining(x, leaves)) {
    if (isExhausted(budget)) yield
    if (op.kind === 'increment') {
      const value = sums.get(i) ?? failInvariant('every increment must be planned')
      const granted = increment(x, op, value, request, budget)
      if (granted !== NO_LEASE) details[i] = { value, granted }
    } else yield* executeLeaf(x, op, i, budget)
  }
  return done(branches, job.changed, details)
}

/** Puts the result of an increment. Returns the lease that it has granted, if any. */
function increment(
  x: Execution,
  { key, ttl }: IncrementRequest,
  sum: bigint,
  { grants }: TxnRequest,
  budget: Budget,
): LeaseId {
  const { store, job } = x
  const newest = store.versions.newest(key)
  const exists = newest !== null && isLive(newest)
  let lease = NO_LEASE
  if (!exists && ttl > 0) {
    const { firstId, time } = grants ?? failInvariant('the proposer must choose the lease IDs')
    lease = leaseId(firstId + BigInt(job.op))
    while (findLease(store.sql, lease) !== null) lease = leaseId(lease + 1n)
    insertLease(store.sql, {
      id: lease,
      ttl,
      index: job.index,
      due: time + ttl * 1000,
      fixed: true,
    })
    budget.rows -= GRANT_ROWS
  }
  const options = { prevKv: false, ignoreValue: false, ignoreLease: exists }
  put(x, { kind: 'put', key, value: encoder.encode(`${sum}`), lease, ...options }, job.op, budget)
  return lease
}

/** After a restart, the plan is the same as before, because it ignores the unfinished revision. */
function* rollBack(x: Execution, request: RollbackRequest, budget: Budget): Work<ExecutionResult> {
  const plan = yield* planRollback(x.store, request, preceding(x.job.revision), budget)
  if (plan.result !== Result.Ok) {
    if (x.resumed) failInvariant('a rollback that has changed keys cannot be rejected')
    return rejected(plan.result)
  }
  for (const [i, op] of remaining(x, plan.ops)) {
    if (isExhausted(budget)) yield
    yield* executeLeaf(x, op, i, budget)
  }
  return done(NO_BRANCH, x.job.changed)
}

/** Returns the operations that have not finished, with their positions, and prefetches keys. */
function remaining<Op extends LeafOp>({ store, job }: Execution, leaves: readonly Op[]) {
  store.versions.prefetch(leaves.flatMap((op) => (op.kind === 'put' ? [op.key] : [])))
  return [...leaves.entries()].slice(job.op)
}

function* executeLeaf(
  x: Execution,
  op: Exclude<LeafOp, IncrementRequest>,
  i: number,
  budget: Budget,
): Work<void> {
  if (op.kind === 'put') put(x, op, i, budget)
  else if (op.kind === 'deleteRange') yield* removeSpan(x, spanOf(op.key, op.rangeEnd), i, budget)
  else {
    op.kind satisfies 'range'
    beginOp(x.job, i)
    endOp(x.job)
  }
}

/** Ensures that `job.changed` has a counter for `op`. */
function beginOp(job: JobState, op: number): void {
  while (job.changed.length <= op) job.changed.push(0)
}

/** Advances to the next operation, so that this one is not repeated after a crash. */
function endOp(job: JobState): void {
  job.op++
  job.lastKey = NO_KEY
}

function put(x: Execution, op: PutRequest, i: number, budget: Budget): void {
  beginOp(x.job, i)
  const { value } = x.store.writer.put(op, x.job.revision, x.job.sub++, x.origin, x.sink)
  budget.rows--
  if (op.ignoreValue) budget.bytes -= value.length
  x.job.changed[i] = 1
  endOp(x.job)
}

function remove(x: Execution, keys: readonly KeyState[], i: number): void {
  const { job } = x
  x.store.writer.removeAll(keys, job.revision, job.sub, x.origin, x.sink)
  job.sub += keys.length
  job.changed[i] = (job.changed[i] ?? 0) + keys.length
  job.lastKey = keys.at(-1)?.key ?? job.lastKey
}

function* removeSpan(x: Execution, span: Span, i: number, budget: Budget): Work<void> {
  const { store, job } = x
  beginOp(job, i)
  if (span.single) {
    const newest = store.versions.newest(span.start)
    budget.rows--
    if (newest !== null && isLive(newest)) remove(x, [{ ...newest, key: span.start }], i)
    endOp(job)
    return
  }
  const { lastKey } = job
  const rest = lastKey.length === 0 ? span : { ...span, start: successor(lastKey) }
  const scan = new NewestScan(store, rest, afterRevision(MAX_REVISION))
  budget.rows -= QUERY_ROWS
  for (;;) {
    const keys = scan.next(rowLimit(budget.rows * TOMBSTONES_PER_ROW, DELETE_PAGE))
    const live = keys.filter(isLive)
    remove(x, live, i)
    budget.rows -= Math.ceil(keys.length / SCANNED_PER_ROW + live.length / TOMBSTONES_PER_ROW)
    for (const { key } of keys) budget.bytes -= key.length
    if (scan.ended) break
    if (isExhausted(budget)) yield
  }
  endOp(job)
}

function isLive({ version }: KeyState): boolean {
  return version > 0
}

function* revoke(x: Execution, request: LeaseRevokeRequest, budget: Budget): Work<ExecutionResult> {
  const { store, job } = x
  const { sql } = store
  const lease = findLease(sql, request.id)
  if (lease === null || (request.granted ?? lease.index) !== lease.index)
    return rejected(Result.LeaseNotFound)
  beginOp(job, 0)
  for (;;) {
    const last = job.lastKey.length === 0 ? null : job.lastKey
    const limit = rowLimit(budget.rows, DELETE_PAGE)
    const { keys } = listKeys(sql, request.id, last, limit)
    const end = keys.at(-1)
    if (end === undefined) break
    store.versions.prefetch(keys)
    const attached = keys.map((key) => {
      const newest = store.versions.newest(key)
      if (newest === null || newest.version === 0)
        failInvariant('a key attached to a lease does not exist')
      return { ...newest, key, lease: NO_LEASE }
    })
    detachAll(sql, request.id, last, end)
    store.wroteRows = true
    remove(x, attached, 0)
    budget.rows -= 3 * keys.length
    for (const key of keys) budget.bytes -= key.length
    if (isExhausted(budget)) yield
  }
  // Do not remove the lease itself until the entry becomes visible. A snapshot that starts before
  // then must still include the lease.
  return done(NO_BRANCH, job.changed)
}
