/**
 * Builds the responses to writes. This is a separate step from applying the entry, and happens only
 * on the member that received the request. To reproduce what each operation saw, it reads the
 * history at the exact point where the operation ran.
 */
import { issuesToken } from '../../auth/index.ts'
import { failInvariant } from '../../base/invariant.ts'
import { Errors, EtcdError } from '../../errors/index.ts'
import { lower, preceding, type Revision, revision } from '../../types.ts'
import { spanOf } from '../model/keys.ts'
import { QUERY_ROWS } from '../model/limits.ts'
import { rangeRequest } from '../model/range-defaults.ts'
import { Result, resultToError } from '../model/results.ts'
import type {
  ApplyOutcome,
  DeleteRangeRequest,
  Job,
  KeyValue,
  OpOutcome,
  OpResponse,
  PutRequest,
  RangeRequest,
  RecentEntry,
  TxnRequest,
  TxnResponse,
  WithRevision,
  WriteRequest,
  WriteResponse,
} from '../model/types.ts'
import { keyValueOf } from '../model/version.ts'
import { chargeKeyValue, readWholeRange } from '../read/range.ts'
import type { StoreState } from '../state/store-state.ts'
import { type ResponseSize, type Work, WorkJob } from '../state/work.ts'
import { type Budget, Scan } from '../tables/scan.ts'
import { afterRevision, beforeChange, type ReadPoint } from '../tables/versions.ts'
import { planIncrements } from './increment.ts'
import { checkLeaves, chooseBranches, type LeafOp, leafOps } from './plan.ts'
import { chargePlan, planRollback } from './rollback.ts'

const NO_OP: OpOutcome = { sub: 0, changed: 0 }

/** The inputs for building one response. */
interface Source {
  readonly store: StoreState
  readonly outcome: ApplyOutcome
  readonly budget: Budget
  readonly responseSize: ResponseSize
}

/** Returns the store's revision before an entry was applied. */
function revisionBefore(entry: ApplyOutcome | RecentEntry): Revision {
  return entry.wrote ? preceding(entry.revision) : entry.revision
}

/** Returns the read point at which an operation ran. */
function readPointOf(outcome: ApplyOutcome, op: OpOutcome): ReadPoint {
  return outcome.wrote ? beforeChange(outcome.revision, op.sub) : afterRevision(outcome.revision)
}

/**
 * Returns the revision for an operation's nested header. This is the previous revision until the
 * transaction makes its first change, and the transaction's own revision from then on.
 */
function nestedRevision(outcome: ApplyOutcome, changes: number): Revision {
  return outcome.wrote && changes === 0 ? preceding(outcome.revision) : outcome.revision
}

function* buildPutResponse(
  s: Source,
  request: PutRequest,
  op: OpOutcome,
): Work<{ kind: 'put'; prevKv: KeyValue | null }> {
  if (!request.prevKv) return { kind: 'put', prevKv: null }
  const version = s.store.versions.at(request.key, readPointOf(s.outcome, op), true)
  const prevKv = version === null || version.version === 0 ? null : keyValueOf(version)
  if (prevKv !== null) chargeKeyValue(s.responseSize, s.budget, prevKv)
  yield* s.store.pause(s.budget)
  return { kind: 'put', prevKv }
}

function* buildDeleteResponse(
  s: Source,
  request: DeleteRangeRequest,
  op: OpOutcome,
): Work<{ kind: 'deleteRange'; deleted: number; prevKvs: readonly KeyValue[] }> {
  if (!request.prevKv || op.changed === 0)
    return { kind: 'deleteRange', deleted: op.changed, prevKvs: [] }
  const prev = yield* readWholeRange(
    s.store,
    rangeRequest({ key: request.key, rangeEnd: request.rangeEnd }),
    readPointOf(s.outcome, op),
    s.budget,
    s.responseSize,
  )
  return { kind: 'deleteRange', deleted: op.changed, prevKvs: prev.kvs }
}

function* buildTxnResponse(
  s: Source,
  request: TxnRequest,
  position: { branch: number; op: number },
): Work<TxnResponse> {
  const succeeded = s.outcome.branches[position.branch++] ?? false
  const responses: OpResponse[] = []
  for (const op of succeeded ? request.success : request.failure) {
    if (op.kind === 'empty') continue
    if (op.kind === 'txn') {
      responses.push({ ...(yield* buildTxnResponse(s, op, position)), headerRevision: null })
      continue
    }
    const opOutcome = s.outcome.ops[position.op++] ?? NO_OP
    const headerRevision = nestedRevision(s.outcome, opOutcome.sub + opOutcome.changed)
    if (op.kind === 'put')
      responses.push({ ...(yield* buildPutResponse(s, op, opOutcome)), headerRevision })
    else if (op.kind === 'deleteRange')
      responses.push({ ...(yield* buildDeleteResponse(s, op, opOutcome)), headerRevision })
    else if (op.kind === 'increment') {
      const value = opOutcome.value ?? failInvariant('an applied increment must have a result')
      responses.push({ kind: 'increment', value, headerRevision })
    } else
      responses.push({
        ...(yield* buildRangeResponse(s, op, opOutcome)),
        headerRevision: nestedRevision(s.outcome, opOutcome.sub),
      })
  }
  return { kind: 'txn', succeeded, responses }
}

function* buildRangeResponse(s: Source, op: RangeRequest, opOutcome: OpOutcome) {
  const at =
    op.revision > 0 ? afterRevision(revision(op.revision)) : readPointOf(s.outcome, opOutcome)
  yield* s.store.pause(s.budget)
  if (op.rangeEnd.length > 0) s.budget.rows -= QUERY_ROWS
  return yield* readWholeRange(s.store, op, at, s.budget, s.responseSize)
}

function rollbackResponse({ wrote }: ApplyOutcome, skipped: readonly Uint8Array[]): WriteResponse {
  return { kind: 'rollback', changed: wrote, events: [], skipped }
}

function* buildResponse(s: Source, request: WriteRequest): Work<WriteResponse> {
  switch (request.kind) {
    case 'put':
      return yield* buildPutResponse(s, request, s.outcome.ops[0] ?? NO_OP)
    case 'deleteRange':
      return yield* buildDeleteResponse(s, request, s.outcome.ops[0] ?? NO_OP)
    case 'txn':
      return yield* buildTxnResponse(s, request, { branch: 0, op: 0 })
    case 'rollback': {
      const plan = planRollback(s.store, request, revisionBefore(s.outcome), s.budget)
      return rollbackResponse(s.outcome, (yield* chargePlan(plan, s.responseSize)).skipped)
    }
    case 'compaction':
      return { kind: 'compaction' }
    case 'leaseGrant':
      return { kind: 'leaseGrant', id: request.id, ttl: request.ttl }
    case 'leaseRevoke':
      return { kind: 'leaseRevoke' }
    case 'auth':
      return { kind: 'auth', token: s.outcome.token ?? null }
  }
}

/** Returns the lowest revision needed to build the response, or null if nothing has to be read. */
function lowestRead(request: WriteRequest, outcome: ApplyOutcome): Revision | null {
  if (request.kind === 'rollback') return revision(request.revision)
  const before = revisionBefore(outcome)
  if (request.kind === 'txn') {
    let lowest: Revision | null = null
    for (const op of leafOps(request, outcome.branches)) {
      const read = revisionReadBy(op, before)
      if (read !== null) lowest = lowest === null ? read : lower(lowest, read)
    }
    return lowest
  }
  return request.kind === 'put' || request.kind === 'deleteRange'
    ? revisionReadBy(request, before)
    : null
}

/**
 * Returns the revision needed to build an operation's response, or null if nothing has to be read.
 */
function revisionReadBy(op: LeafOp, before: Revision): Revision | null {
  if (op.kind === 'range') return op.revision > 0 ? revision(op.revision) : before
  return op.kind !== 'increment' && op.prevKv ? before : null
}

export function responseJob(
  store: StoreState,
  request: WriteRequest,
  outcome: ApplyOutcome,
): Job<WithRevision<WriteResponse | null>> {
  if (outcome.error !== null) throw outcome.error
  const lowest = lowestRead(request, outcome)
  const pin = lowest ?? outcome.revision
  // After a compaction, a rollback can still report whether it wrote, but not what it skipped.
  const response = request.kind === 'rollback' ? rollbackResponse(outcome, []) : null
  const fallback = { revision: outcome.revision, response }
  const work = new WorkJob(
    pin,
    () => lowest !== null && lowest < store.floor && throwCompacted(),
    function* (budget, responseSize): Work<WithRevision<WriteResponse | null>> {
      const source = { store, outcome, budget, responseSize }
      return { revision: outcome.revision, response: yield* buildResponse(source, request) }
    },
  )
  return withFallback(work, fallback)
}

/** Executes a read-only transaction at the current revision. */
export function readTxnJob(
  store: StoreState,
  request: TxnRequest,
): Job<WithRevision<WriteResponse>> {
  const current = store.readRevision(0)
  const lowest = lowestRequested(request, current, store.compact.compacted)
  return new WorkJob(
    lowest,
    () => store.checkReadable(lowest),
    function* (budget, responseSize): Work<WithRevision<WriteResponse>> {
      const at = afterRevision(current)
      const branches = yield* chooseBranches(store, request, at, budget)
      const leaves = leafOps(request, branches)
      const error = resultToError(checkLeaves(store, leaves, at, current))
      if (error !== null) throw error
      const outcome = {
        revision: current,
        wrote: false,
        error: null,
        branches,
        ops: leaves.map(() => NO_OP),
      }
      return {
        revision: current,
        response: yield* buildResponse({ store, outcome, budget, responseSize }, request),
      }
    },
  )
}

/**
 * Returns the lowest revision requested by any range in the transaction. Ranges below `compacted`
 * are ignored, because they are rejected.
 */
function lowestRequested(request: TxnRequest, current: Revision, compacted: Revision): Revision {
  let lowest = current
  for (const op of [...request.success, ...request.failure]) {
    if (op.kind === 'range' && op.revision > 0 && op.revision >= compacted)
      lowest = lower(lowest, revision(op.revision))
    else if (op.kind === 'txn') lowest = lower(lowest, lowestRequested(op, current, compacted))
  }
  return lowest
}

/** Recovers the outcome of an already applied entry from the history. */
export function recoverJob(
  store: StoreState,
  request: WriteRequest,
  recent: RecentEntry,
): Job<{ readonly outcome: ApplyOutcome | null }> {
  const before = revisionBefore(recent)
  const reads =
    recent.result === Result.Ok && (request.kind === 'txn' || request.kind === 'deleteRange')
  const work = new WorkJob(
    before,
    () => reads && before < store.floor && throwCompacted(),
    function* (budget): Work<{ outcome: ApplyOutcome | null }> {
      const base = {
        revision: recent.revision,
        wrote: recent.wrote,
        error: resultToError(recent.result),
        branches: [],
        ops: [NO_OP],
      }
      if (recent.result !== Result.Ok) return { outcome: { ...base, ops: [] } }
      switch (request.kind) {
        case 'put':
          return { outcome: { ...base, ops: [{ sub: 0, changed: 1 }] } }
        case 'deleteRange':
          return { outcome: { ...base, ops: yield* replay(store, [request], recent, budget) } }
        case 'txn': {
          const branches = yield* chooseBranches(store, request, afterRevision(before), budget)
          const leaves = leafOps(request, branches)
          const sums = yield* planIncrements(store, leaves, afterRevision(before), budget)
          if (typeof sums === 'number') return { outcome: null }
          const ops = yield* replay(store, leaves, recent, budget)
          for (const [i, value] of sums) ops[i] = { ...NO_OP, ...ops[i], value }
          return { outcome: { ...base, branches, ops } }
        }
        case 'auth': {
          if (!issuesToken(request.op)) return { outcome: base }
          const token = store.auth.tokenIssuedBy(request.op, recent.index)
          return { outcome: token === null ? null : { ...base, token } }
        }
        default:
          return { outcome: base }
      }
    },
  )
  return withFallback(work, { outcome: null })
}

/**
 * Recomputes how many keys each operation changed. For a delete, this is the number of keys in its
 * range just before it ran.
 */
function* replay(
  store: StoreState,
  leaves: readonly LeafOp[],
  recent: RecentEntry,
  budget: Budget,
): Work<OpOutcome[]> {
  const ops: OpOutcome[] = []
  let sub = 0
  for (const op of leaves) {
    let changed = op.kind === 'put' || op.kind === 'increment' ? 1 : 0
    if (op.kind === 'deleteRange' && recent.wrote) {
      changed = yield* countKeys(store, op, beforeChange(recent.revision, sub), budget)
    }
    ops.push({ sub, changed })
    sub += changed
  }
  return ops
}

function* countKeys(
  store: StoreState,
  op: DeleteRangeRequest,
  at: ReadPoint,
  budget: Budget,
): Work<number> {
  const scan = new Scan(store, spanOf(op.key, op.rangeEnd), at, 'meta')
  let keys = 0
  budget.rows -= QUERY_ROWS
  while (!scan.run(budget, Number.MAX_SAFE_INTEGER, () => ++keys > 0)) yield
  return keys
}

function throwCompacted(): never {
  throw Errors.compacted()
}

/** Wraps a job so that it returns `fallback` if its history is purged while it runs. */
function withFallback<T>(job: WorkJob<T>, fallback: T): Job<T> {
  return {
    pinRevision: job.pinRevision,
    get bytes() {
      return job.bytes
    },
    get cost() {
      return job.cost
    },
    step(rowBudget, byteBudget) {
      try {
        return job.step(rowBudget, byteBudget)
      } catch (error) {
        if (error instanceof EtcdError && error.reason === 'compacted') return fallback
        throw error
      }
    },
  }
}
