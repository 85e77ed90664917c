/** However many callers there are, each with a token of his own, few sessions stay open for them. */
import { once } from 'node:events'
import { createServer, type Server } from 'node:http'
import type { AddressInfo, Server as NetServer } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { WebSocketServer } from 'ws'
import { Cluster } from '../src/cluster.ts'
import { quorate } from '../src/generated/session.js'
import { openPort } from '../src/index.ts'
import type { Caller, Session } from '../src/session.ts'
import { Link } from '../src/upstream.ts'
import { Client, frame } from './client.ts'

const { ClientMessage, ServerMessage } = quorate.session
const CLIENT = { address: '192.0.2.1', network: '192.0.2.1' }
const PATIENT = { timeout: 10_000 }

/** Answers every call of every session at once. */
async function answering(): Promise<{ readonly server: Server; readonly open: Set<unknown> }> {
  const server = createServer()
  const sockets = new WebSocketServer({ server })
  const open = new Set<unknown>()
  sockets.on('connection', (socket) => {
    open.add(socket)
    socket.on('close', () => open.delete(socket))
    socket.on('message', (data) => {
      const answers = ClientMessage.decode(data).calls.map(({ id }) => ({ call: id ?? 0 }))
      if (answers.length > 0) socket.send(ServerMessage.encode({ answers }).finish())
    })
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return { server, open }
}

const callerOf = (token: string): Caller => ({ client: CLIENT, token: () => token })

/** Makes a call, and resolves with its session and its code. */
function call(cluster: Cluster, token: string, alone = false) {
  const wish = { alone, giveUpAt: Date.now() + 30_000, signal: new AbortController().signal }
  return new Promise<{ session: Session; code: number }>((resolve, reject) => {
    const begin = (session: Session) =>
      session.call({ method: 1 }, callerOf(token), {
        onMessage: () => {},
        onEnd: ({ code }) => resolve({ session, code }),
        onCut: reject,
        onFailure: reject,
      })
    cluster.withSession(callerOf(token), wish, begin).catch(reject)
  })
}

const NO = JSON.stringify({ code: 16, message: 'etcdserver: invalid auth token' })

/** Lets in who has one of these tokens alone, and some time later; `tried`: those that have come. */
async function guarded(...good: readonly string[]) {
  const { server: behind, open } = await answering()
  onTestFinished(() => void behind.close())
  const tried: string[] = []
  const server = createServer()
  server.on('upgrade', (request, socket, head) => {
    const { authorization = '' } = request.headers
    tried.push(authorization)
    setTimeout(() => {
      if (good.includes(authorization)) behind.emit('upgrade', request, socket, head)
      else socket.end(`HTTP/1.1 401 No\r\nContent-Length: ${NO.length}\r\n\r\n${NO}`)
    }, 5)
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return { cluster: clusterOf(server), url: urlOf(server), open, tried }
}

/** Many callers at once, each with a token of his own that is no good. */
function strangers(cluster: Cluster): Promise<unknown> {
  const begun = Array.from({ length: 200 }, (_, i) => call(cluster, `bad ${i}`))
  return Promise.allSettled(begun)
}

function urlOf(server: NetServer): URL {
  return new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}`)
}

function clusterOf(server: Server): Cluster {
  const cluster = new Cluster(new Link({ url: urlOf(server) }))
  onTestFinished(() => {
    cluster.close()
    server.close()
  })
  return cluster
}

test('a call that wants a session to itself has one, for as long as it takes', async () => {
  const { server, open } = await answering()
  const cluster = clusterOf(server)
  const shared = await call(cluster, '')
  const own = await call(cluster, '', true)
  expect(own.session).not.toBe(shared.session)
  expect([own.session.hasRoom, own.code]).toEqual([false, 0])
  await expect.poll(() => open.size, PATIENT).toBe(1)
  expect(cluster.session()).toBe(shared.session)
})

test('any number of tokens share one session', async () => {
  const { server, open } = await answering()
  const cluster = clusterOf(server)
  const sessions = new Set<Session>()
  for (let i = 0; i < 3500; i += 100) {
    const calls = Array.from({ length: 100 }, (_, j) => call(cluster, `token ${i + j}`))
    for (const { session, code } of await Promise.all(calls)) {
      expect(code).toBe(0)
      sessions.add(session)
    }
  }
  expect([sessions.size, open.size]).toEqual([1, 1])
})

test('bad tokens keep nobody waiting where a session needs none', async () => {
  const { cluster, tried } = await guarded('')
  const bad = strangers(cluster)
  await call(cluster, 'good')
  await bad
  expect(tried).toEqual([''])
})

test('nor where it needs one, once a good one has come', async () => {
  const { cluster, open, tried } = await guarded('good')
  const first = await call(cluster, 'good')
  first.session.retire()
  await expect.poll(() => open.size, PATIENT).toBe(0)
  const bad = strangers(cluster)
  await call(cluster, 'good')
  await bad
  expect(tried).toEqual(['', 'good', 'good'])
})

test('before that a few are tried at a time', async () => {
  const { cluster, open } = await guarded('good')
  const many = Array.from({ length: 200 }, () => call(cluster, 'good'))
  await Promise.all(many)
  expect(open.size).toBeLessThan(20)
})

test.each([
  ['without an error', 0],
  ['as cancelled', 8],
])('and none of a call that its client has ended %s', async (_, code) => {
  const { url, tried } = await guarded('good')
  const { server, close } = openPort({ url })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const client = new Client(urlOf(server).href)
  onTestFinished(() => {
    client.close()
    close()
  })
  const path = '/etcdserverpb.KV/Range'
  const calls = Array.from({ length: 200 }, (_, i) => client.begin(path, { token: `bad ${i}` }))
  for (const { stream } of calls) stream.write(frame(Buffer.alloc(0)))
  // Eight more are tried every 5 ms: a fast machine has tried a hundred between two usual looks.
  await expect.poll(() => tried.length, { ...PATIENT, interval: 1 }).toBeGreaterThan(10)
  for (const { stream } of calls) stream.close(code)
  expect(await client.call(path, Buffer.alloc(0), { token: 'good' })).toMatchObject({ code: 0 })
  expect(tried.length).toBeLessThan(100)
})
