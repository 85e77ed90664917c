/** However many callers there are, each with a token of his own, few sessions stay open for them. */
import { expect, onTestFinished, test } from 'vitest'
import { turns } from '../../../test/harness/event-loop.ts'
import { Cluster } from '../src/cluster.ts'
import type { Caller, Session } from '../src/session.ts'
import { Link } from '../src/upstream.ts'
import { frame } from './client.ts'
import { fakeCluster, fakePort, type Script } from './fake.ts'

const CLIENT = { address: '192.0.2.1', network: '192.0.2.1' }
const RESPOND: Script = { onCall: ({ respond }) => respond() }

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

/** Accepts a session only with the `good` token, after `delay`. `tried` lists every token. */
function guarded(good: string, delay = (_count: number) => turns(10)) {
  const tried: string[] = []
  const script: Script = {
    ...RESPOND,
    async onUpgrade({ headers: { authorization = '' } }, socket, accept) {
      await delay(tried.push(authorization))
      if (authorization === good) accept()
      else socket.end(`HTTP/1.1 401 No\r\nContent-Length: ${NO.length}\r\n\r\n${NO}`)
    },
  }
  return { script, tried }
}

/** Many callers at once, each with a token of his own that is no good. */
function strangers(cluster: Cluster): Promise<unknown> {
  const begun = Array.from({ length: 200 }, (_, i) => call(cluster, `bad ${i}`))
  return Promise.allSettled(begun)
}

async function connected(script: Script) {
  const { url, sessions: open, until } = await fakeCluster(script)
  const cluster = new Cluster(new Link({ url }))
  onTestFinished(() => cluster.close())
  return { cluster, open, until }
}

test('a call that wants a session to itself has one, for as long as it takes', async () => {
  const { cluster, open, until } = await connected(RESPOND)
  const shared = await call(cluster, '')
  const own = await call(cluster, '', true)
  expect(own.session).not.toBe(shared.session)
  expect([own.session.hasRoom, own.code]).toEqual([false, 0])
  await until(() => open.size === 1)
  expect(cluster.session()).toBe(shared.session)
})

test('any number of tokens share one session', async () => {
  const { cluster, open } = await connected(RESPOND)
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
  const { script, tried } = guarded('')
  const { cluster } = await connected(script)
  const bad = strangers(cluster)
  await call(cluster, 'good')
  await bad
  expect(tried).toEqual([''])
})

test('nor where it needs one, once a good one has come', async () => {
  const { script, tried } = guarded('good')
  const { cluster, open, until } = await connected(script)
  const first = await call(cluster, 'good')
  first.session.retire()
  await until(() => open.size === 0)
  const bad = strangers(cluster)
  await call(cluster, 'good')
  await bad
  expect(tried).toEqual(['', 'good', 'good'])
})

test('before that a few are tried at a time', async () => {
  const { cluster, open } = await connected(guarded('good').script)
  const many = Array.from({ length: 200 }, () => call(cluster, 'good'))
  await Promise.all(many)
  expect(open.size).toBeLessThan(20)
})

test.each([
  ['without an error', 0],
  ['as cancelled', 8],
])('and none of a call that its client has ended %s', async (_, code) => {
  const ended = Promise.withResolvers<void>()
  // After ten rejections, the cluster holds all attempts until the client has ended its calls.
  const { script, tried } = guarded('good', (count) => (count > 10 ? ended.promise : turns(1)))
  const port = await fakePort(script)
  const client = port.client()
  const path = '/etcdserverpb.KV/Range'
  const calls = Array.from({ length: 200 }, (_, i) => client.begin(path, { token: `bad ${i}` }))
  for (const { stream } of calls) stream.write(frame(Buffer.alloc(0)))
  await port.until(() => tried.length > 10)
  for (const { stream } of calls) stream.close(code)
  await Promise.all(calls.map((call) => call.ended))
  await client.call('/grpc.health.v1.Health/Check', Buffer.alloc(0))
  ended.resolve()
  expect(await client.call(path, Buffer.alloc(0), { token: 'good' })).toMatchObject({ code: 0 })
  expect(tried.length).toBeLessThan(100)
})
