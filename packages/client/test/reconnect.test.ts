/** Watches, leases and observers survive the end of their streams, on every transport. */
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { connect } from '../src/index.ts'
import { LeaseKeepAlive } from '../src/rpc.ts'
import { ExpiringServer, TRANSPORTS } from './expiring-server.ts'
import { advanceTo, useVirtualTime } from './scripted.ts'

useVirtualTime()

/** Lets the client finish what it can without the clock advancing by more than `ms`. */
async function settle(ms = 0): Promise<void> {
  await vi.advanceTimersByTimeAsync(ms)
}

async function setUp(transport: (typeof TRANSPORTS)[number]) {
  const server = new ExpiringServer()
  const q = server.connect(transport)
  onTestFinished(() => q.close())
  // If the client uses a session, this call waits for it.
  await q.get('none')
  return { server, q }
}

describe.each(TRANSPORTS)('via %s', (transport) => {
  test.each(['expire', 'drain'] as const)('a watch gets each event once: %s', async (end) => {
    const { server, q } = await setUp(transport)
    const seen: string[] = []
    void (async () => {
      for await (const { entry } of await q.watch('k')) seen.push(entry?.text() ?? '')
    })()
    await settle()
    expect(server.watches).toEqual([transport === 'binding' ? 'session' : transport])
    const written: string[] = []
    // The first stream ends before it has carried an event.
    for (const round of [1, 2, 3]) {
      server[end]()
      server.put('k', `gap ${round}`)
      await settle(31_000)
      server.put('k', `live ${round}`)
      await settle()
      written.push(`gap ${round}`, `live ${round}`)
    }
    expect(seen).toEqual(written)
    expect(server.watches.length).toBeGreaterThan(1)
  })

  test('an observer sees what was proclaimed while it had no stream', async () => {
    const { server, q } = await setUp(transport)
    server.put('e/1', 'first')
    const seen: unknown[] = []
    void (async () => {
      for await (const leader of q.election('e').observe()) seen.push(leader?.text())
    })()
    await settle()
    server.expire()
    server.put('e/1', 'second')
    server.put('e/1', 'third')
    await settle(1000)
    expect(seen).toEqual(['first', 'second', 'third'])
  })

  test('a keepalive that fails with streamExpired is retried at once', async () => {
    const { server, q } = await setUp(transport)
    const lease = await q.lease(9)
    server.expiringKeepAlives = 1
    await settle(10_000)
    expect(server.renewals).toEqual([3050, 6000, 9000])
    expect(lease.lost.aborted).toBe(false)
  })
})

test('a keepalive that waits in a draining session moves to a new one at once', async () => {
  const { server, q } = await setUp('session')
  const lease = await q.lease(9)
  server.exhaust()
  await advanceTo(3100)
  server.drain()
  await settle(1000)
  expect(server.renewals).toEqual([3150])
  await advanceTo(60_000)
  expect(lease.lost.aborted).toBe(false)
  expect(server.sessionCount).toBe(2)
})

test('a session in which a call has expired gets no more calls', async () => {
  const { server, q } = await setUp('session')
  await q.lease(9)
  server.expiringKeepAlives = 1
  await settle(4000)
  expect([server.renewals, server.sessionCount]).toEqual([[3050], 2])
})

test('a raw keepalive stream ends with streamExpired when its session drains', async () => {
  const { server, q } = await setUp('session')
  const listener = { onMessage: vi.fn(), onEnd: vi.fn() }
  await q.open(LeaseKeepAlive, { ID: 7n }, new AbortController().signal, listener)
  await settle()
  server.drain()
  await settle()
  expect(listener.onEnd.mock.calls).toMatchObject([[{ reason: 'streamExpired', retryable: true }]])
})

test('a keepalive over a binding opens no session', async () => {
  const { server, q } = await setUp('binding')
  await q.lease(9)
  await settle(3000)
  expect([server.renewals, server.sessionCount]).toEqual([[3000], 0])
})

test('an expired stream is reopened at the same endpoint', async () => {
  const server = new ExpiringServer()
  const hosts: string[] = []
  const fetch = (url: string, init: RequestInit) => {
    hosts.push(new URL(url).host)
    return server.fetch(url, init)
  }
  const q = connect({ urls: ['http://a.test', 'http://b.test'], fetch })
  onTestFinished(() => q.close())
  server.expiringKeepAlives = 1
  await q.lease(9)
  await settle(4000)
  expect([server.renewals, new Set(hosts)]).toEqual([[3000], new Set(['a.test'])])
})
