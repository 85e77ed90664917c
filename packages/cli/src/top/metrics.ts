/** Parses Prometheus metrics and computes the differences between scrapes. */

interface Sample {
  readonly labels: Readonly<Record<string, string>>
  readonly value: number
}
export type Metrics = ReadonlyMap<string, readonly Sample[]>

export function metricsOf(text: string): Metrics {
  const all = new Map<string, Sample[]>()
  for (const [, name = '', list = '', value] of text.matchAll(/^(\w+)(?:\{(.*)\})? (\S+)$/gm)) {
    const labels = [...list.matchAll(/(\w+)="((?:[^"\\]|\\.)*)"/g)].map(([, key, own]) => [
      key,
      own,
    ])
    const samples = all.get(name) ?? []
    samples.push({ labels: Object.fromEntries(labels), value: Number(value) })
    all.set(name, samples)
  }
  return all
}

export function valueIn(metrics: Metrics | undefined, name: string): number | undefined {
  return metrics?.get(name)?.[0]?.value
}

/** A cumulative latency histogram: maps each upper bound, in seconds, to a request count. */
export type Histogram = ReadonlyMap<number, number>

const DURATION = 'etcd_server_request_duration_seconds_bucket'
/** The requests that `top` itself sends, which are not counted. */
const OWN = /^(Status|MemberList|LeaseLeases|Alarm)$/

/** Returns a histogram for each request type, covering the time between two scrapes. */
export function callsBetween(before: Metrics | undefined, after: Metrics): Map<string, Histogram> {
  const count = (metrics: Metrics | undefined) => {
    const byType = new Map<string, Map<number, number>>()
    for (const { labels, value } of metrics?.get(DURATION) ?? []) {
      const { type = '', le } = labels
      if (OWN.test(type)) continue
      const bounds = byType.get(type) ?? new Map<number, number>()
      const bound = le === '+Inf' ? Number.POSITIVE_INFINITY : Number(le)
      // Failed requests are a separate series, so add the series up.
      byType.set(type, bounds.set(bound, (bounds.get(bound) ?? 0) + value))
    }
    return byType
  }
  const [old, young] = [count(before), count(after)]
  for (const [type, bounds] of young) {
    const past = old.get(type)
    // Counters reset when a member restarts.
    const isAnew = callsIn(past) > callsIn(bounds)
    if (past && !isAnew) for (const [le, n] of bounds) bounds.set(le, n - (past.get(le) ?? 0))
  }
  return young
}

export function sumOf(all: Iterable<Histogram>): Histogram {
  const sum = new Map<number, number>()
  for (const one of all) for (const [le, n] of one) sum.set(le, (sum.get(le) ?? 0) + n)
  return sum
}

export function callsIn(histogram: Histogram | undefined): number {
  return histogram?.get(Number.POSITIVE_INFINITY) ?? 0
}

/** Estimates a latency quantile in seconds by interpolating within its bucket. */
export function quantile(histogram: Histogram, share: number): number | undefined {
  const rank = callsIn(histogram) * share
  if (rank === 0) return undefined
  let [from, below] = [0, 0]
  for (const [le, n] of [...histogram].sort(([one], [other]) => one - other)) {
    if (n >= rank)
      return Number.isFinite(le) ? from + ((le - from) * (rank - below)) / (n - below || 1) : from
    ;[from, below] = [le, n]
  }
  return from
}
