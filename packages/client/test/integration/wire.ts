/** A wire between client and server that a test can cut, silence, or lose answers on. */
import { connect, createServer, type Socket } from 'node:net'

/** Guards a proxy on a port of its own, and the connections through it. */
export class Wire {
  readonly url: string
  /**
   * - `open`: it carries everything.
   * - `deaf`: what the server says is lost, and the connection breaks.
   * - `silent`: it carries nothing and tells nobody, as a cable that is unplugged.
   */
  state: 'open' | 'deaf' | 'silent' = 'open'
  /** Connections accepted so far. */
  connections = 0
  /** Pieces of bytes that were lost so far. */
  losses = 0
  /** Milliseconds that what the client says is on its way. */
  lag = 0
  readonly #sockets = new Set<Socket>()
  readonly #close: () => void

  private constructor(url: string, close: () => void) {
    this.url = url
    this.#close = close
  }

  static async to(target: string): Promise<Wire> {
    const { hostname, port, pathname } = new URL(target)
    const server = createServer((near) => {
      wire.connections++
      const far = connect({ host: hostname, port: Number(port) })
      for (const [from, to] of [
        [near, far],
        [far, near],
      ] as const) {
        wire.#sockets.add(from)
        from.on('error', () => {})
        from.on('close', () => {
          wire.#sockets.delete(from)
          if (wire.state !== 'silent') to.destroy()
        })
        // As TCP, it delivers nothing behind a gap: no client could notice what is missing.
        let hasGap = false
        from.on('data', (bytes) => {
          const isDeaf = wire.state === 'deaf' && from === far
          if (isDeaf) near.resetAndDestroy()
          hasGap ||= isDeaf || wire.state === 'silent'
          if (hasGap) wire.losses++
          else if (wire.lag > 0 && from === near) setTimeout(() => to.write(bytes), wire.lag)
          else to.write(bytes)
        })
      }
    })
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
    const address = server.address()
    if (address === null || typeof address === 'string') throw new Error('no port')
    const url = `http://127.0.0.1:${address.port}${pathname.replace(/\/$/, '')}`
    const wire = new Wire(url, () => server.close())
    return wire
  }

  /** Ends of connections that are open now. */
  get open(): number {
    return this.#sockets.size
  }

  /** Breaks every connection that is open now. */
  cut(): void {
    for (const socket of this.#sockets) socket.resetAndDestroy()
  }

  /** Also refuses new ones. */
  close(): void {
    this.#close()
    this.cut()
  }
}
