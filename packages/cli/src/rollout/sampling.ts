/** Estimates a fleet's requests per second from its reports, so that their number stays level. */
import { SAMPLES_PER_SECOND, samplingOf } from '@quorate/client/internal'

/** The first guess, in requests per second. It is high, so that a large fleet starts gently. */
export const INITIAL_RATE = 25_000

/** How long one measurement takes, in milliseconds. */
export const MEASURE_MS = 3000

/**
 * Returns the rate to publish after `reports` have arrived in `ms`, while readers sampled for
 * `rate`. A change costs a write, so it returns `rate` unless that is far off.
 */
export function adjustRate(rate: number, percent: number, reports: number, ms: number): number {
  const share = (group: number) => (samplingOf(rate, group) * group) / 100
  // Counting one more report keeps a small sample from causing a flood.
  const measured = (reports + 1) / (ms / 1000) / (share(percent) + share(100 - percent))
  const estimate = Math.max(SAMPLES_PER_SECOND, Math.round(measured))
  if (estimate >= rate / 4) return estimate > 1.5 * rate ? estimate : rate
  // Only the first guess can be far too high. Later, few reports may mean that they were lost.
  return percent === 0 ? estimate : Math.round(rate / 4)
}
