/**
 * `npm run bench:cost`: prints the cost of one hour of each workload, and of a single request to a
 * sleeping cluster, in simulated time (see bill.ts). These are estimates, not real bills:
 * GB-seconds are computed from the time spent awake. The results are in docs/reference/pricing.md.
 */
import { get, grant, keepAlive, metrics, put } from '../test/harness/requests.ts'
import { Bill, dollars, PRICES, type Usage } from './bill.ts'

const MINUTE_MS = 60_000
const HOUR_MS = 60 * MINUTE_MS
const HOURS_A_MONTH = 730
/** Long enough for all members to go back to sleep. */
const WAKE_MS = 2 * MINUTE_MS
const WATCHERS = 100
const LEASE = 7
const VALUE = new Uint8Array(100)

interface Scenario {
  readonly name: string
  /** Prepares the cluster and returns how many milliseconds to run before measuring. */
  readonly before?: (bill: Bill) => number
  readonly plan: (bill: Bill) => void
  /** The number of responses every watcher must have received by the end. */
  readonly heard?: number
}

function every(ms: number, until: number, plan: (at: number) => void): void {
  for (let at = 0; at < until; at += ms) plan(at)
}

/** Connects WATCHERS clients to m2, each watching `k` on its own socket. */
function watchers(bill: Bill): number {
  for (let i = 0; i < WATCHERS; i++) bill.watch('m2', 'k')
  return MINUTE_MS
}

/**
 * Returns a setup that grants a lease with one key and renews it every `ms` for three TTLs, so that
 * work left over from the grant is not measured.
 */
function leased(ttl: number, ms: number): (bill: Bill) => number {
  return (bill) => {
    bill.at(0, 'm1', grant(LEASE, ttl))
    bill.at(1000, 'm1', put('leased', VALUE, { lease: LEASE }))
    const before = Math.ceil((3 * ttl * 1000) / ms) * ms
    every(ms, before, (at) => bill.at(at + ms / 2, 'm1', keepAlive(LEASE)))
    return before
  }
}

function keptAlive(ms: number): (bill: Bill) => void {
  return (bill) => every(ms, HOUR_MS, (at) => bill.at(at, 'm1', keepAlive(LEASE)))
}

function aPutAMinute(bill: Bill): void {
  every(MINUTE_MS, HOUR_MS, (at) => bill.at(at, 'm2', put('k', VALUE)))
}

const HOURS: readonly Scenario[] = [
  { name: 'Idle', plan: () => {} },
  { name: 'One put per minute', plan: aPutAMinute },
  {
    name: 'One put every 5 seconds',
    plan: (bill) => every(5000, HOUR_MS, (at) => bill.at(at, 'm2', put('k', VALUE))),
  },
  {
    name: 'One put per second',
    plan: (bill) =>
      every(1000, HOUR_MS, (at) => bill.at(at, 'm2', put(`k${(at / 1000) % 100}`, VALUE))),
  },
  { name: `${WATCHERS} idle watchers`, before: watchers, plan: () => {}, heard: 1 },
  {
    name: `One put per minute, with ${WATCHERS} watchers`,
    before: watchers,
    plan: aPutAMinute,
    heard: 61,
  },
  {
    name: '60-second lease, renewed every 20 seconds',
    before: leased(60, 20_000),
    plan: keptAlive(20_000),
  },
  {
    name: '60-second lease, renewed every second',
    before: leased(60, 1000),
    plan: keptAlive(1000),
  },
  {
    name: '1-hour lease, renewed every 20 minutes',
    before: leased(3600, 20 * MINUTE_MS),
    plan: keptAlive(20 * MINUTE_MS),
  },
]

const WAKES: readonly Scenario[] = [
  { name: 'Put', plan: (bill) => bill.at(0, 'm2', put('k', VALUE)) },
  { name: 'Linearizable get', plan: (bill) => bill.at(0, 'm2', get('k')) },
  { name: 'Lease with one key, from grant to expiry', plan: (bill) => leasedBriefly(bill) },
  {
    name: 'Keepalive',
    before: leased(3600, 20 * MINUTE_MS),
    plan: (bill) => bill.at(0, 'm1', keepAlive(LEASE)),
  },
  {
    name: 'Serializable get',
    plan: (bill) => bill.at(0, 'm2', get('k', { serializable: true })),
  },
  { name: "Scraping one member's `/metrics`", plan: (bill) => bill.at(0, 'm2', metrics) },
  {
    name: 'Opening a watch WebSocket',
    plan: (bill) => bill.cluster.loop.after(1, () => bill.watch('m2', 'k')),
  },
]

/** Grants a lease that expires while the cluster is asleep. */
function leasedBriefly(bill: Bill): void {
  bill.at(0, 'm1', grant(LEASE, 60))
  bill.at(1000, 'm1', put('leased', VALUE, { lease: LEASE }))
}

function measure({ name, before, plan, heard }: Scenario, ms: number): Usage {
  const bill = new Bill()
  if (before !== undefined) bill.measure(before(bill))
  plan(bill)
  const usage = bill.measure(ms)
  if (heard !== undefined && bill.heard.some((n) => n !== heard))
    throw new Error(`${name}: expected ${heard} responses per watcher, got ${bill.heard}`)
  return usage
}

const n = (value: number) => Math.round(value).toLocaleString('en')
const one = (value: number) => value.toLocaleString('en', { maximumFractionDigits: 1 })

function row(cells: readonly string[]): void {
  console.log(`| ${cells.join(' | ')} |`)
}

function head(cells: readonly string[]): void {
  row(cells)
  row(cells.map((_, i) => (i === 0 ? '---' : '--:')))
}

head([
  'Workload (one hour, three members)',
  'Wakes',
  'Requests',
  'Rows written',
  'Rows read',
  'GB-seconds',
  'Dollars per hour',
  'Dollars per month',
  'After included usage',
])
for (const scenario of HOURS) {
  const usage = measure(scenario, HOUR_MS)
  row([
    scenario.name,
    ...[usage.wakes, usage.request, usage.rowWritten, usage.rowRead, usage.gbSecond].map(n),
    dollars(usage, 1, false).toFixed(5),
    dollars(usage, HOURS_A_MONTH, false).toFixed(2),
    dollars(usage, HOURS_A_MONTH, true).toFixed(2),
  ])
}
console.log('')
head([
  'Operation on a sleeping cluster',
  'Wakes',
  'Requests',
  'Rows written',
  'Rows read',
  'GB-seconds',
  'Dollars per million',
])
for (const scenario of WAKES) {
  const usage = measure(scenario, WAKE_MS)
  row([
    scenario.name,
    ...[usage.wakes, usage.request, usage.rowWritten, usage.rowRead, usage.gbSecond].map(one),
    dollars(usage, 1e6, false).toFixed(2),
  ])
}
console.log('')
head(['Unit (paid plan)', 'Dollars per million', 'Included per month'])
for (const [what, { each, included }] of Object.entries(PRICES)) {
  const name =
    {
      request: 'Requests',
      gbSecond: 'GB-seconds',
      rowRead: 'Rows read',
      rowWritten: 'Rows written',
    }[what] ?? what
  row([name, `${(each * 1e6).toFixed(3)}`, n(included)])
}
