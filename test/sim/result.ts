/** The options and the result of a run. */
import type { FaultCounts } from '../harness/faults.ts'
import type { Limits } from './limits.ts'
import type { CreateMember } from './real.ts'

export interface RunOptions {
  readonly seed: bigint
  readonly nodes: number
  /** The duration of the fault phase in virtual seconds, or 0 to derive it from the seed. */
  readonly seconds: number
  readonly createMember: CreateMember
  /** Called with the run's limits before any member is created. */
  readonly applyLimits: (limits: Limits) => void
  readonly print: ((line: string) => void) | null
}

export interface RunResult {
  readonly seed: bigint
  readonly failure: string | null
  readonly hash: string
  readonly steps: number
  readonly virtualMs: number
  readonly faults: FaultCounts
  readonly ops: number
  readonly completed: number
  readonly unknown: number
  readonly committed: number
  readonly elections: number
  readonly hashesCompared: number
  readonly undecided: number
  readonly leasesExpired: number
  /** The number of watch events compared with the log. */
  readonly watchEvents: number
  /** The number of reads that were checked against an earlier settled write. */
  readonly settledReads: number
}

/** Returns the message of a violation, or the stack trace of any other error. */
export function describeFailure(error: unknown): string {
  if (!(error instanceof Error)) return String(error)
  return error.name === 'Violation' ? error.message : (error.stack ?? error.message)
}
