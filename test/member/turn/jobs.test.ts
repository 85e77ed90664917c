/** Large responses: a member holds only a few at a time and never reports a wrong outcome. */
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import { CallServer } from '../../../src/durable/call-server.ts'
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

const reads = (request: TxnRequest, ms?: number) =>
  callOf(Method.TXN, convert.encodeTxnRequest(request), ms)

interface Asked {
  response: CallResponse | null
}

/** Calls the member directly, bypassing the call server. */
function ask(call: quorate.member.ICall): Asked {
  const asked: Asked = { response: null }
  m1.instance.calls([call], (_, response) => {
    asked.response = response
  })
  return asked
}

/** Advances both clocks without fetching any response. */
async function settled(ms = 60): Promise<void> {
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
function ranges({ response }: Asked): number[] {
  expect(response?.message ?? '').toBe('')
  return etcd.TxnResponse.decode(response?.body ?? EMPTY).responses.map(
    (op) => op.responseRange?.kvs?.length ?? 0,
  )
}

test('a member holds a few large responses at a time and builds the rest as they are fetched', async () => {
  const ready: CallResponse[] = []
  for (let i = 0; i < 12; i++) void send(reads(txn(ALL), 60_000)).then((one) => ready.push(one))
  await settled()
  expect(ready.length).toBeLessThan(12)
  let fetched = 0
  for (let one = ready.shift(); one !== undefined; one = ready.shift(), fetched++) {
    expect(m1.instance.memory.used).toBeLessThan(MEMORY_BUDGET_BYTES)
    // An edge in the same isolate must be able to reserve memory for the response.
    const atEdge = m1.instance.memory.open({ cluster: 'default', principal: '' })
    expect(atEdge.tryResize(2 * (one.size ?? 0))).toBe(true)
    const response = await send({ method: Method.NEXT, body: one.next ?? EMPTY }, one.size ?? 0)
    atEdge.release()
    expect(ranges({ response })).toEqual([KEYS])
    await settled()
  }
  expect(fetched).toBe(12)
  expect(m1.node.callerBytes()).toBe(0)
})

test('responses that the edge never fetches are evicted for others', async () => {
  for (let i = 0; i < 4; i++) void send(reads(txn(ALL), 60_000))
  const asked = ask(reads(txn(ALL), 60_000))
  await settled()
  expect(asked.response).toBe(null)
  await settled(UNCLAIMED_RESPONSE_MS)
  await settled()
  expect(ranges(asked)).toEqual([KEYS])
})

describe('when memory is short', () => {
  test('small reads and writes complete immediately', () => {
    m1.fillMemory()
    m1.put('small', 'v')
    const responses = [
      ask(callOf(Method.RANGE, convert.encodeRangeRequest(rangeRequest({ key: bytes('small') })))),
      ask(reads(txn(rangeRequest({ key: bytes('small') })))),
      ask(callOf(Method.RANGE, convert.encodeRangeRequest({ ...ALL, countOnly: true }))),
      ask(callOf(Method.PUT, convert.encodePutRequest(put('small', 'w', true)))),
      ask(callOf(Method.MEMBER_LIST, EMPTY)),
    ]
    cluster.run(50)
    for (const { response } of responses)
      expect([response?.code ?? 0, (response?.body?.length ?? 0) > 0]).toEqual([0, true])
  })

  test('a login does not wait', () => {
    ask(callOf(Method.AUTH_BOOTSTRAP, bytes('a hash')))
    cluster.run(50)
    m1.fillMemory()
    const asked = ask(callOf(Method.AUTH_RECORD, bytes('root')))
    cluster.run(50)
    expect(asked.response?.body?.length).toBeGreaterThan(0)
  })

  const large: [string, () => quorate.member.ICall][] = [
    ['a transaction of ranges', () => reads(txn(ALL))],
    [
      'a range that cannot be paginated',
      () => callOf(Method.RANGE, convert.encodeRangeRequest({ ...ALL, minModRevision: 1 })),
    ],
    [
      'a single large key',
      () => callOf(Method.RANGE, convert.encodeRangeRequest(rangeRequest({ key: bytes('k01') }))),
    ],
    ['the lease list', () => callOf(Method.LEASE_LEASES, EMPTY)],
    ['the cluster list', () => callOf(Method.CLUSTER_LIST, EMPTY)],
    [
      'a snapshot',
      () => callOf(Method.SNAPSHOT, BackupRequest.encode({ format: BACKUP_FORMAT }).finish()),
    ],
    ['the user list', () => callOf(Method.USER_LIST, EMPTY)],
  ]

  test.each(large)('%s waits for memory', (_, call) => {
    const free = m1.fillMemory()
    const asked = ask(call())
    cluster.run(TIMEOUT_MS / 2)
    expect(asked.response).toBe(null)
    free()
    cluster.run(200)
    expect(asked.response?.message ?? '').toBe('')
    expect(asked.response?.body?.length).toBeGreaterThan(0)
  })

  test.each(large)('%s is rejected when its timeout expires', (_, call) => {
    const free = m1.fillMemory()
    const asked = ask(call())
    cluster.run(TIMEOUT_MS + 200)
    expect(asked.response).toMatchObject({
      code: 14,
      message: 'quorate: too many requests: retry later',
    })
    expect(asked.response?.unknown ?? false).toBe(false)
    free()
    expect(m1.node.callerBytes()).toBe(0)
  })

  test('a paginated range starts immediately with a short first page that has no large values', () => {
    m1.fillMemory()
    const asked = ask(callOf(Method.RANGE, convert.encodeRangeRequest(ALL)))
    cluster.run(50)
    const page = etcd.RangeResponse.decode(asked.response?.body ?? EMPTY)
    expect([asked.response?.code ?? 0, Number(page.count), page.kvs.length]).toEqual([0, KEYS, 0])
    expect(asked.response?.next?.length).toBeGreaterThan(0)
    const rest = ask({ method: Method.NEXT, body: asked.response?.next ?? EMPTY, timeoutMs: 1000 })
    cluster.run(500)
    expect(rest.response).toBe(null)
  })

  const writes: [string, () => quorate.member.ICall][] = [
    ['a transaction that writes and reads', () => reads(txn(put('other', 'v'), ALL))],
    ['a nested transaction', () => reads(txn(txn(put('other', 'v'), ALL)))],
    ['a nested transaction of ranges, which etcd treats as a write', () => reads(txn(txn(ALL)))],
    [
      'a put with prev_kv',
      () => callOf(Method.PUT, convert.encodePutRequest(put('k00', 'v', true))),
    ],
    [
      'a delete with prev_kv',
      () =>
        callOf(
          Method.DELETE_RANGE,
          convert.encodeDeleteRangeRequest({ ...ALL, kind: 'deleteRange', prevKv: true }),
        ),
    ],
  ]

  test.each(writes)('%s is applied, and its response waits for memory', (name, call) => {
    const wrote = !name.includes('of ranges')
    const free = m1.fillMemory()
    const { revision } = m1
    const asked = ask(call())
    cluster.run(TIMEOUT_MS / 2)
    expect(asked.response).toBe(null)
    expect(m1.revision).toBe(wrote ? revision + 1 : revision)
    m1.put('k01', 'later')
    free()
    cluster.run(200)
    expect(asked.response?.message ?? '').toBe('')
    expect(asked.response?.body?.length).toBeGreaterThan(SIZE)
  })

  test.each(writes)(
    '%s reports an unknown outcome, and a retry returns its result',
    (name, call) => {
      const wrote = !name.includes('of ranges')
      const free = m1.fillMemory()
      const { revision } = m1
      const write = call()
      const asked = ask(write)
      cluster.run(TIMEOUT_MS + 200)
      expect(asked.response).toMatchObject({
        message: 'quorate: too many requests: retry later',
        unknown: true,
      })
      const again = ask({ ...write, retry: true })
      cluster.run(TIMEOUT_MS + 200)
      expect(again.response).toMatchObject({ unknown: true })
      free()
      const once = ask({ ...write, retry: true })
      cluster.run(200)
      expect(once.response?.message ?? '').toBe('')
      expect(once.response?.body?.length).toBeGreaterThan(SIZE)
      expect(m1.revision).toBe(wrote ? revision + 1 : revision)
    },
  )
})

describe('many concurrent large ranges', () => {
  const all = { ...ALL, serializable: true }
  const range = (request = { ...all, minModRevision: 1 }): quorate.member.ICall =>
    callOf(Method.RANGE, convert.encodeRangeRequest(request), 60_000)
  /** Sends all calls in one turn. The returned array collects their indexes as they complete. */
  const askAll = (calls: readonly quorate.member.ICall[]): number[] => {
    const answered: number[] = []
    m1.instance.calls(calls, (i) => answered.push(i))
    return answered
  }

  test('start immediately if they are paginated, without reading large values', () => {
    const before = m1.disk.rows.read
    const answered = askAll(Array.from({ length: 24 }, () => range(all)))
    expect(answered).toHaveLength(24)
    expect(m1.disk.rows.read - before).toBeLessThan(24 * KEYS * 2)
  })

  test('start over several turns if they are not paginated, and do not delay small reads', () => {
    const small = callOf(
      Method.RANGE,
      convert.encodeRangeRequest(rangeRequest({ key: bytes('none'), serializable: true })),
    )
    const answered = askAll([...Array.from({ length: 24 }, () => range()), small])
    expect(answered).toContain(24)
    expect(answered.length).toBeLessThanOrEqual(2 * MAX_SLICES_PER_TURN + 1)
    cluster.run(1000)
    expect(answered).toHaveLength(25)
  })

  test("from one user do not delay another user's", () => {
    const as = (user: string, call: quorate.member.ICall): quorate.member.ICall => {
      return { ...call, verified: { user, revision: 0 } }
    }
    const change = (method: number, message: { finish(): Uint8Array }): void => {
      const { response } = ask(as('root', callOf(method, message.finish())))
      cluster.run(50)
      expect(response?.message ?? '').toBe('')
    }
    ask(callOf(Method.AUTH_BOOTSTRAP, bytes('a hash')))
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
    const answered = askAll([
      ...Array.from({ length: 20 }, () => as('root', range())),
      as('ann', range()),
    ])
    cluster.run(200)
    expect(answered).toEqual([])
    free()
    cluster.run(1000)
    expect(answered).toHaveLength(21)
    expect(answered.indexOf(20)).toBeLessThanOrEqual(1)
  })
})

describe('a response over the size limit', () => {
  const copies = Array.from({ length: 4 }, () => ALL)

  test('is rejected before it is built, and its memory is released', () => {
    const asked = ask(reads(txn(...copies)))
    cluster.run(500)
    expect(asked.response).toMatchObject({
      code: 8,
      message: `etcdserver: the response exceeds ${MEMORY_BUDGET_BYTES / 5} bytes: set a limit or request fewer keys`,
    })
    expect(m1.node.callerBytes()).toBe(0)
  })

  test('to a write reports on every attempt that the write was applied', () => {
    const { revision } = m1
    const write = reads(txn(put('other', 'v'), ...copies))
    for (const retry of [false, true, true]) {
      const asked = ask({ ...write, retry })
      cluster.run(500)
      expect(asked.response).toMatchObject({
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
    memory.open({ cluster: memory.cluster, principal: '' }),
  ).filter((reservation) => reservation.tryResize(1024))
  // This leaves enough for both calls, but not for the response to the read.
  for (const reservation of unread.slice(0, 4)) reservation.release()
  const asked = ask(
    callOf(Method.RANGE, convert.encodeRangeRequest(rangeRequest({ key: bytes('small') }))),
  )
  const lease = { kind: 'leaseGrant', id: leaseId(7n), ttl: 60 } as const
  const granted = ask(callOf(Method.LEASE_GRANT, convert.encodeLeaseGrantRequest(lease)))
  cluster.run(200)
  expect(asked.response).toBe(null)
  expect(toNumber(etcd.LeaseGrantResponse.decode(granted.response?.body ?? EMPTY).ID)).toBe(7)
  for (const reservation of unread) reservation.release()
  cluster.run(200)
  expect(etcd.RangeResponse.decode(asked.response?.body ?? EMPTY).kvs.length).toBe(1)
})
