/**
 * Reserves the memory of a request until it has a response. This bounds every queue in which calls
 * wait at a member, and gives each user a share of it.
 */
import { Errors } from '../../errors.ts'
import { CALL_OVERHEAD_BYTES, REQUEST_WINDOW_ENTRIES } from '../../limits.ts'
import type { TxnRequest } from '../../mvcc/index.ts'
import type { Memory } from '../../ports.ts'
import type { IncomingCall } from './call-meter.ts'

/** The memory of one decoded operation or comparison, which can be 5 bytes on the wire. */
const OPERATION_BYTES = 400

/** Returns false if the request exceeds its user's share. */
export function reserveRequest(call: IncomingCall, { limit }: Memory): boolean {
  const request = (call.body?.length ?? 0) + (call.token?.length ?? 0)
  // A write is copied into its log entry. Its fixed charge keeps the number of pending writes
  // within the deduplication window, whatever the size of the budget.
  const bytes = call.requestId?.length
    ? Math.ceil(limit / REQUEST_WINDOW_ENTRIES) + 2 * request
    : CALL_OVERHEAD_BYTES + request
  return call.reservation?.tryResize(bytes) ?? true
}

/** Adds a decoded transaction to its call's reservation. Throws if it does not fit. */
export function reserveOperations({ reservation }: IncomingCall, txn: TxnRequest): void {
  const bytes = countOperations(txn) * OPERATION_BYTES
  if (bytes <= CALL_OVERHEAD_BYTES / 2 || reservation === undefined) return
  if (!reservation.tryResize(reservation.bytes + bytes)) throw Errors.tooManyRequests()
}

function countOperations({ compare, success, failure }: TxnRequest): number {
  let count = compare.length
  for (const ops of [success, failure])
    for (const op of ops) count += op.kind === 'txn' ? 1 + countOperations(op) : 1
  return count
}
