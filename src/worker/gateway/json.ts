/** The JSON encoding of etcd's gateway. */

import { concat } from '../../base/bytes.ts'
import { RPCS, type Rpc } from '../../etcd/generated/rpcs.ts'
import { splitWatchResponse } from '../../etcd/watch.ts'
import { JSON_SLICE_BYTES } from '../../limits.ts'
import type { Reservation } from '../../ports.ts'
import { PagedJSON, requestFromJSON, writeJSON } from '../../proto/json/protojson.ts'
import { readBody } from '../http/body.ts'
import type { RequestContext } from '../http/request-context.ts'
import type { ResponseEncoding } from '../service/paging.ts'
import type { Conversion } from './fair-time.ts'

const RESULT_START = new TextEncoder().encode('{"result":')
const RESULT_END = new TextEncoder().encode('}\n')

/** Encodes one response of a stream as a line: `{"result":…}`. */
function resultLine(rpc: Rpc, response: Uint8Array): Uint8Array {
  return concat([RESULT_START, writeJSON(rpc.response, response), RESULT_END])
}

/**
 * Like `resultLine`, but converts a large watch response in slices. `memory` grows with the
 * unfinished line, and the caller must release it.
 */
export function* resultLineInSlices(
  rpc: Rpc,
  response: Uint8Array,
  memory: Reservation,
): Conversion<Uint8Array> {
  if (rpc !== RPCS.Watch || response.length <= JSON_SLICE_BYTES) {
    yield response.length
    return resultLine(rpc, response)
  }
  const json = new PagedJSON(rpc.response, 'events')
  const parts: Uint8Array[] = []
  for (const slice of splitWatchResponse(response, JSON_SLICE_BYTES)) {
    yield slice.length
    const part = parts.length === 0 ? json.first(slice) : json.more(slice)
    parts.push(part)
    memory.resize(memory.bytes + part.length)
  }
  return concat([RESULT_START, ...parts, json.last(), RESULT_END])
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
  return requestFromJSON(rpc.request, await readBody(http), http.trace)
}
