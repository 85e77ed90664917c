/** The proxy does not multiply the load on a cluster that is failing. */
// @module-tag slow
import { expect, onTestFinished, test, vi } from 'vitest'
import type { Client } from './client.ts'
import { drain, fakeProxy, rejecting, type Script } from './fake.ts'

const PUT = '/etcdserverpb.KV/Put'
const OVERLOADED = { code: 14, message: 'overloaded', reason: 'overloaded' }

test('a session that is rejected because of overload is not requested again', async () => {
  const { client, upgrades } = await fakeProxy(rejecting(OVERLOADED))
  expect(await client().call(PUT, Buffer.of())).toMatchObject({ code: 14 })
  expect(upgrades).toHaveLength(1)
})

test('a call that fails because of overload is not resent if its session is draining', async () => {
  const { client, calls } = await fakeProxy({
    onCall(call) {
      drain(call)
      call.respond({ code: 14, reason: 'overloaded' })
    },
  })
  expect(await client().call(PUT, Buffer.of())).toMatchObject({ code: 14 })
  expect(calls).toHaveLength(1)
})

test('a JSON call that fails because of overload has Retry-After, and is not relayed', async () => {
  const { port, requests } = await fakeProxy(rejecting(OVERLOADED))
  const url = `http://127.0.0.1:${port}/v3/kv/put`
  const { status, headers } = await fetch(url, { method: 'POST', body: '{}' })
  expect([status, headers.get('retry-after'), requests.length]).toEqual([503, '1', 0])
})

test('a JSON write has an unknown outcome if its retry is rejected because of overload', async () => {
  let upgrades = 0
  const { port } = await fakeProxy({
    onCall: ({ socket }) => socket.terminate(),
    onUpgrade: (request, socket, accept) =>
      upgrades++ === 0 ? accept() : rejecting(OVERLOADED).onUpgrade?.(request, socket, accept),
  })
  const { status, headers } = await fetch(`http://127.0.0.1:${port}/v3/kv/put`, {
    method: 'POST',
    headers: { 'quorate-request-id': 'ab'.repeat(16) },
    body: '{}',
  })
  expect([status, headers.get('quorate-outcome')]).toEqual([503, 'unknown'])
})

test.each([
  ['may have been applied', true, 14, 'unknown'],
  ['was not applied', false, 16, null],
])(
  'a write whose first attempt %s, and whose retry is rejected',
  async (_, unknown, code, outcome) => {
    const { client, port } = await fakeProxy({
      onCall(call) {
        if (call.ageMs) return call.respond({ code: 16, reason: 'invalidAuthToken' })
        drain(call)
        call.respond({ code: 14, reason: 'stopped', unknown })
      },
    })
    expect.soft(await client().call(PUT, Buffer.of())).toMatchObject({ code })
    const response = await fetch(`http://127.0.0.1:${port}/v3/kv/put`, {
      method: 'POST',
      headers: { 'quorate-request-id': 'ab'.repeat(16) },
      body: '{}',
    })
    expect(await response.json()).toMatchObject({ code })
    expect(response.headers.get('quorate-outcome')).toBe(outcome)
  },
)

/** Starts `count` concurrent puts, and returns how many of them succeed. */
async function succeeded(client: Client, count: number): Promise<number> {
  const puts = Array.from({ length: count }, () => client.call(PUT, Buffer.of()))
  return (await Promise.all(puts)).filter(({ code }) => code === 0).length
}

/** Returns a script that ends the session the first `times` times that it receives each call. */
function losing(times: number): Script {
  const received = new Map<string, number>()
  return {
    onCall(call) {
      const id = Buffer.from(call.requestId ?? []).toString('hex')
      const count = received.get(id) ?? 0
      received.set(id, count + 1)
      if (count >= times) return call.respond({ message: Buffer.of() })
      drain(call)
      call.respond({ code: 14, reason: 'stopped' })
    },
  }
}

test('any number of concurrent calls survive the loss of two sessions', async () => {
  const { client } = await fakeProxy(losing(2))
  expect(await succeeded(client(), 200)).toBe(200)
})

test('calls that keep losing their sessions share a retry budget', async () => {
  const { client } = await fakeProxy(losing(3))
  // The budget does not refill while this clock stands still.
  const now = vi.spyOn(performance, 'now').mockReturnValue(performance.now())
  onTestFinished(() => now.mockRestore())
  expect(await succeeded(client(), 200)).toBe(100)
})
