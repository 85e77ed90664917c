/** A store with its own database, driven the same way a member drives it. */
import { EtcdError } from '../../src/errors/index.ts'
import {
  type ApplyOutcome,
  type Batch,
  type HistoryRequest,
  type Job,
  openStore,
  type RevisionChanges,
  type Stamp,
  type Store,
  type WriteRequest,
} from '../../src/mvcc/index.ts'
import type { Version } from '../../src/mvcc/model/version.ts'
import type { StoreOptions } from '../../src/mvcc/store/store.ts'
import type { WriteStep } from '../../src/mvcc/write/batch.ts'
import { type LeaseId, logIndex, type RequestId } from '../../src/types.ts'
import { NodeSql } from '../harness/node-sql.ts'
import { storedVersions } from '../harness/versions.ts'

export const NOW = 1_000_000

export interface Entry {
  readonly id: RequestId | null
  /** The write, or null for an entry that does not affect the store. */
  readonly request: WriteRequest | null
  /** If absent, the revision has no origin, as in a backup from etcd. */
  readonly stamp?: Stamp | null
}

export function requestIdOf(n: number): RequestId {
  return n.toString(16).padStart(32, '0') as RequestId
}

export class TestDb {
  readonly sql = new NodeSql()
  readonly #options: StoreOptions
  store: Store
  /** Called between transactions, which is where a crash can happen. */
  betweenTurns: () => void = () => {}

  constructor(requestWindow = 10_000, options: StoreOptions = {}) {
    this.#options = { requestWindow, ...options }
    this.store = openStore(this.sql, this.#options)
  }

  /** The log. The entry with index i is at position i - 1. */
  readonly log: Entry[] = []

  /** Reopens the store from disk and reapplies the entries that had not been flushed. */
  crash(): void {
    const applied = Math.min(this.store.appliedIndex, this.log.length)
    this.store = openStore(this.sql, this.#options)
    if (this.store.appliedIndex >= applied || !this.store.isWritable) return
    while (this.store.appliedIndex < applied)
      this.sql.transaction(() => {
        const batch = this.store.beginBatch()
        for (let done = true; done && this.store.appliedIndex < applied; )
          done = this.#applyOne(batch, this.log[this.store.appliedIndex] as Entry, 1_000_000).done
        batch.finish()
      })
  }

  /** Applies one entry, using as many turns as needed. */
  apply(request: WriteRequest, rowBudget = 1000, id: RequestId | null = null): ApplyOutcome {
    const [outcome] = this.applyAll([{ request, id }], 1, rowBudget)
    return outcome as ApplyOutcome
  }

  /**
   * Applies entries in batches of `size`. Returns each entry's outcome, or null if it has no
   * request.
   */
  applyAll(entries: readonly Entry[], size: number, rowBudget = 1000): (ApplyOutcome | null)[] {
    const outcomes: (ApplyOutcome | null)[] = []
    while (outcomes.length < entries.length) {
      this.sql.transaction(() => {
        const batch = this.store.beginBatch()
        for (let n = 0; n < size && outcomes.length < entries.length; n++) {
          const entry = entries[outcomes.length] as Entry
          this.log[this.store.appliedIndex] = entry
          const step = this.#applyOne(batch, entry, rowBudget)
          if (!step.done) break
          outcomes.push(entry.request === null ? null : step.outcome)
        }
        batch.finish()
      })
      this.betweenTurns()
    }
    return outcomes
  }

  #applyOne(batch: Batch, { id, request, stamp }: Entry, rowBudget: number): WriteStep {
    const index = logIndex(this.store.appliedIndex + 1)
    if (request !== null) return batch.write(index, id, request, rowBudget, true, stamp)
    batch.skip(index, id)
    const { revision } = this.store
    const outcome = { revision, wrote: false, error: null, branches: [], ops: [] }
    return { done: true, outcome, rows: 1 }
  }

  /** Flushes the store and returns all versions in the history. */
  versions(): Version[] {
    this.sql.transaction(() => this.store.flush())
    return storedVersions(this.sql)
  }

  /** Runs physical compaction to completion. */
  compactAll(rowBudget = 1000): void {
    while (!this.sql.transaction(() => this.store.compactSlice(rowBudget, NOW))) this.betweenTurns()
  }
}

/** Runs a job to completion and returns its result. */
export function finish<T>(job: Pick<Job<T>, 'step'>, rowBudget = 1000, byteBudget = 1_000_000): T {
  for (let i = 0; i < 1_000_000; i++) {
    const result = job.step(rowBudget, byteBudget)
    if (result !== null) return result
  }
  throw new Error('the job did not finish')
}

/** Reads all pages of a history request. */
export function allChanges(
  store: Store,
  request: HistoryRequest,
  rowBudget = 1000,
): RevisionChanges[] {
  const revisions: RevisionChanges[] = []
  for (let { maxRevision } = request; ; ) {
    const page = finish(store.changes({ ...request, maxRevision }), rowBudget)
    revisions.push(...page.revisions)
    if (page.next === 0) return revisions
    maxRevision = page.next
  }
}

/** Returns the result of `fn`, or the code and message if it throws an EtcdError. */
export function catchEtcdError<T>(
  fn: () => T,
): T | { readonly code: number; readonly message: string } {
  try {
    return fn()
  } catch (e) {
    if (e instanceof EtcdError) return { code: e.code, message: e.message }
    throw e
  }
}

export function errorShape(e: unknown): unknown {
  return e instanceof EtcdError ? { code: e.code, message: e.message } : e
}

/** Yields all keys of a lease. */
export function* leaseKeys(store: Store, id: LeaseId): Generator<Uint8Array> {
  for (let after: Uint8Array | null = null; ; ) {
    const { keys, ended } = store.leaseKeys(id, after, 1000)
    yield* keys
    if (ended) return
    after = keys.at(-1) ?? null
  }
}
