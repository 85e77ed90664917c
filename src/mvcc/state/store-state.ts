import { Auth } from '../../auth/index.ts'
import { Code, Errors, EtcdError } from '../../errors/index.ts'
import type { GrantedLease } from '../../lease/index.ts'
import type { Sql } from '../../ports.ts'
import {
  following,
  higher,
  logIndex,
  MAX_REVISION,
  preceding,
  type Revision,
  revision,
} from '../../types.ts'
import { coversAllKeys, type Span, spanBytes } from '../model/keys.ts'
import {
  COUNTED_SPAN_BYTES,
  COUNTS_SHARED,
  PACKED_FROM_ROWS,
  PURGE_VERSIONS_FIRST,
  UNWRITTEN_ENTRIES,
  UNWRITTEN_ROWS,
  UNWRITTEN_ROWS_AT_SCAN,
} from '../model/limits.ts'
import type { AppliedBatch } from '../model/types.ts'
import { AppliedEntries, totalsAfter } from '../tables/entries.ts'
import { HistoryEnd } from '../tables/history-end.ts'
import { newestRow, rowAt } from '../tables/history-table.ts'
import { LiveKeys } from '../tables/live-keys.ts'
import {
  type CompactState,
  type ImportRow,
  type JobState,
  readCompact,
  readImport,
  readJob,
} from '../tables/meta.ts'
import type { Budget, ScanSource } from '../tables/scan.ts'
import { openTables } from '../tables/schema.ts'
import { afterRevision, beforeChange, type ReadPoint, Versions } from '../tables/versions.ts'
import { CountCache, type CountInProgress, countCacheKey } from './count-cache.ts'
import { KeyCounter } from './key-counter.ts'
import { packEntries } from './pack-entries.ts'
import { RequestWindow } from './request-window.ts'
import { BYTES_PER_ROW, isExhausted, type Work } from './work.ts'
import { VersionWriter } from './writer.ts'

/** Smaller counts are cheaper to recompute than to cache. */
const MIN_CACHED_COUNT = 256

const EMPTY_STORE = revision(1)

/**
 * A count in progress that several readers share. Each reader advances it during its own slices.
 */
interface SharedCount {
  readonly counter: KeyCounter
  live: CountInProgress | null
  ended: boolean
}

/** Prevents physical compaction from advancing past a revision. */
export interface Pin {
  readonly revision: Revision
  /**
   * When the pin expires, in milliseconds. Uses the same clock as the `now` argument of
   * `compactSlice`.
   */
  expiresAt: number
}

/** The store's handle on an outgoing snapshot or a backup. */
export interface ExportHold {
  readonly expiresAt: number
  /** Called when a lease is revoked after the snapshot was taken. */
  leaseRevoked(lease: GrantedLease): void
  /** Called when the state can no longer be retained. The reader has to start over. */
  close(): void
}

/** A pass of physical compaction (compaction/compact.ts). */
export interface PurgePass {
  /** The revision up to which the pass removes versions. */
  readonly upTo: Revision
  /** Runs one slice. Returns true when the pass is complete. */
  run(rowBudget: number): boolean
}

/**
 * The in-memory state shared by all parts of the store: a few counters loaded at startup, caches,
 * and the pins and exports.
 */
export class StoreState implements ScanSource {
  readonly sql: Sql
  readonly history: HistoryEnd
  readonly versions: Versions
  readonly live: LiveKeys
  readonly writer: VersionWriter
  /** Entries that have been applied but not flushed. */
  readonly entries = new AppliedEntries()
  readonly auth: Auth
  readonly counts = new CountCache()
  /** Counts that span several slices, keyed by {@link countCacheKey}. */
  readonly #counting = new Map<string, SharedCount>()
  readonly window: RequestWindow
  readonly pins = new Set<Pin>()
  readonly exports = new Set<ExportHold>()
  readonly listeners = new Set<(batch: AppliedBatch) => void>()
  revision = EMPTY_STORE
  appliedIndex = logIndex(0)
  /** The number of keys at the current revision, or null if they have not been counted. */
  keys: number | null = 0
  /** The last entry whose effects are in the tables. Later entries must stay in the log. */
  writtenIndex = logIndex(0)
  /** Roughly how many rows the unflushed entries have visited. */
  unwrittenRows = 0
  /**
   * True if the open batch has written rows for entries that are not fully flushed. The batch must
   * then flush when it finishes.
   */
  wroteRows = false
  /** The number of versions that compaction has removed since the last restart. */
  removed = 0
  compact: CompactState
  job: JobState | null
  importing: ImportRow | null
  /** The physical compaction pass in progress. */
  purge: PurgePass | null = null
  /** How many versions the next pass removes. */
  purgeVersions = PURGE_VERSIONS_FIRST

  /** Whether another state has replaced this one. */
  #replaced = false

  constructor(sql: Sql, requestWindow: number) {
    openTables(sql)
    this.sql = sql
    this.history = new HistoryEnd(sql)
    this.live = new LiveKeys(sql)
    this.versions = new Versions(sql, this)
    this.writer = new VersionWriter(this)
    this.auth = new Auth(sql)
    this.window = new RequestWindow(sql, this.history, requestWindow)
    this.compact = readCompact(sql)
    this.job = readJob(sql)
    this.importing = readImport(sql)
    this.readPosition()
  }

  /** Loads the revision and the applied index from the newest visible `history` row. */
  readPosition(): void {
    this.#readPosition()
    this.writtenIndex = this.appliedIndex
    const end = this.job === null ? this.now() : beforeChange(this.job.revision, this.job.sub)
    this.live.reset(this.importing === null ? end : null)
  }

  #readPosition(): void {
    this.revision = EMPTY_STORE
    this.appliedIndex = logIndex(0)
    this.keys = this.importing === null ? 0 : null
    if (this.importing !== null) {
      if (this.restoring) return
      this.revision = this.importing.header.fromRevision
      this.appliedIndex = this.importing.header.fromIndex
      return
    }
    const row = newestRow(this.sql, this.job === null ? MAX_REVISION : preceding(this.job.revision))
    if (row === null) return
    this.revision = row.key.rev
    this.appliedIndex = row.idx
    const { keys, tokens } = totalsAfter(rowAt(this.sql, row.key).entries)
    this.keys = keys
    this.auth.tokenCount = tokens
  }

  /** Writes buffered changes to the tables. The changes of an unfinished entry are written last. */
  flush(): void {
    const { versions, entries, revision, appliedIndex } = this
    if (!versions.unwritten && entries.isEmpty) return
    const totals = { keys: this.keys, tokens: this.auth.tokenCount }
    versions.flushHistory(revision, appliedIndex, entries.take(totals))
    if (this.history.rows >= PACKED_FROM_ROWS) {
      // Close all exports. An export resumes after the last row that it read, and would miss
      // entries that repacking moves into earlier rows.
      for (const hold of this.exports) hold.close()
      packEntries(this.sql, this.history, this.revision, this.appliedIndex - this.window.size)
    }
    if (versions.unwritten) {
      versions.flushHistory(MAX_REVISION, following(appliedIndex), null)
      // The rest of that entry's state must be written in the same transaction.
      this.wroteRows = true
    }
    versions.flushKeys()
    this.window.save(appliedIndex)
    this.writtenIndex = appliedIndex
    this.unwrittenRows = 0
  }

  /** Ensures that the tables have all versions of a span's keys. */
  flushSpan(span: Span): void {
    const { versions, unwrittenRows } = this
    const rows = unwrittenRows + versions.unwrittenBytes / BYTES_PER_ROW
    const isSearchSlow = rows >= UNWRITTEN_ROWS_AT_SCAN || spanBytes(span) > BYTES_PER_ROW
    if (isSearchSlow || versions.hasUnwrittenIn(span)) this.flush()
  }

  /** Whether the buffered changes have reached a flush threshold. */
  get shouldFlush(): boolean {
    if (this.versions.shouldFlush || this.unwrittenRows >= UNWRITTEN_ROWS) return true
    return this.entries.count >= UNWRITTEN_ENTRIES || this.window.shouldSave
  }

  /** Reports whether the unflushed data is within all three limits. */
  isUnwrittenWithin(entries: number, bytes: number, rows: number): boolean {
    if (this.unwrittenRows > rows) return false
    return this.entries.count <= entries && this.versions.unwrittenBytes <= bytes
  }

  /**
   * True while a full snapshot is being imported into this state. There is nothing to read until
   * the import finishes.
   */
  get restoring(): boolean {
    return this.importing !== null && this.importing.header.fromRevision === 0
  }

  /** Versions superseded at or before this revision may have been purged. */
  get floor(): Revision {
    return higher(this.compact.purged, this.compact.target)
  }

  /** Throws if the data needed for a read at `revision` is unavailable. */
  checkReadable(revision: Revision): void {
    if (this.restoring || this.#replaced)
      throw new EtcdError(Code.Unavailable, 'etcdserver: the member is receiving a snapshot')
    if (revision < this.floor) throw Errors.compacted()
  }

  /**
   * Resolves the revision of a client's read. A value <= 0 means the current revision (etcd's
   * rangeKeys). Throws an EtcdError for a compacted or future revision.
   */
  readRevision(requested: number): Revision {
    this.checkReadable(MAX_REVISION)
    if (requested > this.revision) throw Errors.futureRevision()
    const read = requested <= 0 ? this.revision : revision(requested)
    if (read < this.compact.compacted) throw Errors.compacted()
    return read
  }

  /**
   * Like `checkReadable`, but for the later pages of a response. It allows a revision that has been
   * compacted since the first page, as long as it has not been purged. Throws a future revision
   * error if this member is behind the member that served the earlier pages.
   */
  checkContinued(revision: Revision): void {
    this.checkReadable(revision)
    if (revision > this.revision) throw Errors.futureRevision()
  }

  /** Adjusts the key count by `delta`. If `delta` is null, the count becomes unknown. */
  addKeys(delta: number | null): void {
    this.keys = this.keys === null || delta === null ? null : this.keys + delta
  }

  /** Counts the live keys of a span at a read point, using a cached count if possible. */
  *count(span: Span, at: ReadPoint, budget: Budget): Work<number> {
    const cached = this.cachedCount(span, at)
    if (cached !== null) return cached
    const name = isCacheable(span, at) ? countCacheKey(span, at.main) : null
    const counting: SharedCount = (name === null ? undefined : this.#counting.get(name)) ?? {
      counter: new KeyCounter(this, span, at),
      live: null,
      ended: false,
    }
    while (!counting.counter.run(budget)) {
      if (name !== null) {
        if (counting.live === null && this.#isCurrent(at)) counting.live = this.counts.begin(span)
        this.#share(name, counting)
      }
      yield
    }
    const { total } = counting.counter
    if (!counting.ended) {
      counting.ended = true
      if (name !== null) this.#counting.delete(name)
      if (counting.live !== null) {
        this.counts.end(counting.live, total)
        if (coversAllKeys(span)) this.keys = this.counts.current(span)
      }
      this.cacheCount(span, at, total)
    }
    return total
  }

  /**
   * Publishes a count in progress so that other readers can continue it instead of starting over.
   */
  #share(name: string, counting: SharedCount): void {
    this.#counting.set(name, counting)
    if (this.#counting.size <= COUNTS_SHARED) return
    for (const oldest of this.#counting.keys()) {
      this.#counting.delete(oldest)
      break
    }
  }

  cachedCount(span: Span, at: ReadPoint): number | null {
    if (span.single || at.sub !== Number.MAX_SAFE_INTEGER) return null
    if (this.keys !== null && this.#isCurrent(at) && coversAllKeys(span)) return this.keys
    return (
      (at.main === this.revision ? this.counts.current(span) : null) ??
      this.counts.at(span, at.main)
    )
  }

  /** Caches a count if it was expensive to compute. */
  cacheCount(span: Span, at: ReadPoint, count: number): void {
    if (this.#isCurrent(at) && coversAllKeys(span)) this.keys = count
    if (count < MIN_CACHED_COUNT || !isCacheable(span, at)) return
    if (this.#isCurrent(at)) this.counts.setCurrent(span, count)
    this.counts.setAt(span, at.main, count)
  }

  #isCurrent(at: ReadPoint): boolean {
    return at.main === this.revision && at.sub === Number.MAX_SAFE_INTEGER
  }

  /** Yields if the slice's budget is exhausted. */
  *pause(budget: Budget): Work<void> {
    if (isExhausted(budget)) yield
  }

  /** Reloads all in-memory state after the rows have been replaced. */
  reload(): void {
    this.counts.clear()
    this.#counting.clear()
    this.versions.reset()
    this.history.invalidate()
    this.purge = null
    this.window.invalidate()
    this.auth.reload()
    this.readPosition()
  }

  /** Marks this state as replaced. Any reads still in progress will fail. */
  end(): void {
    this.#replaced = true
    for (const hold of this.exports) hold.close()
    // The tables now belong to the new state, so discard the buffered changes.
    this.versions.reset()
    this.entries.take()
  }

  /** Takes over the listeners and pins of the state that this one replaces. */
  takeOverFrom(previous: StoreState): void {
    for (const listener of previous.listeners) this.listeners.add(listener)
    for (const pin of previous.pins) this.pins.add(pin)
    this.removed = previous.removed
  }

  now(): ReadPoint {
    return afterRevision(this.revision)
  }
}

/**
 * Reports whether a count can be cached. The read point must be at the end of a revision, and the
 * span's keys must be short.
 */
function isCacheable(span: Span, at: ReadPoint): boolean {
  if (at.sub !== Number.MAX_SAFE_INTEGER) return false
  return spanBytes(span) <= COUNTED_SPAN_BYTES
}
