/** What a client may do to the port, and nobody else should notice. */
import { once } from 'node:events'
import { connect } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { settle } from '../../../test/harness/event-loop.ts'
import { frame } from './client.ts'
import { ECHO, fakeProxy } from './fake.ts'

const PATIENT = { timeout: 30_000, interval: 1 }

// Without the mend this process never gets to anything again.
test('who begins as HTTP/2 does, and says no more, holds up nobody', async () => {
  const { server, port } = await fakeProxy(ECHO)
  const accepted = once(server, 'connection')
  const socket = connect(port, '127.0.0.1')
  onTestFinished(() => void socket.destroy())
  socket.write('P')
  const [inPort] = await accepted
  await expect.poll(() => inPort.bytesRead, PATIENT).toBe(1)
  expect((await fetch(`http://127.0.0.1:${port}/version`)).status).toBe(200)
  socket.write('RI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\x04\0\0\0\0\0')
  const [settings] = await once(socket, 'data')
  expect((settings as Buffer)[3]).toBe(4)
})

test.each([
  ['says nothing', ''],
  ['has begun a request', 'POST /v3'],
  ['speaks HTTP/2', 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\x04\0\0\0\0\0'],
])('a client that %s and leaves is gone', async (_, bytes) => {
  const { server, port } = await fakeProxy(ECHO)
  const socket = connect(port, '127.0.0.1')
  socket.on('data', () => {})
  await once(socket, 'connect')
  socket.write(bytes)
  const count = () => new Promise((resolve) => server.getConnections((_, n) => resolve(n)))
  await expect.poll(count, PATIENT).toBe(1)
  await settle()
  // As where its process is killed.
  socket.end()
  await expect.poll(count, PATIENT).toBe(0)
})

test('a message that is none ends its call alone', async () => {
  const client = (await fakeProxy(ECHO)).client()
  for (const path of ['etcdserverpb.Lease/LeaseKeepAlive', 'grpc.health.v1.Health/Check']) {
    const call = client.open(`/${path}`)
    call.stream.end(frame(Buffer.of(0x0a, 0xff)))
    expect(await call.ended).toMatchObject({ code: 13 })
  }
})

test('what follows a plain call is passed on once, though its client sends no more', async () => {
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
  const [inPort] = await accepted
  socket.write('early')
  await expect.poll(() => inPort.bytesRead, PATIENT).toBe(head.length + 'early'.length)
  upstream.write('HTTP/1.1 101 OK\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n')
  socket.write('late')
  expect(String((await once(upstream, 'data'))[0])).toMatch(/^early/)
})
