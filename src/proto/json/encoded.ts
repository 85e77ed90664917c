/**
 * Validates protobuf messages that were encoded by a client. Members assume that messages are well
 * formed. That holds for JSON requests, because the edge encodes them itself. This check provides
 * the same guarantee for requests that arrive as protobuf.
 */
import { Code, EtcdError } from '../../errors/index.ts'
import { MAX_JSON_DEPTH } from '../../limits.ts'
import { BYTES, malformed, WireReader } from '../wire.ts'
import { Kind, type MessageName, type MessageSchema, message } from './schema.ts'

const utf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })

/**
 * Throws an EtcdError unless `wire` is a valid message of type `name`. It rejects truncation,
 * nesting beyond the JSON depth limit, and invalid UTF-8 in strings. Unknown fields are skipped.
 */
export function checkEncoded(name: MessageName, wire: Uint8Array): void {
  check(new WireReader(wire), message(name), 1)
}

function check(r: WireReader, { byNumber }: MessageSchema, depth: number): void {
  if (depth > MAX_JSON_DEPTH) throw malformed()
  while (!r.done) {
    const tag = r.tag()
    const field = byNumber[tag >>> 3]
    if ((tag & 7) !== BYTES || field === undefined) r.skip(tag & 7)
    else if (field.messageName !== null) {
      const { end } = r
      r.end = r.submessage()
      check(r, message(field.messageName), depth + 1)
      r.end = end
    } else if (field.kind === Kind.string) checkText(r.bytes())
    else r.skip(BYTES)
  }
}

function checkText(bytes: Uint8Array): void {
  try {
    utf8.decode(bytes)
  } catch {
    throw new EtcdError(Code.Internal, 'proto: string field contains invalid UTF-8')
  }
}
