/**
 * Simulates apps that cache a prefix while others change it with settled writes. All of them run the
 * real client through the real edge, on clocks that drift by 2%. Meanwhile the run injects the usual
 * faults, adds and removes members, and changes the cache lifetime.
 *
 * No read may miss a write that had settled before it started. Once the faults have ended, a write
 * must settle again.
 */
import type { Client, Entry, PrefixCache } from '../../../packages/client/src/index.ts'
import {
  MemberAdd,
  MemberList,
  MemberRemove,
  SetCacheLifetime,
} from '../../../packages/client/src/rpc.ts'
import { regionPoint } from '../../../src/worker/routing/proximity.ts'
import { FaultCounts, violated } from '../../harness/faults.ts'
import { Loop } from '../../harness/loop.ts'
import { Network } from '../../harness/network.ts'
import { Prng } from '../../harness/prng.ts'
import { Trace } from '../../harness/trace.ts'
import { Chaos } from '../chaos.ts'
import type { IsolateWorld } from '../deployment/isolate.ts'
import { Objects, type ObjectsWorld } from '../deployment/objects.ts'
import { VirtualTime } from '../deployment/virtual-time.ts'
import { drawLimits } from '../limits.ts'
import { limitsOf } from '../real.ts'
import { describeFailure, type RunOptions, type RunResult } from '../result.ts'
import { App } from './app.ts'
import { BULK, PREFIX, SettledWrites } from './settled-writes.ts'

const INITIAL_REGIONS = ['wnam', 'weur', 'apac']
const LEARNER_REGION = 'oc'
const REGIONS = [...INITIAL_REGIONS, LEARNER_REGION]
const LIFETIMES_MS = [200, 500, 500, 1000, 2000]
const [SLOW_CLOCK, FAST_CLOCK] = [0.98, 1.02]
/** More than `Limits.longChanges` in most runs, so that deleting them takes several slices. */
const BULK_KEYS = 30
/** The mean time between two reads of a busy app, in milliseconds. */
const READ_INTERVAL_MS = 4
const RECOVERY_TIMEOUT_MS = 120_000

/** About one seed in 20 simulates settled writes. */
export function isSettleSeed(seed: bigint): boolean {
  return new Prng(seed, 'settle').chance(0.06)
}

export async function runSettle(options: RunOptions): Promise<RunResult> {
  const { seed, createMember } = options
  const loop = new Loop()
  const faults = new FaultCounts()
  const trace = new Trace(options.print)
  // Settling requires the newest format.
  const limits = { ...drawLimits(new Prng(seed, 'shape'), seed), oldCodeIncarnations: 0 }
  options.applyLimits(limits)
  const net = new Network(loop, new Prng(seed, 'network'), faults, trace)
  const scenario = new Scenario({ seed, loop, net, faults, trace, limits, createMember })
  let failure: string | null = null
  try {
    await scenario.run(options.seconds)
  } catch (error) {
    failure = describeFailure(error)
  } finally {
    for (const { disk } of scenario.objects.nodes) disk.dispose()
  }
  const { lastCommit, elections, hashesCompared } = scenario.objects.cluster('default').checker
  return {
    ...{ seed, failure, hash: trace.hash, steps: loop.steps, virtualMs: loop.now, faults },
    ops: scenario.calls,
    completed: scenario.successes,
    unknown: scenario.calls - scenario.successes,
    ...{ committed: lastCommit, elections, hashesCompared },
    ...{ undecided: 0, leasesExpired: 0, watchEvents: 0 },
    settledReads: scenario.settled.checked,
    oneRound: limits.oneRound !== 'none',
  }
}

class Scenario {
  readonly objects: Objects
  readonly settled = new SettledWrites()
  /** The number of calls other than reads, and how many of them succeeded. */
  calls = 0
  successes = 0
  private readonly world: ObjectsWorld
  private readonly prng: Prng
  private readonly time: VirtualTime
  private readonly isolateWorld: IsolateWorld
  private readonly chaos: Chaos
  /** One reading app in each region. */
  private readonly readers: ReadonlyMap<string, App>
  private readonly admin: App
  /** The lifetime that the admin last requested. It only scales delays. */
  private lifetimeMs = 0
  private addedMembers = 0
  private isStopped = false
  private running = 0

  constructor(world: ObjectsWorld) {
    const { seed, loop, net, faults, limits } = world
    this.world = world
    this.prng = new Prng(seed, 'course')
    net.latencyMs = this.prng.pick([1, 1, 5, 40])
    const time = new VirtualTime(loop)
    this.time = time
    this.objects = new Objects(world)
    this.isolateWorld = {
      ...{ time, net, faults, prng: new Prng(seed, 'isolates'), limits: limitsOf(limits) },
      jitter: new Prng(seed, 'jitter'),
      loss: 0,
      reportsMembers: true,
      env: { QUORATE_OPEN: 'true', QUORATE_REGIONS: INITIAL_REGIONS.join() },
      object: (name, region) => this.objects.object(name, region),
      log: ({ event, error }) =>
        time.verify(() => event === 'internal error' && violated(`error at the edge: ${error}`)),
    }
    this.chaos = new Chaos(
      {
        ...{ loop, net, faults, nodes: this.objects.nodes, clients: this.isolateWorld },
        checker: this.objects.cluster('default').checker,
        clockJumps: [50, 1000, 10_000],
      },
      new Prng(seed, 'chaos'),
    )
    this.readers = new Map(REGIONS.map((region) => [region, this.app(region, SLOW_CLOCK, 0.2)]))
    this.admin = this.app('wnam', FAST_CLOCK, 0)
  }

  /** `delayChance` is the probability that a response takes up to two lifetimes to arrive. */
  private app(region: string, clockRate: number, delayChance: number): App {
    const prng = new Prng(this.world.seed, `app ${region} ${clockRate}`)
    const [latitude, longitude] = regionPoint(region)?.map(String) ?? []
    return new App(this.isolateWorld, prng, {
      clockRate,
      cf: { latitude, longitude },
      isWorker: prng.chance(0.5),
      responseDelayMs: () => (prng.chance(delayChance) ? 2 * prng.float() * this.lifetimeMs : 0),
    })
  }

  async run(seconds: number): Promise<void> {
    const { time, prng, chaos, admin } = this
    await this.eventually('could not create the cluster', () => admin.createCluster())
    await this.eventually('could not set the lifetime', () => this.setLifetime())
    await this.eventually('could not add a learner', () => this.add(true))
    for (const [region, app] of this.readers) this.startReader(region, app)
    const writer = this.app('weur', FAST_CLOCK, 0)
    this.repeat(100, () => this.put(admin.q, `${PREFIX}a`))
    this.repeat(500, () => this.put(writer.q, `${PREFIX}b`))
    this.repeat(1000, () => this.fillAndDelete(writer))
    this.repeat(8000, () => this.setLifetime())
    this.repeat(prng.pick([3000, 8000]), () => this.changeMembers())
    this.repeat(8000, async () => prng.pick([...this.readers.values(), writer]).evictIsolate())
    chaos.start()
    await time.run((seconds || prng.pick([20, 30])) * 1000)
    chaos.heal()
    this.isStopped = true
    await time.run(RECOVERY_TIMEOUT_MS, () => this.running === 0)
    if (this.running > 0) violated(`${this.running} calls never finished`)
    await this.eventually('no write settled', () => this.put(admin.q, `${PREFIX}a`))
  }

  /** Repeats `step` until the run stops, after pauses with a mean of `meanMs`. */
  private repeat(meanMs: number, step: () => Promise<unknown>): void {
    const { time, prng } = this
    time.spawn(async () => {
      for (;;) {
        await time.sleep(prng.exponential(meanMs))
        if (this.isStopped) return
        this.running++
        await step()
        this.running--
      }
    })
  }

  /** Retries `attempt`, which must succeed within a time limit because no faults are active. */
  private async eventually(failure: string, attempt: () => Promise<unknown>): Promise<void> {
    const { time } = this
    let done = false
    time.spawn(async () => {
      while (!(await attempt())) await time.sleep(500)
      done = true
    })
    await time.run(RECOVERY_TIMEOUT_MS, () => done)
    if (!done) violated(`${failure} within ${RECOVERY_TIMEOUT_MS / 1000} s without faults`)
  }

  /** Returns the result of a call, or null if it failed. */
  private async attempt<T>(name: string, call: Promise<T>): Promise<T | null> {
    const { trace, loop, faults } = this.world
    this.calls++
    try {
      const result = await call
      trace.event(loop.now, name, 'app', 200, '')
      this.successes++
      return result
    } catch (error) {
      const { message, missing } = requireClientError(error)
      trace.event(loop.now, name, 'app', 0, message)
      if (missing?.length) faults.hit('settling missed a member')
      return null
    }
  }

  // ---- readers ----

  private startReader(region: string, { q }: App): void {
    const busy = q.cached(PREFIX, { onError() {} })
    // Two requests share this cache, so one can find the other's refresh in progress.
    for (let i = 0; i < 2; i++)
      this.repeat(2 * READ_INTERVAL_MS, () => this.readCache(`the app in ${region}`, busy))
    const quiet = q.cached(PREFIX, this.prng.chance(0.3) ? { maxStale: 60_000 } : { onError() {} })
    this.repeat(700, () => this.readCache(`the quiet app in ${region}`, quiet))
    this.repeat(700, () =>
      this.read(`a serializable read in ${region}`, async () => {
        const entries = await q.getAll({ prefix: PREFIX }, { consistency: 'serializable' })
        return new Map(entries.map((entry) => [entry.key, entry]))
      }),
    )
  }

  private readCache(reader: string, cache: PrefixCache): Promise<void> {
    return this.read(reader, async () => {
      const { entries, stale } = await cache.snapshot()
      return stale ? null : entries
    })
  }

  private async read(
    reader: string,
    read: () => Promise<ReadonlyMap<string, Entry> | null>,
  ): Promise<void> {
    const before = this.settled.current
    const entries = await read().catch((error: unknown) => void requireClientError(error))
    if (entries) this.settled.check(reader, before, entries)
  }

  // ---- writers ----

  /**
   * Runs a settled write. Around it, one app fills a new cache as late as possible and reads it again
   * as early as possible, which leaves only the margin for clock drift.
   */
  private async settle(
    name: string,
    write: Promise<{ readonly revision: bigint }>,
    record: (revision: bigint) => void,
  ): Promise<boolean> {
    const [region, app] = this.prng.pick([...this.readers])
    const cache = app.q.cached(PREFIX, { onError() {} })
    const read = () => this.time.spawn(() => this.readCache(`a new app in ${region}`, cache))
    read()
    const result = await this.attempt(name, write)
    if (result === null) return false
    record(result.revision)
    read()
    return true
  }

  private put(q: Client, key: string): Promise<boolean> {
    return this.settle(`put ${key}`, q.put(key, 'value', { settle: true }), (revision) => {
      this.world.faults.hit('write settled')
      this.settled.onPut(key, revision)
    })
  }

  private async fillAndDelete({ q, module: { op } }: App): Promise<void> {
    const puts = Array.from({ length: BULK_KEYS }, (_, i) => op.put(`${BULK}${i}`, 'value'))
    const fill = q.txn().then(...puts)
    if ((await this.attempt('fill', fill.commit())) === null) return
    await this.time.sleep(this.prng.exponential(this.lifetimeMs))
    await this.settle('delete', q.delete({ prefix: BULK }, { settle: true }), (revision) => {
      this.world.faults.hit('large delete settled')
      this.settled.onBulkDelete(revision)
    })
  }

  // ---- the admin ----

  private async setLifetime(): Promise<boolean> {
    this.lifetimeMs = this.prng.pick(LIFETIMES_MS)
    const request = { lifetime_ms: this.lifetimeMs }
    const call = this.admin.q.call(SetCacheLifetime, request, { timeout: 30_000 })
    if ((await this.attempt(`set the lifetime to ${this.lifetimeMs}`, call)) === null) return false
    this.world.faults.hit('cache lifetime changed')
    return true
  }

  private add(isLearner: boolean): Promise<unknown> {
    const region = isLearner ? LEARNER_REGION : this.prng.pick(REGIONS)
    const peerURLs = [`http://added${++this.addedMembers}.${region}:2380`]
    return this.attempt('add a member', this.admin.q.call(MemberAdd, { peerURLs, isLearner }))
  }

  /** Adds a member, or cuts one off from its peers and possibly removes it. */
  private async changeMembers(): Promise<void> {
    const { prng, admin, world } = this
    const list = await this.attempt(
      'list members',
      admin.q.call(MemberList, { linearizable: true }),
    )
    if (list === null) return
    const learner = list.members.find(({ isLearner }) => isLearner)
    const voters = list.members.filter(({ isLearner }) => !isLearner)
    if (learner === undefined || (voters.length < 4 && prng.chance(0.3))) {
      await this.add(learner === undefined)
      return
    }
    const member = voters.length > 3 && prng.chance(0.5) ? prng.pick(voters) : learner
    const isCutOff = prng.chance(0.8)
    if (isCutOff) this.cutOff(member.name)
    if (isCutOff && member === learner) world.faults.hit('learner cut off')
    if (prng.chance(0.5)) return
    if (!(await this.attempt('remove', admin.q.call(MemberRemove, { ID: member.ID })))) return
    world.faults.hit(isCutOff ? 'member removed while cut off' : 'membership changed')
  }

  /** Partitions a member for a few lifetimes. Apps can still reach it. */
  private cutOff(name: string): void {
    const { net, loop } = this.world
    const objects = this.objects.nodes.map(({ object }) => object)
    const links = objects
      .filter((object) => object.split(/[/.]/)[1] === name)
      .flatMap((own) => objects.flatMap((other) => [`${own}>${other}`, `${other}>${own}`]))
    for (const link of links) net.blocked.add(link)
    loop.after(1000 + 3 * this.lifetimeMs, () => {
      for (const link of links) net.blocked.delete(link)
    })
  }
}

/** Rethrows anything but a QuorateError. Each app has its own copy of that class. */
function requireClientError(error: unknown): Error & { readonly missing?: readonly string[] } {
  if (error instanceof Error && 'outcome' in error) return error
  throw error
}
