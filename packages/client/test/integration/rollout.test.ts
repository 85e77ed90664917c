/** Rollouts in workerd, with a root password and an app that has a binding to three members. */
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { Miniflare } from 'miniflare'
import { afterAll, beforeAll, expect, test } from 'vitest'
import * as z from 'zod'
import { workerConfig, workerWithMembers } from '../../../../test/harness/miniflare.ts'
import { type Client, connect, defineConfig } from '../../src/index.ts'
import * as rpc from '../../src/rpc.ts'

const APP = fileURLToPath(new URL('rollout.worker.ts', import.meta.url))
const PASSWORD = 'a-password-for-tests'
const FAST = { stages: [50], bakeSeconds: 1, minUsers: 5 }

interface Served {
  readonly isTrial: boolean
  readonly mode: string
  readonly clone?: object
}

let miniflare: Miniflare
let q: Client

beforeAll(async () => {
  const props = { user: 'app' }
  const QUORATE = { type: 'worker', worker: 'quorate', exportName: 'QuorateBinding', props }
  const app = (name: string, more: object = {}) => ({
    config: { ...workerConfig(name, APP, { QUORATE }).config, ...more },
    dev: { unsafeDirectSockets: [{ port: 0 }] },
  })
  const vars = { QUORATE_MEMBERS: 'm1,m2,m3', QUORATE_ROOT_PASSWORD: PASSWORD }
  miniflare = new Miniflare({
    telemetry: { enabled: false },
    handleStructuredLogs: () => {},
    workers: [
      workerWithMembers('quorate', './src/worker/index.ts', vars),
      app('app'),
      app('legacy', { compatibilityDate: '2025-09-01' }),
    ],
  } as ConstructorParameters<typeof Miniflare>[0])
  const url = (await miniflare.ready).origin
  const headers = { authorization: `Basic ${btoa(`root:${PASSWORD}`)}` }
  expect((await fetch(`${url}/clusters/default`, { method: 'POST', headers })).status).toBe(200)
  q = connect({ url, username: 'root', password: PASSWORD, timeout: 60_000 })
  const range = { key: Buffer.from('shop/'), range_end: Buffer.from('shop0') }
  await q.call(rpc.RoleAdd, { name: 'app' })
  await q.call(rpc.RoleGrantPermission, { name: 'app', perm: { permType: 'READWRITE', ...range } })
  await q.call(rpc.UserAdd, { name: 'app', password: PASSWORD })
  await q.call(rpc.UserGrantRole, { user: 'app', role: 'app' })
  await q.call(rpc.SetCacheLifetime, { lifetime_ms: 1000 })
})
afterAll(() => miniflare.dispose())

const configOf = (name: string) =>
  q.config(defineConfig(`shop/${name}/`, { entries: z.string(), fallback: {} }))

/** Requests `path` as new users until `isDone`, and returns the app's distinct responses. */
async function visit(app: string, path: string, isDone: (seen: Served[]) => Promise<boolean>) {
  const { origin } = await miniflare.unsafeGetDirectURL(app)
  const seen = new Map<string, Served>()
  for (let user = 0; user % 10 !== 0 || !(await isDone([...seen.values()])); user++) {
    const response = await fetch(`${origin}/${path}&user=${user}`)
    const text = await response.text()
    if (response.headers.get('content-type') === 'application/json')
      seen.set(text, JSON.parse(text))
    await sleep(20)
  }
  return [...seen.values()].sort((a, b) => Number(a.isTrial) - Number(b.isTrial))
}

test.concurrent.each([
  ['breaking', 'broken', 'aborted', {}],
  ['harmless', 'new', 'promoted', { mode: 'new' }],
])('an added entry that only get() reads, and is %s', async (name, mode, state, stored) => {
  const config = configOf(name)
  await config.rollout({ mode }, { ...FAST, ignore: ['latency'] })
  const seen = await visit('app', `${name}?`, async () => !!(await config.getRollout())?.revision)
  expect(seen.filter(({ isTrial }) => isTrial)).toContainEqual({ isTrial: true, mode })
  expect(await config.getRollout()).toMatchObject({ state })
  expect(await configOf(name).get()).toEqual(stored)
})

test.concurrent('without AsyncLocalStorage, only the argument has the trial values', async () => {
  await configOf('legacy').rollout({ mode: 'new' }, { ...FAST, minUsers: 100_000 })
  expect(await visit('legacy', 'legacy?clone', async (seen) => seen.length > 1)).toEqual([
    { isTrial: false, mode: 'none', clone: {} },
    { isTrial: true, mode: 'none', clone: { mode: 'new' } },
  ])
})

test('the cluster learns of requests that are killed before their first await', async () => {
  const config = configOf('killed')
  await config.rollout({ mode: 'new' }, FAST)
  await visit('app', 'killed?exit', async () => !!(await config.getRollout())?.revision)
  const reason = expect.stringContaining('did not finish')
  expect(await config.getRollout()).toMatchObject({ state: 'aborted', reason })
})
