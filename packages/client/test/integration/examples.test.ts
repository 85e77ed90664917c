/** Runs each example in workerd with its own configuration, and checks the claims in its README. */
// @module-tag release
import { execFile, spawn } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { promisify } from 'node:util'
import { Miniflare } from 'miniflare'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { createTestHarness } from 'wrangler'
import { launchBrowser } from '../../../../test/harness/browser.ts'
import { workerWithMembers } from '../../../../test/harness/miniflare.ts'
import { copyOfRepository, npmBuild } from '../../../../test/harness/repository.ts'
import { connect } from '../../src/index.ts'
import { connectVia } from '../connect-via.ts'

const root = copyOfRepository()

beforeAll(() => {
  process.env.WRANGLER_SEND_METRICS = 'false'
  process.env.CLOUDFLARE_CF_FETCH_ENABLED = 'false'
  // Wrangler runs the build command of wrangler.toml in the working directory.
  process.chdir(root)
  npmBuild(root)
  npmBuild(join(root, 'packages/client'))
})

const started: { close(): Promise<void> }[] = []
afterAll(() => Promise.all(started.map((server) => server.close())))

/** Starts the same Workers as `npm run example -- …`. They stop after the last test. */
async function start(...configs: readonly string[]) {
  const server = createTestHarness({ root, workers: configs.map((configPath) => ({ configPath })) })
  started.push(server)
  const { url } = await server.listen()
  /** Sends a request and returns the response body. */
  const curl = async (path: string, method = 'GET', body?: string) => {
    const response = await fetch(new URL(path, url), { method, ...(body && { body }) })
    return response.text()
  }
  return { server, url: url.href.replace(/\/$/, ''), curl }
}

describe("the dashboard of the examples' cluster", () => {
  /** Runs Quorate behind `https://quorate.example.com` if `isDeployed`, and on loopback if not. */
  async function startQuorate(vars: Record<string, string>, isDeployed = false) {
    const workers = [workerWithMembers('quorate', './src/worker/main.ts', vars)]
    const upstream = isDeployed ? { upstream: 'https://quorate.example.com' } : {}
    const miniflare = new Miniflare({
      telemetry: { enabled: false },
      workers,
      ...upstream,
    } as never)
    onTestFinished(() => miniflare.dispose())
    return (await miniflare.ready).origin
  }

  test('works for the default cluster and a named one', async () => {
    const origin = await startQuorate({})
    const browser = await launchBrowser()
    onTestFinished(() => browser.close())
    expect((await fetch(`${origin}/clusters/default`, { method: 'POST' })).ok).toBe(true)
    expect((await fetch(`${origin}/clusters/other`, { method: 'POST' })).ok).toBe(true)
    for (const [name, url] of [
      ['default', origin],
      ['other', `${origin}/clusters/other`],
    ] as const) {
      const q = connect({ url })
      await q.put(`first-in-${name}`, '1')
      const cli = [join(root, 'packages/cli/bin/quorate.js'), '--command-timeout', '1m']
      const get = ['--endpoints', origin, '--cluster-name', name, 'get', `first-in-${name}`]
      const { stdout } = await promisify(execFile)(process.execPath, [...cli, ...get])
      expect(stdout).toBe(`first-in-${name}\n1\n`)
      const page = await browser.newPage()
      page.setDefaultTimeout(60_000)
      const requested: string[] = []
      page.on('request', (request) => requested.push(request.url()))
      const socket = page.waitForEvent('websocket')
      await page.goto(`${url}/#/keys/`)
      expect(page.url()).toContain(`${url}/ui#`)
      await page.getByText(`first-in-${name}`).first().waitFor()
      expect((await socket).url()).toContain(`${url.replace('http', 'ws')}/v3/session`)
      await q.put(`live-in-${name}`, '2')
      await page.getByText(`live-in-${name}`).first().waitFor()
      expect(requested.filter((item) => !item.startsWith(`${origin}/`))).toEqual([])
    }
  })

  test('exposes nothing once deployed, until authentication is configured', async () => {
    const origin = await startQuorate({}, true)
    const range = { method: 'POST', body: JSON.stringify({ key: 'AA==', range_end: 'AA==' }) }
    for (const [path, init] of [
      ['/ui', {}],
      ['/clusters/default/ui', {}],
      ['/clusters', {}],
      ['/snapshot', {}],
      ['/v3/session', {}],
      ['/v3/kv/range', range],
    ] as const) {
      const response = await fetch(`${origin}${path}`, init)
      expect(response.status, path).toBe(403)
      expect(await response.text(), path).toContain('access to this deployment is not configured')
    }
  })

  test('serves the page but no data without a login, once a password is set', async () => {
    const password = 'correct horse'
    const url = await startQuorate({ QUORATE_ROOT_PASSWORD: password }, true)
    const headers = { authorization: `Basic ${btoa(`root:${password}`)}` }
    expect((await fetch(`${url}/clusters/default`, { method: 'POST', headers })).ok).toBe(true)
    await connect({ url, username: 'root', password }).put('a', 'secret')
    const page = await fetch(`${url}/ui`)
    expect(page.headers.get('content-security-policy')).toContain("default-src 'none'")
    for (const session of [false, true]) {
      const q = connectVia({ url, session })
      onTestFinished(() => q.close())
      await expect(q.get('a')).rejects.toMatchObject({ reason: 'userEmpty' })
    }
  })
})

test('flags: validates a change, lists it in the history and rolls it back', async () => {
  const { curl } = await start('examples/flags/wrangler.toml', 'wrangler.toml')
  const json = async (path: string, method?: string, body?: string): Promise<unknown> =>
    JSON.parse(await curl(path, method, body))
  const defaults = { theme: 'light', pageSize: 20 }
  expect(await json('/')).toEqual(defaults)
  await curl('/?message=Launch', 'PATCH', '{"theme":"dark"}')
  expect(await json('/', 'PATCH', '{"pageSize":0}')).toMatchObject([{ path: ['pageSize'] }])
  expect(await json('/')).toEqual({ theme: 'dark', pageSize: 20 })
  expect(await json('/history')).toMatchObject({
    revisions: [{ revision: '2', message: 'Launch', changes: [{ key: 'theme' }] }],
  })
  const rolledBack = { revision: '3', skipped: [] }
  expect(await json('/rollback?revision=1', 'POST')).toEqual(rolledBack)
  expect(await json('/')).toEqual(defaults)
})

// These tests wait for real time to pass, so they run concurrently. All examples start first,
// because starting one takes enough CPU time to cost another its lease.
describe.concurrent('over time', () => {
  type Example = Awaited<ReturnType<typeof start>>
  let killSwitch: Example
  let election: Example
  beforeAll(async () => {
    const [config, copy] = ['examples/kill-switch/wrangler.toml', 'examples/kill-switch/other.toml']
    writeFileSync(copy, readFileSync(config, 'utf8').replace('"kill-switch"', '"other"'))
    killSwitch = await start(config, copy, 'wrangler.toml')
    // The first call creates the cluster, which can take longer than the example's read timeout.
    await killSwitch.curl('/on', 'POST')
    election = await start('examples/election/wrangler.toml', 'wrangler.toml')
  }, 300_000)

  test('kill-switch: a switch is off in another Worker as soon as the write has returned', async () => {
    const { server, curl } = killSwitch
    // This Worker has its own isolate, so it does not benefit from reading its own writes.
    const pay = async () => (await server.getWorker('other').fetch('http://other/pay')).text()
    expect(await pay()).toBe('Payment accepted\n')
    let isSettled = false
    const off = curl('/off', 'POST', 'Duplicate charges').finally(() => {
      isSettled = true
    })
    // Keep the other Worker's copy in use while the write settles.
    while (!isSettled) await Promise.all([pay(), sleep(100)])
    expect(await off).toBe('Payments are off everywhere\n')
    expect([await pay(), await curl('/pay')]).toEqual(Array(2).fill('Payments are paused\n'))
    expect(await curl('/on', 'POST')).toBe('Payments are on everywhere\n')
    expect(await pay()).toBe('Payment accepted\n')
  })

  test('election: another object takes over when the leader stops', async ({ expect }) => {
    const { curl } = election
    const status = () => curl('/')
    await curl('/ann', 'POST')
    await expect.poll(status).toMatch(/^Leader: ann, /)
    await curl('/ben', 'POST')
    await curl('/ann', 'DELETE')
    await expect.poll(status).toMatch(/^Leader: ben, /)
  })
})

// Runs alone: its servers exit if they cannot renew their 3 s lease in time.
test('discovery: the gateway routes only to live servers', async () => {
  // The servers need Quorate's URL, and only the first Worker has one.
  const { url, server: workers } = await start('wrangler.toml', 'examples/discovery/wrangler.toml')
  const gateway = workers.getWorker('discovery')
  const curl = async (path: string) => (await gateway.fetch(`http://gateway${path}`)).text()
  expect(await curl('/hello')).toBe('No servers for hello\n')
  const servers = [1, 2].map(() => {
    const file = join(root, 'examples/discovery/server.js')
    const server = spawn(process.execPath, [file, 'hello', url], { stdio: 'ignore' })
    onTestFinished(() => void server.kill('SIGKILL'))
    return server
  })
  const [first, second] = servers.map(({ pid }) => `hello from process ${pid}\n`)
  const responders = async () =>
    new Set(await Promise.all(Array.from({ length: 20 }, () => curl('/hello'))))
  await expect.poll(responders, { interval: 500 }).toEqual(new Set([first, second]))
  servers[0]?.kill('SIGKILL')
  await expect.poll(responders, { interval: 500 }).toEqual(new Set([second]))
})

test('tickets: the page sells a seat, shows other buyers, retries and reconnects', async () => {
  const config = 'examples/tickets/wrangler.toml'
  writeFileSync(config, readFileSync(config, 'utf8').replace('SECONDS = 30', 'SECONDS = 3600'))
  const { url } = await start(config, 'wrangler.toml')
  const chrome = await launchBrowser()
  onTestFinished(() => chrome.close())
  const [ann, ben] = [await chrome.newPage(), await chrome.newPage()]
  await ben.addInitScript(`WebSocket = class extends WebSocket {
    constructor(url) { globalThis.socket = super(url) }
  }`)
  for (const page of [ann, ben]) await page.goto(url)
  const seat = (page: typeof ann, state: string) => page.locator(`.${state}:text-is("7")`)
  await seat(ben, 'free').waitFor()
  await seat(ann, 'free').click()
  await seat(ben, 'held').waitFor()
  await ann.getByText('Seat 7: Reserved').waitFor()

  await ben.evaluate('socket.close()')
  await ann.route('**/buy/7', (route) => route.fulfill({ status: 502 }), { times: 1 })
  await seat(ann, 'reserved').click()
  await ann.getByText('Seat 7: Bought').waitFor()
  await seat(ben, 'sold').waitFor()
  await ben.getByText('Tickets left: 149').waitFor()
})
