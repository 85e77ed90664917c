/** The TLS configuration of the client ports. */
import { X509Certificate } from 'node:crypto'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { isIP } from 'node:net'
import { join } from 'node:path'
import { selfSigned, type TlsOptions } from '@quorate/grpc'
import { makeDir, TLS_DIR } from './data-dir.ts'

export interface TlsFlags {
  /** Absolute paths, or null to generate a certificate (--auto-tls). */
  readonly pair: { readonly cert: string; readonly key: string } | null
  /** --self-signed-cert-validity, in years. */
  readonly years: number
  readonly trustedCa: string | undefined
  readonly clientCertAuth: boolean
  readonly crl: string | undefined
}

const DAY_MS = 86_400_000

/**
 * Returns the gRPC proxy's TLS options. With `--auto-tls`, generates a certificate unless a valid
 * one exists. `hosts` are the names and addresses that clients use to reach this machine.
 */
export function tlsOptions(
  dataDir: string,
  { pair, years, trustedCa, clientCertAuth, crl }: TlsFlags,
  hosts: readonly string[] = [],
): TlsOptions {
  return {
    files: {
      ...(pair ?? selfSignedPair(dataDir, years, hosts)),
      ...(trustedCa !== undefined && { trustedCa }),
      ...(crl !== undefined && { crl }),
    },
    clientCertAuth,
    log: (line) => process.stderr.write(`quorate: ${line}\n`),
  }
}

/**
 * Returns the paths of the self-signed certificate and its key. The certificate is reused until one
 * day before it expires, so that clients can pin it.
 */
function selfSignedPair(dataDir: string, years: number, hosts: readonly string[]) {
  const dir = makeDir(dataDir, TLS_DIR)
  const [cert, key] = [join(dir, 'cert.pem'), join(dir, 'key.pem')]
  if (!existsSync(cert) || !existsSync(key) || !isUsable(readFileSync(cert), hosts)) {
    const generated = selfSigned(years, hosts)
    writeFileSync(key, generated.key, { mode: 0o600 })
    writeFileSync(cert, generated.cert, { mode: 0o600 })
  }
  return { cert, key }
}

function isUsable(file: Buffer, hosts: readonly string[]): boolean {
  // An earlier start may have left an empty file if the disk was full.
  if (file.length === 0) return false
  const certificate = new X509Certificate(file)
  const covers = (host: string): boolean =>
    (isIP(host) === 0 ? certificate.checkHost(host) : certificate.checkIP(host)) !== undefined
  return Date.parse(certificate.validTo) > Date.now() + DAY_MS && hosts.every(covers)
}
