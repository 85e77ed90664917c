/** The edge passes one member that the platform reports as overloaded, and stops at the second. */
// @module-tag slow
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import { MAX_PACING_MS } from '../../../src/base/pacer.ts'
import { Errors } from '../../../src/errors/index.ts'
import { RETRY_BUDGET, RETRY_GRACE_MS, RETRY_REFILL } from '../../../src/limits.ts'
import { type CallResponse, Method } from '../../../src/worker/context/contract.ts'
import { callOptions } from '../../../src/worker/http/headers.ts'
import { clusterClient } from '../../../src/worker/routing/cluster-client.ts'
import { createCluster, initialMemberClient } from '../../../src/worker/routing/cluster-creation.ts'
import { HIDING_DIRECTORY } from '../../../src/worker/routing/hidden-clusters.ts'
import { openMemberWatch } from '../../../src/worker/routing/watch-client.ts'
import { fetchNextPart } from '../../../src/worker/service/paging.ts'
import { MAX_BATCHES_IN_FLIGHT } from '../../../src/worker/transport/call-batcher.ts'
import { b64 } from '../../harness/encoding.ts'
import { Deployment, uniqueName } from '../deployment.ts'
import {
  type BatchHandler,
  broken,
  clusterRecord,
  type Fake,
  fakeMembers,
  overloaded,
  read,
  respondWith,
  silent,
  write,
} from '../fake.ts'

const MEMBERS = ['m1', 'm2', 'm3']
const OVERLOADED = Errors.overloaded().fields

let fake: Fake
let cluster: string

/** Sets the handler of each of `members`, in the cluster `name`. */
function script(handler: BatchHandler, members = MEMBERS, name = cluster): void {
  for (const member of members) fake.members.set(`${name}/${member}`, handler)
}

const client = (name = cluster) => clusterClient({ cluster: name, member: null }, fake.caller)

/** Returns the result of `promise` after running all timers. */
async function settled<T>(promise: Promise<T>): Promise<T> {
  await vi.runAllTimersAsync()
  return promise
}

function puts(count: number, name = cluster) {
  return Promise.all(
    Array.from({ length: count }, (_, i) => client(name).call(write(Method.PUT, i, 7000))),
  )
}

const calledObjects = () => fake.sent.map(({ object }) => object)
const sentCalls = () => fake.sent.flatMap(({ calls }) => calls)

describe('with scripted members', () => {
  beforeEach(async () => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'Date'] })
    fake = fakeMembers()
    cluster = `overload-${uniqueName()}`
    // Cache the cluster's location.
    await settled(puts(1))
    fake.sent.length = 0
  })
  afterEach(() => void vi.useRealTimers())

  test('a put is sent to two members at most', async () => {
    script(overloaded)
    const responses = await settled(puts(100))
    expect(responses).toEqual(Array(100).fill({ ...OVERLOADED, unknown: true }))
    expect(sentCalls()).toHaveLength(200)
  })

  test.each([
    ['a put', write(Method.PUT, 1, 7000)],
    ['a linearizable read', read(Method.RANGE)],
    ['a keepalive', read(Method.LEASE_KEEP_ALIVE)],
  ])('%s passes one overloaded member, and later calls avoid it', async (_, call) => {
    script(overloaded, ['m1'])
    for (const next of [call, read(Method.STATUS)]) {
      const response = client().call(next)
      await vi.advanceTimersByTimeAsync(100)
      expect((await response).code).toBeFalsy()
    }
    expect(calledObjects()).toEqual(['m1', 'm2', 'm2'].map((name) => `${cluster}/${name}`))
  })

  test('a write whose response cannot be polled moves on as a retry', async () => {
    script((calls) => (calls[0]?.method === Method.NEXT ? overloaded() : [{ deferred: true }]))
    expect(await settled(puts(1))).toEqual([{ ...OVERLOADED, unknown: true }])
    const attempts = sentCalls().filter(({ method }) => method === Method.PUT)
    expect(attempts.map(({ retry }) => retry)).toEqual([false, true])
  })

  test('a watch socket is requested from two members', async () => {
    fake.accept = overloaded
    const call = { token: null, verified: null, authRequired: false, requireLeader: false }
    const opening = openMemberWatch({ cluster, member: null }, fake.caller, {
      ...call,
      acks: false,
      encoding: 'json',
    })
    expect(await settled(opening.catch((e: unknown) => e))).toMatchObject(OVERLOADED)
    expect(fake.upgrades).toHaveLength(2)
  })

  test.each([
    ['creating a cluster', () => createCluster(clusterRecord(cluster), fake.caller)],
    [
      'a restore step',
      () => initialMemberClient(clusterRecord(cluster), fake.caller).call(read(Method.RESTORE)),
    ],
  ])('%s makes one request', async (_, call) => {
    script(overloaded)
    expect(await settled<object>(call())).toMatchObject(OVERLOADED)
    expect(fake.sent).toHaveLength(1)
  })

  test.each([
    ['a cluster lookup', () => client('not-cached').call(read(Method.RANGE))],
    [
      'a lookup without a quorum',
      () =>
        HIDING_DIRECTORY.find(
          { cluster: 'other', call: {}, caller: fake.caller, deadline: Date.now() + 7000 },
          null,
        ),
    ],
  ])('%s, which a refresh may be waiting for, stops after two members', async (_, call) => {
    script(overloaded, MEMBERS, 'default')
    // Hedges are paused by account, so each test needs its own.
    Object.assign(fake.caller, { account: { pool: 'users', name: cluster } })
    expect(await settled<object>(call())).toMatchObject(OVERLOADED)
    expect(fake.sent).toHaveLength(2)
  })

  test('the next page of a response is requested from two members', async () => {
    script(overloaded)
    const options = callOptions(new Headers())
    const page = fetchNextPart(client(), Method.NEXT, new Uint8Array(0), options, () => true)
    expect(await settled(page.catch((e: unknown) => e))).toMatchObject(OVERLOADED)
    expect(fake.sent).toHaveLength(2)
  })

  test('a rate-limited write is final, and unknown only after a lost attempt', async () => {
    const limited = Errors.writeRateLimited().fields
    script(respondWith(limited))
    const [response] = await settled(puts(1))
    expect(response).toMatchObject(limited)
    expect(response?.unknown).toBeFalsy()
    expect(fake.sent).toHaveLength(1)
    script(broken, ['m1'])
    expect(await settled(puts(1))).toMatchObject([{ unknown: true }])
  })

  test('a keepalive does not queue behind puts', async () => {
    script((calls, object) => (calls[0]?.method === Method.PUT ? silent(calls, object) : [{}]))
    const stuck = []
    for (let i = 0; i < MAX_BATCHES_IN_FLIGHT; i++) {
      stuck.push(puts(1))
      await vi.advanceTimersByTimeAsync(MAX_PACING_MS)
    }
    const renewed = vi.fn()
    void client().call(read(Method.LEASE_KEEP_ALIVE)).then(renewed)
    await vi.advanceTimersByTimeAsync(10)
    expect(renewed).toHaveBeenCalledOnce()
    await settled(Promise.all(stuck))
  })

  describe('the retry budget', () => {
    const failures = (responses: readonly CallResponse[]) => responses.filter(({ code }) => code)

    /** Fails every request to the cluster for `ms`, as a deploy does. */
    function resetAll(ms: number, name = cluster): void {
      script(broken, MEMBERS, name)
      setTimeout(() => script(respondWith({}), MEMBERS, name), ms)
    }

    /** Keeps calling unresponsive members until the grace period is over. */
    async function exhaust(): Promise<void> {
      script(broken)
      const start = Date.now()
      while (Date.now() - start < 2 * RETRY_GRACE_MS) {
        void puts(10)
        await vi.advanceTimersByTimeAsync(500)
      }
      await vi.runAllTimersAsync()
      fake.sent.length = 0
    }

    test('in a lasting outage, each call tries each member once', async () => {
      await exhaust()
      expect(failures(await settled(puts(100)))).toHaveLength(100)
      expect(sentCalls()).toHaveLength(300)
    })

    test('all calls survive a deploy, including those that arrive during it', async () => {
      for (let deploy = 0; deploy < 2; deploy++) {
        resetAll(600)
        const early = puts(300)
        await vi.advanceTimersByTimeAsync(400)
        const late = puts(100)
        expect(failures([...(await settled(early)), ...(await late)])).toEqual([])
        await vi.advanceTimersByTimeAsync(60_000)
      }
    })

    test('all calls fail over from a lost member, even if the budget is exhausted', async () => {
      await exhaust()
      script(respondWith({}), ['m3'])
      expect(failures(await settled(puts(300)))).toEqual([])
    })

    test('keepalives are exempt', async () => {
      await exhaust()
      resetAll(100)
      expect((await settled(client().call(read(Method.LEASE_KEEP_ALIVE)))).code).toBeFalsy()
    })

    test('responses refill it', async () => {
      await exhaust()
      script(respondWith({}))
      await settled(puts(RETRY_BUDGET / RETRY_REFILL + 1))
      resetAll(100)
      expect(failures(await settled(puts(100)))).toEqual([])
    })

    test('one cluster cannot exhaust the budget of another', async () => {
      await exhaust()
      const other = `other-${uniqueName()}`
      resetAll(100, other)
      expect(failures(await settled(puts(100, other)))).toEqual([])
    })

    test('calls that failed together retry at different times', async () => {
      const times = new Set<number>()
      script((...args) => {
        times.add(Date.now())
        return broken(...args)
      })
      await settled(puts(20))
      expect(times.size).toBeGreaterThan(50)
    })
  })
})

describe('over HTTP', () => {
  const PUT = { key: b64('k'), value: b64('v') }

  test.each(['/v3/kv/put', '/v3/lock/lock'])(
    '%s is sent twice and fails with 503',
    async (path) => {
      const d = new Deployment()
      await d.ok('/v3/lease/grant', { ID: 7, TTL: 60 })
      d.sent.length = 0
      d.fault = overloaded
      const { status, headers } = await d.post(path, { ...PUT, name: b64('l'), lease: 7 })
      expect([status, headers.get('quorate-reason'), headers.get('retry-after')]).toEqual([
        503,
        'overloaded',
        '1',
      ])
      expect(d.sent).toHaveLength(2)
    },
  )

  test('a write that was applied before the error has an unknown outcome', async () => {
    const d = new Deployment()
    await d.keys('')
    d.deliver = async (member, calls) => {
      for (const call of calls) member.relay(call)
      return overloaded()
    }
    expect((await d.post('/v3/kv/put', PUT)).headers.get('quorate-outcome')).toBe('unknown')
    d.deliver = null
    expect(await d.keys('')).toEqual(['k'])
  })

  test('recovery does not take overloaded members for lost', async () => {
    const d = new Deployment()
    await d.keys('')
    d.fault = ({ object }) => (object.endsWith('/m1') ? null : overloaded())
    const response = await d.post('/members/m1/recover')
    expect(response.headers.get('quorate-reason')).toBe('majorityAlive')
  })
})
