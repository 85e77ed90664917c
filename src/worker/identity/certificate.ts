/**
 * Client certificate authentication, as with etcd's `--client-cert-auth`. The user is the common
 * name of a certificate that Cloudflare or the gRPC proxy has verified.
 *
 * etcd supports this only for gRPC, because its gateway connects with the server's certificate
 * instead of the client's. Cloudflare verifies the client's own connection, so Quorate can support
 * it for HTTP too.
 */
import { jwtVerify } from 'jose'
import { Code, EtcdError } from '../../errors/index.ts'
import { MIN_SECRET_CHARS } from '../../limits.ts'

export interface CertificateEnv {
  /** If `"true"`, the common name of a verified client certificate identifies the user. */
  readonly QUORATE_CLIENT_CERT_AUTH?: string
  /**
   * A secret of at least 32 characters. The gRPC proxy uses it to sign assertions of its clients'
   * certificate names (packages/grpc/src/upstream/assertions.ts).
   */
  readonly QUORATE_GRPC_SECRET?: string
}

/** The prefix of a token in which the gRPC proxy asserts the user of a certificate. */
const ASSERTION_PREFIX = 'certificate.'
const AUDIENCE = 'quorate'

/** The attribute type of an RDN, which is a name or an OID. */
const TYPE = /^(?:[A-Za-z][A-Za-z0-9-]*|\d+(?:\.\d+)+)/
const COMMON_NAMES: readonly string[] = ['cn', 'commonname', '2.5.4.3']
/** The characters that a backslash can escape. */
const ESCAPABLE = ',+"\\<>;# ='
const utf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })
const encoder = new TextEncoder()

/** Longer subjects are rejected without parsing. X.520 limits a common name to 64 characters. */
const MAX_SUBJECT = 4096

/** A parser for distinguished names. Every method returns null or false on invalid input. */
class SubjectParser {
  readonly #text: string
  #offset = 0

  constructor(text: string) {
    this.#text = text
  }

  get done(): boolean {
    return this.#offset === this.#text.length
  }

  skip(chars: string): boolean {
    if (this.done || !chars.includes(this.#text[this.#offset] ?? '')) return false
    this.#offset++
    return true
  }

  /** Reads an attribute type and its `=`. Returns the type in lowercase. */
  type(): string | null {
    const [name] = TYPE.exec(this.#text.slice(this.#offset)) ?? []
    if (name === undefined) return null
    this.#offset += name.length
    return this.skip('=') ? name.toLowerCase() : null
  }

  /** Reads a value up to the next unescaped separator. */
  value(): string | null {
    // `#` introduces hex-encoded DER, which name attributes do not use.
    if (this.#text[this.#offset] === '#') return null
    const bytes: number[] = []
    while (!this.done) {
      const c = this.#text[this.#offset] ?? ''
      if (c === ',' || c === '+') break
      if ('"<>;'.includes(c)) return null
      this.#offset++
      if (c !== '\\') {
        // A surrogate pair is one character.
        const character = String.fromCodePoint(this.#text.codePointAt(this.#offset - 1) ?? 0)
        this.#offset += character.length - 1
        bytes.push(...encoder.encode(character))
        continue
      }
      const pair = /^[0-9A-Fa-f]{2}/.exec(this.#text.slice(this.#offset, this.#offset + 2))?.[0]
      const single = this.#text[this.#offset] ?? ''
      if (pair !== undefined) bytes.push(Number.parseInt(pair, 16))
      else if (single !== '' && ESCAPABLE.includes(single)) bytes.push(single.charCodeAt(0))
      else return null
      this.#offset += pair === undefined ? 1 : 2
    }
    try {
      return utf8.decode(Uint8Array.from(bytes))
    } catch {
      return null
    }
  }
}

/**
 * Returns the common name in an RFC 2253 (or RFC 4514) distinguished name. Returns null if it has
 * no common name or is malformed. If there are several common names, this returns the first in the
 * string. That matches Go and etcd, which use the last in the certificate, because the string is in
 * reverse order.
 */
export function commonName(dn: string): string | null {
  if (dn === '' || dn.length > MAX_SUBJECT) return null
  const subject = new SubjectParser(dn)
  let found: string | null = null
  for (;;) {
    const type = subject.type()
    if (type === null) return null
    const value = subject.value()
    if (value === null) return null
    if (COMMON_NAMES.includes(type)) found ??= value
    if (subject.done) return found === '' ? null : found
    if (!subject.skip(',+')) return null
  }
}

/**
 * Returns the user of the client certificate in `request.cf`, or null unless it is verified and not
 * revoked.
 */
export function certificateUser(
  request: { readonly cf?: unknown },
  env: CertificateEnv,
): string | null {
  if (env.QUORATE_CLIENT_CERT_AUTH !== 'true') return null
  const { tlsClientAuth } = (request.cf ?? {}) as {
    readonly tlsClientAuth?: Readonly<Record<string, unknown>> | null
  }
  // Cloudflare reports a revoked certificate as verified.
  if (tlsClientAuth?.certVerified !== 'SUCCESS' || tlsClientAuth.certRevoked !== '0') return null
  // Use the RFC 2253 field, because Cloudflare's other subject fields are not escaped. If they were
  // used, a certificate issued to `O="x, CN=root"` would be accepted as root.
  const dn = tlsClientAuth.certSubjectDNRFC2253
  return typeof dn === 'string' ? commonName(dn) : null
}

/** Reports whether a token is the gRPC proxy's assertion of a certificate's user. */
export function isCertificateAssertion(token: string): boolean {
  return token.startsWith(ASSERTION_PREFIX)
}

/** Returns the user that a token asserts, and its expiry. Null if it is forged or expired. */
export async function assertedUser(token: string, env: CertificateEnv): Promise<Assertion | null> {
  const secret = env.QUORATE_GRPC_SECRET ?? ''
  if (secret === '') return null
  if (secret.length < MIN_SECRET_CHARS)
    throw new EtcdError(
      Code.Internal,
      `quorate: QUORATE_GRPC_SECRET is shorter than ${MIN_SECRET_CHARS} characters`,
    )
  return verifyAssertion(token.slice(ASSERTION_PREFIX.length), AUDIENCE, secret)
}

/** A statement signed by the gRPC proxy. */
export interface Assertion {
  readonly subject: string
  /** Milliseconds since the epoch. */
  readonly expires: number
}

/** Returns null if the assertion is forged, expired or meant for another audience. */
export async function verifyAssertion(
  jwt: string,
  audience: string,
  secret: string,
): Promise<Assertion | null> {
  try {
    const { payload } = await jwtVerify(jwt, encoder.encode(secret), {
      algorithms: ['HS256'],
      audience,
      requiredClaims: ['exp'],
    })
    const { sub, exp = 0 } = payload
    return sub === undefined ? null : { subject: sub, expires: exp * 1000 }
  } catch {
    return null
  }
}
