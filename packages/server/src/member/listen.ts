/** Opens a port, or a Unix socket. */
import { once } from 'node:events'
import { lstatSync, rmSync } from 'node:fs'
import { connect, type Server } from 'node:net'
import type { Address } from './urls.ts'

/** Throws what the system says where the address is taken. */
export async function listen(server: Server, address: Address): Promise<void> {
  if ('path' in address && (await isLeftOver(address.path))) rmSync(address.path)
  await once(server.listen({ ...address, exclusive: true }), 'listening')
}

/** A socket's file outlives its process. etcd removes whatever is there: another's socket too. */
async function isLeftOver(path: string): Promise<boolean> {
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
