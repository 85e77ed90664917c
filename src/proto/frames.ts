/**
 * Implements gRPC's message framing. A frame consists of a flag byte (0 for uncompressed), the
 * length as a big-endian uint32, and the message. On a protobuf watch socket, each binary message
 * contains one or more complete frames.
 */
import { concat } from '../base/bytes.ts'
import { malformed } from './wire.ts'

const FRAME_PREFIX_BYTES = 5

/** Returns a copy of `message` with the frame prefix prepended. */
export function frame(message: Uint8Array): Uint8Array {
  return concat([framePrefix(message.length), message])
}

/** Returns the frame prefix for a message of `length` bytes. */
export function framePrefix(length: number): Uint8Array {
  return Uint8Array.of(0, length >>> 24, length >>> 16, length >>> 8, length)
}

/**
 * Yields the message of each frame, as a view of `bytes`. Throws `malformed()` on reaching a frame
 * that is compressed or incomplete.
 */
export function* framedMessages(bytes: Uint8Array): Generator<Uint8Array> {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
  for (let at = 0; at < bytes.length; ) {
    const start = at + FRAME_PREFIX_BYTES
    if (start > bytes.length || bytes[at] !== 0) throw malformed()
    at = start + view.getUint32(at + 1)
    if (at > bytes.length) throw malformed()
    yield bytes.subarray(start, at)
  }
}

/** Like `framedMessages`, but returns an array. */
export function unframe(bytes: Uint8Array): Uint8Array[] {
  return [...framedMessages(bytes)]
}
