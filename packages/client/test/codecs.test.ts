/** Checks the client's protobuf and JSON codecs against independent implementations. */
// @module-tag slow

import { expect, test } from 'vitest'
import type { MessageName } from '../../../src/proto/json/protojson.ts'
import { readJSON, writeJSON } from '../../../src/proto/json/protojson.ts'
import fc from '../../../test/harness/fast-check.ts'
import { etcd } from '../../../test/proto/generated/etcd.js'
import type { Field, Fields, Message } from '../src/base/wire.ts'
import * as messages from '../src/generated/messages.ts'
import { fromJSON, toJSON } from '../src/transport/json.ts'
import { decode, encode } from '../src/transport/protobuf.ts'

type Value = Record<string, string | undefined>
interface Codec {
  encode(message: unknown): { finish(): Uint8Array }
  decode(bytes: Uint8Array): unknown
}

const messageTypes = Object.entries(messages).filter(([, type]) => !Array.isArray(type)) as [
  MessageName,
  Message<Value>,
][]

/** The fields of each `oneof`. A message has at most one of them. */
const ONEOFS = new Map<unknown, readonly string[]>([
  [messages.Compare, ['version', 'create_revision', 'mod_revision', 'value', 'lease']],
  ...[messages.RequestOp, messages.ResponseOp, messages.WatchRequest].map(
    (type) => [type, Object.keys(type)] as const,
  ),
])

function anyValue([, type]: Field, depth: number): fc.Arbitrary<unknown> {
  if (typeof type === 'function') return anyMessage(type(), depth - 1)
  if (typeof type === 'object') return fc.constantFrom(...type)
  const small = fc.bigInt({ min: 0n, max: 300n })
  switch (type) {
    case 'bytes':
      return fc.uint8Array({ maxLength: 300 })
    case 'string':
      return fc.string({ unit: 'grapheme', maxLength: 200 })
    case 'bool':
      return fc.boolean()
    case 'uint32':
      return fc.nat(2 ** 31 - 1)
    case 'int64':
      return fc.oneof(fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n }), small)
    case 'uint64':
      return fc.oneof(fc.bigInt({ min: 0n, max: 2n ** 64n - 1n }), small)
  }
}

/** Generates a message in decoded form: only nested messages and `oneof` fields may be missing. */
function anyMessage(fields: Fields, depth: number): fc.Arbitrary<Value> {
  const oneof = ONEOFS.get(fields)
  const parts = (chosen: string | undefined) =>
    Object.entries(fields).flatMap(([name, field]): [string, fc.Arbitrary<unknown>][] => {
      const isMessage = typeof field[1] === 'function'
      const isList = field[2] === 'list'
      if (oneof?.includes(name) && name !== chosen) return []
      if (isMessage && depth <= 0) return isList ? [[name, fc.constant([])]] : []
      const arbitrary = anyValue(field, depth)
      return [[name, isList ? fc.array(arbitrary, { maxLength: 3 }) : arbitrary]]
    })
  return fc
    .constantFrom(...(oneof ?? [undefined]))
    .chain((chosen) => fc.record(Object.fromEntries(parts(chosen)))) as fc.Arbitrary<Value>
}

test.each(messageTypes)('%s', (name, message) => {
  const codec = (etcd as unknown as Record<string, Codec>)[name]
  if (codec === undefined) throw new Error(`protobufjs has no message ${name}`)
  fc.assert(
    fc.property(anyMessage(message as Fields, 2), (value) => {
      const bytes = encode(message, value)
      expect(decode(message, bytes)).toEqual(value)
      const reencoded = codec.encode(codec.decode(bytes)).finish()
      expect(decode(message, reencoded)).toEqual(value)

      const json = writeJSON(name, bytes)
      expect(fromJSON(message, JSON.parse(new TextDecoder().decode(json)))).toEqual(value)
      const read = readJSON(name, new TextEncoder().encode(toJSON(value)))
      expect(decode(message, read?.message ?? new Uint8Array(0))).toEqual(value)
    }),
    { numRuns: 25 },
  )
})

test('rejects a message that ends within a field', () => {
  const kvs = [{ key: Uint8Array.of(65), value: new Uint8Array(200), lease: 2n ** 60n }]
  const known = [{ kvs }, { count: 300n }].map((value) => encode(messages.RangeResponse, value))
  // A fixed64, a fixed32 and a group.
  const unknown = ['790000000000000000', '7d00000000', '7b08017c'].map((h) => Buffer.from(h, 'hex'))
  for (const field of [...known, ...unknown])
    for (let length = 1; length < field.length; length++)
      expect(() => decode(messages.RangeResponse, field.subarray(0, length))).toThrow('truncated')
})

test.each([
  ['field number 0', '0000'],
  ['an invalid wire type', '7e00'],
  ['the end of a group that was not started', '7c'],
  ['a varint of eleven bytes', `20${'80'.repeat(10)}01`],
])('rejects a message with %s', (_, hex) => {
  expect(() => decode(messages.RangeResponse, Buffer.from(hex, 'hex'))).toThrow('not valid')
})

test('does not misread a known field that has another wire type', () => {
  expect(decode(messages.RangeResponse, Uint8Array.of(0x22, 2, 0x18, 1))).toEqual(
    decode(messages.RangeResponse, new Uint8Array(0)),
  )
})
