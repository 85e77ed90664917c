/** Generates random IDs and validates request IDs. */

import { hexOf } from '../../base/hex.ts'
import { invalidArgument } from '../../errors/index.ts'
import { requestIdOf } from '../../mvcc/model/keys.ts'
import type { Random } from '../../ports.ts'
import type { quorate } from '../../proto/generated/member.js'
import { REQUEST_ID_BYTES, type RequestId, requestId } from '../../types.ts'

/** Returns a random unsigned 64-bit ID. It is never 0, which means "none". */
export function mintId(random: Random): bigint {
  for (;;) {
    const id = new DataView(random.bytes(8).buffer).getBigUint64(0)
    if (id !== 0n) return id
  }
}

export function mintRequestId(random: Random): RequestId {
  return requestId(hexOf(random.bytes(REQUEST_ID_BYTES)))
}

/**
 * Returns the request ID of a write, which is the same for every attempt. Throws an EtcdError if it
 * is missing or has the wrong length.
 */
export function requireRequestId({ requestId: id }: quorate.member.ICall): RequestId {
  if (id?.length !== REQUEST_ID_BYTES) {
    throw invalidArgument(`a write requires a ${REQUEST_ID_BYTES}-byte request ID`)
  }
  return requestIdOf(id)
}
