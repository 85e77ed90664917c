/** The edge's transport against a real CallServer. Both draw from the same memory budget. */
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { MemoryBudget } from '../../../src/base/memory-budget.ts'
import { CallServer } from '../../../src/durable/call-server.ts'
import { durableClock } from '../../../src/durable/ports.ts'
import { RESPONSE_WAIT_MS } from '../../../src/limits.ts'
import type { Member } from '../../../src/member/index.ts'
import { quorate } from '../../../src/proto/generated/member.js'
import {
  type BatchSender,
  type Call,
  CallBatcher,
  type CallResponse,
} from '../../../src/worker/transport/call-batcher.ts'
import { fetchDeferred } from '../../../src/worker/transport/continuation.ts'

const { Method } = quorate.member
const MiB = 1024 * 1024
const ACCOUNT = { pool: 'a', name: 'ann' }

let budget: MemoryBudget
let responseBytes: number
/** The calls that the member executed. */
let executed: number
/** The size of each response, and what was reserved when it arrived. */
let arrivals: { bytes: number; reserved: number }[]
let sender: BatchSender
let batcher: CallBatcher

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'Date'] })
  budget = new MemoryBudget(80 * MiB, durableClock)
  batcher = new CallBatcher()
  executed = 0
  arrivals = []
  const calls: Member['calls'] = (list, reply) => {
    executed += list.length
    for (const i of list.keys()) reply(i, { body: new Uint8Array(responseBytes) }, ACCOUNT)
  }
  const server = new CallServer({ boot: 1n, memory: budget.forMember('a/m1'), calls } as never)
  const post = async (body: Uint8Array): Promise<Uint8Array> => {
    const bytes = new Uint8Array(await (await server.handleBatch(body)).arrayBuffer())
    arrivals.push({ bytes: bytes.length, reserved: budget.used })
    return bytes
  }
  sender = { memory: budget, account: ACCOUNT, clockOffset: 0, waitUntil: () => {}, post }
})
afterEach(() => void vi.useRealTimers())

async function send(call: Call = { method: Method.RANGE }): Promise<CallResponse> {
  const deadline = Date.now() + 7000
  const first = await batcher.send(call, deadline, sender)
  const isDeferred = first.kind === 'responded' && first.response.deferred
  const outcome = isDeferred ? await fetchDeferred(call, first, deadline, sender) : first
  if (outcome.kind !== 'responded') throw new Error(outcome.kind)
  return outcome.response
}

/** Uses up the caller's share for large reservations. Returns a function that frees it. */
function useUpShare(): () => void {
  const reservation = budget.open(ACCOUNT)
  reservation.resize(56 * MiB)
  return () => reservation.release()
}

test.each([
  { bytes: MiB, requests: 1 },
  { bytes: 16 * MiB, requests: 2 },
])('$bytes bytes take $requests request(s), and arrive in reserved memory', async (sizes) => {
  responseBytes = sizes.bytes
  expect((await send()).body?.length).toBe(sizes.bytes)
  expect(arrivals).toHaveLength(sizes.requests)
  for (const { bytes, reserved } of arrivals) expect(reserved).toBeGreaterThan(bytes)
  expect(budget.used).toBe(0)
})

test('a response stays at the member until the edge has memory, and is not built again', async () => {
  responseBytes = MiB
  const free = useUpShare()
  const response = send()
  await vi.advanceTimersByTimeAsync(1000)
  expect(arrivals.map(({ bytes }) => bytes < 100)).toEqual([true])
  free()
  await vi.advanceTimersByTimeAsync(100)
  expect([(await response).body?.length, executed]).toEqual([MiB, 1])
})

test('small responses still arrive when the caller has used up its share', async () => {
  useUpShare()
  for (responseBytes of [100, 20_000]) expect((await send()).body?.length).toBe(responseBytes)
})

test.each([
  { call: { method: Method.RANGE }, unknown: false },
  { call: { method: Method.PUT, requestId: new Uint8Array(16) }, unknown: true },
])('times out if no memory becomes available (unknown outcome: $unknown)', async (testCase) => {
  responseBytes = MiB
  useUpShare()
  const response = send(testCase.call)
  await vi.advanceTimersByTimeAsync(RESPONSE_WAIT_MS + 100)
  expect(await response).toMatchObject({ reason: 'tooManyRequests', unknown: testCase.unknown })
})

test('many large responses at once all arrive, although they exceed the caller’s share', {
  tags: 'slow',
}, async () => {
  responseBytes = MiB
  const responses = Promise.all(Array.from({ length: 40 }, () => send()))
  await vi.advanceTimersByTimeAsync(RESPONSE_WAIT_MS)
  expect((await responses).map(({ body }) => body?.length)).toEqual(Array(40).fill(MiB))
  expect(budget.used).toBe(0)
})
