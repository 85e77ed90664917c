/** TLS on the port, by the files and with the rules of etcd's flags. */
import { constants, createPrivateKey, X509Certificate } from 'node:crypto'
import { readFileSync, statSync } from 'node:fs'
import type { Socket } from 'node:net'
import { createServer, type SecureContextOptions, type Server, type TLSSocket } from 'node:tls'
import { guard } from './guard.ts'
import { revokedSerials, serialOf } from './revoked.ts'

/** Paths of files. A file that changes counts from the next connection on. */
export interface TlsFiles {
  /** etcd's `--cert-file` and `--key-file`, PEM. */
  readonly cert: string
  readonly key: string
  /** `--trusted-ca-file`: with it every client has to show a certificate of these authorities. */
  readonly trustedCa?: string
  /** `--client-crl-file`: certificates that don't count any more, DER or PEM. */
  readonly crl?: string
}

export interface TlsOptions {
  readonly files: TlsFiles
  /**
   * `--client-cert-auth`: every client has to show a certificate; where no authorities are given,
   * of the public ones that Node knows.
   */
  readonly clientCertAuth?: boolean
  /** etcd's `--tls-min-version` and `--cipher-suites`; without them TLS 1.2 and Node's ciphers. */
  readonly bounds?: Pick<SecureContextOptions, 'minVersion' | 'ciphers'>
  /** Hears why a client was sent away, and of files that can't be read. */
  readonly log?: (line: string) => void
  /** Hears why a client was sent away, in the place of `log`. */
  readonly onRefused?: (why: string) => void
}

/** As long as etcd waits. */
const HANDSHAKE_MS = 10_000

/** A file is not what it should be: the message names it, and says why. */
export class TlsFileError extends Error {}

/** Guards what was read of the files. */
export class SecurePort {
  readonly #options: TlsOptions
  readonly #server: Server
  #revoked: ReadonlySet<string> = new Set()
  #state: string

  /**
   * `serve` gets each connection whose client may call; it speaks `protocols`, by their names in
   * ALPN. Throws a TlsFileError, or what the system says where a file can't be read.
   */
  constructor(
    options: TlsOptions,
    serve: (socket: TLSSocket) => void,
    protocols: readonly string[] = ['h2', 'http/1.1'],
  ) {
    this.#options = options
    const { files, clientCertAuth = false } = options
    const requestCert = clientCertAuth || files.trustedCa !== undefined
    this.#state = stateOf(files)
    this.#server = createServer({
      ...this.#read(),
      ALPNProtocols: [...protocols],
      handshakeTimeout: HANDSHAKE_MS,
      requestCert,
      rejectUnauthorized: requestCert,
    })
    this.#server.on('secureConnection', (socket) => {
      socket.on('error', () => socket.destroy())
      const admit = (): void => {
        const refusal = requestCert ? this.#refusal(socket) : null
        if (refusal === null) serve(socket)
        else {
          this.#onRefused(refusal)
          socket.destroy()
        }
      }
      guard(admit, () => socket.destroy())()
    })
    this.#server.on('tlsClientError', (error: Error & { reason?: string }, socket) => {
      this.#onRefused(String(socket.authorizationError ?? error.reason ?? error.message))
      // Node leaves that to whoever hears of it, also where the client was too slow.
      socket.destroy()
    })
  }

  /** A connection that begins TLS with its next byte. */
  accept(socket: Socket): void {
    this.#refresh()
    this.#server.emit('connection', socket)
  }

  #read(): SecureContextOptions {
    const { cert, key, trustedCa, crl } = this.#options.files
    if (crl !== undefined) this.#revoked = named(crl, revokedSerials)
    const certificate = named(cert, certificateIn)
    return {
      cert: certificate,
      key: named(key, (bytes) => {
        if (new X509Certificate(certificate).checkPrivateKey(createPrivateKey(bytes))) return bytes
        throw new TypeError(`it is not the key of ${cert}`)
      }),
      ...(trustedCa !== undefined && { ca: named(trustedCa, certificateIn) }),
      minVersion: 'TLSv1.2',
      ...this.#options.bounds,
      // A session that is resumed shows no certificate, and would outlive the revocation of one.
      secureOptions: constants.SSL_OP_NO_TICKET,
    }
  }

  /** Where new files are no good, or not all of them are there yet, the old ones hold. */
  #refresh(): void {
    const state = stateOf(this.#options.files)
    if (state === this.#state) return
    this.#state = state
    try {
      this.#server.setSecureContext(this.#read())
    } catch (error) {
      this.#options.log?.(`the files of TLS have changed and can't be used: ${String(error)}`)
    }
  }

  /** Why the client's certificate does not count though an authority has signed it. */
  #refusal(socket: TLSSocket): string | null {
    let certificate = socket.getPeerX509Certificate()
    if (certificate === undefined) return 'the client shows no certificate'
    for (; certificate !== undefined; certificate = certificate.issuerCertificate)
      if (this.#revoked.has(serialOf(certificate.serialNumber)))
        return `its certificate ${certificate.serialNumber} is revoked`
    return null
  }

  #onRefused(why: string): void {
    const { log, onRefused } = this.#options
    if (onRefused) onRefused(why)
    else log?.(`a client was sent away by TLS: ${why}`)
  }
}

/**
 * The user that a client's certificate names: the common name, of several the last, as Go has it.
 * Empty: it has none.
 */
export function commonName(socket: TLSSocket): string {
  const { CN = '' } = (socket.getPeerCertificate()?.subject ?? {}) as { CN?: string | string[] }
  return [CN].flat().at(-1) ?? ''
}

/** Another text when a file is another one. */
function stateOf(files: TlsFiles): string {
  return Object.values(files)
    .map((file) => {
      try {
        const { ino, mtimeMs, size } = statSync(file)
        return `${ino} ${mtimeMs} ${size}`
      } catch {
        return 'unreadable'
      }
    })
    .join()
}

function certificateIn(bytes: Buffer): Buffer {
  return new X509Certificate(bytes) && bytes
}

/** What `read` makes of a file. */
function named<T>(file: string, read: (bytes: Buffer) => T): T {
  const bytes = readFileSync(file)
  try {
    return read(bytes)
  } catch (error) {
    throw new TlsFileError(`${file}: ${error instanceof Error ? error.message : error}`)
  }
}
