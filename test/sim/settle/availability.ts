/**
 * Checks that cached reads are fresh whenever the promise requires it. Unlike scenario.ts, this runs
 * with the real time limits, and injects one fault at a time, so it knows when a majority is healthy.
 * Busy, quiet, new and fail-closed readers meet members that stall, are cut off, are down or start
 * slowly, and outages of the whole cluster.
 */
import type { CachedOptions } from '../../../packages/client/src/index.ts'
import { MemberAdd } from '../../../packages/client/src/rpc.ts'
import { regionPoint } from '../../../src/worker/routing/proximity.ts'
import { type Fault, violated } from '../../harness/faults.ts'
import type { SimNode } from '../../harness/node.ts'
import { Prng } from '../../harness/prng.ts'
import type { IsolateWorld } from '../deployment/isolate.ts'
import { Objects, type ObjectsWorld } from '../deployment/objects.ts'
import { VirtualTime } from '../deployment/virtual-time.ts'
import { DEFAULT_SETTINGS, limitsOf, REAL } from '../real.ts'
import type { RunOptions, RunResult } from '../result.ts'
import { App, type AppOptions, requireClientError } from './app.ts'
import { runScenario } from './run.ts'
import { PREFIX, SettledWrites } from './settled-writes.ts'
import { EXCUSE_MS, RefreshLog, StaleReads } from './stale-reads.ts'

const VOTER_REGIONS = ['wnam', 'weur', 'apac']
const REPLICA_REGION = 'oc'
const REGIONS = [...VOTER_REGIONS, REPLICA_REGION]
/** Half of the round trips that were measured within a region, across the Atlantic and to Asia. */
const LATENCIES_MS = [15, 50, 120]
/** Stalls of 7 and 24 seconds were measured. */
const FAULT_MS = [7000, 24_000, 40_000]
const SLOW_START_MS = 1200
/** How long a member that has returned gets to catch up, before the next one fails. */
const CATCH_UP_MS = 5000

/** Starts a fault of one member, and returns a function that ends it. */
type MemberFault = (node: SimNode) => () => void

/** The readers that share copies, and therefore their failed refreshes. Usually there is only one. */
interface DataCenter extends Pick<AppOptions, 'clockLagMs' | 'sharedCache'> {
  readonly refreshes: RefreshLog
}

export function runAvailability(options: RunOptions): Promise<RunResult> {
  const limits = { freshMs: REAL.FRESH_MS, clockLagMs: REAL.CLOCK_LAG_MS, ...DEFAULT_SETTINGS }
  return runScenario(options, limits, (world) => new Availability(world))
}

class Availability {
  readonly objects: Objects
  private readonly world: ObjectsWorld
  private readonly prng: Prng
  private readonly time: VirtualTime
  private readonly isolateWorld: IsolateWorld
  private readonly cluster: string
  private readonly sharedCache = new Map<string, string>()
  readonly settled = new SettledWrites()
  private readonly staleReads = new StaleReads()
  /** What a read that has to be fresh is counted as, and how many were in this episode. */
  private episode: { readonly name: Fault | null; reads: number } = { name: null, reads: 0 }
  /** Whether all apps are idle, so that the cluster can sleep. */
  private isIdle = false
  private apps = 0

  constructor(world: ObjectsWorld) {
    const { seed, loop, net, faults, limits } = world
    this.world = world
    this.prng = new Prng(seed, 'availability')
    this.cluster = this.prng.pick(['default', 'default', 'named'])
    this.time = new VirtualTime(loop)
    this.objects = new Objects(world)
    net.latencyMs = this.prng.pick(LATENCIES_MS)
    this.isolateWorld = {
      ...{ time: this.time, net, faults, limits: limitsOf(limits), loss: 0 },
      ...{ prng: new Prng(seed, 'calm isolates'), jitter: new Prng(seed, 'calm jitter') },
      env: { QUORATE_OPEN: 'true', QUORATE_REGIONS: VOTER_REGIONS.join() },
      object: (name, region) => this.objects.object(name, region),
      log: ({ event, error }) =>
        this.time.verify(() => event === 'internal error' && violated(`at the edge: ${error}`)),
    }
  }

  async run(): Promise<void> {
    const { time } = this
    let isDone = false
    time.spawn(async () => {
      await this.start()
      await this.runEpisodes()
      isDone = true
    })
    await time.run(3_600_000, () => isDone)
    if (!isDone) violated('a read never finished')
    if (this.sharedCache.size === 0) violated('no reader shared a copy')
  }

  private async start(): Promise<void> {
    const { prng } = this
    const { q } = await this.deploy()
    await this.time.sleep(CATCH_UP_MS)
    this.repeat(prng.pick([1000, 15_000]), async () => {
      const key = `${PREFIX}switch`
      const write = await q.put(key, '', { settle: true }).catch(requireClientError)
      if (!(write instanceof Error)) this.settled.onPut(key, write.revision)
    })
    // Without busy readers, the members' freshness expires between two refreshes.
    const intervalsMs = prng.pick([
      [400, 4000],
      [4000, 12_000],
    ])
    for (const region of REGIONS)
      for (const meanMs of intervalsMs) {
        const options = prng.chance(0.25) ? { maxStale: 60_000 } : {}
        this.repeat(meanMs, this.reader(region, options))
      }
    const region = prng.pick(REGIONS)
    const dataCenter = this.dataCenter(this.sharedCache)
    for (const meanMs of [...intervalsMs, 4000])
      this.repeat(meanMs, this.reader(region, { shared: 'app' }, dataCenter))
  }

  private async deploy(): Promise<App> {
    const admin = this.app('weur', { clockRate: 1.02 })
    for (const name of new Set(['default', this.cluster]))
      if (!(await admin.createCluster(name))) violated(`could not create cluster ${name}`)
    const peerURLs = [`http://replica.${REPLICA_REGION}:2380`]
    await admin.q.call(MemberAdd, { peerURLs, isLearner: true })
    return admin
  }

  private app(region: string, options: Partial<AppOptions>): App {
    const prng = new Prng(this.world.seed, `calm app ${this.apps++}`)
    const [latitude, longitude] = regionPoint(region)?.map(String) ?? []
    return new App(this.isolateWorld, prng, {
      ...{ clockRate: 0.98, clockLagMs: 0, cf: { latitude, longitude } },
      ...{ isWorker: prng.chance(0.5), hasEarlyTimers: false, responseDelayMs: () => 0 },
      client: { cluster: this.cluster },
      ...options,
    })
  }

  private dataCenter(sharedCache?: Map<string, string>): DataCenter {
    const clockLagMs = this.prng.pick([0, 0, REAL.CLOCK_LAG_MS])
    return { clockLagMs, sharedCache, refreshes: new RefreshLog(this.world.loop) }
  }

  /** Starts an app with a new edge isolate, and returns a function that makes one checked read. */
  private reader(
    region: string,
    options: CachedOptions,
    { refreshes, clockLagMs, sharedCache } = this.dataCenter(),
  ): () => Promise<void> {
    const { loop, faults } = this.world
    const onRequest = (succeeded: Promise<boolean>) => void refreshes.record(succeeded)
    const { q } = this.app(region, { clockLagMs, sharedCache, onRequest })
    const cache = q.cached(PREFIX, { ...options, onError() {} })
    const name = `app ${this.apps} in ${region} (${JSON.stringify({ ...options, clockLagMs })})`
    return async () => {
      const [before, startedAt, episode] = [this.settled.current, loop.now, this.episode]
      const read = await cache.snapshot().catch(requireClientError)
      if (read instanceof Error || read.stale) {
        this.staleReads.check(name, startedAt, refreshes, read instanceof Error ? read : read.error)
        return faults.hit('stale read excused')
      }
      this.settled.check(name, before, read.entries)
      if (episode.name === null || !this.staleReads.mustBeFresh(startedAt)) return
      faults.hit(episode.name)
      episode.reads++
    }
  }

  /** Starts `step` at random times, without waiting for the previous one. */
  private repeat(meanMs: number, step: () => Promise<void>): void {
    const { time, prng } = this
    time.spawn(async () => {
      for (;;) {
        await time.sleep(prng.exponential(meanMs))
        if (!this.isIdle) time.spawn(step)
      }
    })
  }

  private async runEpisodes(): Promise<void> {
    const { prng, voters } = this
    const replica = this.objects.nodes.filter(({ object }) => object.includes('/replica'))
    const episodes = prng.shuffle([
      () => this.fail('read while a voter is stalled', this.stall, prng.pick(voters)),
      () => this.fail('read while a voter is cut off', this.cutOff, prng.pick(voters)),
      () => this.fail('read while a voter is down', this.crash, prng.pick(voters)),
      () => this.fail('read while a replica is stalled', this.stall, prng.pick(replica)),
      () => this.startSlowly(),
      () => this.outage(),
    ])
    for (const episode of episodes) {
      await episode()
      await this.time.sleep(CATCH_UP_MS)
    }
  }

  private get voters(): SimNode[] {
    return this.objects.nodes.filter(({ object }) => /\/m\d$/.test(object))
  }

  /** Returns a new reader near `node`. It has a fallback, so it does not wait for long. */
  private readerNear({ object }: SimNode): () => Promise<void> {
    return this.reader(this.objects.regions.get(object) ?? '', { fallback: {} })
  }

  /** Calls `read` at once, and lets the other readers run for `ms`. */
  private async observe(
    name: Fault,
    node: SimNode,
    ms: number,
    read = this.readerNear(node),
  ): Promise<void> {
    const { loop, trace } = this.world
    const episode = { name, reads: 0 }
    this.episode = episode
    trace.event(loop.now, name, node.object, ms)
    await Promise.all([read(), this.time.sleep(ms)])
    if (episode.reads === 0) violated(`no read was checked: ${name}`)
    this.episode = { name: null, reads: 0 }
  }

  private async fail(name: Fault, fault: MemberFault, node: SimNode): Promise<void> {
    if (this.prng.chance(0.3)) await this.evictAll(300)
    const end = fault(node)
    await this.observe(name, node, this.prng.pick(FAULT_MS))
    end()
  }

  private async startSlowly(): Promise<void> {
    await this.evictAll(SLOW_START_MS)
    await this.observe('read with slow cold starts', this.prng.pick(this.voters), CATCH_UP_MS)
  }

  /** Leaves the cluster idle until the platform would evict its members. */
  private async evictAll(coldStartMs: number): Promise<void> {
    this.isIdle = true
    await this.time.sleep(REAL.FRESH_MS)
    for (const node of this.objects.nodes) {
      node.coldStartMs = coldStartMs
      if (node.alive) node.terminate('eviction')
    }
    this.isIdle = false
    this.world.loop.after(CATCH_UP_MS, () => {
      for (const node of this.objects.nodes) node.coldStartMs = 0
    })
  }

  /** Takes away the majority. When it returns, one member may still be faulty. */
  private async outage(): Promise<void> {
    const { prng, time, staleReads, world } = this
    const [first, ...others] = prng.shuffle(this.voters)
    const inject = (node: SimNode) => prng.pick([this.stall, this.cutOff, this.crash])(node)
    if (first === undefined) return
    staleReads.healthySince = Number.POSITIVE_INFINITY
    world.trace.event(world.loop.now, 'outage', first.object, 0)
    const endFirst = inject(first)
    const ends = others.filter((_, i) => i === 0 || prng.chance(0.7)).map(inject)
    await time.sleep(prng.pick(FAULT_MS))
    for (const end of ends) end()
    const staysFaulty = prng.chance(0.5)
    if (!staysFaulty) endFirst()
    staleReads.healthySince = world.loop.now
    // This reader meets the recovery, and nothing corrects its memory until it has to be fresh.
    const read = this.readerNear(first)
    const early = time.sleep(prng.between(0, 3000)).then(read)
    await Promise.all([early, time.sleep(EXCUSE_MS)])
    await this.observe('read soon after an outage', first, CATCH_UP_MS, read)
    if (staysFaulty) endFirst()
  }

  private readonly stall: MemberFault = (node) => node.stall()

  private readonly crash: MemberFault = (node) => {
    if (node.alive) node.terminate('crash')
    node.downUntil = Number.MAX_SAFE_INTEGER
    return () => {
      node.downUntil = 0
      node.scheduleAlarm()
    }
  }

  /** The members that are partitioned from their peers. Apps can still reach them. */
  private readonly partitioned = new Set<SimNode>()

  private readonly cutOff: MemberFault = (node) => {
    const { blocked } = this.world.net
    const update = (): void => {
      blocked.clear()
      for (const { object: a } of this.partitioned)
        for (const { object: b } of this.objects.nodes) blocked.add(`${a}>${b}`).add(`${b}>${a}`)
    }
    this.partitioned.add(node)
    update()
    return () => {
      this.partitioned.delete(node)
      update()
    }
  }
}
