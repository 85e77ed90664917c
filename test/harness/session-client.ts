/**
 * A minimal client for the session protocol (docs/internals/edge.md#sessions). It batches all
 * calls made in the same event loop turn into one message, and does not retry.
 */
import { connect, type Socket } from 'node:net'
import { quorate } from '../../packages/grpc/src/generated/session.js'

const { ClientMessage, ServerMessage } = quorate.session
type ICall = quorate.session.Call.$Properties
export type CallResponse = quorate.session.CallResponse & quorate.session.CallResponse.$Shape

const HEAD_END = Buffer.from('\r\n\r\n')
const EMPTY = new Uint8Array(0)

/** The result of a call, with the chunks of each message reassembled. */
export interface SessionCallResult {
  readonly code: number
  readonly text: string
  readonly unknown: boolean
  readonly messages: readonly Uint8Array[]
}

interface InFlightCall {
  readonly chunks: Uint8Array[]
  readonly messages: Uint8Array[]
  readonly onMessage: ((message: Uint8Array) => void) | undefined
  readonly done: (result: SessionCallResult) => void
}

export interface SessionOptions {
  readonly path?: string
  readonly headers?: Readonly<Record<string, string>>
  readonly window?: number
}

/** One session: its socket and the calls that are still in flight. */
export class SessionClient {
  /**
   * Resolves with the status of the upgrade response. If the upgrade failed, the result also has
   * the response body.
   */
  readonly opened: Promise<{ readonly status: number; readonly body: string }>
  /** Resolves with the code and reason of the close frame, or with 1006 if none arrived. */
  readonly closed: Promise<{ readonly code: number; readonly reason: string }>
  readonly welcomes: quorate.session.Welcome.$Properties[] = []
  readonly drains: quorate.session.Drain.$Properties[] = []
  readonly texts: string[] = []
  /** The number of binary messages received. */
  messages = 0
  readonly #socket: Socket
  readonly #calls = new Map<number, InFlightCall>()
  #next = 1
  #queue: ICall[] = []
  #unparsed: Buffer = Buffer.alloc(0)
  #isUpgraded = false
  #onOpened: (response: { status: number; body: string }) => void = () => {}
  #onClosed: (end: { code: number; reason: string }) => void = () => {}

  constructor(port: number, { path = '/v3/session', headers = {}, window }: SessionOptions = {}) {
    this.opened = new Promise((resolve) => {
      this.#onOpened = resolve
    })
    this.closed = new Promise((resolve) => {
      this.#onClosed = resolve
    })
    this.#socket = connect({ port, host: '127.0.0.1' })
    this.#socket.setNoDelay(true)
    this.#socket.on('data', (bytes) => this.#onData(bytes))
    this.#socket.on('error', () => {})
    this.#socket.once('close', () => this.#onEnd())
    const headerLines = Object.entries(headers).map(([name, value]) => `${name}: ${value}\r\n`)
    this.#socket.write(
      `GET ${path} HTTP/1.1\r\nHost: 127.0.0.1:${port}\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n` +
        `Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: ${btoa('0123456789abcdef')}\r\n${headerLines.join('')}\r\n`,
    )
    if (window !== undefined) this.send({ hello: { version: 1, window } })
  }

  /** Makes a call. Resolves after its final response, or with code -1 if the session ends first. */
  call(
    method: number,
    request: Uint8Array = EMPTY,
    options: Omit<ICall, 'id' | 'method' | 'request'> = {},
    onMessage?: (message: Uint8Array) => void,
  ): Promise<SessionCallResult> & { readonly id: number } {
    const id = this.#next++
    const result = new Promise<SessionCallResult>((done) => {
      this.#calls.set(id, { chunks: [], messages: [], onMessage, done })
    })
    this.#queue.push({ ...options, id, method, request })
    if (this.#queue.length === 1) setImmediate(() => this.#flush())
    return Object.assign(result, { id })
  }

  /** Sends the queued calls, which must precede any message that refers to them. */
  #flush(): void {
    const calls = this.#queue
    if (calls.length === 0) return
    this.#queue = []
    this.send({ calls })
  }

  /** Sends a raw message. */
  send(message: quorate.session.ClientMessage.$Properties): void {
    this.#flush()
    this.sendBytes(ClientMessage.encode(message).finish())
  }

  sendBytes(payload: Uint8Array, opcode = 2): void {
    const { length } = payload
    const head =
      length < 126
        ? Buffer.of(128 + opcode, 128 + length)
        : length < 65536
          ? Buffer.of(128 + opcode, 254, length >> 8, length & 255)
          : Buffer.concat([Buffer.of(128 + opcode, 255), eightBytes(length)])
    this.#socket.write(Buffer.concat([head, Buffer.alloc(4), payload]))
  }

  /** Stops reading until `resume` is called. */
  pause(): void {
    this.#socket.pause()
  }

  resume(): void {
    this.#socket.resume()
  }

  /** Resets the connection, as if the client process had been killed. */
  cut(): void {
    this.#socket.resetAndDestroy()
  }

  #onData(bytes: Buffer): void {
    this.#unparsed = this.#unparsed.length === 0 ? bytes : Buffer.concat([this.#unparsed, bytes])
    if (!this.#isUpgraded) {
      const end = this.#unparsed.indexOf(HEAD_END)
      if (end < 0) return
      const status = Number(this.#unparsed.toString('latin1', 9, 12))
      const body = this.#unparsed.toString('utf8', end + HEAD_END.length)
      this.#onOpened({ status, body: status === 101 ? '' : body })
      if (status !== 101) {
        this.#socket.destroy()
        return
      }
      this.#isUpgraded = true
      this.#unparsed = this.#unparsed.subarray(end + HEAD_END.length)
    }
    while (this.#readFrame()) {}
  }

  #readFrame(): boolean {
    const bytes = this.#unparsed
    if (bytes.length < 2) return false
    const short = bytes[1] ?? 0
    const payloadStart = short < 126 ? 2 : short === 126 ? 4 : 10
    if (bytes.length < payloadStart) return false
    const length =
      short < 126 ? short : short === 126 ? bytes.readUInt16BE(2) : Number(bytes.readBigUInt64BE(2))
    if (bytes.length < payloadStart + length) return false
    const payload = bytes.subarray(payloadStart, payloadStart + length)
    this.#unparsed = bytes.subarray(payloadStart + length)
    const opcode = (bytes[0] ?? 0) & 15
    if (opcode === 2) this.#onMessage(payload)
    else if (opcode === 1) this.texts.push(payload.toString())
    else if (opcode === 8) {
      this.#onClosed({
        code: payload.length < 2 ? 1005 : payload.readUInt16BE(0),
        reason: payload.toString('utf8', 2),
      })
      this.sendBytes(payload.subarray(0, 2), 8)
      this.#socket.end()
    }
    return true
  }

  #onMessage(payload: Buffer): void {
    this.messages++
    const { welcome, responses, drain } = ServerMessage.decode(new Uint8Array(payload))
    if (welcome) this.welcomes.push(welcome)
    if (drain) this.drains.push(drain)
    for (const response of responses) this.#onResponse(response)
  }

  #onResponse(response: quorate.session.CallResponse.$Properties): void {
    const { call = 0, message, partial, more, code, text, unknown } = response
    const open = this.#calls.get(call ?? 0)
    if (open === undefined) throw new Error(`received a response for unknown call ${call}`)
    if (message && message.length > 0) open.chunks.push(message)
    if (partial) return
    if (open.chunks.length > 0) {
      const whole = new Uint8Array(Buffer.concat(open.chunks.splice(0)))
      if (open.onMessage === undefined) open.messages.push(whole)
      else open.onMessage(whole)
    }
    if (more) return
    this.#calls.delete(call ?? 0)
    open.done({
      code: code ?? 0,
      text: text ?? '',
      unknown: unknown ?? false,
      messages: open.messages,
    })
  }

  #onEnd(): void {
    this.#onOpened({ status: 0, body: '' })
    this.#onClosed({ code: 1006, reason: '' })
    for (const { done, messages } of this.#calls.values())
      done({ code: -1, text: 'the session has ended', unknown: true, messages })
    this.#calls.clear()
  }
}

function eightBytes(n: number): Buffer {
  const bytes = Buffer.alloc(8)
  bytes.writeBigUInt64BE(BigInt(n))
  return bytes
}
