/**
 * Measures the cost of one hour of each workload, and of a single request to a
 * sleeping cluster, in simulated time (see bill.ts). These are estimates, not real bills:
 * GB-seconds are computed from the time spent awake. The results are in docs/reference/pricing.md.
 */
import type { WarmClusters } from '../../src/cluster/warm-clusters.ts'
import type { Config } from '../../test/harness/cluster.ts'
import { bytes } from '../../test/harness/encoding.ts'
import { call, get, grant, keepAlive, Method, metrics, put } from '../../test/harness/requests.ts'
import type { ICall } from '../../test/harness/sim-member.ts'
import { etcd } from '../../test/proto/generated/etcd.js'
import { Bill, dollars, PRICES, type Usage } from '../bill.ts'
import type { BenchmarkResult, Table } from '../report.ts'

const MINUTE_MS = 60_000
const HOUR_MS = 60 * MINUTE_MS
const HOURS_A_MONTH = 730
/** Long enough for all members to go back to sleep. */
const WAKE_MS = 2 * MINUTE_MS
const WATCHERS = 100
const LEASE = 7
const VALUE = new Uint8Array(100)
const RANGE = { key: bytes('k'), rangeEnd: bytes('l'), serializable: true }
const SERIALIZABLE = call(Method.RANGE, etcd.RangeRequest, RANGE)
const REFRESH = call(Method.RANGE, etcd.RangeRequest, { ...RANGE, quorateCache: {} })
/** The intervals between refreshes. At 11 seconds, the members are evicted just before each one. */
const REFRESH_INTERVALS_MS = [MINUTE_MS, 11_000, 1000, 100]

interface Scenario {
  readonly name: string
  /** Prepares the cluster and returns how many milliseconds to run before measuring. */
  readonly setup?: (bill: Bill) => number
  readonly plan: (bill: Bill) => void
  /** The number of responses every watcher must have received by the end. */
  readonly expectedResponses?: number
  /** The members' settings. By default, no member stays warm. */
  readonly config?: Config
}

function every(ms: number, until: number, plan: (at: number) => void): void {
  for (let at = 0; at < until; at += ms) plan(at)
}

/** Connects WATCHERS clients to m2, each watching `k` on its own socket. */
function openWatchers(bill: Bill): number {
  for (let i = 0; i < WATCHERS; i++) bill.watch('m2', 'k')
  return MINUTE_MS
}

/**
 * Returns a setup that grants a lease with one key and renews it every `ms` for three TTLs, so that
 * work left over from the grant is not measured.
 */
function setUpLease(ttl: number, ms: number): (bill: Bill) => number {
  return (bill) => {
    bill.at(0, 'm1', grant(LEASE, ttl))
    bill.at(1000, 'm1', put('leased', VALUE, { lease: LEASE }))
    const setupMs = Math.ceil((3 * ttl * 1000) / ms) * ms
    every(ms, setupMs, (at) => bill.at(at + ms / 2, 'm1', keepAlive(LEASE)))
    return setupMs
  }
}

function renewEvery(ms: number): (bill: Bill) => void {
  return (bill) => every(ms, HOUR_MS, (at) => bill.at(at, 'm1', keepAlive(LEASE)))
}

/** An idle hour for `count` watchers on m2 that requested progress notifications. */
function idleWithProgress(count: number, progressMs: number): Scenario {
  return {
    name: `Progress notifications every ${progressMs / 1000} seconds, idle streams: ${count}`,
    config: { watchProgressMs: progressMs },
    setup: (bill) => {
      for (let i = 0; i < count; i++) bill.watch('m2', 'k', true)
      return MINUTE_MS
    },
    plan: () => {},
  }
}

function putEveryMinute(bill: Bill): void {
  every(MINUTE_MS, HOUR_MS, (at) => bill.at(at, 'm2', put('k', VALUE)))
}

function addReplica(bill: Bill): number {
  bill.cluster.addReplica('oc')
  bill.cluster.disableLateAlarms()
  return MINUTE_MS
}

/** Returns the scenario with a read replica, whose cost is the difference between the two. */
function withReplica(scenario: Scenario): Scenario {
  return { ...scenario, name: `${scenario.name}, with one read replica`, setup: addReplica }
}

const PUTS: readonly Scenario[] = [
  { name: 'Idle', plan: () => {} },
  { name: 'One put per minute', plan: putEveryMinute },
  {
    name: 'One put every 5 seconds',
    plan: (bill) => every(5000, HOUR_MS, (at) => bill.at(at, 'm2', put('k', VALUE))),
  },
  {
    name: 'One put per second',
    plan: (bill) =>
      every(1000, HOUR_MS, (at) => bill.at(at, 'm2', put(`k${(at / 1000) % 100}`, VALUE))),
  },
]

const HOURS: readonly Scenario[] = [
  ...PUTS,
  ...PUTS.map(withReplica),
  { name: `${WATCHERS} idle watchers`, setup: openWatchers, plan: () => {}, expectedResponses: 1 },
  {
    name: `One put per minute, with ${WATCHERS} watchers`,
    setup: openWatchers,
    plan: putEveryMinute,
    expectedResponses: 61,
  },
  {
    name: '60-second lease, renewed every 20 seconds',
    setup: setUpLease(60, 20_000),
    plan: renewEvery(20_000),
  },
  {
    name: '60-second lease, renewed every second',
    setup: setUpLease(60, 1000),
    plan: renewEvery(1000),
  },
  {
    name: '1-hour lease, renewed every 20 minutes',
    setup: setUpLease(3600, 20 * MINUTE_MS),
    plan: renewEvery(20 * MINUTE_MS),
  },
  ...[10 * MINUTE_MS, MINUTE_MS, 5000].flatMap((ms) =>
    [1, WATCHERS].map((count) => idleWithProgress(count, ms)),
  ),
]

const WAKES: readonly Scenario[] = [
  { name: 'Put', plan: (bill) => bill.at(0, 'm2', put('k', VALUE)) },
  { name: 'Linearizable get', plan: (bill) => bill.at(0, 'm2', get('k')) },
  withReplica({ name: 'Linearizable get', plan: (bill) => bill.at(0, 'm2', get('k')) }),
  { name: 'Lease with one key, from grant to expiry', plan: (bill) => grantExpiringLease(bill) },
  {
    name: 'Keepalive',
    setup: setUpLease(3600, 20 * MINUTE_MS),
    plan: (bill) => bill.at(0, 'm1', keepAlive(LEASE)),
  },
  {
    name: 'Serializable get',
    plan: (bill) => bill.at(0, 'm2', get('k', { serializable: true })),
  },
  {
    name: 'Cache refresh, with a freshness check',
    // A member's first restart after the bootstrap writes a row, which is not a cost of the check.
    setup: (bill) => {
      bill.at(0, 'm2', REFRESH)
      return WAKE_MS
    },
    plan: (bill) => bill.at(0, 'm2', REFRESH),
  },
  { name: "Scraping one member's `/metrics`", plan: (bill) => bill.at(0, 'm2', metrics) },
  {
    name: 'Opening a watch WebSocket',
    plan: (bill) => bill.cluster.loop.after(1, () => bill.watch('m2', 'k')),
  },
]

/** An hour in which `members` stay warm. Each serves one refresh, just before that hour. */
function warmHour(name: string, members: readonly string[], base?: Scenario['setup']): Scenario {
  const warmClusters: WarmClusters = new Map([['default', 'voters and replicas']])
  const setup = (bill: Bill): number => {
    const ms = base?.(bill) ?? 0
    for (const member of bill.cluster.members)
      if (members.some((prefix) => member.name.startsWith(prefix)))
        bill.at(ms, member.name, REFRESH)
    return ms + 1000
  }
  return { name, config: { warmClusters }, setup, plan: () => {} }
}

const WARM_HOURS: readonly Scenario[] = [
  warmHour('One warm voter', ['m1']),
  warmHour('Three warm voters', ['m']),
  warmHour('Three warm voters and a warm replica', ['m', 'replica'], addReplica),
  warmHour('Two warm voters, and one that is unreachable', ['m1', 'm2'], (bill) => {
    bill.cluster.m3.partition()
    return 0
  }),
]

/** Grants a lease that expires while the cluster is asleep. */
function grantExpiringLease(bill: Bill): void {
  bill.at(0, 'm1', grant(LEASE, 60))
  bill.at(1000, 'm1', put('leased', VALUE, { lease: LEASE }))
}

function measure(scenario: Scenario, ms: number): Usage {
  const { name, setup, plan, expectedResponses, config } = scenario
  const bill = new Bill(config)
  if (setup !== undefined) bill.measure(setup(bill))
  plan(bill)
  const usage = bill.measure(ms)
  if (
    expectedResponses !== undefined &&
    bill.responseCounts.some((rounded) => rounded !== expectedResponses)
  )
    throw new Error(
      `${name}: expected ${expectedResponses} responses per watcher, got ${bill.responseCounts}`,
    )
  bill.cluster.dispose()
  return usage
}

/** Returns what freshness checks add per month to `base` if every member serves refreshes. */
function freshnessCost(base: Scenario, intervalMs: number): number {
  // Higher rates take too long to simulate for an hour.
  const ms = Math.min(HOUR_MS, 3000 * intervalMs)
  const monthly = (read: ICall): number => {
    const plan = (bill: Bill): void => {
      base.plan(bill)
      for (const { name } of bill.cluster.members)
        every(intervalMs, ms, (at) => bill.at(at, name, read))
    }
    return dollars(measure({ ...base, plan }, ms), (HOURS_A_MONTH * HOUR_MS) / ms, false)
  }
  return monthly(REFRESH) - monthly(SERIALIZABLE)
}

const rounded = (value: number) => Math.round(value).toLocaleString('en')
const oneDecimal = (value: number) => value.toLocaleString('en', { maximumFractionDigits: 1 })

const USAGE_HEAD = ['wakes', 'requests', 'rows written', 'rows read', 'GB-seconds']

function usageFigures({ wakes, request, rowWritten, rowRead, gbSecond }: Usage): number[] {
  return [wakes, request, rowWritten, rowRead, gbSecond]
}

function workloadsTable(): Table {
  return {
    title: 'One hour of a workload on three members',
    head: ['', ...USAGE_HEAD, '$ per hour', '$ per month', 'after included usage'],
    rows: HOURS.map((scenario) => {
      const usage = measure(scenario, HOUR_MS)
      return [
        scenario.name,
        ...usageFigures(usage).map(rounded),
        dollars(usage, 1, false).toFixed(5),
        dollars(usage, HOURS_A_MONTH, false).toFixed(2),
        dollars(usage, HOURS_A_MONTH, true).toFixed(2),
      ]
    }),
  }
}

function wakesTable(): Table {
  return {
    title: 'One operation on a sleeping cluster',
    head: ['', ...USAGE_HEAD, '$ per million'],
    rows: WAKES.map((scenario) => {
      const usage = measure(scenario, WAKE_MS)
      return [
        scenario.name,
        ...usageFigures(usage).map(oneDecimal),
        dollars(usage, 1e6, false).toFixed(2),
      ]
    }),
  }
}

function freshnessTable(): Table {
  const bases = PUTS.slice(0, 2).flatMap((scenario) => [scenario, withReplica(scenario)])
  return {
    title: 'Freshness checks, in dollars per month',
    head: ['', ...bases.map(({ name }) => name)],
    rows: REFRESH_INTERVALS_MS.map((ms) => [
      `A refresh at each member every ${ms / 1000} s`,
      ...bases.map((base) => freshnessCost(base, ms).toFixed(2)),
    ]),
  }
}

function warmTable(): Table {
  return {
    title: 'One day of keeping members warm',
    head: ['', ...USAGE_HEAD, '$ per month'],
    rows: WARM_HOURS.map((scenario) => {
      const usage = measure(scenario, HOUR_MS)
      return [
        scenario.name,
        ...usageFigures(usage).map((perHour) => rounded(24 * perHour)),
        dollars(usage, HOURS_A_MONTH, false).toFixed(2),
      ]
    }),
  }
}

function pricesTable(): Table {
  const units = [
    ['Requests', PRICES.request],
    ['GB-seconds', PRICES.gbSecond],
    ['Rows read', PRICES.rowRead],
    ['Rows written', PRICES.rowWritten],
  ] as const
  return {
    title: 'Prices on the paid plan',
    head: ['', '$ per million', 'included per month'],
    rows: units.map(([name, { each, included }]) => [
      name,
      (each * 1e6).toFixed(3),
      rounded(included),
    ]),
  }
}

export async function cost(): Promise<BenchmarkResult> {
  const tables = [workloadsTable(), wakesTable(), freshnessTable(), warmTable(), pricesTable()]
  return { name: 'cost', tables, verdicts: [], data: tables, failures: [] }
}
