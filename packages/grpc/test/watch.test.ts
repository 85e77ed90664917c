/** Each gRPC watch stream has its own WebSocket to a member. */
import { once } from 'node:events'
import { expect, onTestFinished, test, vi } from 'vitest'
import { WebSocket } from 'ws'
import { settle } from '../../../test/harness/event-loop.ts'
import { etcd } from '../../../test/proto/generated/etcd.js'
import { STREAMS } from '../src/slots.ts'
import { frame } from './client.ts'
import { drain, fakeProxy, rejecting } from './fake.ts'

const WATCH = '/etcdserverpb.Watch/Watch'
const HEALTH = '/grpc.health.v1.Health/Check'
const EMPTY = Buffer.alloc(0)
const CREATE = etcd.WatchRequest.encode({ createRequest: { key: Buffer.from('a') } }).finish()
/** Returns a response with an event whose value has this many bytes. */
const event = (bytes: number) =>
  Buffer.from(
    etcd.WatchResponse.encode({ events: [{ kv: { value: Buffer.alloc(bytes) } }] }).finish(),
  )
/** The backpressure tests send 32 MiB, which is more than the sockets' buffers hold. */
const [LARGE, COUNT] = [frame(event(64 * 1024)), 512]
const NO_LEADER = { code: 14, message: 'etcdserver: no leader', reason: 'noLeader' }

test("the socket carries the caller's token, address and hasleader", async () => {
  const { client, watches, until } = await fakeProxy({}, { secret: 'x'.repeat(32) })
  client().open(WATCH, { token: 'mine', hasleader: 'true', 'quorate-client-token': 'forged' })
  const { headers } = await until(() => watches[0])
  expect(headers).toMatchObject({ authorization: 'mine', 'grpc-metadata-hasleader': 'true' })
  const [, claims = ''] = String(headers['quorate-client-token']).split('.')
  expect(JSON.parse(Buffer.from(claims, 'base64url').toString()).sub).toBe('127.0.0.1')
})

test('requests that arrive together are sent in one message', async () => {
  const { client, watches, until } = await fakeProxy()
  const call = client().open(WATCH)
  const { received } = await until(() => watches[0])
  const requests = Buffer.concat(Array(500).fill(frame(CREATE)))
  call.stream.write(requests)
  expect(await until(() => received[0])).toEqual(requests)
})

test('a watch outlives its half-close and the replacement of a session', async () => {
  const { client, calls, watches, until } = await fakeProxy()
  const grpc = client()
  const call = grpc.open(WATCH)
  call.stream.end(frame(CREATE))
  const put = grpc.call('/etcdserverpb.KV/Put', EMPTY)
  const first = await until(() => watches[0]?.received[0] && calls[0])
  drain(first)
  first.socket.close()
  const second = await until(() => calls[1])
  second.respond()
  await put
  watches[0]?.socket.send(Buffer.concat([frame(event(1)), frame(event(2))]))
  await call.waitForMessages(2)
  expect(call.messages).toEqual([event(1), event(2)])
  expect(watches.map(({ received }) => received.length)).toEqual([1])
})

test.each([
  ['is lost', (socket: WebSocket) => socket.terminate(), 'stopped'],
  ['ends it', (socket: WebSocket) => socket.send(JSON.stringify({ error: NO_LEADER })), 'noLeader'],
  ['sends an invalid message', (socket: WebSocket) => socket.send('null'), 'stopped'],
])(
  'if the member %s, the stream ends with Unavailable after its events',
  async (_, end, reason) => {
    const { client, watches, until } = await fakeProxy()
    const call = client().open(WATCH)
    const { socket } = await until(() => watches[0])
    socket.send(frame(event(1)), () => end(socket))
    expect(await call.ended).toMatchObject({ code: 14, reason })
    expect(call.messages).toEqual([event(1)])
  },
)

function fakeIntervals(): void {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] })
  onTestFinished(() => void vi.useRealTimers())
}

test('a quiet stream stays open until the member stops responding to pings', async () => {
  fakeIntervals()
  const { client, watches, until } = await fakeProxy()
  const call = client().open(WATCH)
  call.send(CREATE)
  const { socket } = await until(() => watches[0]?.received[0] && watches[0])
  for (const count of [1, 2]) {
    vi.advanceTimersByTime(20_000)
    const [message] = await once(socket, 'message')
    expect(String(message)).toBe('ping')
    socket.send(frame(event(count)))
    await call.waitForMessages(count)
  }
  socket.removeAllListeners('message')
  vi.advanceTimersByTime(25_000)
  expect(await call.ended).toMatchObject({ code: 14, reason: 'stopped' })
  expect(call.messages).toEqual([event(1), event(2)])
})

test('a stream that requires a leader fails at once if there is none', async () => {
  const { client, upgrades } = await fakeProxy(rejecting(NO_LEADER))
  const { ended } = client().open(WATCH, { hasleader: 'true' })
  expect(await ended).toEqual({ code: 14, text: NO_LEADER.message, reason: 'noLeader' })
  expect(upgrades).toHaveLength(1)
})

test.each([
  ['Unauthenticated', { code: 16, message: 'bad token', reason: 'invalidAuthToken' }],
  ['InvalidArgument', { code: 3, message: 'no user', reason: 'userEmpty' }],
])('after %s, each new watch is cancelled and the stream stays open', async (name, error) => {
  const { client, upgrades } = await fakeProxy(rejecting(error))
  const call = client().open(WATCH)
  const progress = etcd.WatchRequest.encode({ progressRequest: {} }).finish()
  for (const request of [CREATE, progress, CREATE]) call.send(request)
  await call.waitForMessages(2)
  await settle()
  const cancelReason = `rpc error: code = ${name} desc = ${error.message}`
  const rejection = { header: {}, created: true, canceled: true, cancelReason }
  expect(call.messages.map((m) => etcd.WatchResponse.decode(m))).toMatchObject([
    rejection,
    rejection,
  ])
  expect([call.stream.closed, upgrades.length]).toEqual([false, 1])
})

test('applies backpressure to the member while the client does not read', {
  tags: 'slow',
}, async () => {
  fakeIntervals()
  const pause = vi.spyOn(WebSocket.prototype, 'pause')
  onTestFinished(() => pause.mockRestore())
  const { client, watches, until } = await fakeProxy()
  const call = client().open(WATCH)
  call.stream.pause()
  const { socket } = await until(() => watches[0])
  let sent = 0
  const sendNext = (): void => socket.send(LARGE, () => ++sent < COUNT && sendNext())
  sendNext()
  await settle(() => sent)
  expect(sent).toBeLessThan(COUNT / 2)
  // The member is silent only because the proxy does not read.
  while (!pause.mock.contexts.some((paused) => (paused as WebSocket).isPaused)) await settle()
  vi.advanceTimersByTime(60_000)
  call.stream.resume()
  await call.waitForMessages(COUNT)
})

test('applies backpressure to the client while the member does not read', {
  tags: 'slow',
}, async () => {
  const { client, watches, until } = await fakeProxy()
  const { stream } = client().open(WATCH)
  const { socket, received } = await until(() => watches[0])
  socket.pause()
  let sent = 0
  const sendNext = (): unknown => stream.write(LARGE, () => ++sent < COUNT && sendNext())
  sendNext()
  await settle(() => sent)
  expect(sent).toBeLessThan(COUNT / 2)
  socket.resume()
  await until(() => received.length === COUNT)
})

test('a socket holds a slot until its stream is cancelled', async () => {
  const { client, watches, until } = await fakeProxy()
  const take = vi.spyOn(STREAMS, 'take')
  onTestFinished(() => take.mockRestore())
  const grpc = client()
  const first = grpc.open(WATCH)
  const { socket } = await until(() => watches[0])
  // Use up the other slots of the connection.
  const [connection] = take.mock.calls[0] ?? []
  expect(() => {
    while (connection) onTestFinished(STREAMS.take(connection))
  }).toThrow('per connection')
  expect(await grpc.open(WATCH).ended).toMatchObject({ code: 14, reason: 'tooManyRequests' })
  client().open(WATCH)
  await until(() => watches[1])
  first.stream.close()
  await until(() => socket.readyState === WebSocket.CLOSED)
  await settle()
  grpc.open(WATCH)
  await until(() => watches[2])
})

test('limits a connection’s concurrent handshakes, even if it cancels its streams', async () => {
  const held: (() => void)[] = []
  const { client, upgrades, until } = await fakeProxy({
    onUpgrade: (_, __, accept) => held.push(accept),
  })
  const grpc = client()
  for (let round = 0; round < 3; round++) {
    const calls = Array.from({ length: 100 }, () => grpc.open(WATCH))
    await grpc.call(HEALTH, EMPTY)
    await until(() => upgrades[31])
    for (const { stream } of calls) stream.close(8)
  }
  await settle(() => upgrades.length)
  expect(upgrades).toHaveLength(32)
  for (const accept of held) accept()
})

const response = (fields: etcd.WatchResponse.$Properties) =>
  frame(etcd.WatchResponse.encode(fields).finish())

test('a half-closed stream ends with its last watch, and closes its socket', async () => {
  const { client, watches, until } = await fakeProxy()
  const call = client().open(WATCH)
  call.stream.end(Buffer.concat(Array(3).fill(frame(CREATE))))
  const { socket } = await until(() => watches[0]?.received[0] && watches[0])
  const responses = [
    { watchId: -1, created: true, canceled: true },
    { created: true },
    { canceled: true, compactRevision: 5 },
    { watchId: 1, created: true },
    // A compacted watch can be canceled again.
    { canceled: true },
    { watchId: 1, events: [{}] },
    { watchId: 1, canceled: true },
  ]
  for (const fields of responses) {
    socket.send(response(fields))
    await call.waitForMessages(call.messages.length + 1)
  }
  expect(await call.ended).toMatchObject({ code: 0 })
  expect(call.messages).toHaveLength(responses.length)
  await until(() => socket.readyState === WebSocket.CLOSED)
})

test('a stream without watches ends only when it is half-closed', async () => {
  const { client, watches, until } = await fakeProxy()
  const call = client().open(WATCH)
  for (const watchId of [0, 1]) {
    call.send(CREATE)
    const { socket } = await until(() => watches[0]?.received[watchId] && watches[0])
    const created = response({ watchId, created: true })
    socket.send(Buffer.concat([created, response({ watchId, canceled: true })]))
    await call.waitForMessages(2 * watchId + 2)
  }
  call.stream.end()
  expect(await call.ended).toMatchObject({ code: 0 })
})

test('a stream with a bad token ends when it is half-closed', async () => {
  const error = { code: 16, message: 'bad token', reason: 'invalidAuthToken' }
  const { client } = await fakeProxy(rejecting(error))
  expect(await client().call(WATCH, CREATE)).toMatchObject({ code: 0, messages: { length: 1 } })
})
