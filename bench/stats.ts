/** The median and range of a set of samples. */

export interface Spread {
  readonly median: number
  readonly min: number
  readonly max: number
}

export function spread(values: readonly number[]): Spread {
  const sorted = [...values].sort((a, b) => a - b)
  return {
    median: quantile(sorted, 0.5),
    min: sorted[0] ?? Number.NaN,
    max: sorted.at(-1) ?? Number.NaN,
  }
}

/** Returns a quantile using linear interpolation. `sorted` must be in ascending order. */
export function quantile(sorted: ArrayLike<number>, q: number): number {
  if (sorted.length === 0) return Number.NaN
  const at = (sorted.length - 1) * q
  const low = sorted[Math.floor(at)] ?? Number.NaN
  const high = sorted[Math.ceil(at)] ?? Number.NaN
  return low + (high - low) * (at - Math.floor(at))
}

/** Returns the spread of the per-round ratios of two series. */
export function ratios(ours: readonly number[], theirs: readonly number[]): Spread {
  return spread(ours.flatMap((value, i) => (theirs[i] === undefined ? [] : [value / theirs[i]])))
}
