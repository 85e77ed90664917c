/** Chooses the TCP ports of a local cluster. */
import { createServer } from 'node:net'
import { HIGHEST_PORT, MAX_MEMBERS } from './options.ts'

export const HOST = '127.0.0.1'

export interface Ports {
  readonly scheme: 'http' | 'https'
  readonly common: number
  /**
   * One port per initial member, followed by spare ports for members added later. Spare ports that
   * are in use are omitted.
   */
  readonly members: readonly { readonly name: string; readonly port: number }[]
}

/** Returns the URL for a port. */
export function urlAt({ scheme }: Ports, port: number | undefined): string {
  return `${scheme}://${HOST}:${port}`
}

/** A required port is in use or cannot be opened. */
export class PortUnavailableError extends Error {}

export async function choosePorts(
  requestedPort: number,
  initialMembers: readonly string[],
  scheme: Ports['scheme'] = 'http',
): Promise<Ports> {
  if (requestedPort !== 0) return portsFrom(requestedPort, initialMembers, scheme)
  for (let attempts = 0; ; attempts++) {
    // Stay below the kernel's ephemeral port range. Also stay above 10080, which is the highest
    // port blocked by browsers and fetch.
    const base = 10_100 + Math.floor(Math.random() * Math.min(20_000, HIGHEST_PORT - 10_100))
    try {
      return await portsFrom(base, initialMembers, scheme)
    } catch (error) {
      if (!(error instanceof PortUnavailableError) || attempts > 100) throw error
    }
  }
}

async function portsFrom(
  common: number,
  initialMembers: readonly string[],
  scheme: Ports['scheme'],
): Promise<Ports> {
  if (!(await isFree(common))) throw new PortUnavailableError(inUseMessage(common, 'the cluster'))
  const members: { name: string; port: number }[] = []
  for (let i = 0; i < MAX_MEMBERS; i++) {
    const port = common + 2 + i
    const initialMember = initialMembers[i]
    if (await isFree(port)) members.push({ name: initialMember ?? `m${i + 1}`, port })
    else if (initialMember !== undefined)
      throw new PortUnavailableError(inUseMessage(port, `member ${initialMember}`))
  }
  return { scheme, common, members }
}

function inUseMessage(port: number, purpose: string): string {
  return `port ${port} on ${HOST} is in use (needed for ${purpose}). Stop the process that listens on it, such as another cluster, or choose another port: "quorate dev --port N" or "npm start -- --port N".`
}

function isFree(port: number): Promise<boolean> {
  return new Promise((resolve, reject) => {
    const server = createServer()
    server.once('error', (error: NodeJS.ErrnoException) => {
      if (error.code === 'EADDRINUSE') resolve(false)
      else if (error.code === 'EACCES')
        reject(
          new PortUnavailableError(
            `permission denied for port ${port}. Choose another with --port.`,
          ),
        )
      else reject(error)
    })
    server.listen({ port, host: HOST, exclusive: true }, () => server.close(() => resolve(true)))
  })
}
