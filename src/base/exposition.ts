/** Metric types and an encoder for the Prometheus text format 0.0.4. Callers own the values. */

export type Labels = Readonly<Record<string, string>>

export interface Sample {
  readonly labels: Labels
  readonly value: number
}

/** A metric family: all time series that share a name. */
export interface Family {
  readonly name: string
  readonly help: string
  readonly type: 'counter' | 'gauge' | 'histogram'
  /** The samples of a counter or gauge. */
  readonly samples: readonly Sample[]
  /** The histograms of a histogram family. */
  readonly histograms: readonly { readonly labels: Labels; readonly histogram: Histogram }[]
}

/**
 * Returns `n` bucket bounds, each `factor` times the previous one, like Go's ExponentialBuckets.
 */
export function exponential(first: number, factor: number, n: number): readonly number[] {
  return Array.from({ length: n }, (_, i) => Number((first * factor ** i).toPrecision(12)))
}

/** Counts observations in buckets with fixed upper bounds. */
export class Histogram {
  readonly bounds: readonly number[]
  /** The non-cumulative count of each bucket. The last one is the +Inf bucket. */
  readonly #counts: number[]
  #sum = 0
  #count = 0

  /** `bounds` must be in ascending order. */
  constructor(bounds: readonly number[]) {
    this.bounds = bounds
    this.#counts = new Array<number>(bounds.length + 1).fill(0)
  }

  get count(): number {
    return this.#count
  }

  get sum(): number {
    return this.#sum
  }

  observe(value: number): void {
    let i = 0
    while (i < this.bounds.length && value > (this.bounds[i] as number)) i++
    this.#counts[i] = (this.#counts[i] as number) + 1
    this.#sum += value
    this.#count++
  }

  /** Returns the cumulative count for each bound, followed by the total count. */
  cumulative(): number[] {
    let sum = 0
    return this.#counts.map((n) => {
      sum += n
      return sum
    })
  }
}

export function gauge(name: string, help: string, value: number | readonly Sample[]): Family {
  const samples = typeof value === 'number' ? [{ labels: {}, value }] : value
  return { name, help, type: 'gauge', samples, histograms: [] }
}

export function counter(name: string, help: string, value: number | readonly Sample[]): Family {
  return { ...gauge(name, help, value), type: 'counter' }
}

export function histogram(
  name: string,
  help: string,
  value: Histogram | readonly { readonly labels: Labels; readonly histogram: Histogram }[],
): Family {
  const histograms = value instanceof Histogram ? [{ labels: {}, histogram: value }] : value
  return { name, help, type: 'histogram', samples: [], histograms }
}

/** Encodes the body of `/metrics`. Families without samples still get HELP and TYPE lines. */
export function expose(families: readonly Family[]): string {
  const lines: string[] = []
  for (const { name, help, type, samples, histograms } of families) {
    lines.push(
      `# HELP ${name} ${help.replace(/\\/g, '\\\\').replace(/\n/g, '\\n')}`,
      `# TYPE ${name} ${type}`,
    )
    for (const { labels, value } of samples) lines.push(formatSample(name, labels, value))
    for (const h of histograms) {
      const { bounds, sum, count } = h.histogram
      h.histogram.cumulative().forEach((n, i) => {
        const bound = bounds[i]
        lines.push(
          formatSample(
            `${name}_bucket`,
            { ...h.labels, le: bound === undefined ? '+Inf' : String(bound) },
            n,
          ),
        )
      })
      lines.push(
        formatSample(`${name}_sum`, h.labels, sum),
        formatSample(`${name}_count`, h.labels, count),
      )
    }
  }
  return `${lines.join('\n')}\n`
}

function formatSample(name: string, labels: Labels, value: number): string {
  const pairs = Object.entries(labels).map(([label, v]) => `${label}="${escapeLabel(v)}"`)
  return `${pairs.length === 0 ? name : `${name}{${pairs.join(',')}}`} ${formatNumber(value)}`
}

function formatNumber(value: number): string {
  if (Number.isFinite(value)) return String(value)
  return Number.isNaN(value) ? 'NaN' : value > 0 ? '+Inf' : '-Inf'
}

function escapeLabel(text: string): string {
  return text.replace(/\\/g, '\\\\').replace(/"/g, '\\"').replace(/\n/g, '\\n')
}
