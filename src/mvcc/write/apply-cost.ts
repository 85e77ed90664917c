/**
 * Predicts what a write will cost to apply, in rows (see `Job.cost`). A member uses this before it
 * proposes the write. It has no effect on apply, so members need not agree on it.
 */
import { compareBytes, EMPTY } from '../../base/bytes.ts'
import { listKeys } from '../../lease/index.ts'
import { MAX_ROLLBACK_KEYS, MAX_SCAN_ROWS, SLICE_ROWS } from '../../limits.ts'
import { type LeaseId, type Revision, revision } from '../../types.ts'
import { type Span, spanOf } from '../model/keys.ts'
import { QUERY_ROWS, SCAN_PAGE_ROWS } from '../model/limits.ts'
import {
  CompareTarget,
  type Job,
  type RequestOp,
  type RollbackRequest,
  type WriteRequest,
} from '../model/types.ts'
import type { StoreState } from '../state/store-state.ts'
import { BYTES_PER_ROW, costOf, type Work, WorkJob } from '../state/work.ts'
import { type Budget, rowLimit, Scan } from '../tables/scan.ts'
import { afterRevision } from '../tables/versions.ts'
import { COUNTER_BYTES } from './increment.ts'
import { KeyBounds } from './key-bounds.ts'
import { isSizeDecisive } from './plan.ts'
import { planRollback } from './rollback.ts'

/** A larger exempt scan counts as MAX_SCAN_ROWS, so that measuring it takes only one slice. */
const MEASURED_EXEMPT_ROWS = SLICE_ROWS / 2

/** What a lease that an increment grants counts as. It includes the entry that expires it. */
const GRANT_OPERATIONS = 16

/** A part of a write whose cost depends on the stored data, and not on the request's size. */
type WriteScan =
  | { readonly kind: 'keys' | 'values' | 'delete'; readonly span: Span }
  | { readonly kind: 'lease'; readonly id: LeaseId }
  | RollbackRequest

/** What the request alone shows about its cost. It covers all branches of a transaction. */
export interface WriteShape {
  /** The number of operations and compares. */
  operations: number
  /** The length of the longest key that the write may put, in bytes. */
  longestKey: number
  /** How many rows the write may add to a later scan. */
  addedRows: number
  /** The keys of those rows. */
  readonly addedKeys: KeyBounds
  /** The scans that count toward MAX_SCAN_ROWS. */
  readonly limited: WriteScan[]
  /** The write's revocation, or its only range delete. It may have any size. */
  exempt: WriteScan | null
}

export interface ApplyCost {
  /** The cost of the whole write. */
  readonly rows: number
  /** The cost of the limited scans. Counting stops once it exceeds MAX_SCAN_ROWS. */
  readonly scannedRows: number
  /** How many more times than once the limited scans may read a key. */
  readonly rereads: number
}

export function shapeOf(request: WriteRequest): WriteShape {
  const shape: WriteShape = {
    operations: 0,
    longestKey: 0,
    addedRows: 0,
    addedKeys: new KeyBounds(),
    limited: [],
    exempt: null,
  }
  addToShape(shape, request)
  const first = shape.limited.findIndex(isDelete)
  if (first >= 0 && first === shape.limited.findLastIndex(isDelete))
    shape.exempt = shape.limited.splice(first, 1)[0] ?? null
  return shape
}

/** Returns the bounds of the ranges that a write scans, or null if it scans none. */
export function scannedKeysOf({ limited, exempt }: WriteShape): KeyBounds | null {
  let bounds: KeyBounds | null = null
  for (const scan of [...limited, exempt]) {
    if (scan === null || scan.kind === 'lease') continue
    const { start, end } = scan.kind === 'rollback' ? spanOf(scan.key, scan.rangeEnd) : scan.span
    bounds ??= new KeyBounds()
    bounds.add(start, end)
  }
  return bounds
}

function isDelete({ kind }: WriteScan): boolean {
  return kind === 'delete'
}

/** A range operation costs nothing, because only the member that responds runs it. */
function addToShape(shape: WriteShape, op: WriteRequest | RequestOp): void {
  const { limited } = shape
  shape.operations++
  switch (op.kind) {
    case 'put':
      addPut(shape, op.key, op.value.length)
      if (op.ignoreValue) limited.push({ kind: 'values', span: spanOf(op.key, EMPTY) })
      return
    case 'increment':
      addPut(shape, op.key, COUNTER_BYTES)
      // It also reads the key.
      shape.operations += op.ttl > 0 ? GRANT_OPERATIONS : 1
      return
    case 'deleteRange':
      if (op.rangeEnd.length > 0)
        limited.push({ kind: 'delete', span: spanOf(op.key, op.rangeEnd) })
      return
    case 'rollback':
      shape.addedRows += MAX_ROLLBACK_KEYS
      shape.addedKeys.add(op.key, spanOf(op.key, op.rangeEnd).end)
      limited.push(op)
      return
    case 'leaseRevoke':
      shape.exempt = { kind: 'lease', id: op.id }
      return
    case 'txn':
      shape.operations += op.compare.length
      for (const compare of op.compare) {
        const kind = compare.target === CompareTarget.Value ? 'values' : 'keys'
        if (compare.rangeEnd.length > 0 || (kind === 'values' && !isSizeDecisive(compare)))
          limited.push({ kind, span: spanOf(compare.key, compare.rangeEnd) })
      }
      for (const nested of op.success) addToShape(shape, nested)
      for (const nested of op.failure) addToShape(shape, nested)
      return
    default:
      op.kind satisfies 'range' | 'empty' | 'compaction' | 'leaseGrant' | 'auth'
  }
}

function addPut(shape: WriteShape, key: Uint8Array, valueBytes: number): void {
  shape.longestKey = Math.max(shape.longestKey, key.length)
  shape.addedRows += 1 + (key.length + valueBytes) / BYTES_PER_ROW
  shape.addedKeys.add(key)
}

/** Runs a write's scans at the current revision, without changing anything, and counts the work. */
export function applyCostJob(store: StoreState, shape: WriteShape): Job<ApplyCost> {
  const current = store.readRevision(0)
  const [first] = shape.limited
  const lowest = first?.kind === 'rollback' ? readableTarget(store, first, current) : current
  return new WorkJob(
    lowest,
    () => store.checkReadable(lowest),
    function* (budget): Work<ApplyCost> {
      const { limited, exempt, operations, addedRows } = shape
      const measure = (scan: WriteScan, max: number): Work<number> =>
        metered(runScan(store, scan, current, budget), budget, max)
      // Deletes also pass over the keys that the write itself puts.
      let scannedRows = rereadsOf(limited.filter(isDelete)) * addedRows
      for (const scan of limited)
        if (scannedRows <= MAX_SCAN_ROWS)
          scannedRows += yield* measure(scan, MAX_SCAN_ROWS - scannedRows)
      const exemptRows = exempt === null ? 0 : yield* measure(exempt, MEASURED_EXEMPT_ROWS)
      const charged = exemptRows > MEASURED_EXEMPT_ROWS ? MAX_SCAN_ROWS : exemptRows
      const rows = Math.max(operations, addedRows) + scannedRows + charged
      return { rows, scannedRows, rereads: rereadsOf(limited) }
    },
  )
}

/** A future revision may exist by the time that the rollback is applied. */
function readableTarget(store: StoreState, request: RollbackRequest, current: Revision): Revision {
  const { revision: target } = request
  return target > current || target < store.compact.compacted ? current : revision(target)
}

/** Runs `work` until it ends or has cost more than `max`, and returns its cost. */
function* metered(work: Work<void>, budget: Budget, max: number): Work<number> {
  let cost = 0
  for (;;) {
    const before = costOf(budget)
    const { done } = work.next()
    cost += before - costOf(budget)
    if (done === true || cost > max) return cost
    yield
  }
}

function* runScan(store: StoreState, scan: WriteScan, at: Revision, budget: Budget): Work<void> {
  yield* store.pause(budget)
  budget.rows -= QUERY_ROWS
  if (scan.kind === 'lease') yield* scanLease(store, scan.id, budget)
  else if (scan.kind === 'rollback') {
    const request = { ...scan, revision: Math.min(scan.revision, at), ifUnchangedSince: 0 }
    yield* planRollback(store, request, at, budget)
  } else {
    const mode = scan.kind === 'values' ? 'value' : 'meta'
    const keys = new Scan(store, scan.span, afterRevision(at), mode)
    const charge = ({ key, value }: { key: Uint8Array; value: Uint8Array }): boolean => {
      budget.bytes -= key.length + value.length
      return budget.bytes > 0
    }
    while (!keys.run(budget, Number.MAX_SAFE_INTEGER, charge)) yield
  }
}

function* scanLease(store: StoreState, id: LeaseId, budget: Budget): Work<void> {
  let after: Uint8Array | null = null
  for (;;) {
    const { keys, ended } = listKeys(store.sql, id, after, rowLimit(budget.rows, SCAN_PAGE_ROWS))
    for (const key of keys) {
      budget.rows--
      budget.bytes -= key.length
      after = key
    }
    if (ended) return
    yield* store.pause(budget)
  }
}

/** Returns the highest number of scans that cover one key, minus one. */
function rereadsOf(scans: readonly WriteScan[]): number {
  const bounds: { readonly key: Uint8Array; readonly step: 1 | -1 }[] = []
  for (const scan of scans) {
    if (!('span' in scan)) continue
    const { start, end } = scan.span
    if (end !== null && compareBytes(start, end) >= 0) continue
    bounds.push({ key: start, step: 1 })
    if (end !== null) bounds.push({ key: end, step: -1 })
  }
  bounds.sort((a, b) => compareBytes(a.key, b.key) || a.step - b.step)
  let open = 0
  let highest = 1
  for (const { step } of bounds) {
    open += step
    highest = Math.max(highest, open)
  }
  return highest - 1
}
