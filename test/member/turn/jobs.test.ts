/** Large responses: a member holds only a few at a time and never reports a wrong outcome. */
// @module-tag slow
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import { ANONYMOUS_ACCOUNT } from '../../../src/base/accounts.ts'
import { CallServer } from '../../../src/durable/call-server.ts'
import { encode } from '../../../src/etcd/codec.ts'
import * as convert from '../../../src/etcd/convert.ts'
import {
  MAX_SLICES_PER_TURN,
  MEMORY_BUDGET_BYTES,
  SMALL_RESPONSE_BYTES,
  UNCLAIMED_RESPONSE_MS,
} from '../../../src/limits.ts'
import { BACKUP_FORMAT, rangeRequest } from '../../../src/mvcc/index.ts'
import type { PutRequest, RequestOp, TxnRequest } from '../../../src/mvcc/model/types.ts'
import { quorate } from '../../../src/proto/generated/member.js'
import { toNumber } from '../../../src/proto/int64.ts'
import { leaseId, NO_LEASE } from '../../../src/types.ts'
import { Cluster } from '../../harness/cluster.ts'
import { bytes } from '../../harness/encoding.ts'
import type { ClusterMember } from '../../harness/member.ts'
import { grant } from '../../harness/requests.ts'
import { etcd } from '../../proto/generated/etcd.js'

// An eighth of the real sizes, as are the values below.
vi.mock('../../../src/limits.ts', async (original) => {
  const real = await original<typeof import('../../../src/limits.ts')>()
  const scaled = [
    'CALL_OVERHEAD_BYTES',
    'MEMORY_BUDGET_BYTES',
    'PAGE_BYTES',
    'SHORT_PAGE_BYTES',
    'SLICE_BYTES',
    'SMALL_RESPONSE_BYTES',
  ] as const
  return { ...real, ...Object.fromEntries(scaled.map((name) => [name, real[name] / 8])) }
})

const { ResponseBatch, BackupRequest, CallBatch, Method } = quorate.member
type CallResponse = quorate.member.ICallResponse
const KEYS = 12
const SIZE = 125_000
const LARGE = Buffer.alloc(SIZE, 'x')
const TIMEOUT_MS = 1000
const ALL = rangeRequest({ key: bytes('k'), rangeEnd: bytes('l') })
const EMPTY = new Uint8Array(0)

let cluster: Cluster
let m1: ClusterMember
let server: CallServer
let ids = 0

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'Date'] })
  cluster = Cluster.single()
  m1 = cluster.m1
  cluster.run(1000)
  for (let i = 0; i < KEYS; i++) m1.put(`k${String(i).padStart(2, '0')}`, LARGE)
  server = new CallServer(m1.instance)
  // A sleeping member does not tick, and must still resume and time out its queued jobs.
  cluster.run(11_000)
})
afterEach(() => {
  cluster.dispose()
  vi.useRealTimers()
})

function put(key: string, value: string, prevKv = false): PutRequest {
  return {
    kind: 'put',
    key: bytes(key),
    value: bytes(value),
    lease: NO_LEASE,
    prevKv,
    ignoreValue: false,
    ignoreLease: false,
  }
}

function txn(...success: RequestOp[]): TxnRequest {
  return { kind: 'txn', compare: [], success, failure: [] }
}

function callOf(method: number, body: Uint8Array, timeoutMs = TIMEOUT_MS): quorate.member.ICall {
  const requestId = new Uint8Array(16)
  new DataView(requestId.buffer).setUint32(0, ++ids)
  return { method, body, requestId, timeoutMs }
}

const txnCall = (request: TxnRequest, ms?: number) =>
  callOf(Method.TXN, convert.encodeTxnRequest(request), ms)

interface PendingCall {
  response: CallResponse | null
}

/** Calls the member directly, bypassing the call server. */
function callMember(call: quorate.member.ICall): PendingCall {
  const pending: PendingCall = { response: null }
  m1.instance.calls([call], (_, response) => {
    pending.response = response
  })
  return pending
}

/** Advances both clocks without fetching any response. */
async function advance(ms = 60): Promise<void> {
  for (let n = 0; n < 20; n++) {
    cluster.run(10)
    await Promise.resolve()
  }
  await vi.advanceTimersByTimeAsync(ms)
}

async function send(call: quorate.member.ICall, acceptBytes = 0): Promise<CallResponse> {
  const response = await server.handleBatch(
    CallBatch.encode({ calls: [call], acceptBytes }).finish(),
  )
  return ResponseBatch.decode(new Uint8Array(await response.arrayBuffer())).responses[0] ?? {}
}

/** Returns the number of keys in each range of a transaction response. */
function ranges({ response }: PendingCall): number[] {
  expect(response?.message ?? '').toBe('')
  return etcd.TxnResponse.decode(response?.body ?? EMPTY).responses.map(
    (op) => op.responseRange?.kvs?.length ?? 0,
  )
}

test('a member holds a few large responses at a time and builds the rest as they are fetched', async () => {
  const ready: CallResponse[] = []
  for (let i = 0; i < 12; i++)
    void send(txnCall(txn(ALL), 60_000)).then((reply) => ready.push(reply))
  await advance()
  expect(ready.length).toBeLessThan(12)
  let fetched = 0
  for (let reply = ready.shift(); reply !== undefined; reply = ready.shift(), fetched++) {
    expect(m1.instance.memory.used).toBeLessThan(MEMORY_BUDGET_BYTES)
    // An edge in the same isolate must be able to reserve memory for the response.
    const atEdge = m1.instance.memory.open(ANONYMOUS_ACCOUNT)
    expect(atEdge.tryResize(2 * (reply.size ?? 0))).toBe(true)
    const response = await send({ method: Method.NEXT, body: reply.next ?? EMPTY }, reply.size ?? 0)
    atEdge.release()
    expect(ranges({ response })).toEqual([KEYS])
    await advance()
  }
  expect(fetched).toBe(12)
  expect(m1.node.callerBytes()).toBe(0)
})

test('responses that the edge never fetches are evicted for others', async () => {
  for (let i = 0; i < 2; i++) void send(txnCall(txn(ALL), 60_000))
  const pending = callMember(txnCall(txn(ALL), 60_000))
  await advance()
  expect(pending.response).toBe(null)
  await advance(UNCLAIMED_RESPONSE_MS)
  await advance()
  expect(ranges(pending)).toEqual([KEYS])
})

describe('when memory is short', () => {
  test('small reads and writes complete immediately', () => {
    m1.fillMemory()
    m1.put('small', 'v')
    const responses = [
      callMember(
        callOf(Method.RANGE, encode('RangeRequest', rangeRequest({ key: bytes('small') }))),
      ),
      callMember(txnCall(txn(rangeRequest({ key: bytes('small') })))),
      callMember(callOf(Method.RANGE, encode('RangeRequest', { ...ALL, countOnly: true }))),
      callMember(callOf(Method.PUT, encode('PutRequest', put('small', 'w', true)))),
      callMember(callOf(Method.MEMBER_LIST, EMPTY)),
    ]
    cluster.run(50)
    for (const { response } of responses)
      expect([response?.code ?? 0, (response?.body?.length ?? 0) > 0]).toEqual([0, true])
  })

  test('a login does not wait', () => {
    callMember(callOf(Method.AUTH_BOOTSTRAP, bytes('a hash')))
    cluster.run(50)
    m1.fillMemory()
    const pending = callMember(callOf(Method.AUTH_RECORD, bytes('root')))
    cluster.run(50)
    expect(pending.response?.body?.length).toBeGreaterThan(0)
  })

  const large: [string, () => quorate.member.ICall][] = [
    ['a transaction of ranges', () => txnCall(txn(ALL))],
    [
      'a range that cannot be paginated',
      () => callOf(Method.RANGE, encode('RangeRequest', { ...ALL, minModRevision: 1 })),
    ],
    [
      'a single large key',
      () => callOf(Method.RANGE, encode('RangeRequest', rangeRequest({ key: bytes('k01') }))),
    ],
    [
      'a long lease list',
      () => {
        m1.batch(Array.from({ length: 2000 }, (_, i) => grant(1 + i, 3600)))
        return callOf(Method.LEASE_LEASES, EMPTY)
      },
    ],
    ['the cluster list', () => callOf(Method.CLUSTER_LIST, EMPTY)],
    [
      'a snapshot',
      () => callOf(Method.SNAPSHOT, BackupRequest.encode({ format: BACKUP_FORMAT }).finish()),
    ],
    ['the user list', () => callOf(Method.USER_LIST, EMPTY)],
  ]

  test.each(large)('%s waits for memory', (_, create) => {
    const call = create()
    const free = m1.fillMemory()
    const pending = callMember(call)
    cluster.run(TIMEOUT_MS / 2)
    expect(pending.response).toBe(null)
    free()
    cluster.run(200)
    expect(pending.response?.message ?? '').toBe('')
    expect(pending.response?.body?.length).toBeGreaterThan(0)
  })

  test.each(large)('%s is rejected when its timeout expires', (_, create) => {
    const call = create()
    const free = m1.fillMemory()
    const pending = callMember(call)
    cluster.run(TIMEOUT_MS + 200)
    expect(pending.response).toMatchObject({
      code: 14,
      message: 'quorate: too many requests: retry later',
    })
    expect(pending.response?.unknown ?? false).toBe(false)
    free()
    expect(m1.node.callerBytes()).toBe(0)
  })

  test('a paginated range starts immediately with a short first page that has no large values', () => {
    m1.fillMemory()
    const pending = callMember(callOf(Method.RANGE, encode('RangeRequest', ALL)))
    cluster.run(50)
    const page = etcd.RangeResponse.decode(pending.response?.body ?? EMPTY)
    expect([pending.response?.code ?? 0, Number(page.count), page.kvs.length]).toEqual([0, KEYS, 0])
    expect(pending.response?.next?.length).toBeGreaterThan(0)
    const rest = callMember({
      method: Method.NEXT,
      body: pending.response?.next ?? EMPTY,
      timeoutMs: 1000,
    })
    cluster.run(500)
    expect(rest.response).toBe(null)
  })

  const writes: [string, () => quorate.member.ICall][] = [
    ['a transaction that writes and reads', () => txnCall(txn(put('other', 'v'), ALL))],
    ['a nested transaction', () => txnCall(txn(txn(put('other', 'v'), ALL)))],
    ['a put with prev_kv', () => callOf(Method.PUT, encode('PutRequest', put('k00', 'v', true)))],
    [
      'a delete with prev_kv',
      () => callOf(Method.DELETE_RANGE, encode('DeleteRangeRequest', { ...ALL, prevKv: true })),
    ],
  ]

  test.each(writes)('%s is applied, and its response waits for memory', (_, call) => {
    const free = m1.fillMemory()
    const { revision } = m1
    const pending = callMember(call())
    cluster.run(TIMEOUT_MS / 2)
    expect(pending.response).toBe(null)
    expect(m1.revision).toBe(revision + 1)
    m1.put('k01', 'later')
    free()
    cluster.run(200)
    expect(pending.response?.message ?? '').toBe('')
    expect(pending.response?.body?.length).toBeGreaterThan(SIZE)
  })

  test.each(writes)('%s reports an unknown outcome, and a retry returns its result', (_, call) => {
    const free = m1.fillMemory()
    const { revision } = m1
    const write = call()
    const pending = callMember(write)
    cluster.run(TIMEOUT_MS + 200)
    expect(pending.response).toMatchObject({
      message: 'quorate: too many requests: retry later',
      unknown: true,
    })
    const firstRetry = callMember({ ...write, retry: true })
    cluster.run(TIMEOUT_MS + 200)
    expect(firstRetry.response).toMatchObject({ unknown: true })
    free()
    const secondRetry = callMember({ ...write, retry: true })
    cluster.run(200)
    expect(secondRetry.response?.message ?? '').toBe('')
    expect(secondRetry.response?.body?.length).toBeGreaterThan(SIZE)
    expect(m1.revision).toBe(revision + 1)
  })
})

describe('many concurrent large ranges', () => {
  const all = { ...ALL, serializable: true }
  const range = (request = { ...all, minModRevision: 1 }): quorate.member.ICall =>
    callOf(Method.RANGE, encode('RangeRequest', request), 60_000)
  /** Sends all calls in one turn. The returned array collects their indexes as they complete. */
  const callAll = (calls: readonly quorate.member.ICall[]): number[] => {
    const completed: number[] = []
    m1.instance.calls(calls, (i) => completed.push(i))
    return completed
  }

  test('start immediately if they are paginated, without reading large values', () => {
    const before = m1.disk.rows.read
    const completed = callAll(Array.from({ length: 24 }, () => range(all)))
    expect(completed).toHaveLength(24)
    expect(m1.disk.rows.read - before).toBeLessThan(24 * KEYS * 2)
  })

  test('start over several turns if they are not paginated, and do not delay small reads', () => {
    const small = callOf(
      Method.RANGE,
      encode('RangeRequest', rangeRequest({ key: bytes('none'), serializable: true })),
    )
    const completed = callAll([...Array.from({ length: 24 }, () => range()), small])
    expect(completed).toContain(24)
    expect(completed.length).toBeLessThanOrEqual(2 * MAX_SLICES_PER_TURN + 1)
    cluster.run(1000)
    expect(completed).toHaveLength(25)
  })

  test("from one user do not delay another user's", () => {
    const as = (user: string, call: quorate.member.ICall): quorate.member.ICall => {
      return { ...call, verified: { user, revision: 0 }, accountName: user }
    }
    const change = (method: number, message: { finish(): Uint8Array }): void => {
      const { response } = callMember(as('root', callOf(method, message.finish())))
      cluster.run(50)
      expect(response?.message ?? '').toBe('')
    }
    callMember(callOf(Method.AUTH_BOOTSTRAP, bytes('a hash')))
    cluster.run(50)
    change(
      Method.USER_ADD,
      etcd.AuthUserAddRequest.encode({ name: 'ann', options: { noPassword: true } }),
    )
    change(
      Method.USER_GRANT_ROLE,
      etcd.AuthUserGrantRoleRequest.encode({ user: 'ann', role: 'root' }),
    )
    const free = m1.fillMemory()
    const completed = callAll([
      ...Array.from({ length: 20 }, () => as('root', range())),
      as('ann', range()),
    ])
    cluster.run(200)
    expect(completed).toEqual([])
    free()
    cluster.run(1000)
    expect(completed).toHaveLength(21)
    expect(completed.indexOf(20)).toBeLessThanOrEqual(1)
  })
})

describe('a response over the size limit', () => {
  const copies = Array.from({ length: 4 }, () => ALL)

  test('is rejected before it is built, and its memory is released', () => {
    const pending = callMember(txnCall(txn(...copies)))
    cluster.run(500)
    expect(pending.response).toMatchObject({
      code: 8,
      message: `etcdserver: the response exceeds ${MEMORY_BUDGET_BYTES / 5} bytes: set a limit or request fewer keys`,
    })
    expect(m1.node.callerBytes()).toBe(0)
  })

  test('to a write reports on every attempt that the write was applied', () => {
    const { revision } = m1
    const write = txnCall(txn(put('other', 'v'), ...copies))
    for (const retry of [false, true, true]) {
      const pending = callMember({ ...write, retry })
      cluster.run(500)
      expect(pending.response).toMatchObject({
        code: 8,
        message:
          'quorate: the write was applied, but its response exceeds the size limit. Do not retry it',
      })
      expect(m1.revision).toBe(revision + 1)
      expect(m1.node.callerBytes()).toBe(0)
    }
  })
})

test('a user whose share is used up by small responses can still write', () => {
  m1.put('small', 'v'.repeat(SMALL_RESPONSE_BYTES / 2))
  const { memory } = m1.instance
  const unread = Array.from({ length: memory.limit / 1024 }, () =>
    memory.open(ANONYMOUS_ACCOUNT),
  ).filter((reservation) => reservation.tryResize(1024))
  const pending = callMember(
    callOf(Method.RANGE, encode('RangeRequest', rangeRequest({ key: bytes('small') }))),
  )
  const lease = { kind: 'leaseGrant', id: leaseId(7n), ttl: 60 } as const
  const granted = callMember(callOf(Method.LEASE_GRANT, convert.encodeLeaseGrantRequest(lease)))
  cluster.run(200)
  expect(pending.response).toBe(null)
  expect(toNumber(etcd.LeaseGrantResponse.decode(granted.response?.body ?? EMPTY).ID)).toBe(7)
  for (const reservation of unread) reservation.release()
  cluster.run(200)
  expect(etcd.RangeResponse.decode(pending.response?.body ?? EMPTY).kvs.length).toBe(1)
})
