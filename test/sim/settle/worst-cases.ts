/**
 * Plays the worst case of each margin in a settled write, in a new cluster without other faults.
 * Random faults rarely line up so closely, and one long wait hides that another is too short.
 */
import { MemberAdd, MemberRemove, SetCacheLifetime } from '../../../packages/client/src/rpc.ts'
import { missingMemberWaitMs } from '../../../src/etcd/settle.ts'
import { Role } from '../../../src/raft/index.ts'
import { FaultCounts, violated } from '../../harness/faults.ts'
import type { SimNode } from '../../harness/node.ts'
import { Prng } from '../../harness/prng.ts'
import { put } from '../../harness/requests.ts'
import { Trace } from '../../harness/trace.ts'
import type { IsolateWorld } from '../deployment/isolate.ts'
import type { Objects, ObjectsWorld } from '../deployment/objects.ts'
import { VirtualTime } from '../deployment/virtual-time.ts'
import type { Limits } from '../limits.ts'
import { DEFAULT_SETTINGS, limitsOf } from '../real.ts'
import type { RunOptions, RunResult } from '../result.ts'
import { App, type AppOptions, FAST_CLOCK, SLOW_CLOCK } from './app.ts'
import { FreshnessChecker, LARGE_STEP_MS } from './freshness.ts'
import { runScenario } from './run.ts'
import { PREFIX, SettledWrites } from './settled-writes.ts'

const REGIONS = ['wnam', 'weur', 'apac']
const KEY = `${PREFIX}switch`
const [SHORT_LIFETIME_MS, LONG_LIFETIME_MS] = [200, 5000]
const LAG_MS = 1000
/** Longer than an election, a join or the way to sleep. */
const REST_MS = 10_000

interface WorstCase {
  play(stage: Stage): Promise<void>
  readonly limits?: Partial<Limits>
  /** The region of each voter. */
  readonly regions?: readonly string[]
}

const CASES: Readonly<Record<string, WorstCase>> = {
  'a voter is cut off': { play: (s) => s.missWrite(s.follower) },
  'a replica is cut off': { play: (s) => s.missWrite(s.replica) },
  'a member is removed while cut off': { play: (s) => s.missWrite(s.replica, () => s.remove()) },
  'a clock is set back': { play: (s) => s.missWrite(s.replica, async () => s.setClockBack()) },
  'a clock is set back in a restart': { play: (s) => s.missWrite(s.replica, () => s.restart()) },
  'a removed member returns': { play: (s) => s.returnAfterRemoval() },
  'only the leader knows of a commit': {
    play: (s) => s.hideCommit(),
    // With three voters, a follower commits an entry as soon as it has stored it.
    regions: [...REGIONS, 'enam', 'eeur'],
  },
  'a check is slow': { play: (s) => s.delayCheck() },
  'a reader has a slow clock': { play: (s) => s.readAroundWrite() },
  'a reader has a lagging clock': {
    play: (s) => s.readAroundWrite(),
    limits: { clockLagMs: LAG_MS },
  },
  'a response is slow': { play: (s) => s.readAroundWrite({ responseDelayMs: () => 500 }) },
  'the lifetime is lowered': { play: (s) => s.readAroundWrite({}, SHORT_LIFETIME_MS) },
}

/** Returns the result of the first case that fails, or else of the last one. */
export async function runWorstCases(options: RunOptions): Promise<RunResult> {
  const faults = new FaultCounts()
  const trace = new Trace(options.print)
  let result: RunResult | undefined
  let steps = 0
  for (const [name, worstCase] of Object.entries(CASES)) {
    const limits: Partial<Limits> = {
      ...DEFAULT_SETTINGS,
      freshMs: 4000,
      clockLagMs: 0,
      keepWarm: '',
      ...worstCase.limits,
    }
    trace.event(0, 'worst case', name)
    result = await runScenario(options, limits, (w) => new Stage(w, worstCase), faults, trace)
    if (result.failure !== null) return { ...result, failure: `${name}: ${result.failure}` }
    steps += result.steps
  }
  return { ...(result ?? violated('no worst case ran')), steps }
}

/** Voters and a replica, close together. Their clocks are slow, and the writer's is fast. */
class Stage {
  readonly objects: Objects
  private readonly world: ObjectsWorld
  private readonly time: VirtualTime
  private readonly isolateWorld: IsolateWorld
  private readonly freshness: FreshnessChecker
  readonly settled = new SettledWrites()
  private readonly writer: App
  private readonly play: WorstCase['play']

  constructor(world: ObjectsWorld, { play, regions = REGIONS }: WorstCase) {
    const { seed, loop, net, faults, limits } = world
    this.world = world
    this.play = play
    this.time = new VirtualTime(loop)
    this.freshness = new FreshnessChecker(loop, faults)
    this.objects = this.freshness.watchObjects(world, () => SLOW_CLOCK)
    net.latencyMs = 1
    this.isolateWorld = {
      ...{ time: this.time, net, faults, limits: limitsOf(limits), loss: 0 },
      ...{ prng: new Prng(seed, 'staged isolates'), jitter: new Prng(seed, 'staged jitter') },
      env: {
        QUORATE_OPEN: 'true',
        QUORATE_MEMBERS: regions.map((_, i) => `m${i + 1}`).join(),
        QUORATE_REGIONS: regions.join(),
      },
      object: (name, region) => this.objects.object(name, region),
      log: ({ event, error }) =>
        this.time.verify(() => event === 'internal error' && violated(`at the edge: ${error}`)),
    }
    this.writer = this.app({ clockRate: FAST_CLOCK })
  }

  async run(): Promise<void> {
    const { time, writer } = this
    let isDone = false
    time.spawn(async () => {
      if (!(await writer.createCluster())) violated('could not create the cluster')
      await writer.q.call(MemberAdd, { peerURLs: ['http://replica.oc:2380'], isLearner: true })
      await this.setLifetime(SHORT_LIFETIME_MS)
      await this.write()
      await this.play(this)
      isDone = true
    })
    await time.run(600_000, () => isDone)
    if (!isDone) violated('the case never finished')
  }

  get replica(): SimNode {
    return this.find(({ object }) => object.includes('/replica'))
  }

  get follower(): SimNode {
    return this.find((node) => node !== this.leader && node !== this.replica)
  }

  private get leader(): SimNode {
    return this.find((node) => node.incarnation?.member?.inspect().role === Role.Leader)
  }

  private find(matches: (node: SimNode) => boolean): SimNode {
    return this.objects.nodes.find(matches) ?? violated('a worst case lacks a member')
  }

  // ---- members ----

  /** Cuts a member off right after a check, and reads from it right after a write has settled. */
  async missWrite(node: SimNode, meanwhile = async (): Promise<void> => {}): Promise<void> {
    await this.requireFresh(node)
    this.cutOff(node)
    await meanwhile()
    await this.write()
    await this.refresh(node)
  }

  async remove(): Promise<void> {
    const ID = this.replica.incarnation?.member?.inspect().id
    await this.writer.q.call(MemberRemove, { ID })
  }

  setClockBack(): void {
    this.replica.jump(-LARGE_STEP_MS)
  }

  async restart(): Promise<void> {
    this.replica.terminate('crash')
    this.setClockBack()
  }

  /** The member asks the voters before the leader, which is asleep by then, has notified it. */
  async returnAfterRemoval(): Promise<void> {
    await this.missWrite(this.replica, () => this.remove())
    await this.time.sleep(missingMemberWaitMs() + REST_MS)
    this.world.net.blocked.clear()
    await this.refresh(this.replica)
  }

  /** The member asks voters that have stored a write, but do not know that it is committed. */
  async hideCommit(): Promise<void> {
    const { time, replica, leader } = this
    const { net, limits } = this.world
    await time.sleep(REST_MS)
    this.cutOff(replica, [leader])
    leader.call([{ ...put(KEY), requestId: net.prng.bytes(16) }], () => this.cutOff(leader))
    await time.sleep(500)
    await this.refresh(replica)
    this.cutOff(replica)
    await time.sleep((limits.freshMs - 100) / SLOW_CLOCK)
    await this.refresh(replica)
  }

  /** The member misses a write while the responses to its check are on their way. */
  async delayCheck(): Promise<void> {
    const { time, replica, leader } = this
    const { net, limits } = this.world
    const voters = this.objects.nodes.filter((node) => node !== replica)
    await time.sleep(REST_MS)
    const links = voters.map(({ object }) => `${object}>${replica.object}`)
    net.congest(links, limits.freshMs / 100, limits.freshMs)
    const checked = this.requireFresh(replica)
    await time.sleep(10)
    this.cutOff(replica, [leader])
    leader.call([{ ...put(KEY), requestId: net.prng.bytes(16) }], () => {})
    await checked
    this.cutOff(replica)
    await time.sleep((limits.freshMs - 3) / SLOW_CLOCK)
    await this.refresh(replica)
  }

  private cutOff({ object: own }: SimNode, from = this.objects.nodes): void {
    for (const { object } of from)
      this.world.net.blocked.add(`${own}>${object}`).add(`${object}>${own}`)
  }

  /** Resolves to whether the response was fresh. `freshness` checks it. */
  private refresh(node: SimNode): Promise<boolean> {
    // A promise's executor would swallow a violation that is thrown after the response.
    const { promise, resolve } = Promise.withResolvers<boolean>()
    this.freshness.probe(node, (isFresh) => {
      this.time.wake()
      resolve(isFresh)
    })
    return promise
  }

  private async requireFresh(node: SimNode): Promise<void> {
    if (!(await this.refresh(node))) violated(`${node.object} was not fresh without faults`)
  }

  // ---- readers ----

  /** A reader gets its copy right before a write, and reads again right after it has settled. */
  async readAroundWrite(options: Partial<AppOptions> = {}, lowerToMs?: number): Promise<void> {
    const { time, world } = this
    const { clockLagMs } = world.limits
    await this.setLifetime(LONG_LIFETIME_MS)
    const { q } = this.app({ clockLagMs, ...options })
    await q.cached(PREFIX).snapshot()
    // The reader's clock is exact at the start of each period, and then falls behind.
    await time.sleep(LAG_MS - (world.loop.now % LAG_MS) + 1)
    const cache = q.cached(PREFIX, { onError() {} })
    time.spawn(async () => void (await cache.snapshot()))
    await time.sleep(20)
    if (lowerToMs !== undefined) await this.setLifetime(lowerToMs)
    await this.write()
    const { entries, stale } = await cache.snapshot()
    if (stale) violated('a read was stale without faults')
    this.settled.check('the reader of a worst case', this.settled.current, entries)
  }

  private async write(): Promise<void> {
    const { revision } = await this.writer.q.put(KEY, '', { settle: true })
    this.settled.onPut(KEY, revision)
    this.freshness.onSettled(revision)
  }

  private async setLifetime(lifetime_ms: number): Promise<void> {
    await this.writer.q.call(SetCacheLifetime, { lifetime_ms }, { timeout: 30_000 })
  }

  private app(options: Partial<AppOptions>): App {
    return new App(this.isolateWorld, new Prng(this.world.seed, `staged ${options.clockRate}`), {
      ...{ clockRate: SLOW_CLOCK, clockLagMs: 0, cf: {}, isWorker: true },
      ...{ hasEarlyTimers: false, responseDelayMs: () => 0 },
      ...options,
    })
  }
}
