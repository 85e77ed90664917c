/** Decides what a seed simulates. Seeds 1 to 40 include every kind. */
import { Prng } from '../harness/prng.ts'

/** Once in this many seeds, a run has a fault that a restart does not clear. */
export const REPEATING_FAULT_EVERY = 13n

export type SeedKind =
  | 'worst cases'
  | 'availability'
  | 'deployment'
  | 'settle'
  | 'repeating fault'
  | 'quota'
  | 'counters'
  | 'plain'

/** The kinds that simulate cached reads and settled writes. */
export const SETTLE_KINDS: readonly SeedKind[] = ['worst cases', 'availability', 'settle']

/** About one seed in five has increments. */
export const hasCounters = (seed: bigint): boolean =>
  [7, 16, 17, 18, 19, 34, 35, 37, 38].includes(Number(seed % 43n))

export function kindOf(seed: bigint): SeedKind {
  // These cases are scripted, so other seeds would only repeat them.
  if (seed === 23n) return 'worst cases'
  if (seed % 67n === 25n) return 'availability'
  if (new Prng(seed, 'deployment').chance(0.1)) return 'deployment'
  if (new Prng(seed, 'settle').chance(0.06)) return 'settle'
  if (seed % REPEATING_FAULT_EVERY === 0n) return 'repeating fault'
  if (seed % 17n === 8n || seed % 17n === 11n) return 'quota'
  return hasCounters(seed) ? 'counters' : 'plain'
}
