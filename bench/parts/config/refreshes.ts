/**
 * How many cache refreshes one member serves. In a large fleet each refresh comes from another
 * isolate, so no edge can batch them. These requests therefore go straight to the leader's object.
 */
import { readFileSync } from 'node:fs'
import { Agent, request } from 'node:http'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import { insideSocket } from '../../../packages/server/src/runtime/config.ts'
import { EDGE_ORIGIN } from '../../../src/cluster/names.ts'
import { quorate } from '../../../src/proto/generated/member.js'
import { bytes } from '../../../test/harness/encoding.ts'
import { threadCpuMs } from '../../../test/harness/process-stats.ts'
import { etcd } from '../../../test/proto/generated/etcd.js'
import { type BenchmarkResult, count, number, spreadText } from '../../report.ts'
import { ratios, spread } from '../../stats.ts'
import { send } from '../distance/subjects.ts'
import { timed } from '../distance/workloads.ts'
import { type App, atRate, during, latencyText } from './app.ts'

const { CallBatch, Method, ResponseBatch } = quorate.member

const ROUNDS = 5
const ROUND_MS = 2000
/** Below the member's limit, so that no refresh is shed while CPU time is measured. */
const CPU_RATE = 600
/** Refreshes per second: none, above the member's limit, and above the platform's limit too. */
const FLOOD_RATES = [0, 900, 1500]
const FLOOD_MS = 10_000
const CALLS_PER_SECOND = 10
const LEASE = 7

const RANGE = { key: bytes('app/'), rangeEnd: bytes('app0'), serializable: true }
const GET = batchOf({ key: bytes('app/flag'), serializable: true })
const REFRESH = batchOf({ ...RANGE, quorateCache: {} })
const agent = new Agent({ keepAlive: true, timeout: 2000, maxSockets: 256 })

function batchOf(range: etcd.IRangeRequest): Uint8Array {
  const body = etcd.RangeRequest.encode(range).finish()
  const calls = [{ method: Method.RANGE, body, timeoutMs: 5000 }]
  return CallBatch.encode({ calls, acceptBytes: 100_000 }).finish()
}

/** Sends a batch to the leader at a fixed rate, whatever its responses are. Counts the outcomes. */
async function flood({ dir }: App, batch: Uint8Array, perSecond: number, ms: number) {
  const counts = { served: 0, shed: 0, overloaded: 0 }
  const socketPath = join(dir, 'run', insideSocket('m1'))
  const headers = { host: new URL(EDGE_ORIGIN).host }
  const options = { socketPath, path: '/default/m1', method: 'POST', headers, agent }
  const sendOne = async (): Promise<void> => {
    const body = await new Promise<Buffer | null>((resolve, reject) =>
      request(options, (response) =>
        buffer(response).then((body) => resolve(response.statusCode === 200 ? body : null), reject),
      )
        .on('error', reject)
        .end(batch),
    )
    const [response] = body === null ? [] : ResponseBatch.decode(body).responses
    if (response === undefined) counts.overloaded++
    else if (response.reason === 'tooManyRequests') counts.shed++
    else if (!response.code) counts.served++
    else throw new Error(`a refresh failed: ${response.message}`)
  }
  const startedAt = performance.now()
  let sent = 0
  await atRate(500, during(ms), () => {
    const due = Math.floor(((performance.now() - startedAt) * perSecond) / 1000) - sent
    sent += due
    return Promise.all(Array.from({ length: due }, sendOne))
  })
  // A member that cannot keep up is still responding after `ms`.
  return { ...counts, seconds: (performance.now() - startedAt) / 1000 }
}

/** Times puts and keepalives from the leader's region during a flood. */
async function besideFlood(app: App, perSecond: number) {
  const calls = { put: [] as number[], keepalive: [] as number[], errors: [] as string[] }
  const keepAlive = async () => {
    const endpoint = { port: app.port, headers: {} }
    const path = '/v3/lease/keepalive'
    const { result } = await send<{ result?: { TTL?: string } }>(endpoint, path, { ID: LEASE })
    if (!result?.TTL) throw new Error('the lease was not renewed')
  }
  const time = (samples: number[], call: () => Promise<unknown>) =>
    atRate(CALLS_PER_SECOND, during(FLOOD_MS), () =>
      timed(call).then(
        (ms) => samples.push(ms),
        (error) => calls.errors.push(String(error)),
      ),
    )
  const [counts] = await Promise.all([
    flood(app, REFRESH, perSecond, FLOOD_MS),
    time(calls.put, () => app.call('put', 'weur')),
    time(calls.keepalive, keepAlive),
  ])
  return { perSecond, ...counts, ...calls }
}

export async function refreshes(app: App): Promise<BenchmarkResult> {
  await app.call('put', 'weur')
  const [{ pid }] = JSON.parse(readFileSync(join(app.dir, 'members.json'), 'utf8'))
  const cpuMicros = async (batch: Uint8Array): Promise<number> => {
    const before = threadCpuMs(pid)
    const { served } = await flood(app, batch, CPU_RATE, ROUND_MS)
    return ((threadCpuMs(pid) - before) * 1000) / served
  }
  const cpu = { get: [] as number[], refresh: [] as number[] }
  // The first round warms the code up.
  for (let round = 0; round <= ROUNDS; round++) {
    const [get, refresh] = [await cpuMicros(GET), await cpuMicros(REFRESH)]
    if (round > 0) cpu.get.push(get)
    if (round > 0) cpu.refresh.push(refresh)
  }
  await send({ port: app.port, headers: {} }, '/v3/lease/grant', { ID: LEASE, TTL: 60 })
  const floods = []
  for (const perSecond of FLOOD_RATES) {
    floods.push(await besideFlood(app, perSecond))
    await sleep(1000)
  }
  return {
    name: 'refreshes',
    tables: [
      {
        title: "CPU time of the member's process for one unbatched call (µs)",
        head: ['serializable get', 'refresh', 'ratio', 'refreshes per CPU second'],
        rows: [
          [
            ...[spread(cpu.get), spread(cpu.refresh), ratios(cpu.refresh, cpu.get)].map(spreadText),
            number(1e6 / spread(cpu.refresh).median),
          ],
        ],
      },
      {
        title: 'A flood of refreshes at the leader, without backoff (per second; p50 / p99 in ms)',
        head: ['sent', 'served', 'shed', 'overloaded', 'put', 'keepalive', 'failed calls'],
        rows: floods.map((row) => [
          count(row.perSecond),
          ...[row.served, row.shed, row.overloaded].map((n) => count(Math.round(n / row.seconds))),
          ...[row.put, row.keepalive].map(latencyText),
          count(row.errors.length),
        ]),
      },
    ],
    verdicts: [
      {
        what: 'flood of refreshes: puts and keepalives that failed',
        value: floods.flatMap(({ errors }) => errors).length,
        wanted: 0,
        atLeast: false,
      },
    ],
    data: { cpu, floods },
    failures: [],
  }
}
