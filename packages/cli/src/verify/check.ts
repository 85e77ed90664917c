/** The types and helpers that all checks of `quorate verify` share. */
import { setTimeout } from 'node:timers/promises'
import type { TemporaryCluster } from './temporary-clusters.ts'

export interface Outcome {
  /** `unknown` means that something could not be measured. An error is always `failed`. */
  readonly status: 'passed' | 'failed' | 'unknown'
  readonly summary: string
  /** The measurements in the summary, for `--json`. */
  readonly figures: Readonly<Record<string, unknown>>
}

export interface CheckContext {
  readonly cluster: TemporaryCluster
  /** Aborts when the check times out or the user interrupts it. Pass it to every call. */
  readonly signal: AbortSignal
  /** Runs a measurement that several checks need only once, and shares its result. */
  readonly shared: <T>(measure: (context: CheckContext) => Promise<T>) => Promise<T>
}

/** A check fails if it throws. */
export type Check = (context: CheckContext) => Promise<Outcome>

/** Returns a passed outcome, or a failed one if there is a `problem`. */
export function outcome(
  summary: string,
  figures: Outcome['figures'],
  problem: string | false,
): Outcome {
  if (problem === false) return { status: 'passed', summary, figures }
  return { status: 'failed', summary: `${summary}; ${problem}`, figures }
}

export function pause(ms: number, signal: AbortSignal): Promise<void> {
  return setTimeout(Math.max(0, ms), undefined, { signal })
}
