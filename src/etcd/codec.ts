/**
 * Encodes and decodes etcd's messages by field name, using the same table as the JSON codec. The
 * busiest messages have faster, hand-written codecs in requests.ts, responses.ts and watch.ts.
 */
import { EMPTY } from '../base/bytes.ts'
import type { MessageName, Messages } from '../proto/generated/etcd-schema.ts'
import { type Field, Kind, message } from '../proto/json/schema.ts'
import { BYTES, ReverseWriter, VARINT, WireReader } from '../proto/wire.ts'

export type { Messages }

/** A value to encode. Any field may be absent or null, and a 64-bit integer may be a number. */
export type Input<T> = T extends bigint
  ? bigint | number
  : T extends Uint8Array | string | number | boolean
    ? T
    : T extends readonly (infer Item)[]
      ? readonly Input<Item>[]
      : { readonly [K in keyof T]?: Input<T[K]> | null | undefined }

type Values = Record<string, unknown>

const SCALARS = {
  [Kind.bytes]: { zero: EMPTY, read: (r) => r.bytes() },
  [Kind.string]: { zero: '', read: (r) => r.string() },
  [Kind.bool]: { zero: false, read: (r) => r.bool() },
  [Kind.int64]: { zero: 0n, read: (r) => r.int64() },
  [Kind.uint64]: { zero: 0n, read: (r) => r.uint64() },
  // Not truncated to 32 bits, so that an oversized value fails the caller's range check.
  [Kind.uint32]: { zero: 0, read: (r) => Number(r.uint64()) },
  [Kind.enum]: { zero: 0, read: (r) => r.int32() },
} satisfies Record<number, { zero: unknown; read: (r: WireReader) => unknown }>

/**
 * Decodes a message, and skips unknown fields. Bytes are views into `bytes`. Throws `malformed()`
 * if the encoding is invalid.
 *
 * If a submessage occurs twice, the last one wins, although protobuf would merge them. Log entries
 * are decoded with this function, and every release must apply them in the same way.
 */
export function decode<N extends MessageName>(name: N, bytes: Uint8Array): Messages[N] {
  const { fields, byNumber } = message(name)
  const values: Values = {}
  for (const { jsonName, kind, repeated, oneof } of fields)
    if (repeated) values[jsonName] = []
    else if (kind !== Kind.message && oneof === null) values[jsonName] = SCALARS[kind].zero
  for (const r = new WireReader(bytes); !r.done; ) {
    const tag = r.tag()
    const field = byNumber[tag >>> 3]
    const list = field?.repeated ? (values[field.jsonName] as unknown[]) : null
    if (field === undefined) r.skip(tag & 7)
    else if ((tag & 7) === wireTypeOf(field)) {
      if (field.oneof !== null)
        for (const { oneof, jsonName } of fields) if (oneof === field.oneof) delete values[jsonName]
      if (list === null) values[field.jsonName] = read(r, field)
      else list.push(read(r, field))
    } else if ((tag & 7) === BYTES && list !== null)
      for (const packed = new WireReader(r.bytes()); !packed.done; ) list.push(read(packed, field))
    else r.skip(tag & 7)
  }
  return values as Messages[N]
}

/** Converts a decoded integer to a number, clamped to the safe integer range. */
export function clamp(n: bigint): number {
  return Math.max(-Number.MAX_SAFE_INTEGER, Math.min(Number.MAX_SAFE_INTEGER, Number(n)))
}

function wireTypeOf({ kind }: Field): number {
  return kind === Kind.bytes || kind === Kind.string || kind === Kind.message ? BYTES : VARINT
}

function read(r: WireReader, { kind, messageName }: Field): unknown {
  if (kind !== Kind.message) return SCALARS[kind].read(r)
  return decode(messageName as MessageName, r.bytes())
}

/** Encodes a message. Zero values are omitted, except in a list or a oneof. */
export function encode<N extends MessageName>(name: N, values: Input<Messages[N]>): Uint8Array {
  const w = new ReverseWriter()
  writeFields(w, name, values as Values)
  return w.finish()
}

function writeFields(w: ReverseWriter, name: MessageName, values: Values): void {
  for (const field of message(name).fields.toReversed()) {
    const value = values[field.jsonName] ?? null
    if (value === null) continue
    if (field.repeated) for (const item of (value as unknown[]).toReversed()) write(w, field, item)
    else if (field.oneof !== null || (value instanceof Uint8Array ? value.length > 0 : value))
      write(w, field, value)
  }
}

function write(w: ReverseWriter, { number, kind, messageName }: Field, value: unknown): void {
  const { mark } = w
  if (messageName !== null) {
    writeFields(w, messageName, value as Values)
    w.submessage(number, mark)
  } else if (kind === Kind.string) w.stringPresent(number, value as string)
  else if (kind === Kind.bytes) w.bytesPresent(number, value as Uint8Array)
  else if (typeof value === 'number' && value !== 0) w.number(number, value)
  else w.bigintPresent(number, BigInt(value as bigint | boolean | 0))
}
