/** Reads through `q.cached`: from a valid copy, and during an outage. */
import { DEFAULT_CACHE_LIFETIME_MS } from '../../../src/limits.ts'
import { injectFault } from '../../../test/harness/strict.ts'
import { type BenchmarkResult, count } from '../../report.ts'
import { timed } from '../distance/workloads.ts'
import { type App, atRate, during, latencyText, randomItem, VOTERS } from './app.ts'
import type { CachedRead } from './protocol.ts'

const READS = 10_000
const READS_PER_REQUEST = 10
const REQUESTS_PER_SECOND = 120
/** The Worker's clock rounds each of two readings to a millisecond. */
const CLOCK_MARGIN_MS = 2
const OUTAGE_MS = DEFAULT_CACHE_LIFETIME_MS + 1500
/** Enough time for every cache to retry after an outage, in milliseconds. */
const RECOVERY_MS = 3000
const MAX_OUTAGES = 6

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
        title: `Cached reads: service binding, ${app.name} (p50 / p99 in ms)`,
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
