import { type AuthOp, AuthResult } from '../../auth/index.ts'
import { bytesOfHex } from '../../base/hex.ts'
import { failInvariant } from '../../base/invariant.ts'
import { findLease, insertLease, removeLease } from '../../lease/index.ts'
import { MAX_LEASE_TTL, SLICE_BYTES } from '../../limits.ts'
import {
  following,
  type LeaseId,
  type LogIndex,
  NO_LEASE,
  type RequestId,
  type Revision,
  revision,
} from '../../types.ts'
import { APPLIED_EVENTS, LONG_CHANGES, TRIM_EVERY } from '../model/limits.ts'
import { Result, resultToError } from '../model/results.ts'
import type {
  ApplyOutcome,
  CompactionRequest,
  Event,
  LeaseGrantRequest,
  OpOutcome,
  PutRequest,
  Stamp,
  WriteRequest,
} from '../model/types.ts'
import { eventOf, type Version } from '../model/version.ts'
import type { StoreState } from '../state/store-state.ts'
import type { Work } from '../state/work.ts'
import { trimEntries } from '../tables/history-table.ts'
import { type JobState, removeJob, writeCompact, writeJob } from '../tables/meta.ts'
import { encodeOrigin } from '../tables/origin.ts'
import type { Budget } from '../tables/scan.ts'
import { afterRevision } from '../tables/versions.ts'
import { type ExecutionResult, execute, type KeyRequest } from './execute.ts'
import { checkPutPreconditions } from './plan.ts'

/**
 * The result of `Batch.write`. If the write is not done, finish the batch and pass the same entry
 * to a later batch before any other entry.
 */
export type WriteStep =
  /**
   * If `held` is true, a long write has been fully written but is not visible yet. Call `write`
   * again with `mayPublish` set to make it visible.
   */
  | { readonly done: false; readonly held: boolean }
  /** `rows` is roughly the number of rows visited in this batch. */
  | { readonly done: true; readonly outcome: ApplyOutcome; readonly rows: number }

/**
 * Applies entries within a transaction that the caller has opened. Every call, including `finish`,
 * must be made in that transaction. If the transaction throws, the store's in-memory state is
 * inconsistent and the store must be reopened.
 *
 * Changes to keys may stay buffered in memory after the batch (see `Store.writtenIndex`). This is
 * safe because their entries are still in the log and are reapplied after a restart.
 */
export interface Batch {
  /**
   * Applies one entry. `index` must be `appliedIndex` + 1. etcd errors are returned in the outcome
   * rather than thrown.
   *
   * Each call visits about `rowBudget` rows. Long deletes and range compares that exceed the budget
   * continue in the next batch. Once this batch has read SLICE_BYTES, any write that needs to read
   * more also continues in the next batch.
   *
   * A write that changes more than LONG_CHANGES keys becomes visible only if `mayPublish` is true.
   * This way, it appears at the same point on every member, regardless of each member's budget.
   *
   * If the entry has a `stamp`, the revision that it creates records its origin.
   */
  write(
    index: LogIndex,
    requestId: RequestId | null,
    request: WriteRequest,
    rowBudget: number,
    mayPublish?: boolean,
    stamp?: Stamp | null,
  ): WriteStep
  /** Records an entry as rejected because its caller is not authorized. */
  reject(index: LogIndex, requestId: RequestId | null, result: AuthResult): WriteStep
  /**
   * Applies an entry that does not change the store, such as a leader's empty entry, a membership
   * change or a duplicate. For a duplicate, pass null as the request ID to keep the original
   * record. `result` is an optional caller-defined code, which must be at least
   * `Result.CallerDefined`.
   */
  skip(index: LogIndex, requestId: RequestId | null, result?: number): void
  /** Flushes if necessary and notifies subscribers. Call it last, in the same transaction. */
  finish(): void
}

const NO_BRANCHES: readonly boolean[] = []
const NO_OPS: readonly OpOutcome[] = []
const ONE_PUT: readonly OpOutcome[] = [{ sub: 0, changed: 1 }]

type Collect = (version: Version) => void

/** A write in progress, from its first slice to its last. */
interface RunningWrite {
  readonly index: LogIndex
  readonly job: JobState
  readonly work: Work<ExecutionResult>
  /** The keys created or deleted so far, or null once the changes span more than one slice. */
  countChanges: { readonly key: Uint8Array; readonly delta: 1 | -1 }[] | null
  /** The net change in the number of keys, or null if the write was resumed after a restart. */
  keyDelta: number | null
  /** The result, once all slices are written. */
  executed: ExecutionResult | null
}

/** Applies an entry in slices, across batches. */
export class SlicedWrite {
  readonly #store: StoreState
  #running: RunningWrite | null = null
  /** `bytes` is the number of bytes that the open batch may still read. */
  readonly #budget: Budget = { rows: 0, bytes: 0 }
  /** Roughly how many rows the last step visited. */
  rows = 0
  /** Passes changes to the open batch. */
  #collect: Collect = () => {}
  /** The number of batches since entry-only rows were last trimmed. */
  #untrimmed = 0
  #open = false

  constructor(store: StoreState) {
    this.#store = store
  }

  begin(): Batch {
    if (this.#open) failInvariant('a batch is already open')
    if (this.#store.importing !== null)
      failInvariant('cannot apply entries while importing a snapshot')
    this.#open = true
    this.#budget.bytes = SLICE_BYTES
    return new ApplyBatch(this.#store, this)
  }

  /**
   * Starts or continues a write. Returns 'slice' if the budget ran out, or 'held' if a long write
   * is complete but cannot be made visible yet.
   */
  step(
    index: LogIndex,
    request: KeyRequest,
    stamp: Stamp | null,
    rowBudget: number,
    mayPublish: boolean,
    collect: Collect,
  ): ExecutionResult | 'slice' | 'held' {
    this.#collect = collect
    const running = this.#running ?? this.#start(index, request, stamp)
    if (running.index !== index)
      failInvariant(`entry ${running.index} is in progress, cannot apply ${index}`)
    this.#running = running
    this.rows = 0
    if (running.executed === null) {
      const rows = Math.max(1, rowBudget)
      this.#budget.rows = rows
      const next = running.work.next()
      this.rows = rows - this.#budget.rows
      this.#store.unwrittenRows += this.rows
      if (next.done !== true) {
        if (running.job.sub > 0) running.countChanges = null
        return 'slice'
      }
      running.executed = next.value
    }
    if (!mayPublish && running.job.sub > LONG_CHANGES) {
      running.countChanges = null
      return 'held'
    }
    this.#running = null
    if (running.countChanges === null) this.#store.counts.clearCurrent()
    else for (const { key, delta } of running.countChanges) this.#store.counts.adjust(key, delta)
    this.#store.addKeys(running.keyDelta)
    return running.executed
  }

  /** The state of an unfinished write that has already changed keys, or null. */
  get unfinished(): JobState | null {
    return this.#running !== null && this.#running.job.sub > 0 ? this.#running.job : null
  }

  #start(index: LogIndex, request: KeyRequest, stamp: Stamp | null): RunningWrite {
    const store = this.#store
    if (store.job !== null && store.job.index !== index)
      failInvariant(`entry ${store.job.index} is in progress, cannot apply ${index}`)
    const resumed = store.job !== null
    const job = store.job ?? newJob(index, following(store.revision))
    const sink = {
      change: (version: Version) => this.#collect(version),
      countChanged: (key: Uint8Array, delta: 1 | -1) => {
        running.countChanges?.push({ key, delta })
        if (running.keyDelta !== null) running.keyDelta += delta
      },
    }
    const execution = {
      store,
      sink,
      job,
      resumed,
      origin: encodeOrigin(request, stamp),
    }
    const running: RunningWrite = {
      index,
      job,
      work: execute(execution, request, this.#budget),
      countChanges: resumed ? null : [],
      keyDelta: resumed ? null : 0,
      executed: null,
    }
    return running
  }

  endBatch(): void {
    this.#open = false
  }

  /** Periodically deletes entry-only rows that have left the deduplication window. */
  trim(): void {
    if (++this.#untrimmed < TRIM_EVERY) return
    this.#untrimmed = 0
    const { revision, appliedIndex, window, sql, exports } = this.#store
    // Keep all entries while a snapshot is being sent. The receiver needs the deduplication window
    // as it was at the snapshot's index.
    if (exports.size > 0) return
    trimEntries(sql, revision, appliedIndex - window.size)
  }
}

function newJob(index: LogIndex, revision: Revision): JobState {
  return { index, revision, op: 0, lastKey: new Uint8Array(0), sub: 0, changed: [] }
}

class ApplyBatch implements Batch {
  readonly #store: StoreState
  readonly #sliced: SlicedWrite
  readonly #first: Revision
  #events: Event[] | null
  #state: 'open' | 'stalled' | 'finished' = 'open'
  #compacted = false
  #jobDone = false

  constructor(store: StoreState, sliced: SlicedWrite) {
    this.#store = store
    this.#sliced = sliced
    this.#first = following(store.revision)
    this.#events = store.listeners.size > 0 ? [] : null
  }

  write(
    index: LogIndex,
    requestId: RequestId | null,
    request: WriteRequest,
    rowBudget: number,
    mayPublish = true,
    stamp: Stamp | null = null,
  ): WriteStep {
    this.#beginEntry(index)
    const store = this.#store
    switch (request.kind) {
      case 'put':
        // A put with ignore_value rewrites the existing value, which may be large. It therefore has
        // to count against the budget.
        return store.job === null && !request.ignoreValue
          ? this.#put(requestId, request, stamp)
          : this.#writeKeys(index, requestId, request, stamp, rowBudget, mayPublish)
      case 'compaction':
        return this.#applyResult(requestId, this.#compaction(request))
      case 'leaseGrant':
        return this.#applyResult(requestId, this.#leaseGrant(index, request))
      case 'auth':
        return this.#auth(index, requestId, request.op)
      default:
        return this.#writeKeys(index, requestId, request, stamp, rowBudget, mayPublish)
    }
  }

  reject(index: LogIndex, requestId: RequestId | null, result: AuthResult): WriteStep {
    this.#beginEntry(index)
    if (this.#store.job !== null)
      failInvariant(`entry ${index} is in progress and can no longer be rejected`)
    return this.#applyResult(requestId, result)
  }

  skip(index: LogIndex, requestId: RequestId | null, result: number = Result.Ok): void {
    this.#beginEntry(index)
    if (this.#store.job !== null)
      failInvariant(`entry ${index} is in progress and cannot be skipped`)
    // If the entry has a request ID or a result, the caller may have written rows of its own.
    if (requestId !== null || result !== Result.Ok) this.#store.wroteRows = true
    this.#endEntry(requestId, result, false)
  }

  finish(): void {
    if (this.#state === 'finished') failInvariant('the batch is already finished')
    const store = this.#store
    const sliced = this.#sliced
    const { sql } = store
    const isStalled = this.#state === 'stalled'
    const job = isStalled ? sliced.unfinished : null
    // Drop the events of an unfinished write. It is not visible yet, even if parts of it have been
    // written.
    if (isStalled && this.#events !== null)
      this.#events = this.#events.filter((e) => e.kv.modRevision <= store.revision)
    const changed = store.versions.unwritten
    // Rows written to other tables must become durable together with the applied index.
    if (job !== null || this.#jobDone || this.#compacted) store.wroteRows = true
    const flushes = store.wroteRows || store.shouldFlush
    if (flushes) store.flush()
    store.wroteRows = false
    if (job !== null) {
      writeJob(sql, job)
      store.job = job
    } else if (flushes && !changed) sliced.trim()
    // Keep the job row if another long write started in this batch, because that write now owns the
    // row.
    if (this.#jobDone && job === null) removeJob(sql)
    if (this.#compacted) writeCompact(sql, store.compact)
    this.#state = 'finished'
    sliced.endBatch()
    if (store.revision < this.#first) return
    const applied = {
      index: store.appliedIndex,
      first: this.#first,
      last: store.revision,
      events: this.#events,
    }
    // The watch hub subscribes here: see `WatchHub.#applied` in watch/watch-hub.ts.
    for (const listener of store.listeners) listener(applied)
  }

  #beginEntry(index: LogIndex): void {
    if (this.#state !== 'open') failInvariant(`the batch is ${this.#state}`)
    const { appliedIndex } = this.#store
    if (index !== appliedIndex + 1) failInvariant(`entry ${index} does not follow ${appliedIndex}`)
  }

  #endEntry(requestId: RequestId | null, result: number, wrote: boolean): void {
    const store = this.#store
    store.appliedIndex = following(store.appliedIndex)
    const id = bytesOfHex(requestId ?? '')
    store.entries.add(store.appliedIndex, id, result, wrote, store.revision)
    if (wrote) store.revision = following(store.revision)
    if (requestId === null) return
    const entry = { index: store.appliedIndex, revision: store.revision, wrote, result }
    store.window.add(id, entry)
  }

  #done(
    result: Result | AuthResult,
    wrote: boolean,
    branches: readonly boolean[],
    ops: readonly OpOutcome[],
    rows = ops.length,
  ): WriteStep {
    const revision = this.#store.revision
    return {
      done: true,
      rows,
      outcome: {
        revision,
        wrote,
        error: result === Result.Ok ? null : resultToError(result),
        branches,
        ops,
      },
    }
  }

  #applyResult(requestId: RequestId | null, result: Result | AuthResult): WriteStep {
    this.#endEntry(requestId, result, false)
    return this.#done(result, false, NO_BRANCHES, NO_OPS)
  }

  #auth(index: LogIndex, requestId: RequestId | null, op: AuthOp): WriteStep {
    const { auth } = this.#store
    this.#store.wroteRows = true
    const result = auth.apply(op, index)
    const step = this.#applyResult(requestId, result)
    const token = result === AuthResult.Ok ? auth.tokenIssuedBy(op, index) : null
    return token === null || !step.done ? step : { ...step, outcome: { ...step.outcome, token } }
  }

  /** The fast path for a plain put, which needs no slicing. */
  #put(requestId: RequestId | null, request: PutRequest, stamp: Stamp | null): WriteStep {
    const store = this.#store
    if (request.lease !== NO_LEASE || request.ignoreLease) {
      const result = checkPutPreconditions(store, request, afterRevision(store.revision))
      if (result !== Result.Ok) return this.#applyResult(requestId, result)
    }
    store.writer.put(request, following(store.revision), 0, encodeOrigin(request, stamp), this)
    this.#endEntry(requestId, Result.Ok, true)
    return this.#done(Result.Ok, true, NO_BRANCHES, ONE_PUT)
  }

  /** Implements `ChangeSink` for `#put`. */
  change(version: Version): void {
    this.#collect(version)
  }

  countChanged(key: Uint8Array, delta: 1 | -1): void {
    this.#store.counts.adjust(key, delta)
    this.#store.addKeys(delta)
  }

  #writeKeys(
    index: LogIndex,
    requestId: RequestId | null,
    request: KeyRequest,
    stamp: Stamp | null,
    rowBudget: number,
    mayPublish: boolean,
  ): WriteStep {
    const store = this.#store
    // If a write spans several batches, subscribers read its events from the history.
    if (store.job !== null) this.#events = null
    const executed = this.#sliced.step(index, request, stamp, rowBudget, mayPublish, (version) =>
      this.#collect(version),
    )
    if (executed === 'slice' || executed === 'held') {
      this.#state = 'stalled'
      return { done: false, held: executed === 'held' }
    }
    if (store.job !== null) {
      store.job = null
      this.#jobDone = true
    }
    if (request.kind === 'leaseRevoke' && executed.result === Result.Ok)
      this.#removeLease(request.id)
    const wrote = executed.ops.some((op) => op.changed > 0)
    this.#endEntry(requestId, executed.result, wrote)
    return this.#done(executed.result, wrote, executed.branches, executed.ops, this.#sliced.rows)
  }

  #removeLease(id: LeaseId): void {
    const { sql, exports } = this.#store
    const lease = findLease(sql, id)
    if (lease === null) failInvariant('the revoked lease does not exist')
    this.#store.wroteRows = true
    removeLease(sql, id)
    for (const hold of exports) hold.leaseRevoked(lease)
  }

  #collect(version: Version): void {
    if (this.#events === null) return
    if (this.#events.length >= APPLIED_EVENTS) {
      this.#events = null
      return
    }
    this.#events.push(eventOf(version))
  }

  #compaction(request: CompactionRequest): Result {
    const store = this.#store
    if (request.revision <= store.compact.compacted) return Result.Compacted
    if (request.revision > store.revision) return Result.FutureRevision
    store.compact.compacted = revision(request.revision)
    this.#compacted = true
    return Result.Ok
  }

  #leaseGrant(index: LogIndex, request: LeaseGrantRequest): Result {
    const { sql } = this.#store
    if (request.id === NO_LEASE) return Result.LeaseNotFound
    if (request.ttl > MAX_LEASE_TTL) return Result.LeaseTTLTooLarge
    if (findLease(sql, request.id) !== null) return Result.LeaseExists
    this.#store.wroteRows = true
    insertLease(sql, {
      id: request.id,
      ttl: request.ttl,
      index,
      due: (request.time ?? 0) + request.ttl * 1000,
      fixed: request.fixed ?? false,
    })
    return Result.Ok
  }
}
