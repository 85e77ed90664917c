/**
 * Generates gets and puts over one session (docs/reference/session-protocol.md), with a
 * configurable number of calls in flight.
 */

import { randomBytes, randomInt } from 'node:crypto'
import { RPCS } from '../src/etcd/generated/rpcs.ts'
import { SessionClient } from '../test/harness/session-client.ts'
import { etcd as messages } from '../test/proto/generated/etcd.js'
import type { LoadResult } from './load.ts'
import { keyBytes, VALUE_BYTES } from './requests.ts'
import { quantile } from './stats.ts'

/** The number of distinct requests that the load generator cycles through. */
const POOL = 4096

export const OPERATIONS = ['put', 'get, linearizable'] as const
export type Operation = (typeof OPERATIONS)[number]

export type SessionResult = Pick<LoadResult, 'rate' | 'completed' | 'p50' | 'p99' | 'errorMessages'>

export interface SessionLoad {
  readonly port: number
  readonly operation: Operation
  /** The number of existing keys. Each call uses a random one. */
  readonly keys: number
  readonly outstanding: number
  readonly seconds: number
  /** Warm-up time before `seconds` starts. It is not measured. */
  readonly rampSeconds: number
}

/** Runs `outstanding` closed loops over one socket. */
export async function runSession(load: SessionLoad): Promise<SessionResult> {
  const { port, operation, keys, outstanding, seconds, rampSeconds } = load
  const client = new SessionClient(port)
  const [method, requests] =
    operation === 'put' ? [RPCS.Put.id, putRequests(keys)] : [RPCS.Range.id, getRequests(keys)]
  const latencies: number[] = []
  const errorMessages: string[] = []
  const measureFrom = performance.now() + rampSeconds * 1000
  const end = measureFrom + seconds * 1000
  let next = 0
  let completed = 0
  let measured = 0
  const loop = async (): Promise<void> => {
    for (;;) {
      const sent = performance.now()
      if (sent >= end || errorMessages.length > 0) return
      const request = requests[next++ % requests.length]
      // Send an idempotency key with every write, as a real client must to survive a disconnect.
      const options = operation === 'put' ? { requestId: randomBytes(16) } : {}
      const { code, text, messages: responses } = await client.call(method, request, options)
      const now = performance.now()
      if (code !== 0 || (responses[0]?.length ?? 0) < 10) errorMessages.push(`${code} ${text}`)
      completed++
      if (now < measureFrom || now >= end) continue
      measured++
      if (sent >= measureFrom) latencies.push(now - sent)
    }
  }
  await Promise.all(Array.from({ length: outstanding }, loop))
  client.cut()
  const sorted = Float64Array.from(latencies).sort()
  const [p50, p99] = [quantile(sorted, 0.5), quantile(sorted, 0.99)]
  return { rate: measured / seconds, completed, p50, p99, errorMessages }
}

function putRequests(keys: number): Uint8Array[] {
  return Array.from({ length: POOL }, () =>
    messages.PutRequest.encode({
      key: keyBytes(randomInt(keys)),
      value: randomBytes(VALUE_BYTES),
    }).finish(),
  )
}

function getRequests(keys: number): Uint8Array[] {
  return Array.from({ length: POOL }, () =>
    messages.RangeRequest.encode({ key: keyBytes(randomInt(keys)) }).finish(),
  )
}
