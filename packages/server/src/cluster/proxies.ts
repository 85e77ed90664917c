/**
 * The gRPC proxies of a local cluster. Each port has its own proxy, which serves gRPC and JSON in
 * front of a workerd process.
 */
import { once } from 'node:events'
import { join } from 'node:path'
import { createProxy, type GrpcProxy, type ProxyOptions } from '@quorate/grpc'
import { portSocket } from '../runtime/config.ts'
import type { Runtime } from '../runtime/runtime.ts'
import type { DataDir } from './data.ts'
import { HOST, type Ports } from './ports.ts'

/** The proxies, by port number. */
export type Proxies = ReadonlyMap<number, GrpcProxy>

/** Creates the proxies without listening. Throws if the TLS files cannot be used. */
export function createProxies(
  ports: Ports,
  { path }: DataDir,
  options: ProxyOptions,
  runtimes: readonly Runtime[],
): Proxies {
  // Use relative paths for workerd's sockets, because a socket path is limited to 107 bytes.
  process.chdir(join(path, 'run'))
  const all = [{ name: 'cluster', port: ports.common }, ...ports.members]
  return new Map(
    all.map(({ name, port }) => {
      // The connection from the proxy to workerd does not use TLS.
      const url = new URL(`http://${HOST}:${port}`)
      const runtime = runtimes.find((candidate) => candidate.serves(name))
      const watchRoute = () => runtime?.watchRoute(name) ?? null
      return [port, createProxy({ url, socketPath: portSocket(name), watchRoute }, options)]
    }),
  )
}

/** Starts listening on all ports. Resolves to false if a port is in use. */
export async function listen(proxies: Proxies): Promise<boolean> {
  try {
    await Promise.all(
      [...proxies].map(([port, { server }]) =>
        once(server.listen({ port, host: HOST, exclusive: true }), 'listening'),
      ),
    )
    return true
  } catch {
    return false
  }
}
