/** Formats the distance benchmark's results for README.md and bench/README.md. */
import { count, number, type Table } from '../../report.ts'
import { ETCD, QUORATE, REGIONS, SINGLE } from './apps.ts'
import { drawChart } from './chart.ts'
import { findSample, latency, type Sample } from './measure.ts'
import * as jobs from './workloads.ts'

const COMPARED = [QUORATE, ETCD, SINGLE]
const BY_REGION = `from ${REGIONS.join(' / ')}`
const EVERYDAY = [jobs.PUT, jobs.GET, jobs.PUTS.idle, jobs.STM_ONE, jobs.LOCK, jobs.INCREMENT_BURST]
const ALL = [
  ...Object.values(jobs.PUTS),
  jobs.PUT_BY_HTTP,
  ...Object.values(jobs.GETS),
  jobs.SERIALIZABLE_GET,
  jobs.WATCH,
  jobs.STM_ONE,
  jobs.STM_TWO,
  jobs.LOCK,
  jobs.INCREMENT_BURST,
  jobs.INCREMENT_RATE,
]

/** A ratio of two times for each region, and its upper limit. */
export interface Ratio {
  readonly what: string
  readonly values: readonly number[]
  readonly wanted: number
}

/** Formats one job on one app, from its sample in each region. */
type Cell = (samples: readonly Sample[], job: jobs.Job) => string

const total = (samples: readonly Sample[], field: 'calls' | 'failed' | 'cpuMs') =>
  samples.reduce((sum, sample) => sum + sample[field], 0)

const times: Cell = (samples, job) =>
  total(samples, 'failed') > 0
    ? `${Math.ceil((100 * total(samples, 'failed')) / total(samples, 'calls'))}% fail`
    : samples.map((sample) => count(Math.round(latency(sample, job.quantile)))).join(' / ')

const cpuTime: Cell = (samples) => number(total(samples, 'cpuMs') / total(samples, 'calls'))

export function tables(samples: readonly Sample[], ratios: readonly Ratio[]): Table[] {
  const measured = [...new Set(samples.map(({ app }) => app))]
  const table = (title: string, list: readonly jobs.Job[], apps: string[], cell: Cell): Table => {
    const text = (job: jobs.Job, app: string) => {
      const found = REGIONS.flatMap((region) => findSample(samples, job, app, region) ?? [])
      return found.length === 0 ? '' : cell(found, job)
    }
    const rows = list.map((job) => [job.name, ...apps.map((app) => text(job, app))])
    return { title, head: ['Job', ...apps], rows: rows.filter((row) => row[1]), isMarkdown: true }
  }
  const busy = ALL.filter(({ pauses }) => !pauses)
  const placements = measured.filter((app) => !COMPARED.includes(app)).sort()
  return [
    table(`Distance, for README.md: ms ${BY_REGION}`, EVERYDAY, COMPARED, times),
    table(`Distance, for bench/README.md: ms ${BY_REGION}`, ALL, COMPARED, times),
    table(`Distance, other placements: ms ${BY_REGION}`, ALL, placements, times),
    table('Distance: CPU ms per call, including the app', busy, COMPARED, cpuTime),
    {
      title: 'Distance: ratios of times from the same region',
      head: ['Ratio', 'Target', ...REGIONS.map((region) => `\`${region}\``), 'Result'],
      rows: ratios.map(({ what, values, wanted }) => [
        what,
        `≤ ${wanted}`,
        ...REGIONS.map((_, i) => number(values[i] ?? Number.NaN)),
        Math.max(...values) <= wanted ? 'met' : 'missed',
      ]),
      isMarkdown: true,
    },
  ].filter(({ rows }) => rows.length > 0)
}

/** Draws the lowest rate, because the other depends on the machine's spare CPU time. */
export function chart(samples: readonly Sample[]): string {
  const groups = [jobs.PUTS, jobs.GETS].flatMap(({ alone, slow }) =>
    REGIONS.map((region) => ({
      label: `${alone.name} from ${region}`,
      bars: [QUORATE, ETCD].flatMap((series) => {
        const sample = findSample(samples, slow, series, region)
        if (sample === undefined || sample.failed > 0) return []
        return { series, p50: latency(sample), p99: latency(sample, 0.99) }
      }),
    })),
  )
  return drawChart('Latency from a Worker at 20/s on an emulated network, leader in weur', groups)
}
