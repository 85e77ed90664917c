/** HTTP clients for load tests. They can also disconnect in the middle of a request. */
import { Agent, type IncomingMessage, request } from 'node:http'

export interface TextResponse {
  readonly status: number
  readonly text: string
}

export interface PostOptions {
  /** Resets the connection after this many milliseconds. */
  readonly resetAfterMs?: number
  readonly timeout?: number
  readonly headers?: Record<string, string>
}

/** Sends a POST on a keep-alive connection. Rejects if no response arrives. */
export function postJson(
  agent: Agent,
  url: string,
  body: unknown,
  { resetAfterMs, timeout = 10_000, headers }: PostOptions = {},
): Promise<TextResponse> {
  return new Promise((resolve, reject) => {
    const payload = JSON.stringify(body)
    let resetTimer: NodeJS.Timeout | undefined
    const read = (response: IncomingMessage) => {
      let text = ''
      response.setEncoding('utf8')
      response.on('data', (chunk: string) => {
        text += chunk
      })
      response.on('end', () => {
        clearTimeout(resetTimer)
        resolve({ status: response.statusCode ?? 0, text })
      })
      response.on('error', reject)
    }
    const length = { 'content-length': Buffer.byteLength(payload) }
    const outgoing = request(
      url,
      { agent, method: 'POST', timeout, headers: { ...headers, ...length } },
      read,
    )
    outgoing.on('error', reject)
    outgoing.on('close', () => reject(new Error('connection closed')))
    outgoing.on('timeout', () => outgoing.destroy(new Error(`no response within ${timeout} ms`)))
    if (resetAfterMs !== undefined) {
      // workerd reacts to a TCP reset, but not to a graceful close.
      outgoing.on('socket', (socket) => {
        resetTimer = setTimeout(() => socket.resetAndDestroy(), resetAfterMs)
      })
    }
    outgoing.end(payload)
  })
}

export function newAgent(connections: number): Agent {
  return new Agent({ keepAlive: true, maxSockets: connections })
}

/** Runs `work` in `count` concurrent loops until `isDone` returns true. */
export async function inParallel(
  count: number,
  isDone: () => boolean,
  work: (worker: number, iteration: number) => Promise<void>,
): Promise<void> {
  const loop = async (worker: number) => {
    for (let iteration = 0; !isDone(); iteration++) await work(worker, iteration)
  }
  await Promise.all(Array.from({ length: count }, (_, worker) => loop(worker)))
}
