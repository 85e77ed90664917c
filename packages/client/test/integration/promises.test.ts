/** Runs the cases of promises.ts on every transport, against servers that require a login. */
import { fileURLToPath } from 'node:url'
import { Miniflare } from 'miniflare'
import { afterAll, beforeAll, describe, test, vi } from 'vitest'
import { bytes } from '../../../../test/harness/encoding.ts'
import { workerConfig, workerWithMembers } from '../../../../test/harness/miniflare.ts'
import { type ConnectOptions, connect, op } from '../../src/index.ts'
import * as rpc from '../../src/rpc.ts'
import { connectVia } from '../connect-via.ts'
import { Network } from './network.ts'
import { CASES, runCase } from './promises.ts'
import { type Server, startEtcd } from './servers.ts'

vi.setConfig({ maxConcurrency: 24 })

const password = 'a good password'
const timeout = 60_000
type Logins = Record<'root' | 'app', ConnectOptions>

let miniflare: Miniflare
let etcdServer: Server
let quorate: Logins
let etcd: Logins

/** Creates the user `app`. Returns options with a token, so that no case has to hash a password. */
async function createLogins(url: string): Promise<Logins> {
  const root = connect({ url, timeout, username: 'root', password })
  const perm = { permType: 'READWRITE', key: bytes('app/'), range_end: bytes('app0') } as const
  await root.call(rpc.UserAdd, { name: 'app', password })
  await root.call(rpc.RoleAdd, { name: 'app' })
  await root.call(rpc.RoleGrantPermission, { name: 'app', perm })
  await root.call(rpc.UserGrantRole, { user: 'app', role: 'app' })
  const logIn = async (name: string) => {
    const { token } = await root.call(rpc.Authenticate, { name, password })
    return { url, timeout, token }
  }
  return { root: await logIn('root'), app: await logIn('app') }
}

beforeAll(async () => {
  const props = { user: 'app' }
  const QUORATE = { type: 'worker', worker: 'quorate', exportName: 'QuorateBinding', props }
  const variables = { QUORATE_MEMBERS: 'm1,m2,m3', QUORATE_ROOT_PASSWORD: password }
  const app = fileURLToPath(new URL('promises.worker.ts', import.meta.url))
  miniflare = new Miniflare({
    telemetry: { enabled: false },
    workers: [
      workerWithMembers('quorate', './src/worker/index.ts', variables),
      workerConfig('app', app, { QUORATE }),
    ],
  } as ConstructorParameters<typeof Miniflare>[0])
  const url = (await miniflare.ready).origin
  const headers = { authorization: `Basic ${btoa(`root:${password}`)}` }
  await fetch(`${url}/clusters/default`, { method: 'POST', headers })
  const { root } = await createLogins(url)
  const { api_key } = await connect(root).call(rpc.ApiKeyCreate, { name: 'app', user: 'app' })
  // A key that is read from a file ends with a newline.
  quorate = { root, app: { url, timeout, apiKey: `${api_key}\n` } }

  etcdServer = await startEtcd()
  const q = connect({ url: etcdServer.url })
  await q.call(rpc.UserAdd, { name: 'root', password })
  await q.call(rpc.UserGrantRole, { user: 'root', role: 'root' })
  await q.call(rpc.AuthEnable, {})
  etcd = await createLogins(etcdServer.url)
})
afterAll(() => Promise.all([miniflare.dispose(), etcdServer.stop()]))

async function callApp(path: string, body: object): Promise<unknown> {
  const app = await miniflare.getWorker('app')
  const init = { method: 'POST', body: JSON.stringify(body) }
  return (await app.fetch(`http://app/${path}`, init)).json()
}

function byUrl(name: string, { app, root }: Logins, transport: 'WebSocket' | 'POST' | 'session') {
  const network = new Network()
  const platform = network.platform(transport !== 'POST')
  const q = connectVia({ ...app, ...platform, session: transport === 'session' })
  return runCase(name, q, network, connect(root))
}

const TRANSPORTS: Record<string, (name: string) => Promise<unknown>> = {
  binding: (name) => callApp('case', { name, root: quorate.root }),
  URL: (name) => byUrl(name, quorate, 'WebSocket'),
  'URL without WebSockets': (name) => byUrl(name, quorate, 'POST'),
  session: (name) => byUrl(name, quorate, 'session'),
  etcd: (name) => byUrl(name, etcd, 'WebSocket'),
  'etcd without WebSockets': (name) => byUrl(name, etcd, 'POST'),
}

function defineTests(alone: boolean): void {
  for (const [name, { expected, runsAlone = false, notOnEtcd }] of Object.entries(CASES))
    for (const [transport, run] of Object.entries(TRANSPORTS))
      if (runsAlone === alone && !(notOnEtcd && transport.startsWith('etcd')))
        test(`${name} (${transport})`, async ({ expect }) => {
          expect(await run(name)).toEqual(expected)
        })
}

describe('alone', () => defineTests(true))

describe.concurrent('together', () => {
  test('a mirror throws on reads after the request that created it has ended', async ({
    expect,
  }) => {
    const read = () => callApp('mirror', { root: quorate.root })
    expect(await read()).toBe(0)
    await expect
      .poll(read, { interval: 1000 })
      .toBe(
        'QuorateError: the mirror ended with its request. To read across requests, use q.cached',
      )
  })

  test('an increment whose response is lost counts once', async ({ expect }) => {
    let sent = 0
    const lossy = async (url: string, init: RequestInit) => {
      const response = await fetch(url, init)
      if (!url.endsWith('/kv/txn') || !response.ok || sent++ > 0) return response
      await response.text()
      throw new TypeError('connection reset')
    }
    const q = connect({ ...quorate.app, fetch: lossy })
    expect([await q.increment('app/once'), await q.get('app/once').text()]).toEqual([1, '1'])
    expect(sent).toBe(2)
  })

  test('etcd rejects a whole transaction that has an increment', async ({ expect }) => {
    const q = connect({ ...etcd.app, prefix: 'app/unsupported/' })
    const error = { code: 'UNIMPLEMENTED', reason: 'incrementUnsupported', outcome: 'not done' }
    await expect(q.increment('k')).rejects.toMatchObject(error)
    const nested = q.txn().then(op.put('a', ''), q.txn().else(op.increment('k')))
    await expect(nested.commit()).rejects.toMatchObject(error)
    expect(await q.count({ prefix: '' })).toBe(0)
  })

  defineTests(false)
})
