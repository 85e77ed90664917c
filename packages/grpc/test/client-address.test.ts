/** Every route through the proxy reports the client's address, and a client cannot forge it. */
import { expect, test } from 'vitest'
import { fakeProxy } from './fake.ts'

const OPTIONS = { secret: 'x'.repeat(32) }
const HEADER = 'quorate-client-token'
const FORGED = `Host: localhost\r\nQuorate-Client-Token: forged\r\n`
const UPGRADE = 'Connection: Upgrade\r\nUpgrade: websocket\r\n'
const EMPTY = Buffer.alloc(0)

const subjectOf = (assertion: unknown): unknown =>
  JSON.parse(Buffer.from(String(assertion).split('.')[1] ?? '', 'base64url').toString()).sub

test('reports the address for gRPC calls, JSON calls and logins', async () => {
  const { client, raw, calls, requests, upgrades, until } = await fakeProxy({}, OPTIONS)
  void client().call('/etcdserverpb.KV/Range', EMPTY, { [HEADER]: 'forged' })
  raw('POST /v3/kv/range HTTP/1.1\r\nHost: localhost\r\nContent-Length: 2\r\n\r\n{}')
  await until(() => calls[1])
  expect(calls.map(({ identity }) => subjectOf(identity?.client))).toEqual([
    '127.0.0.1',
    '127.0.0.1',
  ])
  expect(upgrades.map(({ headers }) => subjectOf(headers[HEADER]))).toEqual(['port'])
  void client().call('/etcdserverpb.Auth/Authenticate', EMPTY, { [HEADER]: 'forged' })
  const { request, response } = await until(() => requests[0])
  expect(subjectOf(request.headers[HEADER])).toBe('127.0.0.1')
  response.end('{}')
})

test.each([
  ['a plain request', ''],
  ['an h2c upgrade request', 'Connection: Upgrade\r\nUpgrade: h2c\r\n'],
])('reports the address for %s and the request pipelined after it', async (_, headers) => {
  const { raw, requests, until } = await fakeProxy({}, OPTIONS)
  raw(`GET /a HTTP/1.1\r\n${FORGED}${headers}\r\nGET /b HTTP/1.1\r\n${FORGED}\r\n`)
  for (const i of [0, 1]) {
    const { request, response } = await until(() => requests[i])
    expect(request.headersDistinct[HEADER]?.map(subjectOf)).toEqual(['127.0.0.1'])
    response.end()
  }
})

test('reports the address for a WebSocket, and forwards nothing after a rejected upgrade', async () => {
  const { raw, cluster } = await fakeProxy({}, OPTIONS)
  const seen = new Promise<readonly [unknown, string]>((resolve) => {
    cluster.removeAllListeners('upgrade').on('upgrade', ({ headers }, socket, head) => {
      let rest = String(head)
      socket.on('data', (bytes) => {
        rest += bytes
      })
      socket.on('error', () => {}).on('end', () => socket.end())
      socket.once('close', () => resolve([subjectOf(headers[HEADER]), rest]))
      socket.write('HTTP/1.1 401 No\r\nContent-Length: 2\r\n\r\nno')
    })
  })
  const { received } = raw(
    `GET /v3/watch HTTP/1.1\r\n${FORGED}${UPGRADE}\r\nGET /b HTTP/1.1\r\n\r\n`,
  )
  expect(await received).toMatch(/^HTTP\/1.1 401[\s\S]*no$/)
  expect(await seen).toEqual(['127.0.0.1', ''])
})
