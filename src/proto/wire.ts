/**
 * Reads and writes protobuf's wire format without creating intermediate objects. etcd has only a
 * few messages and they are mostly flat, which makes it practical to handle fields directly when
 * converting to the store's types (etcd/convert.ts) and to JSON (proto/json/protojson.ts). With
 * this approach, a put takes well under a microsecond, and 64-bit integers are not implicitly
 * converted to doubles.
 */
import { EMPTY, textOf } from '../base/bytes.ts'
import { Code, EtcdError } from '../errors/index.ts'

/** Wire types. */
export const VARINT = 0
const FIXED64 = 1
export const BYTES = 2
const START_GROUP = 3
const END_GROUP = 4
const FIXED32 = 5

const TWO28 = 0x10000000
const encoder = new TextEncoder()

/** Creates the error for an invalid protobuf message. The text matches Go's. */
export function malformed(): EtcdError {
  return new EtcdError(Code.Internal, 'proto: cannot parse invalid wire-format data')
}

/**
 * Decodes one of Quorate's own messages. Throws `malformed()` if the bytes are truncated or come
 * from an incompatible version.
 */
export function decodeMessage<T>(
  type: { readonly decode: (bytes: Uint8Array) => T },
  bytes: Uint8Array,
): T {
  try {
    return type.decode(bytes)
  } catch {
    throw malformed()
  }
}

/**
 * Reads protobuf fields from a buffer. Byte fields are returned as views, so holding on to a field
 * keeps the whole buffer in memory. Throws `malformed()` on truncated input or an overlong varint.
 */
export class WireReader {
  readonly buf: Uint8Array
  pos: number
  end: number
  // The last varint read, split into 28, 28 and 8 bits.
  #low = 0
  #mid = 0
  #high = 0

  constructor(buf: Uint8Array, pos = 0, end = buf.length) {
    this.buf = buf
    this.pos = pos
    this.end = end
  }

  get done(): boolean {
    return this.pos >= this.end
  }

  #byte(): number {
    if (this.pos >= this.end) throw malformed()
    return this.buf[this.pos++] as number
  }

  #varint(): void {
    let b = this.#byte()
    let part = b & 0x7f
    this.#mid = 0
    this.#high = 0
    if (b < 0x80) {
      this.#low = part
      return
    }
    for (let shift = 7; shift < 28; shift += 7) {
      b = this.#byte()
      part |= (b & 0x7f) << shift
      if (b < 0x80) {
        this.#low = part
        return
      }
    }
    this.#low = part
    part = 0
    for (let shift = 0; shift < 28; shift += 7) {
      b = this.#byte()
      part |= (b & 0x7f) << shift
      if (b < 0x80) {
        this.#mid = part
        return
      }
    }
    this.#mid = part
    b = this.#byte()
    part = b & 0x7f
    if (b >= 0x80) {
      b = this.#byte()
      if (b > 1) throw malformed()
      part |= b << 7
    }
    this.#high = part
  }

  /** Reads a tag: `fieldNumber << 3 | wireType`. It has 32 bits, so shift it with `>>>`. */
  tag(): number {
    this.#varint()
    const tag = this.#mid * TWO28 + this.#low
    if (this.#mid > 0xf || this.#high !== 0 || tag < 8) throw malformed()
    return tag
  }

  bool(): boolean {
    this.#varint()
    return this.#low !== 0 || this.#mid !== 0 || this.#high !== 0
  }

  /** Reads an int32 or an enum from the low 32 bits. */
  int32(): number {
    this.#varint()
    return this.#low | ((this.#mid & 0xf) << 28)
  }

  /** Reads a uint32 from the low 32 bits. */
  uint32(): number {
    return this.int32() >>> 0
  }

  /** Reads an int64 as a number, clamped to ±Number.MAX_SAFE_INTEGER. */
  int64Clamped(): number {
    this.#varint()
    if (this.#high === 0 && this.#mid < 0x2000000) return this.#mid * TWO28 + this.#low
    if (this.#high < 0x80) return Number.MAX_SAFE_INTEGER
    const inverted =
      ((0xff - this.#high) * TWO28 + (TWO28 - 1 - this.#mid)) * TWO28 + (TWO28 - 1 - this.#low)
    return Math.max(-1 - inverted, -Number.MAX_SAFE_INTEGER)
  }

  int64(): bigint {
    const u = this.uint64()
    return u < 0x8000000000000000n ? u : BigInt.asIntN(64, u)
  }

  uint64(): bigint {
    this.#varint()
    if (this.#high === 0 && this.#mid < 0x2000000) return BigInt(this.#mid * TWO28 + this.#low)
    return (BigInt(this.#high * TWO28 + this.#mid) << 28n) | BigInt(this.#low)
  }

  /** Reads a length prefix and checks it against the remaining bytes. */
  #length(): number {
    this.#varint()
    const n = this.#mid * TWO28 + this.#low
    if (this.#high !== 0 || n > this.end - this.pos) throw malformed()
    return n
  }

  bytes(): Uint8Array {
    const n = this.#length()
    if (n === 0) return EMPTY
    const from = this.pos
    this.pos += n
    return this.buf.subarray(from, this.pos)
  }

  string(): string {
    return textOf(this.bytes())
  }

  /**
   * Reads a length prefix and returns the submessage's end offset. Set `end` to this offset while
   * reading the submessage.
   */
  submessage(): number {
    return this.#length() + this.pos
  }

  skip(wireType: number): void {
    if (wireType === VARINT) this.#varint()
    else if (wireType === BYTES) this.pos = this.submessage()
    else if (wireType === FIXED64 || wireType === FIXED32) {
      this.pos += wireType === FIXED64 ? 8 : 4
      if (this.pos > this.end) throw malformed()
    } else if (wireType === START_GROUP) this.#skipGroup()
    else throw malformed()
  }

  /** Counts nested groups instead of recursing, so that the input cannot overflow the stack. */
  #skipGroup(): void {
    for (let depth = 1; depth > 0; ) {
      const wireType = this.tag() & 7
      if (wireType === START_GROUP) depth++
      else if (wireType === END_GROUP) depth--
      else this.skip(wireType)
    }
  }
}

/**
 * Writes a message from back to front. Each length prefix is written after its contents, which
 * avoids having to measure or move anything. Callers must write fields in descending order. As in
 * proto3, zero values are omitted.
 */
export class ReverseWriter {
  #buf: Uint8Array
  #pos: number

  constructor(capacity = 256) {
    this.#buf = new Uint8Array(capacity)
    this.#pos = capacity
  }

  /** Returns the message in a buffer of exactly its size. */
  finish(): Uint8Array {
    return this.#pos === 0 ? this.#buf : this.#buf.slice(this.#pos)
  }

  /** Like `finish`, but avoids the copy if the buffer is nearly full. */
  view(): Uint8Array {
    return this.#pos * 8 < this.#buf.length ? this.#buf.subarray(this.#pos) : this.finish()
  }

  /**
   * The number of bytes written so far. Save this before writing a submessage's fields, then pass
   * it to `submessage`.
   */
  get mark(): number {
    return this.#buf.length - this.#pos
  }

  #reserve(n: number): void {
    if (this.#pos >= n) return
    const used = this.#buf.length - this.#pos
    const grown = new Uint8Array(Math.max(this.#buf.length * 2, used + n))
    grown.set(this.#buf.subarray(this.#pos), grown.length - used)
    this.#pos = grown.length - used
    this.#buf = grown
  }

  /** Writes a varint below 2^53. */
  #varint(n: number): void {
    let size = 1
    for (let m = n; m >= 128; m = Math.floor(m / 128)) size++
    this.#reserve(size)
    let at = this.#pos - size
    this.#pos = at
    while (n > 0x7fffffff) {
      this.#buf[at++] = (n % 128) | 0x80
      n = Math.floor(n / 128)
    }
    while (n > 127) {
      this.#buf[at++] = (n & 0x7f) | 0x80
      n >>>= 7
    }
    this.#buf[at] = n
  }

  /** Writes a varint of 2^28 or more. It is split once, because each bigint operation allocates. */
  #varint64(u: bigint): void {
    this.#varint(Number(u >> 28n))
    this.#reserve(4)
    const low = Number(u & 0xfffffffn)
    for (let shift = 21; shift >= 0; shift -= 7) this.#buf[--this.#pos] = (low >> shift) | 0x80
  }

  #tag(field: number, wireType: number): void {
    this.#varint(field * 8 + wireType)
  }

  bool(field: number, v: boolean): void {
    if (!v) return
    this.#varint(1)
    this.#tag(field, VARINT)
  }

  /** Writes an integer field whose value is a safe integer, which may be negative. */
  number(field: number, v: number): void {
    if (v === 0) return
    if (v > 0) this.#varint(v)
    else this.#varint64(BigInt.asUintN(64, BigInt(v)))
    this.#tag(field, VARINT)
  }

  /** Writes a full-width int64 or uint64. */
  bigint(field: number, v: bigint): void {
    if (v === 0n) return
    this.bigintPresent(field, v)
  }

  /** Like `bigint`, but writes the field even if it is zero. Use this for oneof fields. */
  bigintPresent(field: number, v: bigint): void {
    if (v >= 0n && v <= 0x1fffffffffffffn) this.#varint(Number(v))
    else this.#varint64(BigInt.asUintN(64, v))
    this.#tag(field, VARINT)
  }

  bytes(field: number, v: Uint8Array): void {
    if (v.length !== 0) this.bytesPresent(field, v)
  }

  /** Like `bytes`, but writes the field even if it is empty. Use this for list elements. */
  bytesPresent(field: number, v: Uint8Array): void {
    this.#reserve(v.length)
    this.#pos -= v.length
    this.#buf.set(v, this.#pos)
    this.#varint(v.length)
    this.#tag(field, BYTES)
  }

  string(field: number, v: string): void {
    if (v !== '') this.bytesPresent(field, encoder.encode(v))
  }

  stringPresent(field: number, v: string): void {
    this.bytesPresent(field, encoder.encode(v))
  }

  /**
   * Wraps everything written since `mark` in a submessage. The field is written even if the
   * submessage is empty, to show that it is set.
   */
  submessage(field: number, mark: number): void {
    this.#varint(this.#buf.length - this.#pos - mark)
    this.#tag(field, BYTES)
  }
}
