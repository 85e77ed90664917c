/**
 * Measures the rate, latency and CPU time of puts and linearizable gets on each route to a cluster.
 * The same run measures etcd, and the route's ceiling: a server on the same runtime that does no
 * work, or one plain Durable Object. With `--long`, it also runs `etcdctl check perf`.
 */

import { writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { build } from '../../test/etcd/build.ts'
import { findEtcd } from '../../test/etcd/find.ts'
import { temporaryDir } from '../../test/harness/cleanup.ts'
import { cpuSeconds } from '../../test/harness/process-stats.ts'
import { expect, type LoadResult, runLoad, type Workload } from '../load.ts'
import type { Options } from '../options.ts'
import { type BenchmarkResult, number, spreadText, type Table, type Verdict } from '../report.ts'
import { gets, key, putsOfEach } from '../requests.ts'
import { ratios, spread } from '../stats.ts'
import { awaitLeader, startCluster } from '../targets/cluster.ts'
import { etcdToolPath, run, startEtcd } from '../targets/etcd.ts'
import type { Target } from '../targets/target.ts'
import { startTrivial } from '../targets/trivial.ts'

const CLIENTS = 64
/** The number of HTTP/2 connections that the gRPC clients share. */
const GRPC_CONNECTIONS = 8
const KEYS = 10_000
const CALLS = 5000
const LONG_CALLS = 50_000
/**
 * Quorate's warm-up. After 10,000 calls, V8 still spends up to a fifth of the CPU time on compiling.
 * Unbatched calls warm it up sooner. They, and the other targets, make one call per key.
 */
const WARMUP_CALLS = 30_000
/** Puts come first, because a get needs a key that exists. */
const OPERATIONS = ['put', 'get'] as const
/** The most CPU time that a call may take, relative to the checkout in `--before`. */
const WANTED_CPU = 1.1
const ONE_OBJECT = 'one object'
const ROOT = fileURLToPath(new URL('../..', import.meta.url))

type Operation = (typeof OPERATIONS)[number]
type Timing = Pick<LoadResult, 'rate' | 'p50' | 'p99'>

interface Route {
  readonly name: string
  /** Additional arguments for `npm start`. */
  readonly args: readonly string[]
  /** The target that rates are relative to, and the wanted ratios. */
  readonly baseline: 'etcd' | typeof ONE_OBJECT
  readonly wanted?: Readonly<Partial<Record<Operation, number>>>
  /** If set, each call is its own request to the member with this role. */
  readonly unbatched?: 'leader' | 'follower'
  startCeiling(): Promise<Target>
  /** Makes `count` calls. Throws if one fails. */
  load(target: Target, operation: Operation, count: number): Promise<Timing>
}

const UNBATCHED = {
  args: ['--no-grpc'],
  baseline: ONE_OBJECT,
  startCeiling: () => startWorker(ONE_OBJECT, 'one-object'),
  // A member responds in protobuf. The response to a get contains the key only if it was found.
  load: (target, operation, count) =>
    loadJson(target, operation, count, expect(operation === 'get' ? key(0).slice(0, 8) : '')),
} satisfies Partial<Route>

const ROUTES: readonly Route[] = [
  {
    name: 'HTTP to the Worker',
    args: ['--no-grpc'],
    wanted: { put: 0.8, get: 0.6 },
    baseline: 'etcd',
    startCeiling: () => startWorker('empty Worker', 'empty'),
    load: loadJson,
  },
  {
    name: 'JSON through the port',
    args: [],
    baseline: 'etcd',
    startCeiling: () => startTrivial('node:http'),
    load: loadJson,
  },
  {
    name: 'gRPC',
    args: [],
    wanted: { put: 0.9, get: 0.7 },
    baseline: 'etcd',
    startCeiling: () => startTrivial('node:http2'),
    load: loadGrpc,
  },
  { ...UNBATCHED, name: 'Unbatched, at the leader', unbatched: 'leader', wanted: { put: 0.6 } },
  { ...UNBATCHED, name: 'Unbatched, through a follower', unbatched: 'follower' },
]

/** The samples of one target and operation, round by round. */
interface Series {
  readonly target: string
  readonly operation: Operation
  readonly rates: number[]
  readonly p50: number[]
  readonly p99: number[]
  /** CPU time per call across all of the target's processes, in microseconds. */
  readonly cpu: number[]
  /** The part of `cpu` that is used by Node. */
  readonly nodeCpu: number[]
  /**
   * `cpu` while both checkouts of `--before` are under load at once. The machine's speed varies more
   * from one second to the next than two checkouts usually differ.
   */
  readonly pairedCpu: number[]
}

export async function routes(
  options: Options,
  log: (text: string) => void,
): Promise<BenchmarkResult> {
  const etcd = findEtcd()
  const tables: Table[] = []
  const verdicts: Verdict[] = []
  const data: Record<string, Series[]> = {}
  for (const route of ROUTES) {
    const targets: Target[] = []
    const series: Series[] = []
    const notes = [etcd ? `etcd: ${etcd.version}.` : 'etcd: not run. Set ETCD=path to include it.']
    try {
      targets.push(await startQuorate(route, null))
      if (options.before !== null) targets.push(await startQuorate(route, resolve(options.before)))
      targets.push(await route.startCeiling())
      if (etcd !== null && route.baseline === 'etcd') targets.push(await startEtcd(etcd.binary))
      for (const operation of OPERATIONS) {
        log(`${route.name}: ${operation}`)
        series.push(...(await measure(route, operation, targets, options)))
      }
      if (options.long && etcd !== null && route.load === loadGrpc) {
        log('etcdctl check perf (takes two minutes)')
        for (const target of targets.filter(({ name }) => name === 'quorate' || name === 'etcd'))
          notes.push(await checkPerf(etcd.binary, target))
      }
    } finally {
      for (const target of targets) await target.stop()
    }
    data[route.name] = series
    tables.push({ ...table(route, series, options), notes })
    verdicts.push(...verdictsOf(route, series))
  }
  return { name: 'routes', tables, verdicts, data, failures: [] }
}

/** Starts the checkout in `root`, or this one if it is null. */
async function startQuorate({ args, unbatched }: Route, root: string | null): Promise<Target> {
  const cluster = await startCluster({
    name: root === null ? 'quorate' : 'before',
    members: 3,
    args,
    root: root ?? ROOT,
    ...(unbatched && { entry: writeUnbatchedEntry(root ?? ROOT, unbatched) }),
  })
  await awaitLeader(cluster)
  return cluster
}

/** Writes a main module with the members of the checkout in `root`, and returns its path. */
function writeUnbatchedEntry(root: string, role: string): string {
  const main = JSON.stringify(join(root, 'src/worker/main.ts'))
  const file = join(temporaryDir('entry').path, 'main.ts')
  writeFileSync(
    file,
    `import edge from ${main}
     import { unbatched } from ${JSON.stringify(workerPath('unbatched'))}
     export * from ${main}
     export default unbatched(edge, '${role}')`,
  )
  return file
}

function startWorker(name: string, module: string): Promise<Target> {
  return startCluster({ name, members: 1, entry: workerPath(module), args: ['--no-grpc'] })
}

function workerPath(module: string): string {
  return join(ROOT, `bench/targets/${module}.worker.ts`)
}

async function measure(
  route: Route,
  operation: Operation,
  targets: readonly Target[],
  { rounds, long }: Options,
): Promise<Series[]> {
  const count = long ? LONG_CALLS : CALLS
  const cells = targets.map((target) => {
    const samples = { rates: [], p50: [], p99: [], cpu: [], nodeCpu: [], pairedCpu: [] }
    const series: Series = { target: target.name, operation, ...samples }
    return { target, series }
  })
  const checkouts = cells.filter(({ target }) => ['quorate', 'before'].includes(target.name))
  await Promise.all(
    cells.map((cell) => {
      const calls = checkouts.includes(cell) && !route.unbatched ? WARMUP_CALLS : KEYS
      return route.load(cell.target, operation, calls)
    }),
  )
  const sample = async (target: Target) => {
    const pids = target.pids()
    // The last process of every target other than etcd is Node.
    const nodePids = target.name === 'etcd' ? [] : pids.slice(-1)
    const before = { all: cpuSeconds(pids), node: cpuSeconds(nodePids) }
    return {
      ...(await route.load(target, operation, count)),
      cpu: ((cpuSeconds(pids) - before.all) / count) * 1e6,
      nodeCpu: ((cpuSeconds(nodePids) - before.node) / count) * 1e6,
    }
  }
  // These rounds come first, while both checkouts have made the same calls.
  for (let round = 0; round < rounds && checkouts.length > 1; round++)
    await Promise.all(
      checkouts.map(async ({ target, series }) =>
        series.pairedCpu.push((await sample(target)).cpu),
      ),
    )
  for (let round = 0; round < rounds; round++) {
    for (const { target, series } of round % 2 === 0 ? cells : cells.toReversed()) {
      if (target.name === 'before') continue
      const { rate, p50, p99, cpu, nodeCpu } = await sample(target)
      series.rates.push(rate)
      series.p50.push(p50)
      series.p99.push(p99)
      series.cpu.push(cpu)
      series.nodeCpu.push(nodeCpu)
    }
  }
  return cells.map(({ series }) => series)
}

async function loadJson(
  target: Target,
  operation: Operation,
  count: number,
  check?: Workload['check'],
): Promise<Timing> {
  const work = (port: number) => ({
    ...(operation === 'put' ? putsOfEach(port, KEYS) : gets(port, KEYS, false)),
    ...(check && { check }),
  })
  const result = await runLoad({ ports: target.ports, connections: CLIENTS, count, work })
  if (result.errors > 0) throw new Error(`${target.name}: ${result.errorMessages.join(' | ')}`)
  return result
}

/** Runs etcd's `benchmark` tool. Its gets read the key that the readiness check has written. */
async function loadGrpc(target: Target, operation: Operation, count: number): Promise<Timing> {
  const { stdout } = await run(build('benchmark', 'go.etcd.io/etcd/v3/tools/benchmark'), [
    `--endpoints=127.0.0.1:${target.ports[0]}`,
    `--clients=${CLIENTS}`,
    `--conns=${GRPC_CONNECTIONS}`,
    ...(operation === 'put'
      ? ['put', `--key-space-size=${KEYS}`, '--sequential-keys', '--val-size=100']
      : ['range', 'bench', '--consistency=l']),
    `--total=${count}`,
  ])
  if (stdout.includes('Error distribution')) throw new Error(`${target.name}: ${stdout}`)
  const figure = (pattern: RegExp): number => Number(pattern.exec(stdout)?.[1])
  return {
    rate: figure(/Requests\/sec:\s*([\d.]+)/),
    p50: 1000 * figure(/50% in ([\d.]+) secs/),
    p99: 1000 * figure(/99% in ([\d.]+) secs/),
  }
}

async function checkPerf(etcd: string, { name, ports }: Target): Promise<string> {
  const args = ['--endpoints', `127.0.0.1:${ports[0]}`, 'check', 'perf']
  // etcdctl exits with status 1 if the server is too slow.
  const { stdout } = await run(etcdToolPath(etcd, 'etcdctl'), args).catch((error) => error)
  const lines = String(stdout).match(/^(PASS|FAIL|\w+ too).*$/gm) ?? []
  return `etcdctl check perf, ${name}: ${lines.join('; ')}`
}

function find(all: readonly Series[], target: string, operation: Operation): Series | undefined {
  return all.find((series) => series.target === target && series.operation === operation)
}

function table(route: Route, all: readonly Series[], { rounds, before }: Options): Table {
  const row = (series: Series): string[] => {
    const { operation, target, rates, p50, p99, cpu, nodeCpu } = series
    const versus = (name: string, field: 'rates' | 'cpu' | 'pairedCpu'): string =>
      name === target || series[field].length === 0
        ? ''
        : spreadText(ratios(series[field], find(all, name, operation)?.[field] ?? []))
    return [
      `${operation}, ${target}`,
      ...[rates, p50, p99, cpu, nodeCpu].map((values) => number(spread(values).median)),
      versus(route.baseline, 'rates'),
      versus(route.baseline, 'cpu'),
      ...(before === null ? [] : [versus('before', 'pairedCpu')]),
    ]
  }
  return {
    title: `${route.name}: ${CLIENTS} clients (${rounds} rounds)`,
    head: [
      ...['', 'calls/s', 'p50 ms', 'p99 ms', 'CPU µs', 'in Node'],
      `rate ÷ ${route.baseline}`,
      `CPU ÷ ${route.baseline}`,
      ...(before === null ? [] : ['CPU ÷ before']),
    ],
    rows: all.filter(({ target }) => target !== 'before').map(row),
  }
}

function verdictsOf({ name, baseline, wanted }: Route, all: readonly Series[]): Verdict[] {
  return OPERATIONS.flatMap((operation) => {
    const verdict = (field: 'rates' | 'pairedCpu', other: string, wanted: number | undefined) => {
      const [ours, theirs] = [find(all, 'quorate', operation), find(all, other, operation)]
      if (!ours || !theirs || wanted === undefined) return []
      const what = `${operation}${field === 'rates' ? '' : ' CPU'} ÷ ${other}, ${name}`
      const value = ratios(ours[field], theirs[field]).median
      return [{ what, value, wanted, atLeast: field === 'rates' }]
    }
    return [
      ...verdict('rates', baseline, wanted?.[operation]),
      ...verdict('pairedCpu', 'before', WANTED_CPU),
    ]
  })
}
