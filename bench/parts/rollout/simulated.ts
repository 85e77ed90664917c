/** Measures how often the verdict of a guarded rollout is right, and what a bad change costs. */
import { setImmediate } from 'node:timers/promises'
import type { Options } from '../../options.ts'
import { atMost, type BenchmarkResult, count, number, type Verdict } from '../../report.ts'
import { quantile } from '../../stats.ts'
import { type Run, simulate, type Traffic } from './model.ts'
import { CHANGES as SIMPLE_CHANGES } from './scenarios.ts'
import { SHOP_CHANGES } from './shop.ts'

const CHANGES = { ...SHOP_CHANGES, ...SIMPLE_CHANGES }
/** `--long` runs ten times as many. */
const RUNS = 100
const SHOPS = [0.1, 2, 30].map(
  (perSecond) =>
    ({ name: `shop, ${perSecond}/s`, perSecond, users: 'visits', isolates: 5 }) as const,
)
const BUSY = { name: '500/s', perSecond: 500, users: 1_000_000, isolates: 100 }
const QUIET = { name: '0.1/s, 50 users', perSecond: 0.1, users: 50, isolates: 2 }
const UNEVEN = { ...QUIET, name: '0.1/s, 50 uneven users', skew: 2 }
const FEW = { name: '500/s, 10 users', perSecond: 500, users: 10, isolates: 10 }
const HUGE = { name: '25,000/s', perSecond: 25_000, users: 10_000_000, isolates: 1000 }
/** The share of all requests that come from the user who always fails. */
const CRAWLER = 0.005

interface Row {
  readonly change: keyof typeof CHANGES
  readonly traffic: Traffic & { readonly name: string }
  /** The highest acceptable percentage of wrong outcomes. */
  readonly target?: number
  /** Fewer than RUNS, for a slow row. */
  readonly runs?: number
}

const MUST_NOT_PASS = [
  'fails every request',
  '429 on every request',
  'redirects every request',
  '8 s pages',
  'kills half, after the start report',
] as const

const ROWS: readonly Row[] = [
  ...SHOPS.flatMap((traffic): Row[] => [
    { change: 'harmless', traffic, target: 5 },
    { change: 'harmless, a fifth are logged out', traffic, target: 5 },
    { change: 'every page fails', traffic, target: 0 },
    { change: '429 for three users in five', traffic },
    { change: '429 for one user in five', traffic },
    { change: 'fails for one user in five', traffic },
    { change: 'every checkout fails', traffic },
    { change: 'search is four times slower', traffic },
  ]),
  ...[BUSY, QUIET].flatMap((traffic): Row[] => [
    ...MUST_NOT_PASS.map((change) => ({ change, traffic, target: 1 })),
    // At 500 per second, this is held for a long time, which makes it slow to simulate.
    {
      change: 'kills half, with the start report',
      traffic,
      target: 1,
      ...(traffic === BUSY && { runs: 10 }),
    },
    { change: 'harmless, 0.5% errors', traffic, target: 2 },
    {
      change: 'harmless, one user always fails',
      traffic: { ...traffic, crawler: CRAWLER },
      target: 2,
    },
    {
      change: 'fails 20%, and one visitor always fails',
      traffic: { ...traffic, crawler: CRAWLER },
    },
    { change: '8 s for one request in seven', traffic },
    { change: 'breaks a route with 1% of requests', traffic },
    { change: 'fails 2%', traffic },
    { change: 'repairs an outage', traffic, runs: 20 },
  ]),
  { change: 'harmless, a fifth are redirected', traffic: QUIET },
  { change: 'kills half, with the start report', traffic: UNEVEN },
  { change: 'harmless, 0.5% errors', traffic: UNEVEN },
  { change: 'fails every request', traffic: FEW, runs: 50 },
  { change: 'fails every request', traffic: HUGE, runs: 50 },
  { change: 'harmless, 0.5% errors', traffic: HUGE, runs: 2 },
]

export async function simulatedRollouts(
  { long }: Options,
  log: (text: string) => void,
): Promise<BenchmarkResult> {
  const results: ReturnType<typeof summarize>[] = []
  for (const row of ROWS) {
    const { change, traffic } = row
    const runs: Run[] = []
    for (let seed = 0; seed < (row.runs ?? RUNS) * (long ? 10 : 1); seed++) {
      runs.push(simulate(CHANGES[change], traffic, seed))
      // Let a signal stop the benchmark.
      await setImmediate()
    }
    results.push(summarize(row, runs))
    log(`rollout: ${JSON.stringify(results.at(-1))}`)
  }
  return {
    name: 'rollout-model',
    tables: [
      {
        title: 'Simulated rollouts with the default options',
        head: ['', 'runs', 'promoted', 'minutes', 'harmed, p95', 'gone (s), p95', 'peak reports/s'],
        rows: results.map((result) => [
          result.name,
          count(result.runs),
          `${result.promoted.toFixed(1)}%`,
          number(result.minutes),
          count(result.harmed),
          number(result.goneSeconds),
          count(result.peakReports),
        ]),
      },
    ],
    verdicts: results.flatMap(({ name, harmed, goneSeconds, wrong, target }): Verdict[] => [
      ...(name === `${BUSY.name}: fails every request`
        ? [
            atMost(`rollout: ${name}: requests harmed, p95`, harmed, 30),
            atMost(`rollout: ${name}: seconds until gone, p95`, goneSeconds, 20),
          ]
        : []),
      ...(target !== undefined
        ? [atMost(`rollout: ${name}: % of wrong outcomes`, wrong, target)]
        : []),
    ]),
    data: results,
    failures: [],
  }
}

function summarize({ change, traffic, target }: Row, runs: readonly Run[]) {
  const at = (q: number, values: readonly number[]) =>
    quantile(Float64Array.from(values.filter((value) => !Number.isNaN(value))).sort(), q)
  const promoted = (100 * runs.filter(({ isPromoted }) => isPromoted).length) / runs.length
  return {
    name: `${traffic.name}: ${change}`,
    runs: runs.length,
    promoted,
    wrong: CHANGES[change].isHarmless ? 100 - promoted : promoted,
    target,
    minutes: at(
      0.5,
      runs.map(({ seconds }) => seconds / 60),
    ),
    harmed: Math.ceil(
      at(
        0.95,
        runs.map(({ harmed }) => harmed),
      ),
    ),
    goneSeconds: at(
      0.95,
      runs.map(({ goneSeconds }) => goneSeconds),
    ),
    peakReports: Math.max(...runs.map(({ peakReports }) => peakReports)),
  }
}
