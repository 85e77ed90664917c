/** Generates protobuf messages, each with and without fields that its schema does not have. */
import protobuf from 'protobufjs'
import fc from './fast-check.ts'

/** Two encodings of one message. */
export interface Encodings {
  readonly known: readonly number[]
  /** Has unknown fields before, between and after the known ones, at every depth. */
  readonly extended: readonly number[]
}

const [VARINT, FIXED64, BYTES, START_GROUP, END_GROUP, FIXED32] = [0, 1, 2, 3, 4, 5]
const MAX_FIELD = 2 ** 29 - 1

function varint(value: number | bigint): number[] {
  const n = BigInt(value)
  return n < 128n ? [Number(n)] : [Number(n & 127n) | 128, ...varint(n >> 7n)]
}

const tag = (field: number, wireType: number) => varint(field * 8 + wireType)
const delimited = (field: number, bytes: readonly number[]) => [
  ...tag(field, BYTES),
  ...varint(bytes.length),
  ...bytes,
]
const bytesOf = (minLength: number, maxLength: number) =>
  fc.uint8Array({ minLength, maxLength, size: 'max' }).map((bytes) => [...bytes])

/** Generates a field of any wire type. A group may contain fields with any number. */
function anyField(numbers: fc.Arbitrary<number>, depth: number): fc.Arbitrary<number[]> {
  const withTag = (wireType: number, value: fc.Arbitrary<number[]>) =>
    fc.tuple(numbers, value).map(([field, bytes]) => [...tag(field, wireType), ...bytes])
  const flat = [
    withTag(VARINT, fc.bigInt(0n, 2n ** 64n - 1n).map(varint)),
    withTag(FIXED64, bytesOf(8, 8)),
    withTag(FIXED32, bytesOf(4, 4)),
    fc.tuple(numbers, bytesOf(0, 140)).map(([field, bytes]) => delimited(field, bytes)),
  ]
  if (depth === 0) return fc.oneof(...flat)
  const inner = fc.array(anyField(fc.integer({ min: 1, max: 8 }), depth - 1), { maxLength: 2 })
  const group = fc
    .tuple(numbers, inner)
    .map(([n, fields]) => [...tag(n, START_GROUP), ...fields.flat(), ...tag(n, END_GROUP)])
  return fc.oneof(...flat, group)
}

function unknownFields(type: protobuf.Type): fc.Arbitrary<Encodings> {
  const numbers = fc
    .oneof(
      fc.integer({ min: 1, max: 120 }),
      fc.integer({ min: 1, max: MAX_FIELD }),
      // A reader that truncates the tag takes these for the first few fields.
      fc.integer({ min: 1, max: 8 }).chain((n) => fc.constantFrom(n + 2 ** 25, n + 2 ** 28)),
    )
    .filter((field) => type.fieldsById[field] === undefined)
  return fc
    .array(anyField(numbers, 2), { maxLength: 2 })
    .map((fields) => ({ known: [], extended: fields.flat() }))
}

function knownField(field: protobuf.Field, depth: number): fc.Arbitrary<Encodings> {
  const { id, type, resolvedType } = field.resolve() as protobuf.Field
  if (resolvedType instanceof protobuf.Type)
    return anyMessage(resolvedType, depth - 1).map(({ known, extended }) => ({
      known: delimited(id, known),
      extended: delimited(id, extended),
    }))
  const isText = type === 'bytes' || type === 'string'
  const encoded = isText
    ? fc.string().map((text) => delimited(id, [...Buffer.from(text)]))
    : type === 'fixed64'
      ? bytesOf(8, 8).map((bytes) => [...tag(id, FIXED64), ...bytes])
      : fc.nat(resolvedType ? 1 : 300).map((n) => [...tag(id, VARINT), ...varint(n)])
  return encoded.map((bytes) => ({ known: bytes, extended: bytes }))
}

function join(parts: readonly Encodings[]): Encodings {
  return {
    known: parts.flatMap(({ known }) => known),
    extended: parts.flatMap(({ extended }) => extended),
  }
}

/** Generates a message of `type`, with up to `depth` levels of messages in it. */
export function anyMessage(type: protobuf.Type, depth = 3): fc.Arbitrary<Encodings> {
  const unknown = unknownFields(type)
  const fields = type.fieldsArray
    .filter(
      (field) =>
        depth > 0 || !((field.resolve() as protobuf.Field).resolvedType instanceof protobuf.Type),
    )
    .sort((a, b) => a.id - b.id)
    .map((field) => {
      const element = fc.tuple(knownField(field, depth), unknown).map(join)
      return fc.array(element, { maxLength: field.repeated ? 3 : 1 }).map(join)
    })
  return fc.tuple(unknown, ...fields).map(join)
}
