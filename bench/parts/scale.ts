/**
 * Measures the time, memory and rows that each operation needs on one member with a very large
 * number of keys. This shows whether a member fits Cloudflare's limits of 10 GB of storage and 128
 * MB of memory.
 */
import { createWriteStream, statSync } from 'node:fs'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { setTimeout as sleep } from 'node:timers/promises'
import { temporaryDir } from '../cleanup.ts'
import { Connection, call, get, post, sendOnce } from '../http.ts'
import type { Options } from '../options.ts'
import { cpuSeconds, residentMiB } from '../processes.ts'
import { type BenchmarkResult, count, number, type Table } from '../report.ts'
import { gets, key } from '../requests.ts'
import { quantile } from '../stats.ts'
import { awaitLeader, type Cluster, startCluster } from '../targets/cluster.ts'
import { fill } from './size.ts'

const MEMORY_SAMPLE_MS = 100
const GETS = 2000
const PAGE = 1000
const ALL = { key: btoa('\0'), range_end: btoa('\0') }
/** One in this many keys is overwritten, so that compaction has something to remove. */
const OVERWRITE_ONE_IN = 10

interface StepResult {
  readonly name: string
  readonly seconds: number
  /** CPU seconds and peak resident MiB, across all processes. */
  readonly cpu: number
  readonly memory: number
  /** Billable rows, or NaN if the member restarted during the step. */
  readonly rowsRead: number
  readonly rowsWritten: number
  /** Additional details to print. */
  readonly result: string
}

interface Step {
  readonly name: string
  /** True if a different member writes the rows. */
  readonly onOtherMember?: boolean
  /** Runs the step and returns any additional details to print. */
  run(cluster: Cluster): Promise<string | undefined>
}

function steps(keys: number, dir: string): Step[] {
  const callCluster = <T>({ port }: Cluster, path: string, body: object) =>
    call<T>(port, path, body)
  const countAll = async (cluster: Cluster): Promise<string> => {
    const all = { ...ALL, count_only: true }
    const response = await callCluster<{ count?: string }>(cluster, '/v3/kv/range', all)
    return `${count(Number(response.count ?? 0))} keys`
  }
  const overwrites = Math.ceil(keys / OVERWRITE_ONE_IN)
  const compact = async (cluster: Cluster): Promise<undefined> => {
    const { header } = await callCluster<{ header: { revision: string } }>(
      cluster,
      '/v3/kv/range',
      {
        key: key(0),
      },
    )
    await callCluster(cluster, '/v3/kv/compaction', { revision: header.revision, physical: true })
  }
  return [
    {
      name: 'load, 100 keys per transaction',
      run: async (cluster) => {
        await fill(cluster, keys)
        return databaseSize(cluster)
      },
    },
    {
      name: 'first serializable get after a crash',
      run: (cluster) => restart(cluster, keys, true),
    },
    {
      name: 'first linearizable get after a crash',
      run: (cluster) => restart(cluster, keys, false),
    },
    { name: `${count(GETS)} sequential gets`, run: (cluster) => timeGets(cluster, keys) },
    { name: `read all keys in pages of ${count(PAGE)}`, run: (cluster) => walk(cluster) },
    { name: 'count all keys', run: countAll },
    {
      name: 'HashKV',
      run: async (cluster) => {
        const { hash } = await callCluster<{ hash: number }>(cluster, '/v3/maintenance/hashkv', {})
        return String(hash)
      },
    },
    {
      name: 'snapshot to a file',
      run: async (cluster) => {
        const file = join(dir, 'snapshot.db')
        const { status, body } = await fetch(`${urlOf(cluster)}/clusters/default/snapshot`)
        if (status !== 200 || body === null)
          throw new Error(`the snapshot request returned ${status}`)
        await pipeline(Readable.fromWeb(body), createWriteStream(file))
        return megabytes(statSync(file).size)
      },
    },
    {
      name: 'backup to a bucket',
      run: async (cluster) => {
        await callCluster(cluster, '/clusters/default/backup', {})
        return undefined
      },
    },
    {
      name: 'restore, until the first get succeeds',
      onOtherMember: true,
      run: async (cluster) => {
        const { body } = await sendOnce(
          cluster.port,
          get(cluster.port, '/clusters/default/backups'),
        )
        const { backups } = JSON.parse(body.toString()) as { backups: string[] }
        const from = encodeURIComponent(backups.at(-1) ?? '')
        await callCluster(cluster, `/clusters/again/restore?from=${from}`, {})
        await callCluster(cluster, '/clusters/again/v3/kv/range', { key: key(0) })
        return undefined
      },
    },
    {
      name: `overwrite ${count(overwrites)} keys`,
      run: (cluster) => overwrite(cluster, overwrites),
    },
    { name: 'physical compaction after the overwrites', run: compact },
    {
      name: 'delete all keys',
      run: async (cluster) => {
        const { deleted } = await callCluster<{ deleted: string }>(
          cluster,
          '/v3/kv/deleterange',
          ALL,
        )
        return `${count(Number(deleted))} keys`
      },
    },
    { name: 'physical compaction after the delete', run: compact },
    { name: 'count the remaining keys', run: countAll },
  ]
}

export async function scale(
  { keys }: Options,
  log: (text: string) => void,
): Promise<BenchmarkResult> {
  const dir = temporaryDir('scale')
  const failures: string[] = []
  const measured: StepResult[] = []
  const cluster = await startCluster({ name: 'scale', members: 1 })
  try {
    await awaitLeader(cluster)
    for (const step of steps(keys, dir.path)) {
      log(`scale: ${step.name}`)
      try {
        measured.push(await measure(cluster, step))
      } catch (error) {
        failures.push(`${step.name}: ${error instanceof Error ? error.message : error}`)
      }
    }
  } finally {
    await cluster.stop()
    await dir.remove()
  }
  return { name: 'scale', tables: [table(keys, measured)], verdicts: [], data: measured, failures }
}

async function measure(cluster: Cluster, step: Step): Promise<StepResult> {
  let memory = 0
  let done = false
  const sampleMemory = async (): Promise<void> => {
    for (; !done; await sleep(MEMORY_SAMPLE_MS))
      memory = Math.max(memory, residentMiB(cluster.pids()))
  }
  const sampling = sampleMemory()
  const pids = cluster.pids()
  const rows = await readRowCounts(cluster)
  const cpuBefore = cpuSeconds(pids)
  const startedAt = performance.now()
  try {
    const result = (await step.run(cluster)) ?? ''
    const seconds = (performance.now() - startedAt) / 1000
    const cpu = cpuSeconds(pids) - cpuBefore
    const now = await readRowCounts(cluster)
    const isSame = cluster.pids().every((pid) => pids.includes(pid))
    // The counters reset when the member sleeps.
    const isCounted = isSame && !step.onOtherMember && now.read >= rows.read
    return {
      name: step.name,
      seconds,
      cpu: isSame ? cpu : Number.NaN,
      memory,
      rowsRead: isCounted ? now.read - rows.read : Number.NaN,
      rowsWritten: isCounted ? now.written - rows.written : Number.NaN,
      result,
    }
  } finally {
    done = true
    await sampling
  }
}

/** Returns the rows that the first member has read and written in its current incarnation. */
async function readRowCounts({ port }: Cluster): Promise<{ read: number; written: number }> {
  const text = (await sendOnce(port, get(port, '/metrics'))).body.toString()
  const metric = (name: string) =>
    Number(new RegExp(`^${name}(?:\\{[^}]*\\})? (\\S+)`, 'm').exec(text)?.[1])
  return { read: metric('quorate_rows_read_total'), written: metric('quorate_rows_written_total') }
}

function urlOf({ port }: Cluster): string {
  return `http://127.0.0.1:${port}`
}

function megabytes(bytes: number): string {
  return `${number(bytes / 1e6)} MB`
}

async function databaseSize({ port }: Cluster): Promise<string> {
  const { dbSize } = await call<{ dbSize: string }>(port, '/v3/maintenance/status', {})
  return `database: ${megabytes(Number(dbSize))}`
}

/** Kills the member with SIGKILL and waits for the first successful get. */
async function restart(cluster: Cluster, keys: number, serializable: boolean): Promise<undefined> {
  cluster.killMembers()
  const [request] = gets(cluster.port, keys, serializable).requests
  while (request !== undefined) {
    const response = await sendOnce(cluster.port, request).catch(() => null)
    if (response?.status === 200) return undefined
    await sleep(2)
  }
  return undefined
}

async function timeGets({ port }: Cluster, keys: number): Promise<string> {
  const connection = await Connection.open(port)
  const { requests, check } = gets(port, keys, false)
  const times: number[] = []
  for (const request of requests.slice(0, GETS)) {
    const sent = performance.now()
    const problem = check(await connection.send(request))
    times.push(performance.now() - sent)
    if (problem !== null) throw new Error(problem)
  }
  connection.close()
  times.sort((a, b) => a - b)
  return `p50 ${number(quantile(times, 0.5))} ms, p99 ${number(quantile(times, 0.99))} ms`
}

/** Pages through all keys at the revision of the first page, as Kubernetes does. */
async function walk({ port }: Cluster): Promise<string> {
  interface Page {
    readonly header: { readonly revision: string }
    readonly kvs?: readonly { readonly key: string }[]
    readonly more?: boolean
  }
  const connection = await Connection.open(port)
  const times: number[] = []
  let found = 0
  let revision = '0'
  for (let from = ALL.key; ; ) {
    const request = { key: from, range_end: ALL.range_end, limit: String(PAGE), revision }
    const sent = performance.now()
    const { body } = await connection.send(post(port, '/v3/kv/range', JSON.stringify(request)))
    times.push(performance.now() - sent)
    const { header, kvs = [], more } = JSON.parse(body.toString()) as Page
    if (revision === '0') revision = header.revision
    found += kvs.length
    const last = kvs.at(-1)
    if (!more || last === undefined) break
    from = Buffer.concat([Buffer.from(last.key, 'base64'), Buffer.of(0)]).toString('base64')
  }
  connection.close()
  times.sort((a, b) => a - b)
  return `${count(found)} keys, per page: p50 ${number(quantile(times, 0.5))} ms, p99 ${number(quantile(times, 0.99))} ms`
}

/** Overwrites the first `keys` keys. */
async function overwrite(cluster: Cluster, keys: number): Promise<undefined> {
  await fill(cluster, keys)
  return undefined
}

function table(keys: number, measured: readonly StepResult[]): Table {
  const rows = (figure: number): string => (Number.isNaN(figure) ? '–' : count(figure))
  return {
    title: `One member with ${count(keys)} keys (100-byte values)`,
    head: ['', 's', 'CPU s', 'peak resident MiB', 'rows read', 'rows written', ''],
    rows: measured.map((step) => [
      step.name,
      number(step.seconds),
      number(step.cpu),
      String(Math.round(step.memory)),
      rows(step.rowsRead),
      rows(step.rowsWritten),
      step.result,
    ]),
  }
}
