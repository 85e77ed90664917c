/** Listens on a TCP port or a Unix socket. */
import { once } from 'node:events'
import { lstatSync, rmSync } from 'node:fs'
import { connect, type Server } from 'node:net'
import type { Address } from './urls.ts'

/** Starts listening. Throws the system's error if the address is in use. */
export async function listen(server: Server, address: Address): Promise<void> {
  if ('path' in address && (await isStaleSocket(address.path))) rmSync(address.path)
  await once(server.listen({ ...address, exclusive: true }), 'listening')
}

/**
 * Reports whether `path` is a socket file left by a dead process. etcd does not check this, and
 * removes the file even if another process is still listening on it.
 */
async function isStaleSocket(path: string): Promise<boolean> {
  if (!lstatSync(path, { throwIfNoEntry: false })?.isSocket()) return false
  const probe = connect(path)
  try {
    await once(probe, 'connect')
    return false
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'ECONNREFUSED'
  } finally {
    probe.destroy()
  }
}
