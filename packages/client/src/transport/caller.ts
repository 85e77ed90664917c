/** Sends calls to a cluster, with endpoint failover, safe retries and token renewal. */
import { trimToken } from '../base/check.ts'
import {
  cancellationError,
  foreignResponseError,
  isLoadShedding,
  isOverload,
  isRejection,
  QuorateError,
  toError,
} from '../base/errors.ts'
import {
  abortable,
  after,
  backoff,
  createDeadline,
  type Deadline,
  sleep,
  stopwatch,
  timeoutError,
} from '../base/time.ts'
import type { Input, Rpc } from '../base/wire.ts'
import type { ResponseHeader } from '../generated/messages.ts'
import { Authenticate, LeaseKeepAlive } from '../generated/rpcs.ts'
import { operationsOf } from './requests.ts'
import type { Listener, Stream, Transport } from './transport.ts'

/** Credentials for a cluster. Pass one of `apiKey`, `username` with `password`, and `token`. */
export interface Credentials {
  /**
   * A key from `quorate api-key create`. It needs no login, so it is the best choice for a Worker,
   * a server or a CI job. Only Quorate supports it. `connect` trims it, and throws if it is
   * malformed.
   */
  readonly apiKey?: string | undefined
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
   * The deadline for the call, including retries, in milliseconds. If the server has not started to
   * respond after a third of this time, the client retries the call, provided that a retry is safe.
   * Defaults to the `timeout` passed to `connect`, or 15,000.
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
 * Returns a string that identifies the client's cluster and credentials. Two clients have the same
 * scope only if both of these match. Returns null if the scope cannot be determined.
 */
export type Scope = () => Promise<string | null>

export interface Context extends CallOptions {
  /** The minimum revision that a member must have applied before it serves the read. */
  readonly minRevision?: bigint | undefined
  /**
   * Marks the refresh of a cache, which has its own backoff. The call tries each endpoint and then
   * one more without a delay, and stops at once if the cluster is overloaded.
   */
  readonly isRefresh?: boolean
  /**
   * Marks a call that keeps a lease or a lock. It is retried through any outage, and is exempt from
   * the retry budget, so that other calls cannot make a lease expire.
   */
  readonly isRenewal?: boolean
}

/** Identifies a client's latest write, so that its caches can tell whether they include it. */
export interface LastWrite {
  /** The write's number. A client numbers its writes from 1, in the order that they finish. */
  readonly id: number
  /** A revision that includes the write and all earlier ones, unless their outcome is unknown. */
  readonly revision: bigint
  /** The number of the latest write with an unknown outcome, or 0 if there is none. */
  readonly unknownId: number
}

export interface OpenStream<Request> extends Stream<Request> {
  /**
   * Reports whether to reopen the stream after `error`. Fails over or renews the token if needed.
   */
  readonly shouldRetry: (error: QuorateError) => boolean
}

/** Reports whether the client may resolve an error by logging in again. */
function needsLogin({ reason = '' }: QuorateError): boolean {
  return ['invalidAuthToken', 'authOldRevision', 'userEmpty'].includes(reason)
}

/**
 * The retry budget, in milliseconds. It refills in real time, so the cost of a retry is also the
 * interval at which such retries can be sustained.
 */
const RETRY_BUDGET_MS = 10_000
/** The cost of a retry after the cluster has shed load. */
const SHED_RETRY_MS = 1000
/** The cost of any other retry, once a call has used its free ones. */
const RETRY_MS = 100
/** Enough for any number of concurrent calls to outlast a failover or a deploy. */
const FREE_RETRIES = 6

/** In a Worker, a request must not await another request's promise, which may never settle. */
const { navigator } = globalThis as { readonly navigator?: { readonly userAgent?: string } }
export const isWorker = navigator?.userAgent === 'Cloudflare-Workers'

/**
 * Sends and retries a client's calls. It holds the state that they share: the preferred endpoint,
 * the auth token and the latest revision.
 */
export class Caller {
  /** The highest revision seen in a response from `cluster`. */
  revision = 0n
  /** The cluster ID in the last response. It changes if the cluster is replaced. */
  cluster = 0n
  lastWrite: LastWrite = { id: 0, revision: 0n, unknownId: 0 }
  /** Called with the request of each write that was or may have been applied. */
  onWrite: ((request: object) => void) | undefined
  readonly #transports: readonly Transport[]
  readonly #credentials: Credentials
  readonly timeout: number
  readonly scope: Scope
  /** The number of times that the client has been closed. */
  closeCount = 0
  /**
   * Callbacks to run when the client is closed. An AbortSignal would not work here, because the
   * Workers runtime may tie a signal to a single request.
   */
  readonly #closeCallbacks = new Set<() => void>()
  /** The index of the transport to try first. */
  #preferred = 0
  /** When the retry budget is full again, on the monotonic clock. */
  #budgetFullAt = 0
  /** Null if no token is needed or available. Undefined if the client has to log in first. */
  #token: string | null | undefined
  /**
   * The logins in progress. Each transport has its own, so that an unresponsive endpoint cannot
   * block logins at the other endpoints.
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
    {
      signal,
      timeout = this.timeout,
      minRevision,
      isRefresh,
      isRenewal = rpc.path === LeaseKeepAlive.path,
    }: Context = {},
  ): Promise<Response> {
    const requestId = rpc.writes && crypto.getRandomValues(new Uint8Array(16))
    const age = stopwatch()
    /** The first error that left the outcome of a write unknown. */
    let unknownOutcome: QuorateError | undefined
    let previous: QuorateError | undefined
    let firstSentAt: number | undefined
    for (let failures = 1; ; failures++) {
      const transport = this.#transport
      const deadline = createDeadline(timeout - age(), signal)
      const isLastRefresh = isRefresh && failures > this.#transports.length
      const cancelSlowTimer = after(timeout / 3, () => isLastRefresh || this.#onSlow(rpc, deadline))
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
        // Stop the slow-attempt timer once the response starts to arrive. A large response would
        // take just as long on a retry.
        const onBegin = cancelSlowTimer
        const context = { token, requestId, ageMs, minRevision, signal: deadline.signal, onBegin }
        const response = await abortable(deadline.signal, transport.call(rpc, request, context))
        this.recordHeader(response as object)
        if (rpc.writes) this.#recordWrite(request as object, false)
        return response
      } catch (thrown) {
        const isAborted = deadline.signal.aborted
        const error = isAborted
          ? toError(deadline.signal.reason)
          : explain(toError(thrown), request as object)
        if (error.outcome === 'unknown' || (isAborted && isSent && rpc.writes))
          unknownOutcome ??= error
        // Try each endpoint once before backing off. If the backoff would run past the deadline,
        // throw this error now, because another attempt could only time out.
        const isShed = isLoadShedding(error)
        // If no attempt can have been applied, the next one counts as the first. The cluster can
        // then report a definite outcome if it sheds that attempt too.
        if (isShed && unknownOutcome === undefined) firstSentAt = undefined
        const isImmediate = isRefresh ? !isLastRefresh : failures < this.#transports.length
        delayMs = isImmediate && !isShed ? 0 : backoff(failures, error)
        const isFree = isRenewal || (!isShed && failures <= FREE_RETRIES)
        const shouldStop = isLast || signal?.aborted || age() + delayMs >= timeout
        if (
          shouldStop ||
          (isRefresh && isOverload(error)) ||
          !this.#shouldRetry(error, transport, token, isRenewal) ||
          // A token that has merely expired must not look like a rejection.
          (isLastRefresh && !(needsLogin(error) && failures <= this.#transports.length + 2)) ||
          !(isFree || this.#trySpend(isShed ? SHED_RETRY_MS : RETRY_MS))
        ) {
          if (unknownOutcome || error.reason === 'writeResponseTooLarge')
            this.#recordWrite(request as object, true)
          // If the deadline cuts the last retry short, that must not hide a wrong URL.
          const page = previous?.reason === 'unexpectedResponse' ? previous : error
          throw finalError(isAborted && !signal?.aborted ? page : error, unknownOutcome)
        }
        previous = error
      } finally {
        cancelSlowTimer()
        deadline.release()
      }
      if (delayMs > 0) await sleep(delayMs, signal)
    }
  }

  /**
   * Opens a stream to the preferred endpoint. This method does not retry. If the stream fails, the
   * caller should check `shouldRetry` and open a new stream.
   */
  async open<Request, Response>(
    rpc: Rpc<Request, Response>,
    first: Input<Request>,
    signal: AbortSignal,
    listener: Listener<Response>,
  ): Promise<OpenStream<Request>> {
    const { closeCount } = this
    const transport = this.#transport
    let token: string | undefined
    const shouldRetry = (error: QuorateError): boolean =>
      this.#shouldRetry(error, transport, token, true)
    try {
      token = await this.#tokenFor(transport, signal)
      signal.throwIfAborted()
    } catch (thrown) {
      listener.onEnd(signal.aborted ? cancellationError(signal.reason) : toError(thrown))
      return { send: undefined, close: () => {}, shouldRetry }
    }
    const stream = transport.open(rpc, first, { token, openMs: this.timeout / 3 }, listener)
    // Close the stream directly on abort or client close. Its consumer cannot be relied on to do
    // so, because it may be busy or may have stopped reading.
    const close = (): void => {
      unregister()
      signal.removeEventListener('abort', close)
      stream.close()
    }
    const unregister = this.onClose(close)
    signal.addEventListener('abort', close)
    // The client may have been closed during the login.
    if (this.closeCount > closeCount) close()
    return { ...stream, close, shouldRetry }
  }

  /**
   * Reports whether a retry may succeed. It also prepares for the retry by discarding a rejected
   * token or switching to the next endpoint. Background work has no caller that could try again, so
   * it is retried unless the cluster has rejected it.
   */
  #shouldRetry(
    error: QuorateError,
    transport: Transport,
    token: string | undefined,
    isBackground = false,
  ): boolean {
    const isOutage = isBackground && !isRejection(error)
    if (needsLogin(error)) {
      const { apiKey, username, token: configuredToken } = this.#credentials
      // An API key outlives the auth change that raced with the call.
      if (apiKey !== undefined) return error.reason === 'authOldRevision'
      // Another call may have renewed the token already.
      if ((this.#token ?? undefined) === token) this.#token = undefined
      return username !== undefined || typeof configuredToken === 'function'
    }
    // The server has already waited. A retry would time out and hide which members are missing.
    if (error.reason === 'notSettled') return false
    // Do not fail over if the endpoint is healthy, or if that would only move the load elsewhere.
    if (error.reason === 'streamExpired' || isLoadShedding(error)) return true
    const isUnreachable = error.code === 'UNAVAILABLE' || error.code === 'DEADLINE_EXCEEDED'
    // Another call may have failed over already.
    if ((isUnreachable || (isOutage && !error.retryable)) && transport === this.#transport)
      this.#preferred = (this.#preferred + 1) % this.#transports.length
    return isOutage || error.retryable
  }

  /** Charges `ms` to the retry budget. Returns false if the budget does not cover it. */
  #trySpend(ms: number): boolean {
    const now = performance.now()
    const fullAt = Math.max(now, this.#budgetFullAt) + ms
    if (fullAt > now + RETRY_BUDGET_MS) return false
    this.#budgetFullAt = fullAt
    return true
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

  #recordWrite(request: object, isUnknown: boolean): void {
    const id = this.lastWrite.id + 1
    const unknownId = isUnknown ? id : this.lastWrite.unknownId
    this.lastWrite = { id, revision: this.revision, unknownId }
    this.onWrite?.(request)
  }

  /**
   * Called when an attempt has received no response for a third of the timeout. Aborts the attempt,
   * because the endpoint may be unreachable. A write is aborted only if the next endpoint can
   * deduplicate the retry. A blocking call is expected to be slow, and a retry would start over.
   */
  #onSlow(rpc: Pick<Rpc<never, never>, 'writes' | 'waits'>, { signal, abort }: Deadline): void {
    if (rpc.waits) return
    const next = this.#transports[(this.#preferred + 1) % this.#transports.length] as Transport
    if (!rpc.writes) abort(timeoutError())
    else
      next.supportsRequestIds(signal).then(
        (isSupported) => isSupported && abort(timeoutError()),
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
    const { apiKey, username: name, password, token = apiKey } = this.#credentials
    const { signal, release } = createDeadline(this.timeout, undefined)
    try {
      if (typeof token === 'function')
        return trimToken(await abortable(signal, Promise.resolve(token())))
      if (token !== undefined || name === undefined) return token ?? null
      const response = await transport.call(
        Authenticate,
        { name, password },
        { token: undefined, signal },
      )
      if (!response.token) throw foreignResponseError(200)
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
 * Replaces the "key not found" with which etcd rejects an unknown operation, unless the request has
 * a put that needs an existing key.
 */
function explain(cause: QuorateError, request: object): QuorateError {
  const operations = cause.reason === 'keyNotFound' ? operationsOf(request) : []
  const needsKey = operations.some(({ request_put: put }) => put?.ignore_lease || put?.ignore_value)
  if (needsKey || !operations.some((op) => op.quorate_increment)) return cause
  const text = 'the server does not support increment. With etcd, use q.stm'
  return new QuorateError('UNIMPLEMENTED', text, {
    ...cause,
    reason: 'incrementUnsupported',
    cause,
  })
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
