/** Executes writes that change keys. Each write runs in slices and creates one revision. */

import { successor } from '../../base/bytes.ts'
import { failInvariant } from '../../base/invariant.ts'
import { detachAll, findLease, listKeys } from '../../lease/index.ts'
import { MAX_REVISION, NO_LEASE, preceding } from '../../types.ts'
import { type Span, spanOf } from '../model/keys.ts'
import { QUERY_ROWS } from '../model/limits.ts'
import { Result } from '../model/results.ts'
import type {
  DeleteRangeRequest,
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
import { checkLeaves, checkPutPreconditions, chooseBranches, type LeafOp, leafOps } from './plan.ts'
import { planRollback } from './rollback.ts'

/** A write that changes keys. */
export type KeyRequest =
  | PutRequest
  | DeleteRangeRequest
  | TxnRequest
  | RollbackRequest
  | LeaseRevokeRequest

/**
 * Returns the writes of single keys to add to the revision of a write that has succeeded, given the
 * branches that it took. Each is skipped if the write itself has changed its key.
 */
export type FollowUp = (
  branches: readonly boolean[],
) => readonly (PutRequest | DeleteRangeRequest)[]

export interface Execution {
  readonly store: StoreState
  readonly sink: ChangeSink
  /** The write's progress. If `resumed` is true, it includes progress made before a restart. */
  readonly job: JobState
  readonly resumed: boolean
  /** The encoded origin of the new revision. */
  readonly origin: Uint8Array
  readonly followUp: FollowUp | null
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
const NO_BRANCH: readonly boolean[] = []
const NO_KEY = new Uint8Array(0)

function rejected(result: Result): ExecutionResult {
  return { result, branches: NO_BRANCH, ops: [] }
}

function done(branches: readonly boolean[], changed: readonly number[]): ExecutionResult {
  let sub = 0
  const ops = changed.map((n) => {
    const op = { sub, changed: n }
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
  const executed = yield* executeRequest(x, request, budget)
  if (x.followUp === null || executed.result !== Result.Ok) return executed
  const { store, job } = x
  for (const op of x.followUp(executed.branches)) {
    const newest = store.versions.newest(op.key)
    // After a restart, this also skips the writes that were made before it.
    if (newest?.rev === job.revision) continue
    if (op.kind === 'put') put(x, op, job.changed.length, budget)
    else if (newest !== null && isLive(newest))
      yield* removeSpan(x, spanOf(op.key, NO_KEY), job.changed.length, budget)
  }
  return done(executed.branches, job.changed)
}

function* executeRequest(x: Execution, request: KeyRequest, budget: Budget): Work<ExecutionResult> {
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
  yield* executeLeaves(x, leaves, budget)
  return done(branches, job.changed)
}

/** After a restart, the plan is the same as before, because it ignores the unfinished revision. */
function* rollBack(x: Execution, request: RollbackRequest, budget: Budget): Work<ExecutionResult> {
  const plan = yield* planRollback(x.store, request, preceding(x.job.revision), budget)
  if (plan.result !== Result.Ok) {
    if (x.resumed) failInvariant('a rollback that has changed keys cannot be rejected')
    return rejected(plan.result)
  }
  yield* executeLeaves(x, plan.ops, budget)
  return done(NO_BRANCH, x.job.changed)
}

function* executeLeaves(x: Execution, leaves: readonly LeafOp[], budget: Budget): Work<void> {
  const { store, job } = x
  store.versions.prefetch(leaves.flatMap((op) => (op.kind === 'put' ? [op.key] : [])))
  for (let i = job.op; i < leaves.length; i++) {
    const op = leaves[i]
    if (isExhausted(budget)) yield
    if (op?.kind === 'put') put(x, op, i, budget)
    else if (op?.kind === 'deleteRange')
      yield* removeSpan(x, spanOf(op.key, op.rangeEnd), i, budget)
    else {
      beginOp(job, i)
      endOp(job)
    }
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
    if (live.length === 0) scan.skipDeleted(budget)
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
