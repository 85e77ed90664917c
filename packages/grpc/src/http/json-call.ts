/**
 * Sends frequent JSON calls, such as puts, over a session, which costs the cluster much less than
 * an HTTP request. The body is forwarded unparsed, and the response matches the JSON API's.
 */

import { once } from 'node:events'
import type { IncomingMessage, ServerResponse } from 'node:http'
import type { Caller } from '../client.ts'
import { RPCS, type Rpc } from '../generated/rpcs.ts'
import {
  afterUnknownAttempt,
  Code,
  httpStatus,
  isLoadShedding,
  STOPPED,
  type Status,
  StatusError,
  streamError,
} from '../status.ts'
import { Attempts } from '../upstream/attempts.ts'
import type { Clusters } from '../upstream/cluster.ts'
import { isLoopback } from '../upstream/loopback.ts'
import { type SessionCall, SessionLost } from '../upstream/session.ts'
import { readBody } from './body.ts'

const FREQUENT_RPCS = new Map<string | undefined, Rpc>(
  [
    RPCS.Range,
    RPCS.Put,
    RPCS.DeleteRange,
    RPCS.Txn,
    RPCS.Compact,
    RPCS.LeaseGrant,
    RPCS.LeaseRevoke,
    RPCS.LeaseTimeToLive,
    RPCS.LeaseKeepAlive,
    RPCS.LeaseLeases,
    RPCS.MemberList,
    RPCS.Status,
    RPCS.Alarm,
    RPCS.HashKV,
    RPCS.AuthStatus,
    RPCS.UserList,
    RPCS.UserGet,
    RPCS.RoleList,
    RPCS.RoleGet,
  ].map((rpc) => [rpc.paths[0], rpc]),
)

/** Headers that do not affect the response. */
const IGNORED_HEADERS: ReadonlySet<string> = new Set([
  'accept',
  'accept-encoding',
  'accept-language',
  'cache-control',
  'content-type',
  'pragma',
  'sec-fetch-mode',
  'user-agent',
])
/**
 * The headers that a session supports, with a pattern for their valid values. A request with any
 * other header must be relayed over HTTP.
 */
const SUPPORTED_HEADERS: ReadonlyMap<string, RegExp> = new Map([
  ['host', /^(?:[\w.-]+|\[[\da-f:.]+\])(?::\d{1,5})?$/i],
  ['content-length', /^\d{1,15}$/],
  ['connection', /^(?:keep-alive|close)$/i],
  ['authorization', /^[\x20-\x7e]{1,4096}$/],
  ['quorate-request-id', /^[\da-f]{32}$/i],
  ['quorate-min-revision', /^\d{1,15}$/],
])
/** The body of a keepalive stream with a single request. */
const ONE_KEEPALIVE = /^\s*\{\s*"ID"\s*:\s*("?)\d{1,19}\1\s*\}\s*$/
/**
 * If a body is larger or slower than these limits, the request is relayed over HTTP so that the
 * cluster's rules for uploads apply.
 */
const [MAX_BODY_BYTES, BODY_TIMEOUT_MS] = [256 * 1024, 1000]

const COMMON_HEADERS = Object.entries({
  'Content-Type': 'application/json',
  'Access-Control-Allow-Origin': '*',
  'access-control-allow-headers': 'accept, content-type, authorization',
  'access-control-allow-methods': 'POST, GET, OPTIONS, PUT, DELETE',
}).flat()

/** Returns the request's RPC if the request can be sent over a session, and null otherwise. */
export function frequentRpcOf(request: IncomingMessage): Rpc | null {
  const { method, url, httpVersion, rawHeaders } = request
  const rpc = FREQUENT_RPCS.get(url)
  if (rpc === undefined || method !== 'POST' || httpVersion !== '1.1') return null
  const seen: string[] = []
  for (let i = 0; i < rawHeaders.length; i += 2) {
    const name = rawHeaders[i]?.toLowerCase() ?? ''
    if (IGNORED_HEADERS.has(name)) continue
    if (seen.includes(name) || !SUPPORTED_HEADERS.get(name)?.test(rawHeaders[i + 1] ?? ''))
      return null
    seen.push(name)
  }
  const isSmall = Number(request.headers['content-length']) <= MAX_BODY_BYTES
  return isSmall && seen.includes('host') ? rpc : null
}

/**
 * Serves a request over a session. `rpc` is the result of `frequentRpcOf`. Returns null once the
 * response has been sent. If the request must be relayed over HTTP instead, returns the part of its
 * body that has been read.
 */
export async function serveJsonCall(
  rpc: Rpc,
  request: IncomingMessage,
  response: ServerResponse,
  { client, signal }: Omit<Caller, 'token'>,
  clusters: Clusters,
): Promise<Buffer | null> {
  const body = await readBody(request, MAX_BODY_BYTES, BODY_TIMEOUT_MS)
  const isStream = rpc.requestStream && !ONE_KEEPALIVE.test(body.toString('latin1'))
  if (!request.readableEnded || isStream) return body

  const { host = '', authorization: token = '' } = request.headers
  const { 'quorate-request-id': id, 'quorate-min-revision': revision = 0 } = request.headers
  const requestId = id === undefined ? null : Buffer.from(String(id), 'hex')
  const start = { method: rpc.id, request: body, json: true, requestId, minRevision: +revision }
  // A write is retried only if the client gave it a request ID. The proxy could generate an ID for
  // every write, but that would make a put about one seventh more expensive.
  const isIdempotent = !rpc.write || requestId !== null
  const { sessions } = isLoopback(host) ? clusters.direct : clusters.forwarded
  if (sessions.isCongested) await sessions.drained()

  let mayBeApplied = false
  const fail = (status: Status, call?: SessionCall): null => {
    sendError(mayBeApplied ? afterUnknownAttempt(status) : status, call, rpc, response)
    return null
  }
  // If the cluster has not accepted a session yet, do not wait and retry. It may still be able to
  // serve the call over HTTP.
  for (const attempts = new Attempts(null, { waits: sessions.hasConnected }); ; ) {
    let upstream: SessionCall
    try {
      upstream = await sessions.start(start, { client, token, signal }, attempts)
    } catch (error) {
      if (error instanceof StatusError && isLoadShedding(error.status.reason))
        return fail(error.status)
      if (mayBeApplied) return fail(STOPPED)
      // Fall back to the HTTP relay, so that the client gets the cluster's own error.
      return body
    }
    try {
      await sendResponse(upstream, response, signal)
      return null
    } catch (error) {
      // Throwing closes the connection, so that the client cannot mistake a truncated response for
      // a complete response.
      if (!(error instanceof StatusError) || response.headersSent) throw error
      if (!(error instanceof SessionLost)) return fail(error.status, upstream)
      // The outcome is unknown, so close the connection, as a crashed etcd would.
      if (error.mayHaveRun && !isIdempotent) throw error
      mayBeApplied ||= rpc.write && error.mayHaveRun
      await attempts.onSessionLost(error, signal, sessions.retryBudget)
    }
  }
}

async function sendResponse(
  upstream: SessionCall,
  response: ServerResponse,
  signal: AbortSignal,
): Promise<void> {
  let chunk = await upstream.receiveChunk()
  const headers = [...COMMON_HEADERS, 'grpc-metadata-content-type', 'application/grpc']
  if (upstream.timing !== '') headers.push('server-timing', upstream.timing)
  if (upstream.hint !== '') headers.push('quorate-hint', upstream.hint)
  if (upstream.isDone) headers.push('Content-Length', String(chunk.length))
  response.writeHead(200, headers)
  while (!upstream.isDone) {
    if (!response.write(chunk)) await once(response, 'drain', { signal })
    chunk = await upstream.receiveChunk()
  }
  response.end(chunk)
}

function sendError(
  status: Status,
  call: SessionCall | undefined,
  rpc: Rpc,
  response: ServerResponse,
): void {
  const { timing = '', hint } = call ?? {}
  const { code, text, reason, isOutcomeUnknown, retryAfterMs } = status
  // The same format as etcd's gateway.
  const body = rpc.responseStream
    ? streamError(status)
    : JSON.stringify({ error: text, code, message: text })
  const optional = {
    'server-timing': timing,
    'quorate-trace-id': /^trace;desc=(\w+)/.exec(timing)?.[1],
    'quorate-hint': hint,
    'quorate-reason': reason,
    'retry-after': retryAfterMs
      ? String(Math.ceil(retryAfterMs / 1000))
      : isLoadShedding(reason) && '1',
    'quorate-outcome': isOutcomeUnknown ? 'unknown' : reason === 'writeResponseTooLarge' && 'done',
    'www-authenticate': code === Code.Unauthenticated && text.replace(/[^\x20-\x7e]/g, '?'),
  }
  const headers = Object.entries(optional).flatMap(([name, value]) => (value ? [name, value] : []))
  const length = ['Content-Length', String(Buffer.byteLength(body))]
  response.writeHead(httpStatus(code), [...COMMON_HEADERS, ...headers, ...length]).end(body)
}
