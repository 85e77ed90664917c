/** Command-line options for the benchmarks. */
import { parseArgs } from 'node:util'

const PARTS = [
  'routes',
  'memory',
  'size',
  'watch',
  'growth',
  'deletion',
  'neighbors',
  'attacks',
  'startup',
  'distance',
  'config',
  'config-model',
  'schemas',
  'cost',
  'free-plan',
  'year',
  'scale',
] as const
/** The benchmarks that run if none are named. */
const DEFAULT_PARTS = PARTS.filter((name) => name !== 'year' && name !== 'scale')
export type Part = (typeof PARTS)[number]
const DISTANCE_STEPS = ['jobs', 'idle', 'load'] as const
export type DistanceStep = (typeof DISTANCE_STEPS)[number]

export interface Options {
  readonly parts: ReadonlySet<Part>
  readonly steps: readonly DistanceStep[]
  readonly seconds: number
  readonly rounds: number
  readonly long: boolean
  readonly json: boolean
  /** The SVG file that `distance` or `year` draws its chart in, or null. */
  readonly chart: string | null
  /** The number of keys in the small and the large cluster. */
  readonly sizes: readonly [number, number]
  /** The number of keys for the `scale` benchmark. */
  readonly keys: number
  /** The root of another checkout to compare with, or null. */
  readonly before: string | null
}

export const HELP = `Usage: npm run bench -- [benchmarks] [options]

Benchmarks (default: all except year and scale):
  routes     rate and CPU time of puts and gets by HTTP and gRPC, compared with etcd (needs Go)
  memory     resident memory and restart time, for a small and a large cluster
  size       latency of gets and 1,000-key pages, for a small and a large cluster
  watch      event throughput and latency for 1, 100 and 1,000 watchers
  growth     operations whose cost grows with the data, and how they delay other calls
  deletion   how long a large delete blocks writes, with one process per member
  neighbors  latency of small calls while other clients send heavy ones
  attacks    a user's slowest put while another user sends bursts of expensive calls
  startup    CPU time to load the deployed bundle and to serve its first binding call
  distance   time of an app's jobs from three regions, compared with etcd and one Durable Object
  config     cached reads, settled writes and read replicas, also in outages and in a large fleet
  config-model
             only the steps of config that run on virtual time: a quiet app, slow members, fleets
  schemas    CPU time per put under a schema and under another prefix, compared with no schemas
  cost       billable requests, rows and GB-seconds of typical workloads, on virtual time
  free-plan  the daily usage of small apps, compared with the free plan's limits, on virtual time
  year       an app's rows, storage and dollars per day as its cluster ages, on virtual time
  scale      time, CPU time and memory of one member with very many keys, compared with etcd

Options:
  --seconds N        duration of each measurement   1 (--long: 3)
  --rounds N         number of interleaved rounds   3 (--long: 7)
  --sizes A,B        small and large key counts     1000,100000 (--long: 1000,1000000)
  --keys N           number of keys for scale       1000000
  --steps A,B        steps of distance              jobs,idle,load
  --before DIR       compare routes, watch, growth, deletion, neighbors and startup
                     with another checkout (create it with git worktree add, then run npm ci in it)
  --chart FILE       draw the results of year, or of distance's load step, as an SVG file
  --long             use the full counts, which takes more than half an hour
  --json             write JSON to stdout and the tables to stderr

Environment:
  ETCD=path          also run a three-member etcd 3.7.3 (its binary or directory)
  TMPDIR=path        where to store data. Disk speed matters: see bench/README.md
`

export class OptionError extends Error {}

export function parseOptions(argv: readonly string[]): Options | 'help' {
  const { values, positionals } = readArgs(argv)
  if (values.help) return 'help'
  const long = values.long ?? false
  const named = positionals.map((name) => parseName('benchmark', PARTS, name))
  const parts = new Set(named.length > 0 ? named : DEFAULT_PARTS)
  const steps = values.steps?.split(',').map((name) => parseName('step', DISTANCE_STEPS, name))
  const sizes = parseNumbers('--sizes', values.sizes ?? (long ? '1000,1000000' : '1000,100000'))
  const [small, large] = sizes
  if (
    small === undefined ||
    large === undefined ||
    sizes.length !== 2 ||
    small < 1000 ||
    large <= small
  ) {
    throw new OptionError('--sizes: expected two increasing numbers, starting at 1000 or more')
  }
  return {
    parts,
    steps: steps ?? DISTANCE_STEPS,
    seconds: parsePositive('--seconds', values.seconds ?? (long ? '3' : '1')),
    rounds: Math.ceil(parsePositive('--rounds', values.rounds ?? (long ? '7' : '3'))),
    long,
    json: values.json ?? false,
    chart: values.chart ?? null,
    sizes: [small, large],
    keys: Math.ceil(parsePositive('--keys', values.keys ?? '1000000')),
    before: values.before ?? null,
  }
}

function readArgs(argv: readonly string[]) {
  const string = { type: 'string' } as const
  const boolean = { type: 'boolean' } as const
  try {
    return parseArgs({
      args: [...argv],
      allowPositionals: true,
      options: {
        seconds: string,
        rounds: string,
        sizes: string,
        keys: string,
        steps: string,
        before: string,
        long: boolean,
        json: boolean,
        chart: string,
        help: { ...boolean, short: 'h' },
      },
    })
  } catch (error) {
    throw new OptionError(error instanceof Error ? error.message : String(error))
  }
}

function parseName<T extends string>(kind: string, valid: readonly T[], name: string): T {
  const known = valid.find((p) => p === name)
  if (known === undefined)
    throw new OptionError(
      `unknown ${kind} ${JSON.stringify(name)}. Valid names: ${valid.join(' ')}`,
    )
  return known
}

function parsePositive(flag: string, text: string): number {
  const value = Number(text)
  if (!(value > 0 && value <= 1e9))
    throw new OptionError(`${flag}: expected a positive number, got ${JSON.stringify(text)}`)
  return value
}

function parseNumbers(flag: string, text: string): number[] {
  return text.split(',').map((item) => Math.ceil(parsePositive(flag, item.trim())))
}
