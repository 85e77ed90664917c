/** Reads through `q.cached`: from a valid copy, during an outage, and from a cold isolate. */
import { setTimeout as sleep } from 'node:timers/promises'
import { EXTRA_EDGES } from '../../../packages/server/src/cluster/processes.ts'
import { DEFAULT_CACHE_LIFETIME_MS } from '../../../src/limits.ts'
import { injectFault } from '../../../test/harness/strict.ts'
import { type BenchmarkResult, count } from '../../report.ts'
import { EVICTION_MS, timed } from '../distance/workloads.ts'
import { type App, atRate, during, latencyText, randomItem, VOTERS } from './app.ts'
import type { CachedRead, ColdRead } from './protocol.ts'

const READS = 10_000
const READS_PER_REQUEST = 10
const REQUESTS_PER_SECOND = 120
/** The Worker's clock rounds each of two readings to a millisecond. */
const CLOCK_MARGIN_MS = 2
const OUTAGE_MS = DEFAULT_CACHE_LIFETIME_MS + 1500
/** Enough time for every cache to retry after an outage, in milliseconds. */
const RECOVERY_MS = 3000
const MAX_OUTAGES = 6
const COLD_ROUNDS = 4
const RESTART_TIMEOUT_MS = 60_000
const EDGE_ISOLATES = EXTRA_EDGES.length + 1

interface Samples {
  readonly reads: CachedRead[]
  /** The latencies of the HTTP requests that made the reads, in milliseconds. */
  readonly requestMs: number[]
}

function isValid({ ageMs }: CachedRead): boolean {
  return ageMs !== null && ageMs < DEFAULT_CACHE_LIFETIME_MS - CLOCK_MARGIN_MS
}

function waits({ reads }: Samples): number {
  return reads.filter(({ waited }) => waited).length
}

export async function cachedReads(app: App): Promise<BenchmarkResult> {
  const empty = (): Samples => ({ reads: [], requestMs: [] })
  const [normal, outage, unfilled, expired] = [empty(), empty(), empty(), empty()]
  const read = (isRunning: () => boolean, valid: Samples, invalid: Samples) =>
    atRate(REQUESTS_PER_SECOND, isRunning, async () => {
      const input = { count: READS_PER_REQUEST }
      let reads: readonly CachedRead[] = []
      const ms = await timed(async () => {
        reads = await app.call('cached', randomItem(VOTERS), input)
      })
      for (const read of reads) (isValid(read) ? valid : invalid).reads.push(read)
      const samples = reads.every(isValid) ? valid : invalid
      samples.requestMs.push(ms)
    })
  const hasTime = during(60_000)
  await read(() => normal.reads.length < READS && hasTime(), normal, unfilled)
  for (let i = 0; i < MAX_OUTAGES && outage.reads.length < READS; i++) {
    if (i > 0) await read(during(RECOVERY_MS), empty(), empty())
    await injectFault(app.dir, `p ${app.members.join(' ')}`)
    await read(during(OUTAGE_MS), outage, expired).finally(() =>
      injectFault(app.dir, `r ${app.members.join(' ')}`),
    )
  }
  const rows = Object.entries({
    'valid copy': normal,
    'valid copy, all members paused': outage,
    'expired copy, all members paused': expired,
    'no valid copy': unfilled,
  })
  return {
    name: 'cached reads',
    tables: [
      {
        title: `Cached reads: embedded binding, ${app.name} (p50 / p99 in ms)`,
        head: ['', 'reads', 'waited', 'read', `HTTP request with ${READS_PER_REQUEST} reads`],
        rows: rows.map(([name, samples]) => [
          name,
          count(samples.reads.length),
          count(waits(samples)),
          latencyText(samples.reads.map(({ ms }) => ms)),
          latencyText(samples.requestMs),
        ]),
        notes: ['A read is timed in the Worker, whose clock has a resolution of 1 ms.'],
      },
    ],
    verdicts: rows.slice(0, 2).map(([name, samples]) => ({
      what: `${name}: reads that waited, of at least ${count(READS)}`,
      value: samples.reads.length < READS ? Number.NaN : waits(samples),
      wanted: 0,
      atLeast: false,
    })),
    data: Object.fromEntries(rows),
    failures: waits(unfilled) > 0 ? [] : ['config: did not detect that the first reads waited'],
  }
}

export async function coldReads(apps: readonly App[]): Promise<BenchmarkResult> {
  await sleep(EVICTION_MS)
  const rows = []
  for (const app of apps) rows.push(await measureCold(app))
  const all = rows.flatMap(({ reads }) => reads)
  const most = (reads: readonly ColdSample[], field: 'nearest' | 'others' | 'loaded') =>
    Math.max(...reads.map((read) => read[field]))
  return {
    name: 'cold reads',
    tables: [
      {
        title:
          'First cached read of a new isolate, after the cluster went to sleep: embedded binding',
        head: ['next to', 'reads', 'p50 / p99 ms', 'requests: nearest', 'others', 'others loaded'],
        rows: rows.map(({ name, reads }) => [
          name,
          count(reads.length),
          latencyText(reads.map(({ ms }) => ms)),
          ...(['nearest', 'others', 'loaded'] as const).map((field) => count(most(reads, field))),
        ]),
        notes: ['Timed in the Worker, including cold starts. Counts are the highest of any read.'],
      },
    ],
    verdicts: [
      {
        what: 'cold read: requests to the nearest member',
        value: most(all, 'nearest'),
        wanted: 1,
        atLeast: false,
      },
      {
        what: 'cold read: requests to other members, for the freshness check',
        value: most(all, 'others'),
        wanted: VOTERS.length,
        atLeast: false,
      },
    ],
    data: rows,
    failures: all.every(({ wasCold }) => wasCold) ? [] : ['config: a cold read was not cold'],
  }
}

interface ColdSample {
  readonly ms: number
  readonly wasCold: boolean
  /** The requests that the nearest member received. */
  readonly nearest: number
  /** The requests that all other members received. */
  readonly others: number
  /** The number of other members that were loaded or received a request. */
  readonly loaded: number
}

/** Reads next to the replicas if there are any, and otherwise next to the voters. */
async function measureCold(app: App) {
  const { members, regions } = app
  const hasReplicas = regions.length > VOTERS.length
  const first = hasReplicas ? VOTERS.length : 0
  const reads: ColdSample[] = []
  for (let round = 0; round < COLD_ROUNDS; round++) {
    await restart(app)
    // Consecutive requests reach different isolates.
    for (let at = first; at < first + EDGE_ISOLATES; at++)
      reads.push(summarize(await app.call('coldRead', regions[at] ?? '', { members }), at))
  }
  return { name: `${hasReplicas ? 'a replica' : 'a voter'}, ${app.name}`, reads }
}

function summarize({ ms, wasCold, activity }: ColdRead, at: number): ColdSample {
  const others = activity.toSpliced(at, 1)
  return {
    ms,
    wasCold,
    nearest: activity[at]?.requests ?? 0,
    others: others.reduce((sum, { requests }) => sum + requests, 0),
    loaded: others.filter(({ requests, starts }) => requests + starts > 0).length,
  }
}

/** Replaces every isolate, and waits until all of them respond. This does not load any member. */
async function restart(app: App): Promise<void> {
  app.killMembers()
  const deadline = performance.now() + RESTART_TIMEOUT_MS
  for (let successes = 0; successes < EDGE_ISOLATES; ) {
    if (performance.now() > deadline) throw new Error(`${app.name} did not restart`)
    await sleep(100)
    successes = await app.call('activity', VOTERS[0] ?? '', { members: app.members }).then(
      () => successes + 1,
      () => 0,
    )
  }
}
