/** TCP listeners that choose a connection's protocol by its first bytes, and socket helpers. */
import { createServer, type Server, type Socket } from 'node:net'
import { guard, statusOfFailure } from './guard.ts'

/** The start of HTTP/2's connection preface (RFC 9113, 3.4). No HTTP/1.1 method is PRI. */
const PREFACE = Buffer.from('PRI ')
/** The first byte of a TLS handshake. */
const HANDSHAKE = 22
/**
 * How long a closing connection keeps reading and discarding the client's data, in milliseconds.
 */
const LINGER_MS = 1000
/**
 * How long a half-closed connection can stay idle before it is dropped, in milliseconds. etcd drops
 * such connections immediately.
 */
export const HALF_CLOSED_MS = 100
const NO_TLS = `HTTP/1.1 400 Bad Request\r\nContent-Type: text/plain\r\nConnection: close\r\n\r\n\
quorate: this port requires TLS. Use an https URL\n`

/** Calls `accept` once enough bytes have arrived to recognize or rule out the HTTP/2 preface. */
function createSniffer(accept: (socket: Socket, start: Buffer) => void): Server {
  const server = createServer({ allowHalfOpen: true, keepAlive: true, noDelay: true }, (socket) => {
    let start: Buffer = Buffer.alloc(0)
    const onError = (): void => void socket.destroy()
    // The client may disconnect without sending anything, for example if it is a port probe.
    const onEnd = (): void => void socket.end()
    const onReadable = guard((): void => {
      const chunk = socket.read() as Buffer | null
      if (chunk === null) return
      // Collect the bytes here until there are enough. Putting them back with `unshift` would
      // immediately emit 'readable' again and loop forever.
      start = Buffer.concat([start, chunk])
      if (start.length < PREFACE.length && PREFACE.subarray(0, start.length).equals(start)) return
      socket.off('readable', onReadable).off('end', onEnd)
      socket.unshift(start)
      accept(socket, start)
    }, onError)
    socket.on('error', onError).on('end', onEnd).on('readable', onReadable)
  })
  // Node reports a failed accept, such as EMFILE, as an error event on the server. Handle the event
  // so that it does not crash the process.
  return server.once('listening', () => server.on('error', statusOfFailure))
}

/** Creates a listener for plaintext HTTP/1.1 and HTTP/2. */
export function createPlainListener(accept: (socket: Socket, isHttp2: boolean) => void): Server {
  return createSniffer((socket, start) =>
    accept(socket, start.subarray(0, PREFACE.length).equals(PREFACE)),
  )
}

/** Creates a listener for TLS. A plaintext client gets an HTTP error that explains the problem. */
export function createTlsListener(accept: (socket: Socket) => void): Server {
  return createSniffer((socket, start) => {
    if (start[0] === HANDSHAKE) return accept(socket)
    socket.write(NO_TLS)
    closeGracefully(socket)
  })
}

/** Serves TLS and plaintext on one port. `secure` and `plain` must not be listening themselves. */
export function createMixedListener(secure: Server, plain: Server): Server {
  return createSniffer((socket, start) =>
    (start[0] === HANDSHAKE ? secure : plain).emit('connection', socket),
  )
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

  /** Resolves when all connections are closed, or after `timeoutMs`. */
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

  destroy(predicate = (_: Socket): boolean => true): void {
    for (const socket of this.#sockets) if (predicate(socket)) socket.destroy()
  }
}

/**
 * Closes a connection whose client may still be sending. Closing with unread data would send a TCP
 * reset, which can discard the response before the client has read it.
 */
export function closeGracefully(client: Socket): void {
  client.resume()
  client.end()
  setTimeout(() => client.destroy(), LINGER_MS).unref()
}

/** Pipes two connections into each other until one of them closes. */
export function tunnel(client: Socket, server: Socket): void {
  client.pipe(server)
  const onEnd = (): void => {
    server.setTimeout(HALF_CLOSED_MS, () => {
      if (client.writableLength === 0) reset(server)
    })
  }
  if (client.readableEnded) onEnd()
  else client.on('end', onEnd)
  server.pipe(client)
  // workerd cancels a request on a TCP reset, but not on a half-close.
  client.on('error', () => reset(server))
  client.on('close', () => {
    if (!server.writableEnded) server.destroy()
  })
  server.on('error', () => {})
  server.on('close', () => closeGracefully(client))
}

/** Aborts a connection. Sends a reset on a plain TCP connection, and destroys any other socket. */
export function reset(socket: Socket): void {
  if (socket.destroyed) return
  const hasReset = socket.remoteAddress !== undefined && !('encrypted' in socket)
  // A reset fails while the socket's own shutdown is pending.
  if (hasReset && !socket.writableEnded) socket.resetAndDestroy()
  else socket.destroy()
}
