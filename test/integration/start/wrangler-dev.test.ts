/** `npx wrangler dev`, which reads wrangler.toml like a real deployment, and also .dev.vars. */
// @module-tag release
import { readFileSync } from 'node:fs'
import { connect } from 'node:net'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { freePorts } from '../../harness/ports.ts'
import {
  launch,
  post,
  root,
  type StartedProcess,
  temporaryDir,
  waitFor,
} from '../../harness/processes.ts'
import { copyOfRepository } from '../../harness/repository.ts'

const [port] = await freePorts(1)
const url = `http://localhost:${port}`
const dir = temporaryDir((cleanUp) => afterAll(cleanUp))
// wrangler runs the build and writes .wrangler/.
const copy = copyOfRepository()
let wrangler: StartedProcess

beforeAll(async () => {
  const flags = ['--port', `${port}`, '--inspector-port', '0', '--persist-to', dir]
  wrangler = launch(
    join(root, 'node_modules/.bin/wrangler'),
    ['dev', '--cwd', copy, ...flags, '--show-interactive-dev-session=false'],
    {
      WRANGLER_SEND_METRICS: 'false',
      WRANGLER_LOG_PATH: join(dir, 'log'),
      NO_COLOR: '1',
      // Vitest sets this, but a user's shell does not.
      NODE_ENV: '',
      // Outside tests, Wrangler downloads a file, and prints an error if there is no network.
      CLOUDFLARE_CF_FETCH_ENABLED: 'false',
    },
  )
  const { output } = wrangler
  expect(await waitFor(() => /Ready on/.test(output()), 90_000), output()).toBe(true)
  const put = await post(`${url}/v3/kv/put`, { key: 'a2V5', value: 'c2VjcmV0' }, 30_000)
  expect(put, output()).toMatchObject({ status: 200 })
})
afterAll(async () => {
  const { child } = wrangler
  child.kill('SIGTERM')
  await waitFor(() => child.exitCode !== null || child.signalCode !== null, 30_000)
})

test('wrangler dev creates a cluster without printing an error, with or without a network', async () => {
  const metrics = await (await fetch(`${url}/metrics`)).text()
  expect(metrics).toContain('quorate_member_region')
  // A new member would look up its location in the background. No event follows a lookup that
  // never starts, so this waits long enough for one to fail.
  await waitFor(() => /error/i.test(wrangler.output()), 3000)
  expect(wrangler.output().replace(/.*\.dev\.vars.*/g, '')).not.toMatch(/error/i)
  expect(metrics).not.toMatch(/^quorate_member_colo\{/m)
})

test("wrangler dev prints the audit log, but not the members' routine lines", async () => {
  await post(`${url}/v3/auth/role/add`, { name: 'audited' }, 30_000)
  await expect.poll(wrangler.output, { timeout: 30_000 }).toContain('"event":"audit"')
  expect(wrangler.output()).not.toMatch(/"level":"(debug|info)","event":"(?!audit)/)
})

test('the deployed Worker redirects a browser from / to the dashboard', async () => {
  const headers = { accept: 'text/html', 'sec-fetch-site': 'none' }
  const page = await fetch(`${url}/`, { headers })
  expect([page.url, page.status]).toEqual([`${url}/ui`, 200])
  await page.body?.cancel()
})

// It is the last file in the text module, so a wrong offset anywhere would damage it.
test('the deployed Worker serves the OpenAPI document from its text module', async () => {
  const document = JSON.parse(readFileSync(join(root, 'docs/openapi.json'), 'utf8'))
  expect(await (await fetch(`${url}/openapi.json`)).text()).toBe(JSON.stringify(document))
})

// Miniflare compresses JSON responses without flushing, which would hold back a stream forever.
test('a watch by POST streams its events to a client that accepts gzip', async () => {
  const response = await fetch(`${url}/v3/watch`, {
    method: 'POST',
    headers: { 'accept-encoding': 'gzip' },
    body: JSON.stringify({ create_request: { key: 'Z3ppcA==' } }),
  })
  const reader = response.body?.pipeThrough(new TextDecoderStream()).getReader()
  const nextLine = async (): Promise<unknown> => {
    let line = ''
    while (!line.endsWith('\n')) line += (await reader?.read())?.value ?? '\n'
    return JSON.parse(line)
  }
  expect(await nextLine()).toMatchObject({ result: { created: true } })
  await post(`${url}/v3/kv/put`, { key: 'Z3ppcA==', value: 'ZXZlbnQ=' }, 30_000)
  expect(await nextLine()).toMatchObject({ result: { events: [{ kv: { value: 'ZXZlbnQ=' } }] } })
  await reader?.cancel()
})

const HOST = `Host: page.example:${port}`
/**
 * The headers that a browser sends for a page on that host. The page can add any header except
 * those that the browser controls (Host, Origin, Sec-Fetch-…, Accept-Encoding).
 */
const BROWSER = [HOST, 'User-Agent: Mozilla/5.0', 'Accept-Encoding: gzip, deflate']

function sendRaw(line: string, headers: readonly string[]): Promise<string> {
  return new Promise((resolve) => {
    let text = ''
    const socket = connect(port, '127.0.0.1', () =>
      socket.write(`${line} HTTP/1.1\r\n${[...headers, 'Connection: close'].join('\r\n')}\r\n\r\n`),
    )
    socket.setEncoding('latin1').on('data', (chunk: string) => (text += chunk))
    socket.on('error', () => {})
    socket.on('close', () => resolve(text))
  })
}

const spoofedUrl = (path: string): string => `MF-Original-URL: http://localhost:${port}${path}`

// A page whose host name resolves to this machine must not be able to read anything, even if it
// makes `wrangler dev` see a loopback name.
describe('DNS rebinding', () => {
  test.each([
    ['/snapshot', ['Accept-Language: en']],
    ['/snapshot', ['Accept-Language:']],
    ['/snapshot', ['Accept-Language:', 'Accept: application/json']],
    ['/snapshot', ['Accept-Language:', 'MF-Sec-Fetch-Mode: cors']],
    ['/snapshot', ['Accept-Language: en', 'MF-Sec-Fetch-Mode: cors']],
    ['/snapshot', ['Accept-Language:', 'MF-CF-Blob: {"clientAcceptEncoding":""}']],
    [
      '/snapshot',
      ['Accept-Language:', 'CF-Connecting-IP: 127.0.0.1', 'X-Forwarded-Host: localhost'],
    ],
    ['/metrics', ['Accept-Language:']],
    ['/clusters', ['Accept-Language:']],
  ])('rejects GET %s with %j', async (path, headers) => {
    const response = await sendRaw(`GET ${path}`, [...BROWSER, spoofedUrl(path), ...headers])
    expect(response).toMatch(/^HTTP\/1\.1 403 /)
    expect(response).not.toContain('secret')
  })

  // Some browsers let a page set User-Agent, but Accept-Encoding still gives the browser away.
  test.each([
    ['no user agent', ['Accept-Encoding: gzip, deflate', 'User-Agent:']],
    ['curl', ['Accept-Encoding: gzip, deflate', 'User-Agent: curl/8.5.0', 'Accept-Language:']],
    [
      'python',
      ['Accept-Encoding: gzip, deflate', 'User-Agent: python-requests/2.32.3', 'Accept: */*'],
    ],
    [
      'node',
      [
        'Accept-Encoding: gzip, deflate',
        'User-Agent: node',
        'MF-Sec-Fetch-Mode: cors',
        'Accept-Language: *',
      ],
    ],
    ['a range request', ['Accept-Encoding: identity', 'User-Agent: curl/8.5.0', 'Range: bytes=0-']],
  ])(
    'a page that poses as %s is redirected to another origin, where it is rejected',
    async (_, headers) => {
      const response = await sendRaw('GET /snapshot', [HOST, ...headers, spoofedUrl('/snapshot')])
      expect(response).toMatch(/^HTTP\/1\.1 307 /)
      expect(response).not.toContain('secret')
      const location =
        /^location: http:\/\/localhost:\d+(\/snapshot\?quorate-challenge=[0-9a-f]{32})\r$/im.exec(
          response,
        )?.[1] ?? ''
      const crossOrigin = [
        `Host: localhost:${port}`,
        ...headers,
        `Origin: http://page.example:${port}`,
        spoofedUrl('/snapshot'),
      ]
      const preflight = [
        'Access-Control-Request-Method: GET',
        'Access-Control-Request-Headers: mf-original-url',
      ]
      expect(await sendRaw(`OPTIONS ${location}`, [...crossOrigin, ...preflight])).toMatch(
        /^HTTP\/1\.1 403 /,
      )
      expect(await sendRaw(`GET ${location}`, crossOrigin)).toMatch(/^HTTP\/1\.1 403 /)
    },
  )

  test.each([
    ['curl', ['User-Agent: curl/8.5.0', 'Accept: */*']],
    [
      'curl --compressed',
      ['User-Agent: curl/8.5.0', 'Accept: */*', 'Accept-Encoding: deflate, gzip, br, zstd'],
    ],
    ['Go', ['User-Agent: Go-http-client/1.1', 'Accept-Encoding: gzip']],
    ['Python’s urllib', ['User-Agent: Python-urllib/3.12', 'Accept-Encoding: identity']],
  ])('serves %s without a redirect', async (_, headers) => {
    for (const path of ['/snapshot', '/metrics', '/clusters', '/version']) {
      expect(await sendRaw(`GET ${path}`, [`Host: localhost:${port}`, ...headers])).toMatch(
        /^HTTP\/1\.1 200 /,
      )
    }
  })

  test.each<[string, Record<string, string>]>([
    ['Node', {}],
    [
      'Python’s requests',
      { 'user-agent': 'python-requests/2.32.3', accept: '*/*', 'accept-encoding': 'gzip, deflate' },
    ],
  ])('%s follows the redirect by default and is served', async (_, headers) => {
    for (const [path, host] of [
      ['/snapshot', 'localhost'],
      ['/metrics', '127.0.0.1'],
      ['/health?serializable=true', 'localhost'],
    ]) {
      const response = await fetch(`http://${host}:${port}${path}`, { headers })
      expect([path, response.status, response.redirected]).toEqual([path, 200, true])
      expect((await response.arrayBuffer()).byteLength).toBeGreaterThan(10)
    }
  })
})
