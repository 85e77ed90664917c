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
import { type Found, number, type Table, type Verdict } from '../report.ts'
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
const NOWHERE = 'afr'
const CALLS = 10
const SETTLE_MS = 1500
/** Enough time for all members to go to sleep and for workerd to evict them. */
const ASLEEP_MS = 14_000
const PATIENCE_MS = 30_000
const KEY = btoa('distance')
const VALUE = btoa('x'.repeat(100))

/** Makes one call at the member with index `at` and returns its latency in milliseconds. */
type Measure = (side: Side, at: number) => Promise<number>

/** A cluster under test, with one connection to each member. */
interface Side {
  readonly target: Target
  readonly members: readonly number[]
  readonly connections: readonly Connection[]
}

interface Way {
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
  readonly way: (r: number, q: number, voters: number) => Way
  /** True if etcd has no equivalent call. */
  readonly oursAlone?: boolean
  /** Overrides the number of calls per round, for slow calls. */
  readonly calls?: number
}

interface Cell {
  readonly regions: readonly string[]
  readonly what: string
  readonly region: string
  readonly way: Way
  /** Latencies in milliseconds, keyed by target name. */
  readonly ms: Map<string, number[]>
}

const isLeaders = (r: number) => r === 0

/** With five voters, the leader and the receiving follower are not a quorum, which adds Q. */
function roundTrip(r: number, q: number, voters: number): Way {
  if (isLeaders(r)) return { name: 'Q', ms: q }
  return voters > 3 ? { name: 'R + Q', ms: r + q } : { name: 'R', ms: r }
}

/** With three voters, a follower learns of a commit before the leader does. */
function heardAfter(r: number, q: number, voters: number): Way {
  if (isLeaders(r)) return { name: 'Q', ms: q }
  const way = { name: 'R/2', ms: r / 2 }
  return voters > 3 ? both({ name: 'Q', ms: q }, way) : way
}

function both(a: Way, b: Way): Way {
  return { name: `${a.name} + ${b.name}`, ms: a.ms + b.ms }
}

const KINDS: readonly Kind[] = [
  {
    what: 'put',
    measure: (side, at) => asked(side, at, '/v3/kv/put', { key: KEY, value: VALUE }),
    way: roundTrip,
  },
  {
    what: 'linearizable get',
    measure: (side, at) => asked(side, at, '/v3/kv/range', { key: KEY }),
    way: roundTrip,
  },
  {
    what: 'serializable get',
    measure: (side, at) => asked(side, at, '/v3/kv/range', { key: KEY, serializable: true }),
    way: () => ({ name: '0', ms: 0 }),
  },
  {
    what: 'read-your-writes get (Quorate-Min-Revision)',
    measure: readOwnWrite,
    way: () => ({ name: '0', ms: 0 }),
    oursAlone: true,
  },
  {
    what: "watch event for a put in the leader's region",
    measure: heard,
    way: heardAfter,
  },
  {
    what: "lock handoff from the leader's region",
    measure: handedOver,
    calls: 2,
    way: (r, q, voters) => both(heardAfter(r, q, voters), roundTrip(r, q, voters)),
  },
]

export async function distance(options: Options, say: (text: string) => void): Promise<Found> {
  const etcd = findEtcd()
  const cells: Cell[] = []
  for (const regions of CLUSTERS) {
    const ms = distancesOf(regions)
    const sides: Side[] = []
    try {
      sides.push(await sideOf(await startQuorate(regions, ms)))
      if (etcd !== null) sides.push(await sideOf(await startFarEtcd(etcd.binary, regions, ms)))
      const quorum = quorumMs(regions, ms)
      for (const kind of KINDS)
        for (const [at, region] of regions.entries())
          cells.push({
            regions,
            what: kind.what,
            region,
            way: kind.way(2 * ms(0, at), quorum, regions.length),
            ms: new Map(sides.map(({ target }) => [target.name, []])),
          })
      for (let round = 0; round < options.rounds; round++) {
        for (const kind of KINDS) {
          say(`distance: ${regions.length} voters, round ${round + 1}, ${kind.what}`)
          for (const [at, region] of regions.entries())
            for (const side of sides) {
              if (kind.oursAlone === true && side !== sides[0]) continue
              const times = cells
                .find((c) => c.regions === regions && c.what === kind.what && c.region === region)
                ?.ms.get(side.target.name)
              for (let n = 0; n < (kind.calls ?? CALLS); n++)
                times?.push(await kind.measure(side, at))
            }
        }
      }
      if (regions === CLUSTERS[0] && sides[0] !== undefined)
        cells.push(...(await afterSleep(sides[0], regions, ms, say)))
    } finally {
      for (const { target, connections } of sides.reverse()) {
        for (const connection of connections) connection.close()
        await target.stop()
      }
    }
  }
  return {
    name: 'distance',
    tables: CLUSTERS.map((regions) => table(regions, cells, etcd?.version ?? null)),
    verdicts: verdicts(cells),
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

async function startQuorate(regions: readonly string[], ms: OneWay): Promise<Target> {
  const dir = temporaryDir('distances')
  const file = join(dir.path, 'rtt.json')
  const rtt = Object.fromEntries(
    regions.map((from, a) => [
      from,
      Object.fromEntries(regions.slice(a + 1).map((to, b) => [to, 2 * ms(a, a + 1 + b)])),
    ]),
  )
  writeFileSync(file, JSON.stringify({ caller: NOWHERE, rtt }))
  const cluster = await startCluster({
    name: 'quorate',
    members: regions.length,
    args: ['--regions', regions.join(), '--rtt', file, '--leaders', 'm1'],
  })
  await awaitLeader(cluster)
  return { ...cluster, ports: regions.map((_, i) => cluster.port + 2 + i) }
}

async function startFarEtcd(
  binary: string,
  regions: readonly string[],
  ms: OneWay,
): Promise<Target> {
  const etcd: Etcd = await startEtcd(binary, { members: regions.length, far: true })
  const ids = await Promise.all(etcd.clients.map(idOf))
  await lead(etcd.clients)
  const places = new Map(ids.map((id, i) => [BigInt(id).toString(16), i]))
  etcd.far?.separate((from, to) => ms(places.get(from) ?? to, to))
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
async function lead(members: readonly number[]): Promise<void> {
  const deadline = Date.now() + PATIENCE_MS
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

async function sideOf(target: Target): Promise<Side> {
  await lead(target.ports)
  const connections = await Promise.all(target.ports.map((port) => Connection.open(port)))
  await sleep(SETTLE_MS)
  return { target, members: target.ports, connections }
}

// ---- calls ----

async function asked(side: Side, at: number, path: string, body: object): Promise<number> {
  const began = performance.now()
  await ask(side, at, path, body)
  return performance.now() - began
}

async function ask<T>(side: Side, at: number, path: string, body: object): Promise<T> {
  const connection = side.connections[at]
  if (connection === undefined) throw new Error(`no member at index ${at}`)
  const response = await connection.ask(post(side.members[at] ?? 0, path, JSON.stringify(body)))
  if (response.status !== 200) throw new Error(`${path}: ${response.status} ${response.body}`)
  return JSON.parse(response.body.toString()) as T
}

async function readOwnWrite(side: Side, at: number): Promise<number> {
  const { header } = await ask<{ header: { revision: string } }>(side, at, '/v3/kv/put', {
    key: KEY,
    value: VALUE,
  })
  const port = side.members[at] ?? 0
  const plain = post(port, '/v3/kv/range', JSON.stringify({ key: KEY })).toString()
  const named = plain.replace('\r\n', `\r\nQuorate-Min-Revision: ${header.revision}\r\n`)
  const began = performance.now()
  await side.connections[at]?.ask(Buffer.from(named))
  return performance.now() - began
}

async function heard(side: Side, at: number): Promise<number> {
  const key = btoa(`distance/${at}`)
  let socket: RawSocket | null = null
  try {
    let event = (_: number): void => {}
    const comes = new Promise<number>((resolve) => (event = resolve))
    await new Promise<void>((resolve, reject) => {
      socket = new RawSocket(side.members[at] ?? 0, '/v3/watch', {
        open: () => socket?.send(JSON.stringify({ create_request: { key } })),
        message: (text) => (text.includes('"created":true') ? resolve() : event(performance.now())),
        close: () => reject(new Error('the watch closed unexpectedly')),
      })
    })
    const began = performance.now()
    await ask(side, 0, '/v3/kv/put', { key, value: VALUE })
    return (await comes) - began
  } finally {
    ;(socket as RawSocket | null)?.close()
  }
}

async function handedOver(side: Side, at: number): Promise<number> {
  const name = btoa('distance-lock')
  const grant = async (member: number) =>
    (await ask<{ ID: string }>(side, member, '/v3/lease/grant', { TTL: 60 })).ID
  const [ours, theirs] = [await grant(0), await grant(at)]
  const lock = (lease: string) => ({ name, lease })
  const { key } = await ask<{ key: string }>(side, 0, '/v3/lock/lock', lock(ours))
  // Use a new connection. In the leader's region, the unlock would otherwise queue behind this
  // call.
  const next = call<{ key: string }>(side.members[at] ?? 0, '/v3/lock/lock', lock(theirs))
  await sleep(SETTLE_MS / 2)
  const began = performance.now()
  const letGo = ask(side, 0, '/v3/lock/unlock', { key })
  const held = await next
  const ms = performance.now() - began
  await letGo
  await ask(side, at, '/v3/lock/unlock', { key: held.key })
  for (const ID of [ours, theirs]) await ask(side, 0, '/v3/lease/revoke', { ID })
  return ms
}

/** Measures the first call to a sleeping cluster whose members have been evicted. */
async function afterSleep(
  side: Side,
  regions: readonly string[],
  ms: OneWay,
  say: (text: string) => void,
): Promise<Cell[]> {
  const cells: Cell[] = []
  const calls = [
    ['put', '/v3/kv/put', { key: KEY, value: VALUE }],
    ['linearizable get', '/v3/kv/range', { key: KEY }],
  ] as const
  for (const [what, path, body] of calls) {
    for (const [at, region] of regions.entries()) {
      say(`distance: first ${what} after sleep, from ${region}`)
      await sleep(ASLEEP_MS)
      const way = wayAfterSleep(what, 2 * ms(0, at), quorumMs(regions, ms))
      const began = performance.now()
      await call(side.members[at] ?? 0, path, body)
      const times = new Map([[side.target.name, [performance.now() - began]]])
      cells.push({ regions, what: `first ${what} after sleep`, region, way, ms: times })
    }
  }
  return cells
}

/**
 * Returns the expected latency after sleep. The election confirms the leader's own reads, and a
 * follower sends its pending request along with its vote.
 */
function wayAfterSleep(what: string, r: number, q: number): Way {
  if (!isLeaders(r)) return r < q ? { name: 'R + Q', ms: r + q } : { name: '2 R', ms: 2 * r }
  return what === 'put' ? { name: '2 Q', ms: 2 * q } : { name: 'Q', ms: q }
}

// ---- report ----

function at(cell: Cell, target: string, q: number): number {
  return quantile(Float64Array.from(cell.ms.get(target) ?? []).sort(), q)
}

function table(regions: readonly string[], all: readonly Cell[], version: string | null): Table {
  const ms = distancesOf(regions)
  const trips = regions.map((region, i) => `${region} ${number(2 * ms(0, i))}`).slice(1)
  const cells = all.filter((cell) => cell.regions === regions)
  return {
    title: `Distance: ${regions.length} voters, leader in ${regions[0]}, etcd ${version ?? 'not run (set ETCD)'}`,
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
  const worst = (ratio: (cell: Cell) => number, which: (cell: Cell) => boolean) =>
    Math.max(...cells.filter(which).map(ratio))
  const median = (cell: Cell) => at(cell, 'quorate', 0.5)
  const ofThree = (cell: Cell) => cell.regions === CLUSTERS[0]
  return [
    ...KINDS.slice(0, 2).map(({ what }) => ({
      what: `${what} at a follower, three voters: latency ÷ R`,
      value: worst(
        (cell) => median(cell) / cell.way.ms,
        (cell) => ofThree(cell) && cell.what === what && cell.way.name === 'R',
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
