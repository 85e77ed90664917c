/**
 * Sessions (docs/reference/session-protocol.md): many calls on one WebSocket, as protocol buffers. This file is loaded
 * when the first session is opened.
 */
import { codeOf, QuorateError, serverError } from './errors.ts'
import * as wire from './generated/session.ts'
import { decode, encode } from './protobuf.ts'
import { after, pulse } from './time.ts'
import type { CallContext, Listener, Stream } from './transport.ts'
import type { Input, Message, Rpc } from './wire.ts'

/** Bytes of one message, until the server has said how many it takes. */
const FIRST_MESSAGE_BYTES = 2 ** 20
/** What a call takes beside its request, about. */
const CALL_BYTES = 64
const NOTHING = new Uint8Array(0)
/** A WebSocket's `readyState`. */
const OPEN = 1

/** A call that has no last answer yet. */
interface OpenCall {
  readonly response: Message<unknown>
  readonly listener: Listener<unknown>
  readonly isKeepAlive: boolean
  /** What has come of its next message. */
  chunks: Uint8Array[]
  isSent: boolean
}

/** Guards one WebSocket, the calls that are open on it, and what leaves with the next message. */
export class Session {
  /** Resolves when it is open; with false if it never will be. */
  readonly opened: Promise<boolean>
  readonly #socket: WebSocket
  readonly #incarnation: ReturnType<typeof pulse>
  /** Milliseconds without a call after which it is closed. */
  readonly #idleMs: number
  readonly #calls = new Map<number, OpenCall>()
  #onOpened = (_: boolean): void => {}
  #isOpen = false
  #isOver = false
  #isEnding = false
  #token: string | undefined
  #nextId = 1
  #next = nothing()
  #bytes = 0
  #maxBytes = FIRST_MESSAGE_BYTES
  #notIdle = (): void => {}

  /** `socket` was opened with `token`, or is being opened. */
  constructor(
    socket: WebSocket,
    token: string | undefined,
    heartbeat: number,
    idleMs = Number.POSITIVE_INFINITY,
  ) {
    this.#token = token
    this.#idleMs = idleMs
    this.opened = new Promise((resolve) => {
      this.#onOpened = resolve
    })
    socket.binaryType = 'arraybuffer'
    this.#socket = socket
    const lost = () => this.#end('the session was lost')
    this.#incarnation = pulse(heartbeat, () => socket.send('ping'), lost)
    if (socket.readyState === OPEN) this.#begun()
    else socket.addEventListener('open', () => this.#begun())
    socket.addEventListener('message', ({ data }) => this.#onMessage(data))
    socket.addEventListener('error', lost)
    socket.addEventListener('close', lost)
  }

  #begun(): void {
    this.#isOpen = true
    this.#onOpened(true)
    this.#flush()
    this.#restIfIdle()
  }

  /** It takes new calls. */
  get isReady(): boolean {
    return this.#isOpen && !this.#isOver && !this.#isEnding
  }

  call<Request, Response>(
    rpc: Rpc<Request, Response>,
    request: Input<Request>,
    context: CallContext,
  ): Promise<Response> {
    return new Promise((resolve, reject) => {
      const { signal } = context
      signal.throwIfAborted()
      const call = this.#begin(rpc, request, context, {
        onBegin: context.onBegin,
        onMessage: (message: Response) => {
          resolve(message)
          // A stream, of which one answer is wanted.
          call.close()
        },
        // An answer that is all zeros has no bytes.
        onEnd: (why) => (why === ENDED ? resolve(decode(rpc.response, NOTHING)) : reject(why)),
      })
      signal.addEventListener('abort', () => {
        // What is late here may be late for all: new calls go elsewhere.
        if (signal.reason?.code === 'DEADLINE_EXCEEDED') this.#isEnding = true
        call.close()
        reject(signal.reason)
      })
    })
  }

  open<Request, Response>(
    rpc: Rpc<Request, Response>,
    first: Input<Request>,
    context: Pick<CallContext, 'token'>,
    listener: Listener<Response>,
  ): Stream<Request> {
    return this.#begin(rpc, first, context, listener)
  }

  close(): void {
    this.#end('the client was closed')
  }

  #begin<Request, Response>(
    rpc: Rpc<Request, Response>,
    request: Input<Request>,
    { token, requestId, ageMs, minRevision }: Partial<CallContext>,
    listener: Listener<Response>,
  ): Stream<Request> {
    const id = this.#nextId++
    const bytes = encode(rpc.request, request)
    const isAnother = token !== this.#token
    // A login counts for all calls of its message.
    if (isAnother) this.#flush()
    this.#makeRoom(bytes.length + CALL_BYTES)
    if (isAnother) {
      this.#token = token
      this.#next.logins.push({ login: 0, token: token ?? '' })
    }
    this.#next.calls.push({
      id,
      method: rpc.method,
      request: bytes,
      request_id: requestId,
      age_ms: ageMs,
      min_revision: minRevision,
      require_leader: rpc.path === 'watch',
    })
    const { response } = rpc as unknown as Rpc<never, unknown>
    this.#calls.set(id, {
      response,
      listener: listener as Listener<unknown>,
      isKeepAlive: rpc.path === 'lease/keepalive',
      chunks: [],
      isSent: false,
    })
    this.#notIdle()
    return {
      send: (more) => {
        const request = encode(rpc.request, more)
        this.#makeRoom(request.length + CALL_BYTES)
        this.#next.requests.push({ call: id, request, last: false })
      },
      close: () => this.#cancel(id),
    }
  }

  #cancel(id: number): void {
    if (!this.#calls.delete(id)) return
    this.#makeRoom(CALL_BYTES)
    this.#next.cancels.push(id)
    this.#restIfIdle()
  }

  /** All that is asked for in one turn of the event loop leaves together. */
  #makeRoom(bytes: number): void {
    if (this.#bytes + bytes > this.#maxBytes) this.#flush()
    if (this.#bytes === 0) queueMicrotask(() => this.#flush())
    this.#bytes += bytes
  }

  #flush(): void {
    if (!this.#isOpen || this.#isOver || this.#bytes === 0) return
    const message = this.#next
    this.#next = nothing()
    this.#bytes = 0
    for (const { id = 0 } of message.calls) {
      const call = this.#calls.get(id)
      if (call !== undefined) call.isSent = true
    }
    this.#socket.send(encode(wire.ClientMessage, message) as Uint8Array<ArrayBuffer>)
  }

  #onMessage(data: unknown): void {
    if (this.#isOver) return
    this.#incarnation.heard()
    if (typeof data === 'string') return
    const { welcome, responses, drain } = decode(
      wire.ServerMessage,
      new Uint8Array(data as ArrayBuffer),
    )
    if (welcome !== undefined) this.#maxBytes = welcome.max_message_bytes
    if (drain !== undefined || responses.some(({ reason }) => reason === 'streamExpired'))
      this.#isEnding = true
    for (const response of responses) this.#onResponse(response)
    if (drain !== undefined) this.#expireKeepAlives()
    this.#restIfIdle()
  }

  /**
   * Ends the keepalives of a draining session, so that they are retried elsewhere at once. The
   * session has few subrequests left, and a lease could expire while its keepalive waits for one.
   */
  #expireKeepAlives(): void {
    for (const [id, { isKeepAlive, listener }] of this.#calls) {
      if (!isKeepAlive) continue
      this.#cancel(id)
      listener.onEnd(serverError('UNAVAILABLE', 'the session is draining', 'streamExpired'))
    }
  }

  #onResponse(answer: wire.CallResponse): void {
    const { call: id, message, partial, more, code } = answer
    const call = this.#calls.get(id)
    // Nobody waits for it any more.
    if (call === undefined) return
    if (message.length > 0) call.chunks.push(message)
    if (partial) {
      call.listener.onBegin?.()
      return
    }
    if (!more) this.#calls.delete(id)
    const { response, listener, chunks } = call
    call.chunks = []
    if (code !== 0) listener.onEnd(rejectionOf(answer))
    else if (chunks.length === 0) listener.onEnd(ENDED)
    else listener.onMessage(decode(response, joined(chunks)))
  }

  #restIfIdle(): void {
    this.#notIdle()
    if (this.#calls.size === 0)
      this.#notIdle = after(this.#isEnding ? 0 : this.#idleMs, () => this.close())
  }

  #end(why: string): void {
    if (this.#isOver) return
    this.#isOver = true
    this.#notIdle()
    this.#incarnation.stop()
    this.#onOpened(false)
    this.#socket.close()
    for (const { listener, isSent } of this.#calls.values())
      listener.onEnd(
        new QuorateError('UNAVAILABLE', why, { outcome: isSent ? 'unknown' : 'not done' }),
      )
    this.#calls.clear()
  }
}

/** How a stream ends that has told everything. */
const ENDED = new QuorateError('UNAVAILABLE', 'the stream has ended')

function nothing() {
  return {
    logins: [] as Input<wire.Login>[],
    calls: [] as Input<wire.Call>[],
    requests: [] as wire.Request[],
    cancels: [] as number[],
  }
}

export function rejectionOf(
  error: Pick<wire.CallResponse, 'code' | 'text' | 'reason' | 'unknown'>,
): QuorateError {
  const { code, text, reason, unknown } = error
  return serverError(codeOf(code), text, reason, unknown ? 'unknown' : 'not done')
}

function joined(chunks: readonly Uint8Array[]): Uint8Array {
  const [first] = chunks
  if (chunks.length === 1 && first !== undefined) return first
  const whole = new Uint8Array(chunks.reduce((sum, { length }) => sum + length, 0))
  let at = 0
  for (const chunk of chunks) {
    whole.set(chunk, at)
    at += chunk.length
  }
  return whole
}
