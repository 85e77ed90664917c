/** The nemesis: the kinds of faults, and the scheduler that injects them. */
import { appendFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { Prng } from '../harness/prng.ts'
import { membersOf, post } from './api.ts'
import type { Cluster, Member } from './cluster.ts'
import type { Weather } from './wire.ts'

/** How long to wait for a killed member to restart before it may be targeted again. */
const START_MS = 15_000
/** The timeout for a membership change, including retries during other faults. */
const PERSUADE_MS = 60_000
const RESPONSE_MS = 5000

export interface Kind {
  readonly name: string
  /** How many members the fault targets. With 'all', it waits until no other fault is active. */
  readonly victims: number | 'all'
  /** The fault's relative frequency. */
  readonly weight: number
  readonly harm: (world: World) => Promise<void>
  readonly needsShim?: true
  /** The fault does not apply to etcd. */
  readonly isOurs?: true
  /** The fault destroys data, so it starts only when no other fault is active. */
  readonly isLoss?: true
}

interface World {
  readonly cluster: Cluster
  readonly prng: Prng
  readonly victims: readonly Member[]
  readonly others: readonly Member[]
}

const BETWEEN_MS = 100
/** Fault durations in milliseconds. An election starts after one to two seconds of silence. */
const SHORT = [50, 600] as const
const LONG = [1800, 3000] as const
/** The probability that a fault may overlap with a fault on another member. */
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
  {
    name: 'partition',
    victims: 1,
    weight: 3,
    harm: (world) => degradeLinks(world, { isCut: true }),
  },
  { name: 'one-way partition', victims: 1, weight: 3, harm: oneWay },
  { name: 'slow network', victims: 1, weight: 3, harm: slow },
  { name: 'packet loss', victims: 1, weight: 3, harm: lossy },
  { name: 'replace one', victims: 1, weight: 1, harm: replace, isLoss: true },
  { name: CLOCK_AHEAD, victims: 1, weight: 1, harm: (world) => clock(world, 1), needsShim: true },
  { name: 'clock back', victims: 1, weight: 1, harm: (world) => clock(world, -1), needsShim: true },
  { name: 'disk full', victims: 1, weight: 2, harm: fullDisk, needsShim: true },
]

function lossy(world: World): Promise<void> {
  // Use a separate PRNG stream: the packet count varies and must not shift the fault's other draws.
  const packets = new Prng(BigInt(world.prng.u32()), 'packets')
  return degradeLinks(world, { isLost: () => packets.chance(0.2) })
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

/** Restarts the targets gracefully, as an upgrade would. */
async function stop({ victims }: World): Promise<void> {
  for (const member of victims) {
    await member.stop()
    member.start()
    await getsWell(member)
  }
}

/** Simulates a lost disk: removes the member from the cluster and adds it back as a new member. */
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

/** Tries the members in turn until the call succeeds, since other faults may be active. */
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

/** Draws a fault duration that is usually too short to trigger an election. */
function durationOf(prng: Prng): number {
  return prng.chance(0.7) ? prng.between(...SHORT) : prng.between(...LONG)
}

type Pair = readonly [from: string, to: string]

async function degradeLinks(
  world: World,
  weather: Weather,
  pairs = bothWays(world),
): Promise<void> {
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
  return degradeLinks(world, { isCut: true }, pairs)
}

function slow(world: World): Promise<void> {
  return degradeLinks(world, { delay: world.prng.pick([30, 150, 500]) })
}

/** Skews the targets' clocks permanently. */
async function clock({ victims, prng }: World, sign: 1 | -1): Promise<void> {
  const ms = prng.pick(CLOCK_MS)
  for (const member of victims) member.moveClock(sign * ms)
}

async function fullDisk({ victims, prng }: World): Promise<void> {
  for (const member of victims) member.setDiskFull(true)
  await sleep(durationOf(prng))
  for (const member of victims) member.setDiskFull(false)
}

/** A record of an injected fault. */
export interface Fault {
  readonly kind: string
  readonly begin: number
  readonly end: number
}

/** Injects faults and tracks which members are affected. */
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

  /** Starts fault number `n` as soon as enough members are unaffected by other faults. */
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

  /** Appends a line to faults.log, next to the members' logs, for debugging. */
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
      this.violations.push(`${name}: the cluster did not recover: ${error}`)
    }
    this.#note('  ended:', name, names)
    this.done.push({ kind: name, begin, end: performance.now() })
  }

  /** Waits until all active faults have ended. */
  async end(): Promise<void> {
    await Promise.all(this.#running)
  }
}
