/** A chart of the write rate. */
import type { ClusterInfo } from './poll.ts'

const MINUTE_MS = 60_000

/** Returns the revisions per second between consecutive polls. */
function writeRates(polls: readonly ClusterInfo[]): readonly number[] {
  return polls.slice(1).map(({ atMs, revision }, i) => {
    const before = polls[i] as ClusterInfo
    // The revision is 0 if no member responded.
    if (before.revision === 0n) return 0
    return Math.max(0, Number(revision - before.revision) / ((atMs - before.atMs) / 1000))
  })
}

export function WriteChart({ polls }: { readonly polls: readonly ClusterInfo[] }) {
  const rates = writeRates(polls)
  const peak = Math.max(0, ...rates)
  const magnitude = 10 ** Math.floor(Math.log10(Math.max(1, peak)))
  const top = Math.max(1, Math.ceil(peak / magnitude)) * magnitude
  const ages = polls.slice(1).map(({ atMs }) => (polls.at(-1)?.atMs ?? 0) - atMs)
  const minutes = Math.max(1, Math.ceil((ages[0] ?? 0) / MINUTE_MS))
  const x = (i: number) => 100 - ((ages[i] ?? 0) / (minutes * MINUTE_MS)) * 100
  const points = rates.map((rate, i) => `${x(i)},${100 - (rate / top) * 100}`).join(' ')
  return (
    <div
      class="chart"
      role="img"
      aria-label={`Recent write rate, peaking at ${peak.toFixed(1)} per second`}
    >
      <div class="y-axis">
        {[top, top / 2, 0].map((rate) => (
          <span key={rate}>{rate.toLocaleString('en')}/s</span>
        ))}
      </div>
      <svg viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true">
        <path d="M0 0h100M0 50h100M0 100h100" />
        <polygon points={`${x(0)},100 ${points} 100,100`} />
        <polyline points={points} />
      </svg>
      <div class="x-axis">
        <span>{minutes} min ago</span>
        <span>{minutes === 1 ? '30 s' : `${minutes / 2} min`} ago</span>
        <span>now</span>
      </div>
    </div>
  )
}
