// @module-tag slow
import { expect, test } from 'vitest'
import { parseProto, typesOf } from '../../scripts/proto/parse.ts'
import { decode, encode } from '../../src/etcd/codec.ts'
import type { MessageName } from '../../src/proto/json/schema.ts'
import { malformed } from '../../src/proto/wire.ts'
import fc from '../harness/fast-check.ts'
import { anyMessage } from '../harness/unknown-fields.ts'

const bytes = (...values: number[]) => Uint8Array.from(values)
const minusOne = [...Array<number>(9).fill(0xff), 1]

test('every message is encoded again as protobufjs reads and writes it', () => {
  for (const type of typesOf(parseProto('etcd.proto', 'snapshot.proto'))) {
    const name = type.name as MessageName
    // These contain a list of enums, which only protobufjs packs.
    if (name === 'WatchRequest' || name === 'WatchCreateRequest') continue
    const property = fc.property(anyMessage(type), ({ known }) => {
      const theirs = type.encode(type.decode(bytes(...known))).finish()
      expect([...encode(name, decode(name, bytes(...known)) as never)], name).toEqual([...theirs])
    })
    fc.assert(property, { numRuns: 10 })
  }
})

test('an absent field is zero, unless it is a submessage or in a oneof', () => {
  expect(decode('AuthUserAddRequest', bytes())).toStrictEqual({
    name: '',
    password: '',
    hashedPassword: '',
  })
  expect(decode('SetCacheLifetimeRequest', bytes())).toStrictEqual({})
})

test('zero values are written only for submessages, oneofs and list items', () => {
  expect(encode('LockResponse', { header: { revision: 0 }, key: bytes() })).toEqual(bytes(0x0a, 0))
  expect(encode('LockResponse', { header: null })).toEqual(bytes())
  expect(encode('SetCacheLifetimeRequest', { lifetimeMs: 0 })).toEqual(bytes(0x08, 0))
  expect(encode('MemberAddRequest', { peerURLs: [''] })).toEqual(bytes(0x0a, 0))
})

test('integers keep their sign and their width', () => {
  const message = bytes(0x08, ...minusOne)
  expect(decode('LeaseRevokeRequest', message).ID).toBe(-1n)
  expect(decode('MemberRemoveRequest', message).ID).toBe(2n ** 64n - 1n)
  expect(decode('AlarmRequest', message).action).toBe(-1)
  expect(decode('SetCacheLifetimeRequest', message).lifetimeMs).toBe(2 ** 64)
  expect(encode('LeaseRevokeRequest', { ID: -1 })).toEqual(message)
  expect(encode('MemberRemoveRequest', { ID: 2n ** 64n - 1n })).toEqual(message)
})

test('a list of enums may be packed, and a field of another wire type is skipped', () => {
  const { filters, key } = decode('WatchCreateRequest', bytes(0x2a, 2, 1, 0, 0x28, 7, 0x08, 5))
  expect([filters, key]).toEqual([[1, 0, 7], bytes()])
})

test('the last of two submessages wins', () => {
  const message = bytes(0x12, 2, 0x08, 2, 0x12, 3, 0x12, 1, 65)
  const { perm } = decode('AuthRoleGrantPermissionRequest', message)
  expect(perm).toEqual({ permType: 0, key: bytes(65), rangeEnd: bytes() })
})

test('a truncated message or submessage is rejected', () => {
  for (const message of [bytes(0x0a, 2, 0x0a), bytes(0x0a, 2, 0x0a, 1, 0x12, 0)])
    expect(() => decode('ProclaimRequest', message)).toThrow(malformed().message)
})
