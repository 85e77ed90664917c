/**
 * Measures cached reads, settled writes and read replicas from an application Worker, in strict mode
 * with emulated distances. A single Durable Object and etcd run with the same delays.
 */
import type { Options } from '../../options.ts'
import type { BenchmarkResult } from '../../report.ts'
import { findEtcd } from '../../targets/etcd.ts'
import type { Target } from '../../targets/target.ts'
import { startDistantEtcd } from '../distance/subjects.ts'
import { REPLICAS, startApp, VOTERS } from './app.ts'
import { latencies, settledWrites } from './latencies.ts'
import { missedWrites } from './missed-writes.ts'
import { cachedReads, coldReads } from './reads.ts'

export async function config(_: Options, log: (text: string) => void): Promise<BenchmarkResult> {
  const targets: Target[] = []
  const track = <T extends Target>(target: T): T => {
    targets.push(target)
    return target
  }
  const results: BenchmarkResult[] = []
  try {
    const voters = track(await startApp('3 voters', []))
    const replicated = track(await startApp(`with ${REPLICAS.length} replicas`, REPLICAS))
    const binary = findEtcd()?.binary
    const etcd = binary === undefined ? null : track(await startDistantEtcd(binary, VOTERS))
    // The order matters: cold reads restart every process, and the last step changes the lifetime.
    const steps = {
      'reads and writes': () => latencies(voters, replicated, etcd),
      'settled writes': () => settledWrites([voters, replicated]),
      'cached reads': () => cachedReads(voters),
      'cold reads': () => coldReads([voters, replicated]),
      'missed writes': () => missedWrites(replicated, voters, etcd),
    }
    for (const [name, step] of Object.entries(steps)) {
      log(`config: ${name}`)
      results.push(await step().catch((error) => failed(name, error)))
    }
  } finally {
    for (const target of targets.reverse()) await target.stop()
  }
  return {
    name: 'config',
    tables: results.flatMap(({ tables }) => tables),
    verdicts: results.flatMap(({ verdicts }) => verdicts),
    data: Object.fromEntries(results.map(({ name, data }) => [name, data])),
    failures: results.flatMap(({ failures }) => failures),
  }
}

/** Reports a step's error as a failure, so that the results of the other steps are kept. */
function failed(name: string, error: unknown): BenchmarkResult {
  return { name, tables: [], verdicts: [], data: null, failures: [`config, ${name}: ${error}`] }
}
