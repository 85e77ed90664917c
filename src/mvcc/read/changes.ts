/**
 * Lists the changes to a range, newest first and grouped by revision.
 *
 * All changes after the compaction revision are listed. Up to that revision, only the puts that
 * were still current at it are. No member can have purged those, so all members return the same.
 */
import { EMPTY } from '../../base/bytes.ts'
import { blob, rowCost } from '../../base/sql.ts'
import { HISTORY_PAGE_EVENTS, HISTORY_PAGE_REVISIONS, PAGE_BYTES } from '../../limits.ts'
import { following, higher, lower, type Revision, revision } from '../../types.ts'
import { coversAllKeys, inSpan, type Span, spanOf } from '../model/keys.ts'
import {
  CHANGES_LINKED_KEYS,
  CHANGES_SCANNED_ROWS,
  HISTORY_ROW_BYTES,
  VERSIONS_PER_ROW,
} from '../model/limits.ts'
import type { VersionRef } from '../model/older-versions.ts'
import type {
  HistoryPage,
  HistoryRequest,
  Job,
  KeyChange,
  RevisionChanges,
} from '../model/types.ts'
import { copyOf, keyValueOf, type Version } from '../model/version.ts'
import type { StoreState } from '../state/store-state.ts'
import { type ResponseSize, type Work, WorkJob } from '../state/work.ts'
import { type HistoryRow, rowBefore, rowFrom } from '../tables/history-table.ts'
import { decodeOrigin, originAt } from '../tables/origin.ts'
import { decodeRecords, recordToVersion, type StoredVersion } from '../tables/record.ts'
import { type Budget, NewestScan } from '../tables/scan.ts'
import { afterRevision, compareRefs, missingVersion } from '../tables/versions.ts'
import { valueBefore } from './past-events.ts'
import { chargeKeyValue } from './range.ts'

/** How many keys to resolve at once. For an old revision, each takes several history reads. */
const KEYS_PER_STEP = 256

/** One request in progress. */
interface Query {
  readonly store: StoreState
  readonly request: HistoryRequest
  readonly span: Span
  /** The newest revision to list. */
  readonly newest: Revision
  /** The compaction revision when the request started, or 0. */
  readonly compacted: Revision
  readonly budget: Budget
  readonly responseSize: ResponseSize
}

/** Yields candidate versions, newest first. */
interface VersionSource {
  /** Moves to the next version, and returns its row and its position in the row. */
  next(): readonly [records: readonly StoredVersion[], at: number] | null
  /** Whether the source has done as much work as one request may. */
  readonly isSpent: boolean
}

export function changesJob(store: StoreState, request: HistoryRequest): Job<HistoryPage> {
  const span = spanOf(request.key, request.rangeEnd)
  const current = store.readRevision(0)
  const compacted = higher(revision(0), store.compact.compacted)
  const newest = request.maxRevision > 0 ? lower(revision(request.maxRevision), current) : current
  return new WorkJob(
    compacted,
    () => store.checkReadable(compacted),
    function* (budget, responseSize): Work<HistoryPage> {
      const query = { store, request, span, newest, compacted, budget, responseSize }
      const heads = coversAllKeys(span) ? null : yield* findNewestVersions(query)
      if (heads === null) store.flush()
      const source = heads === null ? new HistoryScan(query) : new LinkedVersions(query, heads)
      const page = yield* readPage(query, source)
      return { ...page, headerRevision: current, compactRevision: compacted }
    },
  )
}

function* readPage(q: Query, source: VersionSource): Work<Pick<HistoryPage, 'revisions' | 'next'>> {
  const limit = q.request.limit > 0 ? q.request.limit : HISTORY_PAGE_REVISIONS
  const revisions: (RevisionChanges & { readonly events: KeyChange[] })[] = []
  const end = (next: number) => {
    for (const { events } of revisions) events.reverse()
    return { revisions, next }
  }
  let count = 0
  let previous: Revision | null = null
  for (let found = source.next(); found !== null; found = source.next()) {
    const [records, at] = found
    const record = records[at] as StoredVersion
    const { rev } = record
    const isFull = count >= HISTORY_PAGE_EVENTS || q.responseSize.bytes >= PAGE_BYTES
    const isBoundary = previous !== null && rev !== previous
    if (isBoundary && (isFull || source.isSpent || revisions.length >= limit)) return end(rev)
    previous = rev
    const version = recordToVersion(record)
    if (isListed(q, version)) {
      let group = revisions.at(-1)
      if (group?.revision !== rev) {
        const origin = originAt(records, at)
        q.responseSize.bytes += origin.length
        group = { revision: rev, ...decodeOrigin(origin), events: [], truncated: false }
        revisions.push(group)
      } else if (isFull) {
        // Leave the revision for the next page, unless it has had a whole page already.
        revisions.pop()
        if (revisions.length > 0) return end(rev)
        revisions.push({ ...group, truncated: true })
        return end(rev - 1)
      }
      group.events.push(readChange(q, version, record.prev))
      count++
    }
    yield* q.store.pause(q.budget)
  }
  return end(0)
}

function isListed({ store, span, compacted, budget }: Query, version: Version): boolean {
  if (!inSpan(version.key, span)) return false
  if (version.rev > compacted) return true
  if (version.version === 0) return false
  budget.rows--
  const current = store.versions.at(version.key, afterRevision(compacted), false)
  return current?.rev === version.rev && current.sub === version.sub
}

function readChange(q: Query, version: Version, prev: VersionRef | null): KeyChange {
  const { keysOnly } = q.request
  const kv = copyOf(keyValueOf(keysOnly ? { ...version, value: EMPTY } : version))
  const hasPrevious = !keysOnly && version.rev > q.compacted
  const before = hasPrevious ? valueBefore(q.store, version.key, version.rev, prev) : null
  chargeKeyValue(q.responseSize, q.budget, kv)
  if (before !== null) chargeKeyValue(q.responseSize, q.budget, before)
  q.budget.rows -= before === null ? 1 : 2
  return { kv, deleted: version.version === 0, prevKv: before && copyOf(before) }
}

/**
 * Returns the newest listed version of each key in the range, oldest first, or null if the range
 * has too many keys. It omits versions that are too old to be reached in one page.
 */
function* findNewestVersions(q: Query): Work<VersionRef[] | null> {
  const { store, newest, compacted, budget } = q
  const at = afterRevision(higher(newest, compacted))
  let heads: VersionRef[] = []
  let cost = 0
  const scan = new NewestScan(store, q.span)
  while (!scan.ended) {
    yield* store.pause(budget)
    const keys = scan.next(KEYS_PER_STEP, budget)
    for (const { key, rev } of keys) {
      cost += rowCost(key)
      budget.rows -= rev > at.main ? rowCost(key) : rowCost(key) / VERSIONS_PER_ROW
    }
    if (cost > CHANGES_LINKED_KEYS) return null
    for (const ref of store.versions.refsAt(keys, at, budget))
      if (ref !== null && ref.rev <= newest && isRetained(q, ref)) heads.push(ref)
    heads = heads.sort(compareRefs).slice(-HISTORY_PAGE_EVENTS - 1)
  }
  return heads
}

/** Reports whether a version that was current at or after the compaction revision is listed. */
function isRetained({ compacted }: Query, ref: VersionRef): boolean {
  return ref.rev > compacted || !ref.deleted
}

function decodeRow({ budget }: Query, row: HistoryRow | null): StoredVersion[] {
  const versions = row === null ? EMPTY : blob(row.versions)
  const records = decodeRecords(versions)
  budget.rows -= 1 + records.length / VERSIONS_PER_ROW
  budget.bytes -= versions.length
  return records
}

/**
 * Follows each key's links to its previous versions. The cost does not depend on how many writes
 * other keys have received.
 */
class LinkedVersions implements VersionSource {
  readonly isSpent = false
  readonly #query: Query
  /** The next version of each key, oldest first. */
  readonly #heads: VersionRef[]
  #records: readonly StoredVersion[] = []

  constructor(query: Query, heads: VersionRef[]) {
    this.#query = query
    this.#heads = heads
  }

  next(): ReturnType<VersionSource['next']> {
    const q = this.#query
    const ref = this.#heads.pop()
    if (ref === undefined) return null
    const find = () => this.#records.findIndex((record) => compareRefs(record, ref) === 0)
    if (find() < 0) this.#records = decodeRow(q, rowFrom(q.store.sql, ref.rev, ref.sub))
    const at = find()
    const { prev } = this.#records[at] ?? missingVersion()
    if (prev !== null && ref.rev > q.compacted && isRetained(q, prev)) {
      const before = this.#heads.findLastIndex((head) => compareRefs(head, prev) < 0)
      this.#heads.splice(before + 1, 0, prev)
    }
    return [this.#records, at]
  }
}

/** Reads the versions of all keys backward. The cost does not depend on the size of the range. */
class HistoryScan implements VersionSource {
  readonly #query: Query
  #records: readonly StoredVersion[] = []
  /** The position of the last version returned. */
  #at = 0
  #rows = 0

  constructor(query: Query) {
    this.#query = query
  }

  get isSpent(): boolean {
    return this.#rows >= CHANGES_SCANNED_ROWS
  }

  next(): ReturnType<VersionSource['next']> {
    if (this.#at === 0) this.#readEarlierRow()
    return this.#at === 0 ? null : [this.#records, --this.#at]
  }

  /** Seeks by version rather than by row, because compaction may have merged rows meanwhile. */
  #readEarlierRow(): void {
    const { store, newest } = this.#query
    const last = this.#records[0] ?? { rev: following(newest), sub: 0, deleted: false }
    const read = (row: HistoryRow | null): void => {
      this.#records = decodeRow(this.#query, row)
      this.#at = this.#records.findLastIndex((record) => compareRefs(record, last) < 0) + 1
    }
    let row = rowFrom(store.sql, last.rev, last.sub)
    read(row)
    if (this.#at === 0) {
      row = rowBefore(store.sql, row?.key ?? null)
      read(row)
    }
    this.#rows += row === null ? 0 : Math.max(1, blob(row.versions).length / HISTORY_ROW_BYTES)
  }
}
