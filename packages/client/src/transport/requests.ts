import type { Input } from '../base/wire.ts'
import type { RequestOp, TxnRequest } from '../generated/messages.ts'

/** Returns the operations in both branches of a transaction, and in its nested transactions. */
export function operationsOf({
  success = [],
  failure = [],
}: Input<TxnRequest>): Input<RequestOp>[] {
  return [...success, ...failure].flatMap((op) =>
    op.request_txn ? operationsOf(op.request_txn) : op,
  )
}
