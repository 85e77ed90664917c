/**
 * A watch stream at a member, on a WebSocket of its own. The edge only hands the socket over, so
 * the stream lasts as long as the member does. Binary messages hold gRPC frames in both directions,
 * and TCP provides the backpressure.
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

export class WatchSocket {
  readonly #socket: WebSocket
  readonly #messages: AsyncIterator<unknown[], undefined>
  /** Messages that `receive` has not returned yet. The socket is paused while they pile up. */
  #unread = 0

  /** Opens a socket that closes when the caller's signal is aborted. Throws a StatusError. */
  static async open(link: Link, caller: Caller, requireLeader: boolean): Promise<WatchSocket> {
    for (const attempts = new Attempts(); ; ) {
      try {
        return new WatchSocket(await connect(link, caller, requireLeader), caller.signal)
      } catch (error) {
        // The cluster may be restarting. Its own errors go to the client.
        if (!(error instanceof StatusError) || error.status.reason !== 'unreachable') throw error
        await attempts.backOff(error, caller.signal)
      }
    }
  }

  private constructor(socket: WebSocket, signal: AbortSignal) {
    this.#socket = socket
    this.#messages = on(socket, 'message', { close: ['close'] })
    socket.on('message', () => {
      if (++this.#unread > 1) socket.pause()
    })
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
   * Returns the next framed WatchResponses. Throws the error with which the member ends the
   * stream, or Unavailable if the member is lost.
   */
  async receive(): Promise<Buffer> {
    const next = await this.#messages.next().catch(() => null)
    const [data, isBinary] = next?.value ?? []
    if (--this.#unread === 0) this.#socket.resume()
    if (isBinary) return data as Buffer
    this.#socket.terminate()
    throw parseError(String(data)) ?? new StatusError(STOPPED)
  }
}

async function connect(link: Link, caller: Caller, requireLeader: boolean): Promise<WebSocket> {
  const { client, signal } = caller
  // The caller is not authenticated until the handshake is over, so only a few run at a time. A
  // handshake is not aborted when the caller cancels, or canceling would bypass that limit.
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
