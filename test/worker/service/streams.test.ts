/** Every stream in the service layer must use bounded memory and clean up when it ends. */
// @module-tag slow

import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { ABANDONED_MS, STALLED_MS } from '../../../src/base/memory-budget.ts'
import { Errors, EtcdError } from '../../../src/errors/index.ts'
import { encode } from '../../../src/etcd/codec.ts'
import { RPCS } from '../../../src/etcd/generated/rpcs.ts'
import { RUNNING_CALL_BYTES, SUBREQUEST_LIMIT } from '../../../src/limits.ts'
import { frame } from '../../../src/proto/frames.ts'
import { requestFromJSON } from '../../../src/proto/json/protojson.ts'
import type { CallContext } from '../../../src/worker/context/context.ts'
import { DEFAULT_OPTIONS } from '../../../src/worker/context/context.ts'
import { Subrequests } from '../../../src/worker/context/subrequests.ts'
import { ports } from '../../../src/worker/edge.ts'
import { RequestBody } from '../../../src/worker/gateway/request-body.ts'
import type { MessageStream } from '../../../src/worker/service/responses.ts'
import { streamOfOne } from '../../../src/worker/service/responses.ts'
import { openStream } from '../../../src/worker/service/service.ts'
import { Deployment } from '../deployment.ts'
import { type Env, Fake, FakeSocket, fakeMembers, healthy } from '../fake.ts'
import { testBudget, testContext } from '../scope.ts'

/** Returns a framed WatchResponse of about 1 MiB. */
const largeEvent = () =>
  frame(encode('WatchResponse', { events: [{ kv: { value: new Uint8Array(MiB) } }] }))

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

const json = (value: object) => new TextEncoder().encode(JSON.stringify(value))
const KEEPALIVE = requestFromJSON('LeaseKeepAliveRequest', json({ ID: 7 }))
const CREATE = requestFromJSON('WatchRequest', json({ create_request: { key: 'YQ==' } }))
const MiB = 1 << 20

/** Opens a watch at a scripted member and waits until it is established. */
async function openWatch(overrides: Partial<CallContext<Env>> = {}) {
  const socket = new FakeSocket()
  const members = new Fake(healthy)
  members.accept = () => socket
  const context = testContext(members.ports, overrides)
  const responses = openStream(RPCS.Watch, streamOfOne(CREATE), context)
  await responses.next()
  return { socket, responses }
}

it('ends a watch whose member hangs, but not one whose member has nothing to send', async () => {
  const { socket, responses } = await openWatch()
  const ended = responses.next().catch((error: unknown) => error)
  await vi.advanceTimersByTimeAsync(100_000)
  expect(socket.closed).toBe(false)
  socket.answersPings = false
  await vi.advanceTimersByTimeAsync(25_000)
  expect(socket.closed).toBe(true)
  expect(await ended).toMatchObject({ reason: 'stopped' })
})

describe('the subrequest limit', () => {
  it.each([
    [{}, 900],
    [{ QUORATE_SUBREQUEST_LIMIT: '200' }, 180],
    [{ QUORATE_SUBREQUEST_LIMIT: 'many' }, 900],
  ])('ends a keepalive stream with a retryable error: %j', async (setting, subrequests) => {
    vi.useRealTimers()
    const members = fakeMembers()
    const env = { ...members.caller.env, ...setting, QUORATE_OPEN: 'true' }
    async function* forever(): MessageStream {
      for (;;) yield [KEEPALIVE]
    }
    const responses = openStream(RPCS.LeaseKeepAlive, forever(), testContext(ports, { env }))
    const readAll = async () => {
      for await (const _ of responses);
    }
    await expect(readAll()).rejects.toMatchObject({ code: 14, reason: 'streamExpired' })
    expect(members.sent.length + members.preloaded.length).toBe(subrequests)
  })

  it('ends an observer, and counts its watch sockets', async () => {
    vi.useRealTimers()
    const d = Deployment.single()
    const { ID } = await d.ok('/v3/lease/grant', { TTL: 600 })
    await d.ok('/v3/election/campaign', { name: 'ZQ==', lease: ID })
    const subrequests = new Subrequests({})
    const request = requestFromJSON('LeaderRequest', json({ name: 'ZQ==' }))
    const context = testContext(d.ports, { subrequests })
    const responses = openStream(RPCS.Observe, streamOfOne(request), context)
    await responses.next()
    await responses.next()
    // One range has been counted so far. The next socket is the last allowed subrequest.
    for (let i = 0; i < 0.95 * SUBREQUEST_LIMIT - 2; i++) subrequests.add()
    const next = responses.next()
    await vi.waitFor(() => expect(d.sockets[0]?.requests).toHaveLength(1))
    d.sockets[0]?.disconnect()
    await expect(next).rejects.toMatchObject({ code: 14, reason: 'streamExpired' })
    expect(d.sockets).toHaveLength(1)
  })
})

describe('the memory budget', () => {
  it("limits one caller's streams, and leaves enough for another caller", () => {
    const memory = testBudget(MiB)
    const open = (accountName: string) => {
      const context = testContext(new Fake(healthy).ports, {
        memory,
        account: { pool: 'c', name: accountName },
      })
      return openStream(RPCS.Watch, streamOfOne(CREATE), context)
    }
    expect(() => {
      for (let i = 0; i < MiB / RUNNING_CALL_BYTES; i++) open('greedy')
    }).toThrow(Errors.tooManyRequests())
    expect(() => open('other')).not.toThrow()
  })

  it('evicts a reader that has stalled, but not one that reads', async () => {
    const memory = testBudget(10 * MiB)
    const [stalled, reading] = [await openWatch({ memory }), await openWatch({ memory })]
    const event = largeEvent()
    for (const { socket } of [stalled, reading]) for (let i = 0; i < 3; i++) socket.receive(event)
    await reading.responses.next()
    await vi.advanceTimersByTimeAsync(STALLED_MS)
    await reading.responses.next()
    expect(memory.open({ pool: 'other', name: '' }).tryResize(5 * MiB)).toBe(true)
    await vi.advanceTimersByTimeAsync(0)
    expect([stalled.socket.closed, reading.socket.closed]).toEqual([true, false])
    await expect(stalled.responses.next()).rejects.toMatchObject({ reason: 'tooManyRequests' })
  })

  it('keeps charging a long-idle stream', async () => {
    const memory = testBudget(MiB)
    await openWatch({ memory })
    await vi.advanceTimersByTimeAsync(2 * ABANDONED_MS)
    expect(memory.open({ pool: 'other', name: '' }).tryResize(MiB)).toBe(false)
    expect(memory.used).toBe(RUNNING_CALL_BYTES)
  })

  it.each(['cancel', 'disconnect', 'deadline', 'lost member'])(
    'is fully released, with no timer left, after: %s',
    async (how) => {
      const memory = testBudget()
      const caller = new AbortController()
      const options = { ...DEFAULT_OPTIONS, ownTimeout: true, timeoutMs: 100_000 }
      const { socket, responses } = await openWatch({ memory, options, signal: caller.signal })
      socket.receive(largeEvent())
      expect(memory.used).toBeGreaterThan(MiB)
      if (how === 'cancel') await responses.return()
      else if (how === 'disconnect') caller.abort()
      else if (how === 'deadline') await vi.advanceTimersByTimeAsync(options.timeoutMs)
      else {
        socket.disconnect()
        await responses.next()
      }
      await expect(responses.next()).rejects.toBeInstanceOf(EtcdError)
      expect([memory.used, vi.getTimerCount(), socket.closed]).toEqual([0, 0, true])
    },
  )
})

it('converts a body of many tiny requests in small batches, and charges the buffered rest', async () => {
  const memory = testBudget()
  const context = testContext(new Fake(healthy).ports, { memory })
  const { body } = new Response('{}'.repeat(500_000))
  const batches = new RequestBody(RPCS.LeaseKeepAlive, body, context)[Symbol.asyncIterator]()
  expect((await batches.next()).value.length).toBeLessThan(5000)
  expect(memory.used).toBeGreaterThan(1_000_000)
})

it('does not keep the last responses of an idle watch', async () => {
  const { socket, responses } = await openWatch()
  socket.receive(largeEvent())
  const { value: batch } = await responses.next()
  expect(batch).toHaveLength(1)
  void responses.next()
  await vi.advanceTimersByTimeAsync(0)
  expect(batch).toHaveLength(0)
})
