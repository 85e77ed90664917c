import { connect, createServer, type Socket } from 'node:net'

/** A TCP proxy between client and server that a test can cut, silence or make drop responses. */
export class Wire {
  readonly url: string
  /**
   * - `open`: forwards everything.
   * - `dropResponses`: drops the server's data and resets the connection.
   * - `silent`: drops everything and reports no error, like an unplugged cable.
   */
  state: 'open' | 'dropResponses' | 'silent' = 'open'
  /** The number of connections accepted so far. */
  connections = 0
  /** The number of chunks dropped so far. */
  losses = 0
  /** How long the client's data is delayed, in milliseconds. */
  lag = 0
  readonly #sockets = new Set<Socket>()
  readonly #close: () => void

  private constructor(url: string, close: () => void) {
    this.url = url
    this.#close = close
  }

  static async to(target: string): Promise<Wire> {
    const { hostname, port, pathname } = new URL(target)
    const server = createServer((client) => {
      wire.connections++
      const upstream = connect({ host: hostname, port: Number(port) })
      for (const [from, to] of [
        [client, upstream],
        [upstream, client],
      ] as const) {
        wire.#sockets.add(from)
        from.on('error', () => {})
        from.on('close', () => {
          wire.#sockets.delete(from)
          if (wire.state !== 'silent') to.destroy()
        })
        // Like TCP, deliver nothing after a gap. A client could not detect the missing bytes.
        let hasGap = false
        from.on('data', (bytes) => {
          const dropsResponse = wire.state === 'dropResponses' && from === upstream
          if (dropsResponse) client.resetAndDestroy()
          hasGap ||= dropsResponse || wire.state === 'silent'
          if (hasGap) wire.losses++
          else if (wire.lag > 0 && from === client) setTimeout(() => to.write(bytes), wire.lag)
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

  /** The number of open sockets, two per connection. */
  get open(): number {
    return this.#sockets.size
  }

  /** Resets every open connection. */
  cut(): void {
    for (const socket of this.#sockets) socket.resetAndDestroy()
  }

  /** Stops listening and resets every open connection. */
  close(): void {
    this.#close()
    this.cut()
  }
}
