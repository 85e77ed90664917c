import type { Paint } from '../output/terminal.ts'
import { printable } from '../output/terminal.ts'
import { formatSize } from '../output/units.ts'
import {
  callCount,
  callsBetween,
  type Histogram,
  metricValue,
  quantile,
  sumHistograms,
} from './metrics.ts'
import type { ClusterSample, MemberSample } from './sample.ts'

interface ScreenSize {
  readonly columns: number
  readonly rows: number
}

/**
 * Renders a sample as lines that fit the screen. Rates are calculated since the previous sample.
 */
export function renderTop(
  sample: ClusterSample,
  before: ClusterSample | undefined,
  size: ScreenSize,
  paint: Paint,
): string[] {
  const seconds = (sample.at - (before?.at ?? sample.at)) / 1000
  const calls = sample.members.map((member) => {
    const past = before?.members.find(({ id }) => id === member.id)?.metrics
    const known = past !== undefined && member.metrics !== undefined
    return known ? callsBetween(past, member.metrics) : new Map<string, Histogram>()
  })
  const members = membersTable(sample, calls, seconds)
  const lines = [
    ...renderHeader(sample, size.columns, paint),
    '',
    ...table(members, size.columns, paint),
  ]
  const byType = callsTable(calls, seconds)
  if (byType.length > 1) lines.push('', ...table(byType, size.columns, paint))
  return lines.slice(0, size.rows)
}

function renderHeader(
  { members, leases, alarms }: ClusterSample,
  columns: number,
  paint: Paint,
): string[] {
  const leader = findLeader(members)
  const { header, dbSize = 0n, raftTerm } = leader?.status ?? {}
  const parts = [
    leader === undefined ? 'no leader' : `leader ${leader.name}, term ${raftTerm}`,
    ...(header ? [`revision ${header.revision}`, formatSize(dbSize)] : []),
    ...(leases === undefined ? [] : [`${leases} leases`]),
  ]
  const alarm = alarms.length > 0 ? [paint('red', `Alarms: ${printable(alarms.join(', '))}`)] : []
  const style = leader === undefined ? 'red' : 'bold'
  return [paint(style, printable(parts.join(', ')).slice(0, columns)), ...alarm]
}

/**
 * Returns the leader according to the member with the highest term, if that leader is reachable.
 */
function findLeader(members: readonly MemberSample[]): MemberSample | undefined {
  const newest = members
    .flatMap(({ status }) => (status === undefined ? [] : [status]))
    .sort((a, b) => Number(b.raftTerm - a.raftTerm))[0]
  return members.find(({ id, status }) => id === newest?.leader && status !== undefined)
}

type Row = readonly string[]

function membersTable(
  { members }: ClusterSample,
  calls: readonly ReadonlyMap<string, Histogram>[],
  seconds: number,
): Row[] {
  const leader = findLeader(members)
  const regions = new Map(
    members
      .flatMap(({ metrics }) => metrics?.get('quorate_member_region') ?? [])
      .map(({ labels }) => [labels.member, labels.region ?? '']),
  )
  const rows = members.map((member, i) => {
    const { name, status, metrics, rttMs } = member
    const [region = '-', lead] = [regions.get(name), leader?.status]
    if (status === undefined) return [name, region, 'no reply']
    const role = member === leader ? 'leader' : status.isLearner ? 'learner' : 'follower'
    // The lag can be negative, because the members are not polled at the same instant.
    const lag = lead ? lead.raftAppliedIndex - status.raftAppliedIndex : 0n
    const all = sumHistograms(calls[i]?.values() ?? [])
    return [
      ...[name, region, role, String(lag > 0n ? lag : 0n)],
      ...rateAndLatency(all, metrics && seconds),
      rttMs === undefined ? '-' : formatLatency(rttMs / 1000),
      String(metricValue(metrics, 'etcd_debugging_mvcc_watcher_total') ?? '-'),
      formatSize(status.dbSize),
    ]
  })
  return [
    ['MEMBER', 'REGION', 'ROLE', 'LAG', 'CALLS/S', 'P50', 'P99', 'RTT', 'WATCHES', 'SIZE'],
    ...rows,
  ]
}

/** Returns a row for each request type, most frequent first. */
function callsTable(calls: readonly ReadonlyMap<string, Histogram>[], seconds: number): Row[] {
  const types = new Set(calls.flatMap((byType) => [...byType.keys()]))
  const all = [...types].map((type) => {
    const histogram = sumHistograms(calls.flatMap((byType) => byType.get(type) ?? []))
    return { type, histogram, calls: callCount(histogram) }
  })
  const rows = all
    .filter((row) => row.calls > 0)
    .sort((a, b) => b.calls - a.calls)
    .map(({ type, histogram }) => [type, ...rateAndLatency(histogram, seconds)])
  return [['CALL', 'CALLS/S', 'P50', 'P99'], ...rows]
}

function rateAndLatency(histogram: Histogram, seconds: number | undefined): Row {
  if (!seconds) return ['-', '-', '-']
  const times = [0.5, 0.99].map((fraction) => quantile(histogram, fraction))
  return [
    (callCount(histogram) / seconds).toFixed(1),
    ...times.map((time) => (time === undefined ? '-' : formatLatency(time))),
  ]
}

function formatLatency(seconds: number): string {
  const ms = seconds * 1000
  return ms < 10 ? `${ms.toFixed(1)} ms` : `${Math.round(ms)} ms`
}

/** Lays out a table with right-aligned numbers. Drops trailing columns that do not fit. */
function table([head = [], ...rows]: readonly Row[], columns: number, paint: Paint): string[] {
  const cells = [head, ...rows].map((row) => row.map((cell) => printable(cell)))
  const widths = head.map((_, i) => Math.max(...cells.map((row) => row[i]?.length ?? 0)))
  const ends = widths.map((_, i) =>
    widths.slice(0, i + 1).reduce((sum, width) => sum + width + 2, -2),
  )
  const shown = ends.filter((end) => end <= columns).length
  const isText = (i: number) => /^(MEMBER|REGION|ROLE|CALL)$/.test(head[i] ?? '')
  return cells.map((row, y) => {
    const line = row
      .slice(0, shown)
      .map((cell, i) => (isText(i) ? cell.padEnd(widths[i] ?? 0) : cell.padStart(widths[i] ?? 0)))
      .join('  ')
      .trimEnd()
    return y === 0 ? paint('dim', line) : row[2] === 'no reply' ? paint('red', line) : line
  })
}
