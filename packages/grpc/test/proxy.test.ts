/** A misbehaving client does not affect other clients of the proxy. */
import { once } from 'node:events'
import { connect } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { settle } from '../../../test/harness/event-loop.ts'
import { frame } from './client.ts'
import { ECHO, fakeProxy } from './fake.ts'

const POLL = { timeout: 30_000, interval: 1 }

// A regression here blocks the event loop forever.
test('a client that sends a partial HTTP/2 preface does not block others', async () => {
  const { server, port } = await fakeProxy(ECHO)
  const accepted = once(server, 'connection')
  const socket = connect(port, '127.0.0.1')
  onTestFinished(() => void socket.destroy())
  socket.write('P')
  const [serverSocket] = await accepted
  await expect.poll(() => serverSocket.bytesRead, POLL).toBe(1)
  expect((await fetch(`http://127.0.0.1:${port}/version`)).status).toBe(200)
  socket.write('RI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\x04\0\0\0\0\0')
  const [settings] = await once(socket, 'data')
  expect((settings as Buffer)[3]).toBe(4)
})

test.each([
  ['sends nothing', ''],
  ['sends a partial request', 'POST /v3'],
  ['sends the HTTP/2 preface', 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\x04\0\0\0\0\0'],
])('closes the connection of a client that %s and disconnects', async (_, bytes) => {
  const { server, port } = await fakeProxy(ECHO)
  const socket = connect(port, '127.0.0.1')
  socket.on('data', () => {})
  await once(socket, 'connect')
  socket.write(bytes)
  const count = () => new Promise((resolve) => server.getConnections((_, n) => resolve(n)))
  await expect.poll(count, POLL).toBe(1)
  await settle()
  // This is what happens when the client's process is killed.
  socket.end()
  await expect.poll(count, POLL).toBe(0)
})

test('a malformed message ends only its own call', async () => {
  const client = (await fakeProxy(ECHO)).client()
  for (const path of ['etcdserverpb.Lease/LeaseKeepAlive', 'grpc.health.v1.Health/Check']) {
    const call = client.open(`/${path}`)
    call.stream.end(frame(Buffer.of(0x0a, 0xff)))
    expect(await call.ended).toMatchObject({ code: 13 })
  }
})

test('relays a request pipelined after a simple call at most once if the client half-closes', async () => {
  const { requests, port, raw } = await fakeProxy(ECHO)
  await (await fetch(`http://127.0.0.1:${port}/v3/kv/range`, { method: 'POST', body: '{}' })).text()
  const { socket, received } = raw('')
  const request = (path: string, header: string) =>
    `POST ${path} HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: 2\r\n${header}\r\n{}`
  socket.end(request('/v3/kv/range', '') + request('/v3/kv/put', 'X-Other: 1\r\n'))
  await received
  await settle()
  expect(requests.filter(({ request }) => request.url === '/v3/kv/put').length).toBeLessThan(2)
})

test('bytes that a client sends before its upgrade is accepted are not lost', async () => {
  const { cluster, server, port } = await fakeProxy({ onUpgrade: () => {} })
  const accepted = once(server, 'connection')
  const socket = connect(port, '127.0.0.1').on('error', () => {})
  onTestFinished(() => void socket.destroy())
  const head =
    'GET /v3/watch HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n'
  socket.write(head)
  const [, upstream] = await once(cluster, 'upgrade')
  const [serverSocket] = await accepted
  socket.write('early')
  await expect.poll(() => serverSocket.bytesRead, POLL).toBe(head.length + 'early'.length)
  upstream.write('HTTP/1.1 101 OK\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n')
  socket.write('late')
  expect(String((await once(upstream, 'data'))[0])).toMatch(/^early/)
})
