/**
 * Reserves memory for each request until its response is ready. The reservations bound all of a
 * member's call queues and limit each user to a share of them.
 */
import { Errors } from '../../errors/index.ts'
import {
  CALL_OVERHEAD_BYTES,
  MAX_ROLLBACK_BYTES,
  MAX_WAITING_CALLS,
  REQUEST_WINDOW_ENTRIES,
} from '../../limits.ts'
import type { TxnRequest } from '../../mvcc/index.ts'
import type { Memory } from '../../ports.ts'
import type { CallResponse } from '../turn/reply.ts'
import type { IncomingCall } from './call-meter.ts'

/**
 * The memory used by one decoded operation or comparison. Its encoded form can be as small as 5
 * bytes.
 */
const OPERATION_BYTES = 400

/** Returns false if the request exceeds its user's share. */
export function reserveRequest(call: IncomingCall, { limit }: Memory): boolean {
  const request = (call.body?.length ?? 0) + (call.token?.length ?? 0)
  // A write counts twice because it is copied into its log entry. Its fixed charge scales with the
  // budget, so that the number of pending writes always fits in the deduplication window.
  const bytes = call.requestId?.length
    ? Math.ceil(limit / REQUEST_WINDOW_ENTRIES) + 2 * request
    : CALL_OVERHEAD_BYTES + request
  return call.reservation?.tryResize(bytes) ?? true
}

/** Adds a decoded transaction to its call's reservation. Throws if it does not fit. */
export function reserveOperations(call: IncomingCall, txn: TxnRequest): void {
  const bytes = countOperations(txn) * OPERATION_BYTES
  if (bytes > CALL_OVERHEAD_BYTES / 2) reserveMore(call, bytes)
}

/**
 * Reserves as much for a rollback as for a put of its maximum size. Throws if it does not fit. The
 * quota does not see pending writes, and relies on their reservations to bound their total size.
 */
export function reserveRollback(call: IncomingCall): void {
  reserveMore(call, 2 * MAX_ROLLBACK_BYTES)
}

/**
 * Reserves memory for `count` requests to the leader about leases. Throws if it does not fit. The
 * charge scales with the budget, so that no more than MAX_WAITING_CALLS of them are waiting.
 */
export function reserveLeaseRequests(call: IncomingCall, count: number, { limit }: Memory): void {
  reserveMore(call, count * Math.ceil(limit / MAX_WAITING_CALLS))
}

function reserveMore({ reservation }: IncomingCall, bytes: number): void {
  if (reservation?.tryResize(reservation.bytes + bytes) === false) throw Errors.tooManyRequests()
}

/**
 * Returns the response to a write that exceeds the rate limit. The outcome is unknown if an earlier
 * attempt has been applied or may still be. Every write with a client-assigned request ID has the
 * retry flag, so only its age shows that there was such an attempt.
 */
export function rateLimitedResponse(call: IncomingCall, isDuplicate: boolean): CallResponse {
  const isRetry = call.clientAssignedId ? (call.ageMs ?? 0) > 0 : call.retry === true
  return { ...Errors.writeRateLimited().fields, unknown: isDuplicate || isRetry }
}

function countOperations({ compare, success, failure }: TxnRequest): number {
  let count = compare.length
  for (const ops of [success, failure])
    for (const op of ops) count += op.kind === 'txn' ? 1 + countOperations(op) : 1
  return count
}
