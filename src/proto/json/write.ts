/**
 * Converts a protobuf response to JSON in one pass.
 *
 * The output matches etcd's gateway:
 * - Field names are spelled as in etcd.proto.
 * - Zero values are omitted, but a message field that is set is kept even if it is empty
 *   (`"header":{}`).
 * - 64-bit integers are written as strings, bytes as padded base64, and enums by name.
 *
 * Fields are written in wire order. The elements of a repeated field must be adjacent in the input.
 */

import { Scratch } from '../scratch.ts'
import { BYTES, malformed, VARINT, WireReader } from '../wire.ts'
import { type Field, Kind, type MessageName, type MessageSchema, message } from './schema.ts'

const ascii = new TextEncoder()
const BASE64 = ascii.encode('ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/')
const TRUE = ascii.encode('true')
const FALSE = ascii.encode('false')
const HEX = ascii.encode('0123456789abcdef')
const ESCAPES: Readonly<Record<number, number>> = {
  8: 0x62,
  9: 0x74,
  10: 0x6e,
  12: 0x66,
  13: 0x72,
  34: 0x22,
  92: 0x5c,
}
const QUOTE = 0x22
const MAX_SAFE = BigInt(Number.MAX_SAFE_INTEGER)

const out = new Scratch()

function byte(b: number): void {
  out.reserve(1)
  out.buf[out.pos++] = b
}

/** Writes a non-negative safe integer in decimal. */
function digits(n: number): void {
  out.reserve(17)
  let size = 1
  for (let m = 10; m <= n; m *= 10) size++
  const { buf } = out
  let at = out.pos + size
  out.pos = at
  while (n > 0x7fffffff) {
    const rest = Math.floor(n / 10)
    buf[--at] = 0x30 + (n - rest * 10)
    n = rest
  }
  do {
    const rest = (n / 10) | 0
    buf[--at] = 0x30 + (n - rest * 10)
    n = rest
  } while (n > 0)
}

/**
 * Caches the decimal form of IDs that are too large for a double. This pays off because the same
 * few cluster and member IDs appear in every response.
 */
const idDigits = new Map<bigint, Uint8Array>()
const MAX_IDS = 64

function bigDigits(v: bigint): void {
  let text = idDigits.get(v)
  if (text === undefined) {
    text = ascii.encode(String(v))
    if (idDigits.size >= MAX_IDS) idDigits.clear()
    idDigits.set(v, text)
  }
  out.copy(text)
}

function integer(v: bigint | number): void {
  if (typeof v === 'number') {
    if (v < 0) byte(0x2d)
    digits(Math.abs(v))
  } else if (v >= -MAX_SAFE && v <= MAX_SAFE) integer(Number(v))
  else bigDigits(v)
}

function base64(bytes: Uint8Array, from: number, to: number): void {
  out.reserve(Math.ceil((to - from) / 3) * 4 + 2)
  const { buf } = out
  let w = out.pos
  let p = from
  buf[w++] = QUOTE
  for (const last = to - 2; p < last; p += 3) {
    const v =
      ((bytes[p] as number) << 16) | ((bytes[p + 1] as number) << 8) | (bytes[p + 2] as number)
    buf[w] = BASE64[v >> 18] as number
    buf[w + 1] = BASE64[(v >> 12) & 63] as number
    buf[w + 2] = BASE64[(v >> 6) & 63] as number
    buf[w + 3] = BASE64[v & 63] as number
    w += 4
  }
  if (p < to) {
    const a = bytes[p] as number
    const b = p + 1 < to ? (bytes[p + 1] as number) : 0
    buf[w++] = BASE64[a >> 2] as number
    buf[w++] = BASE64[((a & 3) << 4) | (b >> 4)] as number
    buf[w++] = p + 1 < to ? (BASE64[(b & 15) << 2] as number) : 0x3d
    buf[w++] = 0x3d
  }
  buf[w++] = QUOTE
  out.pos = w
}

/** Writes UTF-8 text as a JSON string. */
function string(bytes: Uint8Array): void {
  out.reserve(bytes.length * 6 + 2)
  const { buf } = out
  let w = out.pos
  buf[w++] = QUOTE
  for (const c of bytes) {
    if (c >= 0x20 && c !== QUOTE && c !== 0x5c && c !== 0x7f) buf[w++] = c
    else {
      buf[w++] = 0x5c
      const short = ESCAPES[c]
      if (short !== undefined) buf[w++] = short
      else {
        buf[w++] = 0x75
        buf[w++] = 0x30
        buf[w++] = 0x30
        buf[w++] = HEX[c >> 4] as number
        buf[w++] = HEX[c & 15] as number
      }
    }
  }
  buf[w++] = QUOTE
  out.pos = w
}

/**
 * Writes a field's value. Returns false if it was omitted because it is zero and `keepZero` is not
 * set.
 */
function value(r: WireReader, field: Field, keepZero: boolean): boolean {
  switch (field.kind) {
    case Kind.bytes: {
      const end = r.submessage()
      if (end === r.pos && !keepZero) return false
      key(field)
      base64(r.buf, r.pos, end)
      r.pos = end
      return true
    }
    case Kind.string: {
      const text = r.bytes()
      if (text.length === 0 && !keepZero) return false
      key(field)
      string(text)
      return true
    }
    case Kind.bool: {
      const b = r.bool()
      if (!b && !keepZero) return false
      key(field)
      out.copy(b ? TRUE : FALSE)
      return true
    }
    case Kind.int64:
    case Kind.uint64: {
      let v: number | bigint = 0
      const at = r.pos
      v = r.int64Clamped()
      if (
        v === Number.MAX_SAFE_INTEGER ||
        v === -Number.MAX_SAFE_INTEGER ||
        (v < 0 && field.kind === Kind.uint64)
      ) {
        r.pos = at
        v = field.kind === Kind.uint64 ? r.uint64() : r.int64()
      }
      if (v === 0 && !keepZero) return false
      key(field)
      byte(QUOTE)
      integer(v)
      byte(QUOTE)
      return true
    }
    case Kind.uint32: {
      const v = r.uint32()
      if (v === 0 && !keepZero) return false
      key(field)
      digits(v)
      return true
    }
    case Kind.enum: {
      const v = r.int32()
      if (v === 0 && !keepZero) return false
      key(field)
      const name = field.enumNames[v]
      if (name === undefined) integer(v)
      else string(ascii.encode(name))
      return true
    }
    case Kind.message:
      key(field)
      submessage(r, message(field.messageName as MessageName))
      return true
  }
}

/** Whether the next field is the object's first, and so needs no comma. */
let first = true

/**
 * Writes a field's name and colon. Does nothing for a list element, because the name is written
 * once per list.
 */
function key(field: Field): void {
  if (field.repeated) return
  name(field)
}

function name(field: Field): void {
  out.copy(first ? field.jsonKey.subarray(1) : field.jsonKey)
  first = false
}

/** Writes a length-prefixed message as an object. */
function submessage(r: WireReader, type: MessageSchema): void {
  const outer = r.end
  const outerFirst = first
  r.end = r.submessage()
  object(r, type)
  r.end = outer
  first = outerFirst
}

function object(r: WireReader, type: MessageSchema): void {
  byte(0x7b)
  first = true
  let list: Field | undefined
  while (!r.done) {
    const tag = r.tag()
    const field = type.byNumber[tag >>> 3]
    if (field === undefined) {
      r.skip(tag & 7)
      continue
    }
    if (list !== undefined && field !== list) {
      byte(0x5d)
      list = undefined
    }
    const delimited = field.kind <= Kind.string || field.kind === Kind.message
    const packed = field.repeated && !delimited && (tag & 7) === BYTES
    if (!packed && (tag & 7) !== (delimited ? BYTES : VARINT)) throw malformed()
    if (!field.repeated) {
      value(r, field, field.oneofBits !== 0)
      continue
    }
    // Repeated numbers may be packed into one length-delimited field.
    const end = packed ? r.submessage() : r.pos + 1
    while (r.pos < end) {
      if (list === undefined) {
        name(field)
        byte(0x5b)
        list = field
      } else byte(0x2c)
      value(r, field, true)
      if (!packed) break
    }
  }
  if (list !== undefined) byte(0x5d)
  byte(0x7d)
}

function write(
  type: MessageSchema,
  wire: Uint8Array,
  from: number,
  to: number,
): Uint8Array<ArrayBuffer> {
  try {
    // Reserve the space up front, assuming that a large message is mostly base64. Growing the
    // buffer by doubling could take three times as much memory.
    out.reserve(Math.ceil((to - from) * 1.4))
    object(new WireReader(wire, from, to), type)
    return out.take()
  } finally {
    out.reset()
  }
}

/** Converts a message to JSON, exactly as etcd's gateway does. */
export function writeJSON(messageName: MessageName, wire: Uint8Array): Uint8Array<ArrayBuffer> {
  return write(message(messageName), wire, 0, wire.length)
}

/**
 * Converts a paginated response to JSON. The first page contains all fields, including the first
 * elements of the paginated field. Later pages contain only more elements. Concatenating the output
 * gives the same JSON as converting the full response. Any fields that follow the paginated field
 * are held back until the end.
 */
export class PagedJSON {
  readonly #type: MessageSchema
  readonly #field: Field
  #tail: Uint8Array = new Uint8Array(0)
  /**
   * Whether any element has been written. With `#empty`, it determines how the next chunk starts.
   */
  #hasElements = false
  #empty = true

  constructor(messageName: MessageName, fieldName: string) {
    this.#type = message(messageName)
    const field = this.#type.fields.find((f) => f.name === fieldName)
    if (field === undefined || !field.repeated)
      throw new Error(`no repeated field ${fieldName} in ${messageName}`)
    this.#field = field
  }

  /** Returns the JSON up to the last element of the first page. */
  first(wire: Uint8Array): Uint8Array<ArrayBuffer> {
    const r = new WireReader(wire)
    let end = 0
    while (!r.done) {
      const tag = r.tag()
      const field = this.#type.byNumber[tag >>> 3]
      if (field !== undefined && field.number > this.#field.number) break
      this.#hasElements ||= field === this.#field
      r.skip(tag & 7)
      end = r.pos
    }
    const head = write(this.#type, wire, 0, end)
    this.#tail = write(this.#type, wire, end, wire.length)
    this.#empty = head.length === 2
    // Strip the closing `]}`, or just `}` if there are no elements.
    return head.subarray(0, head.length - (this.#hasElements ? 2 : 1))
  }

  /** Returns the elements of a later page. */
  more(wire: Uint8Array): Uint8Array<ArrayBuffer> {
    const page = write(this.#type, wire, 0, wire.length)
    if (page.length === 2) return new Uint8Array(0)
    // The page is `{"name":[elements]}`. A comma replaces the `[` if the list has already started,
    // and the `{` otherwise.
    const comma = this.#hasElements ? this.#field.jsonKey.length : 0
    page[comma] = 0x2c
    const start = this.#empty ? 1 : comma
    this.#hasElements = true
    this.#empty = false
    return page.subarray(start, page.length - 2)
  }

  /** Returns the end of the document. */
  last(): Uint8Array {
    const list = this.#hasElements ? ']' : ''
    const tail = new TextDecoder().decode(this.#tail)
    return ascii.encode(
      tail === '{}' ? `${list}}` : `${list}${this.#empty ? '' : ','}${tail.slice(1)}`,
    )
  }
}
