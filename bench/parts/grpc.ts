/**
 * Measures the throughput and CPU time of puts and gets over gRPC with etcd's `benchmark` tool,
 * compared with etcd. With `--long`, it also runs `etcdctl check perf` against both.
 */
import { build } from '../../test/etcd/build.ts'
import type { Options } from '../options.ts'
import { cpuSeconds } from '../processes.ts'
import { type BenchmarkResult, number, spreadText, type Table } from '../report.ts'
import { ratios, spread } from '../stats.ts'
import { awaitLeader, startCluster } from '../targets/cluster.ts'
import { etcdToolPath, findEtcd, run, startEtcd } from '../targets/etcd.ts'
import type { Target } from '../targets/target.ts'

const CLIENTS = 64
/** The number of HTTP/2 connections that the clients share. */
const CONNECTIONS = 8
const CALLS = 5000
const LONG_CALLS = 50_000
/** Enough calls to warm up the JIT compiler. */
const WARMUP_CALLS = 3000

const OPERATIONS = {
  put: ['put', '--key-space-size=10000', '--sequential-keys', '--val-size=100'],
  // Every target has the key "bench", which the readiness check writes.
  'get, linearizable': ['range', 'bench', '--consistency=l'],
  'get, serializable': ['range', 'bench', '--consistency=s'],
} as const
type Operation = keyof typeof OPERATIONS

interface Cell {
  readonly operation: Operation
  readonly target: Target
  readonly rates: number[]
  readonly p50: number[]
  readonly p99: number[]
  /** CPU time per call, in microseconds. */
  readonly cpu: number[]
  /** The gRPC proxy's share of `cpu`. etcd has no proxy. */
  readonly port: number[]
}

export async function grpc(
  options: Options,
  log: (text: string) => void,
): Promise<BenchmarkResult> {
  const etcd = findEtcd()
  const benchmark = build('benchmark', 'go.etcd.io/etcd/v3/tools/benchmark')
  const quorate = await startCluster({ name: 'quorate', members: 3 })
  await awaitLeader(quorate)
  const targets: Target[] = [quorate]
  if (etcd !== null) targets.push(await startEtcd(etcd.binary))
  const cells = (Object.keys(OPERATIONS) as Operation[]).flatMap((operation) =>
    targets.map((target): Cell => {
      return { operation, target, rates: [], p50: [], p99: [], cpu: [], port: [] }
    }),
  )
  const runTool = async ({ operation, target }: Cell, calls: number): Promise<string> => {
    const endpoint = `--endpoints=127.0.0.1:${target.ports[0]}`
    const clients = [`--clients=${CLIENTS}`, `--conns=${CONNECTIONS}`]
    const args = [endpoint, ...clients, ...OPERATIONS[operation], `--total=${calls}`]
    return (await run(benchmark, args)).stdout
  }
  const perfResults: string[] = []
  try {
    for (const cell of cells) await runTool(cell, WARMUP_CALLS)
    for (let round = 0; round < options.rounds; round++) {
      log(`gRPC: round ${round + 1} of ${options.rounds}`)
      for (const cell of round % 2 === 0 ? cells : [...cells].reverse())
        await measure(cell, options.long ? LONG_CALLS : CALLS, runTool)
    }
    if (options.long && etcd !== null)
      for (const { name, ports } of targets) {
        log(`etcdctl check perf: ${name} (takes one minute)`)
        const args = ['--endpoints', `127.0.0.1:${ports[0]}`, 'check', 'perf']
        // etcdctl exits with status 1 if the server is too slow.
        const { stdout } = await run(etcdToolPath(etcd.binary, 'etcdctl'), args).catch(
          (error) => error,
        )
        const lines = String(stdout).match(/^(PASS|FAIL|\w+ too).*$/gm) ?? []
        perfResults.push(`etcdctl check perf, ${name}: ${lines.join('; ')}`)
      }
  } finally {
    for (const target of targets.reverse()) await target.stop()
  }
  return {
    name: 'grpc',
    tables: [table(cells, options, etcd?.version ?? null, perfResults)],
    verdicts: [],
    data: {
      cells: cells.map(({ target, ...cell }) => ({ ...cell, target: target.name })),
      judged: perfResults,
    },
    failures: [],
  }
}

async function measure(
  cell: Cell,
  calls: number,
  runTool: (cell: Cell, calls: number) => Promise<string>,
): Promise<void> {
  const pids = cell.target.pids()
  // The last PID is the Node process, which runs the gRPC proxy.
  const proxyPids = cell.target.name === 'etcd' ? [] : pids.slice(-1)
  const before = [cpuSeconds(pids), cpuSeconds(proxyPids)] as const
  const output = await runTool(cell, calls)
  const figure = (pattern: RegExp): number => Number(pattern.exec(output)?.[1] ?? Number.NaN)
  cell.rates.push(figure(/Requests\/sec:\s*([\d.]+)/))
  cell.p50.push(1000 * figure(/50% in ([\d.]+) secs/))
  cell.p99.push(1000 * figure(/99% in ([\d.]+) secs/))
  cell.cpu.push(((cpuSeconds(pids) - before[0]) / calls) * 1e6)
  cell.port.push(((cpuSeconds(proxyPids) - before[1]) / calls) * 1e6)
}

function table(
  cells: readonly Cell[],
  { rounds }: Options,
  version: string | null,
  perfResults: readonly string[],
): Table {
  const theirs = (operation: Operation): Cell | undefined =>
    cells.find((cell) => cell.operation === operation && cell.target.name === 'etcd')
  return {
    title: `gRPC with etcd's benchmark tool: ${CLIENTS} clients on ${CONNECTIONS} connections (${rounds} rounds)`,
    head: ['', 'target', 'calls/s', 'p50 ms', 'p99 ms', 'CPU µs', "proxy's share", '÷ etcd'],
    rows: cells.map(({ operation, target, rates, p50, p99, cpu, port }) => [
      operation,
      target.name,
      ...[rates, p50, p99, cpu, port].map((values) => number(spread(values).median)),
      target.name === 'etcd' ? '' : spreadText(ratios(rates, theirs(operation)?.rates ?? [])),
    ]),
    notes: [
      version === null ? 'etcd: not run. Set ETCD=path to include it.' : `etcd: ${version}.`,
      ...perfResults,
    ],
  }
}
