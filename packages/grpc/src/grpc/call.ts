/** The server side of a single gRPC call on an HTTP/2 stream. */
import { once } from 'node:events'
import { constants, type IncomingHttpHeaders, type ServerHttp2Stream } from 'node:http2'
import { setImmediate as nextTurn } from 'node:timers/promises'
import type { Caller, Client } from '../client.ts'
import { guard, statusOfFailure } from '../guard.ts'
import { DECOMPRESSIONS } from '../slots.ts'
import { Code, encodeText, OK, type Status, StatusError } from '../status.ts'
import { frame, MessageReader, totalBytes, withPrefix } from './messages.ts'
import { MAX_TIMER_MS, type Pings } from './pings.ts'

const HEADERS = { ':status': 200, 'content-type': 'application/grpc' }
/** Omit the Date header, as grpc-go does. */
const RESPOND_OPTIONS = { waitForTrailers: true, sendDate: false }
export const TIMEOUT_HEADER = /^(\d{1,8})([HMSmun])$/
const UNITS_MS = { H: 3_600_000, M: 60_000, S: 1000, m: 1, u: 0.001, n: 0.000_001 } as const
/** The largest request: etcd's --max-request-bytes plus 512 KiB. */
const MAX_MESSAGE_BYTES = 2 * 1024 * 1024
/**
 * The number of bytes to read ahead of the handler. This is also the size limit for a batch of
 * requests.
 */
const READ_AHEAD_BYTES = 64 * 1024
/** A response larger than this is written chunk by chunk, which avoids copying it. */
const MAX_COPIED_BYTES = 64 * 1024
/**
 * The maximum length of `grpc-message`, in characters. Error texts are truncated because they may
 * quote a large request.
 */
const MAX_TEXT_CHARS = 4096
/**
 * After decompressing a costly message, keep holding the slot for this multiple of the time that
 * the decompression took.
 */
const COOLDOWN_FACTOR = 3
const TIMED_OUT: Status = { code: Code.DeadlineExceeded, text: 'context deadline exceeded' }
/** The abort reason for all calls. They share one instance because creating an Error is slow. */
const CANCELED = new StatusError({ code: Code.Canceled, text: 'context canceled' })

/**
 * Reads a client's requests, and writes headers, responses and the status. Once the call has
 * ended, pending and later reads and writes throw, which unwinds the call's handler.
 */
export class GrpcCall implements Caller {
  readonly path: string
  readonly client: Client
  readonly token: string | null
  /** Whether the client set the `hasleader` metadata. */
  readonly requireLeader: boolean
  /** The client's timeout, or null if it has none. */
  readonly timeoutMs: number | null
  /** Set if the call can stay open indefinitely. A shutdown does not wait for such calls. */
  isOpenEnded = false
  readonly #stream: ServerHttp2Stream
  readonly #reader: MessageReader
  readonly #pings: Pings
  readonly #abort = new AbortController()
  /**
   * Aborted when the call ends. `respond` skips the abort, because no work is left to cancel by
   * then.
   */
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
    // Fail immediately. With a 0 ms timer, a response could be sent before the timer fires.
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

  /**
   * Like `receive`, but also returns any further requests that arrive in the same event loop
   * iteration.
   */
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

  /**
   * Returns the request of a server-streaming call. As in grpc-go, the client must send exactly one
   * request.
   */
  async receiveOnly(): Promise<Buffer> {
    const request = await this.receive()
    if (request !== null && (await this.receive()) === null) return request
    const what = request === null ? 'no request message from' : 'multiple request messages for'
    const text = `cardinality violation: received ${what} non-client-streaming RPC`
    throw new StatusError({ code: Code.Internal, text })
  }

  /**
   * Decompresses a message that expands to many times its size. Even a small message can take a
   * long time to decompress, so this yields to other clients first.
   */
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
    // If the stream fails, the call ends too, so there is no need to report the stream's error.
    await once(this.#stream, 'drain', { signal: this.signal }).catch(() => Promise.reject(CANCELED))
  }

  /** Sends the last message, whole or as a list of its chunks, and ends the call with OK. */
  respond(message: Uint8Array | readonly Uint8Array[]): void {
    if (this.#isEnded || isGone(this.#stream)) return
    const parts = withPrefix(message instanceof Uint8Array ? [message] : message)
    if (totalBytes(parts) <= MAX_COPIED_BYTES) this.#write(Buffer.concat(parts))
    else for (const part of parts) this.#write(part)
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

  /** Writes frames to the stream. Returns false if the stream's buffer is full. */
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

/** Ends a stream with only a status. The stream must not have sent anything yet. */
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
  // Ignore the certificate if the call comes from a browser, because a browser presents the user's
  // certificate no matter which page makes the request.
  return headers.origin !== undefined || headers['sec-fetch-site'] !== undefined ? '' : null
}

function timeoutOf(header: string | string[] | undefined): number | null {
  if (header === undefined) return null
  const [, digits, unit] = TIMEOUT_HEADER.exec(String(header)) ?? []
  return Math.min(Number(digits) * UNITS_MS[unit as keyof typeof UNITS_MS], MAX_TIMER_MS)
}
