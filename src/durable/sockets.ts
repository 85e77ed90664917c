/**
 * Client WebSockets, using the hibernation API. The platform keeps them open while the object is
 * evicted and wakes it on the next message. Any state that must survive is stored in the socket's
 * attachment.
 */

import { accountNameOf, readOnlyAccountName } from '../base/accounts.ts'
import { invariant } from '../base/invariant.ts'
import { OpenSockets } from '../base/open-sockets.ts'
import { Errors, type EtcdError } from '../errors/index.ts'
import {
  MAX_ATTACHMENT_BYTES,
  MAX_CLIENT_SOCKETS,
  MAX_NETWORK_SOCKETS,
  MAX_SOCKET_TAG_CHARS,
  SOCKETS_COUNT_MS,
} from '../limits.ts'
import type { ClientSocket, Sockets } from '../ports.ts'

/** Reserved close codes that can be received but not sent. */
const UNSENDABLE: readonly number[] = [1005, 1006, 1015]
/** The maximum length of a close reason. */
const MAX_REASON_BYTES = 123

/**
 * The user or network that a socket counts against. Unauthenticated clients with an unknown network
 * share the user ''.
 */
export type SocketHolder =
  | { readonly user: string; readonly readOnly?: boolean }
  | { readonly network: string }

/**
 * Maps each WebSocket to a single ClientSocket per incarnation, and reports its closure only once.
 */
export class ClientSockets implements Sockets {
  readonly #ctx: DurableObjectState
  readonly #wrappers = new WeakMap<WebSocket, ClientSocket>()
  readonly #closed = new WeakSet<WebSocket>()
  /** Null until this incarnation first counts the sockets. */
  #count: { readonly open: OpenSockets; readonly at: number } | null = null

  constructor(ctx: DurableObjectState) {
    this.#ctx = ctx
  }

  *open(): Iterable<ClientSocket> {
    for (const socket of this.#ctx.getWebSockets())
      if (socket.readyState === WebSocket.OPEN) yield this.wrap(socket)
  }

  wrap(socket: WebSocket): ClientSocket {
    const cached = this.#wrappers.get(socket)
    if (cached !== undefined) return cached
    const created = clientSocket(socket)
    this.#wrappers.set(socket, created)
    return created
  }

  /**
   * Returns the error to reject a new socket with, or null if it is within the limits. Half-closed
   * sockets count, because the platform holds them until the client disconnects and cannot
   * terminate them. `now` is in milliseconds.
   */
  checkLimit(holder: SocketHolder, now: number): EtcdError | null {
    const error = this.#check(holder, now)
    if (error === null || now - (this.#count?.at ?? now) < SOCKETS_COUNT_MS) return error
    // Recount, because sockets can disappear without a close event.
    this.#count = null
    return this.#check(holder, now)
  }

  #check(holder: SocketHolder, now: number): EtcdError | null {
    const open = this.#openSockets(now)
    const tag = tagOf(holder)
    const error = open.checkLimit('network' in holder ? tag : null)
    return error ?? (open.hasUsedShare(tag) ? Errors.tooManyRequests() : null)
  }

  #openSockets(now: number): OpenSockets {
    if (this.#count === null) {
      const open = new OpenSockets(MAX_CLIENT_SOCKETS, MAX_NETWORK_SOCKETS)
      for (const socket of this.#ctx.getWebSockets())
        if (!this.#closed.has(socket)) open.add(this.#tagOf(socket))
      this.#count = { open, at: now }
    }
    return this.#count.open
  }

  #tagOf(socket: WebSocket): string | null {
    return this.#ctx.getTags(socket)[0] ?? null
  }

  /** Creates a socket and the upgrade response for the client. */
  accept(holder: SocketHolder): { readonly socket: ClientSocket; readonly response: Response } {
    const { 0: client, 1: server } = new WebSocketPair()
    const tag = tagOf(holder)
    // The platform responds to pings itself, so a client's heartbeat does not wake the object.
    this.#ctx.setWebSocketAutoResponse(new WebSocketRequestResponsePair('ping', 'pong'))
    // The tag survives hibernation.
    this.#ctx.acceptWebSocket(server, [tag])
    this.#count?.open.add(tag)
    return {
      socket: this.wrap(server),
      response: new Response(null, { status: 101, webSocket: client }),
    }
  }

  /** Handles a close or error event. Returns null if the socket has already been reported. */
  end(socket: WebSocket, code: number, reason: string): ClientSocket | null {
    if (this.#closed.has(socket)) return null
    this.#closed.add(socket)
    this.#count?.open.remove(this.#tagOf(socket))
    // With the hibernation API, we have to complete the close handshake ourselves.
    if (socket.readyState !== WebSocket.CLOSED) close(socket, code, reason)
    return this.wrap(socket)
  }
}

function tagOf(holder: SocketHolder): string {
  if ('network' in holder) return holder.network.slice(0, MAX_SOCKET_TAG_CHARS)
  const name = accountNameOf(holder.user)
  return (holder.readOnly ? readOnlyAccountName(name) : name).slice(0, MAX_SOCKET_TAG_CHARS)
}

function clientSocket(socket: WebSocket): ClientSocket {
  return {
    send(data) {
      if (socket.readyState !== WebSocket.OPEN) return
      try {
        socket.send(data)
      } catch {
        // The socket has just failed. A separate event will report that.
      }
    },
    get buffered() {
      return socket.bufferedAmount ?? 0
    },
    close: (code, reason) => close(socket, code, reason),
    get attachment() {
      return (socket.deserializeAttachment() as Uint8Array | null) ?? null
    },
    attach(bytes) {
      invariant(
        bytes.length <= MAX_ATTACHMENT_BYTES,
        "a socket attachment must fit the platform's size limit",
      )
      socket.serializeAttachment(bytes)
    },
  }
}

function close(socket: WebSocket, code: number, reason: string): void {
  try {
    if (UNSENDABLE.includes(code)) socket.close()
    else socket.close(code, truncateReason(reason))
  } catch {
    // The socket is already closed.
  }
}

/** Truncates `reason` to fit in a close frame. */
function truncateReason(reason: string): string {
  const bytes = new TextEncoder().encode(reason)
  if (bytes.length <= MAX_REASON_BYTES) return reason
  return new TextDecoder().decode(bytes.subarray(0, MAX_REASON_BYTES)).replace(/\ufffd+$/, '')
}
