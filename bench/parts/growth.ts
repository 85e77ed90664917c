/**
 * Measures operations whose cost grows with the data: how long each takes with many keys, compared
 * with etcd, and how much it delays concurrent calls.
 */

import { createReadStream, createWriteStream } from 'node:fs'
import { join, resolve } from 'node:path'
import { Readable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { setTimeout as sleep } from 'node:timers/promises'
import { findEtcd } from '../../test/etcd/find.ts'
import { temporaryDir } from '../../test/harness/cleanup.ts'
import { cpuSeconds, residentMiB } from '../../test/harness/process-stats.ts'
import { call } from '../http.ts'
import type { Options } from '../options.ts'
import { type BenchmarkResult, number, type Table, type Verdict } from '../report.ts'
import { key, value } from '../requests.ts'
import { quantile } from '../stats.ts'
import { awaitLeader, startCluster } from '../targets/cluster.ts'
import { etcdToolPath, run, startEtcd } from '../targets/etcd.ts'
import type { Target } from '../targets/target.ts'
import { fill } from './size.ts'

/** The pause between probe requests, and the interval between memory samples. */
const PROBE_PAUSE_MS = 100
const MEMORY_SAMPLE_MS = 100
const ALL = { key: btoa('\0'), range_end: btoa('\0') }
/** A single count is faster than the resolution of the CPU clock, so it is repeated. */
const COUNT_REPEATS = 100
/** The number of keys that are overwritten and then read at the earlier revision. */
const OVERWRITTEN_KEYS = 10_000

interface StepResult {
  readonly name: string
  readonly target: string
  readonly ms: number
  /** CPU seconds and peak resident MiB, across all of the target's processes. */
  readonly cpu: number
  readonly memory: number
  /** The latency of each concurrent put and get, in milliseconds. */
  readonly puts: readonly number[]
  readonly gets: readonly number[]
  /** The number of concurrent puts and gets that failed. */
  readonly refused: number
}

interface Step {
  readonly name: string
  /** The maximum acceptable ratio to etcd's time. */
  readonly maxRatio?: number
  run(target: Target): Promise<unknown>
  /** Cleans up after `run`. It is not measured. */
  after?(target: Target): Promise<unknown>
  /** Runs the step without concurrent puts and gets. */
  readonly noProbes?: boolean
  /** etcd runs this step in separate processes, whose CPU time and memory are not counted. */
  readonly external?: boolean
}

function steps(keys: number, dir: string, etcd: string | null): Step[] {
  const post = (path: string, body: object) => (target: Target) =>
    call<{ header: { revision: string }; count?: string }>(target.ports[0] ?? 0, path, body)
  const count = post('/v3/kv/range', { ...ALL, count_only: true })
  const file = (target: Target) => join(dir, `${target.name}.db`)
  const compact = async (target: Target): Promise<void> => {
    const { header } = await post('/v3/kv/range', { key: key(0) })(target)
    await post('/v3/kv/compaction', { revision: header.revision, physical: true })(target)
  }
  let restored: Target | null = null
  /** Each target's revision before the keys were overwritten. */
  const before = new Map<Target, string>()
  return [
    {
      name: 'load, 100 keys per transaction',
      maxRatio: 1.5,
      noProbes: true,
      run: (target) => fill(target, keys),
    },
    {
      name: `count all keys, ${COUNT_REPEATS} times`,
      maxRatio: 1,
      run: async (target) => {
        for (let i = 0; i < COUNT_REPEATS; i++) await count(target)
      },
    },
    { name: 'hashkv', maxRatio: 2, run: post('/v3/maintenance/hashkv', {}) },
    {
      name: 'snapshot to a file',
      maxRatio: 2,
      run: (target) =>
        target.name === 'etcd'
          ? run(etcdToolPath(etcd ?? '', 'etcdctl'), [
              `--endpoints=${urlOf(target)}`,
              ...['snapshot', 'save', file(target)],
            ])
          : download(`${urlOf(target)}/clusters/default/snapshot`, file(target)),
    },
    {
      name: 'restore, until the first get succeeds',
      maxRatio: 2,
      external: true,
      run: async (target) => {
        if (target.name === 'etcd')
          restored = await startEtcd(etcd ?? '', { snapshot: file(target) })
        else {
          await upload(`${urlOf(target)}/clusters/again/restore`, file(target))
          // The restore is complete only once a quorum has the state.
          const get = post('/clusters/again/v3/kv/range', { key: key(0) })
          while (!(await get(target).then(Boolean, () => false))) await sleep(PROBE_PAUSE_MS)
        }
      },
      after: async (target) => {
        if (target.name === 'etcd') await restored?.stop()
        else await fetch(`${urlOf(target)}/clusters/again`, { method: 'DELETE' })
      },
    },
    { name: 'physical compaction', run: compact },
    { name: 'hashkv after compaction', maxRatio: 2, run: post('/v3/maintenance/hashkv', {}) },
    { name: 'delete all keys', maxRatio: 2, run: post('/v3/kv/deleterange', ALL) },
    { name: 'physical compaction after the delete', run: compact },
    { name: 'defragment', run: post('/v3/maintenance/defragment', {}) },
    {
      name: `put and overwrite ${number(Math.min(OVERWRITTEN_KEYS, keys))} keys`,
      noProbes: true,
      run: async (target) => {
        await fill(target, Math.min(OVERWRITTEN_KEYS, keys))
        const { header } = await count(target)
        before.set(target, header.revision)
        await fill(target, Math.min(OVERWRITTEN_KEYS, keys))
      },
    },
    {
      name: 'range at the revision before the overwrite',
      run: (target) =>
        post('/v3/kv/range', {
          key: key(0),
          range_end: key(OVERWRITTEN_KEYS),
          revision: before.get(target),
        })(target),
    },
  ]
}

export async function growth(
  { sizes: [, keys], before }: Options,
  log: (text: string) => void,
): Promise<BenchmarkResult> {
  const etcd = findEtcd()
  const measured: StepResult[] = []
  const failures: string[] = []
  const targets: Target[] = []
  const dir = temporaryDir('growth')
  try {
    for (const root of [undefined, ...(before === null ? [] : [resolve(before)])]) {
      const cluster = await startCluster({
        name: root === undefined ? 'quorate' : 'before',
        members: 3,
        ...(root === undefined ? {} : { root }),
      })
      targets.push(cluster)
      await awaitLeader(cluster)
    }
    if (etcd !== null) targets.push(await startEtcd(etcd.binary))
    for (const step of steps(keys, dir.path, etcd?.binary ?? null)) {
      for (const target of targets) {
        log(`growth: ${step.name}, ${target.name}`)
        try {
          measured.push(await measure(target, step))
          await step.after?.(target)
        } catch (error) {
          const reason = error instanceof Error ? error.message : error
          failures.push(`${step.name}, ${target.name}: ${reason}`)
        }
      }
    }
  } finally {
    for (const target of targets.reverse()) await target.stop()
    await dir.remove()
  }
  for (const { name, target, refused: failed } of measured)
    if (failed > 0) failures.push(`${name}, ${target}: ${failed} concurrent puts and gets failed`)
  return {
    name: 'growth',
    tables: [table(keys, measured)],
    verdicts: verdicts(keys, measured, steps(keys, '', null)),
    data: measured,
    failures,
  }
}

function urlOf({ ports }: Target): string {
  return `http://127.0.0.1:${ports[0]}`
}

export async function download(url: string, path: string): Promise<void> {
  const { status, body } = await fetch(url)
  if (status !== 200 || body === null) throw new Error(`${url} returned ${status}`)
  await pipeline(Readable.fromWeb(body), createWriteStream(path))
}

export async function upload(url: string, path: string): Promise<void> {
  const body = Readable.toWeb(createReadStream(path))
  const response = await fetch(url, { method: 'POST', body, duplex: 'half' } as RequestInit)
  if (!response.ok) throw new Error(`${url} returned ${response.status}: ${await response.text()}`)
}

/** Runs a step. Unless `noProbes` is set, it also sends puts and gets until the step finishes. */
async function measure(target: Target, step: Step): Promise<StepResult> {
  const port = target.ports[0] ?? 0
  const probe = btoa('beside')
  const pids = target.pids()
  const puts: number[] = []
  const gets: number[] = []
  let failed = 0
  let done = false
  let memory = residentMiB(pids)
  const loop = async (times: number[], path: string, body: object): Promise<void> => {
    while (!done) {
      const startedAt = performance.now()
      await call(port, path, body).catch(() => failed++)
      times.push(performance.now() - startedAt)
      await sleep(PROBE_PAUSE_MS)
    }
  }
  const sampleMemory = async (): Promise<void> => {
    for (; !done; await sleep(MEMORY_SAMPLE_MS)) memory = Math.max(memory, residentMiB(pids))
  }
  const cpuBefore = cpuSeconds(pids)
  const startedAt = performance.now()
  const loops = [sampleMemory()]
  if (!step.noProbes) {
    loops.push(loop(puts, '/v3/kv/put', { key: probe, value: value() }))
    loops.push(loop(gets, '/v3/kv/range', { key: probe }))
  }
  try {
    await step.run(target)
    const ms = performance.now() - startedAt
    const isCounted = !(step.external && target.name === 'etcd')
    return {
      name: step.name,
      target: target.name,
      ms,
      cpu: isCounted ? cpuSeconds(pids) - cpuBefore : Number.NaN,
      memory: isCounted ? memory : Number.NaN,
      puts,
      gets,
      refused: failed,
    }
  } finally {
    done = true
    await Promise.all(loops)
  }
}

function table(keys: number, measured: readonly StepResult[]): Table {
  const ms = (figure: number): string => (Number.isFinite(figure) ? `${Math.round(figure)}` : '–')
  return {
    title: `Operations that grow with the data, ${number(keys)} keys, three members`,
    head: [
      'call',
      '',
      'ms',
      'CPU s',
      'resident MiB',
      'concurrent puts: median',
      'slowest',
      'gets: median',
      'slowest',
    ],
    rows: measured.map(({ name, target, ms: elapsed, cpu, memory, puts, gets }) => [
      name,
      target,
      ms(elapsed),
      number(cpu),
      ms(memory),
      ...[puts, gets].flatMap((times) => [ms(quantile(times, 0.5)), ms(Math.max(...times))]),
    ]),
  }
}

function verdicts(
  keys: number,
  measured: readonly StepResult[],
  allSteps: readonly Step[],
): Verdict[] {
  const findResult = (name: string, target: string) =>
    measured.find((result) => result.name === name && result.target === target)
  return allSteps.flatMap(({ name, maxRatio }) => {
    const [ours, theirs] = [findResult(name, 'quorate'), findResult(name, 'etcd')]
    if (maxRatio === undefined || ours === undefined || theirs === undefined) return []
    const what = `${name}, ${number(keys)} keys`
    const time = { what: `${what}: time ÷ etcd`, value: ours.ms / theirs.ms }
    const cpu = { what: `${what}: CPU time ÷ etcd`, value: ours.cpu / theirs.cpu }
    return (Number.isNaN(cpu.value) ? [time] : [time, cpu]).map((result) => ({
      ...result,
      wanted: maxRatio,
      atLeast: false,
    }))
  })
}
