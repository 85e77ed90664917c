/** A sparkline of the write rate. */
import type { ClusterInfo } from './poll.ts'

const [WIDTH, HEIGHT] = [240, 36]

/** Returns the revisions per second between consecutive polls. */
export function writeRates(polls: readonly ClusterInfo[]): readonly number[] {
  return polls.slice(1).map(({ atMs, revision }, i) => {
    const before = polls[i] as ClusterInfo
    return Math.max(0, Number(revision - before.revision) / ((atMs - before.atMs) / 1000))
  })
}

export function Chart({ rates }: { readonly rates: readonly number[] }) {
  const peak = Math.max(1, ...rates)
  const step = WIDTH / Math.max(20, rates.length - 1)
  const startX = WIDTH - step * (rates.length - 1)
  const points = rates.map(
    (rate, i) =>
      `${(startX + i * step).toFixed(1)},${(HEIGHT - 2 - (rate / peak) * (HEIGHT - 4)).toFixed(1)}`,
  )
  return (
    <svg
      class="chart"
      viewBox={`0 0 ${WIDTH} ${HEIGHT}`}
      role="img"
      aria-label={`Recent write rate, peaking at ${Math.round(peak)} per second`}
    >
      <polyline points={points.join(' ')} />
    </svg>
  )
}
