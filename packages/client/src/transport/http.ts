/** The HTTP transport. It uses etcd's JSON gateway, which both Quorate and etcd serve. */

import {
  describe,
  type ErrorOutcome,
  isLoadShedding,
  QuorateError,
  toError,
} from '../base/errors.ts'
import type { Input, Rpc } from '../base/wire.ts'
import {
  errorFromBody,
  findGatewayError,
  type GatewayResponse,
  parseBody,
} from './gateway-response.ts'
import { fromJSON, toJSON } from './json.ts'
import { openStream, type Platform } from './streams.ts'
import type { CallContext, Listener, Stream, StreamContext, Transport } from './transport.ts'

/**
 * Matches the connection errors of each supported runtime. After one of these errors, the request
 * was definitely not sent.
 */
const NEVER_SENT =
  /ECONNREFUSED|ENOTFOUND|EAI_AGAIN|EHOSTUNREACH|ENETUNREACH|connect timeout|unable to connect|tcp connect error|dns error/i

/**
 * Status codes that leave the outcome of a write unknown: etcd may have applied it, or may still
 * apply it.
 */
const AMBIGUOUS_CODES = /^(CANCELLED|DEADLINE_EXCEEDED|INTERNAL|UNAVAILABLE|DATA_LOSS)$/

/** The calls whose responses always have a header. etcd omits it from some others. */
const HAS_HEADER = /^(kv|lease|history|rollback)/

export class HTTPTransport implements Transport {
  readonly #root: string
  readonly #base: string
  readonly #platform: Platform
  /** Whether the server is Quorate rather than etcd. Undefined until it has been probed. */
  #isQuorate: boolean | undefined
  readonly #heartbeat: number

  /** `cluster` is the name of a cluster in a Quorate deployment. */
  constructor(url: string, cluster: string | undefined, platform: Platform, heartbeat: number) {
    this.#root = url.replace(/\/+$/, '')
    this.#base = cluster === undefined ? this.#root : `${this.#root}/clusters/${cluster}`
    this.#platform = platform
    this.#heartbeat = heartbeat
  }

  async call<Request, Response>(
    rpc: Rpc<Request, Response>,
    request: Input<Request>,
    context: CallContext,
  ): Promise<Response> {
    const { signal } = context
    // A cross-origin page may send etcd only the headers that its CORS policy allows.
    const allowsQuorateHeaders = !this.#isCrossOrigin() || (await this.supportsRequestIds(signal))
    const headers = buildHeaders(context, allowsQuorateHeaders)
    let response: globalThis.Response
    let text: string
    try {
      response = await this.#fetch(rpc.path, { body: toJSON(request), headers, signal })
      context.onBegin?.()
      text = await response.text()
    } catch (cause) {
      throw toError(cause, rpc.writes && !NEVER_SENT.test(describe(cause)) ? 'unknown' : 'not done')
    }
    const body = parseBody(text)
    if (response.ok && body !== undefined && body?.error === undefined) {
      const message = body?.result ?? body
      // Any JSON from a proxy would otherwise look like a missing key or a successful write.
      const { cluster_id, revision } = Object(Object(message).header)
      if (cluster_id || revision || (message && !HAS_HEADER.test(rpc.path)))
        return fromJSON(rpc.response, message)
    }
    const error = errorFromBody(text, response)
    if (!rpc.writes) throw error
    throw this.#withOutcome(error, body, response.headers.get('quorate-outcome'))
  }

  open<Request, Response>(
    rpc: Rpc<Request, Response>,
    first: Input<Request>,
    { token, openMs }: StreamContext,
    listener: Listener<Response>,
  ): Stream<Request> {
    const headers = buildHeaders({ token }, false)
    // Require a leader. Otherwise a member that has lost its leader would keep the stream open
    // without sending any events.
    if (!this.#isCrossOrigin()) headers['grpc-metadata-hasleader'] = 'true'
    return openStream(rpc, first, listener, {
      url: `${this.#base}/v3/${rpc.path}`,
      platform: this.#platform,
      token,
      headers,
      openMs,
      heartbeat: this.#heartbeat,
      isQuorate: (signal) => this.supportsRequestIds(signal),
    })
  }

  /** Returns the WebSocket URL for `path`. */
  socketURL(path: string): string {
    return `${this.#base.replace(/^http/, 'ws')}/v3/${path}`
  }

  async supportsRequestIds(signal: AbortSignal): Promise<boolean> {
    if (this.#isQuorate === undefined) {
      const fetch = this.#platform.fetch ?? globalThis.fetch
      const response = await fetch(`${this.#root}/version`, { signal }).catch((cause: unknown) => {
        throw toError(cause)
      })
      const text = await response.text().catch(() => '')
      const isQuorate = response.headers.has('quorate-version')
      const isCluster = isQuorate || Object(parseBody(text)).etcdserver
      if (!response.ok || !isCluster) throw errorFromBody(text, response)
      this.#isQuorate = isQuorate
    }
    return this.#isQuorate
  }

  close(): void {}

  /**
   * Sends a POST request. It omits the content type so that browsers can skip the CORS preflight.
   */
  #fetch(path: string, init: RequestInit): Promise<Response> {
    const fetch = this.#platform.fetch ?? globalThis.fetch
    return fetch(`${this.#base}/v3/${path}`, { ...init, method: 'POST' })
  }

  #isCrossOrigin(): boolean {
    const { location } = globalThis as { readonly location?: { href: string; origin: string } }
    return location !== undefined && new URL(this.#root, location.href).origin !== location.origin
  }

  /**
   * Sets the outcome of a failed write. Quorate reports the outcome in a header. etcd does not, so
   * its outcome is inferred from the error.
   */
  #withOutcome(
    error: QuorateError,
    response: GatewayResponse | undefined,
    outcomeHeader: string | null,
  ): QuorateError {
    const { code, message } = error
    // A proxy may have replaced Quorate's response with its own.
    const isFromQuorate =
      isLoadShedding(error) || (this.#isQuorate && findGatewayError(response) !== undefined)
    const isRejection =
      isFromQuorate ||
      (!AMBIGUOUS_CODES.test(code) && (code !== 'UNKNOWN' || message.startsWith('etcdserver: ')))
    const outcome: ErrorOutcome = outcomeHeader === null && isRejection ? 'not done' : 'unknown'
    return new QuorateError(code, message, { ...error, outcome })
  }
}

function buildHeaders(
  { token, requestId, ageMs, minRevision }: Partial<CallContext>,
  withQuorateHeaders: boolean,
): Record<string, string> {
  const headers: Record<string, string> = {}
  if (token !== undefined) headers.authorization = token
  if (withQuorateHeaders && requestId !== undefined)
    headers['quorate-request-id'] = Array.from(requestId, (byte) =>
      byte.toString(16).padStart(2, '0'),
    ).join('')
  if (withQuorateHeaders && ageMs) headers['quorate-request-age'] = String(ageMs)
  if (withQuorateHeaders && minRevision) headers['quorate-min-revision'] = minRevision.toString()
  return headers
}
