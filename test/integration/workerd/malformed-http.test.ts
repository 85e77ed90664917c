/** Unusual methods, malformed framing and request smuggling are rejected and change nothing. */
import { beforeAll, describe, expect, test } from 'vitest'
import { Api } from '../../harness/api.ts'
import { b64 } from '../../harness/encoding.ts'
import { type SharedCluster, sharedCluster } from '../../harness/shared-deployment.ts'
import {
  type Case,
  exchange,
  HOST,
  postRequest,
  readClusterState,
  request,
  testCases,
  upgradeRequest,
} from './raw-http.ts'

let cluster: SharedCluster
let port = 0
let before: object

beforeAll(async () => {
  cluster = await sharedCluster()
  port = Number(new URL(cluster.origin).port)
  await Api.at(cluster.url).ok('/v3/kv/put', { key: b64('a'), value: b64('1') })
  before = await readClusterState(Api.at(cluster.url))
})

/** Selects this file's cluster with a header, so that the request line stays as written. */
const send = (bytes: string) =>
  exchange(port, bytes.replace(HOST, `${HOST}\r\nQuorate-Cluster: ${cluster.name}`))

const framed = (headers: string, body: string): string =>
  `POST /v3/kv/range HTTP/1.1\r\n${HOST}\r\n${headers}\r\n\r\n${body}`

const METHODS: readonly Case[] = [
  ...['GET', 'PUT', 'DELETE', 'PATCH', 'TRACE', 'PROPFIND', 'SEARCH'].map(
    (method): Case => [request(`${method} /v3/kv/put`, [], '{"key":"YQ=="}'), '501'],
  ),
  ...['get', 'FOO', 'POSTT', 'LINK'].map(
    (method): Case => [request(`${method} /v3/kv/put`), '501'],
  ),
  [request('GET /v3/kv/put', ['X-HTTP-Method-Override: POST'], '{"key":"YQ=="}'), '501'],
  [upgradeRequest('/v3/kv/put'), '501'],
  [upgradeRequest('/v3/lock/lock'), '501'],
  [upgradeRequest('/v3/auth/enable'), '501'],
  [request('GET /v3/watch', ['Connection: Upgrade', 'Upgrade: h2c']), '501'],
  [request('GET /v3/watch', ['Connection: Upgrade', 'Upgrade: peer']), '501'],
  // The gRPC proxy rejects this one, so it never reaches workerd.
  ['CONNECT door.quorate.internal:80 HTTP/1.1\r\nHost: door.quorate.internal:80\r\n\r\n', '400'],
]

const FRAMES: readonly Case[] = [
  [framed('Content-Length: 2\r\nContent-Length: 40', '{}'), '400'],
  [framed('Content-Length: 2, 40', '{}'), '400'],
  [framed('Content-Length: -1', '{}'), '400'],
  [framed('Content-Length: +2', '{}'), '400'],
  [framed('Content-Length: 0x2', '{}'), '400'],
  [framed('Content-Length: 99999999999999999999', '{}'), '400'],
  [framed('Content-Length : 2', '{}'), '400'],
  [framed('Transfer-Encoding: chunked, identity', '2\r\n{}\r\n0\r\n\r\n'), '400'],
  [framed('Transfer-Encoding: xchunked', '2\r\n{}\r\n0\r\n\r\n'), '400'],
  [
    framed('Transfer-Encoding: chunked\r\nTransfer-Encoding: identity', '2\r\n{}\r\n0\r\n\r\n'),
    '400',
  ],
  [framed('Transfer-Encoding: chunked', '-2\r\n{}\r\n0\r\n\r\n'), '400'],
  [framed('X: a\r\n b\r\nContent-Length: 2', '{}'), '400'],
  [framed('X: a\0b\r\nContent-Length: 2', '{}'), '400'],
  ['POST /v3/kv/range\r\n\r\n', '400'],
  ['GET / HTTP/0.9\r\n\r\n', '400'],
  ['\x16\x03\x01\x02\x00\x01\x00', '400'],
  ['\0\0\0\0', '400'],
  [framed(`X: ${'a'.repeat(1_000_000)}\r\nContent-Length: 2`, '{}'), '431'],
  [
    framed(
      `${Array.from({ length: 20_000 }, (_, i) => `X${i}: a`).join('\r\n')}\r\nContent-Length: 2`,
      '{}',
    ),
    '431',
  ],
  [postRequest(`/v3/${'a'.repeat(100_000)}`), '414'],
  [postRequest('/v3/%zz'), '400'],
  [postRequest('/v3/%ff'), '400'],
  [postRequest('v3/kv/range'), '400'],
]

describe('unsupported methods and upgrades', () => testCases(METHODS, send))
describe('malformed requests', () => testCases(FRAMES, send))

test.each(['a b', 'a%00', '[', 'a:b:c', '127.0.0.1:99999'])(
  "the invalid host %j is a client error on the main port and on a member's port",
  async (host) => {
    const bytes = `GET /version HTTP/1.1\r\nHost: ${host}\r\nConnection: close\r\n\r\n`
    for (const to of [port, port + 2])
      expect((await exchange(to, bytes)).statuses).toMatch(/^4\d\d$/)
  },
)

describe('request smuggling', () => {
  const SMUGGLED = request('GET /v3/smuggled')

  test.each([
    ['Content-Length: 4\r\nTransfer-Encoding: chunked', `0\r\n\r\n${SMUGGLED}`],
    [`Content-Length: ${SMUGGLED.length}`, SMUGGLED],
    ['Transfer-Encoding: chunked', `${SMUGGLED.length.toString(16)}\r\n${SMUGGLED}\r\n0\r\n\r\n`],
  ])('a request inside a body with %j is not executed', async (headers, body) => {
    const { statuses, text } = await send(framed(headers, body))
    expect(statuses).toBe('400')
    expect(text).not.toContain('"Not Found"')
  })

  test('a request after a complete body is pipelined and gets its own response', async () => {
    expect((await send(postRequest('/v3/kv/range') + SMUGGLED)).statuses).toBe('200 404')
  })
})

test('none of these requests changed the cluster', async () => {
  expect(await readClusterState(Api.at(cluster.url))).toEqual(before)
})
