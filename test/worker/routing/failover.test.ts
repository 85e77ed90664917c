/**
 * What a caller sees when members refuse, hang or die, with a real member's state behind all doors:
 * nothing is ever done twice.
 */
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import { Errors } from '../../../src/errors.ts'
import { quorate } from '../../../src/proto/generated/member.js'
import { toNumber } from '../../../src/proto/int64.ts'
import type { Caller } from '../../../src/worker/routing/caller.ts'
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
/** Nearest to m1, then m2, then m3. */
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
  for (const member of ['m1', 'm2', 'm3']) behave(member, serves)
})
afterEach(() => {
  vi.useRealTimers()
})

function behave(member: string, behaviour: BatchHandler): void {
  fake.members.set(`failover-${clusters}/${member}`, behaviour)
}

/** All doors lead to the same state, as those of one cluster do. */
const serves: BatchHandler = (calls) => {
  const responses: (CallResponse | null)[] = calls.map(() => null)
  m1.instance.calls(calls, (i, response) => {
    responses[i] = response
  })
  for (let n = 0; n < 10_000 && responses.includes(null); n++) cluster.run(1)
  return responses.map((response) => response ?? unknown)
}
const diesMidResponse: BatchHandler = async (calls, object) => {
  await serves(calls, object)
  throw new Error('this object was reset')
}
const hangsAfterwards: BatchHandler = async (calls, object) => {
  await serves(calls, object)
  return new Promise(() => {})
}
/** Cut off from the others, it waits for them as long as its caller lets it. */
const cutOff: BatchHandler = async (calls) => {
  await new Promise((resolve) =>
    setTimeout(resolve, Math.max(...calls.map((call) => call.timeoutMs ?? 0))),
  )
  return calls.map((call) => (call.requestId?.length ? unknown : Errors.timeout().fields))
}

/** A put with a request id of its own. */
function put(key: string, timeoutMs = 7000, caller: Caller = fake.caller): Promise<CallResponse> {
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

/** Its answer, and how many milliseconds it took. */
async function timed(call: Promise<CallResponse>): Promise<{ response: CallResponse; ms: number }> {
  const from = Date.now()
  let end = 0
  const done = call.then((response) => {
    end = Date.now()
    return response
  })
  await vi.advanceTimersByTimeAsync(12_000)
  return { response: await done, ms: end - from }
}

/** How often a key was written. */
function version(key: string): number {
  const body = etcd.RangeRequest.encode({ key: bytes(key) }).finish()
  const response = m1.call({ method: Method.RANGE, body })
  return toNumber(etcd.RangeResponse.decode(response.body ?? new Uint8Array(0)).kvs[0]?.version)
}

/** Who was asked, in this order; again and again counts once. */
const asked = () =>
  fake.sent.map(({ object }) => object.split('/')[1]).filter((m, i, all) => m !== all[i - 1])

describe('a write', () => {
  const tooLate = respondWith({ ...Errors.writeTooOld().fields, unknown: true })

  test.each([
    ['refuses', respondWith(noLeader), 50],
    ['breaks before it has done anything', broken, 50],
    ['dies in the midst of its answer', diesMidResponse, 50],
    ['hangs', silent, 3400],
    ['does it and hangs', hangsAfterwards, 3400],
    ['is cut off from the others', cutOff, 3000],
    ['has too much to do', respondWith(Errors.stopped().fields), 50],
  ])('whose nearest member %s is done once, by the next', async (_, behaviour, within) => {
    behave('m1', behaviour)
    const { response, ms } = await timed(put('k'))
    expect(response.code ?? 0).toBe(0)
    expect(ms).toBeLessThanOrEqual(within)
    expect(version('k')).toBe(1)
    expect(asked().slice(0, 2)).toEqual(['m1', 'm2'])
  })

  test('is done once by the farthest where the two before it die in the midst of their answers', async () => {
    behave('m1', diesMidResponse)
    behave('m2', diesMidResponse)
    expect((await timed(put('k'))).response.code ?? 0).toBe(0)
    expect(version('k')).toBe(1)
    expect(asked().slice(0, 3)).toEqual(['m1', 'm2', 'm3'])
  })

  test('that all members do and none answers was done once, and is said to be unknown', async () => {
    for (const member of ['m1', 'm2', 'm3']) behave(member, diesMidResponse)
    expect((await timed(put('k'))).response).toEqual(unknown)
    expect(version('k')).toBe(1)
  })

  test('says at the next member how old it is, and goes on where that one can not know', async () => {
    const asked: (readonly [string, boolean, number])[] = []
    const note = (member: string, behaviour: BatchHandler) =>
      behave(member, (calls, object) => {
        for (const { retry, ageMs } of calls) asked.push([member, retry ?? false, ageMs ?? 0])
        return behaviour(calls, object)
      })
    note('m1', cutOff)
    note('m2', tooLate)
    note('m3', serves)
    const { response, ms } = await timed(put('k'))
    expect(response.code).toBeFalsy()
    expect(asked.map(([member, retry]) => [member, retry])).toEqual([
      ['m1', false],
      ['m2', true],
      ['m3', true],
    ])
    expect(asked[1]?.[2]).toBe(ms)
    expect(ms).toBeGreaterThan(1000)
  })

  test('that comes too late for all ends so that it is not sent again', async () => {
    for (const member of ['m1', 'm2', 'm3']) behave(member, tooLate)
    const { response } = await timed(put('k'))
    expect([response.code, response.unknown]).toEqual([4, true])
  })

  test('that none has done says so in a way that may be read as "not done"', async () => {
    for (const member of ['m1', 'm2', 'm3']) behave(member, respondWith(noLeader))
    const { response } = await timed(put('k'))
    expect(response.unknown ?? false).toBe(false)
    expect(version('k')).toBe(0)
  })

  test.each([
    ['too many requests', Errors.tooManyRequests().fields],
    ['no space, by its quota', Errors.noSpace().fields],
    ['a token it does not know', Errors.invalidAuthToken().fields],
    ['a token of an old auth revision', Errors.authOldRevision().fields],
    ['a missing permission', Errors.permissionDenied().fields],
    ['a corruption alarm', Errors.corrupt().fields],
    ['it is still a learner', Errors.learnerNotSupported().fields],
  ])(
    'that may be done is not said to be refused by a second member that turns it away: %s',
    async (_, rejection) => {
      behave('m1', diesMidResponse)
      behave('m2', respondWith(rejection))
      behave('m3', respondWith(rejection))
      expect((await timed(put('k'))).response).toEqual(unknown)
      expect(version('k')).toBe(1)
      // Who was asked first and for nothing else may say so.
      behave('m1', respondWith(rejection))
      vi.advanceTimersByTime(60_000)
      expect((await timed(put('other'))).response).toMatchObject(rejection)
    },
  )

  test('goes to the next voter if a member has not yet applied its promotion', async () => {
    behave('m1', respondWith(Errors.learnerNotSupported().fields))
    expect((await timed(put('k'))).response.code ?? 0).toBe(0)
    expect(version('k')).toBe(1)
  })

  test('whatever members do, is done at most once; exactly once where it is said to be done; not where it is refused', async () => {
    const prng = new Prng(7n, 'failover')
    const ways = [
      serves,
      serves,
      serves,
      respondWith(noLeader),
      broken,
      diesMidResponse,
      silent,
      hangsAfterwards,
      cutOff,
    ]
    for (const member of ['m1', 'm2', 'm3'])
      behave(member, (calls, object) => prng.pick(ways)(calls, object))
    const calls: Promise<{ key: string; response: CallResponse }>[] = []
    for (let n = 0; n < 300; n++) {
      const key = `k${n}`
      calls.push(put(key, prng.pick([300, 2500, 7000])).then((response) => ({ key, response })))
      await vi.advanceTimersByTimeAsync(prng.int(300))
    }
    await vi.advanceTimersByTimeAsync(30_000)
    const seen = { done: 0, unknown: 0, refused: 0 }
    for (const { key, response } of await Promise.all(calls)) {
      const times = version(key)
      if (!response.code) {
        seen.done++
        expect(times, key).toBe(1)
      } else if (response.unknown) {
        seen.unknown++
        expect(times, key).toBeLessThanOrEqual(1)
      } else {
        seen.refused++
        expect(times, `${key}: ${response.message}`).toBe(0)
      }
    }
    expect(seen.done).toBeGreaterThan(100)
    expect(seen.unknown).toBeGreaterThan(10)
  })
})

describe('a member that hangs', () => {
  test('costs a caller its patience now and then, and not every caller', async () => {
    behave('m1', silent)
    const slow: number[] = []
    const calls: Promise<void>[] = []
    const began = Date.now()
    for (let n = 0; n < 1200; n++) {
      const from = Date.now()
      calls.push(
        put('k').then((response) => {
          expect(response.code ?? 0).toBe(0)
          if (Date.now() - from > 500) slow.push(from - began)
        }),
      )
      await vi.advanceTimersByTimeAsync(50)
    }
    await vi.advanceTimersByTimeAsync(12_000)
    await Promise.all(calls)
    // Those that came before anybody knew; then one who looks after 1, 2, 4, 8 and 16 seconds.
    const first = slow.filter((at) => at < 3400).length
    expect(first).toBeLessThanOrEqual(68)
    expect(slow.length - first).toBeLessThanOrEqual(5)
    expect(slow.length - first).toBeGreaterThanOrEqual(3)
  })

  test('is asked first again as soon as somebody found it well', async () => {
    behave('m1', silent)
    await timed(put('k'))
    behave('m1', serves)
    fake.sent.length = 0
    await timed(put('k'))
    await timed(put('k'))
    expect(fake.sent.map(({ object }) => object.split('/')[1])).toEqual(['m1', 'm1'])
  })

  test('may be one that is cut off: what it can answer alone it is still asked', async () => {
    behave('m1', (calls, object) =>
      calls.every((call) => call.method === Method.RANGE)
        ? serves(calls, object)
        : cutOff(calls, object),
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

  test('is not known by a caller who had no time to lose', async () => {
    behave('m1', async (calls, object) => {
      await new Promise((resolve) => setTimeout(resolve, 100))
      return serves(calls, object)
    })
    for (let n = 0; n < 5; n++) await timed(put('k', 20))
    fake.sent.length = 0
    await timed(put('k'))
    expect(fake.sent.map(({ object }) => object.split('/')[1])).toEqual(['m1'])
  })
})

test('an outage is longer each time it is found to go on, half a minute at most, and forgotten when it is over', () => {
  const breaker = new CircuitBreaker()
  let now = 0
  const lengths: number[] = []
  for (let n = 0; n < 8; n++) {
    breaker.onFailure('m', now)
    breaker.onFailure('m', now + 1) // out together with the first
    const from = now
    while (breaker.isOpen('m', now)) now += 100
    lengths.push(now - from)
    breaker.tryHalfOpen('m', now)
    expect(breaker.isOpen('m', now), 'the others wait for who looks').toBe(true)
    now += 50
  }
  expect(lengths).toEqual([1000, 2000, 4000, 8000, 16_000, 30_000, 30_000, 30_000])
  breaker.onSuccess('m')
  expect(breaker.isClosed).toBe(true)
  breaker.onFailure('m', now)
  expect(breaker.isOpen('m', now + 999)).toBe(true)
  expect(breaker.isOpen('m', now + 1000)).toBe(false)
})
