/**
 * Measures the latency of calls from each region of a multi-region cluster, alone and under load.
 * Delays between members follow the distances between their regions.
 */

import { writeFileSync } from 'node:fs'
import { findEtcd } from '../../../test/etcd/find.ts'
import type { Options } from '../../options.ts'
import { type BenchmarkResult, number, type Table, type Verdict } from '../../report.ts'
import { quantile } from '../../stats.ts'
import { drawChart } from './chart.ts'
import {
  clientTripMs,
  roundTripMs,
  type Subject,
  send,
  startDistantEtcd,
  startQuorate,
} from './subjects.ts'
import {
  AFTER_EVICTION,
  ALONE,
  OVERLAPPING,
  RATES,
  SEQUENTIAL,
  TOGETHER,
  type Workload,
} from './workloads.ts'

const QUORATE = 'Quorate'

/** A placement of voters. The leader is in the first region. */
interface Layout {
  readonly regions: readonly string[]
  readonly workloads: readonly Workload[]
}

const THREE_VOTERS: Layout = {
  regions: ['weur', 'enam', 'apac'],
  workloads: [...SEQUENTIAL, ...OVERLAPPING, ...AFTER_EVICTION],
}
const FIVE_VOTERS: Layout = {
  regions: ['weur', 'eeur', 'enam', 'wnam', 'apac'],
  workloads: SEQUENTIAL,
}

/** The measurements of one workload from one region. */
interface Row {
  readonly call: string
  readonly load: string
  readonly region: string
  readonly networkMs: number
  /** Keyed by the name of the subject. */
  readonly samples: Record<string, { readonly ms: number[]; peerMessages: number }>
}

type Log = (text: string) => void

export async function distance(options: Options, log: Log): Promise<BenchmarkResult> {
  const rows = await measure(THREE_VOTERS, options, log)
  const fiveVoters = options.long ? await measure(FIVE_VOTERS, options, log) : []
  if (options.chart !== null) writeFileSync(options.chart, chart(rows))
  return {
    name: 'distance',
    tables: [table(THREE_VOTERS, rows), ...(options.long ? [table(FIVE_VOTERS, fiveVoters)] : [])],
    verdicts: verdicts(rows),
    data: { threeVoters: rows, fiveVoters },
    failures: [],
  }
}

async function measure({ regions, workloads }: Layout, options: Options, log: Log) {
  const etcd = findEtcd()
  const subjects: Subject[] = []
  try {
    subjects.push(await startQuorate(QUORATE, regions))
    if (etcd !== null) subjects.push(await startDistantEtcd(etcd.binary, regions))
    if (options.before !== null)
      subjects.push(await startQuorate('before', regions, { root: options.before }))
    const rows: Row[] = []
    for (const workload of workloads) {
      log(`distance: ${regions.length} voters, ${workload.call}, ${workload.load}`)
      const measured = subjects.filter(({ name }) => !(workload.quorateOnly && name === 'etcd'))
      for (const at of regions.keys())
        rows.push(await measureRow(workload, regions, at, measured, options))
    }
    return rows
  } finally {
    for (const subject of subjects.reverse()) await subject.stop()
  }
}

/** Measures one workload from the region at index `at`. The subjects take turns. */
async function measureRow(
  workload: Workload,
  regions: readonly string[],
  at: number,
  subjects: readonly Subject[],
  { rounds, seconds }: Options,
): Promise<Row> {
  const { call, load, run, networkMs } = workload
  const isCold = AFTER_EVICTION.includes(workload)
  const samples: Row['samples'] = {}
  for (let round = 0; round < (isCold ? 1 : rounds); round++) {
    for (const { name, endpoints, peerMessages } of subjects) {
      const [atLeader, local] = [endpoints[0], endpoints[at]]
      if (atLeader === undefined || local === undefined) throw new Error(`no endpoint ${at}`)
      // The cluster may have slept during another subject's turn. Wake it and its connections.
      for (let i = 0; i < 3; i++) await send(local, '/v3/kv/put', { key: btoa('wake') })
      samples[name] ??= { ms: [], peerMessages: 0 }
      const sample = samples[name]
      const before = await peerMessages()
      sample.ms.push(...(await run({ local, atLeader }, seconds)))
      sample.peerMessages += (await peerMessages()) - before
    }
  }
  const network = { r: roundTripMs(regions, 0, at), q: quorumMs(regions), voters: regions.length }
  return { call, load, region: regions[at] ?? '', networkMs: networkMs(network), samples }
}

/** Returns the round trip from the leader to its nearest quorum, in milliseconds. */
function quorumMs(regions: readonly string[]): number {
  const trips = regions.map((_, to) => roundTripMs(regions, 0, to)).sort((a, b) => a - b)
  return trips[Math.floor(regions.length / 2)] ?? Number.NaN
}

/** Returns a quantile of a subject's latencies, or NaN if it was not measured. */
function latency(row: Row | undefined, subject: string, q: number): number {
  return quantile(Float64Array.from(row?.samples[subject]?.ms ?? []).sort(), q)
}

function hasRate({ load }: Row): boolean {
  return RATES.some((rate) => rate.load === load)
}

function table({ regions }: Layout, rows: readonly Row[]): Table {
  const subjects = Object.keys(rows[0]?.samples ?? {})
  const columns = (row: Row, subject: string): number[] => {
    const sample = hasRate(row) ? row.samples[subject] : undefined
    const messages = sample === undefined ? Number.NaN : sample.peerMessages / sample.ms.length
    const quantiles = [0.5, 0.9, 0.99].map((q) => latency(row, subject, q))
    return subject === 'etcd' ? quantiles : [...quantiles, messages]
  }
  const head = (subject: string): string[] =>
    [`${subject} p50`, 'p90', 'p99', 'messages'].slice(0, subject === 'etcd' ? 3 : 4)
  return {
    title: `Distance: HTTP to the Worker in strict mode, ${regions.length} voters, leader in ${regions[0]}`,
    head: ['ms', 'load', 'region', 'network', ...subjects.flatMap(head)],
    rows: rows.map((row) => [
      row.call,
      row.load,
      row.region,
      ...[row.networkMs, ...subjects.flatMap((subject) => columns(row, subject))].map(number),
    ]),
    notes: [
      '"network" is the sum of the round trips between members that Quorate needs. "messages" are between members, per call.',
      `Each client is also a round trip from its own member: ${regions.map((r) => `${clientTripMs(r)} ms in ${r}`).join(', ')}.`,
      "Strict mode adds Cloudflare's estimated commit latency and cold starts. etcd commits to the local disk.",
    ],
  }
}

/** Draws the lowest rate, because the others depend on the machine's spare CPU time. */
function chart(rows: readonly Row[]): string {
  const load = RATES[0]?.load
  const groups = rows
    .filter((row) => row.load === load && row.networkMs > 0)
    .map((row) => ({
      label: `${row.call} from ${row.region}`,
      bars: Object.keys(row.samples).map((series) => ({
        series,
        p50: latency(row, series, 0.5),
        p99: latency(row, series, 0.99),
      })),
    }))
  return drawChart(`Latency over HTTP at ${load} on an emulated network, leader in weur`, groups)
}

/** Checks each target against the worst region, because every region must meet it. */
function verdicts(rows: readonly Row[]): Verdict[] {
  const againstAlone = (call: string, load: string, q: number): number => {
    const ratios = rows
      .filter((row) => row.call === call && row.load === load)
      .map((row) => {
        const alone = rows.find(
          (r) => r.call === call && r.load === ALONE && r.region === row.region,
        )
        return latency(row, QUORATE, q) / latency(alone, QUORATE, 0.5)
      })
    return Math.max(...ratios)
  }
  return ['put', 'linearizable get'].flatMap((call) => [
    {
      what: `${call}: ${TOGETHER} ÷ alone`,
      value: againstAlone(call, TOGETHER, 0.5),
      wanted: 1.1,
      atLeast: false,
    },
    ...RATES.map(({ load }) => ({
      what: `${call}: p90 at ${load} ÷ p50 alone`,
      value: againstAlone(call, load, 0.9),
      wanted: 1.25,
      atLeast: false,
    })),
  ])
}
