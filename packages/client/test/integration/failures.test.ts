/** What becomes of calls when endpoints, wires and tokens fail. */
import { afterAll, beforeAll, describe, expect, type TestContext, test, vi } from 'vitest'
import { type ConnectOptions, connect } from '../../src/index.ts'
import { AuthEnable, RoleAdd, UserAdd, UserGrantRole } from '../../src/rpc.ts'
import { rejection } from './rejection.ts'
import { clusters, type Server, startQuorateWithAuth } from './servers.ts'
import { Wire } from './wire.ts'

vi.setConfig({ maxConcurrency: 20 })

/** Not a port that was free a moment ago: a wire or an etcd may be given that one. */
const NOBODY = 'http://127.0.0.1:2'

async function wireTo({ url }: Server, { onTestFinished }: TestContext): Promise<Wire> {
  const wire = await Wire.to(url)
  onTestFinished(() => wire.close())
  return wire
}

describe.concurrent.each(clusters)('$name', ({ name, start }) => {
  let server: Server
  beforeAll(async () => {
    server = await start()
  })
  afterAll(() => server.stop())

  test('where one endpoint is down the next is asked, for writes too', async () => {
    const asked: string[] = []
    const noted: ConnectOptions['fetch'] = (url, init) => {
      asked.push(new URL(url).origin)
      return fetch(url, init)
    }
    const q = connect({ urls: [NOBODY, server.url], fetch: noted })
    await q.put('failover', '1')
    const other = connect({ urls: [NOBODY, server.url] })
    expect(await other.get('failover').text()).toBe('1')
    // It stays with the one that has answered.
    asked.length = 0
    await q.get('failover')
    expect(asked).toEqual([new URL(server.url).origin])
  })

  test('an endpoint that says nothing is left after a third of the time', async (context) => {
    const wire = await wireTo(server, context)
    wire.state = 'silent'
    // The endpoint that answers has a third too, and needs it on a busy machine.
    const client = () => connect({ urls: [wire.url, server.url], timeout: 9000 })
    const write = async () => {
      if (name === 'Quorate') return client().put('silent', '1')
      // An etcd may have done it, and knows no names of requests.
      const error = await rejection(client().put('silent', '1', { timeout: 1500 }))
      return expect(error.outcome).toBe('unknown')
    }
    await Promise.all([client().get('silent'), write()])
  })

  test('a write whose answer is lost is done once, or its outcome is unknown', async (context) => {
    const { expect } = context
    const wire = await wireTo(server, context)
    const q = connect({ url: wire.url })
    const direct = connect({ url: server.url })
    await q.get('lost')
    wire.state = 'deaf'
    const call = q.put('lost', 'x')
    // Others may see the key before the answer has come to the wire.
    await expect.poll(() => wire.losses).toBeGreaterThan(0)
    await expect.poll(() => direct.get('lost')).not.toBeNull()
    wire.state = 'open'
    if (name === 'Quorate') expect((await call).revision).toBeGreaterThan(0n)
    else expect(await rejection(call)).toMatchObject({ outcome: 'unknown', code: 'UNAVAILABLE' })
    expect((await direct.get('lost'))?.version).toBe(1)
  })
})

describe.concurrent.each(clusters)('$name with auth', ({ name, start }) => {
  let server: Server
  const password = 'a good password'
  beforeAll(async () => {
    if (name === 'Quorate') {
      server = await startQuorateWithAuth(password)
      return
    }
    server = await start()
    const q = connect({ url: server.url })
    await q.call(UserAdd, { name: 'root', password })
    await q.call(RoleAdd, { name: 'root' })
    await q.call(UserGrantRole, { user: 'root', role: 'root' })
    await q.call(AuthEnable, {})
  })
  afterAll(() => server.stop())

  /** A client whose calls are counted, and whose tokens can be spoilt on the way. */
  function watched(options: ConnectOptions) {
    const seen = { logins: 0, spoilt: false }
    const counted: ConnectOptions['fetch'] = (url, init) => {
      if (url.endsWith('/authenticate')) seen.logins++
      const headers = new Headers(init.headers)
      if (seen.spoilt && headers.has('authorization')) headers.set('authorization', 'old.1')
      seen.spoilt = false
      return fetch(url, { ...init, headers })
    }
    return { seen, q: connect({ url: server.url, fetch: counted, ...options }) }
  }

  test('logs in once, and again when its token has ended', async () => {
    const { q, seen } = watched({ username: 'root', password })
    await Promise.all([q.put('a', '1'), q.get('a'), q.get('b')])
    expect(seen.logins).toBe(1)
    seen.spoilt = true
    expect(await q.get('a').text()).toBe('1')
    expect(seen.logins).toBe(2)
    seen.spoilt = true
    await q.put('a', '2')
    expect((await q.get('a'))?.version).toBe(2)
  })

  test('a token may come from elsewhere, and its source is asked again', async () => {
    const response = await fetch(`${server.url}/v3/auth/authenticate`, {
      method: 'POST',
      body: JSON.stringify({ name: 'root', password }),
    })
    const { token } = (await response.json()) as { token: string }
    const { q, seen } = watched({ token })
    await q.get('a')
    seen.spoilt = true
    expect((await rejection(q.get('a'))).code).toBe('UNAUTHENTICATED')
    const asked: string[] = []
    const source = () => {
      asked.push(token)
      return asked.length === 1 ? 'old.1' : token
    }
    await watched({ token: source }).q.get('a')
    expect(asked.length).toBe(2)
  })

  test('a wrong password is refused at once', async () => {
    const { q, seen } = watched({ username: 'root', password: 'wrong' })
    const error = await rejection(q.get('a'))
    expect([error.code, error.outcome]).toEqual(['INVALID_ARGUMENT', 'not done'])
    expect(seen.logins).toBe(1)
  })
})
