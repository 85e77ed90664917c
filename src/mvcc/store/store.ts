import type { Auth } from '../../auth/index.ts'
import {
  type DueCursor,
  findLease,
  firstDue,
  firstKeyFrom,
  type GrantedLease,
  leaseKeys,
  listDue,
  listLeases,
  setDue,
} from '../../lease/index.ts'
import { REQUEST_WINDOW_ENTRIES, TWO_STATES_BYTES } from '../../limits.ts'
import type { Sql } from '../../ports.ts'
import type { LeaseId, LogIndex, RequestId, Revision } from '../../types.ts'
import { compactSlice } from '../compaction/compact.ts'
import { LONG_CHANGES } from '../model/limits.ts'
import type { VersionRef } from '../model/older-versions.ts'
import type {
  AppliedBatch,
  ApplyOutcome,
  HashResponse,
  Job,
  KeyValue,
  PendingJob,
  RangeCursor,
  RangePage,
  RangeRequest,
  RecentEntry,
  TxnRequest,
  WriteRequest,
  WriteResponse,
} from '../model/types.ts'
import { hashJob } from '../read/hash.ts'
import { History, valueBefore } from '../read/past-events.ts'
import { rangePage } from '../read/range.ts'
import { Backup } from '../snapshot/backup.ts'
import { type Export, Exporter } from '../snapshot/export.ts'
import type { SnapshotHeader } from '../snapshot/format.ts'
import { chunkCursors, type ImportState } from '../snapshot/import.ts'
import type { Pin, StoreState } from '../state/store-state.ts'
import { WorkJob } from '../state/work.ts'
import { after } from '../tables/versions.ts'
import { type Batch, SlicedWrite } from '../write/batch.ts'
import { type Answered, answerJob, readTxnJob, recoverJob } from '../write/response.ts'
import { States } from './active-state.ts'

export interface StoreOptions {
  /**
   * How many entries second tries look back through; the same on all members. Default
   * REQUEST_WINDOW_ENTRIES.
   */
  readonly requestWindow?: number
  /** How large the database may become while it holds two states. Default TWO_STATES_BYTES. */
  readonly twoStatesBytes?: number
}

/**
 * Opens the store, and makes its tables in an empty database. Its work and memory do not grow with
 * the data. Throws where newer code wrote the database.
 */
export function openStore(sql: Sql, options: StoreOptions = {}): Store {
  const { requestWindow = REQUEST_WINDOW_ENTRIES, twoStatesBytes = TWO_STATES_BYTES } = options
  return new Store(new States(sql, requestWindow, twoStatesBytes))
}

/** Guards one member's keys, history, leases and applied index. Opened by openStore. */
export class Store {
  readonly #states: States
  #sliced: SlicedWrite

  constructor(states: States) {
    this.#states = states
    this.#sliced = new SlicedWrite(states.state)
  }

  get #state(): StoreState {
    return this.#states.state
  }

  /** Current main revision: the newest that reads see. */
  get revision(): Revision {
    return this.#state.revision
  }

  /** Last revision compacted by an entry; −1: none yet (etcd's initial value). */
  get compactRevision(): Revision {
    return this.#state.compact.compacted
  }

  /** Versions that compaction has removed in this life. */
  get removedVersions(): number {
    return this.#state.removed
  }

  /** Index of the last entry that was applied as a whole. */
  get appliedIndex(): LogIndex {
    return this.#state.appliedIndex
  }

  /**
   * The tables hold what entries up to this one did. Later entries must stay in the log: a new life
   * begins with this index as its applied one.
   */
  get writtenIndex(): LogIndex {
    return this.#state.writtenIndex
  }

  /** Writes what only memory has, in the caller's transaction. */
  flush(): void {
    this.#state.flush()
  }

  /**
   * Whether no more than so many entries, and so many bytes of keys and values, are in memory
   * alone.
   */
  isUnwrittenWithin(entries: number, bytes: number): boolean {
    return this.#state.isUnwrittenWithin(entries, bytes)
  }

  /** The approximate memory that `clearCache` frees. */
  get cacheBytes(): number {
    return this.#state.versions.cacheBytes
  }

  clearCache(): void {
    this.#state.versions.clearCache()
  }

  /** The approximate memory of unwritten versions and of the deduplication window. */
  get heldBytes(): number {
    return this.#state.versions.unwrittenBytes + this.#state.window.bytes
  }

  /** There is no state until a full snapshot has come, so every read throws. */
  get restoring(): boolean {
    return this.#state.restoring
  }

  /** Entries can be applied: no snapshot is written into the state itself. */
  get isWritable(): boolean {
    return this.#state.importing === null
  }

  /** How many keys there are; null: they have to be counted. */
  get keyCount(): number | null {
    return this.#state.keys
  }

  /** How many states there were in this life: a full snapshot brings another. */
  get states(): number {
    return this.#states.count
  }

  /** The database holds two states, or what is left of one. */
  get hasTwoStates(): boolean {
    return this.#states.hasTwo
  }

  /**
   * The entry that must be given to Batch.write next, because some of its slices are written. Lease
   * reads should wait until it is null: a long revoke takes its keys away slice by slice.
   */
  get pendingJob(): PendingJob | null {
    const { job } = this.#state
    if (job === null) return null
    return { index: job.index, revision: job.revision, long: job.sub > LONG_CHANGES }
  }

  /** Begins to apply entries. Throws while a snapshot is received. */
  beginBatch(): Batch {
    return this.#sliced.begin()
  }

  /**
   * A range of etcd, at its revision or the current one. Throws EtcdError compacted or future.
   * `pageBytes`: cuts answers in key order into pages of about that size; without it the answer is
   * one page. `cursor`: continues an answer, whatever was compacted since; it throws compacted only
   * where its history is gone from the disk.
   */
  read(
    request: RangeRequest,
    cursor: RangeCursor | null = null,
    pageBytes = Number.MAX_SAFE_INTEGER,
  ): Job<RangePage> {
    const state = this.#state
    const revision = cursor?.revision ?? state.readRevision(request.revision)
    if (cursor !== null) state.checkContinued(revision)
    const header = cursor?.headerRevision ?? state.revision
    const check = () => state.checkReadable(revision)
    return new WorkJob(revision, check, (budget, gathered) =>
      rangePage(state, request, after(revision), header, cursor, pageBytes, budget, gathered),
    )
  }

  /**
   * A transaction of ranges only, at the current revision. `step` throws an error of etcd's check.
   */
  readTxn(request: TxnRequest): Job<Answered<WriteResponse>> {
    return readTxnJob(this.#state, request)
  }

  /**
   * The answer to an entry, read from the history at the entry's coordinates. `answer` is null
   * where that history is compacted; then there is only the header. Throws the outcome's error, if
   * it has one.
   */
  response(request: WriteRequest, outcome: ApplyOutcome): Job<Answered<WriteResponse | null>> {
    return answerJob(this.#state, request, outcome)
  }

  /**
   * Recovers the outcome for a second try of the request; null where the history that it needs is
   * compacted.
   */
  recover(
    request: WriteRequest,
    recent: RecentEntry,
  ): Job<{ readonly outcome: ApplyOutcome | null }> {
    return recoverJob(this.#state, request, recent)
  }

  /**
   * The entry with this request id, if it is among the window's last entries before the next index.
   * The open batch counts, too. The first call after a start reads the window's rows.
   */
  recent(requestId: RequestId): RecentEntry | null {
    return this.#state.window.find(requestId, this.#state.appliedIndex)
  }

  /** Whether `recent` finds every request after index `since`, once `applied` has been applied. */
  remembers(since: LogIndex, applied = this.#state.appliedIndex): boolean {
    return since >= applied - this.#state.window.size
  }

  /**
   * Does one slice of physical compaction, in the caller's transaction. True: nothing is left to do
   * now. Pinned revisions stay. For `graceMs` all stay, because the pins of an earlier life may be
   * lost.
   */
  compactSlice(rowBudget: number, now: number, graceMs = 0): boolean {
    return compactSlice(this.#state, rowBudget, now, graceMs)
  }

  /** Until when physical compaction waits for an earlier life's pins; it may be in the past. */
  get compactionWaitsUntil(): number {
    return this.#state.compact.waitingUntil
  }

  /** Whether all that a compaction at `revision` superseded is gone from the disk. */
  physicalDone(revision: number): boolean {
    return this.#state.compact.purged >= revision
  }

  /**
   * Of the revisions below this, compaction may have removed something. It follows compactRevision,
   * and waits for pins.
   */
  get floor(): Revision {
    return this.#state.floor
  }

  /** Keeps the state at `revision` readable until unpin or expiry. */
  pin(revision: Revision, expiresAt: number): Pin {
    const pin = { revision, expiresAt }
    this.#state.pins.add(pin)
    return pin
  }

  /** Moves the end of a pin, even if it had expired. */
  renew(pin: Pin, expiresAt: number): void {
    pin.expiresAt = expiresAt
    this.#state.pins.add(pin)
  }

  unpin(pin: Pin): void {
    this.#state.pins.delete(pin)
  }

  /** etcd's HashKV; 0: at the current revision. Throws EtcdError compacted or future. */
  hashKV(revision: number): Job<HashResponse> {
    return hashJob(this.#state, revision)
  }

  /**
   * Events of the revisions `from` … current, in order. Each step answers with the next of them,
   * maybe none, and says which revisions are whole. The last answer has `next` above the revision
   * that was current at the call. Throws EtcdError compacted if `from` < floor.
   */
  history(from: Revision): History {
    return new History(this.#state, from)
  }

  /**
   * The value of a key before `revision` (a watch's prev_kv); null: there was none, or it is
   * compacted away. `place`: where it is, as an event says (Event.before).
   */
  before(key: Uint8Array, revision: Revision, place?: VersionRef | null): KeyValue | null {
    return valueBefore(this.#state, key, revision, place)
  }

  /**
   * Calls `listener` at the end of each batch that made a revision; returns a function that ends
   * that. The listener must not throw.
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

  /** Up to `limit` leases after `after` in their stored order; null: from the first. */
  leases(after: LeaseId | null, limit: number): GrantedLease[] {
    return listLeases(this.#state.sql, after, limit)
  }

  /**
   * Up to `limit` leases due by `upTo` (milliseconds since the epoch) after `after`, in the order
   * of (due, id).
   */
  dueLeases(after: DueCursor | null, upTo: number, limit: number): GrantedLease[] {
    return listDue(this.#state.sql, after, upTo, limit)
  }

  /** When the first lease after `after` is due; null: none is left. */
  firstDue(after: DueCursor | null): number | null {
    return firstDue(this.#state.sql, after)
  }

  /** Writes when a lease is due by this member's own opinion, in the caller's transaction. */
  setLeaseDue(id: LeaseId, due: number): void {
    setDue(this.#state.sql, id, due)
  }

  /** All keys of a lease, in byte order. They are read as they are taken. */
  leaseKeys(id: LeaseId): Iterable<Uint8Array> {
    return leaseKeys(this.#state.sql, id)
  }

  /** The first key of a lease that is not before `from`; null: there is none. */
  leaseKeyFrom(id: LeaseId, from: Uint8Array): Uint8Array | null {
    return firstKeyFrom(this.#state.sql, id, from)
  }

  /**
   * Begins to send the present state. `from`: the receiver's revision and applied index. If that
   * revision is not below compactRevision, only what is newer is sent, else everything; null:
   * everything. It holds back compaction until it is closed or expires; renew puts the expiry off.
   */
  beginExport(
    from: { readonly revision: Revision; readonly index: LogIndex } | null,
    expiresAt: number,
  ): Export {
    return new Exporter(this.#state, from, expiresAt)
  }

  /**
   * Begins a backup of the present state. It holds back compaction until it is closed or
   * `expiresAt` has passed.
   */
  beginBackup(expiresAt: number): Backup {
    return new Backup(this.#state, expiresAt)
  }

  /** The snapshot that is being received; null: none. */
  get importing(): ImportState | null {
    return this.#states.importing
  }

  /**
   * Begins to receive a snapshot, in the caller's transaction. A full one comes in beside the
   * state, which stays as it is until the end. An incremental one is written into the state: an
   * unfinished entry is given up, and entries can't be applied until the end or abortImport. Any
   * other import under way is given up. Throws if the header does not start from this store's
   * state.
   */
  beginImport(id: Uint8Array, header: SnapshotHeader): void {
    this.#states.begin(id, header)
    if (!this.isWritable) this.#sliced = new SlicedWrite(this.#state)
  }

  /** Drops the state, in the caller's transaction: there is none until a full snapshot has come. */
  awaitSnapshot(): void {
    this.#states.drop()
    this.#sliced = new SlicedWrite(this.#state)
  }

  /** Drops the state and removes a slice of all rows; true: none is left. */
  wipeSlice(rowBudget: number): boolean {
    return this.#states.wipeSlice(rowBudget)
  }

  /** Does one slice of clearing, in the caller's transaction; true: ready for chunks. */
  importSlice(rowBudget: number): boolean {
    return this.#states.clearSlice(rowBudget)
  }

  /** The cursor of the chunk in these bytes, and the next chunk's ('': none), in hex. */
  chunkCursors(data: Uint8Array): { readonly cursor: string; readonly next: string } {
    return chunkCursors(data)
  }

  /**
   * Takes the chunk at importing.cursor, in the caller's transaction; true: it was the last, and
   * the state shows. Throws on any other chunk. Where the database becomes too large for two
   * states, the older one goes: the store is `restoring` then.
   */
  importChunk(data: Uint8Array): boolean {
    const before = this.#state
    const isLast = this.#states.take(data)
    if (this.#state !== before) this.#sliced = new SlicedWrite(this.#state)
    return isLast
  }

  /**
   * Gives up an import, in slices; true: the store is as it was before. Throws where there is no
   * state to go back to.
   */
  abortImport(rowBudget: number): boolean {
    return this.#states.abort(rowBudget)
  }

  /**
   * Removes one slice of a state that was replaced, or of a snapshot that was given up, in the
   * caller's transaction; true: nothing is left of them.
   */
  removeSlice(rowBudget: number): boolean {
    return this.#states.removeSlice(rowBudget)
  }
}
