/** Runs seeds in sequence, and prints each failure with the command to replay it. */

import { hasCounters } from './counters.ts'
import { isDeploymentSeed, runDeployment } from './deployment/scenario.ts'
import { loadEdge } from './edge-loader.ts'
import { REPEATING_FAULT_EVERY } from './limits.ts'
import { applyLimits, createRealMember } from './real.ts'
import type { RunResult } from './result.ts'
import { run } from './scenario.ts'
import { isSettleSeed, runSettle } from './settle/scenario.ts'
import { RunStats } from './stats.ts'

export type SeedKind = 'deployment' | 'settle' | 'repeating fault' | 'counters' | 'plain'

const SCENARIOS = {
  deployment: runDeployment,
  settle: runSettle,
  'repeating fault': run,
  counters: run,
  plain: run,
}

export interface SuiteOptions {
  readonly seeds: number
  readonly from: bigint
  /** The step between seeds. */
  readonly every: number
  /** Skips the seeds of other kinds. */
  readonly only: SeedKind | undefined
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
  for (let i = 0; i < options.seeds; i++) {
    const seed = options.from + BigInt(i * options.every)
    if (options.only !== undefined && kindOf(seed) !== options.only) continue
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

function kindOf(seed: bigint): SeedKind {
  if (isDeploymentSeed(seed)) return 'deployment'
  if (isSettleSeed(seed)) return 'settle'
  if (seed % REPEATING_FAULT_EVERY === 0n) return 'repeating fault'
  return hasCounters(seed) ? 'counters' : 'plain'
}

function runSeed(seed: bigint, options: SuiteOptions): Promise<RunResult> {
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
