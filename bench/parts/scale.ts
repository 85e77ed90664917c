/**
 * Measures the time, CPU time and memory that each operation needs on one member with a very large
 * number of keys, first on Quorate and then on etcd.
 */

import { statSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { findEtcd } from '../../test/etcd/find.ts'
import { temporaryDir } from '../../test/harness/cleanup.ts'
import { cpuSeconds, residentMiB } from '../../test/harness/process-stats.ts'
import { Connection, call, get, post, sendOnce } from '../http.ts'
import { expect, type Workload } from '../load.ts'
import type { Options } from '../options.ts'
import { type BenchmarkResult, count, number, type Table } from '../report.ts'
import { gets, key, puts } from '../requests.ts'
import { quantile } from '../stats.ts'
import { awaitLeader, startCluster } from '../targets/cluster.ts'
import { etcdToolPath, run, startEtcd } from '../targets/etcd.ts'
import type { Target } from '../targets/target.ts'
import { download, upload } from './growth.ts'
import { fill } from './size.ts'

const MEMORY_SAMPLE_MS = 100
const CALLS = 2000
const PAGE = 1000
const RESTART_MS = 600_000
/** The keys that `fill` writes. */
const ALL = { key: btoa('key/'), range_end: btoa('key0') }
/** One in this many keys is overwritten, so that compaction has something to remove. */
const OVERWRITE_ONE_IN = 10

interface StepResult {
  readonly name: string
  readonly seconds: number
  /** CPU seconds and peak resident MiB, across all processes. */
  readonly cpu: number
  readonly memory: number
  /** Billable rows, or NaN for etcd and if the member slept during the step. */
  readonly rowsRead: number
  readonly rowsWritten: number
  /** Additional details to print. */
  readonly result: string
}

/** One member of Quorate or etcd, with the operations that their APIs do not share. */
interface Subject extends Target {
  readonly port: number
  killMembers(): void | Promise<void>
  saveSnapshot(file: string): Promise<unknown>
  /** Restores a snapshot as a new cluster, and waits until that cluster serves a call. */
  restore(file: string): Promise<void>
}

interface Step {
  readonly name: string
  /** True if a new cluster does the work, so that only the time is measured. */
  readonly isExternal?: boolean
  /** Runs the step and returns any additional details to print. */
  run(subject: Subject): Promise<string> | Promise<void>
}

async function quorateSubject(): Promise<Subject> {
  const cluster = await startCluster({ name: 'quorate', members: 1 })
  await awaitLeader(cluster)
  const url = `http://127.0.0.1:${cluster.port}/clusters`
  return {
    ...cluster,
    saveSnapshot: (file) => download(`${url}/default/snapshot`, file),
    restore: async (file) => {
      await upload(`${url}/again/restore`, file)
      await call(cluster.port, '/clusters/again/v3/kv/range', { key: key(0) })
    },
  }
}

async function etcdSubject(binary: string): Promise<Subject> {
  const etcd = await startEtcd(binary, { members: 1 })
  const port = etcd.ports[0] ?? 0
  const endpoint = `--endpoints=127.0.0.1:${port}`
  return {
    ...etcd,
    port,
    saveSnapshot: (file) =>
      run(etcdToolPath(binary, 'etcdctl'), [endpoint, 'snapshot', 'save', file]),
    // The runner stops this member on exit, so that stopping it is not timed.
    restore: async (snapshot) => {
      await startEtcd(binary, { members: 1, snapshot })
    },
  }
}

function steps(keys: number, snapshot: string): Step[] {
  const overwrites = Math.ceil(keys / OVERWRITE_ONE_IN)
  return [
    {
      name: 'load, 100 keys per transaction',
      run: async (subject) => {
        await fill(subject, keys)
        return databaseSize(subject)
      },
    },
    { name: 'first linearizable get after a crash', run: restart },
    sequential('gets', (port) => gets(port, keys, false)),
    sequential('puts', (port) => puts(port, keys)),
    sequential('pages of ten keys', (port) => pages(port, keys)),
    { name: `read all keys in pages of ${count(PAGE)}`, run: (subject) => walk(subject, keys) },
    { name: 'count all keys', run: (subject) => countAll(subject, keys) },
    {
      name: 'HashKV',
      run: async ({ port }) => {
        await call(port, '/v3/maintenance/hashkv', {})
      },
    },
    {
      name: 'snapshot to a file',
      run: async (subject) => {
        await subject.saveSnapshot(snapshot)
        return megabytes(statSync(snapshot).size)
      },
    },
    { name: `overwrite ${count(overwrites)} keys`, run: (subject) => fill(subject, overwrites) },
    { name: 'physical compaction after the overwrites', run: compact },
    { name: 'delete all keys', run: (subject) => deleteAll(subject, keys) },
    { name: 'physical compaction after the delete', run: compact },
    { name: 'count the remaining keys', run: (subject) => countAll(subject, 0) },
    // This is last, because Quorate's new cluster shares the process that the other steps measure.
    { name: 'restore the snapshot', isExternal: true, run: (subject) => subject.restore(snapshot) },
  ]
}

export async function scale(
  { keys }: Options,
  log: (text: string) => void,
): Promise<BenchmarkResult> {
  const failures: string[] = []
  const runSteps = async (subject: Subject): Promise<StepResult[]> => {
    const dir = temporaryDir('scale')
    const results: StepResult[] = []
    for (const step of steps(keys, join(dir.path, 'snapshot.db'))) {
      const label = `scale, ${subject.name}: ${step.name}`
      log(label)
      try {
        results.push(await measure(subject, step))
        log(JSON.stringify(results.at(-1)))
      } catch (error) {
        failures.push(`${label}: ${error instanceof Error ? error.message : error}`)
      }
    }
    await subject.stop()
    await dir.remove()
    return results
  }
  const etcd = findEtcd()
  const ours = await runSteps(await quorateSubject())
  const theirs = etcd === null ? [] : await runSteps(await etcdSubject(etcd.binary))
  const tables = [table('Quorate', keys, ours)]
  if (etcd !== null)
    tables.push(table(`etcd ${etcd.version}`, keys, theirs), ratiosTable(ours, theirs))
  return { name: 'scale', tables, verdicts: [], data: { quorate: ours, etcd: theirs }, failures }
}

async function measure(subject: Subject, step: Step): Promise<StepResult> {
  const pids = subject.pids()
  const before = await readRowCounts(subject)
  let peak = 0
  const sampler = setInterval(() => {
    // A process that was killed has no figure.
    peak = Math.max(peak, residentMiB(pids) || 0)
  }, MEMORY_SAMPLE_MS)
  const cpuBefore = new Map(pids.map((pid) => [pid, cpuSeconds([pid])]))
  const startedAt = performance.now()
  const result = (await step.run(subject).finally(() => clearInterval(sampler))) ?? ''
  const seconds = (performance.now() - startedAt) / 1000
  const pidsAfter = subject.pids()
  const cpu = pidsAfter.reduce((sum, pid) => sum + cpuSeconds([pid]) - (cpuBefore.get(pid) ?? 0), 0)
  const now = await readRowCounts(subject)
  // The counters reset when the member restarts or sleeps.
  const rows = pidsAfter.every((pid) => pids.includes(pid)) ? before : { read: 0, written: 0 }
  const isCounted = !step.isExternal && now.read >= rows.read
  return {
    name: step.name,
    seconds,
    cpu: step.isExternal ? Number.NaN : cpu,
    memory: step.isExternal ? Number.NaN : Math.max(peak, residentMiB(pidsAfter)),
    rowsRead: isCounted ? now.read - rows.read : Number.NaN,
    rowsWritten: isCounted ? now.written - rows.written : Number.NaN,
    result,
  }
}

/** Returns the rows that the first member has read and written in its current incarnation. */
async function readRowCounts({ port }: Subject): Promise<{ read: number; written: number }> {
  const text = (await sendOnce(port, get(port, '/metrics'))).body.toString()
  const metric = (name: string) =>
    Number(new RegExp(`^${name}(?:\\{[^}]*\\})? (\\S+)`, 'm').exec(text)?.[1])
  return { read: metric('quorate_rows_read_total'), written: metric('quorate_rows_written_total') }
}

function megabytes(bytes: number): string {
  return `${number(bytes / 1e6)} MB`
}

async function databaseSize({ port }: Subject): Promise<string> {
  const { dbSize } = await call<{ dbSize: string }>(port, '/v3/maintenance/status', {})
  return `database: ${megabytes(Number(dbSize))}`
}

/** Kills the member with SIGKILL and waits for the first successful get. */
async function restart(subject: Subject): Promise<void> {
  await subject.killMembers()
  const deadline = performance.now() + RESTART_MS
  for (;;) {
    try {
      await call(subject.port, '/v3/kv/range', { key: key(0) })
      return
    } catch (error) {
      if (performance.now() > deadline) throw error
      await sleep(2)
    }
  }
}

function checkCount(found: number, expected: number): void {
  if (found !== expected) throw new Error(`expected ${count(expected)} keys, got ${count(found)}`)
}

async function countAll({ port }: Subject, keys: number): Promise<void> {
  const response = await call<{ count?: string }>(port, '/v3/kv/range', {
    ...ALL,
    count_only: true,
  })
  checkCount(Number(response.count ?? 0), keys)
}

async function deleteAll({ port }: Subject, keys: number): Promise<void> {
  const { deleted } = await call<{ deleted: string }>(port, '/v3/kv/deleterange', ALL)
  checkCount(Number(deleted), keys)
}

async function compact({ port }: Subject): Promise<void> {
  const { header } = await call<{ header: { revision: string } }>(port, '/v3/kv/range', {
    key: key(0),
  })
  await call(port, '/v3/kv/compaction', { revision: header.revision, physical: true })
}

/** Returns pages as our client requests them, without a count. etcd counts the range anyway. */
function pages(port: number, keys: number): Workload {
  const requests = Array.from({ length: CALLS }, (_, i) => {
    const range = { ...ALL, key: key(Math.floor((i * keys) / CALLS)) }
    const body = JSON.stringify({ ...range, limit: 10, quorate_no_count: true })
    return post(port, '/v3/kv/range', body)
  })
  return { requests, check: expect('"value":"') }
}

function sequential(calls: string, workload: (port: number) => Workload): Step {
  const name = `${count(CALLS)} sequential ${calls}`
  return { name, run: ({ port }) => timeCalls(port, workload(port)) }
}

async function timeCalls(port: number, { requests, check }: Workload): Promise<string> {
  const connection = await Connection.open(port)
  const times: number[] = []
  for (const request of requests.slice(0, CALLS)) {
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
async function walk({ port }: Subject, keys: number): Promise<string> {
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
  checkCount(found, keys)
  return `per page: p50 ${number(quantile(times, 0.5))} ms, p99 ${number(quantile(times, 0.99))} ms`
}

function ratiosTable(ours: readonly StepResult[], theirs: readonly StepResult[]): Table {
  return {
    title: 'Quorate ÷ etcd',
    head: ['', 'time', 'CPU time', 'peak resident memory'],
    rows: ours.map((step) => {
      const other = theirs.find(({ name }) => name === step.name)
      // CPU time is counted in ticks of 10 ms, so it can be zero.
      const ratio = (field: 'seconds' | 'cpu' | 'memory') =>
        number(step[field] / (other?.[field] || Number.NaN))
      return [step.name, ratio('seconds'), ratio('cpu'), ratio('memory')]
    }),
  }
}

function table(name: string, keys: number, measured: readonly StepResult[]): Table {
  const rows = (figure: number): string => (Number.isNaN(figure) ? '–' : count(figure))
  return {
    title: `${name}: one member with ${count(keys)} keys (100-byte values)`,
    head: ['', 's', 'CPU s', 'peak resident MiB', 'rows read', 'rows written', ''],
    rows: measured.map((step) => [
      step.name,
      number(step.seconds),
      number(step.cpu),
      number(step.memory),
      rows(step.rowsRead),
      rows(step.rowsWritten),
      step.result,
    ]),
  }
}
