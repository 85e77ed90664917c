/**
 * Runs the webhook, once and browser examples in workerd, against a deployment with a root
 * password. Each has the binding from its wrangler.toml, and the permissions from its README.
 */
// @module-tag release
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { buildSync } from 'esbuild'
import { Miniflare } from 'miniflare'
import { parse } from 'smol-toml'
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test } from 'vitest'
import { launchBrowser } from '../../../../test/harness/browser.ts'
import { workerWithMembers } from '../../../../test/harness/miniflare.ts'
import { root } from '../../../../test/harness/processes.ts'
import { WORKER_BUILD_OPTIONS } from '../../../server/src/runtime/bundle.ts'
import { type Client, connect, op } from '../../src/index.ts'
import {
  RoleAdd,
  RoleGrantPermission,
  SetCacheLifetime,
  UserAdd,
  UserGrantRole,
} from '../../src/rpc.ts'

const password = 'a good password'
const read = (example: string, file: string) =>
  readFileSync(join(root, 'examples', example, file), 'utf8')

let miniflare: Miniflare
let url: string
/** The origin of the server that stands in for the webhook, the billing service and the site. */
let remote: string
let admin: Client
let ann: Client
let onRequest: (request: IncomingMessage, response: ServerResponse) => unknown
const server = createServer((request, response) => onRequest(request, response))

/** Configures an example as the Worker `name`, which has an isolate and a port of its own. */
function worker(
  name: string,
  example: string,
  vars: object,
  props?: object,
  source = read(example, 'index.ts'),
) {
  const config = parse(read(example, 'wrangler.toml')) as unknown as {
    compatibility_date: string
    vars: object
    services: [{ binding: string; service: string; entrypoint: string; props: object }]
  }
  const [{ binding, service, entrypoint, props: ownProps }] = config.services
  const { outputFiles } = buildSync({
    ...WORKER_BUILD_OPTIONS,
    conditions: ['@quorate/source', ...WORKER_BUILD_OPTIONS.conditions],
    stdin: { contents: source, loader: 'ts', resolveDir: root },
    write: false,
  })
  const modules = { 'worker.mjs': { type: 'esm', contents: outputFiles[0]?.text } }
  const variables = Object.entries({ ...config.vars, ...vars })
  const env = {
    ...Object.fromEntries(variables.map(([key, value]) => [key, { type: 'text', value }])),
    [binding]: {
      type: 'worker',
      worker: service,
      exportName: entrypoint,
      props: props ?? ownProps,
    },
  }
  const manifest = { mainModule: 'worker.mjs', modulesRoot: '/', modules }
  return {
    config: { name, compatibilityDate: config.compatibility_date, manifest, env },
    dev: { unsafeDirectSockets: [{ port: 0 }] },
  }
}

/** Creates a user with the permissions that the `grant-permission` commands in `script` grant. */
async function addUser(name: string, script: string): Promise<void> {
  await admin.call(RoleAdd, { name })
  for (const [, type, prefix] of script.matchAll(/grant-permission \w+ (\w+) (\w+)\/ --prefix/g)) {
    const range = { key: Buffer.from(`${prefix}/`), range_end: Buffer.from(`${prefix}0`) }
    const permType = type?.toUpperCase() as 'READ'
    await admin.call(RoleGrantPermission, { name, perm: { permType, ...range } })
  }
  await admin.call(UserAdd, { name, password })
  await admin.call(UserGrantRole, { user: name, role: name })
}

/** Runs a command of src/testing/commands.ts. */
async function inject(command: object): Promise<void> {
  const init = { method: 'POST', body: JSON.stringify(command) }
  expect(await (await fetch(`${url}/testing?cluster=default`, init)).json()).toEqual({})
}

async function call(name: string, path: string, init?: RequestInit): Promise<Response> {
  return fetch(new URL(path, await miniflare.unsafeGetDirectURL(name)), init)
}

/** Resolves to the response to the next request that the server receives, without sending it. */
function holdNextRequest(): Promise<ServerResponse> {
  const previous = onRequest
  return new Promise((resolve) => {
    onRequest = (_, response) => {
      onRequest = previous
      resolve(response)
    }
  })
}

beforeAll(async () => {
  await once(server.listen(0, '127.0.0.1'), 'listening')
  remote = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  const vars = { QUORATE_MEMBERS: 'm1,m2,m3', QUORATE_ROOT_PASSWORD: password }
  // This variant ends its request during the work, as soon as the server responds to a GET.
  const early = read('once', 'index.ts').replace('return response\n', `return fetch('${remote}')\n`)
  // Without waitUntil, workerd then cancels the work and the lock's keepalives.
  const mortal = early
    .replace('waitUntil(response)', '')
    .replace('LOCK_TTL_SECONDS = 10', 'LOCK_TTL_SECONDS = 2')
    .replace('AbortSignal.timeout(20_000)', '')
  /** Returns an example that waits for a response from the server before it takes its lock. */
  const paused = (example: string) =>
    read(example, 'index.ts').replace('await using lock', `await fetch('${remote}'); $&`)
  miniflare = new Miniflare({
    telemetry: { enabled: false },
    handleStructuredLogs: () => {},
    workers: [
      workerWithMembers('quorate', './src/testing/index.ts', vars),
      worker('webhook', 'webhook', { WEBHOOK_URL: remote }),
      worker('webhook-all', 'webhook', { WEBHOOK_URL: remote, PREFIX: '' }, { user: 'root' }),
      ...['once', 'once-2'].map((name) => worker(name, 'once', { BILLING_URL: remote })),
      worker('once-early', 'once', { BILLING_URL: remote }, undefined, early),
      worker('once-mortal', 'once', { BILLING_URL: remote }, undefined, mortal),
      worker('once-paused', 'once', { BILLING_URL: remote }, undefined, paused('once')),
      worker('webhook-paused', 'webhook', { WEBHOOK_URL: remote }, undefined, paused('webhook')),
      ...['browser', 'browser-new'].map((name) =>
        worker(name, 'browser', { ORIGINS: `https://shop.example.com,${remote}` }),
      ),
      worker('browser-denied', 'browser', {}, { user: 'once' }),
    ],
  } as never)
  url = (await miniflare.ready).origin
  const headers = { authorization: `Basic ${btoa(`root:${password}`)}` }
  expect((await fetch(`${url}/clusters/default`, { method: 'POST', headers })).status).toBe(200)
  admin = connect({ url, username: 'root', password, timeout: 60_000 })
  ann = connect({ url, username: 'ann', password, timeout: 60_000 })
  for (const name of ['webhook', 'once', 'browser']) await addUser(name, read(name, 'README.md'))
  await addUser('ann', 'grant-permission ann readwrite app/ --prefix')
})

afterAll(async () => {
  admin.close()
  ann.close()
  server.close().closeAllConnections()
  await miniflare.dispose()
})

describe('webhook', () => {
  let events: { type: string; message?: string }[]
  const messages = () => events.map(({ type, message }) => message ?? type)
  const change = (message: string, key = 'app/n') => ann.put(key, '1', { message })
  const run = async (name = 'webhook') => {
    const fetcher = (await miniflare.getWorker(name)) as unknown as {
      scheduled(): Promise<{ outcome: string }>
    }
    return (await fetcher.scheduled()).outcome
  }

  beforeEach(async () => {
    events = []
    onRequest = async (request, response) => {
      events.push(JSON.parse((await text(request)) || '{"type":"redirected"}'))
      response.end()
    }
    await admin.delete('webhook/cursor')
    await change('before the first run')
    expect(await run()).toBe('ok')
  })

  test('posts each change with its author and message, and skips leased keys', async () => {
    const { revision } = await ann.put('app/n', '2', { message: 'Summer sale' })
    await (await ann.lock('app/lock')).release()
    const lease = await ann.lease()
    const mixed = [op.put('app/host', 'a', { lease }), op.delete('app/n')]
    await ann
      .txn()
      .then(...mixed)
      .commit()
    await lease.revoke()
    await admin.put('other', '1')
    expect(await run()).toBe('ok')
    const common = { type: 'change', time: expect.any(Number), user: 'ann', truncated: false }
    const event = (at: bigint, message: unknown, before: unknown, after: unknown) => ({
      ...{ ...common, revision: `${at}`, message },
      values: [{ key: 'app/n', before, after }],
    })
    expect(events).toEqual([
      event(revision, 'Summer sale', '1', '2'),
      event(revision + 3n, null, '2', null),
    ])
  })

  test('skips its own keys, and writes nothing while idle', async () => {
    await change('a')
    expect(await run('webhook-all')).toBe('ok')
    const { revision } = await admin.getAll({ prefix: 'webhook/' })
    expect(await run('webhook-all')).toBe('ok')
    expect(messages()).toEqual(['a'])
    expect((await admin.getAll({ prefix: 'webhook/' })).revision).toBe(revision)
  })

  test('delivers a backlog in order although the webhook fails', async () => {
    const sent = Array.from({ length: 50 }, (_, i) => `${i}`)
    for (const message of sent) await change(message)
    const accept = onRequest
    const failures: Record<number, (response: ServerResponse) => unknown> = {
      1: (response) => response.writeHead(500).end(),
      3: (response) => response.writeHead(302, { location: '/login' }).end(),
      6: (response) => response.destroy(),
    }
    let count = 0
    onRequest = (request, response) => failures[++count]?.(response) ?? accept(request, response)
    for (const delivered of [0, 1, 3])
      expect([await run(), events.length]).toEqual(['exception', delivered])
    for (const delivered of [43, 50])
      expect([await run(), events.length]).toEqual(['ok', delivered])
    expect(messages()).toEqual(sent)
  })

  test('overlapping runs send nothing twice', async () => {
    for (const message of ['a', 'b', 'c']) await change(message)
    const held = holdNextRequest()
    const late = run('webhook-paused')
    const pause = await held
    const outcomes = await Promise.all(Array.from({ length: 5 }, () => run()))
    pause.end()
    expect([...outcomes, await late]).toEqual(Array(6).fill('ok'))
    expect(messages()).toEqual(['a', 'b', 'c'])
  })

  test('another run takes over from a stalled one, which cannot move the cursor back', async () => {
    for (const message of ['a', 'b']) await change(message)
    const held = holdNextRequest()
    const stalled = run()
    const response = await held
    expect([await run(), messages()]).toEqual(['ok', []])
    await inject({ do: 'advance', ms: 31_000 })
    expect([await run(), messages()]).toEqual(['ok', ['a', 'b']])
    response.end()
    expect(await stalled).toBe('exception')
    expect([await run(), messages()]).toEqual(['ok', ['a', 'b']])
  })

  test('reports a compaction that passed the cursor, and sends what is left', async () => {
    const cursor = await admin.get('webhook/cursor').json<{ revision: string }>()
    await change('lost')
    const { revision } = await change('still current')
    await admin.compact(revision)
    await change('later')
    void holdNextRequest().then((response) => response.writeHead(500).end())
    expect([await run(), await run(), await run()]).toEqual(['exception', 'ok', 'ok'])
    expect(messages()).toEqual(['gap', 'still current', 'later'])
    const from = `${Number(cursor?.revision) + 1}`
    expect(events[0]).toEqual({ type: 'gap', from, to: `${revision}` })
  })

  test('moves an idle cursor after an hour, so that compaction reports no gap', async () => {
    const cursor = await admin.get('webhook/cursor').json<object>()
    const old = JSON.stringify({ ...cursor, time: Date.now() - 3_601_000 })
    const { revision } = await admin.put('webhook/cursor', old)
    expect(await run()).toBe('ok')
    await admin.compact(revision)
    expect([await run(), events]).toEqual(['ok', []])
  })
})

describe('once', () => {
  /** The idempotency keys of the requests that the billing service has completed. */
  let billed: unknown[]
  const invoice = async (order: string, name = 'once') => {
    const response = await call(name, `/invoices/${order}`, { method: 'POST' })
    return response.ok ? response.json() : response.status
  }

  beforeEach(() => {
    billed = []
    onRequest = ({ headers }, response) =>
      response.end(JSON.stringify({ invoice: billed.push(headers['idempotency-key']) }))
  })

  test('callers in two isolates share one run, until its result expires', async () => {
    const held = holdNextRequest()
    const late = invoice('a', 'once-paused')
    const pause = await held
    const callers = Array.from({ length: 30 }, (_, i) => invoice('a', i % 2 ? 'once' : 'once-2'))
    expect(await Promise.all(callers)).toEqual(Array(30).fill({ invoice: 1 }))
    pause.end()
    expect([await late, await invoice('b')]).toEqual([{ invoice: 1 }, { invoice: 2 }])
    await inject({ do: 'advance', ms: 24 * 3600_000 + 1000 })
    expect(await invoice('a')).toEqual({ invoice: 3 })
    expect(billed).toEqual(['invoice-a', 'invoice-b', 'invoice-a'])
  })

  test('if the work throws, its caller fails and a waiter runs it again', async () => {
    const held = holdNextRequest()
    const first = invoice('c')
    const response = await held
    const waiters = [invoice('c', 'once-2'), invoice('c', 'once-2')]
    response.writeHead(500).end()
    expect(await Promise.all([first, ...waiters])).toEqual([503, { invoice: 1 }, { invoice: 1 }])
  })

  test('a waiter takes over when the lock expires, and the late result is discarded', async () => {
    const held = holdNextRequest()
    const stalled = invoice('d')
    const response = await held
    const waiter = invoice('d', 'once-2')
    await inject({ do: 'advance', ms: 11_000 })
    expect(await waiter).toEqual({ invoice: 1 })
    response.end('{"invoice":"late"}')
    // The stalled run fails instead if a keepalive has noticed the expiry first.
    expect(await stalled).toBeOneOf([{ invoice: 1 }, 503])
    expect(await invoice('d')).toEqual({ invoice: 1 })
  })

  /** Starts the work and ends its request. Resolves to the billing service's pending response. */
  async function abandon(order: string, name: string): Promise<ServerResponse | undefined> {
    const held = Promise.all([holdNextRequest(), holdNextRequest()])
    const request = invoice(order, name)
    const responses = await held
    responses.find(({ req }) => req.method === 'GET')?.end('{}')
    await request
    return responses.find(({ req }) => req.method === 'POST')
  }

  test('a waiter takes over from a holder that dies', async () => {
    await abandon('e', 'once-mortal')
    expect(await invoice('e')).toEqual({ invoice: 1 })
  })

  test('the work finishes after its request has ended', async () => {
    const response = await abandon('f', 'once-early')
    response?.end('{"invoice":"first"}')
    expect(await invoice('f')).toEqual({ invoice: 'first' })
  })
})

describe('browser', () => {
  const shop = { origin: 'https://shop.example.com' }
  const get = (headers = {}, name = 'browser') => call(name, '/settings', { headers })
  const settle = { settle: true }
  const expected = { banner: 'Sale', checkout: true, support: { email: 'help@example.com' } }

  beforeAll(() => admin.call(SetCacheLifetime, { lifetime_ms: 200 }))
  beforeEach(async () => {
    await ann.put('app/apiKey', '"secret"')
    await ann.put('app/checkout', 'true')
    await ann.put('app/notJson', 'secret')
    await ann.put('app/support', '{"email":"help@example.com","pager":"secret"}')
    await ann.put('app/banner', '"Sale"', settle)
  })

  test('serves only the listed fields, with an ETag that only they change', async () => {
    const response = await get()
    expect(await response.json()).toEqual(expected)
    expect(response.headers.get('cache-control')).toBe('public, max-age=10')
    expect(response.headers.get('vary')).toBe('Origin')
    const conditional = { ...shop, 'if-none-match': `"other", W/${response.headers.get('etag')}` }
    await ann.put('app/apiKey', '"rotated"', settle)
    const unchanged = await get(conditional)
    expect(unchanged.status).toBe(304)
    expect(unchanged.headers.get('access-control-allow-origin')).toBe(shop.origin)
    await ann.put('app/banner', '"New"', settle)
    expect(await (await get(conditional)).json()).toEqual({ ...expected, banner: 'New' })
    await ann.put('app/banner', '{"secret":1}', settle)
    expect(await (await get()).json()).toEqual({ ...expected, banner: 'New' })

    expect((await call('browser', '/settings/apiKey')).status).toBe(404)
    expect((await call('browser', '/settings', { method: 'PUT' })).status).toBe(405)
    const denied = await get({}, 'browser-denied')
    expect(await denied.json()).toEqual({ banner: '', checkout: false })
    expect(denied.headers.get('cache-control')).toBe('no-cache')
  })

  test('only a page on a listed origin can read them', async () => {
    onRequest = (_, response) => response.end()
    const browser = await launchBrowser()
    onTestFinished(() => browser.close())
    const page = await browser.newPage()
    const { href } = new URL('/settings', await miniflare.unsafeGetDirectURL('browser'))
    const load = () => page.evaluate(async (from) => (await fetch(from)).json(), href)
    await page.goto(remote)
    expect(await load()).toEqual(expected)
    await page.goto(remote.replace('127.0.0.1', 'localhost'))
    await expect(load()).rejects.toThrow('Failed to fetch')
    const similar = await get({ origin: 'https://shop.example.co' })
    expect(similar.headers.has('access-control-allow-origin')).toBe(false)
  })

  test('in an outage, serves the last value or the fallback, and then recovers', async () => {
    const served = async (name: string) => {
      const response = await get({}, name)
      return [await response.json(), response.headers.get('cache-control')]
    }
    await served('browser')
    await inject({ do: 'cutOff', members: ['m1', 'm2', 'm3'] })
    await Promise.all([
      expect.poll(() => served('browser')).toEqual([expected, 'no-cache']),
      expect(served('browser-new')).resolves.toEqual([{ banner: '', checkout: false }, 'no-cache']),
    ])
    await inject({ do: 'heal' })
    await expect.poll(() => served('browser-new')).toEqual([expected, 'public, max-age=10'])
  })
})
