/**
 * Plans a rollback: the puts and deletes that restore a range to an earlier revision.
 *
 * Every member plans it while applying the entry, so no other write can come in between. The plan
 * and its limits depend only on versions that no member can have purged.
 *
 * A key that has a lease, now or at the earlier revision, belongs to the lease's holder and is
 * skipped. Deleting a held lock would admit a second holder, and restoring a released one would
 * block all waiters.
 */
import { EMPTY, equalBytes } from '../../base/bytes.ts'
import { rowCost } from '../../base/sql.ts'
import { MAX_ROLLBACK_BYTES, MAX_ROLLBACK_KEYS } from '../../limits.ts'
import { NO_LEASE, type Revision, revision } from '../../types.ts'
import { spanOf } from '../model/keys.ts'
import { SCAN_PAGE_ROWS, VERSIONS_PER_ROW } from '../model/limits.ts'
import { Result, resultToError } from '../model/results.ts'
import type {
  DeleteRangeRequest,
  Job,
  KeyChange,
  KeyValue,
  PutRequest,
  RollbackRequest,
  RollbackResponse,
  WithRevision,
} from '../model/types.ts'
import { copyOf, keyValueOf, type Version } from '../model/version.ts'
import { chargeKeyValue } from '../read/range.ts'
import type { StoreState } from '../state/store-state.ts'
import { type ResponseSize, type Work, WorkJob } from '../state/work.ts'
import { type Budget, NewestScan } from '../tables/scan.ts'
import { afterRevision } from '../tables/versions.ts'

const NO_REVISION = revision(0)
/** Roughly how many rows it takes to read a key at two revisions. */
const ROWS_PER_KEY = 4

type RollbackOp = PutRequest | DeleteRangeRequest

interface RollbackPlan {
  readonly result: Result
  /** In key order. Empty if the rollback is rejected. */
  readonly ops: readonly RollbackOp[]
  /** The keys that differ from the earlier revision, but are skipped because of a lease. */
  readonly skipped: readonly Uint8Array[]
}

/** Plans a rollback of the state at revision `current`. */
export function* planRollback(
  store: StoreState,
  request: RollbackRequest,
  current: Revision,
  budget: Budget,
): Work<RollbackPlan> {
  if (request.revision > current) return rejected(Result.FutureRevision)
  if (request.revision < Math.max(1, store.compact.compacted)) return rejected(Result.Compacted)
  const target = revision(request.revision)
  const scan = new NewestScan(store, spanOf(request.key, request.rangeEnd), afterRevision(target))
  const ops: RollbackOp[] = []
  const skipped: Uint8Array[] = []
  let [touched, bytes] = [0, 0]
  while (!scan.ended) {
    for (const newest of scan.next(SCAN_PAGE_ROWS, budget)) {
      yield* store.pause(budget)
      budget.rows -= rowCost(newest.key) / VERSIONS_PER_ROW
      budget.bytes -= newest.key.length
      if (newest.rev <= target) continue
      const now = readAt(store, newest.key, current, budget)
      // The key's row may show a later write, or this rollback's own before a restart.
      if (now === null || now.rev <= target) continue
      if (++touched > MAX_ROLLBACK_KEYS) return rejected(Result.RollbackTooLarge)
      const wanted = ifLive(readAt(store, newest.key, target, budget))
      const op = restore(ifLive(now), wanted)
      if (op === null) continue
      if (isLeased(ifLive(now)) || isLeased(wanted)) skipped.push(op.key)
      else {
        if (request.ifUnchangedSince !== 0 && now.rev > request.ifUnchangedSince)
          return rejected(Result.RollbackConflict)
        ops.push(op)
        if (op.kind === 'put') bytes += op.value.length
      }
      bytes += op.key.length
      if (bytes > MAX_ROLLBACK_BYTES) return rejected(Result.RollbackTooLarge)
    }
  }
  return { result: Result.Ok, ops, skipped }
}

function rejected(result: Result): RollbackPlan {
  return { result, ops: [], skipped: [] }
}

function readAt(store: StoreState, key: Uint8Array, at: Revision, budget: Budget): Version | null {
  const version = store.versions.at(key, afterRevision(at), true)
  budget.rows -= ROWS_PER_KEY / 2
  budget.bytes -= version?.value.length ?? 0
  return version
}

function ifLive(version: Version | null): Version | null {
  return version === null || version.version === 0 ? null : version
}

function isLeased(version: Version | null): boolean {
  return version !== null && version.lease !== NO_LEASE
}

/** Returns the operation that turns `now` into `wanted`, or null if they are the same. */
function restore(now: Version | null, wanted: Version | null): RollbackOp | null {
  if (wanted === null)
    return now && { kind: 'deleteRange', key: now.key.slice(), rangeEnd: EMPTY, prevKv: false }
  if (now?.lease === wanted.lease && equalBytes(now.value, wanted.value)) return null
  const { key, value, lease } = copyOf(keyValueOf(wanted))
  return { kind: 'put', key, value, lease, prevKv: false, ignoreValue: false, ignoreLease: false }
}

/** Runs a plan for a response. Its memory is reserved first, because its size is not yet known. */
export function* chargePlan(work: Work<RollbackPlan>, size: ResponseSize): Work<RollbackPlan> {
  size.bytes += MAX_ROLLBACK_BYTES
  const plan = yield* work
  size.bytes += plan.skipped.reduce((sum, key) => sum + key.length, 0) - MAX_ROLLBACK_BYTES
  return plan
}

/** Returns the changes that a rollback would make now. `step` throws if it would be rejected. */
export function dryRunJob(
  store: StoreState,
  request: RollbackRequest,
): Job<WithRevision<RollbackResponse>> {
  const current = store.readRevision(0)
  const target = store.readRevision(request.revision)
  return new WorkJob(
    target,
    () => store.checkReadable(target),
    function* (budget, responseSize): Work<WithRevision<RollbackResponse>> {
      const plan = planRollback(store, request, current, budget)
      const { result, ops, skipped } = yield* chargePlan(plan, responseSize)
      const error = resultToError(result)
      if (error !== null) throw error
      const events = ops.map((op) => ({ kv: plannedKeyValue(op), deleted: op.kind !== 'put' }))
      for (const { kv } of events) chargeKeyValue(responseSize, budget, kv)
      const changes: KeyChange[] = []
      for (const event of events) {
        yield* store.pause(budget)
        const now = ifLive(readAt(store, event.kv.key, current, budget))
        const prevKv = now && copyOf(keyValueOf(now))
        if (prevKv !== null) chargeKeyValue(responseSize, budget, prevKv)
        changes.push({ ...event, prevKv })
      }
      return {
        revision: current,
        response: { kind: 'rollback', changed: ops.length > 0, events: changes, skipped },
      }
    },
  )
}

/** The revisions and the version are 0, because the change has not been made. */
function plannedKeyValue(op: RollbackOp): KeyValue {
  const value = op.kind === 'put' ? op.value : EMPTY
  const unwritten = { createRevision: NO_REVISION, modRevision: NO_REVISION, version: 0 }
  return { key: op.key, value, lease: NO_LEASE, ...unwritten }
}
