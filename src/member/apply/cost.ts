/**
 * Estimates how much a request adds to the database, using etcd's formula. Used before a write is
 * proposed, and at apply time while the NOSPACE alarm is active.
 */
import { MAX_ROLLBACK_BYTES } from '../../limits.ts'
import { COUNTER_BYTES, type RequestOp, type WriteRequest } from '../../mvcc/index.ts'
import type { EntryRequest } from '../storage/log-entry.ts'

/** etcd's estimates for a lease, and for the overhead of a key-value pair. */
const LEASE_BYTES = 64
const KEY_BYTES = 256

function estimateOpCost(op: RequestOp): number {
  if (op.kind === 'increment')
    return KEY_BYTES + op.key.length + COUNTER_BYTES + (op.ttl > 0 ? LEASE_BYTES : 0)
  return op.kind === 'range' || op.kind === 'empty' ? 0 : estimateCost(op)
}

/** Returns the number of bytes that a request may add, or 0 if it cannot grow the database. */
export function estimateCost(request: EntryRequest | WriteRequest): number {
  switch (request.kind) {
    case 'put':
      return KEY_BYTES + request.key.length + request.value.length
    // The real size is not known before apply.
    case 'rollback':
      return KEY_BYTES + MAX_ROLLBACK_BYTES
    case 'leaseGrant':
      return LEASE_BYTES
    case 'txn': {
      const sum = (ops: readonly RequestOp[]): number =>
        ops.reduce((bytes, op) => bytes + estimateOpCost(op), 0)
      return Math.max(sum(request.success), sum(request.failure))
    }
    default:
      return 0
  }
}
