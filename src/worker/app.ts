/**
 * The entry point of every HTTP request. It checks whether the request is allowed, resolves its
 * cluster, builds its context, and passes it to the router (routes.ts).
 */

import { DEFAULT_CLUSTER } from '../cluster/names.ts'
import { isolateMemory } from '../durable/memory.ts'
import { invalidClusterName } from './admin/clusters.ts'
import { callerAccount } from './context/caller-account.ts'
import type { EdgePorts } from './context/context.ts'
import { DEFAULT_OPTIONS } from './context/context.ts'
import { Subrequests } from './context/subrequests.ts'
import { Trace } from './context/trace.ts'
import { challengeRedirect } from './http/dns-rebinding.ts'
import { checkHostAccess, needsRedirectChallenge } from './http/gate.ts'
import { isLoopback } from './http/loopback.ts'
import type { Pages } from './http/pages.ts'
import { remoteAddress } from './http/remote-address.ts'
import type { RequestContext } from './http/request-context.ts'
import { RequestHeaders } from './http/request-headers.ts'
import {
  exposeHeaders,
  httpErrorResponse,
  pageNotFound,
  preflight,
  redirect,
} from './http/response.ts'
import { decodePath, resolveTarget, splitURL } from './http/target.ts'
import { checkRootPasswordLength, isAuthRequired } from './identity/access-mode.ts'
import type { ClientAddress } from './identity/client-address.ts'
import { assertedAddress, CLIENT_HEADER, clientAddress } from './identity/client-address.ts'
import type { AccessContext } from './identity/cloudflare-access.ts'
import { toEtcdError } from './logging/log.ts'
import { type EdgeEnv, PATHS, type RouteContext, routes } from './routes.ts'
import { countRequest } from './transport/edge-counts.ts'

/** The part of the Worker's `ctx` that the edge uses. */
export interface EdgeContext extends Pick<ExecutionContext, 'waitUntil'> {
  readonly access?: AccessContext | undefined
}

export class App<E extends EdgeEnv> {
  readonly #ports: EdgePorts<E>
  readonly #pages: Pages

  constructor(ports: EdgePorts<E>, pages: Pages = {}) {
    this.#ports = ports
    this.#pages = pages
  }

  /** Never rejects: an exception becomes an error response. */
  async fetch(request: Request, env: E, ctx?: EdgeContext): Promise<Response> {
    const headers = new RequestHeaders(request.headers)
    const trace = new Trace(headers.get('traceparent'))
    let context: RouteContext | null = null
    let response: Response
    try {
      const assertion = headers.get(CLIENT_HEADER)
      const client = assertion === null ? null : await assertedAddress(assertion, env)
      const result = this.#enter({ request, headers, env, trace }, client, ctx)
      if (result instanceof Response) response = result
      else {
        context = result
        response = await routes.fetch(request, context)
      }
    } catch (e) {
      response = httpErrorResponse(toEtcdError(e, trace))
    }
    // CORS would let a page on a sibling subdomain read the response from the browser's cache.
    if (request.method === 'GET' && context?.authRequired && !response.headers.has('cache-control'))
      response.headers.set('cache-control', 'no-store')
    const path = context !== null && PATHS.has(context.path) ? context.path : 'other'
    countRequest(context?.target.cluster ?? DEFAULT_CLUSTER, path, response.status)
    return exposeHeaders(trace.stamp(response), headers)
  }

  /**
   * Returns the request's context, or a response if the request ends here. `asserted` is the
   * client's address if the gRPC proxy relayed the request.
   */
  #enter(
    {
      request,
      headers,
      env,
      trace,
    }: Pick<RequestContext<E>, 'request' | 'headers' | 'env' | 'trace'>,
    asserted: ClientAddress | null,
    ctx: EdgeContext | undefined,
  ): RouteContext | Response {
    const { method, url } = request
    const { authority, path } = splitURL(url)
    const incoming = { method, headers, request }
    const rejection = checkHostAccess(incoming, authority, env) ?? checkRootPasswordLength(env)
    if (rejection !== null) return httpErrorResponse(rejection)
    const challengeUrl = needsRedirectChallenge(incoming, authority, env)
      ? challengeRedirect(url)
      : null
    if (challengeUrl !== null) return redirect(challengeUrl)
    if (method === 'OPTIONS') return preflight()
    const resolved = resolveTarget(path, headers.get('quorate-cluster'))
    if (resolved === null)
      return /^\/clusters\/[^/]+$/.test(path)
        ? httpErrorResponse(invalidClusterName())
        : pageNotFound()
    const { target } = resolved
    const authRequired = isAuthRequired(env)
    const isLocal = isLoopback(authority)
    const { address, network } = asserted ?? clientAddress(remoteAddress(headers, isLocal))
    return {
      env,
      startedAt: Date.now(),
      ports: this.#ports,
      target,
      authRequired,
      autoCreate: !authRequired && isLocal,
      address,
      network,
      isLoopback: isLocal,
      cf: request.cf,
      trace,
      signal: request.signal,
      waitUntil: (promise) => ctx?.waitUntil(promise),
      subrequests: new Subrequests(env),
      timers: undefined,
      memory: isolateMemory(env),
      account: callerAccount({ target, network, authRequired }, DEFAULT_OPTIONS),
      request,
      headers,
      access: ctx?.access,
      path: decodePath(resolved.path),
      pages: this.#pages,
    }
  }
}
