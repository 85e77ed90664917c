/** Quorate and etcd with the same delays between their members, and a client in every region. */
import { Agent, request } from 'node:http'
import { json } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import { oneWayMs, REGION_HEADER } from '../../../packages/server/src/cluster/distances.ts'
import { readDistances } from '../../../packages/server/src/cluster/rtt.ts'
import { injectFault } from '../../../test/harness/strict.ts'
import {
  awaitLeader,
  type Cluster,
  type ClusterOptions,
  startCluster,
} from '../../targets/cluster.ts'
import { startEtcd } from '../../targets/etcd.ts'
import type { Target } from '../../targets/target.ts'

const TIMEOUT_MS = 30_000
/** To enforce the memory limit, strict mode pauses each process twice a second to walk its heap. */
export const NO_MEMORY_LIMIT = 's all memoryBytes=999999999999'

/** How a client in one region reaches a cluster. */
export interface Endpoint {
  readonly port: number
  readonly headers: Readonly<Record<string, string>>
  /** The latency to the region's member in milliseconds, unless the server emulates it. */
  readonly oneWayMs?: number
}

/** A cluster under test. Its leader is in the first region. */
export interface Subject extends Target {
  /** One endpoint per region. */
  readonly endpoints: readonly Endpoint[]
}

/** Returns the round trip in milliseconds between the members at indexes `a` and `b`. */
function roundTripMs(regions: readonly string[], a: number, b: number): number {
  return a === b ? 0 : clientTripMs(regions[a] ?? '', regions[b] ?? '')
}

/** Returns the round trip in milliseconds from a client to a member, by default in its region. */
export function clientTripMs(from: string, to = from): number {
  return 2 * oneWayMs(readDistances(`world:${from}`, [to]), from, to)
}

/**
 * Starts Quorate in strict mode. Clients send HTTP straight to the Worker, whose isolates take turns
 * and route each call to the nearest member.
 */
export async function startQuorate(
  name: string,
  regions: readonly string[],
  { args = [], ...options }: Pick<ClusterOptions, 'entry' | 'args'> = {},
): Promise<Subject & Cluster> {
  const placement = ['--regions', regions.join(), '--rtt', `world:${regions[0]}`, '--leaders', 'm1']
  const cluster = await startCluster({
    name,
    members: regions.length,
    args: ['--strict', '--no-grpc', ...placement, ...args],
    ...options,
  })
  await injectFault(cluster.dir, NO_MEMORY_LIMIT)
  await awaitLeader(cluster)
  const memberPorts = regions.map((_, i) => cluster.port + 2 + i)
  await moveLeaderToFirst(memberPorts)
  return {
    ...cluster,
    endpoints: regions.map((region) => ({
      port: cluster.port,
      headers: { [REGION_HEADER]: region },
    })),
  }
}

/** Starts etcd behind proxies that delay its peer traffic. Each client calls its region's member. */
export async function startDistantEtcd(
  binary: string,
  regions: readonly string[],
): Promise<Subject> {
  const etcd = await startEtcd(binary, { members: regions.length, withLatency: true })
  const statuses = await Promise.all(etcd.clients.map((port) => statusAt(port)))
  const ids = statuses.map(({ header }) => header.member_id)
  await moveLeaderToFirst(etcd.clients)
  const indexes = new Map(ids.map((id, i) => [BigInt(id).toString(16), i]))
  const oneWay = regions.map((_, a) => regions.map((_, b) => roundTripMs(regions, a, b) / 2))
  etcd.proxies?.setLatency((from, to) => oneWay[indexes.get(from) ?? to]?.[to] ?? 0)
  return {
    ...etcd,
    endpoints: etcd.clients.map((port, i) => ({
      port,
      headers: {},
      oneWayMs: clientTripMs(regions[i] ?? '') / 2,
    })),
  }
}

interface Status {
  readonly header: { readonly member_id: string }
  readonly leader?: string
}

function statusAt(port: number, headers = {}): Promise<Status> {
  return send({ port, headers }, '/v3/maintenance/status', {})
}

/** Makes the member at the first port the leader. Returns true if another member was the leader. */
export async function moveLeaderToFirst(ports: readonly number[], headers = {}): Promise<boolean> {
  const deadline = Date.now() + TIMEOUT_MS
  for (let hasMoved = false; ; await sleep(200)) {
    const { leader, header } = await statusAt(ports[0] ?? 0, headers)
    if (leader === header.member_id) return hasMoved
    if (Date.now() > deadline) throw new Error('timed out moving the leader to the first region')
    for (const port of ports) {
      if ((await statusAt(port, headers)).header.member_id !== leader) continue
      hasMoved = true
      const request = { targetID: header.member_id }
      await send({ port, headers }, '/v3/maintenance/transfer-leadership', request).catch(() => {})
    }
  }
}

/** Opens another connection whenever all are busy, so that no call waits for an earlier one. */
const agent = new Agent({ keepAlive: true, timeout: 2000 })

/** Makes a JSON call. Rejects unless the status is 200. */
export async function send<T>(endpoint: Endpoint, path: string, body: object): Promise<T> {
  const { oneWayMs } = endpoint
  if (oneWayMs) await sleep(oneWayMs)
  const result = await post<T>(endpoint, path, body)
  if (oneWayMs) await sleep(oneWayMs)
  return result
}

function post<T>({ port, headers }: Endpoint, path: string, body: object): Promise<T> {
  return new Promise((resolve, reject) => {
    request({ host: '127.0.0.1', port, path, method: 'POST', headers, agent }, (response) => {
      const settle = (result: unknown) =>
        response.statusCode === 200
          ? resolve(result as T)
          : reject(new Error(`${path}: ${response.statusCode} ${JSON.stringify(result)}`))
      json(response).then(settle, reject)
    })
      .on('error', reject)
      .end(JSON.stringify(body))
  })
}
