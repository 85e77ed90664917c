/**
 * The dashboard's transport for a single URL. It keeps a session open from the first call
 * until `close`, and falls back to HTTP while it has none.
 */

import { sleep } from '../base/time.ts'
import type { Input, Rpc } from '../base/wire.ts'
import { Authenticate } from '../generated/rpcs.ts'
import type { HTTPTransport } from './http.ts'
import { Session } from './session.ts'
import type { Platform } from './streams.ts'
import type { CallContext, Listener, Stream, StreamContext, Transport } from './transport.ts'

/** The delay before retrying a session that failed to open, in milliseconds. Doubles each time. */
const FIRST_RETRY_MS = 500
const MAX_RETRY_MS = 60_000
/** How long calls wait for a session to open before falling back to HTTP, in milliseconds. */
const OPEN_WAIT_MS = 1000

export class SessionTransport implements Transport {
  readonly #http: HTTPTransport
  readonly #platform: Platform
  readonly #heartbeat: number
  #session: Session | undefined
  #opening: Promise<void> | undefined
  #isClosed = false
  #failures = 0
  #retryAt = 0

  constructor(http: HTTPTransport, platform: Platform, heartbeat: number) {
    this.#http = http
    this.#platform = platform
    this.#heartbeat = heartbeat
  }

  async call<Request, Response>(
    rpc: Rpc<Request, Response>,
    request: Input<Request>,
    context: CallContext,
  ): Promise<Response> {
    // Opening a session may require a token, so logins use HTTP.
    if ((rpc as unknown) === Authenticate) return this.#http.call(rpc, request, context)
    await this.#ensureSession(context.token)
    const transport = this.#session?.isReady ? this.#session : this.#http
    return transport.call(rpc, request, context)
  }

  open<Request, Response>(
    rpc: Rpc<Request, Response>,
    first: Input<Request>,
    context: StreamContext,
    listener: Listener<Response>,
  ): Stream<Request> {
    void this.#ensureSession(context.token)
    const transport = this.#session?.isReady ? this.#session : this.#http
    return transport.open(rpc, first, context, listener)
  }

  supportsRequestIds(signal: AbortSignal): Promise<boolean> {
    return this.#http.supportsRequestIds(signal)
  }

  close(): void {
    this.#isClosed = true
    this.#session?.close()
  }

  /** Opens a session if one is needed. Never rejects, because calls can fall back to HTTP. */
  #ensureSession(token: string | undefined): Promise<void> | undefined {
    if (this.#isClosed || this.#session?.isReady || Date.now() < this.#retryAt) return undefined
    if (this.#opening !== undefined) return this.#opening
    const settled = new AbortController()
    this.#opening = sleep(OPEN_WAIT_MS, settled.signal)
    void this.#connect(token).finally(() => {
      this.#opening = undefined
      settled.abort()
    })
    return this.#opening
  }

  async #connect(token: string | undefined): Promise<void> {
    const retryMs = Math.min(FIRST_RETRY_MS * 2 ** this.#failures++, MAX_RETRY_MS)
    this.#retryAt = Date.now() + retryMs
    try {
      if (!(await this.#http.supportsRequestIds(AbortSignal.timeout(this.#heartbeat)))) return
      const url = this.#http.socketURL('session')
      const { WebSocket = globalThis.WebSocket } = this.#platform
      const socket = new WebSocket(url, token === undefined ? [] : ['Bearer', token])
      const session = new Session(socket, token, this.#heartbeat)
      if (!(await session.opened)) return
      if (this.#isClosed) return session.close()
      this.#session = session
      this.#retryAt = this.#failures = 0
    } catch {
      // Calls fall back to HTTP and report any error themselves.
    }
  }
}
