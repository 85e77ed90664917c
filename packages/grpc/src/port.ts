/**
 * One port for gRPC and JSON, as etcd's is. What begins as HTTP/2 does is gRPC. All else is
 * HTTP/1.1: the JSON API, WebSockets, metrics.
 */
import { createServer, type Server, type Socket } from 'node:net'
import { guard, statusOfFailure } from './guard.ts'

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
const NO_TLS = `HTTP/1.1 400 Bad Request\r\nContent-Type: text/plain\r\nConnection: close\r\n\r\n\
quorate: this port speaks TLS: call it by https\n`

/** Who serves a connection from its next byte on. */
export type Serve = (socket: Socket) => void

/** Each connection is served by what its first bytes are; null: they are too few to tell. */
function createPort(serverOf: (begin: Buffer) => Serve | null): Server {
  const server = createServer({ allowHalfOpen: true, keepAlive: true, noDelay: true }, (socket) => {
    let begin: Buffer = Buffer.alloc(0)
    const onError = (): void => void socket.destroy()
    // Who leaves before that has called nobody: a probe that asks whether the port is open.
    const onEnd = (): void => void socket.end()
    const look = guard((): void => {
      const read = socket.read() as Buffer | null
      if (read === null) return
      // To put back too little would have it read again at once, and nothing else would be done.
      begin = Buffer.concat([begin, read])
      const serve = serverOf(begin)
      if (serve === null) return
      socket.off('readable', look).off('end', onEnd)
      socket.unshift(begin)
      serve(socket)
    }, onError)
    socket.on('error', onError).on('end', onEnd).on('readable', look)
  })
  // A failed accept, such as EMFILE, is an error event of the server and must not end the process.
  return server.once('listening', () => server.on('error', statusOfFailure))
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

/** The client connections of a server. */
export class OpenConnections {
  readonly #sockets = new Set<Socket>()
  readonly #waiting = new Set<() => void>()

  constructor(server: Server) {
    server.on('connection', (socket: Socket) => {
      this.#sockets.add(socket)
      socket.once('close', () => {
        this.#sockets.delete(socket)
        if (this.#sockets.size === 0) for (const wake of this.#waiting) wake()
      })
    })
  }

  /** Resolves when all are closed, or after `timeoutMs`. */
  closed(timeoutMs: number): Promise<void> {
    return new Promise((resolve) => {
      const wake = (): void => {
        clearTimeout(timer)
        this.#waiting.delete(wake)
        resolve()
      }
      const timer = setTimeout(wake, timeoutMs)
      this.#waiting.add(wake)
      if (this.#sockets.size === 0) wake()
    })
  }

  destroy(which = (_: Socket): boolean => true): void {
    for (const socket of this.#sockets) if (which(socket)) socket.destroy()
  }
}

function refuseClear(socket: Socket): void {
  socket.write(NO_TLS)
  leave(socket)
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

/** Aborts a connection. Only plain TCP has a reset; the others close both directions at once. */
export function reset(socket: Socket): void {
  if (socket.destroyed) return
  const hasReset = socket.remoteAddress !== undefined && !('encrypted' in socket)
  // A reset fails while the socket's own shutdown is pending.
  if (hasReset && !socket.writableEnded) socket.resetAndDestroy()
  else socket.destroy()
}
