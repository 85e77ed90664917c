/**
 * Maps HTTP headers to gRPC metadata as etcd's gateway does (grpc-gateway, runtime/context.go and
 * mux.go), for the headers that Quorate reads. `Grpc-Metadata-X` becomes X, `Authorization` is
 * kept, and standard HTTP headers get a prefix that the server ignores.
 */
import { Code, EtcdError } from '../../errors/index.ts'
import { firstHeaderValue, type HeaderLookup, type RequestHeaders } from './request-headers.ts'

/**
 * Returns the metadata value that etcd's server would receive for `name`, or null. Values that are
 * not printable ASCII are dropped. If a header is sent both with and without the prefix, etcd picks
 * either value at random. Quorate always uses the unprefixed header.
 */
export function metadata(
  headers: HeaderLookup,
  name: 'token' | 'authorization' | 'hasleader',
): string | null {
  const unprefixed = name === 'authorization' ? headers.get(name) : null
  if (unprefixed !== null) return requirePrintable(firstHeaderValue(unprefixed))
  const prefixed = headers.get(`grpc-metadata-${name}`)
  if (prefixed === null) return null
  const text = firstHeaderValue(prefixed)
  return /^[\x20-\x7e]*$/.test(text) ? text : null
}

/**
 * Throws if the `Authorization` value is not printable ASCII. In etcd, the gateway's gRPC client
 * fails the call in this case instead of dropping the header.
 */
function requirePrintable(text: string): string {
  if (/^[\x20-\x7e]*$/.test(text)) return text
  const message = 'header key "authorization" contains value with non-printable ASCII characters'
  throw new EtcdError(Code.Internal, message)
}

/**
 * Throws the gateway's error if a binary header is not valid base64. Quorate otherwise ignores
 * binary headers.
 */
export function checkBinary({ binary }: Pick<RequestHeaders, 'binary'>): void {
  for (const [name, values] of binary) {
    for (const value of values.split(', ')) {
      const at = corruptAt(value)
      if (at === null) continue
      const canonicalName = name.replace(/(^|-)[a-z]/g, (letter) => letter.toUpperCase())
      throw new EtcdError(
        Code.InvalidArgument,
        `invalid binary header ${canonicalName}: illegal base64 data at input byte ${at}`,
      )
    }
  }
}

/**
 * Returns the offset at which Go's base64 decoder fails, or null if the text is valid. Go expects
 * padding only if the length is a multiple of four.
 */
function corruptAt(text: string): number | null {
  const letters = /^[A-Za-z0-9+/]*/.exec(text)?.[0].length ?? 0
  const rest = letters % 4
  if (letters === text.length) return rest === 1 ? letters - 1 : null
  if (text.length % 4 !== 0 || text[letters] !== '=' || rest < 2) return letters
  if (rest === 3) return letters + 1 === text.length ? null : letters + 1
  if (text[letters + 1] !== '=') return letters
  return letters + 2 === text.length ? null : letters + 2
}
