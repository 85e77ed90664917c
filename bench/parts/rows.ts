/**
 * Measures the rows that each member writes and reads per put. Durable Objects are billed by the
 * row.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { REQUEST_WINDOW_ENTRIES } from '../../src/limits.ts'
import { call, get, sendOnce } from '../http.ts'
import { runLoad } from '../load.ts'
import type { Options } from '../options.ts'
import { type BenchmarkResult, count, number, type Table, type Verdict } from '../report.ts'
import { puts } from '../requests.ts'
import { awaitLeader, type Cluster, startCluster } from '../targets/cluster.ts'
import type { RowCounts } from '../targets/row-counts.ts'

const CONNECTIONS = [1, 64]
/** Each key is written this many times, so that compaction has old versions to remove. */
const PUTS_PER_KEY = 10
/** The row counts are final once they have not changed for this long. */
const QUIET_MS = 1000
const QUIET_TIMEOUT_MS = 120_000

interface Rows {
  readonly member: string
  readonly leads: boolean
  readonly written: number
  readonly read: number
}

interface Counts {
  readonly connections: number
  readonly puts: number
  /** Rows per put, until it is acknowledged and applied on all members. */
  readonly atPut: readonly Rows[]
  /**
   * Total rows per put, including the later log truncation and a compaction to the latest revision.
   */
  readonly overIncarnation: readonly Rows[]
}

export async function rows(
  options: Options,
  log: (text: string) => void,
): Promise<BenchmarkResult> {
  const failures: string[] = []
  const counts: Counts[] = []
  for (const connections of CONNECTIONS) {
    log(`rows: ${options.puts} puts on ${connections} connections`)
    counts.push(await measure(connections, options.puts, failures))
  }
  return {
    name: 'rows',
    tables: [table(counts)],
    verdicts: verdicts(counts),
    data: counts,
    failures,
  }
}

async function measure(connections: number, n: number, failures: string[]): Promise<Counts> {
  const entry = fileURLToPath(new URL('../targets/counting.worker.ts', import.meta.url))
  const cluster = await startCluster({ name: 'rows', members: 3, entry })
  try {
    await awaitLeader(cluster)
    const keys = Math.ceil(n / PUTS_PER_KEY)
    const before = await waitForStableCounts(cluster)
    const load = {
      ports: cluster.ports,
      connections,
      count: n,
      work: (port: number) => puts(port, keys, n),
    }
    const { completed, errors, errorMessages } = await runLoad(load)
    if (errors > 0)
      failures.push(`rows: ${errors} bad responses, starting with: ${errorMessages.join(' | ')}`)
    const after = await waitForStableCounts(cluster)
    const { header } = await call<{ header: { revision: string } }>(cluster.port, '/v3/kv/range', {
      key: btoa('none'),
    })
    await call(cluster.port, '/v3/kv/compaction', { revision: header.revision })
    const end = await waitForStableCounts(cluster)
    const leader = await findLeader(cluster)
    return {
      connections,
      puts: completed,
      atPut: difference(before, after, completed, leader),
      overIncarnation: difference(before, end, completed, leader),
    }
  } finally {
    await cluster.stop()
  }
}

/** Waits until the row counts stop changing, and returns them. */
async function waitForStableCounts(cluster: Cluster): Promise<RowCounts[]> {
  let last = await fetchCounts(cluster)
  let since = Date.now()
  const deadline = since + QUIET_TIMEOUT_MS
  while (Date.now() - since < QUIET_MS) {
    await sleep(50)
    const now = await fetchCounts(cluster)
    if (now.some(({ written }, i) => written !== last[i]?.written)) since = Date.now()
    last = now
    if (Date.now() > deadline) throw new Error('timed out waiting for the members to stop writing')
  }
  return last
}

async function fetchCounts(cluster: Cluster): Promise<RowCounts[]> {
  const { status, body } = await sendOnce(cluster.port, get(cluster.port, '/bench/rows'))
  if (status !== 200) throw new Error(`/bench/rows returned ${status}: ${body}`)
  return JSON.parse(body.toString()) as RowCounts[]
}

async function findLeader(cluster: Cluster): Promise<string> {
  for (const { member } of await fetchCounts(cluster)) {
    const path = `/members/${member}/v3/maintenance/status`
    const { header, leader } = await call<{ header: { member_id: string }; leader: string }>(
      cluster.port,
      path,
      {},
    )
    if (header.member_id === leader) return member
  }
  return ''
}

function difference(
  from: readonly RowCounts[],
  to: readonly RowCounts[],
  puts: number,
  leader: string,
): Rows[] {
  return to.map(({ member, incarnation, read, written }, i) => {
    const start = from[i]
    if (start?.incarnation !== incarnation)
      throw new Error(`${member} restarted and lost its row counts`)
    return {
      member,
      leads: member === leader,
      written: (written - start.written) / puts,
      read: (read - start.read) / puts,
    }
  })
}

function table(counts: readonly Counts[]): Table {
  const cells = (list: readonly Rows[], what: 'written' | 'read') =>
    list.map((rows) => number(rows[what])).join(' ')
  return {
    title: 'Rows per put and member (m1 m2 m3)',
    head: [
      'connections',
      'puts',
      'leader',
      'written initially',
      'read initially',
      'total written',
      'total read',
    ],
    rows: counts.map(({ connections, puts, atPut, overIncarnation }) => [
      String(connections),
      number(puts),
      atPut.find((rows) => rows.leads)?.member ?? '',
      cells(atPut, 'written'),
      cells(atPut, 'read'),
      cells(overIncarnation, 'written'),
      cells(overIncarnation, 'read'),
    ]),
    notes: [
      `Each key is written ${PUTS_PER_KEY} times. The totals include log truncation and a compaction to the latest revision.`,
      `Members keep the last ${count(REQUEST_WINDOW_ENTRIES)} entries for their request IDs. Use many more puts than that to include the cost of removing them.`,
    ],
  }
}

function verdicts(counts: readonly Counts[]): Verdict[] {
  return counts.map(({ connections, overIncarnation }) => ({
    what: `total rows written per put, busiest member, ${connections} ${connections === 1 ? 'connection' : 'connections'}`,
    value: Math.max(...overIncarnation.map((rows) => rows.written)),
    wanted: connections === 1 ? 3.2 : 1.2,
    atLeast: false,
  }))
}
