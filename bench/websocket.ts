/**
 * A minimal WebSocket client, cheap enough not to distort the measurements. It supports only
 * unfragmented text messages.
 */
import { connect, type Socket } from 'node:net'

const HEAD_END = Buffer.from('\r\n\r\n')

export interface RawSocketEvents {
  /**
   * Called when the upgrade completes. Do not send before then, because etcd rejects early data.
   */
  open?(): void
  message(text: Buffer): void
  /** Called when the connection closes or fails to open. */
  close?(): void
}

/** One WebSocket connection, including its upgrade handshake. */
export class RawSocket {
  readonly #socket: Socket
  readonly #events: RawSocketEvents
  #chunks: Buffer[] = []
  /** The number of bytes in `#chunks`, and the number that the next message needs. */
  #buffered = 0
  #needed = 0
  #rest: Buffer = Buffer.alloc(0)
  #upgraded = false

  constructor(port: number, path: string, events: RawSocketEvents) {
    this.#events = events
    this.#socket = connect({ port, host: '127.0.0.1' })
    this.#socket.setNoDelay(true)
    this.#socket.on('data', (bytes) => this.#onData(bytes))
    this.#socket.on('error', () => {})
    this.#socket.once('close', () => events.close?.())
    this.#socket.write(
      `GET ${path} HTTP/1.1\r\nHost: 127.0.0.1:${port}\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n` +
        `Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: ${btoa('0123456789abcdef')}\r\n\r\n`,
    )
  }

  /** Sends each text as a separate message, in a single write. */
  send(...texts: readonly string[]): void {
    this.#socket.write(Buffer.concat(texts.map(frame)))
  }

  close(): void {
    this.#socket.destroy()
  }

  #onData(bytes: Buffer): void {
    this.#chunks.push(bytes)
    this.#buffered += bytes.length
    // A large message arrives in many chunks. Concatenate them only once.
    if (this.#buffered < this.#needed) return
    this.#rest = this.#chunks.length === 1 ? bytes : Buffer.concat(this.#chunks)
    this.#needed = 0
    this.#parseMessages()
    this.#chunks = this.#rest.length === 0 ? [] : [this.#rest]
    this.#buffered = this.#rest.length
  }

  #parseMessages(): void {
    if (!this.#upgraded) {
      const end = this.#rest.indexOf(HEAD_END)
      if (end < 0) return
      if (this.#rest.toString('latin1', 9, 12) !== '101') {
        this.#socket.destroy()
        return
      }
      this.#upgraded = true
      this.#rest = this.#rest.subarray(end + HEAD_END.length)
      this.#events.open?.()
    }
    while (this.#parseMessage()) {}
  }

  #parseMessage(): boolean {
    const bytes = this.#rest
    if (bytes.length < 2) return false
    const short = bytes[1] ?? 0
    const payloadStart = short < 126 ? 2 : short === 126 ? 4 : 10
    if (bytes.length < payloadStart) return false
    const end =
      payloadStart +
      (short < 126
        ? short
        : short === 126
          ? bytes.readUInt16BE(2)
          : Number(bytes.readBigUInt64BE(2)))
    if (bytes.length < end) {
      this.#needed = end
      return false
    }
    const text = bytes.subarray(payloadStart, end)
    this.#rest = bytes.subarray(end)
    // Ignore control frames such as close and ping.
    if (((bytes[0] ?? 0) & 15) <= 1) this.#events.message(text)
    return true
  }
}

/** Encodes a text frame of up to 64 KiB with an all-zero mask. */
function frame(text: string): Buffer {
  const payload = Buffer.from(text)
  const length =
    payload.length < 126
      ? Buffer.of(128 + payload.length)
      : Buffer.of(254, payload.length >> 8, payload.length & 255)
  return Buffer.concat([Buffer.of(0x81), length, Buffer.alloc(4), payload])
}
