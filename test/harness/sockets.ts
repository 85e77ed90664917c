/** Fake client WebSockets. They survive a member's eviction and can simulate a slow reader. */
import { MAX_ATTACHMENT_BYTES } from '../../src/limits.ts'
import type { ClientSocket, Sockets } from '../../src/ports.ts'

export class FakeSocket implements ClientSocket {
  /** The text messages that the client has read, in order. */
  readonly received: string[] = []
  /**
   * The binary messages that the client has read, in order. All of them arrive before the first
   * text message.
   */
  readonly binary: Uint8Array[] = []
  /**
   * If true, the client reads every message immediately. Otherwise it reads only when `read` is
   * called.
   */
  autoRead = true
  /** If false, `buffered` is always 0, as on a runtime that does not report it. */
  reportsBuffered = true
  closed: { readonly code: number; readonly reason: string } | null = null
  attached: Uint8Array | null = null
  /** The number of `attach` calls, and the peak number of buffered bytes. */
  attachCount = 0
  peakBuffered = 0
  #waiting: (string | Uint8Array)[] = []
  #bytes = 0

  send(text: string | Uint8Array): void {
    if (this.closed !== null) return
    if (this.autoRead) {
      this.#deliver(text)
      return
    }
    this.#waiting.push(text)
    this.#bytes += Buffer.byteLength(text)
    this.peakBuffered = Math.max(this.peakBuffered, this.#bytes)
  }

  get buffered(): number {
    return this.reportsBuffered ? this.#bytes : 0
  }

  get waiting(): number {
    return this.#waiting.length
  }

  close(code: number, reason: string): void {
    if (Buffer.byteLength(reason) > 123) throw new Error('close reason exceeds 123 bytes')
    this.closed ??= { code, reason }
  }

  get attachment(): Uint8Array | null {
    return this.attached
  }

  attach(bytes: Uint8Array): void {
    if (bytes.length > MAX_ATTACHMENT_BYTES)
      throw new Error(`attachment too large: ${bytes.length} bytes`)
    this.attachCount++
    this.attached = bytes.slice()
  }

  #deliver(message: string | Uint8Array): void {
    if (typeof message === 'string') this.received.push(message)
    else this.binary.push(message)
  }

  /** Reads up to `n` buffered messages. */
  read(n: number = this.#waiting.length): void {
    for (const text of this.#waiting.splice(0, n)) {
      this.#bytes -= Buffer.byteLength(text)
      this.#deliver(text)
    }
  }
}

/** The client sockets of one object. */
export class FakeSockets implements Sockets {
  readonly all = new Set<FakeSocket>()

  open(): Iterable<FakeSocket> {
    return [...this.all].filter((socket) => socket.closed === null)
  }
}
