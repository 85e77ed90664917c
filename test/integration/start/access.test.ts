/**
 * Access control of `npm start`, and the file permissions of its data directory, on a real server.
 */
import { execFileSync } from 'node:child_process'
import { chmodSync, mkdirSync, readdirSync, statSync, symlinkSync, writeFileSync } from 'node:fs'
import { request } from 'node:http'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import {
  root,
  type StartedProcess,
  start,
  temporaryDir,
  waitForUrl,
} from '../../harness/processes.ts'

const PASSWORD = 'the root password'
const KEY = '{"key":"YQ=="}'
const cleanUps: (() => Promise<void>)[] = []
const newDir = (): string => temporaryDir((cleanUp) => cleanUps.push(cleanUp))
afterAll(async () => {
  for (const cleanUp of cleanUps) await cleanUp()
})

async function startOn(
  dir: string,
  env: Record<string, string> = {},
): Promise<{ readonly url: string; readonly run: StartedProcess }> {
  const run = start(['--port', '0', '--data-dir', dir, '--members', '1'], { direct: true, env })
  return { url: await waitForUrl(run), run }
}

interface RequestOptions {
  readonly method?: string
  readonly headers?: Record<string, string>
  readonly body?: string
}

/**
 * Sends a request without `fetch`, which adds its own headers. The status is 101 if the connection
 * is upgraded.
 */
function send(
  url: string,
  { method = 'POST', headers = {}, body = '' }: RequestOptions,
): Promise<{ status: number; text: string }> {
  return new Promise((resolve, reject) => {
    const call = request(url, { method, headers }, (response) => {
      let text = ''
      response.setEncoding('utf8').on('data', (chunk: string) => (text += chunk))
      response.on('end', () => resolve({ status: response.statusCode ?? 0, text }))
    })
    call.on('upgrade', (_, socket) => {
      socket.destroy()
      resolve({ status: 101, text: '' })
    })
    call.on('error', reject)
    call.end(body)
  })
}

async function login(url: string, password: string): Promise<string> {
  const { text } = await send(`${url}/v3/auth/authenticate`, {
    body: JSON.stringify({ name: 'root', password }),
  })
  return String((JSON.parse(text) as { token?: string }).token)
}

const UPGRADE = {
  connection: 'Upgrade',
  upgrade: 'websocket',
  'sec-websocket-version': '13',
  'sec-websocket-key': 'MDEyMzQ1Njc4OWFiY2RlZg==',
}
const STREAMS = ['/v3/watch', '/v3/lease/keepalive']

describe('with a password', () => {
  let url = ''
  let token = ''
  let run: StartedProcess
  beforeAll(async () => {
    const first = await startOn(newDir(), { QUORATE_ROOT_PASSWORD: PASSWORD })
    url = first.url
    run = first.run
  })

  it('an unauthenticated first request does not create an open cluster', async () => {
    expect(await send(`${url}/v3/kv/put`, { body: KEY })).toMatchObject({
      status: 400,
      text: expect.stringMatching(/user name is empty/),
    })
    for (const [method, path] of [
      ['POST', '/clusters/default'],
      ['GET', '/clusters'],
      ['DELETE', '/clusters/x'],
      ['GET', '/metrics'],
      ['GET', '/health'],
    ] as const) {
      // Send it directly, and as a proxy would forward it.
      for (const headers of [
        {},
        { 'x-forwarded-for': '203.0.113.5', 'cf-connecting-ip': '203.0.113.5' },
      ] as Record<string, string>[])
        expect([path, (await send(url + path, { method, headers })).status]).toEqual([path, 401])
    }
    expect(
      (await send(`${url}/v3/auth/authenticate`, { body: '{"name":"root","password":"x"}' })).text,
    ).toMatch(/has not been created/)
    // Run the banner's example commands, with the password that they would prompt for.
    const banner = run.output().replaceAll(/\\\n +/g, '')
    const calls = [...banner.matchAll(/^ {2}npx quorate (.*)$/gm)].map(([, args = '']) =>
      args.split(' ').map((arg) => (arg === 'root' ? `root:${PASSWORD}` : arg)),
    )
    const quorate = join(root, 'packages/cli/bin/quorate.js')
    const env = { ...process.env, QUORATE_COMMAND_TIMEOUT: '60s' }
    const outputs = calls.map((args) =>
      execFileSync('node', [quorate, ...args], { env, encoding: 'utf8' }),
    )
    expect(outputs).toEqual([expect.stringContaining('default, ready'), 'OK\n'])
    token = await login(url, PASSWORD)
    expect(
      (await send(`${url}/v3/kv/put`, { headers: { authorization: token }, body: KEY })).status,
    ).toBe(200)
  })

  it('opens a WebSocket only for an authenticated client', async () => {
    const port = new URL(url).port
    const cases: [Record<string, string>, number][] = [
      [{}, 400],
      // workerd treats an empty Authorization header as absent.
      [{ 'grpc-metadata-token': '' }, 401],
      [{ authorization: 'nonsense' }, 401],
      [{ authorization: 'abcdefghijklmnop.1' }, 401],
      [{ authorization: 'abcdefghijklmnop.9007199254740991' }, 401],
      [{ authorization: token }, 101],
      [{ 'sec-websocket-protocol': 'Bearer, abcdefghijklmnop.1' }, 401],
      [{ 'sec-websocket-protocol': `Bearer, ${token}` }, 101],
      [{ cookie: 'token=abcdefghijklmnop.1' }, 401],
      [{ cookie: `token=${token}`, origin: `http://127.0.0.1:${port}` }, 101],
      // A browser sends the cookie no matter which page opens the socket.
      [{ cookie: `token=${token}`, origin: 'http://localhost:5173' }, 400],
      [{ cookie: `token=${token}`, origin: 'https://evil.example' }, 403],
    ]
    for (const path of STREAMS) {
      for (const [headers, status] of cases) {
        const response = await send(url + path, {
          method: 'GET',
          headers: { ...UPGRADE, ...headers },
        })
        expect([path, headers, response.status]).toEqual([path, headers, status])
      }
    }
  })
})

describe('without a password', () => {
  let url = ''
  beforeAll(async () => {
    url = (await startOn(newDir())).url
  })

  it("rejects proxied requests and invalid hosts on the main port and on a member's port", async () => {
    const member = `http://127.0.0.1:${Number(new URL(url).port) + 2}`
    const cases: [Record<string, string>, number][] = [
      [{}, 200],
      [{ host: 'localhost' }, 200],
      [{ host: 'evil.example' }, 403],
      [{ 'x-forwarded-for': '203.0.113.5' }, 403],
      [{ 'sec-fetch-site': 'cross-site' }, 403],
      [{ host: 'a b' }, 400],
      [{ host: 'a%00b' }, 400],
      [{ host: 'localhost:99999' }, 400],
      [{ host: 'localhost, evil.example' }, 400],
    ]
    for (const base of [url, member]) {
      for (const [headers, status] of cases) {
        expect([
          base,
          headers,
          (await send(`${base}/version`, { method: 'GET', headers })).status,
        ]).toEqual([base, headers, status])
      }
    }
  })

  it('once auth is enabled, a WebSocket opens with a valid token or none, but not with an invalid one', async () => {
    const call = async (path: string, body: object): Promise<void> =>
      expect((await send(`${url}/v3/auth/${path}`, { body: JSON.stringify(body) })).status).toBe(
        200,
      ) as undefined
    const upgrade = async (path: string, headers: Record<string, string>): Promise<number> =>
      (await send(url + path, { method: 'GET', headers: { ...UPGRADE, ...headers } })).status
    for (const path of STREAMS) expect(await upgrade(path, { authorization: 'nonsense' })).toBe(101)
    await call('user/add', { name: 'root', password: 'opensesame' })
    await call('user/grant', { user: 'root', role: 'root' })
    await call('enable', {})
    const token = await login(url, 'opensesame')
    for (const path of STREAMS) {
      expect(await upgrade(path, {})).toBe(101)
      expect(await upgrade(path, { authorization: token })).toBe(101)
      for (const bad of ['nonsense', 'abcdefghijklmnop.1'])
        expect(await upgrade(path, { authorization: bad })).toBe(401)
    }
  })
})

/** Returns the paths in `dir`, including `dir` itself, that other users can access. */
function exposedPaths(dir: string): string[] {
  const found: string[] = []
  for (const entry of readdirSync(dir, { withFileTypes: true, recursive: true })) {
    const path = join(entry.parentPath, entry.name)
    if (!entry.isSymbolicLink() && (statSync(path).mode & 0o077) !== 0) found.push(path)
  }
  return (statSync(dir).mode & 0o077) === 0 ? found : [dir, ...found]
}

it('restricts the data directory to its owner, even if other users had access before', async () => {
  const dir = newDir()
  const fresh = join(dir, 'fresh')
  const first = await startOn(fresh)
  await send(`${first.url}/v3/kv/put`, { body: KEY })
  await send(`${first.url}/backup`, { method: 'POST' })
  expect(readdirSync(join(fresh, 'backups'))).not.toEqual([])
  expect(exposedPaths(fresh)).toEqual([])
  expect(first.run.output()).not.toContain('accessible to other users')
  first.run.child.kill('SIGTERM')
  await first.run.exited

  const elsewhere = join(dir, 'elsewhere')
  writeFileSync(elsewhere, 'x')
  chmodSync(elsewhere, 0o644)
  for (const name of ['backups', 'objects']) chmodSync(join(fresh, name), 0o755)
  mkdirSync(join(fresh, 'backups', 'old'), { mode: 0o755 })
  writeFileSync(join(fresh, 'backups', 'old', 'a.db'), 'x')
  chmodSync(join(fresh, 'backups', 'old', 'a.db'), 0o644)
  symlinkSync(elsewhere, join(fresh, 'backups', 'link'))
  chmodSync(fresh, 0o755)
  const second = await startOn(fresh)
  expect(exposedPaths(fresh)).toEqual([])
  expect(second.run.output()).toContain('It is now restricted to its owner')
  expect(statSync(elsewhere).mode & 0o777).toBe(0o644)
  expect((await send(`${second.url}/v3/kv/range`, { body: KEY })).text).toContain('"count":"1"')
})
