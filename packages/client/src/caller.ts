/**
 * Calls that get through: another endpoint where one fails, another try where that is safe, another
 * token where one has ended.
 */
import { cancelled, QuorateError, toError } from './errors.ts'
import type { ResponseHeader } from './generated/messages.ts'
import { Authenticate } from './rpc.ts'
import { after, backoff, type Cut, cutAfter, late, pause, stopwatch, unless } from './time.ts'
import type { Listener, Stream, Transport } from './transport.ts'
import type { Input, Rpc } from './wire.ts'

/** Who asks: a user of the cluster, or whoever a token speaks for. */
export interface Credentials {
  readonly username?: string | undefined
  readonly password?: string | undefined
  /** A function is asked for another one when the token that it gave has ended. */
  readonly token?: string | (() => string | Promise<string>) | undefined
}

/** What every call takes. */
export interface CallOptions {
  /** Gives the call up. A write may have been done all the same; the error says so. */
  readonly signal?: AbortSignal | undefined
  /**
   * Milliseconds for the call with all its tries, each of which has a third of it until its answer
   * begins. 15,000, unless `connect` was told otherwise.
   */
  readonly timeout?: number | undefined
}

/** What reads take. */
export interface ReadOptions extends CallOptions {
  /**
   * - `'linearizable'`: nothing newer was there when the read began. The members agree on it.
   * - `'sequential'`: never older than what this client has read or written. One member answers.
   * - `'serializable'`: what one member has, which may be older.
   */
  readonly consistency?: 'linearizable' | 'sequential' | 'serializable' | undefined
  /** Never older than this revision, as another client may have seen it. One member answers. */
  readonly minRevision?: bigint | undefined
}

/**
 * Returns a string that two clients have in common only if they call the same cluster with the same
 * credentials; null if that cannot be known.
 */
export type Scope = () => Promise<string | null>

interface Context extends CallOptions {
  /** A read is answered from this revision or a later one. */
  readonly minRevision?: bigint | undefined
}

export interface OpenStream<Request> extends Stream<Request> {
  /** Whether another stream may fare better after this error. If so, it is opened elsewhere. */
  readonly isWorthAnother: (error: QuorateError) => boolean
}

/** The reasons of errors that a new login resolves. */
const NEEDS_LOGIN = ['invalidAuthToken', 'authOldRevision', 'userEmpty']

/** A promise of one request must not be waited for by another: who made it may be gone for ever. */
const { navigator } = globalThis as { readonly navigator?: { readonly userAgent?: string } }
export const isWorker = navigator?.userAgent === 'Cloudflare-Workers'

/** Guards what a client knows of its cluster: who answers, as whom it asks, what it has seen. */
export class Caller {
  /** The newest revision of which an answer of `cluster` has told. */
  revision = 0n
  /** The id of the cluster that has answered last: another one may have taken its place. */
  cluster = 0n
  readonly #transports: readonly Transport[]
  readonly #credentials: Credentials
  readonly timeout: number
  readonly scope: Scope
  /** How often the client was closed. */
  closings = 0
  /** What ends all that is open. No AbortSignal: a Worker's may belong to one request. */
  readonly #ends = new Set<() => void>()
  /** Which transport is asked first. */
  #preferred = 0
  /** Null: there is auth neither here nor there. Undefined: it has to be found out. */
  #token: string | null | undefined
  /** Logins that are under way: one that waits for an endpoint says nothing about the others. */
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

  /** Throws a QuorateError, and nothing else. */
  async call<Request, Response>(
    rpc: Rpc<Request, Response>,
    request: Input<Request>,
    { signal, timeout = this.timeout, minRevision }: Context = {},
  ): Promise<Response> {
    const requestId = rpc.writes && crypto.getRandomValues(new Uint8Array(16))
    const age = stopwatch()
    /** The first error after which a write may have been done. */
    let unknown: QuorateError | undefined
    let firstSentAt: number | undefined
    for (let failures = 1; ; failures++) {
      const transport = this.#transport
      const cut = cutAfter(timeout - age(), signal)
      const notSlow = after(timeout / 3, () => this.#onSlow(rpc, cut))
      let token: string | undefined
      let isSent = false
      let isLast = false
      let wait: number
      try {
        isLast = unknown !== undefined && !(await transport.takesRequestIds(cut.signal))
        if (isLast) throw unknown
        token = await this.#tokenFor(transport, cut.signal)
        cut.signal.throwIfAborted()
        isSent = true
        const ageMs = firstSentAt === undefined ? undefined : Math.ceil(age() - firstSentAt)
        firstSentAt ??= age()
        // A large answer takes its time on the way, and would do so again.
        const onBegin = notSlow
        const context = { token, requestId, ageMs, minRevision, signal: cut.signal, onBegin }
        const response = await unless(cut.signal, transport.call(rpc, request, context))
        this.saw(response as object)
        return response
      } catch (thrown) {
        const isCut = cut.signal.aborted
        const error = toError(isCut ? cut.signal.reason : thrown)
        if (error.outcome === 'unknown' || (isCut && isSent && rpc.writes)) unknown ??= error
        // Other endpoints are tried at once. One try that had no time would say no more than that.
        wait = failures < this.#transports.length ? 0 : backoff(failures)
        const isOver = isLast || signal?.aborted || age() + wait >= timeout
        if (isOver || !this.#isWorthAnother(error, transport, token)) throw settled(error, unknown)
      } finally {
        notSlow()
        cut.release()
      }
      if (wait > 0) await pause(wait, signal)
    }
  }

  /**
   * A stream that has begun, at the endpoint that answers now. Trying again is its owner's; whether
   * there is a point in it, `isWorthAnother` tells.
   */
  async open<Request, Response>(
    rpc: Rpc<Request, Response>,
    first: Input<Request>,
    signal: AbortSignal,
    listener: Listener<Response>,
  ): Promise<OpenStream<Request>> {
    const transport = this.#transport
    let token: string | undefined
    const isWorthAnother = (error: QuorateError): boolean =>
      this.#isWorthAnother(error, transport, token)
    try {
      token = await this.#tokenFor(transport, signal)
      signal.throwIfAborted()
    } catch (thrown) {
      listener.onEnd(signal.aborted ? cancelled(signal.reason) : toError(thrown))
      return { send: undefined, close: () => {}, isWorthAnother }
    }
    const stream = transport.open(rpc, first, { token }, listener)
    // Who reads it may be busy with something else, or never ask for more.
    const close = (): void => {
      forget()
      signal.removeEventListener('abort', close)
      stream.close()
    }
    const forget = this.onClose(close)
    signal.addEventListener('abort', close)
    return { ...stream, close, isWorthAnother }
  }

  /** Whether the same may succeed after this error. If so, the next try is another one. */
  #isWorthAnother(error: QuorateError, transport: Transport, token: string | undefined): boolean {
    if (NEEDS_LOGIN.includes(error.reason ?? '')) {
      const { username, token: given } = this.#credentials
      // Unless somebody has seen to it already.
      if ((this.#token ?? undefined) === token) this.#token = undefined
      return username !== undefined || typeof given === 'function'
    }
    // The endpoint is healthy, and the next one may not be.
    if (error.reason === 'streamExpired') return true
    const isGone = error.code === 'UNAVAILABLE' || error.code === 'DEADLINE_EXCEEDED'
    // Unless somebody has gone on to the next already.
    if (isGone && transport === this.#transport)
      this.#preferred = (this.#preferred + 1) % this.#transports.length
    return error.retryable
  }

  /** Calls `end` when the client is closed, unless what it returns is called before. */
  onClose(end: () => void): () => void {
    this.#ends.add(end)
    return () => this.#ends.delete(end)
  }

  close(): void {
    this.closings++
    for (const end of [...this.#ends]) end()
    this.#ends.clear()
    for (const transport of this.#transports) transport.close()
  }

  get #transport(): Transport {
    return this.#transports[this.#preferred] as Transport
  }

  saw({ header }: { readonly header?: ResponseHeader }): void {
    if (header && (header.cluster_id !== this.cluster || header.revision > this.revision))
      ({ cluster_id: this.cluster, revision: this.revision } = header)
  }

  /**
   * An endpoint that says nothing for a third of the time may be out of reach. A write is taken
   * from it only if it may be sent again.
   */
  #onSlow(rpc: { readonly writes?: true }, { signal, end }: Cut): void {
    const next = this.#transports[(this.#preferred + 1) % this.#transports.length] as Transport
    if (!rpc.writes) end(late())
    else
      next.takesRequestIds(signal).then(
        (takes) => takes && end(late()),
        () => {},
      )
  }

  async #tokenFor(transport: Transport, signal: AbortSignal): Promise<string | undefined> {
    if (this.#token === undefined) {
      let login = isWorker ? undefined : this.#logins.get(transport)
      if (login === undefined) {
        login = this.#logIn(transport)
        this.#logins.set(transport, login)
        const forget = () => this.#logins.delete(transport)
        login.then(forget, forget)
      }
      this.#token = await unless(signal, login)
    }
    return this.#token ?? undefined
  }

  async #logIn(transport: Transport): Promise<string | null> {
    const { username: name, password, token } = this.#credentials
    const { signal, release } = cutAfter(this.timeout, undefined)
    try {
      if (typeof token === 'function') return await unless(signal, Promise.resolve(token()))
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

/** The error as the caller reads it, where an earlier try may have been done. */
function settled(error: QuorateError, unknown: QuorateError | undefined): QuorateError {
  if (unknown === undefined || error.outcome === 'unknown') return error
  return new QuorateError(error.code, error.message, {
    ...error,
    outcome: 'unknown',
    cause: unknown,
  })
}
