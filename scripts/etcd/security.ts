/**
 * How members on machines of their own know each other: by a secret that all share, which is a
 * pre-shared key of TLS 1.3; or by certificates, with etcd's flags. Who knows neither gets no
 * further than the handshake.
 */
import { hkdfSync } from 'node:crypto'
import { readFileSync } from 'node:fs'
import type { Socket } from 'node:net'
import { resolve } from 'node:path'
import {
  type ConnectionOptions,
  checkServerIdentity,
  createServer,
  getCiphers,
  type PeerCertificate,
  type TLSSocket,
} from 'node:tls'
import { SecurePort, type TlsFiles, type TlsOptions } from '../../packages/grpc/src/index.ts'
import { MIN_SECRET_CHARS } from '../../src/limits.ts'
import { FlagError, type Flags } from './flags.ts'
import { addressRefusal } from './peer-address.ts'
import { isFar, type ListenURL } from './urls.ts'

type Serve = (socket: Socket) => void
type Warn = (why: string) => void

export interface PeerSecurity {
  /** What takes a peer's connection, and gives it to `serve` once it is known whose it is. */
  guard(serve: Serve, refused: Warn): Serve
  /** What a new connection to a peer says of us, and asks of the peer; null: no TLS. */
  call(): ConnectionOptions | null
}

const HANDSHAKE_MS = 10_000
const IDENTITY = 'quorate'

const CERTIFICATE_FLAGS = [
  'peer-cert-file',
  'peer-key-file',
  'peer-client-cert-file',
  'peer-client-key-file',
  'peer-client-cert-auth',
  'peer-trusted-ca-file',
  'peer-crl-file',
  'peer-cert-allowed-cn',
  'peer-cert-allowed-hostname',
  'peer-skip-client-san-verification',
  'peer-auto-tls',
] as const

const OPEN: PeerSecurity = { guard: (serve) => serve, call: () => null }

/** `pair`: makes a certificate of our own. Throws a FlagError where a network could listen in. */
export function peerSecurity(
  flags: Flags,
  urls: readonly ListenURL[],
  pair: () => TlsFiles,
): PeerSecurity {
  if (flags['peer-secret-file'] !== '') {
    const unused = CERTIFICATE_FLAGS.find((flag) => flags[flag] !== '' && flags[flag] !== false)
    if (unused !== undefined)
      throw new FlagError(
        `--${unused}: peers know each other by --peer-secret-file or by certificates, not by both`,
      )
    return bySecret(secretIn(flags['peer-secret-file']))
  }
  const [isSecure = false, ...others] = urls.map((url) => url.isSecure)
  if (others.some((other) => other !== isSecure))
    throw new FlagError('--listen-peer-urls: some are https and some are http')
  const cert = flags['peer-cert-file']
  // Anybody can have a certificate of a public authority, which count where no other is named.
  const isNamed = flags['peer-cert-allowed-cn'] + flags['peer-cert-allowed-hostname'] !== ''
  const isAsked =
    flags['peer-trusted-ca-file'] !== '' || (flags['peer-client-cert-auth'] && isNamed)
  const far = urls.find(isFar)
  if (far !== undefined && !flags['insecure-peers'] && !(isSecure && cert !== '' && isAsked))
    throw new FlagError(
      `whoever reaches ${far.text} could be a member of the cluster: give all members a secret by --peer-secret-file, ` +
        'or certificates by --peer-cert-file, --peer-key-file and --peer-trusted-ca-file with https URLs; ' +
        'or say --insecure-peers where the network itself lets nobody else in',
    )
  if (!isSecure) return OPEN
  if (cert === '' && !flags['peer-auto-tls'])
    throw new FlagError('--listen-peer-urls: https needs --peer-cert-file and --peer-key-file')
  return byCertificate(flags, cert === '' ? pair() : filesOf(flags))
}

function secretIn(file: string): string {
  let secret: string
  try {
    secret = readFileSync(file, 'utf8').trim()
  } catch (error) {
    throw new FlagError(`--peer-secret-file: ${error instanceof Error ? error.message : error}`)
  }
  if (secret.length < MIN_SECRET_CHARS)
    throw new FlagError(
      `--peer-secret-file: ${file} has less than ${MIN_SECRET_CHARS} characters: openssl rand -hex 32 makes a good one`,
    )
  return secret
}

function bySecret(secret: string): PeerSecurity {
  const psk = Buffer.from(hkdfSync('sha256', secret, '', 'quorate peers', 32))
  const version = { minVersion: 'TLSv1.3', ciphers: 'PSK' } as const
  return {
    guard: (serve, refused) => {
      const server = createServer({
        ...version,
        handshakeTimeout: HANDSHAKE_MS,
        pskCallback: (_socket, identity) => (identity === IDENTITY ? psk : null),
      })
      server.on('secureConnection', serve)
      server.on('tlsClientError', (_, socket) => {
        refused('it does not know the secret')
        // Node leaves that to whoever hears of it, where the handshake took too long.
        socket.destroy()
      })
      return (socket) => server.emit('connection', socket)
    },
    call: () => ({
      ...version,
      pskCallback: () => ({ psk, identity: IDENTITY }),
      // The peer has no certificate: it has shown that it knows the secret.
      checkServerIdentity: () => undefined,
    }),
  }
}

/** Whole paths: the files are read again and again, and the process goes to another directory. */
function pathIn(flag: string): string {
  return flag === '' ? '' : resolve(flag)
}

function filesOf(flags: Flags): TlsFiles {
  const [trustedCa, crl] = [pathIn(flags['peer-trusted-ca-file']), pathIn(flags['peer-crl-file'])]
  return {
    cert: pathIn(flags['peer-cert-file']),
    key: pathIn(flags['peer-key-file']),
    ...(trustedCa !== '' && { trustedCa }),
    ...(crl !== '' && { crl }),
  }
}

/** What `--tls-min-version` and `--cipher-suites` ask of all ports. Throws a FlagError. */
export function tlsBounds(
  flags: Pick<Flags, 'tls-min-version' | 'cipher-suites'>,
): NonNullable<TlsOptions['bounds']> {
  const version = flags['tls-min-version']
  if (version !== 'TLS1.2' && version !== 'TLS1.3')
    throw new FlagError(`--tls-min-version ${JSON.stringify(version)} is not to be had`)
  const suites = flags['cipher-suites'].split(',').filter((name) => name !== '')
  return {
    minVersion: version === 'TLS1.2' ? 'TLSv1.2' : 'TLSv1.3',
    // As in Go, those of TLS 1.3 are not chosen.
    ...(suites.length > 0 && { ciphers: [...TLS13, ...suites.map(cipher)].join(':') }),
  }
}

const TLS13 = ['TLS_AES_128_GCM_SHA256', 'TLS_AES_256_GCM_SHA384', 'TLS_CHACHA20_POLY1305_SHA256']

/** OpenSSL's name of a cipher suite, of which etcd's flag has the standard's. */
function cipher(name: string): string {
  if (TLS13.includes(name)) return name
  const own = name
    .replace(/^TLS_(RSA_WITH_)?/, '')
    .replace(/_WITH|_CBC/g, '')
    .replace('AES_', 'AES')
    .replace('POLY1305_SHA256', 'POLY1305')
    .replaceAll('_', '-')
  if (!getCiphers().includes(own.toLowerCase()))
    throw new FlagError(`--cipher-suites: ${JSON.stringify(name)} is not to be had`)
  return own
}

function byCertificate(flags: Flags, files: TlsFiles): PeerSecurity {
  const clientCertAuth = flags['peer-client-cert-auth']
  const bounds = tlsBounds(flags)
  const own = [pathIn(flags['peer-client-cert-file']), pathIn(flags['peer-client-key-file'])]
  const [cert = '', key = ''] = own.includes('') ? [files.cert, files.key] : own
  return {
    guard: (serve, refused) => {
      const look = async (socket: TLSSocket): Promise<void> => {
        const skips = flags['peer-skip-client-san-verification']
        const why =
          nameRefusal(socket.getPeerCertificate(), flags) ??
          (skips ? null : await addressRefusal(socket))
        if (socket.destroyed) return
        if (why === null) return serve(socket)
        refused(why)
        socket.destroy()
      }
      const port = new SecurePort({ files, clientCertAuth, bounds, log: refused }, look)
      return (socket) => port.accept(socket)
    },
    // Read for each connection: they may be renewed.
    call: () => ({
      ...bounds,
      cert: readFileSync(cert),
      key: readFileSync(key),
      ...(files.trustedCa !== undefined && { ca: readFileSync(files.trustedCa) }),
      rejectUnauthorized: flags['peer-cert-file'] !== '',
      // As in etcd, those who are called have to be allowed, too.
      checkServerIdentity: (host, certificate) => {
        const why = nameRefusal(certificate, flags)
        return why === null ? checkServerIdentity(host, certificate) : new Error(why)
      },
    }),
  }
}

/** Why an authority's word for a peer is not enough; null: it is. */
function nameRefusal(certificate: PeerCertificate, flags: Flags): string | null {
  const names = flags['peer-cert-allowed-cn'].split(',').filter((name) => name !== '')
  const hosts = flags['peer-cert-allowed-hostname'].split(',').filter((name) => name !== '')
  if (names.length + hosts.length === 0) return null
  const own = [certificate.subject?.CN ?? ''].flat()
  const isNamed = own.some((name) => names.includes(name))
  const isHost = hosts.some((host) => checkServerIdentity(host, certificate) === undefined)
  return isNamed || isHost ? null : `its certificate names ${own.join()}, who is not allowed`
}
