/** TLS termination, with options that mirror etcd's flags. */
import { constants, createPrivateKey, X509Certificate } from 'node:crypto'
import { readFileSync, statSync } from 'node:fs'
import type { Socket } from 'node:net'
import { createServer, type SecureContextOptions, type Server, type TLSSocket } from 'node:tls'
import { guard } from '../guard.ts'
import { revokedSerials, serialOf } from './revocation.ts'

/** File paths. A changed file takes effect with the next connection. */
export interface TlsFiles {
  /** etcd's `--cert-file` and `--key-file`, PEM. */
  readonly cert: string
  readonly key: string
  /** `--trusted-ca-file`: every client must present a certificate from these authorities. */
  readonly trustedCa?: string
  /** `--client-crl-file`: revoked certificates, DER or PEM. */
  readonly crl?: string
}

export interface TlsOptions {
  readonly files: TlsFiles
  /**
   * `--client-cert-auth`: every client must present a certificate. If `trustedCa` is not set,
   * certificates are verified against Node's public CAs.
   */
  readonly clientCertAuth?: boolean
  /** etcd's `--tls-min-version` and `--cipher-suites`. Defaults: TLS 1.2 and Node's ciphers. */
  readonly bounds?: Pick<SecureContextOptions, 'minVersion' | 'ciphers'>
  /**
   * Called with the reason when a client is rejected, and with the error when a changed file cannot
   * be loaded.
   */
  readonly log?: (line: string) => void
  /** If set, client rejections are reported here instead of to `log`. */
  readonly onRefused?: (reason: string) => void
}

/** etcd's timeout. */
const HANDSHAKE_MS = 10_000

/** A file has invalid content. The message names the file and the problem. */
export class TlsFileError extends Error {}

/** Terminates TLS, and reloads the files when they change. */
export class TlsTerminator {
  readonly #options: TlsOptions
  readonly #server: Server
  #revoked: ReadonlySet<string> = new Set()
  #fingerprint: string

  /**
   * `serve` receives each accepted connection. `protocols` are offered by ALPN. Throws a
   * TlsFileError, or the system's error if a file cannot be read.
   */
  constructor(
    options: TlsOptions,
    serve: (socket: TLSSocket) => void,
    protocols: readonly string[] = ['h2', 'http/1.1'],
  ) {
    this.#options = options
    const { files, clientCertAuth = false } = options
    const requestCert = clientCertAuth || files.trustedCa !== undefined
    this.#fingerprint = fingerprintOf(files)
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
        const rejection = requestCert ? this.#rejectionReason(socket) : null
        if (rejection === null) serve(socket)
        else {
          this.#reportRejection(rejection)
          socket.destroy()
        }
      }
      guard(admit, () => socket.destroy())()
    })
    this.#server.on('tlsClientError', (error: Error & { reason?: string }, socket) => {
      this.#reportRejection(String(socket.authorizationError ?? error.reason ?? error.message))
      // Node does not close the socket itself, even after a handshake timeout.
      socket.destroy()
    })
  }

  /** Starts the handshake on a connection. */
  accept(socket: Socket): void {
    this.#refresh()
    this.#server.emit('connection', socket)
  }

  #read(): SecureContextOptions {
    const { cert, key, trustedCa, crl } = this.#options.files
    if (crl !== undefined) this.#revoked = parseFile(crl, revokedSerials)
    const certificate = parseFile(cert, validateCertificate)
    return {
      cert: certificate,
      key: parseFile(key, (bytes) => {
        if (new X509Certificate(certificate).checkPrivateKey(createPrivateKey(bytes))) return bytes
        throw new TypeError(`the key does not match ${cert}`)
      }),
      ...(trustedCa !== undefined && { ca: parseFile(trustedCa, validateCertificate) }),
      minVersion: 'TLSv1.2',
      ...this.#options.bounds,
      // Disable session tickets. A client does not present its certificate when it resumes a TLS
      // session, so it could keep connecting after the certificate is revoked.
      secureOptions: constants.SSL_OP_NO_TICKET,
    }
  }

  /**
   * Reloads the files if they have changed. If the new files are invalid or incomplete, the old
   * ones stay in use.
   */
  #refresh(): void {
    const fingerprint = fingerprintOf(this.#options.files)
    if (fingerprint === this.#fingerprint) return
    this.#fingerprint = fingerprint
    try {
      this.#server.setSecureContext(this.#read())
    } catch (error) {
      this.#options.log?.(`cannot reload the TLS files: ${String(error)}`)
    }
  }

  /**
   * Checks a client after TLS has verified its certificate's signature. Returns the reason for
   * rejecting the client, or null to accept it.
   */
  #rejectionReason(socket: TLSSocket): string | null {
    let certificate = socket.getPeerX509Certificate()
    if (certificate === undefined) return 'the client presented no certificate'
    for (; certificate !== undefined; certificate = certificate.issuerCertificate)
      if (this.#revoked.has(serialOf(certificate.serialNumber)))
        return `certificate ${certificate.serialNumber} is revoked`
    return null
  }

  #reportRejection(reason: string): void {
    const { log, onRefused } = this.#options
    if (onRefused) onRefused(reason)
    else log?.(`rejected a TLS client: ${reason}`)
  }
}

/** Returns a string that changes whenever one of the files does. */
function fingerprintOf(files: TlsFiles): string {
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

function validateCertificate(bytes: Buffer): Buffer {
  return new X509Certificate(bytes) && bytes
}

/** Parses a file with `read`, and adds the file's name to any error. */
function parseFile<T>(file: string, read: (bytes: Buffer) => T): T {
  const bytes = readFileSync(file)
  try {
    return read(bytes)
  } catch (error) {
    throw new TlsFileError(`${file}: ${error instanceof Error ? error.message : error}`)
  }
}
