/**
 * Measures the latency of small calls while other clients send heavy ones, compared with etcd. It
 * also reports the rate of the heavy calls, which would drop if they were starved.
 */

import { resolve } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { findEtcd } from '../../test/etcd/find.ts'
import { cpuSeconds } from '../../test/harness/process-stats.ts'
import { Connection, call, type HttpResponse, post } from '../http.ts'
import { expect, runLoad } from '../load.ts'
import type { Options } from '../options.ts'
import { type BenchmarkResult, count, number, type Table, type Verdict } from '../report.ts'
import { key, value } from '../requests.ts'
import { quantile } from '../stats.ts'
import { awaitLeader, findLeaderPort, startCluster } from '../targets/cluster.ts'
import { startEtcd } from '../targets/etcd.ts'
import type { Target } from '../targets/target.ts'
import { until, Watcher } from '../watcher.ts'
import { fill } from './size.ts'

const KEYS = 50_000
const HEAVY_CONNECTIONS = 4
/** The pause between two small calls of the same kind, in milliseconds. */
const PAUSE_MS = 20
const TIMEOUT_MS = 30_000
const WATCHED_KEY = 'watched'

const SEPARATE = 'separate processes'
const SHARED = 'one thread'

const SMALL_CALLS = ['get', 'put', 'keepalive', 'event'] as const
type SmallCall = (typeof SMALL_CALLS)[number]

interface HeavyCall {
  readonly name: string
  readonly path: string
  readonly body: object
}

const ALL_KEYS = { key: key(0), range_end: btoa('key0') }
const COMPARE: HeavyCall = {
  name: 'compare of 40,000 keys',
  path: '/v3/kv/txn',
  body: {
    compare: [
      { ...ALL_KEYS, range_end: key(40_000), target: 'VERSION', result: 'GREATER', version: 0 },
    ],
    success: [{ request_put: { key: btoa('compared'), value: value() } }],
  },
}
const HEAVY_CALLS: readonly HeavyCall[] = [
  { name: 'range of all keys', path: '/v3/kv/range', body: ALL_KEYS },
  {
    name: 'sorted range',
    path: '/v3/kv/range',
    body: { ...ALL_KEYS, sort_target: 'VALUE', sort_order: 'DESCEND', limit: 10 },
  },
  COMPARE,
  {
    name: 'put of 1 MB',
    path: '/v3/kv/put',
    body: { key: btoa('large'), value: btoa('x'.repeat(1e6)) },
  },
]

/** A target that is ready to be measured. */
interface Subject {
  readonly target: Target
  readonly port: number
  readonly lease: string
  readonly watcher: Watcher
}

/** The samples from all rounds for one target beside one kind of heavy call. */
interface Cell {
  readonly heavy: string
  readonly target: string
  /** In milliseconds. */
  readonly latencies: Record<SmallCall, number[]>
  heavyCalls: number
  /** The heavy calls that were rejected as backpressure. `heavyCalls` excludes them. */
  rejections: number
  seconds: number
  cpuSeconds: number
}

export async function neighbors(
  { rounds, seconds, before }: Options,
  log: (text: string) => void,
): Promise<BenchmarkResult> {
  const targets: Target[] = []
  const subjects: Subject[] = []
  const cells: Cell[] = []
  const failures: string[] = []
  const addQuorate = async (name: string, separate: boolean, at: { root?: string } = {}) => {
    log(`neighbors: loading ${KEYS} keys (${name})`)
    const cluster = await startCluster({ name, members: 3, separate, ...at })
    targets.push(cluster)
    await awaitLeader(cluster)
    await fill(cluster, KEYS)
    subjects.push(await prepare(cluster, separate ? await findLeaderPort(cluster) : cluster.port))
  }
  try {
    await addQuorate(SEPARATE, true)
    if (before !== null) await addQuorate('before', true, { root: resolve(before) })
    await addQuorate(SHARED, false)
    const binary = findEtcd()?.binary
    if (binary !== undefined) {
      const etcd = await startEtcd(binary)
      targets.push(etcd)
      await fill(etcd, KEYS)
      subjects.push(await prepare(etcd, etcd.ports[0] ?? 0))
    }
    const runs = [null, ...HEAVY_CALLS].flatMap((heavy) =>
      subjects.map((subject) => ({ heavy, subject, cell: emptyCell(heavy, subject) })),
    )
    cells.push(...runs.map(({ cell }) => cell))
    for (let round = 0; round < rounds; round++) {
      for (const { heavy, subject, cell } of runs) {
        log(`neighbors: round ${round + 1} of ${rounds}, ${cell.heavy}, ${cell.target}`)
        const errors = await measure(subject, heavy, seconds, cell)
        failures.push(...errors.map((error) => `${cell.target}, ${cell.heavy}: ${error}`))
      }
    }
  } finally {
    for (const { watcher } of subjects) watcher.close()
    for (const target of targets.reverse()) await target.stop()
  }
  return {
    name: 'neighbors',
    tables: [table(cells)],
    verdicts: verdicts(cells),
    data: cells,
    failures,
  }
}

async function prepare(target: Target, port: number): Promise<Subject> {
  const { ID: lease } = await call<{ ID: string }>(port, '/v3/lease/grant', { TTL: 3600 })
  const watcher = new Watcher(port, [WATCHED_KEY])
  await until(() => watcher.created === 1, TIMEOUT_MS, `${target.name} did not create the watch`)
  return { target, port, lease, watcher }
}

function emptyCell(heavy: HeavyCall | null, { target }: Subject): Cell {
  return {
    heavy: heavy?.name ?? 'none',
    target: target.name,
    latencies: { get: [], put: [], keepalive: [], event: [] },
    heavyCalls: 0,
    rejections: 0,
    seconds: 0,
    cpuSeconds: 0,
  }
}

/** Adds one round of samples to `cell`, and returns the errors of the heavy calls. */
async function measure(
  subject: Subject,
  heavy: HeavyCall | null,
  seconds: number,
  cell: Cell,
): Promise<readonly string[]> {
  const { target, port } = subject
  const cpuBefore = cpuSeconds(target.pids())
  const startedAt = performance.now()
  let isRunning = true
  let rejections = 0
  const expectRevision = expect('"revision":"')
  const check = (response: HttpResponse): string | null => {
    if (!isBackpressure(response)) return expectRevision(response)
    rejections++
    return null
  }
  const load =
    heavy === null
      ? sleep(seconds * 1000, null)
      : runLoad({
          ports: [port],
          connections: HEAVY_CONNECTIONS,
          seconds,
          work: () => ({
            requests: [post(port, heavy.path, JSON.stringify(heavy.body))],
            check,
          }),
        })
  const [result] = await Promise.all([
    load.finally(() => {
      isRunning = false
    }),
    ...SMALL_CALLS.map(async (kind) => {
      const connection = await Connection.open(port)
      try {
        for (await sleep(PAUSE_MS); isRunning; await sleep(PAUSE_MS))
          cell.latencies[kind].push(await timeSmallCall(subject, connection, kind))
      } finally {
        connection.close()
      }
    }),
  ])
  cell.heavyCalls += (result?.completed ?? 0) - rejections
  cell.rejections += rejections
  cell.seconds += (performance.now() - startedAt) / 1000
  cell.cpuSeconds += cpuSeconds(target.pids()) - cpuBefore
  return result?.errorMessages ?? []
}

/** Reports whether Quorate rejected the call as retryable, because its memory budget is in use. */
function isBackpressure({ status, body }: HttpResponse): boolean {
  return status === 503 && body.includes('quorate: too many requests')
}

/** Returns the milliseconds until the response arrives, or until the watcher receives the event. */
async function timeSmallCall(
  { target, port, lease, watcher }: Subject,
  connection: Connection,
  kind: SmallCall,
): Promise<number> {
  const { path, body, expected } = {
    get: { path: 'kv/range', body: { key: key(7) }, expected: '"count":"1"' },
    put: { path: 'kv/put', body: { key: btoa('small'), value: value() }, expected: '"revision"' },
    keepalive: { path: 'lease/keepalive', body: { ID: lease }, expected: '"TTL":"3600"' },
    event: { path: 'kv/put', body: { key: btoa(WATCHED_KEY) }, expected: '"revision"' },
  }[kind]
  const { events } = watcher
  const sentAt = performance.now()
  const response = await connection.send(post(port, `/v3/${path}`, JSON.stringify(body)))
  const problem = expect(expected)(response)
  if (problem !== null) throw new Error(`${target.name}, ${kind}: ${problem}`)
  if (kind !== 'event') return performance.now() - sentAt
  await until(() => watcher.events > events, TIMEOUT_MS, `${target.name} did not send the event`)
  return watcher.lastAt - sentAt
}

function latency(cell: Cell | undefined, kind: SmallCall, q: number): number {
  return quantile(Float64Array.from(cell?.latencies[kind] ?? []).sort(), q)
}

function table(cells: readonly Cell[]): Table {
  return {
    title: `Small calls beside ${HEAVY_CONNECTIONS} connections of heavy calls (p50 / p99 in ms)`,
    head: [
      'heavy call',
      'target',
      ...SMALL_CALLS,
      'heavy calls/s',
      'CPU ms per heavy call',
      'rejected',
    ],
    rows: cells.map((cell) => [
      cell.heavy,
      cell.target,
      ...SMALL_CALLS.map((kind) =>
        [0.5, 0.99].map((q) => number(latency(cell, kind, q))).join(' / '),
      ),
      ...(cell.heavyCalls === 0
        ? ['', '']
        : [cell.heavyCalls / cell.seconds, (1000 * cell.cpuSeconds) / cell.heavyCalls].map(number)),
      count(cell.rejections),
    ]),
    notes: [
      `${SEPARATE}: HTTP to the Worker in the leader's process. Each member has its own process.`,
      `${SHARED}: HTTP to the port. The edge and all three members share one workerd thread.`,
      'The CPU time includes the small calls, of which a more responsive target serves more.',
      'Rejected heavy calls (503, "too many requests") are not included in the rate.',
    ],
  }
}

function verdicts(cells: readonly Cell[]): Verdict[] {
  const p50 = (heavy: HeavyCall, target: string, kind: SmallCall) =>
    latency(
      cells.find((cell) => cell.heavy === heavy.name && cell.target === target),
      kind,
      0.5,
    )
  return HEAVY_CALLS.map((heavy) =>
    heavy === COMPARE
      ? {
          what: `${heavy.name}: p50 of a keepalive (ms), ${SEPARATE}`,
          value: p50(heavy, SEPARATE, 'keepalive'),
          wanted: 50,
          atLeast: false,
        }
      : {
          what: `${heavy.name}: worst p50 of a small call ÷ etcd, ${SEPARATE}`,
          value: Math.max(
            ...SMALL_CALLS.map((kind) => p50(heavy, SEPARATE, kind) / p50(heavy, 'etcd', kind)),
          ),
          wanted: 1.5,
          atLeast: false,
        },
  )
}
