/** The latency of reads, plain writes and settled writes from each region. */
import { CLOCK_LAG_MS, DEFAULT_CACHE_LIFETIME_MS } from '../../../src/limits.ts'
import { cpuSeconds } from '../../../test/harness/process-stats.ts'
import { type BenchmarkResult, number } from '../../report.ts'
import { clientTripMs, type Subject } from '../distance/subjects.ts'
import { timed } from '../distance/workloads.ts'
import {
  type Access,
  type App,
  atRate,
  latencyText,
  percentile,
  VOTERS,
  viaApp,
  viaEtcd,
} from './app.ts'

/** The samples per region. */
const WRITES = 50
const READS = 20
const SETTLED_WRITES = 10
const EXPIRY_MS = DEFAULT_CACHE_LIFETIME_MS + CLOCK_LAG_MS
/** The calls per region that run first and are not measured. There is one for each edge isolate. */
const WARM_UP = 3
/** The regions of the clients. The last has a replica, but no voter. */
const REGIONS = [...VOTERS, 'oc']

interface Row {
  readonly name: string
  readonly access: Access
  /** The latencies in milliseconds, for each region that can make the call. */
  readonly ms: Readonly<Record<string, number[]>>
}

function row(name: string, access: Access, regions = REGIONS): Row {
  return { name, access, ms: Object.fromEntries(regions.map((region) => [region, []])) }
}

/** Each region makes one call at a time, and the rows take turns. */
async function measure(rows: readonly Row[], samples: number): Promise<void> {
  const measureRegion = async (region: string) => {
    for (let i = -WARM_UP; i < samples; i++) {
      for (const { access, ms } of rows.filter(({ ms }) => region in ms)) {
        const latency = await timed(() => access(region))
        if (i >= 0) ms[region]?.push(latency)
      }
    }
  }
  await Promise.all(REGIONS.map(measureRegion))
}

export async function latencies(
  voters: App,
  replicated: App,
  etcd: Subject | null,
): Promise<BenchmarkResult> {
  const etcdRow = (name: string, action: Parameters<typeof viaEtcd>[1]): Row[] =>
    etcd === null ? [] : [row(`${name}, etcd`, viaEtcd(etcd, action), VOTERS)]
  const apps = [voters, replicated]
  const puts = apps.map((app) => row(`put, ${app.name}`, viaApp(app, 'put'), VOTERS))
  const cpuBefore = apps.map((app) => cpuSeconds(app.pids()))
  await measure(puts, WRITES)
  const cpuMs = apps.map(
    (app, i) =>
      (1000 * (cpuSeconds(app.pids()) - (cpuBefore[i] ?? 0))) /
      (VOTERS.length * (WRITES + WARM_UP)),
  )
  const others = [
    row('put, single object', viaApp(replicated, 'singlePut')),
    ...etcdRow('put', 'put'),
    row('get, single object', viaApp(replicated, 'singleGet')),
    row(`linearizable get, ${voters.name}`, viaApp(voters, 'linearizable'), VOTERS),
    ...etcdRow('linearizable get', 'linearizable'),
    row(`serializable get, ${replicated.name}`, viaApp(replicated, 'serializable')),
    ...etcdRow('serializable get', 'serializable'),
    row(`cached get, ${replicated.name}`, viaApp(replicated, 'cached')),
  ]
  await measure(others.slice(0, -1), READS)
  // A cache is refreshed only by reads, so it would expire while the other rows take their turns.
  await measure(others.slice(-1), 10 * READS)
  const rows = [...puts, ...others]
  const p50 = (i: number, region: string) => percentile(puts[i]?.ms[region], 0.5)
  return {
    name: 'latencies',
    tables: [
      {
        title: `Reads and writes, leader and single object in ${VOTERS[0]} (p50 / p99 in ms)`,
        head: ['call', ...REGIONS],
        rows: rows.map(({ name, ms }) => [name, ...REGIONS.map((at) => latencyText(ms[at]))]),
        notes: [
          'Quorate: HTTP to the app, then the client over a service binding. Single object: HTTP to the app, then a stub.',
          "etcd: JSON to the region's member. It has no emulated commit latency.",
          ...apps.map((app, i) => `CPU ms per put, ${app.name}: ${number(cpuMs[i] ?? Number.NaN)}`),
        ],
      },
    ],
    verdicts: [
      {
        what: `put: p50 ${replicated.name} ÷ ${voters.name}, worst region`,
        value: Math.max(...VOTERS.map((region) => p50(1, region) / p50(0, region))),
        wanted: 1.05,
        atLeast: false,
      },
    ],
    data: { rows, cpuMs },
    failures: [],
  }
}

export async function settledWrites(apps: readonly App[]): Promise<BenchmarkResult> {
  const measured = await Promise.all(apps.map(measureSettled))
  const rows = measured.flat().map((row) => {
    const boundMs = percentile(row.plain, 0.5) + row.farthestMs + 1.05 * EXPIRY_MS
    return { ...row, boundMs }
  })
  return {
    name: 'settled writes',
    tables: [
      {
        title: 'Settled writes: HTTP to the app, then a service binding (p50 / p99 in ms)',
        head: ['cluster', 'region', 'plain put', 'farthest member', 'bound', 'settled put'],
        rows: rows.map(({ cluster, region, plain, farthestMs, boundMs, settled }) => [
          cluster,
          region,
          latencyText(plain),
          number(farthestMs),
          number(boundMs),
          latencyText(settled),
        ]),
        notes: [
          `The bound is a plain put (p50), a round trip to the farthest member, and 1.05 × ${EXPIRY_MS} ms for the cache lifetime and clock lag.`,
        ],
      },
    ],
    verdicts: [0.5, 0.99].map((q) => ({
      what: `settled put: p${100 * q} minus its bound (ms), worst case`,
      value: Math.max(...rows.map(({ settled, boundMs }) => percentile(settled, q) - boundMs)),
      wanted: 0,
      atLeast: false,
    })),
    data: rows,
    failures: [],
  }
}

/** Settled writes overlap, because each spends most of its time waiting for caches to expire. */
async function measureSettled(app: App) {
  const rows = VOTERS.map((region) => ({
    cluster: app.name,
    region,
    farthestMs: Math.max(...app.regions.map((to) => clientTripMs(region, to))),
    plain: [] as number[],
    settled: [] as number[],
  }))
  await atRate(
    2,
    (started) => started < rows.length * (SETTLED_WRITES + 1),
    async (i) => {
      const row = rows[i % rows.length]
      if (row === undefined) return
      const plain = await timed(() => app.call('put', row.region))
      const settled = await timed(() => app.call('put', row.region, { settle: true }))
      // The first writes wake the cluster.
      if (i < rows.length) return
      row.plain.push(plain)
      row.settled.push(settled)
    },
  )
  return rows
}
