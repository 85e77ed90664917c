/** Runs an app in each region, on Quorate, on etcd or on one Durable Object. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { Miniflare } from 'miniflare'
import { connect } from '../../../packages/client/src/index.ts'
import * as rpc from '../../../packages/client/src/rpc.ts'
import { readDistances } from '../../../packages/server/src/cluster/rtt.ts'
import { insideSocket, UNIX } from '../../../packages/server/src/runtime/config.ts'
import { onExit } from '../../../test/harness/cleanup.ts'
import { workerConfig } from '../../../test/harness/miniflare.ts'
import { descendants } from '../../../test/harness/process-stats.ts'
import { injectFault } from '../../../test/harness/strict.ts'
import { startLatencyProxies } from '../../latency-proxies.ts'
import { startCluster } from '../../targets/cluster.ts'
import type { Target } from '../../targets/target.ts'
import { EDGES, type Operation, SINGLE_OPERATIONS } from './protocol.ts'
import {
  clientTripMs,
  moveLeaderToFirst,
  NO_MEMORY_LIMIT,
  send,
  startDistantEtcd,
} from './subjects.ts'

/** The app's regions. The leader and the single Durable Object are in the first. */
export const REGIONS = ['weur', 'enam', 'apac'] as const
export type Region = (typeof REGIONS)[number]

export const QUORATE = 'Quorate'
export const ETCD = 'etcd'
export const SINGLE = 'One Durable Object'

const PASSWORD = 'a long password for the benchmark'
const USER = 'app'

export interface App extends Omit<Target, 'ports'> {
  supports(operation: Operation): boolean
  call(region: Region, operation: Operation, key: string): Promise<number>
  /** Moves the leader to the first region. Returns true if it was elsewhere. */
  restoreLeader?(): Promise<boolean>
  /** Removes all members from memory. */
  evict?(): Promise<unknown>
}

/** Starts Quorate in strict mode with a root password, by default in its default regions. */
export async function startOnQuorate(name: string, voters?: readonly string[]): Promise<App> {
  const placement = [
    '--rtt',
    `world:${REGIONS[0]}`,
    ...(voters ? ['--regions', voters.join()] : []),
  ]
  const cluster = await startCluster({
    name: 'distance',
    members: voters?.length ?? REGIONS.length,
    args: ['--strict', '--no-grpc', ...placement],
    env: { QUORATE_ROOT_PASSWORD: PASSWORD },
  })
  await injectFault(cluster.dir, NO_MEMORY_LIMIT)
  const file = readFileSync(join(cluster.dir, 'members.json'), 'utf8')
  const members: Member[] = JSON.parse(file)
  if (!voters && members.some(({ region }, i) => region !== REGIONS[i]))
    throw new Error(`the default regions are no longer ${REGIONS}. Update the benchmark`)
  const { rootKey, appKey } = await setUpUsers(cluster.port)
  const app = await startWorkers(cluster, (region) => {
    const env: Record<string, object> = texts({ API_KEY: appKey })
    const edges = EDGES.map((edge) => {
      const service = { type: 'worker', worker: `${region}-${edge}` }
      env[edge] = { ...service, exportName: 'QuorateBinding', props: { user: USER } }
      env[`${edge}_HTTP`] = service
      return edgeWorker(service.worker, region, cluster.dir, members)
    })
    return [worker(region, 'app.worker.ts', env), ...edges]
  })
  const ports = members.map(({ url }) => Number(new URL(url).port))
  return {
    ...app,
    name,
    supports: () => true,
    restoreLeader: () => moveLeaderToFirst(ports, { authorization: `Bearer ${rootKey}` }),
    evict: () => injectFault(cluster.dir, 'd all'),
  }
}

type Member = Readonly<Record<'name' | 'region' | 'url', string>>

/** Creates the cluster and the app's user. Returns their API keys. */
async function setUpUsers(port: number) {
  const owner = { authorization: `Basic ${btoa(`root:${PASSWORD}`)}` }
  const url = `http://127.0.0.1:${port}`
  const created = await fetch(`${url}/clusters/default`, { method: 'POST', headers: owner })
  if (!created.ok) throw new Error(`cannot create the cluster: ${await created.text()}`)
  const root = connect({ url, username: 'root', password: PASSWORD, timeout: 60_000 })
  const all = Uint8Array.of(0)
  const perm = { permType: 'READWRITE', key: all, range_end: all } as const
  await root.call(rpc.RoleAdd, { name: USER })
  await root.call(rpc.RoleGrantPermission, { name: USER, perm })
  await root.call(rpc.UserAdd, { name: USER, options: { no_password: true } })
  await root.call(rpc.UserGrantRole, { user: USER, role: USER })
  const keyOf = async (user: string) =>
    (await root.call(rpc.ApiKeyCreate, { name: user, user })).api_key
  return { rootKey: await keyOf('root'), appKey: await keyOf(USER) }
}

/** Configures an isolate of Quorate's Worker, which calls the members' processes in `dir`. */
function edgeWorker(name: string, region: Region, dir: string, members: readonly Member[]) {
  const regions = members.map((member) => member.region)
  const env: Record<string, object> = texts({
    QUORATE_MEMBERS: members.map((member) => member.name).join(),
    QUORATE_REGIONS: regions.join(),
    QUORATE_ROOT_PASSWORD: PASSWORD,
    QUORATE_PROCESS: name,
    QUORATE_STRICT: 'true',
    QUORATE_RTT: JSON.stringify(readDistances(`world:${region}`, regions)),
  })
  env.MEMBERS = { type: 'durable-object', worker: name, exportName: 'QuorateMember' }
  for (const member of members) {
    const address = UNIX + join(dir, 'run', insideSocket(member.name))
    env[`PROCESS_${member.name}`] = { type: 'external', address, http: {} }
  }
  return worker(name, 'edge.worker.ts', env, { QuorateMember: SQLITE_OBJECT })
}

/** Starts etcd without authentication. Each app calls the member in its region. */
export async function startOnEtcd(binary: string): Promise<App> {
  const etcd = await startDistantEtcd(binary, REGIONS)
  const ports = etcd.endpoints.map(({ port }) => port)
  const proxies = await startLatencyProxies(ports)
  proxies.setLatency((_, to) => etcd.endpoints[to]?.oneWayMs ?? 0)
  const store = { pids: etcd.pids, stop: () => proxies.stop().then(etcd.stop) }
  const app = await startWorkers(store, (region, i) => [
    worker(region, 'app.worker.ts', texts({ ETCD: `http://127.0.0.1:${proxies.ports[i]}` })),
  ])
  return {
    ...app,
    name: ETCD,
    supports: (operation) => operation !== 'putByHttp',
    restoreLeader: () => moveLeaderToFirst(ports),
  }
}

export async function startOnSingleObject(): Promise<App> {
  const [home] = REGIONS
  const STORE = { type: 'durable-object', worker: home, exportName: 'Store' }
  const app = await startWorkers(null, (region) => {
    const env = { STORE, ...texts({ ONE_WAY_MS: String(clientTripMs(region, home) / 2) }) }
    return [worker(region, 'single.worker.ts', env, { Store: SQLITE_OBJECT })]
  })
  return { ...app, name: SINGLE, supports: (operation) => SINGLE_OPERATIONS.includes(operation) }
}

const SQLITE_OBJECT = { type: 'durable-object', storage: 'sqlite' }

function texts(vars: Readonly<Record<string, string>>) {
  return Object.fromEntries(
    Object.entries(vars).map(([name, value]) => [name, { type: 'text', value }]),
  )
}

type Worker = ReturnType<typeof workerConfig>
/** The Workers that have been bundled, by file name. */
const bundled: Record<string, Worker> = {}

function worker(name: string, file: string, env: object, exports: object = {}): Worker {
  bundled[file] ??= workerConfig(name, fileURLToPath(new URL(file, import.meta.url)), {})
  return { config: { ...bundled[file].config, name, env, exports } }
}

/** Starts the Workers of all regions in one process. Each app is named after its region. */
async function startWorkers(
  store: Pick<App, 'pids' | 'stop'> | null,
  workersIn: (region: Region, index: number) => Worker[],
): Promise<Pick<App, 'call' | 'pids' | 'stop'>> {
  const others = descendants(process.pid, 'workerd')
  const dev = { unsafeDirectSockets: [{ port: 0 }] }
  const miniflare = new Miniflare({
    cf: false,
    telemetry: { enabled: false },
    handleStructuredLogs: () => {},
    workers: REGIONS.flatMap(workersIn).map((config) => ({ ...config, dev })),
  } as ConstructorParameters<typeof Miniflare>[0])
  const stop = onExit(() => miniflare.dispose())
  const urls = await Promise.all(REGIONS.map((region) => miniflare.unsafeGetDirectURL(region)))
  const own = descendants(process.pid, 'workerd').filter((pid) => !others.includes(pid))
  return {
    call(region, operation, key) {
      const port = Number(urls[REGIONS.indexOf(region)]?.port)
      return send({ port, headers: {} }, `/${operation}`, { key })
    },
    pids: () => [...own, ...(store?.pids() ?? [])],
    stop: () => stop().then(store?.stop),
  }
}
