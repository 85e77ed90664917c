import { Auth } from '../../auth/index.ts'
import { Code, Errors, EtcdError } from '../../errors.ts'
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
import type { Span } from '../model/keys.ts'
import {
  COUNTED_SPAN_BYTES,
  COUNTS_SHARED,
  PACKED_FROM_ROWS,
  PURGE_VERSIONS_FIRST,
  UNWRITTEN_ENTRIES,
  UNWRITTEN_ROWS,
} from '../model/limits.ts'
import type { AppliedBatch } from '../model/types.ts'
import { AppliedEntries, keysAfter } from '../tables/entries.ts'
import { HistoryEnd } from '../tables/history-end.ts'
import { newestRow, rowAt } from '../tables/history-table.ts'
import {
  type CompactState,
  type ImportRow,
  type JobState,
  readCompact,
  readImport,
  readJob,
} from '../tables/meta.ts'
import type { Budget, Scanned } from '../tables/scan.ts'
import { openTables } from '../tables/schema.ts'
import { type At, after, Versions } from '../tables/versions.ts'
import { CountCache, type CountInProgress, countCacheKey } from './count-cache.ts'
import { KeyCounter } from './key-counter.ts'
import { packEntries } from './pack-entries.ts'
import { RequestWindow } from './request-window.ts'
import { used, type Work } from './work.ts'
import { Writer } from './writer.ts'

/** A count below this is cheaper to make again than to remember. */
const COUNT_WORTH_KEEPING = 256

const EMPTY_STORE = revision(1)

/** Whether a span has every key there may be: none is empty. */
function isAll({ start, end }: Span): boolean {
  return end === null && (start.length === 0 || (start.length === 1 && start[0] === 0))
}

/** A count under way. All who want it go on with it, each in its own slices. */
interface Counting {
  readonly counter: KeyCounter
  live: CountInProgress | null
  ended: boolean
}

/** Holds physical compaction at a revision. */
export interface Pin {
  readonly revision: Revision
  /**
   * Milliseconds, on the clock whose now() is given to compactSlice; after that the pin holds
   * nothing.
   */
  expiresAt: number
}

/** What the store must know of a snapshot that is being sent. */
export interface ExportHold {
  readonly expiresAt: number
  /** An entry after the snapshot revokes the lease. */
  leaseRevoked(lease: GrantedLease): void
  /** The state can't be kept any longer: its reader begins again. */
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
 * Guards what the store keeps in memory: a few numbers that are read from their rows at the start,
 * caches that may be lost, and the holds. The parts of the store share it.
 */
export class StoreState implements Scanned {
  readonly sql: Sql
  readonly history: HistoryEnd
  readonly versions: Versions
  readonly writer: Writer
  /** Entries that are applied and not in the tables yet. */
  readonly entries = new AppliedEntries()
  readonly auth: Auth
  readonly counts = new CountCache()
  /** Counts that take several slices, by {@link countName}. */
  readonly #counting = new Map<string, Counting>()
  readonly window: RequestWindow
  readonly pins = new Set<Pin>()
  readonly exports = new Set<ExportHold>()
  readonly listeners = new Set<(batch: AppliedBatch) => void>()
  revision = EMPTY_STORE
  appliedIndex = logIndex(0)
  /** How many keys there are at the current revision; null: nobody has counted them yet. */
  keys: number | null = 0
  /** The tables hold what entries up to this one did; later ones must stay in the log. */
  writtenIndex = logIndex(0)
  /** About how many rows the entries have visited that are not in the tables yet. */
  unwrittenRows = 0
  /**
   * The open batch has written rows that belong to entries which are not in the tables as a whole:
   * its end must write these, too.
   */
  wroteRows = false
  /** Versions that compaction has removed in this life. */
  removed = 0
  compact: CompactState
  job: JobState | null
  importing: ImportRow | null
  /** The pass of physical compaction that is under way. */
  purge: PurgePass | null = null
  /** How many versions the next pass removes. */
  purgeVersions = PURGE_VERSIONS_FIRST

  /** Another state has taken this one's place. */
  #ended = false

  constructor(sql: Sql, requestWindow: number) {
    openTables(sql)
    this.sql = sql
    this.history = new HistoryEnd(sql)
    this.versions = new Versions(sql, this)
    this.writer = new Writer(this)
    this.auth = new Auth(sql)
    this.window = new RequestWindow(sql, requestWindow)
    this.compact = readCompact(sql)
    this.job = readJob(sql)
    this.importing = readImport(sql)
    this.readPosition()
  }

  /** Reads revision and applied index from the newest row of `batch` that counts. */
  readPosition(): void {
    this.#readPosition()
    this.writtenIndex = this.appliedIndex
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
    this.keys = keysAfter(rowAt(this.sql, row.key).entries)
  }

  /**
   * Writes what only memory has into the tables. What belongs to an unfinished entry comes last.
   */
  flush(): void {
    const { versions, entries, revision, appliedIndex } = this
    if (!versions.unwritten && entries.none) return
    versions.flushHistory(revision, appliedIndex, entries.take(this.keys))
    if (this.history.rows >= PACKED_FROM_ROWS) {
      // An export continues after the last row it has read, so it would miss the repacked entries.
      for (const hold of this.exports) hold.close()
      packEntries(this.sql, this.history, this.revision, this.appliedIndex - this.window.size)
    }
    if (versions.unwritten) {
      versions.flushHistory(MAX_REVISION, following(appliedIndex), null)
      // The rest of that entry belongs to the same transaction.
      this.wroteRows = true
    }
    versions.flushKeys()
    this.window.markFlushed()
    this.writtenIndex = appliedIndex
    this.unwrittenRows = 0
  }

  /** So much is in memory alone that it is time to write it. */
  get unwrittenMuch(): boolean {
    if (this.versions.unwrittenMuch || this.unwrittenRows >= UNWRITTEN_ROWS) return true
    return this.entries.count >= UNWRITTEN_ENTRIES
  }

  /** Whether no more than so many entries and bytes are in memory alone. */
  isUnwrittenWithin(entries: number, bytes: number): boolean {
    return this.entries.count <= entries && this.versions.unwrittenBytes <= bytes
  }

  /** A full import is under way: there is nothing to read. */
  get restoring(): boolean {
    return this.importing !== null && this.importing.header.fromRevision === 0
  }

  /** Versions that revisions up to here superseded may be gone. */
  get floor(): Revision {
    return higher(this.compact.purged, this.compact.target)
  }

  /** Throws where the data that a read at `revision` needs is gone, or never was there. */
  checkReadable(revision: Revision): void {
    if (this.restoring || this.#ended)
      throw new EtcdError(Code.Unavailable, 'etcdserver: the member is receiving a snapshot')
    if (revision < this.floor) throw Errors.compacted()
  }

  /**
   * The revision at which a client's read is made: `asked` ≤ 0 is the current one (etcd's
   * rangeKeys). Throws EtcdError compacted or future.
   */
  readRevision(asked: number): Revision {
    this.checkReadable(MAX_REVISION)
    if (asked > this.revision) throw Errors.futureRevision()
    const read = asked <= 0 ? this.revision : revision(asked)
    if (read < this.compact.compacted) throw Errors.compacted()
    return read
  }

  /**
   * Like checkReadable, for an answer that has begun: an entry may have compacted its revision
   * since, as long as the history is there. Throws EtcdError future where another member began the
   * answer and this one has not come as far.
   */
  checkContinued(revision: Revision): void {
    this.checkReadable(revision)
    if (revision > this.revision) throw Errors.futureRevision()
  }

  /** There are so many keys more; null: nobody knows by how many. */
  addKeys(more: number | null): void {
    this.keys = this.keys === null || more === null ? null : this.keys + more
  }

  /** Counts the live keys of a span in a state; uses a remembered count if there is one. */
  *count(span: Span, at: At, budget: Budget): Work<number> {
    const known = this.knownCount(span, at)
    if (known !== null) return known
    const name = mayRemember(span, at) ? countCacheKey(span, at.main) : null
    const counting: Counting = (name === null ? undefined : this.#counting.get(name)) ?? {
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
        if (isAll(span)) this.keys = this.counts.current(span)
      }
      this.keepCount(span, at, total)
    }
    return total
  }

  /** Lets other readers that want the same count go on with it. */
  #share(name: string, counting: Counting): void {
    this.#counting.set(name, counting)
    if (this.#counting.size <= COUNTS_SHARED) return
    for (const oldest of this.#counting.keys()) {
      this.#counting.delete(oldest)
      break
    }
  }

  knownCount(span: Span, at: At): number | null {
    if (at.sub !== Number.MAX_SAFE_INTEGER) return null
    if (this.keys !== null && this.#isCurrent(at) && isAll(span)) return this.keys
    return (
      (at.main === this.revision ? this.counts.current(span) : null) ??
      this.counts.at(span, at.main)
    )
  }

  /** Remembers a count of a state, if the count was much work. */
  keepCount(span: Span, at: At, count: number): void {
    if (this.#isCurrent(at) && isAll(span)) this.keys = count
    if (count < COUNT_WORTH_KEEPING || !mayRemember(span, at)) return
    if (this.#isCurrent(at)) this.counts.setCurrent(span, count)
    this.counts.setAt(span, at.main, count)
  }

  #isCurrent(at: At): boolean {
    return at.main === this.revision && at.sub === Number.MAX_SAFE_INTEGER
  }

  /** Lets other work in when a slice is used up. */
  *pause(budget: Budget): Work<void> {
    if (used(budget)) yield
  }

  /** The rows were replaced, so everything in memory is read anew. */
  reload(): void {
    this.counts.clear()
    this.#counting.clear()
    this.versions.forget()
    this.history.forget()
    this.purge = null
    this.window.invalidate()
    this.auth.reload()
    this.readPosition()
  }

  /** Another state takes this one's place. Who still reads this one hears of it. */
  end(): void {
    this.#ended = true
    for (const hold of this.exports) hold.close()
    // The tables are the other's now: nothing of this must come into them.
    this.versions.forget()
    this.entries.take(null)
  }

  /** Takes the place of another state: who listens to that one, or reads at a revision, stays. */
  follow(before: StoreState): void {
    for (const listener of before.listeners) this.listeners.add(listener)
    for (const pin of before.pins) this.pins.add(pin)
    this.removed = before.removed
  }

  now(): At {
    return after(this.revision)
  }
}

/** Whether a count may be remembered: of a whole revision, and by a name that is not large. */
function mayRemember({ start, end }: Span, at: At): boolean {
  if (at.sub !== Number.MAX_SAFE_INTEGER) return false
  return start.length + (end?.length ?? 0) <= COUNTED_SPAN_BYTES
}
