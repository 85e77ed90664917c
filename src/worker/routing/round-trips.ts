/** Estimates round-trip times between regions, for `deploy --home` and `dev --rtt`. */
import { distance, regionPoint } from './proximity.ts'

/**
 * The median round trips between Durable Objects on Cloudflare, in milliseconds. Another project
 * measured them in October 2026, over 1,000 groups of objects:
 * https://github.com/Agentifiers/graftyard/blob/acc3cd9/tests/m0/results/b0-12.json
 */
const MEASURED_MS: Readonly<Record<string, Readonly<Record<string, number>>>> = {
  weur: { weur: 13, enam: 100, apac: 240 },
  enam: { enam: 19, apac: 198 },
  apac: { apac: 53 },
}
/** Regions that were not measured, and the measured region whose routes they share. */
const NEIGHBORS: Readonly<Record<string, string>> = {
  eeur: 'weur',
  'apac-ne': 'apac',
  'apac-se': 'apac',
}
/** The round trip within any other region: the median of the three above. */
const WITHIN_REGION_MS = 19
/** For the other pairs: the round-trip time per kilometer of great-circle distance. */
const MS_PER_KM = 0.0135
/** Processing time at both ends of a round trip. */
const ENDPOINT_OVERHEAD_MS = 4

/** Returns the round trip in milliseconds, or Infinity for an unknown region. */
export function roundTrip(from: string, to: string): number {
  const point = regionPoint(from)
  if (point === null) return Number.POSITIVE_INFINITY
  const [a, b] = [NEIGHBORS[from] ?? from, NEIGHBORS[to] ?? to]
  const measured = MEASURED_MS[a]?.[b] ?? MEASURED_MS[b]?.[a]
  if (measured !== undefined && (a !== b || from === to)) return measured
  const estimate = Math.round(distance(point, to) * MS_PER_KM + ENDPOINT_OVERHEAD_MS)
  return Math.max(estimate, measured ?? WITHIN_REGION_MS)
}
