/** The nemesis: the kinds of faults, and the scheduler that injects them. */
import { appendFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { Prng } from '../harness/prng.ts'
import { listMembers, post } from './api.ts'
import {
  type Cluster,
  type ClusterUnderTest,
  type Member,
  type MemberUnderTest,
  waitForHealth,
} from './cluster.ts'
import type { LinkFault } from './proxy.ts'

/** How long to wait for a killed member to restart before it may be targeted again. */
const START_MS = 15_000
/** The timeout for a membership change, including retries during other faults. */
const MEMBER_CHANGE_MS = 60_000
const RESPONSE_MS = 5000

export interface FaultKind<C extends ClusterUnderTest = Cluster> {
  readonly name: string
  /**
   * How many members the fault targets. A fault that targets 'all' waits until no other fault is
   * active.
   */
  readonly targets: number | 'all'
  /** The fault's relative frequency. */
  readonly weight: number
  readonly inject: (context: FaultContext<C>) => Promise<void>
  readonly needsShim?: true
  /** The fault does not apply to etcd. */
  readonly isQuorateOnly?: true
  /** The fault destroys data, so it starts only when no other fault is active. */
  readonly losesData?: true
  /** The fault is injected only if --only names it. */
  readonly isOptIn?: true
}

type MemberOf<C extends ClusterUnderTest> = C['members'][number]

export interface FaultContext<C extends ClusterUnderTest = Cluster> {
  readonly cluster: C
  readonly prng: Prng
  readonly targets: readonly MemberOf<C>[]
  readonly others: readonly MemberOf<C>[]
}

const MEAN_INTERVAL_MS = 100
/** Fault durations in milliseconds. An election starts after one to two seconds of silence. */
const SHORT = [50, 600] as const
const LONG = [1800, 3000] as const
/** The probability that a fault may overlap with a fault on another member. */
const OVERLAP_PROBABILITY = 0.4

export const CLOCK_AHEAD = 'clock ahead'
const CLOCK_MS = [50, 1000, 10_000, 3_600_000] as const

export const FAULT_KINDS: readonly FaultKind[] = [
  { name: 'kill one', targets: 1, weight: 3, inject: kill },
  { name: 'kill two', targets: 2, weight: 1, inject: kill },
  { name: 'kill all', targets: 'all', weight: 1, inject: kill },
  { name: 'kill workerd', targets: 1, weight: 2, inject: killRuntime, isQuorateOnly: true },
  { name: 'stop one', targets: 1, weight: 1, inject: stop },
  { name: 'short pause', targets: 1, weight: 8, inject: (context) => pause(context, SHORT) },
  { name: 'long pause', targets: 1, weight: 1, inject: (context) => pause(context, LONG) },
  {
    name: 'partition',
    targets: 1,
    weight: 3,
    inject: (context) => degradeLinks(context, { isCut: true }),
  },
  { name: 'one-way partition', targets: 1, weight: 3, inject: partitionOneWay },
  { name: 'slow network', targets: 1, weight: 3, inject: slow },
  { name: 'packet loss', targets: 1, weight: 3, inject: lossy },
  { name: 'replace one', targets: 1, weight: 1, inject: replace, losesData: true },
  {
    name: CLOCK_AHEAD,
    targets: 1,
    weight: 1,
    inject: (context) => clock(context, 1),
    needsShim: true,
  },
  {
    name: 'clock back',
    targets: 1,
    weight: 1,
    inject: (context) => clock(context, -1),
    needsShim: true,
  },
  { name: 'disk full', targets: 1, weight: 2, inject: fullDisk, needsShim: true },
]

function lossy(context: FaultContext): Promise<void> {
  // Packet loss gets its own PRNG stream. The number of packets varies between runs, and would
  // otherwise change the fault's other random choices.
  const packets = new Prng(BigInt(context.prng.u32()), 'packets')
  return degradeLinks(context, { isLost: () => packets.chance(0.2) })
}

async function kill({ targets, prng }: FaultContext): Promise<void> {
  await Promise.all(
    targets.map(async (member) => {
      await member.kill()
      await sleep(prng.exponential(200))
      member.start()
      await waitUntilHealthy(member)
    }),
  )
}

async function killRuntime({ targets }: FaultContext): Promise<void> {
  for (const member of targets) {
    member.killRuntime()
    await waitUntilHealthy(member)
  }
}

/** Restarts the targets gracefully, as an upgrade would. */
async function stop({ targets }: FaultContext): Promise<void> {
  for (const member of targets) {
    await member.stop()
    member.start()
    await waitUntilHealthy(member)
  }
}

/** Simulates a lost disk: removes the member from the cluster and adds it back as a new member. */
async function replace({ targets, others }: FaultContext): Promise<void> {
  for (const member of targets) {
    await member.kill()
    await retryOnAnyMember(others, async (endpoint) => {
      const ID = (await listMembers(endpoint, RESPONSE_MS)).get(member.peerURL)
      if (ID !== undefined) await post(endpoint, '/v3/cluster/member/remove', { ID }, RESPONSE_MS)
    })
    member.wipe()
    await retryOnAnyMember(others, async (endpoint) => {
      const isMember = (await listMembers(endpoint, RESPONSE_MS)).has(member.peerURL)
      const body = { peerURLs: [member.peerURL] }
      if (!isMember) await post(endpoint, '/v3/cluster/member/add', body, RESPONSE_MS)
    })
    member.start()
    await waitUntilHealthy(member)
  }
}

/** Tries the members in turn until the call succeeds, since other faults may be active. */
async function retryOnAnyMember(
  members: readonly Member[],
  call: (endpoint: string) => Promise<void>,
): Promise<void> {
  const end = performance.now() + MEMBER_CHANGE_MS
  for (let i = 0; ; i++) {
    try {
      return await call(members[i % members.length]?.url ?? '')
    } catch (error) {
      if (performance.now() > end) throw error
      await sleep(100)
    }
  }
}

export async function waitUntilHealthy(member: MemberUnderTest): Promise<void> {
  await waitForHealth([member], START_MS)
}

async function pause({ targets, prng }: FaultContext, [min, max]: readonly [number, number]) {
  for (const member of targets) member.signal('SIGSTOP')
  await sleep(prng.between(min, max))
  for (const member of targets) member.signal('SIGCONT')
}

/** Draws a fault duration that is usually too short to trigger an election. */
export function drawDuration(prng: Prng): number {
  return prng.chance(0.7) ? prng.between(...SHORT) : prng.between(...LONG)
}

type Pair = readonly [from: string, to: string]

async function degradeLinks(
  context: FaultContext,
  fault: LinkFault,
  pairs = bothDirections(context),
): Promise<void> {
  const { cluster, prng } = context
  const ms = drawDuration(prng)
  cluster.proxy.set(pairs, fault, prng.chance(0.3))
  await sleep(ms)
  cluster.proxy.set(pairs, null, prng.chance(0.3))
}

function outbound({ targets, others }: FaultContext): Pair[] {
  return targets.flatMap((target) => others.map((other): Pair => [target.name, other.name]))
}

function inbound(context: FaultContext): Pair[] {
  return outbound(context).map(([from, to]): Pair => [to, from])
}

function bothDirections(context: FaultContext): Pair[] {
  return [...outbound(context), ...inbound(context)]
}

function partitionOneWay(context: FaultContext): Promise<void> {
  const pairs = context.prng.chance(0.5) ? outbound(context) : inbound(context)
  return degradeLinks(context, { isCut: true }, pairs)
}

function slow(context: FaultContext): Promise<void> {
  return degradeLinks(context, { delay: context.prng.pick([30, 150, 500]) })
}

/** Skews the targets' clocks permanently. */
async function clock({ targets, prng }: FaultContext, sign: 1 | -1): Promise<void> {
  const ms = prng.pick(CLOCK_MS)
  for (const member of targets) member.moveClock(sign * ms)
}

async function fullDisk({ targets, prng }: FaultContext): Promise<void> {
  for (const member of targets) member.setDiskFull(true)
  await sleep(drawDuration(prng))
  for (const member of targets) member.setDiskFull(false)
}

/** A record of an injected fault. */
export interface Fault {
  readonly kind: string
  readonly begin: number
  readonly end: number
}

/** Injects faults and tracks which members are affected. */
export class Nemesis<C extends ClusterUnderTest> {
  readonly done: Fault[] = []
  readonly violations: string[] = []
  readonly #cluster: C
  readonly #kinds: readonly FaultKind<C>[]
  readonly #seed: string
  readonly #busy = new Set<MemberUnderTest>()
  readonly #running = new Set<Promise<void>>()

  constructor(cluster: C, kinds: readonly FaultKind<C>[], seed: string) {
    this.#kinds = new Prng(BigInt(seed), 'kinds').shuffle(kinds)
    this.#cluster = cluster
    this.#seed = seed
  }

  /** Starts fault number `n` as soon as enough members are unaffected by other faults. */
  async next(n: number): Promise<void> {
    const { members } = this.#cluster
    const prng = new Prng(BigInt(this.#seed), `fault ${n}`)
    await sleep(prng.exponential(MEAN_INTERVAL_MS))
    const weighted = this.#kinds.flatMap((kind) => Array.from({ length: kind.weight }, () => kind))
    // A run starts with one fault of each kind, so that a short run misses none.
    const kind = this.#kinds[n] ?? prng.pick(weighted)
    const { hasShim, name } = this.#cluster.program
    if ((kind.needsShim && !hasShim) || (kind.isQuorateOnly && name === 'etcd')) return
    const count = kind.targets === 'all' ? members.length : kind.targets
    const free = () => members.filter((member) => !this.#busy.has(member))
    const isExclusive = !prng.chance(OVERLAP_PROBABILITY) || kind.losesData === true
    while (free().length < count || (isExclusive && this.#busy.size > 0))
      await Promise.race(this.#running)
    const targets = prng.shuffle(free()).slice(0, count)
    for (const member of targets) this.#busy.add(member)
    const injection = this.#inject(kind, targets, prng)
    this.#running.add(injection)
    void injection.finally(() => {
      this.#running.delete(injection)
      for (const member of targets) this.#busy.delete(member)
    })
  }

  /** Appends a line to faults.log, next to the members' logs, for debugging. */
  #log(...words: string[]): void {
    const line = [new Date().toISOString(), ...words].join(' ')
    appendFileSync(join(this.#cluster.dir, 'faults.log'), `${line}\n`)
  }

  async #inject(
    { name, inject }: FaultKind<C>,
    targets: readonly MemberOf<C>[],
    prng: Prng,
  ): Promise<void> {
    const begin = performance.now()
    const names = targets.map((member) => member.name).join()
    this.#log(name, names)
    const others = this.#cluster.members.filter((member) => !targets.includes(member))
    try {
      await inject({ cluster: this.#cluster, prng, targets, others })
    } catch (error) {
      this.violations.push(`${name}: the cluster did not recover: ${error}`)
    }
    this.#log('  ended:', name, names)
    this.done.push({ kind: name, begin, end: performance.now() })
  }

  /** Waits until all active faults have ended. */
  async end(): Promise<void> {
    await Promise.all(this.#running)
  }
}
