/**
 * The entry point of HTTP requests over a binding. It takes the place of app.ts: the router is the
 * same, but the caller and the cluster come from the binding's props.
 */

import { Code, EtcdError } from '../errors/index.ts'
import { type BindingContext, requestScope } from './binding/binding.ts'
import { Trace } from './context/trace.ts'
import { RequestHeaders } from './http/request-headers.ts'
import { httpErrorResponse } from './http/response.ts'
import { decodePath, splitURL } from './http/target.ts'
import { toEtcdError } from './logging/log.ts'
import { type EdgeEnv, routes } from './routes.ts'

/**
 * The headers that the gateway sees. An app may forward a visitor's request, so none of them names
 * a caller or a cluster. `Content-Length` is left out because a Worker can send a longer body.
 */
const CALL_HEADERS = [
  'upgrade',
  'grpc-timeout',
  'grpc-metadata-hasleader',
  'quorate-min-revision',
  'quorate-request-id',
  'quorate-request-age',
]

/** Serves a request. Never rejects. */
export async function fetchViaBinding(
  binding: BindingContext<EdgeEnv>,
  request: Request,
): Promise<Response> {
  const trace = new Trace(request.headers.get('traceparent'))
  try {
    const response = await routes.fetch(request, {
      ...requestScope(binding, request.cf, trace),
      signal: request.signal,
      request,
      headers: callHeaders(request.headers),
      access: undefined,
      path: apiPath(request),
      pages: {},
    })
    return trace.stamp(response)
  } catch (e) {
    return trace.stamp(httpErrorResponse(toEtcdError(e, trace)))
  }
}

function callHeaders(all: Headers): RequestHeaders {
  const kept = new Headers([...all].filter(([name]) => CALL_HEADERS.includes(name)))
  // The response must echo a browser's first subprotocol. The second is a token.
  const protocol = all.get('sec-websocket-protocol')?.split(',', 1)[0]
  if (protocol) kept.set('sec-websocket-protocol', protocol)
  return new RequestHeaders(kept)
}

/** Returns the path to route. Throws an EtcdError if a binding may not use it. */
function apiPath({ url }: Request): string {
  const path = decodePath(splitURL(url).path)
  if (path.startsWith('/v3/') || path === '/version') return path
  throw new EtcdError(
    Code.PermissionDenied,
    'quorate: a binding serves only /v3/ and /version. Its props select the cluster',
  )
}
