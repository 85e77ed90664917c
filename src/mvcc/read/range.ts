/**
 * Range requests, with exactly etcd's semantics (etcd server/etcdserver/txn/range.go,
 * server/storage/mvcc/kvstore_txn.go).
 */

import { compareBytes, EMPTY } from '../../base/bytes.ts'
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
import type { ResponseSize, Work } from '../state/work.ts'
import { type Budget, Scan } from '../tables/scan.ts'
import type { ReadPoint } from '../tables/versions.ts'

/** The memory overhead of one key-value pair. */
const PAIR_BYTES = 200
/** The `count` in the response to a request with `noCount`. */
const NOT_COUNTED = -1

/**
 * Reports whether a range is returned in key order, in which case the scan can stop at the limit
 * (etcd's IsDefaultOrdering).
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

function matchesFilters(r: RangeRequest, kv: KeyValue): boolean {
  if (r.maxModRevision !== 0 && kv.modRevision > r.maxModRevision) return false
  if (r.minModRevision !== 0 && kv.modRevision < r.minModRevision) return false
  if (r.maxCreateRevision !== 0 && kv.createRevision > r.maxCreateRevision) return false
  if (r.minCreateRevision !== 0 && kv.createRevision < r.minCreateRevision) return false
  return true
}

/**
 * Reports whether etcd would serve the request from its index, which does not store leases. It does
 * so for keys_only requests, unless it needs the values for sorting.
 */
function fromIndex(r: RangeRequest): boolean {
  return r.keysOnly && r.sortTarget !== SortTarget.Value
}

/**
 * Returns the sort function, or null for key order. If the request has a sort target other than the
 * key but no sort order, the results are sorted in ascending order after the limit is applied.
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
 * Counts a key-value pair against the response size and the slice budget. The code that runs the
 * job enforces the overall size limit.
 */
export function chargeKeyValue(responseSize: ResponseSize, budget: Budget, kv: KeyValue): number {
  const bytes = kv.key.length + kv.value.length + PAIR_BYTES
  responseSize.bytes += bytes
  budget.bytes -= bytes
  return bytes
}

/** Executes a range without pagination. */
export function* readWholeRange(
  store: StoreState,
  r: RangeRequest,
  at: ReadPoint,
  budget: Budget,
  responseSize: ResponseSize,
): Work<RangeResponse> {
  const span = spanOf(r.key, r.rangeEnd)
  if (r.countOnly) {
    return { kind: 'range', kvs: [], more: false, count: yield* store.count(span, at, budget) }
  }
  if (inKeyOrder(r) && !hasFilters(r))
    return yield* rangeInOrder(store, r, span, at, budget, responseSize)
  return yield* rangeSelected(store, r, span, at, budget, responseSize)
}

/** Reads keys in order up to the limit. Keys beyond the limit are counted but not read. */
function* rangeInOrder(
  store: StoreState,
  r: RangeRequest,
  span: Span,
  at: ReadPoint,
  budget: Budget,
  responseSize: ResponseSize,
): Work<RangeResponse> {
  const limit = r.limit > 0 ? r.limit : Number.MAX_SAFE_INTEGER
  const sort = comparator(r)
  // etcd truncates the result to limit + 1 pairs before sorting it. The pairs returned may
  // therefore not be the smallest in the whole range.
  const maxPairs = sort === null ? limit : limit + 1
  const kvs: KeyValue[] = []
  const scan = new Scan(store, span, at, fromIndex(r) ? 'meta' : 'value')
  const rest = yield* collect(
    store,
    scan,
    maxPairs,
    Number.MAX_SAFE_INTEGER,
    budget,
    responseSize,
    kvs,
  )
  const count = yield* countRest(store, r, span, at, kvs.length, rest, budget)
  const more = count > limit
  if (sort !== null) kvs.sort(sort)
  return finish(r, kvs.slice(0, limit), more, count)
}

/**
 * Executes a sorted or filtered range, and keeps at most `limit` results. Unless they are sorted by
 * key, it visits every key in the range.
 */
function* rangeSelected(
  store: StoreState,
  r: RangeRequest,
  span: Span,
  at: ReadPoint,
  budget: Budget,
  responseSize: ResponseSize,
): Work<RangeResponse> {
  const limit = r.limit > 0 ? r.limit : Number.MAX_SAFE_INTEGER
  const backward = r.sortTarget === SortTarget.Key && r.sortOrder === SortOrder.Descend
  const sort = backward ? null : comparator(r)
  // Load values only for the pairs that are kept, unless the sort depends on the values.
  const deferValues =
    sort !== null && r.limit > 0 && r.sortTarget !== SortTarget.Value && !r.keysOnly
  const scan = new Scan(store, span, at, fromIndex(r) || deferValues ? 'meta' : 'value', {
    backward,
  })
  let kept: Candidate[] = []
  let matches = 0
  let seen = 0
  // A filtered scan may be far into the range at its limit, so it also does the counting.
  const isCounting = hasFilters(r) && !r.noCount && store.cachedCount(span, at) === null
  const needed = sort === null && !isCounting ? limit + 1 : Number.MAX_SAFE_INTEGER
  for (;;) {
    const expected = hasFilters(r) ? Number.MAX_SAFE_INTEGER : Math.max(1, limit - matches)
    const ended = scan.run(budget, expected, (version) => {
      seen++
      const kv = { ...keyValueOf(version), sub: version.sub }
      budget.bytes -= kv.value.length
      if (matchesFilters(r, kv)) {
        matches++
        if (sort !== null || kept.length < limit) {
          chargeKeyValue(responseSize, budget, kv)
          kept.push(kv)
        }
      }
      return budget.bytes > 0 && matches < needed
    })
    if (sort !== null && kept.length > 2 * limit) {
      for (const kv of kept.sort(sort).splice(limit))
        responseSize.bytes -= kv.key.length + kv.value.length + PAIR_BYTES
    }
    if (ended || matches >= needed) break
    yield* store.pause(budget)
  }
  if (matches < needed) store.cacheCount(span, at, seen)
  const count = matches < needed || r.noCount ? seen : yield* store.count(span, at, budget)
  if (sort !== null) kept = kept.sort(sort).slice(0, limit)
  const kvs: KeyValue[] = []
  for (const { sub, ...kv } of kept) {
    if (!deferValues) {
      kvs.push(kv)
      continue
    }
    const { value } = store.versions.get(kv.modRevision, sub) ?? missingVersion()
    budget.rows--
    kvs.push({ ...kv, value })
    chargeKeyValue(responseSize, budget, { ...kv, key: EMPTY, value })
    yield* store.pause(budget)
  }
  return finish(r, kvs, matches > limit, count)
}

interface Candidate extends KeyValue {
  readonly sub: number
}

/** Unreachable: the version was just read, and nothing can have removed it since. */
function missingVersion(): never {
  failInvariant('a version that was just read is missing')
}

/** Reports whether a range can be paginated, which requires an unfiltered read in key order. */
export function isPageable(r: RangeRequest): boolean {
  return !r.countOnly && !hasFilters(r) && inKeyOrder(r) && comparator(r) === null
}

/**
 * Reads one page of a range, or the whole result if the range cannot be paginated. The first page
 * ends before any value that is larger than a page, which means that it can be empty.
 */
export function* rangePage(
  store: StoreState,
  r: RangeRequest,
  at: ReadPoint,
  headerRevision: Revision,
  cursor: RangeCursor | null,
  pageBytes: number,
  budget: Budget,
  responseSize: ResponseSize,
): Work<RangePage> {
  if (!isPageable(r) || pageBytes === Number.MAX_SAFE_INTEGER) {
    return {
      ...(yield* readWholeRange(store, r, at, budget, responseSize)),
      headerRevision,
      next: null,
    }
  }
  const fullSpan = spanOf(r.key, r.rangeEnd)
  const span = cursor === null ? fullSpan : { ...fullSpan, start: cursor.from }
  const limit = (r.limit > 0 ? r.limit : Number.MAX_SAFE_INTEGER) - (cursor?.returned ?? 0)
  const kvs: KeyValue[] = []
  const largest = cursor === null ? pageBytes : Number.POSITIVE_INFINITY
  const scan = new Scan(store, span, at, fromIndex(r) ? 'meta' : 'value', { largest })
  const rest = yield* collect(store, scan, limit, pageBytes, budget, responseSize, kvs)
  const returned = (cursor?.returned ?? 0) + kvs.length
  const count = cursor?.count ?? (yield* countRest(store, r, span, at, kvs.length, rest, budget))
  const more = r.limit > 0 && count > r.limit
  const expected = r.limit > 0 ? Math.min(r.limit, count) : count
  const next =
    rest === null || returned >= expected
      ? null
      : { from: rest, revision: at.main, headerRevision, returned, count, more }
  return { ...finish(r, kvs, more, count), headerRevision, next }
}

/**
 * Collects up to `limit` pairs and about `pageBytes` bytes, in key order. Returns the key to resume
 * from, or null at the end.
 */
function* collect(
  store: StoreState,
  scan: Scan,
  limit: number,
  pageBytes: number,
  budget: Budget,
  responseSize: ResponseSize,
  kvs: KeyValue[],
): Work<Uint8Array | null> {
  let page = 0
  for (;;) {
    const ended = scan.run(budget, limit - kvs.length, (version) => {
      const kv = keyValueOf(version)
      page += chargeKeyValue(responseSize, budget, kv)
      kvs.push(kv)
      return budget.bytes > 0 && kvs.length < limit && page < pageBytes
    })
    if (ended || scan.from === null) return null
    if (kvs.length >= limit || page >= pageBytes || scan.hitLargeValue) return scan.from
    yield* store.pause(budget)
  }
}

/**
 * Returns the range's total key count by adding the keys from `rest` onward to the `collected` keys
 * already read. Caches both the total and the remaining count.
 *
 * With `noCount`, the result serves only to determine `more` and the last page. Counting stops just
 * past the limit. Without a limit, the result is an upper bound, so the last page may be empty.
 */
function* countRest(
  store: StoreState,
  r: RangeRequest,
  span: Span,
  at: ReadPoint,
  collected: number,
  rest: Uint8Array | null,
  budget: Budget,
): Work<number> {
  const cached = store.cachedCount(span, at)
  if (cached !== null && rest === null) return cached
  if (rest === null) {
    store.cacheCount(span, at, collected)
    return collected
  }
  const restSpan = { start: rest, end: span.end, single: false }
  if (r.noCount) {
    if (r.limit <= 0) return Number.MAX_SAFE_INTEGER
    const scan = new Scan(store, restSpan, at, 'meta')
    let found = collected
    while (found <= r.limit && !scan.run(budget, r.limit + 1 - found, () => ++found <= r.limit))
      yield* store.pause(budget)
    return found
  }
  const count = cached ?? collected + (yield* store.count(restSpan, at, budget))
  store.cacheCount(span, at, count)
  store.cacheCount(restSpan, at, count - collected)
  return count
}

function finish(r: RangeRequest, found: KeyValue[], more: boolean, count: number): RangeResponse {
  const kvs = r.keysOnly
    ? found.map((kv) => ({ ...kv, value: EMPTY, lease: fromIndex(r) ? NO_LEASE : kv.lease }))
    : found
  return { kind: 'range', kvs, more, count: r.noCount ? NOT_COUNTED : count }
}
