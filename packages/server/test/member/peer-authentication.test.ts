/** Peer authentication of `quorate etcd` in both directions, against hostile servers and callers. */
// @module-tag slow
import { hkdfSync } from 'node:crypto'
import { once } from 'node:events'
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { request } from 'node:http'
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import tls, { type TlsOptions } from 'node:tls'
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import {
  alternativeNames,
  basicConstraints,
  type Certificate,
  issue,
} from '../../../grpc/src/tls/certificates.ts'
import { createCrl } from '../../../grpc/test/revocation-list.ts'
import { type Flags, readFlags } from '../../src/member/flags.ts'
import { relayToPeers } from '../../src/member/peers.ts'
import { type PeerContext, type PeerSecurity, peerSecurity } from '../../src/member/security.ts'
import { listenURLs, parseInitialCluster } from '../../src/member/urls.ts'

const dir = mkdtempSync(join(tmpdir(), 'quorate-test-'))
let files = 0
const newPath = (): string => join(dir, String(files++))

function file(content: string | Buffer): string {
  const path = newPath()
  writeFileSync(path, content)
  return path
}

const IS_AUTHORITY = basicConstraints(true)
const authority = (name: string, parent?: Certificate): Certificate =>
  issue([['commonName', name]], 1, [IS_AUTHORITY], parent?.issuer)
const [ours, publicAuthority] = [authority('ours'), authority('public')]

const LOOPBACK = '127.0.0.1'

function leaf(parent: Certificate | null, { cn = ['m2'], names = [LOOPBACK], years = 1 } = {}) {
  const extensions = names.length ? [alternativeNames(names)] : []
  const subject = cn.map((name) => ['commonName', name] as const)
  const { cert, key } = issue(subject, years, extensions, parent?.issuer)
  return { cert, key }
}

const memberCert = leaf(ours, { cn: ['m1'] })
const pair = { cert: file(memberCert.cert), key: file(memberCert.key) }
const HTTPS = ['--listen-peer-urls', 'https://127.0.0.1:2380']
const PAIR = [...HTTPS, '--peer-cert-file', pair.cert, '--peer-key-file', pair.key]
const CA = [...PAIR, '--peer-trusted-ca-file', file(ours.cert)]
const SECRET = ['--peer-secret-file', file('s'.repeat(32))]

function createSecurity(argv: readonly string[], context?: PeerContext): PeerSecurity {
  const flags = readFlags(argv, {}, () => {}) as Flags
  return peerSecurity(flags, listenURLs(flags['listen-peer-urls'], 'flag'), () => pair, context)
}

const RESPONSE = 'HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 0\r\n\r\n'

interface Peer {
  readonly url: string
  /**
   * Resolves with the application data that the peer received, once its connections have closed.
   */
  received(): Promise<string>
}

/** Starts a server that responds to any data that arrives through `wrap`. */
async function peer(wrap: (serve: (socket: Socket) => void) => Server): Promise<Peer> {
  let received = ''
  const closed: Promise<unknown>[] = []
  const server = wrap((socket) => {
    socket.on('error', () => {})
    socket.once('data', (data) => {
      received += data
      socket.end(RESPONSE)
    })
  })
  server.on('connection', (socket) => closed.push(new Promise((done) => socket.on('close', done))))
  onTestFinished(() => void server.close())
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}`
  return { url, received: () => Promise.all(closed).then(() => received) }
}

const tlsPeer = (options: TlsOptions) => peer((serve) => tls.createServer(options, serve))
const member = (security: PeerSecurity) =>
  peer((serve) => createServer(security.guard(serve, () => {})))

/** Returns a function that sends a request as the Worker does, and resolves with its status. */
async function caller(security: PeerSecurity) {
  const socketPath = newPath()
  await relayToPeers(
    socketPath,
    security,
    Object.assign(() => {}, { line: () => {} }),
  )
  return async (urls: string, extraHeaders: object = {}): Promise<number> => {
    const headers = { 'quorate-peer-urls': urls, authorization: 'confidential', ...extraHeaders }
    const [response] = await once(request({ socketPath, headers, agent: false }).end(), 'response')
    return response.resume().statusCode
  }
}

async function expectAccepted(security: PeerSecurity, server: Peer): Promise<void> {
  expect(await (await caller(security))(server.url)).toBe(200)
}

/**
 * Expects calls to fail without leaking data, for both URL schemes and for both requests and
 * WebSockets.
 */
async function expectRejected(security: PeerSecurity, server: Peer): Promise<void> {
  const call = await caller(security)
  for (const url of [server.url, server.url.replace('https:', 'http:')])
    for (const headers of [{}, { connection: 'Upgrade', upgrade: 'websocket' }])
      expect(await call(url, headers)).toBe(502)
  expect(await server.received()).not.toContain('confidential')
}

const trusted = tls.getCACertificates()
beforeAll(() => tls.setDefaultCACertificates([publicAuthority.cert]))
afterEach(() => void vi.unstubAllEnvs())
afterAll(() => {
  tls.setDefaultCACertificates(trusted)
  rmSync(dir, { recursive: true })
})

describe('a member with a peer secret', () => {
  test('calls a member with the same secret, and no member with another', async () => {
    await expectAccepted(createSecurity(SECRET), await member(createSecurity(SECRET)))
    const other = createSecurity(['--peer-secret-file', file('x'.repeat(32))])
    await expectRejected(createSecurity(SECRET), await member(other))
  })

  test.each<[string, TlsOptions]>([
    ['a publicly trusted certificate for its address', leaf(publicAuthority)],
    ['a publicly trusted certificate for another name', leaf(publicAuthority, { names: [] })],
    ['a self-signed certificate', leaf(null)],
    ['TLS 1.2', { ...leaf(publicAuthority), maxVersion: 'TLSv1.2' }],
  ])('sends nothing to a server with %s', async (_, options) => {
    await expectRejected(createSecurity(SECRET), await tlsPeer(options))
    vi.stubEnv('NODE_TLS_REJECT_UNAUTHORIZED', '0')
    await expectRejected(createSecurity(SECRET), await tlsPeer(options))
  })

  test('sends nothing to a server without TLS', async () => {
    await expectRejected(createSecurity(SECRET), await peer(createServer))
  })

  test("tries a peer's next URL if the first one is an impostor", async () => {
    const impostor = await tlsPeer(leaf(publicAuthority))
    const real = await member(createSecurity(SECRET))
    expect(await (await caller(createSecurity(SECRET)))(`${impostor.url},${real.url}`)).toBe(200)
    expect(await impostor.received()).toBe('')
  })
})

describe('a member with peer certificates', () => {
  const good = leaf(ours, { names: [LOOPBACK, 'm2.example'] })
  const intermediate = authority('intermediate', ours)
  const indirect = leaf(intermediate)
  const chain = { ...indirect, cert: indirect.cert + intermediate.cert }
  const pem = (crl: Buffer): string =>
    `-----BEGIN X509 CRL-----\n${crl.toString('base64')}\n-----END X509 CRL-----\n`
  const crl = (content: string | Buffer) => [...CA, '--peer-crl-file', file(content)]
  const cn = [...CA, '--peer-cert-allowed-cn', 'm1,m2']
  const hostname = [...CA, '--peer-cert-allowed-hostname', 'm2.example']
  const tls12 = { ...good, maxVersion: 'TLSv1.2' } as const
  const suite = [...CA, '--cipher-suites', 'TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384']

  test.each<[string, string[], TlsOptions]>([
    ['a certificate of its CA', CA, good],
    ['a certificate of an intermediate CA', crl(createCrl(good)), chain],
    ['an allowed common name', cn, good],
    ['an allowed host name', hostname, good],
    ['an allowed cipher suite', suite, tls12],
  ])('calls a server with %s', async (_, flags, options) => {
    await expectAccepted(createSecurity(flags), await tlsPeer(options))
  })

  test.each<[string, string[], TlsOptions]>([
    ['a publicly trusted certificate', CA, leaf(publicAuthority)],
    ['a self-signed certificate', CA, leaf(null)],
    ['an expired certificate', CA, leaf(ours, { years: -1 })],
    ['a certificate for another host', CA, leaf(ours, { names: ['other.example'] })],
    [
      'a certificate for another host, even if callers are not checked',
      [...CA, '--peer-skip-client-san-verification'],
      leaf(ours, { names: ['other.example'] }),
    ],
    [
      'a publicly trusted certificate, while the CA file is empty',
      [...PAIR, '--peer-trusted-ca-file', file('')],
      leaf(publicAuthority),
    ],
    ['a revoked certificate', crl(createCrl(good)), good],
    ['a revoked certificate over TLS 1.2', crl(createCrl(good)), tls12],
    ['a revoked intermediate CA', crl(createCrl(intermediate)), chain],
    [
      'a certificate in the second list of a CRL file',
      crl(pem(createCrl()) + pem(createCrl(good))),
      good,
    ],
    ['any certificate, while the CRL is unreadable', crl('garbage'), good],
    ['another common name', cn, leaf(ours, { cn: ['m9'] })],
    ['an allowed common name that is not its last', cn, leaf(ours, { cn: ['m2', 'm9'] })],
    ['another host name', hostname, leaf(ours, { names: [LOOPBACK, 'm9.example'] })],
    ['the allowed host name only as its common name', hostname, leaf(ours, { cn: ['m2.example'] })],
    ['an old TLS version', [...CA, '--tls-min-version', 'TLS1.3'], tls12],
    ['another cipher suite', suite, { ...tls12, ciphers: 'ECDHE-ECDSA-AES128-GCM-SHA256' }],
  ])('sends nothing to a server with %s', async (_, flags, options) => {
    vi.stubEnv('NODE_TLS_REJECT_UNAUTHORIZED', '0')
    await expectRejected(createSecurity(flags), await tlsPeer(options))
  })

  test('sends nothing to a server without TLS', async () => {
    await expectRejected(createSecurity(CA), await peer(createServer))
  })

  test('notices a revocation although the server offers to resume the session', async () => {
    const list = file(createCrl())
    const call = await caller(createSecurity([...CA, '--peer-crl-file', list]))
    const { url } = await tlsPeer(good)
    expect(await call(url)).toBe(200)
    writeFileSync(list, createCrl(good))
    expect(await call(url)).toBe(502)
  })

  test.each<[string, string[], string]>([
    ['a CA with auto-TLS', [...HTTPS, '--peer-auto-tls', ...CA.slice(-2)], 'cannot be enforced'],
    ['names with auto-TLS', [...HTTPS, '--peer-auto-tls', ...cn.slice(-2)], 'cannot be enforced'],
    ['both kinds of names', [...cn, ...hostname], 'mutually exclusive'],
    [
      'an empty list of names instead of a CA',
      [
        ...[...PAIR, '--listen-peer-urls', 'https://10.0.0.1:2380'],
        ...['--peer-client-cert-auth', '--peer-cert-allowed-cn', ','],
      ],
      'could act as a cluster member',
    ],
  ])('does not start with %s', (_, flags, message) => {
    expect(() => createSecurity(flags)).toThrow(message)
  })
})

describe('a member without peer authentication', () => {
  test('sends no plaintext to an https URL', async () => {
    const server = await peer(createServer)
    const call = await caller(createSecurity([]))
    expect(await call(server.url)).toBe(502)
    expect(await server.received()).toBe('')
    expect(await call(server.url.replace('https:', 'http:'))).toBe(200)
  })

  test('calls another machine only with --insecure-peers', async () => {
    const server = await tlsPeer(leaf(null))
    const auto = [...HTTPS, '--peer-auto-tls']
    await expectAccepted(createSecurity(auto), server)
    const remote = await tlsPeer(leaf(null))
    const address = vi.spyOn(tls.TLSSocket.prototype, 'remoteAddress', 'get')
    onTestFinished(() => address.mockRestore())
    address.mockReturnValue('192.0.2.1')
    await expectRejected(createSecurity(auto), remote)
    await expectAccepted(createSecurity([...auto, '--insecure-peers']), remote)
  })
})

describe('a member with a root password and no peer settings', () => {
  const PASSWORD = 'a long password'
  const LOCAL = 'm1=http://localhost:2380,m2=http://127.0.0.1:2382'
  const createContext = (home: string, cluster = LOCAL, password = PASSWORD): PeerContext => ({
    env: { XDG_STATE_HOME: home, QUORATE_ROOT_PASSWORD: password },
    bootstrap: { key: 'm1', initialMembers: parseInitialCluster(cluster) },
  })

  test.each([[[]], [[...HTTPS, '--peer-auto-tls']], [PAIR]])(
    'serves no caller without credentials (%#)',
    async (flags) => {
      const server = await member(createSecurity(flags, createContext(newPath())))
      const address = { host: '127.0.0.1', port: Number(new URL(server.url).port) }
      // Knowing the password is not enough, so a handshake does not confirm a guess of it.
      const psk = Buffer.from(hkdfSync('sha256', PASSWORD, '', 'quorate peers', 32))
      for (const options of [null, {}, { pskCallback: () => ({ psk, identity: 'quorate' }) }]) {
        const socket =
          options === null
            ? connect(address)
            : tls.connect({ ...address, ...options, rejectUnauthorized: false })
        expect(await text(socket.end('GET / HTTP/1.1\r\n\r\n')).catch(() => '')).not.toContain('OK')
      }
      expect(await server.received()).toBe('')
    },
  )

  test('is a peer only of members with the same user and password', async () => {
    const home = newPath()
    const security = createSecurity([], createContext(home))
    await expectAccepted(security, await member(createSecurity([], createContext(home))))
    for (const other of [createContext(newPath()), createContext(home, LOCAL, 'another password')])
      await expectRejected(security, await member(createSecurity([], other)))
  })

  test('does not start if it cannot authenticate its peers', () => {
    const home = newPath()
    const start = (flags: string[], cluster?: string) => () =>
      createSecurity(flags, createContext(home, cluster))
    expect(start(['--insecure-peers'])).toThrow('requires authenticated peers')
    expect(start([], `${LOCAL},m3=http://127.example:2380`)).toThrow('not a loopback address')
    expect(start([])).not.toThrow()
    chmodSync(join(home, 'quorate/peer-secret'), 0o644)
    expect(start([])).toThrow('mode 600')
  })

  test('starts as a single member without a home directory, and rejects all peers', async () => {
    const context = createContext(file('not a directory'), 'm1=http://localhost:2380')
    const security = createSecurity([], context)
    expect(security.warning).toContain('no member can join')
    await expectRejected(createSecurity([], context), await member(security))
  })
})
