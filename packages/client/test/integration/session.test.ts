/** When the client opens a session, which calls use it, and how it recovers from failures. */
import { setImmediate } from 'node:timers/promises'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { sharedCluster } from '../../../../test/harness/shared-deployment.ts'
import { type Client, connect } from '../../src/index.ts'
import { Authenticate, UserAdd, UserChangePassword, UserGrantRole } from '../../src/rpc.ts'
import { connectVia, type ViaOptions } from '../connect-via.ts'
import { type Server, startEtcd, startQuorateWithAuth } from './servers.ts'
import { Wire } from './wire.ts'

const password = 'a good password'
let url: string
/** A deployment used only by this file. It requires authentication. */
let secured: Server
let etcd: Server
beforeAll(async () => {
  ;[{ url }, secured, etcd] = await Promise.all([
    sharedCluster(),
    startQuorateWithAuth(password),
    startEtcd(),
  ])
})
afterAll(() => Promise.all([secured.stop(), etcd.stop()]))

interface Seen {
  /** The last path segment of each HTTP call. */
  calls: string[]
  readonly sockets: WebSocket[]
  /** The number of binary messages sent. */
  messages: number
}

function client(url: string, options: Omit<ViaOptions, 'url'> = {}): { q: Client; seen: Seen } {
  const seen: Seen = { calls: [], sockets: [], messages: 0 }
  class CountingWebSocket extends WebSocket {
    constructor(target: string, protocols: string[]) {
      super(target, protocols)
      seen.sockets.push(this)
    }
    override send(data: Parameters<WebSocket['send']>[0]): void {
      if (typeof data !== 'string') seen.messages++
      super.send(data)
    }
  }
  const q = connectVia({
    url,
    fetch: (target, init) => {
      seen.calls.push(target.replace(/.*\//, ''))
      return fetch(target, init)
    },
    WebSocket: CountingWebSocket,
    ...options,
  })
  onTestFinished(() => q.close())
  return { q, seen }
}

/**
 * Reads until a call goes through a session. Calls wait one second for a session, then fall back to
 * HTTP.
 */
async function awaitSession(q: Client, seen: Seen): Promise<void> {
  const read = () => q.get('none').then(() => seen.messages)
  await expect.poll(read).toBeGreaterThan(0)
  seen.calls = seen.calls.filter((call) => call !== 'range')
}

test('sends all calls of one tick in one message', async () => {
  const { q, seen } = client(url, { session: true })
  await awaitSession(q, seen)
  await q.put('together', '1')
  const { messages } = seen
  const results = await Promise.all(Array.from({ length: 200 }, () => q.get('together').text()))
  expect(new Set(results)).toEqual(new Set(['1']))
  expect(seen.messages - messages).toBe(1)
  expect(seen.calls).toEqual(['version'])
})

test('does not open a session to etcd', async () => {
  const { q, seen } = client(etcd.url, { session: true })
  for (let i = 0; i < 50; i++) await q.put('a', String(i))
  expect(seen.sockets.length).toBe(0)
})

test('neither duplicates nor loses writes when the session breaks repeatedly', async () => {
  const wire = await Wire.to(url)
  onTestFinished(() => wire.close())
  const { q, seen } = client(wire.url, { session: true })
  const put = (count: number) => Array.from({ length: count }, () => q.put('counted', ''))
  await q.put('counted', 'first')
  for (let round = 0; round < 6; round++) {
    seen.messages = 0
    await awaitSession(q, seen)
    const first = put(15)
    await Promise.race(first)
    // These writes are in flight when the connection breaks.
    const second = put(15)
    await setImmediate()
    await setImmediate()
    wire.cut()
    await Promise.all([...first, ...second, ...put(20)])
  }
  expect((await q.get('counted'))?.version).toBe(301)
  expect(seen.sockets.length).toBeGreaterThan(1)
})

test('retries on another transport if the session goes silent', async () => {
  const wire = await Wire.to(url)
  onTestFinished(() => wire.close())
  const { q, seen } = client(wire.url, { session: true })
  await awaitSession(q, seen)
  await q.put('silent', '1')
  wire.state = 'silent'
  const call = q.put('silent', '2', { timeout: 6000 })
  await expect.poll(() => wire.losses).toBeGreaterThan(0)
  wire.state = 'open'
  // The wire dropped the first attempt, so the server never responds to it.
  await call
  expect((await q.get('silent'))?.version).toBe(2)
})

test('a session carries large values and many of them at once', async () => {
  // Not on the shared deployment: writing this much would stall other test files.
  const { q } = client(secured.url, { username: 'root', password, session: true, timeout: 50_000 })
  const value = new Uint8Array(900_000).map((_, i) => i & 255)
  await Promise.all(Array.from({ length: 12 }, (_, i) => q.put(`large/${i}`, value)))
  const results = await q.getAll({ prefix: 'large/' })
  expect(results.length).toBe(12)
  for (const entry of results) expect(Buffer.compare(entry.value, value)).toBe(0)
})

test.each([true, false])(
  'a new password ends the watch of a thief (session: %s)',
  async (session) => {
    const root = connect({ url: secured.url, username: 'root', password })
    const name = `robbed-${session}`
    await root.call(UserAdd, { name, password })
    await root.call(UserGrantRole, { user: name, role: 'root' })
    const logIn = async (password: string) =>
      (await root.call(Authenticate, { name, password })).token
    let current = password
    const outcomes = []
    for (const login of [
      { username: name, password },
      { token: await logIn(password) },
      { token: () => logIn(current) },
    ]) {
      const watcher = await client(secured.url, { ...login, session }).q.watch(name)
      const next = watcher[Symbol.asyncIterator]().next()
      outcomes.push(next.then(({ value }) => value.entry.text()).catch(({ reason }) => reason))
    }
    current = 'a better password'
    await root.call(UserChangePassword, { name, password: current })
    await root.put(name, 'secret')
    expect(await Promise.all(outcomes)).toEqual(['authFailed', 'invalidAuthToken', 'secret'])
  },
)

test('a session continues with a new token when the old one is invalidated', async () => {
  const root = connect({ url: secured.url, username: 'root', password })
  await root.call(UserAdd, { name: 'ann', password })
  await root.call(UserGrantRole, { user: 'ann', role: 'root' })
  const { q, seen } = client(secured.url, { username: 'ann', password, session: true })
  await awaitSession(q, seen)
  await q.put('a', '1')
  const watcher = await q.watch('a')
  onTestFinished(() => watcher.close())
  // This invalidates all of ann's tokens.
  await root.call(UserChangePassword, { name: 'ann', password })
  await q.put('a', '2')
  expect((await q.get('a'))?.version).toBe(2)
  expect(seen.calls).toEqual(['authenticate', 'version', 'authenticate'])
  expect(seen.sockets.length).toBe(1)
  for await (const { entry } of watcher) {
    expect(entry?.text()).toBe('2')
    break
  }
})
