/** Whatever the cluster sends, an exception in the proxy ends only one call or connection. */
import { expect, test } from 'vitest'
import { fakeProxy } from './fake.ts'

const RANGE = '/etcdserverpb.KV/Range'
const EMPTY = Buffer.alloc(0)
/** Field 1 with wire type 7, which does not exist. */
const GARBAGE = Buffer.of(0x0f, 0xff)

test.each([
  'etcdserverpb.Lease/LeaseKeepAlive',
  'etcdserverpb.KV/RangeStream',
  'v3electionpb.Election/Observe',
])('a malformed response to %s ends that call and keeps the session', async (path) => {
  const { client, calls, until } = await fakeProxy()
  const bystander = client().call(RANGE, EMPTY)
  const waiting = await until(() => calls[0])
  const victim = client().call(`/${path}`, Buffer.of(0x0a, 0))
  const call = await until(() => calls[1])
  call.respond({ message: GARBAGE, more: true })
  expect(await victim).toMatchObject({ code: 13 })
  waiting.respond()
  expect(await bystander).toMatchObject({ code: 0 })
})

test('after a malformed session message, calls are retried in a new session', async () => {
  const { client, calls, until } = await fakeProxy()
  const ended = client().call(RANGE, EMPTY, { 'grpc-timeout': '1H' })
  const first = await until(() => calls[0])
  first.socket.send(GARBAGE)
  const second = await until(() => calls[1])
  second.respond()
  expect(await ended).toMatchObject({ code: 0 })
})

test('truncates a very long error message', async () => {
  const { client, calls, until } = await fakeProxy()
  const ended = client().call(RANGE, EMPTY)
  const call = await until(() => calls[0])
  call.respond({ code: 3, text: 'é'.repeat(100_000) })
  expect(await ended).toMatchObject({ code: 3, text: 'é'.repeat(4096) })
})

test.each([
  ['code 0', '400 X\r\nContent-Length: 10\r\n\r\n{"code":0}'],
  ['a body that is not JSON', '200 OK\r\nContent-Length: 1\r\n\r\nx'],
  ['a truncated body', '200 OK\r\nContent-Length: 9\r\n\r\nx'],
  ['an upgrade', '101 X\r\nConnection: Upgrade\r\nUpgrade: x\r\n\r\n'],
])('a login that gets %s fails with Unavailable', async (_, response) => {
  const { client, requests, until } = await fakeProxy()
  const ended = client().call('/etcdserverpb.Auth/Authenticate', EMPTY)
  const { request } = await until(() => requests[0])
  request.socket.end(`HTTP/1.1 ${response}`)
  expect(await ended).toMatchObject({ code: 14 })
})

test('a relayed response with an invalid status closes that connection', async () => {
  const { raw, requests, until } = await fakeProxy()
  const { received } = raw('GET /version HTTP/1.1\r\nHost: a\r\n\r\n')
  const { request } = await until(() => requests[0])
  request.socket.write('HTTP/1.1 099 X\r\nContent-Length: 0\r\n\r\n')
  expect(await received).toBe('')
})
