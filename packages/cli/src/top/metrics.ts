/** Parses Prometheus metrics and computes the differences between scrapes. */

interface Sample {
  readonly labels: Readonly<Record<string, string>>
  readonly value: number
}
export type Metrics = ReadonlyMap<string, readonly Sample[]>

export function parseMetrics(text: string): Metrics {
  const all = new Map<string, Sample[]>()
  for (const [, name = '', list = '', value] of text.matchAll(/^(\w+)(?:\{(.*)\})? (\S+)$/gm)) {
    const labels = [...list.matchAll(/(\w+)="((?:[^"\\]|\\.)*)"/g)].map(([, key, labelValue]) => [
      key,
      labelValue,
    ])
    const samples = all.get(name) ?? []
    samples.push({ labels: Object.fromEntries(labels), value: Number(value) })
    all.set(name, samples)
  }
  return all
}

export function metricValue(metrics: Metrics | undefined, name: string): number | undefined {
  return metrics?.get(name)?.[0]?.value
}

/** A cumulative latency histogram: maps each upper bound, in seconds, to a request count. */
export type Histogram = ReadonlyMap<number, number>

const DURATION = 'etcd_server_request_duration_seconds_bucket'
/** The requests that `top` itself sends, which are not counted. */
const POLLING_CALLS = /^(Status|MemberList|LeaseLeases|Alarm)$/

/** Returns a histogram for each request type, covering the time between two scrapes. */
export function callsBetween(before: Metrics | undefined, after: Metrics): Map<string, Histogram> {
  const count = (metrics: Metrics | undefined) => {
    const byType = new Map<string, Map<number, number>>()
    for (const { labels, value } of metrics?.get(DURATION) ?? []) {
      const { type = '', le } = labels
      if (POLLING_CALLS.test(type)) continue
      const bounds = byType.get(type) ?? new Map<number, number>()
      const bound = le === '+Inf' ? Number.POSITIVE_INFINITY : Number(le)
      // Failed requests are a separate series, so add the series up.
      byType.set(type, bounds.set(bound, (bounds.get(bound) ?? 0) + value))
    }
    return byType
  }
  const [old, current] = [count(before), count(after)]
  for (const [type, bounds] of current) {
    const past = old.get(type)
    // Counters reset when a member restarts.
    const wasReset = callCount(past) > callCount(bounds)
    if (past && !wasReset) for (const [le, n] of bounds) bounds.set(le, n - (past.get(le) ?? 0))
  }
  return current
}

export function sumHistograms(all: Iterable<Histogram>): Histogram {
  const sum = new Map<number, number>()
  for (const histogram of all) for (const [le, n] of histogram) sum.set(le, (sum.get(le) ?? 0) + n)
  return sum
}

export function callCount(histogram: Histogram | undefined): number {
  return histogram?.get(Number.POSITIVE_INFINITY) ?? 0
}

/** Estimates a latency quantile in seconds by interpolating within its bucket. */
export function quantile(histogram: Histogram, fraction: number): number | undefined {
  const rank = callCount(histogram) * fraction
  if (rank === 0) return undefined
  let [from, below] = [0, 0]
  for (const [le, n] of [...histogram].sort(([a], [b]) => a - b)) {
    if (n >= rank)
      return Number.isFinite(le) ? from + ((le - from) * (rank - below)) / (n - below || 1) : from
    ;[from, below] = [le, n]
  }
  return from
}
