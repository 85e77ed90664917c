/**
 * Allocates ports for the servers that tests start. A server binds its ports some time after they
 * were chosen, so test files that run concurrently have to reserve them. Ports are reserved in
 * blocks. A process owns a block for as long as it listens on the block's first port.
 */
import { randomInt } from 'node:crypto'
import { createServer, type Server } from 'node:net'

const BLOCK_SIZE = 20

/**
 * Both ranges are above port 10080, which fetch refuses to connect to, and below the kernel's
 * ephemeral ports.
 */
const RANGES = {
  /** The range that `npm start --port 0` chooses from. */
  any: { first: 10_100, blocks: 1000 },
  /**
   * Only this module picks ports from this range. They therefore stay free while a test restarts
   * its server.
   */
  exclusive: { first: 30_200, blocks: 128 },
} as const

/** Returns `count` consecutive free ports, which stay reserved until this process exits. */
export async function freePorts(
  count: number,
  range: keyof typeof RANGES = 'exclusive',
): Promise<readonly [number, ...number[]]> {
  if (count >= BLOCK_SIZE)
    throw new Error(`at most ${BLOCK_SIZE - 1} ports can be reserved at once`)
  const { first, blocks } = RANGES[range]
  // The offset is deliberately not seeded, to make it unlikely that we pick a block that another
  // process has just released.
  const offset = randomInt(blocks)
  for (let i = 0; i < blocks; i++) {
    const base = first + ((offset + i) % blocks) * BLOCK_SIZE
    const lock = await listen(base)
    if (lock === null) continue
    const rest = Array.from({ length: count - 1 }, (_, j) => base + 2 + j)
    const ports = [base + 1, ...rest] as const
    if (!(await Promise.all(ports.map(isFree))).includes(false)) return ports
    lock.close()
  }
  throw new Error(`all ${blocks} port blocks starting at ${first} are in use`)
}

async function isFree(port: number): Promise<boolean> {
  const server = await listen(port)
  if (server !== null) await new Promise((resolve) => server.close(resolve))
  return server !== null
}

/** Returns null if the port is taken. */
function listen(port: number): Promise<Server | null> {
  return new Promise((resolve) => {
    const server = createServer((socket) => socket.destroy()).once('error', () => resolve(null))
    server.listen(port, '127.0.0.1', () => resolve(server.unref()))
  })
}
