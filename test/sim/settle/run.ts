/** Sets up a scenario of this folder, and reports its result. */
import { FaultCounts } from '../../harness/faults.ts'
import { Loop } from '../../harness/loop.ts'
import { Network } from '../../harness/network.ts'
import { Prng } from '../../harness/prng.ts'
import { Trace } from '../../harness/trace.ts'
import type { Objects, ObjectsWorld } from '../deployment/objects.ts'
import { drawLimits, type Limits } from '../limits.ts'
import { describeFailure, type RunOptions, type RunResult } from '../result.ts'
import type { SettledWrites } from './settled-writes.ts'

interface Scenario {
  readonly objects: Objects
  readonly settled: SettledWrites
  /** The number of calls other than reads, and how many of them succeeded, if they are counted. */
  readonly calls?: number
  readonly successes?: number
  run(seconds: number): Promise<void>
}

export async function runScenario(
  { seed, seconds, createMember, applyLimits, print }: RunOptions,
  ownLimits: Partial<Limits>,
  create: (world: ObjectsWorld) => Scenario,
  faults = new FaultCounts(),
  trace = new Trace(print),
): Promise<RunResult> {
  const loop = new Loop()
  // These scenarios do not cover upgrades.
  const limits = {
    ...drawLimits(new Prng(seed, 'shape'), seed),
    oldCodeIncarnations: 0,
    ...ownLimits,
  }
  applyLimits(limits)
  const net = new Network(loop, new Prng(seed, 'network'), faults, trace)
  const scenario = create({ seed, loop, net, faults, trace, limits, createMember })
  let failure: string | null = null
  try {
    await scenario.run(seconds)
  } catch (error) {
    failure = describeFailure(error)
  } finally {
    for (const { disk } of scenario.objects.nodes) disk.dispose()
  }
  const { objects, settled, calls = 0, successes = 0 } = scenario
  const { lastCommit, elections, hashesCompared } = objects.cluster('default').checker
  return {
    seed,
    failure,
    hash: trace.hash,
    steps: loop.steps,
    virtualMs: loop.now,
    faults,
    ops: calls,
    completed: successes,
    unknown: calls - successes,
    committed: lastCommit,
    elections,
    hashesCompared,
    undecided: 0,
    leasesExpired: 0,
    watchEvents: 0,
    settledReads: settled.checked,
  }
}
