/** HTTP clients for load tests. They can also disconnect in the middle of a request. */
import { Agent, type IncomingMessage, request } from 'node:http'

export interface Answered {
  readonly status: number
  readonly text: string
}

export interface Manner {
  /** Resets the connection after this many milliseconds. */
  readonly vanishAfter?: number
  readonly timeout?: number
  readonly headers?: Record<string, string>
}

/** Sends a POST on a keep-alive connection. Rejects if no response arrives. */
export function ask(
  agent: Agent,
  url: string,
  body: unknown,
  { vanishAfter, timeout = 10_000, headers }: Manner = {},
): Promise<Answered> {
  return new Promise((resolve, reject) => {
    const payload = JSON.stringify(body)
    let vanish: NodeJS.Timeout | undefined
    const read = (response: IncomingMessage) => {
      let text = ''
      response.setEncoding('utf8')
      response.on('data', (part: string) => {
        text += part
      })
      response.on('end', () => {
        clearTimeout(vanish)
        resolve({ status: response.statusCode ?? 0, text })
      })
      response.on('error', reject)
    }
    const length = { 'content-length': Buffer.byteLength(payload) }
    const sent = request(
      url,
      { agent, method: 'POST', timeout, headers: { ...headers, ...length } },
      read,
    )
    sent.on('error', reject)
    sent.on('close', () => reject(new Error('connection closed')))
    sent.on('timeout', () => sent.destroy(new Error(`no response within ${timeout} ms`)))
    if (vanishAfter !== undefined) {
      // workerd reacts to a TCP reset, but not to a graceful close.
      sent.on('socket', (socket) => {
        vanish = setTimeout(() => socket.resetAndDestroy(), vanishAfter)
      })
    }
    sent.end(payload)
  })
}

export function newAgent(connections: number): Agent {
  return new Agent({ keepAlive: true, maxSockets: connections })
}

/** Runs `work` in `count` concurrent loops until `isDone` returns true. */
export async function inParallel(
  count: number,
  enough: () => boolean,
  work: (worker: number, turn: number) => Promise<void>,
): Promise<void> {
  const one = async (worker: number) => {
    for (let turn = 0; !enough(); turn++) await work(worker, turn)
  }
  await Promise.all(Array.from({ length: count }, (_, worker) => one(worker)))
}
