/** Certificate revocation lists, read as etcd reads them: by serial number alone. */
import { INTEGER, SEQUENCE, valuesOf } from './der.ts'

/** UTCTime and GeneralizedTime. */
const TIMES: readonly number[] = [0x17, 0x18]

/**
 * The serial numbers in a list (RFC 5280, 5.1), in hexadecimal digits as Node writes a
 * certificate's. `file`: DER, or PEM, which etcd does not take. Throws where it is neither.
 */
export function revokedSerials(file: Buffer): ReadonlySet<string> {
  // A PEM file may hold several lists, one per authority.
  const blocks = [...file.toString('latin1').matchAll(/-----BEGIN X509 CRL-----([^-]+)-----END/g)]
  const lists = blocks.map(([, pem = '']) => Buffer.from(pem, 'base64'))
  return new Set((lists.length === 0 ? [file] : lists).flatMap(serialsIn))
}

function serialsIn(der: Buffer): readonly string[] {
  const [list] = valuesOf(der)
  const [signed] = list?.tag === SEQUENCE ? valuesOf(list.content) : []
  const fields = signed?.tag === SEQUENCE ? valuesOf(signed.content) : []
  const time = fields.findIndex(({ tag }) => TIMES.includes(tag))
  if (time < 0) throw new TypeError('it is no certificate revocation list')
  // After the time, or the two times, of the list. It is missing where nothing is revoked.
  const entries = fields.slice(time).find(({ tag }) => !TIMES.includes(tag))
  if (entries?.tag !== SEQUENCE) return []
  return valuesOf(entries.content).map(({ content }) => {
    const [serial] = valuesOf(content)
    if (serial?.tag !== INTEGER) throw new TypeError('it is no certificate revocation list')
    return serialOf(serial.content.toString('hex'))
  })
}

/** Without the zeros before it: of them there are more or fewer. */
export function serialOf(hex: string): string {
  return hex.toLowerCase().replace(/^0+/, '')
}
