/** Sends calls to a cluster, with endpoint failover, safe retries and token renewal. */
import { cancellationError, QuorateError, toError } from './errors.ts'
import type { ResponseHeader } from './generated/messages.ts'
import { Authenticate } from './rpc.ts'
import {
  abortable,
  after,
  backoff,
  createDeadline,
  type Deadline,
  sleep,
  stopwatch,
  timeoutError,
} from './time.ts'
import type { Listener, Stream, Transport } from './transport.ts'
import type { Input, Rpc } from './wire.ts'

/** Credentials for a cluster. Pass either `username` and `password`, or `token`. */
export interface Credentials {
  readonly username?: string | undefined
  readonly password?: string | undefined
  /**
   * An auth token, or a function that returns one. The client calls the function again when the
   * cluster rejects the token, for example because it has expired.
   */
  readonly token?: string | (() => string | Promise<string>) | undefined
}

/** Options that every call accepts. */
export interface CallOptions {
  /**
   * Cancels the call, which then rejects with code `CANCELLED`. A write may still be applied, so
   * check the error's `outcome`.
   */
  readonly signal?: AbortSignal | undefined
  /**
   * The deadline for the call, including retries, in milliseconds. An attempt is retried if its
   * response has not started within a third of this time and a retry is safe. Defaults to the
   * `timeout` passed to `connect`, or 15,000.
   */
  readonly timeout?: number | undefined
}

/** Options for reads. */
export interface ReadOptions extends CallOptions {
  /**
   * The consistency level of the read.
   *
   * - `'linearizable'` (default): reflects every write that completed before the read started.
   *   Requires a quorum.
   * - `'sequential'`: never older than anything this client has read or written. Served by a single
   *   member.
   * - `'serializable'`: served from a single member's local state, which may be stale.
   */
  readonly consistency?: 'linearizable' | 'sequential' | 'serializable' | undefined
  /**
   * Reads from a single member that has applied at least this revision. Use it to see a write that
   * another client made.
   */
  readonly minRevision?: bigint | undefined
}

/**
 * Returns a string that is equal for two clients only if they call the same cluster with the same
 * credentials. Returns null if that cannot be determined.
 */
export type Scope = () => Promise<string | null>

interface Context extends CallOptions {
  /** The oldest revision at which a read may be served. */
  readonly minRevision?: bigint | undefined
}

export interface OpenStream<Request> extends Stream<Request> {
  /**
   * Reports whether to reopen the stream after `error`. Fails over or renews the token if needed.
   */
  readonly shouldRetry: (error: QuorateError) => boolean
}

/** The reasons of errors that a new login resolves. */
const NEEDS_LOGIN = ['invalidAuthToken', 'authOldRevision', 'userEmpty']

/** In a Worker, a request must not await another request's promise, which may never settle. */
const { navigator } = globalThis as { readonly navigator?: { readonly userAgent?: string } }
export const isWorker = navigator?.userAgent === 'Cloudflare-Workers'

/**
 * The state that a client's calls share: the preferred endpoint, the token and the last revision.
 */
export class Caller {
  /** The highest revision seen in a response from `cluster`. */
  revision = 0n
  /** The cluster ID in the last response. It changes if the cluster is replaced. */
  cluster = 0n
  readonly #transports: readonly Transport[]
  readonly #credentials: Credentials
  readonly timeout: number
  readonly scope: Scope
  /** The number of times that the client has been closed. */
  closeCount = 0
  /** Callbacks to run on close. Not an AbortSignal, which a Worker may tie to a single request. */
  readonly #closeCallbacks = new Set<() => void>()
  /** The index of the transport to try first. */
  #preferred = 0
  /** Null if no token is needed or available. Undefined if the client has to log in first. */
  #token: string | null | undefined
  /**
   * Logins in progress, per transport, so that an unresponsive endpoint cannot block the others.
   */
  readonly #logins = new Map<Transport, Promise<string | null>>()

  constructor(
    transports: readonly Transport[],
    credentials: Credentials,
    timeout: number,
    scope: Scope,
  ) {
    this.#transports = transports
    this.#credentials = credentials
    this.timeout = timeout
    this.scope = scope
  }

  /** Makes a unary call, retrying until the deadline. Rejects only with a QuorateError. */
  async call<Request, Response>(
    rpc: Rpc<Request, Response>,
    request: Input<Request>,
    { signal, timeout = this.timeout, minRevision }: Context = {},
  ): Promise<Response> {
    const requestId = rpc.writes && crypto.getRandomValues(new Uint8Array(16))
    const age = stopwatch()
    /** The first error that left the outcome of a write unknown. */
    let unknownOutcome: QuorateError | undefined
    let firstSentAt: number | undefined
    for (let failures = 1; ; failures++) {
      const transport = this.#transport
      const deadline = createDeadline(timeout - age(), signal)
      const cancelSlowTimer = after(timeout / 3, () => this.#onSlow(rpc, deadline))
      let token: string | undefined
      let isSent = false
      let isLast = false
      let delayMs: number
      try {
        isLast =
          unknownOutcome !== undefined && !(await transport.supportsRequestIds(deadline.signal))
        if (isLast) throw unknownOutcome
        token = await this.#tokenFor(transport, deadline.signal)
        deadline.signal.throwIfAborted()
        isSent = true
        const ageMs = firstSentAt === undefined ? undefined : Math.ceil(age() - firstSentAt)
        firstSentAt ??= age()
        // Do not retry once the response has started: a large one would be just as slow again.
        const onBegin = cancelSlowTimer
        const context = { token, requestId, ageMs, minRevision, signal: deadline.signal, onBegin }
        const response = await abortable(deadline.signal, transport.call(rpc, request, context))
        this.recordHeader(response as object)
        return response
      } catch (thrown) {
        const isAborted = deadline.signal.aborted
        const error = toError(isAborted ? deadline.signal.reason : thrown)
        if (error.outcome === 'unknown' || (isAborted && isSent && rpc.writes))
          unknownOutcome ??= error
        // Try the other endpoints without delay. If the backoff would pass the deadline, throw now,
        // because a final attempt could only report a timeout.
        delayMs = failures < this.#transports.length ? 0 : backoff(failures)
        const shouldStop = isLast || signal?.aborted || age() + delayMs >= timeout
        if (shouldStop || !this.#shouldRetry(error, transport, token))
          throw finalError(error, unknownOutcome)
      } finally {
        cancelSlowTimer()
        deadline.release()
      }
      if (delayMs > 0) await sleep(delayMs, signal)
    }
  }

  /**
   * Opens a stream to the preferred endpoint. The stream is not retried: its owner checks
   * `shouldRetry` and opens a new one.
   */
  async open<Request, Response>(
    rpc: Rpc<Request, Response>,
    first: Input<Request>,
    signal: AbortSignal,
    listener: Listener<Response>,
  ): Promise<OpenStream<Request>> {
    const transport = this.#transport
    let token: string | undefined
    const shouldRetry = (error: QuorateError): boolean => this.#shouldRetry(error, transport, token)
    try {
      token = await this.#tokenFor(transport, signal)
      signal.throwIfAborted()
    } catch (thrown) {
      listener.onEnd(signal.aborted ? cancellationError(signal.reason) : toError(thrown))
      return { send: undefined, close: () => {}, shouldRetry }
    }
    const stream = transport.open(rpc, first, { token }, listener)
    // Close the stream from here, because its consumer may be busy or may never read again.
    const close = (): void => {
      unregister()
      signal.removeEventListener('abort', close)
      stream.close()
    }
    const unregister = this.onClose(close)
    signal.addEventListener('abort', close)
    return { ...stream, close, shouldRetry }
  }

  /**
   * Reports whether a retry may succeed. Drops the token or switches endpoints to prepare for it.
   */
  #shouldRetry(error: QuorateError, transport: Transport, token: string | undefined): boolean {
    if (NEEDS_LOGIN.includes(error.reason ?? '')) {
      const { username, token: configuredToken } = this.#credentials
      // Another call may have renewed the token already.
      if ((this.#token ?? undefined) === token) this.#token = undefined
      return username !== undefined || typeof configuredToken === 'function'
    }
    // The endpoint is healthy, and the next one may not be.
    if (error.reason === 'streamExpired') return true
    const isUnreachable = error.code === 'UNAVAILABLE' || error.code === 'DEADLINE_EXCEEDED'
    // Another call may have failed over already.
    if (isUnreachable && transport === this.#transport)
      this.#preferred = (this.#preferred + 1) % this.#transports.length
    return error.retryable
  }

  /** Registers a callback to run when the client is closed. Returns a function that removes it. */
  onClose(callback: () => void): () => void {
    this.#closeCallbacks.add(callback)
    return () => this.#closeCallbacks.delete(callback)
  }

  close(): void {
    this.closeCount++
    for (const callback of [...this.#closeCallbacks]) callback()
    this.#closeCallbacks.clear()
    for (const transport of this.#transports) transport.close()
  }

  get #transport(): Transport {
    return this.#transports[this.#preferred] as Transport
  }

  recordHeader({ header }: { readonly header?: ResponseHeader }): void {
    if (header && (header.cluster_id !== this.cluster || header.revision > this.revision))
      ({ cluster_id: this.cluster, revision: this.revision } = header)
  }

  /**
   * Aborts an attempt that has had no response for a third of the timeout, because the endpoint may
   * be unreachable. A write is aborted only if the next endpoint can deduplicate its retry.
   */
  #onSlow(rpc: { readonly writes?: true }, { signal, abort: end }: Deadline): void {
    const next = this.#transports[(this.#preferred + 1) % this.#transports.length] as Transport
    if (!rpc.writes) end(timeoutError())
    else
      next.supportsRequestIds(signal).then(
        (isSupported) => isSupported && end(timeoutError()),
        () => {},
      )
  }

  async #tokenFor(transport: Transport, signal: AbortSignal): Promise<string | undefined> {
    if (this.#token === undefined) {
      let login = isWorker ? undefined : this.#logins.get(transport)
      if (login === undefined) {
        login = this.#logIn(transport)
        this.#logins.set(transport, login)
        const unregister = () => this.#logins.delete(transport)
        login.then(unregister, unregister)
      }
      this.#token = await abortable(signal, login)
    }
    return this.#token ?? undefined
  }

  async #logIn(transport: Transport): Promise<string | null> {
    const { username: name, password, token } = this.#credentials
    const { signal, release } = createDeadline(this.timeout, undefined)
    try {
      if (typeof token === 'function') return await abortable(signal, Promise.resolve(token()))
      if (token !== undefined || name === undefined) return token ?? null
      const response = await transport.call(
        Authenticate,
        { name, password },
        { token: undefined, signal },
      )
      return response.token
    } catch (thrown) {
      const error = toError(thrown)
      if (error.reason === 'authNotEnabled') return null
      throw error
    } finally {
      release()
    }
  }
}

/**
 * Returns the error to throw. Its outcome is unknown if an earlier attempt may have been applied.
 */
function finalError(error: QuorateError, unknownOutcome: QuorateError | undefined): QuorateError {
  if (unknownOutcome === undefined || error.outcome === 'unknown') return error
  return new QuorateError(error.code, error.message, {
    ...error,
    outcome: 'unknown',
    cause: unknownOutcome,
  })
}
