/**
 * Measures the throughput and CPU time of gets and puts over one session. It compares them with the
 * same number of calls in flight over HTTP connections, and with etcd's JSON gateway.
 */
import { runLoad } from '../load.ts'
import type { Options } from '../options.ts'
import { cpuSeconds } from '../processes.ts'
import { type BenchmarkResult, number, spreadText, type Table } from '../report.ts'
import { gets, puts, putsOfEach } from '../requests.ts'
import { OPERATIONS, type Operation, runSession, type SessionResult } from '../session-load.ts'
import { ratios, spread } from '../stats.ts'
import { awaitLeader, startCluster } from '../targets/cluster.ts'
import { findEtcd, startEtcd } from '../targets/etcd.ts'
import type { Target } from '../targets/target.ts'

const KEYS = 10_000
const OUTSTANDING = 64
const RAMP_SECONDS = 0.25
const WARMUP_SECONDS = 2

const TRANSPORTS = ['session', 'HTTP', 'etcd'] as const
type Transport = (typeof TRANSPORTS)[number]

interface Cell {
  readonly operation: Operation
  readonly way: Transport
  readonly rates: number[]
  readonly p50: number[]
  readonly p99: number[]
  /** CPU time per response across all of the target's processes, in microseconds. */
  readonly cpu: number[]
}

export async function session(
  options: Options,
  log: (text: string) => void,
): Promise<BenchmarkResult> {
  const etcd = findEtcd()
  const failures: string[] = []
  const quorate = await startCluster({ name: 'quorate', members: 3 })
  await awaitLeader(quorate)
  const etcdTarget: Target | null = etcd === null ? null : await startEtcd(etcd.binary)
  const targets: Partial<Record<Transport, Target>> = { session: quorate, HTTP: quorate }
  if (etcdTarget !== null) targets.etcd = etcdTarget
  const cells: Cell[] = OPERATIONS.flatMap((operation) =>
    TRANSPORTS.filter((transport) => targets[transport] !== undefined).map((transport) => {
      return { operation, way: transport, rates: [], p50: [], p99: [], cpu: [] }
    }),
  )
  const measure = (
    { operation, way: transport }: Cell,
    seconds: number,
  ): Promise<SessionResult> => {
    const { ports } = targets[transport] as Target
    const load = { operation, keys: KEYS, outstanding: OUTSTANDING, seconds }
    if (transport === 'session')
      return runSession({ ...load, port: ports[0] ?? 0, rampSeconds: RAMP_SECONDS })
    const work = (port: number) =>
      operation === 'put' ? puts(port, KEYS) : gets(port, KEYS, false)
    return runLoad({ ports, connections: OUTSTANDING, seconds, rampSeconds: RAMP_SECONDS, work })
  }
  try {
    for (const target of new Set(Object.values(targets))) {
      log(`session: loading ${KEYS} keys into ${target.name}`)
      const work = (port: number) => putsOfEach(port, KEYS)
      await runLoad({
        ports: target.ports.slice(0, 1),
        connections: OUTSTANDING,
        count: KEYS,
        work,
      })
    }
    for (const cell of cells) await measure(cell, WARMUP_SECONDS)
    for (let round = 0; round < options.rounds; round++) {
      log(`session: round ${round + 1} of ${options.rounds}`)
      for (const cell of round % 2 === 0 ? cells : [...cells].reverse()) {
        const pids = targets[cell.way]?.pids() ?? []
        const before = cpuSeconds(pids)
        const { rate, completed, p50, p99, errorMessages } = await measure(cell, options.seconds)
        cell.cpu.push(((cpuSeconds(pids) - before) / completed) * 1e6)
        cell.rates.push(rate)
        cell.p50.push(p50)
        cell.p99.push(p99)
        if (errorMessages.length > 0)
          failures.push(`session, ${cell.way}, ${cell.operation}: ${errorMessages.join(' | ')}`)
      }
    }
  } finally {
    await etcdTarget?.stop()
    await quorate.stop()
  }
  return {
    name: 'session',
    tables: [table(cells, options, etcd?.version ?? null)],
    verdicts: [
      { what: 'put over a session ÷ etcd', operation: 'put' as const, wanted: 1 },
      { what: 'get over a session ÷ etcd', operation: 'get, linearizable' as const, wanted: 1.3 },
    ].map(({ what, operation, wanted }) => ({
      what,
      value: versus(cells, operation, 'session', 'etcd').median,
      wanted,
      atLeast: true,
    })),
    data: { cells, etcd: etcd?.version ?? null },
    failures,
  }
}

function find(
  cells: readonly Cell[],
  operation: Operation,
  transport: Transport,
): Cell | undefined {
  return cells.find((cell) => cell.operation === operation && cell.way === transport)
}

function versus(
  cells: readonly Cell[],
  operation: Operation,
  transport: Transport,
  other: Transport,
) {
  return ratios(
    find(cells, operation, transport)?.rates ?? [],
    find(cells, operation, other)?.rates ?? [],
  )
}

function table(cells: readonly Cell[], options: Options, version: string | null): Table {
  const roundsText = `${options.rounds} rounds of ${options.seconds} s`
  return {
    title: `${OUTSTANDING} calls in flight, over one session or one connection each (${roundsText})`,
    head: ['', 'transport', 'calls/s', 'CPU µs', 'p50 ms', 'p99 ms', 'session ÷ this'],
    rows: cells.map(({ operation, way: transport, rates, p50, p99, cpu }) => [
      operation,
      transport,
      ...[rates, cpu, p50, p99].map((values) => number(spread(values).median)),
      transport === 'session' ? '' : spreadText(versus(cells, operation, 'session', transport)),
    ]),
    notes: [version === null ? 'etcd: not run. Set ETCD=path to include it.' : `etcd: ${version}.`],
  }
}
