/** What a reader serves once the cluster rejects it, with the real edge and a real member. */
// @module-tag slow
import { afterEach, expect, test, vi } from 'vitest'
import * as z from 'zod'
import { b64 } from '../../../test/harness/encoding.ts'
import { useJumpingClock } from '../../../test/harness/timers.ts'
import { Deployment, LOCAL_ORIGIN } from '../../../test/worker/deployment.ts'
import { sleep } from '../src/base/time.ts'
import { type ConfigOptions, connect, defineConfig } from '../src/index.ts'
import { UserGrantRole, UserRevokeRole } from '../src/rpc.ts'

useJumpingClock()
afterEach(() => void vi.restoreAllMocks().unstubAllGlobals())

const fields = { n: z.int() }
const APP = defineConfig('app/', { fields, fallback: { n: 99 } })
/** After this time, a copy has expired and a failure is forgotten. */
const QUIET_MS = 10_000

async function setUp(options: ConfigOptions = {}) {
  const d = Deployment.single()
  const network = { isDown: false, latencyMs: 0 }
  vi.stubGlobal('fetch', async (url: unknown, init?: RequestInit) => {
    if (network.latencyMs > 0) await sleep(network.latencyMs)
    return network.isDown ? new Response('', { status: 502 }) : d.fetch(String(url), init)
  })
  await d.ok('/v3/kv/put', { key: b64('app/n'), value: b64('1') })
  for (const name of ['root', 'app']) {
    await d.ok('/v3/auth/user/add', { name, password: 'secret' })
    await d.ok('/v3/auth/user/grant', { user: name, role: 'root' })
  }
  await d.ok('/v3/auth/enable')
  const logIn = async (name: string) =>
    String(Object(await d.ok('/v3/auth/authenticate', { name, password: 'secret' })).token)
  const root = connect({ url: LOCAL_ORIGIN, token: await logIn('root') })
  const token = await logIn('app')
  const client = () => connect({ url: LOCAL_ORIGIN, token })
  const logged = vi.spyOn(console, 'error').mockImplementation(() => {})
  const newIsolate = () => {
    const config = client().config(APP, options)
    return async () => {
      const { value, stale, error } = await config.snapshot()
      return stale ? `${value.n} ${error?.code}` : value.n
    }
  }
  const revoke = async () => {
    await root.call(UserRevokeRole, { name: 'app', role: 'root' })
    await sleep(QUIET_MS)
  }
  const grant = async () => {
    await root.call(UserGrantRole, { user: 'app', role: 'root' })
    await sleep(QUIET_MS)
  }
  return { root, client, newIsolate, revoke, grant, network, logged }
}

test('a rejected reader serves its last value or else the fallback, and recovers', async () => {
  const { root, newIsolate, revoke, grant } = await setUp()
  const [running, started] = [newIsolate(), newIsolate()]
  await running()
  await revoke()
  await root.put('app/n', '2')
  expect([await running(), await started()]).toEqual([
    '1 PERMISSION_DENIED',
    '99 PERMISSION_DENIED',
  ])
  await grant()
  expect([await running(), await started()]).toEqual([2, 2])
})

test('a definition that fails closed and q.cached throw', async () => {
  const { client, revoke } = await setUp()
  const closed = client().config(defineConfig('app/', { fields, failClosed: true }))
  const readers = [closed, client().cached('app/', { fallback: {} })]
  for (const reader of readers) await reader.snapshot()
  await revoke()
  for (const reader of readers)
    await expect(reader.snapshot()).rejects.toMatchObject({ code: 'PERMISSION_DENIED' })
})

test('a busy reader waits for a rejection once, and logs it once, even after an outage', async () => {
  const { newIsolate, revoke, network, logged } = await setUp()
  const read = newIsolate()
  await revoke()
  network.isDown = true
  await read()
  await sleep(QUIET_MS)
  Object.assign(network, { isDown: false, latencyMs: 200 })
  await read()
  for (let i = 0; i < 20; i++) {
    await sleep(1000)
    expect(await Promise.race([read(), sleep(100)])).toBe('99 PERMISSION_DENIED')
  }
  expect(logged.mock.calls.flat()).toEqual([
    'quorate: serving stale values of "app/": unexpected HTTP 502 response',
    'quorate: serving stale values of "app/": etcdserver: permission denied',
  ])
})

test.each([
  ['running', ['1 PERMISSION_DENIED', '99 PERMISSION_DENIED']],
  ['new', ['99 PERMISSION_DENIED', '1 PERMISSION_DENIED']],
])('none serves the shared copy, if a %s isolate is rejected first', async (first, expected) => {
  const { root, newIsolate, revoke, grant } = await setUp({ shared: 'app' })
  const entries = new Map<string, string>()
  const match = async (url: string) =>
    entries.has(url) ? new Response(entries.get(url)) : undefined
  const put = async (url: string, body: Response) => void entries.set(url, await body.text())
  vi.stubGlobal('caches', { default: { match, put } })
  const running = newIsolate()
  await running()
  await root.put('app/n', '2')
  await sleep(QUIET_MS)
  expect(await newIsolate()()).toBe(2)
  await revoke()
  expect([...entries.values()].join()).toContain(b64('2'))
  const [a, b] = first === 'new' ? [newIsolate(), running] : [running, newIsolate()]
  expect([await a(), await b()]).toEqual(expected)
  await grant()
  expect([await a(), await b()]).toEqual([2, 2])
})
