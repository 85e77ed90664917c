/** Certificate revocation lists. As in etcd, only the serial numbers are compared. */
import { fromBER, Integer, Sequence, UTCTime } from 'asn1js'

/**
 * Disable the parser's limits, which allow only about 3,000 entries. This is safe because the
 * operator supplies the file.
 */
const NO_LIMITS = { maxNodes: Infinity, maxContentLength: Infinity }
const NOT_A_LIST = 'not a certificate revocation list'

/** Returns the revoked serial numbers in a DER or PEM file. Throws if it is neither. */
export function revokedSerials(file: Buffer): ReadonlySet<string> {
  // A PEM file may hold several lists, one per authority.
  const blocks = [...file.toString('latin1').matchAll(/-----BEGIN X509 CRL-----([^-]+)-----END/g)]
  const lists = blocks.map(([, pem = '']) => Buffer.from(pem, 'base64'))
  return new Set((lists.length === 0 ? [file] : lists).flatMap(serialsIn))
}

/**
 * Reads a CertificateList (RFC 5280, 5.1). The schema in @peculiar/asn1-x509 is not used, because
 * it silently drops all entries of a list without `nextUpdate`.
 */
function serialsIn(der: Buffer): string[] {
  const fields = itemsOf(itemsOf(fromBER(der, NO_LIMITS).result)[0])
  // The entries follow `thisUpdate` and `nextUpdate`. GeneralizedTime extends UTCTime.
  const lastTime = fields.findLastIndex((field) => field instanceof UTCTime)
  if (lastTime < 0) throw new TypeError(NOT_A_LIST)
  const entries = fields[lastTime + 1]
  return (entries instanceof Sequence ? itemsOf(entries) : []).map((entry) => {
    const [serial] = itemsOf(entry)
    if (!(serial instanceof Integer)) throw new TypeError(NOT_A_LIST)
    return serialOf(Buffer.from(serial.valueBlock.valueHexView).toString('hex'))
  })
}

function itemsOf(value: unknown): readonly unknown[] {
  if (!(value instanceof Sequence) || value.error !== '') throw new TypeError(NOT_A_LIST)
  return value.valueBlock.value
}

/** Normalizes a hexadecimal serial number: lower case, without leading zeros. */
export function serialOf(hex: string): string {
  return hex.toLowerCase().replace(/^0+/, '')
}
