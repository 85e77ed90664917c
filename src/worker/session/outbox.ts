/** The sending side of a session. */

import {
  SESSION_BUFFER_BYTES,
  SESSION_CHUNK_BYTES,
  SESSION_STALL_MS,
  SOCKET_IDLE_BYTES,
  SOCKET_POLL_MS,
} from '../../limits.ts'
import type { Reservation } from '../../ports.ts'
import { encodeResponses, type SessionResponse } from '../../proto/session.ts'
import type { RequestScope } from '../context/context.ts'

/** The part of a WebSocket that a session uses. */
export interface SessionSocket {
  send(data: string | Uint8Array): void
  close(code: number, reason: string): void
  /** Undefined if the platform does not report it. */
  readonly bufferedAmount?: number
}

/**
 * Combines the responses produced during one event into a single WebSocket message. A WebSocket's
 * send buffer is unbounded, so the outbox charges it to the memory budget and reports when senders
 * must wait.
 */
export class Outbox {
  readonly #socket: SessionSocket
  readonly #reservation: Reservation
  readonly #onStalled: () => void
  #responses: SessionResponse[] = []
  #responseBytes = 0
  #isFlushScheduled = false
  #isEnded = false
  #isOverBudget = false
  #isEvicted = false
  #sentBytes = 0
  /**
   * The total bytes drained from the socket's buffer as of the last poll, and when that total last
   * increased.
   */
  #progress = { bytes: 0, at: 0 }
  #timer: ReturnType<typeof setTimeout> | null = null
  #waiters: (() => void)[] = []

  /** `onStalled` is called if the client has stopped reading and the session must end. */
  constructor(socket: SessionSocket, { memory, account }: RequestScope, onStalled: () => void) {
    this.#socket = socket
    this.#onStalled = onStalled
    this.#reservation = memory.open(account, () => {
      this.#isEvicted = true
    })
  }

  /** Whether streams and large responses must wait. Small responses never do. */
  get isFull(): boolean {
    return this.#isOverBudget || this.#buffered + this.#responseBytes > SESSION_BUFFER_BYTES
  }

  /** Whether unread responses exceed the caller's share of the budget. New calls must fail. */
  get isOverBudget(): boolean {
    return this.#isOverBudget
  }

  /** Queues a response. It is sent at the end of the current event. */
  add(response: SessionResponse): void {
    if (this.#isEnded) return
    this.#responses.push(response)
    this.#responseBytes +=
      (response.message?.length ?? 0) + (response.text?.length ?? 0) + (response.hint?.length ?? 0)
    if (this.#responseBytes >= SESSION_CHUNK_BYTES) this.#flush()
    else if (!this.#isFlushScheduled) {
      this.#isFlushScheduled = true
      queueMicrotask(() => {
        this.#isFlushScheduled = false
        this.#flush()
      })
    }
  }

  /** Sends a ServerMessage or a pong after the responses queued so far. */
  sendControl(message: Uint8Array | string): void {
    this.#flush()
    this.#send(message)
  }

  /** Calls `waiter` once, when the outbox is no longer full or has ended. */
  onDrained(waiter: () => void): void {
    this.#waiters.push(waiter)
    this.#startPolling()
  }

  /** Sends what is queued. Nothing is sent afterwards. */
  end(): void {
    this.#flush()
    this.#isEnded = true
    if (this.#timer !== null) clearTimeout(this.#timer)
    this.#reservation.release()
    this.#wakeWaiters()
  }

  get #buffered(): number {
    return this.#socket.bufferedAmount ?? 0
  }

  #flush(): void {
    if (this.#responses.length === 0) return
    const message = encodeResponses(this.#responses, this.#responseBytes)
    this.#responses = []
    this.#responseBytes = 0
    this.#send(message)
  }

  #send(message: Uint8Array | string): void {
    if (this.#isEnded) return
    try {
      this.#socket.send(message)
    } catch {
      // The socket is closed. Its close event will end the session.
      return
    }
    this.#sentBytes += message.length
    if (this.#charge() > 0) this.#startPolling()
  }

  /** Charges the buffered bytes that the session's fixed reservation does not cover. */
  #charge(): number {
    const bytes = Math.max(0, this.#buffered - SOCKET_IDLE_BYTES)
    // Shrinking always succeeds, so request one extra byte to test whether the outbox is back
    // within its share.
    const isBehind = this.#isOverBudget && bytes > 0
    if (isBehind) this.#reservation.resize(bytes)
    this.#isOverBudget = !this.#reservation.tryResize(isBehind ? bytes + 1 : bytes)
    this.#reservation.resize(bytes)
    return bytes
  }

  /** A WebSocket has no event for a buffer that drains, so the outbox polls while it is in use. */
  #startPolling(): void {
    if (this.#timer !== null || this.#isEnded) return
    this.#progress = { bytes: this.#sentBytes - this.#buffered, at: Date.now() }
    this.#timer = setTimeout(() => this.#poll(), SOCKET_POLL_MS)
  }

  #poll(): void {
    const bytes = this.#sentBytes - this.#buffered
    if (bytes > this.#progress.bytes) {
      this.#progress = { bytes, at: Date.now() }
      this.#reservation.touch()
    }
    if (this.#isEvicted || Date.now() - this.#progress.at >= SESSION_STALL_MS) {
      this.#onStalled()
      return
    }
    this.#timer = this.#charge() > 0 ? setTimeout(() => this.#poll(), SOCKET_POLL_MS) : null
    if (!this.isFull) this.#wakeWaiters()
  }

  #wakeWaiters(): void {
    for (const wake of this.#waiters.splice(0)) wake()
  }
}
