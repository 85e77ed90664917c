/** Computes a transaction's increments before its first write, so a failure changes nothing. */

import { compareBytes } from '../../base/bytes.ts'
import { byteString, spanOf } from '../model/keys.ts'
import { Result } from '../model/results.ts'
import type { IncrementRequest } from '../model/types.ts'
import type { StoreState } from '../state/store-state.ts'
import { isExhausted, type Work } from '../state/work.ts'
import type { Budget } from '../tables/scan.ts'
import { isVisibleAt, type ReadPoint } from '../tables/versions.ts'
import type { LeafOp } from './plan.ts'

/** The length of the lowest 64-bit integer in decimal. */
export const COUNTER_BYTES = 20
/** Each integer has one spelling, so that a compare of values agrees with the counter. */
const DECIMAL = /^(0|-?[1-9]\d*)$/

/** The result of each increment, by its position among the executed operations. */
export type Sums = ReadonlyMap<number, bigint>

/** Returns the results of the increments, or the first error. `before` precedes the transaction. */
export function* planIncrements(
  store: StoreState,
  leaves: readonly LeafOp[],
  before: ReadPoint,
  budget: Budget,
): Work<Sums | Result> {
  const sums = new Map<number, bigint>()
  // An unbounded delete is the only earlier write to the same key that `checkOverlap` accepts.
  let deletedFrom: Uint8Array | null = null
  for (const [i, op] of leaves.entries()) {
    const isDeleted: boolean = deletedFrom !== null && compareBytes(op.key, deletedFrom) >= 0
    if (op.kind === 'deleteRange' && !isDeleted && spanOf(op.key, op.rangeEnd).end === null)
      deletedFrom = op.key
    if (op.kind !== 'increment') continue
    if (isExhausted(budget)) yield
    const value = isDeleted ? 0n : readCounter(store, op.key, before, budget)
    if (value === null) return Result.NotAnInteger
    const sum = value + op.by
    if (crossesBound(op, sum)) return Result.CounterOutOfBounds
    if (!isInt64(sum)) return Result.CounterOverflow
    sums.set(i, sum)
  }
  return sums
}

/** A counter may move toward its bounds. Otherwise, a lowered `max` would block every decrement. */
function crossesBound({ by, min, max }: IncrementRequest, sum: bigint): boolean {
  return (by < 0n && sum < (min ?? sum)) || (by > 0n && sum > (max ?? sum))
}

/** Returns 0 if the key is absent, or null if its value is not an integer. */
function readCounter({ versions }: StoreState, key: Uint8Array, at: ReadPoint, budget: Budget) {
  budget.rows--
  const newest = versions.newest(key)
  if (newest === null) return 0n
  // A small request must not cause a large read.
  if (newest.size > COUNTER_BYTES && isVisibleAt(newest.rev, newest.sub, at)) return null
  const version = versions.at(key, at, true, budget)
  if (version === null || version.version === 0) return 0n
  const text = byteString(version.value)
  return DECIMAL.test(text) && isInt64(BigInt(text)) ? BigInt(text) : null
}

function isInt64(n: bigint): boolean {
  return BigInt.asIntN(64, n) === n
}
