/** Keepalive streams, observers and lock waits continue when their session is replaced. */
import { expect, test } from 'vitest'
import { settle } from '../../../test/harness/event-loop.ts'
import { etcd } from '../../../test/proto/generated/etcd.js'
import { frame } from './client.ts'
import { drain, fakeProxy, type ReceivedCall } from './fake.ts'

const KEEP_ALIVE = '/etcdserverpb.Lease/LeaseKeepAlive'
const renewal = (ID: number) => etcd.LeaseKeepAliveRequest.encode({ ID }).finish()
const renewed = (ID: number) => etcd.LeaseKeepAliveResponse.encode({ ID, TTL: 5 }).finish()
const expire = (call: ReceivedCall) => call.respond({ code: 14, reason: 'streamExpired' })
const close = ({ socket }: ReceivedCall) => socket.close()

const CHANGES = [
  ['drains', drain],
  ['expires the stream', expire],
  ['closes', close],
] as const

test.each(CHANGES)('when a session %s, pending keepalives are sent again', async (_, change) => {
  const { client, calls, messages, until } = await fakeProxy()
  const leases = () =>
    messages
      .flatMap(({ calls, requests }) => [...(calls ?? []), ...(requests ?? [])])
      .flatMap(({ request }) => (request?.length ? [request[1]] : []))
  const stream = client().open(KEEP_ALIVE)
  for (const lease of [1, 1, 2, 0]) stream.send(renewal(lease))
  const first = await until(() => leases().length === 4 && calls[0])
  for (const lease of [1, 2]) first.respond({ message: renewed(lease), more: true })
  change(first)
  const second = await until(() => calls[1])
  stream.stream.end(frame(renewal(3)))
  await until(() => messages.find(({ requests }) => requests?.some(({ last }) => last)))
  expect(second.socket).not.toBe(first.socket)
  expect(leases().slice(4)).toEqual([1, 0, 3])
  second.respond()
  expect(await stream.ended).toMatchObject({ code: 0 })
})

test('an idle keepalive stream leaves a draining session, and its next request is sent', async () => {
  const { client, calls, sessions, until } = await fakeProxy()
  const stream = client().open(KEEP_ALIVE)
  stream.send(renewal(1))
  const first = await until(() => calls[0])
  first.respond({ message: renewed(1), more: true })
  drain(first)
  await until(() => sessions.size === 0)
  stream.send(renewal(2))
  const second = await until(() => calls[1])
  expect(second.request).toEqual(Buffer.from(renewal(2)))
  // The client opens a new stream with a new token after Unavailable, but not after this error.
  second.respond({ code: 16, text: 'etcdserver: invalid auth token' })
  expect(await stream.ended).toMatchObject({ code: 14 })
})

test.each(CHANGES)(
  'when a session %s, an observer resumes after its last event',
  async (_, change) => {
    const { client, calls, until } = await fakeProxy()
    const observer = client().open('/v3electionpb.Election/Observe')
    observer.stream.end(frame(Buffer.alloc(0)))
    const first = await until(() => calls[0])
    const kv = { key: Buffer.from('a'), modRevision: 7 }
    first.respond({ message: etcd.LeaderResponse.encode({ kv }).finish(), more: true })
    change(first)
    const second = await until(() => calls[1])
    expect(second.resumeAfter).toEqual(Buffer.from(etcd.KeyValue.encode(kv).finish()))
    expect(observer.stream.closed).toBe(false)
  },
)

test.each([expire, close])(
  'a lock waiter keeps its queue position in a draining session (%#)',
  async (end) => {
    const { client, calls, messages, until } = await fakeProxy()
    const lock = client().call('/v3lockpb.Lock/Lock', Buffer.alloc(0))
    const first = await until(() => calls[0])
    drain(first)
    await settle()
    expect([calls.length, messages.flatMap(({ cancels }) => cancels)]).toEqual([1, []])
    end(first)
    const second = await until(() => calls[1])
    expect(second.requestId).toEqual(first.requestId)
    second.respond()
    expect(await lock).toMatchObject({ code: 0 })
  },
)
