/** Identifies a caller as far as the edge can. The result is sent to members with every call. */

import { formatApiKey, parseApiKey } from '../../base/api-key.ts'
import { hexOf } from '../../base/hex.ts'
import { Errors } from '../../errors/index.ts'
import { MAX_TOKEN_CHARS, MAX_USER_NAME_BYTES } from '../../limits.ts'
import { authRevision } from '../../types.ts'
import type { CallerIdentity, CallOptions, RequestScope } from '../context/context.ts'
import type { GateEnv } from './access-mode.ts'
import { hashSecret } from './api-key.ts'
import { assertedUser, type CertificateEnv, isCertificateAssertion } from './certificate.ts'
import { type JwtEnv, usesJwt, verifyJwt } from './jwt.ts'

/** The configuration of all authentication methods. */
export type IdentityEnv = JwtEnv & CertificateEnv & GateEnv

/** The format of simple tokens, which members issue. */
const TOKEN = /^[A-Za-z]{16}\.[1-9]\d{0,15}$/

/**
 * Tokens are truncated to this length before they are forwarded, because members store them,
 * escaped, in a WebSocket attachment of limited size. Simple tokens and API keys are shorter, so
 * truncation cannot make an invalid token valid.
 */
const FORWARDED_TOKEN_CHARS = 256

/**
 * Returns the identity of a certificate's user. A certificate is not tied to a cluster or an auth
 * revision, so the current permissions apply, as in etcd.
 */
export function certificateIdentity(user: string): NonNullable<CallOptions['verified']> {
  return { user, revision: authRevision(0), cluster: null, by: 'certificate' }
}

/**
 * Resolves a token to an identity. The edge verifies JWTs and certificate assertions itself, and
 * passes other tokens on for members to check. A login (`isLogin`) may carry a malformed token.
 * Throws an EtcdError if the token cannot be valid.
 */
export async function identifyToken(
  token: string,
  { env, authRequired }: Pick<RequestScope<IdentityEnv>, 'env' | 'authRequired'>,
  isLogin = false,
): Promise<CallerIdentity> {
  if (token.length > MAX_TOKEN_CHARS) throw Errors.invalidAuthToken()
  const key = parseApiKey(token)
  // A hash from a backup is hashed again, so it does not work as a key.
  if (key !== null)
    return {
      token: formatApiKey({ ...key, hex: hexOf(await hashSecret(key.hex)) }),
      verified: null,
    }
  if (isCertificateAssertion(token)) {
    const assertion = await assertedUser(token, env)
    if (assertion === null) throw Errors.invalidAuthToken()
    const { subject: user, expires } = assertion
    if (user.length > MAX_USER_NAME_BYTES) throw Errors.invalidAuthToken()
    // The certificate has no common name. If auth is optional, the empty name matches no user.
    if (user === '' && authRequired) throw Errors.userEmpty()
    return { token: null, verified: { ...certificateIdentity(user), expires } }
  }
  const claims = usesJwt(env) ? await verifyJwt(token, env) : null
  if (claims !== null && claims.user.length + claims.cluster.length <= 2 * MAX_USER_NAME_BYTES)
    return { token: null, verified: { ...claims, by: 'jwt' } }
  // A malformed token is forwarded, because it is only an error if auth is enabled. If the
  // deployment requires authentication, the edge can reject it without calling a member.
  if (authRequired && !isLogin && !TOKEN.test(token)) throw Errors.invalidAuthToken()
  return { token: token.slice(0, FORWARDED_TOKEN_CHARS), verified: null }
}

/**
 * Returns the identity to use for a new call. Throws an EtcdError if a certificate assertion has
 * expired. Expiry is only checked when a call starts. It does not end a running watch or lock,
 * because the client still holds the certificate.
 */
export function identityAtStart(identity: CallerIdentity): CallerIdentity {
  const { verified } = identity
  if (verified?.by !== 'certificate' || verified.expires === undefined) return identity
  if (Date.now() >= verified.expires) throw Errors.invalidAuthToken()
  return { token: null, verified: certificateIdentity(verified.user) }
}
