/** Measures watch event throughput and delivery latency, relative to etcd. */

import { resolve } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { findEtcd } from '../../test/etcd/find.ts'
import { cpuSeconds } from '../../test/harness/process-stats.ts'
import { Connection, call, post } from '../http.ts'
import type { Options } from '../options.ts'
import { type BenchmarkResult, number, spreadText, type Table, type Verdict } from '../report.ts'
import { quantile, ratios, spread } from '../stats.ts'
import { awaitLeader, startCluster } from '../targets/cluster.ts'
import { startEtcd } from '../targets/etcd.ts'
import type { Target } from '../targets/target.ts'
import { until, Watcher } from '../watcher.ts'

/**
 * The number of watchers of one key, each on its own socket, and the number of puts to that key.
 */
const FAN_OUTS = [
  { watchers: 1, puts: 2000 },
  { watchers: 100, puts: 1000 },
  { watchers: 1000, puts: 200 },
] as const
const WRITERS = 16
/**
 * The number of keys per transaction in the range case. Batching the puts makes the watch the
 * bottleneck.
 */
const BATCH = 100
const BATCHES = 400
const BATCH_WRITERS = 4
/**
 * The number of keys in the sparse case, in which each key has one watch and one key changes at a
 * time.
 */
const KEYS = 10_000
const SOCKETS = 100
const CHANGES = 200
const TIMEOUT_MS = 60_000
const VALUE = btoa('x'.repeat(100))
/** The target name of the checkout passed to `--before`. */
const BEFORE = 'before'

interface Cell {
  readonly what: string
  readonly target: string
  /** Events per second. Not measured in the sparse case. */
  readonly rates: number[]
  /**
   * CPU time per event across all of the target's processes, including the puts, in microseconds.
   */
  readonly cpu: number[]
  /**
   * Milliseconds from the last put's response until the last watcher receives its event. In the
   * sparse case, this is the worst lag of the round.
   */
  readonly lags: number[]
  /**
   * In the sparse case, the median milliseconds from sending a put to its event (`medians`) and to
   * its response (`puts`).
   */
  readonly medians: number[]
  readonly puts: number[]
}

const ascending = (a: number, b: number): number => a - b

interface Case {
  readonly what: string
  readonly measure: (target: Target, cell: Cell) => Promise<void>
}

function cases(): Case[] {
  /** Each target's revision before the latest batches were written. */
  const before = new Map<Target, number>()
  return [
    ...FAN_OUTS.map(({ watchers, puts }) => ({
      what: `${watchers} on one key`,
      measure: (target: Target, cell: Cell) =>
        measureFanOut(target, `crowd${watchers}`, watchers, puts, cell),
    })),
    {
      what: `1 on a range, ${BATCH} keys per txn`,
      measure: async (target, cell) => {
        before.set(target, await revisionOf(target))
        await measureBatches(target, cell)
      },
    },
    {
      what: '1 on a range, replaying history',
      measure: (target, cell) => measureReplay(target, before.get(target) ?? 0, cell),
    },
    { what: `${KEYS} keys, one change at a time`, measure: measureSparse },
  ]
}

export async function watch(
  options: Options,
  log: (text: string) => void,
): Promise<BenchmarkResult> {
  const etcd = findEtcd()
  const failures: string[] = []
  const targets: Target[] = []
  const all = cases()
  const cells: Cell[] = []
  try {
    for (const root of [undefined, ...(options.before === null ? [] : [resolve(options.before)])]) {
      const name = root === undefined ? 'quorate' : BEFORE
      const cluster = await startCluster({
        name,
        members: 3,
        ...(root === undefined ? {} : { root }),
      })
      targets.push(cluster)
      await awaitLeader(cluster)
    }
    if (etcd !== null) targets.push(await startEtcd(etcd.binary))
    for (let round = 0; round < options.rounds; round++) {
      for (const { what, measure } of all) {
        for (const target of targets) {
          log(`round ${round + 1}, ${what}, ${target.name}`)
          let cell = find(cells, what, target.name)
          if (cell === undefined) {
            cell = {
              what,
              target: target.name,
              rates: [],
              cpu: [],
              lags: [],
              medians: [],
              puts: [],
            }
            cells.push(cell)
          }
          try {
            await measure(target, cell)
          } catch (error) {
            failures.push(
              `${target.name}, ${what}: ${error instanceof Error ? error.message : error}`,
            )
          }
        }
      }
    }
  } finally {
    for (const target of targets.reverse()) await target.stop()
  }
  const labels = all.map(({ what }) => what)
  const names = targets.map(({ name }) => name).filter((name) => name !== 'quorate')
  const tables = [ratesTable(labels, names, cells), lagsTable(labels, cells, etcd?.version ?? null)]
  return { name: 'watch', tables, verdicts: verdicts(labels, cells), data: cells, failures }
}

function find(cells: readonly Cell[], what: string, target: string): Cell | undefined {
  return cells.find((cell) => cell.what === what && cell.target === target)
}

function verdicts(labels: readonly string[], cells: readonly Cell[]): Verdict[] {
  return labels.map((what) => {
    const [ours, theirs] = [find(cells, what, 'quorate'), find(cells, what, 'etcd')]
    if (ours?.medians.length === 0) {
      const value = ratios(ours.rates, theirs?.rates ?? []).median
      return { what: `event rate ÷ etcd, watches: ${what}`, value, wanted: 1, atLeast: true }
    }
    const value = spread(
      (ours?.medians ?? []).map((ms, i) => ms / (ours?.puts[i] ?? Number.NaN)),
    ).median
    return { what: `event latency ÷ put latency, ${what}`, value, wanted: 1.1, atLeast: false }
  })
}

async function measureFanOut(
  target: Target,
  key: string,
  count: number,
  puts: number,
  cell: Cell,
): Promise<void> {
  const port = target.ports[0] ?? 0
  const watchers = Array.from({ length: count }, () => new Watcher(port, [key]))
  await until(
    () => watchers.every(({ created }) => created === 1),
    TIMEOUT_MS,
    'timed out creating the watches',
  )
  const body = post(port, '/v3/kv/put', JSON.stringify({ key: btoa(key), value: VALUE }))
  const cpuBefore = cpuSeconds(target.pids())
  let remaining = puts
  let lastPut = 0
  const startedAt = performance.now()
  const writer = async (): Promise<void> => {
    const connection = await Connection.open(port)
    while (remaining-- > 0) {
      const { status } = await connection.send(body)
      if (status !== 200) throw new Error(`put returned ${status}`)
      lastPut = performance.now()
    }
    connection.close()
  }
  await Promise.all(Array.from({ length: WRITERS }, writer))
  await until(
    () => watchers.every(({ events }) => events >= puts),
    TIMEOUT_MS,
    'timed out waiting for events',
  )
  const end = Math.max(...watchers.map(({ lastAt }) => lastAt))
  if (watchers.some(({ events }) => events !== puts)) throw new Error('received a duplicate event')
  cell.rates.push((count * puts * 1000) / (end - startedAt))
  cell.cpu.push(((cpuSeconds(target.pids()) - cpuBefore) / (count * puts)) * 1e6)
  cell.lags.push(Math.max(0, end - lastPut))
  for (const watcher of watchers) watcher.close()
  await sleep(200)
}

async function revisionOf(target: Target): Promise<number> {
  const port = target.ports[0] ?? 0
  const { header } = await call<{ header: { revision: string } }>(port, '/v3/kv/range', {
    key: btoa('none'),
  })
  return Number(header.revision)
}

const RANGE = { range_end: btoa('batch0') }

/** Watches a range while transactions repeatedly overwrite all of its keys. */
async function measureBatches(target: Target, cell: Cell): Promise<void> {
  const port = target.ports[0] ?? 0
  const watcher = new Watcher(port, ['batch/'], RANGE)
  await until(() => watcher.created === 1, TIMEOUT_MS, 'timed out creating the watch')
  const success = Array.from({ length: BATCH }, (_, i) => ({
    requestPut: { key: btoa(`batch/${i}`), value: VALUE },
  }))
  const body = post(port, '/v3/kv/txn', JSON.stringify({ success }))
  let remaining = BATCHES
  const writer = async (): Promise<void> => {
    const connection = await Connection.open(port)
    while (remaining-- > 0) {
      const { status } = await connection.send(body)
      if (status !== 200) throw new Error(`txn returned ${status}`)
    }
    connection.close()
  }
  await measureDelivery(target, cell, async () => {
    await Promise.all(Array.from({ length: BATCH_WRITERS }, writer))
    return watcher
  })
}

/** Replays the events of `measureBatches` with a watch that starts at an earlier revision. */
async function measureReplay(target: Target, revision: number, cell: Cell): Promise<void> {
  const from = { ...RANGE, start_revision: revision + 1 }
  await measureDelivery(
    target,
    cell,
    async () => new Watcher(target.ports[0] ?? 0, ['batch/'], from),
  )
}

/** Measures from the start of `work` until its watcher has received all batches. */
async function measureDelivery(
  target: Target,
  cell: Cell,
  work: () => Promise<Watcher>,
): Promise<void> {
  const events = BATCH * BATCHES
  const cpuBefore = cpuSeconds(target.pids())
  const startedAt = performance.now()
  const watcher = await work()
  await until(() => watcher.events >= events, TIMEOUT_MS, 'timed out waiting for events')
  cell.rates.push((events * 1000) / (watcher.lastAt - startedAt))
  cell.cpu.push(((cpuSeconds(target.pids()) - cpuBefore) / events) * 1e6)
  if (watcher.events !== events) throw new Error('received a duplicate event')
  watcher.close()
  await sleep(200)
}

async function measureSparse(target: Target, cell: Cell): Promise<void> {
  const port = target.ports[0] ?? 0
  const keysPerSocket = KEYS / SOCKETS
  const keysOf = (socket: number) =>
    Array.from({ length: keysPerSocket }, (_, i) => `scattered${socket * keysPerSocket + i}`)
  const watchers = Array.from({ length: SOCKETS }, (_, i) => new Watcher(port, keysOf(i)))
  await until(
    () => watchers.every(({ created }) => created === keysPerSocket),
    TIMEOUT_MS,
    'timed out creating the watches',
  )
  const connection = await Connection.open(port)
  const lags: number[] = []
  const times: number[] = []
  const puts: number[] = []
  for (let i = 0; i < CHANGES; i++) {
    const at = (i * 7919) % KEYS
    const watcher = watchers[Math.floor(at / keysPerSocket)] as Watcher
    const before = watcher.events
    const startedAt = performance.now()
    const put = post(
      port,
      '/v3/kv/put',
      JSON.stringify({ key: btoa(`scattered${at}`), value: VALUE }),
    )
    const { status } = await connection.send(put)
    if (status !== 200) throw new Error(`put returned ${status}`)
    const respondedAt = performance.now()
    while (watcher.events === before) {
      if (performance.now() - startedAt > TIMEOUT_MS)
        throw new Error('timed out waiting for an event')
      await new Promise((resolve) => setImmediate(resolve))
    }
    times.push(watcher.lastAt - startedAt)
    puts.push(respondedAt - startedAt)
    lags.push(Math.max(0, watcher.lastAt - respondedAt))
  }
  connection.close()
  if (watchers.reduce((sum, { events }) => sum + events, 0) !== CHANGES)
    throw new Error('received an event for an unwatched key')
  cell.medians.push(quantile(times.sort(ascending), 0.5))
  cell.puts.push(quantile(puts.sort(ascending), 0.5))
  cell.lags.push(Math.max(...lags))
  for (const watcher of watchers) watcher.close()
  await sleep(200)
}

function ratesTable(
  labels: readonly string[],
  others: readonly string[],
  cells: readonly Cell[],
): Table {
  const medianText = (values: readonly number[] | undefined) => number(spread(values ?? []).median)
  return {
    title: 'Watch events over WebSocket, including the puts',
    head: [
      'watches',
      'events/s',
      'CPU µs',
      ...others.flatMap((name) => [`${name} µs`, `rate ÷ ${name}`]),
    ],
    rows: labels.slice(0, -1).map((what) => {
      const ours = find(cells, what, 'quorate')
      return [
        what,
        medianText(ours?.rates),
        medianText(ours?.cpu),
        ...others.flatMap((name) => {
          const theirs = find(cells, what, name)
          return [
            medianText(theirs?.cpu),
            spreadText(ratios(ours?.rates ?? [], theirs?.rates ?? [])),
          ]
        }),
      ]
    }),
    notes: [
      `${WRITERS} connections write the single key. ${BATCH_WRITERS} write the range, ${BATCH} keys per transaction.`,
    ],
  }
}

function lagsTable(
  labels: readonly string[],
  cells: readonly Cell[],
  version: string | null,
): Table {
  const medianText = (values: readonly number[] | undefined) => number(spread(values ?? []).median)
  return {
    title: `Watch latency, etcd ${version ?? 'not run'}`,
    head: ['watches', 'lag (ms)', 'etcd', 'put to event (ms)', 'etcd', 'put (ms)', 'etcd'],
    rows: labels
      .filter((what) => (find(cells, what, 'quorate')?.lags.length ?? 0) > 0)
      .map((what) => {
        const [ours, theirs] = [find(cells, what, 'quorate'), find(cells, what, 'etcd')]
        return [
          what,
          medianText(ours?.lags),
          medianText(theirs?.lags),
          medianText(ours?.medians),
          medianText(theirs?.medians),
          medianText(ours?.puts),
          medianText(theirs?.puts),
        ]
      }),
    notes: [
      "For one key, lag is the time from the last put's response to the last watcher's event.",
      `For one change at a time, lag is the worst of ${CHANGES} changes, and the other columns are medians.`,
    ],
  }
}
