/**
 * Measures the latency of each kind of call from each region of a multi-region cluster, and
 * compares it with the round trips that the call needs. Delays between members follow the distances
 * between their regions. Each client calls the member in its own region.
 */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { oneWayMs } from '../../packages/server/src/cluster/distances.ts'
import { readDistances } from '../../packages/server/src/cluster/rtt.ts'
import { temporaryDir } from '../cleanup.ts'
import { Connection, call, post } from '../http.ts'
import type { Options } from '../options.ts'
import { type BenchmarkResult, number, type Table, type Verdict } from '../report.ts'
import { quantile } from '../stats.ts'
import { awaitLeader, startCluster } from '../targets/cluster.ts'
import { type Etcd, findEtcd, startEtcd } from '../targets/etcd.ts'
import type { Target } from '../targets/target.ts'
import { RawSocket } from '../websocket.ts'

/** The leader is in the first region. */
const CLUSTERS = [
  ['weur', 'enam', 'apac'],
  ['weur', 'eeur', 'enam', 'wnam', 'apac'],
] as const
/**
 * A region with no member. It is missing from the RTT file, so callers in it reach every member
 * without delay.
 */
const CLIENT_REGION = 'afr'
const CALLS = 10
const SETTLE_MS = 1500
/** Enough time for all members to go to sleep and for workerd to evict them. */
const ASLEEP_MS = 14_000
const TIMEOUT_MS = 30_000
const KEY = btoa('distance')
const VALUE = btoa('x'.repeat(100))

/** Makes one call at the member with index `at` and returns its latency in milliseconds. */
type Measure = (subject: Subject, at: number) => Promise<number>

/** A cluster under test, with one connection to each member. */
interface Subject {
  readonly target: Target
  readonly members: readonly number[]
  readonly connections: readonly Connection[]
}

interface ExpectedLatency {
  readonly name: string
  readonly ms: number
}

interface Kind {
  readonly what: string
  readonly measure: Measure
  /**
   * Returns the expected worst-case latency, given the round trip `r` from the member to the leader
   * and the round trip `q` from the leader to a quorum.
   */
  readonly expected: (r: number, q: number, voters: number) => ExpectedLatency
  /** True if etcd has no equivalent call. */
  readonly quorateOnly?: boolean
  /** Overrides the number of calls per round, for slow calls. */
  readonly calls?: number
}

interface Cell {
  readonly regions: readonly string[]
  readonly what: string
  readonly region: string
  readonly way: ExpectedLatency
  /** Latencies in milliseconds, keyed by target name. */
  readonly ms: Map<string, number[]>
}

const isLeaderRegion = (r: number) => r === 0

/** With five voters, the leader and the receiving follower are not a quorum, which adds Q. */
function roundTrip(r: number, q: number, voters: number): ExpectedLatency {
  if (isLeaderRegion(r)) return { name: 'Q', ms: q }
  return voters > 3 ? { name: 'R + Q', ms: r + q } : { name: 'R', ms: r }
}

/** With three voters, a follower learns of a commit before the leader does. */
function eventLatency(r: number, q: number, voters: number): ExpectedLatency {
  if (isLeaderRegion(r)) return { name: 'Q', ms: q }
  const expected = { name: 'R/2', ms: r / 2 }
  return voters > 3 ? addLatencies({ name: 'Q', ms: q }, expected) : expected
}

function addLatencies(a: ExpectedLatency, b: ExpectedLatency): ExpectedLatency {
  return { name: `${a.name} + ${b.name}`, ms: a.ms + b.ms }
}

const KINDS: readonly Kind[] = [
  {
    what: 'put',
    measure: (subject, at) => timeCall(subject, at, '/v3/kv/put', { key: KEY, value: VALUE }),
    expected: roundTrip,
  },
  {
    what: 'linearizable get',
    measure: (subject, at) => timeCall(subject, at, '/v3/kv/range', { key: KEY }),
    expected: roundTrip,
  },
  {
    what: 'serializable get',
    measure: (subject, at) =>
      timeCall(subject, at, '/v3/kv/range', { key: KEY, serializable: true }),
    expected: () => ({ name: '0', ms: 0 }),
  },
  {
    what: 'read-your-writes get (Quorate-Min-Revision)',
    measure: readOwnWrite,
    expected: () => ({ name: '0', ms: 0 }),
    quorateOnly: true,
  },
  {
    what: "watch event for a put in the leader's region",
    measure: timeWatchEvent,
    expected: eventLatency,
  },
  {
    what: "lock handoff from the leader's region",
    measure: timeLockHandoff,
    calls: 2,
    expected: (r, q, voters) => addLatencies(eventLatency(r, q, voters), roundTrip(r, q, voters)),
  },
]

export async function distance(
  options: Options,
  log: (text: string) => void,
): Promise<BenchmarkResult> {
  const etcd = findEtcd()
  const cells: Cell[] = []
  for (const regions of CLUSTERS) {
    const ms = distancesOf(regions)
    const subjects: Subject[] = []
    try {
      subjects.push(await prepareSubject(await startQuorate(regions, ms, options)))
      if (etcd !== null)
        subjects.push(await prepareSubject(await startEtcdWithLatency(etcd.binary, regions, ms)))
      const quorum = quorumMs(regions, ms)
      for (const kind of KINDS)
        for (const [at, region] of regions.entries())
          cells.push({
            regions,
            what: kind.what,
            region,
            way: kind.expected(2 * ms(0, at), quorum, regions.length),
            ms: new Map(subjects.map(({ target }) => [target.name, []])),
          })
      for (let round = 0; round < options.rounds; round++) {
        for (const kind of KINDS) {
          log(`distance: ${regions.length} voters, round ${round + 1}, ${kind.what}`)
          for (const [at, region] of regions.entries())
            for (const subject of subjects) {
              if (kind.quorateOnly === true && subject !== subjects[0]) continue
              const times = cells
                .find((c) => c.regions === regions && c.what === kind.what && c.region === region)
                ?.ms.get(subject.target.name)
              for (let n = 0; n < (kind.calls ?? CALLS); n++)
                times?.push(await kind.measure(subject, at))
            }
        }
      }
      if (regions === CLUSTERS[0] && subjects[0] !== undefined)
        cells.push(...(await measureAfterSleep(subjects[0], regions, ms, log)))
    } finally {
      for (const { target, connections } of subjects.reverse()) {
        for (const connection of connections) connection.close()
        await target.stop()
      }
    }
  }
  return {
    name: 'distance',
    tables: CLUSTERS.map((regions) => table(regions, cells, etcd?.version ?? null, options)),
    // The targets assume that commits are free, as they are for the etcd that runs alongside.
    verdicts: options.strict ? [] : verdicts(cells),
    data: cells.map(({ ms, ...cell }) => ({ ...cell, ms: Object.fromEntries(ms) })),
    failures: [],
  }
}

// ---- cluster setup ----

/** Returns the one-way delay in milliseconds between the members at indexes `a` and `b`. */
type OneWay = (a: number, b: number) => number

function distancesOf(regions: readonly string[]): OneWay {
  const distances = readDistances(`world:${regions[0]}`, regions)
  return (a, b) => (a === b ? 0 : oneWayMs(distances, regions[a] ?? '', regions[b] ?? ''))
}

/** Returns the round-trip time from the leader to its nearest quorum, in milliseconds. */
function quorumMs(regions: readonly string[], ms: OneWay): number {
  const trips = regions.map((_, to) => 2 * ms(0, to)).sort((a, b) => a - b)
  return trips[Math.floor(regions.length / 2)] ?? Number.NaN
}

async function startQuorate(
  regions: readonly string[],
  ms: OneWay,
  { strict }: Options,
): Promise<Target> {
  const dir = temporaryDir('distances')
  const file = join(dir.path, 'rtt.json')
  const rtt = Object.fromEntries(
    regions.map((from, a) => [
      from,
      Object.fromEntries(regions.slice(a + 1).map((to, b) => [to, 2 * ms(a, a + 1 + b)])),
    ]),
  )
  writeFileSync(file, JSON.stringify({ caller: CLIENT_REGION, rtt }))
  const cluster = await startCluster({
    name: 'quorate',
    members: regions.length,
    args: [
      '--regions',
      regions.join(),
      '--rtt',
      file,
      '--leaders',
      'm1',
      ...(strict ? ['--strict'] : []),
    ],
  })
  await awaitLeader(cluster)
  return { ...cluster, ports: regions.map((_, i) => cluster.port + 2 + i) }
}

async function startEtcdWithLatency(
  binary: string,
  regions: readonly string[],
  ms: OneWay,
): Promise<Target> {
  const etcd: Etcd = await startEtcd(binary, { members: regions.length, withLatency: true })
  const ids = await Promise.all(etcd.clients.map(idOf))
  await moveLeaderToFirst(etcd.clients)
  const indexes = new Map(ids.map((id, i) => [BigInt(id).toString(16), i]))
  etcd.proxies?.setLatency((from, to) => ms(indexes.get(from) ?? to, to))
  return { ...etcd, ports: etcd.clients }
}

interface Status {
  readonly header: { readonly member_id: string }
  readonly leader?: string
}

async function idOf(port: number): Promise<string> {
  return (await call<Status>(port, '/v3/maintenance/status', {})).header.member_id
}

/** Transfers leadership to the first member. */
async function moveLeaderToFirst(members: readonly number[]): Promise<void> {
  const deadline = Date.now() + TIMEOUT_MS
  const first = members[0] ?? 0
  const own = await idOf(first)
  for (;;) {
    const { leader } = await call<Status>(first, '/v3/maintenance/status', {})
    if (leader === own) return
    if (Date.now() > deadline) throw new Error('timed out moving the leader to the first region')
    for (const port of members)
      if ((await idOf(port)) === leader)
        await call(port, '/v3/maintenance/transfer-leadership', { targetID: own }).catch(() => {})
    await sleep(200)
  }
}

async function prepareSubject(target: Target): Promise<Subject> {
  await moveLeaderToFirst(target.ports)
  const connections = await Promise.all(target.ports.map((port) => Connection.open(port)))
  await sleep(SETTLE_MS)
  return { target, members: target.ports, connections }
}

// ---- calls ----

async function timeCall(subject: Subject, at: number, path: string, body: object): Promise<number> {
  const startedAt = performance.now()
  await callMember(subject, at, path, body)
  return performance.now() - startedAt
}

async function callMember<T>(subject: Subject, at: number, path: string, body: object): Promise<T> {
  const connection = subject.connections[at]
  if (connection === undefined) throw new Error(`no member at index ${at}`)
  const response = await connection.send(post(subject.members[at] ?? 0, path, JSON.stringify(body)))
  if (response.status !== 200) throw new Error(`${path}: ${response.status} ${response.body}`)
  return JSON.parse(response.body.toString()) as T
}

async function readOwnWrite(subject: Subject, at: number): Promise<number> {
  const { header } = await callMember<{ header: { revision: string } }>(subject, at, '/v3/kv/put', {
    key: KEY,
    value: VALUE,
  })
  const port = subject.members[at] ?? 0
  const plain = post(port, '/v3/kv/range', JSON.stringify({ key: KEY })).toString()
  const withMinRevision = plain.replace('\r\n', `\r\nQuorate-Min-Revision: ${header.revision}\r\n`)
  const startedAt = performance.now()
  await subject.connections[at]?.send(Buffer.from(withMinRevision))
  return performance.now() - startedAt
}

async function timeWatchEvent(subject: Subject, at: number): Promise<number> {
  const key = btoa(`distance/${at}`)
  let socket: RawSocket | null = null
  try {
    let event = (_: number): void => {}
    const received = new Promise<number>((resolve) => (event = resolve))
    await new Promise<void>((resolve, reject) => {
      socket = new RawSocket(subject.members[at] ?? 0, '/v3/watch', {
        open: () => socket?.send(JSON.stringify({ create_request: { key } })),
        message: (text) => (text.includes('"created":true') ? resolve() : event(performance.now())),
        close: () => reject(new Error('the watch closed unexpectedly')),
      })
    })
    const startedAt = performance.now()
    await callMember(subject, 0, '/v3/kv/put', { key, value: VALUE })
    return (await received) - startedAt
  } finally {
    ;(socket as RawSocket | null)?.close()
  }
}

async function timeLockHandoff(subject: Subject, at: number): Promise<number> {
  const name = btoa('distance-lock')
  const grant = async (member: number) =>
    (await callMember<{ ID: string }>(subject, member, '/v3/lease/grant', { TTL: 60 })).ID
  const [ours, theirs] = [await grant(0), await grant(at)]
  const lock = (lease: string) => ({ name, lease })
  const { key } = await callMember<{ key: string }>(subject, 0, '/v3/lock/lock', lock(ours))
  // Use a new connection. In the leader's region, the unlock would otherwise queue behind this
  // call.
  const next = call<{ key: string }>(subject.members[at] ?? 0, '/v3/lock/lock', lock(theirs))
  await sleep(SETTLE_MS / 2)
  const startedAt = performance.now()
  const unlock = callMember(subject, 0, '/v3/lock/unlock', { key })
  const held = await next
  const ms = performance.now() - startedAt
  await unlock
  await callMember(subject, at, '/v3/lock/unlock', { key: held.key })
  for (const ID of [ours, theirs]) await callMember(subject, 0, '/v3/lease/revoke', { ID })
  return ms
}

/** Measures the first call to a sleeping cluster whose members have been evicted. */
async function measureAfterSleep(
  subject: Subject,
  regions: readonly string[],
  ms: OneWay,
  log: (text: string) => void,
): Promise<Cell[]> {
  const cells: Cell[] = []
  const calls = [
    ['put', '/v3/kv/put', { key: KEY, value: VALUE }],
    ['linearizable get', '/v3/kv/range', { key: KEY }],
  ] as const
  for (const [what, path, body] of calls) {
    for (const [at, region] of regions.entries()) {
      log(`distance: first ${what} after sleep, from ${region}`)
      await sleep(ASLEEP_MS)
      const expected = latencyAfterSleep(what, 2 * ms(0, at), quorumMs(regions, ms))
      const startedAt = performance.now()
      await call(subject.members[at] ?? 0, path, body)
      const times = new Map([[subject.target.name, [performance.now() - startedAt]]])
      cells.push({ regions, what: `first ${what} after sleep`, region, way: expected, ms: times })
    }
  }
  return cells
}

/**
 * Returns the expected latency after sleep. The election confirms the leader's own reads, and a
 * follower sends its pending request along with its vote.
 */
function latencyAfterSleep(what: string, r: number, q: number): ExpectedLatency {
  if (!isLeaderRegion(r)) return r < q ? { name: 'R + Q', ms: r + q } : { name: '2 R', ms: 2 * r }
  return what === 'put' ? { name: '2 Q', ms: 2 * q } : { name: 'Q', ms: q }
}

// ---- report ----

function at(cell: Cell, target: string, q: number): number {
  return quantile(Float64Array.from(cell.ms.get(target) ?? []).sort(), q)
}

function table(
  regions: readonly string[],
  all: readonly Cell[],
  version: string | null,
  { strict }: Options,
): Table {
  const ms = distancesOf(regions)
  const trips = regions.map((region, i) => `${region} ${number(2 * ms(0, i))}`).slice(1)
  const cells = all.filter((cell) => cell.regions === regions)
  return {
    title: `Distance${strict ? ' in strict mode' : ''}: ${regions.length} voters, leader in ${regions[0]}, etcd ${version ?? 'not run (set ETCD)'}`,
    head: ['ms', 'client region', 'expected', '', 'p50', 'p99', 'etcd p50', 'p99'],
    rows: cells.map((cell) => [
      cell.what,
      cell.region,
      cell.way.name,
      number(cell.way.ms),
      ...['quorate', 'etcd'].flatMap((target) =>
        [0.5, 0.99].map((q) => number(at(cell, target, q))),
      ),
    ]),
    notes: [
      `R is the round trip from the region to the leader: ${trips.join(', ')} ms. Q is the round trip from the leader to its nearest quorum: ${number(quorumMs(regions, ms))} ms.`,
      'Each client calls the member in its region. Proxies add the same delays between etcd members.',
    ],
  }
}

/** Checks each target against the worst region, because every region must meet it. */
function verdicts(cells: readonly Cell[]): Verdict[] {
  const worst = (ratio: (cell: Cell) => number, filter: (cell: Cell) => boolean) =>
    Math.max(...cells.filter(filter).map(ratio))
  const median = (cell: Cell) => at(cell, 'quorate', 0.5)
  const hasThreeVoters = (cell: Cell) => cell.regions === CLUSTERS[0]
  return [
    ...KINDS.slice(0, 2).map(({ what }) => ({
      what: `${what} at a follower, three voters: latency ÷ R`,
      value: worst(
        (cell) => median(cell) / cell.way.ms,
        (cell) => hasThreeVoters(cell) && cell.what === what && cell.way.name === 'R',
      ),
      wanted: 1.2,
      atLeast: false,
    })),
    {
      what: 'worst latency ÷ etcd, for calls over 10 ms',
      value: worst(
        (cell) => median(cell) / at(cell, 'etcd', 0.5),
        (cell) => median(cell) > 10 && (cell.ms.get('etcd')?.length ?? 0) > 0,
      ),
      wanted: 1.1,
      atLeast: false,
    },
  ]
}
