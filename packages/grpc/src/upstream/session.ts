/**
 * A session with the cluster (docs/internals/edge.md#sessions), which multiplexes many calls
 * over one WebSocket. Everything queued in one event loop iteration is sent as a single message.
 */

import { WebSocket } from 'ws'
import type { Caller } from '../client.ts'
import { RPCS } from '../generated/rpcs.ts'
import { quorate } from '../generated/session.js'
import { guard } from '../guard.ts'
import { Code, isLoadShedding, STOPPED, StatusError } from '../status.ts'
import { PROXY_ADDRESS } from './assertions.ts'
import type { Link } from './link.ts'

const { ClientMessage, ServerMessage } = quorate.session

/** The initial and maximum flow-control window for one call's responses, in bytes. */
const [INITIAL_WINDOW_BYTES, MAX_WINDOW_BYTES] = [256 * 1024, 8 * 1024 * 1024]
/** Consumed bytes are acknowledged in steps of at least this size. */
const ACK_BYTES = INITIAL_WINDOW_BYTES / 4
/**
 * Flush the outgoing message when it reaches this size. The server closes the session if a message
 * exceeds 8 MiB, and the last call added can contribute up to 2 MiB for its request and another 2
 * MiB for `resumeAfter`.
 */
const MESSAGE_BYTES = 3 * 1024 * 1024
/**
 * An upper bound on the encoded size of one call, login, request or cancel, excluding its payload.
 */
const PART_BYTES = 96
/** These stay below the server's limits of 4096 calls and 1024 logins per session. */
const MAX_CALLS = 4000
const MAX_LOGINS = 1000
/**
 * The maximum number of lock, campaign and observe calls per session. The server drains a session
 * when it reaches 250 of them.
 */
const MAX_WAITING_CALLS = 200
const WAITING_METHODS: ReadonlySet<number | null | undefined> = new Set(
  [RPCS.Lock, RPCS.Campaign, RPCS.Observe].map(({ id }) => id),
)
/** A session with open calls is pinged at this interval, and closed if it stays silent. */
const PING_MS = 15_000
const EMPTY = new Uint8Array(0)

export interface SessionRequest extends Omit<quorate.session.Call.$Properties, 'id' | 'login'> {
  /**
   * Set if the stream can move to another session without losing anything. Such a stream is moved
   * as soon as its session starts draining.
   */
  readonly isMovable?: boolean
}

type CallResponse = quorate.session.CallResponse.$Shape

/** The call was interrupted because its session ended. It may be retried in another session. */
export class SessionLost extends StatusError {
  /** False if the cluster has confirmed that it did not execute the call. */
  readonly mayHaveRun: boolean

  constructor(mayHaveRun: boolean) {
    super(STOPPED)
    this.mayHaveRun = mayHaveRun
  }
}

/** Manages one session. It tracks the open calls and assembles the next outgoing message. */
export class Session {
  /** Resolves when the WebSocket has closed. */
  readonly closed: Promise<void>
  readonly #socket: WebSocket
  readonly #link: Link
  readonly #calls = new Map<number, SessionCall>()
  /** The IDs of the open calls that count toward MAX_WAITING_CALLS. */
  readonly #waiting = new Set<number>()
  readonly #logins = new Map<string, number>()
  #lastId = 0
  #isRetired = false
  #isDraining = false
  #isSilent = false
  #message = new ClientMessage()
  #messageBytes = 0
  /**
   * If sending throws, the session's state is unknown, so close it. Its calls are then retried in
   * another session.
   */
  readonly #flush = guard(
    () => this.#send(),
    () => this.close(),
  )

  /**
   * Opens a session. `token` authorizes only the session itself, and each call has its own login.
   * Rejects with a StatusError.
   */
  static async open(link: Link, token: string): Promise<Session> {
    const socket = await link.openWebSocket('/v3/session', { token, address: PROXY_ADDRESS })
    return new Session(socket, link)
  }

  private constructor(socket: WebSocket, link: Link) {
    this.#link = link
    this.#socket = socket
    const pinger = setInterval(() => this.#ping(), PING_MS).unref()
    const onMessage = (data: Buffer, isBinary: boolean): void => {
      this.#isSilent = false
      if (isBinary) this.#onMessage(data)
    }
    socket.on(
      'message',
      guard(onMessage, () => this.close()),
    )
    this.closed = new Promise((resolve) => {
      socket.once('close', () => {
        this.#isRetired = true
        clearInterval(pinger)
        const lost = new SessionLost(true)
        for (const call of this.#calls.values()) call.cancel(lost)
        resolve()
      })
    })
    socket.resume()
    this.#message.hello = { version: 1, window: INITIAL_WINDOW_BYTES }
    this.#sendSoon(0)
  }

  /** Whether the session can accept another call of this method. */
  hasCapacity(method?: number | null): boolean {
    if (this.#waiting.size >= MAX_WAITING_CALLS && WAITING_METHODS.has(method)) return false
    return !this.#isRetired && this.#calls.size < MAX_CALLS
  }

  /** The bytes that the cluster has not read yet. */
  get bufferedBytes(): number {
    return this.#socket.bufferedAmount + this.#messageBytes
  }

  /**
   * Starts a call. `ageMs` is the time since its first attempt. Throws if the caller has aborted.
   */
  start(request: SessionRequest, caller: Caller, ageMs = 0): SessionCall {
    caller.signal.throwIfAborted()
    // The server processes a message's calls before its cancels, so the canceled calls would still
    // count toward its limits. Send the cancels first if that could matter.
    const cancels = this.#message.cancels.length
    const isWaiting = WAITING_METHODS.has(request.method)
    if (this.#calls.size + cancels >= MAX_CALLS || (isWaiting && cancels > 0)) this.#flush()
    const login = this.#login(caller)
    const id = ++this.#lastId
    const call = new SessionCall(this, id, caller.signal, request.isMovable === true)
    this.#calls.set(id, call)
    if (isWaiting) this.#waiting.add(id)
    this.#message.calls.push({ id, login, ageMs, ...request })
    this.#sendSoon((request.request?.length ?? 0) + (request.resumeAfter?.length ?? 0))
    return call
  }

  /** Stops accepting calls, and closes the session once its open calls have ended. */
  retire(): void {
    this.#isRetired = true
    this.#closeIfDone()
  }

  /** Interrupts all calls. */
  close(): void {
    this.#isRetired = true
    this.#socket.terminate()
  }

  // ---- used by SessionCall ----

  sendRequest(call: number, request: Uint8Array, last: boolean): void {
    this.#message.requests.push({ call, request, last })
    this.#sendSoon(request.length)
  }

  sendCredit(call: number, bytes: number): void {
    this.#message.acks.push({ call, bytes })
    this.#sendSoon(0)
  }

  sendCancel(call: number): void {
    this.#forget(call)
    this.#message.cancels.push(call)
    this.#sendSoon(0)
    this.#closeIfDone()
  }

  // ---- sending ----

  /** Returns the number of the caller's login, and registers the login if it is new. */
  #login(caller: Caller): number {
    const token = this.#link.tokenOf(caller)
    const { address } = caller.client
    const key = `${address} ${token}`
    const known = this.#logins.get(key)
    if (known !== undefined) return known
    if (this.#logins.size >= MAX_LOGINS) {
      // Start reusing login numbers. Flush first, because a call keeps its login only once the
      // server has read the call.
      this.#flush()
      this.#logins.clear()
    }
    const login = this.#logins.size + 1
    const client = this.#link.assertAddress(address)
    this.#logins.set(key, login)
    this.#message.logins.push({ login, token, client })
    this.#sendSoon(Buffer.byteLength(token) + client.length)
    return login
  }

  #sendSoon(bytes: number): void {
    if (this.#messageBytes === 0) setImmediate(this.#flush)
    this.#messageBytes += bytes + PART_BYTES
    if (this.#messageBytes >= MESSAGE_BYTES) this.#flush()
  }

  #send(): void {
    if (this.#messageBytes === 0) return
    const message = this.#message
    this.#message = new ClientMessage()
    this.#messageBytes = 0
    if (this.#socket.readyState !== WebSocket.OPEN) return
    // Drop calls that were canceled before being sent.
    if (message.cancels.length > 0)
      message.calls = message.calls.filter(({ id }) => this.#calls.has(id ?? 0))
    this.#socket.send(ClientMessage.encode(message).finish())
  }

  #ping(): void {
    if (this.#calls.size === 0) return
    if (this.#isSilent) this.close()
    else this.#socket.send('ping')
    this.#isSilent = true
  }

  // ---- receiving ----

  #onMessage(data: Buffer): void {
    const { responses, drain } = ServerMessage.decode(data)
    // An expired stream means that the session has used up its subrequests. Treat that as a drain.
    if (drain || responses.some(({ reason }) => reason === 'streamExpired')) this.#drain()
    for (const response of responses) {
      const id = response.call ?? 0
      const call = this.#calls.get(id)
      if (!response.more && !response.partial) this.#forget(id)
      // A draining session rejects new calls and expires old ones with this code.
      if (
        response.code === Code.Unavailable &&
        this.#isDraining &&
        !isLoadShedding(response.reason)
      )
        call?.fail(new SessionLost(response.unknown === true))
      else call?.onResponse(response)
    }
    this.#closeIfDone()
  }

  #forget(id: number): void {
    this.#calls.delete(id)
    this.#waiting.delete(id)
  }

  #drain(): void {
    this.#isDraining = true
    this.retire()
    for (const call of this.#calls.values()) if (call.isMovable) call.cancel(new SessionLost(true))
  }

  #closeIfDone(): void {
    if (this.#isRetired && this.#calls.size === 0) this.close()
  }
}

/**
 * A single call in a session. It buffers unread responses and manages the call's flow-control
 * window.
 */
export class SessionCall {
  readonly isMovable: boolean
  /** The value of the `Server-Timing` header. Only JSON calls have one. */
  timing = ''
  /** The value of the `Quorate-Hint` header, if a JSON call has a likely mistake. */
  hint = ''
  readonly #session: Session
  readonly #id: number
  readonly #signal: AbortSignal
  readonly #responses: CallResponse[] = []
  /** Thrown once the queued responses have been read. */
  #error: unknown = null
  #isOpen = true
  #wakeReader: (() => void) | null = null
  #window = INITIAL_WINDOW_BYTES
  #unacknowledged = 0
  readonly #onAbort = (): void => this.cancel(this.#signal.reason)

  constructor(session: Session, id: number, signal: AbortSignal, isMovable: boolean) {
    this.#session = session
    this.#id = id
    this.#signal = signal
    this.isMovable = isMovable
    signal.addEventListener('abort', this.#onAbort)
  }

  /** Whether the cluster is still working on the call. */
  get isOpen(): boolean {
    return this.#isOpen
  }

  /** Whether the call has succeeded and its whole response has been read. */
  get isDone(): boolean {
    return !this.#isOpen && this.#error === null && this.#responses.length === 0
  }

  /** Sends another request on a stream. */
  send(request: Uint8Array): void {
    if (this.#isOpen) this.#session.sendRequest(this.#id, request, false)
  }

  /** Tells the cluster that a stream has no more requests. */
  halfClose(): void {
    if (this.#isOpen) this.#session.sendRequest(this.#id, EMPTY, true)
  }

  /** Returns the next whole message, or null after the last. Throws a StatusError. */
  async receive(): Promise<Uint8Array | null> {
    const chunks = await this.receiveChunks()
    return chunks.length > 1 ? Buffer.concat(chunks) : (chunks[0] ?? null)
  }

  /** Like `receive`, but returns the message's chunks, or none after the last message. */
  async receiveChunks(): Promise<Uint8Array[]> {
    const chunks: Uint8Array[] = []
    while (!this.isDone) {
      const { message, partial, more } = this.#read() ?? (await this.#nextResponse())
      if (message?.length || more) chunks.push(message ?? EMPTY)
      if (!partial) break
    }
    return chunks
  }

  /** Returns the next bytes of a long message. Call it until `isDone`. Throws a StatusError. */
  async receiveChunk(): Promise<Uint8Array> {
    const { message } = this.#read() ?? (await this.#nextResponse())
    return message?.length ? message : EMPTY
  }

  /** Cancels the call in the cluster. Reading from the call then throws `error`. */
  cancel(error: unknown): void {
    if (!this.#isOpen) return
    this.fail(error)
    this.#session.sendCancel(this.#id)
  }

  // ---- used by Session ----

  onResponse(response: CallResponse): void {
    const { code, text, reason, unknown, timing, hint, retryAfterMs } = response
    if (timing) this.timing = timing
    if (hint) this.hint = hint
    if (code) {
      const status = { code, text: text ?? '', isOutcomeUnknown: unknown === true }
      const delay = retryAfterMs ? { retryAfterMs } : {}
      this.fail(new StatusError(reason ? { ...status, reason, ...delay } : status))
      return
    }
    this.#responses.push(response)
    if (!response.more && !response.partial) this.#close()
    this.#wakeReader?.()
  }

  fail(error: unknown): void {
    this.#error = error
    this.#close()
    this.#wakeReader?.()
  }

  #close(): void {
    this.#isOpen = false
    this.#signal.removeEventListener('abort', this.#onAbort)
  }

  async #nextResponse(): Promise<CallResponse> {
    for (;;) {
      if (this.#error !== null) throw this.#error
      await new Promise<void>((resolve) => {
        this.#wakeReader = resolve
      })
      const response = this.#read()
      if (response !== undefined) return response
    }
  }

  #read(): CallResponse | undefined {
    const response = this.#responses.shift()
    if (response !== undefined && this.#isOpen) this.#acknowledge(response.message?.length ?? 0)
    return response
  }

  /** While the reader keeps up, the window doubles with each round trip, as in TCP's slow start. */
  #acknowledge(bytes: number): void {
    this.#unacknowledged += bytes
    if (this.#unacknowledged < ACK_BYTES) return
    const keepsUp = this.#responses.length === 0
    const growth = keepsUp ? Math.min(this.#unacknowledged, MAX_WINDOW_BYTES - this.#window) : 0
    this.#window += growth
    this.#session.sendCredit(this.#id, this.#unacknowledged + growth)
    this.#unacknowledged = 0
  }
}
