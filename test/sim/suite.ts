/** Runs seeds in sequence, and prints each failure with the command to replay it. */

import { runDeployment } from './deployment/scenario.ts'
import { loadEdge } from './edge-loader.ts'
import { kindOf, type SeedKind } from './kinds.ts'
import { applyLimits, createRealMember } from './real.ts'
import type { RunResult } from './result.ts'
import { run } from './scenario.ts'
import { runAvailability } from './settle/availability.ts'
import { runSettle } from './settle/scenario.ts'
import { runWorstCases } from './settle/worst-cases.ts'
import { CI_SEEDS, RunStats } from './stats.ts'

const SCENARIOS = {
  'worst cases': runWorstCases,
  availability: runAvailability,
  deployment: runDeployment,
  settle: runSettle,
  'repeating fault': run,
  quota: run,
  counters: run,
  plain: run,
}

export interface SuiteOptions {
  readonly seeds: readonly bigint[]
  /** Skips the seeds of other kinds. */
  readonly only: readonly SeedKind[] | undefined
  /** The number of nodes, or 0 to choose three or five by seed. */
  readonly nodes: number
  readonly seconds: number
  readonly trace: boolean
  /** Runs each seed twice and compares the traces. */
  readonly twice: boolean
  readonly keepGoing: boolean
  readonly replay: string
}

// Load the edge before run.ts verifies that every mutated file was loaded.
await loadEdge()

export async function runSeeds(options: SuiteOptions): Promise<RunStats> {
  const stats = new RunStats()
  for (const seed of options.seeds) {
    if (options.only !== undefined && !options.only.includes(kindOf(seed))) continue
    const result = await runSeed(seed, options)
    let { failure } = result
    if (failure === null && options.twice) {
      const rerun = await runSeed(seed, { ...options, trace: false })
      if (rerun.hash !== result.hash)
        failure = `two runs of the same seed differ: ${result.hash} and ${rerun.hash}`
    }
    stats.add(result, failure === null)
    if (failure === null) continue
    console.log(`seed ${seed}: ${failure}`)
    console.log(
      `  at ${(result.virtualMs / 1000).toFixed(3)} virtual seconds, event ${result.steps}, trace ${result.hash}`,
    )
    console.log(`  replay: ${replayCommand(seed, options)}`)
    if (!options.keepGoing) break
  }
  return stats
}

/** Returns CI's seeds, cheapest first. Unlike CPU time, the number of events is reproducible. */
export async function rankSeeds(): Promise<number[]> {
  const results: RunResult[] = []
  for (let seed = 1n; seed <= CI_SEEDS; seed++) {
    const result = await runSeed(seed, { nodes: 0, seconds: 0, trace: false })
    if (result.failure !== null)
      throw new Error(`seed ${seed} fails without a bug: ${result.failure}`)
    results.push(result)
  }
  return results.sort((a, b) => a.steps - b.steps).map(({ seed }) => Number(seed))
}

function runSeed(
  seed: bigint,
  options: Pick<SuiteOptions, 'nodes' | 'seconds' | 'trace'>,
): Promise<RunResult> {
  const nodes = options.nodes > 0 ? options.nodes : seed % 3n === 0n ? 5 : 3
  const print = options.trace ? (line: string) => process.stdout.write(`${line}\n`) : null
  return SCENARIOS[kindOf(seed)]({
    seed,
    nodes,
    seconds: options.seconds,
    createMember: createRealMember,
    applyLimits,
    print,
  })
}

function replayCommand(seed: bigint, options: SuiteOptions): string {
  const nodes = options.nodes > 0 ? ` --nodes ${options.nodes}` : ''
  const seconds = options.seconds > 0 ? ` --seconds ${options.seconds}` : ''
  return `node test/sim/run.ts --seeds 1 --from ${seed}${nodes}${seconds} --trace${options.replay}`
}
