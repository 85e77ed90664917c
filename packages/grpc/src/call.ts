/** One gRPC call of a client, on its HTTP/2 stream. */
import { constants, type IncomingHttpHeaders, type ServerHttp2Stream } from 'node:http2'
import { setImmediate as nextTurn } from 'node:timers/promises'
import type { Client } from './client.ts'
import { guard, statusOfFailure } from './guard.ts'
import { framed, MessageReader } from './messages.ts'
import { MAX_TIMER_MS, type Pings } from './pings.ts'
import type { Peer } from './server.ts'
import { DECOMPRESSIONS } from './slots.ts'
import { Code, encodeText, LATE, OK, type Status, StatusError } from './status.ts'

const HEADERS = { ':status': 200, 'content-type': 'application/grpc' }
const UNITS_MS = { H: 3_600_000, M: 60_000, S: 1000, m: 1, u: 0.001, n: 0.000_001 } as const
/** The longest `grpc-message`, in characters. An error may quote a large request. */
const MAX_TEXT_CHARS = 4096
/** After a costly message, its slot stays taken for this multiple of the time that it took. */
const REST_FACTOR = 3
const NOTHING = Buffer.alloc(0)
const NO_UNARY_REQUEST: Status = { code: Code.Unknown, text: 'EOF' }
const NO_REQUEST: Status = {
  code: Code.Internal,
  text: 'cardinality violation: received no request message from non-client-streaming RPC',
}
const MANY_REQUESTS: Status = {
  code: Code.Internal,
  text: 'cardinality violation: received multiple request messages for non-client-streaming RPC',
}

/**
 * How the requests of a method are read, as in grpc-go. A unary call starts with its first message
 * and ignores the rest. A server stream starts when the client half-closes after exactly one.
 */
export type Kind = 'unary' | 'server-stream' | 'duplex'

/** Serves a call. If a callback throws, the call ends with an error. */
export interface Server {
  readonly kind: Kind
  /** The call may never end by itself, so a shutdown does not wait for it. */
  readonly isOpenEnded?: boolean
  readonly onMessage: (message: Buffer) => void
  /** The client of a duplex stream sends no more messages. */
  readonly onHalfClose?: () => void
  /** The call is over, for whatever reason. Called once. */
  readonly onClose?: () => void
}

/** The client's connection. */
export interface Connection extends Peer {
  readonly pings: Pings
  /** Its calls that are open-ended. */
  readonly openEnded: Set<GrpcCall>
}

/** Guards what was sent on the stream: headers, then messages, then the status, once. */
export class GrpcCall {
  readonly headers: IncomingHttpHeaders
  readonly client: Client
  readonly user: string | null
  /** Milliseconds that the client waits, from its first byte on; null: as long as it takes. */
  readonly timeoutMs: number | null
  readonly #stream: ServerHttp2Stream
  readonly #reader: MessageReader
  readonly #pings: Pings
  readonly #openEnded: Set<GrpcCall>
  #over: AbortController | null = null
  #received = 0
  /** The request of a server stream, until the client half-closes. */
  #request: Buffer | null = null
  #timer: NodeJS.Timeout | null = null
  #isOver = false
  /** How many promises have to settle before it reads on. */
  #pauses = 0
  /** What the server last paused the call for. */
  #awaited: Promise<unknown> | null = null
  /** Resolves when the costly compressed messages that have arrived are read. */
  #backlog: Promise<void> | null = null
  #server: Server | null = null

  /** `most`: bytes of a client's message. */
  constructor(
    stream: ServerHttp2Stream,
    headers: IncomingHttpHeaders,
    most: number,
    { pings, client, user, openEnded }: Connection,
  ) {
    this.#stream = stream
    this.#pings = pings
    this.#openEnded = openEnded
    this.client = client
    this.user = user
    pings.calls++
    this.headers = headers
    this.#reader = new MessageReader(String(headers['grpc-encoding'] ?? ''), most)
    this.timeoutMs = timeoutOf(headers['grpc-timeout'])
  }

  /** Starts reading requests. */
  serve(server: Server): void {
    this.#server = server
    const { timeoutMs } = this
    // An answer might come before a timer ends.
    if (timeoutMs === 0) {
      this.end(LATE)
      return
    }
    if (server.isOpenEnded) this.#openEnded.add(this)
    const stream = this.#stream
    stream.on(
      'data',
      guard((chunk: Buffer) => this.#onData(chunk), this.fail),
    )
    const onHalfClose = guard(() => this.#onHalfClose(), this.fail)
    stream.on('end', () => (this.#backlog ? this.#backlog.then(onHalfClose) : onHalfClose()))
    stream.on('close', () => this.#finish())
    if (timeoutMs !== null) this.#timer = setTimeout(this.fail, timeoutMs, LATE)
  }

  get isOver(): boolean {
    return this.#isOver
  }

  /** Aborted when the call is over. */
  get signal(): AbortSignal {
    this.#over ??= new AbortController()
    if (this.#isOver) this.#over.abort()
    return this.#over.signal
  }

  /** Like `end`, but never throws: if the status cannot be sent, the stream is reset. */
  readonly fail = (status: Status): void => {
    try {
      const isEnded = this.#isOver && this.#stream.writableEnded
      this.#finish()
      if (!isEnded) this.#sendStatus(status)
    } catch (error) {
      this.#stream.destroy(new StatusError(statusOfFailure(error)))
    }
  }

  /** Reads nothing more until then: the client may send no more than HTTP/2's window. */
  pauseUntil(settled: Promise<unknown>): void {
    this.#awaited = settled
    this.#pause(settled)
  }

  #pause(settled: Promise<unknown>): void {
    this.#pauses++
    this.#stream.pause()
    const resume = (): void => {
      if (--this.#pauses === 0) this.#stream.resume()
    }
    settled.then(resume, resume)
  }

  /** `sent` is called when the client's window had room for all of it. */
  send(message: Uint8Array, sent?: () => void): void {
    if (this.#isOver || isGone(this.#stream)) return
    if (!this.#stream.headersSent) this.#respond()
    this.#stream.write(this.#begun(message), this.#sending(sent))
  }

  /** The last word. */
  end(status = OK): void {
    if (this.#isOver) return
    this.#finish()
    this.#sendStatus(status)
  }

  #sendStatus(status: Status): void {
    const stream = this.#stream
    if (isGone(stream)) return
    if (stream.headersSent) this.#close(trailersOf(status))
    else {
      stream.respond({ ...HEADERS, ...trailersOf(status) }, { endStream: true })
      this.#release()
    }
    // What the client still sends is of no use.
    stream.resume()
  }

  /** Closes the stream after its status has been sent, if the client keeps its half open. */
  #release(): void {
    const stream = this.#stream
    if (!stream.readableEnded) setImmediate(() => stream.close(constants.NGHTTP2_NO_ERROR))
  }

  /** The answer and the end of a call that has one answer: cheaper than one after the other. */
  answer(message: Uint8Array): void {
    if (this.#isOver) return
    this.#finish()
    if (isGone(this.#stream)) return
    if (!this.#stream.headersSent) this.#respond()
    this.#close(trailersOf(OK), this.#begun(message))
    this.#stream.resume()
  }

  #close(trailers: Record<string, string>, last?: Uint8Array): void {
    const stream = this.#stream
    const sendTrailers = (): void => {
      if (isGone(stream)) return
      stream.sendTrailers(trailers)
      this.#release()
    }
    stream.once(
      'wantTrailers',
      guard(sendTrailers, (status) => stream.destroy(new StatusError(status))),
    )
    if (last === undefined) stream.end()
    else stream.end(last, this.#sending())
  }

  /** Writes all of a message but its last piece, which is returned. */
  #begun(message: Uint8Array): Uint8Array {
    const [first, rest] = framed(message)
    if (rest === undefined) return first
    this.#stream.write(first)
    return rest
  }

  /** What is to be called when a message has left whole. */
  #sending(sent?: () => void): () => void {
    const pings = this.#pings
    pings.sending++
    return () => {
      pings.sending--
      pings.onSent()
      sent?.()
    }
  }

  #respond(): void {
    this.#stream.respond(HEADERS, { waitForTrailers: true })
  }

  #onData(chunk: Buffer): void {
    if (!this.#read(chunk, false)) return
    this.#backlog = this.#readInTurns().catch((error) => this.fail(statusOfFailure(error)))
    this.#pause(this.#backlog)
  }

  /** A few compressed bytes can take long to decode, so other clients get a turn in between. */
  async #readInTurns(): Promise<void> {
    try {
      for (let isDeferred = true; isDeferred; ) {
        await this.#awaited
        const release = await DECOMPRESSIONS.acquire(this.client, this.signal)
        await nextTurn()
        const start = performance.now()
        try {
          isDeferred = this.#read(NOTHING, true)
        } finally {
          const restMs = REST_FACTOR * (performance.now() - start)
          if (restMs < 1) release()
          else setTimeout(release, restMs).unref()
        }
      }
    } catch (error) {
      if (!this.signal.aborted || error !== this.signal.reason) throw error
    }
  }

  /** Returns whether a costly message is left unread. */
  #read(chunk: Buffer, hasTurn: boolean): boolean {
    if (!this.#isReading()) return false
    const { messages, refusal, isDeferred = false } = this.#reader.read(chunk, hasTurn)
    for (const message of messages) {
      if (!this.#isReading()) return false
      this.#received++
      if (this.#server?.kind !== 'server-stream') this.#server?.onMessage(message)
      else if (this.#received === 1) this.#request = message
      else this.end(MANY_REQUESTS)
    }
    if (refusal !== null && this.#isReading()) this.end(refusal)
    return isDeferred && this.#isReading()
  }

  #isReading(): boolean {
    return !this.#isOver && (this.#server?.kind !== 'unary' || this.#received === 0)
  }

  #onHalfClose(): void {
    // Node also ends the readable side of a stream that the client has reset.
    if (!this.#isReading() || isGone(this.#stream)) return
    const server = this.#server
    if (this.#reader.isAmid) this.end({ code: Code.Internal, text: 'unexpected EOF' })
    else if (server?.kind === 'duplex') server.onHalfClose?.()
    else if (this.#request !== null) server?.onMessage(this.#request)
    else this.end(server?.kind === 'unary' ? NO_UNARY_REQUEST : NO_REQUEST)
  }

  #finish(): void {
    if (this.#isOver) return
    this.#isOver = true
    this.#pings.calls--
    this.#pings.onSent()
    this.#openEnded.delete(this)
    if (this.#timer !== null) clearTimeout(this.#timer)
    this.#over?.abort()
    const onClose = this.#server?.onClose
    if (onClose !== undefined) guard(onClose, () => {})()
  }
}

/** Nothing can be sent on it, and to try throws. Its close event may not have come yet. */
export function isGone(stream: ServerHttp2Stream): boolean {
  return stream.destroyed || stream.closed
}

/** Refuses a stream that nobody serves. */
export function refuse(stream: ServerHttp2Stream, status: Status, httpStatus = 200): void {
  if (isGone(stream)) return
  stream.respond({ ...HEADERS, ':status': httpStatus, ...trailersOf(status) }, { endStream: true })
  stream.close(constants.NGHTTP2_NO_ERROR)
}

function trailersOf({ code, text }: Status): Record<string, string> {
  return text === ''
    ? { 'grpc-status': String(code) }
    : { 'grpc-status': String(code), 'grpc-message': encodeText(text.slice(0, MAX_TEXT_CHARS)) }
}

/** Null where there is none. One that can't be read was refused before (server.ts). */
function timeoutOf(header: string | string[] | undefined): number | null {
  const [, digits, unit] = /^(\d{1,8})([HMSmun])$/.exec(String(header ?? '')) ?? []
  if (digits === undefined) return null
  return Math.min(Number(digits) * UNITS_MS[unit as keyof typeof UNITS_MS], MAX_TIMER_MS)
}
