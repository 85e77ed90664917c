/** A client that disconnects at any point or sends garbage affects only its own connection. */
// @module-tag slow
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { settle, stopTimers, turns } from '../../../test/harness/event-loop.ts'
import { rounds } from '../../../test/harness/seed.ts'
import { createProxy } from '../src/index.ts'
import { Client, frame, noise } from './client.ts'
import { ECHO, fakeProxy } from './fake.ts'

test('delivers an error response while the request is still being sent', async () => {
  const dir = mkdtempSync(join(tmpdir(), 'quorate-proxy-'))
  const path = join(dir, 'socket')
  let connections = 0
  const cluster = createServer({ pauseOnConnect: true }, () => connections++).listen(path)
  await once(cluster, 'listening')
  const url = new URL('http://127.0.0.1')
  const { server, close } = createProxy({ url, socketPath: path })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  onTestFinished(() => {
    close()
    cluster.close()
    rmSync(dir, { recursive: true })
  })
  stopTimers()
  for (let i = 0; i < 10; i++) {
    const socket = connect((server.address() as AddressInfo).port, '127.0.0.1')
    let response = ''
    socket.on('error', () => {})
    socket.on('data', (bytes) => {
      response += bytes
    })
    socket.write('POST / HTTP/1.1\r\nConnection: close\r\nContent-Length: 9999\r\n\r\na')
    const connected = once(cluster, 'connection')
    // The proxy waits briefly for the rest of a small body before it connects to the cluster.
    while (connections === i) await turns(10).then(() => vi.advanceTimersByTimeAsync(100))
    const [upstream] = (await connected) as [Socket]
    await settle()
    // The proxy receives more of the request and the whole response in the same event loop turn.
    // The cluster closes without reading the request, as workerd does when the headers are too
    // long.
    socket.write('a'.repeat(1000))
    upstream.write('HTTP/1.1 431 No\r\n\r\n')
    upstream.destroy()
    await once(socket, 'close')
    expect(response).toContain('431')
  }
})

test('survives clients that disconnect mid-call or send garbage', async () => {
  const { port } = await fakeProxy({
    ...ECHO,
    onCall: ({ request, respond }) =>
      void turns(Math.random() * 5).then(() => respond({ message: request ?? null })),
  })
  const paths = ['KV/Put', 'Watch/Watch', 'Lease/LeaseKeepAlive', 'KV/RangeStream']
  const url = `http://127.0.0.1:${port}`
  const preface = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n')
  const settings = Buffer.of(0, 0, 0, 4, 0, 0, 0, 0, 0)
  const message = frame(Buffer.concat([Buffer.of(0x7a, 0x88, 0x27), noise(5000)]))
  for (let i = 0; i < rounds(60, 200); i++) {
    if (i % 2 === 0) {
      const socket = connect(port, '127.0.0.1')
      socket.on('error', () => {})
      const junk = noise(Math.floor(Math.random() * 300))
      const prefix = [Buffer.alloc(0), preface.subarray(0, i % 24), preface][i % 3] ?? preface
      socket.write(Buffer.concat([prefix, i % 3 === 2 ? settings : Buffer.alloc(0), junk]))
      await turns(Math.random() * 10)
      if (i % 4 === 0) socket.resetAndDestroy()
      else socket.destroy()
      continue
    }
    const client = new Client(url)
    const calls = Array.from({ length: 10 }, (_, n) =>
      client.open(`/etcdserverpb.${paths[n % paths.length]}`),
    )
    for (const call of calls) call.stream.write(message)
    for (const call of calls) if (Math.random() < 0.5) call.stream.end()
    await turns(Math.random() * 15)
    for (const call of calls) if (Math.random() < 0.5) call.stream.close(8)
    if (i % 4 === 1) client.close()
    else void turns(10).then(() => client.close())
  }
  const client = new Client(url)
  onTestFinished(() => client.close())
  const { code, messages } = await client.call('/etcdserverpb.KV/Put', Buffer.from('still here'))
  expect([code, messages.map(String)]).toEqual([0, ['still here']])
  expect(await (await fetch(url)).text()).toMatch(/^GET \/ /)
})

/**
 * Sends twenty messages, each with a 1 MiB string field. Returns a function that counts those
 * flushed so far.
 */
function flood(client: Client, path: string): () => number {
  const { stream } = client.open(path, { 'grpc-timeout': '1H' })
  const message = frame(
    Buffer.concat([Buffer.of(0x12, 0x80, 0x80, 0x40), Buffer.alloc(2 ** 20, 'a')]),
  )
  let flushed = 0
  for (let i = 0; i < 20; i++) stream.write(message, () => flushed++)
  return () => flushed
}

test('applies backpressure to a request stream until a session is open', async () => {
  const held: (() => void)[] = []
  const { client, messages, until } = await fakeProxy({
    onUpgrade: (_, __, accept) => held.push(accept),
  })
  const flushed = flood(client(), '/etcdserverpb.Lease/LeaseKeepAlive')
  const accept = await until(() => held[0])
  await settle(flushed)
  expect(flushed()).toBeLessThan(5)

  accept()
  const forwarded = () =>
    messages.flatMap((message) => [...(message.calls ?? []), ...(message.requests ?? [])])
  await until(() => forwarded().length >= 20)
  expect(forwarded()).toHaveLength(20)
})

test('stops reading an Authenticate call while its first request is pending', async () => {
  const { client, requests, until } = await fakeProxy()
  const flushed = flood(client(), '/etcdserverpb.Auth/Authenticate')
  await until(() => requests[0])
  await settle(flushed)
  expect(requests).toHaveLength(1)
})

test('rejects a health watch with more than one request', async () => {
  const client = (await fakeProxy()).client()
  const watch = client.open('/grpc.health.v1.Health/Watch')
  for (let i = 0; i < 100; i++) watch.send(Buffer.alloc(0))
  expect(await watch.ended).toMatchObject({ code: 13 })
  expect(watch.messages).toEqual([])
})
