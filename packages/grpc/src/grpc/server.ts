/**
 * A gRPC server built on Node's HTTP/2 module. It behaves like grpc-go, which etcd uses. grpc-js is
 * not suitable because its error texts differ, it rejects timeouts above 24 days, and it does not
 * rate limit client pings.
 */
import {
  constants,
  createServer,
  type Http2Server,
  type IncomingHttpHeaders,
  type ServerHttp2Session,
  type ServerHttp2Stream,
} from 'node:http2'
import type { Socket } from 'node:net'
import { type Client, clientOf } from '../client.ts'
import { guard, statusOfFailure } from '../guard.ts'
import type { HttpServer } from '../http/server.ts'
import { Code, OK, STOPPED, type Status, StatusError } from '../status.ts'
import type { Clusters } from '../upstream/cluster.ts'
import { isForwarded } from '../upstream/forwarded.ts'
import { GrpcCall, sendTrailersOnly, TIMEOUT_HEADER } from './call.ts'
import { dispatch } from './dispatch.ts'
import { type Keepalive, Pings, pingClient } from './pings.ts'

/** The flow-control windows in bytes, per stream and per connection. */
const [STREAM_WINDOW_BYTES, CONNECTION_WINDOW_BYTES] = [1024 * 1024, 16 * 1024 * 1024]

/** Options for HTTP/2 connections. */
export interface ConnectionOptions {
  readonly keepalive?: Keepalive
  /**
   * etcd's `--max-concurrent-streams`: the maximum number of calls per connection. If 0 or omitted,
   * there is no limit.
   */
  readonly maxConcurrentStreams?: number
}

interface Options extends ConnectionOptions {
  readonly clientCertAuth: boolean
  /** Serves the requests that are not gRPC. If null, they are rejected. */
  readonly http: HttpServer | null
}

/** Serves gRPC calls, and tracks the open HTTP/2 connections and their calls. */
export class GrpcServer {
  readonly #server: Http2Server
  readonly #clusters: Clusters
  readonly #options: Options
  readonly #connections = new Set<ServerHttp2Session>()
  readonly #calls = new Set<GrpcCall>()
  #isDraining = false

  constructor(clusters: Clusters, options: Options) {
    this.#clusters = clusters
    this.#options = options
    const maxConcurrentStreams = options.maxConcurrentStreams || 2 ** 32 - 1
    this.#server = createServer({
      settings: { initialWindowSize: STREAM_WINDOW_BYTES, maxConcurrentStreams },
      // In megabytes. Node rejects new streams above this limit, and one connection may need 10,000
      // streams.
      maxSessionMemory: 1000,
      // A client may cancel many watches or locks at once.
      streamResetBurst: 20_000,
      streamResetRate: 1000,
    })
    this.#server.on('session', (connection) => {
      guard(
        () => this.#onConnection(connection),
        () => connection.destroy(),
      )()
    })
    // Ignored, because a close event for the stream or the connection follows.
    this.#server.on('sessionError', () => {})
  }

  /** Serves a connection that speaks HTTP/2. */
  accept(socket: Socket): void {
    // Treat a half-close as a disconnect and end the client's calls. It means that the client is
    // gone, for example because it was killed.
    socket.allowHalfOpen = false
    this.#server.emit('connection', socket)
  }

  /** Sends GOAWAY. Each connection closes when its calls have ended. */
  drain(): void {
    this.#isDraining = true
    for (const connection of this.#connections) connection.close()
  }

  /** Ends all open-ended calls, such as watches, with a retryable error. */
  endStreams(): void {
    for (const call of this.#calls) if (call.isOpenEnded) call.end(STOPPED)
  }

  /** Closes all connections immediately. */
  close(): void {
    for (const connection of this.#connections) connection.destroy()
  }

  #onConnection(connection: ServerHttp2Session): void {
    const { keepalive = {}, clientCertAuth } = this.#options
    const client = clientOf(connection.socket, clientCertAuth)
    const pings = new Pings(keepalive)
    this.#connections.add(connection)
    connection.once('close', () => this.#connections.delete(connection))
    connection.setLocalWindowSize(CONNECTION_WINDOW_BYTES)
    connection.on('stream', (stream, headers) => {
      // Ignored, because the close event follows and ends the call.
      stream.on('error', () => {})
      this.#onStream(stream, headers, client, pings).catch((error: unknown) =>
        stream.destroy(new StatusError(statusOfFailure(error))),
      )
    })
    connection.on('ping', () => {
      if (pings.isTooMany(Date.now()) && !connection.destroyed) {
        connection.goaway(constants.NGHTTP2_ENHANCE_YOUR_CALM, 0, Buffer.from('too_many_pings'))
        connection.destroy()
      }
    })
    pingClient(connection, keepalive)
    if (this.#isDraining) connection.close()
  }

  /** Serves one call from its headers to its status. */
  async #onStream(
    stream: ServerHttp2Stream,
    headers: IncomingHttpHeaders,
    client: Client,
    pings: Pings,
  ): Promise<void> {
    const { http } = this.#options
    if (http !== null && !headers['content-type']?.includes('application/grpc'))
      return http.relayStream(stream, headers, client)
    const invalid = checkHeaders(headers)
    if (invalid !== null) return sendTrailersOnly(stream, invalid, invalid.httpStatus)

    const cluster = isForwarded(headers) ? this.#clusters.forwarded : this.#clusters.direct
    const call = new GrpcCall(stream, headers, client, pings)
    this.#calls.add(call)
    try {
      await dispatch(call, cluster)
      call.end(OK)
    } catch (error) {
      if (!call.signal.aborted) call.end(statusOfFailure(error))
    } finally {
      this.#calls.delete(call)
    }
  }
}

/** Returns an error if the headers are not valid for a gRPC call, and otherwise null. */
function checkHeaders(headers: IncomingHttpHeaders): (Status & { httpStatus: number }) | null {
  const type = headers['content-type'] ?? ''
  if (!/^application\/grpc($|[+;])/i.test(type)) {
    const text = `invalid gRPC request content-type ${JSON.stringify(type)}`
    return { code: Code.InvalidArgument, text, httpStatus: 415 }
  }
  const timeout = headers['grpc-timeout']
  if (timeout !== undefined && !TIMEOUT_HEADER.test(String(timeout))) {
    const text = `malformed grpc-timeout: transport: timeout unit is not recognized: ${JSON.stringify(timeout)}`
    return { code: Code.Internal, text, httpStatus: 400 }
  }
  const method = headers[':method']
  if (method === 'POST') return null
  const text = `Received a HEADERS frame with :method ${JSON.stringify(method)} which should be POST`
  return { code: Code.Internal, text, httpStatus: 405 }
}
