/** Who gets a rollout's trial values, for how long, and what the reader reports. */
import { describe, expect, test, vi } from 'vitest'
import * as z from 'zod'
import { b64 } from '../../../test/harness/encoding.ts'
import { useJumpingClock } from '../../../test/harness/timers.ts'
import { sleep } from '../src/base/time.ts'
import { defineConfig } from '../src/index.ts'
import { BOB, CY, FIELDS, LIFETIME_MS, SHOP, setUp } from './trial-fixture.ts'

useJumpingClock()

const USERS = Array.from({ length: 2000 }, (_, i) => `user${i}`)
const UNSAMPLED = { trial_one_in: 2 ** 32 - 1, control_one_in: 2 ** 32 - 1 }
const SHED = async () => Response.json({ code: 14, reason: 'tooManyRequests' }, { status: 503 })

function stubCacheAPI(): void {
  const stored = new Map<string, string>()
  const match = async (url: string) => (stored.has(url) ? new Response(stored.get(url)) : undefined)
  const put = async (url: string, response: Response) => stored.set(url, await response.text())
  vi.stubGlobal('caches', { default: { match, put } })
}

describe('the groups', () => {
  test('a user stays in the trial as it grows, and the next rollout picks others', {
    tags: 'slow',
  }, async () => {
    const { q, publish } = await setUp()
    const trialAt = async (percent: number, id = '7') => {
      publish(undefined, { id, percent, ...UNSAMPLED })
      const isolate = q.config(SHOP)
      const found = new Set<string>()
      for (const user of USERS) if (await isolate.run(user, (_, t) => t.isTrial)) found.add(user)
      return found
    }
    const [none, small, large] = [await trialAt(0), await trialAt(10), await trialAt(50)]
    expect([none, small, large].map(({ size }) => Math.round(size / 200))).toEqual([0, 1, 5])
    expect([...small].filter((user) => !large.has(user))).toEqual([])
    expect([...(await trialAt(10, '8'))].filter((user) => small.has(user)).length).toBeLessThan(50)
  })

  test('each is sampled by user, at its own rate', { tags: 'slow' }, async () => {
    const { publish, discount, ends } = await setUp()
    publish(undefined, { percent: 10, trial_one_in: 2, control_one_in: 6 })
    const sample = async () => {
      await Promise.all(USERS.map((user) => discount(user)))
      return (await ends()).map(({ trial, user }) => ({ trial, user }))
    }
    const sampled = await sample()
    const sizes = [true, false].map(
      (group) => sampled.filter(({ trial }) => trial === group).length,
    )
    expect(sizes.map((size) => Math.round(size / 100))).toEqual([1, 3])
    expect(await sample()).toEqual(sampled)
  })

  test.each([undefined, null, ''])('the user %j gets the stored values', async (user) => {
    const { config, publish, reports } = await setUp()
    publish(undefined, { control_one_in: 4 })
    const random = vi.spyOn(Math, 'random')
    const results = []
    for (const draw of [0.25, 0.24, 0.24]) {
      random.mockReturnValue(draw)
      results.push(await config.run(user, (value) => value.discount), await reports())
    }
    random.mockRestore()
    const report = { prefix: b64('shop/'), id: '7', step: 2, outcome: 'ANONYMOUS' }
    expect(results).toEqual([10, [], 10, [report], 10, []])
  })
})

describe('the cache', () => {
  test('follows a trial that starts, changes and ends without a revision', async () => {
    const { publish, discount, network } = await setUp()
    const seen = [await discount()]
    const changes = [
      () => publish(),
      () => publish(undefined, { percent: 0 }),
      () => publish({ discount: undefined }, { id: '9' }),
      () => Object.assign(network, { trial: undefined }),
    ]
    for (const change of changes) {
      change()
      await sleep(LIFETIME_MS)
      seen.push(await discount())
    }
    expect(seen).toEqual([10, 30, 10, 0, 10])
  })

  test('shares it with the data center', async () => {
    const { client, publish, network } = await setUp()
    stubCacheAPI()
    publish()
    const isolate = () => client().config(SHOP, { shared: 'shop' })
    await isolate().get()
    await sleep(10)
    network.isDown = true
    expect(await isolate().run(CY, ({ discount }) => discount)).toBe(30)
  })

  test('does not apply it once the copy is stale', async () => {
    const { publish, discount, network } = await setUp()
    publish()
    expect(await discount()).toBe(30)
    network.isDown = true
    await sleep(LIFETIME_MS)
    expect(await discount()).toBe(10)
  })

  test('does not add the trial of a stale response to a valid copy', async () => {
    const { client, config, publish, discount, network } = await setUp()
    await discount()
    publish()
    await client().put('shop/sale', 'false')
    network.onRefresh = async (body) => ({
      ...body,
      quorate_cache: { ...body.quorate_cache, stale: true },
    })
    await sleep(0.75 * LIFETIME_MS)
    await discount()
    await sleep(10)
    expect([await config.snapshot(), await discount()]).toMatchObject([
      { stale: false, value: { sale: false } },
      10,
    ])
  })

  test('does not take an ended trial from a member that lags', async () => {
    const { q, publish, discount, network } = await setUp()
    publish()
    let old: object | undefined
    network.onRefresh = async (body) => (old ??= body)
    expect(await discount()).toBe(30)
    network.trial = undefined
    network.onRefresh = async (body) => body
    await q.put('shop/discount', '5')
    expect(await discount()).toBe(5)
    network.onRefresh = async () => old as object
    await sleep(LIFETIME_MS)
    expect(await discount()).toBe(5)
  })

  test('keeps the later of two refreshes at one revision', async () => {
    const { publish, discount, network } = await setUp()
    await discount()
    await sleep(LIFETIME_MS)
    network.onRefresh = (body) => sleep(4500).then(() => body)
    expect(await discount()).toBe(10)
    network.onRefresh = async (body) => body
    publish()
    await sleep(1000)
    await discount()
    await sleep(1000)
    expect(await discount()).toBe(30)
  })

  test('keeps the trial values until it has the keys, although a 0.3.0 member says "ended"', async () => {
    const { publish, discount, network, reports } = await setUp()
    publish()
    network.onReport = async () => Response.json({ ended: true })
    await discount()
    await reports()
    expect(await discount()).toBe(30)
  })

  const change = { field: 'discount', value: b64('30') }
  test.each([
    { id: '0' },
    { step: -1 },
    { percent: 51 },
    { percent: '50' },
    { trial_one_in: 0 },
    { control_one_in: 0.5 },
    { changes: [] },
    { changes: Array(17).fill(change) },
    { changes: [{ ...change, field: ['discount'] }] },
    { changes: [{ ...change, value: b64('30'.padEnd(32 * 1024 + 1)) }] },
  ])('ignores the malformed trial %#', async (more) => {
    const { publish, discount, reports } = await setUp()
    publish(undefined, more)
    expect([await discount(), await reports()]).toEqual([10, []])
  })
})

describe('reports', () => {
  test('one leaves before the work, and both name the step in which it began', async () => {
    const { config, publish, network, reports } = await setUp()
    publish()
    const before = await config.run(CY, async ({ discount }) => {
      const sent = network.reports.length
      publish({ discount }, { step: 3 })
      await sleep(6000)
      return sent
    })
    const common = { prefix: b64('shop/'), id: '7', step: 2, user: 1970125275, trial: true }
    expect([before, await reports()]).toEqual([
      1,
      [
        { ...common, outcome: 'STARTED' },
        { ...common, outcome: 'OK', route: '', fields_read: 1, duration_ms: 6000, rejections: [] },
      ],
    ])
  })

  test("a route's name is cut to valid text", async () => {
    const { config, publish, ends } = await setUp()
    publish()
    const route = `/${'😀'.repeat(100_000)}`
    await config.run(CY, Boolean, { route })
    expect(await ends()).toMatchObject([{ route: `${route.slice(0, 199)}\ufffd` }])
  })

  test('an isolate reports five requests per user in five seconds', async () => {
    const { client, publish, discount, ends } = await setUp()
    publish()
    const counts = []
    for (const user of [CY, null, BOB, CY, null, CY]) {
      for (let i = 0; i < 7; i++) await client().config(SHOP).run(user, Boolean)
      counts.push((await ends()).length)
    }
    expect([counts, await discount()]).toEqual([[5, 1, 5, 0, 0, 5], 30])
  })

  test('one that hangs does not hold up the request', async () => {
    const { publish, discount, network } = await setUp()
    publish()
    network.onReport = () => new Promise(() => {})
    expect(await Promise.race([discount(), sleep(50)])).toBe(30)
  })

  test('a failure pauses sampling, but a request that has started still ends', async () => {
    const { config, publish, discount, network, reports } = await setUp()
    publish()
    const slow = config.run(BOB, () => sleep(1500))
    await reports()
    const accept = network.onReport
    network.onReport = SHED
    expect(await discount()).toBe(30)
    await sleep(10)
    network.onReport = accept
    await slow
    const outcomes = async () => (await reports()).map(({ outcome }) => outcome)
    expect(await outcomes()).toEqual(['STARTED', 'OK'])
    expect([await discount(), await outcomes()]).toEqual([30, []])
    await sleep(3000)
    expect([await discount(), await outcomes()]).toEqual([30, ['STARTED', 'OK']])
  })
})

describe('the values', () => {
  test.each([
    ['fields', SHOP],
    ['a record', defineConfig('shop/', { entries: z.unknown(), fallback: {} })],
  ])('of %s are one plain frozen object for each group', async (_, definition) => {
    const { q, publish, ends } = await setUp()
    await q.put('shop/banner', '"Hi"')
    publish({ discount: 30, sale: false, banner: undefined })
    const config = q.config(definition as typeof SHOP)
    const valuesOf = (user: string) => config.run(user, (values) => values)
    const values = await valuesOf(CY)
    expect(Object.getOwnPropertyDescriptors(values)).toEqual(
      Object.getOwnPropertyDescriptors(Object.freeze({ discount: 30, sale: false })),
    )
    expect(Object.getPrototypeOf(values)).toBe(Object.prototype)
    expect(await valuesOf(CY)).toBe(values)
    expect(await valuesOf(BOB)).toBe(await config.get())
    expect((await ends()).map(({ fields_read }) => fields_read)).toEqual([7, 7, 7])
  })

  test('a field that the definition lacks is not served, and both groups report that', async () => {
    const { config, publish, ends } = await setUp()
    publish({ unknown: 1, discount: 30 })
    expect(await config.run(CY, (values) => values)).toEqual({ discount: 30, sale: true })
    await config.run(BOB, Boolean)
    expect((await ends()).map(({ fields_read }) => fields_read)).toEqual([2, 2])
  })
})

describe('rejections', () => {
  const withDiscount = (discount: z.ZodType<number>) =>
    defineConfig('shop/', { fields: { ...FIELDS, discount }, fallback: { discount: 0 } })

  test('a trial user gets the stored values, and reports why', async () => {
    const { config, publish, ends } = await setUp()
    publish({ sale: false, discount: 60 })
    const work = async (_: unknown, { isTrial }: { isTrial: boolean }) => isTrial
    expect(await config.run(CY, work)).toBe(false)
    const rejections = [{ field: 'discount', reason: 'Too big: expected number to be <=50' }]
    expect(await ends()).toMatchObject([
      { trial: true, outcome: 'ERROR', fields_read: 3, rejections },
    ])
    expect(await config.run(CY, (value) => ({ ...value }))).toEqual({ discount: 10, sale: true })
  })

  test('a long reason is cut to valid text', async () => {
    const { q, publish, ends } = await setUp()
    publish()
    const reason = `a${'😀'.repeat(1000)}`
    await q.config(withDiscount(z.int().refine((n) => n !== 30, reason))).run(CY, Boolean)
    expect(await ends()).toMatchObject([
      { rejections: [{ reason: `${reason.slice(0, 199)}\ufffd` }] },
    ])
  })

  test('an isolate reports each invalid stored value once, and ignores a denial', async () => {
    const { q, client, config, network, reports } = await setUp()
    network.onReport = async () => Response.json({ code: 7, message: 'denied' }, { status: 403 })
    const closed = defineConfig('shop/', { fields: FIELDS, failClosed: true })
    for (const reader of [config, client().config(closed, { onError() {} })]) {
      const { revision } = await q.put('shop/discount', '60')
      await reader.get().catch(() => {})
      expect(
        (
          await client()
            .config(SHOP, { onError() {} })
            .get()
        ).discount,
      ).toBe(10)
      const reason = 'Too big: expected number to be <=50'
      const rejections = [{ field: 'discount', mod_revision: String(revision), reason }]
      expect(await reports()).toEqual([{ prefix: b64('shop/'), rejections }])
    }
  })

  test('with a shared copy, only an isolate that has called the cluster reports', async () => {
    const { q, client, reports } = await setUp()
    stubCacheAPI()
    await q.put('shop/discount', '60')
    const options = { shared: 'shop', onError() {} }
    const lenient = withDiscount(z.int())
    await client().config(lenient, options).get()
    await sleep(10)
    const config = client().config(SHOP, options)
    expect([(await config.get()).discount, await reports()]).toEqual([10, []])
    await sleep(LIFETIME_MS)
    await config.get()
    expect(await reports()).toMatchObject([{ rejections: [{ field: 'discount' }] }])
  })
})

test('the candidate key of release 0.2.0 is ignored', async () => {
  const { network, discount, reports } = await setUp()
  const candidate = {
    ...{ set: { discount: 30 }, reset: [], stages: [0, 99], stage: 1, rate: 1 },
    base: { revision: '99', fields: 1 },
  }
  const kvs = [
    { key: b64('shop/.rollout/candidate'), value: b64(JSON.stringify(candidate)), lease: '1' },
    { key: b64('shop/discount'), value: b64('10') },
  ]
  network.onRefresh = async (body) => ({ ...body, kvs })
  expect([await discount(CY), await discount(BOB), await reports()]).toEqual([10, 10, []])
})
