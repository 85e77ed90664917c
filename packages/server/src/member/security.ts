/**
 * Peer authentication for self-hosted members. Peers authenticate either with a shared secret (a
 * TLS 1.3 pre-shared key) or with certificates configured by etcd's flags. A peer without valid
 * credentials fails the handshake.
 */
import { hkdfSync, randomBytes } from 'node:crypto'
import { readFileSync } from 'node:fs'
import type { Socket } from 'node:net'
import { resolve } from 'node:path'
import {
  type ConnectionOptions,
  checkServerIdentity,
  createServer,
  type DetailedPeerCertificate,
  getCiphers,
  type PeerCertificate,
  type TLSSocket,
} from 'node:tls'
import {
  createTlsListener,
  revokedSerials,
  serialOf,
  type TlsFiles,
  type TlsOptions,
  TlsTerminator,
} from '@quorate/grpc'
import { MIN_SECRET_CHARS } from '../../../../src/limits.ts'
import type { BootstrapRecord } from './data.ts'
import { FlagError, type Flags } from './flags.ts'
import { localSecret } from './local-secret.ts'
import { checkPeerAddress } from './peer-address.ts'
import { addressOf, isRemote, type ListenURL, parseURLList } from './urls.ts'

type Serve = (socket: Socket) => void
type Warn = (reason: string) => void

export interface PeerSecurity {
  /** Returns a connection handler that authenticates the peer and then calls `serve`. */
  guard(serve: Serve, onRejected: Warn): Serve
  /** Returns the TLS options for an outgoing peer connection, or null for plaintext. */
  dialOptions(): ConnectionOptions | null
  /**
   * Set if peers are not authenticated. The member may then connect only to peers on this machine.
   */
  readonly isLocalOnly?: boolean
  /** A warning to log if the settings may not do what the operator expects. */
  readonly warning?: string
}

/** Settings other than flags that affect peer authentication. */
export interface PeerContext {
  readonly env: Readonly<Record<string, string | undefined>>
  readonly bootstrap: BootstrapRecord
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

/** Flags that restrict which certificates a peer may present. */
const VERIFYING_FLAGS = [
  'peer-client-cert-auth',
  'peer-trusted-ca-file',
  'peer-crl-file',
  'peer-cert-allowed-cn',
  'peer-cert-allowed-hostname',
] as const

const HOW_TO_AUTHENTICATE =
  'give all members a shared secret with --peer-secret-file, ' +
  'or use https peer URLs with --peer-cert-file, --peer-key-file and --peer-trusted-ca-file'

const OPEN: PeerSecurity = { guard: (serve) => serve, dialOptions: () => null }

/**
 * Selects the peer authentication method. `pair` creates a self-signed certificate. Throws a
 * FlagError if unauthenticated peers could connect over the network.
 */
export function peerSecurity(
  flags: Flags,
  urls: readonly ListenURL[],
  pair: () => TlsFiles,
  context?: PeerContext,
): PeerSecurity {
  const isSet = (flag: keyof Flags): boolean => flags[flag] !== '' && flags[flag] !== false
  if (flags['peer-secret-file'] !== '') {
    const unused = CERTIFICATE_FLAGS.find(isSet)
    if (unused !== undefined)
      throw new FlagError(
        `--${unused} cannot be combined with --peer-secret-file: use either certificates or a secret`,
      )
    return secretAuth(readSecret(flags['peer-secret-file']))
  }
  const [isSecure = false, ...others] = urls.map((url) => url.isSecure)
  if (others.some((other) => other !== isSecure))
    throw new FlagError('--listen-peer-urls: http and https URLs cannot be mixed')
  const cert = flags['peer-cert-file']
  if (isSecure && cert !== '' && verifiesPeers(flags)) return certificateAuth(flags, filesOf(flags))
  const remoteUrl = urls.find(isRemote)
  if (remoteUrl !== undefined && !flags['insecure-peers'])
    throw new FlagError(
      `anyone who can reach ${remoteUrl.text} could act as a cluster member: ${HOW_TO_AUTHENTICATE}; ` +
        'or set --insecure-peers if the network is trusted',
    )
  if (isSecure && cert === '' && !flags['peer-auto-tls'])
    throw new FlagError('--listen-peer-urls: https needs --peer-cert-file and --peer-key-file')
  const verifying = VERIFYING_FLAGS.find(isSet)
  if (isSecure && cert === '' && verifying !== undefined)
    throw new FlagError(
      `--${verifying} cannot be enforced with --peer-auto-tls, whose certificates are self-signed: ` +
        'set --peer-cert-file and --peer-key-file, or use --peer-secret-file',
    )
  if (context?.env.QUORATE_ROOT_PASSWORD) return localSecretAuth(flags, context)
  const isLocalOnly = !flags['insecure-peers']
  if (isSecure)
    return { ...certificateAuth(flags, cert === '' ? pair() : filesOf(flags)), isLocalOnly }
  const ignored = CERTIFICATE_FLAGS.find(isSet)
  const warning = `--${ignored} is ignored and peers are not authenticated: --listen-peer-urls is not https`
  return { ...OPEN, isLocalOnly, ...(ignored !== undefined && { warning }) }
}

/** Whether the flags admit only certificates that the operator has chosen. */
function verifiesPeers(flags: Flags): boolean {
  // Without a CA file the public CAs are trusted, and anyone can get a certificate from them.
  const { names, hosts } = parseAllowedNames(flags)
  const isNamed = names.length + hosts.length > 0
  return flags['peer-trusted-ca-file'] !== '' || (flags['peer-client-cert-auth'] && isNamed)
}

/**
 * Sets up peer authentication for a member that has a root password but no peer authentication
 * configured. Without it, an open peer port would let anyone bypass the password. Throws a
 * FlagError if the member has peers that cannot use the local secret, such as peers on other
 * machines.
 */
function localSecretAuth(flags: Flags, { env, bootstrap }: PeerContext): PeerSecurity {
  const isAlone = bootstrap.initialMembers.length === 1
  const fail = (reason: string): never => {
    throw new FlagError(
      `QUORATE_ROOT_PASSWORD requires authenticated peers, but ${reason}: ${HOW_TO_AUTHENTICATE}`,
    )
  }
  if (flags['insecure-peers']) fail('--insecure-peers is set')
  const remote = [
    ...parseURLList(flags['initial-advertise-peer-urls'], 'initial-advertise-peer-urls'),
    ...bootstrap.initialMembers.flatMap(({ peerURLs }) => peerURLs),
  ].find((url) => isRemote({ address: addressOf(url) }))
  if (!isAlone && remote !== undefined) fail(`${remote} is not a loopback address`)
  try {
    // Include the password, so that members of different clusters run by the same user cannot
    // connect to each other.
    return withHttpError(secretAuth(`${localSecret(env)} ${env.QUORATE_ROOT_PASSWORD}`))
  } catch (error) {
    const reason = `the local peer secret is unavailable (${error instanceof Error ? error.message : error})`
    if (!isAlone) fail(reason)
    const warning = `no member can join, because ${reason}: to add one, ${HOW_TO_AUTHENTICATE}`
    return { ...withHttpError(secretAuth(randomBytes(32).toString('hex'))), warning }
  }
}

/**
 * Makes the peer port respond to plain HTTP with an explanatory error. The operator did not
 * configure TLS on this port and may not expect it.
 */
function withHttpError({ guard, dialOptions }: PeerSecurity): PeerSecurity {
  return {
    dialOptions,
    guard: (serve, onRejected) => {
      const listener = createTlsListener(guard(serve, onRejected))
      return (socket) => {
        // Time out a connection that sends nothing. The handshake timeout only starts with the
        // first byte.
        setTimeout(() => socket.bytesRead === 0 && socket.destroy(), HANDSHAKE_MS).unref()
        listener.emit('connection', socket)
      }
    },
  }
}

function readSecret(file: string): string {
  let secret: string
  try {
    secret = readFileSync(file, 'utf8').trim()
  } catch (error) {
    throw new FlagError(`--peer-secret-file: ${error instanceof Error ? error.message : error}`)
  }
  if (secret.length < MIN_SECRET_CHARS)
    throw new FlagError(
      `--peer-secret-file: ${file} has fewer than ${MIN_SECRET_CHARS} characters. Generate one with: openssl rand -hex 32`,
    )
  return secret
}

function secretAuth(secret: string): PeerSecurity {
  const psk = Buffer.from(hkdfSync('sha256', secret, '', 'quorate peers', 32))
  const version = { minVersion: 'TLSv1.3', ciphers: 'PSK' } as const
  return {
    guard: (serve, onRejected) => {
      const server = createServer({
        ...version,
        handshakeTimeout: HANDSHAKE_MS,
        pskCallback: (_socket, identity) => (identity === IDENTITY ? psk : null),
      })
      server.on('secureConnection', serve)
      server.on('tlsClientError', (_, socket) => {
        onRejected('the peer has a different peer secret, or none')
        // Node does not close the socket itself after a handshake timeout.
        socket.destroy()
      })
      return (socket) => server.emit('connection', socket)
    },
    dialOptions: () => ({
      ...version,
      pskCallback: () => ({ psk, identity: IDENTITY }),
      // A server may ignore the pre-shared key and present a certificate instead. Node runs this
      // check only in that case, so the check always fails. `rejectUnauthorized` is set explicitly
      // so that NODE_TLS_REJECT_UNAUTHORIZED cannot disable the check.
      rejectUnauthorized: true,
      checkServerIdentity: () =>
        new Error('the peer presented a certificate instead of the peer secret'),
    }),
  }
}

/** Returns an absolute path, because the files are reread after the working directory changes. */
function absolutePath(flag: string): string {
  return flag === '' ? '' : resolve(flag)
}

function filesOf(flags: Flags): TlsFiles {
  const [trustedCa, crl] = [
    absolutePath(flags['peer-trusted-ca-file']),
    absolutePath(flags['peer-crl-file']),
  ]
  return {
    cert: absolutePath(flags['peer-cert-file']),
    key: absolutePath(flags['peer-key-file']),
    ...(trustedCa !== '' && { trustedCa }),
    ...(crl !== '' && { crl }),
  }
}

/**
 * Parses `--tls-min-version` and `--cipher-suites`, which apply to all ports. Throws a FlagError.
 */
export function tlsBounds(
  flags: Pick<Flags, 'tls-min-version' | 'cipher-suites'>,
): NonNullable<TlsOptions['bounds']> {
  const version = flags['tls-min-version']
  if (version !== 'TLS1.2' && version !== 'TLS1.3')
    throw new FlagError(
      `--tls-min-version ${JSON.stringify(version)} is not supported: use TLS1.2 or TLS1.3`,
    )
  const suites = flags['cipher-suites'].split(',').filter((name) => name !== '')
  return {
    minVersion: version === 'TLS1.2' ? 'TLSv1.2' : 'TLSv1.3',
    // As in Go, the TLS 1.3 cipher suites are always enabled.
    ...(suites.length > 0 && { ciphers: [...TLS13, ...suites.map(cipher)].join(':') }),
  }
}

const TLS13 = ['TLS_AES_128_GCM_SHA256', 'TLS_AES_256_GCM_SHA384', 'TLS_CHACHA20_POLY1305_SHA256']

/** Converts the IANA name of a cipher suite, which etcd's flag uses, to OpenSSL's name. */
function cipher(name: string): string {
  if (TLS13.includes(name)) return name
  const opensslName = name
    .replace(/^TLS_(RSA_WITH_)?/, '')
    .replace(/_WITH|_CBC/g, '')
    .replace('AES_', 'AES')
    .replace('POLY1305_SHA256', 'POLY1305')
    .replaceAll('_', '-')
  if (!getCiphers().includes(opensslName.toLowerCase()))
    throw new FlagError(`--cipher-suites: ${JSON.stringify(name)} is not supported`)
  return opensslName
}

function certificateAuth(flags: Flags, files: TlsFiles): PeerSecurity {
  const clientCertAuth = flags['peer-client-cert-auth']
  const bounds = tlsBounds(flags)
  const allowed = parseAllowedNames(flags)
  const clientPair = [
    absolutePath(flags['peer-client-cert-file']),
    absolutePath(flags['peer-client-key-file']),
  ]
  const [cert = '', key = ''] = clientPair.includes('') ? [files.cert, files.key] : clientPair
  return {
    guard: (serve, onRejected) => {
      const verify = async (socket: TLSSocket): Promise<void> => {
        const skipsAddressCheck = flags['peer-skip-client-san-verification']
        const reason =
          checkPeerName(socket.getPeerCertificate(), allowed) ??
          (skipsAddressCheck ? null : await checkPeerAddress(socket))
        if (socket.destroyed) return
        if (reason === null) return serve(socket)
        onRejected(reason)
        socket.destroy()
      }
      const listener = new TlsTerminator({ files, clientCertAuth, bounds, log: onRejected }, verify)
      return (socket) => listener.accept(socket)
    },
    // Read the files for each connection, because they may have been renewed.
    dialOptions: () => ({
      ...bounds,
      cert: readFileSync(cert),
      key: readFileSync(key),
      ...(files.trustedCa !== undefined && { ca: readFileSync(files.trustedCa) }),
      rejectUnauthorized: flags['peer-cert-file'] !== '',
      // Apply the same checks to the server as to an incoming peer. Node skips this callback on a
      // resumed TLS session, so sessions are not resumed.
      checkServerIdentity: (host, certificate) => {
        const reason =
          checkPeerName(certificate, allowed) ?? checkRevocation(certificate, files.crl)
        return reason === null ? hostError(host, certificate) : new Error(reason)
      },
    }),
  }
}

/** Returns a rejection reason if the CRL lists the certificate or an issuer, and otherwise null. */
function checkRevocation(leaf: PeerCertificate, crl: string | undefined): string | null {
  if (crl === undefined) return null
  let revoked: ReadonlySet<string>
  try {
    revoked = revokedSerials(readFileSync(crl))
  } catch (error) {
    return `--peer-crl-file cannot be read: ${error instanceof Error ? error.message : error}`
  }
  // A root certificate is its own issuer. Using a set ends the loop there, because each element is
  // visited only once.
  const chain = new Set([leaf as DetailedPeerCertificate])
  for (const { serialNumber, issuerCertificate } of chain) {
    if (revoked.has(serialOf(serialNumber))) return `certificate ${serialNumber} is revoked`
    if (issuerCertificate) chain.add(issuerCertificate)
  }
  return null
}

/**
 * Checks that the certificate is valid for `host`. As in etcd, only subject alternative names
 * count. The subject is cleared because Node would otherwise fall back to the common name.
 */
function hostError(host: string, certificate: PeerCertificate): Error | undefined {
  return checkServerIdentity(host, { ...certificate, subject: {} as PeerCertificate['subject'] })
}

interface AllowedNames {
  readonly names: readonly string[]
  readonly hosts: readonly string[]
}

/**
 * Parses the flags that list the allowed common names or host names for peer certificates. Throws a
 * FlagError if both flags are set.
 */
function parseAllowedNames(flags: Flags): AllowedNames {
  const [names = [], hosts = []] = [
    flags['peer-cert-allowed-cn'],
    flags['peer-cert-allowed-hostname'],
  ].map((list) => list.split(',').filter((name) => name !== ''))
  if (names.length > 0 && hosts.length > 0)
    throw new FlagError(
      '--peer-cert-allowed-cn and --peer-cert-allowed-hostname are mutually exclusive: set only one',
    )
  return { names, hosts }
}

/**
 * Returns a rejection reason if the certificate has none of the allowed names, and otherwise null.
 */
function checkPeerName(
  certificate: PeerCertificate,
  { names, hosts }: AllowedNames,
): string | null {
  if (names.length + hosts.length === 0) return null
  // If there are several common names, the last one is used, as in etcd.
  const commonName = [certificate.subject?.CN ?? ''].flat().at(-1) ?? ''
  const isHost = hosts.some((host) => hostError(host, certificate) === undefined)
  return names.includes(commonName) || isHost
    ? null
    : `certificate name ${commonName} is not allowed`
}
