/** Validates etcd requests before they reach a member, and looks up RPCs by ID. */

import { Errors } from '../errors/index.ts'
import { MAX_BODY_BYTES } from '../limits.ts'
import { bounds, checkRequest, isReadOnly } from '../mvcc/model/validate.ts'
import { decodeCachedCopy } from './cache.ts'
import { decodeDeleteRange, decodePut, decodeRange, decodeTxn } from './convert.ts'
import type { Rpc } from './generated/rpcs.ts'
import { RPCS } from './generated/rpcs.ts'
import { decodeHistory, decodeRollback } from './history.ts'

/**
 * The overhead in bytes that etcd adds to a request before checking it against --max-request-bytes.
 * It consists of the Raft request header, which has a ten-byte ID, and the request's tag and
 * length. Measured on etcd 3.7.3.
 */
const ENVELOPE_BYTES = 18

export function checkProposalSize(message: Uint8Array): void {
  if (message.length + ENVELOPE_BYTES > bounds.requestBytes) throw Errors.requestTooLarge()
}

/** Throws etcd's error for an invalid transaction. */
export function checkTxn(message: Uint8Array): void {
  const txn = decodeTxn(message)
  checkRequest(txn)
  if (!isReadOnly(txn)) checkProposalSize(message)
}

/** Throws etcd's error for an invalid put. */
export function checkPut(message: Uint8Array): void {
  checkRequest(decodePut(message))
  checkProposalSize(message)
}

/** Throws etcd's error for an invalid delete. */
export function checkDeleteRange(message: Uint8Array): void {
  checkRequest(decodeDeleteRange(message))
  checkProposalSize(message)
}

/** Throws etcd's error for a message that exceeds its gRPC server's receive limit. */
export function checkMessageSize(message: Uint8Array): void {
  if (message.length > MAX_BODY_BYTES) throw Errors.messageTooLarge(message.length, MAX_BODY_BYTES)
}

/** Throws etcd's error for an invalid range. */
export function checkRange(message: Uint8Array): void {
  checkRequest(decodeRange(message))
  decodeCachedCopy(message)
}

export function checkHistory(message: Uint8Array): void {
  if (decodeHistory(message).key.length === 0) throw Errors.emptyKey()
}

export function checkRollback(message: Uint8Array): void {
  checkRequest(decodeRollback(message))
  checkProposalSize(message)
}

const BY_ID = new Map<number, Rpc>(Object.values(RPCS).map((rpc) => [rpc.id, rpc]))

/**
 * Looks up an RPC by the numeric ID that sessions and bindings use. Returns undefined if the ID is
 * unknown.
 */
export function rpcById(id: number): Rpc | undefined {
  return BY_ID.get(id)
}
