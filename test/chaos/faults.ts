/** What is done to the members, each kind in a few lines. */
import { appendFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { Prng } from '../harness/prng.ts'
import { membersOf, post } from './api.ts'
import type { Cluster, Member } from './cluster.ts'
import type { Weather } from './wire.ts'

/** How long one that was killed is left alone to start. */
const START_MS = 15_000
/** How long a cluster may take to change its members, whatever else happens to it. */
const PERSUADE_MS = 60_000
const RESPONSE_MS = 5000

export interface Kind {
  readonly name: string
  /** How many members it needs for itself; 'all': it waits until nothing else is wrong. */
  readonly victims: number | 'all'
  /** How often it comes, beside the others. */
  readonly weight: number
  readonly harm: (world: World) => Promise<void>
  readonly needsShim?: true
  /** There is no such thing in an etcd. */
  readonly isOurs?: true
  /** What it takes does not come back by itself: nobody may be harmed when it begins. */
  readonly isLoss?: true
}

interface World {
  readonly cluster: Cluster
  readonly prng: Prng
  readonly victims: readonly Member[]
  readonly others: readonly Member[]
}

const BETWEEN_MS = 100
/** An election begins after one to two seconds of silence. */
const SHORT = [50, 600] as const
const LONG = [1800, 3000] as const
/** How often one member more may be harmed while another is. */
const TWICE = 0.4

export const CLOCK_AHEAD = 'clock ahead'
const CLOCK_MS = [50, 1000, 10_000, 3_600_000] as const

export const KINDS: readonly Kind[] = [
  { name: 'kill one', victims: 1, weight: 3, harm: kill },
  { name: 'kill two', victims: 2, weight: 1, harm: kill },
  { name: 'kill all', victims: 'all', weight: 1, harm: kill },
  { name: 'kill workerd', victims: 1, weight: 2, harm: killRuntime, isOurs: true },
  { name: 'stop one', victims: 1, weight: 1, harm: stop },
  { name: 'short pause', victims: 1, weight: 8, harm: (world) => pause(world, SHORT) },
  { name: 'long pause', victims: 1, weight: 1, harm: (world) => pause(world, LONG) },
  { name: 'cut off', victims: 1, weight: 3, harm: (world) => weather(world, { isCut: true }) },
  { name: 'cut one way', victims: 1, weight: 3, harm: oneWay },
  { name: 'slow wire', victims: 1, weight: 3, harm: slow },
  { name: 'lossy wire', victims: 1, weight: 3, harm: lossy },
  { name: 'replace one', victims: 1, weight: 1, harm: replace, isLoss: true },
  { name: CLOCK_AHEAD, victims: 1, weight: 1, harm: (world) => clock(world, 1), needsShim: true },
  { name: 'clock back', victims: 1, weight: 1, harm: (world) => clock(world, -1), needsShim: true },
  { name: 'disk full', victims: 1, weight: 2, harm: fullDisk, needsShim: true },
]

function lossy(world: World): Promise<void> {
  // A stream of its own: the number of packets varies, and must not shift the fault's other draws.
  const packets = new Prng(BigInt(world.prng.u32()), 'packets')
  return weather(world, { isLost: () => packets.chance(0.2) })
}

async function kill({ victims, prng }: World): Promise<void> {
  await Promise.all(
    victims.map(async (member) => {
      await member.kill()
      await sleep(prng.exponential(200))
      member.start()
      await getsWell(member)
    }),
  )
}

async function killRuntime({ victims }: World): Promise<void> {
  for (const member of victims) {
    member.killRuntime()
    await getsWell(member)
  }
}

/** As for an upgrade. */
async function stop({ victims }: World): Promise<void> {
  for (const member of victims) {
    await member.stop()
    member.start()
    await getsWell(member)
  }
}

/** The disk of one is lost: it is taken out of the cluster and added as a new member. */
async function replace({ victims, others }: World): Promise<void> {
  for (const member of victims) {
    await member.kill()
    await persuade(others, async (door) => {
      const ID = (await membersOf(door, RESPONSE_MS)).get(member.peerURL)
      if (ID !== undefined) await post(door, '/v3/cluster/member/remove', { ID }, RESPONSE_MS)
    })
    member.wipe()
    await persuade(others, async (door) => {
      const isThere = (await membersOf(door, RESPONSE_MS)).has(member.peerURL)
      const body = { peerURLs: [member.peerURL] }
      if (!isThere) await post(door, '/v3/cluster/member/add', body, RESPONSE_MS)
    })
    member.start()
    await getsWell(member)
  }
}

/** Asks one after the other until it is done: others may be harmed meanwhile. */
async function persuade(
  members: readonly Member[],
  ask: (door: string) => Promise<void>,
): Promise<void> {
  const end = performance.now() + PERSUADE_MS
  for (let i = 0; ; i++) {
    try {
      return await ask(members[i % members.length]?.url ?? '')
    } catch (error) {
      if (performance.now() > end) throw error
      await sleep(100)
    }
  }
}

async function getsWell(member: Member): Promise<void> {
  const end = performance.now() + START_MS
  while (!(await member.isWell(1000)) && performance.now() < end) await sleep(50)
}

async function pause({ victims, prng }: World, [least, most]: readonly [number, number]) {
  for (const member of victims) member.signal('SIGSTOP')
  await sleep(prng.between(least, most))
  for (const member of victims) member.signal('SIGCONT')
}

/** Mostly too short for an election. */
function durationOf(prng: Prng): number {
  return prng.chance(0.7) ? prng.between(...SHORT) : prng.between(...LONG)
}

type Pair = readonly [from: string, to: string]

async function weather(world: World, weather: Weather, pairs = bothWays(world)): Promise<void> {
  const { cluster, prng } = world
  const ms = durationOf(prng)
  cluster.wire.set(pairs, weather, prng.chance(0.3))
  await sleep(ms)
  cluster.wire.set(pairs, null, prng.chance(0.3))
}

function outwards({ victims, others }: World): Pair[] {
  return victims.flatMap((one) => others.map((other): Pair => [one.name, other.name]))
}

function inwards(world: World): Pair[] {
  return outwards(world).map(([from, to]): Pair => [to, from])
}

function bothWays(world: World): Pair[] {
  return [...outwards(world), ...inwards(world)]
}

function oneWay(world: World): Promise<void> {
  const pairs = world.prng.chance(0.5) ? outwards(world) : inwards(world)
  return weather(world, { isCut: true }, pairs)
}

function slow(world: World): Promise<void> {
  return weather(world, { delay: world.prng.pick([30, 150, 500]) })
}

/** It stays wrong from then on. */
async function clock({ victims, prng }: World, sign: 1 | -1): Promise<void> {
  const ms = prng.pick(CLOCK_MS)
  for (const member of victims) member.moveClock(sign * ms)
}

async function fullDisk({ victims, prng }: World): Promise<void> {
  for (const member of victims) member.setDiskFull(true)
  await sleep(durationOf(prng))
  for (const member of victims) member.setDiskFull(false)
}

/** What was wrong, and when. */
export interface Fault {
  readonly kind: string
  readonly begin: number
  readonly end: number
}

/** Guards who is harmed at the moment. */
export class Faults {
  readonly done: Fault[] = []
  readonly violations: string[] = []
  readonly #cluster: Cluster
  readonly #kinds: readonly Kind[]
  readonly #seed: string
  readonly #busy = new Set<Member>()
  readonly #running = new Set<Promise<void>>()

  constructor(cluster: Cluster, kinds: readonly Kind[], seed: string) {
    this.#kinds = kinds
    this.#cluster = cluster
    this.#seed = seed
  }

  /** Begins the n-th of all, as soon as there is somebody to harm. */
  async next(n: number): Promise<void> {
    const { members } = this.#cluster
    const prng = new Prng(BigInt(this.#seed), `fault ${n}`)
    await sleep(prng.exponential(BETWEEN_MS))
    const bag = this.#kinds.flatMap((kind) => Array.from({ length: kind.weight }, () => kind))
    const kind = prng.pick(bag)
    const { hasShim, name } = this.#cluster.program
    if ((kind.needsShim && !hasShim) || (kind.isOurs && name === 'etcd')) return
    const count = kind.victims === 'all' ? members.length : kind.victims
    const free = () => members.filter((member) => !this.#busy.has(member))
    const isAlone = !prng.chance(TWICE) || kind.isLoss === true
    while (free().length < count || (isAlone && this.#busy.size > 0))
      await Promise.race(this.#running)
    const victims = prng.shuffle(free()).slice(0, count)
    for (const member of victims) this.#busy.add(member)
    const harm = this.#harm(kind, victims, prng)
    this.#running.add(harm)
    void harm.finally(() => {
      this.#running.delete(harm)
      for (const member of victims) this.#busy.delete(member)
    })
  }

  /** For who looks into what went wrong, beside what members logged. */
  #note(...what: string[]): void {
    const line = [new Date().toISOString(), ...what].join(' ')
    appendFileSync(join(this.#cluster.dir, 'faults.log'), `${line}\n`)
  }

  async #harm({ name, harm }: Kind, victims: readonly Member[], prng: Prng): Promise<void> {
    const begin = performance.now()
    const names = victims.map((member) => member.name).join()
    this.#note(name, names)
    const others = this.#cluster.members.filter((member) => !victims.includes(member))
    try {
      await harm({ cluster: this.#cluster, prng, victims, others })
    } catch (error) {
      this.violations.push(`${name}: it does not get well: ${error}`)
    }
    this.#note('  over:', name, names)
    this.done.push({ kind: name, begin, end: performance.now() })
  }

  /** Waits until nobody is harmed any more. */
  async end(): Promise<void> {
    await Promise.all(this.#running)
  }
}
