import { X509Certificate } from 'node:crypto'
import { AsnConvert } from '@peculiar/asn1-schema'
import * as x509 from '@peculiar/asn1-x509'

/** Returns an unsigned CRL in DER that revokes these certificates. It has no `nextUpdate`. */
export function createCrl(...revoked: readonly { readonly cert: string }[]): Buffer {
  const time = new x509.Time(new Date('2026-01-01'))
  const signature = new x509.AlgorithmIdentifier({ algorithm: '1.2.840.10045.4.3.2' })
  const revokedCertificates = revoked.map(({ cert }) => {
    const serial = Buffer.from(new X509Certificate(cert).serialNumber, 'hex')
    const userCertificate = Uint8Array.from(serial).buffer
    return new x509.RevokedCertificate({ userCertificate, revocationDate: time })
  })
  const tbsCertList = new x509.TBSCertList({
    signature,
    thisUpdate: time,
    ...(revoked.length > 0 && { revokedCertificates }),
  })
  const list = new x509.CertificateList({ tbsCertList, signatureAlgorithm: signature })
  return Buffer.from(AsnConvert.serialize(list))
}
