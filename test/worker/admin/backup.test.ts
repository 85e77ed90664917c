/**
 * Snapshots and restores with concurrent changes and interruptions. Runs real members on virtual
 * time.
 */
// @module-tag slow
import '../../harness/digest.ts'
import { describe, expect, test } from 'vitest'
import { FillPass, putSizes } from '../../../src/backup/index.ts'
import { concat } from '../../../src/base/bytes.ts'
import { BBOLT_PAGE_BYTES, layout, Reader, Writer } from '../../../src/bbolt/index.ts'
import { BACKUP_MEMORY_BYTES } from '../../../src/limits.ts'
import type { quorate } from '../../../src/proto/generated/member.js'
import { quorate as stored } from '../../../src/proto/generated/storage.js'
import { restore } from '../../../src/worker/admin/restore.ts'
import type { EdgePorts } from '../../../src/worker/context/context.ts'
import type { ClientCall, MemberClient } from '../../../src/worker/context/contract.ts'
import { callOptions } from '../../../src/worker/http/headers.ts'
import { notCreatedError } from '../../../src/worker/routing/cluster-creation.ts'
import { pinSnapshot, planBackup } from '../../../src/worker/service/backup.ts'
import { callOutcome } from '../../harness/call-errors.ts'
import { Cluster } from '../../harness/cluster.ts'
import { bytes } from '../../harness/encoding.ts'
import type { ClusterMember } from '../../harness/member.ts'
import { call, Method, put } from '../../harness/requests.ts'
import type { ICall } from '../../harness/sim-member.ts'
import { storedVersions } from '../../harness/versions.ts'
import { etcd } from '../../proto/generated/etcd.js'
import { testBudget, testRequest } from '../scope.ts'

const { storage } = stored
const ACCOUNT = { memory: testBudget(), account: { pool: 'default', name: '' } }
const OPTIONS = callOptions(new Headers())

/** Returns a client for `member` that calls the hook `before` ahead of each call. */
function memberClient(
  member: ClusterMember,
  before: (call: ClientCall) => void = () => {},
): MemberClient {
  return {
    async call(call) {
      before(call)
      for (let attempts = 0; attempts < 5; attempts++) {
        const response = member.relay({ ...call, timeoutMs: 5000 })
        if (response !== null) return response
      }
      throw new Error('no response')
    },
  }
}

const compact = ({ m1 }: Cluster, revision: number): void =>
  m1.compact(revision, { physical: true })
/** Returns a cluster whose members are uninitialized. */
const uninitialized = (size: number, seed: number): Cluster =>
  new Cluster({ size, seed, created: false })

/** Sends the writes in one batch, which is much faster than a round of consensus for each. */
function writeAll(cluster: Cluster, count: number, write: (i: number) => ICall): void {
  const calls = Array.from({ length: count }, (_, i) => ({
    ...write(i),
    requestId: cluster.nextRequestId(),
  }))
  let succeeded = 0
  cluster.m1.node.call(calls, (_, response) => {
    if (response !== null && !response.code) succeeded++
  })
  cluster.until(() => succeeded === count)
}

function populatedCluster(): Cluster {
  const cluster = new Cluster()
  for (let id = 1; id <= 5; id++) cluster.m1.grant(id, 600)
  writeAll(cluster, 120, (i) =>
    put(`k${i % 30}`, `${i}`.repeat(1 + (i % 40)), i % 3 === 0 ? { lease: 1 + (i % 5) } : {}),
  )
  for (let i = 0; i < 10; i++) cluster.m1.del(`k${i}`)
  compact(cluster, 60)
  // Let every member catch up.
  cluster.run(1000)
  return cluster
}

async function takeSnapshot(client: MemberClient): Promise<Uint8Array> {
  const chunks: Uint8Array[] = []
  for await (const chunk of (await planBackup(await pinSnapshot(client, OPTIONS), ACCOUNT)).chunks(
    4096,
  ))
    chunks.push(chunk)
  return concat(chunks)
}

/** Returns the member's HashKV result, or null if the call fails. */
function hash(member: ClusterMember, revision = 0): unknown {
  const response = member.tryCall(call(Method.HASH_KV, etcd.HashKVRequest, { revision }))
  if (response === null || response.code) return null
  const { hash, compactRevision, hashRevision } = etcd.HashKVResponse.decode(
    response.body ?? new Uint8Array(0),
  )
  return [hash, String(compactRevision), String(hashRevision)]
}

/**
 * Restores a file through the first member, calling the hook `before` ahead of each step. Returns
 * the number of steps.
 */
async function restoreFile(
  cluster: Cluster,
  file: Uint8Array,
  before: (step: number, call?: ClientCall) => void = () => {},
  query = '',
): Promise<number> {
  let steps = 0
  const initialMember = memberClient(cluster.m1, (call) => before(++steps, call))
  const ports = {
    initialMember: () => initialMember,
    // The default cluster does not exist yet, so it has no root user.
    client: () => ({
      call: async () => notCreatedError({ cluster: 'default', key: 'default' }).fields,
    }),
    create: async (_: string, __: unknown, from: quorate.member.IRestored) => {
      before(++steps)
      return cluster.create(from) ?? { code: 14, message: 'no response' }
    },
  } as unknown as EdgePorts<object>
  const request = new Request(`http://localhost/clusters/default/restore${query}`, {
    method: 'POST',
    body: file as BodyInit,
  })
  const context = testRequest(ports, request)
  const response = await restore(context)
  expect(response.status, await response.clone().text()).toBe(200)
  return steps
}

/** Asserts that all members converge on the expected hash within a minute. */
function expectConvergence(cluster: Cluster, expected: unknown): void {
  // Members that fail to respond would match a null hash.
  expect(expected).not.toBeNull()
  for (let i = 0; i < 60; i++) {
    cluster.run(1000)
    if (cluster.members.every((m) => JSON.stringify(hash(m)) === JSON.stringify(expected))) return
  }
  expect(cluster.members.map((m) => hash(m))).toEqual(cluster.members.map(() => expected))
}

describe('a snapshot', () => {
  test('is unaffected by concurrent writes, deletes, revocations and compactions', async () => {
    const cluster = populatedCluster()
    // Write enough to exceed one chunk both in rows and in bytes.
    writeAll(cluster, 1200, (j) => put(`row${j}`, 'x'))
    for (let j = 0; j < 30; j++) cluster.m1.put(`large${j}`, 'x'.repeat(100_000))
    cluster.run(1000)
    const pinned = await pinSnapshot(memberClient(cluster.m2), OPTIONS)
    const baseline = await takeSnapshot(memberClient(cluster.m2))
    let i = 0
    const busy = memberClient(cluster.m2, () => {
      cluster.m1.put(`k${++i % 30}`, 'new')
      if (i === 1) for (const id of [2, 4]) cluster.m1.revoke(id)
      if (i === 2) cluster.m1.del('k20')
      if (i === 3) compact(cluster, 100)
    })
    // Read the same snapshot while the cluster changes between chunks.
    const concurrent = {
      ...pinned,
      rows: (sizes: boolean) => interleaveCalls(pinned.rows(sizes), busy),
    }
    const chunks: Uint8Array[] = []
    for await (const chunk of (await planBackup(concurrent, ACCOUNT)).chunks(4096))
      chunks.push(chunk)
    expect(i).toBeGreaterThan(3)
    expect(Buffer.from(concat(chunks)).equals(Buffer.from(baseline))).toBe(true)
  })

  test('survives an eviction of its member only if nothing was written since', async () => {
    const cluster = populatedCluster()
    cluster.run(11_000) // Wait until the writes are flushed to the tables.
    const baseline = await takeSnapshot(memberClient(cluster.m2))
    const evicting = memberClient(cluster.m2, () => cluster.m2.evict())
    expect(Buffer.from(await takeSnapshot(evicting)).equals(Buffer.from(baseline))).toBe(true)
    let calls = 0
    const late = memberClient(cluster.m2, () => {
      if (++calls !== 3) return
      cluster.m1.put('k1', 'new')
      cluster.run(11_000)
      cluster.m2.evict()
    })
    await expect(takeSnapshot(late)).rejects.toThrow('the snapshot has expired')
  })

  test('is charged to the memory budget while it is read', async () => {
    const budget = { ...ACCOUNT, memory: testBudget() }
    const backup = await planBackup(
      await pinSnapshot(memberClient(populatedCluster().m2), OPTIONS),
      budget,
    )
    const chunks = backup.chunks(4096)
    await chunks.next()
    expect(budget.memory.used).toBe(BACKUP_MEMORY_BYTES)
    await chunks.return(undefined)
    expect(budget.memory.used).toBe(0)
  })

  test('prefetches one chunk and retries a failed fetch', async () => {
    const cluster = populatedCluster()
    for (let j = 0; j < 40; j++) cluster.m1.put(`large${j}`, 'x'.repeat(100_000))
    cluster.run(1000)
    let calls = 0
    let fails = false
    const client = memberClient(cluster.m2, () => {
      calls++
      if (!fails) return
      fails = false
      throw new Error('no response')
    })
    const { rows } = await pinSnapshot(client, OPTIONS)
    const whole: Uint8Array[] = []
    for await (const chunk of rows(false)) whole.push(chunk)
    calls = 0
    const reading = rows(false)
    const chunks: Uint8Array[] = [(await reading.next()).value]
    expect(calls).toBe(2)
    fails = true
    for await (const chunk of reading) chunks.push(chunk)
    expect(Buffer.from(concat(chunks)).equals(concat(whole))).toBe(true)
    expect(calls).toBe(whole.length + 1)
  })

  test('is rejected while the Worker and the member run different versions', async () => {
    const client = memberClient(populatedCluster().m1)
    const older = { method: Method.SNAPSHOT, body: new Uint8Array(0), timeoutMs: 1000 }
    const rejection = await client.call({ ...older, minRevision: 0 })
    expect(rejection).toMatchObject({
      code: 14,
      message: expect.stringContaining('different versions'),
    })
    const chunk = storage.BackupChunk.encode({ format: 1 }).finish()
    expect(() => new FillPass(layout(), putSizes).add(chunk)).toThrow('different versions')
  })

  test('is rejected above the concurrency limit until idle snapshots expire', async () => {
    const cluster = populatedCluster()
    const client = memberClient(cluster.m2)
    for (let i = 0; i < 8; i++) await pinSnapshot(client, OPTIONS)
    await expect(pinSnapshot(client, OPTIONS)).rejects.toThrow('too many requests')
    cluster.run(61_000)
    await pinSnapshot(client, OPTIONS)
  })
})

/** Yields `chunks`, making a call through `client` before each one. */
async function* interleaveCalls(
  chunks: AsyncGenerator<Uint8Array>,
  client: MemberClient,
): AsyncGenerator<Uint8Array> {
  for await (const chunk of chunks) {
    await client.call({
      method: Method.CHECK,
      body: bytes('serializable_read'),
      timeoutMs: 1000,
      minRevision: 0,
    })
    yield chunk
  }
}

test('a gap of a billion revisions left by a restore does not slow down a backup', async () => {
  const cluster = uninitialized(1, 11)
  const query = '?bump-revision=1000000000&mark-compacted=true'
  await restoreFile(
    cluster,
    await takeSnapshot(memberClient(populatedCluster().m1)),
    () => {},
    query,
  )
  let calls = 0
  await takeSnapshot(memberClient(cluster.m1, () => void calls++))
  expect(calls).toBeLessThan(50)
})

describe('a restore', () => {
  test('gives every member the same keys, history and hashes', async () => {
    const source = populatedCluster()
    const file = await takeSnapshot(memberClient(source.m3))
    const cluster = uninitialized(3, 7)
    await restoreFile(cluster, file)
    expectConvergence(cluster, hash(source.m1))
    for (const revision of [60, 70, 90, 121]) {
      expect(hash(cluster.m2, revision)).toEqual(hash(source.m1, revision))
    }
    cluster.m1.put('after', 'it')
    source.m1.put('after', 'it')
    expectConvergence(cluster, hash(source.m1))
    compact(cluster, 125)
    compact(source, 125)
    expectConvergence(cluster, hash(source.m1))
  })

  test('completes even if the initial member is evicted at every step', async () => {
    const source = populatedCluster()
    const cluster = uninitialized(3, 8)
    const steps = await restoreFile(cluster, await takeSnapshot(memberClient(source.m1)), () =>
      cluster.m1.evict(),
    )
    expect(steps).toBeGreaterThan(5)
    expectConvergence(cluster, hash(source.m1))
  })

  test('leaves no state if it stops at any step, so a later create or restore starts clean', async () => {
    const source = populatedCluster()
    const file = await takeSnapshot(memberClient(source.m1))
    const expected = hash(source.m1)
    const stepCount = await restoreFile(uninitialized(1, 9), file)
    for (let stop = 1; stop <= stepCount; stop++) {
      for (const again of [false, true]) {
        const cluster = uninitialized(1, stop)
        const interrupted = restoreFile(cluster, file, (step) => {
          if (step === stop) throw new Error('edge crashed')
        })
        await expect(interrupted).rejects.toThrow('edge crashed')
        if (again) {
          await restoreFile(cluster, file)
          expectConvergence(cluster, expected)
          continue
        }
        if (stop > 2) expect(cluster.create()?.message).toContain('is being restored')
        cluster.run(31_000)
        expect(cluster.create()?.code ?? 0).toBe(0)
        expectConvergence(cluster, hash(new Cluster({ size: 1 }).m1))
      }
    }
  })

  test('keeps its progress if a late duplicate of the first step arrives', async () => {
    const source = populatedCluster()
    const file = await takeSnapshot(memberClient(source.m1))
    const cluster = uninitialized(1, 4)
    const calls: ClientCall[] = []
    await restoreFile(cluster, file, (_, call) => {
      if (call !== undefined) calls.push(call)
      if (calls.length > 1)
        expect(cluster.m1.relay({ ...(calls[0] as ClientCall), timeoutMs: 5000 })?.code ?? 0).toBe(
          0,
        )
    })
    expectConvergence(cluster, hash(source.m1))
  })

  test('rejects late calls from a restore that it has superseded', async () => {
    const source = populatedCluster()
    const file = await takeSnapshot(memberClient(source.m1))
    const cluster = uninitialized(1, 5)
    const first: ClientCall[] = []
    const interrupted = restoreFile(cluster, file, (step, call) => {
      if (call !== undefined) first.push(call)
      if (step === 6) throw new Error('edge crashed')
    })
    await expect(interrupted).rejects.toThrow('edge crashed')
    const late = first.slice(1)
    await restoreFile(cluster, file, (step) => {
      if (step < 2) return
      for (const call of late) expect(cluster.m1.relay({ ...call, timeoutMs: 5000 })?.code).toBe(10)
    })
    expectConvergence(cluster, hash(source.m1))
  })

  test('is removed completely by an alarm if it is abandoned', async () => {
    const source = populatedCluster()
    const cluster = uninitialized(1, 3)
    const file = await takeSnapshot(memberClient(source.m1))
    const interrupted = restoreFile(cluster, file, (step) => {
      if (step === 5) throw new Error('edge crashed')
    })
    await expect(interrupted).rejects.toThrow('edge crashed')
    const tables = (): unknown[][] => [
      ...cluster.m1.disk.query("SELECT name FROM sqlite_master WHERE type = 'table'"),
    ]
    expect(tables().length).toBeGreaterThan(3)
    cluster.run(1_300_000)
    expect(tables()).toEqual([])
    const { alarmsSet } = cluster
    cluster.run(3_600_000)
    expect(cluster.alarmsSet).toBe(alarmsSet)
  })

  test('elects no leader while the only member with the restored state is down', async () => {
    const source = populatedCluster()
    const cluster = uninitialized(3, 5)
    const initialMember = cluster.m1
    cluster.net.latency = () => 10
    await restoreFile(cluster, await takeSnapshot(memberClient(source.m1)))
    // Kill it before any other member has received the state.
    initialMember.kill(30_000)
    expect(callOutcome(() => cluster.m2.put('x', '', { timeoutMs: 5000 }))).toMatch(/^14 /)
    for (const m of [cluster.m2, cluster.m3]) expect(m.isLeader).toBe(false)
    cluster.run(31_000)
    cluster.m1.put('y', 'z')
    source.m1.put('y', 'z')
    expectConvergence(cluster, hash(source.m1))
  })

  test('finishes a compaction that was in progress in the file', async () => {
    const source = populatedCluster()
    const file = await takeSnapshot(memberClient(source.m1))
    const marked = await withPendingCompaction(file, 90)
    compact(source, 90)
    const cluster = uninitialized(3, 6)
    await restoreFile(cluster, marked)
    expectConvergence(cluster, hash(source.m1))
    const versions = (target: Cluster): number => storedVersions(target.m1.disk).length
    source.run(10_000)
    cluster.run(10_000)
    expect(versions(cluster)).toBe(versions(source))
  })
})

/** Returns a copy of the database with an unfinished compaction at `revision`. */
async function withPendingCompaction(file: Uint8Array, revision: number): Promise<Uint8Array> {
  const reader = await Reader.open(
    async (offset, length) => file.subarray(offset, offset + length),
    file.length - 32,
  )
  const pairs: [string, Uint8Array, Uint8Array][] = []
  const mark = new Uint8Array(17)
  new DataView(mark.buffer).setUint32(4, revision)
  mark[8] = 0x5f
  for (const bucket of reader.buckets) {
    for await (const { key, value } of reader.entries(bucket)) {
      pairs.push([
        bucket,
        key,
        new TextDecoder().decode(key) === 'scheduledCompactRev' ? mark : value,
      ])
    }
  }
  const fill = (database: {
    bucket(name: string): void
    putBytes(key: Uint8Array, value: Uint8Array): void
  }): void => {
    for (const bucket of reader.buckets) {
      database.bucket(bucket)
      for (const [name, key, value] of pairs) if (name === bucket) database.putBytes(key, value)
    }
  }
  const sizes = layout()
  fill(sizes)
  const writer = new Writer(sizes.finish(), BBOLT_PAGE_BYTES)
  fill(writer.database)
  writer.finish()
  const database = concat(writer.drain())
  const sum = new Uint8Array(await crypto.subtle.digest('SHA-256', database as BufferSource))
  return concat([database, sum])
}
