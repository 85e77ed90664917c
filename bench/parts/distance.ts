/**
 * What a cluster that spans regions takes for each kind of call, asked in each of its regions, in
 * milliseconds and beside the round trips that it consists of. Members are as far apart as the map
 * says; each caller asks the member beside it.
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

/** The first has the leader. */
const CLUSTERS = [
  ['weur', 'enam', 'apac'],
  ['weur', 'eeur', 'enam', 'wnam', 'apac'],
] as const
/** A region without a member: whom the file of distances doesn't name is beside every member. */
const NOWHERE = 'afr'
const CALLS = 10
const SETTLE_MS = 1500
/** By then all members sleep, and workerd has taken their memory. */
const ASLEEP_MS = 14_000
const PATIENCE_MS = 30_000
const KEY = btoa('distance')
const VALUE = btoa('x'.repeat(100))

/** One kind of call, made once at the `at`-th member; milliseconds. */
type Measure = (side: Side, at: number) => Promise<number>

/** A cluster, and one connection to each of its members. */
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
  /** What it takes at most at a member `r` from the leader, whose quorum is `q` away. */
  readonly way: (r: number, q: number, voters: number) => Way
  /** etcd has no such call. */
  readonly oursAlone?: boolean
  /** Calls in a round, if it takes long. */
  readonly calls?: number
}

interface Cell {
  readonly regions: readonly string[]
  readonly what: string
  readonly region: string
  readonly way: Way
  /** Milliseconds, by target. */
  readonly ms: Map<string, number[]>
}

const isLeaders = (r: number) => r === 0

/** Of five voters, the leader and who was asked are no quorum. */
function roundTrip(r: number, q: number, voters: number): Way {
  if (isLeaders(r)) return { name: 'Q', ms: q }
  return voters > 3 ? { name: 'R + Q', ms: r + q } : { name: 'R', ms: r }
}

/** A follower of three knows of a commit before its leader. */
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
    what: 'get of what this caller has just put (Quorate-Min-Revision)',
    measure: readOwnWrite,
    way: () => ({ name: '0', ms: 0 }),
    oursAlone: true,
  },
  {
    what: 'an event of a put in the leader’s region',
    measure: heard,
    way: heardAfter,
  },
  {
    what: 'a lock let go in the leader’s region, held here',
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

// ---- the clusters ----

/** One way between two members, by their places, milliseconds. */
type OneWay = (a: number, b: number) => number

function distancesOf(regions: readonly string[]): OneWay {
  const distances = readDistances(`world:${regions[0]}`, regions)
  return (a, b) => (a === b ? 0 : oneWayMs(distances, regions[a] ?? '', regions[b] ?? ''))
}

/** The way from the leader to the nearest voters that make a quorum with it, and back. */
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

/** Sees to it that the first member leads. */
async function lead(members: readonly number[]): Promise<void> {
  const deadline = Date.now() + PATIENCE_MS
  const first = members[0] ?? 0
  const own = await idOf(first)
  for (;;) {
    const { leader } = await call<Status>(first, '/v3/maintenance/status', {})
    if (leader === own) return
    if (Date.now() > deadline) throw new Error('the leader does not go to the first region')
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

// ---- the calls ----

async function asked(side: Side, at: number, path: string, body: object): Promise<number> {
  const began = performance.now()
  await ask(side, at, path, body)
  return performance.now() - began
}

async function ask<T>(side: Side, at: number, path: string, body: object): Promise<T> {
  const connection = side.connections[at]
  if (connection === undefined) throw new Error(`there is no member ${at}`)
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
        close: () => reject(new Error('a watch was closed')),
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
  // On a connection of its own: in the leader's region both would wait in one line.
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

/** The first call to a cluster that sleeps, whose members have lost their memory. */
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
      say(`distance: the first ${what} after sleep, in ${region}`)
      await sleep(ASLEEP_MS)
      const way = wayAfterSleep(what, 2 * ms(0, at), quorumMs(regions, ms))
      const began = performance.now()
      await call(side.members[at] ?? 0, path, body)
      const times = new Map([[side.target.name, [performance.now() - began]]])
      cells.push({ regions, what: `the first ${what} after sleep`, region, way, ms: times })
    }
  }
  return cells
}

/** The leader's votes confirm its own reads; what is asked elsewhere comes to it with a vote. */
function wayAfterSleep(what: string, r: number, q: number): Way {
  if (!isLeaders(r)) return r < q ? { name: 'R + Q', ms: r + q } : { name: '2 R', ms: 2 * r }
  return what === 'put' ? { name: '2 Q', ms: 2 * q } : { name: 'Q', ms: q }
}

// ---- what came of it ----

function at(cell: Cell, target: string, q: number): number {
  return quantile(Float64Array.from(cell.ms.get(target) ?? []).sort(), q)
}

function table(regions: readonly string[], all: readonly Cell[], version: string | null): Table {
  const ms = distancesOf(regions)
  const trips = regions.map((region, i) => `${region} ${number(2 * ms(0, i))}`).slice(1)
  const cells = all.filter((cell) => cell.regions === regions)
  return {
    title: `Distance: ${regions.length} voters, the leader in ${regions[0]}; against etcd ${version ?? '(not there: set ETCD)'}`,
    head: ['ms', 'asked in', 'the way', '', 'p50', 'p99', 'etcd p50', 'p99'],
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
      `R: from the region to the leader and back: ${trips.join(', ')} ms. Q: from the leader to the nearest voters that make a quorum with it, and back: ${number(quorumMs(regions, ms))} ms.`,
      'Each caller asks the member of its region. etcd’s members speak through proxies that take as long.',
    ],
  }
}

/** The worst of all regions, since no region may be worse off. */
function verdicts(cells: readonly Cell[]): Verdict[] {
  const worst = (ratio: (cell: Cell) => number, which: (cell: Cell) => boolean) =>
    Math.max(...cells.filter(which).map(ratio))
  const median = (cell: Cell) => at(cell, 'quorate', 0.5)
  const ofThree = (cell: Cell) => cell.regions === CLUSTERS[0]
  return [
    ...KINDS.slice(0, 2).map(({ what }) => ({
      what: `${what} at a follower of three, to R`,
      value: worst(
        (cell) => median(cell) / cell.way.ms,
        (cell) => ofThree(cell) && cell.what === what && cell.way.name === 'R',
      ),
      wanted: 1.2,
      atLeast: false,
    })),
    {
      what: 'any call from anywhere, to etcd’s (above 10 ms)',
      value: worst(
        (cell) => median(cell) / at(cell, 'etcd', 0.5),
        (cell) => median(cell) > 10 && (cell.ms.get('etcd')?.length ?? 0) > 0,
      ),
      wanted: 1.1,
      atLeast: false,
    },
  ]
}
