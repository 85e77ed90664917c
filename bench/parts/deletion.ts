/**
 * Measures how long a large range delete blocks other writes, compared with etcd. Each member runs
 * in its own process.
 */

import { resolve } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { findEtcd } from '../../test/etcd/find.ts'
import { cpuSeconds } from '../../test/harness/process-stats.ts'
import { call } from '../http.ts'
import type { Options } from '../options.ts'
import { type BenchmarkResult, number, spreadText } from '../report.ts'
import { key, value } from '../requests.ts'
import { ratios, spread } from '../stats.ts'
import { awaitLeader, findLeaderPort, startCluster } from '../targets/cluster.ts'
import { startEtcd } from '../targets/etcd.ts'
import type { Target } from '../targets/target.ts'
import { fill } from './size.ts'

const SETTLE_MS = 1000
/** The delay before a failed put is retried. */
const RETRY_MS = 20

interface TargetSamples {
  readonly name: string
  readonly target: Target
  /** Returns the leader's port. */
  readonly port: () => Promise<number>
  /**
   * The duration of the delete and of the slowest concurrent put in each round, in milliseconds.
   */
  readonly deletions: number[]
  readonly puts: number[]
  /** CPU time per key across all members, in microseconds. */
  readonly cpu: number[]
}

export async function deletion(
  { rounds, before, sizes: [, keys] }: Options,
  log: (text: string) => void,
): Promise<BenchmarkResult> {
  const etcd = findEtcd()
  const results: TargetSamples[] = []
  const add = (target: Target, port: TargetSamples['port']): void => {
    results.push({ name: target.name, target, port, deletions: [], puts: [], cpu: [] })
  }
  try {
    for (const root of [undefined, ...(before === null ? [] : [resolve(before)])]) {
      const name = root === undefined ? 'quorate' : 'before'
      const at = root === undefined ? {} : { root }
      const cluster = await startCluster({ name, members: 3, separate: true, ...at })
      add(cluster, () => findLeaderPort(cluster))
      await awaitLeader(cluster)
    }
    if (etcd !== null) {
      const target = await startEtcd(etcd.binary)
      add(target, async () => target.ports[0] ?? 0)
    }
    for (let round = 0; round < rounds; round++) {
      for (const samples of results) {
        log(`deletion: round ${round + 1} of ${rounds}, ${samples.name}`)
        await measure(samples, keys)
      }
    }
  } finally {
    for (const { target } of results.reverse()) await target.stop()
  }
  const [ours, theirs] = ['quorate', 'etcd'].map((name) =>
    results.find((samples) => samples.name === name),
  )
  return {
    name: 'deletion',
    tables: [
      {
        title: `Deleting ${number(keys)} keys, one process per member (${rounds} rounds)`,
        head: ['', 'ms', 'slowest concurrent put (ms)', 'total CPU µs per key'],
        rows: results.map(({ name, deletions, puts, cpu }) => [
          name,
          ...[deletions, puts, cpu].map((values) => spreadText(spread(values))),
        ]),
      },
    ],
    verdicts: [
      {
        what: `deleting ${number(keys)} keys: slowest concurrent put ÷ etcd`,
        value: ratios(ours?.puts ?? [], theirs?.puts ?? []).median,
        wanted: 1,
        atLeast: false,
      },
    ],
    data: results.map(({ target: _target, port: _port, ...figures }) => figures),
    failures: [],
  }
}

async function measure(samples: TargetSamples, keys: number): Promise<void> {
  const { target } = samples
  await fill(target, keys)
  const port = await samples.port()
  await timePut(port)
  const cpuBefore = cpuSeconds(target.pids())
  const startedAt = performance.now()
  let done = false
  const allKeys = { key: key(0), range_end: btoa('key0') }
  const deleted = call(port, '/v3/kv/deleterange', allKeys)
    // On a very large delete, etcd reports a timeout after 7 s but continues deleting.
    .catch(() => {})
    .finally(() => {
      samples.deletions.push(performance.now() - startedAt)
      done = true
    })
  let slowest = 0
  while (!done) slowest = Math.max(slowest, await timePut(port))
  await deleted
  samples.puts.push(Math.max(slowest, await timePut(port)))
  const { count = '0', header } = await call<{ count?: string; header: { revision: string } }>(
    port,
    '/v3/kv/range',
    { ...allKeys, count_only: true },
  )
  if (count !== '0')
    throw new Error(`${samples.name}: ${count} of ${keys} keys remain after the delete`)
  // Give the followers time to apply the delete.
  await sleep(SETTLE_MS)
  samples.cpu.push(((cpuSeconds(target.pids()) - cpuBefore) / keys) * 1e6)
  // Compact, so that every round starts from the same state.
  await call(port, '/v3/kv/compaction', { revision: header.revision, physical: true })
}

/** Retries a put until it succeeds, and returns the total time in milliseconds. */
async function timePut(port: number): Promise<number> {
  const sent = performance.now()
  const body = { key: btoa('beside'), value: value() }
  while (
    !(await call(port, '/v3/kv/put', body).then(
      () => true,
      () => false,
    ))
  )
    await sleep(RETRY_MS)
  return performance.now() - sent
}
