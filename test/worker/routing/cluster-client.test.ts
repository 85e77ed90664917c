import { describe, expect, test } from 'vitest'
import { MAX_PACING_MS } from '../../../src/base/pacer.ts'
import { REGIONS } from '../../../src/cluster/regions.ts'
import { Code, Errors } from '../../../src/errors/index.ts'
import { CALL_OVERHEAD_BYTES, MEMORY_BUDGET_BYTES, PRELOAD_AFTER_MS } from '../../../src/limits.ts'
import { quorate } from '../../../src/proto/generated/member.js'
import { type CallResponse, type ClientCall, Method } from '../../../src/worker/context/contract.ts'
import { clusterClient } from '../../../src/worker/routing/cluster-client.ts'
import { rememberLocation } from '../../../src/worker/routing/cluster-locations.ts'
import { callerPoint, distance } from '../../../src/worker/routing/proximity.ts'
import { MAX_BATCHES_IN_FLIGHT } from '../../../src/worker/transport/call-batcher.ts'
import { laneOf } from '../../../src/worker/transport/lanes.ts'
import * as requests from '../../harness/requests.ts'
import { useJumpingClock } from '../../harness/timers.ts'
import {
  broken,
  clusterRecord,
  Fake,
  fakeMembers,
  lookupResponse,
  read,
  respondWith,
  silent,
  write,
} from '../fake.ts'

useJumpingClock()

/** Each test uses its own cluster, because the isolate caches state by cluster name. */
let clusters = 0
const newCluster = () => {
  const cluster = `c${++clusters}`
  rememberLocation(clusterRecord(cluster))
  return { cluster, member: null }
}
const uninitialized = Errors.uninitialized('it does not belong to a cluster yet').fields
const noLeader = Errors.noLeader().fields
const unknown = { ...Errors.timeout().fields, unknown: true }

describe('a write whose cluster cannot be looked up', () => {
  async function send(lookup: CallResponse, retry: boolean): Promise<CallResponse> {
    const fake = fakeMembers()
    for (const name of ['m1', 'm2', 'm3']) fake.members.set(`default/${name}`, respondWith(lookup))
    const client = clusterClient({ cluster: `c${++clusters}`, member: null }, fake.caller)
    return client.call({ ...write(Method.PUT, 1), clientAssignedId: true, retry })
  }

  test('has an unknown outcome only if it is a retry', async () => {
    const failed = { code: Code.Unavailable, message: expect.stringContaining('failed to look up') }
    expect(await send(noLeader, true)).toMatchObject({ ...failed, unknown: true })
    const first = await send(noLeader, false)
    expect(first).toMatchObject(failed)
    expect(first.unknown).toBeFalsy()
  })

  test('fails definitely if the cluster does not exist', async () => {
    const response = await send(lookupResponse(), true)
    expect(response.code).toBe(Code.NotFound)
    expect(response.unknown).toBeFalsy()
  })
})

describe('batching', () => {
  test('calls that arrive while a batch is in flight share the next batch', async () => {
    const fake = fakeMembers()
    const target = newCluster()
    fake.members.set(`${target.cluster}/m1`, async (calls) => {
      await new Promise((resolve) => setTimeout(resolve, 10))
      return calls.map((call) => ({ body: call.body ?? new Uint8Array(0) }))
    })
    const responses = await Promise.all(
      Array.from({ length: 50 }, (_, i) =>
        clusterClient(target, fake.caller).call({
          ...write(Method.PUT, i),
          body: Uint8Array.of(i),
        }),
      ),
    )
    expect(responses.map((response) => response.body?.[0])).toEqual(
      Array.from({ length: 50 }, (_, i) => i),
    )
    expect(fake.sent.map(({ calls }) => calls.length)).toEqual([1, 49])
  })

  test('a stalled batch does not block later ones, up to MAX_BATCHES_IN_FLIGHT', async () => {
    const fake = fakeMembers()
    const target = { ...newCluster(), member: 'm1' }
    fake.members.set(`${target.cluster}/m1`, silent)
    const calls: Promise<unknown>[] = []
    for (let i = 0; i < 10; i++) {
      calls.push(clusterClient(target, fake.caller).call(write(Method.PUT, i, 15 * MAX_PACING_MS)))
      await new Promise((resolve) => setTimeout(resolve, 1.2 * MAX_PACING_MS))
    }
    expect(fake.sent.length).toBe(MAX_BATCHES_IN_FLIGHT)
    // Pending calls are counted across all clusters, so leave none for later tests.
    await Promise.all(calls)
  })

  test('a batch without a response ends as unknown, and the queue keeps working', async () => {
    const fake = fakeMembers()
    const target = { ...newCluster(), member: 'm1' }
    fake.members.set(`${target.cluster}/m1`, silent)
    const lost = await clusterClient(target, fake.caller).call(write(Method.PUT, 1, 50))
    expect(lost).toEqual(unknown)
    fake.members.delete(`${target.cluster}/m1`)
    expect(await clusterClient(target, fake.caller).call(write(Method.PUT, 2))).toMatchObject({
      code: 0,
    })
  })

  test('a queued call is dropped if its caller aborts before it is sent', async () => {
    const fake = fakeMembers()
    const target = newCluster()
    let release = () => {}
    const released = new Promise<void>((resolve) => (release = resolve))
    fake.members.set(`${target.cluster}/m1`, async (calls) => {
      await released
      return calls.map(() => ({}))
    })
    const pause = () => new Promise((resolve) => setTimeout(resolve, MAX_PACING_MS + 20))
    const sent: Promise<unknown>[] = []
    // Slow batches do not block others until the in-flight limit is reached.
    for (let i = 1; i <= MAX_BATCHES_IN_FLIGHT; i++) {
      sent.push(clusterClient(target, fake.caller).call(write(Method.PUT, i)))
      await pause()
    }
    const abortController = new AbortController()
    void clusterClient(target, { ...fake.caller, signal: abortController.signal }).call(
      write(Method.PUT, 100),
    )
    sent.push(clusterClient(target, fake.caller).call(write(Method.PUT, 101)))
    await pause()
    abortController.abort()
    release()
    await Promise.all(sent)
    expect(fake.sent.map(({ calls }) => calls.map((call) => call.requestId?.[0]))).toEqual([
      ...Array.from({ length: MAX_BATCHES_IN_FLIGHT }, (_, i) => [i + 1]),
      [101],
    ])
  })

  test('rejects calls when too many are pending, and accepts them again once those complete', {
    tags: 'slow',
  }, async () => {
    const fake = fakeMembers()
    const target = { ...newCluster(), member: 'm1' }
    let release = () => {}
    const released = new Promise<void>((resolve) => (release = resolve))
    fake.members.set(`${target.cluster}/m1`, async (calls) => {
      await released
      return calls.map(() => ({}))
    })
    const waiting = Array.from({ length: MEMORY_BUDGET_BYTES / CALL_OVERHEAD_BYTES }, () =>
      clusterClient(target, fake.caller).call(read(Method.LEASE_LEASES)),
    )
    expect(await clusterClient(target, fake.caller).call(read(Method.LEASE_LEASES))).toEqual(
      Errors.tooManyRequests().fields,
    )
    // Neither the same caller's keepalives nor another caller's calls are rejected.
    const others = Promise.all([
      clusterClient(target, fake.caller).call(read(Method.LEASE_KEEP_ALIVE)),
      clusterClient(target, { ...fake.caller, account: { pool: '', name: 'other' } }).call(
        read(Method.LEASE_LEASES),
      ),
    ])
    release()
    await Promise.all(waiting)
    expect(await others).toMatchObject([{ code: 0 }, { code: 0 }])
    expect(await clusterClient(target, fake.caller).call(read(Method.LEASE_LEASES))).toMatchObject({
      code: 0,
    })
  })

  test.each([
    ['a put', Method.PUT, [], 0, 'quorum'],
    ['a linearizable range', Method.RANGE, [0x0a, 1, 0x61], 0, 'quorum'],
    ['a linearizable multi-key range', Method.RANGE, [0x0a, 1, 0x61, 0x12, 1, 0x62], 0, 'ranges'],
    ['a serializable range', Method.RANGE, [0x0a, 1, 0x61, 0x38, 1], 0, 'local'],
    [
      'a serializable multi-key range',
      Method.RANGE,
      [0x0a, 1, 0x61, 0x12, 1, 0x62, 0x38, 1],
      0,
      'localRanges',
    ],
    ['the next page of a range', Method.NEXT, [], 0, 'localRanges'],
    ['a range whose key looks like the flag', Method.RANGE, [0x0a, 2, 0x38, 1], 0, 'quorum'],
    ['a range that waits for a revision', Method.RANGE, [0x38, 1], 5, 'slow'],
    ['a compaction', Method.COMPACT, [], 0, 'slow'],
    ['a status', Method.STATUS, [], 0, 'local'],
  ] as const)('%s is assigned to the right lane', (_, method, body, minRevision, lane) => {
    expect(laneOf({ method, body: Uint8Array.from(body), minRevision })).toBe(lane)
  })
})

describe('failover', () => {
  test('retries a write on the next member with the same request ID, marked as a retry', async () => {
    const fake = fakeMembers()
    const target = newCluster()
    fake.members.set(`${target.cluster}/m1`, broken)
    expect(await clusterClient(target, fake.caller).call(write(Method.PUT, 7))).toMatchObject({
      code: 0,
    })
    expect(
      fake.sent.map(({ object, calls }) => [object, calls[0]?.requestId?.[0], calls[0]?.retry]),
    ).toEqual([
      [`${target.cluster}/m1`, 7, false],
      [`${target.cluster}/m2`, 7, true],
    ])
  })

  test('sends a write that a member rejected to the next member as a first attempt', async () => {
    const fake = fakeMembers()
    const target = newCluster()
    fake.members.set(`${target.cluster}/m1`, respondWith(noLeader))
    expect(await clusterClient(target, fake.caller).call(write(Method.PUT, 7))).toMatchObject({
      code: 0,
    })
    expect(fake.sent[1]?.calls[0]?.retry).toBe(false)
  })

  test("keeps a write's outcome unknown even if later members reject it", async () => {
    const fake = fakeMembers()
    const target = newCluster()
    fake.members.set(`${target.cluster}/m1`, respondWith(unknown))
    for (const member of ['m2', 'm3'])
      fake.members.set(`${target.cluster}/${member}`, respondWith(noLeader))
    expect(await clusterClient(target, fake.caller).call(write(Method.PUT, 7))).toEqual(unknown)
  })

  test.each(Object.entries(Code).filter(([, code]) => code !== Code.OK))(
    'after a lost attempt, only a recorded %s error is the result of a write',
    async (_, code) => {
      for (const recorded of [false, true]) {
        const fake = fakeMembers()
        const target = newCluster()
        const error = { code, message: 'a new kind of error', recorded }
        fake.members.set(`${target.cluster}/m1`, broken)
        for (const member of ['m2', 'm3'])
          fake.members.set(`${target.cluster}/${member}`, respondWith(error))
        const response = await clusterClient(target, fake.caller).call(write(Method.PUT, 7))
        expect(response).toMatchObject(recorded ? error : unknown)
      }
    },
  )

  test('retries a read on other members and returns the last error', async () => {
    const fake = fakeMembers()
    const target = newCluster()
    fake.members.set(`${target.cluster}/m1`, broken)
    for (const member of ['m2', 'm3'])
      fake.members.set(`${target.cluster}/${member}`, respondWith(noLeader))
    expect(await clusterClient(target, fake.caller).call(read(Method.RANGE))).toMatchObject(
      noLeader,
    )
  })

  test('does not retry an error that is not transient', async () => {
    const fake = fakeMembers()
    const target = newCluster()
    const rejection = {
      code: 11,
      message: 'etcdserver: mvcc: required revision has been compacted',
    }
    fake.members.set(`${target.cluster}/m1`, respondWith(rejection))
    expect(await clusterClient(target, fake.caller).call(read(Method.RANGE))).toMatchObject(
      rejection,
    )
    expect(fake.sent.length).toBe(1)
  })

  test('does not fail over if the caller names a member', async () => {
    const fake = fakeMembers()
    const { cluster } = newCluster()
    fake.members.set(`${cluster}/m2`, broken)
    const response = await clusterClient({ cluster, member: 'm2' }, fake.caller).call(
      read(Method.STATUS),
    )
    expect(response).toMatchObject({ code: 14, message: 'etcdserver: request timed out' })
    expect(new Set(fake.sent.map(({ object }) => object))).toEqual(new Set([`${cluster}/m2`]))
    expect(
      await clusterClient({ cluster, member: 'm9' }, fake.caller).call(read(Method.STATUS)),
    ).toMatchObject({ code: 5 })
  })

  test('fails over from an unresponsive member before the deadline', async () => {
    const fake = fakeMembers()
    const target = newCluster()
    fake.members.set(`${target.cluster}/m1`, silent)
    expect(await clusterClient(target, fake.caller).call(write(Method.PUT, 1, 7000))).toMatchObject(
      { code: 0 },
    )
    expect(fake.sent[0]?.calls[0]?.timeoutMs).toBeLessThan(2500)
    expect(fake.sent[1]?.object).toBe(`${target.cluster}/m2`)
  })

  test('a call that crashes the member does not permanently fail the rest of its batch', async () => {
    const fake = fakeMembers()
    const target = { ...newCluster(), member: 'm1' }
    fake.members.set(`${target.cluster}/m1`, async (calls) => {
      await new Promise((resolve) => setTimeout(resolve, 5))
      if (calls.some((call) => call.requestId?.[0] === 13)) throw new Error('poison')
      return calls.map(() => ({}))
    })
    const responses = await Promise.all(
      [12, 13, 14, 15].map((id) => clusterClient(target, fake.caller).call(write(Method.PUT, id))),
    )
    expect(responses.map((response) => response.unknown ?? false)).toEqual([
      false,
      true,
      false,
      false,
    ])
  })

  test('fetches a page from the member that sent the previous response', async () => {
    const fake = fakeMembers()
    const target = newCluster()
    fake.members.set(`${target.cluster}/m1`, broken)
    const client = clusterClient(target, fake.caller)
    await client.call(read(Method.RANGE))
    fake.members.delete(`${target.cluster}/m1`)
    fake.leader = 'm3'
    await client.call(read(Method.NEXT))
    expect(fake.sent.at(-1)?.object).toBe(`${target.cluster}/m2`)
  })

  test('fails over for a lost page, but not for a snapshot chunk', async () => {
    const fake = fakeMembers()
    const target = newCluster()
    const client = clusterClient(target, fake.caller)
    const takeCalledMembers = (): string[] =>
      fake.sent.splice(0).map(({ object }) => object.split('/')[1] ?? '')
    await client.call(read(Method.RANGE))
    expect(takeCalledMembers()).toEqual(['m1'])
    const pageLost = {
      code: 14,
      message:
        'quorate: this member can no longer serve the next page of the response: retry the request',
    }
    for (const member of ['m1', 'm2'])
      fake.members.set(`${target.cluster}/${member}`, (calls) => calls.map(() => pageLost))
    expect((await client.call(read(Method.NEXT))).code ?? 0).toBe(0)
    expect(takeCalledMembers()).toEqual(['m1', 'm2', 'm3'])
    // Later pages come from the member that served this one.
    await client.call(read(Method.NEXT))
    expect(takeCalledMembers()).toEqual(['m3'])
    fake.members.set(`${target.cluster}/m3`, (calls) => calls.map(() => pageLost))
    expect(await client.call(read(Method.SNAPSHOT))).toMatchObject(pageLost)
    expect(takeCalledMembers()).toEqual(['m3'])
  })

  test('sends HOLD to every member, even if one fails', async () => {
    const fake = fakeMembers()
    const target = newCluster()
    const client = clusterClient(target, fake.caller)
    await client.call(read(Method.RANGE))
    fake.members.set(`${target.cluster}/m2`, broken)
    fake.sent.splice(0)
    expect(await client.call({ ...read(Method.HOLD), forAll: true })).toEqual({})
    expect(fake.sent.map(({ object }) => object.split('/')[1]).sort()).toEqual(['m1', 'm2', 'm3'])
  })

  test("tries the nearest member first, or the leader if the caller's location is unknown", async () => {
    const fake = fakeMembers()
    const target = newCluster()
    fake.leader = 'm3'
    await clusterClient(target, fake.caller).call(read(Method.RANGE))
    await clusterClient(target, fake.caller).call(read(Method.RANGE))
    await clusterClient(target, { ...fake.caller, cf: { continent: 'EU' } }).call(
      read(Method.RANGE),
    )
    expect(fake.sent.map(({ object }) => object.split('/')[1])).toEqual(['m1', 'm3', 'm2'])
  })
})

describe('deferred responses', () => {
  test('fetches a deferred response by its ticket', async () => {
    const fake = fakeMembers()
    const target = newCluster()
    fake.members.set(`${target.cluster}/m1`, (calls) => {
      if (calls[0]?.method !== Method.NEXT) return [{ deferred: true, next: Uint8Array.of(77) }]
      return [{ body: calls[0].body ?? new Uint8Array(0) }]
    })
    const response = await clusterClient(target, fake.caller).call(write(Method.PUT, 1))
    expect([...(response.body ?? [])]).toEqual([77])
  })

  test('retries the call if the ticket is from an earlier incarnation', async () => {
    const fake = fakeMembers()
    const target = newCluster()
    fake.members.set(`${target.cluster}/m1`, (calls) => {
      if (calls[0]?.method !== Method.NEXT) return [{ deferred: true, next: Uint8Array.of(77) }]
      fake.boot = 2n
      return [{ body: Uint8Array.of(9) }]
    })
    await clusterClient(target, fake.caller).call(write(Method.PUT, 1))
    expect(fake.sent.at(-1)).toMatchObject({
      object: `${target.cluster}/m2`,
      calls: [{ retry: true }],
    })
  })
})

describe('an uninitialized cluster', () => {
  test('is created once on demand in local development, if it is the default cluster', async () => {
    const fake = fakeMembers({ autoCreate: true })
    let bootstrapped = false
    let created = 0
    for (const member of ['m1', 'm2', 'm3']) {
      fake.members.set(`default/${member}`, async (calls) => {
        await new Promise((resolve) => setTimeout(resolve, 5))
        return calls.map((call) => {
          if (call.method === Method.CREATE) {
            created++
            bootstrapped = true
          }
          return bootstrapped ? {} : uninitialized
        })
      })
    }
    const target = { cluster: 'default', member: null }
    const responses = await Promise.all(
      [1, 2, 3, 4].map((id) => clusterClient(target, fake.caller).call(write(Method.PUT, id))),
    )
    for (const response of responses) expect(response).toMatchObject({ code: 0 })
    expect(created).toBe(1)
    expect(
      fake.sent
        .filter(({ calls }) => calls[0]?.method === Method.CREATE)
        .map(({ object }) => object),
    ).toEqual(['default/m1'])
  })

  test('is not created otherwise, and the error explains how to create it', async () => {
    const fake = fakeMembers()
    for (const member of ['m1', 'm2', 'm3'])
      fake.members.set(`default/${member}`, respondWith(uninitialized))
    const response = await clusterClient({ cluster: 'default', member: null }, fake.caller).call(
      write(Method.PUT, 1),
    )
    expect(response.code).toBe(14)
    expect(response.message).toContain('Create it with "quorate clusters create default"')
  })

  test('is not assumed from one uninitialized member if another responds', async () => {
    const fake = fakeMembers()
    const target = newCluster()
    fake.members.set(`${target.cluster}/m1`, respondWith(uninitialized))
    expect(await clusterClient(target, fake.caller).call(write(Method.PUT, 1))).toMatchObject({
      code: 0,
    })
  })
})

describe('proximity', () => {
  test.each([
    ['Paris', { latitude: '48.85', longitude: '2.35' }, 'weur'],
    ['Warsaw', { latitude: '52.2', longitude: '21.0' }, 'eeur'],
    ['San Francisco', { latitude: '37.77', longitude: '-122.4' }, 'wnam'],
    ['New York', { latitude: '40.7', longitude: '-74.0' }, 'enam'],
    ['Tokyo', { latitude: '35.7', longitude: '139.7' }, 'apac-ne'],
    ['Singapore', { latitude: '1.35', longitude: '103.8' }, 'apac-se'],
    ['Sydney', { latitude: '-33.9', longitude: '151.2' }, 'oc'],
    ['somewhere in Africa', { continent: 'AF' }, 'eeur'],
  ])('maps %s to its nearest region', (_, cf, region) => {
    const point = callerPoint(cf)
    expect(point && [...REGIONS].sort((a, b) => distance(point, a) - distance(point, b))[0]).toBe(
      region,
    )
  })

  test.each([
    undefined,
    null,
    'x',
    {},
    { latitude: 'x', longitude: 'y' },
    { latitude: '999', longitude: '0' },
    { continent: 5 },
  ])('finds no location in %j', (cf) => {
    expect(callerPoint(cf)).toBeNull()
  })
})

describe('cold starts', () => {
  test('a call that needs a quorum starts the other voters, unless the cluster is in use', async () => {
    const fake = fakeMembers()
    const target = newCluster()
    const putAfter = async (ms: number): Promise<string[]> => {
      await new Promise((resolve) => setTimeout(resolve, ms))
      await clusterClient(target, fake.caller).call(write(Method.PUT, 1))
      return fake.preloaded.splice(0)
    }
    const peers = [`${target.cluster}/m2`, `${target.cluster}/m3`]
    expect(await putAfter(0)).toEqual(peers)
    expect(await putAfter(0.9 * PRELOAD_AFTER_MS)).toEqual([])
    expect(await putAfter(0.9 * PRELOAD_AFTER_MS)).toEqual([])
    expect(await putAfter(PRELOAD_AFTER_MS)).toEqual(peers)
  })

  test('leaves connections for the call in a large cluster', async () => {
    const fake = fakeMembers()
    const { cluster } = newCluster()
    rememberLocation(clusterRecord(cluster, ['m1', 'm2', 'm3', 'm4', 'm5', 'm6', 'm7']))
    await clusterClient({ cluster, member: null }, fake.caller).call(write(Method.PUT, 1))
    expect(fake.preloaded).toHaveLength(4)
  })

  test('a serializable read starts no other member', async () => {
    const fake = fakeMembers()
    const get = { ...read(Method.RANGE), body: requests.get('k', { serializable: true }).body }
    await clusterClient(newCluster(), fake.caller).call(get as ClientCall)
    expect([fake.sent.length, fake.preloaded]).toEqual([1, []])
  })
})

describe('a new isolate whose membership is out of date', () => {
  const get = { ...read(Method.RANGE), body: requests.get('k', { serializable: true }).body }

  /** Returns a function that makes a call, and returns the member and method of each request. */
  function newIsolate(response: CallResponse = {}) {
    const target = newCluster()
    const members = [{ name: 'm4', object: `${target.cluster}/m4`, region: 'oc' }]
    const body = quorate.member.MemberAddresses.encode({ version: 7, members }).finish()
    const background: Promise<unknown>[] = []
    const fake = new Fake(
      ({ method }) => (method === Method.MEMBER_ADDRESSES ? { body } : response),
      {
        waitUntil: (promise) => void background.push(promise),
      },
    )
    fake.membersVersion = 7
    return async (call: object) => {
      await clusterClient(target, fake.caller).call(call as ClientCall)
      await Promise.all(background)
      return fake.sent.splice(0).map(({ object, calls }) => [object.slice(-2), calls[0]?.method])
    }
  }

  test('makes one request for its first local read, and learns the members with its second', async () => {
    const send = newIsolate()
    expect(await send(get)).toEqual([['m1', Method.RANGE]])
    expect(await send(get)).toEqual([
      ['m1', Method.RANGE],
      ['m1', Method.MEMBER_ADDRESSES],
    ])
    expect(await send(get)).toEqual([['m4', Method.RANGE]])
  })

  test.each([
    ['needs a quorum', write(Method.PUT, 1), {}],
    ['fails', get, Errors.permissionDenied().fields],
  ])('learns the members at once if its first call %s', async (_, call, response) => {
    const send = newIsolate(response)
    await send(call)
    expect(await send(get)).toEqual([['m4', Method.RANGE]])
  })
})
