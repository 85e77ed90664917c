/** Which ports the cluster gets. */
import { createServer } from 'node:net'
import { HIGHEST_PORT, MAX_MEMBERS } from './options.ts'

export const HOST = '127.0.0.1'

export interface Ports {
  /** What they speak: TLS or not. */
  readonly scheme: 'http' | 'https'
  readonly common: number
  /**
   * One a member: the founders', then spare ones for members added later; a spare one that is taken
   * is left out.
   */
  readonly members: readonly { readonly name: string; readonly port: number }[]
}

/** How a port is called. */
export function urlAt({ scheme }: Ports, port: number | undefined): string {
  return `${scheme}://${HOST}:${port}`
}

/** A port that somebody else has. */
export class PortTakenError extends Error {}

export async function choosePorts(
  wanted: number,
  initialMembers: readonly string[],
  scheme: Ports['scheme'] = 'http',
): Promise<Ports> {
  if (wanted !== 0) return portsFrom(wanted, initialMembers, scheme)
  for (let tries = 0; ; tries++) {
    // Below the range from which the kernel takes a client's own ports, and above 10080, the last
    // one that browsers and fetch refuse to call.
    const base = 10_100 + Math.floor(Math.random() * Math.min(20_000, HIGHEST_PORT - 10_100))
    try {
      return await portsFrom(base, initialMembers, scheme)
    } catch (error) {
      if (!(error instanceof PortTakenError) || tries > 100) throw error
    }
  }
}

async function portsFrom(
  common: number,
  initialMembers: readonly string[],
  scheme: Ports['scheme'],
): Promise<Ports> {
  if (!(await isFree(common))) throw new PortTakenError(taken(common, 'the cluster'))
  const members: { name: string; port: number }[] = []
  for (let i = 0; i < MAX_MEMBERS; i++) {
    const port = common + 2 + i
    const initialMember = initialMembers[i]
    if (await isFree(port)) members.push({ name: initialMember ?? `m${i + 1}`, port })
    else if (initialMember !== undefined)
      throw new PortTakenError(taken(port, `member ${initialMember}`))
  }
  return { scheme, common, members }
}

function taken(port: number, whose: string): string {
  return `port ${port} on ${HOST} is taken (it would be the port of ${whose}): stop what listens there, or choose another with --port.`
}

function isFree(port: number): Promise<boolean> {
  return new Promise((resolve, reject) => {
    const server = createServer()
    server.once('error', (error: NodeJS.ErrnoException) => {
      if (error.code === 'EADDRINUSE') resolve(false)
      else if (error.code === 'EACCES')
        reject(new PortTakenError(`port ${port} may not be opened by this user.`))
      else reject(error)
    })
    server.listen({ port, host: HOST, exclusive: true }, () => server.close(() => resolve(true)))
  })
}
