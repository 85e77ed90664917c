/** The JSON encoding of etcd's gateway. */

import { concat } from '../../base/bytes.ts'
import type { Rpc } from '../../etcd/generated/rpcs.ts'
import { PagedJSON, writeJSON } from '../../proto/json/protojson.ts'
import type { Form } from '../service/paging.ts'

const RESULT_START = new TextEncoder().encode('{"result":')
const RESULT_END = new TextEncoder().encode('}\n')

/** Encodes one response of a stream as a line: `{"result":…}`. */
export function resultLine(rpc: Rpc, response: Uint8Array): Uint8Array {
  return concat([RESULT_START, writeJSON(rpc.response, response), RESULT_END])
}

/** Encodes a response as JSON. A single keepalive looks like a stream of one response. */
export const JSON_FORM: Form = {
  whole: (rpc, message) =>
    rpc.responseStream ? resultLine(rpc, message) : writeJSON(rpc.response, message),
  paged: (rpc, field) => new PagedJSON(rpc.response, field),
}
