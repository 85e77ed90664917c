/** Builds the key-value requests that locks and elections use. */
import { EMPTY } from '../../../base/bytes.ts'
import {
  type Compare,
  CompareResult,
  CompareTarget,
  type DeleteRangeRequest,
  type PutRequest,
  type RequestOp,
  type TxnRequest,
} from '../../../mvcc/model/types.ts'
import type { LeaseId } from '../../../types.ts'

export function putRequest(key: Uint8Array, value: Uint8Array, lease: LeaseId): PutRequest {
  return { kind: 'put', key, value, lease, prevKv: false, ignoreValue: false, ignoreLease: false }
}

export function deleteRequest(key: Uint8Array): DeleteRangeRequest {
  return { kind: 'deleteRange', key, rangeEnd: EMPTY, prevKv: false }
}

function createdAt(key: Uint8Array, revision: bigint): Compare {
  return {
    result: CompareResult.Equal,
    target: CompareTarget.Create,
    key,
    rangeEnd: EMPTY,
    operand: revision,
  }
}

/**
 * Returns a transaction that runs `success` if the key was created at `revision`, and `failure`
 * otherwise. Revision 0 means that the key does not exist.
 */
export function ifCreatedAt(
  key: Uint8Array,
  revision: bigint,
  success: RequestOp[],
  failure: RequestOp[] = [],
): TxnRequest {
  return { kind: 'txn', compare: [createdAt(key, revision)], success, failure }
}

/**
 * Returns a transaction that deletes a queue key, unless it has been recreated since `revision`.
 */
export function releaseRequest(key: Uint8Array, revision: bigint): TxnRequest {
  return ifCreatedAt(key, revision, [deleteRequest(key)])
}
