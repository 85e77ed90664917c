/**
 * One session with the cluster (docs/session.md): a WebSocket that carries many calls. What is said
 * within one turn of the event loop leaves in one message.
 */
/// <reference path="./ws.d.ts" />
import { WebSocket } from 'ws'
import type { Client } from './client.ts'
import { quorate } from './generated/session.js'
import { statusOfFailure } from './guard.ts'
import { refusalOf } from './refusal.ts'
import { Code, type Status } from './status.ts'
import { connectionOf, type Link, textOf, urlOf } from './upstream.ts'
import { CLIENT_HEADER, PORT_ITSELF } from './vouch.ts'

const { ClientMessage, ServerMessage } = quorate.session

/** Bytes of a call's answers that may be on their way. */
const WINDOW_BYTES = 256 * 1024
/**
 * A message is sent once it has this many bytes. The server closes the session above 8 MiB; one
 * call adds up to 2 MiB of request, and up to 2 MiB of `told`.
 */
const MESSAGE_BYTES = 3 * 1024 * 1024
/** Upper bound for the encoding of one call, login, request or cancel, without its payload. */
const PART_BYTES = 96
/** Below the server's limits of 4096 calls and 1024 logins per session. */
const MAX_CALLS = 4000
const MAX_LOGINS = 1000
const OPEN_MS = 10_000
/** Where nothing comes for so long although calls are open, the other side is asked to speak. */
const SILENCE_MS = 15_000

export type Request = Omit<quorate.session.Call.$Properties, 'id' | 'login'>

/** The client that a call is made for. */
export interface Caller {
  readonly client: Client
  /** Returns the token for a call that starts now. Empty if there is none. */
  readonly token: () => string
}

/** Who waits for the answers to a call. */
export interface Listener {
  /** A message, or a piece of one; `isWhole`: its last. */
  readonly onMessage: (bytes: Uint8Array, isWhole: boolean) => void
  /** `isUnknown`: the write may have been done. */
  readonly onEnd: (status: Status, isUnknown: boolean) => void
  /** Before the first of both, of a call in JSON: its `Server-Timing`. */
  readonly onTiming?: (timing: string) => void
  /** The session ends soon, and takes no more calls. */
  readonly onDrain?: () => void
  /** The session is over. `isUndone`: nothing was done; else nobody knows. */
  readonly onCut: (isUndone: boolean) => void
  /** Another of these callbacks has thrown, and the call was cancelled. Must not throw. */
  readonly onFailure: (status: Status) => void
}

/** Guards the calls that are open in one session, and what has not left yet. */
export class Session {
  readonly #socket: WebSocket
  readonly #link: Link
  readonly #calls = new Map<number, Listener>()
  readonly #logins = new Map<string, number>()
  #last = 0
  #isEnding = false
  #isRetired = false
  #hasHeard = true
  readonly #watchdog: NodeJS.Timeout
  #message = emptyMessage()
  #bytes = 0

  private constructor(socket: WebSocket, link: Link, ended: (session: Session) => void) {
    this.#link = link
    this.#socket = socket
    this.#watchdog = setInterval(() => this.#look(), SILENCE_MS)
    this.#watchdog.unref()
    socket.on('message', (data, isBinary) => {
      this.#hasHeard = true
      if (isBinary) this.#onMessage(data)
    })
    socket.on('close', () => {
      this.#isEnding = true
      clearInterval(this.#watchdog)
      ended(this)
      const calls = [...this.#calls]
      this.#calls.clear()
      for (const [id, call] of calls) this.#notify(id, call, () => call.onCut(false))
    })
    this.#message.hello = { version: 1, window: WINDOW_BYTES }
    this.#flush()
  }

  /**
   * Opens a session for a caller with this token. `ended` is called once, when it is over.
   * Throws a StatusError, or the connection error if the cluster is unreachable.
   */
  static open(link: Link, token: string, ended: (session: Session) => void): Promise<Session> {
    const { upstream } = link
    const assertion = link.assertion(PORT_ITSELF)
    const socket = new WebSocket(urlOf(upstream, '/v3/session'), {
      ...connectionOf(upstream),
      headers: {
        ...upstream.headers,
        ...(token !== '' && { authorization: token }),
        ...(assertion !== '' && { [CLIENT_HEADER]: assertion }),
      },
      handshakeTimeout: OPEN_MS,
      perMessageDeflate: false,
      // It hides what a script sends from proxies that may mistake it for HTTP. This is no script.
      generateMask: (mask) => mask.fill(0),
    })
    return new Promise((resolve, reject) => {
      // Once the socket is open, its close event follows every error.
      socket.on('error', reject)
      socket.once('unexpected-response', (_, response) => {
        textOf(response)
          .then((body) => reject(refusalOf(response.statusCode ?? 0, body)), reject)
          .finally(() => socket.terminate())
      })
      socket.once('open', () => resolve(new Session(socket, link, ended)))
    })
  }

  /** Whether the session can accept another call. */
  get hasRoom(): boolean {
    return !this.#isEnding && !this.#isRetired && this.#calls.size < MAX_CALLS
  }

  /** Bytes that the cluster has not taken. */
  get waitingBytes(): number {
    return this.#socket.bufferedAmount + this.#bytes
  }

  /** Begins a call; its id. */
  call(request: Request, caller: Caller, listener: Listener): number {
    // The server reads a message's calls before its cancels, so it still counts cancelled calls.
    if (this.#calls.size + this.#message.cancels.length >= MAX_CALLS) this.#flush()
    const login = this.#login(caller)
    const id = ++this.#last
    this.#calls.set(id, listener)
    this.#message.calls.push({ ...request, id, login })
    this.#sendSoon((request.request?.length ?? 0) + (request.told?.length ?? 0))
    return id
  }

  /** One more request on a stream. `last`: no more follow, and `request` may be empty. */
  request(call: number, request: Uint8Array, last: boolean): void {
    this.#message.requests.push({ call, request, last })
    this.#sendSoon(request.length)
  }

  /** So many bytes more of the call's answers were taken by whoever asked. */
  taken(call: number, bytes: number): void {
    if (!this.#calls.has(call)) return
    this.#message.taken.push({ call, bytes })
    this.#sendSoon(0)
  }

  /** Takes no more calls, and is closed when those that are open are over. */
  retire(): void {
    this.#isRetired = true
    this.#closeIfSpent()
  }

  /** Nobody waits for the call any more. Its listener hears no more of it. */
  cancel(call: number): void {
    if (!this.#calls.delete(call)) return
    this.#message.cancels.push(call)
    this.#sendSoon(0)
    this.#closeIfSpent()
  }

  /** Cuts all calls. */
  close(): void {
    this.#isEnding = true
    this.#socket.terminate()
  }

  #login(caller: Caller): number {
    const token = caller.token()
    const { address } = caller.client
    const key = `${address} ${token}`
    const known = this.#logins.get(key)
    if (known !== undefined) return known
    if (this.#logins.size >= MAX_LOGINS) {
      // Login numbers are reused. Calls that the server has read keep the login they began with.
      this.#flush()
      this.#logins.clear()
    }
    const login = this.#logins.size + 1
    const client = this.#link.assertion(address)
    this.#logins.set(key, login)
    this.#message.logins.push({ login, token, client })
    this.#sendSoon(Buffer.byteLength(token) + client.length)
    return login
  }

  #sendSoon(bytes: number): void {
    if (this.#bytes === 0) setImmediate(() => this.#flush())
    this.#bytes += bytes + PART_BYTES
    if (this.#bytes >= MESSAGE_BYTES) this.#flush()
  }

  #flush(): void {
    if (this.#bytes === 0 && !this.#message.hello) return
    this.#bytes = 0
    const message = this.#message
    this.#message = emptyMessage()
    if (this.#socket.readyState !== WebSocket.OPEN) return
    // A call that is cancelled before it is sent costs the cluster nothing.
    if (message.cancels.length > 0)
      message.calls = message.calls.filter(({ id }) => this.#calls.has(id ?? 0))
    try {
      this.#socket.send(ClientMessage.encode(message).finish())
    } catch (error) {
      this.#break(error)
    }
  }

  /** Closes a session that can no longer be trusted. Its calls are retried in another one. */
  #break(error: unknown): void {
    statusOfFailure(error)
    this.close()
  }

  #onMessage(data: Buffer): void {
    try {
      const { answers, drain } = ServerMessage.decode(data)
      if (drain) {
        this.#isEnding = true
        for (const [id, call] of this.#calls) this.#notify(id, call, () => call.onDrain?.())
      }
      for (const answer of answers) {
        const id = answer.call ?? 0
        const call = this.#calls.get(id)
        if (call !== undefined) this.#notify(id, call, () => this.#onAnswer(id, call, answer))
      }
    } catch (error) {
      this.#break(error)
    }
  }

  /** Runs a callback of one call. If it throws, only that call ends. */
  #notify(id: number, call: Listener, callback: () => void): void {
    try {
      callback()
    } catch (error) {
      this.cancel(id)
      call.onFailure(statusOfFailure(error))
    }
  }

  #onAnswer(id: number, call: Listener, answer: quorate.session.Answer.$Shape): void {
    const { message, partial, more, code, text, unknown, timing } = answer
    if (timing) call.onTiming?.(timing)
    if (more || (message && message.length > 0)) call.onMessage(message ?? NOTHING, !partial)
    if (more || partial || !this.#calls.delete(id)) return
    // It came when the session took no more calls.
    const isCut = code === Code.Unavailable && this.#isEnding
    this.#closeIfSpent()
    if (isCut) call.onCut(!unknown)
    else call.onEnd({ code: code ?? 0, text: text ?? '' }, unknown ?? false)
  }

  #closeIfSpent(): void {
    if (this.#isRetired && this.#calls.size === 0) this.close()
  }

  #look(): void {
    if (this.#calls.size === 0) return
    if (!this.#hasHeard) this.#socket.terminate()
    else this.#socket.send('ping')
    this.#hasHeard = false
  }
}

const NOTHING = new Uint8Array(0)

function emptyMessage() {
  return new ClientMessage()
}
