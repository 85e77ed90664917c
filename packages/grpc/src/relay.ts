/**
 * Relays the HTTP requests that no session carries. They are passed on one by one, so that each
 * names its client's address, counts toward the limits, and can finish during a shutdown.
 */
import {
  createServer,
  type IncomingMessage,
  type Server,
  ServerResponse,
  STATUS_CODES,
} from 'node:http'
import type { IncomingHttpHeaders, ServerHttp2Stream } from 'node:http2'
import type { Socket } from 'node:net'
import { isGone } from './call.ts'
import { type Client, clientOf } from './client.ts'
import { Exchange, type Header, pairsOf, type RefusalOf, type Request } from './exchange.ts'
import { guard } from './guard.ts'
import { join, LEFT_MS, leave } from './port.ts'
import type { Peer } from './server.ts'
import type { Link } from './upstream.ts'

/** workerd's own limit. */
const MAX_HEADER_BYTES = 128 * 1024
/** Node parses pipelined requests without backpressure. Beyond this the connection is closed. */
const MAX_PIPELINED = 1024
const REQUEST_LINE = /^[A-Za-z]+ \S+ HTTP\/1\.[01]\r\n/

/** An HTTP/1.1 connection. */
interface Connection {
  readonly client: Client
  /** The user that its certificate names, or null. */
  readonly user: string | null
  /** Requests that have no complete response yet. */
  pending: number
  /** The response that is being written, or was written last. */
  response?: ServerResponse
}

/** The HTTP/1.1 connections of clients, and the requests in flight. */
export class Relay {
  readonly #link: Link
  readonly #userOf: (socket: Socket) => string | null
  readonly #refusalOf: RefusalOf
  readonly #server: Server
  readonly #connections = new Map<Socket, Connection>()
  readonly #exchanges = new Set<Exchange>()
  #isDraining = false

  constructor(link: Link, userOf: (socket: Socket) => string | null, refusalOf: RefusalOf) {
    this.#link = link
    this.#userOf = userOf
    this.#refusalOf = refusalOf
    // A request takes as long as it takes: a stream of keepalives is one.
    const patient = { requestTimeout: 0, keepAliveTimeout: 0 }
    const options = { ...patient, maxHeaderSize: MAX_HEADER_BYTES, requireHostHeader: false }
    this.#server = Object.assign(createServer(options), { httpAllowHalfOpen: true })
    // Older versions of Node drop headers beyond this count but still frame the body by them, so
    // the cluster would read the body as another request. MAX_HEADER_BYTES bounds the count.
    this.#server.maxHeadersCount = 0
    this.#server.on('request', (request, response) => {
      closeOnFailure(request.socket, () => this.#onRequest(request, response))()
    })
    this.#server.on('upgrade', (request, socket: Socket, head) => {
      closeOnFailure(socket, () => this.#onUpgrade(request, socket, head))()
    })
    this.#server.on('connect', (_, socket: Socket) => this.#reject(socket, 400))
    this.#server.on('clientError', (error, socket: Socket) => this.#reject(socket, statusOf(error)))
    // Only a half-closed connection has a timeout.
    this.#server.on('timeout', (socket: Socket) => {
      if (socket.writableLength === 0) socket.destroy()
    })
  }

  /** Serves a connection that speaks HTTP/1.1. `read`: the bytes already read from it. */
  accept(socket: Socket, read?: Buffer): void {
    if (socket.destroyed) return
    const connection = { client: clientOf(socket), user: this.#userOf(socket), pending: 0 }
    this.#connections.set(socket, connection)
    socket.once('close', () => this.#connections.delete(socket))
    this.#parse(socket, read)
    if (socket.readableEnded) socket.setTimeout(LEFT_MS)
    else socket.once('end', () => socket.setTimeout(LEFT_MS))
  }

  #parse(socket: Socket, read?: Buffer): void {
    this.#server.emit('connection', socket)
    socket.resume()
    // The socket may have ended, and `unshift` would then throw.
    if (read?.length) socket.emit('data', read)
  }

  /** From now on, each connection is closed after its current request. */
  drain(): void {
    this.#isDraining = true
  }

  /** Closes idle connections, and ends the requests that would never end by themselves. */
  endStreams(): void {
    for (const [socket, { pending }] of this.#connections) if (pending === 0) leave(socket)
    for (const exchange of this.#exchanges) exchange.endIfStream()
  }

  /** A request by HTTP/2. */
  onStream(stream: ServerHttp2Stream, headers: IncomingHttpHeaders, peer: Peer): void {
    const { ':method': method, ':path': path, ':authority': host } = headers
    // By HTTP/1.1 Node says so itself.
    if (headers.expect === '100-continue') stream.additionalHeaders({ ':status': 100 })
    const all = Object.entries(host === undefined ? headers : { ...headers, host })
    this.#pass({
      method: String(method),
      path: String(path),
      headers: all.flatMap(([name, values = []]) => [values].flat().map((v): Header => [name, v])),
      peer,
      body: stream,
      isChunked: !stream.endAfterHeaders && headers['content-length'] === undefined,
      response: stream,
      respond: (status, headers) => {
        const byName = new Map<string, string[]>()
        for (const [name, value] of headers)
          byName.set(name.toLowerCase(), [...(byName.get(name.toLowerCase()) ?? []), value])
        if (!isGone(stream)) stream.respond({ ':status': status, ...Object.fromEntries(byName) })
      },
    })
  }

  /** Responds to bytes that are not a request to relay, and closes the connection. */
  #reject(socket: Socket, status: number): void {
    if (socket.writableEnded) return
    const { pending = 0, response } = this.#connections.get(socket) ?? {}
    // The client must not take this for the response to an earlier request.
    const isBusy = pending > 0 && (response?.headersSent || response?.req.complete)
    if (isBusy || !socket.writable) socket.destroy()
    else {
      const headers = 'Content-Length: 0\r\nConnection: close'
      socket.write(`HTTP/1.1 ${status} ${STATUS_CODES[status]}\r\n${headers}\r\n\r\n`)
      leave(socket)
    }
  }

  #onRequest(request: IncomingMessage, response: ServerResponse): void {
    const { socket } = request
    const connection = this.#connections.get(socket)
    if (connection === undefined || socket.writableEnded) return
    if (++connection.pending > MAX_PIPELINED) {
      socket.destroy()
      return
    }
    response.once('close', () => {
      if (--connection.pending === 0 && (this.#isDraining || socket.readableEnded)) leave(socket)
    })
    const pass = closeOnFailure(socket, () => {
      connection.response = response
      this.#pass(this.#read(request, response, connection))
    })
    // A pipelined request starts when the one before it is complete.
    if (response.socket === null) response.once('socket', pass)
    else pass()
  }

  #onUpgrade(request: IncomingMessage, socket: Socket, head: Buffer): void {
    const connection = this.#connections.get(socket)
    if (connection === undefined || connection.pending > 0 || socket.writableEnded) {
      socket.destroy()
      return
    }
    // Bytes that arrive from now on must wait for their next reader.
    socket.pause()
    const { method, url, httpVersion, headers } = request
    if (method !== 'GET' || headers.upgrade?.toLowerCase() !== 'websocket') {
      // Some clients offer to switch to HTTP/2. Parse the request again without the offer.
      const lines = pairsOf(request.rawHeaders)
        .filter(([name]) => name.toLowerCase() !== 'upgrade')
        .map(([name, value]) => `${name}: ${value}\r\n`)
      const text = `${method} ${url} HTTP/${httpVersion}\r\n${lines.join('')}\r\n`
      const bytes = Buffer.concat([Buffer.from(text, 'latin1'), head])
      process.nextTick(closeOnFailure(socket, () => this.#parse(socket, bytes)))
      return
    }
    connection.pending++
    const response = new ServerResponse(request)
    response.shouldKeepAlive = false
    response.assignSocket(socket)
    // If the cluster rejects the upgrade, the client's later bytes must not reach it unparsed.
    response.once('finish', () => leave(socket))
    socket.on('drain', () => response.emit('drain'))
    const onUpgrade: Request['onUpgrade'] = ({ rawHeaders }, server, first) => {
      const lines = pairsOf(rawHeaders).map(([name, value]) => `${name}: ${value}\r\n`)
      socket.write(`HTTP/1.1 101 Switching Protocols\r\n${lines.join('')}\r\n`, 'latin1')
      socket.write(first)
      server.write(head)
      join(socket, server)
    }
    this.#pass({ ...this.#read(request, response, connection), onUpgrade })
  }

  #read(request: IncomingMessage, response: ServerResponse, peer: Peer): Request {
    const { method = '', url: path = '', headers, httpVersion } = request
    response.sendDate = false
    return {
      method,
      path,
      headers: pairsOf(request.rawHeaders),
      peer,
      body: request,
      isChunked: headers['transfer-encoding'] !== undefined,
      response,
      respond: (status, headers) => {
        if (this.#isDraining) response.shouldKeepAlive = false
        // It is the default, and a response by session does not have it either.
        if (response.shouldKeepAlive && httpVersion === '1.1') response.removeHeader('connection')
        response.writeHead(status, headers.flat())
        if (!headers.some(([name]) => /^content-length$/i.test(name))) response.flushHeaders()
      },
    }
  }

  #pass(request: Request): void {
    const exchange = new Exchange(this.#link, request)
    this.#exchanges.add(exchange)
    request.response.once('close', () => this.#exchanges.delete(exchange))
    exchange.start(this.#refusalOf)
  }
}

/** The status for an error of Node's HTTP parser. An unknown method gets 501, as from etcd. */
function statusOf({ code, rawPacket }: Error & { code?: string; rawPacket?: Buffer }): number {
  if (code === 'HPE_HEADER_OVERFLOW') return 431
  return code === 'HPE_INVALID_METHOD' && REQUEST_LINE.test(String(rawPacket)) ? 501 : 400
}

function closeOnFailure(socket: Socket, work: () => void): () => void {
  return guard(work, () => socket.destroy())
}
