/**
 * The ports of a cluster on this machine: each has gRPC and JSON, in front of the workerd that
 * serves it (packages/grpc).
 */
import { once } from 'node:events'
import { join } from 'node:path'
import { createProxy, type GrpcProxy, type ProxyOptions } from '@quorate/grpc'
import { portSocket } from '../runtime/config.ts'
import type { Runtime } from '../runtime/runtime.ts'
import type { DataDir } from './data.ts'
import { HOST, type Ports } from './ports.ts'

/** By port number. None listens yet. */
export type Servers = ReadonlyMap<number, GrpcProxy>

/** Throws where the files of TLS can't be used. */
export function openPorts(
  ports: Ports,
  { path }: DataDir,
  options: ProxyOptions,
  runtimes: readonly Runtime[],
): Servers {
  // Where the sockets of workerd lie: a path to one may have 107 bytes.
  process.chdir(join(path, 'run'))
  const all = [{ name: 'cluster', port: ports.common }, ...ports.members]
  return new Map(
    all.map(({ name, port }) => {
      // Behind the port there is no TLS.
      const url = new URL(`http://${HOST}:${port}`)
      const runtime = runtimes.find((one) => one.serves(name))
      const watchRoute = () => runtime?.watchRoute(name) ?? null
      return [port, createProxy({ url, socketPath: portSocket(name), watchRoute }, options)]
    }),
  )
}

/** Resolves with false where a port is taken. */
export async function listen(servers: Servers): Promise<boolean> {
  try {
    await Promise.all(
      [...servers].map(([port, { server }]) =>
        once(server.listen({ port, host: HOST, exclusive: true }), 'listening'),
      ),
    )
    return true
  } catch {
    return false
  }
}
