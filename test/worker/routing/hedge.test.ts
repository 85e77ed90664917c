/** A slow member does not delay a cache refresh, and hedges do not multiply the load of a fault. */
import { beforeEach, describe, expect, test, vi } from 'vitest'
import { DEFAULT_CLUSTER } from '../../../src/cluster/names.ts'
import { Errors } from '../../../src/errors/index.ts'
import { encode } from '../../../src/etcd/codec.ts'
import {
  HEDGE_AFTER_MS,
  HEDGE_LINEARIZABLE_AFTER_MS,
  HEDGE_PAUSE_MS,
  HEDGE_WAIT_MS,
} from '../../../src/limits.ts'
import { type CallResponse, Method } from '../../../src/worker/context/contract.ts'
import type { RoutingScope } from '../../../src/worker/routing/caller.ts'
import { clusterClient } from '../../../src/worker/routing/cluster-client.ts'
import { forgetLocation } from '../../../src/worker/routing/cluster-locations.ts'
import { pause } from '../../../src/worker/transport/pause.ts'
import { bytes, text } from '../../harness/encoding.ts'
import { useJumpingClock } from '../../harness/timers.ts'
import { uniqueName } from '../deployment.ts'
import {
  type BatchHandler,
  broken,
  clusterRecord,
  type Fake,
  fakeMembers,
  lookupResponse,
  overloaded,
  respondWith,
  silent,
} from '../fake.ts'

useJumpingClock()

let fake: Fake
let cluster: string

beforeEach(() => {
  // From here, the members are in the order of their names.
  fake = fakeMembers({ cf: { latitude: '40', longitude: '-100' } })
  cluster = uniqueName()
  return () => forgetLocation(DEFAULT_CLUSTER, null)
})

/** Responds after `ms` with the member's name. */
const slow =
  (ms: number, fields: CallResponse = {}): BatchHandler =>
  async (calls, object) => {
    if (ms > 0) await pause(ms)
    return calls.map(() => ({ body: bytes(object.slice(-2)), ...fields }))
  }
const fresh = slow(0)
const stale = slow(0, { stale: true })
const shed = respondWith(Errors.tooManyRequests().fields)

function script(handlers: readonly BatchHandler[], key = cluster): void {
  for (const [i, handler] of handlers.entries()) fake.members.set(`${key}/m${i + 1}`, handler)
}

/** Returns who served a refresh or why it failed, and its duration on the fake clock. */
async function refresh(range: object = {}, call: object = {}, caller: RoutingScope = fake.caller) {
  const startedAt = Date.now()
  const body = encode('RangeRequest', { serializable: true, quorateCache: {}, ...range })
  const response = await clusterClient({ cluster, member: null }, caller).call({
    ...{ method: Method.RANGE, body, timeoutMs: 15_000, minRevision: 0 },
    ...call,
  })
  const result = response.reason || text(response.body ?? new Uint8Array(0))
  return [response.stale ? `stale ${result}` : result, Date.now() - startedAt]
}

/** Returns the members that got a refresh since the last call. A plus marks a hedge. */
function asked(): string[] {
  return fake.sent
    .splice(0)
    .flatMap(({ object, calls }) =>
      calls.flatMap(({ method, hedge }) =>
        method === Method.RANGE ? `${object.slice(-2)}${hedge ? '+' : ''}` : [],
      ),
    )
}

const STEP = HEDGE_AFTER_MS

test.each<[string, BatchHandler[], [string, number], string[]]>([
  ['the nearest is distant', [slow(STEP - 1), fresh, fresh], ['m1', STEP - 1], ['m1']],
  ['the nearest hangs', [silent, fresh, fresh], ['m2', STEP], ['m1', 'm2+']],
  ['two hang', [silent, silent, fresh], ['m3', 2 * STEP], ['m1', 'm2+', 'm3+']],
  ['all are slow', Array(3).fill(slow(1200)), ['m1', 1200], ['m1', 'm2+', 'm3+']],
  ['the nearest is down', [broken, fresh, fresh], ['m2', 0], ['m1', 'm2+']],
  ['the nearest is stale', [stale, slow(100), fresh], ['m2', 100], ['m1', 'm2+']],
  ['only the hedges are stale', [slow(900), stale, stale], ['m1', 900], ['m1', 'm2+', 'm3+']],
  ['all are stale', [stale, stale, stale], ['stale m1', 0], ['m1', 'm2+', 'm3+']],
  [
    'the others are lost',
    [stale, broken, silent],
    ['stale m1', HEDGE_WAIT_MS],
    ['m1', 'm2+', 'm3+'],
  ],
  ['the nearest sheds it', [shed, fresh, fresh], ['tooManyRequests', 0], ['m1']],
  ['the nearest is overloaded', [overloaded, fresh, fresh], ['m2', 0], ['m1', 'm2+']],
  ['a hedge is overloaded', [silent, overloaded, fresh], ['m3', STEP], ['m1', 'm2+', 'm3+']],
  ['all are overloaded', Array(3).fill(overloaded), ['overloaded', 0], ['m1', 'm2+']],
  // The reader needs the delay that the second member names.
  ['the load spills over', [overloaded, shed, fresh], ['tooManyRequests', 0], ['m1', 'm2+']],
  [
    'the nearest is overloaded, and there is no quorum',
    [overloaded, stale, stale],
    ['stale m2', 0],
    ['m1', 'm2+', 'm3+'],
  ],
  ['a hedge is shed', [slow(900), shed, fresh], ['m1', 900], ['m1', 'm2+']],
  [
    'no member has capacity',
    [silent, shed, fresh],
    ['tooManyRequests', HEDGE_WAIT_MS],
    ['m1', 'm2+'],
  ],
])('a refresh when %s', async (_, handlers, result, members) => {
  script(handlers)
  expect([await refresh(), asked()]).toEqual([result, members])
})

test('a linearizable refresh is hedged later', async () => {
  script([silent, fresh, fresh])
  expect(await refresh({ serializable: false })).toEqual(['m2', HEDGE_LINEARIZABLE_AFTER_MS])
})

test('an ordinary read is not hedged', async () => {
  script([slow(1900), fresh, fresh])
  expect([await refresh({ quorateCache: null }), asked()]).toEqual([['m1', 1900], ['m1']])
})

test('a stale response is returned within a short timeout', async () => {
  script([stale, silent, silent])
  expect(await refresh({}, { timeoutMs: 2000 })).toEqual(['stale m1', 1000])
})

test('a refresh survives a restart of every member', async () => {
  script([broken, broken, broken])
  setTimeout(() => script([fresh, fresh, fresh]), 10)
  expect((await refresh())[0]).toBe('m1')
})

describe('the budget', () => {
  test('covers every refresh of a stalled member, until the edge avoids that member', {
    tags: 'slow',
  }, async () => {
    script([silent, fresh, fresh])
    const results = await Promise.all(Array.from({ length: 500 }, () => refresh()))
    expect(results.filter(([from, ms]) => from !== 'm2' || Number(ms) > STEP + 100)).toEqual([])
    await pause(HEDGE_WAIT_MS + 600)
    asked()
    expect([(await refresh())[0], asked()]).toEqual(['m2', ['m2']])
  })

  test('allows one round of hedges per pause while no member is fresh', async () => {
    script([stale, stale, stale])
    for (let i = 0; i < 100; i++) {
      await refresh()
      await pause(HEDGE_PAUSE_MS / 10)
    }
    expect(asked().filter((member) => member.endsWith('+'))).toHaveLength(2 * 10)
  })

  test('allows one hedge per pause while all members are overloaded', async () => {
    script(Array(3).fill(overloaded))
    for (let i = 0; i < 100; i++) {
      await refresh()
      await pause(HEDGE_PAUSE_MS / 10)
    }
    expect(asked().filter((member) => member.endsWith('+'))).toHaveLength(10)
  })

  test('covers every refresh of one overloaded member', async () => {
    script([overloaded, fresh, fresh])
    const servedBy = []
    for (let i = 0; i < 100; i++) servedBy.push((await refresh())[0])
    expect(servedBy).toEqual(Array(100).fill('m2'))
  })

  test.each([0, 1, 2])(
    'finds a majority without member %i one pause after an outage',
    { tags: 'slow' },
    async (i) => {
      script([stale, stale, stale])
      for (let n = 0; n < 100; n++) await pause(HEDGE_PAUSE_MS).then(() => refresh())
      script([fresh, fresh, fresh].with(i, stale))
      await pause(HEDGE_PAUSE_MS)
      expect((await refresh())[0]).toMatch(/^m\d$/)
    },
  )

  test('holds back hedges while the members are merely slow', async () => {
    script(Array(3).fill(slow(STEP + 100)))
    await refresh()
    expect(asked()).toEqual(['m1', 'm2+'])
    await refresh()
    expect(asked()).toEqual(['m1'])
  })

  test('does not hold back the failover from a stale member while they are merely slow', async () => {
    script([slow(STEP + 100), slow(STEP + 100), fresh])
    await refresh()
    script([stale, fresh, fresh])
    expect((await refresh())[0]).toBe('m2')
  })

  test('delays the hedges of an account that was shed, but not those of others', async () => {
    script([shed, fresh, fresh])
    await refresh()
    script([silent, fresh, fresh])
    const other = { ...fake.caller, account: { pool: 'users', name: 'other' } }
    expect(await Promise.all([refresh(), refresh({}, {}, other)])).toEqual([
      ['m2', HEDGE_PAUSE_MS],
      ['m2', STEP],
    ])
  })

  test('is not paused for long by a clock that is set back', async () => {
    script([shed, fresh, fresh])
    await refresh()
    vi.setSystemTime(Date.now() - 60_000)
    script([silent, fresh, fresh])
    expect(await refresh()).toEqual(['m2', STEP])
  })
})

describe.each([false, true])('if authentication is required: %s', (authRequired) => {
  const found = (ms: number): BatchHandler => {
    return (calls) => pause(ms).then(() => calls.map(() => lookupResponse(clusterRecord(cluster))))
  }

  test('a stalled member does not hold up the lookup of a named cluster', async () => {
    script([silent, found(10), found(10)], DEFAULT_CLUSTER)
    script([fresh, fresh, fresh])
    expect(await refresh({}, { authRequired })).toEqual(['m1', STEP + 10])
  })

  test('an overloaded member does not fail the lookup of a named cluster', async () => {
    script([overloaded, found(10), found(10)], DEFAULT_CLUSTER)
    script([fresh, fresh, fresh])
    expect(await refresh({}, { authRequired })).toEqual(['m1', 10])
  })

  test('after a slow lookup, all members start at once', async () => {
    script(Array(3).fill(found(1200)), DEFAULT_CLUSTER)
    script([slow(1200), slow(1100), slow(1000)])
    expect(await refresh({}, { authRequired })).toEqual(['m3', 2200])
  })

  test('a stalled tombstone does not hide the restored default cluster', async () => {
    cluster = DEFAULT_CLUSTER
    const retired = Errors.clusterReplacing().fields
    // The second member was retired by a peer, so it cannot name the successor.
    script([silent, respondWith(retired), respondWith({ ...retired, successor: 7 })])
    script([fresh, fresh, fresh], `${DEFAULT_CLUSTER}.7`)
    expect(await refresh({}, { authRequired })).toEqual(['m1', STEP])
  })
})

test('a replica that hangs is hedged to the nearest voter, not to another replica', async () => {
  cluster = DEFAULT_CLUSTER
  const env = { ...fake.caller.env, QUORATE_REPLICAS: 'oc,apac-se' }
  const caller = { ...fake.caller, env, cf: { latitude: '-33', longitude: '148' } }
  const others = vi.spyOn(fake.members, 'get')
  others.mockImplementation((object) => (object.includes('replica') ? silent : fresh))
  expect([await refresh({}, {}, caller), asked().length]).toEqual([['m3', STEP], 2])
})
