/** Identifies a caller, as far as the edge can. Members are told the result with every call. */

import { Errors } from '../../errors.ts'
import { MAX_TOKEN_CHARS, MAX_USER_NAME_BYTES } from '../../limits.ts'
import { authRevision } from '../../types.ts'
import type { CallOptions, Identity, RequestScope } from '../context/context.ts'
import { assertedUser, type CertificateEnv, isCertificateAssertion } from './certificate.ts'
import { type JwtEnv, usesJwt, verifyJwt } from './jwt.ts'

/** The configuration of all that identifies callers. */
export type IdentityEnv = JwtEnv & CertificateEnv

/** Simple tokens, which members make. */
const TOKEN = /^[A-Za-z]{16}\.[1-9]\d{0,15}$/

/**
 * Characters of a token that are sent to members, which store it, escaped, in a WebSocket
 * attachment of limited size. A simple token has at most 33, so a truncated one stays invalid.
 */
const FORWARDED_TOKEN_CHARS = 256

/**
 * At the revision that auth has when the call is served, as in etcd: a certificate names no
 * revision and no cluster.
 */
export function byCertificate(user: string): NonNullable<CallOptions['verified']> {
  return { user, revision: authRevision(0), cluster: null, by: 'certificate' }
}

/**
 * Whom a token names: the user of a JWT or a certificate that the edge has verified, or else the
 * token, for members to look up. `stranger`: the caller wants to log in, and may bring any token.
 * Throws an EtcdError for a token that nobody can have.
 */
export async function identityOf(
  token: string,
  { env, authRequired: closed }: Pick<RequestScope<IdentityEnv>, 'env' | 'authRequired'>,
  stranger = false,
): Promise<Identity> {
  if (token.length > MAX_TOKEN_CHARS) throw Errors.invalidAuthToken()
  if (isCertificateAssertion(token)) {
    const assertion = await assertedUser(token, env)
    if (assertion === null) throw Errors.invalidAuthToken()
    const { subject: user, expires } = assertion
    if (user.length > MAX_USER_NAME_BYTES) throw Errors.invalidAuthToken()
    // The certificate has no common name. Where strangers are let in, no user has that one.
    if (user === '' && closed) throw Errors.userEmpty()
    return { token: null, verified: { ...byCertificate(user), expires } }
  }
  const claims = usesJwt(env) ? await verifyJwt(token, env) : null
  if (claims !== null && claims.user.length + claims.cluster.length <= 2 * MAX_USER_NAME_BYTES)
    return { token: null, verified: { ...claims, by: 'jwt' } }
  // A text that is not a token goes on as it is: a member refuses it if auth is on. Where the
  // deployment is closed, no member need be asked.
  if (closed && !stranger && !TOKEN.test(token)) throw Errors.invalidAuthToken()
  return { token: token.slice(0, FORWARDED_TOKEN_CHARS), verified: null }
}

/**
 * Returns the identity for a call that starts now. The assertion for a certificate
 * must be valid at the start of each call, but its expiry does not end a running watch or lock:
 * the client still holds the certificate. Throws an EtcdError if the assertion has expired.
 */
export function identityAtStart(identity: Identity): Identity {
  const { verified } = identity
  if (verified?.by !== 'certificate' || verified.expires === undefined) return identity
  if (Date.now() >= verified.expires) throw Errors.invalidAuthToken()
  return { token: null, verified: byCertificate(verified.user) }
}
