/**
 * What a caller sees when members reject calls, hang or crash. All scripted members share the state
 * of one real member, so the tests can check that no write is applied twice.
 */
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import { Errors } from '../../../src/errors/index.ts'
import { quorate } from '../../../src/proto/generated/member.js'
import { toNumber } from '../../../src/proto/int64.ts'
import type { RoutingScope } from '../../../src/worker/routing/caller.ts'
import { CircuitBreaker } from '../../../src/worker/routing/circuit-breaker.ts'
import { clusterClient } from '../../../src/worker/routing/cluster-client.ts'
import type { CallResponse } from '../../../src/worker/transport/call-batcher.ts'
import { Cluster } from '../../harness/cluster.ts'
import { bytes } from '../../harness/encoding.ts'
import type { ClusterMember } from '../../harness/member.ts'
import { Prng } from '../../harness/prng.ts'
import { numberedId } from '../../harness/requests.ts'
import { etcd } from '../../proto/generated/etcd.js'
import { type BatchHandler, broken, type Fake, fakeMembers, respondWith, silent } from '../fake.ts'

const { Method } = quorate.member
/** A caller that is nearest to m1, then m2, then m3. */
const CALLER = { cf: { latitude: '39', longitude: '-119' } }
const noLeader: CallResponse = Errors.noLeader().fields
const unknown: CallResponse = { ...Errors.timeout().fields, unknown: true }

let cluster: Cluster
let m1: ClusterMember
let fake: Fake
let clusters = 0
let ids = 0

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'Date'] })
  cluster = Cluster.single()
  m1 = cluster.m1
  fake = fakeMembers(CALLER)
  clusters++
  for (const member of ['m1', 'm2', 'm3']) setHandler(member, serve)
})
afterEach(() => {
  vi.useRealTimers()
})

function setHandler(member: string, handler: BatchHandler): void {
  fake.members.set(`failover-${clusters}/${member}`, handler)
}

/**
 * Runs calls on the one real member, so that all scripted members share state as a cluster does.
 */
const serve: BatchHandler = (calls) => {
  const responses: (CallResponse | null)[] = calls.map(() => null)
  m1.instance.calls(calls, (i, response) => {
    responses[i] = response
  })
  for (let n = 0; n < 10_000 && responses.includes(null); n++) cluster.run(1)
  return responses.map((response) => response ?? unknown)
}
const diesMidResponse: BatchHandler = async (calls, object) => {
  await serve(calls, object)
  throw new Error('this object was reset')
}
const hangsAfterwards: BatchHandler = async (calls, object) => {
  await serve(calls, object)
  return new Promise(() => {})
}
/** A partitioned member, which waits for a quorum until the call times out. */
const partitioned: BatchHandler = async (calls) => {
  await new Promise((resolve) =>
    setTimeout(resolve, Math.max(...calls.map((call) => call.timeoutMs ?? 0))),
  )
  return calls.map((call) => (call.requestId?.length ? unknown : Errors.timeout().fields))
}

/** Sends a put with a new request ID. */
function put(
  key: string,
  timeoutMs = 7000,
  caller: RoutingScope = fake.caller,
): Promise<CallResponse> {
  const requestId = numberedId(++ids)
  const body = etcd.PutRequest.encode({ key: bytes(key), value: bytes('v') }).finish()
  const target = { cluster: `failover-${clusters}`, member: null }
  return clusterClient(target, caller).call({
    method: Method.PUT,
    body,
    requestId,
    timeoutMs,
    minRevision: 0,
  })
}

function get(serializable: boolean): Promise<CallResponse> {
  const body = etcd.RangeRequest.encode({ key: bytes('k'), serializable }).finish()
  const target = { cluster: `failover-${clusters}`, member: null }
  return clusterClient(target, fake.caller).call({
    method: Method.RANGE,
    body,
    timeoutMs: 7000,
    minRevision: 0,
  })
}

/** Returns a call's response and its duration in milliseconds. */
async function timed(call: Promise<CallResponse>): Promise<{ response: CallResponse; ms: number }> {
  const start = Date.now()
  let end = 0
  const done = call.then((response) => {
    end = Date.now()
    return response
  })
  await vi.advanceTimersByTimeAsync(12_000)
  return { response: await done, ms: end - start }
}

/** Returns the number of times that a key was written. */
function version(key: string): number {
  const body = etcd.RangeRequest.encode({ key: bytes(key) }).finish()
  const response = m1.call({ method: Method.RANGE, body })
  return toNumber(etcd.RangeResponse.decode(response.body ?? new Uint8Array(0)).kvs[0]?.version)
}

/** Returns the members that were called, in order, with consecutive repeats collapsed. */
const calledMembers = () =>
  fake.sent.map(({ object }) => object.split('/')[1]).filter((m, i, all) => m !== all[i - 1])

describe('a write', () => {
  const tooOld = respondWith({ ...Errors.writeTooOld().fields, unknown: true })

  test.each([
    ['rejects it', respondWith(noLeader), 50],
    ['crashes before applying it', broken, 50],
    ['crashes while responding', diesMidResponse, 50],
    ['hangs', silent, 3400],
    ['applies it and hangs', hangsAfterwards, 3400],
    ['is partitioned', partitioned, 3000],
    ['has stopped', respondWith(Errors.stopped().fields), 50],
  ])('is applied once, through the next member, if the nearest %s', async (_, handler, maxMs) => {
    setHandler('m1', handler)
    const { response, ms } = await timed(put('k'))
    expect(response.code ?? 0).toBe(0)
    expect(ms).toBeLessThanOrEqual(maxMs)
    expect(version('k')).toBe(1)
    expect(calledMembers().slice(0, 2)).toEqual(['m1', 'm2'])
  })

  test('is applied once if the two nearest members crash while responding', async () => {
    setHandler('m1', diesMidResponse)
    setHandler('m2', diesMidResponse)
    expect((await timed(put('k'))).response.code ?? 0).toBe(0)
    expect(version('k')).toBe(1)
    expect(calledMembers().slice(0, 3)).toEqual(['m1', 'm2', 'm3'])
  })

  test('is applied once and reported as unknown if every member crashes while responding', async () => {
    for (const member of ['m1', 'm2', 'm3']) setHandler(member, diesMidResponse)
    expect((await timed(put('k'))).response).toEqual(unknown)
    expect(version('k')).toBe(1)
  })

  test('carries its age on a retry, and moves on if it is too old for that member', async () => {
    const attempts: (readonly [string, boolean, number])[] = []
    const record = (member: string, handler: BatchHandler) =>
      setHandler(member, (calls, object) => {
        for (const { retry, ageMs } of calls) attempts.push([member, retry ?? false, ageMs ?? 0])
        return handler(calls, object)
      })
    record('m1', partitioned)
    record('m2', tooOld)
    record('m3', serve)
    const { response, ms } = await timed(put('k'))
    expect(response.code).toBeFalsy()
    expect(attempts.map(([member, retry]) => [member, retry])).toEqual([
      ['m1', false],
      ['m2', true],
      ['m3', true],
    ])
    expect(attempts[1]?.[2]).toBe(ms)
    expect(ms).toBeGreaterThan(1000)
  })

  test('fails with a non-retryable error if it is too old for every member', async () => {
    for (const member of ['m1', 'm2', 'm3']) setHandler(member, tooOld)
    const { response } = await timed(put('k'))
    expect([response.code, response.unknown]).toEqual([4, true])
  })

  test('fails with a definite error if no member accepted it', async () => {
    for (const member of ['m1', 'm2', 'm3']) setHandler(member, respondWith(noLeader))
    const { response } = await timed(put('k'))
    expect(response.unknown ?? false).toBe(false)
    expect(version('k')).toBe(0)
  })

  test.each([
    ['too many requests', Errors.tooManyRequests().fields],
    ['quota exceeded', Errors.noSpace().fields],
    ['invalid token', Errors.invalidAuthToken().fields],
    ['old auth revision', Errors.authOldRevision().fields],
    ['permission denied', Errors.permissionDenied().fields],
    ['corruption alarm', Errors.corrupt().fields],
    ['member is a learner', Errors.learnerNotSupported().fields],
  ])(
    'stays unknown if it may have been applied and a later member rejects it: %s',
    async (_, rejection) => {
      setHandler('m1', diesMidResponse)
      setHandler('m2', respondWith(rejection))
      setHandler('m3', respondWith(rejection))
      expect((await timed(put('k'))).response).toEqual(unknown)
      expect(version('k')).toBe(1)
      // On a first attempt, the same rejection is definite.
      setHandler('m1', respondWith(rejection))
      vi.advanceTimersByTime(60_000)
      expect((await timed(put('other'))).response).toMatchObject(rejection)
    },
  )

  test('goes to the next voter if a member has not yet applied its promotion', async () => {
    setHandler('m1', respondWith(Errors.learnerNotSupported().fields))
    expect((await timed(put('k'))).response.code ?? 0).toBe(0)
    expect(version('k')).toBe(1)
  })

  test('is applied exactly once on success, never on rejection, and at most once otherwise', {
    tags: 'slow',
  }, async () => {
    const prng = new Prng(7n, 'failover')
    const handlers = [
      serve,
      serve,
      serve,
      respondWith(noLeader),
      broken,
      diesMidResponse,
      silent,
      hangsAfterwards,
      partitioned,
    ]
    for (const member of ['m1', 'm2', 'm3'])
      setHandler(member, (calls, object) => prng.pick(handlers)(calls, object))
    const calls: Promise<{ key: string; response: CallResponse }>[] = []
    for (let n = 0; n < 300; n++) {
      const key = `k${n}`
      calls.push(put(key, prng.pick([300, 2500, 7000])).then((response) => ({ key, response })))
      await vi.advanceTimersByTimeAsync(prng.int(300))
    }
    await vi.advanceTimersByTimeAsync(30_000)
    const counts = { done: 0, unknown: 0, rejected: 0 }
    for (const { key, response } of await Promise.all(calls)) {
      const times = version(key)
      if (!response.code) {
        counts.done++
        expect(times, key).toBe(1)
      } else if (response.unknown) {
        counts.unknown++
        expect(times, key).toBeLessThanOrEqual(1)
      } else {
        counts.rejected++
        expect(times, `${key}: ${response.message}`).toBe(0)
      }
    }
    expect(counts.done).toBeGreaterThan(100)
    expect(counts.unknown).toBeGreaterThan(10)
  })
})

describe('a member that hangs', () => {
  test('delays only an occasional probe, not every caller', { tags: 'slow' }, async () => {
    setHandler('m1', silent)
    const slow: number[] = []
    const calls: Promise<void>[] = []
    const startedAt = Date.now()
    for (let n = 0; n < 1200; n++) {
      const start = Date.now()
      calls.push(
        put('k').then((response) => {
          expect(response.code ?? 0).toBe(0)
          if (Date.now() - start > 500) slow.push(start - startedAt)
        }),
      )
      await vi.advanceTimersByTimeAsync(50)
    }
    await vi.advanceTimersByTimeAsync(12_000)
    await Promise.all(calls)
    // Calls are slow until the hang is detected. After that, only the probes at intervals of 1, 2,
    // 4, 8 and 16 seconds are.
    const first = slow.filter((at) => at < 3400).length
    expect(first).toBeLessThanOrEqual(68)
    expect(slow.length - first).toBeLessThanOrEqual(5)
    expect(slow.length - first).toBeGreaterThanOrEqual(3)
  })

  test('is preferred again as soon as a probe succeeds', async () => {
    setHandler('m1', silent)
    await timed(put('k'))
    setHandler('m1', serve)
    fake.sent.length = 0
    await timed(put('k'))
    await timed(put('k'))
    expect(fake.sent.map(({ object }) => object.split('/')[1])).toEqual(['m1', 'm1'])
  })

  test('still gets serializable reads, since it may only be partitioned', async () => {
    setHandler('m1', (calls, object) =>
      calls.every((call) => call.method === Method.RANGE)
        ? serve(calls, object)
        : partitioned(calls, object),
    )
    const write = put('k')
    await vi.advanceTimersByTimeAsync(2500)
    await write
    fake.sent.length = 0
    const read = get(true)
    const other = put('k')
    await vi.advanceTimersByTimeAsync(100)
    await Promise.all([read, other])
    expect(fake.sent.map(({ object, calls }) => [object.split('/')[1], calls[0]?.method])).toEqual([
      ['m1', Method.RANGE],
      ['m2', Method.PUT],
    ])
  })

  test('is not inferred from calls with very short timeouts', async () => {
    setHandler('m1', async (calls, object) => {
      await new Promise((resolve) => setTimeout(resolve, 100))
      return serve(calls, object)
    })
    for (let n = 0; n < 5; n++) await timed(put('k', 20))
    fake.sent.length = 0
    await timed(put('k'))
    expect(fake.sent.map(({ object }) => object.split('/')[1])).toEqual(['m1'])
  })
})

test('the circuit breaker backs off exponentially up to 30 s and resets on success', () => {
  const breaker = new CircuitBreaker()
  let now = 0
  const lengths: number[] = []
  for (let n = 0; n < 8; n++) {
    breaker.onFailure('m', now)
    breaker.onFailure('m', now + 1) // A call that was in flight together with the first.
    const start = now
    while (breaker.isOpen('m', now)) now += 100
    lengths.push(now - start)
    breaker.tryHalfOpen('m', now)
    expect(breaker.isOpen('m', now), 'other calls wait for the probe').toBe(true)
    now += 50
  }
  expect(lengths).toEqual([1000, 2000, 4000, 8000, 16_000, 30_000, 30_000, 30_000])
  breaker.onSuccess('m')
  expect(breaker.isClosed).toBe(true)
  breaker.onFailure('m', now)
  expect(breaker.isOpen('m', now + 999)).toBe(true)
  expect(breaker.isOpen('m', now + 1000)).toBe(false)
})
