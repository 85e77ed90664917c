/**
 * Byte-level watch clients. They expose chunk boundaries, and let a test stop reading or disconnect
 * abruptly.
 */
import { connect, type Socket } from 'node:net'
import { b64 } from '../../harness/encoding.ts'
import { waitFor } from '../../harness/processes.ts'
import { WAIT_MS } from './server.ts'

export interface WatchMessage {
  readonly result?: {
    readonly watch_id?: string
    readonly created?: boolean
    readonly canceled?: boolean
    readonly events?: {
      readonly type?: string
      readonly kv: { readonly key: string; readonly mod_revision: string }
    }[]
  }
  readonly error?: { readonly code: number; readonly message: string }
}

export const watchRequest = (key: string, fields: Record<string, unknown> = {}): string =>
  JSON.stringify({ create_request: { key: b64(key), ...fields } })

/** Opens a connection and writes `head`. */
function dial(url: string, head: string): Promise<Socket> {
  const { hostname, port } = new URL(url)
  return new Promise((resolve, reject) => {
    const socket = connect(Number(port), hostname, () => {
      socket.write(head)
      resolve(socket)
    })
    socket.once('error', reject)
    socket.on('error', () => {})
  })
}

/** Appends `path` to the path of `url`, which may be a member's URL. */
function pathOf(url: string, path = '/v3/watch'): string {
  return `${new URL(url).pathname.replace(/\/$/, '')}${path}`
}

/** The bytes that a connection has received but that have not been parsed yet. */
class Inbox {
  #bytes = Buffer.alloc(0)
  readonly socket: Socket

  constructor(socket: Socket) {
    this.socket = socket
    socket.on('data', (bytes) => {
      this.#chunks.push(bytes)
    })
  }

  readonly #chunks: Buffer[] = []

  get bytes(): Buffer {
    if (this.#chunks.length > 0)
      this.#bytes = Buffer.concat([this.#bytes, ...this.#chunks.splice(0)])
    return this.#bytes
  }

  consume(n: number): Buffer {
    const consumed = this.bytes.subarray(0, n)
    this.#bytes = this.#bytes.subarray(n)
    return consumed
  }
}

/** The client side of a watch stream. */
export interface RawWatch {
  readonly socket: Socket
  /** Returns the complete HTTP chunks or WebSocket messages received so far. */
  received(): readonly string[]
  send(request: string): void
}

function rawWatch(
  socket: Socket,
  next: () => string | null,
  send: (request: string) => void,
): RawWatch {
  const messages: string[] = []
  return {
    socket,
    received() {
      for (let message = next(); message !== null; message = next()) messages.push(message)
      return messages
    },
    send,
  }
}

/**
 * Opens a watch, or another line-delimited stream, with a POST. If `open` is true, the request body
 * stays open and `send` appends a chunk to it.
 */
export async function postWatch(
  url: string,
  body: string,
  { open = false, path = '/v3/watch' } = {},
): Promise<RawWatch> {
  const chunk = (text: string): string => `${Buffer.byteLength(text).toString(16)}\r\n${text}\r\n`
  const framing = open ? 'Transfer-Encoding: chunked' : `Content-Length: ${Buffer.byteLength(body)}`
  const head = `POST ${pathOf(url, path)} HTTP/1.1\r\nHost: ${new URL(url).host}\r\n${framing}\r\n\r\n`
  const socket = await dial(url, head + (open ? chunk(body) : body))
  const inbox = new Inbox(socket)
  let hasHead = false
  const next = (): string | null => {
    const { bytes } = inbox
    if (!hasHead) {
      const end = bytes.indexOf('\r\n\r\n')
      if (end < 0) return null
      const status = inbox.consume(end + 4).toString('latin1')
      if (!/^HTTP\/1.1 200 /.test(status)) throw new Error(status)
      hasHead = true
      return next()
    }
    const line = bytes.indexOf('\r\n')
    if (line < 0) return null
    const size = Number.parseInt(bytes.subarray(0, line).toString('latin1'), 16)
    if (bytes.length < line + 2 + size + 2) return null
    inbox.consume(line + 2)
    const text = inbox.consume(size).toString()
    inbox.consume(2)
    return text
  }
  return rawWatch(socket, next, (text) => socket.write(chunk(text)))
}

/** Opens a watch stream over a WebSocket. */
export function socketWatch(url: string, ...requests: string[]): Promise<RawWatch> {
  return openSocket(url, pathOf(url), requests)
}

/** Opens a lease keepalive stream over a WebSocket. */
export function keepAliveSocket(url: string): Promise<RawWatch> {
  return openSocket(url, pathOf(url, '/v3/lease/keepalive'), [])
}

async function openSocket(
  url: string,
  path: string,
  requests: readonly string[],
): Promise<RawWatch> {
  const head = [
    `GET ${path} HTTP/1.1`,
    `Host: ${new URL(url).host}`,
    'Connection: Upgrade',
    'Upgrade: websocket',
    'Sec-WebSocket-Version: 13',
    `Sec-WebSocket-Key: ${b64('0123456789abcdef')}`,
  ]
  const socket = await dial(url, `${head.join('\r\n')}\r\n\r\n`)
  const inbox = new Inbox(socket)
  const upgraded = await waitFor(() => inbox.bytes.includes('\r\n\r\n'), WAIT_MS)
  const status = inbox.consume(inbox.bytes.indexOf('\r\n\r\n') + 4).toString('latin1')
  if (!upgraded || !/^HTTP\/1.1 101 /.test(status))
    throw new Error(`WebSocket upgrade failed: ${status}`)
  const next = (): string | null => {
    const { bytes } = inbox
    if (bytes.length < 2) return null
    const lengthField = (bytes[1] as number) & 127
    const headerSize = lengthField < 126 ? 2 : lengthField === 126 ? 4 : 10
    if (bytes.length < headerSize) return null
    const size =
      lengthField < 126
        ? lengthField
        : lengthField === 126
          ? bytes.readUInt16BE(2)
          : Number(bytes.readBigUInt64BE(2))
    if (bytes.length < headerSize + size) return null
    inbox.consume(headerSize)
    return inbox.consume(size).toString()
  }
  const send = (request: string): void => {
    const payload = Buffer.from(request)
    const length = payload.length < 126 ? Buffer.of(128 + payload.length) : Buffer.alloc(3)
    if (payload.length >= 126) {
      length[0] = 128 + 126
      length.writeUInt16BE(payload.length, 1)
    }
    // An all-zero mask leaves the payload unchanged.
    socket.write(Buffer.concat([Buffer.of(0x81), length, Buffer.alloc(4), payload]))
  }
  for (const request of requests) send(request)
  return rawWatch(socket, next, send)
}

/** Returns the revision and key of each event, in arrival order, grouped by watch ID. */
export function eventsOf(messages: readonly string[]): Record<string, string[]> {
  const events: Record<string, string[]> = {}
  for (const text of messages) {
    const { result } = JSON.parse(text) as WatchMessage
    for (const { kv } of result?.events ?? []) {
      const watch = result?.watch_id ?? '0'
      events[watch] ??= []
      events[watch].push(`${kv.mod_revision} ${Buffer.from(kv.key, 'base64')}`)
    }
  }
  return events
}
