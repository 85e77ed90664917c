/**
 * Measures how history affects performance. It compares puts after many revisions with the first
 * puts, and historical reads of a key with many versions with those of a key with one.
 */
import { call, post } from '../http.ts'
import { expect, type Load, runLoad } from '../load.ts'
import type { Options } from '../options.ts'
import { cpuSeconds } from '../processes.ts'
import { type BenchmarkResult, number, type Table, type Verdict } from '../report.ts'
import { puts, value } from '../requests.ts'
import { awaitLeader, startCluster } from '../targets/cluster.ts'
import { findEtcd, startEtcd } from '../targets/etcd.ts'
import type { Target } from '../targets/target.ts'

const CONNECTIONS = 64
const KEYS = 10_000
/** The number of puts measured at the start and at the end. */
const MEASURED_PUTS = 20_000
const READS = 5000
/**
 * The number of distinct revisions to read, spread evenly over the frequently written key's
 * history.
 */
const READ_REVISIONS = 500
const MAX_GROWTH = 1.15

interface Cost {
  readonly what: string
  readonly target: string
  /** CPU time per response across all of the target's processes, in microseconds. */
  readonly cpu: number
}

const key = (name: string): string => btoa(name)

export async function history(
  options: Options,
  log: (text: string) => void,
): Promise<BenchmarkResult> {
  const revisions = options.long ? 1_000_000 : 60_000
  const versions = revisions / 10
  const etcd = findEtcd()
  const failures: string[] = []
  const costs: Cost[] = []
  const targets: Target[] = []
  const load = async (target: Target, what: string | null, spec: Omit<Load, 'ports'>) => {
    log(`history: ${what ?? 'building history'}, ${target.name}`)
    const cpuBefore = cpuSeconds(target.pids())
    const { completed, errors, errorMessages } = await runLoad({ ports: target.ports, ...spec })
    const cpu = ((cpuSeconds(target.pids()) - cpuBefore) / completed) * 1e6
    if (what !== null) costs.push({ what, target: target.name, cpu })
    if (errors > 0)
      failures.push(
        `history, ${target.name}: ${errors} bad responses: ${errorMessages.join(' | ')}`,
      )
  }
  const randomPuts = (count: number): Omit<Load, 'ports'> => ({
    connections: CONNECTIONS,
    count,
    work: (port) => puts(port, KEYS),
  })
  const first = `first ${number(MEASURED_PUTS)} puts`
  const last = `puts after ${number(revisions)} revisions`
  const once = 'historical reads, 1 version'
  const often = `historical reads, ${number(versions)} versions`
  try {
    const cluster = await startCluster({ name: 'quorate', members: 3 })
    targets.push(cluster)
    await awaitLeader(cluster)
    if (etcd !== null) targets.push(await startEtcd(etcd.binary))
    for (const target of targets) await load(target, first, randomPuts(MEASURED_PUTS))
    for (const target of targets)
      await load(target, null, randomPuts(revisions - MEASURED_PUTS - versions))
    const startRevisions = new Map<Target, number>()
    for (const target of targets) {
      const { header } = await call<{ header: { revision: string } }>(
        target.ports[0] ?? 0,
        '/v3/kv/put',
        { key: key('once'), value: value() },
      )
      startRevisions.set(target, Number(header.revision))
      await load(target, null, { ...randomPuts(versions), work: hotKeyPuts })
    }
    for (const target of targets) await load(target, last, randomPuts(MEASURED_PUTS))
    for (const [what, name] of [
      [once, 'once'],
      [often, 'often'],
    ] as const) {
      for (const target of targets) {
        const from = (startRevisions.get(target) ?? 0) + 1
        const work = (port: number) => historicalReads(port, name, from, versions)
        await load(target, what, { connections: CONNECTIONS, count: READS, work })
      }
    }
  } finally {
    for (const target of targets.reverse()) await target.stop()
  }
  return {
    name: 'history',
    tables: [table([first, last, once, often], costs)],
    verdicts: verdicts([first, last], [once, often], costs),
    data: costs,
    failures,
  }
}

function hotKeyPuts(port: number) {
  const body = JSON.stringify({ key: key('often'), value: value() })
  return { requests: [post(port, '/v3/kv/put', body)], check: expect('"revision":"') }
}

/** Returns reads of one key at revisions starting at `from`. */
function historicalReads(port: number, name: string, from: number, versions: number) {
  const requests = Array.from({ length: READ_REVISIONS }, (_, i) => {
    const revision = from + Math.floor((i * versions) / READ_REVISIONS)
    return post(port, '/v3/kv/range', JSON.stringify({ key: key(name), revision }))
  })
  return { requests, check: expect('"count":"1"', '"value":"') }
}

function cpuOf(costs: readonly Cost[], what: string, target: string): number {
  return costs.find((cost) => cost.what === what && cost.target === target)?.cpu ?? Number.NaN
}

function table(labels: readonly string[], costs: readonly Cost[]): Table {
  return {
    title: 'Cost of history, CPU µs per response',
    head: ['', 'quorate', 'etcd', 'ratio'],
    rows: labels.map((what) => {
      const [ours, theirs] = [cpuOf(costs, what, 'quorate'), cpuOf(costs, what, 'etcd')]
      return [what, number(ours), number(theirs), number(ours / theirs)]
    }),
    notes: [`${CONNECTIONS} connections, puts spread over ${number(KEYS)} keys, no compaction.`],
  }
}

function verdicts(
  [first, last]: readonly [string, string],
  [once, often]: readonly [string, string],
  costs: readonly Cost[],
): Verdict[] {
  const growth = (from: string, to: string) =>
    cpuOf(costs, to, 'quorate') / cpuOf(costs, from, 'quorate')
  return [
    {
      what: `${last} ÷ ${first}`,
      value: growth(first, last),
      wanted: MAX_GROWTH,
      atLeast: false,
    },
    {
      what: `${often} ÷ 1 version`,
      value: growth(once, often),
      wanted: 2,
      atLeast: false,
    },
  ]
}
