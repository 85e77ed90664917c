/**
 * Events a second that watchers are told, and how late the last of them hears, as a ratio to
 * etcd's.
 */
import { resolve } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { Connection, call, post } from '../http.ts'
import type { Options } from '../options.ts'
import { cpuSeconds } from '../processes.ts'
import { type Found, number, spreadText, type Table, type Verdict } from '../report.ts'
import { quantile, ratios, spread } from '../stats.ts'
import { awaitLeader, startCluster } from '../targets/cluster.ts'
import { findEtcd, startEtcd } from '../targets/etcd.ts'
import type { Target } from '../targets/target.ts'
import { until, Watcher } from '../watcher.ts'

/** Watchers of one key, each on a socket of its own, and how often that is put. */
const CROWDS = [
  { watchers: 1, puts: 2000 },
  { watchers: 100, puts: 1000 },
  { watchers: 1000, puts: 200 },
] as const
const WRITERS = 16
/**
 * One watcher of a range whose keys are put so many in a transaction: so what is measured is the
 * watch, not the puts.
 */
const BATCH = 100
const BATCHES = 400
const BATCH_WRITERS = 4
/** Many keys, each watched once; one of them changes at a time. */
const KEYS = 10_000
const SOCKETS = 100
const CHANGES = 200
const PATIENCE_MS = 60_000
const VALUE = btoa('x'.repeat(100))
/** The checkout that `--before` names. */
const BEFORE = 'before'

interface Cell {
  readonly what: string
  readonly target: string
  /** Events a second; of changes one by one, not measured. */
  readonly rates: number[]
  /** Microseconds of processor time an event, of all the target's processes, puts included. */
  readonly cpu: number[]
  /**
   * Milliseconds from the last put's answer until the last watcher has heard of it; of changes one
   * by one, the worst of a round.
   */
  readonly lags: number[]
  /**
   * Of changes one by one: milliseconds from sending the put until it is heard of, and until it is
   * answered; the medians.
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
  /** By target: the revision before the latest batches. */
  const before = new Map<Target, number>()
  return [
    ...CROWDS.map(({ watchers, puts }) => ({
      what: `${watchers} of one key`,
      measure: (target: Target, cell: Cell) =>
        crowded(target, `crowd${watchers}`, watchers, puts, cell),
    })),
    {
      what: `1 of a range, ${BATCH} keys a txn`,
      measure: async (target, cell) => {
        before.set(target, await revisionOf(target))
        await batched(target, cell)
      },
    },
    {
      what: '1 of the same range, from the past',
      measure: (target, cell) => past(target, before.get(target) ?? 0, cell),
    },
    { what: `${KEYS} keys, one changes`, measure: scattered },
  ]
}

export async function watch(options: Options, say: (text: string) => void): Promise<Found> {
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
          say(`round ${round + 1}, ${what}, ${target.name}`)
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
  const whats = all.map(({ what }) => what)
  const names = targets.map(({ name }) => name).filter((name) => name !== 'quorate')
  const tables = [ratesTable(whats, names, cells), lagsTable(whats, cells, etcd?.version ?? null)]
  return { name: 'watch', tables, verdicts: verdicts(whats, cells), data: cells, failures }
}

function find(cells: readonly Cell[], what: string, target: string): Cell | undefined {
  return cells.find((cell) => cell.what === what && cell.target === target)
}

function verdicts(whats: readonly string[], cells: readonly Cell[]): Verdict[] {
  return whats.map((what) => {
    const [ours, theirs] = [find(cells, what, 'quorate'), find(cells, what, 'etcd')]
    if (ours?.medians.length === 0) {
      const value = ratios(ours.rates, theirs?.rates ?? []).median
      return { what: `events a second, ${what}, to etcd's`, value, wanted: 1, atLeast: true }
    }
    const value = spread(
      (ours?.medians ?? []).map((ms, i) => ms / (ours?.puts[i] ?? Number.NaN)),
    ).median
    return { what: `put to event, to put to answer, ${what}`, value, wanted: 1.1, atLeast: false }
  })
}

async function crowded(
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
    PATIENCE_MS,
    'not all watches were created',
  )
  const body = post(port, '/v3/kv/put', JSON.stringify({ key: btoa(key), value: VALUE }))
  const used = cpuSeconds(target.pids())
  let left = puts
  let lastPut = 0
  const began = performance.now()
  const writer = async (): Promise<void> => {
    const connection = await Connection.open(port)
    while (left-- > 0) {
      const { status } = await connection.send(body)
      if (status !== 200) throw new Error(`a put was answered ${status}`)
      lastPut = performance.now()
    }
    connection.close()
  }
  await Promise.all(Array.from({ length: WRITERS }, writer))
  await until(
    () => watchers.every(({ events }) => events >= puts),
    PATIENCE_MS,
    'not all events came',
  )
  const end = Math.max(...watchers.map(({ lastAt }) => lastAt))
  if (watchers.some(({ events }) => events !== puts)) throw new Error('an event came twice')
  cell.rates.push((count * puts * 1000) / (end - began))
  cell.cpu.push(((cpuSeconds(target.pids()) - used) / (count * puts)) * 1e6)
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

/** Every key of a range is put again and again, all of them in each transaction. */
async function batched(target: Target, cell: Cell): Promise<void> {
  const port = target.ports[0] ?? 0
  const watcher = new Watcher(port, ['batch/'], RANGE)
  await until(() => watcher.created === 1, PATIENCE_MS, 'the watch was not created')
  const success = Array.from({ length: BATCH }, (_, i) => ({
    requestPut: { key: btoa(`batch/${i}`), value: VALUE },
  }))
  const body = post(port, '/v3/kv/txn', JSON.stringify({ success }))
  let left = BATCHES
  const writer = async (): Promise<void> => {
    const connection = await Connection.open(port)
    while (left-- > 0) {
      const { status } = await connection.send(body)
      if (status !== 200) throw new Error(`a transaction was answered ${status}`)
    }
    connection.close()
  }
  await heard(target, cell, async () => {
    await Promise.all(Array.from({ length: BATCH_WRITERS }, writer))
    return watcher
  })
}

/** What `batched` has put is heard once more, by a watch that begins before it. */
async function past(target: Target, revision: number, cell: Cell): Promise<void> {
  const from = { ...RANGE, start_revision: revision + 1 }
  await heard(target, cell, async () => new Watcher(target.ports[0] ?? 0, ['batch/'], from))
}

/** Measures from the beginning of `work` until its watcher has heard of all batches. */
async function heard(target: Target, cell: Cell, work: () => Promise<Watcher>): Promise<void> {
  const events = BATCH * BATCHES
  const used = cpuSeconds(target.pids())
  const began = performance.now()
  const watcher = await work()
  await until(() => watcher.events >= events, PATIENCE_MS, 'not all events came')
  cell.rates.push((events * 1000) / (watcher.lastAt - began))
  cell.cpu.push(((cpuSeconds(target.pids()) - used) / events) * 1e6)
  if (watcher.events !== events) throw new Error('an event came twice')
  watcher.close()
  await sleep(200)
}

async function scattered(target: Target, cell: Cell): Promise<void> {
  const port = target.ports[0] ?? 0
  const each = KEYS / SOCKETS
  const keysOf = (socket: number) =>
    Array.from({ length: each }, (_, i) => `scattered${socket * each + i}`)
  const watchers = Array.from({ length: SOCKETS }, (_, i) => new Watcher(port, keysOf(i)))
  await until(
    () => watchers.every(({ created }) => created === each),
    PATIENCE_MS,
    'not all watches were created',
  )
  const connection = await Connection.open(port)
  const lags: number[] = []
  const times: number[] = []
  const puts: number[] = []
  for (let i = 0; i < CHANGES; i++) {
    const at = (i * 7919) % KEYS
    const watcher = watchers[Math.floor(at / each)] as Watcher
    const before = watcher.events
    const began = performance.now()
    const put = post(
      port,
      '/v3/kv/put',
      JSON.stringify({ key: btoa(`scattered${at}`), value: VALUE }),
    )
    const { status } = await connection.send(put)
    if (status !== 200) throw new Error(`a put was answered ${status}`)
    const answered = performance.now()
    while (watcher.events === before) {
      if (performance.now() - began > PATIENCE_MS) throw new Error('an event did not come')
      await new Promise((resolve) => setImmediate(resolve))
    }
    times.push(watcher.lastAt - began)
    puts.push(answered - began)
    lags.push(Math.max(0, watcher.lastAt - answered))
  }
  connection.close()
  if (watchers.reduce((sum, { events }) => sum + events, 0) !== CHANGES)
    throw new Error('somebody heard what it does not watch')
  cell.medians.push(quantile(times.sort(ascending), 0.5))
  cell.puts.push(quantile(puts.sort(ascending), 0.5))
  cell.lags.push(Math.max(...lags))
  for (const watcher of watchers) watcher.close()
  await sleep(200)
}

function ratesTable(
  whats: readonly string[],
  others: readonly string[],
  cells: readonly Cell[],
): Table {
  const middle = (values: readonly number[] | undefined) => number(spread(values ?? []).median)
  return {
    title: 'Events of watches over WebSocket, puts included',
    head: [
      'watches',
      'events/s',
      'µs of processor',
      ...others.flatMap((name) => [`${name} µs`, `rate ÷ ${name}`]),
    ],
    rows: whats.slice(0, -1).map((what) => {
      const ours = find(cells, what, 'quorate')
      return [
        what,
        middle(ours?.rates),
        middle(ours?.cpu),
        ...others.flatMap((name) => {
          const theirs = find(cells, what, name)
          return [middle(theirs?.cpu), spreadText(ratios(ours?.rates ?? [], theirs?.rates ?? []))]
        }),
      ]
    }),
    notes: [
      `${WRITERS} connections put the one key; ${BATCH_WRITERS} the range, ${BATCH} keys in a transaction.`,
    ],
  }
}

function lagsTable(
  whats: readonly string[],
  cells: readonly Cell[],
  version: string | null,
): Table {
  const middle = (values: readonly number[] | undefined) => number(spread(values ?? []).median)
  return {
    title: `How soon watchers hear, etcd ${version ?? 'not run'}`,
    head: ['watches', 'last hears, ms', 'etcd', 'put to event, ms', 'etcd', 'put, ms', 'etcd'],
    rows: whats
      .filter((what) => (find(cells, what, 'quorate')?.lags.length ?? 0) > 0)
      .map((what) => {
        const [ours, theirs] = [find(cells, what, 'quorate'), find(cells, what, 'etcd')]
        return [
          what,
          middle(ours?.lags),
          middle(theirs?.lags),
          middle(ours?.medians),
          middle(theirs?.medians),
          middle(ours?.puts),
          middle(theirs?.puts),
        ]
      }),
    notes: [
      'Of one key: the last watcher hears so long after the last put is answered.',
      `One key at a time: the worst of ${CHANGES} changes; the medians from sending the put until it is heard of, and until it is answered.`,
    ],
  }
}
