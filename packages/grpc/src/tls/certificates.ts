/** Issues certificates, for `--auto-tls`. Node can parse certificates but not create them. */
import {
  generateKeyPairSync,
  type KeyObject,
  randomBytes,
  sign,
  X509Certificate,
} from 'node:crypto'
import { isIP } from 'node:net'
import { AsnConvert, OctetString } from '@peculiar/asn1-schema'
import * as x509 from '@peculiar/asn1-x509'
import ipaddr from 'ipaddr.js'

const ATTRIBUTES = { commonName: '2.5.4.3', organization: '2.5.4.10' } as const
const ECDSA_SHA256 = new x509.AlgorithmIdentifier({ algorithm: '1.2.840.10045.4.3.2' })
const YEAR_MS = 365 * 86_400_000

export interface Certificate {
  /** The certificate and its private key, in PEM. */
  readonly cert: string
  readonly key: string
  /** Pass this to `issue` to sign another certificate. */
  readonly issuer: { readonly name: x509.Name; readonly key: KeyObject }
}

/**
 * Returns a self-signed server certificate for this machine and `hosts`. Unlike the certificate
 * that etcd generates, it is not a CA certificate. A stolen key therefore cannot be used to
 * impersonate other servers.
 */
export function selfSigned(years: number, hosts: readonly string[] = []): Certificate {
  return issue([['organization', 'quorate']], years, [
    basicConstraints(false),
    extension(x509.id_ce_keyUsage, new x509.KeyUsage(x509.KeyUsageFlags.digitalSignature), true),
    extension(x509.id_ce_extKeyUsage, new x509.ExtendedKeyUsage([x509.id_kp_serverAuth])),
    alternativeNames([...new Set(['localhost', '127.0.0.1', '::1', ...hosts])]),
  ])
}

/** Issues a certificate with a new key. If `issuer` is omitted, the certificate is self-signed. */
export function issue(
  subject: readonly (readonly [keyof typeof ATTRIBUTES, string])[],
  years: number,
  extensions: readonly x509.Extension[],
  issuer?: Certificate['issuer'],
): Certificate {
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
  const name = new x509.Name(
    subject.map(([attribute, utf8String]) => {
      const value = new x509.AttributeValue({ utf8String })
      const pair = new x509.AttributeTypeAndValue({ type: ATTRIBUTES[attribute], value })
      return new x509.RelativeDistinguishedName([pair])
    }),
  )
  const signer = issuer ?? { name, key: privateKey }
  // X.509 times have no fractions of a second.
  const now = Math.floor(Date.now() / 1000) * 1000
  const spki = publicKey.export({ type: 'spki', format: 'der' })
  const tbsCertificate = new x509.TBSCertificate({
    version: x509.Version.v3,
    // The first byte makes the number positive and its encoding minimal.
    serialNumber: Uint8Array.of(0x40, ...randomBytes(15)).buffer,
    signature: ECDSA_SHA256,
    issuer: signer.name,
    validity: new x509.Validity({
      notBefore: new Date(now),
      notAfter: new Date(now + Math.floor((years * YEAR_MS) / 1000) * 1000),
    }),
    subject: name,
    subjectPublicKeyInfo: AsnConvert.parse(spki, x509.SubjectPublicKeyInfo),
    ...(extensions.length > 0 && { extensions: new x509.Extensions([...extensions]) }),
  })
  const signature = sign('sha256', Buffer.from(AsnConvert.serialize(tbsCertificate)), signer.key)
  const certificate = new x509.Certificate({
    tbsCertificate,
    signatureAlgorithm: ECDSA_SHA256,
    signatureValue: Uint8Array.from(signature).buffer,
  })
  return {
    cert: new X509Certificate(Buffer.from(AsnConvert.serialize(certificate))).toString(),
    key: String(privateKey.export({ type: 'pkcs8', format: 'pem' })),
    issuer: { name, key: privateKey },
  }
}

export function basicConstraints(isAuthority: boolean): x509.Extension {
  const constraints = new x509.BasicConstraints({ cA: isAuthority })
  return extension(x509.id_ce_basicConstraints, constraints, true)
}

/** `hosts` are DNS names and IP addresses. */
export function alternativeNames(hosts: readonly string[]): x509.Extension {
  const names = hosts.map((host) =>
    isIP(host) === 0 ? { dNSName: host } : { iPAddress: ipaddr.parse(host).toNormalizedString() },
  )
  const value = new x509.SubjectAlternativeName(names.map((name) => new x509.GeneralName(name)))
  return extension(x509.id_ce_subjectAltName, value)
}

function extension(extnID: string, value: unknown, critical = false): x509.Extension {
  const extnValue = new OctetString(AsnConvert.serialize(value))
  return new x509.Extension({ extnID, critical, extnValue })
}
