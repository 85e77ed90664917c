/**
 * gRPC over Node's HTTP/2, with the refusals of grpc-go, which is what etcd speaks. (grpc-js has
 * other words, takes no timeout above 24 days, and lets a client ping as often as it likes.)
 */
import {
  constants,
  createServer,
  type Http2Server,
  type Http2Session,
  type IncomingHttpHeaders,
  type ServerHttp2Session,
  type ServerHttp2Stream,
} from 'node:http2'
import type { Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import { type Connection, GrpcCall, refuse } from './call.ts'
import { type Client, clientOf } from './client.ts'
import { guard } from './guard.ts'
import { type Keepalive, Pings, pingClient } from './pings.ts'
import { Code, STOPPED, type Status, StatusError } from './status.ts'

/** Bytes of a client's message: etcd's --max-request-bytes and 512 KiB. */
const MAX_MESSAGE_BYTES = 2 * 1024 * 1024
/** Bytes of one stream that a client may send before they are read. */
const STREAM_WINDOW_BYTES = 1024 * 1024
/** Bytes of all streams of a connection, likewise. */
const CONNECTION_WINDOW_BYTES = 16 * 1024 * 1024

/** Serves one call from its first message on. */
export type Handler = (call: GrpcCall) => void

/** By service, then by method: `etcdserverpb.KV`, `Range`. */
export type Services = Readonly<Record<string, Readonly<Record<string, Handler>>>>

/** The other end of a connection. */
export interface Peer {
  readonly client: Client
  /** The user from the client certificate, or null. */
  readonly user: string | null
}

/** Rules for HTTP/2 connections. */
export interface ConnectionOptions {
  readonly keepalive?: Keepalive
  /** etcd's `--max-concurrent-streams`: calls per connection. 0 or absent: no limit. */
  readonly maxConcurrentStreams?: number
}

interface Options extends ConnectionOptions {
  /** Returns the user from a connection's client certificate, or null. */
  readonly userOf?: (socket: Socket) => string | null
  /** Serves a request that is not gRPC. Without it, such a request is rejected. */
  readonly other?: (stream: ServerHttp2Stream, headers: IncomingHttpHeaders, peer: Peer) => void
}

/** Guards the HTTP/2 connections that are open. */
export class GrpcServer {
  readonly #http: Http2Server
  readonly #services: Services
  readonly #options: Options
  readonly #connections = new Map<Http2Session, Connection>()
  #isDraining = false

  constructor(services: Services, options: Options = {}) {
    this.#services = services
    this.#options = options
    const maxConcurrentStreams = options.maxConcurrentStreams || 2 ** 32 - 1
    this.#http = createServer({
      settings: { initialWindowSize: STREAM_WINDOW_BYTES, maxConcurrentStreams },
      // Megabytes, above which a connection gets no more streams: ten thousand need some.
      maxSessionMemory: 1000,
      // A client may give up many watches or locks at once.
      streamResetBurst: 20_000,
      streamResetRate: 1000,
    })
    this.#http.on('session', (session) => {
      guard(
        () => this.#onSession(session),
        () => session.destroy(),
      )()
    })
    this.#http.on('stream', (stream, headers) => {
      // Its close event follows, and ends the call.
      stream.on('error', () => {})
      guard(
        () => this.#onStream(stream, headers),
        (status) => stream.destroy(new StatusError(status)),
      )()
    })
    // The stream or the connection is closed by then, and that is heard of.
    this.#http.on('sessionError', () => {})
  }

  /** A connection that speaks HTTP/2 from its next byte on. */
  accept(socket: Duplex): void {
    // Who sends no more has left, as a client does whose process was killed: its calls end, too.
    socket.allowHalfOpen = false
    this.#http.emit('connection', socket)
  }

  /** Sends GOAWAY. Each connection closes when its calls have ended. */
  drain(): void {
    this.#isDraining = true
    for (const session of this.#connections.keys()) session.close()
  }

  /** Ends the calls that would never end by themselves, with a retryable error. */
  endStreams(): void {
    for (const { openEnded } of this.#connections.values())
      for (const call of openEnded) call.fail(STOPPED)
  }

  /** Takes no new calls, and cuts those that are open. */
  close(): void {
    for (const session of this.#connections.keys()) session.destroy()
  }

  #onSession(session: ServerHttp2Session): void {
    const { keepalive = {}, userOf } = this.#options
    const socket = session.socket as Socket
    const pings = new Pings(keepalive)
    const peer = { client: clientOf(socket), user: userOf?.(socket) ?? null }
    this.#connections.set(session, { ...peer, pings, openEnded: new Set() })
    session.once('close', () => this.#connections.delete(session))
    session.setLocalWindowSize(CONNECTION_WINDOW_BYTES)
    session.on('ping', () => {
      if (pings.isTooMany(Date.now()) && !session.destroyed) {
        session.goaway(constants.NGHTTP2_ENHANCE_YOUR_CALM, 0, Buffer.from('too_many_pings'))
        session.destroy()
      }
    })
    pingClient(session, keepalive)
    if (this.#isDraining) session.close()
  }

  #onStream(stream: ServerHttp2Stream, headers: IncomingHttpHeaders): void {
    const from = stream.session && this.#connections.get(stream.session)
    if (from === undefined) return
    const { other } = this.#options
    if (other !== undefined && !headers['content-type']?.includes('application/grpc')) {
      other(stream, headers, from)
      return
    }
    const wrong = malformed(headers)
    if (wrong !== null) {
      refuse(stream, wrong.status, wrong.httpStatus)
      return
    }
    const [handler, unknown] = this.#find(String(headers[':path']))
    if (handler === null) {
      refuse(stream, unknown)
      return
    }
    const call = new GrpcCall(stream, headers, MAX_MESSAGE_BYTES, from)
    guard(handler, call.fail)(call)
  }

  #find(path: string): readonly [Handler, null] | readonly [null, Status] {
    const [, service, method] = /^\/(.*)\/([^/]*)$/.exec(path) ?? []
    if (service === undefined || method === undefined)
      return [null, unimplemented(`malformed method name: ${JSON.stringify(path)}`)]
    if (!Object.hasOwn(this.#services, service))
      return [null, unimplemented(`unknown service ${service}`)]
    const methods = this.#services[service] ?? {}
    const handler = Object.hasOwn(methods, method) ? methods[method] : undefined
    return handler === undefined
      ? [null, unimplemented(`unknown method ${method} for service ${service}`)]
      : [handler, null]
  }
}

function unimplemented(text: string): Status {
  return { code: Code.Unimplemented, text }
}

/** Why these are no headers of a gRPC call; null: they are. */
function malformed(
  headers: IncomingHttpHeaders,
): { readonly status: Status; readonly httpStatus: number } | null {
  const type = headers['content-type'] ?? ''
  if (!/^application\/grpc($|[+;])/i.test(type)) {
    const text = `invalid gRPC request content-type ${JSON.stringify(type)}`
    return { status: { code: Code.InvalidArgument, text }, httpStatus: 415 }
  }
  const timeout = headers['grpc-timeout']
  if (timeout !== undefined && !/^\d{1,8}[HMSmun]$/.test(String(timeout))) {
    const text = `malformed grpc-timeout: transport: timeout unit is not recognized: ${JSON.stringify(timeout)}`
    return { status: { code: Code.Internal, text }, httpStatus: 400 }
  }
  const method = headers[':method']
  if (method === 'POST') return null
  const text = `Received a HEADERS frame with :method ${JSON.stringify(method)} which should be POST`
  return { status: { code: Code.Internal, text }, httpStatus: 405 }
}
