/** Starts the application Worker and its cluster, and sends it requests. */
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { REGION_HEADER } from '../../../packages/server/src/cluster/distances.ts'
import { replicaName } from '../../../src/cluster/replicas.ts'
import { number } from '../../report.ts'
import { quantile } from '../../stats.ts'
import type { Cluster } from '../../targets/cluster.ts'
import { type Subject, send, startQuorate } from '../distance/subjects.ts'
import { APP_PATH, type Input, type Outputs } from './protocol.ts'

/** The regions of the voters. The leader and the single Durable Object are in the first. */
export const VOTERS = ['weur', 'enam', 'apac']
export const REPLICAS = ['wnam', 'oc', 'eeur', 'apac-ne', 'apac-se']

const ENTRY = fileURLToPath(new URL('app.worker.ts', import.meta.url))

export interface App extends Cluster {
  /** The regions of the voters, followed by those of the replicas. */
  readonly regions: readonly string[]
  /** The member in each of `regions`. */
  readonly members: readonly string[]
  call<A extends keyof Outputs>(action: A, region: string, input?: Input): Promise<Outputs[A]>
}

export async function startApp(name: string, replicas: readonly string[]): Promise<App> {
  const args = replicas.length > 0 ? ['--replicas', replicas.join()] : []
  const cluster = await startQuorate(name, VOTERS, { entry: ENTRY, args })
  return {
    ...cluster,
    regions: [...VOTERS, ...replicas],
    members: [...VOTERS.map((_, i) => `m${i + 1}`), ...replicas.map(replicaName)],
    call: (action, region, input = {}) =>
      send({ port: cluster.port, headers: { [REGION_HEADER]: region } }, APP_PATH + action, input),
  }
}

/** A way to read or write the key from a region. Resolves to the key's revision. */
export type Access = (region: string) => Promise<number>

/** Returns the access that runs `action` in the application. A stale read counts as failed. */
export function viaApp(
  app: App,
  action: Exclude<keyof Outputs, 'snapshot'>,
  input?: Input,
): Access {
  return async (region) => {
    const [result] = [await app.call(action, region, input)].flat()
    if (result?.stale) throw new Error('the read was stale')
    return Number(result?.revision)
  }
}

/** Returns the access that sends JSON to etcd's member in the region. */
export function viaEtcd(etcd: Subject, action: 'put' | 'linearizable' | 'serializable'): Access {
  const key = btoa('app/flag')
  const [path, body] =
    action === 'put'
      ? ['/v3/kv/put', { key, value: btoa('x'.repeat(100)) }]
      : ['/v3/kv/range', { key, serializable: action === 'serializable' }]
  return async (region) => {
    const endpoint = etcd.endpoints[VOTERS.indexOf(region)]
    if (endpoint === undefined) throw new Error(`etcd has no member in ${region}`)
    const { header } = await send<{ header: { revision: string } }>(endpoint, path, body)
    return Number(header.revision)
  }
}

/** Starts `work` at a fixed rate while `isRunning` returns true, and waits for all of it. */
export async function atRate(
  perSecond: number,
  isRunning: (started: number) => boolean,
  work: (index: number) => Promise<unknown>,
): Promise<void> {
  const started: Promise<unknown>[] = []
  while (isRunning(started.length)) {
    const promise = work(started.length)
    // Promise.all reports the failure below. Until then, it must not count as unhandled.
    promise.catch(() => {})
    started.push(promise)
    await sleep(1000 / perSecond)
  }
  await Promise.all(started)
}

/** Returns a function that reports whether less than `ms` has passed since this call. */
export function during(ms: number): () => boolean {
  const end = performance.now() + ms
  return () => performance.now() < end
}

export function randomItem(items: readonly string[]): string {
  return items[Math.floor(Math.random() * items.length)] ?? ''
}

export function percentile(ms: readonly number[] | undefined, q: number): number {
  return quantile(Float64Array.from(ms ?? []).sort(), q)
}

/** Formats latencies as `p50 / p99`. */
export function latencyText(ms: readonly number[] | undefined): string {
  return ms?.length ? [0.5, 0.99].map((q) => number(percentile(ms, q))).join(' / ') : '–'
}
