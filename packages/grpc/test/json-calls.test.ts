/**
 * Plain calls of the JSON API go by a session; all else reaches the cluster as it was sent. The
 * cluster here says which way a request came.
 */

import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import { expect, onTestFinished, test, vi } from 'vitest'
import { settle, stopTimers, turns } from '../../../test/harness/event-loop.ts'
import { RPCS } from '../src/generated/rpcs.ts'
import { HALF_CLOSED_MS } from '../src/listener.ts'
import { Client } from './client.ts'
import { type CallResponse, fakePort, type Received, type Script } from './fake.ts'

/** What a session answers to a call; null: the session is cut. */
type Serve = (call: Received, token: string) => readonly CallResponse[] | null

const NOT_FOUND = 'HTTP/1.1 404 Not Found\r\nContent-Length: 0\r\n\r\n'

const describeCall: Serve = ({ method, request }, token) => [
  { message: Buffer.from(`by session: ${method} ${token} ${Buffer.from(request ?? [])}`) },
]

/** A cluster that describes each relayed request and passes each call to `serve`. */
function scriptOf(serve = describeCall): Script {
  return {
    onCall(call) {
      const responses = serve(call, call.identity?.token ?? '')
      if (responses === null) call.socket.terminate()
      for (const response of responses ?? []) call.respond(response)
    },
    onRequest(asked, response) {
      let body = ''
      asked.on('data', (chunk) => {
        body += chunk
      })
      asked.on('end', () => response.end(`as it came: ${asked.method} ${asked.url} ${body}`))
    },
  }
}

async function opened(serve?: Serve): Promise<number> {
  return (await fakePort(scriptOf(serve))).port
}

function request(body: string, headers = '', path = '/v3/kv/range', host = '127.0.0.1'): string {
  const length = Buffer.byteLength(body)
  return `POST ${path} HTTP/1.1\r\nHost: ${host}\r\nContent-Length: ${length}\r\n${headers}\r\n${body}`
}

/** A connection, and all that has come on it. */
function dial(port: number): { readonly socket: Socket; readonly heard: () => string } {
  const socket = connect({ port, host: '127.0.0.1', noDelay: true })
  let text = ''
  socket.on('error', () => {})
  socket.on('data', (bytes) => {
    text += bytes
  })
  onTestFinished(() => void socket.destroy())
  return { socket, heard: () => text }
}

/** The first answer to these bytes. */
async function told(port: number, bytes: string): Promise<string> {
  const { socket, heard } = dial(port)
  socket.write(bytes)
  await expect.poll(heard, PATIENT).toMatch(/\r\n\r\n[\s\S]+/)
  return heard()
}

const PATIENT = { timeout: 30_000, interval: 1 }
const SESSION = /by session/
const AS_IT_CAME = /as it came/

test('a plain call goes by a session, with its token, name and revision', async () => {
  const calls: Received[] = []
  const port = await opened((call, token) => {
    calls.push(call)
    return [{ message: Buffer.from(`{"token":"${token}"}`), timing: 'trace;desc=abc, edge;dur=0' }]
  })
  const id = '00112233445566778899aabbccddeeff'
  const headers = `Authorization: Bearer me\r\nQuorate-Request-Id: ${id}\r\nquorate-min-revision: 12\r\n`
  const response = await told(port, request('{"key":"YQ=="}', headers, '/v3/kv/put'))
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
  ['a query', request('x', '', '/v3/kv/range?pretty')],
  ['another method', 'GET /v3/kv/range HTTP/1.1\r\nHost: a\r\n\r\n'],
  ['a header that nobody here knows', request('x', 'X-Other: 1\r\n')],
  ['a page', request('x', 'Origin: http://evil.example\r\n')],
  ['a proxy', request('x', 'X-Forwarded-For: 10.0.0.1\r\n')],
  ['a deadline', request('x', 'Grpc-Timeout: 1S\r\n')],
  ['an id that is none', request('x', 'Quorate-Request-Id: 1\r\n')],
  [
    'a body in chunks',
    request('x', '', '/v3/kv/range')
      .replace(/Content-Length: 1/, 'Transfer-Encoding: chunked')
      .replace(/x$/, '1\r\nx\r\n0\r\n\r\n'),
  ],
  ['a large body', request('x'.repeat(300_000))],
])('%s reaches the cluster as it came', async (_, bytes) => {
  expect(await told(await opened(), bytes)).toMatch(AS_IT_CAME)
})

test.each([
  ['two lengths', request('x', 'Content-Length: 5\r\n')],
  ['a header in two lines', request('x', 'Accept: a\r\n b\r\n')],
  ['a space before the colon', request('x', 'Accept : a\r\n')],
  ['lines that end without a return', request('x', 'Accept: a\nTransfer-Encoding: chunked\r\n')],
  ['a byte that is no text', request('x', 'Accept: \x00\r\n')],
])('%s: the session never sees it', async (_, bytes) => {
  const { socket, heard } = dial(await opened())
  socket.write(bytes)
  await expect.poll(heard, PATIENT).not.toBe('')
  expect(heard()).not.toMatch(SESSION)
})

test('requests on one connection are answered in their order, whichever way each takes', async () => {
  const port = await opened(({ request: body }) => [{ message: Buffer.from(body ?? []) }])
  const { socket, heard } = dial(port)
  socket.write([request('1'), request('2'), request('3', 'X-Other: 1\r\n'), request('4')].join(''))
  await expect.poll(heard, PATIENT).toMatch(/1[\s\S]+2[\s\S]+range 3[\s\S]+\r\n4$/)
})

test('a request may come byte by byte, and who never ends it is left to the cluster', async () => {
  const port = await opened()
  stopTimers()
  const { socket, heard } = dial(port)
  for (const byte of request('slow')) {
    socket.write(byte)
    await turns(1)
  }
  const hear = async (end: string) => {
    while (!heard().endsWith(end)) await once(socket, 'data')
    return heard()
  }
  expect(await hear('slow')).toMatch(/by session: 1 {2}slow$/)
  /** Sends the last byte of a request `ms` after the port has read the others. */
  const send = async (body: string, ms: number) => {
    const timers = vi.getTimerCount()
    socket.write(request(body).slice(0, -1))
    while (vi.getTimerCount() === timers) await turns(1)
    await vi.advanceTimersByTimeAsync(ms)
    socket.write(body.slice(-1))
    return hear(body)
  }
  expect(await send('in time', 999)).toMatch(/by session: 1 {2}in time$/)
  expect(await send('late', 1000)).toMatch(/as it came: POST \/v3\/kv\/range late$/)
})

test('a refusal is what the JSON API says', async () => {
  const timing = 'trace;desc=abc'
  const port = await opened(() => [
    { code: 16, text: 'etcdserver: invalid auth token', reason: 'invalidAuthToken', timing },
  ])
  const response = await told(port, request('{}'))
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
  const port = await opened(() => [{ code: 8, text: 'any text', ...fields }])
  const response = await told(port, request('{}', '', '/v3/kv/put'))
  expect(/quorate-outcome: (\w+)/.exec(response)?.[1]).toBe(outcome)
})

test('a cluster that takes no sessions is asked as the client asks, after one try', async () => {
  const { port, upgrades } = await fakePort({
    ...scriptOf(),
    onUpgrade: (_, socket) => socket.end(NOT_FOUND),
  })
  expect(await told(port, request('x'))).toMatch(AS_IT_CAME)
  expect(upgrades.map(({ url }) => url)).toEqual(['/v3/session'])
})

test('one keepalive goes by a session, and its refusal is that of a stream', async () => {
  const port = await opened(() => [{ code: 14, text: 'no' }])
  const keepAlive = (body: string) => told(port, request(body, '', '/v3/lease/keepalive'))
  const [, body = ''] = (await keepAlive('{"ID": "7"}')).split('\r\n\r\n')
  const error = { grpc_code: 14, http_code: 503, http_status: 'Service Unavailable', message: 'no' }
  expect(JSON.parse(body)).toEqual({ error: { ...error, code: 14 } })
  for (const several of ['{"ID":1}{"ID":2}', '{"ID":1,"ID":2}', ''])
    expect(await keepAlive(several)).toMatch(AS_IT_CAME)
})

test('a long answer comes in pieces, and one that breaks is no answer', async () => {
  const chunk = (text: string) => ({ message: Buffer.from(text), partial: true })
  const port = await opened(({ request: body }) =>
    String(Buffer.from(body ?? [])) === 'whole'
      ? [chunk('ab'), chunk('cd'), {}]
      : [chunk('ab'), { code: 14, text: 'gone' }],
  )
  const post = (body: string) =>
    fetch(`http://127.0.0.1:${port}/v3/kv/range`, { method: 'POST', body })
  expect(await (await post('whole')).text()).toBe('abcd')
  await expect(post('broken').then((response) => response.text())).rejects.toThrow()
})

test('what is asked in a session that is cut is asked again, if that does no harm', async () => {
  const asked: string[] = []
  const port = await opened(({ request: body, requestId }) => {
    const name = String(Buffer.from(body ?? []))
    asked.push(`${name} ${Buffer.from(requestId ?? []).toString('hex')}`)
    return asked.length % 3 === 0 ? [{ message: Buffer.from('done') }] : null
  })
  const id = 'ab'.repeat(16)
  expect(await told(port, request('read'))).toMatch(/done$/)
  expect(await told(port, request('named', `Quorate-Request-Id: ${id}\r\n`, '/v3/kv/put'))).toMatch(
    /done$/,
  )
  expect(asked).toEqual([...Array(3).fill('read '), ...Array(3).fill(`named ${id}`)])
  // Nobody knows whether it was done, as where an etcd dies.
  const { socket, heard } = dial(port)
  socket.write(request('nameless', '', '/v3/kv/put'))
  await once(socket, 'close')
  expect([heard(), asked.length]).toEqual(['', 7])
})

test('a named write that is passed on after its session was cut says how old it is', async () => {
  onTestFinished(() => void vi.useRealTimers())
  let isCut = false
  const { port } = await fakePort({
    onRequest: ({ headers }, response) => response.end(`age ${headers['quorate-request-age']}`),
    onCall({ socket }) {
      isCut = true
      socket.terminate()
    },
    onUpgrade(_, socket, accept) {
      if (!isCut) return accept()
      // Skip the 7 s for which the port would retry.
      vi.setSystemTime(Date.now() + 7000)
      socket.end(NOT_FOUND)
    },
  })
  const named = request('named', `Quorate-Request-Id: ${'ab'.repeat(16)}\r\n`, '/v3/kv/put')
  expect(await told(port, named)).toMatch(/age [1-9]\d*$/)
})

test.each(['JSON', 'gRPC'])(
  'a write by %s that is sent again says its age, though the clock was set back',
  async (protocol) => {
    const ages: number[] = []
    const port = await opened(({ method, ageMs }) => {
      if (method !== RPCS.Put.id) return [{ message: Buffer.alloc(0) }]
      if (ages.push(ageMs ?? 0) > 1) return [{ message: Buffer.from('done') }]
      vi.spyOn(performance, 'now').mockReturnValue(performance.now() + 20)
      vi.setSystemTime(Date.now() - 3_600_000)
      return null
    })
    onTestFinished(() => void vi.useRealTimers().restoreAllMocks())
    if (protocol === 'JSON')
      await told(port, request('', `Quorate-Request-Id: ${'ab'.repeat(16)}\r\n`, '/v3/kv/put'))
    else {
      const client = new Client(`http://127.0.0.1:${port}`)
      onTestFinished(() => client.close())
      await client.call('/etcdserverpb.KV/Put', Buffer.alloc(0))
    }
    expect(ages[0]).toBe(0)
    expect(ages[1]).toBeGreaterThanOrEqual(20)
  },
)

test('who leaves is forgotten, and who only says that he sends no more is answered', async () => {
  const port = await opened()
  const { socket, heard } = dial(port)
  // Otherwise the port would give up on this client if the process stalled.
  stopTimers()
  await once(socket.end(request('last')), 'end')
  expect(heard()).toMatch(/by session: 1 {2}last$/)
  const closing = dial(port)
  closing.socket.write(request('bye', 'Connection: close\r\n'))
  await once(closing.socket, 'end')
  expect(closing.heard()).toMatch(/Connection: close\r\n[\s\S]*bye$/)
})

test('who takes no answers is given no more of them', async () => {
  const message = Buffer.alloc(100_000, 'x')
  const { port, calls, until } = await fakePort(scriptOf(() => [{ message }]))
  const socket = connect(port, '127.0.0.1').pause()
  onTestFinished(() => void socket.destroy())
  const all = 200
  socket.write(request('{}').repeat(all))
  await until(() => calls[0])
  await settle(() => calls.length)
  // The buffers of both sides' sockets, and one answer.
  expect(calls.length).toBeLessThan(150)
  socket.resume()
  await until(() => calls[all - 1])
  while (socket.bytesRead <= all * message.length) await once(socket, 'data')
  expect(calls).toHaveLength(all)
})

test('who sends no more, and takes his answers late, has each request carried out once', async () => {
  const message = Buffer.alloc(1_000_000, 'x')
  const { port, calls, requests, until } = await fakePort(scriptOf(() => [{ message }]))
  stopTimers()
  const socket = connect(port, '127.0.0.1').pause()
  onTestFinished(() => void socket.destroy())
  const all = Array.from({ length: 20 }, (_, i) => String(i))
  socket.write(all.map((name) => request(name, '', '/v3/kv/put')).join(''))
  await until(() => calls[0])
  await settle(() => calls.length)
  expect(calls.length).toBeLessThan(all.length)
  socket.end()
  await settle()
  await vi.advanceTimersByTimeAsync(2 * HALF_CLOSED_MS)
  await once(socket.resume(), 'end')
  expect(calls.map((call) => String(Buffer.from(call.request ?? [])))).toEqual(all)
  expect(requests).toEqual([])
})
