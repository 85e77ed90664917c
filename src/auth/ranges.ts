/**
 * Merges the permissions of all of a user's roles into the key intervals that the user may read and
 * write.
 */

import { compareBytes, equalBytes, successor } from '../base/bytes.ts'
import { type Interval, IntervalTree } from './tree.ts'
import { type Permission, PermissionType } from './types.ts'

type KeyRange = Pick<Permission, 'key' | 'rangeEnd'>

/** The key intervals for one permission type (read or write). */
export interface Intervals {
  /** Sorted intervals that neither overlap nor touch. */
  readonly merged: readonly Interval[]
  /** The original intervals, before merging. */
  readonly granted: readonly Interval[]
  /** This many bytes of a key decide which interval contains it: one more than any bound has. */
  readonly decisiveBytes: number
  tree: IntervalTree | null
}

export interface MergedPermissions {
  readonly read: Intervals
  readonly write: Intervals
}

/** Returns the exclusive end of the range that starts at `key`, or null if it is unbounded. */
function intervalEnd(key: Uint8Array, rangeEnd: Uint8Array): Uint8Array | null {
  if (rangeEnd.length === 1 && rangeEnd[0] === 0) return null
  return rangeEnd.length > 0 ? rangeEnd : successor(key)
}

/** Reports whether a permission starts at a valid key and covers at least that key. */
export function isGrantable({ key, rangeEnd }: KeyRange): boolean {
  const end = intervalEnd(key, rangeEnd)
  return key.length > 0 && (end === null || compareBytes(key, end) < 0)
}

export function isSameRange(a: KeyRange, b: KeyRange): boolean {
  return equalBytes(a.key, b.key) && equalBytes(a.rangeEnd, b.rangeEnd)
}

/**
 * Returns a role's permissions after a grant, in the order that etcd lists them: by key, and then
 * by age. Of those that start at the same key, a grant can replace only the oldest.
 */
export function withPermission(all: readonly Permission[], granted: Permission): Permission[] {
  const byKey = (a: Permission, b: Permission): number => compareBytes(a.key, b.key)
  const oldest = all.find((each) => byKey(each, granted) >= 0)
  if (!oldest || !isSameRange(oldest, granted)) return [...all, granted].sort(byKey)
  return all.map((each) => (each === oldest ? granted : each))
}

function merge(permissions: readonly Permission[]): Intervals {
  const granted = permissions.map(
    (p): Interval => ({ begin: p.key, end: intervalEnd(p.key, p.rangeEnd) }),
  )
  const sorted = granted.toSorted((a, b) => compareBytes(a.begin, b.begin))
  const merged: { begin: Uint8Array; end: Uint8Array | null }[] = []
  for (const { begin, end } of sorted) {
    const last = merged.at(-1)
    if (last !== undefined && (last.end === null || compareBytes(begin, last.end) <= 0)) {
      if (last.end !== null && (end === null || compareBytes(end, last.end) > 0)) last.end = end
    } else merged.push({ begin, end })
  }
  const longest = merged.reduce(
    (n, { begin, end }) => Math.max(n, begin.length, end?.length ?? 0),
    0,
  )
  return { merged, granted, decisiveBytes: longest + 1, tree: null }
}

export function mergePermissions(permissions: readonly Permission[]): MergedPermissions {
  const mergeType = (type: number): Intervals =>
    merge(permissions.filter((p) => p.type === type || p.type === PermissionType.ReadWrite))
  return { read: mergeType(PermissionType.Read), write: mergeType(PermissionType.Write) }
}

/** Reports whether a single interval contains the whole range. */
export function contains(intervals: Intervals, key: Uint8Array, rangeEnd: Uint8Array): boolean {
  const end = intervalEnd(key, rangeEnd)
  if (end !== null && compareBytes(end, key) < 0) {
    // The range is inverted. In etcd, the result then depends on the shape of the interval tree.
    intervals.tree ??= new IntervalTree(intervals.granted)
    return intervals.tree.matchesInverted(key, end)
  }
  const found = intervalAt(intervals, key)
  if (found === null) return false
  return found.end === null || (end !== null && compareBytes(end, found.end) <= 0)
}

/** Returns the interval that contains `key`, or null if there is none. */
export function intervalAt({ merged }: Intervals, key: Uint8Array): Interval | null {
  const found = merged[indexAfter(merged, key) - 1]
  if (found === undefined) return null
  return found.end === null || compareBytes(key, found.end) < 0 ? found : null
}

/** Returns the first key at or after `from` that an interval contains, or null if there is none. */
export function firstKeyFrom(intervals: Intervals, from: Uint8Array): Uint8Array | null {
  if (intervalAt(intervals, from) !== null) return from
  return intervals.merged[indexAfter(intervals.merged, from)]?.begin ?? null
}

/** Returns the index of the first interval that starts after `key`. */
function indexAfter(merged: readonly Interval[], key: Uint8Array): number {
  let low = 0
  let high = merged.length
  while (low < high) {
    const mid = (low + high) >>> 1
    if (compareBytes((merged[mid] as Interval).begin, key) <= 0) low = mid + 1
    else high = mid
  }
  return low
}
