import { type AuthOp, AuthResult } from '../../auth/index.ts'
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
  WriteRequest,
} from '../model/types.ts'
import { eventOf, type Version } from '../model/version.ts'
import type { StoreState } from '../state/store-state.ts'
import type { Work } from '../state/work.ts'
import { trimEntries } from '../tables/history-table.ts'
import { type JobState, removeJob, writeCompact, writeJob } from '../tables/meta.ts'
import type { Budget } from '../tables/scan.ts'
import { afterRevision } from '../tables/versions.ts'
import { type Executed, execute, type KeyRequest } from './execute.ts'
import { checkPut } from './plan.ts'

/**
 * How a write ended. If it is not done, finish the batch, and give the same entry to a later batch
 * before any other entry.
 */
export type WriteStep =
  /** `held`: every slice of a long write is written, and it waits for a call that may show it. */
  | { readonly done: false; readonly held: boolean }
  /** `rows`: about how many it has visited in this batch. */
  | { readonly done: true; readonly outcome: ApplyOutcome; readonly rows: number }

/**
 * Guards the entries applied in one transaction of the caller. Everything up to `finish` belongs in
 * that transaction; if it throws, the store in memory is worthless: drop it and open it again.
 *
 * What entries did to keys may stay in memory for a while (Store.writtenIndex): the log has it, and
 * a new life applies the entries again.
 */
export interface Batch {
  /**
   * Applies one entry. `index` must be appliedIndex + 1. etcd's refusals are outcomes with an
   * error, not throws. Visits about `rowBudget` rows; long deletes and range compares go on in the
   * next batch. So does whatever has to read once the entries of this one have read SLICE_BYTES. A
   * write that changed more than LONG_CHANGES keys shows only when `mayShow`, so it shows at the
   * same point on every member, whatever the members' budgets.
   */
  write(
    index: LogIndex,
    requestId: RequestId | null,
    request: WriteRequest,
    rowBudget: number,
    mayShow?: boolean,
  ): WriteStep
  /** Applies an entry by refusing it, because its caller may not make it. */
  refuse(index: LogIndex, requestId: RequestId | null, result: AuthResult): WriteStep
  /**
   * Applies an entry that leaves the store as it is (a leader's empty entry, a membership change, a
   * second try). A second try has no request id here: the first try's stays. `result` is the
   * caller's own, from Result.Foreign on.
   */
  note(index: LogIndex, requestId: RequestId | null, result?: number): void
  /**
   * Writes what was applied if it has to be written now, and tells the subscribers. Call it last,
   * in the same transaction.
   */
  finish(): void
}

const NO_BRANCHES: readonly boolean[] = []
const NO_OPS: readonly OpOutcome[] = []
const ONE_PUT: readonly OpOutcome[] = [{ sub: 0, changed: 1 }]

type Collect = (version: Version) => void

/** A write under way, from its first slice to its last. */
interface Running {
  readonly index: LogIndex
  readonly job: JobState
  readonly work: Work<Executed>
  /** Keys that appeared or went; null once they did so in more than one slice. */
  live: { readonly key: Uint8Array; readonly by: 1 | -1 }[] | null
  /** By how many keys there are more; null: an earlier life began the write. */
  more: number | null
  /** The result, once all slices are written. */
  executed: Executed | null
}

/** Guards the entry that is applied in slices, across batches. */
export class SlicedWrite {
  readonly #store: StoreState
  #running: Running | null = null
  /** Its bytes are what the open batch may still read. */
  readonly #budget: Budget = { rows: 0, bytes: 0 }
  /** About how many rows the last step has visited. */
  rows = 0
  /** Where the open batch collects the changes that it shows. */
  #collect: Collect = () => {}
  /** How many batches ended since rows without a revision were trimmed. */
  #untrimmed = 0
  #open = false

  constructor(store: StoreState) {
    this.#store = store
  }

  begin(): Batch {
    if (this.#open) failInvariant('a batch is open already')
    if (this.#store.importing !== null)
      failInvariant('entries can not be applied while a snapshot is received')
    this.#open = true
    this.#budget.bytes = SLICE_BYTES
    return new ApplyBatch(this.#store, this)
  }

  /**
   * Starts a write of keys, or goes on with it. 'slice': its slice is used up. 'held': it is long
   * and done, but may not show yet.
   */
  step(
    index: LogIndex,
    request: KeyRequest,
    rowBudget: number,
    mayShow: boolean,
    collect: Collect,
  ): Executed | 'slice' | 'held' {
    this.#collect = collect
    const running = this.#running ?? this.#start(index, request)
    if (running.index !== index) failInvariant(`entry ${running.index} is under way, not ${index}`)
    this.#running = running
    this.rows = 0
    if (running.executed === null) {
      const rows = Math.max(1, rowBudget)
      this.#budget.rows = rows
      const next = running.work.next()
      this.rows = rows - this.#budget.rows
      this.#store.unwrittenRows += this.rows
      if (next.done !== true) {
        if (running.job.sub > 0) running.live = null
        return 'slice'
      }
      running.executed = next.value
    }
    if (!mayShow && running.job.sub > LONG_CHANGES) {
      running.live = null
      return 'held'
    }
    this.#running = null
    if (running.live === null) this.#store.counts.clearCurrent()
    else for (const { key, by } of running.live) this.#store.counts.adjust(key, by)
    this.#store.addKeys(running.more)
    return running.executed
  }

  /** The state of an unfinished write that has changed keys already; null: there is none. */
  get unfinished(): JobState | null {
    return this.#running !== null && this.#running.job.sub > 0 ? this.#running.job : null
  }

  #start(index: LogIndex, request: KeyRequest): Running {
    const store = this.#store
    if (store.job !== null && store.job.index !== index)
      failInvariant(`entry ${store.job.index} is under way, not ${index}`)
    const resumed = store.job !== null
    const job = store.job ?? newJob(index, following(store.revision))
    const sink = {
      change: (version: Version) => this.#collect(version),
      countChanged: (key: Uint8Array, by: 1 | -1) => {
        running.live?.push({ key, by })
        if (running.more !== null) running.more += by
      },
    }
    const execution = {
      store,
      sink,
      job,
      resumed,
    }
    const running: Running = {
      index,
      job,
      work: execute(execution, request, this.#budget),
      live: resumed ? null : [],
      more: resumed ? null : 0,
      executed: null,
    }
    return running
  }

  closed(): void {
    this.#open = false
  }

  /** Now and then removes rows without a revision that no second try can ask for. */
  trim(): void {
    if (++this.#untrimmed < TRIM_EVERY) return
    this.#untrimmed = 0
    const { revision, appliedIndex, window, sql, exports } = this.#store
    // The receiver of a snapshot asks for entries as of the snapshot's index.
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
    mayShow = true,
  ): WriteStep {
    this.#beginEntry(index)
    const store = this.#store
    switch (request.kind) {
      case 'put':
        // The value that stays may be large, and is written once more.
        return store.job === null && !request.ignoreValue
          ? this.#put(requestId, request)
          : this.#keys(index, requestId, request, rowBudget, mayShow)
      case 'compaction':
        return this.#plain(requestId, this.#compaction(request))
      case 'leaseGrant':
        return this.#plain(requestId, this.#leaseGrant(index, request))
      case 'auth':
        return this.#auth(index, requestId, request.op)
      default:
        return this.#keys(index, requestId, request, rowBudget, mayShow)
    }
  }

  refuse(index: LogIndex, requestId: RequestId | null, result: AuthResult): WriteStep {
    this.#beginEntry(index)
    if (this.#store.job !== null)
      failInvariant(`entry ${index} is under way: it is not refused any more`)
    return this.#plain(requestId, result)
  }

  note(index: LogIndex, requestId: RequestId | null, result: number = Result.Ok): void {
    this.#beginEntry(index)
    if (this.#store.job !== null) failInvariant(`entry ${index} is under way: it is no note`)
    // The caller's own rows belong to an entry that it names.
    if (requestId !== null || result !== Result.Ok) this.#store.wroteRows = true
    this.#endEntry(requestId, result, false)
  }

  finish(): void {
    if (this.#state === 'finished') failInvariant('the batch is finished')
    const store = this.#store
    const sliced = this.#sliced
    const { sql } = store
    const stalled = this.#state === 'stalled'
    const job = stalled ? sliced.unfinished : null
    // An unfinished write does not show, whatever of it is written.
    if (stalled && this.#events !== null)
      this.#events = this.#events.filter((e) => e.kv.modRevision <= store.revision)
    const changed = store.versions.unwritten
    // What an entry wrote into other tables is durable together with the applied index.
    if (job !== null || this.#jobDone || this.#compacted) store.wroteRows = true
    const flushes = store.wroteRows || store.shouldFlush
    if (flushes) store.flush()
    store.wroteRows = false
    if (job !== null) {
      writeJob(sql, job)
      store.job = job
    } else if (flushes && !changed) sliced.trim()
    // Unless another long write began in the same batch: then the row is that write's.
    if (this.#jobDone && job === null) removeJob(sql)
    if (this.#compacted) writeCompact(sql, store.compact)
    this.#state = 'finished'
    sliced.closed()
    if (store.revision < this.#first) return
    const applied = {
      index: store.appliedIndex,
      first: this.#first,
      last: store.revision,
      events: this.#events,
    }
    // Watches listen here: `WatchHub.#applied` in watch/watch-hub.ts.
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
    store.entries.add(store.appliedIndex, requestId, result, wrote, store.revision)
    if (wrote) store.revision = following(store.revision)
    if (requestId === null) return
    const entry = { index: store.appliedIndex, revision: store.revision, wrote, result }
    store.window.add(requestId, entry)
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

  #plain(requestId: RequestId | null, result: Result | AuthResult): WriteStep {
    this.#endEntry(requestId, result, false)
    return this.#done(result, false, NO_BRANCHES, NO_OPS)
  }

  #auth(index: LogIndex, requestId: RequestId | null, op: AuthOp): WriteStep {
    const { auth } = this.#store
    this.#store.wroteRows = true
    const result = auth.apply(op, index)
    const step = this.#plain(requestId, result)
    const token =
      op.kind === 'authenticate' && result === AuthResult.Ok
        ? auth.tokenIssuedAt(index, op.name)
        : null
    return token === null || !step.done ? step : { ...step, outcome: { ...step.outcome, token } }
  }

  /** The most frequent write, done without slices. */
  #put(requestId: RequestId | null, request: PutRequest): WriteStep {
    const store = this.#store
    if (request.lease !== NO_LEASE || request.ignoreLease) {
      const result = checkPut(store, request, afterRevision(store.revision))
      if (result !== Result.Ok) return this.#plain(requestId, result)
    }
    store.writer.put(request, following(store.revision), 0, this)
    this.#endEntry(requestId, Result.Ok, true)
    return this.#done(Result.Ok, true, NO_BRANCHES, ONE_PUT)
  }

  /** ChangeSink of put. */
  change(version: Version): void {
    this.#collect(version)
  }

  live(key: Uint8Array, by: 1 | -1): void {
    this.#store.counts.adjust(key, by)
    this.#store.addKeys(by)
  }

  #keys(
    index: LogIndex,
    requestId: RequestId | null,
    request: KeyRequest,
    rowBudget: number,
    mayShow: boolean,
  ): WriteStep {
    const store = this.#store
    // Of a write that takes more than one batch subscribers read the history.
    if (store.job !== null) this.#events = null
    const executed = this.#sliced.step(index, request, rowBudget, mayShow, (version) =>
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
    if (request.kind === 'leaseRevoke' && executed.result === Result.Ok) this.#revoked(request.id)
    const wrote = executed.ops.some((op) => op.changed > 0)
    this.#endEntry(requestId, executed.result, wrote)
    return this.#done(executed.result, wrote, executed.branches, executed.ops, this.#sliced.rows)
  }

  #revoked(id: LeaseId): void {
    const { sql, exports } = this.#store
    const lease = findLease(sql, id)
    if (lease === null) failInvariant('a revoked lease is not there')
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
    })
    return Result.Ok
  }
}
