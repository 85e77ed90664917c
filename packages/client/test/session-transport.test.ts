/** When a client opens and closes a session, on virtual time. */
import { expect, test, vi } from 'vitest'
import { Range } from '../src/generated/rpcs.ts'
import { ClientMessage, ServerMessage } from '../src/generated/session.ts'
import { decode, encode } from '../src/transport/protobuf.ts'
import { Session } from '../src/transport/session.ts'
import { connectVia } from './connect-via.ts'
import { advanceTo, now, quorateVersion, scriptedSockets, useVirtualTime } from './scripted.ts'

useVirtualTime()

/** Creates a client of an empty fake cluster that counts calls by transport. */
function client(options: { readonly session?: true } = {}) {
  const server = { http: 0, session: 0, pings: [] as number[], isSessionSilent: false }
  const fetch = async (url: string) => {
    if (url.endsWith('/version')) return quorateVersion()
    server.http++
    return Response.json({ header: { revision: '1' } })
  }
  const { WebSocket, sockets } = scriptedSockets((data, socket) => {
    if (data === 'ping') server.pings.push(now())
    if (server.isSessionSilent) return
    if (typeof data === 'string') return socket.send('pong')
    const responses = decode(ClientMessage, data).calls.map(({ id }) => ({ call: id }))
    server.session += responses.length
    socket.send(encode(ServerMessage, { responses }).slice().buffer)
  })
  const q = connectVia({
    url: 'http://quorate.test',
    heartbeat: 9000,
    fetch,
    WebSocket,
    ...options,
  })
  const read = async (times: number): Promise<void> => {
    for (let i = 0; i < times; i++) expect(await q.get('a')).toBeNull()
    await vi.advanceTimersByTimeAsync(0)
  }
  return { read, server, sockets }
}

test('a client uses HTTP by default, at any call rate', async () => {
  const { read, server, sockets } = client()
  await read(100)
  await read(100)
  expect(sockets).toEqual([])
  expect(server).toMatchObject({ http: 200, session: 0 })
})

test('a session stays open until a pong is a third of the heartbeat late', async () => {
  const { read, server, sockets } = client({ session: true })
  await read(1)
  await advanceTo(27_000)
  server.isSessionSilent = true
  await advanceTo(60_000)
  expect(server.pings).toEqual([9000, 18_000, 27_000, 36_000])
  expect(sockets).toMatchObject([{ closedAt: 39_000 }])
})

test('a socket that belongs to another request fails its call, and closes quietly', async () => {
  const fail = () => {
    throw new Error('Cannot perform I/O on behalf of a different request')
  }
  const socket = Object.assign(new EventTarget(), { readyState: 1, send: fail, close: fail })
  const session = new Session(socket as never, undefined, 9000)
  const call = session.call(Range, {}, { signal: new AbortController().signal } as never)
  await expect(call).rejects.toMatchObject({ code: 'UNAVAILABLE', outcome: 'not done' })
  session.close()
})
