/** A transport to one URL. It uses HTTP requests at low call rates and a session at high ones. */
import type { HTTPTransport } from './http.ts'
import { Authenticate } from './rpc.ts'
import type { Session } from './session.ts'
import type { Platform } from './streams.ts'
import { pause } from './time.ts'
import type { CallContext, Listener, Stream, Transport } from './transport.ts'
import type { Input, Rpc } from './wire.ts'

/** The number of calls per second at which a session is opened. */
const MANY_CALLS = 20
/** An idle session is closed after this many milliseconds, because it keeps the process alive. */
const IDLE_MS = 1000
/** The delay before retrying a session that failed to open, in milliseconds. Doubles each time. */
const FIRST_RETRY_MS = 500
const LONGEST_RETRY_MS = 60_000
/** How long calls wait for a session to open before they use HTTP, in milliseconds. */
const OPENING_MS = 1000

export class AdaptiveTransport implements Transport {
  readonly #http: HTTPTransport
  readonly #platform: Platform
  readonly #heartbeat: number
  /**
   * If true, a session is open from the first call until `close`. If undefined, it opens on demand.
   */
  readonly #isWanted: boolean | undefined
  #session: Session | undefined
  #opening: Promise<void> | undefined
  #isClosed = false
  #failures = 0
  #notBefore = 0
  /** The number of calls in the one-second window that started at `#windowStart`. */
  #calls = 0
  #since = 0

  constructor(
    http: HTTPTransport,
    platform: Platform,
    heartbeat: number,
    isWanted: boolean | undefined,
  ) {
    this.#http = http
    this.#platform = platform
    this.#heartbeat = heartbeat
    this.#isWanted = isWanted
  }

  async call<Request, Response>(
    rpc: Rpc<Request, Response>,
    request: Input<Request>,
    context: CallContext,
  ): Promise<Response> {
    // Opening a session may require a token, so logins use HTTP.
    if ((rpc as unknown) === Authenticate) return this.#http.call(rpc, request, context)
    const opening = this.#open(context.token)
    if (this.#isWanted) await opening
    const way = this.#session?.isReady ? this.#session : this.#http
    return way.call(rpc, request, context)
  }

  open<Request, Response>(
    rpc: Rpc<Request, Response>,
    first: Input<Request>,
    context: Pick<CallContext, 'token'>,
    listener: Listener<Response>,
  ): Stream<Request> {
    void this.#open(context.token)
    const way = this.#session?.isReady ? this.#session : this.#http
    return way.open(rpc, first, context, listener)
  }

  takesRequestIds(signal: AbortSignal): Promise<boolean> {
    return this.#http.takesRequestIds(signal)
  }

  close(): void {
    this.#isClosed = true
    this.#session?.close()
  }

  /** Opens a session if one is needed. Never rejects, because calls can fall back to HTTP. */
  #open(token: string | undefined): Promise<void> | undefined {
    const now = Date.now()
    if (now - this.#since > 1000) {
      this.#since = now
      this.#calls = 0
    }
    const isMissing = !this.#isClosed && !this.#session?.isReady && now >= this.#notBefore
    if (!isMissing || (!this.#isWanted && ++this.#calls < MANY_CALLS)) return undefined
    if (this.#opening === undefined) {
      const begun = new AbortController()
      this.#opening = pause(OPENING_MS, begun.signal)
      void this.#begin(token).finally(() => {
        this.#opening = undefined
        begun.abort()
      })
    }
    return this.#opening
  }

  async #begin(token: string | undefined): Promise<void> {
    const retryMs = Math.min(FIRST_RETRY_MS * 2 ** this.#failures++, LONGEST_RETRY_MS)
    this.#notBefore = Date.now() + retryMs
    try {
      if (!(await this.#http.takesRequestIds(AbortSignal.timeout(this.#heartbeat)))) return
      const { Session } = await import('./later.ts')
      const idleMs = this.#isWanted ? Number.POSITIVE_INFINITY : IDLE_MS
      const url = this.#http.socketURL('session')
      const { WebSocket = globalThis.WebSocket } = this.#platform
      const socket = new WebSocket(url, token === undefined ? [] : ['Bearer', token])
      const session = new Session(socket, token, this.#heartbeat, idleMs)
      if (!(await session.opened)) return
      if (this.#isClosed) return session.close()
      this.#session = session
      this.#notBefore = this.#failures = 0
    } catch {
      // Calls fall back to HTTP and report any error themselves.
    }
  }
}
