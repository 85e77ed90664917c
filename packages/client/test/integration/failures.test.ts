/** Failover, lost responses and token expiry, against real servers. */
import { afterAll, beforeAll, describe, expect, type TestContext, test, vi } from 'vitest'
import { type ConnectOptions, connect } from '../../src/index.ts'
import { AuthEnable, RoleAdd, UserAdd, UserGrantRole } from '../../src/rpc.ts'
import { rejection } from './rejection.ts'
import { clusters, type Server, startQuorateWithAuth } from './servers.ts'
import { Wire } from './wire.ts'

vi.setConfig({ maxConcurrency: 20 })

/**
 * A fixed port on which nothing listens. A recently freed port could be reassigned to a wire or an
 * etcd.
 */
const UNREACHABLE = 'http://127.0.0.1:2'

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

  test('reads and writes fail over if an endpoint is down', async () => {
    const origins: string[] = []
    const recordingFetch: ConnectOptions['fetch'] = (url, init) => {
      origins.push(new URL(url).origin)
      return fetch(url, init)
    }
    const q = connect({ urls: [UNREACHABLE, server.url], fetch: recordingFetch })
    await q.put('failover', '1')
    const other = connect({ urls: [UNREACHABLE, server.url] })
    expect(await other.get('failover').text()).toBe('1')
    // The client sticks with the endpoint that responded.
    origins.length = 0
    await q.get('failover')
    expect(origins).toEqual([new URL(server.url).origin])
  })

  test('fails over from a silent endpoint after a third of the timeout', async (context) => {
    const wire = await wireTo(server, context)
    wire.state = 'silent'
    // The working endpoint also gets a third of the timeout, and needs it on a busy machine.
    const client = () => connect({ urls: [wire.url, server.url], timeout: 9000 })
    const write = async () => {
      if (name === 'Quorate') return client().put('silent', '1')
      // etcd has no idempotency keys, so a write that it may have applied cannot be retried.
      const error = await rejection(client().put('silent', '1', { timeout: 1500 }))
      return expect(error.outcome).toBe('unknown')
    }
    await Promise.all([client().get('silent'), write()])
  })

  test('a write whose response is lost is applied once, or reports an unknown outcome', async (context) => {
    const { expect } = context
    const wire = await wireTo(server, context)
    const q = connect({ url: wire.url })
    const direct = connect({ url: server.url })
    await q.get('lost')
    wire.state = 'dropResponses'
    const call = q.put('lost', 'x')
    // Other clients may see the key before the response has reached the wire.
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

  /** Creates a client that counts its logins and can corrupt the token of its next request. */
  function instrumentedClient(options: ConnectOptions) {
    const seen = { logins: 0, corruptNextToken: false }
    const countingFetch: ConnectOptions['fetch'] = (url, init) => {
      if (url.endsWith('/authenticate')) seen.logins++
      const headers = new Headers(init.headers)
      if (seen.corruptNextToken && headers.has('authorization'))
        headers.set('authorization', 'old.1')
      seen.corruptNextToken = false
      return fetch(url, { ...init, headers })
    }
    return { seen, q: connect({ url: server.url, fetch: countingFetch, ...options }) }
  }

  test('logs in once, and again when its token is rejected', async () => {
    const { q, seen } = instrumentedClient({ username: 'root', password })
    await Promise.all([q.put('a', '1'), q.get('a'), q.get('b')])
    expect(seen.logins).toBe(1)
    seen.corruptNextToken = true
    expect(await q.get('a').text()).toBe('1')
    expect(seen.logins).toBe(2)
    seen.corruptNextToken = true
    await q.put('a', '2')
    expect((await q.get('a'))?.version).toBe(2)
  })

  test('accepts an external token, and calls a token provider again after a rejection', async () => {
    const response = await fetch(`${server.url}/v3/auth/authenticate`, {
      method: 'POST',
      body: JSON.stringify({ name: 'root', password }),
    })
    const { token } = (await response.json()) as { token: string }
    const { q, seen } = instrumentedClient({ token })
    await q.get('a')
    seen.corruptNextToken = true
    expect((await rejection(q.get('a'))).code).toBe('UNAUTHENTICATED')
    const issued: string[] = []
    const provider = () => {
      issued.push(token)
      return issued.length === 1 ? 'old.1' : token
    }
    await instrumentedClient({ token: provider }).q.get('a')
    expect(issued.length).toBe(2)
  })

  test('does not retry a wrong password', async () => {
    const { q, seen } = instrumentedClient({ username: 'root', password: 'wrong' })
    const error = await rejection(q.get('a'))
    expect([error.code, error.outcome]).toEqual(['INVALID_ARGUMENT', 'not done'])
    expect(seen.logins).toBe(1)
  })
})
