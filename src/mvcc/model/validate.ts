/**
 * Stateless validation, which the edge runs before it forwards a request. If a request has several
 * faults, the order of the checks decides its error, which must be the one that etcd returns.
 */
import { isUtf8 } from '../../base/bytes.ts'
import { Errors, invalidArgument } from '../../errors/index.ts'
import {
  MAX_LEASE_TTL,
  MAX_NESTED_OPS,
  MAX_REQUEST_BYTES,
  MAX_REVISION_MESSAGE_BYTES,
  MAX_TXN_OPS,
} from '../../limits.ts'
import { NO_LEASE } from '../../types.ts'
import { DeleteSet } from './delete-set.ts'
import { byteString } from './keys.ts'
import type {
  IncrementRequest,
  PutRequest,
  RangeRequest,
  RequestOp,
  TxnRequest,
  WriteRequest,
} from './types.ts'

/** Limits that `quorate etcd` sets once at startup: --max-txn-ops and --max-request-bytes. */
export const bounds = { txnOps: MAX_TXN_OPS, requestBytes: MAX_REQUEST_BYTES }

/** Throws an EtcdError if the request is invalid. */
export function checkRequest(request: RangeRequest | WriteRequest): void {
  switch (request.kind) {
    case 'txn':
      // Its limits also bound the cost of the checks that follow.
      checkTxn(request)
      checkOverlap(request.success)
      checkOverlap(request.failure)
      checkMessage(request)
      return
    case 'range':
      checkRange(request)
      return
    case 'put':
    case 'deleteRange':
      checkLeaf(request)
      checkMessage(request)
      return
    case 'rollback':
      checkKey(request.key)
      if (request.revision < 1) throw Errors.revisionRequired()
      checkMessage(request)
  }
}

function checkMessage(request: WriteRequest): void {
  if (request.kind === 'txn' && hasNestedMessage(request)) throw Errors.invalidMessage()
  const message = messageOf(request)
  if (message !== undefined && (message.length > MAX_REVISION_MESSAGE_BYTES || !isUtf8(message)))
    throw Errors.invalidMessage()
}

export function messageOf(request: WriteRequest | RequestOp): Uint8Array | undefined {
  return 'message' in request ? request.message : undefined
}

function hasNestedMessage({ success, failure }: TxnRequest): boolean {
  const hasMessage = (op: RequestOp): boolean =>
    messageOf(op) !== undefined || (op.kind === 'txn' && hasNestedMessage(op))
  return success.some(hasMessage) || failure.some(hasMessage)
}

function checkLeaf(op: Exclude<RequestOp, TxnRequest>): void {
  if (op.kind === 'empty') throw Errors.keyNotFound()
  if (op.kind === 'range') checkRange(op)
  else if (op.kind === 'put') checkPut(op)
  else if (op.kind === 'increment') checkIncrement(op)
  else checkKey(op.key)
}

function checkIncrement({ key, min, max, ttl }: IncrementRequest): void {
  checkKey(key)
  if (min !== undefined && max !== undefined && min > max)
    throw invalidArgument(`an increment's min (${min}) must not exceed its max (${max})`)
  if (ttl < 0) throw invalidArgument("an increment's ttl must not be negative")
  if (ttl > MAX_LEASE_TTL) throw Errors.leaseTTLTooLarge()
}

function checkKey(key: Uint8Array): void {
  if (key.length === 0) throw Errors.emptyKey()
}

function checkRange(r: RangeRequest): void {
  checkKey(r.key)
  const inRange = (n: number, last: number) => Number.isInteger(n) && n >= 0 && n <= last
  if (!inRange(r.sortOrder, 2) || !inRange(r.sortTarget, 4)) throw Errors.invalidSortOption()
}

function checkPut(r: PutRequest): void {
  checkKey(r.key)
  if (r.ignoreValue && r.value.length > 0) throw Errors.valueProvided()
  if (r.ignoreLease && r.lease !== NO_LEASE) throw Errors.leaseProvided()
}

/**
 * Checks each part of a transaction, in the order of the request, and four limits:
 * - The width of a transaction: its longest list, plus the width of the one that contains it.
 * - The total number of compares and operations.
 * - The total number of range compares. Each scans its range, and blocks writes while it runs.
 * - The total number of increments with a TTL. The expiry of each takes a log entry.
 */
function checkTxn(root: TxnRequest): void {
  const total = { parts: 0, ranges: 0, grants: 0 }
  const pending: [op: RequestOp, outerWidth: number][] = [[root, 0]]
  for (let next = pending.pop(); next !== undefined; next = pending.pop()) {
    const [op, outerWidth] = next
    if (op.kind !== 'txn') {
      checkLeaf(op)
      if (op.kind === 'increment' && op.ttl > 0) total.grants++
      continue
    }
    const { compare, success, failure } = op
    const width = outerWidth + Math.max(compare.length, success.length, failure.length)
    if (width > bounds.txnOps) throw Errors.tooManyOps()
    total.parts += compare.length + success.length + failure.length
    for (const { key, rangeEnd } of compare) {
      checkKey(key)
      if (rangeEnd.length > 0) total.ranges++
    }
    for (const inner of [...success, ...failure].reverse()) pending.push([inner, width])
  }
  if (total.parts > Math.max(MAX_NESTED_OPS, 3 * bounds.txnOps)) throw Errors.tooManyOps()
  if (Math.max(total.ranges, total.grants) > bounds.txnOps) throw Errors.tooManyOps()
}

/** The keys that a list of operations may write, in any of its nested branches. */
interface Writes {
  readonly puts: Set<string>
  readonly deletes: DeleteSet
}

/** A put is compared only with the writes that sort before it, so deletes come first. */
const OVERLAP_ORDER = { deleteRange: 0, txn: 1, put: 2, increment: 2, range: 2, empty: 2 } as const

/**
 * Rejects a transaction if any execution path puts the same key twice, or both puts and deletes it.
 * It accepts two such cases, because etcd does:
 * - An unbounded delete (range_end "\0") is not considered to overlap anything.
 * - Deletes in a nested transaction are not checked against puts in an earlier sibling transaction.
 */
function checkOverlap(ops: readonly RequestOp[]): Writes {
  const puts = new Set<string>()
  const deletes = new DeleteSet()
  // Both branches may put the same key, because only one runs. They are claimed together.
  const claim = (keys: readonly string[]): void => {
    if (keys.some((key) => puts.has(key) || deletes.covers(key))) throw Errors.duplicateKey()
    for (const key of keys) puts.add(key)
  }
  for (const op of ops.toSorted((a, b) => OVERLAP_ORDER[a.kind] - OVERLAP_ORDER[b.kind])) {
    if (op.kind === 'put' || op.kind === 'increment') claim([byteString(op.key)])
    else if (op.kind === 'deleteRange') deletes.add(op.key, op.rangeEnd)
    else if (op.kind === 'txn') {
      const branches = [op.success, op.failure].map(checkOverlap)
      claim(branches.flatMap((branch) => [...branch.puts]))
      for (const branch of branches) deletes.addAll(branch.deletes)
    }
  }
  return { puts, deletes }
}

/** Returns the increments in all branches. */
export function incrementsOf(op: RequestOp): IncrementRequest[] {
  if (op.kind === 'txn') return [...op.success, ...op.failure].flatMap(incrementsOf)
  return op.kind === 'increment' ? [op] : []
}

/**
 * Reports whether no branch of a transaction can write, so that it can bypass the log. Unlike in
 * etcd, this includes nested transactions. Otherwise a reader could take up apply time.
 */
export function isReadOnly(txn: TxnRequest): boolean {
  const isRead = (op: RequestOp) => op.kind === 'range' || (op.kind === 'txn' && isReadOnly(op))
  return txn.success.every(isRead) && txn.failure.every(isRead)
}
