import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { MemoryBudget, STALLED_MS } from '../../src/base/memory-budget.ts'
import { CallServer } from '../../src/durable/call-server.ts'
import { durableClock } from '../../src/durable/ports.ts'
import { BATCH_LINGER_MS, UNCLAIMED_RESPONSE_MS, WORKING_POLL_MS } from '../../src/limits.ts'
import type { Member } from '../../src/member/index.ts'
import { quorate } from '../../src/proto/generated/member.js'

const { ResponseBatch, CallBatch, Method } = quorate.member
type CallResponse = quorate.member.ICallResponse
type Call = quorate.member.ICall

const MiB = 1024 * 1024
const ACCOUNT = { pool: 'a', name: 'ann' }
const RANGE = { method: Method.RANGE }
const PUT = { method: Method.PUT }

let budget: MemoryBudget
let server: CallServer
/** The last batch that the scripted member received. */
let batch: {
  calls: readonly Call[]
  reply(i: number, response: CallResponse): void
  working(i: number): void
}

beforeEach(() => {
  vi.useFakeTimers()
  budget = new MemoryBudget(80 * MiB, durableClock)
  const calls: Member['calls'] = (list, reply, working = () => true) => {
    batch = { calls: list, reply: (i, response) => reply(i, response, ACCOUNT), working }
  }
  const member = { leaderName: 'm1', boot: 1n, memory: budget.forMember('a/m1'), calls }
  server = new CallServer(member as never, { now: () => 1_800_000_000_123 })
})
afterEach(() => void vi.useRealTimers())

function post(calls: Call[], acceptBytes = 0): Promise<Response> {
  return server.handleBatch(CallBatch.encode({ calls, acceptBytes }).finish())
}

async function send(calls: Call[], acceptBytes = 0): Promise<CallResponse[]> {
  const response = await post(calls, acceptBytes)
  return ResponseBatch.decode(new Uint8Array(await response.arrayBuffer())).responses
}

const nextOf = (deferred: CallResponse | undefined): Call => ({
  method: Method.NEXT,
  body: deferred?.next ?? null,
})

async function next(
  deferred: CallResponse | undefined,
  acceptBytes = 0,
): Promise<CallResponse | undefined> {
  return (await send([nextOf(deferred)], acceptBytes))[0]
}

/** Returns the placeholder of a response of `bytes`. */
async function deferLarge(bytes: number): Promise<CallResponse | undefined> {
  const sent = send([RANGE])
  batch.reply(0, { body: new Uint8Array(bytes) })
  return (await sent)[0]
}

test('a slow call is deferred, and leaves no timer that would keep the object awake', async () => {
  const both = send([RANGE, PUT])
  batch.reply(0, {})
  await vi.advanceTimersByTimeAsync(BATCH_LINGER_MS)
  const [range, put] = await both
  expect([range?.deferred, put?.deferred]).toEqual([false, true])

  const late = next(put)
  expect(vi.getTimerCount()).toBe(0)
  batch.reply(1, { message: 'done' })
  expect((await late)?.message).toBe('done')
  expect([vi.getTimerCount(), budget.used]).toEqual([0, 0])
})

test('NEXT keeps reporting that the member is working until the response is ready', async () => {
  const both = send([{ method: Method.HASH_KV }, PUT])
  batch.working(0)
  const [hash, put] = await both
  expect([hash?.working, put?.working]).toEqual([true, false])
  for (let n = 0; n < 100; n++) {
    const poll = next(hash)
    await vi.advanceTimersByTimeAsync(WORKING_POLL_MS)
    expect(await poll).toMatchObject({ deferred: true, working: true, next: hash?.next })
    batch.working(0)
  }
  const last = next(hash)
  batch.reply(0, { message: 'done' })
  expect((await last)?.message).toBe('done')
  expect((await next(hash))?.unknown).toBe(true)
  expect(vi.getTimerCount()).toBe(0)

  // A poll returns at once when the work starts.
  const late = next(put)
  batch.working(1)
  expect(await late).toMatchObject({ working: true, next: put?.next })
})

test('a batch carries only what the edge accepts, and reports the size of the rest', async () => {
  const sent = send([RANGE, RANGE, PUT], MiB)
  for (const [i, bytes] of [MiB, MiB, 30].entries()) batch.reply(i, { body: new Uint8Array(bytes) })
  const responses = await sent
  expect(responses.map(({ body, size }) => [body?.length, size])).toEqual([
    [MiB, 0],
    [0, MiB],
    [30, 0],
  ])
  expect(await next(responses[1], MiB - 1)).toMatchObject({ deferred: true, size: MiB })
  expect(budget.used).toBeGreaterThan(MiB)
  expect((await next(responses[1], MiB))?.body?.length).toBe(MiB)
  expect([vi.getTimerCount(), budget.used]).toEqual([0, 0])
})

test('a response that the edge never fetches is dropped', async () => {
  const deferred = await deferLarge(MiB)
  await vi.advanceTimersByTimeAsync(UNCLAIMED_RESPONSE_MS)
  expect(budget.used).toBe(0)
  expect((await next(deferred, MiB))?.unknown).toBe(true)
})

test('an unfetched response is dropped early if other callers need the memory', async () => {
  const deferred = await deferLarge(10 * MiB)
  await vi.advanceTimersByTimeAsync(STALLED_MS)
  expect(budget.open(ACCOUNT).tryResize(55 * MiB)).toBe(true)
  expect((await next(deferred, 10 * MiB))?.unknown).toBe(true)
})

test('a response stays charged while it is sent, until the edge cancels or stalls', async () => {
  const cancelled = await post([nextOf(await deferLarge(10 * MiB))], 10 * MiB)
  expect(budget.used).toBeGreaterThan(10 * MiB)
  await cancelled.body?.cancel()
  expect(budget.used).toBe(0)

  const stalled = await post([nextOf(await deferLarge(10 * MiB))], 10 * MiB)
  await vi.advanceTimersByTimeAsync(STALLED_MS)
  expect(budget.open(ACCOUNT).tryResize(55 * MiB)).toBe(true)
  await expect(stalled.arrayBuffer()).rejects.toThrow('evicted')
})

test('a small call does not keep a large batch in memory', () => {
  void post([
    { ...PUT, body: new Uint8Array(MiB) },
    { ...PUT, body: new Uint8Array(10), requestId: new Uint8Array(16) },
  ])
  const { body, requestId } = batch.calls[1] ?? {}
  expect([body?.buffer.byteLength, requestId?.buffer.byteLength]).toEqual([10, 16])
})

test("a response reports the member's clock, from which the edge measures skew", async () => {
  const { now } = ResponseBatch.decode(new Uint8Array(await (await post([])).arrayBuffer()))
  expect(String(now)).toBe('1800000000123')
})
