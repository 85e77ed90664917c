/**
 * Calls whose work grows with the data complete however long they take. They run through the edge's
 * transport and a CallServer, against a member whose turns take one second each, so they outlast
 * every fixed timeout.
 */
// @module-tag slow
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import { CallServer } from '../../../src/durable/call-server.ts'
import { encode } from '../../../src/etcd/codec.ts'
import * as convert from '../../../src/etcd/convert.ts'
import {
  LONG_READ_MS,
  MAX_HASHES,
  MAX_LONG_READS,
  PIN_MS,
  PROPOSAL_TIMEOUT_MS,
} from '../../../src/limits.ts'
import { rangeRequest } from '../../../src/mvcc/index.ts'
import {
  type PutRequest,
  SortOrder,
  SortTarget,
  type TxnRequest,
} from '../../../src/mvcc/model/types.ts'
import { quorate } from '../../../src/proto/generated/member.js'
import { fromU64, toNumber } from '../../../src/proto/int64.ts'
import { type LeaseId, leaseId, NO_LEASE } from '../../../src/types.ts'
import { clusterClient } from '../../../src/worker/routing/cluster-client.ts'
import { MIN_ATTEMPT_MS } from '../../../src/worker/routing/member-call.ts'
import { callMember } from '../../../src/worker/service/members.ts'
import type { CallResponse } from '../../../src/worker/transport/call-batcher.ts'
import { Cluster } from '../../harness/cluster.ts'
import type { ClusterMember } from '../../harness/member.ts'
import * as requests from '../../harness/requests.ts'
import { etcd } from '../../proto/generated/etcd.js'
import { type Fake, fakeMembers } from '../fake.ts'

const { Method } = quorate.member
const KEYS = 12_000
const TXN = 100
const EMPTY = new Uint8Array(0)
const START = Uint8Array.of(0)
const LEASE = leaseId(7n)
const ALL = { key: START, rangeEnd: START }

// Shrink the slices to a quarter, so that a quarter of the keys takes as many turns.
vi.mock('../../../src/limits.ts', async (original) => {
  const limits = await original<typeof import('../../../src/limits.ts')>()
  return {
    ...limits,
    SLICE_ROWS: limits.SLICE_ROWS / 4,
    APPLY_SLICE_ROWS: limits.APPLY_SLICE_ROWS / 4,
  }
})
vi.mock('../../../src/mvcc/model/limits.ts', async (original) => ({
  ...(await original<typeof import('../../../src/mvcc/model/limits.ts')>()),
  VERSIONS_PER_ROW: 1 / 4,
}))

let cluster: Cluster
let m1: ClusterMember
let fake: Fake
let clusters = 0

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'Date'] })
  cluster = Cluster.single()
  m1 = cluster.m1
  fake = fakeMembers()
  clusters++
  let server = new CallServer(m1.instance)
  let member = m1.instance
  for (const name of ['m1', 'm2', 'm3']) {
    fake.members.set(`growth-${clusters}/${name}`, async (calls) => {
      if (member !== m1.instance) {
        member = m1.instance
        server = new CallServer(member)
        fake.boot++
      }
      const batch = quorate.member.CallBatch.encode({ calls: [...calls] }).finish()
      return quorate.member.ResponseBatch.decode(
        new Uint8Array(await (await server.handleBatch(batch)).arrayBuffer()),
      ).responses
    })
  }
})
afterEach(() => {
  vi.useRealTimers()
})

function put(key: string, lease: LeaseId = NO_LEASE): PutRequest {
  const request = { key: Buffer.from(key), value: Buffer.from('some value'), lease }
  return { kind: 'put', ...request, prevKv: false, ignoreValue: false, ignoreLease: false }
}

function fill(lease: LeaseId = NO_LEASE): void {
  for (let from = 0; from < KEYS; from += TXN) {
    const success = Array.from({ length: TXN }, (_, i) =>
      put(`key/${String(from + i).padStart(6, '0')}`, lease),
    )
    const txn: TxnRequest = { kind: 'txn', compare: [], success, failure: [] }
    m1.call({ method: Method.TXN, body: convert.encodeTxnRequest(txn) })
  }
  m1.node.serviceTimeMs = 1000
}

/** Calls the member through the edge. Every response takes at least one slow turn. */
function call(
  method: number,
  body: Uint8Array,
  { write = false, ownMs: clientTimeoutMs = 0 } = {},
): Promise<CallResponse> {
  const target = { cluster: `growth-${clusters}`, member: null }
  const requestId = cluster.nextRequestId()
  const timeoutMs = clientTimeoutMs || PROPOSAL_TIMEOUT_MS
  const request = { method, body, timeoutMs, minRevision: 0, ...(write ? { requestId } : {}) }
  return callMember(clusterClient(target, fake.caller), request, clientTimeoutMs > 0)
}

const sendPut = (key: string) => call(Method.PUT, encode('PutRequest', put(key)), { write: true })
const sendHashKV = (revision: number, clientTimeoutMs = 0) =>
  call(
    Method.HASH_KV,
    etcd.HashKVRequest.encode({ revision: fromU64(BigInt(revision)) }).finish(),
    { ownMs: clientTimeoutMs },
  )
const deleteAll = () =>
  call(Method.DELETE_RANGE, encode('DeleteRangeRequest', { ...ALL, prevKv: false }), {
    write: true,
  })
const sendCompact = (revision: number) =>
  call(Method.COMPACT, encode('CompactionRequest', { revision, physical: true }), { write: true })

let driver: Promise<void> | null = null
let waiting = 0

/**
 * Advances the edge's and the member's clocks in step until the call completes. Returns its
 * response and duration in milliseconds.
 */
async function runToCompletion(
  promise: Promise<CallResponse>,
): Promise<{ readonly response: CallResponse; readonly ms: number }> {
  const from = cluster.now
  waiting++
  const result = promise.then((response) => {
    waiting--
    return { response, ms: cluster.now - from }
  })
  driver ??= drive(from)
  await driver
  return result
}

/** Advances both clocks until no call is pending. */
async function drive(from: number): Promise<void> {
  for (let last = cluster.now; waiting > 0; last = cluster.now) {
    if (cluster.now - from > 3_600_000) throw new Error('the call did not complete within an hour')
    cluster.run(Math.max(m1.node.serviceTimeMs, 50))
    await vi.advanceTimersByTimeAsync(cluster.now - last)
  }
  driver = null
}

function statusText({ code, message, unknown }: CallResponse): string {
  return `${code ?? 0} ${message ?? ''}${unknown ? ' (unknown)' : ''}`
}
const OK = '0 '

/** Returns the number of calls with `method` that were sent to members, including retries. */
function countCalls(method: number): number {
  return fake.sent.flatMap(({ calls }) => calls).filter((c) => c.method === method).length
}

describe('long-running calls complete without timing out', () => {
  test('HashKV, while concurrent puts wait for only one turn', async () => {
    fill()
    const hash = runToCompletion(sendHashKV(0))
    const other = runToCompletion(sendPut('other'))
    expect(statusText((await other).response)).toBe(OK)
    expect((await other).ms).toBeLessThan(4000)
    const { response, ms } = await hash
    expect(statusText(response)).toBe(OK)
    expect(ms).toBeGreaterThan(30_000)
    const { hash: checksum, header } = etcd.HashKVResponse.decode(response.body ?? EMPTY)
    const job = m1.engine?.store.hashKV(toNumber(header?.revision))
    expect(job?.step(Number.MAX_SAFE_INTEGER, Number.MAX_SAFE_INTEGER)?.hash).toBe(checksum)
    expect(countCalls(Method.HASH_KV)).toBe(1)
  })

  test('HashKV at a revision that is compacted meanwhile, for longer than a pin lasts', async () => {
    fill()
    const at = m1.revision
    for (let n = 0; n < 3; n++) m1.put('key/000000')
    const hash = runToCompletion(sendHashKV(at))
    const compaction = runToCompletion(sendCompact(m1.revision))
    const { response, ms } = await hash
    expect(ms).toBeGreaterThan(PIN_MS)
    expect(statusText(response)).toBe(OK)
    expect(countCalls(Method.HASH_KV)).toBe(1)
    expect(statusText((await compaction).response)).toBe(OK)
  })

  test('HashKV with a client deadline fails at that deadline', async () => {
    fill()
    const { response, ms } = await runToCompletion(sendHashKV(0, 12_000))
    expect(statusText(response)).toBe('4 context deadline exceeded')
    expect(ms).toBeGreaterThan(11_000)
    expect(ms).toBeLessThan(15_000)
    expect(statusText((await runToCompletion(sendHashKV(0, 600_000))).response)).toBe(OK)
  })

  test('identical HashKV calls share one computation, and distinct ones are limited', async () => {
    fill()
    m1.batch(Array.from({ length: MAX_HASHES + 1 }, (_, i) => requests.put(`more${i}`)))
    const same = Array.from({ length: 50 }, () => runToCompletion(sendHashKV(0)))
    const others = Array.from({ length: MAX_HASHES + 1 }, (_, i) =>
      runToCompletion(sendHashKV(m1.revision - 1 - i)),
    )
    const responses = (await Promise.all(same)).map(({ response }) => response)
    expect(new Set(responses.map(statusText))).toEqual(new Set([OK]))
    expect(
      new Set(responses.map(({ body }) => etcd.HashKVResponse.decode(body ?? EMPTY).hash)).size,
    ).toBe(1)
    const rejected = '14 quorate: too many requests: retry later'
    const statuses = (await Promise.all(others)).map(({ response }) => statusText(response))
    expect(statuses.toSorted()).toEqual([...Array(MAX_HASHES).fill(OK), rejected])
  })

  test('a range that sorts all keys, without a retry', async () => {
    fill()
    const order = { sortTarget: SortTarget.Value, sortOrder: SortOrder.Descend, limit: 1 }
    const body = encode('RangeRequest', rangeRequest({ ...ALL, ...order }))
    const { response, ms } = await runToCompletion(call(Method.RANGE, body))
    expect(statusText(response)).toBe(OK)
    // This exceeds the time after which an unresponsive member would be failed over.
    expect(ms).toBeGreaterThan(2 * MIN_ATTEMPT_MS)
    expect(toNumber(etcd.RangeResponse.decode(response.body ?? EMPTY).count)).toBe(KEYS)
    expect(countCalls(Method.RANGE)).toBe(1)
  })

  test('a delete of all keys, while later writes wait and reads continue', async () => {
    fill()
    m1.node.serviceTimeMs = 1500
    const deletion = runToCompletion(deleteAll())
    const behind = runToCompletion(sendPut('behind'))
    const body = encode('RangeRequest', rangeRequest({ key: Buffer.from('key/000000') }))
    const read = await runToCompletion(call(Method.RANGE, body))
    expect(toNumber(etcd.RangeResponse.decode(read.response.body ?? EMPTY).count)).toBe(1)
    expect(read.ms).toBeLessThan(5000)
    const { response, ms } = await deletion
    expect(statusText(response)).toBe(OK)
    expect(ms).toBeGreaterThan(30_000)
    expect(toNumber(etcd.DeleteRangeResponse.decode(response.body ?? EMPTY).deleted)).toBe(KEYS)
    expect(statusText((await behind).response)).toBe(OK)
    // The waiting write is not proposed repeatedly.
    expect(m1.engine?.commit).toBeLessThan(KEYS / TXN + 20)
  })

  test('a delete of all keys, across a restart of the member', async () => {
    fill()
    const deletion = deleteAll()
    const loss = (async (): Promise<CallResponse> => {
      await new Promise((resolve) => setTimeout(resolve, 20_000))
      expect(m1.engine?.store.pendingJob).not.toBeNull()
      m1.restart()
      return {}
    })()
    await runToCompletion(loss)
    const { response } = await runToCompletion(deletion)
    expect(statusText(response)).toBe(OK)
    expect(toNumber(etcd.DeleteRangeResponse.decode(response.body ?? EMPTY).deleted)).toBe(KEYS)
    expect(m1.revision).toBe(KEYS / TXN + 2)
  })

  test('revoking a lease that holds all keys', async () => {
    m1.grant(Number(LEASE), 100_000)
    fill(LEASE)
    const body = convert.encodeLeaseRevokeRequest({ kind: 'leaseRevoke', id: LEASE })
    const { response, ms } = await runToCompletion(call(Method.LEASE_REVOKE, body, { write: true }))
    expect(statusText(response)).toBe(OK)
    expect(ms).toBeGreaterThan(30_000)
    expect(m1.engine?.store.lease(LEASE)).toBeNull()
  })

  test('a physical compaction and a later defragment, which wait until the data is removed', async () => {
    fill()
    m1.node.serviceTimeMs = 0
    fill()
    const compaction = runToCompletion(sendCompact(m1.revision))
    const defragment = runToCompletion(call(Method.DEFRAGMENT, EMPTY))
    for (const { response, ms } of [await compaction, await defragment]) {
      expect(statusText(response)).toBe(OK)
      expect(ms).toBeGreaterThan(30_000)
    }
    expect(m1.engine?.store.physicalDone(m1.revision)).toBe(true)
  })
})

test('only one long read keeps running, and only until its caller leaves', async () => {
  fill()
  const order = { sortTarget: SortTarget.Value, sortOrder: SortOrder.Descend, limit: 1 }
  const success = Array(20).fill(rangeRequest({ ...ALL, ...order }))
  const caller = new AbortController()
  Object.assign(fake.caller, { signal: caller.signal })
  for (let i = 0; i < 5; i++)
    void call(
      Method.TXN,
      convert.encodeTxnRequest({ kind: 'txn', compare: [], success, failure: [] }),
    )
  const jobsLater = async () => {
    await runToCompletion(new Promise((done) => setTimeout(done, 2 * LONG_READ_MS, {})))
    return m1.engine?.jobs.pending
  }
  expect(await jobsLater()).toBe(MAX_LONG_READS)
  caller.abort()
  expect(await jobsLater()).toBe(0)
  expect(countCalls(Method.TXN)).toBe(5)
})
