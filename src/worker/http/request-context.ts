/** Builds the call context of an HTTP request. */

import { Errors } from '../../errors/index.ts'
import { RPCS } from '../../etcd/generated/rpcs.ts'
import type { Account } from '../../ports.ts'
import type { CallContext, CallOptions, RequestScope } from '../context/context.ts'
import { certificateUser } from '../identity/certificate.ts'
import { type AccessContext, accessUser } from '../identity/cloudflare-access.ts'
import type { IdentityEnv } from '../identity/identity.ts'
import { certificateIdentity, identifyToken, identityAtStart } from '../identity/identity.ts'
import { admitCaller } from '../service/accounts.ts'
import type { ServiceEnv } from '../service/service.ts'
import { isCrossOrigin } from './gate.ts'
import { callOptions, socketToken } from './headers.ts'
import { checkBinary } from './metadata.ts'
import type { RequestHeaders } from './request-headers.ts'

/** An HTTP request that has passed the gate (gate.ts), or has arrived over a binding. */
export interface RequestContext<E = unknown> extends RequestScope<E> {
  readonly request: Request
  readonly headers: RequestHeaders
  /** Set if Cloudflare Access authenticated the request. Read it with `signedInUser`. */
  readonly access: AccessContext | undefined
  /** The path without the prefix that named the target. Empty if there is only the prefix. */
  readonly path: string
  /** The account of the caller's network, until the caller has been authenticated. */
  account: Account
}

/** The configuration needed to serve RPCs over HTTP. */
export type GatewayEnv = ServiceEnv & IdentityEnv

/**
 * Identifies the caller and returns the context for the service layer. For a WebSocket
 * (`isSocket`), a subprotocol or a cookie may carry the token. Throws like {@link readCallOptions}.
 */
export async function callContext<E extends IdentityEnv>(
  http: RequestContext<E>,
  isSocket = false,
): Promise<CallContext<E>> {
  const options = await readCallOptions(http, isSocket)
  return { ...http, options }
}

/**
 * Reads the call options and the caller's identity from the request headers, and moves the request
 * to the caller's account. Throws an EtcdError if a header is invalid, or if authentication is
 * required and fails.
 */
export async function readCallOptions(
  http: RequestContext<IdentityEnv>,
  isSocket = false,
): Promise<CallOptions> {
  const options = await identifyCaller(http, isSocket)
  await admitRequest(http, options)
  return options
}

/** The second half of {@link readCallOptions}: moves the request to the caller's account. */
export async function admitRequest(http: RequestContext, options: CallOptions): Promise<void> {
  if (!isLoginRequest(http)) http.account = await admitCaller(http, options)
}

function isLoginRequest({ path }: RequestContext): boolean {
  return path === RPCS.Authenticate.paths[0]
}

/**
 * Returns the user that is signed in with Cloudflare Access, or null. It is null for a cross-origin
 * request, because a browser sends Access's cookie on behalf of any page. It is also null if the
 * deployment does not require authentication, because members would then accept any name.
 */
export async function signedInUser(http: RequestContext<IdentityEnv>): Promise<string | null> {
  return http.authRequired && !isCrossOrigin(http) ? accessUser(http.access, http.env) : null
}

/** The first half of {@link readCallOptions}. No member has checked the credentials yet. */
export async function identifyCaller(
  http: RequestContext<IdentityEnv>,
  isSocket = false,
): Promise<CallOptions> {
  const isLogin = isLoginRequest(http)
  const { authRequired, headers, trace } = http
  if (authRequired) trace.redactErrors()
  let options = callOptions(headers)
  // A binding's ports add its user to every call.
  if (http.bindingAccount !== undefined) return options
  checkBinary(headers)
  if (authRequired) options = { ...options, authRequired: true }
  // A sibling subdomain can set the `token` cookie, so it must not replace an Access identity.
  const token =
    options.token ??
    (isSocket ? socketToken(headers, isCrossOrigin(http) || isBehindAccess(http)).token : null)
  if (token !== null)
    return { ...options, ...identityAtStart(await identifyToken(token, http, isLogin)) }
  const user = certificateUser(http.request, http.env)
  // Ignore the certificate on loopback, where it is not verified, and in cross-origin requests,
  // because a browser presents it on behalf of any page.
  if (user !== null && !http.isLoopback && !isCrossOrigin(http))
    return { ...options, verified: certificateIdentity(user) }
  if (!authRequired || isLogin) return options
  const person = await signedInUser(http)
  if (person === null) throw Errors.userEmpty()
  return { ...options, verified: { ...certificateIdentity(person), by: 'access' } }
}

function isBehindAccess({ access, env }: RequestContext<IdentityEnv>): boolean {
  return access !== undefined && access.aud === env.QUORATE_ACCESS_AUD
}
