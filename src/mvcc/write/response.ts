/**
 * Builds responses separately from applying entries, and only on the member that received the
 * request. The data that an operation saw is read back from the exact point in the history at which
 * it ran.
 */
import { Errors, EtcdError } from '../../errors.ts'
import { lower, preceding, type Revision, revision } from '../../types.ts'
import { spanOf } from '../model/keys.ts'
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
  WriteRequest,
  WriteResponse,
} from '../model/types.ts'
import { keyValueOf } from '../model/version.ts'
import { chargeKeyValue, readWholeRange } from '../read/range.ts'
import type { StoreState } from '../state/store-state.ts'
import { type ResponseSize, type Work, WorkJob } from '../state/work.ts'
import { type Budget, Scan } from '../tables/scan.ts'
import { afterRevision, beforeChange, type ReadPoint } from '../tables/versions.ts'
import { branchesOf, checkLeaves, type LeafOp, leavesOf } from './plan.ts'

/** A response and the revision for its header. */
export interface Answered<A> {
  readonly revision: Revision
  readonly response: A
}

const NO_OP: OpOutcome = { sub: 0, changed: 0 }

/** The inputs for building one response. */
interface Source {
  readonly store: StoreState
  readonly outcome: ApplyOutcome
  readonly budget: Budget
  readonly gathered: ResponseSize
}

/** Returns the read point at which an operation ran. */
function seenBy(outcome: ApplyOutcome, op: OpOutcome): ReadPoint {
  return outcome.wrote ? beforeChange(outcome.revision, op.sub) : afterRevision(outcome.revision)
}

/**
 * Returns the revision for an operation's nested header. It is the transaction's revision after the
 * first change, and the previous revision before that.
 */
function nestedRevision(outcome: ApplyOutcome, changes: number): Revision {
  return outcome.wrote && changes === 0 ? preceding(outcome.revision) : outcome.revision
}

function* answerPut(
  s: Source,
  request: PutRequest,
  op: OpOutcome,
): Work<{ kind: 'put'; prevKv: KeyValue | null }> {
  if (!request.prevKv) return { kind: 'put', prevKv: null }
  const version = s.store.versions.at(request.key, seenBy(s.outcome, op), true)
  const prevKv = version === null || version.version === 0 ? null : keyValueOf(version)
  if (prevKv !== null) chargeKeyValue(s.gathered, s.budget, prevKv)
  yield* s.store.pause(s.budget)
  return { kind: 'put', prevKv }
}

function* answerDelete(
  s: Source,
  request: DeleteRangeRequest,
  op: OpOutcome,
): Work<{ kind: 'deleteRange'; deleted: number; prevKvs: readonly KeyValue[] }> {
  if (!request.prevKv || op.changed === 0)
    return { kind: 'deleteRange', deleted: op.changed, prevKvs: [] }
  const prev = yield* readWholeRange(
    s.store,
    rangeRequest({ key: request.key, rangeEnd: request.rangeEnd }),
    seenBy(s.outcome, op),
    s.budget,
    s.gathered,
  )
  return { kind: 'deleteRange', deleted: op.changed, prevKvs: prev.kvs }
}

function* answerTxn(
  s: Source,
  request: TxnRequest,
  place: { branch: number; op: number },
): Work<TxnResponse> {
  const succeeded = s.outcome.branches[place.branch++] ?? false
  const responses: OpResponse[] = []
  for (const op of succeeded ? request.success : request.failure) {
    if (op.kind === 'empty') continue
    if (op.kind === 'txn') {
      responses.push({ ...(yield* answerTxn(s, op, place)), headerRevision: null })
      continue
    }
    const did = s.outcome.ops[place.op++] ?? NO_OP
    const headerRevision = nestedRevision(s.outcome, did.sub + did.changed)
    if (op.kind === 'put') responses.push({ ...(yield* answerPut(s, op, did)), headerRevision })
    else if (op.kind === 'deleteRange')
      responses.push({ ...(yield* answerDelete(s, op, did)), headerRevision })
    else
      responses.push({
        ...(yield* answerNestedRange(s, op, did)),
        headerRevision: nestedRevision(s.outcome, did.sub),
      })
  }
  return { kind: 'txn', succeeded, responses }
}

function* answerNestedRange(s: Source, op: RangeRequest, did: OpOutcome) {
  const at = op.revision > 0 ? afterRevision(revision(op.revision)) : seenBy(s.outcome, did)
  return yield* readWholeRange(s.store, op, at, s.budget, s.gathered)
}

function* answerOf(s: Source, request: WriteRequest): Work<WriteResponse> {
  switch (request.kind) {
    case 'put':
      return yield* answerPut(s, request, s.outcome.ops[0] ?? NO_OP)
    case 'deleteRange':
      return yield* answerDelete(s, request, s.outcome.ops[0] ?? NO_OP)
    case 'txn':
      return yield* answerTxn(s, request, { branch: 0, op: 0 })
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

/** Returns the lowest revision that building the response reads, or null if it reads nothing. */
function lowestRead(request: WriteRequest, outcome: ApplyOutcome): Revision | null {
  const before = outcome.wrote ? preceding(outcome.revision) : outcome.revision
  if (request.kind === 'txn') {
    let lowest: Revision | null = null
    for (const op of leavesOf(request, outcome.branches)) {
      const read = readBy(op, before)
      if (read !== null) lowest = lowest === null ? read : lower(lowest, read)
    }
    return lowest
  }
  return request.kind === 'put' || request.kind === 'deleteRange' ? readBy(request, before) : null
}

/** Returns the revision that an operation's response reads, or null if it reads nothing. */
function readBy(op: LeafOp, before: Revision): Revision | null {
  if (op.kind === 'range') return op.revision > 0 ? revision(op.revision) : before
  return op.prevKv ? before : null
}

export function answerJob(
  store: StoreState,
  request: WriteRequest,
  outcome: ApplyOutcome,
): Job<Answered<WriteResponse | null>> {
  if (outcome.error !== null) throw outcome.error
  const lowest = lowestRead(request, outcome)
  const pin = lowest ?? outcome.revision
  const gone = { revision: outcome.revision, response: null }
  const work = new WorkJob(
    pin,
    () => lowest !== null && lowest < store.floor && compactedAway(),
    function* (budget, gathered): Work<Answered<WriteResponse | null>> {
      const source = { store, outcome, budget, gathered }
      return { revision: outcome.revision, response: yield* answerOf(source, request) }
    },
  )
  return orElse(work, gone)
}

/** Executes a read-only transaction at the current revision. */
export function readTxnJob(store: StoreState, request: TxnRequest): Job<Answered<WriteResponse>> {
  const current = store.readRevision(0)
  const lowest = lowestAsked(request, current, store.compact.compacted)
  return new WorkJob(
    lowest,
    () => store.checkReadable(lowest),
    function* (budget, gathered): Work<Answered<WriteResponse>> {
      const at = afterRevision(current)
      const branches = yield* branchesOf(store, request, at, budget)
      const leaves = leavesOf(request, branches)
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
        response: yield* answerOf({ store, outcome, budget, gathered }, request),
      }
    },
  )
}

/**
 * Returns the lowest revision requested by any range in the transaction. Ranges below `compacted`
 * are ignored, because they are rejected.
 */
function lowestAsked(request: TxnRequest, current: Revision, compacted: Revision): Revision {
  let lowest = current
  for (const op of [...request.success, ...request.failure]) {
    if (op.kind === 'range' && op.revision > 0 && op.revision >= compacted)
      lowest = lower(lowest, revision(op.revision))
    else if (op.kind === 'txn') lowest = lower(lowest, lowestAsked(op, current, compacted))
  }
  return lowest
}

/** Recovers the outcome of an already applied entry from the history. */
export function recoverJob(
  store: StoreState,
  request: WriteRequest,
  recent: RecentEntry,
): Job<{ readonly outcome: ApplyOutcome | null }> {
  const before = recent.wrote ? preceding(recent.revision) : recent.revision
  const reads =
    recent.result === Result.Ok && (request.kind === 'txn' || request.kind === 'deleteRange')
  const work = new WorkJob(
    before,
    () => reads && before < store.floor && compactedAway(),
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
          const branches = yield* branchesOf(store, request, afterRevision(before), budget)
          const ops = yield* replay(store, leavesOf(request, branches), recent, budget)
          return { outcome: { ...base, branches, ops } }
        }
        case 'auth': {
          if (request.op.kind !== 'authenticate') return { outcome: base }
          const token = store.auth.tokenIssuedAt(recent.index, request.op.name)
          return { outcome: token === null ? null : { ...base, token } }
        }
        default:
          return { outcome: base }
      }
    },
  )
  return orElse(work, { outcome: null })
}

/**
 * Recomputes how many keys each operation changed. For a delete, it counts the keys that existed
 * just before.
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
    let changed = op.kind === 'put' ? 1 : 0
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
  while (!scan.run(budget, Number.MAX_SAFE_INTEGER, () => ++keys > 0)) yield
  return keys
}

function compactedAway(): never {
  throw Errors.compacted()
}

/** Wraps a job so that it returns `fallback` if its history is purged while it runs. */
function orElse<T>(job: WorkJob<T>, gone: T): Job<T> {
  return {
    pinRevision: job.pinRevision,
    get bytes() {
      return job.bytes
    },
    step(rowBudget, byteBudget) {
      try {
        return job.step(rowBudget, byteBudget)
      } catch (error) {
        if (error instanceof EtcdError && error.reason === 'compacted') return gone
        throw error
      }
    },
  }
}
