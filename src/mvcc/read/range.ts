/**
 * Range requests, with exactly etcd's semantics (etcd server/etcdserver/txn/range.go,
 * server/storage/mvcc/kvstore_txn.go).
 */

import { compareBytes } from '../../base/bytes.ts'
import { failInvariant } from '../../base/invariant.ts'
import { NO_LEASE, type Revision } from '../../types.ts'
import { type Span, spanOf } from '../model/keys.ts'
import type {
  KeyValue,
  RangeCursor,
  RangePage,
  RangeRequest,
  RangeResponse,
} from '../model/types.ts'
import { SortOrder, SortTarget } from '../model/types.ts'
import { keyValueOf } from '../model/version.ts'
import type { StoreState } from '../state/store-state.ts'
import type { Gathered, Work } from '../state/work.ts'
import { type Budget, Scan } from '../tables/scan.ts'
import type { At } from '../tables/versions.ts'

const NOTHING = new Uint8Array(0)
/** The memory overhead of one key-value pair. */
const PAIR_BYTES = 200

/**
 * Reports whether a range is in key order, so the scan can stop at the limit (etcd's
 * IsDefaultOrdering).
 */
function inKeyOrder(r: RangeRequest): boolean {
  return (
    r.sortOrder === SortOrder.None ||
    (r.sortTarget === SortTarget.Key && r.sortOrder === SortOrder.Ascend)
  )
}

function hasFilters(r: RangeRequest): boolean {
  return (
    r.minModRevision !== 0 ||
    r.maxModRevision !== 0 ||
    r.minCreateRevision !== 0 ||
    r.maxCreateRevision !== 0
  )
}

function passes(r: RangeRequest, kv: KeyValue): boolean {
  if (r.maxModRevision !== 0 && kv.modRevision > r.maxModRevision) return false
  if (r.minModRevision !== 0 && kv.modRevision < r.minModRevision) return false
  if (r.maxCreateRevision !== 0 && kv.createRevision > r.maxCreateRevision) return false
  if (r.minCreateRevision !== 0 && kv.createRevision < r.minCreateRevision) return false
  return true
}

/**
 * etcd serves keys_only from its index, which has no leases, unless it needs the values for
 * sorting.
 */
function fromIndex(r: RangeRequest): boolean {
  return r.keysOnly && r.sortTarget !== SortTarget.Value
}

/**
 * Returns the sort function, or null for key order. Without a sort order, any target other than the
 * key sorts ascending, after the limit is applied.
 */
function comparator(r: RangeRequest): ((a: KeyValue, b: KeyValue) => number) | null {
  const order =
    r.sortOrder === SortOrder.None && r.sortTarget !== SortTarget.Key
      ? SortOrder.Ascend
      : r.sortOrder
  if (order === SortOrder.None || (r.sortTarget === SortTarget.Key && order === SortOrder.Ascend))
    return null
  const ascending = compareBy(r.sortTarget)
  return order === SortOrder.Ascend ? ascending : (a, b) => ascending(b, a)
}

function compareBy(target: SortTarget): (a: KeyValue, b: KeyValue) => number {
  switch (target) {
    case SortTarget.Version:
      return (a, b) => a.version - b.version
    case SortTarget.Create:
      return (a, b) => a.createRevision - b.createRevision
    case SortTarget.Mod:
      return (a, b) => a.modRevision - b.modRevision
    case SortTarget.Value:
      return (a, b) => compareBytes(a.value, b.value)
    // Also covers targets added by a newer version. The edge has already rejected invalid ones.
    default:
      return (a, b) => compareBytes(a.key, b.key)
  }
}

/**
 * Charges a pair to the response size and the budget. The job's runner enforces the total limit.
 */
export function gather(gathered: Gathered, budget: Budget, kv: KeyValue): number {
  const bytes = kv.key.length + kv.value.length + PAIR_BYTES
  gathered.bytes += bytes
  budget.bytes -= bytes
  return bytes
}

/** Executes a range without pagination. */
export function* rangeWhole(
  store: StoreState,
  r: RangeRequest,
  at: At,
  budget: Budget,
  gathered: Gathered,
): Work<RangeResponse> {
  const span = spanOf(r.key, r.rangeEnd)
  if (r.countOnly) {
    return { kind: 'range', kvs: [], more: false, count: yield* store.count(span, at, budget) }
  }
  if (inKeyOrder(r) && !hasFilters(r))
    return yield* rangeInOrder(store, r, span, at, budget, gathered)
  const fromTheEnd =
    r.sortTarget === SortTarget.Key &&
    r.sortOrder === SortOrder.Descend &&
    r.limit > 0 &&
    !hasFilters(r)
  if (fromTheEnd) return yield* rangeFromTheEnd(store, r, span, at, budget, gathered)
  return yield* rangeOfAll(store, r, span, at, budget, gathered)
}

/** Reads in key order up to the limit, and only counts the remaining keys. */
function* rangeInOrder(
  store: StoreState,
  r: RangeRequest,
  span: Span,
  at: At,
  budget: Budget,
  gathered: Gathered,
): Work<RangeResponse> {
  const limit = r.limit > 0 ? r.limit : Number.MAX_SAFE_INTEGER
  const sort = comparator(r)
  // etcd truncates to limit + 1 before sorting, so these may not be the smallest overall.
  const wanted = sort === null ? limit : limit + 1
  const kvs: KeyValue[] = []
  const scan = new Scan(store, span, at, fromIndex(r) ? 'meta' : 'value')
  const rest = yield* collect(store, scan, wanted, Number.MAX_SAFE_INTEGER, budget, gathered, kvs)
  const count = yield* countRest(store, span, at, kvs.length, rest, budget)
  const more = count > limit
  if (sort !== null) kvs.sort(sort)
  return { kind: 'range', kvs: finish(r, kvs.slice(0, limit)), more, count }
}

/** Reads in descending key order, up to the limit. */
function* rangeFromTheEnd(
  store: StoreState,
  r: RangeRequest,
  span: Span,
  at: At,
  budget: Budget,
  gathered: Gathered,
): Work<RangeResponse> {
  const scan = new Scan(store, span, at, fromIndex(r) ? 'meta' : 'value', {
    backward: true,
  })
  const kvs: KeyValue[] = []
  for (;;) {
    const ended = scan.run(budget, r.limit - kvs.length, (version) => {
      const kv = keyValueOf(version)
      gather(gathered, budget, kv)
      kvs.push(kv)
      return budget.bytes > 0 && kvs.length < r.limit
    })
    if (ended || kvs.length >= r.limit) break
    yield* store.pause(budget)
  }
  const count = yield* store.count(span, at, budget)
  return { kind: 'range', kvs: finish(r, kvs), more: count > r.limit, count }
}

/** Executes a sorted or filtered range. It visits every key, but keeps only up to the limit. */
function* rangeOfAll(
  store: StoreState,
  r: RangeRequest,
  span: Span,
  at: At,
  budget: Budget,
  gathered: Gathered,
): Work<RangeResponse> {
  const limit = r.limit > 0 ? r.limit : Number.MAX_SAFE_INTEGER
  const sort = comparator(r)
  // Load values only for the pairs that are kept, unless the sort depends on the values.
  const late = sort !== null && r.limit > 0 && r.sortTarget !== SortTarget.Value && !r.keysOnly
  const scan = new Scan(store, span, at, fromIndex(r) || late ? 'meta' : 'value')
  let kept: Kept[] = []
  let matches = 0
  let seen = 0
  // In key order, a cached count lets the scan stop at the limit.
  const known = sort === null ? store.knownCount(span, at) : null
  for (;;) {
    const ended = scan.run(budget, Number.MAX_SAFE_INTEGER, (version) => {
      seen++
      const kv = { ...keyValueOf(version), sub: version.sub }
      budget.bytes -= kv.value.length
      if (passes(r, kv)) {
        matches++
        if (sort !== null || kept.length < limit) {
          gather(gathered, budget, kv)
          kept.push(kv)
        }
      }
      return budget.bytes > 0 && !(known !== null && matches > limit)
    })
    if (sort !== null && kept.length > 2 * limit) {
      for (const kv of kept.sort(sort).splice(limit))
        gathered.bytes -= kv.key.length + kv.value.length + PAIR_BYTES
    }
    if (ended || (known !== null && matches > limit)) break
    yield* store.pause(budget)
  }
  if (known === null) store.keepCount(span, at, seen)
  if (sort !== null) kept = kept.sort(sort).slice(0, limit)
  const kvs: KeyValue[] = []
  for (const { sub, ...kv } of kept) {
    if (!late) {
      kvs.push(kv)
      continue
    }
    const { value } = store.versions.of(kv.modRevision, sub) ?? lost()
    budget.rows--
    kvs.push({ ...kv, value })
    gather(gathered, budget, { ...kv, key: NOTHING, value })
    yield* store.pause(budget)
  }
  return { kind: 'range', kvs: finish(r, kvs), more: matches > limit, count: known ?? seen }
}

interface Kept extends KeyValue {
  readonly sub: number
}

/** Unreachable: the version was just read, and nothing can have removed it since. */
function lost(): never {
  failInvariant('a version that was just read is missing')
}

/** Reports whether a range can be paginated, which requires an unfiltered read in key order. */
export function hasPages(r: RangeRequest): boolean {
  return !r.countOnly && !hasFilters(r) && inKeyOrder(r) && comparator(r) === null
}

/**
 * Reads one page of a range, or the whole result if it cannot be paginated. The first page stops
 * before any value larger than a page, so it may be empty.
 */
export function* rangePage(
  store: StoreState,
  r: RangeRequest,
  at: At,
  headerRevision: Revision,
  cursor: RangeCursor | null,
  pageBytes: number,
  budget: Budget,
  gathered: Gathered,
): Work<RangePage> {
  if (!hasPages(r) || pageBytes === Number.MAX_SAFE_INTEGER) {
    return { ...(yield* rangeWhole(store, r, at, budget, gathered)), headerRevision, next: null }
  }
  const whole = spanOf(r.key, r.rangeEnd)
  const span = cursor === null ? whole : { ...whole, start: cursor.from }
  const limit = (r.limit > 0 ? r.limit : Number.MAX_SAFE_INTEGER) - (cursor?.returned ?? 0)
  const kvs: KeyValue[] = []
  const largest = cursor === null ? pageBytes : Number.POSITIVE_INFINITY
  const scan = new Scan(store, span, at, fromIndex(r) ? 'meta' : 'value', { largest })
  const rest = yield* collect(store, scan, limit, pageBytes, budget, gathered, kvs)
  const taken = (cursor?.returned ?? 0) + kvs.length
  const count = cursor?.count ?? (yield* countRest(store, span, at, kvs.length, rest, budget))
  const more = r.limit > 0 && count > r.limit
  const wanted = r.limit > 0 ? Math.min(r.limit, count) : count
  const next =
    rest === null || taken >= wanted
      ? null
      : { from: rest, revision: at.main, headerRevision, returned: taken, count, more }
  return { kind: 'range', kvs: finish(r, kvs), more, count, headerRevision, next }
}

/**
 * Collects up to `limit` pairs and about `pageBytes` bytes, in key order. Returns the key to resume
 * from, or null at the end.
 */
function* collect(
  store: StoreState,
  scan: Scan,
  wanted: number,
  pageBytes: number,
  budget: Budget,
  gathered: Gathered,
  kvs: KeyValue[],
): Work<Uint8Array | null> {
  let page = 0
  for (;;) {
    const ended = scan.run(budget, wanted - kvs.length, (version) => {
      const kv = keyValueOf(version)
      page += gather(gathered, budget, kv)
      kvs.push(kv)
      return budget.bytes > 0 && kvs.length < wanted && page < pageBytes
    })
    if (ended || scan.from === null) return null
    if (kvs.length >= wanted || page >= pageBytes || scan.metLarge) return scan.from
    yield* store.pause(budget)
  }
}

/**
 * Returns the total count, given that `collected` keys precede `rest`. Caches both the total and
 * the count of the remainder.
 */
function* countRest(
  store: StoreState,
  span: Span,
  at: At,
  taken: number,
  rest: Uint8Array | null,
  budget: Budget,
): Work<number> {
  const known = store.knownCount(span, at)
  if (known !== null && rest === null) return known
  if (rest === null) {
    store.keepCount(span, at, taken)
    return taken
  }
  const restSpan = { start: rest, end: span.end, single: false }
  const count = known ?? taken + (yield* store.count(restSpan, at, budget))
  store.keepCount(span, at, count)
  store.keepCount(restSpan, at, count - taken)
  return count
}

function finish(r: RangeRequest, kvs: KeyValue[]): KeyValue[] {
  if (!r.keysOnly) return kvs
  return kvs.map((kv) => ({ ...kv, value: NOTHING, lease: fromIndex(r) ? NO_LEASE : kv.lease }))
}
