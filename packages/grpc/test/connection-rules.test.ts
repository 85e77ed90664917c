/** etcd's rules for gRPC connections: keepalive, concurrent streams and `hasleader`. */
import { once } from 'node:events'
import { expect, test } from 'vitest'
import { Pings } from '../src/pings.ts'
import { scripted } from './scripted.ts'

const PREFACE = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\x04\0\0\0\0\0'
const HAS_LEADER = { hasleader: 'true' }
const NO_LEADER = { code: 14, text: 'etcdserver: no leader' }

test.each([
  [1000, false],
  [2000, true],
  [0, true],
])('with a minimum time of %i ms, pings every 1.5 s are too many: %s', (minTimeMs, expected) => {
  const pings = new Pings({ minTimeMs })
  pings.calls = 1
  expect([0, 1500, 3000, 4500].some((now) => pings.isTooMany(now))).toBe(expected)
})

test('a client that does not acknowledge a ping is disconnected', async () => {
  const { raw } = await scripted({ keepalive: { intervalMs: 1, timeoutMs: 1 } })
  const { socket, received } = raw(PREFACE)
  await received
  expect(socket.destroyed).toBe(true)
})

test('a client that acknowledges a ping is pinged again', async () => {
  const { client } = await scripted({ keepalive: { intervalMs: 1, timeoutMs: 3_600_000 } })
  const { session } = client()
  await once(session, 'ping')
  await once(session, 'ping')
  expect(session.destroyed).toBe(false)
})

test('the limit on concurrent streams is announced', async () => {
  const { client } = await scripted({ maxConcurrentStreams: 7 })
  const [settings] = await once(client().session, 'remoteSettings')
  expect(settings.maxConcurrentStreams).toBe(7)
})

test('idle streams that require a leader end when it is lost, and others stay', async () => {
  const { client, calls, until } = await scripted()
  const own = client()
  const paths = ['/etcdserverpb.Watch/Watch', '/etcdserverpb.Lease/LeaseKeepAlive']
  const streams = paths.map((path) => own.begin(path, HAS_LEADER))
  const other = own.begin('/etcdserverpb.Watch/Watch')
  await own.call('/grpc.health.v1.Health/Check', Buffer.alloc(0))
  // The monitor survives the loss of its session.
  const first = await until(() => calls[0])
  first.socket.terminate()
  const monitor = await until(() => calls[1])
  expect(monitor).toMatchObject({ requireLeader: true })
  monitor.respond(NO_LEADER)
  for (const { ended } of streams) expect(await ended).toEqual(NO_LEADER)
  expect([calls.length, other.stream.closed]).toEqual([2, false])
})
