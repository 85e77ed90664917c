/**
 * One port for gRPC and JSON, as etcd's is. What begins as HTTP/2 does is gRPC. All else is
 * HTTP/1.1: the JSON API, WebSockets, metrics.
 */
import { createServer, type Server, type Socket } from 'node:net'
import { reach, type Upstream } from './upstream.ts'

/** How a client begins that speaks HTTP/2 without being asked (RFC 9113, 3.4). No method is PRI. */
const PREFACE = Buffer.from('PRI ')
/** How a client begins that speaks TLS. */
const HANDSHAKE = 22
/** How long a client may go on sending what nobody reads. */
const LINGER_MS = 1000
/**
 * A client that sends no more, and to whom nothing was sent for so long, has left. It may be there
 * still, with one half of its connection closed: etcd does not wait for such clients at all.
 */
export const LEFT_MS = 100
const NOTHING: Uint8Array = new Uint8Array(0)
const NO_TLS = `HTTP/1.1 400 Bad Request\r\nContent-Type: text/plain\r\nConnection: close\r\n\r\n\
quorate: this port speaks TLS: call it by https\n`

/** Who serves a connection from its next byte on. */
export type Serve = (socket: Socket) => void

/** Each connection is served by what its first bytes are; null: they are too few to tell. */
function createPort(serverOf: (begin: Buffer) => Serve | null): Server {
  return createServer({ allowHalfOpen: true, keepAlive: true, noDelay: true }, (socket) => {
    let begin: Buffer = Buffer.alloc(0)
    const onError = (): void => void socket.destroy()
    // Who leaves before that has called nobody: a probe that asks whether the port is open.
    const onEnd = (): void => void socket.end()
    const look = (): void => {
      const read = socket.read() as Buffer | null
      if (read === null) return
      // To put back too little would have it read again at once, and nothing else would be done.
      begin = Buffer.concat([begin, read])
      const serve = serverOf(begin)
      if (serve === null) return
      socket.off('readable', look).off('end', onEnd)
      socket.unshift(begin)
      serve(socket)
    }
    socket.on('error', onError).on('end', onEnd).on('readable', look)
  })
}

/** A port without TLS. */
export function createOpenPort(grpc: Serve, http: Serve): Server {
  return createPort((begin) => {
    if (begin.length < PREFACE.length && PREFACE.subarray(0, begin.length).equals(begin))
      return null
    return begin.subarray(0, PREFACE.length).equals(PREFACE) ? grpc : http
  })
}

/** A port for TLS alone: who speaks HTTP in clear is told so. */
export function createSecurePort(tls: Serve): Server {
  return createPort((begin) => (begin[0] === HANDSHAKE ? tls : refuseClear))
}

/** One address for two ports, of which neither listens itself: one with TLS, one without. */
export function createMixedPort(secure: Server, open: Server): Server {
  return createPort((begin) => {
    const server = begin[0] === HANDSHAKE ? secure : open
    return (socket) => server.emit('connection', socket)
  })
}

function refuseClear(socket: Socket): void {
  socket.write(NO_TLS)
  leave(socket)
}

/**
 * Passes a connection on to the cluster byte by byte, its end and break included. `read`: what was
 * read of it already.
 */
export function passOn(upstream: Upstream, client: Socket, read = NOTHING): void {
  reach(upstream).then(
    (server) => {
      if (client.destroyed) server.destroy()
      else {
        server.write(read)
        join(client, server)
      }
    },
    () => client.destroy(),
  )
}

/**
 * Ends a connection whose other side may still be sending. What was said to it is to arrive, and to
 * close a connection with something unread would take it back.
 */
export function leave(client: Socket): void {
  client.resume()
  client.end()
  setTimeout(() => client.destroy(), LINGER_MS).unref()
}

/** Joins two connections. */
export function join(client: Socket, server: Socket): void {
  client.pipe(server)
  const onEnd = (): void => {
    server.setTimeout(LEFT_MS, () => {
      if (client.writableLength === 0) reset(server)
    })
  }
  if (client.readableEnded) onEnd()
  else client.on('end', onEnd)
  server.pipe(client)
  // workerd gives a call up at a reset, and not at an end.
  client.on('error', () => reset(server))
  client.on('close', () => {
    if (!server.writableEnded) server.destroy()
  })
  server.on('error', () => {})
  // It breaks off where it has refused a request that is still coming.
  server.on('close', () => leave(client))
}

/** A Unix socket has no reset: to its other side its end both ways at once is one. */
function reset(socket: Socket): void {
  if (socket.remoteAddress === undefined) socket.destroy()
  else socket.resetAndDestroy()
}
