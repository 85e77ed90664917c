/**
 * The HTTP side of the proxy, built on `node:http`. Frequent JSON calls are sent over a session
 * (json-call.ts). All other requests are relayed one by one (exchange.ts). This way, each request
 * carries its client's address, counts toward the limits, and can finish during a shutdown.
 */
import { once } from 'node:events'
import {
  createServer,
  type IncomingMessage,
  type Server,
  ServerResponse,
  STATUS_CODES,
} from 'node:http'
import type { IncomingHttpHeaders, ServerHttp2Stream } from 'node:http2'
import type { Socket } from 'node:net'
import { type Client, clientOf } from '../client.ts'
import { isGone } from '../grpc/call.ts'
import { guard, statusOfFailure } from '../guard.ts'
import { closeGracefully, HALF_CLOSED_MS, tunnel } from '../listener.ts'
import type { Clusters } from '../upstream/cluster.ts'
import { Exchange, type Header, pairsOf, type Request } from './exchange.ts'
import { frequentRpcOf, serveJsonCall } from './json-call.ts'

/** workerd's own limit. */
const MAX_HEADER_BYTES = 128 * 1024
/**
 * Close a connection that has more than this many pipelined requests. The limit is needed because
 * Node parses pipelined requests without backpressure.
 */
const MAX_PIPELINED = 1024
const REQUEST_LINE = /^[A-Za-z]+ \S+ HTTP\/1\.[01]\r\n/

/** An HTTP/1.1 connection. */
interface Connection {
  readonly client: Client
  /** Aborted when the connection closes, which is how an HTTP/1.1 client cancels. */
  readonly signal: AbortSignal
  /** Requests that have no complete response yet. */
  pending: number
  /** The response that is being written, or was written last. */
  response?: ServerResponse
}

/**
 * Serves HTTP requests, and tracks the clients' HTTP/1.1 connections and the requests in flight.
 */
export class HttpServer {
  readonly #clusters: Clusters
  readonly #clientCertAuth: boolean
  /** Whether frequent JSON calls are sent over sessions. */
  readonly #usesSessions: boolean
  readonly #server: Server
  readonly #connections = new Map<Socket, Connection>()
  readonly #exchanges = new Set<Exchange>()
  #isDraining = false

  constructor(clusters: Clusters, clientCertAuth: boolean) {
    this.#clusters = clusters
    this.#clientCertAuth = clientCertAuth
    const { isLocal, upstream } = clusters.direct.link
    const isPlain = upstream.socketPath !== undefined || upstream.url.protocol === 'http:'
    this.#usesSessions = isLocal && isPlain && upstream.url.pathname === '/' && !clientCertAuth
    // Disable timeouts, because a keepalive stream is a single long-running request.
    const timeouts = { requestTimeout: 0, keepAliveTimeout: 0 }
    const options = { ...timeouts, maxHeaderSize: MAX_HEADER_BYTES, requireHostHeader: false }
    this.#server = Object.assign(createServer(options), { httpAllowHalfOpen: true })
    // Remove the limit on the number of headers. Older versions of Node drop the headers beyond the
    // limit but still use them to frame the body, so the cluster would read the body as another
    // request. MAX_HEADER_BYTES still bounds the number of headers.
    this.#server.maxHeadersCount = 0
    this.#server.on('request', (request, response) => {
      const { socket } = request
      this.#onRequest(request, response).catch((error: unknown) => {
        // Log the error, unless it was caused by a disconnect.
        if (!socket.destroyed) statusOfFailure(error)
        socket.destroy()
      })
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

  /** Serves a connection that speaks HTTP/1.1. */
  accept(socket: Socket): void {
    if (socket.destroyed) return
    const closed = new AbortController()
    const client = clientOf(socket, this.#clientCertAuth)
    this.#connections.set(socket, { client, signal: closed.signal, pending: 0 })
    socket.once('close', () => {
      this.#connections.delete(socket)
      closed.abort()
    })
    socket.once('end', () => socket.setTimeout(HALF_CLOSED_MS))
    this.#parse(socket)
  }

  /** Hands a connection to Node's parser, starting with the bytes in `read`. */
  #parse(socket: Socket, read?: Buffer): void {
    this.#server.emit('connection', socket)
    socket.resume()
    // Emit the bytes directly, because `unshift` throws if the socket has already ended.
    if (read?.length) socket.emit('data', read)
  }

  /** From now on, each connection is closed after its current request. */
  drain(): void {
    this.#isDraining = true
    for (const { response } of this.#connections.values())
      if (response !== undefined) closeAfter(response)
  }

  /** Closes idle connections, and ends open-ended requests such as watches. */
  endStreams(): void {
    for (const [socket, { pending }] of this.#connections)
      if (pending === 0) closeGracefully(socket)
    for (const exchange of this.#exchanges) exchange.endIfStream()
  }

  /** Relays an HTTP/2 request that is not gRPC. */
  relayStream(stream: ServerHttp2Stream, headers: IncomingHttpHeaders, client: Client): void {
    const { ':method': method, ':path': path, ':authority': host } = headers
    // Node sends 100 Continue automatically for HTTP/1.1, but not for HTTP/2.
    if (headers.expect === '100-continue') stream.additionalHeaders({ ':status': 100 })
    const all = Object.entries(host === undefined ? headers : { ...headers, host })
    this.#relay({
      method: String(method),
      path: String(path),
      headers: all.flatMap(([name, values = []]) => [values].flat().map((v): Header => [name, v])),
      client,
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

  /** Responds to an invalid or unsupported request with `status`, and closes the connection. */
  #reject(socket: Socket, status: number): void {
    if (socket.writableEnded) return
    const { pending = 0, response } = this.#connections.get(socket) ?? {}
    // If an earlier request is still pending, close without responding. The client would mistake
    // the error for the response to that request.
    const isBusy = pending > 0 && (response?.headersSent || response?.req.complete)
    if (isBusy || !socket.writable) socket.destroy()
    else {
      const headers = 'Content-Length: 0\r\nConnection: close'
      socket.write(`HTTP/1.1 ${status} ${STATUS_CODES[status]}\r\n${headers}\r\n\r\n`)
      closeGracefully(socket)
    }
  }

  async #onRequest(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { socket } = request
    const connection = this.#connections.get(socket)
    if (connection === undefined || socket.writableEnded) return
    if (++connection.pending > MAX_PIPELINED) return void socket.destroy()
    response.on('close', () => {
      if (--connection.pending === 0 && (this.#isDraining || socket.readableEnded))
        closeGracefully(socket)
    })
    // A pipelined request starts when the one before it is complete.
    if (response.socket === null) await once(response, 'socket')
    connection.response = response
    // The cluster's responses have no Date header, and keep-alive is the default in HTTP/1.1.
    response.sendDate = false
    if (this.#isDraining) closeAfter(response)
    else if (response.shouldKeepAlive && request.httpVersion === '1.1')
      response.removeHeader('connection')

    const rpc = this.#usesSessions ? frequentRpcOf(request) : null
    if (rpc === null) return this.#relay(relayedRequest(request, response, connection.client))
    const bodyStart = await serveJsonCall(rpc, request, response, connection, this.#clusters)
    if (bodyStart === null || socket.destroyed) return
    this.#relay({ ...relayedRequest(request, response, connection.client), bodyStart })
  }

  #onUpgrade(request: IncomingMessage, socket: Socket, head: Buffer): void {
    const connection = this.#connections.get(socket)
    if (connection === undefined || connection.pending > 0 || socket.writableEnded) {
      socket.destroy()
      return
    }
    // Pause the socket, so that no bytes are lost before the next reader is attached.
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
    response.sendDate = false
    response.shouldKeepAlive = false
    response.assignSocket(socket)
    // If the cluster rejects the upgrade, the client's later bytes must not reach it unparsed.
    response.once('finish', () => closeGracefully(socket))
    socket.on('drain', () => response.emit('drain'))
    const onUpgrade: Request['onUpgrade'] = ({ rawHeaders }, server, first) => {
      const lines = pairsOf(rawHeaders).map(([name, value]) => `${name}: ${value}\r\n`)
      socket.write(`HTTP/1.1 101 Switching Protocols\r\n${lines.join('')}\r\n`, 'latin1')
      socket.write(first)
      server.write(head)
      tunnel(socket, server)
    }
    this.#relay({ ...relayedRequest(request, response, connection.client), onUpgrade })
  }

  #relay(request: Request): void {
    const exchange = new Exchange(this.#clusters.direct, request)
    this.#exchanges.add(exchange)
    request.response.once('close', () => this.#exchanges.delete(exchange))
    exchange.start()
  }
}

function relayedRequest(
  request: IncomingMessage,
  response: ServerResponse,
  client: Client,
): Request {
  return {
    method: request.method ?? '',
    path: request.url ?? '',
    headers: pairsOf(request.rawHeaders),
    client,
    body: request,
    isChunked: request.headers['transfer-encoding'] !== undefined,
    response,
    respond: (status, headers) => {
      for (const [name, value] of headers) response.appendHeader(name, value)
      response.writeHead(status)
      if (!response.hasHeader('content-length')) response.flushHeaders()
    },
  }
}

/** Sets `Connection: close` on the response, unless its headers have already been sent. */
function closeAfter(response: ServerResponse): void {
  if (!response.headersSent) response.setHeader('Connection', 'close')
}

/**
 * Returns the HTTP status for an error from Node's HTTP parser. As in etcd, an unknown method gets
 * 501.
 */
function statusOf({ code, rawPacket }: Error & { code?: string; rawPacket?: Buffer }): number {
  if (code === 'HPE_HEADER_OVERFLOW') return 431
  return code === 'HPE_INVALID_METHOD' && REQUEST_LINE.test(String(rawPacket)) ? 501 : 400
}

function closeOnFailure(socket: Socket, callback: () => void): () => void {
  return guard(callback, () => socket.destroy())
}
