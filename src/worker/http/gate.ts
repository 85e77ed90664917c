/**
 * Controls access based on the request's host. A deployment is secure by default: on the public
 * internet, it rejects every request until it is configured. Setting a root password allows
 * authenticated clients, and setting QUORATE_OPEN allows everyone. On loopback, the deployment is
 * open unless a password is set.
 *
 * The host in the URL determines which case applies. Cloudflare routes requests by host, so a
 * client cannot spoof the host of a deployed Worker. Loopback names have no such protection, so
 * other headers must also confirm that the request is local.
 */

import { Code, EtcdError, invalidArgument } from '../../errors/index.ts'
import type { GateEnv } from '../identity/access-mode.ts'
import { hasRootPassword } from '../identity/access-mode.ts'
import { classifySender, type IncomingRequest } from './dns-rebinding.ts'
import { classifyHost, isLoopback } from './loopback.ts'
import type { HeaderLookup } from './request-headers.ts'

/**
 * Reports whether a request comes from a page of another origin. This relies on the browser's
 * `Origin` header, or on `Sec-Fetch-Site` if there is no `Origin` (images, links and GET forms).
 * The comparison includes the scheme and port.
 */
export function isCrossOrigin({
  request: { url },
  headers,
}: {
  readonly request: { readonly url: string }
  readonly headers: HeaderLookup
}): boolean {
  const origin = headers.get('origin')
  if (origin !== null) return !URL.canParse(url) || origin !== new URL(url).origin
  const site = headers.get('sec-fetch-site')
  return site !== null && site !== 'same-origin' && site !== 'none'
}

/** Headers that a proxy uses to identify its client. Each contains a list of addresses or hosts. */
const FORWARDING_HEADERS = [
  'x-forwarded-for',
  'x-real-ip',
  'cf-connecting-ip',
  'true-client-ip',
  'x-forwarded-host',
] as const

/** Reports whether `text` is `127.0.0.1`, `::1` or `localhost`, with or without a port. */
function isLocalAddress(text: string): boolean {
  const address = text.trim().replace(/^"(.*)"$/, '$1')
  const v6 = address.includes('::') && !address.startsWith('[')
  return isLoopback(
    v6
      ? `[${address.replace(/^::ffff:(?=127\.)/i, '')}]`.replace(/^\[(127\.[\d.]+)\]$/, '$1')
      : address,
  )
}

/**
 * Reports whether a proxy forwarded the request for a client on another machine. The headers alone
 * do not prove that, because `wrangler dev` sets them too (to 127.0.0.1).
 */
function isForwardedFromRemote(headers: HeaderLookup): boolean {
  for (const name of FORWARDING_HEADERS) {
    const list = headers.get(name)
    if (list !== null && !list.split(',').every(isLocalAddress)) return true
  }
  const forwarded = headers.get('forwarded')
  if (forwarded === null) return false
  const pairs = forwarded.split(/[,;]/).map((pair) => /^\s*(\w+)\s*=(.*)$/.exec(pair))
  return !pairs.every(
    (pair) =>
      pair !== null && (!/^(for|host)$/i.test(pair[1] ?? '') || isLocalAddress(pair[2] ?? '')),
  )
}

/** Reports whether the request comes from a web page that this machine did not serve. */
function isFromRemotePage(request: IncomingRequest): boolean {
  const { headers } = request
  const origin = headers.get('origin')
  if (origin === null)
    return isCrossSite(headers.get('sec-fetch-site')) || classifySender(request) === 'page'
  return !/^https?:\/\//.test(origin) || !isLoopback(origin.replace(/^https?:\/\//, ''))
}

/** Different ports of one loopback name count as the same site. */
function isCrossSite(site: string | null): boolean {
  return site !== null && site !== 'same-origin' && site !== 'same-site' && site !== 'none'
}

/**
 * Returns the error for a request to a loopback host, or null if it is allowed.
 *
 * Without this check, any website could call a local cluster: browsers let the page send the
 * request, and `access-control-allow-origin: *` (as in etcd) lets it read the response. Local pages
 * are allowed. Remote clients, which arrive through a proxy or another host name, are allowed only
 * if a root password is set.
 */
function checkLoopbackAccess(request: IncomingRequest, env: GateEnv): EtcdError | null {
  if (isFromRemotePage(request)) {
    const hint =
      'Serve the page from localhost or 127.0.0.1, or set QUORATE_OPEN="true" to allow all origins'
    return accessDenied(`a remote web page cannot access a local cluster. ${hint}`)
  }
  if (hasRootPassword(env)) return null
  const host = request.headers.get('host')
  if ((host === null || isLoopback(host)) && !isForwardedFromRemote(request.headers)) return null
  const hint =
    'Set QUORATE_ROOT_PASSWORD to allow authenticated clients, or QUORATE_OPEN="true" to allow everyone'
  return accessDenied(
    `a local cluster does not accept requests forwarded from other machines. ${hint}`,
  )
}

/**
 * Reports whether a request needs the redirect challenge in dns-rebinding.ts, because it could come
 * from a remote page even though it passed the other checks. The challenge is skipped if a root
 * password is set, since a remote page has no credentials.
 */
export function needsRedirectChallenge(
  request: IncomingRequest,
  authority: string,
  env: GateEnv,
): boolean {
  if (
    hasRootPassword(env) ||
    env.QUORATE_OPEN === 'true' ||
    classifySender(request) !== 'maybePage'
  )
    return false
  return isLoopback(authority)
}

/**
 * Returns the error for a request that may not access this host (`authority`), or null if it may.
 * This check runs before anything else in the request is read.
 */
export function checkHostAccess(
  request: IncomingRequest,
  authority: string,
  env: GateEnv,
): EtcdError | null {
  const host = classifyHost(authority)
  if (host === null) return invalidArgument('invalid Host header')
  if (env.QUORATE_OPEN === 'true')
    return env.QUORATE_ACCESS_AUD
      ? accessDenied('QUORATE_OPEN would bypass QUORATE_ACCESS_AUD. Remove one of them')
      : null
  if (host === 'loopback') return checkLoopbackAccess(request, env)
  if (hasRootPassword(env)) return null
  const hint =
    'Set the secret QUORATE_ROOT_PASSWORD on this Worker to allow authenticated clients ' +
    '(npx wrangler secret put QUORATE_ROOT_PASSWORD --name <name>), ' +
    'set the variable QUORATE_OPEN="true" to allow everyone, or connect on localhost'
  return accessDenied(`access to this deployment is not configured. ${hint}`)
}

function accessDenied(message: string): EtcdError {
  return new EtcdError(Code.PermissionDenied, `quorate: ${message}`)
}
