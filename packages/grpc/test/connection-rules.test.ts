/** etcd's rules for gRPC connections: keepalive, concurrent streams and `hasleader`. */
import { once } from 'node:events'
import { expect, test, vi } from 'vitest'
import { settle, stopTimers } from '../../../test/harness/event-loop.ts'
import { Pings } from '../src/grpc/pings.ts'
import { frame } from './client.ts'
import { fakeProxy } from './fake.ts'

const PREFACE = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\x04\0\0\0\0\0'
/** As in gRPC, a shorter interval between pings is raised to this. */
const MIN_INTERVAL_MS = 1000
const HAS_LEADER = { hasleader: 'true' }
const NO_LEADER = { code: 14, text: 'etcdserver: no leader', reason: 'noLeader' }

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
  const { raw } = await fakeProxy({}, { keepalive: { intervalMs: 1, timeoutMs: 1 } })
  stopTimers()
  const { socket, received } = raw(PREFACE)
  await once(socket, 'data')
  await vi.advanceTimersByTimeAsync(MIN_INTERVAL_MS)
  await settle()
  expect(socket.destroyed).toBe(false)
  await vi.advanceTimersByTimeAsync(1)
  await received
  expect(socket.destroyed).toBe(true)
})

test('a client that acknowledges a ping is pinged again', async () => {
  const { client } = await fakeProxy({}, { keepalive: { intervalMs: 1, timeoutMs: 3_600_000 } })
  stopTimers()
  const grpc = client()
  const { session } = grpc
  for (let i = 0; i < 2; i++) {
    await settle()
    // This call is ordered after the acknowledgement of the previous ping.
    await grpc.call('/grpc.health.v1.Health/Check', Buffer.alloc(0))
    await Promise.all([once(session, 'ping'), vi.advanceTimersByTimeAsync(MIN_INTERVAL_MS)])
  }
  expect(session.destroyed).toBe(false)
})

test('the limit on concurrent streams is announced', async () => {
  const { client } = await fakeProxy({}, { maxConcurrentStreams: 7 })
  const [settings] = await once(client().session, 'remoteSettings')
  expect(settings.maxConcurrentStreams).toBe(7)
})

test('idle streams that require a leader share a monitor, and end when it is lost', async () => {
  const { client, watches, until } = await fakeProxy()
  const grpc = client()
  const paths = ['/v3electionpb.Election/Observe', '/etcdserverpb.Lease/LeaseKeepAlive']
  const streams = paths.map((path) => grpc.open(path, HAS_LEADER))
  streams[0]?.stream.end(frame(Buffer.alloc(0)))
  const other = grpc.open('/etcdserverpb.Lease/LeaseKeepAlive')
  await grpc.call('/grpc.health.v1.Health/Check', Buffer.alloc(0))
  // The monitor survives the loss of its socket.
  const first = await until(() => watches[0])
  await settle()
  stopTimers()
  first.socket.terminate()
  // The proxy sets its retry timer when it notices the loss.
  while (vi.getTimerCount() === 0) await settle()
  await vi.advanceTimersByTimeAsync(1000)
  const monitor = await until(() => watches[1])
  expect(monitor.headers['grpc-metadata-hasleader']).toBe('true')
  const { code, text: message, reason } = NO_LEADER
  monitor.socket.send(JSON.stringify({ error: { code, message, reason } }))
  for (const { ended } of streams) expect(await ended).toEqual(NO_LEADER)
  expect([watches.length, other.stream.closed]).toEqual([2, false])
})
