/**
 * A watch stream to a member, over a dedicated WebSocket. The edge only hands the socket over to
 * the member, so the stream stays open for as long as the member is running. Binary messages carry
 * gRPC frames in both directions, and TCP provides backpressure.
 */
import { on } from 'node:events'
import type { WebSocket } from 'ws'
import type { Caller } from '../client.ts'
import { REQUESTS, STREAMS } from '../slots.ts'
import { parseError, STOPPED, StatusError } from '../status.ts'
import { Attempts } from './attempts.ts'
import type { Link } from './link.ts'

/** Served by `watchSocket` in src/worker/gateway/sockets.ts. */
const PATH = '/v3/watch?encoding=protobuf'
const REQUIRE_LEADER = { 'grpc-metadata-hasleader': 'true' }
/** Silence is counted in checks, so that a stall of the proxy does not count against the member. */
const SILENCE_CHECK_MS = 5000
const CHECKS_UNTIL_PING = 2
const CHECKS_UNTIL_LOST = 5

export class WatchSocket {
  readonly #socket: WebSocket
  readonly #messages: AsyncIterator<unknown[], undefined>
  /** Messages that `receive` has not returned yet. The socket is paused while they pile up. */
  #unread = 0
  #silentChecks = 0

  /** Opens a socket that closes when the caller's signal is aborted. Throws a StatusError. */
  static async open(link: Link, caller: Caller, requireLeader: boolean): Promise<WatchSocket> {
    for (const attempts = new Attempts(); ; ) {
      try {
        return new WatchSocket(await connect(link, caller, requireLeader), caller.signal)
      } catch (error) {
        // Retry if the cluster is unreachable, because it may be restarting. Errors that the
        // cluster itself returns are passed on to the client.
        if (!(error instanceof StatusError) || error.status.reason !== 'unreachable') throw error
        await attempts.backOff(error, caller.signal)
      }
    }
  }

  private constructor(socket: WebSocket, signal: AbortSignal) {
    this.#socket = socket
    this.#messages = on(socket, 'message', { close: ['close'] })
    socket.on('message', () => {
      this.#silentChecks = 0
      if (++this.#unread > 1) socket.pause()
    })
    const silenceTimer = setInterval(() => this.#checkSilence(), SILENCE_CHECK_MS).unref()
    socket.once('close', () => clearInterval(silenceTimer))
    socket.resume()
    if (signal.aborted) socket.terminate()
    else {
      const close = (): void => socket.terminate()
      signal.addEventListener('abort', close)
      socket.once('close', () => signal.removeEventListener('abort', close))
    }
  }

  /** Sends framed WatchRequests. Resolves when they are written, or when the socket has closed. */
  send(frames: Uint8Array): Promise<void> {
    return new Promise((resolve) => this.#socket.send(frames, () => resolve()))
  }

  /**
   * Returns the next framed WatchResponses. If the member ends the stream with an error, throws
   * that error. Throws Unavailable if the member is lost.
   */
  async receive(): Promise<Buffer> {
    for (;;) {
      const next = await this.#messages.next().catch(() => null)
      const [data, isBinary] = next?.value ?? []
      if (--this.#unread === 0) this.#socket.resume()
      if (isBinary) return data as Buffer
      if (String(data) === 'pong') continue
      this.#socket.terminate()
      throw parseError(String(data)) ?? new StatusError(STOPPED)
    }
  }

  /** A client's pings end at the proxy, so only the proxy can notice a member that hangs. */
  #checkSilence(): void {
    if (this.#socket.isPaused) return
    if (++this.#silentChecks === CHECKS_UNTIL_PING) this.#socket.send('ping')
    else if (this.#silentChecks === CHECKS_UNTIL_LOST) this.#socket.terminate()
  }
}

async function connect(link: Link, caller: Caller, requireLeader: boolean): Promise<WebSocket> {
  const { client, signal } = caller
  // Limit concurrent handshakes, because the caller is not authenticated until the handshake
  // completes. A handshake continues even if the caller cancels. Otherwise a client could bypass
  // the limit by canceling.
  const releaseHandshake = await REQUESTS.acquire(client, signal)
  let releaseStream = (): void => {}
  try {
    releaseStream = STREAMS.take(client)
    const identity = { token: link.tokenOf(caller), address: client.address }
    const headers = requireLeader ? REQUIRE_LEADER : {}
    const socket = await link.openWebSocket(PATH, identity, headers, link.upstream.watchRoute?.())
    return socket.once('close', releaseStream)
  } catch (error) {
    releaseStream()
    throw error
  } finally {
    releaseHandshake()
  }
}
