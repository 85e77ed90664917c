/** The messages that a watch stream has received and not yet processed. */
import { invariant } from '../../base/invariant.ts'
import { Code, Errors, EtcdError } from '../../errors/index.ts'
import type { Encoded, WatchEncoding } from '../../etcd/watch.ts'
import { BODY_TIMEOUT_MS, MAX_BODY_BYTES, WATCH_BACKLOG_BYTES } from '../../limits.ts'
import { framedMessages } from '../../proto/frames.ts'
import { checkEncoded } from '../../proto/json/encoded.ts'
import { JsonRequestStream } from '../../proto/json/request-stream.ts'
import { malformed } from '../../proto/wire.ts'

/** The memory that a queued message uses in addition to its bytes. */
const MESSAGE_OVERHEAD_BYTES = 256

const encoder = new TextEncoder()

interface Message {
  readonly data: Uint8Array
  readonly receivedAt: number
}

/** Parses requests one at a time, so that a large message can be processed over several turns. */
export class WatchInbox {
  /**
   * Reassembles JSON requests that span several messages. Null for protobuf, where a request is
   * always contained in one message.
   */
  readonly #json: JsonRequestStream | null
  readonly #messages: Message[] = []
  #messageBytes = 0
  /** The remaining requests of the first message; null until it is opened. */
  #requests: Iterator<Uint8Array, void> | null = null
  /**
   * The deadline for receiving the rest of an incomplete JSON request, or null if no request is
   * incomplete.
   */
  #incompleteUntil: number | null = null

  constructor(encoding: WatchEncoding) {
    this.#json =
      encoding === 'json'
        ? new JsonRequestStream('WatchRequest', MAX_BODY_BYTES, Errors.requestTooLarge)
        : null
  }

  /** The memory in use. 0 means that there is neither a message nor an incomplete request. */
  get bytes(): number {
    return this.#messageBytes + (this.#json?.capacity ?? 0)
  }

  /** When the oldest message arrived, in epoch milliseconds; null if there is none. */
  get oldestAt(): number | null {
    return this.#messages[0]?.receivedAt ?? null
  }

  /** Returns an error if the client has failed to complete a request in time. */
  timeout(now: number): EtcdError | null {
    const until = this.#messages.length === 0 ? this.#incompleteUntil : null
    if (until === null || now < until) return null
    return new EtcdError(Code.DeadlineExceeded, 'context deadline exceeded')
  }

  /** Queues a message. Throws an EtcdError if it is unacceptable, or if the backlog is too long. */
  add(message: Encoded, now: number): void {
    if (this.#json === null && typeof message === 'string') throw malformed()
    const data = typeof message === 'string' ? encodeText(message) : message
    const incomplete = this.#messages.length === 0 ? (this.#json?.waiting ?? 0) : 0
    if (this.#json !== null && incomplete + data.length > MAX_BODY_BYTES)
      throw Errors.requestTooLarge()
    // The client gets no backpressure, because the platform delivers every WebSocket message.
    if (this.#messageBytes > WATCH_BACKLOG_BYTES) throw Errors.tooManyRequests()
    this.#messages.push({ data, receivedAt: now })
    this.#messageBytes += data.length + MESSAGE_OVERHEAD_BYTES
  }

  /**
   * Returns the next WatchRequest in the oldest message. If that message has no requests left,
   * discards it and returns null. Throws an EtcdError for an invalid request.
   */
  next(): Uint8Array | null {
    const [message] = this.#messages
    invariant(message !== undefined, 'the inbox must not be empty')
    this.#requests ??= this.#json?.take(message.data) ?? protobufRequests(message.data)
    const { done, value } = this.#requests.next()
    if (!done) return value
    this.#requests = null
    this.#messages.shift()
    this.#messageBytes -= message.data.length + MESSAGE_OVERHEAD_BYTES
    if (this.#json?.waiting) this.#incompleteUntil ??= message.receivedAt + BODY_TIMEOUT_MS
    else this.#incompleteUntil = null
    return null
  }

  clear(): void {
    this.#json?.clear()
    this.#messages.length = 0
    this.#messageBytes = 0
    this.#requests = null
    this.#incompleteUntil = null
  }
}

function encodeText(text: string): Uint8Array {
  if (text.length > MAX_BODY_BYTES) throw Errors.requestTooLarge()
  return encoder.encode(text)
}

function* protobufRequests(data: Uint8Array): Generator<Uint8Array, void> {
  for (const request of framedMessages(data)) {
    if (request.length > MAX_BODY_BYTES)
      throw Errors.messageTooLarge(request.length, MAX_BODY_BYTES)
    checkEncoded('WatchRequest', request)
    yield request
  }
}
