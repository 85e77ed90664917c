/** Who breaks off anywhere, or sends anything, ends his own connection and nothing else. */
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { mkdtempSync } from 'node:fs'
import { createServer as createCluster, type IncomingMessage } from 'node:http'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { Worker } from 'node:worker_threads'
import { expect, onTestFinished, test } from 'vitest'
import { WebSocketServer } from 'ws'
import { quorate } from '../src/generated/session.js'
import { openPort } from '../src/index.ts'
import { createOpenPort } from '../src/port.ts'
import { Relay } from '../src/relay.ts'
import { GrpcServer, type Handler } from '../src/server.ts'
import { Link } from '../src/upstream.ts'
import { Client, frame } from './client.ts'
import { portBefore } from './fake.ts'

/** Answers each message with itself, later. */
const echo: Handler = (call) => {
  let answered = Promise.resolve()
  const later = (answer: () => void): void => {
    answered = answered.then(() => sleep(Math.random() * 5)).then(answer)
  }
  call.serve({
    kind: 'duplex',
    onMessage: (message) => later(() => call.send(message)),
    onHalfClose: () => later(() => call.end()),
  })
}

async function served(): Promise<number> {
  const behind = createServer((socket) => {
    socket.on('error', () => {})
    socket.end('HTTP/1.1 200 OK\r\nContent-Length: 2\r\nConnection: close\r\n\r\nok')
  })
  await new Promise<void>((resolve) => behind.listen(0, '127.0.0.1', resolve))
  const grpc = new GrpcServer({ Test: { Echo: echo } })
  const url = new URL(`http://127.0.0.1:${(behind.address() as AddressInfo).port}`)
  const relay = new Relay(
    new Link({ url }),
    () => null,
    async () => null,
  )
  const port = createOpenPort(
    (socket) => grpc.accept(socket),
    (socket) => relay.accept(socket),
  )
  await new Promise<void>((resolve) => port.listen(0, '127.0.0.1', resolve))
  onTestFinished(() => {
    grpc.close()
    port.close()
    behind.close()
  })
  return (port.address() as AddressInfo).port
}

/** Answers the first bytes of a request as workerd does headers that are too long, and is gone. */
const REFUSING = `
  const { workerData, parentPort } = require('node:worker_threads')
  require('node:net').createServer((socket) => {
    socket.on('error', () => {})
    socket.once('data', () => {
      socket.pause()
      setTimeout(() => socket.write('HTTP/1.1 431 No\\r\\n\\r\\n', () => socket.destroy()), 20)
    })
  }).listen(workerData, () => parentPort.postMessage('listening'))`

test('a refusal arrives though its request is still coming', async () => {
  const path = join(mkdtempSync(join(tmpdir(), 'quorate-port-')), 'socket')
  const behind = new Worker(REFUSING, { eval: true, workerData: path })
  await once(behind, 'message')
  const url = new URL('http://127.0.0.1')
  const { server: port, close } = openPort({ url, socketPath: path })
  await new Promise<void>((resolve) => port.listen(0, '127.0.0.1', resolve))
  onTestFinished(async () => {
    close()
    await behind.terminate()
  })
  for (let i = 0; i < 10; i++) {
    const socket = connect((port.address() as AddressInfo).port, '127.0.0.1')
    let answer = ''
    socket.on('error', () => {})
    socket.on('data', (bytes) => {
      answer += bytes
    })
    socket.write('POST / HTTP/1.1\r\nConnection: close\r\nContent-Length: 9999\r\n\r\na')
    await sleep(10)
    socket.write('a'.repeat(1000))
    // This process gets no turn until more of the request and all of the answer are there.
    for (const end = performance.now() + 40; performance.now() < end; );
    await once(socket, 'close')
    expect(answer).toContain('431')
  }
})

test('clients that vanish in mid-call, and bytes that are no protocol', async () => {
  const port = await served()
  const url = `http://127.0.0.1:${port}`
  const preface = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n')
  const settings = Buffer.of(0, 0, 0, 4, 0, 0, 0, 0, 0)
  await Promise.all(
    Array.from({ length: 200 }, async (_, i) => {
      if (i % 2 === 0) {
        const socket = connect(port, '127.0.0.1')
        socket.on('error', () => {})
        const junk = randomBytes(Math.floor(Math.random() * 300))
        const begin = [Buffer.alloc(0), preface.subarray(0, i % 24), preface][i % 3] ?? preface
        socket.write(Buffer.concat([begin, i % 3 === 2 ? settings : Buffer.alloc(0), junk]))
        await sleep(Math.random() * 50)
        if (i % 4 === 0) socket.resetAndDestroy()
        else socket.destroy()
        return
      }
      const client = new Client(url)
      const calls = Array.from({ length: 10 }, () => client.begin('/Test/Echo'))
      for (const call of calls) call.stream.write(frame(randomBytes(5000)))
      for (const call of calls) if (Math.random() < 0.5) call.stream.end()
      await sleep(Math.random() * 20)
      for (const call of calls) if (Math.random() < 0.5) call.stream.close(8)
      if (i % 4 === 1) client.close()
      else setTimeout(() => client.close(), 30)
    }),
  )
  const client = new Client(url)
  onTestFinished(() => client.close())
  const { code, messages } = await client.call('/Test/Echo', Buffer.from('still here'))
  expect([code, messages.map(String)]).toEqual([0, ['still here']])
  expect(await (await fetch(url)).text()).toBe('ok')
})

/** Sends twenty messages with one field of a MiB, a text; how many have left. */
function flood(port: number, path: string): () => number {
  const client = new Client(`http://127.0.0.1:${port}`)
  onTestFinished(() => client.close())
  const { stream } = client.begin(path, { 'grpc-timeout': '1H' })
  const message = frame(
    Buffer.concat([Buffer.of(0x12, 0x80, 0x80, 0x40), Buffer.alloc(2 ** 20, 'a')]),
  )
  let left = 0
  for (let i = 0; i < 20; i++) stream.write(message, () => left++)
  return () => left
}

test('what is sent on a stream stays with its client until a session takes it', async () => {
  const cluster = createCluster()
  const asked = once(cluster, 'upgrade')
  const { port } = await portBefore(cluster)
  const left = flood(port, '/etcdserverpb.Lease/LeaseKeepAlive')
  const [request, socket, head] = (await asked) as [IncomingMessage, Socket, Buffer]
  await sleep(500)
  expect(left()).toBeLessThan(5)

  let taken = 0
  new WebSocketServer({ server: cluster }).on('connection', (session) => {
    session.on('message', (data) => {
      const { calls, requests } = quorate.session.ClientMessage.decode(data)
      taken += calls.length + requests.length
    })
  })
  cluster.emit('upgrade', request, socket, head)
  await expect.poll(() => taken, { timeout: 10_000 }).toBe(20)
})

test('a call that logs in is read no further until that is answered', async () => {
  let asked = 0
  const { port } = await portBefore(createCluster(() => void asked++))
  flood(port, '/etcdserverpb.Auth/Authenticate')
  await expect.poll(() => asked, { timeout: 10_000 }).toBe(1)
  await sleep(500)
  expect(asked).toBe(1)
})

test('a health watch takes one request, however many its client sends', async () => {
  const { port } = await portBefore(createCluster())
  const client = new Client(`http://127.0.0.1:${port}`)
  onTestFinished(() => client.close())
  const watch = client.begin('/grpc.health.v1.Health/Watch')
  for (let i = 0; i < 100; i++) watch.send(Buffer.alloc(0))
  expect(await watch.ended).toMatchObject({ code: 13 })
  expect(watch.messages).toEqual([])
})
