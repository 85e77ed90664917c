/** Handles protobuf requests and call options for both sessions and bindings. */

import { EMPTY } from '../../base/bytes.ts'
import { invalidArgument } from '../../errors/index.ts'
import type { Rpc } from '../../etcd/generated/rpcs.ts'
import { checkMessageSize } from '../../etcd/rpcs.ts'
import { MAX_STREAM_TIMEOUT_MS, PROPOSAL_TIMEOUT_MS } from '../../limits.ts'
import { checkEncoded } from '../../proto/json/encoded.ts'
import type { SessionRequest } from '../../proto/session.ts'
import { REQUEST_ID_BYTES } from '../../types.ts'
import type { CallOptions } from '../context/context.ts'
import type { ResponseEncoding } from '../service/paging.ts'

/**
 * Passes responses through unchanged. Concatenating the pages yields a single valid protobuf
 * message.
 */
export const PROTOBUF_ENCODING: ResponseEncoding = {
  whole: (_, message) => message,
  paged: () => ({
    first: (page) => page as Uint8Array<ArrayBuffer>,
    more: (page) => page as Uint8Array<ArrayBuffer>,
    last: () => EMPTY,
  }),
}

/** Returns the request to pass on. Throws an EtcdError unless it is a well-formed one of `rpc`. */
export function checkRequestMessage(rpc: Rpc, message: Uint8Array): Uint8Array {
  checkMessageSize(message)
  checkEncoded(rpc.request, message)
  return message
}

type OptionFields = Pick<
  SessionRequest,
  'timeoutMs' | 'requestId' | 'ageMs' | 'minRevision' | 'requireLeader'
>

/**
 * Converts the fields of a session's `Call` to an anonymous caller's options. Throws an EtcdError
 * if the request ID is invalid.
 */
export function toCallOptions(call: OptionFields): CallOptions {
  const { timeoutMs, requestId } = call
  if (requestId.length !== 0 && requestId.length !== REQUEST_ID_BYTES)
    throw invalidArgument('request_id must be 16 random bytes')
  return {
    token: null,
    verified: null,
    timeoutMs: timeoutMs > 0 ? Math.min(timeoutMs, MAX_STREAM_TIMEOUT_MS) : PROPOSAL_TIMEOUT_MS,
    ownTimeout: timeoutMs > 0,
    minRevision: Math.max(0, call.minRevision),
    requestId: requestId.length === 0 ? null : requestId,
    ageMs: call.ageMs,
    authRequired: false,
    requireLeader: call.requireLeader,
  }
}
