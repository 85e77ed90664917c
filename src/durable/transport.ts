/**
 * The origin for requests between members. They call each other's `fetch` handler, either with a
 * single request (the pipeline) or to open a WebSocket (the stream). The host name is reserved: the
 * Worker constructs every request to an object itself, and only ever uses the edge origin.
 */

import { isOverloaded } from '../base/platform-errors.ts'
import { OVERLOADED_PEER_PAUSE_MS } from '../limits.ts'
import {
  type PeerAddress,
  type PeerStream,
  type StreamEvents,
  TIMED_OUT,
  type Transport,
  type TransportResult,
} from '../ports.ts'
import type { ConnectionLimiter } from './connection-limiter.ts'
import { memberStub } from './stub.ts'

export const PEER_ORIGIN = 'http://peer.quorate.internal'

/**
 * Caches one stub per peer and discards it after an error. Requests are aborted on timeout, because
 * a hung peer would otherwise hold the connection slots needed to reach the others.
 */
export class DurableTransport implements Transport {
  readonly #namespace: DurableObjectNamespace
  readonly #limiter: ConnectionLimiter
  readonly #stubs = new Map<string, DurableObjectStub>()
  /** When each overloaded peer may be called again, in milliseconds since the epoch. */
  readonly #pausedUntil = new Map<string, number>()

  constructor(namespace: DurableObjectNamespace, limiter: ConnectionLimiter) {
    this.#namespace = namespace
    this.#limiter = limiter
  }

  /** This is async so that a failure to create the stub fails the request, and not the turn. */
  async #fetch(to: PeerAddress, init: RequestInit): Promise<Response> {
    const stub = this.#stubs.get(to.object) ?? memberStub(this.#namespace, to)
    this.#stubs.set(to.object, stub)
    return stub.fetch(`${PEER_ORIGIN}/${to.object}`, init)
  }

  /**
   * Calls `send` with a connection slot. A request to an overloaded peer waits first. Raft cannot
   * stop sending to a peer, but its messages accumulate in the meantime and share one request.
   */
  #acquire(
    { object, replica }: PeerAddress,
    call: AbortController,
    send: (release: () => void) => void,
  ): void {
    const acquire = () => this.#limiter.acquire(send, replica ? () => call.abort() : undefined)
    const ms = (this.#pausedUntil.get(object) ?? 0) - Date.now()
    if (ms > 0) {
      setTimeout(acquire, Math.min(ms, 2 * OVERLOADED_PEER_PAUSE_MS))
      return
    }
    this.#pausedUntil.delete(object)
    acquire()
  }

  /** Handles a failed request, and returns the reason for the failure. */
  #onError({ object }: PeerAddress, error: unknown): string {
    this.#stubs.delete(object) // A stub is unusable after an error.
    if (isOverloaded(error))
      this.#pausedUntil.set(object, Date.now() + OVERLOADED_PEER_PAUSE_MS * (1 + Math.random()))
    return error instanceof Error ? error.message : String(error)
  }

  request(
    to: PeerAddress,
    body: Uint8Array,
    timeoutMs: number,
    done: (result: TransportResult) => void,
  ): void {
    const call = new AbortController()
    let settled = false
    const end = (result: TransportResult): void => {
      if (settled) return
      settled = true
      clearTimeout(timer)
      done(result)
    }
    const timer = setTimeout(() => {
      call.abort()
      end({ ok: false, reason: TIMED_OUT })
    }, timeoutMs)
    this.#acquire(to, call, (release) => {
      if (settled) {
        release()
        return
      }
      this.#fetch(to, { method: 'POST', body, signal: call.signal })
        .finally(release)
        .then(async (response) => {
          const bytes = new Uint8Array(await response.arrayBuffer())
          return response.status === 200
            ? { ok: true as const, body: bytes }
            : { ok: false as const, reason: `status ${response.status}` }
        })
        .catch((e: unknown) => ({ ok: false as const, reason: this.#onError(to, e) }))
        .then(end)
        // If the callback's turn threw, the member has already aborted.
        .catch(() => {})
    })
  }

  stream(to: PeerAddress, events: StreamEvents, openTimeoutMs: number): PeerStream {
    const call = new AbortController()
    let socket: WebSocket | null = null
    let closed = false
    const stream: PeerStream = {
      send: (body) => socket?.send(body),
      get buffered() {
        return socket?.bufferedAmount ?? 0
      },
      close: (reason) => end(reason),
    }
    const end = (reason: string): void => {
      if (closed) return
      closed = true
      clearTimeout(timer)
      if (socket === null) call.abort()
      else closeQuietly(socket, reason)
      events.close(stream, reason)
    }
    const timer = setTimeout(() => end(TIMED_OUT), openTimeoutMs)
    this.#acquire(to, call, (release) => {
      if (closed) {
        release()
        return
      }
      const { signal } = call
      this.#fetch(to, { headers: { Upgrade: 'websocket' }, signal })
        .finally(release)
        .then((response) => {
          if (response.webSocket === null) {
            end(`WebSocket upgrade failed with status ${response.status}`)
            return
          }
          if (closed) {
            response.webSocket.accept()
            closeQuietly(response.webSocket, TIMED_OUT)
            return
          }
          clearTimeout(timer)
          socket = response.webSocket
          listen(socket, stream, events, end)
          socket.accept()
          events.open(stream)
        })
        .catch((e: unknown) => end(this.#onError(to, e)))
    })
    return stream
  }
}

function listen(
  socket: WebSocket,
  stream: PeerStream,
  events: StreamEvents,
  end: (reason: string) => void,
): void {
  socket.binaryType = 'arraybuffer'
  socket.addEventListener('message', (event) => {
    if (typeof event.data !== 'string')
      events.message(stream, new Uint8Array(event.data as ArrayBuffer))
  })
  socket.addEventListener('close', (event) => end(event.reason || 'closed'))
  socket.addEventListener('error', () => end('broken'))
}

function closeQuietly(socket: WebSocket, reason: string): void {
  try {
    socket.close(1000, reason.slice(0, 100))
  } catch {
    // The socket is already closing.
  }
}

/** Accepts a peer's stream, passes it to `accept`, and returns the upgrade response. */
export function acceptStream(accept: (stream: PeerStream) => StreamEvents): Response {
  const { 0: client, 1: server } = new WebSocketPair()
  let closed = false
  const stream: PeerStream = {
    send: (body) => server.send(body),
    get buffered() {
      return server.bufferedAmount ?? 0
    },
    close: (reason) => end(reason),
  }
  const events = accept(stream)
  const end = (reason: string): void => {
    if (closed) return
    closed = true
    closeQuietly(server, reason)
    events.close(stream, reason)
  }
  listen(server, stream, events, end)
  server.accept()
  events.open(stream)
  return new Response(null, { status: 101, webSocket: client })
}
