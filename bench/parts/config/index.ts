/**
 * Measures cached reads, settled writes and read replicas from an application Worker, in strict mode
 * with emulated distances. A single Durable Object and etcd run with the same delays.
 */
import { findEtcd } from '../../../test/etcd/find.ts'
import type { Options } from '../../options.ts'
import type { BenchmarkResult } from '../../report.ts'
import type { Target } from '../../targets/target.ts'
import { startDistantEtcd } from '../distance/subjects.ts'
import { REPLICAS, startApp, VOTERS } from './app.ts'
import { largeFleet } from './large-fleet.ts'
import { latencies, settledWrites } from './latencies.ts'
import { lostMembers } from './lost-members.ts'
import { missedWrites } from './missed-writes.ts'
import { outages } from './outages.ts'
import { quietApp } from './quiet-app.ts'
import { cachedReads } from './reads.ts'
import { refreshes } from './refreshes.ts'
import { sharedFleet, slowMembers } from './slow-members.ts'

export async function config(_: Options, log: (text: string) => void): Promise<BenchmarkResult> {
  const targets: Target[] = []
  const track = <T extends Target>(target: T): T => {
    targets.push(target)
    return target
  }
  const stopAll = async (): Promise<void> => {
    for (const target of targets.splice(0).reverse()) await target.stop()
  }
  const results: BenchmarkResult[] = []
  const run = async (name: string, step: () => Promise<BenchmarkResult>): Promise<void> => {
    log(`config: ${name}`)
    results.push(await step().catch((error) => failed(name, error)))
  }
  try {
    const voters = track(await startApp('3 voters', []))
    const replicated = track(await startApp(`with ${REPLICAS.length} replicas`, REPLICAS))
    const binary = findEtcd()?.binary
    const etcd = binary === undefined ? null : track(await startDistantEtcd(binary, VOTERS))
    // The order matters: the last step changes the lifetime.
    await run('reads and writes', () => latencies(voters, replicated, etcd))
    await run('settled writes', () => settledWrites([voters, replicated]))
    await run('refreshes', () => refreshes(voters))
    await run('cached reads', () => cachedReads(voters))
    await run('missed writes', () => missedWrites(replicated, voters, etcd))
    await stopAll()
    // These steps mostly wait, so they run together, on clusters of their own.
    const start = async (name: string) => track(await startApp(name, ['oc']))
    const failing = await start('outages')
    const losing = [await start('lost voter'), await start('lost replica')]
    await Promise.all([
      run('outages', () => outages(failing)),
      run('lost members', () => lostMembers(losing)),
    ])
  } finally {
    await stopAll()
  }
  return combine('config', results)
}

/** The steps of `config` that run on virtual time. Their results do not depend on the machine. */
export async function configModel(
  _: Options,
  log: (text: string) => void,
): Promise<BenchmarkResult> {
  const steps = {
    'quiet app, estimated distances': () => quietApp('estimated'),
    'quiet app, measured distances': () => quietApp('measured'),
    'slow members': slowMembers,
    'shared fleet': sharedFleet,
    'large fleet': largeFleet,
  }
  const results: BenchmarkResult[] = []
  for (const [name, step] of Object.entries(steps)) {
    log(`config: ${name}`)
    results.push(await step().catch((error) => failed(name, error)))
  }
  return combine('config-model', results)
}

function combine(name: string, results: readonly BenchmarkResult[]): BenchmarkResult {
  return {
    name,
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
