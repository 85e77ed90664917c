/**
 * Tests the validation of untrusted snapshot files. A file is rejected as invalid if a cluster
 * could not run with the state that it contains.
 */
import { describe, expect, it } from 'vitest'
import { revisionBytes, uint64Bytes } from '../../src/backup/buckets.ts'
import {
  type RestoreOptions,
  readRestoredState,
  restoreChunks,
  SnapshotError,
} from '../../src/backup/index.ts'
import { concat } from '../../src/base/bytes.ts'
import { BBOLT_PAGE_BYTES, FormatError, layout, Reader, Writer } from '../../src/bbolt/index.ts'
import {
  MAX_ALARMS,
  MAX_LEASE_TTL,
  MAX_REQUEST_BYTES,
  MAX_RESTORED_REVISION,
  RESTORE_BUCKETS,
  RESTORE_CHUNK_BYTES,
  RESTORE_PAGE_BYTES,
} from '../../src/limits.ts'
import { quorate } from '../../src/proto/generated/storage.js'
import { toNumber } from '../../src/proto/int64.ts'
import { ReverseWriter } from '../../src/proto/wire.ts'
import { MAX_REVISION, revision } from '../../src/types.ts'
import { bytes } from '../harness/encoding.ts'

type Pairs = readonly (readonly [Uint8Array, Uint8Array])[]
type Buckets = Readonly<Record<string, Pairs>>

const EMPTY = new Uint8Array(0)
const OPTIONS: RestoreOptions = {
  bump: 0,
  storageVersion: '3.7.0',
  now: 0,
  chunkRows: 512,
  chunkBytes: RESTORE_CHUNK_BYTES,
}

/** Encodes a protobuf message from varint and bytes fields, keyed by field number. */
function message(fields: Readonly<Record<number, bigint | Uint8Array>>): Uint8Array {
  const w = new ReverseWriter(64)
  for (const [field, value] of Object.entries(fields).reverse()) {
    if (typeof value === 'bigint') w.bigint(Number(field), value)
    else w.bytes(Number(field), value)
  }
  return w.finish()
}

interface KeyFields {
  readonly main?: number
  readonly sub?: number
  readonly created?: bigint
  readonly version?: bigint
  readonly value?: Uint8Array
}

function key({
  main = 2,
  sub = 0,
  created = 2n,
  version = 1n,
  value = EMPTY,
}: KeyFields): Pairs[number] {
  return [
    revisionBytes(revision(main), sub),
    message({ 1: bytes('k'), 2: created, 3: BigInt(main), 4: version, 5: value }),
  ]
}

function buildFile(buckets: Buckets): Uint8Array {
  const all = Object.entries({ key: [key({})], meta: [], ...buckets }).sort(([a], [b]) =>
    a < b ? -1 : 1,
  )
  const sizes = layout()
  for (const [name, pairs] of all) {
    sizes.bucket(name)
    for (const [k, v] of pairs) sizes.put({ length: k.length }, { length: v.length })
  }
  const writer = new Writer(sizes.finish(), BBOLT_PAGE_BYTES)
  for (const [name, pairs] of all) {
    writer.database.bucket(name)
    for (const [k, v] of pairs) writer.database.put(k, v)
  }
  writer.finish()
  return concat(writer.drain())
}

/** Returns all restore chunks of a file. Throws if the file is invalid. */
async function readChunks(file: Uint8Array, bump = 0): Promise<Uint8Array[]> {
  const reader = await Reader.open(
    async (offset, length) => file.subarray(offset, offset + length),
    file.length,
  )
  const options = { ...OPTIONS, bump }
  const state = await readRestoredState(reader, options)
  const chunks: Uint8Array[] = []
  for await (const { data } of restoreChunks(reader, state, options)) chunks.push(data)
  return chunks
}

const damaged = bytes('\xff\xff\xff\xff')
const lease = (ttl: number, deadline = 0n): Buckets => ({
  lease: [[uint64Bytes(1n), message({ 1: 1n, 2: BigInt(ttl), 110: deadline })]],
})
const auth = (revision: number): Buckets => ({
  auth: [[bytes('authRevision'), uint64Bytes(BigInt(revision))]],
})
/** Returns enabled auth with these users, each as its name and its role. */
const enabledAuth = (...users: [string, string][]): Buckets => ({
  auth: [[bytes('authEnabled'), Uint8Array.of(1)]],
  authUsers: users.map(([name, role], i) => [
    bytes(`${i}`),
    message({ 1: bytes(name), 3: bytes(role) }),
  ]),
})
const MAX_SUB_REVISION = 2 ** 31 - 1

describe('a restore accepts', () => {
  it.each<[string, Buckets, number?]>([
    [
      'the highest allowed revision',
      { key: [key({ main: MAX_RESTORED_REVISION, created: 2n, version: 1n })] },
    ],
    ['a bump to the highest allowed revision', {}, MAX_RESTORED_REVISION - 2],
    ['the highest allowed auth revision', auth(MAX_RESTORED_REVISION)],
    ['enabled auth with root', enabledAuth(['root', 'root'])],
    ['the longest lease TTL', lease(MAX_LEASE_TTL)],
    ['the highest sub-revision', { key: [key({ sub: MAX_SUB_REVISION })] }],
    ['the largest value', { key: [key({ value: new Uint8Array(MAX_REQUEST_BYTES - 1) })] }],
    [
      'a large unused entry in the meta bucket',
      { meta: [[bytes('x'), new Uint8Array(5_000_000)]] },
    ],
  ])('%s', async (_, buckets, bump = 0) => {
    expect((await readChunks(buildFile(buckets), bump)).length).toBeGreaterThan(0)
  })
})

it('a restore limits a deadline to the TTL of its lease', async () => {
  const [chunk = EMPTY] = await readChunks(buildFile(lease(60, 2n ** 52n)))
  const { leases } = quorate.storage.SnapshotChunk.decode(chunk)
  expect(leases.map(({ fixed, due }) => [fixed, toNumber(due)])).toEqual([[true, 60_000]])
})

describe('a restore rejects', () => {
  it.each<[string, Buckets, number?]>([
    ['a revision above the limit', { key: [key({ main: MAX_RESTORED_REVISION + 1 })] }],
    ['the largest safe integer as a revision', { key: [key({ main: Number.MAX_SAFE_INTEGER })] }],
    [
      'a revision above the largest safe integer',
      { key: [[concat([uint64Bytes(2n ** 53n), bytes('_'), uint64Bytes(0n)]), EMPTY]] },
    ],
    ['a bump past the limit', {}, MAX_RESTORED_REVISION - 1],
    [
      'a finished compaction above the limit',
      { meta: [[bytes('finishedCompactRev'), revisionBytes(revision(MAX_RESTORED_REVISION + 1))]] },
    ],
    [
      'a scheduled compaction above the limit',
      { meta: [[bytes('scheduledCompactRev'), revisionBytes(MAX_REVISION)]] },
    ],
    ['an auth revision above the limit', auth(MAX_RESTORED_REVISION + 1)],
    ['a key whose create revision is after its mod revision', { key: [key({ created: 3n })] }],
    [
      'a key with more versions than there are revisions',
      { key: [key({ version: 2n ** 53n - 1n })] },
    ],
    ['a sub-revision above the limit', { key: [key({ sub: MAX_SUB_REVISION + 1 })] }],
    ['a negative lease deadline', lease(60, -1n)],
    ['a lease deadline above the largest safe integer', lease(60, 2n ** 53n)],
    ['a lease TTL above the limit', lease(MAX_LEASE_TTL + 1)],
    [
      'a value larger than any request',
      { key: [key({ value: new Uint8Array(MAX_REQUEST_BYTES) })] },
    ],
    [
      'a user larger than any request',
      {
        authUsers: [[bytes('u'), message({ 1: bytes('u'), 2: new Uint8Array(MAX_REQUEST_BYTES) })]],
      },
    ],
    [
      'a role larger than any request',
      { authRoles: [[bytes('r'), message({ 1: new Uint8Array(MAX_REQUEST_BYTES) })]] },
    ],
    ['a malformed key version', { key: [[revisionBytes(revision(2)), damaged]] }],
    ['a malformed lease', { lease: [[uint64Bytes(1n), damaged]] }],
    ['enabled auth without the root user', enabledAuth(['other', 'root'])],
    ["enabled auth without root's role", enabledAuth(['root', 'other'])],
    ['a second root user without the role', enabledAuth(['root', 'root'], ['root', 'other'])],
    ['a malformed user', { authUsers: [[bytes('u'), damaged]] }],
    [
      'a user with malformed options',
      { authUsers: [[bytes('u'), message({ 1: bytes('u'), 4: damaged })]] },
    ],
    ['a malformed role', { authRoles: [[bytes('r'), damaged]] }],
    [
      'a role with malformed permissions',
      { authRoles: [[bytes('r'), message({ 1: bytes('r'), 2: damaged })]] },
    ],
    ['a malformed alarm', { alarm: [[damaged, EMPTY]] }],
    [
      'too many alarms',
      {
        alarm: Array.from(
          { length: MAX_ALARMS + 1 },
          (_, i) => [message({ 1: BigInt(i + 128), 2: 1n }), EMPTY] as const,
        ).sort(([a], [b]) => Buffer.compare(a, b)),
      },
    ],
    ['downgrade info that is not JSON', { cluster: [[bytes('downgrade'), bytes('{"enabled"')]] }],
    [
      'a downgrade to an invalid version',
      { cluster: [[bytes('downgrade'), bytes('{"target-version":"x","enabled":true}')]] },
    ],
  ])('%s', async (_, buckets, bump = 0) => {
    await expect(readChunks(buildFile(buckets), bump)).rejects.toThrow(SnapshotError)
  })

  it('a page too large to read into memory', { tags: 'slow' }, async () => {
    await expect(
      readChunks(buildFile({ meta: [[bytes('x'), new Uint8Array(RESTORE_PAGE_BYTES)]] })),
    ).rejects.toThrow(FormatError)
  })

  it('a revision that has both a value and a tombstone', async () => {
    const [revisionKey, content] = key({})
    const twice = buildFile({
      key: [
        [revisionKey, content],
        [concat([revisionKey, bytes('t')]), content],
      ],
    })
    await expect(readChunks(twice)).rejects.toThrow(SnapshotError)
  })

  it('a version that is newer than the last one in the file', async () => {
    const value = new Uint8Array(3000)
    const file = buildFile({ key: [2, 3].map((main) => key({ main, value })) })
    expect((await readChunks(file)).length).toBeGreaterThan(0)
    // Each of the two leaf pages holds one version. Empty the second leaf.
    new DataView(file.buffer).setUint16(3 * BBOLT_PAGE_BYTES + 10, 0, true)
    await expect(readChunks(file)).rejects.toThrow(SnapshotError)
  })

  it('too many buckets', async () => {
    const many = Object.fromEntries(
      Array.from({ length: RESTORE_BUCKETS }, (_, i) => [`b${i}`, []]),
    )
    await expect(readChunks(buildFile(many))).rejects.toThrow(FormatError)
  })
})

it('users and roles are restored in chunks, like keys', { tags: 'slow' }, async () => {
  const many = (encode: (name: Uint8Array) => Uint8Array): Pairs =>
    Array.from({ length: 3000 }, (_, i) => {
      const name = bytes(`n${String(i).padStart(5, '0')}`)
      return [name, encode(name)]
    })
  const users = many((name) => message({ 1: name, 2: new Uint8Array(1000) }))
  const roles = many((name) => message({ 1: name }))
  const chunks = await readChunks(buildFile({ authUsers: users, authRoles: roles }))
  expect(chunks.length).toBeGreaterThan(6000 / OPTIONS.chunkRows)
  for (const chunk of chunks)
    expect(chunk.length).toBeLessThan(RESTORE_CHUNK_BYTES + 2 * BBOLT_PAGE_BYTES)
})
