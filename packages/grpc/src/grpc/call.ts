/** One gRPC call, on its HTTP/2 stream. */
import { once } from 'node:events'
import { constants, type IncomingHttpHeaders, type ServerHttp2Stream } from 'node:http2'
import { setImmediate as nextTurn } from 'node:timers/promises'
import type { Caller, Client } from '../client.ts'
import { guard, statusOfFailure } from '../guard.ts'
import { DECOMPRESSIONS } from '../slots.ts'
import { Code, encodeText, OK, type Status, StatusError } from '../status.ts'
import { frame, MessageReader, prefixOf } from './messages.ts'
import { MAX_TIMER_MS, type Pings } from './pings.ts'

const HEADERS = { ':status': 200, 'content-type': 'application/grpc' }
/** grpc-go sends no Date header either. */
const RESPOND_OPTIONS = { waitForTrailers: true, sendDate: false }
export const TIMEOUT_HEADER = /^(\d{1,8})([HMSmun])$/
const UNITS_MS = { H: 3_600_000, M: 60_000, S: 1000, m: 1, u: 0.001, n: 0.000_001 } as const
/** The largest request: etcd's --max-request-bytes plus 512 KiB. */
const MAX_MESSAGE_BYTES = 2 * 1024 * 1024
/** How far the stream is read ahead of the handler, and the size at which a batch is full. */
const READ_AHEAD_BYTES = 64 * 1024
/** A larger response is written separately from its prefix, which saves a copy. */
const MAX_COPIED_BYTES = 64 * 1024
/** The longest `grpc-message`, in characters. An error may quote a large request. */
const MAX_TEXT_CHARS = 4096
/** After a costly message, its slot is held for this multiple of the decompression time. */
const COOLDOWN_FACTOR = 3
const TIMED_OUT: Status = { code: Code.DeadlineExceeded, text: 'context deadline exceeded' }
/** The abort reason of every call. It is shared, because creating an Error is slow. */
const CANCELED = new StatusError({ code: Code.Canceled, text: 'context canceled' })

/**
 * Reads a client's requests, and writes headers, responses and the status. Once the call has
 * ended, pending and later reads and writes throw, which unwinds the call's handler.
 */
export class GrpcCall implements Caller {
  readonly path: string
  readonly client: Client
  readonly token: string | null
  /** The `hasleader` metadata. */
  readonly requireLeader: boolean
  /** The client's timeout, or null if it has none. */
  readonly timeoutMs: number | null
  /** Set if the call may never end by itself, so that a shutdown does not wait for it. */
  isOpenEnded = false
  readonly #stream: ServerHttp2Stream
  readonly #reader: MessageReader
  readonly #pings: Pings
  readonly #abort = new AbortController()
  /** Aborted when the call ends, except by `respond`, after which nothing is left to stop. */
  readonly signal: AbortSignal = this.#abort.signal
  readonly #timer: NodeJS.Timeout | undefined
  #wakeReader: (() => void) | null = null
  #isHalfClosed = false
  #isEnded = false

  constructor(
    stream: ServerHttp2Stream,
    headers: IncomingHttpHeaders,
    client: Client,
    pings: Pings,
  ) {
    this.path = String(headers[':path'])
    this.client = client
    this.token = tokenOf(headers)
    this.requireLeader = headers.hasleader === 'true'
    this.timeoutMs = timeoutOf(headers['grpc-timeout'])
    this.#stream = stream
    this.#reader = new MessageReader(String(headers['grpc-encoding'] ?? ''), MAX_MESSAGE_BYTES)
    this.#pings = pings
    pings.calls++
    stream.on('data', (chunk: Buffer) => this.#onData(chunk))
    stream.on('end', () => {
      // Node also ends the readable side of a stream that the client has reset.
      this.#isHalfClosed = !isGone(stream)
      this.#wake()
    })
    stream.on('close', () => this.end(CANCELED.status))
    // With a timer of 0 ms, a response could still come first.
    if (this.timeoutMs === 0) this.end(TIMED_OUT)
    else if (this.timeoutMs !== null)
      this.#timer = setTimeout(() => this.end(TIMED_OUT), this.timeoutMs)
  }

  // ---- requests ----

  /** Returns the next request, or null after the client has half-closed. Throws a StatusError. */
  async receive(): Promise<Buffer | null> {
    for (;;) {
      if (this.#isEnded) throw CANCELED
      const message = this.#reader.read(false)
      if (message === 'costly') return this.#receiveCostly()
      if (message !== null) return message
      if (this.#isHalfClosed && this.#reader.bufferedBytes === 0) return null
      if (this.#isHalfClosed) throw new StatusError({ code: Code.Internal, text: 'unexpected EOF' })
      this.#stream.resume()
      await new Promise<void>((resolve) => {
        this.#wakeReader = resolve
      })
    }
  }

  /** Like `receive`, but also returns the requests that arrive in the same turn. */
  async receiveBatch(): Promise<Buffer[] | null> {
    const first = await this.receive()
    if (first === null) return null
    await nextTurn()
    const batch = [first]
    for (let bytes = first.length; bytes < READ_AHEAD_BYTES; ) {
      const message = this.#reader.read(false)
      if (message === null || message === 'costly') break
      batch.push(message)
      bytes += message.length
    }
    return batch
  }

  /** Returns the request of a unary call. As in grpc-go, further messages are ignored. */
  async receiveUnary(): Promise<Buffer> {
    const request = await this.receive()
    if (request === null) throw new StatusError({ code: Code.Unknown, text: 'EOF' })
    return request
  }

  /** Returns the request of a server stream. As in grpc-go, there must be exactly one. */
  async receiveOnly(): Promise<Buffer> {
    const request = await this.receive()
    if (request !== null && (await this.receive()) === null) return request
    const what = request === null ? 'no request message from' : 'multiple request messages for'
    const text = `cardinality violation: received ${what} non-client-streaming RPC`
    throw new StatusError({ code: Code.Internal, text })
  }

  /** A few compressed bytes can take long to decode, so other clients get a turn in between. */
  async #receiveCostly(): Promise<Buffer> {
    const release = await DECOMPRESSIONS.acquire(this.client, this.signal)
    await nextTurn()
    const start = performance.now()
    try {
      this.signal.throwIfAborted()
      return this.#reader.read(true) as Buffer
    } finally {
      const cooldownMs = COOLDOWN_FACTOR * (performance.now() - start)
      if (cooldownMs < 1) release()
      else setTimeout(release, cooldownMs).unref()
    }
  }

  #onData(chunk: Buffer): void {
    if (this.#isEnded) return
    this.#reader.push(chunk)
    if (this.#wakeReader !== null) this.#wake()
    else if (this.#reader.bufferedBytes >= READ_AHEAD_BYTES) this.#stream.pause()
  }

  #wake(): void {
    this.#wakeReader?.()
    this.#wakeReader = null
  }

  // ---- responses ----

  /** Sends one message of a stream. Resolves when the stream can accept more. */
  send(message: Uint8Array): Promise<void> {
    return this.sendFrames(frame([message]))
  }

  /** Like `send`, for messages that already have their prefixes. */
  async sendFrames(frames: Uint8Array): Promise<void> {
    if (this.#isEnded || isGone(this.#stream)) throw CANCELED
    if (this.#write(frames)) return
    // The call also ends when the stream fails, so that error need not be reported.
    await once(this.#stream, 'drain', { signal: this.signal }).catch(() => Promise.reject(CANCELED))
  }

  /** Sends the last message and ends the call with OK. */
  respond(message: Uint8Array): void {
    if (this.#isEnded || isGone(this.#stream)) return
    if (message.length <= MAX_COPIED_BYTES) this.#write(frame([message]))
    else for (const part of [prefixOf(message), message]) this.#write(part)
    this.#finish(OK)
  }

  /** Ends the call, unless it has ended already. Never throws. */
  end(status: Status): void {
    if (this.#isEnded) return
    this.#finish(status)
    this.#abort.abort(CANCELED)
    this.#wake()
  }

  /** Resolves when the call is canceled, times out or is ended by a shutdown. */
  async ended(): Promise<void> {
    if (!this.#isEnded) await once(this.signal, 'abort')
  }

  /** Returns false if the stream has backpressure. */
  #write(frames: Uint8Array): boolean {
    const [stream, pings] = [this.#stream, this.#pings]
    if (!stream.headersSent) stream.respond(HEADERS, RESPOND_OPTIONS)
    pings.sending++
    return stream.write(frames, () => {
      pings.sending--
      pings.onSent()
    })
  }

  #finish(status: Status): void {
    const stream = this.#stream
    this.#isEnded = true
    this.#pings.calls--
    this.#pings.onSent()
    clearTimeout(this.#timer)
    if (isGone(stream)) return
    const reset = (failure: Status): void => void stream.destroy(new StatusError(failure))
    const sendTrailers = (): void => {
      if (isGone(stream)) return
      stream.sendTrailers(trailersOf(status))
      closeSoon(stream)
    }
    try {
      if (stream.headersSent) stream.once('wantTrailers', guard(sendTrailers, reset)).end()
      else sendTrailersOnly(stream, status)
      // Discard whatever the client still sends.
      stream.resume()
    } catch (error) {
      reset(statusOfFailure(error))
    }
  }
}

/** Reports whether writing to the stream would throw. Its close event may still be pending. */
export function isGone(stream: ServerHttp2Stream): boolean {
  return stream.destroyed || stream.closed
}

/** Ends a stream on which nothing has been sent. */
export function sendTrailersOnly(
  stream: ServerHttp2Stream,
  status: Status,
  httpStatus = 200,
): void {
  if (isGone(stream)) return
  stream.respond({ ...HEADERS, ':status': httpStatus, ...trailersOf(status) }, { endStream: true })
  closeSoon(stream)
}

/** Closes a stream after its status has been sent, if the client keeps its half open. */
function closeSoon(stream: ServerHttp2Stream): void {
  if (!stream.readableEnded) setImmediate(() => stream.close(constants.NGHTTP2_NO_ERROR))
}

function trailersOf({ code, text, reason }: Status): Record<string, string> {
  const trailers: Record<string, string> = { 'grpc-status': String(code) }
  if (text !== '') trailers['grpc-message'] = encodeText(text.slice(0, MAX_TEXT_CHARS))
  if (reason !== undefined) trailers['quorate-reason'] = reason
  return trailers
}

/** As in etcd, a token takes precedence over a certificate, even if it is empty or invalid. */
function tokenOf(headers: IncomingHttpHeaders): string | null {
  const token = headers.token ?? headers.authorization
  if (token !== undefined) return String(token)
  // A browser presents its user's certificate on behalf of any page, so ignore the certificate.
  return headers.origin !== undefined || headers['sec-fetch-site'] !== undefined ? '' : null
}

function timeoutOf(header: string | string[] | undefined): number | null {
  if (header === undefined) return null
  const [, digits, unit] = TIMEOUT_HEADER.exec(String(header)) ?? []
  return Math.min(Number(digits) * UNITS_MS[unit as keyof typeof UNITS_MS], MAX_TIMER_MS)
}
