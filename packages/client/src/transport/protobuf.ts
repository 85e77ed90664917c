/** A table-driven protobuf encoder and decoder. */
import { malformedResponseError } from '../base/errors.ts'
import { defaultValue, type Field, type Fields, type Input, type Message } from '../base/wire.ts'

const VARINT = 0
const FIXED64 = 1
const BYTES = 2
const START_GROUP = 3
const END_GROUP = 4
const FIXED32 = 5

const encoder = new TextEncoder()
const decoder = new TextDecoder()
const INITIAL_SIZE = 1024
/** Varints below this value are handled as numbers, which is much faster than using bigints. */
const MAX_FAST_VARINT = 2 ** 49

/**
 * Writes a buffer from back to front. This way, a message's length is already known when its length
 * prefix is written.
 */
class Writer {
  #buffer = new Uint8Array(INITIAL_SIZE)
  #offset = INITIAL_SIZE

  /** The number of bytes written. */
  get length(): number {
    return this.#buffer.length - this.#offset
  }

  finish(): Uint8Array {
    return this.#buffer.subarray(this.#offset)
  }

  bytes(bytes: Uint8Array): void {
    this.#reserve(bytes.length)
    this.#buffer.set(bytes, this.#offset)
  }

  varint(value: number | bigint): void {
    if (value >= MAX_FAST_VARINT || value < 0) {
      this.#longVarint(BigInt.asUintN(64, BigInt(value)))
      return
    }
    let rest = Number(value)
    let size = 1
    for (let limit = 128; rest >= limit; limit *= 128) size++
    this.#reserve(size)
    let offset = this.#offset
    for (; size > 1; size--) {
      this.#buffer[offset++] = (rest % 128) | 128
      rest = Math.floor(rest / 128)
    }
    this.#buffer[offset] = rest
  }

  #longVarint(value: bigint): void {
    const bytes: number[] = []
    for (; value > 127n; value >>= 7n) bytes.push(Number(value & 127n) | 128)
    this.bytes(Uint8Array.from([...bytes, Number(value)]))
  }

  /** Reserves `size` bytes in front of the data written so far, growing the buffer if needed. */
  #reserve(size: number): void {
    if (size > this.#offset) {
      const { length } = this
      const larger = new Uint8Array(Math.max(this.#buffer.length * 2, length + size * 2))
      larger.set(this.finish(), larger.length - length)
      this.#offset = larger.length - length
      this.#buffer = larger
    }
    this.#offset -= size
  }
}

const malformed = () => malformedResponseError('is truncated, or is not valid protobuf')

/** A cursor over an encoded message. */
class Reader {
  readonly #bytes: Uint8Array
  #offset = 0

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes
  }

  get isAtEnd(): boolean {
    return this.#offset >= this.#bytes.length
  }

  varint(): number {
    let value = 0
    for (let scale = 1; scale < 2 ** 64 && !this.isAtEnd; scale *= 128) {
      const byte = this.#bytes[this.#offset++] as number
      value += (byte & 127) * scale
      if (byte < 128) return value
    }
    throw malformed()
  }

  /** Reads a 64-bit varint. */
  long(): bigint {
    const start = this.#offset
    const value = this.varint()
    // Up to seven bytes (49 bits) fit in a number without loss of precision.
    if (this.#offset - start <= 7) return BigInt(value)
    let exact = 0n
    for (let i = this.#offset - 1; i >= start; i--)
      exact = (exact << 7n) | BigInt((this.#bytes[i] ?? 0) & 127)
    return exact
  }

  /** Reads a length-delimited field. Returns a view of the message's buffer, not a copy. */
  delimited(): Uint8Array {
    return this.#take(this.varint())
  }

  /** Skips a field's value. A group ends with a tag of its own, and may contain other groups. */
  skip(wireType: number): void {
    for (let depth = 0; ; wireType = this.varint() % 8) {
      if (wireType === VARINT) this.varint()
      else if (wireType === BYTES) this.delimited()
      else if (wireType === FIXED64) this.#take(8)
      else if (wireType === FIXED32) this.#take(4)
      else if (wireType === START_GROUP) depth++
      else if (wireType === END_GROUP && depth > 0) depth--
      else throw malformed()
      if (depth === 0) return
    }
  }

  #take(length: number): Uint8Array {
    this.#offset += length
    if (this.#offset > this.#bytes.length) throw malformed()
    return this.#bytes.subarray(this.#offset - length, this.#offset)
  }
}

/** A message's fields, as a list and by field number. Built once per message type. */
interface Table {
  readonly list: readonly (readonly [name: string, field: Field])[]
  readonly byNumber: ReadonlyMap<number, readonly [name: string, field: Field]>
}

const tables = new WeakMap<Fields, Table>()

function tableOf(fields: Fields): Table {
  let table = tables.get(fields)
  if (table === undefined) {
    const list = Object.entries(fields)
    table = { list, byNumber: new Map(list.map((item) => [item[1][0], item])) }
    tables.set(fields, table)
  }
  return table
}

function isPacked([, type]: Field): boolean {
  return typeof type !== 'function' && type !== 'bytes' && type !== 'string'
}

export function encode<T>(message: Message<T>, value: Input<T>): Uint8Array {
  const writer = new Writer()
  write(writer, message as Fields, value as Readonly<Record<string, unknown>>)
  return writer.finish()
}

/** Writes the fields in reverse order, because the writer works back to front. */
function write(writer: Writer, fields: Fields, value: Readonly<Record<string, unknown>>): void {
  const { list } = tableOf(fields)
  for (let i = list.length - 1; i >= 0; i--) {
    const [name, field] = list[i] as Table['list'][number]
    const fieldValue = value[name]
    if (fieldValue === undefined) continue
    if (field[2] !== 'list') writeField(writer, field, fieldValue)
    else if (isPacked(field)) {
      const { length } = writer
      for (const item of (fieldValue as readonly unknown[]).toReversed())
        writeScalar(writer, field, item)
      writer.varint(writer.length - length)
      writer.varint(field[0] * 8 + BYTES)
    } else
      for (const item of (fieldValue as readonly unknown[]).toReversed())
        writeField(writer, field, item)
  }
}

function writeField(writer: Writer, field: Field, value: unknown): void {
  const [number, type] = field
  if (isPacked(field)) writeScalar(writer, field, value)
  else {
    const { length } = writer
    if (typeof type === 'function') write(writer, type(), value as Record<string, unknown>)
    else writer.bytes(type === 'string' ? encoder.encode(value as string) : (value as Uint8Array))
    writer.varint(writer.length - length)
  }
  writer.varint(number * 8 + (isPacked(field) ? VARINT : BYTES))
}

function writeScalar(writer: Writer, [, type]: Field, value: unknown): void {
  if (typeof type === 'object') writer.varint(type.indexOf(value as string))
  else writer.varint(type === 'bool' ? Number(value) : (value as number | bigint))
}

/** Decodes a message, and ignores unknown fields. Throws a QuorateError if it is malformed. */
export function decode<T>(message: Message<T>, bytes: Uint8Array): T {
  const { list, byNumber } = tableOf(message as Fields)
  const result: Record<string, unknown> = {}
  for (const [name, field] of list) {
    const zero = defaultValue(field)
    if (zero !== undefined) result[name] = zero
  }
  const reader = new Reader(bytes)
  while (!reader.isAtEnd) {
    const tag = reader.varint()
    if (tag < 8) throw malformed()
    const wireType = tag % 8
    const [name, field] = byNumber.get(Math.floor(tag / 8)) ?? []
    if (name === undefined || field === undefined) reader.skip(wireType)
    else if (wireType === (isPacked(field) ? VARINT : BYTES)) {
      if (field[2] === 'list') (result[name] as unknown[]).push(read(reader, field))
      else result[name] = read(reader, field)
    } else if (wireType === BYTES && field[2] === 'list')
      for (const inner = new Reader(reader.delimited()); !inner.isAtEnd; )
        (result[name] as unknown[]).push(read(inner, field))
    // As in other implementations, a field of another wire type is an unknown field.
    else reader.skip(wireType)
  }
  return result as T
}

function read(reader: Reader, [, type]: Field): unknown {
  if (typeof type === 'function') return decode(type() as never, reader.delimited())
  if (typeof type === 'object') return type[reader.varint()]
  switch (type) {
    case 'bytes':
      // Copy the bytes, so that keeping one value does not retain the whole message.
      return reader.delimited().slice()
    case 'string':
      return decoder.decode(reader.delimited())
    case 'bool':
      return reader.varint() !== 0
    case 'uint32':
      return reader.varint()
    case 'int64':
      return BigInt.asIntN(64, reader.long())
    case 'uint64':
      return BigInt.asUintN(64, reader.long())
  }
}
