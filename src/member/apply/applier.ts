/**
 * Applies committed entries in order. The entries applied in one turn form one store batch, which
 * records the applied index. A long entry, such as a delete of a large number of keys, takes
 * several turns and blocks the entries after it.
 *
 * A long entry does not block reads. They see the earlier state until the entry becomes visible. No
 * member may expose or acknowledge the entry while another member can still serve the earlier
 * state. To ensure this, the entry becomes visible only when a second entry, its finish marker, is
 * committed. The leader proposes the marker once it has finished its own work on the long entry. A
 * read whose index precedes the marker may ignore the long entry, no matter how much of it has been
 * processed.
 */
import { AuthResult } from '../../auth/index.ts'
import { invariant } from '../../base/invariant.ts'
import { APPLY_BATCH_ENTRIES, APPLY_SLICE_ROWS } from '../../limits.ts'
import {
  type Batch,
  type RecentEntry,
  Result,
  resultToError,
  type Store,
} from '../../mvcc/index.ts'
import { type ConfChange, decodeConfChange, type Entry, EntryType } from '../../raft/index.ts'
import { higher, type LogIndex, logIndex, preceding, type RequestId } from '../../types.ts'
import { permitsRequest } from '../access/permissions.ts'
import { changeFromEntry } from '../storage/conf-entry.ts'
import {
  decodeEntry,
  decodeLeaseChange,
  isStateRequest,
  type LoggedRequest,
} from '../storage/log-entry.ts'
import type { SqlLog } from '../storage/sql-log.ts'
import type { BusyReason, WakeReason } from '../turn/awake-reason.ts'
import type { Applied } from './applied.ts'
import { Backlog, type LoggedLeaseChange } from './backlog.ts'
import type { Clusters } from './cluster-list.ts'
import type { Flags } from './flags.ts'
import type { SafeMode } from './safe-mode.ts'

/**
 * Applies a membership change at its position in the log. Returns 0 on success, or a numeric
 * rejection reason to store. `before` is the earlier result if the entry is a retry.
 */
type ApplyConfChange = (
  change: ConfChange,
  id: RequestId,
  index: LogIndex,
  before: RecentEntry | null,
) => number

/** The replicated state outside the store. */
interface SharedState {
  readonly flags: Flags
  readonly clusters: Clusters
}

/** Queues committed entries and applies them to the state machine in batches. */
export class Applier {
  readonly #store: Store
  readonly #confChange: ApplyConfChange
  readonly #state: SharedState
  readonly #safeMode: SafeMode
  readonly #backlog: Backlog
  /** The index of the last entry that was queued or applied. */
  #last: LogIndex
  /** Maps the index of a long entry to the index of its committed finish marker. */
  readonly #finishes = new Map<LogIndex, LogIndex>()
  #isAwaitingFinish = false
  /** The request that continues in the next batch. It is decoded and authorized once. */
  #current: ({ readonly index: LogIndex } & LoggedRequest) | null = null
  /** The approximate number of rows that the current batch may still visit. */
  #rows = 0

  constructor(
    store: Store,
    state: SharedState & { readonly log: Pick<SqlLog, 'entry'>; readonly safeMode: SafeMode },
    confChange: ApplyConfChange,
  ) {
    this.#store = store
    this.#state = state
    this.#safeMode = state.safeMode
    this.#backlog = new Backlog(state.log, leaseChangeOf)
    this.#confChange = confChange
    this.#last = store.appliedIndex
  }

  /** The index of a completed long entry that is waiting for its finish marker, or null. */
  get awaitingFinish(): LogIndex | null {
    const job = this.#store.pendingJob // null if a snapshot has replaced it
    return this.#isAwaitingFinish && job !== null && !this.#finishes.has(job.index)
      ? job.index
      : null
  }

  /**
   * Whether a multi-turn entry is in progress and is not waiting for its finish marker. This
   * includes a transaction that is still evaluating its comparisons.
   */
  get isRunning(): boolean {
    return (
      (this.#current !== null || this.#store.pendingJob !== null) && this.awaitingFinish === null
    )
  }

  /**
   * The highest read index that this member can serve. It can be past the applied index, because
   * reads may ignore a long entry that is not visible yet.
   */
  get readable(): LogIndex {
    const { appliedIndex, pendingJob } = this.#store
    if (pendingJob === null || !pendingJob.long) return appliedIndex
    const finish = this.#finishes.get(pendingJob.index)
    return finish === undefined ? this.#last : preceding(finish)
  }

  get waiting(): number {
    return this.#backlog.size
  }

  get heldBytes(): number {
    return this.#backlog.bytes
  }

  wakeReason(): WakeReason | null {
    return this.#store.pendingJob === null ? null : 'halfAppliedEntry'
  }

  busyReason(): BusyReason | null {
    return this.waiting > 0 ? 'apply' : null
  }

  /** The number of membership changes that are committed but not yet applied. */
  get confChanges(): number {
    return this.#backlog.confChanges
  }

  /** The index of the last entry that is known to be committed. */
  get lastCommitted(): LogIndex {
    return this.#last
  }

  /** Yields the committed but unapplied grants and revocations after the index `after`. */
  leaseChanges(after: LogIndex): Iterable<LoggedLeaseChange> {
    return this.#backlog.leaseChanges(after)
  }

  push(entries: readonly Entry[]): void {
    for (const e of entries) {
      this.#backlog.push(e)
      const long = finishedBy(e)
      if (long !== null && !this.#finishes.has(long)) this.#finishes.set(long, e.index)
    }
    this.#last = higher(this.#last, entries.at(-1)?.index ?? this.#last)
    // A snapshot may have overtaken these entries.
    const { appliedIndex } = this.#store
    if ((this.#backlog.firstIndex ?? Number.POSITIVE_INFINITY) <= appliedIndex)
      this.skipTo(appliedIndex)
  }

  /** Drops the entries up to `index`, which a snapshot has replaced. */
  skipTo(index: LogIndex): void {
    this.#backlog.skipTo(index)
    this.#last = higher(this.#last, index)
    this.#isAwaitingFinish = false
    this.#current = null
  }

  /**
   * Applies one batch in the caller's transaction. Returns the applied requests in order, excluding
   * membership changes.
   */
  run(): readonly Applied[] {
    const applied: Applied[] = []
    let entry = this.#mayRun ? this.#next() : undefined
    if (entry === undefined) return applied
    const { isStepping } = this.#safeMode
    const limit = isStepping ? 1 : APPLY_BATCH_ENTRIES
    const batch = this.#store.beginBatch()
    const { auth } = this.#store
    const { enabled, revision } = auth
    this.#rows = APPLY_SLICE_ROWS
    for (let n = 1; entry !== undefined; n++) {
      invariant(
        entry.index === this.#store.appliedIndex + 1,
        'entries must be applied in order, exactly once',
      )
      if (entry.type === EntryType.ConfChange) this.#applyConfChange(batch, entry)
      else if (!isRequest(entry)) batch.skip(entry.index, null)
      else {
        const result = this.#applyRequest(batch, entry)
        if (result === null) break
        applied.push(result)
        // The format was raised, so this version may not understand the following entries.
        if (this.#state.flags.isUnsupported) this.#rows = 0
        // End the batch so that watches are reauthorized before they see any later events.
        if (auth.enabled !== enabled || auth.revision !== revision) this.#rows = 0
      }
      this.#backlog.shift()
      entry = n < limit && this.#rows > 0 ? this.#next() : undefined
    }
    batch.finish()
    if (isStepping) this.#store.flush()
    return applied
  }

  /** Returns the next entry, unless there is none or safe mode stops at it. */
  #next(): Entry | undefined {
    const entry = this.#backlog.first()
    return entry !== undefined && this.#safeMode.admit(entry) ? entry : undefined
  }

  get #mayRun(): boolean {
    if (this.waiting === 0 || this.awaitingFinish !== null || this.#state.flags.isUnsupported)
      return false
    return this.#store.isWritable
  }

  #applyConfChange(batch: Batch, { index, data }: Entry): void {
    const change = decodeConfChange(data)
    const { id } = changeFromEntry(change)
    const before = this.#store.recent(id)
    const reason = this.#confChange(change, id, index, before)
    batch.skip(
      index,
      before === null ? id : null,
      reason === 0 ? Result.Ok : Result.CallerDefined + reason,
    )
  }

  /** Returns null if the entry continues in the next batch. */
  #applyRequest(batch: Batch, { index, data }: Entry): Applied | null {
    const { flags, clusters } = this.#state
    const current = this.#current?.index === index ? this.#current : null
    const logged = current ?? decodeEntry(data, flags.format)
    const { id, principal, request, since } = logged
    const isContinuation = current !== null || this.#store.pendingJob?.index === index
    const recent = isContinuation ? null : this.#store.recent(id)
    if (recent !== null) {
      batch.skip(index, null)
      const permission = isStateRequest(request)
        ? AuthResult.Ok
        : permitsRequest(this.#store, principal, request)
      return { kind: 'duplicate', index, id, request, recent, permission }
    }
    if (!isContinuation && since > 0 && !this.#store.canDeduplicate(since)) {
      batch.skip(index, null)
      return { kind: 'tooLate', index, id }
    }
    if (isStateRequest(request)) {
      const result = request.kind === 'clusters' ? clusters.apply(request) : flags.apply(request)
      batch.skip(index, id, result)
      return { kind: 'state', index, id, request, result }
    }
    const rejection = isContinuation ? null : flags.checkAlarms(request)
    if (rejection !== null) {
      batch.skip(index, id, rejection)
      const { revision } = this.#store
      const outcome = {
        revision,
        wrote: false,
        error: resultToError(rejection),
        branches: [],
        ops: [],
      }
      return { kind: 'write', index, id, request, user: principal.user, outcome }
    }
    const permission = isContinuation
      ? AuthResult.Ok
      : permitsRequest(this.#store, principal, request)
    // Overrunning the batch is cheaper than splitting a small transaction.
    const rows = Math.max(this.#rows, APPLY_SLICE_ROWS / 2)
    // A stale auth revision is not recorded under the request ID, so that a retry can succeed.
    const step =
      permission === AuthResult.Ok
        ? batch.write(index, id, request, rows, this.#finishes.has(index), logged.stamp)
        : batch.reject(index, permission === AuthResult.OldRevision ? null : id, permission)
    this.#isAwaitingFinish = !step.done && step.held
    this.#current = step.done ? null : { ...logged, index }
    if (!step.done) return null
    this.#rows -= 1 + step.rows
    this.#finishes.delete(index)
    return { kind: 'write', index, id, request, user: principal.user, outcome: step.outcome }
  }
}

/**
 * Encodes a finish marker: a zero byte, which no protobuf message starts with, followed by the long
 * entry's index as 8 bytes.
 */
export function encodeFinish(long: LogIndex): Uint8Array {
  const data = new Uint8Array(9)
  new DataView(data.buffer).setBigUint64(1, BigInt(long))
  return data
}

function isRequest(e: Entry): boolean {
  return e.type !== EntryType.ConfChange && e.data.length > 0 && finishedBy(e) === null
}

function leaseChangeOf(e: Entry): LoggedLeaseChange | null {
  try {
    const change = isRequest(e) ? decodeLeaseChange(e.data) : null
    return change && { ...change, index: e.index }
  } catch {
    // Applying the entry throws too, and only there can safe mode attribute the error to it.
    return null
  }
}

function finishedBy(e: Entry): LogIndex | null {
  if (e.data.length !== 9 || e.data[0] !== 0 || e.type !== EntryType.Normal) return null
  return logIndex(Number(new DataView(e.data.buffer, e.data.byteOffset, 9).getBigUint64(1)))
}
