/**
 * Measures CPU time per put and per linearizable get on each route: workerd alone (what Cloudflare
 * runs), JSON through the proxy, and gRPC. With `--before`, it also reports the ratio to another
 * checkout.
 */
import { resolve } from 'node:path'
import { build } from '../../test/etcd/build.ts'
import { runLoad } from '../load.ts'
import type { Options } from '../options.ts'
import { cpuSeconds } from '../processes.ts'
import { type BenchmarkResult, number, spreadText } from '../report.ts'
import { gets, putsOfEach } from '../requests.ts'
import { ratios, spread } from '../stats.ts'
import { awaitLeader, startCluster } from '../targets/cluster.ts'
import { run } from '../targets/etcd.ts'
import type { Target } from '../targets/target.ts'

const CLIENTS = 64
const KEYS = 10_000
const CALLS = 10_000
const ROUTES = ['workerd alone', 'JSON through the proxy', 'gRPC'] as const

type Route = (typeof ROUTES)[number]
type Operation = 'put' | 'get'

export async function routes(
  options: Options,
  log: (text: string) => void,
): Promise<BenchmarkResult> {
  const roots = [null, ...(options.before === null ? [] : [resolve(options.before)])]
  const rows: string[][] = []
  const data: object[] = []
  for (const route of ROUTES) {
    const targets: Target[] = []
    try {
      for (const root of roots) targets.push(await start(route, root))
      for (const operation of ['put', 'get'] as const) {
        log(`${route}: ${operation}`)
        const [now = [], before = []] = await measure(route, operation, targets, options.rounds)
        data.push({ route, operation, now, before })
        const compared =
          before.length === 0
            ? []
            : [number(spread(before).median), spreadText(ratios(now, before))]
        rows.push([route, operation, number(spread(now).median), ...compared])
      }
    } finally {
      for (const target of targets) await target.stop()
    }
  }
  const title = `CPU time per call, all processes, ${CLIENTS} clients (${options.rounds} rounds)`
  const head = ['route', 'call', 'µs', ...(roots.length > 1 ? ['µs before', 'ratio'] : [])]
  return { name: 'routes', tables: [{ title, head, rows }], verdicts: [], data, failures: [] }
}

async function start(route: Route, root: string | null): Promise<Target> {
  const args = route === 'workerd alone' ? ['--no-grpc'] : []
  const name = root === null ? 'quorate' : 'before'
  const cluster = await startCluster({ name, members: 3, args, ...(root !== null && { root }) })
  await awaitLeader(cluster)
  return cluster
}

/** Returns the microseconds per call of each target, round by round. */
async function measure(route: Route, operation: Operation, targets: Target[], rounds: number) {
  const cells = targets.map((target) => ({ target, samples: [] as number[] }))
  // Warms up the compiler.
  for (const target of targets) await load(route, operation, target)
  for (let round = 0; round < rounds; round++) {
    for (const { target, samples } of round % 2 === 0 ? cells : cells.toReversed()) {
      const before = cpuSeconds(target.pids())
      await load(route, operation, target)
      samples.push(((cpuSeconds(target.pids()) - before) / CALLS) * 1e6)
    }
  }
  return cells.map(({ samples }) => samples)
}

/** Makes CALLS calls. Throws if one fails. */
async function load(route: Route, operation: Operation, { ports }: Target): Promise<void> {
  if (route === 'gRPC') {
    const call =
      operation === 'put'
        ? ['put', `--key-space-size=${KEYS}`, '--sequential-keys', '--val-size=100']
        : ['range', 'bench', '--consistency=l']
    const clients = [`--endpoints=127.0.0.1:${ports[0]}`, `--clients=${CLIENTS}`, '--conns=8']
    const benchmark = build('benchmark', 'go.etcd.io/etcd/v3/tools/benchmark')
    const { stdout } = await run(benchmark, [...clients, ...call, `--total=${CALLS}`])
    if (stdout.includes('Error distribution')) throw new Error(stdout)
    return
  }
  // A get needs a key that exists, so the puts cover every key.
  const work = (port: number) =>
    operation === 'put' ? putsOfEach(port, KEYS) : gets(port, KEYS, false)
  const { completed } = await runLoad({ ports, connections: CLIENTS, count: CALLS, work })
  if (completed !== CALLS) throw new Error(`${route}: only ${completed} calls succeeded`)
}
