/**
 * Simulates apps that cache a prefix while others change it with settled writes. All of them run the
 * real client through the real edge. The clocks of apps and members drift by 2%. Those of readers also
 * lag, and those of members step. Meanwhile the run injects the usual faults, adds and removes members,
 * changes the cache lifetime, and pauses the writers so that the cluster sleeps.
 *
 * Unless it is marked stale, no read may miss a write that had settled before it started, or be
 * further behind than the bound. Once the faults have ended, refreshes alone must bring every member
 * up to date, and a write must settle again. Once the readers have left, no member may stay warm.
 */
import type { Client, PrefixCache } from '../../../packages/client/src/index.ts'
import {
  MemberAdd,
  MemberList,
  MemberRemove,
  Range,
  SetCacheLifetime,
} from '../../../packages/client/src/rpc.ts'
import { KEEP_WARM_INTERVAL_MS, KEEP_WARM_MS } from '../../../src/limits.ts'
import { regionPoint } from '../../../src/worker/routing/proximity.ts'
import { bytes, text } from '../../harness/encoding.ts'
import { violated } from '../../harness/faults.ts'
import type { SimNode } from '../../harness/node.ts'
import { Prng } from '../../harness/prng.ts'
import { Chaos } from '../chaos.ts'
import type { IsolateWorld } from '../deployment/isolate.ts'
import type { Objects, ObjectsWorld } from '../deployment/objects.ts'
import { VirtualTime } from '../deployment/virtual-time.ts'
import { catchUpClocks, isWarm } from '../keep-warm.ts'
import { limitsOf } from '../real.ts'
import type { RunOptions, RunResult } from '../result.ts'
import { App, FAST_CLOCK, requireClientError, SLOW_CLOCK } from './app.ts'
import { FreshnessChecker, LARGE_STEP_MS } from './freshness.ts'
import { runScenario } from './run.ts'
import { BULK, PREFIX, SettledWrites } from './settled-writes.ts'

const INITIAL_REGIONS = ['wnam', 'weur', 'apac']
const LEARNER_REGION = 'oc'
const REGIONS = [...INITIAL_REGIONS, LEARNER_REGION]
const LIFETIMES_MS = [200, 500, 500, 1000, 2000]
/** More than `Limits.longChanges` in most runs, so that deleting them takes several slices. */
const BULK_KEYS = 30
/** The mean time between two reads of a busy app, in milliseconds. */
const READ_INTERVAL_MS = 4
const RECOVERY_TIMEOUT_MS = 120_000
const COOL_DOWN_MARGIN_MS = 30_000

/** The result of a settled write. */
interface SettledWrite {
  readonly revision: bigint
  readonly unconfirmed?: readonly string[]
}

export function runSettle(options: RunOptions): Promise<RunResult> {
  return runScenario(options, {}, (world) => new Scenario(world))
}

class Scenario {
  readonly objects: Objects
  readonly settled = new SettledWrites()
  /** The settled writes that every member confirmed. Plain serializable reads must see these. */
  private readonly confirmed = new SettledWrites()
  /** The members that the admin has tried to remove. Their plain reads promise nothing. */
  private readonly removed = new Set<bigint>()
  private readonly freshness: FreshnessChecker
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
  private longestLifetimeMs = 0
  /** The virtual time until which only readers are active. */
  private pausedUntil = 0
  private addedMembers = 0
  /** In a calm run no member is cut off, so writes settle soon after each change of the lifetime. */
  private readonly isCalm: boolean
  private isStopped = false
  private running = 0

  constructor(world: ObjectsWorld) {
    const { seed, loop, net, faults, limits } = world
    this.world = world
    this.prng = new Prng(seed, 'course')
    this.isCalm = new Prng(seed, 'no partitions').chance(0.15)
    net.latencyMs = this.prng.pick([1, 1, 5, 40])
    const time = new VirtualTime(loop)
    this.time = time
    this.freshness = new FreshnessChecker(loop, faults)
    this.objects = this.freshness.watchObjects(world, () =>
      this.prng.pick([SLOW_CLOCK, SLOW_CLOCK, FAST_CLOCK]),
    )
    this.isolateWorld = {
      ...{ time, net, faults, prng: new Prng(seed, 'isolates'), limits: limitsOf(limits) },
      jitter: new Prng(seed, 'jitter'),
      loss: 0,
      env: { QUORATE_OPEN: 'true', QUORATE_REGIONS: INITIAL_REGIONS.join() },
      object: (name, region) => this.objects.object(name, region),
      log: ({ event, error }) =>
        time.verify(() => event === 'internal error' && violated(`error at the edge: ${error}`)),
    }
    this.chaos = new Chaos(
      {
        ...{ loop, net, faults, nodes: this.objects.nodes, clients: this.isolateWorld },
        checker: this.objects.cluster('default').checker,
        // `stepClock` keeps within what the promise allows.
        clockJumps: [],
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
      clockLagMs: clockRate === SLOW_CLOCK ? this.world.limits.clockLagMs : 0,
      cf: { latitude, longitude },
      isWorker: prng.chance(0.5),
      hasEarlyTimers: true,
      client: { timeout: 6000 },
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
    this.repeatUnlessPaused(100, () => this.put(admin.q, `${PREFIX}a`))
    this.repeatUnlessPaused(500, () => this.put(writer.q, `${PREFIX}b`))
    this.repeatUnlessPaused(60, () => this.attempt('plain put', writer.q.put(`${PREFIX}c`, '')))
    this.repeatUnlessPaused(1000, () => this.fillAndDelete(writer))
    this.repeatUnlessPaused(this.isCalm ? 300 : 8000, () => this.setLifetime())
    this.repeatUnlessPaused(prng.pick([3000, 8000]), () => this.changeMembers())
    this.repeatUnlessPaused(prng.pick([8000, 60_000]), async () => this.pause())
    this.repeat(8000, async () => prng.pick([...this.readers.values(), writer]).evictIsolate())
    this.repeat(prng.pick([1000, 10_000]), async () =>
      this.stepClock(prng.pick(this.objects.nodes)),
    )
    this.repeat(prng.pick([5, 200]), async () =>
      this.freshness.probe(prng.pick(this.objects.nodes)),
    )
    chaos.start()
    if (seconds > 0) await time.run(seconds * 1000)
    // Most events here are reads from a cache, which cost little.
    else await time.runAtMost(prng.pick([20, 30]) * 1000, 6 * this.world.limits.faultEvents)
    chaos.heal()
    this.isStopped = true
    await time.run(RECOVERY_TIMEOUT_MS, () => this.running === 0)
    if (this.running > 0) violated(`${this.running} calls never finished`)
    await this.eventually('refreshes left a member behind', () => this.refreshAllMembers())
    await this.eventually('no write settled', () => this.put(admin.q, `${PREFIX}a`))
    if (this.world.limits.keepWarm !== 'off') await this.coolDown()
  }

  /** Checks that readers keep the members warm for KEEP_WARM_MS, and that hedges do not. */
  private async coolDown(): Promise<void> {
    const { time, freshness } = this
    const { nodes } = this.objects
    const hedgeFor = async (ms: number): Promise<void> => {
      for (let left = ms; left > 0; left -= KEEP_WARM_INTERVAL_MS) {
        for (const node of nodes) freshness.hedge(node)
        await time.run(KEEP_WARM_INTERVAL_MS)
      }
    }
    catchUpClocks(nodes)
    for (const node of nodes) freshness.probe(node)
    await hedgeFor(KEEP_WARM_MS / 2)
    if (!nodes.some(isWarm)) violated('no member stayed warm for its readers')
    // The last alarm may be late, and the last reader's refresh may have been retried.
    await hedgeFor(KEEP_WARM_MS + COOL_DOWN_MARGIN_MS)
    const warm = nodes.find(isWarm)
    if (warm !== undefined) violated(`${warm.object} stayed warm without readers`)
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

  private repeatUnlessPaused(meanMs: number, step: () => Promise<unknown>): void {
    this.repeat(meanMs, async () => this.world.loop.now < this.pausedUntil || step())
  }

  private pause(): void {
    const { loop, faults, limits } = this.world
    this.pausedUntil = loop.now + this.prng.between(2, 4) * limits.freshMs
    faults.hit('writers paused')
  }

  private stepClock(node: SimNode): void {
    const { prng } = this
    if (prng.chance(0.4)) this.freshness.stepBack(node, prng.float())
    else node.jump(prng.pick([50, 1000, 10_000, -LARGE_STEP_MS]))
  }

  /** Reports whether every member is up to date, using only calls that do not wake the cluster. */
  private async refreshAllMembers(): Promise<boolean> {
    const { nodes } = this.objects
    const inspect = (node: SimNode) => node.incarnation?.member?.inspect()
    const [newest] = nodes
      .flatMap((node) => inspect(node)?.membership ?? [])
      .sort((a, b) => b.version - a.version)
    for (const node of nodes) this.freshness.probe(node)
    const members = nodes.filter((node) => newest?.ids.includes(inspect(node)?.id ?? 0n))
    return members.length >= 3 && members.every((node) => this.freshness.isUpToDate(node))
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
    const { trace, loop } = this.world
    this.calls++
    try {
      const result = await call
      trace.event(loop.now, name, 'app', 200, '')
      this.successes++
      return result
    } catch (error) {
      trace.event(loop.now, name, 'app', 0, requireClientError(error).message)
      return null
    }
  }

  // ---- readers ----

  private startReader(region: string, { q }: App): void {
    const busy = q.cached(PREFIX, { onError() {} })
    // Two requests share this cache, so one can find the other's refresh in progress.
    for (let i = 0; i < 2; i++)
      this.repeat(2 * READ_INTERVAL_MS, () => this.readCache(`the app in ${region}`, busy))
    const quiet = q.cached(
      PREFIX,
      this.prng.chance(0.3) ? { maxStale: 60_000, onError() {} } : { onError() {} },
    )
    this.repeatUnlessPaused(700, () => this.readCache(`the quiet app in ${region}`, quiet))
    this.repeat(700, () => this.readMember(`a serializable read in ${region}`, q))
  }

  private async readCache(reader: string, cache: PrefixCache): Promise<void> {
    const { loop, faults } = this.world
    const [before, startedAt] = [this.settled.current, loop.now]
    const read = await cache.snapshot().catch((error: unknown) => void requireClientError(error))
    if (read === undefined) return
    if (read.stale) return faults.hit('stale read')
    this.settled.check(reader, before, read.entries)
    this.freshness.checkRead(reader, startedAt, read.revision, this.longestLifetimeMs)
  }

  private async readMember(reader: string, q: Client): Promise<void> {
    const before = this.confirmed.current
    const range = { key: bytes(PREFIX), range_end: bytes(`${PREFIX}~`), serializable: true }
    const read = await q
      .call(Range, range)
      .catch((error: unknown) => void requireClientError(error))
    if (read === undefined || this.removed.has(read.header?.member_id ?? 0n)) return
    const entries = read.kvs.map((kv) => [text(kv.key), { revision: kv.mod_revision }] as const)
    this.confirmed.check(reader, before, new Map(entries))
  }

  // ---- writers ----

  /**
   * Runs a settled write. Around it, one app fills a new cache as late as possible and reads it again
   * as early as possible, which leaves only the margins for the clocks.
   */
  private async settle(
    name: string,
    write: Promise<SettledWrite>,
    record: (writes: SettledWrites, revision: bigint) => void,
  ): Promise<boolean> {
    const [region, app] = this.prng.pick([...this.readers])
    const cache = app.q.cached(PREFIX, { onError() {} })
    const read = () => this.time.spawn(() => this.readCache(`a new app in ${region}`, cache))
    read()
    const result = await this.attempt(name, write)
    if (result === null) return false
    record(this.settled, result.revision)
    this.freshness.onSettled(result.revision)
    if (result.unconfirmed?.length === 0) record(this.confirmed, result.revision)
    else this.world.faults.hit('settled without a member')
    read()
    return true
  }

  private put(q: Client, key: string): Promise<boolean> {
    return this.settle(`put ${key}`, q.put(key, 'value', { settle: true }), (writes, revision) => {
      this.world.faults.hit('write settled')
      writes.onPut(key, revision)
    })
  }

  private async fillAndDelete({ q, module: { op } }: App): Promise<void> {
    const puts = Array.from({ length: BULK_KEYS }, (_, i) => op.put(`${BULK}${i}`, 'value'))
    const fill = q.txn().then(...puts)
    if ((await this.attempt('fill', fill.commit())) === null) return
    await this.time.sleep(this.prng.exponential(this.lifetimeMs))
    await this.settle(
      'delete',
      q.delete({ prefix: BULK }, { settle: true }),
      (writes, revision) => {
        this.world.faults.hit('large delete settled')
        writes.onBulkDelete(revision)
      },
    )
  }

  // ---- the admin ----

  private async setLifetime(): Promise<boolean> {
    this.lifetimeMs = this.prng.pick(LIFETIMES_MS)
    this.longestLifetimeMs = Math.max(this.longestLifetimeMs, this.lifetimeMs)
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
    this.removed.add(member.ID)
    if (!(await this.attempt('remove', admin.q.call(MemberRemove, { ID: member.ID })))) return
    world.faults.hit(isCutOff ? 'member removed while cut off' : 'membership changed')
  }

  /** Partitions a member, often for longer than it stays fresh. Apps can still reach it. */
  private cutOff(name: string): void {
    if (this.isCalm) return
    const { net, loop, limits } = this.world
    const links = this.objects.nodes
      .filter(({ object }) => object.split(/[/.]/)[1] === name)
      .flatMap(({ object: own }) =>
        this.objects.nodes.flatMap(({ object }) => [`${own}>${object}`, `${object}>${own}`]),
      )
    for (const link of links) net.blocked.add(link)
    loop.after(3 * (this.lifetimeMs + this.prng.float() * limits.freshMs), () => {
      for (const link of links) net.blocked.delete(link)
    })
  }
}
