// @module-tag slow
import { generateKeyPairSync, X509Certificate } from 'node:crypto'
import type { LookupAddress } from 'node:dns'
import { once } from 'node:events'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { request } from 'node:http'
import { type AddressInfo, createServer, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { text } from 'node:stream/consumers'
import { connect, type PeerCertificate } from 'node:tls'
import { expect, onTestFinished, test, vi } from 'vitest'
import { alternativeNames, basicConstraints, issue } from '../../../grpc/src/tls/certificates.ts'
import { type Flags, readFlags } from '../../src/member/flags.ts'
import { peerLookup } from '../../src/member/lookup.ts'
import { relayToPeers } from '../../src/member/peers.ts'
import { type PeerSecurity, peerSecurity, tlsBounds } from '../../src/member/security.ts'
import { buildSettings } from '../../src/member/settings.ts'
import { listenURLs, parseInitialCluster } from '../../src/member/urls.ts'
import { lockDir } from '../../src/runtime/data-dir.ts'
import { tlsOptions } from '../../src/runtime/tls.ts'

// `peerLookup` waits for a slow name server. Here the wait lasts one turn of the event loop.
vi.mock('node:timers/promises', () => ({
  setTimeout: (_: number, value: unknown) => new Promise((done) => setImmediate(done, value)),
}))

function parseFlags(argv: readonly string[], env: Record<string, string> = {}): Flags {
  const flags = readFlags(argv, env, () => {})
  if (typeof flags === 'string') throw new Error(`expected flags, got ${flags}`)
  return flags
}

function file(name: string, text: string): string {
  const dir = mkdtempSync(join(tmpdir(), 'quorate-test-'))
  onTestFinished(() => rmSync(dir, { recursive: true }))
  writeFileSync(join(dir, name), text)
  return join(dir, name)
}

test('parses flags as Go does; flags override variables, and a configuration file overrides both', () => {
  const argv = ['-name', 'm1', '--data-dir=d', '--auto-tls', '--client-cert-auth=false']
  const env = { ETCD_NAME: 'other', ETCD_LOG_LEVEL: 'warn' }
  expect(parseFlags(argv, env)).toMatchObject({
    name: 'm1',
    'data-dir': 'd',
    'auto-tls': true,
    'client-cert-auth': false,
    'log-level': 'warn',
  })
  const config = file(
    'etcd.yml',
    'name: m2\nwatch-progress-notify-interval: 5000000000\npeer-transport-security:\n  client-cert-auth: true\n',
  )
  expect(parseFlags(['--config-file', config, '--name', 'm1'], env)).toMatchObject({
    name: 'm2',
    'log-level': 'info',
    'watch-progress-notify-interval': '5000ms',
    'peer-client-cert-auth': true,
  })
})

test('accepts the settings of etcd’s sample configuration file, and drops no security setting', () => {
  const notes: string[] = []
  const read = (text: string) =>
    readFlags(['--config-file', file('etcd.yml', text)], {}, (note) => notes.push(note)) as Flags
  const example = read(`
    listen-client-urls: http://localhost:2379
    enable-pprof: true
    proxy: 'off'
    retired: true
    cipher-suites: [TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256, TLS_RSA_WITH_AES_256_CBC_SHA]
    tls-min-version: 'TLS1.2'
    tls-max-version: 'TLS1.3'
    peer-transport-security: { allowed-cn: [m1, m2], allowed-hostname: [m3] }
  `)
  expect(notes.some((note) => note.endsWith('unknown flag --retired'))).toBe(true)
  expect(example).toMatchObject({
    'peer-cert-allowed-cn': 'm1,m2',
    'peer-cert-allowed-hostname': 'm3',
  })
  expect(tlsBounds(example)).toEqual({
    minVersion: 'TLSv1.2',
    ciphers: expect.stringMatching(/^TLS_.*:ECDHE-RSA-AES128-GCM-SHA256:AES256-SHA$/),
  })
  expect(read('experimental-watch-progress-notify-interval: 5000000000')).toMatchObject({
    'watch-progress-notify-interval': '5000ms',
  })
  for (const key of ['allowed-cn', 'allowed-hostname'])
    expect(() => read(`client-transport-security: { ${key}: [ann] }`)).toThrow('not supported')
  expect(() => tlsBounds({ ...example, 'cipher-suites': 'TLS_NONE' })).toThrow('is not supported')
  expect(() => parseFlags(['--listen-client-urls', 'http://localhost:1'])).toThrow('is required')
})

test('warns about etcd tuning flags, and rejects invalid or unsupported flags', () => {
  const notes: string[] = []
  readFlags(['--snapshot-count', '5', '--pre-vote=true'], {}, (note) => notes.push(note))
  expect(notes).toEqual(['--snapshot-count has no effect'])
  const invalid: readonly (readonly [string, string, number])[] = [
    ['--nonsense', 'flag provided but not defined: -nonsense', 2],
    ['--name', 'flag needs an argument: -name', 2],
    ['--auto-tls=perhaps', 'invalid boolean value "perhaps"', 2],
    ['--discovery-srv=x', 'list the members in --initial-cluster', 1],
    ['grpc-proxy', "run etcd's own in front of a member", 1],
  ]
  for (const [flag, message, exitCode] of invalid)
    expect(() => parseFlags([flag]), flag).toThrow(
      expect.objectContaining({ message: expect.stringContaining(message), exitCode }),
    )
})

test('requires peer authentication on a non-loopback address, unless --insecure-peers is set', () => {
  const createSecurity = (...argv: string[]) => {
    const flags = parseFlags(argv)
    const pair = () => ({ cert: '', key: '' })
    return peerSecurity(flags, listenURLs(flags['listen-peer-urls'], 'listen-peer-urls'), pair)
  }
  const remote = ['--listen-peer-urls', 'http://10.0.0.1:2380']
  expect(() => createSecurity(...remote)).toThrow('could act as a cluster member')
  expect(() =>
    createSecurity('--listen-peer-urls', 'https://10.0.0.1:2380', '--peer-auto-tls'),
  ).toThrow('could act as a cluster member')
  const secure = ['--listen-peer-urls', 'https://10.0.0.1:2380', '--peer-cert-file', 'cert']
  const withoutCa = [...secure, '--peer-client-cert-auth']
  expect(() => createSecurity(...withoutCa)).toThrow('could act as a cluster member')
  expect(() => createSecurity(...withoutCa, '--peer-cert-allowed-cn', 'm1')).not.toThrow()
  expect(() => createSecurity(...secure, '--peer-trusted-ca-file', 'ca')).not.toThrow()
  expect(createSecurity(...remote, '--insecure-peers').dialOptions()).toBeNull()
  expect(createSecurity().dialOptions()).toBeNull()
  const secret = file('secret', 'a secret of thirty-two characters, or more')
  expect(createSecurity(...remote, '--peer-secret-file', secret).dialOptions()).not.toBeNull()
  for (const flag of [['--peer-client-cert-auth'], ['--peer-trusted-ca-file', 'ca']])
    expect(() => createSecurity(...remote, '--peer-secret-file', secret, ...flag)).toThrow(
      'cannot be combined with --peer-secret-file',
    )
  const short = file('secret', 'short')
  expect(() => createSecurity(...remote, '--peer-secret-file', short)).toThrow(
    'fewer than 32 characters',
  )
})

test('accepts a peer certificate with SANs only from one of those hosts, as etcd does', async () => {
  const authority = issue([['commonName', 'tests']], 1, [basicConstraints(true)])
  const issueFor = (...names: string[]) =>
    issue(
      [['commonName', 'm1']],
      1,
      names.length === 0 ? [] : [alternativeNames(names)],
      authority.issuer,
    )
  const memberCert = issueFor()
  const flags = [
    ...['--listen-peer-urls', 'https://127.0.0.1:2380', '--peer-client-cert-auth'],
    ...[
      '--peer-cert-file',
      file('cert', memberCert.cert),
      '--peer-key-file',
      file('key', memberCert.key),
    ],
    ...['--peer-trusted-ca-file', file('ca', authority.cert)],
  ]
  const isServed = async (certificate: { cert: string; key: string }, ...extraFlags: string[]) => {
    const parsed = parseFlags([...flags, ...extraFlags])
    const urls = listenURLs(parsed['listen-peer-urls'], 'listen-peer-urls')
    const pair = () => ({ cert: '', key: '' })
    const serve = (socket: Socket): void => void socket.end('served')
    const server = createServer(peerSecurity(parsed, urls, pair).guard(serve, () => {}))
    onTestFinished(() => void server.close())
    await once(server.listen(0, '127.0.0.1'), 'listening')
    const { port } = server.address() as AddressInfo
    const { cert, key } = certificate
    const peer = connect({ port, host: '127.0.0.1', cert, key, rejectUnauthorized: false })
    return (await text(peer).catch(() => '')) === 'served'
  }
  const [here, elsewhere] = ['127.0.0.1', '192.0.2.1']
  expect(await isServed(memberCert)).toBe(true)
  expect(await isServed(issueFor(elsewhere, here))).toBe(true)
  expect(await isServed(issueFor('localhost'))).toBe(true)
  const stolen = issueFor(elsewhere)
  expect(await isServed(stolen)).toBe(false)
  expect(await isServed(stolen, '--peer-skip-client-san-verification')).toBe(true)

  // The allowed names also apply to outgoing connections.
  const canDial = (allowed: string) => {
    const parsed = parseFlags([...flags, '--peer-cert-allowed-cn', allowed])
    const urls = listenURLs(parsed['listen-peer-urls'], 'listen-peer-urls')
    const { checkServerIdentity: check } =
      peerSecurity(parsed, urls, () => ({ cert: '', key: '' })).dialOptions() ?? {}
    const certificate = { subject: { CN: 'm1' }, subjectaltname: 'DNS:m1.example' }
    return check?.('m1.example', certificate as PeerCertificate) === undefined
  }
  expect([canDial('m1'), canDial('m2')]).toEqual([true, false])
})

test('responds with 502 instead of crashing if a peer cannot be dialed', async () => {
  const open: PeerSecurity = { guard: (serve) => serve, dialOptions: () => null }
  const throwing = (): null => {
    throw new Error('key values mismatch')
  }
  const cases: readonly (readonly [PeerSecurity, url: string])[] = [
    [open, 'http://127.0.0.1:99999'],
    [open, `unix:///${'long'.repeat(100)}`],
    [{ ...open, dialOptions: throwing }, 'https://127.0.0.1:2380'],
  ]
  for (const [security, url] of cases) {
    const socketPath = file('peers', '')
    rmSync(socketPath)
    await relayToPeers(
      socketPath,
      security,
      Object.assign(() => {}, { line: () => {} }),
    )
    const status = await new Promise((resolve, reject) => {
      request({ socketPath, headers: { 'quorate-peer-urls': url } }, (response) =>
        resolve(response.resume().statusCode),
      )
        .on('error', reject)
        .end()
    })
    expect(status, url).toBe(502)
  }
})

test('shares concurrent DNS lookups of a peer, and uses its last address if DNS is slow', async () => {
  const lookups: PromiseWithResolvers<LookupAddress[]>[] = []
  const lookup = peerLookup(() => {
    const pending = Promise.withResolvers<LookupAddress[]>()
    lookups.push(pending)
    return pending.promise
  })
  const find = () =>
    new Promise((resolve) => lookup('m1', {}, (error, address) => resolve(error ?? address)))
  const unknown = [find(), find()]
  expect(lookups.length).toBe(1)
  lookups[0]?.reject('no such name')
  expect(await Promise.all(unknown)).toEqual(['no such name', 'no such name'])
  for (const address of ['10.0.0.1', '10.0.0.2']) {
    const found = find()
    lookups.at(-1)?.resolve([{ address, family: 4 }])
    expect(await found).toBe(address)
  }
  expect([await find(), await find(), lookups.length]).toEqual(['10.0.0.2', '10.0.0.2', 4])
})

test('explains how to migrate if the data directory belongs to etcd', async () => {
  const dir = dirname(file('lock', ''))
  mkdirSync(join(dir, 'member/snap'), { recursive: true })
  writeFileSync(join(dir, 'member/snap/db'), '')
  await expect(lockDir(dir, 'test')).rejects.toThrow('--initial-snapshot')
})

test('a listen URL must have an IP address, localhost or a valid socket path', () => {
  const urls = 'http://localhost:1,https://[::1]:2,unixs:///run/q.sock,unix://localhost:3'
  expect(listenURLs(urls, 'flag')).toMatchObject([
    { isSecure: false, address: { host: '127.0.0.1', port: 1 } },
    { isSecure: true, address: { host: '::1', port: 2 } },
    { isSecure: true, address: { path: '/run/q.sock' } },
    { isSecure: false, address: { path: join(process.cwd(), 'localhost:3') } },
  ])
  expect(() => listenURLs('http://127.example:1', 'flag')).toThrow('expected IP')
  expect(() => listenURLs(`unix:///${'x'.repeat(107)}`, 'flag')).toThrow('too long for a socket')
})

test('initial members get a stable order and valid keys, however they are named and listed', () => {
  const [first, second] = ['Node_B=http://b:1,a=http://a:1', 'a=http://a:1,Node_B=http://b:1']
  expect(parseInitialCluster(first ?? '')).toEqual(parseInitialCluster(second ?? ''))
  for (const { key } of parseInitialCluster(first ?? '')) expect(key).toMatch(/^[a-z0-9-]{1,63}$/)
})

test('the --auto-tls certificate covers the client hosts, and is reused until they change', () => {
  const path = dirname(file('lock', ''))
  const flags = {
    pair: null,
    years: 1,
    trustedCa: undefined,
    clientCertAuth: false,
    crl: undefined,
  }
  const certificateFor = (...hosts: string[]) => {
    const { cert } = tlsOptions(path, flags, hosts).files
    return { cert, x509: new X509Certificate(readFileSync(cert)) }
  }
  const hosts = ['10.1.0.1', '2001:db8::1:0:2', 'm1.example']
  const { cert, x509 } = certificateFor(...hosts)
  for (const address of ['127.0.0.1', '10.1.0.1', '2001:db8::1:0:2'])
    expect(x509.checkIP(address)).toBe(address)
  for (const name of ['localhost', 'm1.example']) expect(x509.checkHost(name)).toBe(name)
  expect(certificateFor(...hosts).x509.raw).toEqual(x509.raw)
  expect(certificateFor('10.1.0.2').x509.checkIP('10.1.0.2')).toBe('10.1.0.2')
  writeFileSync(cert, '')
  expect(certificateFor('10.1.0.2').x509.checkIP('10.1.0.2')).toBe('10.1.0.2')
})

test('configures JWT signing from --auth-token, and rejects invalid options', () => {
  const bootstrap = { key: 'a', initialMembers: parseInitialCluster('a=http://a:1') }
  const secretsFor = (options: string) =>
    buildSettings(parseFlags(['--auth-token', `jwt,${options}`]), bootstrap, [], {}).secrets
  const secret = file('secret', 'a secret of thirty-two characters, or more')
  const pem = { type: 'pkcs8', format: 'pem' } as const
  const keys = () => generateKeyPairSync('ec', { namedCurve: 'P-256' })
  const [first, second] = [keys(), keys()]
  const key = file('key', String(first.privateKey.export(pem)))
  const foreign = file('pub', String(second.publicKey.export({ type: 'spki', format: 'pem' })))
  expect(secretsFor(`sign-method=HS256,priv-key=${secret},ttl=20m`)).toMatchObject({
    QUORATE_JWT_METHOD: 'HS256',
    QUORATE_JWT_TTL: '1200',
  })
  expect(secretsFor(`sign-method=ES256,priv-key=${key}`)).toMatchObject({ QUORATE_JWT_TTL: '300' })
  const invalid: readonly (readonly [options: string, why: string])[] = [
    [`priv-key=${key}`, 'sign-method'],
    [`sign-method=ES512,priv-key=${key}`, 'sign-method'],
    [`sign-method=RS256,priv-key=${key}`, 'requires a key of type rsa'],
    [`sign-method=ES256,priv-key=${key},pub-key=${foreign}`, 'pub-key does not match priv-key'],
    ['sign-method=ES256', 'priv-key or pub-key is required'],
    [`sign-method=ES256,priv-key=${key},ttl=soon`, 'ttl'],
    [`sign-method=HS256,priv-key=${file('secret', 'short')}`, '32 characters'],
  ]
  for (const [options, message] of invalid)
    expect(() => secretsFor(options), options).toThrow(message)
})

test('reads a setting from its variable only if etcd has no flag for it', () => {
  const env = { QUORATE_MAX_WRITES_PER_SECOND: '7', QUORATE_QUOTA_BACKEND_BYTES: '1' }
  const varsFor = (flag: string) =>
    buildSettings(parseFlags([flag]), { key: null, initialMembers: [] }, [], env).vars
  expect(varsFor('--quota-backend-bytes=9')).toMatchObject({
    ...env,
    QUORATE_QUOTA_BACKEND_BYTES: '9',
  })
  expect(() => varsFor('--quota-backend-bytes=1G')).toThrow(
    '--quota-backend-bytes: "1G" is not a whole number',
  )
})

test('passes the watch progress interval to the Worker, and rejects an invalid one', () => {
  const bootstrap = { key: 'a', initialMembers: parseInitialCluster('a=http://a:1') }
  const varsFor = (interval: string) =>
    buildSettings(parseFlags([`--watch-progress-notify-interval=${interval}`]), bootstrap, [], {})
      .vars
  expect(varsFor('5s')).toMatchObject({ QUORATE_WATCH_PROGRESS_NOTIFY_INTERVAL: '5s' })
  expect(() => varsFor('5')).toThrow('invalid value "5" for flag -watch-progress-notify-interval')
})

test('accepts unauthenticated remote clients as etcd does, unless a root password is set', () => {
  const bootstrap = { key: 'a', initialMembers: parseInitialCluster('a=http://a:1') }
  const openTo = (urls: string, env: Record<string, string> = {}) =>
    buildSettings(parseFlags([]), bootstrap, listenURLs(urls, 'listen-client-urls'), env).vars
      .QUORATE_OPEN
  expect(openTo('http://0.0.0.0:2379')).toBe('true')
  expect(openTo('http://0.0.0.0:2379', { QUORATE_ROOT_PASSWORD: 'a good one' })).toBeUndefined()
  expect(openTo('http://127.0.0.1:2379')).toBeUndefined()
  expect(() => openTo('http://0.0.0.0:2379', { QUORATE_ROOT_PASSWORD: 'short' })).toThrow(
    'at least 8 characters',
  )
})
