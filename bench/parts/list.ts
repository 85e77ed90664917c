/**
 * Measures the CPU time of one large range, like the lists of a Kubernetes API server, by gRPC and
 * by HTTP to the Worker. It is compared with etcd and, with `--before`, with another checkout.
 */
import { once } from 'node:events'
import { connect } from 'node:http2'
import { resolve } from 'node:path'
import { ReverseWriter, WireReader } from '../../src/proto/wire.ts'
import { call } from '../http.ts'
import type { Options } from '../options.ts'
import { cpuSeconds } from '../processes.ts'
import { type BenchmarkResult, number, spreadText, type Verdict } from '../report.ts'
import { ratios, spread } from '../stats.ts'
import { awaitLeader, startCluster } from '../targets/cluster.ts'
import { findEtcd, startEtcd } from '../targets/etcd.ts'
import type { Target } from '../targets/target.ts'

const KEYS = 96
const VALUE_BYTES = 700_000
const LISTS_PER_ROUND = 2
const [PREFIX, PREFIX_END] = ['/registry/', '/registry0']
/** The page size of the API server's watch cache. */
const LIMIT = 10_000
const GRPC_PREFIX_BYTES = 5

/** Each function lists all keys and returns their values. */
const ROUTES = {
  'gRPC Range': async (port: number) => (await callGrpc(port, 'Range')).flatMap(valuesOf),
  'gRPC RangeStream': async (port: number) =>
    (await callGrpc(port, 'RangeStream')).flatMap((chunk) => fieldsOf(chunk, 1)).flatMap(valuesOf),
  'HTTP to the Worker': listByHttp,
} as const
type Route = keyof typeof ROUTES

/** The arguments of `npm start`, and the routes that are measured with them. */
const SETUPS: readonly { readonly args: string[]; readonly routes: Route[] }[] = [
  { args: [], routes: ['gRPC Range', 'gRPC RangeStream'] },
  { args: ['--no-grpc'], routes: ['HTTP to the Worker'] },
]

/** Milliseconds per list, round by round. */
interface Samples {
  readonly name: string
  readonly cpu: number[]
  /** The Node process's share of `cpu`. It runs the gRPC proxy. */
  readonly proxy: number[]
  readonly elapsed: number[]
}

export async function list(
  options: Options,
  log: (text: string) => void,
): Promise<BenchmarkResult> {
  const data = new Map<Route, Samples[]>()
  for (const { args, routes } of SETUPS) {
    log('list: starting and filling the clusters')
    const targets = await startTargets(args, options)
    try {
      for (const target of targets) await fill(target)
      for (const route of routes) {
        log(`list: ${route}`)
        data.set(route, await measure(route, targets, options.rounds))
      }
    } finally {
      for (const target of targets) await target.stop()
    }
  }
  const rows: string[][] = []
  const verdicts: Verdict[] = []
  for (const [route, all] of data) {
    const etcd = all.find(({ name }) => name === 'etcd')
    const toEtcd = (samples?: Samples) => ratios(samples?.cpu ?? [], etcd?.cpu ?? [])
    for (const samples of all) {
      const { name, cpu, proxy, elapsed } = samples
      const medians = [cpu, proxy, elapsed].map((values) => number(spread(values).median))
      rows.push([route, name, ...medians, samples === etcd ? '' : spreadText(toEtcd(samples))])
    }
    const what = `CPU time of a large list ÷ etcd, ${route}`
    verdicts.push({ what, value: toEtcd(all[0]).median, wanted: 3, atLeast: false })
  }
  const table = {
    title: `One range of ${KEYS} values of ${VALUE_BYTES / 1000} kB (${options.rounds} rounds)`,
    head: ['route', 'target', 'CPU ms', "proxy's share", 'elapsed ms', 'CPU ÷ etcd'],
    rows,
  }
  return { name: 'list', tables: [table], verdicts, data: Object.fromEntries(data), failures: [] }
}

async function startTargets(args: string[], { before }: Options): Promise<Target[]> {
  const targets: Target[] = []
  for (const root of before === null ? [null] : [null, resolve(before)]) {
    const name = root === null ? 'quorate' : 'before'
    const cluster = await startCluster({ name, members: 3, args, ...(root !== null && { root }) })
    await awaitLeader(cluster)
    targets.push(cluster)
  }
  const etcd = findEtcd()
  return etcd === null ? targets : [...targets, await startEtcd(etcd.binary)]
}

async function measure(route: Route, targets: Target[], rounds: number): Promise<Samples[]> {
  // Warms up the compiler, and lets the followers finish writing.
  for (const target of targets) await listRepeatedly(route, target)
  const cells = targets.map((target) => {
    const samples: Samples = { name: target.name, cpu: [], proxy: [], elapsed: [] }
    return { target, samples }
  })
  for (let round = 0; round < rounds; round++)
    for (const { target, samples } of round % 2 === 0 ? cells : cells.toReversed()) {
      const pids = target.pids()
      const proxyPids = target.name === 'etcd' ? [] : pids.slice(-1)
      const [cpu, proxy] = [cpuSeconds(pids), cpuSeconds(proxyPids)]
      samples.elapsed.push(await listRepeatedly(route, target))
      samples.cpu.push(((cpuSeconds(pids) - cpu) * 1000) / LISTS_PER_ROUND)
      samples.proxy.push(((cpuSeconds(proxyPids) - proxy) * 1000) / LISTS_PER_ROUND)
    }
  return cells.map(({ samples }) => samples)
}

function valueAt(index: number): Buffer {
  return Buffer.alloc(VALUE_BYTES, `value ${index} `)
}

async function fill({ ports: [port = 0] }: Target): Promise<void> {
  for (let i = 0; i < KEYS; i++) {
    const key = btoa(`${PREFIX}${String(i).padStart(3, '0')}`)
    await call(port, '/v3/kv/put', { key, value: valueAt(i).toString('base64') })
  }
}

/** Returns the mean milliseconds per list. Throws if a response is wrong. */
async function listRepeatedly(route: Route, { name, ports: [port = 0] }: Target): Promise<number> {
  const start = performance.now()
  for (let i = 0; i < LISTS_PER_ROUND; i++) {
    const values = await ROUTES[route](port)
    if (values.length !== KEYS || values.some((value, at) => !valueAt(at).equals(value)))
      throw new Error(`${name} returned wrong values by ${route}`)
  }
  return (performance.now() - start) / LISTS_PER_ROUND
}

async function listByHttp(port: number): Promise<Uint8Array[]> {
  const response = await fetch(`http://127.0.0.1:${port}/v3/kv/range`, {
    method: 'POST',
    headers: { 'accept-encoding': 'identity' },
    body: JSON.stringify({ key: btoa(PREFIX), range_end: btoa(PREFIX_END), limit: LIMIT }),
  })
  const { kvs = [] } = (await response.json()) as { kvs?: { value: string }[] }
  return kvs.map(({ value }) => Buffer.from(value, 'base64'))
}

/** Sends the list to a method of the KV service, and returns the response messages. */
async function callGrpc(port: number, method: string): Promise<Uint8Array[]> {
  const writer = new ReverseWriter()
  writer.number(3, LIMIT)
  writer.string(2, PREFIX_END)
  writer.string(1, PREFIX)
  const request = writer.finish()
  // grpc-go grows its flow-control windows to this size during a large response.
  const windowBytes = 16 * 1024 * 1024
  const session = connect(`http://127.0.0.1:${port}`, {
    settings: { initialWindowSize: windowBytes },
  })
  try {
    await once(session, 'connect')
    session.setLocalWindowSize(windowBytes)
    const stream = session.request({
      ':method': 'POST',
      ':path': `/etcdserverpb.KV/${method}`,
      'content-type': 'application/grpc',
      te: 'trailers',
    })
    stream.end(Buffer.concat([Uint8Array.of(0, 0, 0, 0, request.length), request]))
    const messages: Uint8Array[] = []
    for (let rest = Buffer.concat(await stream.toArray()); rest.length > 0; ) {
      const end = GRPC_PREFIX_BYTES + rest.readUInt32BE(1)
      messages.push(rest.subarray(GRPC_PREFIX_BYTES, end))
      rest = rest.subarray(end)
    }
    return messages
  } finally {
    session.destroy()
  }
}

/** Returns the values in a RangeResponse. */
function valuesOf(response: Uint8Array): Uint8Array[] {
  return fieldsOf(response, 2).flatMap((keyValue) => fieldsOf(keyValue, 5))
}

/** Returns every occurrence of a length-delimited field in a protobuf message. */
function fieldsOf(message: Uint8Array, field: number): Uint8Array[] {
  const found: Uint8Array[] = []
  for (const reader = new WireReader(message); !reader.done; ) {
    const tag = reader.tag()
    if (tag >> 3 === field) found.push(reader.bytes())
    else reader.skip(tag & 7)
  }
  return found
}
