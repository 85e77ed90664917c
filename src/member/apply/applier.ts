/**
 * Applies committed entries in order. One turn's entries are one batch of the store, whose row
 * carries the applied index. A long entry (a delete of very many keys) takes several turns; the
 * entries after it wait.
 *
 * Reads do not wait: until the long entry shows, they are answered as of before it. No member may
 * show the entry, and so acknowledge it, while another still answers as of before it. So the entry
 * shows only once a second entry, its finish, is committed. The leader proposes the finish when its
 * own slices are done. A read whose index lies before the finish may be served without the long
 * entry, however far this has got.
 */
import { AuthResult } from '../../auth/index.ts'
import { invariant } from '../../base/invariant.ts'
import { APPLY_BATCH_ENTRIES, APPLY_SLICE_ROWS } from '../../limits.ts'
import { type Batch, errorOf, type RecentEntry, Result, type Store } from '../../mvcc/index.ts'
import { type ConfChange, decodeConfChange, type Entry, EntryType } from '../../raft/index.ts'
import {
  higher,
  type LeaseId,
  type LogIndex,
  logIndex,
  preceding,
  type RequestId,
} from '../../types.ts'
import { permitsWrite } from '../access/permissions.ts'
import { changeFromEntry } from '../storage/conf-entry.ts'
import {
  decodeEntry,
  expiredLeaseOf,
  isStateRequest,
  type LoggedRequest,
} from '../storage/log-entry.ts'
import type { SqlLog } from '../storage/sql-log.ts'
import type { BusyReason, WakeReason } from '../turn/awake-reason.ts'
import type { Applied } from './applied.ts'
import { Backlog } from './backlog.ts'
import type { Clusters } from './cluster-list.ts'
import type { Flags } from './flags.ts'

/**
 * Brings a change of membership into force, at its place among the entries. Returns why it changed
 * nothing, as a number to be stored; 0: it changed the members. `before` is not null for a second
 * try.
 */
type ApplyConfChange = (
  change: ConfChange,
  id: RequestId,
  index: LogIndex,
  before: RecentEntry | null,
) => number

/** Guards the committed entries that are not applied yet. */
export class Applier {
  readonly #store: Store
  readonly #confChange: ApplyConfChange
  readonly #state: { readonly flags: Flags; readonly clusters: Clusters }
  readonly #backlog: Backlog
  /** Index of the last entry in the backlog, or applied. */
  #last: LogIndex
  /** Index of the finish of each long entry that has one, by the long entry's index. */
  readonly #finishes = new Map<LogIndex, LogIndex>()
  #held = false
  /** The request that goes on in the next batch: it is neither decoded nor checked again. */
  #current: ({ readonly index: LogIndex } & LoggedRequest) | null = null
  /** How many rows the open batch may still visit, about. */
  #rows = 0

  constructor(
    store: Store,
    state: {
      readonly flags: Flags
      readonly clusters: Clusters
      readonly log: Pick<SqlLog, 'entry'>
    },
    confChange: ApplyConfChange,
  ) {
    this.#store = store
    this.#state = state
    this.#backlog = new Backlog(state.log)
    this.#confChange = confChange
    this.#last = store.appliedIndex
  }

  /** Index of a long entry that is done and waits for its finish; null: none does. */
  get held(): LogIndex | null {
    const job = this.#store.pendingJob // gone if a snapshot took its place
    return this.#held && job !== null && !this.#finishes.has(job.index) ? job.index : null
  }

  /** An entry takes several turns and waits for nothing; it may only have compared so far. */
  get isAtWork(): boolean {
    return (this.#current !== null || this.#store.pendingJob !== null) && this.held === null
  }

  /** Reads at indexes up to this one may be served: they need no entry that does not show yet. */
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

  /** How many changes of membership are committed and not in force yet. */
  get confChanges(): number {
    return this.#backlog.confChanges
  }

  /**
   * The leases that a leader found over and whose revoke waits here, each with the index of the
   * last such entry. A revoke of an earlier lease with the same id ends nothing, and is left out.
   * It reads all that waits.
   */
  waitingExpiries(): Map<LeaseId, LogIndex> {
    const expiries = new Map<LeaseId, LogIndex>()
    for (const entry of this.#backlog.entries()) {
      const over = isRequest(entry) ? expiredLeaseOf(entry.data) : null
      if (over !== null && this.#store.lease(over.id)?.index === over.index)
        expiries.set(over.id, entry.index)
    }
    return expiries
  }

  push(entries: readonly Entry[]): void {
    for (const e of entries) {
      this.#backlog.push(e)
      const long = finishedBy(e)
      if (long !== null && !this.#finishes.has(long)) this.#finishes.set(long, e.index)
    }
    this.#last = higher(this.#last, entries.at(-1)?.index ?? this.#last)
    // A snapshot may have been faster than the log.
    const { appliedIndex } = this.#store
    if ((this.#backlog.from ?? Number.POSITIVE_INFINITY) <= appliedIndex) this.skipTo(appliedIndex)
  }

  /** A snapshot took the place of everything up to `index`. */
  skipTo(index: LogIndex): void {
    this.#backlog.skipTo(index)
    this.#last = higher(this.#last, index)
    this.#held = false
    this.#current = null
  }

  /**
   * Applies one batch, in the caller's transaction. Returns the requests applied, in order, without
   * changes of membership.
   */
  run(): readonly Applied[] {
    const applied: Applied[] = []
    if (!this.#mayRun) return applied
    const batch = this.#store.beginBatch()
    const { auth } = this.#store
    const { enabled, revision } = auth
    this.#rows = APPLY_SLICE_ROWS
    for (let n = 0; n < APPLY_BATCH_ENTRIES && this.#rows > 0; n++) {
      const entry = this.#backlog.first()
      if (entry === undefined) break
      invariant(
        entry.index === this.#store.appliedIndex + 1,
        'entries are applied in order, each once',
      )
      if (entry.type === EntryType.ConfChange) this.#applyConfChange(batch, entry)
      else if (!isRequest(entry)) batch.note(entry.index, null)
      else {
        const one = this.#applyRequest(batch, entry)
        if (one === null) break
        applied.push(one)
        // This code may not understand the entries that follow.
        if (this.#state.flags.beyond) this.#rows = 0
        // Watches are looked through first: their users may not hear of what follows any more.
        if (auth.enabled !== enabled || auth.revision !== revision) this.#rows = 0
      }
      this.#backlog.shift()
    }
    batch.finish()
    return applied
  }

  get #mayRun(): boolean {
    if (this.waiting === 0 || this.held !== null || this.#state.flags.beyond) return false
    return this.#store.isWritable
  }

  #applyConfChange(batch: Batch, { index, data }: Entry): void {
    const change = decodeConfChange(data)
    const { id } = changeFromEntry(change)
    const before = this.#store.recent(id)
    const reason = this.#confChange(change, id, index, before)
    batch.note(
      index,
      before === null ? id : null,
      reason === 0 ? Result.Ok : Result.Foreign + reason,
    )
  }

  /** Null: the entry goes on in the next batch. */
  #applyRequest(batch: Batch, { index, data }: Entry): Applied | null {
    const { flags, clusters } = this.#state
    const current = this.#current?.index === index ? this.#current : null
    const logged = current ?? decodeEntry(data, flags.format)
    const { id, who, request, since } = logged
    const goesOn = current !== null || this.#store.pendingJob?.index === index
    const recent = goesOn ? null : this.#store.recent(id)
    if (recent !== null) {
      batch.note(index, null)
      const may = isStateRequest(request) ? AuthResult.Ok : permitsWrite(this.#store, who, request)
      return { kind: 'duplicate', index, id, request, recent, may }
    }
    if (!goesOn && since > 0 && !this.#store.remembers(since)) {
      batch.note(index, null)
      return { kind: 'tooLate', index, id }
    }
    if (isStateRequest(request)) {
      const result = request.kind === 'clusters' ? clusters.apply(request) : flags.apply(request)
      batch.note(index, id, result)
      return { kind: 'state', index, id, request, result }
    }
    const rejection = goesOn ? null : flags.refuses(request)
    if (rejection !== null) {
      batch.note(index, id, rejection)
      const { revision } = this.#store
      const outcome = { revision, wrote: false, error: errorOf(rejection), branches: [], ops: [] }
      return { kind: 'write', index, id, request, outcome }
    }
    const may = goesOn ? AuthResult.Ok : permitsWrite(this.#store, who, request)
    // To cut a small transaction in two would cost more than to end it here.
    const rows = Math.max(this.#rows, APPLY_SLICE_ROWS / 2)
    // A stale auth revision is not recorded under the request ID, so that a retry can succeed.
    const step =
      may === AuthResult.Ok
        ? batch.write(index, id, request, rows, this.#finishes.has(index))
        : batch.refuse(index, may === AuthResult.OldRevision ? null : id, may)
    this.#held = !step.done && step.held
    this.#current = step.done ? null : { ...logged, index }
    if (!step.done) return null
    this.#rows -= 1 + step.rows
    this.#finishes.delete(index)
    return { kind: 'write', index, id, request, outcome: step.outcome }
  }
}

/**
 * Data of a finish: a zero byte (no protobuf message begins so), then the long entry's index, 8
 * bytes.
 */
export function encodeFinish(long: LogIndex): Uint8Array {
  const data = new Uint8Array(9)
  new DataView(data.buffer).setBigUint64(1, BigInt(long))
  return data
}

function isRequest(e: Entry): boolean {
  return e.type !== EntryType.ConfChange && e.data.length > 0 && finishedBy(e) === null
}

function finishedBy(e: Entry): LogIndex | null {
  if (e.data.length !== 9 || e.data[0] !== 0 || e.type !== EntryType.Normal) return null
  return logIndex(Number(new DataView(e.data.buffer, e.data.byteOffset, 9).getBigUint64(1)))
}
