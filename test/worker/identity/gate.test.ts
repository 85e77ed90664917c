import { describe, expect, it } from 'vitest'
import { isForwarded } from '../../../packages/grpc/src/upstream/forwarded.ts'
import { checkHostAccess } from '../../../src/worker/http/gate.ts'
import { isLoopback } from '../../../src/worker/http/loopback.ts'
import { edge } from '../fake.ts'

const LOOPBACK_HOSTS = [
  'localhost',
  'LOCALHOST',
  'localhost:2379',
  'localhost.',
  'a.localhost',
  'a.b.localhost:80',
  '127.0.0.1',
  '127.0.0.1:2379',
  '127.255.255.254',
  '127.1',
  '[::1]',
  '[::1]:2379',
  '0x7f.0.0.1',
]
const REMOTE_HOSTS = [
  'quorate.example.workers.dev',
  'example.com',
  'localhost.example.com',
  'localhost.com',
  'notlocalhost',
  'xlocalhost:2379',
  '127.0.0.1.example.com',
  '127.0.0.1.nip.io',
  '128.0.0.1',
  '10.0.0.1',
  '0.0.0.0',
  '192.168.1.1:2379',
  '[::]',
  '[::2]',
  '[::ffff:127.0.0.1]',
  '[fe80::1]',
  '1270.0.0.1',
]
/** Host header values that are not valid hosts. */
const INVALID_HOSTS = [
  '',
  ':2379',
  'localhost@example.com',
  'exam ple.com',
  'localhost, evil.example',
  'localhost/x',
  'localhost?x',
  'localhost#x',
  'a%00b',
  '127.0.0.256',
  'localhost:99999',
  `${'a'.repeat(300)}.localhost`,
]

it.each(LOOPBACK_HOSTS)('%s is a loopback host', (authority) =>
  expect(isLoopback(authority)).toBe(true),
)
it.each([...REMOTE_HOSTS, ...INVALID_HOSTS])('%s is not a loopback host', (authority) =>
  expect(isLoopback(authority)).toBe(false),
)
it.each(INVALID_HOSTS)('rejects the invalid host %j in every access mode', (authority) => {
  for (const env of [{}, { QUORATE_OPEN: 'true' }, { QUORATE_ROOT_PASSWORD: 'admin password' }]) {
    const request = new Request('http://localhost/')
    expect(
      checkHostAccess({ method: 'GET', headers: request.headers, request }, authority, env),
    ).toMatchObject({
      code: 3,
      message: 'quorate: invalid Host header',
    })
  }
})

describe('a deployment with no access configured rejects remote requests', () => {
  const requests: [string, string, Record<string, string>][] = [
    ['POST', '/v3/kv/range', {}],
    ['POST', '/v3/kv/put', { host: 'localhost' }],
    ['POST', '/v3/kv/put', { 'x-forwarded-host': 'localhost', forwarded: 'host=localhost' }],
    [
      'POST',
      '/v3/kv/put',
      { 'cf-connecting-ip': '127.0.0.1', 'x-real-ip': '127.0.0.1', origin: 'http://localhost' },
    ],
    ['POST', '/v3/kv/put', { authorization: 'Bearer true', 'quorate-open': 'true' }],
    ['POST', '/v3/kv/put?QUORATE_OPEN=true', {}],
    ['POST', '//v3/kv/put', {}],
    ['POST', '/clusters/default', {}],
    ['POST', '/clusters/default/v3/kv/put', {}],
    ['POST', '/members/m1/v3/maintenance/status', {}],
    ['GET', '/v3/watch', { upgrade: 'websocket', connection: 'Upgrade' }],
    ['GET', '/version', {}],
    ['GET', '/health', {}],
    ['GET', '/readyz', {}],
    ['GET', '/metrics', {}],
    ['OPTIONS', '/v3/kv/put', {}],
    ['HEAD', '/version', {}],
    ['GET', '/', {}],
  ]
  it.each(requests)('%s %s %j', async (method, path, headers) => {
    for (const env of [
      {},
      { QUORATE_OPEN: '' },
      { QUORATE_OPEN: 'false' },
      { QUORATE_OPEN: 'TRUE' },
      { QUORATE_OPEN: '1' },
    ]) {
      const { fetch, calls } = edge()
      const response = await fetch(
        `https://quorate.example.workers.dev${path}`,
        { method, headers },
        env,
      )
      expect(response.status).toBe(403)
      if (method !== 'HEAD')
        expect(await response.json()).toMatchObject({
          code: 7,
          message: expect.stringContaining('QUORATE_OPEN'),
        })
      expect(calls).toEqual([])
    }
  })

  it('unless QUORATE_OPEN is true', async () => {
    const { fetch } = edge()
    expect(
      (await fetch('https://quorate.example.workers.dev/version', {}, { QUORATE_OPEN: 'true' }))
        .status,
    ).toBe(200)
  })
})

describe('a local cluster and requests from web pages', () => {
  const LOCAL = 'http://localhost:2379'
  const send = async (
    headers: Record<string, string>,
    { url = LOCAL, method = 'POST', path = '/v3/kv/put', env = {} } = {},
  ) => {
    const { fetch, calls } = edge()
    const body = method === 'POST' ? '{"key":"YQ=="}' : undefined
    const response = await fetch(
      `${url}${path}`,
      { method, headers, ...(body === undefined ? {} : { body }) },
      env,
    )
    return { status: response.status, callCount: calls.length, response }
  }
  const foreign = [
    'https://evil.example',
    'http://evil.example:2379',
    'http://localhost.evil.example',
    'http://127.0.0.1.nip.io',
    'http://localhost@evil.example',
    'null',
    '',
    'file://',
    'chrome-extension://abcdefgh',
    'ftp://localhost',
    'http://192.168.1.7:2379',
    'http://[::ffff:127.0.0.1]',
  ]
  const requests: [string, string, Record<string, string>][] = [
    ['POST', '/v3/kv/put', { 'content-type': 'text/plain' }],
    ['POST', '/clusters/default', {}],
    ['OPTIONS', '/v3/kv/put', { 'access-control-request-method': 'POST' }],
    ['GET', '/metrics', {}],
    ['GET', '/v3/watch', { upgrade: 'websocket' }],
  ]
  it.each(foreign)('rejects requests from the origin %j', async (origin) => {
    for (const [method, path, extraHeaders] of requests) {
      const { status, callCount, response } = await send(
        { origin, ...extraHeaders },
        { method, path },
      )
      expect([path, status, callCount]).toEqual([path, 403, 0])
      expect(await response.json()).toMatchObject({
        code: 7,
        message: expect.stringContaining('QUORATE_OPEN'),
      })
    }
  })

  it.each([
    'http://localhost:5173',
    'https://localhost',
    'http://127.0.0.1:8080',
    'http://app.localhost:3000',
    'http://[::1]:3000',
  ])('accepts requests from the origin %s', async (origin) => {
    for (const [method, path, extraHeaders] of requests.slice(0, 4))
      expect([
        path,
        (await send({ origin, ...extraHeaders }, { method, path })).status,
      ]).not.toEqual([path, 403])
  })

  it('rejects DNS rebinding', async () => {
    for (const url of [
      'http://evil.example:2379',
      'http://rebind.it',
      'http://127.0.0.1.nip.io:2379',
      'http://0.0.0.0:2379',
    ]) {
      for (const origin of [url, 'http://localhost', undefined]) {
        const { status, callCount } = await send(origin === undefined ? {} : { origin }, { url })
        expect([url, origin, status, callCount]).toEqual([url, origin, 403, 0])
      }
    }
  })

  it.each<[string, Record<string, string>]>([
    ['a remote Host', { host: 'evil.example:2379' }],
    ['an invalid Host', { host: 'a b' }],
    ['X-Forwarded-For', { 'x-forwarded-for': '203.0.113.5' }],
    ['X-Forwarded-For with several hops', { 'x-forwarded-for': '127.0.0.1, 203.0.113.5' }],
    ['X-Forwarded-For with IPv6', { 'x-forwarded-for': '2001:db8::1' }],
    [
      'X-Forwarded-For with a name that resembles loopback',
      { 'x-forwarded-for': '127.0.0.1.evil.example' },
    ],
    ['X-Forwarded-For with an unknown address', { 'x-forwarded-for': 'unknown' }],
    ['X-Real-IP', { 'x-real-ip': '203.0.113.5' }],
    ['Forwarded', { forwarded: 'for=203.0.113.5;proto=https' }],
    ['Forwarded with several hops', { forwarded: 'for=127.0.0.1, for="[2001:db8::1]:4711"' }],
    ['Forwarded with an obfuscated address', { forwarded: 'for=_hidden' }],
    ['a malformed Forwarded', { forwarded: '203.0.113.5' }],
    ['CF-Connecting-IP', { 'cf-connecting-ip': '203.0.113.5' }],
    ['True-Client-IP', { 'true-client-ip': '203.0.113.5' }],
    ['X-Forwarded-Host', { 'x-forwarded-host': 'app.example' }],
  ])('rejects a request that was proxied for a remote client: %s', async (_, headers) => {
    for (const [method, path] of requests) {
      const { status, callCount, response } = await send(headers, { method, path })
      expect([path, status, callCount]).toEqual([path, 403, 0])
      expect(await response.json()).toMatchObject({
        code: 7,
        message: expect.stringContaining('QUORATE_ROOT_PASSWORD'),
      })
    }
    expect((await send(headers, { env: { QUORATE_OPEN: 'true' } })).status).toBe(200)
    // For gRPC calls, the gRPC proxy performs this check, and it must agree with the edge.
    if (headers.host === undefined) expect(isForwarded(headers)).toBe(true)
  })

  it.each<Record<string, string>>([
    { host: '127.0.0.1:2379' },
    { 'cf-connecting-ip': '127.0.0.1' },
    { 'cf-connecting-ip': '::1' },
    { 'x-forwarded-for': '127.0.0.1, ::1, ::ffff:127.0.0.1', 'x-real-ip': '127.0.0.1:4711' },
    { 'x-forwarded-host': 'app.localhost:5173', 'x-forwarded-proto': 'https' },
    { forwarded: 'for=127.0.0.1;host=localhost:5173;proto=http, for="[::1]:4711"' },
  ])('accepts a request that a local proxy forwards for a local client: %j', async (headers) => {
    expect((await send(headers)).status).toBe(200)
  })

  it('rejects a cross-site GET without an Origin header', async () => {
    for (const path of ['/metrics', '/snapshot', '/version', '/clusters', '/health']) {
      for (const site of ['cross-site', 'whatever']) {
        const headers = { 'sec-fetch-site': site, 'sec-fetch-mode': 'no-cors' }
        for (const env of [{}, { QUORATE_ROOT_PASSWORD: 'admin password' }]) {
          expect([path, (await send(headers, { method: 'GET', path, env })).status]).toEqual([
            path,
            403,
          ])
        }
      }
      for (const site of ['same-origin', 'same-site', 'none']) {
        const { status } = await send(
          { 'sec-fetch-site': site, 'accept-language': 'en' },
          { method: 'GET', path },
        )
        expect([path, site, status]).not.toEqual([path, site, 403])
      }
    }
  })

  it('rejects a browser request whose hostname wrangler dev may have rewritten', async () => {
    const browser = { 'cf-connecting-ip': '127.0.0.1', 'accept-language': 'en' }
    expect((await send(browser, { method: 'GET', path: '/snapshot' })).status).toBe(403)
    // Browsers send Sec-Fetch-* headers to hostnames that they consider local. Other clients send
    // neither those nor Accept-Language.
    for (const allowed of [
      { ...browser, 'sec-fetch-site': 'none' },
      { ...browser, 'sec-fetch-mode': 'cors' },
      { 'cf-connecting-ip': '127.0.0.1' },
    ]) {
      expect((await send(allowed, { method: 'GET', path: '/version' })).status).toBe(200)
    }
  })

  describe('behind wrangler dev, which hides the hostname that the client requested', () => {
    const GZIP = 'gzip, deflate'
    /**
     * Sends a GET as wrangler dev would forward it, with the client's user agent and accepted
     * encodings.
     */
    const get = async (
      url: string,
      agent: string,
      encodings: string,
      extraHeaders: Record<string, string> = {},
      env = {},
    ) => {
      const { app, calls } = edge()
      const headers = {
        'cf-connecting-ip': '127.0.0.1',
        ...(agent === '' ? {} : { 'user-agent': agent }),
        ...extraHeaders,
      }
      const cf = { clientAcceptEncoding: encodings }
      const response = await app.fetch(
        Object.assign(new Request(url, { headers }), { cf }) as Request,
        env,
      )
      return {
        status: response.status,
        location: response.headers.get('location'),
        text: await response.text(),
        callCount: calls.length,
      }
    }

    it.each<[string, string, Record<string, string>]>([
      ['Mozilla/5.0', GZIP, {}],
      ['Mozilla/5.0', GZIP, { 'sec-fetch-mode': 'cors' }],
      ['Mozilla/5.0', 'identity', { range: 'bytes=0-' }],
      ['curl/8.5.0', GZIP, { 'accept-language': 'en' }],
      ['curl/8.5.0', '', { 'mf-cf-blob': '{"clientAcceptEncoding":""}' }],
    ])(
      'rejects a browser with user agent %s, encodings %s and headers %j',
      async (agent, encodings, extraHeaders) => {
        for (const path of ['/snapshot', '/metrics', '/clusters', '/version']) {
          expect(await get(LOCAL + path, agent, encodings, extraHeaders)).toMatchObject({
            status: 403,
            callCount: 0,
          })
        }
      },
    )

    it.each<[string, string, Record<string, string>]>([
      ['curl/8.5.0', '', {}],
      ['curl/8.5.0', 'deflate, gzip, br, zstd', {}],
      ['Go-http-client/1.1', 'gzip', {}],
      ['Python-urllib/3.12', 'identity', {}],
      [
        'Mozilla/5.0',
        'gzip, deflate, br, zstd',
        { 'sec-fetch-site': 'none', 'accept-language': 'en' },
      ],
    ])('accepts the user agent %s with encodings %j', async (agent, encodings, extraHeaders) => {
      expect(await get(`${LOCAL}/version`, agent, encodings, extraHeaders)).toMatchObject({
        status: 200,
        location: null,
      })
    })

    it.each<[string, string, Record<string, string>]>([
      ['python-requests/2.32.3', GZIP, {}],
      ['node', GZIP, { 'accept-language': '*', 'sec-fetch-mode': 'cors' }],
      ['axios/1.7.2', 'gzip, compress, deflate, br', {}],
      ['', GZIP, {}],
      ['', 'identity', { range: 'bytes=0-' }],
    ])(
      'redirects %j, whose encodings %s resemble a browser, to localhost with a secret',
      async (agent, encodings, extraHeaders) => {
        const url = `${LOCAL}/health?serializable=true`
        const { status, location, text, callCount } = await get(url, agent, encodings, extraHeaders)
        expect([status, text, callCount]).toEqual([307, '', 0])
        expect(location).toMatch(
          /^http:\/\/localhost:2379\/health\?serializable=true&quorate-challenge=[0-9a-f]{32}$/,
        )
        expect(await get(String(location), agent, encodings, extraHeaders)).toMatchObject({
          status: 200,
          location: null,
        })
        // A wrong secret gets the same redirect as a missing one.
        const guess = String(location).replace(/[0-9a-f]{32}$/, '0'.repeat(32))
        expect(await get(guess, agent, encodings, extraHeaders)).toEqual({
          status: 307,
          location,
          text: '',
          callCount: 0,
        })
        // A page that follows the redirect reveals its origin.
        const followed = await get(String(location), agent, encodings, {
          ...extraHeaders,
          origin: 'http://page.example:2379',
        })
        expect(followed).toMatchObject({ status: 403, callCount: 0 })
      },
    )

    it('does not redirect if the deployment is open or requires authentication', async () => {
      for (const env of [{ QUORATE_OPEN: 'true' }, { QUORATE_ROOT_PASSWORD: 'admin password' }]) {
        expect(await get(`${LOCAL}/version`, 'node', GZIP, {}, env)).toMatchObject({
          status: 200,
          location: null,
        })
      }
    })

    it('skips these checks outside wrangler dev', async () => {
      const { fetch } = edge()
      const headers = { 'user-agent': 'Mozilla/5.0', 'accept-encoding': GZIP, range: 'bytes=0-' }
      for (const extraHeaders of [{}, { 'cf-connecting-ip': '127.0.0.1' }]) {
        expect(
          (await fetch(`${LOCAL}/version`, { headers: { ...headers, ...extraHeaders } })).status,
        ).toBe(200)
      }
    })
  })

  it('accepts non-browser requests, and any origin or host if QUORATE_OPEN is set', async () => {
    expect((await send({})).status).toBe(200)
    expect(
      (await send({ origin: 'https://app.example' }, { env: { QUORATE_OPEN: 'true' } })).status,
    ).toBe(200)
    expect(
      (await send({}, { url: 'http://my.machine:2379', env: { QUORATE_OPEN: 'true' } })).status,
    ).toBe(200)
  })
})

it('an open deployment accepts all origins, as etcd does', async () => {
  const { fetch } = edge()
  const headers = { origin: 'https://app.example' }
  const response = await fetch(
    'https://quorate.example/version',
    { headers },
    { QUORATE_OPEN: 'true' },
  )
  expect([response.status, response.headers.get('access-control-allow-origin')]).toEqual([200, '*'])
  // Without Access-Control-Allow-Credentials, pages cannot use the cookies and passwords that
  // browsers attach automatically.
  expect(response.headers.get('access-control-allow-credentials')).toBeNull()
})
