/**
 * The proxy sends simple JSON API calls over a session and relays all other requests unchanged. The
 * fake cluster's responses reveal which route a request took.
 */

import { once } from 'node:events'
import { connect, type Server, type Socket } from 'node:net'
import { expect, onTestFinished, test, vi } from 'vitest'
import { settle, stopTimers, turns } from '../../../test/harness/event-loop.ts'
import { RPCS } from '../src/generated/rpcs.ts'
import { HALF_CLOSED_MS } from '../src/listener.ts'
import { Client } from './client.ts'
import { type CallResponse, fakeProxy, type ReceivedCall, type Script } from './fake.ts'

/** Returns the session's responses to a call, or null to drop the session. */
type Serve = (call: ReceivedCall, token: string) => readonly CallResponse[] | null

const NOT_FOUND = 'HTTP/1.1 404 Not Found\r\nContent-Length: 0\r\n\r\n'

const describeCall: Serve = ({ method, request }, token) => [
  { message: Buffer.from(`session: ${method} ${token} ${Buffer.from(request ?? [])}`) },
]

/** A script that describes each relayed request and passes each call to `serve`. */
function createScript(serve = describeCall): Script {
  return {
    onCall(call) {
      const responses = serve(call, call.identity?.token ?? '')
      if (responses === null) call.socket.terminate()
      for (const response of responses ?? []) call.respond(response)
    },
    onRequest(incoming, response) {
      let body = ''
      incoming.on('data', (chunk) => {
        body += chunk
      })
      incoming.on('end', () => response.end(`relayed: ${incoming.method} ${incoming.url} ${body}`))
    },
  }
}

async function startProxy(serve?: Serve): Promise<number> {
  return (await fakeProxy(createScript(serve))).port
}

function request(body: string, headers = '', path = '/v3/kv/range', host = '127.0.0.1'): string {
  const length = Buffer.byteLength(body)
  return `POST ${path} HTTP/1.1\r\nHost: ${host}\r\nContent-Length: ${length}\r\n${headers}\r\n${body}`
}

/** Opens a connection. `received` returns the text that has arrived so far. */
function dial(port: number): { readonly socket: Socket; readonly received: () => string } {
  const socket = connect({ port, host: '127.0.0.1', noDelay: true })
  let text = ''
  socket.on('error', () => {})
  socket.on('data', (bytes) => {
    text += bytes
  })
  onTestFinished(() => void socket.destroy())
  return { socket, received: () => text }
}

/** Sends these bytes on a new connection and returns the first response. */
async function roundTrip(port: number, bytes: string): Promise<string> {
  const { socket, received } = dial(port)
  socket.write(bytes)
  await expect.poll(received, POLL).toMatch(/\r\n\r\n[\s\S]+/)
  return received()
}

const POLL = { timeout: 30_000, interval: 1 }
const RELAYED = /relayed/

test('sends a simple call over a session, with its token, request ID and minimum revision', async () => {
  const calls: ReceivedCall[] = []
  const port = await startProxy((call, token) => {
    calls.push(call)
    return [{ message: Buffer.from(`{"token":"${token}"}`), timing: 'trace;desc=abc, edge;dur=0' }]
  })
  const id = '00112233445566778899aabbccddeeff'
  const headers = `Authorization: Bearer me\r\nQuorate-Request-Id: ${id}\r\nquorate-min-revision: 12\r\n`
  const response = await roundTrip(port, request('{"key":"YQ=="}', headers, '/v3/kv/put'))
  expect(response).toMatch(/^HTTP\/1\.1 200 OK\r\n/)
  expect(response).toContain('server-timing: trace;desc=abc, edge;dur=0\r\n')
  expect(response).toMatch(/Content-Length: 21\r\n\r\n\{"token":"Bearer me"\}$/)
  expect(calls).toMatchObject([{ method: RPCS.Put.id, json: true }])
  expect(Number(calls[0]?.minRevision)).toBe(12)
  expect(Buffer.from(calls[0]?.requestId ?? []).toString('hex')).toBe(id)
  expect(Buffer.from(calls[0]?.request ?? []).toString()).toBe('{"key":"YQ=="}')
})

test.each([
  ['another path', request('x', '', '/v3/watch')],
  ['a query string', request('x', '', '/v3/kv/range?pretty')],
  ['another method', 'GET /v3/kv/range HTTP/1.1\r\nHost: a\r\n\r\n'],
  ['an unknown header', request('x', 'X-Other: 1\r\n')],
  ['an Origin header', request('x', 'Origin: http://evil.example\r\n')],
  ['an X-Forwarded-For header', request('x', 'X-Forwarded-For: 10.0.0.1\r\n')],
  ['a deadline', request('x', 'Grpc-Timeout: 1S\r\n')],
  ['an invalid request ID', request('x', 'Quorate-Request-Id: 1\r\n')],
  [
    'a chunked body',
    request('x', '', '/v3/kv/range')
      .replace(/Content-Length: 1/, 'Transfer-Encoding: chunked')
      .replace(/x$/, '1\r\nx\r\n0\r\n\r\n'),
  ],
  ['a large body', request('x'.repeat(300_000))],
])('relays a request with %s unchanged', async (_, bytes) => {
  expect(await roundTrip(await startProxy(), bytes)).toMatch(RELAYED)
})

test('responds to pipelined requests in order, whichever route each takes', async () => {
  const port = await startProxy(({ request: body }) => [{ message: Buffer.from(body ?? []) }])
  const { socket, received } = dial(port)
  socket.write([request('1'), request('2'), request('3', 'X-Other: 1\r\n'), request('4')].join(''))
  await expect.poll(received, POLL).toMatch(/1[\s\S]+2[\s\S]+range 3[\s\S]+\r\n4$/)
})

test('accepts a request byte by byte, and relays it if its body takes a second or more', async () => {
  const port = await startProxy()
  stopTimers()
  const { socket, received } = dial(port)
  for (const byte of request('slow')) {
    socket.write(byte)
    await turns(1)
  }
  const waitForSuffix = async (end: string) => {
    while (!received().endsWith(end)) await once(socket, 'data')
    return received()
  }
  expect(await waitForSuffix('slow')).toMatch(/session: 1 {2}slow$/)
  /** Sends the last byte of a request `ms` after the proxy has read the others. */
  const send = async (body: string, ms: number) => {
    const timers = vi.getTimerCount()
    socket.write(request(body).slice(0, -1))
    while (vi.getTimerCount() === timers) await turns(1)
    await vi.advanceTimersByTimeAsync(ms)
    socket.write(body.slice(-1))
    return waitForSuffix(body)
  }
  expect(await send('in time', 999)).toMatch(/session: 1 {2}in time$/)
  expect(await send('late', 1000)).toMatch(/relayed: POST \/v3\/kv\/range late$/)
})

test('formats an error as the JSON API does', async () => {
  const timing = 'trace;desc=abc'
  const port = await startProxy(() => [
    { code: 16, text: 'etcdserver: invalid auth token', reason: 'invalidAuthToken', timing },
  ])
  const response = await roundTrip(port, request('{}'))
  expect(response).toMatch(/^HTTP\/1\.1 401 Unauthorized\r\n/)
  expect(response).toContain('www-authenticate: etcdserver: invalid auth token\r\n')
  expect(response).toContain('quorate-trace-id: abc\r\n')
  expect(response).toContain('quorate-reason: invalidAuthToken\r\n')
  const text = 'etcdserver: invalid auth token'
  expect(JSON.parse(response.split('\r\n\r\n')[1] ?? '')).toEqual({
    error: text,
    code: 16,
    message: text,
  })
})

test.each([
  [{ reason: 'writeResponseTooLarge' }, 'done'],
  [{ unknown: true }, 'unknown'],
  [{ reason: 'noSpace' }, undefined],
])('the outcome of a write that fails with %j is %s', async (fields, outcome) => {
  const port = await startProxy(() => [{ code: 8, text: 'any text', ...fields }])
  const response = await roundTrip(port, request('{}', '', '/v3/kv/put'))
  expect(/quorate-outcome: (\w+)/.exec(response)?.[1]).toBe(outcome)
})

test('relays the request after one attempt if the cluster does not accept sessions', async () => {
  const { port, upgrades } = await fakeProxy({
    ...createScript(),
    onUpgrade: (_, socket) => socket.end(NOT_FOUND),
  })
  expect(await roundTrip(port, request('x'))).toMatch(RELAYED)
  expect(upgrades.map(({ url }) => url)).toEqual(['/v3/session'])
})

test('sends a single keepalive over a session, and formats its error as a stream error', async () => {
  const port = await startProxy(() => [{ code: 14, text: 'no' }])
  const keepAlive = (body: string) => roundTrip(port, request(body, '', '/v3/lease/keepalive'))
  const [, body = ''] = (await keepAlive('{"ID": "7"}')).split('\r\n\r\n')
  const error = { grpc_code: 14, http_code: 503, http_status: 'Service Unavailable', message: 'no' }
  expect(JSON.parse(body)).toEqual({ error: { ...error, code: 14 } })
  for (const several of ['{"ID":1}{"ID":2}', '{"ID":1,"ID":2}', ''])
    expect(await keepAlive(several)).toMatch(RELAYED)
})

test('streams a long response in chunks, and aborts it if the call fails midway', async () => {
  const chunk = (text: string) => ({ message: Buffer.from(text), partial: true })
  const port = await startProxy(({ request: body }) =>
    String(Buffer.from(body ?? [])) === 'whole'
      ? [chunk('ab'), chunk('cd'), {}]
      : [chunk('ab'), { code: 14, text: 'gone' }],
  )
  const post = (body: string) =>
    fetch(`http://127.0.0.1:${port}/v3/kv/range`, { method: 'POST', body })
  expect(await (await post('whole')).text()).toBe('abcd')
  await expect(post('broken').then((response) => response.text())).rejects.toThrow()
})

test('retries a call after its session is lost only if the call is idempotent', async () => {
  const attempts: string[] = []
  const port = await startProxy(({ request: body, requestId }) => {
    const name = String(Buffer.from(body ?? []))
    attempts.push(`${name} ${Buffer.from(requestId ?? []).toString('hex')}`)
    return attempts.length % 3 === 0 ? [{ message: Buffer.from('done') }] : null
  })
  const id = 'ab'.repeat(16)
  expect(await roundTrip(port, request('read'))).toMatch(/done$/)
  expect(
    await roundTrip(port, request('named', `Quorate-Request-Id: ${id}\r\n`, '/v3/kv/put')),
  ).toMatch(/done$/)
  expect(attempts).toEqual([...Array(3).fill('read '), ...Array(3).fill(`named ${id}`)])
  // A write without a request ID has an unknown outcome, so the connection closes as if etcd had
  // crashed.
  const { socket, received } = dial(port)
  socket.write(request('nameless', '', '/v3/kv/put'))
  await once(socket, 'close')
  expect([received(), attempts.length]).toEqual(['', 7])
})

test('a write has an unknown outcome if no session can replace its lost one', async () => {
  onTestFinished(() => void vi.useRealTimers())
  let isCut = false
  const { port } = await fakeProxy({
    onRequest: (_, response) => response.writeHead(400).end('rejected'),
    onCall({ socket }) {
      isCut = true
      socket.terminate()
    },
    onUpgrade(_, socket, accept) {
      if (!isCut) return accept()
      // Skip the 7 s for which the proxy would retry.
      vi.setSystemTime(Date.now() + 7000)
      socket.end(NOT_FOUND)
    },
  })
  const write = request('named', `Quorate-Request-Id: ${'ab'.repeat(16)}\r\n`, '/v3/kv/put')
  expect(await roundTrip(port, write)).toMatch(/^HTTP\/1.1 503 .*quorate-outcome: unknown/s)
})

test.each(['JSON', 'gRPC'])(
  'a retried %s write reports its age even if the clock was set back',
  async (protocol) => {
    const ages: number[] = []
    const port = await startProxy(({ method, ageMs }) => {
      if (method !== RPCS.Put.id) return [{ message: Buffer.alloc(0) }]
      if (ages.push(ageMs ?? 0) > 1) return [{ message: Buffer.from('done') }]
      vi.spyOn(performance, 'now').mockReturnValue(performance.now() + 20)
      vi.setSystemTime(Date.now() - 3_600_000)
      return null
    })
    onTestFinished(() => void vi.useRealTimers().restoreAllMocks())
    if (protocol === 'JSON')
      await roundTrip(port, request('', `Quorate-Request-Id: ${'ab'.repeat(16)}\r\n`, '/v3/kv/put'))
    else {
      const client = new Client(`http://127.0.0.1:${port}`)
      onTestFinished(() => client.close())
      await client.call('/etcdserverpb.KV/Put', Buffer.alloc(0))
    }
    expect(ages[0]).toBe(0)
    expect(ages[1]).toBeGreaterThanOrEqual(20)
  },
)

/**
 * Stops the timers, including the timeouts of the sockets that `server` accepts. Fake timers do not
 * control `socket.setTimeout`, so the proxy would drop a half-closed client whenever the process
 * stalled for `HALF_CLOSED_MS`.
 */
function stopSocketTimers(server: Server): void {
  stopTimers()
  server.on('connection', (socket) => {
    socket.setTimeout = (ms) => {
      if (ms > 0) setTimeout(() => socket.emit('timeout'), ms)
      return socket
    }
  })
}

test('responds to a client that half-closes or sends Connection: close', async () => {
  const { server, port } = await fakeProxy(createScript())
  stopSocketTimers(server)
  const { socket, received } = dial(port)
  await once(socket.end(request('last')), 'end')
  expect(received()).toMatch(/session: 1 {2}last$/)
  const closing = dial(port)
  closing.socket.write(request('bye', 'Connection: close\r\n'))
  await once(closing.socket, 'end')
  expect(closing.received()).toMatch(/Connection: close\r\n[\s\S]*bye$/)
})

test('stops forwarding pipelined requests while the client does not read responses', {
  tags: 'slow',
}, async () => {
  const message = Buffer.alloc(100_000, 'x')
  const { port, calls, until } = await fakeProxy(createScript(() => [{ message }]))
  const socket = connect(port, '127.0.0.1').pause()
  onTestFinished(() => void socket.destroy())
  const count = 200
  socket.write(request('{}').repeat(count))
  await until(() => calls[0])
  await settle(() => calls.length)
  // The socket buffers on both sides hold some responses, and the proxy holds one more.
  expect(calls.length).toBeLessThan(150)
  socket.resume()
  await until(() => calls[count - 1])
  while (socket.bytesRead <= count * message.length) await once(socket, 'data')
  expect(calls).toHaveLength(count)
})

test('a client that half-closes and reads late has each request executed once', {
  tags: 'slow',
}, async () => {
  const message = Buffer.alloc(1_000_000, 'x')
  const { server, port, calls, requests } = await fakeProxy(createScript(() => [{ message }]))
  stopSocketTimers(server)
  const socket = connect(port, '127.0.0.1').pause()
  onTestFinished(() => void socket.destroy())
  const [accepted] = (await once(server, 'connection')) as [Socket]
  const onTimeout = vi.fn()
  accepted.on('timeout', onTimeout)
  const bodies = Array.from({ length: 20 }, (_, i) => String(i))
  socket.end(bodies.map((name) => request(name, '', '/v3/kv/put')).join(''))
  await once(accepted, 'end')
  // The responses do not fit in the socket buffers, so the proxy ends up waiting for the client.
  do await settle(() => calls.length)
  while (accepted.writableLength === 0)
  expect(calls.length).toBeLessThan(bodies.length)
  vi.advanceTimersByTime(HALF_CLOSED_MS)
  expect(onTimeout).toHaveBeenCalledOnce()
  expect(accepted.destroyed).toBe(false)
  await once(socket.resume(), 'end')
  expect(calls.map((call) => String(Buffer.from(call.request ?? [])))).toEqual(bodies)
  expect(requests).toEqual([])
})
