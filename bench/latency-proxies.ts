/**
 * Emulates latency between etcd members. Each member sits behind a TCP proxy that delays traffic
 * according to which peer is connected.
 */
import { connect, createServer, type Server, type Socket } from 'node:net'
import { onExit } from '../test/harness/cleanup.ts'

/** An etcd member sends its ID in the first request on each peer connection. */
const SENDER_HEADER = /^x-server-from: ([\da-f]+)\r$/im

export interface LatencyProxies {
  /** The port that each member advertises to its peers. */
  readonly ports: readonly number[]
  /**
   * Sets the delays. `oneWay(from, to)` returns the milliseconds from the member with ID `from` to
   * the member at index `to`.
   */
  setLatency(oneWay: (from: string, to: number) => number): void
  stop(): Promise<void>
}

/** Starts a proxy for each port in `targets`. There is no delay until `setLatency` is called. */
export async function startLatencyProxies(targets: readonly number[]): Promise<LatencyProxies> {
  let oneWay: (from: string, to: number) => number = () => 0
  const open = new Set<Socket>()
  const servers = targets.map((target, to) =>
    createServer((peer) => {
      let from = ''
      const member = connect({ port: target, host: '127.0.0.1' })
      const forward = (source: Socket, destination: Socket): void => {
        source.setNoDelay(true)
        open.add(source)
        source.on('data', (bytes) => {
          if (source === peer) from ||= SENDER_HEADER.exec(bytes.toString('latin1'))?.[1] ?? ''
          // Timers with the same delay fire in the order they were set, so the bytes stay in order.
          setTimeout(() => destination.write(bytes), oneWay(from, to))
        })
        source.on('error', () => {})
        source.on('close', () => {
          open.delete(source)
          destination.destroy()
        })
      }
      forward(peer, member)
      forward(member, peer)
    }),
  )
  const ports = await Promise.all(servers.map(listen))
  const stop = onExit(() => {
    for (const server of servers) server.close()
    for (const socket of open) socket.destroy()
  })
  const setLatency: LatencyProxies['setLatency'] = (latency) => {
    oneWay = latency
  }
  return { ports, setLatency, stop }
}

function listen(server: Server): Promise<number> {
  return new Promise((resolve, reject) => {
    server.once('error', reject)
    server.listen(0, '127.0.0.1', () => {
      const address = server.address()
      if (typeof address === 'object' && address !== null) resolve(address.port)
    })
  })
}
