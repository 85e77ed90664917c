/**
 * Measures put and get throughput relative to a bare Durable Object and to etcd. The targets run in
 * alternating rounds.
 */
import { tmpdir } from 'node:os'
import { fileURLToPath } from 'node:url'
import { fsyncMs } from '../disk.ts'
import { type LoadResult, runLoad, type Workload } from '../load.ts'
import type { Options } from '../options.ts'
import { cpuSeconds } from '../processes.ts'
import { type BenchmarkResult, number, spreadText, type Table, type Verdict } from '../report.ts'
import { gets, puts, putsOfEach } from '../requests.ts'
import { ratios, spread } from '../stats.ts'
import { awaitLeader, startCluster } from '../targets/cluster.ts'
import { findEtcd, startEtcd } from '../targets/etcd.ts'
import type { Target } from '../targets/target.ts'
import { startTrivial } from '../targets/trivial.ts'

/** Enough keys that consecutive puts rarely hit the same one. All are loaded before measuring. */
const KEYS = 10_000
const RAMP_SECONDS = 0.25
const FILL_CONNECTIONS = 64
const WARMUP_SECONDS = 2

interface Operation {
  readonly name: string
  readonly work: (port: number) => Workload
}

const PUT: Operation = { name: 'put', work: (port) => puts(port, KEYS) }
const LINEARIZABLE: Operation = {
  name: 'get, linearizable',
  work: (port) => gets(port, KEYS, false),
}
const SERIALIZABLE: Operation = {
  name: 'get, serializable',
  work: (port) => gets(port, KEYS, true),
}

/** The samples from each round for one operation, connection count and target. */
interface Cell {
  readonly operation: string
  readonly connections: number
  readonly target: string
  readonly rates: number[]
  readonly p50: number[]
  readonly p99: number[]
  /** CPU time per response across all of the target's processes, in microseconds. */
  readonly cpu: number[]
}

export async function throughput(
  options: Options,
  log: (text: string) => void,
): Promise<BenchmarkResult> {
  const operations = [
    ...(options.parts.has('puts') ? [PUT] : []),
    ...(options.parts.has('gets') ? [LINEARIZABLE, SERIALIZABLE] : []),
  ]
  const ceiling = await loadCeiling(options, log)
  const etcd = findEtcd()
  const failures: string[] = []
  const targets: Target[] = [
    await startQuorate(),
    await startCluster({
      name: 'bare object',
      members: 1,
      entry: fileURLToPath(new URL('../targets/bare.worker.ts', import.meta.url)),
    }),
    ...(etcd === null ? [] : [await startEtcd(etcd.binary)]),
  ]
  try {
    for (const target of targets) {
      log(`loading ${KEYS} keys into ${target.name}`)
      const work = (port: number) => putsOfEach(port, KEYS)
      // Use one port, so that each key is sent once.
      const filled = await runLoad({
        ports: target.ports.slice(0, 1),
        connections: FILL_CONNECTIONS,
        count: KEYS,
        work,
      })
      recordFailures(failures, `${target.name}, loading`, filled)
      // Warm up the JIT compiler.
      for (const { work: warm } of operations) {
        await runLoad({
          ports: target.ports,
          connections: FILL_CONNECTIONS,
          seconds: WARMUP_SECONDS,
          work: warm,
        })
      }
    }
    const disk: number[] = []
    const cells = await measure(targets, operations, options, log, failures, disk)
    return {
      name: 'throughput',
      tables: [
        ceiling.table,
        ...tables(cells, operations, options, etcd?.version ?? null, ceiling.rates, disk),
      ],
      verdicts: verdicts(cells, operations, options),
      data: {
        fsyncMs: disk,
        ceiling: Object.fromEntries(ceiling.rates),
        etcd: etcd?.version ?? null,
        cells,
      },
      failures,
    }
  } finally {
    for (const target of targets.reverse()) await target.stop()
  }
}

async function startQuorate(): Promise<Target> {
  const cluster = await startCluster({ name: 'quorate', members: 3 })
  await awaitLeader(cluster)
  return cluster
}

/** Measures the load generator's maximum rate against a server that does nothing. */
async function loadCeiling({ connections, seconds }: Options, log: (text: string) => void) {
  log('measuring the load generator')
  const trivial = await startTrivial('node:net')
  const rates = new Map<number, number>()
  for (const n of connections) {
    const { rate } = await runLoad({
      ports: trivial.ports,
      connections: n,
      seconds,
      rampSeconds: RAMP_SECONDS,
      work: PUT.work,
    })
    rates.set(n, rate)
  }
  await trivial.stop()
  const table: Table = {
    title: 'The load generator against a server that does nothing',
    head: ['connections', 'responses/s'],
    rows: [...rates].map(([n, rate]) => [String(n), number(rate)]),
  }
  return { rates, table }
}

async function measure(
  targets: readonly Target[],
  operations: readonly Operation[],
  { connections, rounds, seconds }: Options,
  log: (text: string) => void,
  failures: string[],
  disk: number[],
): Promise<Cell[]> {
  const cells = operations.flatMap((operation) =>
    connections.flatMap((n) =>
      targets.map((target) => ({
        run: { operation, target },
        cell: {
          operation: operation.name,
          connections: n,
          target: target.name,
          rates: [],
          p50: [],
          p99: [],
          cpu: [],
        } as Cell,
      })),
    ),
  )
  for (let round = 0; round < rounds; round++) {
    log(`round ${round + 1} of ${rounds}`)
    disk.push(fsyncMs())
    // Reverse the order every other round to cancel out ordering effects.
    for (const { run: job, cell } of round % 2 === 0 ? cells : [...cells].reverse()) {
      const { ports } = job.target
      const before = cpuSeconds(job.target.pids())
      const load = {
        ports,
        connections: cell.connections,
        seconds,
        rampSeconds: RAMP_SECONDS,
        work: job.operation.work,
      }
      const measured = await runLoad(load)
      cell.cpu.push(((cpuSeconds(job.target.pids()) - before) / measured.completed) * 1e6)
      cell.rates.push(measured.rate)
      cell.p50.push(measured.p50)
      cell.p99.push(measured.p99)
      recordFailures(
        failures,
        `${cell.target}, ${cell.operation}, ${cell.connections} connections`,
        measured,
      )
    }
  }
  return cells.map(({ cell }) => cell)
}

function recordFailures(
  failures: string[],
  label: string,
  { errors, errorMessages }: LoadResult,
): void {
  if (errors > 0)
    failures.push(`${label}: ${errors} bad responses, starting with: ${errorMessages.join(' | ')}`)
}

function find(
  cells: readonly Cell[],
  operation: string,
  connections: number,
  target: string,
): Cell | undefined {
  return cells.find(
    (cell) =>
      cell.operation === operation && cell.connections === connections && cell.target === target,
  )
}

function tables(
  cells: readonly Cell[],
  operations: readonly Operation[],
  { connections, rounds, seconds }: Options,
  etcd: string | null,
  ceiling: ReadonlyMap<number, number>,
  disk: readonly number[],
): Table[] {
  const rows: string[][] = []
  const costs: string[][] = []
  let nearCeiling = false
  for (const { name } of operations) {
    for (const n of connections) {
      const [ours, bare, theirs] = ['quorate', 'bare object', 'etcd'].map((target) =>
        find(cells, name, n, target),
      )
      if (!ours || !bare) continue
      const label = `${name}, ${n}`
      const versus = (other: Cell | undefined) =>
        other ? spreadText(ratios(ours.rates, other.rates)) : 'not run'
      rows.push([
        label,
        versus(bare),
        versus(theirs),
        number(spread(ours.rates).median),
        ...latency(ours),
        ...latency(bare),
        ...latency(theirs),
      ])
      costs.push([
        label,
        ...[ours, bare, theirs].map((cell) => (cell ? number(spread(cell.cpu).median) : 'not run')),
      ])
      for (const cell of [ours, bare, theirs])
        if (cell && spread(cell.rates).max > (ceiling.get(n) ?? 0) / 2) nearCeiling = true
    }
  }
  const roundsText = `${rounds} rounds of ${seconds} s; median, with the range in parentheses`
  return [
    {
      title: `Relative throughput of JSON through the port (${roundsText})`,
      head: [
        'operation, connections',
        '÷ bare object',
        '÷ etcd',
        'quorate/s',
        'p50 ms',
        'p99',
        'bare p50',
        'p99',
        'etcd p50',
        'p99',
      ],
      rows,
      notes: [
        etcd === null
          ? 'etcd: not run. Set ETCD=path to include it.'
          : `etcd: ${etcd}, three members, with requests sent to the leader.`,
        `One fsync of a growing file in ${tmpdir()} took ${spreadText(spread(disk))} ms.`,
        ...(nearCeiling
          ? [
              "A target exceeded half of the load generator's maximum rate, so its results are too low.",
            ]
          : []),
      ],
    },
    {
      title: "CPU µs per response, across all of a target's processes",
      head: ['operation, connections', 'quorate', 'bare object', 'etcd'],
      rows: costs,
    },
  ]
}

function latency(cell: Cell | undefined): string[] {
  return cell ? [number(spread(cell.p50).median), number(spread(cell.p99).median)] : ['', '']
}

function verdicts(
  cells: readonly Cell[],
  operations: readonly Operation[],
  { connections }: Options,
): Verdict[] {
  const n = 64
  if (!connections.includes(n)) return []
  const ratio = (operation: Operation, other: string) =>
    ratios(
      find(cells, operation.name, n, 'quorate')?.rates ?? [],
      find(cells, operation.name, n, other)?.rates ?? [],
    ).median
  const p99 = (target: string) => find(cells, PUT.name, n, target)?.p99 ?? []
  const tail: Verdict = {
    what: `p99 of puts ÷ etcd, ${n} connections`,
    value: ratios(p99('quorate'), p99('etcd')).median,
    wanted: 1.25,
    atLeast: false,
  }
  const rates = [
    {
      what: `put ÷ bare object, ${n} connections`,
      operation: PUT,
      other: 'bare object',
      wanted: 2,
    },
    { what: `put ÷ etcd, ${n} connections`, operation: PUT, other: 'etcd', wanted: 0.65 },
    {
      what: `get, linearizable ÷ etcd, ${n} connections`,
      operation: LINEARIZABLE,
      other: 'etcd',
      wanted: 0.6,
    },
  ]
    .filter(({ operation }) => operations.includes(operation))
    .map(({ what, operation, other, wanted }) => ({
      what,
      value: ratio(operation, other),
      wanted,
      atLeast: true,
    }))
  return operations.includes(PUT) ? [...rates, tail] : rates
}
