import type { Auth } from '../../auth/index.ts'
import {
  type DueCursor,
  findLease,
  firstDue,
  firstKeyFrom,
  type GrantedLease,
  type LeaseKeys,
  listDue,
  listFirst,
  listKeys,
  listLeases,
  type SweepCause,
  setDue,
} from '../../lease/index.ts'
import { REQUEST_WINDOW_ENTRIES, TWO_STATES_BYTES } from '../../limits.ts'
import type { Sql } from '../../ports.ts'
import type { LeaseId, LogIndex, RequestId, Revision } from '../../types.ts'
import { compactSlice } from '../compaction/compact.ts'
import { spanOf } from '../model/keys.ts'
import { LONG_CHANGES } from '../model/limits.ts'
import type { VersionRef } from '../model/older-versions.ts'
import type {
  AppliedBatch,
  ApplyOutcome,
  HashResponse,
  HistoryPage,
  HistoryRequest,
  Job,
  KeyValue,
  PendingJob,
  RangeCopy,
  RangeCursor,
  RangePage,
  RangeRequest,
  RecentEntry,
  RollbackRequest,
  TxnRequest,
  WithRevision,
  WriteRequest,
  WriteResponse,
} from '../model/types.ts'
import { changesJob } from '../read/changes.ts'
import { matchesCopy } from '../read/copy.ts'
import { hashJob } from '../read/hash.ts'
import { History, valueBefore } from '../read/past-events.ts'
import { rangePage } from '../read/range.ts'
import { Backup } from '../snapshot/backup.ts'
import { type Export, Exporter } from '../snapshot/export.ts'
import type { SnapshotHeader } from '../snapshot/format.ts'
import { chunkCursors, type ImportState } from '../snapshot/import.ts'
import type { Pin, StoreState } from '../state/store-state.ts'
import { type Work, WorkJob } from '../state/work.ts'
import { afterRevision } from '../tables/versions.ts'
import { type ApplyCost, applyCostJob, type WriteShape } from '../write/apply-cost.ts'
import { type Batch, SlicedWrite } from '../write/batch.ts'
import { readTxnJob, recoverJob, responseJob } from '../write/response.ts'
import { dryRunJob } from '../write/rollback.ts'
import { StateManager } from './active-state.ts'
import { sweepLeases } from './lease-sweep.ts'

export interface StoreOptions {
  /**
   * The size of the deduplication window in entries. It must be the same on all members. Defaults
   * to REQUEST_WINDOW_ENTRIES.
   */
  readonly requestWindow?: number
  /**
   * Limits the size of the database while it holds both its old state and an incoming snapshot.
   * Defaults to TWO_STATES_BYTES.
   */
  readonly twoStatesBytes?: number
}

/**
 * Opens the store, creating its tables if the database is empty. Opening takes constant time and
 * memory, regardless of the amount of data. Throws if the database was written by a newer version.
 */
export function openStore(sql: Sql, options: StoreOptions = {}): Store {
  const { requestWindow = REQUEST_WINDOW_ENTRIES, twoStatesBytes = TWO_STATES_BYTES } = options
  return new Store(new StateManager(sql, requestWindow, twoStatesBytes))
}

/** A member's keys, history, leases and applied index. Create it with `openStore`. */
export class Store {
  readonly #states: StateManager
  #sliced: SlicedWrite

  constructor(states: StateManager) {
    this.#states = states
    this.#sliced = new SlicedWrite(states.state)
  }

  get #state(): StoreState {
    return this.#states.state
  }

  /** The current main revision, which is the newest one visible to reads. */
  get revision(): Revision {
    return this.#state.revision
  }

  /** The revision of the last compaction, or -1 if there was none (etcd's initial value). */
  get compactRevision(): Revision {
    return this.#state.compact.compacted
  }

  /** The number of versions that compaction has removed since the last restart. */
  get removedVersions(): number {
    return this.#state.removed
  }

  /** The index of the last fully applied entry. */
  get appliedIndex(): LogIndex {
    return this.#state.appliedIndex
  }

  /**
   * The index of the last entry whose effects have been written to the tables. Later entries must
   * stay in the log, because the applied index reverts to this index after a restart.
   */
  get writtenIndex(): LogIndex {
    return this.#state.writtenIndex
  }

  /** Writes buffered changes to the tables, in the caller's transaction. */
  flush(): void {
    this.#state.flush()
  }

  /**
   * Reports whether the unflushed data is within the given limits. `bytes` limits the total size of
   * keys and values, and `rows` the rows that transactions and deletes have visited.
   */
  isUnwrittenWithin(entries: number, bytes: number, rows: number): boolean {
    return this.#state.isUnwrittenWithin(entries, bytes, rows)
  }

  /** Roughly how many bytes `clearCache` would free. */
  get cacheBytes(): number {
    return this.#state.versions.cacheBytes
  }

  clearCache(): void {
    this.#state.versions.clearCache()
  }

  /** Roughly how many bytes the unflushed versions, recent deletes and request IDs use. */
  get heldBytes(): number {
    return this.#state.versions.unwrittenBytes + this.#state.live.bytes + this.#state.window.bytes
  }

  /** Whether the store is waiting for a full snapshot. Until it arrives, every read throws. */
  get restoring(): boolean {
    return this.#state.restoring
  }

  /**
   * Whether entries can be applied. This is false while an import is writing to the active state.
   */
  get isWritable(): boolean {
    return this.#state.importing === null
  }

  /** The number of keys, or null if they have to be counted. */
  get keyCount(): number | null {
    return this.#state.keys
  }

  /**
   * How many states have been active since the last restart. Each full snapshot increments this
   * number.
   */
  get states(): number {
    return this.#states.count
  }

  /** Whether the database holds a second state, even a partly deleted one. */
  get hasTwoStates(): boolean {
    return this.#states.hasTwo
  }

  /**
   * The entry that is partly applied, if any. The next call to `Batch.write` must pass this entry.
   * Lease reads should wait until this is null, because revoking a large lease removes its keys
   * over several slices.
   */
  get pendingJob(): PendingJob | null {
    const { job } = this.#state
    if (job === null) return null
    return { index: job.index, revision: job.revision, long: job.sub > LONG_CHANGES }
  }

  /** Starts a batch of entries. Throws while a snapshot is being imported. */
  beginBatch(): Batch {
    return this.#sliced.begin()
  }

  /**
   * Executes a range request at the requested revision, which defaults to the current revision.
   * Throws an EtcdError for a compacted or future revision.
   *
   * If `pageBytes` is set and the results are in key order, they are split into pages of about that
   * size. By default there is a single page. Pass `cursor` to read the next page. This works even
   * if the revision has been compacted in the meantime, and only fails once the history has been
   * purged.
   *
   * If the range still matches `copy`, the result is an empty page that is marked `unchanged`.
   */
  read(
    request: RangeRequest,
    cursor: RangeCursor | null = null,
    pageBytes = Number.MAX_SAFE_INTEGER,
    copy: RangeCopy | null = null,
  ): Job<RangePage> {
    const state = this.#state
    const revision = cursor?.revision ?? state.readRevision(request.revision)
    if (cursor !== null) state.checkContinued(revision)
    const header = cursor?.headerRevision ?? state.revision
    const check = () => state.checkReadable(revision)
    const at = afterRevision(revision)
    return new WorkJob(revision, check, function* (budget, responseSize): Work<RangePage> {
      if (
        copy === null ||
        !(yield* matchesCopy(state, spanOf(request.key, request.rangeEnd), at, copy, budget))
      )
        return yield* rangePage(state, request, at, header, cursor, pageBytes, budget, responseSize)
      const empty = { kind: 'range', kvs: [], more: false, next: null } as const
      return { ...empty, count: copy.count, headerRevision: header, unchanged: true }
    })
  }

  /**
   * Executes a read-only transaction at the current revision. `step` throws if one of etcd's checks
   * fails.
   */
  readTxn(request: TxnRequest): Job<WithRevision<WriteResponse>> {
    return readTxnJob(this.#state, request)
  }

  /** Measures what a write would cost if it were applied now. */
  applyCost(shape: WriteShape): Job<ApplyCost> {
    return applyCostJob(this.#state, shape)
  }

  /** Lists one page of the changes to a range, newest first. */
  changes(request: HistoryRequest): Job<HistoryPage> {
    return changesJob(this.#state, request)
  }

  /** Lists the changes that a rollback would make, or throws the error that would reject it. */
  dryRun(request: RollbackRequest): Job<WithRevision<WriteResponse>> {
    return dryRunJob(this.#state, request)
  }

  /**
   * Builds the response to an applied entry by reading the history at the entry's revision. If that
   * history has been compacted, `response` is null and only the header revision is available.
   * Throws the outcome's error, if it has one.
   */
  response(request: WriteRequest, outcome: ApplyOutcome): Job<WithRevision<WriteResponse | null>> {
    return responseJob(this.#state, request, outcome)
  }

  /**
   * Reconstructs the outcome for a retried request. The outcome is null if the required history has
   * been compacted.
   */
  recover(
    request: WriteRequest,
    recent: RecentEntry,
  ): Job<{ readonly outcome: ApplyOutcome | null }> {
    return recoverJob(this.#state, request, recent)
  }

  /**
   * Looks up a request ID in the deduplication window, including the open batch. The first call
   * after a restart loads the window from the table.
   */
  recent(requestId: RequestId): RecentEntry | null {
    return this.#state.window.find(requestId, this.#state.appliedIndex)
  }

  /**
   * Reports whether the deduplication window still covers every request after index `since` when
   * the applied index is `applied`.
   */
  canDeduplicate(since: LogIndex, applied = this.#state.appliedIndex): boolean {
    return since >= applied - this.#state.window.size
  }

  /**
   * Runs one slice of physical compaction in the caller's transaction. Returns true if there is
   * nothing more to do for now. Pinned revisions are not purged. If pins may have been lost in a
   * restart, pass `graceMs` to delay all purging while readers renew them.
   */
  compactSlice(rowBudget: number, now: number, graceMs = 0): boolean {
    return compactSlice(this.#state, rowBudget, now, graceMs)
  }

  /** When the grace period for renewing lost pins ends. This may be in the past. */
  get compactionWaitsUntil(): number {
    return this.#state.compact.waitingUntil
  }

  /** Reports whether physical compaction has finished up to `revision`. */
  physicalDone(revision: number): boolean {
    return this.#state.compact.purged >= revision
  }

  /**
   * Revisions below this one may be partly purged. The floor lags behind `compactRevision`, and
   * pins keep it from advancing.
   */
  get floor(): Revision {
    return this.#state.floor
  }

  /** Keeps `revision` readable until the pin is released or expires. */
  pin(revision: Revision, expiresAt: number): Pin {
    const pin = { revision, expiresAt }
    this.#state.pins.add(pin)
    return pin
  }

  /** Extends a pin, even if it has already expired. */
  renew(pin: Pin, expiresAt: number): void {
    pin.expiresAt = expiresAt
    this.#state.pins.add(pin)
  }

  unpin(pin: Pin): void {
    this.#state.pins.delete(pin)
  }

  /**
   * Computes etcd's HashKV at `revision`, or at the current revision if it is 0. Throws an
   * EtcdError for a compacted or future revision.
   */
  hashKV(revision: number): Job<HashResponse> {
    return hashJob(this.#state, revision)
  }

  /**
   * Iterates over the events from revision `from` to the current revision. Each step returns zero
   * or more events and reports which revisions are complete. The iteration ends when `next` is past
   * the revision that was current when this method was called. Throws the `compacted` EtcdError if
   * `from` is below `floor`.
   */
  history(from: Revision): History {
    return new History(this.#state, from)
  }

  /**
   * Returns a key's value before `revision` (a watch's prev_kv), or null if there was none or it
   * has been compacted. `ref` is the event's `before`, if known.
   */
  before(key: Uint8Array, revision: Revision, ref?: VersionRef | null): KeyValue | null {
    return valueBefore(this.#state, key, revision, ref)
  }

  /**
   * Calls `listener` after each batch that creates a revision. The listener must not throw. Returns
   * a function that unsubscribes.
   */
  subscribe(listener: (batch: AppliedBatch) => void): () => void {
    this.#state.listeners.add(listener)
    return () => {
      this.#state.listeners.delete(listener)
    }
  }

  /** Users, roles, permissions and tokens. */
  get auth(): Auth {
    return this.#state.auth
  }

  lease(id: LeaseId): GrantedLease | null {
    return findLease(this.#state.sql, id)
  }

  /**
   * Returns up to `limit` leases after `after` in storage order. Pass null to start at the first.
   */
  leases(after: LeaseId | null, limit: number): GrantedLease[] {
    return listLeases(this.#state.sql, after, limit)
  }

  /**
   * Returns up to `limit` ordinary leases after `after` that are due by `upTo` (milliseconds since
   * the epoch), ordered by due time and ID.
   */
  dueLeases(after: DueCursor | null, upTo: number, limit: number): GrantedLease[] {
    return listDue(this.#state.sql, after, upTo, limit)
  }

  /** Returns the first `limit` fixed leases whose deadlines are at or before `upTo`. */
  dueFixedLeases(upTo: number, limit: number): GrantedLease[] {
    return listFirst(this.#state.sql, true, upTo, limit)
  }

  /** Runs {@link sweepLeases} in the caller's transaction. */
  sweepLeases(fixed: boolean, now: number, cause: SweepCause): boolean {
    return sweepLeases(this.#state.sql, fixed, now, cause)
  }

  /** Returns the due time of the first ordinary lease after `after`, or null if there is none. */
  firstDue(after: DueCursor | null): number | null {
    return firstDue(this.#state.sql, after)
  }

  /** Stores this member's local due time for a lease, in the caller's transaction. */
  setLeaseDue(id: LeaseId, due: number, fixed = false): void {
    setDue(this.#state.sql, id, due, fixed)
  }

  /** Returns up to `limit` of a lease's keys after `after`, in byte order. */
  leaseKeys(id: LeaseId, after: Uint8Array | null, limit: number): LeaseKeys {
    return listKeys(this.#state.sql, id, after, limit)
  }

  /** Returns the lease's first key at or after `from`, cut to `maxBytes`, or null. */
  leaseKeyFrom(id: LeaseId, from: Uint8Array, maxBytes: number): Uint8Array | null {
    return firstKeyFrom(this.#state.sql, id, from, maxBytes)
  }

  /**
   * Starts exporting the current state. `from` is the receiver's revision and applied index. The
   * export is incremental if the receiver's revision is at least `compactRevision`. Otherwise, or
   * if `from` is null, it is a full export. The export holds back compaction until it is closed or
   * expires. Call `renew` to extend its lifetime.
   */
  beginExport(
    from: { readonly revision: Revision; readonly index: LogIndex } | null,
    expiresAt: number,
  ): Export {
    return new Exporter(this.#state, from, expiresAt)
  }

  /**
   * Starts a backup of the current state. It holds back compaction until it is closed or
   * `expiresAt` has passed.
   */
  beginBackup(expiresAt: number): Backup {
    return new Backup(this.#state, expiresAt)
  }

  /** The snapshot being imported, or null. */
  get importing(): ImportState | null {
    return this.#states.importing
  }

  /**
   * Starts importing a snapshot in the caller's transaction, and aborts any other import.
   *
   * A full snapshot goes into the spare tables and leaves the active state untouched until it is
   * complete. An incremental snapshot is written to the active state: any unfinished entry is
   * rolled back, and no entries can be applied until the import finishes or is aborted. Throws if
   * an incremental snapshot does not start from this store's state.
   */
  beginImport(id: Uint8Array, header: SnapshotHeader): void {
    this.#states.begin(id, header)
    if (!this.isWritable) this.#sliced = new SlicedWrite(this.#state)
  }

  /**
   * Drops the current state in the caller's transaction. The store has no state until a full
   * snapshot arrives.
   */
  awaitSnapshot(): void {
    this.#states.drop()
    this.#sliced = new SlicedWrite(this.#state)
  }

  /** Drops the state and deletes one slice of rows. Returns true when none remain. */
  wipeSlice(rowBudget: number): boolean {
    return this.#states.wipeSlice(rowBudget)
  }

  /**
   * Clears one slice of old rows ahead of an import, in the caller's transaction. Returns true when
   * the store is ready for chunks.
   */
  importSlice(rowBudget: number): boolean {
    return this.#states.clearSlice(rowBudget)
  }

  /**
   * Returns an encoded chunk's own cursor and the next chunk's cursor, in hex. `next` is '' for the
   * last chunk.
   */
  chunkCursors(data: Uint8Array): { readonly cursor: string; readonly next: string } {
    return chunkCursors(data)
  }

  /**
   * Imports a chunk in the caller's transaction. Throws unless it is the chunk at
   * `importing.cursor`. Returns true if this was the last chunk and the new state is now visible.
   * If the database grows too large to hold two states, the old state is dropped and `restoring`
   * becomes true.
   */
  importChunk(data: Uint8Array): boolean {
    const before = this.#state
    const isLast = this.#states.importChunk(data)
    if (this.#state !== before) this.#sliced = new SlicedWrite(this.#state)
    return isLast
  }

  /**
   * Runs one slice of work to abort an import. Returns true when the previous state has been
   * restored. Throws if there is no previous state.
   */
  abortImport(rowBudget: number): boolean {
    return this.#states.abort(rowBudget)
  }

  /**
   * Deletes one slice of a replaced state or an aborted snapshot, in the caller's transaction.
   * Returns true when nothing remains.
   */
  removeSlice(rowBudget: number): boolean {
    return this.#states.removeSlice(rowBudget)
  }
}
