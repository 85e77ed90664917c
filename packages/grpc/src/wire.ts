/**
 * The port's only protobuf decoder for etcd's messages. It reads every valid encoding as Go does:
 * padded varints, unknown fields, groups, and fields that occur more than once.
 */
import { Code, StatusError } from './status.ts'

const VARINT = 0
const FIXED64 = 1
const BYTES = 2
const START_GROUP = 3
const END_GROUP = 4
const FIXED32 = 5
const MAX_FIELD = 2 ** 29 - 1
const MAX_VARINT_BYTES = 10

/** A varint as an int64, or the content of a length-delimited field. */
type Value = bigint | Uint8Array

function malformed(why = 'cannot parse invalid wire-format data'): StatusError {
  const text = `grpc: error unmarshalling request: proto: ${why}`
  return new StatusError({ code: Code.Internal, text })
}

/** A position in a message. Every method throws `malformed()` for invalid input. */
class Cursor {
  readonly #bytes: Uint8Array
  #at = 0

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes
  }

  get isDone(): boolean {
    return this.#at >= this.#bytes.length
  }

  /** An unsigned varint. Exact up to 2^53, which is enough for tags and lengths. */
  number(): number {
    let value = 0
    for (let i = 0, scale = 1; i < MAX_VARINT_BYTES; i++, scale *= 128) {
      const byte = this.#bytes[this.#at++]
      if (byte === undefined || (i === MAX_VARINT_BYTES - 1 && byte > 1)) break
      value += (byte & 0x7f) * scale
      if (byte < 0x80) return value
    }
    throw malformed()
  }

  int64(): bigint {
    const start = this.#at
    const value = this.number()
    if (Number.isSafeInteger(value)) return BigInt(value)
    const bytes = this.#bytes.subarray(start, this.#at)
    const exact = bytes.reduceRight((sum, byte) => (sum << 7n) | BigInt(byte & 0x7f), 0n)
    return BigInt.asIntN(64, exact)
  }

  /** The value of a field. Null for the wire types that etcd's messages do not use. */
  value(type: number): Value | null {
    if (type === VARINT) return this.int64()
    if (type === BYTES) return this.#take(this.number())
    if (type === FIXED64) this.#take(8)
    else if (type === FIXED32) this.#take(4)
    else if (type !== START_GROUP && type !== END_GROUP) throw malformed()
    return null
  }

  #take(length: number): Uint8Array {
    if (length > this.#bytes.length - this.#at) throw malformed()
    this.#at += length
    return this.#bytes.subarray(this.#at - length, this.#at)
  }
}

/** Calls `visit` for each varint and length-delimited field, in order. Throws `malformed()`. */
export function forEachField(
  message: Uint8Array,
  visit: (field: number, value: Value) => void,
): void {
  const cursor = new Cursor(message)
  const groups: number[] = []
  while (!cursor.isDone) {
    const tag = cursor.number()
    const [field, type] = [Math.floor(tag / 8), tag % 8]
    if (field < 1 || field > MAX_FIELD) throw malformed()
    const value = cursor.value(type)
    if (type === START_GROUP) groups.push(field)
    else if (type === END_GROUP && groups.pop() !== field) throw malformed()
    else if (value !== null && groups.length === 0) visit(field, value)
  }
  if (groups.length > 0) throw malformed()
}

/** Calls `visit` for each varint of a packed field. Throws `malformed()`. */
export function forEachPacked(packed: Uint8Array, visit: (value: bigint) => void): void {
  for (const cursor = new Cursor(packed); !cursor.isDone; ) visit(cursor.int64())
}

/** Field numbers above this are unknown in all messages that the port reads. */
const MAX_KNOWN_FIELD = 15
const NOTHING = new Uint8Array(0)
const utf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })

/** The last value of each field of a message. A value of the wrong wire type is ignored. */
export class Fields {
  readonly #numbers: bigint[] = []
  readonly #bytes: Uint8Array[] = []

  /** Throws `malformed()`. */
  constructor(message: Uint8Array = NOTHING) {
    forEachField(message, (field, value) => {
      if (field > MAX_KNOWN_FIELD) return
      if (typeof value === 'bigint') this.#numbers[field] = value
      else this.#bytes[field] = value
    })
  }

  number(field: number): bigint {
    return this.#numbers[field] ?? 0n
  }

  bytes(field: number): Uint8Array | undefined {
    return this.#bytes[field]
  }

  /** Throws `malformed()` for invalid UTF-8. */
  string(field: number): string {
    try {
      return utf8.decode(this.bytes(field))
    } catch {
      throw malformed('string field contains invalid UTF-8')
    }
  }

  /** A missing submessage is an empty one. Throws `malformed()`. */
  message(field: number): Fields {
    return new Fields(this.bytes(field))
  }
}
