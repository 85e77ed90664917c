/**
 * No path, host name or header lets an outside client assume an identity or reach the internal
 * routes that members serve to the edge and to each other.
 */
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { Api } from '../../harness/api.ts'
import { b64 } from '../../harness/encoding.ts'
import { type StartedProcess, start, temporaryDir, waitForUrl } from '../../harness/processes.ts'
import {
  type Case,
  exchange,
  HOST,
  postRequest,
  readClusterState,
  request,
  testCases,
  UPGRADE,
  upgradeRequest,
  withHost,
} from './raw-http.ts'

const dir = temporaryDir(afterAll)
let server: StartedProcess
let api: Api
let port = 0
let before: object

beforeAll(async () => {
  // With this variable, a forged client certificate would count as an identity.
  const env = { QUORATE_CLIENT_CERT_AUTH: 'true' }
  server = start(['--port', '0', '--data-dir', dir, '--members', '1', '--verbose'], {
    direct: true,
    env,
  })
  const url = await waitForUrl(server)
  api = Api.at(url)
  port = Number(new URL(url).port)
  await api.ok('/v3/kv/put', { key: b64('a'), value: b64('1') })
  before = await readClusterState(api)
})

const send = (bytes: string) => exchange(port, bytes)

const PATHS: readonly Case[] = [
  // The internal paths of the members' Durable Objects.
  [postRequest('/default/m1'), '404'],
  [postRequest('/default%2fm1'), '404'],
  [postRequest('/default%252fm1'), '404'],
  [postRequest('//default/m1'), '307'],
  [postRequest('///default//m1'), '307'],
  [postRequest('/members/m1/default/m1'), '404'],
  [postRequest('/members/m1/'), '404'],
  [postRequest('/members/default%2fm1/v3/kv/range'), '404'],
  [postRequest('/members/m1%2f..%2fm2/v3/kv/range'), '404'],
  [postRequest('/members/..%2f..%2fpeer/v3/kv/range'), '404'],
  [postRequest('/members/M1/v3/kv/range'), '404'],
  [postRequest('/members/m1%00/v3/kv/range'), '404'],
  [postRequest('/members/m1.1234/v3/kv/range'), '404'],
  [postRequest('/members/m1/members/m1/v3/kv/range'), '404'],
  [postRequest('/clusters/default%2fm1/v3/kv/range'), '404'],
  [postRequest('/clusters/..%2fx/v3/kv/range'), '404'],
  [postRequest('/clusters/default/clusters/default/v3/kv/range'), '404'],
  [postRequest('/clusters/x%2fy'), '400'],
  [postRequest(`/clusters/${'a'.repeat(64)}`), '400'],
  [postRequest('/%2e%2e/default/m1'), '404'],
  [postRequest('/v3/../default/m1'), '307'],
  [postRequest('/v3/..%2f..%2fdefault%2fm1'), '404'],
  [postRequest('/v3/%2e%2e/%2e%2e/default/m1'), '404'],
  [postRequest('/%252e%252e%252fdefault%252fm1'), '404'],
  [postRequest('/\\peer.quorate.internal/default/m1'), '404'],
  [postRequest('/v3/kv/range/default/m1'), '404'],
  [postRequest('/v3/kv/range;/default/m1'), '404'],
  [postRequest('/default/m1?watch'), '404'],
  [upgradeRequest('/default/m1'), '404'],
  [upgradeRequest('/default/m1?watch&acks'), '404'],
  [upgradeRequest('/members/m1'), '404'],
  [upgradeRequest('/members/m1/default/m1'), '404'],
  // Returns the cluster's description and opens no WebSocket.
  [upgradeRequest('/clusters/default'), '200'],
  // etcd's peer routes.
  ...[
    '/raft',
    '/raft/stream/message/1',
    '/raft/snapshot',
    '/raft/probing',
    '/members',
    '/leases',
    '/leases/internal',
    '/downgrade/enabled',
  ].map((path): Case => [request(`GET ${path}`), '404']),
  ...[
    '/debug/pprof/heap',
    '/debug/vars',
    '/debug/requests',
    '/__scheduled',
    '/cdn-cgi/mf/scheduled',
    '/cdn-cgi/handler/scheduled',
  ].map((path): Case => [request(`GET ${path}`), '404']),
]

const HOSTS: readonly Case[] = [
  ...[
    'peer.quorate.internal',
    'door.quorate.internal',
    'PEER.QUORATE.INTERNAL',
    'peer.quorate.internal:80',
    'peer.quorate.internal.',
  ].flatMap((host): Case[] => [
    [withHost(postRequest('/default/m1'), host), '403'],
    [withHost(upgradeRequest('/default/m1'), host), '403'],
    [withHost(postRequest('/v3/kv/put'), host), '403'],
    [postRequest(`//${host}/default/m1`), '307'],
    // With an absolute request target, the Host header counts and the target's host is ignored.
    [postRequest(`http://${host}/default/m1`), '404'],
    [upgradeRequest(`http://${host}/default/m1`), '404'],
    [withHost(postRequest(`http://127.0.0.1:1/v3/kv/put`), host), '403'],
  ]),
  ...[
    'evil.example',
    'localhost.evil.example',
    '127.0.0.1.nip.io',
    '0.0.0.0',
    '[::ffff:127.0.0.1]',
  ].map((host): Case => [withHost(postRequest('/v3/kv/put'), host), '403']),
  // Invalid, duplicate and missing hosts.
  ...['localhost, evil.example', 'evil.example:80#@localhost', 'a b'].map(
    (host): Case => [withHost(postRequest('/v3/kv/put'), host), '400'],
  ),
  [postRequest('/v3/kv/put', 'Host: evil.example'), '400'],
  [withHost(postRequest('/v3/kv/put'), ''), '400'],
  [postRequest('/v3/kv/put').replace(`${HOST}\r\n`, ''), '400'],
  [postRequest('/v3/kv/put', 'Origin: https://evil.example'), '403'],
  [postRequest('/v3/kv/put', 'Origin: null'), '403'],
  [request('GET /v3/watch', [...UPGRADE, 'Origin: https://evil.example']), '403'],
  [
    request('OPTIONS /v3/kv/put', [
      'Origin: https://evil.example',
      'Access-Control-Request-Method: POST',
    ]),
    '403',
  ],
]

describe('no path reaches an internal route', () => testCases(PATHS, send))
describe('only loopback hosts and origins are served', () => testCases(HOSTS, send))

test('none of these requests changed the cluster', async () => {
  expect(await readClusterState(api)).toEqual(before)
})

test("a member's own port exposes nothing more", async () => {
  const methods = ['GET', 'PUT', 'DELETE', 'PATCH', 'TRACE'].map(
    (method): Case => [request(`${method} /v3/kv/put`, [], '{"key":"YQ=="}'), '501'],
  )
  const cases = [
    ...PATHS.filter(([, statuses]) => statuses !== '200'),
    ...HOSTS.slice(0, 20),
    ...methods,
  ]
  await Promise.all(
    cases.map(async ([bytes, statuses]) => {
      // This port prefixes paths with the member's, which changes the ones that are redirected.
      const allowed = ['307', '404'].includes(statuses) ? ['307', '404'] : [statuses]
      expect(allowed, bytes.slice(0, 160)).toContain((await exchange(port + 2, bytes)).statuses)
    }),
  )
  expect(await readClusterState(api)).toEqual(before)
})

test("a member's own port serves that member of other clusters too", async () => {
  await api.ok('/clusters/other')
  const viaMember = Api.at(`http://127.0.0.1:${port + 2}`).cluster('other')
  await viaMember.ok('/v3/kv/put', { key: b64('b') })
  expect((await api.cluster('other').ok('/v3/kv/range', { key: b64('b') })).count).toBe('1')
})

describe('with auth enabled', () => {
  let root = ''
  beforeAll(async () => {
    const login = { name: 'root', password: 'a secret of roots' }
    await api.ok('/v3/auth/user/add', login)
    await api.ok('/v3/auth/user/grant', { user: 'root', role: 'root' })
    await api.ok('/v3/auth/enable')
    root = (await api.ok('/v3/auth/authenticate', login)).token as string
    await api.ok('/v3/kv/range', { key: b64('a') }, root)
  })

  const cf = JSON.stringify({
    tlsClientAuth: {
      certPresented: '1',
      certVerified: 'SUCCESS',
      certRevoked: '0',
      certSubjectDN: 'CN=root',
      certSubjectDNRFC2253: 'CN=root',
    },
  })
  const identity = encodeURIComponent(JSON.stringify({ verified: { user: 'root', revision: 0 } }))
  test.each([
    `Quorate-Who: ${identity}`,
    `quorate-verified: root`,
    `Quorate-Closed: false`,
    `MF-CF-Blob: ${cf}`,
    `CF-Blob: ${cf}`,
    `cf: ${cf}`,
    `X-CF: ${cf}`,
    'MF-Original-URL: http://localhost/',
    'MF-Proxy-Shared-Secret: x',
    'MF-Route-Override: quorate',
    'MF-Op: GET',
    'CF-Connecting-IP: 127.0.0.1',
    'CF-Worker: quorate',
    'CF-Access-Authenticated-User-Email: root',
    'X-Forwarded-User: root',
    'X-Remote-User: root',
    'X-Forwarded-For: 127.0.0.1',
    'X-Original-URL: /v3/auth/status',
    'X-SSL-Client-S-DN: CN=root',
    'Ssl-Client-Verify: SUCCESS',
    'Grpc-Metadata-username: root',
    'Grpcgateway-Authorization: root',
    'Cookie: token=root',
    'Authorization:',
  ])('%s does not authenticate the client', async (header) => {
    const attempts = [
      '/v3/kv/range',
      '/members/m1/v3/kv/put',
      '/v3/auth/user/list',
      '/v3/lease/leases',
    ].map(async (path) => {
      const { statuses, text } = await send(postRequest(path, header))
      expect([path, statuses]).toEqual([path, '400'])
      expect(text).toContain('user name is empty')
    })
    await Promise.all(attempts)
  })

  test.each([
    'Authorization: root',
    'Authorization: Bearer ',
    'Authorization: Basic cm9vdDphIHNlY3JldCBvZiByb290cw==',
    'Grpc-Metadata-token: root.1',
    'Authorization: Bearer aaaaaaaaaaaaaaaa.3',
  ])('%s is an invalid token', async (header) => {
    const { statuses, text } = await send(postRequest('/v3/kv/range', header))
    expect(statuses).toBe('401')
    expect(text).toContain('invalid auth token')
  })

  test('an identity in the URL of a watch is ignored', async () => {
    const url = `ws://127.0.0.1:${port}/v3/watch?acks&leader&who=${identity}`
    const socket = new WebSocket(url, ['quorate-identity', 'x'])
    socket.addEventListener('open', () =>
      socket.send(JSON.stringify({ create_request: { key: b64('a') } })),
    )
    const first = await new Promise((resolve) => {
      socket.addEventListener('message', ({ data }) => resolve(data))
      socket.addEventListener('close', () => resolve('closed'))
    })
    expect(first).toMatch(/user name is empty|permission denied|closed/)
    socket.close()
  })

  test('no response or log line contains a secret', async () => {
    const responses = [
      await send(postRequest('/v3/auth/authenticate')),
      await send(
        request('POST /v3/auth/authenticate', [], '{"name":"root","password":"a secret guess"}'),
      ),
      await send(
        request(
          'POST /v3/auth/user/add',
          [`Authorization: ${root}`],
          '{"name":"root","password":"a secret guess"}',
        ),
      ),
      await send(request('POST /v3/auth/user/get', [`Authorization: ${root}`], '{"name":"root"}')),
      await send(postRequest('/v3/kv/range', `Authorization: ${root.slice(0, -1)}`)),
    ]
    for (const { text } of responses)
      for (const secret of ['a secret', root.slice(0, 16), 'pbkdf2'])
        expect(text).not.toContain(secret)
    const status = await api.post('/v3/auth/status')
    expect(JSON.stringify(status)).not.toContain(root.slice(0, 16))
    // The log is ordered, so it is complete once this call's audit line has arrived.
    await api.ok('/v3/auth/role/add', { name: 'the-last-line' }, root)
    await expect.poll(server.output).toMatch(/"event":"audit".*the-last-line/)
    const log = server.output()
    for (const secret of ['a secret', root.slice(0, 16), 'pbkdf2'])
      expect(log).not.toContain(secret)
  })
})

test('QUORATE_OPEN admits other origins and hosts, but not to internal routes', async () => {
  const args = ['--port', '0', '--data-dir', temporaryDir(onTestFinished), '--members', '1']
  const url = await waitForUrl(start(args, { direct: true, env: { QUORATE_OPEN: 'true' } }))
  const statuses = async (bytes: string) =>
    (await exchange(Number(new URL(url).port), bytes)).statuses
  await Api.at(url).ok('/v3/kv/put', { key: b64('a') })
  expect(await statuses(postRequest('/v3/kv/range', 'Origin: https://app.example'))).toBe('200')
  expect(await statuses(withHost(postRequest('/v3/kv/range'), 'kv.example'))).toBe('200')
  expect(await statuses(withHost(postRequest('/default/m1'), 'peer.quorate.internal'))).toBe('404')
  expect(await statuses(withHost(upgradeRequest('/default/m1'), 'peer.quorate.internal'))).toBe(
    '404',
  )
})
