/** Encodes those of the store's request types whose fields differ from etcd's messages. */
import { textOf } from '../base/bytes.ts'
import type {
  Compare,
  LeaseGrantRequest,
  LeaseRevokeRequest,
  RequestOp,
  TxnRequest,
} from '../mvcc/model/types.ts'
import { encode, type Input, type Messages } from './codec.ts'

/** The field that holds the operand, indexed by compare target. */
const OPERANDS = ['version', 'createRevision', 'modRevision', 'value', 'lease'] as const

function toCompare({ operand, ...compare }: Compare): Input<Messages['Compare']> {
  const field = OPERANDS[compare.target]
  return field === undefined ? compare : { ...compare, [field]: operand }
}

function toOp(op: RequestOp): Input<Messages['RequestOp']> {
  if (op.kind === 'range') return { requestRange: op }
  if (op.kind === 'put') return { requestPut: op }
  if (op.kind === 'deleteRange') return { requestDeleteRange: op }
  if (op.kind === 'increment') return { quorateIncrement: op }
  return op.kind === 'empty' ? {} : { requestTxn: toTxn(op) }
}

function toTxn({ compare, success, failure }: TxnRequest): Input<Messages['TxnRequest']> {
  return { compare: compare.map(toCompare), success: success.map(toOp), failure: failure.map(toOp) }
}

/** Omits the `noCount` of ranges. */
export function encodeTxnRequest(txn: TxnRequest): Uint8Array {
  return encode('TxnRequest', {
    ...toTxn(txn),
    quorateMessage: txn.message ? textOf(txn.message) : '',
  })
}

export function encodeLeaseGrantRequest({ id, ttl, fixed = false }: LeaseGrantRequest): Uint8Array {
  return encode('LeaseGrantRequest', { ID: id, TTL: ttl, quorateFixed: fixed })
}

export function encodeLeaseRevokeRequest({ id }: LeaseRevokeRequest): Uint8Array {
  return encode('LeaseRevokeRequest', { ID: id })
}
