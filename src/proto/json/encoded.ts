/**
 * Validates protobuf messages that were encoded by a client. Members assume that messages are well
 * formed. That holds for JSON requests, because the edge encodes them itself. This check provides
 * the same guarantee for requests that arrive as protobuf.
 */
import { Code, EtcdError } from '../../errors.ts'
import { MAX_JSON_DEPTH } from '../../limits.ts'
import { BYTES, malformed, START_GROUP, WireReader } from '../wire.ts'
import { Kind, type MessageName, type MessageSchema, message } from './schema.ts'

const utf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })

/**
 * Throws an EtcdError unless `wire` is a valid message of type `name`. It rejects truncation,
 * nesting beyond the JSON depth limit, and invalid UTF-8 in strings. Unknown fields are skipped.
 *
 * Returns the message without the unknown fields that release 0.1.0 cannot skip. A write enters the
 * log as it was encoded, and a member of that release may have to apply it.
 */
export function checkEncoded(name: MessageName, wire: Uint8Array): Uint8Array {
  if (check(new WireReader(wire), message(name), 1)) return wire
  const out = new Uint8Array(wire.length)
  return out.subarray(0, copyPortable(new WireReader(wire), message(name), out, 0))
}

/** Reports whether release 0.1.0 can skip a field. It rejects groups, and tags over 28 bits. */
function isPortable(tag: number): boolean {
  return (tag & 7) !== START_GROUP && tag < 2 ** 28
}

/** Validates a message, and reports whether all its fields are portable. */
function check(r: WireReader, { byNumber }: MessageSchema, depth: number): boolean {
  if (depth > MAX_JSON_DEPTH) throw malformed()
  let isAllPortable = true
  while (!r.done) {
    const tag = r.tag()
    const field = byNumber[tag >>> 3]
    if (!isPortable(tag)) isAllPortable = false
    if ((tag & 7) !== BYTES || field === undefined) r.skip(tag & 7)
    else if (field.messageName !== null) {
      const { end } = r
      r.end = r.submessage()
      if (!check(r, message(field.messageName), depth + 1)) isAllPortable = false
      r.end = end
    } else if (field.kind === Kind.string) checkText(r.bytes())
    else r.skip(BYTES)
  }
  return isAllPortable
}

/** Copies the portable fields of a valid message to `out` at `at`. Returns where they end. */
function copyPortable(r: WireReader, type: MessageSchema, out: Uint8Array, at: number): number {
  while (!r.done) {
    const { pos: from, end } = r
    const tag = r.tag()
    const nested = (tag & 7) === BYTES && type.byNumber[tag >>> 3]?.messageName
    const lengthAt = at + r.pos - from
    if (nested) r.end = r.submessage()
    else r.skip(tag & 7)
    if (!isPortable(tag)) continue
    for (let i = from; i < r.pos; i++) out[at++] = r.buf[i] as number
    if (!nested) continue
    const start = at
    at = copyPortable(r, message(nested), out, start)
    r.end = end
    // The new length keeps the width of the old one, so that nothing has to move.
    for (let i = lengthAt, length = at - start; i < start; i++, length >>>= 7)
      out[i] = (length & 0x7f) | (i + 1 < start ? 0x80 : 0)
  }
  return at
}

function checkText(bytes: Uint8Array): void {
  try {
    utf8.decode(bytes)
  } catch {
    throw new EtcdError(Code.Internal, 'proto: string field contains invalid UTF-8')
  }
}
