/** A graceful shutdown: calls in flight finish, and streams end with a retryable error. */
import { once } from 'node:events'
import { expect, test, vi } from 'vitest'
import { stopTimers } from '../../../test/harness/event-loop.ts'
import { fakeProxy } from './fake.ts'

const EMPTY = Buffer.alloc(0)
const post = (path: string) =>
  `POST ${path} HTTP/1.1\r\nHost: localhost\r\nContent-Length: 2\r\n\r\n{}`

test('gRPC: GOAWAY is sent, streams end with Unavailable, and a put finishes', async () => {
  const { client, calls, watches, until, shutdown, server } = await fakeProxy()
  const grpc = client()
  const put = grpc.call('/etcdserverpb.KV/Put', EMPTY)
  const pending = await until(() => calls[0])
  const idle = grpc.open('/etcdserverpb.Lease/LeaseKeepAlive')
  const watch = grpc.open('/etcdserverpb.Watch/Watch')
  watch.send(Buffer.of(0x0a, 0))
  const lock = grpc.call('/v3lockpb.Lock/Lock', EMPTY)
  await until(() => calls[1] && watches[0]?.received[0])
  stopTimers()
  const closed = shutdown()
  expect((await once(grpc.session, 'goaway'))[0]).toBe(0)
  await vi.advanceTimersByTimeAsync(1000)
  for (const ended of [idle.ended, watch.ended, lock])
    expect(await ended).toMatchObject({ code: 14, text: 'etcdserver: server stopped' })
  pending.respond()
  expect(await put).toMatchObject({ code: 0 })
  await closed
  expect(server.listening).toBe(false)
})

test('JSON: calls finish, a watch ends with Unavailable, and idle connections close', async () => {
  const { raw, calls, requests, until, shutdown } = await fakeProxy()
  const silent = raw('')
  const simple = raw(post('/v3/kv/put'))
  const relayed = raw(post('/v3/auth/user/add'))
  const [call, request] = [await until(() => calls[0]), await until(() => requests[0])]
  const watch = raw(post('/v3/watch'))
  const stream = await until(() => requests[1])
  stream.response.write('{"result":{}}\n')
  await once(watch.socket, 'data')
  stopTimers()
  const closed = shutdown()
  await vi.advanceTimersByTimeAsync(1000)
  expect(await watch.received).toMatch(/"grpc_code":14.*\n\r\n0\r\n\r\n$/)
  expect(await silent.received).toBe('')
  call.respond({ message: Buffer.from('done') })
  request.response.end('done')
  for (const { received } of [simple, relayed])
    expect(await received).toMatch(/^HTTP\/1.1 200[\s\S]*Connection: close[\s\S]*done$/)
  await closed
})

test('a call that never finishes does not hold up the shutdown', async () => {
  const { client, calls, until, shutdown } = await fakeProxy()
  const put = client().call('/etcdserverpb.KV/Put', EMPTY)
  await until(() => calls[0])
  stopTimers()
  const closed = shutdown()
  await vi.advanceTimersByTimeAsync(5000)
  await closed
  expect((await put).code).not.toBe(0)
})
