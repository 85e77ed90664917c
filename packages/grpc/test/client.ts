/** A raw gRPC client that can send bytes that a real client never would. */
import { type ClientHttp2Session, type ClientHttp2Stream, connect } from 'node:http2'
import type { SecureContextOptions } from 'node:tls'

export interface CallStatus {
  readonly code: number
  readonly text: string
  readonly reason?: string
}

/** Wraps a message in a gRPC frame. */
export function frame(message: Uint8Array, flag = 0): Buffer {
  const head = Buffer.alloc(5)
  head[0] = flag
  head.writeUInt32BE(message.length, 1)
  return Buffer.concat([head, message])
}

/** One call, with the messages and status received so far. */
export class Call {
  readonly stream: ClientHttp2Stream
  readonly messages: Buffer[] = []
  readonly ended: Promise<CallStatus>
  #buffered: Buffer = Buffer.alloc(0)
  #onMessage: (() => void) | null = null

  constructor(stream: ClientHttp2Stream) {
    this.stream = stream
    let status: CallStatus = { code: -1, text: 'no status' }
    const read = (headers: Record<string, unknown>): void => {
      if (headers['grpc-status'] === undefined) return
      const text = decodeURIComponent(String(headers['grpc-message'] ?? ''))
      const reason = headers['quorate-reason']
      status = { code: Number(headers['grpc-status']), text }
      if (reason !== undefined) status = { ...status, reason: String(reason) }
    }
    stream.on('response', read)
    stream.on('trailers', read)
    stream.on('error', () => {})
    stream.on('data', (chunk: Buffer) => {
      this.#buffered = Buffer.concat([this.#buffered, chunk])
      while (
        this.#buffered.length >= 5 &&
        this.#buffered.length >= 5 + this.#buffered.readUInt32BE(1)
      ) {
        const end = 5 + this.#buffered.readUInt32BE(1)
        this.messages.push(this.#buffered.subarray(5, end))
        this.#buffered = this.#buffered.subarray(end)
      }
      this.#onMessage?.()
    })
    this.ended = new Promise((resolve) => stream.once('close', () => resolve(status)))
  }

  /** Resolves when `count` messages have arrived. */
  async waitForMessages(count: number): Promise<void> {
    while (this.messages.length < count) {
      await new Promise<void>((resolve) => {
        this.#onMessage = resolve
      })
    }
  }

  send(message: Uint8Array): void {
    this.stream.write(frame(message))
  }
}

/** A client on one HTTP/2 connection. */
export class Client {
  readonly session: ClientHttp2Session

  constructor(url: string, tls: SecureContextOptions = {}) {
    this.session = connect(url, tls)
    this.session.on('error', () => {})
  }

  /** Opens a call without sending a message. */
  open(path: string, headers: Readonly<Record<string, string>> = {}): Call {
    return new Call(
      this.session.request({
        ':method': 'POST',
        ':path': path,
        'content-type': 'application/grpc',
        te: 'trailers',
        ...headers,
      }),
    )
  }

  /** Sends one request and waits for the call to end. */
  async call(
    path: string,
    request: Uint8Array,
    headers: Readonly<Record<string, string>> = {},
  ): Promise<CallStatus & { readonly messages: readonly Buffer[] }> {
    const call = this.open(path, headers)
    call.stream.end(frame(request))
    return { ...(await call.ended), messages: call.messages }
  }

  close(): void {
    this.session.destroy()
  }
}

/** Returns random bytes from the seeded `Math.random`. */
export function noise(length: number): Buffer {
  return Buffer.from(Uint8Array.from({ length }, () => Math.random() * 256))
}
