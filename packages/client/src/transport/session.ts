/**
 * The client side of a session (docs/internals/edge.md#sessions), which multiplexes protobuf
 * calls over one WebSocket.
 */
import { codeOf, describe, QuorateError, serverError } from '../base/errors.ts'
import { after } from '../base/time.ts'
import type { Input, Message, Rpc } from '../base/wire.ts'
import * as wire from '../generated/session.ts'
import { decode, encode } from './protobuf.ts'
import type { CallContext, Listener, Stream } from './transport.ts'
import { startWatchdog } from './watchdog.ts'

/** The maximum message size in bytes, until the server announces its own limit. */
const DEFAULT_MAX_MESSAGE_BYTES = 2 ** 20
/** The approximate size of a call in bytes, excluding its request. */
const CALL_OVERHEAD_BYTES = 64
const EMPTY = new Uint8Array(0)
/** The `readyState` of an open WebSocket. */
const OPEN = 1

/** A call that has not received its final response. */
interface PendingCall {
  readonly response: Message<unknown>
  readonly listener: Listener<unknown>
  readonly isKeepAlive: boolean
  /** The chunks of the next message received so far. */
  chunks: Uint8Array[]
  isSent: boolean
}

/** One WebSocket, with its pending calls and the next outgoing batch. */
export class Session {
  /** Resolves to true when the socket opens, or to false if it fails to open. */
  readonly opened: Promise<boolean>
  readonly #socket: WebSocket
  readonly #watchdog: ReturnType<typeof startWatchdog>
  readonly #calls = new Map<number, PendingCall>()
  /**
   * The sentinel for a stream that ended normally. It is not a module constant, because creating an
   * error while a Worker loads makes V8 parse the app's whole bundle a second time.
   */
  readonly #ended = new QuorateError('UNAVAILABLE', 'the stream ended')
  #onOpened = (_: boolean): void => {}
  #isOpen = false
  #isClosed = false
  #isDraining = false
  #token: string | undefined
  #nextId = 1
  #batch = emptyBatch()
  #bytes = 0
  #maxBytes = DEFAULT_MAX_MESSAGE_BYTES
  #cancelClose = (): void => {}

  /** `socket` must be open or connecting. `token` is the auth token that was used to open it. */
  constructor(socket: WebSocket, token: string | undefined, heartbeat: number) {
    this.#token = token
    this.opened = new Promise((resolve) => {
      this.#onOpened = resolve
    })
    socket.binaryType = 'arraybuffer'
    this.#socket = socket
    const onLost = () => this.#end('the session was lost')
    this.#watchdog = startWatchdog(heartbeat, () => socket.send('ping'), onLost)
    if (socket.readyState === OPEN) this.#onOpen()
    else socket.addEventListener('open', () => this.#onOpen())
    socket.addEventListener('message', ({ data }) => {
      try {
        this.#onMessage(data)
      } catch (thrown) {
        this.#end(describe(thrown))
      }
    })
    socket.addEventListener('error', onLost)
    socket.addEventListener('close', onLost)
  }

  #onOpen(): void {
    this.#isOpen = true
    this.#onOpened(true)
    this.#flush()
    this.#closeIfDrained()
  }

  /** Whether the session accepts new calls. */
  get isReady(): boolean {
    return this.#isOpen && !this.#isClosed && !this.#isDraining
  }

  call<Request, Response>(
    rpc: Rpc<Request, Response>,
    request: Input<Request>,
    context: CallContext,
  ): Promise<Response> {
    return new Promise((resolve, reject) => {
      const { signal } = context
      signal.throwIfAborted()
      const call = this.#startCall(rpc, request, context, {
        onBegin: context.onBegin,
        onMessage: (message: Response) => {
          resolve(message)
          // If the RPC is a stream, only its first response is needed.
          call.close()
        },
        // A response with only default values is encoded as zero bytes.
        onEnd: (error) =>
          error === this.#ended ? resolve(decode(rpc.response, EMPTY)) : reject(error),
      })
      signal.addEventListener('abort', () => {
        // The whole session may be stalled, so stop using it for new calls.
        if (signal.reason?.code === 'DEADLINE_EXCEEDED') this.#isDraining = true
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
    return this.#startCall(rpc, first, context, listener)
  }

  close(): void {
    this.#end('the client was closed')
  }

  #startCall<Request, Response>(
    rpc: Rpc<Request, Response>,
    request: Input<Request>,
    { token, requestId, ageMs, minRevision }: Partial<CallContext>,
    listener: Listener<Response>,
  ): Stream<Request> {
    const id = this.#nextId++
    const bytes = encode(rpc.request, request)
    const isNewToken = token !== this.#token
    // A login applies to every call in its message, so a new token needs a new message.
    if (isNewToken) this.#flush()
    this.#reserve(bytes.length + CALL_OVERHEAD_BYTES)
    if (isNewToken) {
      this.#token = token
      this.#batch.logins.push({ login: 0, token: token ?? '' })
    }
    this.#batch.calls.push({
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
    this.#cancelClose()
    return {
      send: (nextRequest) => {
        const request = encode(rpc.request, nextRequest)
        this.#reserve(request.length + CALL_OVERHEAD_BYTES)
        this.#batch.requests.push({ call: id, request, last: false })
      },
      close: () => this.#cancel(id),
    }
  }

  #cancel(id: number): void {
    if (!this.#calls.delete(id)) return
    this.#reserve(CALL_OVERHEAD_BYTES)
    this.#batch.cancels.push(id)
    this.#closeIfDrained()
  }

  /** Reserves space in the outgoing batch, which is flushed in a microtask or when it is full. */
  #reserve(bytes: number): void {
    if (this.#bytes + bytes > this.#maxBytes) this.#flush()
    if (this.#bytes === 0) queueMicrotask(() => this.#flush())
    this.#bytes += bytes
  }

  #flush(): void {
    if (!this.#isOpen || this.#isClosed || this.#bytes === 0) return
    const message = this.#batch
    this.#batch = emptyBatch()
    this.#bytes = 0
    const bytes = encode(wire.ClientMessage, message) as Uint8Array<ArrayBuffer>
    const isSent = this.#use((socket) => socket.send(bytes))
    for (const { id = 0 } of message.calls) {
      const call = this.#calls.get(id)
      if (call === undefined) continue
      call.isSent = isSent
      if (isSent) continue
      this.#calls.delete(id)
      call.listener.onEnd(new QuorateError('UNAVAILABLE', 'the session belongs to another request'))
    }
  }

  /**
   * Reports whether the socket could be used. In Workers, it throws in every request or Durable
   * Object except the one that opened it. The session then only finishes the calls of that one.
   */
  #use(action: (socket: WebSocket) => void): boolean {
    try {
      action(this.#socket)
      return true
    } catch {
      this.#isDraining = true
      return false
    }
  }

  #onMessage(data: unknown): void {
    if (this.#isClosed) return
    this.#watchdog.reset()
    if (typeof data === 'string') return
    const { welcome, responses, drain } = decode(
      wire.ServerMessage,
      new Uint8Array(data as ArrayBuffer),
    )
    if (welcome !== undefined) this.#maxBytes = welcome.max_message_bytes
    if (drain !== undefined || responses.some(({ reason }) => reason === 'streamExpired'))
      this.#isDraining = true
    for (const response of responses) this.#onResponse(response)
    if (drain !== undefined) this.#expireKeepAlives()
    this.#closeIfDrained()
  }

  /**
   * Fails the pending keepalives of a draining session so that they are retried on another
   * connection immediately. A draining session has few subrequests left, and a lease could expire
   * while its keepalive waits for a subrequest.
   */
  #expireKeepAlives(): void {
    for (const [id, { isKeepAlive, listener }] of this.#calls) {
      if (!isKeepAlive) continue
      this.#cancel(id)
      listener.onEnd(serverError('UNAVAILABLE', 'the session is draining', 'streamExpired'))
    }
  }

  #onResponse(reply: wire.CallResponse): void {
    const { call: id, message, partial, more, code } = reply
    const call = this.#calls.get(id)
    // The call was canceled.
    if (call === undefined) return
    if (message.length > 0) call.chunks.push(message)
    if (partial) {
      call.listener.onBegin?.()
      return
    }
    const { response, listener, chunks } = call
    // If this throws, the call must still be pending, so that it fails with the session.
    const decoded = code === 0 && chunks.length > 0 && decode(response, concat(chunks))
    if (!more) this.#calls.delete(id)
    call.chunks = []
    if (decoded) listener.onMessage(decoded)
    else listener.onEnd(code === 0 ? this.#ended : errorFromResponse(reply))
  }

  /** Closes a draining session once its last call has ended. */
  #closeIfDrained(): void {
    this.#cancelClose()
    if (this.#isDraining && this.#calls.size === 0) this.#cancelClose = after(0, () => this.close())
  }

  #end(error: string): void {
    if (this.#isClosed) return
    this.#isClosed = true
    this.#cancelClose()
    this.#watchdog.stop()
    this.#onOpened(false)
    this.#use((socket) => socket.close())
    for (const { listener, isSent } of this.#calls.values())
      listener.onEnd(
        new QuorateError('UNAVAILABLE', error, { outcome: isSent ? 'unknown' : 'not done' }),
      )
    this.#calls.clear()
  }
}

function emptyBatch() {
  return {
    logins: [] as Input<wire.Login>[],
    calls: [] as Input<wire.Call>[],
    requests: [] as wire.Request[],
    cancels: [] as number[],
  }
}

export function errorFromResponse(
  error: Pick<wire.CallResponse, 'code' | 'text' | 'reason' | 'unknown' | 'retry_after_ms'>,
): QuorateError {
  const { code, text, reason, unknown, retry_after_ms: retryAfter } = error
  const outcome = unknown ? 'unknown' : 'not done'
  return serverError(codeOf(code), text, reason, { outcome, retryAfter })
}

function concat(chunks: readonly Uint8Array[]): Uint8Array {
  const [first] = chunks
  if (chunks.length === 1 && first !== undefined) return first
  const result = new Uint8Array(chunks.reduce((sum, { length }) => sum + length, 0))
  let offset = 0
  for (const chunk of chunks) {
    result.set(chunk, offset)
    offset += chunk.length
  }
  return result
}
