/** The ProtoJSON encoding of etcd's gateway. Decodes requests and encodes responses. */

import type { HintSink } from './cursor.ts'
import { readJSON } from './read.ts'
import type { MessageName } from './schema.ts'

export { readJSON } from './read.ts'
export type { MessageName } from './schema.ts'
export { PagedJSON, writeJSON } from './write.ts'

/** Decodes the first JSON value of a unary request's body. An empty body means `{}`. */
export function requestFromJSON(
  name: MessageName,
  body: Uint8Array,
  hints?: HintSink,
): Uint8Array<ArrayBuffer> {
  return readJSON(name, body, 0, hints)?.message ?? new Uint8Array(0)
}
