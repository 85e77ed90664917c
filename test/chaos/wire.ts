/**
 * The wire between members: each member's peer URL is a port of ours, which carries what it is told
 * on to the member itself, and on its way may hold it up. What is held comes late, as it does where
 * TCP sends again what was lost.
 */
import { readdirSync, readFileSync, readlinkSync } from 'node:fs'
import { connect, createServer, type Server, type Socket } from 'node:net'
import { pipeline } from 'node:stream/promises'
import { setTimeout as sleep } from 'node:timers/promises'

export interface Weather {
  /** Nothing gets through. */
  readonly isCut?: boolean
  /** Everything takes so much longer, in milliseconds. */
  readonly delay?: number
  /** Decides whether a packet is lost and has to be sent again. */
  readonly isLost?: () => boolean
}

/** What TCP waits at least before it sends again. */
const AGAIN_MS = 200

/** Guards what is wrong with each direction between two members. */
export class Wire {
  readonly #weather = new Map<string, Weather>()
  readonly #sockets = new Map<Socket, string>()
  readonly #pids = new Map<string, () => number | undefined>()
  readonly #servers: Server[] = []
  #changed = Promise.withResolvers<void>()

  /** A member that is reached at `port`, and really listens at `own`. */
  async join(
    name: string,
    port: number,
    own: number,
    pid: () => number | undefined,
  ): Promise<void> {
    this.#pids.set(name, pid)
    const server = createServer((from) => this.#serve(from, name, own))
    this.#servers.push(server)
    await new Promise<void>((resolve, reject) => {
      server.once('error', reject).listen(port, '127.0.0.1', resolve)
    })
  }

  /** `pairs`: from whom to whom. `breaks`: connections that are open do not survive it. */
  set(
    pairs: readonly (readonly [from: string, to: string])[],
    weather: Weather | null,
    breaks = false,
  ): void {
    for (const [from, to] of pairs) {
      if (weather === null) this.#weather.delete(`${from}>${to}`)
      else this.#weather.set(`${from}>${to}`, weather)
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

  #serve(from: Socket, name: string, own: number): void {
    from.on('error', () => {})
    const caller = this.#callerOf(from)
    const to = connect(own, '127.0.0.1')
    for (const socket of [from, to]) {
      socket.setNoDelay()
      this.#sockets.set(socket, `${caller}>${name}`)
      socket.once('close', () => this.#sockets.delete(socket))
    }
    to.on('error', () => {})
    void this.#carry(from, to, `${caller}>${name}`)
    void this.#carry(to, from, `${name}>${caller}`)
  }

  async #carry(from: Socket, to: Socket, pair: string): Promise<void> {
    const pass = () => this.#pass(pair)
    const held = async function* (chunks: AsyncIterable<Buffer>) {
      for await (const chunk of chunks) {
        await pass()
        yield chunk
      }
    }
    // A connection that breaks is for those at its ends.
    await pipeline(from, held, to).catch(() => {})
  }

  async #pass(pair: string): Promise<void> {
    while (this.#weather.get(pair)?.isCut) await this.#changed.promise
    const { delay = 0, isLost } = this.#weather.get(pair) ?? {}
    if (delay > 0) await sleep(delay)
    for (let wait = AGAIN_MS; isLost?.(); wait *= 2) await sleep(wait)
  }

  /** Whose process has the other end of a connection: Linux knows. */
  #callerOf({ remotePort }: Socket): string {
    const port = `0100007F:${(remotePort ?? 0).toString(16).toUpperCase().padStart(4, '0')}`
    const lines = readFileSync('/proc/net/tcp', 'latin1').split('\n')
    const inode = lines.map((line) => line.trim().split(/\s+/)).find(([, own]) => own === port)?.[9]
    for (const [name, pid] of this.#pids) if (hasSocket(pid(), inode)) return name
    return '?'
  }
}

function hasSocket(pid: number | undefined, inode: string | undefined): boolean {
  if (pid === undefined || inode === undefined) return false
  const dir = `/proc/${pid}/fd`
  const isIt = (fd: string): boolean => {
    try {
      return readlinkSync(`${dir}/${fd}`) === `socket:[${inode}]`
    } catch {
      return false
    }
  }
  try {
    return readdirSync(dir).some(isIt)
  } catch {
    return false
  }
}
