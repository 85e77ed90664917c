/** Every protobuf reader ignores unknown fields, so that a newer release can add them. */
// @module-tag slow
import { globSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import * as clientMessages from '../../packages/client/src/generated/messages.ts'
import * as clientSession from '../../packages/client/src/generated/session.ts'
import { decode } from '../../packages/client/src/transport/protobuf.ts'
import * as proxyEtcd from '../../packages/grpc/src/generated/etcd.js'
import * as proxySession from '../../packages/grpc/src/generated/session.js'
import { parseProto, typesOf } from '../../scripts/proto/parse.ts'
import { parseVersion } from '../../src/backup/parse.ts'
import { Code, type EtcdError } from '../../src/errors/index.ts'
import * as codec from '../../src/etcd/codec.ts'
import { decodeOrigin, originAt } from '../../src/mvcc/tables/origin.ts'
import { decodeRecords, findRecord, recordToVersion } from '../../src/mvcc/tables/record.ts'
import * as member from '../../src/proto/generated/member.js'
import * as storage from '../../src/proto/generated/storage.js'
import { checkEncoded } from '../../src/proto/json/encoded.ts'
import { type MessageName, PagedJSON, writeJSON } from '../../src/proto/json/protojson.ts'
import { readClientMessage } from '../../src/proto/session.ts'
import { laneOf } from '../../src/worker/transport/lanes.ts'
import fc from '../harness/fast-check.ts'
import { anyMessage } from '../harness/unknown-fields.ts'

type Reader = (bytes: Uint8Array) => unknown
type Generated = Readonly<Record<string, { decode?: Reader } | undefined>>

const { Method } = member.quorate.member
const SCHEMAS = {
  etcd: parseProto('etcd.proto'),
  session: parseProto('session.proto'),
  member: parseProto('member.proto'),
  storage: parseProto('storage.proto'),
}
const text = (...parts: Uint8Array[]) => Buffer.concat(parts).toString()

function expectIgnored(schema: keyof typeof SCHEMAS, name: string, read: Reader, numRuns = 30) {
  const messages = anyMessage(SCHEMAS[schema].lookupType(name))
  const property = fc.property(messages, ({ known, extended }) => {
    expect(read(Uint8Array.from(extended)), name).toEqual(read(Uint8Array.from(known)))
  })
  fc.assert(property, { numRuns, endOnFailure: true })
}

/** Checks a reader of every message in a schema. `readerOf` skips a message by returning nothing. */
function expectAllIgnored(
  schema: keyof typeof SCHEMAS,
  readerOf: (name: string) => Reader | undefined,
) {
  const readers = typesOf(SCHEMAS[schema]).map(({ name }) => [name, readerOf(name)] as const)
  expect(readers.some(([, read]) => read)).toBe(true)
  for (const [name, read] of readers) if (read) expectIgnored(schema, name, read, 5)
}

test.each([
  ['etcd', clientMessages],
  ['session', clientSession],
] as const)('the client, for %s.proto', (schema, messages) => {
  expectAllIgnored(schema, (name) => {
    const message = (messages as Record<string, object | undefined>)[name]
    return message && ((bytes) => decode(message, bytes))
  })
})

test.each([
  ['etcd', proxyEtcd.etcd],
  ['session', proxySession.quorate.session],
  ['member', member.quorate.member],
  ['storage', storage.quorate.storage],
] as const)('the generated decoders for %s.proto', (schema, types) => {
  expectAllIgnored(schema, (name) => (types as unknown as Generated)[name]?.decode)
})

test("the server's table-driven decoder", () => {
  expectAllIgnored('etcd', (name) => (bytes) => codec.decode(name as MessageName, bytes))
})

test('the JSON writer, and the validation of an encoded request', () => {
  expectAllIgnored('etcd', (name) => (bytes) => {
    checkEncoded(name as MessageName, bytes)
    return text(writeJSON(name as MessageName, bytes))
  })
})

test('deeply nested groups do not overflow the stack', () => {
  const groups = Buffer.concat([Buffer.alloc(100_000, 0x7b), Buffer.alloc(100_000, 0x7c)])
  expect(() => checkEncoded('PutRequest', groups)).not.toThrow()
  expect(decode(clientMessages.PutResponse, groups)).toEqual({})
})

test('the JSON writer for pages', () => {
  expectIgnored('etcd', 'RangeResponse', (bytes) => {
    const paged = new PagedJSON('RangeResponse', 'kvs')
    return text(paged.first(bytes), paged.more(Uint8Array.of(0x12, 0)), paged.last())
  })
})

test("the edge's session reader", () => {
  expectIgnored('session', 'ClientMessage', (bytes) => {
    const parts: unknown[] = []
    const add = (...part: unknown[]) => void parts.push(part)
    const reader = { hello: add, login: add, call: add, request: add, acks: add, cancel: add }
    readClientMessage(bytes, { ...reader, isClosed: false })
    return parts
  })
})

test("the choice of a range's lane", () => {
  expectIgnored('etcd', 'RangeRequest', (body) => laneOf({ method: Method.RANGE, body } as never))
})

test('the readers of stored versions', () => {
  const key = Uint8Array.of(0, 0, 0, 0, 0, 0, 0, 1, 0x5f, 0, 0, 0, 0, 0, 0, 0, 0)
  expectIgnored('etcd', 'KeyValue', (message) => recordToVersion({ message } as never))
  expectIgnored('etcd', 'KeyValue', (message) => {
    // A snapshot's version must have a key, and the revision under which it is stored.
    const value = Uint8Array.of(...message, 0x0a, 1, 65, 0x10, 1, 0x18, 1, 0x20, 1)
    return parseVersion({ key, value } as never)
  })
  expectIgnored('storage', 'HistoryVersions', (row) =>
    decodeRecords(row).flatMap((record, i, records) => {
      const { encoded: _, message, rev, sub, ...links } = record
      // Every stored version has a revision and a message.
      if (!rev || message.length === 0) return []
      const found = findRecord(row, rev, sub)?.rev
      const origin = records.length === 1 && decodeOrigin(originAt(records, i))
      return { ...links, message, rev, sub, found, origin }
    }),
  )
})

/** The message that each decoder in src/etcd reads, unless it is the request of the same name. */
const MESSAGE_OF: Readonly<Record<string, string>> = {
  CachedCopy: 'RangeRequest',
  WatchRequest: 'WatchRequest',
  WatchStatus: 'WatchResponse',
}
const AUTH_OPS = {
  USER_ADD: 'AuthUserAddRequest',
  USER_DELETE: 'AuthUserDeleteRequest',
  USER_CHANGE_PASSWORD: 'AuthUserChangePasswordRequest',
  USER_GRANT_ROLE: 'AuthUserGrantRoleRequest',
  USER_REVOKE_ROLE: 'AuthUserRevokeRoleRequest',
  ROLE_ADD: 'AuthRoleAddRequest',
  ROLE_DELETE: 'AuthRoleDeleteRequest',
  ROLE_GRANT_PERMISSION: 'AuthRoleGrantPermissionRequest',
  ROLE_REVOKE_PERMISSION: 'AuthRoleRevokePermissionRequest',
} as const

describe('the decoders in src/etcd', async () => {
  const files = globSync(join(import.meta.dirname, '../../src/etcd/*.ts'))
  const modules = await Promise.all(files.map((file) => import(file)))
  const { decodeAuthOp, ...exported } = Object.assign({}, ...modules)
  const names = Object.keys(exported).flatMap((name) => /^decode(.+)/.exec(name)?.[1] ?? [])

  test.each(names)('decode%s', (name) => {
    const message = MESSAGE_OF[name] ?? `${name}Request`
    expectIgnored('etcd', message, (bytes) => {
      try {
        return exported[`decode${name}`](bytes)
      } catch (error) {
        // Some decoders also validate the values.
        if ((error as EtcdError).code === Code.InvalidArgument) return String(error)
        throw error
      }
    })
  })

  test.each(Object.entries(AUTH_OPS))('decodeAuthOp for %s', (method, message) => {
    const read: Reader = (bytes) => decodeAuthOp(Method[method as keyof typeof AUTH_OPS], bytes)
    expectIgnored('etcd', message, read)
  })
})
