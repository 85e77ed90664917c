/**
 * The load generator used for all targets. It runs a closed loop on each connection and checks
 * every response.
 */
import { type CallResponse, Connection } from './http.ts'
import { quantile } from './stats.ts'

/** The requests to send to one port, and a check for their responses. */
export interface Work {
  readonly requests: readonly Buffer[]
  /** Returns an error message, or null if the response is correct. */
  readonly check: (response: CallResponse) => string | null
}

export interface Load {
  readonly ports: readonly number[]
  readonly connections: number
  readonly work: (port: number) => Work
  /** How long to run. Alternatively, `count` is the total number of requests to send, in order. */
  readonly seconds?: number
  readonly count?: number
  /** Warm-up time before `seconds` starts. It is not measured. */
  readonly rampSeconds?: number
}

export interface Measured {
  /** Correct responses per second, excluding the ramp-up. */
  readonly rate: number
  /** The total number of correct responses, including the ramp-up. */
  readonly answered: number
  readonly p50: number
  readonly p99: number
  readonly errors: number
  /** The messages of the first few errors. */
  readonly complaints: readonly string[]
}

const COMPLAINTS = 5

export async function run(load: Load): Promise<Measured> {
  const works = new Map(load.ports.map((port) => [port, load.work(port)]))
  const connections = await Promise.all(
    Array.from({ length: load.connections }, async (_, i) => {
      const port = load.ports[i % load.ports.length] ?? 0
      return { port, connection: await Connection.open(port) }
    }),
  )
  const latencies: number[] = []
  const complaints: string[] = []
  let answered = 0
  let measured = 0
  let errors = 0
  let next = 0
  const wrong = (text: string): void => {
    errors++
    if (complaints.length < COMPLAINTS) complaints.push(text)
  }
  const start = performance.now()
  const begin = start + (load.rampSeconds ?? 0) * 1000
  const end = load.seconds === undefined ? Number.POSITIVE_INFINITY : begin + load.seconds * 1000
  const count = load.count ?? Number.POSITIVE_INFINITY
  let last = begin

  async function loop(port: number, first: Connection): Promise<void> {
    let connection = first
    const { requests, check } = works.get(port) ?? { requests: [], check: () => null }
    try {
      while (next < count) {
        const request = requests[next++ % requests.length]
        if (request === undefined) return
        const sent = performance.now()
        if (sent >= end) return
        try {
          const response = await connection.ask(request)
          const now = performance.now()
          const problem = check(response)
          if (problem !== null) wrong(problem)
          else {
            answered++
            if (now >= begin && now < end) {
              measured++
              last = now
              if (sent >= begin) latencies.push(now - sent)
            }
          }
        } catch (error) {
          wrong(error instanceof Error ? error.message : String(error))
          if (errors > 1000 + answered) return
          connection.close()
          connection = await Connection.open(port)
        }
      }
    } finally {
      connection.close()
    }
  }

  await Promise.all(connections.map(({ port, connection }) => loop(port, connection)))
  const span = (load.seconds === undefined ? last - begin : load.seconds * 1000) / 1000
  const sorted = Float64Array.from(latencies).sort()
  return {
    rate: measured / span,
    answered,
    p50: quantile(sorted, 0.5),
    p99: quantile(sorted, 0.99),
    errors,
    complaints,
  }
}

/** Returns a check that requires status 200 and a body that contains all of `needles`. */
export function expect(...needles: readonly string[]): (response: CallResponse) => string | null {
  const wanted = needles.map((needle) => Buffer.from(needle))
  return ({ status, body }) => {
    if (status === 200 && wanted.every((needle) => body.includes(needle))) return null
    return `${status} ${body.toString('utf8', 0, 200)}`
  }
}
