/**
 * Measures the cost of a client that stops reading its watch events: how much memory the server
 * uses, and whether other clients are delayed.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { Connection, post } from '../http.ts'
import type { Options } from '../options.ts'
import { residentMiB } from '../processes.ts'
import { type BenchmarkResult, number, type Table, type Verdict } from '../report.ts'
import { awaitLeader, startCluster } from '../targets/cluster.ts'
import { findEtcd, startEtcd } from '../targets/etcd.ts'
import type { Target } from '../targets/target.ts'
import { until, Watcher } from '../watcher.ts'

/** Each put produces an event on each of the stalled client's watches, for 1 GB in total. */
const WATCHES = 10
const VALUE_BYTES = 100_000
const PUTS = 1000
const WRITERS = 8
const TIMEOUT_MS = 120_000
const MEMORY_SAMPLE_MS = 20
const MAX_EXTRA_MIB = 100
const VALUE = Buffer.alloc(VALUE_BYTES, 'x').toString('base64')

interface Stall {
  readonly target: string
  readonly puts: number
  /**
   * Resident MiB at the start, at the peak with a client that reads (one watch), and at the peak
   * with a stalled client. Both runs make the same puts.
   */
  readonly before: number
  readonly reading: number
  readonly stalled: number
  /** Milliseconds from the last put's response until a reading client has received all events. */
  readonly lag: number
  /** Seconds for the stalled client to catch up once it resumes, or NaN if it was disconnected. */
  readonly caughtUp: number
}

export async function stall(
  { long }: Options,
  log: (text: string) => void,
): Promise<BenchmarkResult> {
  const etcd = findEtcd()
  const failures: string[] = []
  const results: Stall[] = []
  const puts = long ? PUTS * WATCHES : PUTS
  const watches = long ? 1 : WATCHES
  const starts = [
    async () => {
      const cluster = await startCluster({ name: 'quorate', members: 3 })
      await awaitLeader(cluster)
      return cluster
    },
    ...(etcd === null ? [] : [() => startEtcd(etcd.binary)]),
  ]
  for (const start of starts) {
    const target: Target = await start()
    log(`stall: ${puts} puts of 100 kB to ${watches} watches, ${target.name}`)
    try {
      results.push(await measure(target, puts, watches))
    } catch (error) {
      failures.push(`stall, ${target.name}: ${error instanceof Error ? error.message : error}`)
    } finally {
      await target.stop()
    }
  }
  const ours = results.find(({ target }) => target === 'quorate')
  // etcd is allowed to disconnect the client, but Quorate must deliver every event.
  if (ours !== undefined && Number.isNaN(ours.caughtUp))
    failures.push('stall: the stalled client did not receive all events after resuming')
  return {
    name: 'stall',
    tables: [table(results, etcd?.version ?? null, watches)],
    verdicts: verdicts(results),
    data: results,
    failures,
  }
}

async function measure(target: Target, puts: number, watches: number): Promise<Stall> {
  const port = target.ports[0] ?? 0
  const before = residentMiB(target.pids())
  const reading = await runPhase(target, port, 'read', puts, 1, false)
  await sleep(2000)
  const stalled = await runPhase(target, port, 'stalled', puts, watches, true)
  const { peak, lag, caughtUp } = stalled
  return { target: target.name, puts, before, reading: reading.peak, stalled: peak, lag, caughtUp }
}

interface PhaseResult {
  readonly peak: number
  readonly lag: number
  readonly caughtUp: number
}

/**
 * Writes one key repeatedly, while one client has `watches` watches on it and another client has
 * one.
 */
async function runPhase(
  target: Target,
  port: number,
  key: string,
  puts: number,
  watches: number,
  stalls: boolean,
): Promise<PhaseResult> {
  const many = new Watcher(port, new Array<string>(watches).fill(key))
  const other = new Watcher(port, [key])
  await until(
    () => many.created === watches && other.created === 1,
    TIMEOUT_MS,
    'timed out creating the watches',
  )
  if (stalls) many.pause()
  let peak = 0
  const sampler = setInterval(() => {
    peak = Math.max(peak, residentMiB(target.pids()))
  }, MEMORY_SAMPLE_MS)
  const put = post(port, '/v3/kv/put', JSON.stringify({ key: btoa(key), value: VALUE }))
  let remaining = puts
  let lastResponseAt = 0
  const write = async (): Promise<void> => {
    const connection = await Connection.open(port)
    while (remaining-- > 0) {
      const { status } = await connection.send(put)
      if (status !== 200) throw new Error(`put returned ${status}`)
      lastResponseAt = performance.now()
    }
    connection.close()
  }
  try {
    await Promise.all(Array.from({ length: WRITERS }, write))
    await until(() => other.events >= puts, TIMEOUT_MS, 'timed out waiting for the reading client')
    const lag = Math.max(0, other.lastAt - lastResponseAt)
    const startedAt = performance.now()
    many.resume()
    await until(
      () => many.events >= puts * watches || many.closed,
      TIMEOUT_MS,
      'timed out waiting for events',
    )
    if (many.events > puts * watches || other.events > puts)
      throw new Error('received a duplicate event')
    const caughtUp = many.events === puts * watches ? (many.lastAt - startedAt) / 1000 : Number.NaN
    return { peak, lag, caughtUp }
  } finally {
    clearInterval(sampler)
    many.close()
    other.close()
  }
}

function table(results: readonly Stall[], version: string | null, watches: number): Table {
  return {
    title: `A stalled watch client, etcd ${version ?? 'not run'}`,
    head: [
      'target',
      'initial MiB',
      'peak, reading',
      'peak, stalled',
      "other client's lag (ms)",
      'catch-up (s)',
    ],
    rows: results.map(({ target, before, reading, stalled, lag, caughtUp }) => [
      target,
      ...[before, reading, stalled, lag, caughtUp].map(number),
    ]),
    notes: [
      `1 GB of events: ${results[0]?.puts ?? 0} puts of 100 kB to ${watches} ${watches === 1 ? 'watch' : 'watches'} before the stalled client resumes. Memory is summed over all of a target's processes.`,
    ],
  }
}

function verdicts(results: readonly Stall[]): Verdict[] {
  const ours = results.find(({ target }) => target === 'quorate')
  const value = ours === undefined ? Number.NaN : ours.stalled - ours.reading
  return [
    {
      what: 'extra MiB for a client that ignores 1 GB of events',
      value,
      wanted: MAX_EXTRA_MIB,
      atLeast: false,
    },
  ]
}
