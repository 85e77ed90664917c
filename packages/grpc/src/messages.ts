/**
 * gRPC's messages within an HTTP/2 stream: a byte that says whether it is compressed, four of its
 * length, then the message.
 */
import { gunzipSync, inflateSync } from 'node:zlib'
import { Code, type Status } from './status.ts'

const HEAD_BYTES = 5
/** A longer message is not copied to lie behind its head. */
const COPIED_BYTES = 64 * 1024
const NOTHING = Buffer.alloc(0)
/** A message is costly if it decompresses to more than this many bytes and times its own size. */
const [CHEAP_BYTES, CHEAP_RATIO] = [1024, 8]
const DECOMPRESSORS = new Map([
  ['gzip', gunzipSync],
  ['deflate', inflateSync],
])

interface Read {
  readonly messages: readonly Buffer[]
  readonly refusal: Status | null
  /** Reading stopped before a costly message. Call `read` again to continue. */
  readonly isDeferred?: boolean
}

/** The head and the message, in one piece or in two, as they are best written. */
export function framed(message: Uint8Array): readonly [Uint8Array, Uint8Array?] {
  const { length } = message
  const isCopied = length <= COPIED_BYTES
  const bytes = Buffer.allocUnsafe(HEAD_BYTES + (isCopied ? length : 0))
  bytes[0] = 0
  bytes.writeUInt32BE(length, 1)
  if (!isCopied) return [bytes, message]
  bytes.set(message, HEAD_BYTES)
  return [bytes]
}

/** Guards the bytes that have come of a client's message that is not whole. */
export class MessageReader {
  readonly #encoding: string
  readonly #most: number
  /** Own memory: a chunk is part of a much larger one that was read from the socket. */
  #kept = NOTHING
  #length = 0

  /** `encoding`: the header `grpc-encoding`. `most`: bytes of a message, compressed or not. */
  constructor(encoding: string, most: number) {
    this.#encoding = encoding
    this.#most = most
  }

  /**
   * The messages that are whole by now, or why the call must end, in the words of grpc-go.
   * `hasTurn`: the first of them may be a costly one.
   */
  read(chunk: Buffer, hasTurn = true): Read {
    const bytes = this.#length === 0 ? chunk : this.#append(chunk)
    const messages: Buffer[] = []
    let at = 0
    let isDeferred = false
    while (bytes.length - at >= HEAD_BYTES) {
      const length = bytes.readUInt32BE(at + 1)
      if (length > this.#most)
        return { messages, refusal: tooLarge('received message', length, this.#most) }
      const begin = at + HEAD_BYTES
      if (bytes.length < begin + length) break
      const cheap = Math.min(this.#most, Math.max(CHEAP_BYTES, CHEAP_RATIO * length))
      const most = hasTurn && at === 0 ? this.#most : cheap
      const body = bytes.subarray(begin, begin + length)
      const message = this.#decompressed(bytes[at] ?? 0, body, most)
      if (message === null) {
        isDeferred = true
        break
      }
      if (!Buffer.isBuffer(message)) return { messages, refusal: message }
      messages.push(message)
      at = begin + length
    }
    if (at > 0) {
      // What was kept belongs to the messages now.
      this.#kept = NOTHING
      this.#length = 0
    }
    if (at < bytes.length && (at > 0 || this.#length === 0)) this.#append(bytes.subarray(at))
    return { messages, refusal: null, isDeferred }
  }

  /** Bytes have come of a message that is not whole. */
  get isAmid(): boolean {
    return this.#length > 0
  }

  /** All that is kept, this chunk included. It grows by doubling: each byte moves seldom. */
  #append(chunk: Buffer): Buffer {
    const length = this.#length + chunk.length
    if (length > this.#kept.length) {
      const larger = Buffer.allocUnsafeSlow(Math.max(length, 2 * this.#kept.length))
      larger.set(this.#kept.subarray(0, this.#length))
      this.#kept = larger
    }
    this.#kept.set(chunk, this.#length)
    this.#length = length
    return this.#kept.subarray(0, length)
  }

  /** Returns null if the result has more than `most` bytes, but may be within the call's limit. */
  #decompressed(flag: number, message: Buffer, most: number): Buffer | Status | null {
    if (flag === 0) return message
    const encoding = this.#encoding
    if (flag !== 1) return internal(`received unexpected payload format ${flag}`)
    if (encoding === '' || encoding === 'identity')
      return internal('compressed flag set with identity or empty encoding')
    const decompress = DECOMPRESSORS.get(encoding)
    if (decompress === undefined) return notInstalled(encoding)
    try {
      return decompress(message, { maxOutputLength: most })
    } catch (error) {
      if (error instanceof RangeError && most < this.#most) return null
      return error instanceof RangeError
        ? tooLarge('message after decompression', this.#most + 1, this.#most)
        : internal(`failed to decompress the received message: ${String(error)}`)
    }
  }
}

function tooLarge(what: string, length: number, most: number): Status {
  return {
    code: Code.ResourceExhausted,
    text: `grpc: ${what} larger than max (${length} vs. ${most})`,
  }
}

function internal(why: string): Status {
  return { code: Code.Internal, text: `grpc: ${why}` }
}

function notInstalled(encoding: string): Status {
  const text = `grpc: Decompressor is not installed for grpc-encoding ${JSON.stringify(encoding)}`
  return { code: Code.Unimplemented, text }
}
