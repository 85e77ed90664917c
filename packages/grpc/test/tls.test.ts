/** TLS termination in the proxy, in front of a fake cluster that echoes what it receives. */
// @module-tag slow
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import type { IncomingMessage } from 'node:http'
import { connect as connectHttp2 } from 'node:http2'
import { request } from 'node:https'
import { connect as connectPlain } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { connect, type SecureContextOptions, type TLSSocket } from 'node:tls'
import { afterAll, expect, test } from 'vitest'
import { WebSocket } from 'ws'
import { turns } from '../../../test/harness/event-loop.ts'
import { rounds } from '../../../test/harness/seed.ts'
import { TlsFileError, type TlsOptions, TlsTerminator } from '../src/index.ts'
import { basicConstraints, issue, selfSigned } from '../src/tls/certificates.ts'
import { Client, noise } from './client.ts'
import { ECHO, fakeProxy } from './fake.ts'
import { createCrl } from './revocation-list.ts'

const SECRET = 'a secret of thirty-two characters'
const RANGE = '/etcdserverpb.KV/Range'

const authority = issue([['commonName', 'tests']], 1, [basicConstraints(true)])
const issueFor = (...names: string[]) =>
  issue(
    names.map((name) => ['commonName', name] as const),
    1,
    [],
    authority.issuer,
  )
const [server, ann] = [selfSigned(1), issueFor('ann')]
const dir = mkdtempSync(join(tmpdir(), 'quorate-tls-'))
const writeTemp = (name: string, content: string | Buffer) => {
  writeFileSync(join(dir, name), content)
  return join(dir, name)
}
const files = { cert: writeTemp('cert', server.cert), key: writeTemp('key', server.key) }
const withClients = { ...files, trustedCa: writeTemp('ca', authority.cert) }

afterAll(() => rmSync(dir, { recursive: true }))

/**
 * Starts a proxy and returns its URL. The method and path of each relayed request are added to
 * `requested`.
 */
async function startProxy(tls: TlsOptions, requested: string[] = []): Promise<string> {
  const onRequest: typeof ECHO.onRequest = (request, response) => {
    requested.push(`${request.method} ${request.url}`)
    ECHO.onRequest(request, response)
  }
  const { port } = await fakeProxy({ ...ECHO, onRequest }, { tls, secret: SECRET })
  return `https://localhost:${port}`
}

const trust = { ca: server.cert }

/**
 * Returns the token that the cluster receives for this caller, or the status code if the call
 * fails.
 */
async function tokenFor(
  url: string,
  credentials: SecureContextOptions,
  headers = {},
): Promise<string> {
  const client = new Client(url, { ...trust, ...credentials })
  const { code, messages } = await client.call(RANGE, new Uint8Array(0), headers)
  client.close()
  return code === 0 ? String(messages[0]) : `code ${code}`
}

const subjectOf = (token: string): unknown =>
  JSON.parse(Buffer.from(token.split('.')[2] ?? '', 'base64url').toString()).sub

/** Sends a POST and returns the response's status and body. */
function post(url: string, credentials: SecureContextOptions = {}): Promise<string> {
  return new Promise((resolve, reject) => {
    const outgoing = request(
      url,
      { ...trust, ...credentials, method: 'POST', agent: false },
      (response) => {
        response.on('data', (text) => resolve(`${response.statusCode} ${text}`))
      },
    )
    outgoing.on('error', reject)
    outgoing.end('body')
  })
}

test('one port serves gRPC, JSON over HTTP/1.1 and HTTP/2, and WebSockets', async () => {
  const url = await startProxy({ files })
  const { host } = new URL(url)
  expect(await tokenFor(url, {}, { token: 'mine' })).toBe('mine')
  expect(await post(`${url}/v3/x?y`)).toBe(`200 POST /v3/x?y ${host} body`)
  const session = connectHttp2(url, trust)
  const requestHeaders = { ':method': 'POST', ':path': '/v3/x?y', expect: '100-continue' }
  const stream = session.request(requestHeaders)
  await once(stream, 'continue')
  stream.end('body')
  const [[headers], [text]] = await Promise.all([once(stream, 'response'), once(stream, 'data')])
  expect([headers[':status'], String(text)]).toEqual([200, `POST /v3/x?y ${host} body`])
  session.destroy()
  const socket = new WebSocket(new URL(`${url}/v3/watch`), trust)
  await once(socket, 'open')
  socket.send('hello')
  expect(String((await once(socket, 'message'))[0])).toBe('hello')
  socket.terminate()
})

test('tells a plaintext client that TLS is required', async () => {
  const url = await startProxy({ files })
  const response = await fetch(url.replace('https', 'http'))
  expect([response.status, await response.text()]).toEqual([
    400,
    'quorate: this port requires TLS. Use an https URL\n',
  ])
})

test('the common name of a certificate is the user, unless there is a token', async () => {
  const url = await startProxy({ files: withClients, clientCertAuth: true })
  expect(subjectOf(await tokenFor(url, ann))).toBe('ann')
  expect(await tokenFor(url, ann, { token: 'mine' })).toBe('mine')
  expect(await tokenFor(url, ann, { authorization: '' })).toBe('')
  // A browser presents its user's certificate automatically, so requests from pages must not use
  // it.
  expect(await tokenFor(url, ann, { origin: 'https://elsewhere' })).toBe('')
  expect(subjectOf(await tokenFor(url, issueFor('first', 'last')))).toBe('last')
  expect(subjectOf(await tokenFor(url, issueFor('root\0ann')))).toBe('root\0ann')
  expect(subjectOf(await tokenFor(url, issueFor('ann\nCN=root')))).toBe('ann\nCN=root')
  const nameless = issue([['organization', 'ann']], 1, [], authority.issuer)
  expect(subjectOf(await tokenFor(url, nameless))).toBe('')
  // etcd rejects this too.
  expect(await post(`${url}/v3/x`, ann)).toMatch(/^400 CommonName of client sending a request/)
  expect(await post(`${url}/version`, ann)).toMatch(/^200/)
  expect(await post(`${url}/v3/x`, nameless)).toMatch(/^200/)
})

test('a trusted CA without --client-cert-auth requires a certificate but derives no user from it', async () => {
  const url = await startProxy({ files: withClients })
  expect(await tokenFor(url, ann)).toBe('')
  expect(await tokenFor(url, {})).toBe('code -1')
})

test('rejects missing, revoked and untrusted certificates, and session resumption without one', async () => {
  const revoked = issueFor('ann')
  // More entries than the parser accepts by default.
  const crl = writeTemp('crl', createCrl(...Array(4000).fill(server), revoked))
  const log: string[] = []
  const tls = {
    files: { ...withClients, crl },
    clientCertAuth: true,
    log: (line: string) => log.push(line),
  }
  const url = await startProxy(tls)
  expect(subjectOf(await tokenFor(url, ann))).toBe('ann')
  const invalid: SecureContextOptions[] = [
    {},
    revoked,
    selfSigned(1),
    issue([['commonName', 'ann']], 1, []),
  ]
  for (const credentials of invalid) expect(await tokenFor(url, credentials)).toBe('code -1')
  expect(log.length).toBe(invalid.length)

  const { port } = new URL(url)
  const dial = (options: object): TLSSocket =>
    connect({ port: Number(port), host: 'localhost', ...trust, ALPNProtocols: ['h2'], ...options })
  const original = dial(ann)
  const sessions: Buffer[] = []
  original.on('session', (session) => sessions.push(session))
  await once(original, 'data')
  original.destroy()
  for (const session of [...sessions, original.getSession()]) {
    const resumed = dial({ session })
    resumed.on('error', () => {})
    const outcome = await new Promise((resolve) => {
      resumed.once('data', () => resolve('served'))
      resumed.once('close', () => resolve('closed'))
    })
    expect(outcome).toBe('closed')
  }
})

test('reloads changed certificate files for the next connection, unless they are invalid', async () => {
  const pair = { cert: writeTemp('own-cert', server.cert), key: writeTemp('own-key', server.key) }
  const log: string[] = []
  const url = await startProxy({ files: pair, log: (line) => log.push(line) })
  expect(await post(url)).toMatch(/^200/)
  const next = selfSigned(1)
  writeFileSync(pair.cert, next.cert)
  // The key still belongs to the old certificate.
  expect(await post(url)).toMatch(/^200/)
  expect(log.length).toBe(1)
  writeFileSync(pair.key, next.key)
  expect(await post(url, { ca: next.cert })).toMatch(/^200/)
  await expect(post(url)).rejects.toThrow()
})

test('fails at startup with the name of an invalid file', async () => {
  const { cert, key } = files
  const other = writeTemp('other-key', selfSigned(1).key)
  for (const [wrong, message] of [
    [{ cert: key, key }, key],
    [{ cert, key: cert }, cert],
    [{ cert, key: other }, `${other}: the key does not match ${cert}`],
    [{ cert, key, trustedCa: key }, key],
    [{ cert, key, crl: key }, key],
  ] as const) {
    const open = () => new TlsTerminator({ files: wrong }, () => {})
    expect(open).toThrow(TlsFileError)
    expect(open).toThrow(message)
  }
})

const HIDDEN = 'GET /hidden HTTP/1.1\r\nHost: localhost\r\n\r\n'

test.each(['GET', 'HEAD', 'DELETE', 'OPTIONS', 'POST'])(
  'the body of a %s cannot smuggle a request, which would shift later responses',
  async (method) => {
    // With client certificates, HTTP/1.1 requests also share connections to the cluster.
    const requested: string[] = []
    const url = await startProxy({ files: withClients, clientCertAuth: true }, requested)
    const credentials = { ...trust, ...ann }

    const headers = { 'transfer-encoding': 'chunked' }
    const first = request(`${url}/first`, { ...credentials, method, agent: false, headers }).end(
      HIDDEN,
    )
    const [response] = (await once(first, 'response')) as [IncomingMessage]
    await once(response.resume(), 'end')

    const session = connectHttp2(url, credentials)
    const requestHeaders = { ':method': method, ':path': '/second' }
    const second = session.request(requestHeaders, { endStream: false }).end(HIDDEN)
    await once(second.resume(), 'end')
    session.destroy()

    expect(await post(`${url}/third`, ann)).toBe(`200 POST /third ${new URL(url).host} body`)
    expect(requested).toEqual([`${method} /first`, `${method} /second`, 'POST /third'])
  },
)

test('rejects CONNECT, because tunneled bytes would be parsed as requests', async () => {
  const requested: string[] = []
  const url = await startProxy({ files }, requested)
  const session = connectHttp2(url, trust)
  const requestHeaders = { ':method': 'CONNECT', ':authority': 'x:1', 'content-length': 0 }
  const stream = session.request(requestHeaders).end(HIDDEN)
  const [headers] = await once(stream, 'response')
  session.destroy()
  expect([headers[':status'], requested]).toEqual([400, []])
})

test('survives clients that disconnect or send garbage', async () => {
  const url = await startProxy({ files })
  const port = Number(new URL(url).port)
  const partialRequests = [
    'GET /v3/watch HTTP/1.1\r\nHost: x\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n',
    'POST /v3/x HTTP/1.1\r\nHost: x\r\nContent-Length: 1000\r\n\r\nabc',
    noise(200),
  ]
  const oddHeaders = [
    { ':path': '/a b' },
    { ':method': 'CONNECT', ':authority': 'x:1' },
    { ':method': 'BAD METHOD', ':path': '/' },
    { ':method': 'POST', ':path': '/v3/x', expect: '100-continue' },
  ]
  for (let i = 0; i < rounds(30, 100); i++) {
    const socket = i % 2 === 0 ? connectPlain(port) : connect({ port, ...trust })
    socket.on('error', () => {})
    const handshake = Buffer.concat([Buffer.of(22, 3, 1), noise(i)])
    socket.write(i % 2 === 0 ? handshake : (partialRequests[i % 3] ?? ''))
    const session = connectHttp2(url, trust)
    session.on('error', () => {})
    for (const headers of oddHeaders) {
      const stream = session.request(headers)
      stream.on('error', () => {})
      stream.write(noise(3000))
      if (i % 3 === 0) void turns(Math.random() * i).then(() => stream.close(8))
    }
    // Each client disconnects one turn later than the last, covering every stage from handshake to
    // response.
    await turns(i)
    socket.destroy()
    session.destroy()
  }
  expect(await post(`${url}/v3/x`)).toMatch(/^200/)
  expect(await tokenFor(url, {}, { token: 'mine' })).toBe('mine')
})
