/**
 * A fault-injecting TCP proxy between members. Each member's peer URL points to the proxy, which
 * forwards traffic to the member and may delay it. Data is never dropped, only delivered late, as
 * it is when TCP retransmits lost packets.
 */
import { readdirSync, readFileSync, readlinkSync } from 'node:fs'
import { connect, createServer, type Server, type Socket } from 'node:net'
import { pipeline } from 'node:stream/promises'
import { setTimeout as sleep } from 'node:timers/promises'

export interface LinkFault {
  /** The link is partitioned. */
  readonly isCut?: boolean
  /** Added latency in milliseconds. */
  readonly delay?: number
  /** Decides whether a packet is lost and must be retransmitted. */
  readonly isLost?: () => boolean
}

/** TCP's minimum retransmission timeout. */
const RETRANSMIT_MS = 200

/** Tracks the fault on each directed link between two members, and applies it to the traffic. */
export class PeerProxy {
  readonly #faults = new Map<string, LinkFault>()
  readonly #sockets = new Map<Socket, string>()
  readonly #pids = new Map<string, () => number | undefined>()
  readonly #servers: Server[] = []
  #changed = Promise.withResolvers<void>()

  /** Forwards connections on `port` to `target`, the member's real listening port. */
  async join(
    name: string,
    port: number,
    target: number,
    pid: () => number | undefined,
  ): Promise<void> {
    this.#pids.set(name, pid)
    const server = createServer((from) => this.#serve(from, name, target))
    this.#servers.push(server)
    await new Promise<void>((resolve, reject) => {
      server.once('error', reject).listen(port, '127.0.0.1', resolve)
    })
  }

  /**
   * Sets or clears the fault on the given links. If `breaks` is true, it also resets their
   * connections.
   */
  set(
    pairs: readonly (readonly [from: string, to: string])[],
    fault: LinkFault | null,
    breaks = false,
  ): void {
    for (const [from, to] of pairs) {
      if (fault === null) this.#faults.delete(`${from}>${to}`)
      else this.#faults.set(`${from}>${to}`, fault)
    }
    if (breaks) {
      const cut = new Set(pairs.flatMap(([a, b]) => [`${a}>${b}`, `${b}>${a}`]))
      for (const [socket, pair] of this.#sockets) if (cut.has(pair)) socket.resetAndDestroy()
    }
    this.#changed.resolve()
    this.#changed = Promise.withResolvers()
  }

  end(): void {
    for (const server of this.#servers) server.close()
    for (const socket of this.#sockets.keys()) socket.destroy()
  }

  #serve(from: Socket, name: string, target: number): void {
    from.on('error', () => {})
    const caller = this.#callerOf(from)
    const to = connect(target, '127.0.0.1')
    for (const socket of [from, to]) {
      socket.setNoDelay()
      this.#sockets.set(socket, `${caller}>${name}`)
      socket.once('close', () => this.#sockets.delete(socket))
    }
    to.on('error', () => {})
    void this.#forward(from, to, `${caller}>${name}`)
    void this.#forward(to, from, `${name}>${caller}`)
  }

  async #forward(from: Socket, to: Socket, pair: string): Promise<void> {
    const pass = () => this.#applyFault(pair)
    const delayed = async function* (chunks: AsyncIterable<Buffer>) {
      for await (const chunk of chunks) {
        await pass()
        yield chunk
      }
    }
    // The members handle broken connections themselves.
    await pipeline(from, delayed, to).catch(() => {})
  }

  async #applyFault(pair: string): Promise<void> {
    while (this.#faults.get(pair)?.isCut) await this.#changed.promise
    const { delay = 0, isLost } = this.#faults.get(pair) ?? {}
    if (delay > 0) await sleep(delay)
    for (let wait = RETRANSMIT_MS; isLost?.(); wait *= 2) await sleep(wait)
  }

  /** Looks up in /proc which member's process owns the other end of a connection. */
  #callerOf({ remotePort }: Socket): string {
    const port = `0100007F:${(remotePort ?? 0).toString(16).toUpperCase().padStart(4, '0')}`
    const lines = readFileSync('/proc/net/tcp', 'latin1').split('\n')
    const inode = lines
      .map((line) => line.trim().split(/\s+/))
      .find(([, localAddress]) => localAddress === port)?.[9]
    for (const [name, pid] of this.#pids) if (hasSocket(pid(), inode)) return name
    return '?'
  }
}

function hasSocket(pid: number | undefined, inode: string | undefined): boolean {
  if (pid === undefined || inode === undefined) return false
  const dir = `/proc/${pid}/fd`
  const isMatch = (fd: string): boolean => {
    try {
      return readlinkSync(`${dir}/${fd}`) === `socket:[${inode}]`
    } catch {
      return false
    }
  }
  try {
    return readdirSync(dir).some(isMatch)
  } catch {
    return false
  }
}
