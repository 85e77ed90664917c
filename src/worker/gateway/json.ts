/** The JSON encoding of etcd's gateway. */

import { concat } from '../../base/bytes.ts'
import type { Rpc } from '../../etcd/generated/rpcs.ts'
import { PagedJSON, requestFromJSON, writeJSON } from '../../proto/json/protojson.ts'
import { readBody } from '../http/body.ts'
import type { RequestContext } from '../http/request-context.ts'
import type { ResponseEncoding } from '../service/paging.ts'

const RESULT_START = new TextEncoder().encode('{"result":')
const RESULT_END = new TextEncoder().encode('}\n')

/** Encodes one response of a stream as a line: `{"result":…}`. */
export function resultLine(rpc: Rpc, response: Uint8Array): Uint8Array {
  return concat([RESULT_START, writeJSON(rpc.response, response), RESULT_END])
}

/**
 * Encodes a response as JSON. The response to a single keepalive is formatted as a one-line stream.
 */
export const JSON_ENCODING: ResponseEncoding = {
  whole: (rpc, message) =>
    rpc.responseStream ? resultLine(rpc, message) : writeJSON(rpc.response, message),
  paged: (rpc, field) => new PagedJSON(rpc.response, field),
}

/** Reads the body of a request with one message, and converts it. Rejects with an EtcdError. */
export async function readRequest(rpc: Rpc, http: RequestContext): Promise<Uint8Array> {
  return requestFromJSON(rpc.request, await readBody(http))
}
