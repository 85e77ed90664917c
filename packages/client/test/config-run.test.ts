/** What a request sees inside `config.run` and the Hono middleware, and how its outcome counts. */
import { Hono } from 'hono'
import { HTTPException } from 'hono/http-exception'
import { describe, expect, expectTypeOf, onTestFinished, test, vi } from 'vitest'
import { useJumpingClock } from '../../../test/harness/timers.ts'
import { LOCAL_ORIGIN } from '../../../test/worker/deployment.ts'
import { sleep } from '../src/base/time.ts'
import { withConfig } from '../src/hono.ts'
import { type ConfigWork, connect, defineConfig } from '../src/index.ts'
import { BOB, CY, FIELDS, SHOP, setUp } from './trial-fixture.ts'

useJumpingClock()

/** The clients of HTTP APIs throw such errors. */
const UPSTREAM_ERROR = Object.assign(new Error('no such model'), { status: 404 })
const respond = (status: number) => () => new Response(null, { status })
const fromNext = (digest: string) => () => Promise.reject(Object.assign(new Error(), { digest }))

test('outside a rollout it serves the stored value, and reports nothing', async () => {
  const { config, reports } = await setUp()
  const result = await config.run(CY, async (value, trial) => [
    value === (await config.get()),
    value.discount,
    trial.isTrial,
    trial.fail(),
  ])
  expect([result, await reports()]).toEqual([[true, 10, false, undefined], []])
})

describe('a request sees one configuration', () => {
  test('get and snapshot return its values, and the request is evidence', async () => {
    const { config, publish, ends } = await setUp()
    publish()
    const work = async () => {
      await sleep(5)
      return [(await config.get()).discount, (await config.snapshot()).value.discount]
    }
    const results = await Promise.all([config.run(CY, work), config.run(BOB, work), work()])
    expect(results.flat()).toEqual([30, 30, 10, 10, 10, 10])
    expect((await ends()).map(({ fields_read }) => fields_read)).toEqual([1, 1])
  })

  test('until failAfter, even outside a rollout', async () => {
    const { config, client } = await setUp()
    const write = sleep(100).then(() => client().put('shop/discount', '40'))
    const discounts = await config.run(CY, async () => {
      await Promise.all([write, sleep(9900)])
      const before = await config.get()
      await sleep(100)
      return [before.discount, (await config.get()).discount]
    })
    expect(discounts).toEqual([10, 40])
  })

  test('until its work returns', async () => {
    const { config, publish } = await setUp()
    publish()
    const { later } = await config.run(CY, () => ({ later: sleep(5).then(() => config.get()) }))
    expect((await later).discount).toBe(10)
  })

  test('until it writes under the prefix, which does not affect other requests', async () => {
    const { q, config, publish } = await setUp()
    publish()
    const read = async () => (await config.get()).discount
    const results = await Promise.all([
      config.run(CY, () => config.set({ discount: 5 }).then(read)),
      config.run(CY, () => sleep(100).then(() => q.put('shop/discount', '6').then(read))),
      config.run(CY, () => sleep(200).then(() => q.put('elsewhere', '7').then(read))),
    ])
    expect(results).toEqual([5, 6, 30])
  })

  test('through any client of the same cluster, definition and keys', async () => {
    const { q, client, config, publish, network } = await setUp()
    publish()
    const otherCluster = async () => {
      network.onRefresh = async (body) => ({ ...body, header: { cluster_id: '1', revision: '9' } })
      return connect({ url: LOCAL_ORIGIN }).config(SHOP).get()
    }
    const values = await config.run(CY, async () => [
      await q.config(SHOP).get(),
      await client().config(SHOP).get(),
      await q.config(defineConfig('shop/', { fields: FIELDS, fallback: {} })).get(),
      await q.namespace('tenant/').config(SHOP).get(),
      await otherCluster(),
    ])
    expect(values.map(({ discount }) => discount)).toEqual([30, 30, 10, 0, 10])
  })

  test('a nested run is the same request, unless it is for another user', async () => {
    const { config, publish, discount, ends } = await setUp()
    publish()
    const nested = await config.run(CY, async () => {
      await config.run(CY, respond(500))
      const other = await config.run(BOB, async () => (await config.get()).discount)
      return [await discount(CY), await discount(null), other, (await config.get()).discount]
    })
    expect(nested).toEqual([30, 30, 10, 30])
    expect((await ends()).map(({ trial, outcome }) => [trial, outcome])).toEqual([
      [false, 'OK'],
      [true, 'ERROR'],
    ])
  })

  test("a run of another configuration does not hide the outer one's values", async () => {
    const { q, config, publish } = await setUp()
    publish()
    const other = q.config(defineConfig('other/', { fields: FIELDS, fallback: {} }))
    const values = await config.run(CY, () =>
      other.run(BOB, async () => [await config.get(), await other.get()]),
    )
    expect(values.map(({ discount }) => discount)).toEqual([30, 0])
  })

  test.each([
    ['is missing', () => undefined],
    [
      'cannot be loaded',
      (name: string) => (name === 'node:async_hooks' ? expect.unreachable() : undefined),
    ],
  ])(
    'if AsyncLocalStorage %s, get returns the stored values, which is no evidence',
    async (_, load) => {
      const { publish, ends } = await setUp()
      publish()
      vi.resetModules()
      const fresh = await import('../src/index.ts')
      const spy = vi.spyOn(process, 'getBuiltinModule').mockImplementation(load)
      onTestFinished(() => spy.mockRestore())
      const config = fresh.connect({ url: LOCAL_ORIGIN }).config(SHOP)
      const work = async (_: unknown, { isTrial }: { isTrial: boolean }) => [
        isTrial,
        (await config.get()).discount,
      ]
      expect(await config.run(CY, work)).toEqual([true, 10])
      await config.run(CY, Boolean)
      expect(await ends()).toMatchObject([{ fields_read: 0 }, { fields_read: 1 }])
    },
  )
})

test.each<[string, ConfigWork<unknown, unknown>, string]>([
  ['returns', () => ({ status: 500 }), 'OK'],
  ['responds with 200', respond(200), 'OK'],
  ['responds with 302', respond(302), 'REDIRECT'],
  ['responds with 304', respond(304), 'OK'],
  ['responds with 400', respond(400), 'CLIENT_ERROR'],
  ['responds with 500', respond(500), 'ERROR'],
  ['throws', () => Promise.reject(null), 'ERROR'],
  ['throws a redirect', () => Promise.reject(Response.redirect('https://a.example')), 'REDIRECT'],
  ["throws SvelteKit's 429", () => Promise.reject({ status: 429, body: {} }), 'CLIENT_ERROR'],
  ["throws Hono's 401", () => Promise.reject(new HTTPException(401)), 'CLIENT_ERROR'],
  ["throws Next.js's redirect", fromNext('NEXT_REDIRECT;replace;/a;500;b;307;'), 'REDIRECT'],
  ["throws Next.js's 404", fromNext('NEXT_HTTP_ERROR_FALLBACK;404'), 'CLIENT_ERROR'],
  ['throws an exit status', () => Promise.reject({ status: 1 }), 'ERROR'],
  ["throws an upstream API's 404", () => Promise.reject(UPSTREAM_ERROR), 'ERROR'],
  ['reports a failure', (_, trial) => trial.fail(), 'ERROR'],
  ['is slow', () => sleep(900), 'OK'],
  ['is too slow', () => sleep(1100), 'ERROR'],
])('work that %s ends once', async (_, work, expected) => {
  const { config, publish, reports } = await setUp()
  publish()
  await config.run(CY, work, { failAfter: 1000 }).catch(() => {})
  expect((await reports()).map(({ outcome }) => outcome)).toEqual(['STARTED', expected])
})

test('the Hono middleware sets the configuration, and classifies the response', async () => {
  const { config, publish, ends } = await setUp()
  publish()
  const app = new Hono()
    .use(withConfig(config, () => CY))
    .get('/ok', async (c) => {
      expectTypeOf(c.var.config.discount).toEqualTypeOf<number>()
      return c.text(`${c.var.config.discount} ${(await config.get()).discount}`)
    })
    .get('/302', (c) => c.redirect('/ok'))
    .get('/503', (c) => c.text('', 503))
    .get('/own', (c) => c.text(String(c.var.trial.fail())))
    .get('/401', () => Promise.reject(new HTTPException(401)))
    .get('/throws', () => Promise.reject(new Error('broken')))
    .get('/upstream', () => Promise.reject(UPSTREAM_ERROR))
    .onError((error, c) => (error instanceof HTTPException ? error.getResponse() : c.text('sorry')))
  const results: unknown[] = []
  for (const path of ['/ok', '/302', '/503', '/own', '/401', '/throws', '/upstream', '/missing'])
    results.push([(await app.request(path)).status, ...(await ends()).map((end) => end.outcome)])
  expect(results).toEqual([
    [200, 'OK'],
    [302, 'REDIRECT'],
    [503, 'ERROR'],
    [200, 'ERROR'],
    [401, 'CLIENT_ERROR'],
    [200, 'ERROR'],
    [200, 'ERROR'],
    [404, 'CLIENT_ERROR'],
  ])
  expect(await (await app.request('/ok')).text()).toBe('30 30')
})

test("the Hono middleware reports the route's pattern, whichever handler responds", async () => {
  const { config, publish, ends } = await setUp()
  publish()
  const app = new Hono()
    .use(withConfig(config, () => CY))
    .use(async (c, next) => (c.req.query('blocked') ? c.text('', 429) : next()))
    .route('/api', new Hono().post('/orders/:id', respond(200)))
    .get('/files/*', respond(200))
    .all('/api/*', respond(404))
  for (const [method, path] of [
    ['POST', '/api/orders/1'],
    ['POST', '/api/orders/2?blocked=1'],
    ['GET', '/files/a/b'],
    ['INVENTED', '/secret'],
  ] as const)
    await app.request(path, { method })
  expect((await ends()).map(({ route }) => route)).toEqual([
    'POST /api/orders/:id',
    'POST /api/orders/:id',
    'GET /files/*',
    'ALL /*',
  ])
})

test('rejects invalid arguments with a TypeError', async () => {
  const { config } = await setUp()
  const run = config.run.bind(config) as (...args: unknown[]) => Promise<unknown>
  for (const args of [[{}, () => {}], [Symbol(), () => {}], [() => {}], ['a', () => {}, { x: 1 }]])
    await expect(run(...args)).rejects.toThrow(TypeError)
  expect(() => withConfig(config, 'user' as never)).toThrow(TypeError)
})
