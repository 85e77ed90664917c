import type { RequestOp, TxnRequest } from '../generated/messages.ts'
import type { Input } from './wire.ts'

/** Returns the operations in both branches of a transaction, and in its nested transactions. */
export function operationsOf({
  success = [],
  failure = [],
}: Input<TxnRequest>): Input<RequestOp>[] {
  return [...success, ...failure].flatMap((op) =>
    op.request_txn ? operationsOf(op.request_txn) : op,
  )
}
