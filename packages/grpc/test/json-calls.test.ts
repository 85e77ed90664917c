/**
 * Plain calls of the JSON API go by a session; all else reaches the cluster as it was sent. The
 * cluster here says which way a request came.
 */
import { once } from 'node:events'
import { createServer, type Server } from 'node:http'
import { connect, type Socket } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, onTestFinished, test, vi } from 'vitest'
import { type WebSocket, WebSocketServer } from 'ws'
import { quorate } from '../src/generated/session.js'
import { Client } from './client.ts'
import { portBefore } from './fake.ts'

const { ClientMessage, ServerMessage, Method } = quorate.session
type Call = quorate.session.Call.$Shape
type Answer = Omit<quorate.session.Answer.$Properties, 'call'>

/** What a session answers to a call; null: the session is cut. */
type Serve = (call: Call, token: string) => readonly Answer[] | null

function serveSessions(server: Server, serve: Serve | string[]): void {
  if (Array.isArray(serve)) {
    server.on('upgrade', (asked, socket) => {
      serve.push(String(asked.url))
      socket.end('HTTP/1.1 404 Not Found\r\nContent-Length: 0\r\n\r\n')
    })
    return
  }

  const onMessage = (socket: WebSocket, tokens: Map<number, string>, data: Buffer): void => {
    const { logins, calls } = ClientMessage.decode(data)
    for (const { login, token } of logins) tokens.set(login ?? 0, token ?? '')
    for (const call of calls) {
      const answers = serve(call, tokens.get(call.login ?? 0) ?? '')
      if (answers === null) socket.terminate()
      for (const answer of answers ?? [])
        socket.send(ServerMessage.encode({ answers: [{ ...answer, call: call.id ?? 0 }] }).finish())
    }
  }
  new WebSocketServer({ server }).on('connection', (socket) => {
    const tokens = new Map<number, string>()
    socket.on('message', (data: Buffer) => onMessage(socket, tokens, data))
  })
}

/**
 * The port before such a cluster. Without `serve` it says in JSON's place what it was asked. An
 * array: it takes no sessions, and notes there who asked for one. `onPassedOn` hears of each request
 * that begins to come by no session.
 */
async function opened(
  serve: Serve | string[] = ({ method, request }, token) => [
    { message: Buffer.from(`by session: ${method} ${token} ${Buffer.from(request ?? [])}`) },
  ],
  onPassedOn = (): void => {},
): Promise<number> {
  const cluster = createServer((asked, answer) => {
    onPassedOn()
    let body = ''
    asked.on('data', (piece) => {
      body += piece
    })
    asked.on('end', () => answer.end(`as it came: ${asked.method} ${asked.url} ${body}`))
  })
  serveSessions(cluster, serve)
  return (await portBefore(cluster)).port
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

/** The port's timers stand still meanwhile: it gives up on nobody because this process stalls. */
async function inNoTime(work: () => Promise<unknown>): Promise<void> {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
  onTestFinished(() => void vi.useRealTimers())
  await work()
  vi.useRealTimers()
}

const PATIENT = { timeout: 30_000 }
const SESSION = /by session/
const AS_IT_CAME = /as it came/

test('a plain call goes by a session, with its token, name and revision', async () => {
  const calls: Call[] = []
  const port = await opened((call, token) => {
    calls.push(call)
    return [{ message: Buffer.from(`{"token":"${token}"}`), timing: 'trace;desc=abc, edge;dur=0' }]
  })
  const id = '00112233445566778899aabbccddeeff'
  const headers = `Authorization: Bearer me\r\nQuorate-Request-Id: ${id}\r\nquorate-min-revision: 12\r\n`
  const answer = await told(port, request('{"key":"YQ=="}', headers, '/v3/kv/put'))
  expect(answer).toMatch(/^HTTP\/1\.1 200 OK\r\n/)
  expect(answer).toContain('server-timing: trace;desc=abc, edge;dur=0\r\n')
  expect(answer).toMatch(/Content-Length: 21\r\n\r\n\{"token":"Bearer me"\}$/)
  expect(calls).toMatchObject([{ method: Method.KV_PUT, json: true }])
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

test('requests on one connection are answered in their order, also behind one that was passed on', async () => {
  const port = await opened(({ request: body }) => [{ message: Buffer.from(body ?? []) }])
  const { socket, heard } = dial(port)
  socket.write([request('1'), request('2'), request('3', 'X-Other: 1\r\n'), request('4')].join(''))
  await expect.poll(heard, PATIENT).toMatch(/1[\s\S]+2[\s\S]+range 3[\s\S]+range 4$/)
})

test('a request may come byte by byte, and who never ends it is left to the cluster', async () => {
  const passedOn = Promise.withResolvers<void>()
  const { socket, heard } = dial(await opened(undefined, passedOn.resolve))
  await inNoTime(async () => {
    const answered = once(socket, 'data')
    for (const byte of request('slow')) {
      socket.write(byte)
      await new Promise(setImmediate)
    }
    await answered
  })
  await expect.poll(heard, PATIENT).toMatch(/by session: 1 {2}slow$/)
  socket.write(request('late').slice(0, -1))
  await passedOn.promise
  socket.write('E')
  await expect.poll(heard, PATIENT).toMatch(/as it came: POST \/v3\/kv\/range latE/)
})

test('a refusal is what the JSON API says', async () => {
  const timing = 'trace;desc=abc'
  const port = await opened(() => [{ code: 16, text: 'etcdserver: invalid auth token', timing }])
  const answer = await told(port, request('{}'))
  expect(answer).toMatch(/^HTTP\/1\.1 401 Unauthorized\r\n/)
  expect(answer).toContain('www-authenticate: etcdserver: invalid auth token\r\n')
  expect(answer).toContain('quorate-trace-id: abc\r\n')
  const text = 'etcdserver: invalid auth token'
  expect(JSON.parse(answer.split('\r\n\r\n')[1] ?? '')).toEqual({
    error: text,
    code: 16,
    message: text,
  })
})

test('a cluster that takes no sessions is asked as the client asks, after one try', async () => {
  const tries: string[] = []
  expect(await told(await opened(tries), request('x'))).toMatch(AS_IT_CAME)
  expect(tries).toEqual(['/v3/session'])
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
  const piece = (text: string) => ({ message: Buffer.from(text), partial: true })
  const port = await opened(({ request: body }) =>
    String(Buffer.from(body ?? [])) === 'whole'
      ? [piece('ab'), piece('cd'), {}]
      : [piece('ab'), { code: 14, text: 'gone' }],
  )
  const post = (body: string) =>
    fetch(`http://127.0.0.1:${port}/v3/kv/range`, { method: 'POST', body })
  expect(await (await post('whole')).text()).toBe('abcd')
  await expect(post('broken').then((answer) => answer.text())).rejects.toThrow()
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
  const cluster = createServer(({ headers }, answer) =>
    answer.end(`age ${headers['quorate-request-age']}`),
  )
  serveSessions(cluster, () => {
    serveSessions(cluster.removeAllListeners('upgrade'), [])
    return null
  })
  const { port } = await portBefore(cluster)
  const named = request('named', `Quorate-Request-Id: ${'ab'.repeat(16)}\r\n`, '/v3/kv/put')
  expect(await told(port, named)).toMatch(/age [1-9]\d*$/)
})

test.each(['JSON', 'gRPC'])(
  'a write by %s that is sent again says its age, though the clock was set back',
  async (protocol) => {
    const ages: number[] = []
    const port = await opened(({ method, ageMs }) => {
      if (method !== Method.KV_PUT) return [{ message: Buffer.alloc(0) }]
      if (ages.push(ageMs ?? 0) > 1) return [{ message: Buffer.from('done') }]
      for (const end = performance.now() + 20; performance.now() < end; );
      vi.setSystemTime(Date.now() - 3_600_000)
      return null
    })
    onTestFinished(() => void vi.useRealTimers())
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
  await inNoTime(() => once(socket.end(request('last')), 'end'))
  expect(heard()).toMatch(/by session: 1 {2}last$/)
  const closing = dial(port)
  closing.socket.write(request('bye', 'Connection: close\r\n'))
  await once(closing.socket, 'end')
  expect(closing.heard()).toMatch(/Connection: close\r\n[\s\S]*bye$/)
})

test('who takes no answers is given no more of them', async () => {
  const port = await opened(() => {
    served++
    return [{ message: Buffer.alloc(100_000, 'x') }]
  })
  let served = 0
  const { socket } = dial(port)
  socket.pause()
  const all = 600
  socket.write(request('{}').repeat(all))
  await expect.poll(() => served, PATIENT).toBeGreaterThan(0)
  for (let before = -1; before < served; await sleep(200)) before = served
  // The buffers of both sides' sockets, and one answer.
  expect(served).toBeLessThan(all / 4)
  let bytes = 0
  socket.on('data', (piece) => {
    bytes += piece.length
  })
  socket.resume()
  await expect.poll(() => served, PATIENT).toBe(all)
  await expect.poll(() => bytes, PATIENT).toBeGreaterThan(all * 100_000)
})

test('who sends no more, and takes his answers late, has each request carried out once', async () => {
  const asked: string[] = []
  const port = await opened(({ request: body }) => {
    asked.push(String(Buffer.from(body ?? [])))
    return [{ message: Buffer.alloc(1_000_000, 'x') }]
  })
  const { socket, heard } = dial(port)
  socket.pause()
  const all = Array.from({ length: 30 }, (_, i) => String(i))
  socket.write(all.map((name) => request(name, '', '/v3/kv/put')).join(''))
  await expect.poll(() => asked.length, PATIENT).toBeGreaterThan(0)
  for (let before = -1; before < asked.length; await sleep(200)) before = asked.length
  expect(asked.length).toBeLessThan(all.length)
  socket.end()
  await sleep(200)
  socket.resume()
  await once(socket, 'end')
  expect(asked).toEqual(all)
  expect(heard()).not.toMatch(AS_IT_CAME)
})
