/** The Watch RPC. The watches themselves live in a member (member/watch/stream.ts). */

import { concat } from '../../base/bytes.ts'
import { Errors, EtcdError } from '../../errors/index.ts'
import type { WatchEncoding } from '../../etcd/watch.ts'
import { WATCH_ACK_BYTES, WATCH_REQUEST_BYTES } from '../../limits.ts'
import { frame, unframe } from '../../proto/frames.ts'
import type { CallContext } from '../context/context.ts'
import type { MemberSocket } from '../context/contract.ts'
import { errorFromResponse } from '../context/reason.ts'
import { pause } from '../transport/pause.ts'
import { LiveWatches } from './live-watches.ts'
import { checkCredentials } from './members.ts'
import { MessageQueue } from './message-queue.ts'
import type { MessageStream, StreamBatch } from './responses.ts'
import type { RunningCall } from './running-call.ts'

/** How long to wait before checking again whether the member has read the requests sent so far. */
const SEND_POLL_MS = 10
/**
 * How often a stream checks whether its member is silent. It counts checks instead of time, so that
 * a stall of the edge does not count against the member.
 */
const SILENCE_CHECK_MS = 5000
const CHECKS_UNTIL_PING = 2
const CHECKS_UNTIL_LOST = 5

/**
 * Relays a watch stream between a client and a member. If the member is lost, the stream ends with
 * Unavailable, and the client resumes from its last revision. The stream ends normally when the
 * client has sent its last request and its last watch has ended.
 */
export async function* watch(requests: MessageStream, call: RunningCall): MessageStream {
  const batches = requests[Symbol.asyncIterator]()
  // Wait for the first request before opening a socket to a member.
  const first = await batches.next()
  if (first.done) {
    if (call.context.options.authRequired) await checkCredentials(call.context)
    return
  }
  const stream = await MemberWatchStream.open(call, call.context.options.requireLeader)
  const watches = new LiveWatches()
  let isHalfClosed = false
  const relayRequests = async (): Promise<void> => {
    for (let next: IteratorResult<StreamBatch> = first; !next.done; next = await batches.next()) {
      watches.onRequests(next.value)
      await stream.send(next.value)
    }
    isHalfClosed = true
    if (watches.isEmpty) stream.end(null)
  }
  try {
    relayRequests().catch((e: unknown) => stream.end(e))
    yield []
    for await (const responses of stream) {
      watches.onResponses(responses)
      if (isHalfClosed && watches.isEmpty) stream.end(null)
      yield responses
    }
  } finally {
    stream.close()
  }
}

/**
 * Opens a watch socket for the adapter to hand to its client. The edge then sees none of its
 * messages, and the member can hibernate while it is open. Rejects with an EtcdError.
 */
export function openDirectWatch(
  context: CallContext,
  encoding: WatchEncoding,
): Promise<MemberSocket> {
  const { requireLeader, token, verified, authRequired } = context.options
  const call = { requireLeader, token, verified, authRequired, encoding, acks: false }
  return context.ports.watch(context.target, context, call)
}

/**
 * Reads WatchResponses from a member's watch socket at the edge. Responses are acknowledged when
 * the reader requests more, and the member limits unacknowledged data to one window.
 */
export class MemberWatchStream implements MessageStream {
  readonly #socket: MemberSocket
  readonly #call: RunningCall
  /** The member's binary messages. Each holds one or more framed responses. */
  readonly #received: MessageQueue
  readonly #silenceTimer = setInterval(() => this.#checkSilence(), SILENCE_CHECK_MS)
  #silentChecks = 0
  #isOpen = true

  /** Rejects with an EtcdError if no member accepts the stream. */
  static async open(call: RunningCall, requireLeader: boolean): Promise<MemberWatchStream> {
    const { context } = call
    const { token, verified, authRequired } = context.options
    const socket = await context.ports.watch(context.target, context, {
      requireLeader,
      token,
      verified,
      authRequired,
      encoding: 'protobuf',
      acks: true,
    })
    return new MemberWatchStream(socket, call)
  }

  private constructor(socket: MemberSocket, call: RunningCall) {
    this.#socket = socket
    this.#call = call
    call.memberSockets++
    this.#received = new MessageQueue(call.context, (error) => call.abort(error))
    socket.addEventListener('message', ({ data }) => {
      this.#silentChecks = 0
      if (data === 'pong') return
      // The only other text that a member sends is the error that ends the stream.
      if (typeof data === 'string') this.end(parseStreamError(data))
      else if (!this.#received.push(new Uint8Array(data as ArrayBuffer))) this.end(null)
    })
    socket.addEventListener('close', () => this.end(Errors.stopped()))
    socket.addEventListener('error', () => this.end(Errors.stopped()))
    socket.binaryType = 'arraybuffer'
    socket.accept()
    if (call.signal.aborted) this.close()
    else call.signal.addEventListener('abort', this.close)
  }

  /** Sends WatchRequests. Resolves when the socket can accept more. */
  async send(requests: StreamBatch): Promise<void> {
    this.#send(concat(requests.map(frame)))
    while (this.#isOpen && (this.#socket.bufferedAmount ?? 0) > WATCH_REQUEST_BYTES)
      await pause(SEND_POLL_MS)
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<StreamBatch> {
    let consumed = 0
    let acknowledged = 0
    for await (const messages of this.#received) {
      consumed = messages.reduce((sum, { length }) => sum + length, consumed)
      const responses = messages.flatMap(unframe)
      yield responses
      responses.length = 0
      if (!this.#received.isEmpty && consumed - acknowledged < WATCH_ACK_BYTES) continue
      acknowledged = consumed
      this.#send(String(consumed))
    }
  }

  /** Closes the socket. The reader gets the responses that have arrived, and then `error`. */
  end(error: unknown): void {
    this.#received.end(error)
    if (!this.#isOpen) return
    this.#isOpen = false
    clearInterval(this.#silenceTimer)
    this.#call.memberSockets--
    try {
      this.#socket.close(1000, 'done')
    } catch {
      // The member closed it first.
    }
  }

  /** Closes the socket and drops the responses that have not been read. */
  readonly close = (): void => {
    const error: unknown = this.#call.signal.reason ?? Errors.canceled()
    this.#call.signal.removeEventListener('abort', this.close)
    this.#received.abort(error)
    this.end(error)
  }

  /** A client's pings end at the edge, so only the edge can notice a member that hangs. */
  #checkSilence(): void {
    if (++this.#silentChecks === CHECKS_UNTIL_PING) this.#send('ping')
    else if (this.#silentChecks === CHECKS_UNTIL_LOST) this.end(Errors.stopped())
  }

  #send(data: string | Uint8Array): void {
    if (!this.#isOpen) return
    try {
      this.#socket.send(data)
    } catch (e) {
      // A binding's socket throws an EtcdError for keys outside its prefix. Any other error means
      // that the socket is broken.
      this.end(e instanceof EtcdError ? e : Errors.stopped())
    }
  }
}

function parseStreamError(text: string): EtcdError {
  try {
    return errorFromResponse(JSON.parse(text).error)
  } catch {
    return Errors.stopped()
  }
}
