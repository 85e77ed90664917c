/** Builds all of the edge's HTTP responses, with etcd's headers, status codes and error bodies. */

import { httpStatus, streamError } from '../../base/status.ts'
import { Code, Errors, type EtcdError, isLoadShedding, UnknownOutcome } from '../../errors/index.ts'
import { RETRY_AFTER_MS } from '../../limits.ts'
import { socketToken } from './headers.ts'
import type { HeaderLookup } from './request-headers.ts'

/** Request headers allowed by CORS: etcd's, those that its gateway forwards, and Quorate's. */
const ALLOWED_HEADERS = [
  'accept, content-type, authorization',
  'grpc-metadata-token, grpc-metadata-authorization, grpc-metadata-hasleader, grpc-timeout',
  'quorate-cluster, quorate-request-id, quorate-request-age, quorate-min-revision',
  'traceparent, tracestate',
].join(', ')
/** Response headers exposed by CORS, in addition to the safelisted ones. */
const EXPOSED_HEADERS = [
  'server-timing, quorate-trace-id, quorate-outcome, quorate-reason, quorate-hint, quorate-version',
  'grpc-metadata-content-type, www-authenticate, content-disposition, retry-after',
].join(', ')

/** Every response has these headers, as with etcd's default `--cors '*'`. */
const CORS = {
  'access-control-allow-headers': 'accept, content-type, authorization',
  'access-control-allow-methods': 'POST, GET, OPTIONS, PUT, DELETE',
  'access-control-allow-origin': '*',
}
const JSON_TYPE = { ...CORS, 'content-type': 'application/json' }
/** Built once, because building the headers is a third of the cost of a small response. */
const RPC = new Headers({ ...JSON_TYPE, 'grpc-metadata-content-type': 'application/grpc' })
const STREAM = new Headers([...RPC, ['content-encoding', 'identity']])
const TEXT = {
  ...CORS,
  'content-type': 'text/plain; charset=utf-8',
  'x-content-type-options': 'nosniff',
}

export function rpcResponse(body: BodyInit): Response {
  return new Response(body, { headers: RPC })
}

/**
 * A response whose chunks must reach the client as they are written. It opts out of compression:
 * `wrangler dev` gzips JSON without flushing, so the client would receive nothing until the end.
 */
export function streamResponse(body: ReadableStream<Uint8Array>): Response {
  return new Response(body, { headers: STREAM })
}

export function jsonResponse(value: unknown, headers?: Readonly<Record<string, string>>): Response {
  return new Response(JSON.stringify(value), { headers: { ...JSON_TYPE, ...headers } })
}

/** Returns a file download with the given file name. */
export function fileResponse(body: ReadableStream<Uint8Array>, name: string): Response {
  const headers = {
    ...CORS,
    'content-type': 'application/octet-stream',
    'content-disposition': `attachment; filename="${name}"`,
  }
  return new Response(body, { headers })
}

/**
 * Replaces characters that are not allowed in a header value. etcd's own messages are all ASCII.
 */
function headerSafe(text: string): string {
  return text.replace(/[^\x20-\x7e]/g, '?')
}

function errorHeaders(error: EtcdError, unknown: boolean): Record<string, string> {
  const headers: Record<string, string> = { ...JSON_TYPE, 'quorate-reason': error.reason }
  if (error.code === Code.Unauthenticated) headers['www-authenticate'] = headerSafe(error.message)
  const retryAfterMs = isLoadShedding(error.reason) ? RETRY_AFTER_MS : error.retryAfterMs
  if (retryAfterMs > 0) headers['retry-after'] = String(Math.ceil(retryAfterMs / 1000))
  if (unknown) headers['quorate-outcome'] = 'unknown'
  else if (error.reason === 'writeResponseTooLarge') headers['quorate-outcome'] = 'done'
  return headers
}

/**
 * Returns an error response. The body has `code` and `message`, plus `error` for etcd 3.4 and 3.5
 * clients. Set `unknown` if the outcome of a write is unknown.
 *
 * A status code cannot express an unknown outcome, or a write that was applied but whose response
 * is too large. Both cases are reported in the `quorate-outcome` header.
 */
export function httpErrorResponse(
  error: EtcdError,
  unknown = error instanceof UnknownOutcome,
): Response {
  const body = JSON.stringify({ error: error.message, code: error.code, message: error.message })
  return new Response(body, {
    status: httpStatus(error.code),
    headers: errorHeaders(error, unknown),
  })
}

/**
 * Returns the response that challenges an admin API caller for the root password. A script can send
 * `X-Requested-With` to keep the browser from showing its own password prompt.
 */
export function adminChallenge(headers: HeaderLookup): Response {
  const response = httpErrorResponse(Errors.ownerRequired())
  if (headers.get('x-requested-with') === null)
    response.headers.set('www-authenticate', 'Basic realm="quorate", charset="UTF-8"')
  return response
}

/** Returns the response for a stream that fails before it starts. */
export function streamErrorResponse(error: EtcdError): Response {
  return new Response(streamError(error), {
    status: httpStatus(error.code),
    headers: errorHeaders(error, false),
  })
}

/** Returns the response of etcd's gateway to an unknown path or method. */
export function gatewayError(code: typeof Code.NotFound | typeof Code.Unimplemented): Response {
  const message = code === Code.NotFound ? 'Not Found' : 'Method Not Allowed'
  const body = JSON.stringify({ error: message, code, message })
  return new Response(body, { status: httpStatus(code), headers: JSON_TYPE })
}

export function textResponse(text: string, status = 200): Response {
  return new Response(text, { status, headers: TEXT })
}

/** Returns Go's default 404 response. */
export function pageNotFound(): Response {
  return textResponse('404 page not found\n', 404)
}

/** Returns etcd's response to a method other than GET. */
export function methodNotAllowed(): Response {
  return new Response('Method Not Allowed\n', { status: 405, headers: { ...TEXT, allow: 'GET' } })
}

/** Returns the response of `/health`. As in etcd, it is JSON with a plain text content type. */
export function healthResponse(reason: string): Response {
  const body = JSON.stringify({ health: reason === '' ? 'true' : 'false', reason })
  if (reason !== '') return textResponse(`${body}\n`, 503)
  return new Response(body, { headers: { ...CORS, 'content-type': TEXT['content-type'] } })
}

/** Exposes Quorate's response headers to browser scripts. Other clients can always read them. */
export function exposeHeaders(response: Response, headers: HeaderLookup): Response {
  if (headers.has('origin')) response.headers.set('access-control-expose-headers', EXPOSED_HEADERS)
  return response
}

export function preflight(): Response {
  return new Response(null, {
    headers: { ...CORS, 'access-control-allow-headers': ALLOWED_HEADERS },
  })
}

export function redirect(path: string): Response {
  return new Response(null, { status: 307, headers: { ...CORS, location: path } })
}

/** Completes a WebSocket upgrade. A browser requires the response to name the subprotocol. */
export function socketResponse(webSocket: WebSocket, requestHeaders: HeaderLookup): Response {
  const { protocol } = socketToken(requestHeaders, true)
  const headers = protocol === null ? {} : { 'sec-websocket-protocol': protocol }
  return new Response(null, { status: 101, webSocket, headers })
}
