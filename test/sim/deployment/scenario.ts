/**
 * Simulates a whole deployment. The default cluster stores the cluster list. Callers create other
 * clusters, write to them, back them up to a bucket, delete them, and recreate or restore them
 * under the same names. Meanwhile the run injects the usual faults and evicts isolates.
 *
 * At the end, each cluster must contain its writes, deleted clusters must have left no data behind,
 * and each backup must match a past state.
 */
import { objectPrefix } from '../../../src/cluster/names.ts'
import { FaultCounts, violated } from '../../harness/faults.ts'
import { Loop } from '../../harness/loop.ts'
import { Network } from '../../harness/network.ts'
import { Prng } from '../../harness/prng.ts'
import { Trace } from '../../harness/trace.ts'
import { Chaos } from '../chaos.ts'
import { checkFile, stateAt } from '../check/state.ts'
import type { StepChecker } from '../check/steps.ts'
import { drawLimits, type Limits } from '../limits.ts'
import { type CreateMember, limitsOf } from '../real.ts'
import { describeFailure, type RunOptions, type RunResult } from '../result.ts'
import { SimBucket } from './bucket.ts'
import { Callers } from './callers.ts'
import { Isolate, type IsolateWorld } from './isolate.ts'
import { Ledger, readBackupKeys } from './ledger.ts'
import { Objects, type SimCluster } from './objects.ts'
import { VirtualTime } from './virtual-time.ts'

const NAMES = ['a', 'b', 'c'] as const
const MEMBERS = ['m1', 'm2', 'm3']
const REGIONS = ['wnam', 'weur', 'apac']
const RECOVERY_TIMEOUT_MS = 60_000
const DRAIN_TIMEOUT_MS = 60_000
/** Generous, because deletion notices to unreachable members are retried with backoff. */
const DELETION_TIMEOUT_MS = 4 * 3_600_000
const POLL_MS = 60_000

interface DeploymentWorld {
  readonly seed: bigint
  readonly loop: Loop
  readonly faults: FaultCounts
  readonly trace: Trace
  readonly limits: Limits
  readonly createMember: CreateMember
  /** The duration of the fault phase in virtual seconds, or 0 to derive it from the seed. */
  readonly seconds: number
}

export async function runDeployment(options: RunOptions): Promise<RunResult> {
  const { seed, seconds, createMember } = options
  const loop = new Loop()
  const faults = new FaultCounts()
  const trace = new Trace(options.print)
  const limits = drawLimits(new Prng(seed, 'shape'), seed)
  options.applyLimits(limits)
  const deployment = new Deployment({ seed, loop, faults, trace, limits, createMember, seconds })
  const { objects, callers } = deployment
  let failure: string | null = null
  try {
    await deployment.run()
  } catch (error) {
    failure = describeFailure(error)
  } finally {
    for (const { disk } of objects.nodes) disk.dispose()
  }
  const checkers = [...objects.clusters.values()].map(({ checker }) => checker)
  const sum = (select: (checker: StepChecker) => number): number =>
    checkers.reduce((total, checker) => total + select(checker), 0)
  return {
    ...{ seed, failure, hash: trace.hash, steps: loop.steps, virtualMs: loop.now, faults },
    ops: callers.calls,
    completed: callers.successes,
    unknown: callers.calls - callers.successes,
    committed: sum((checker) => checker.lastCommit),
    elections: sum((checker) => checker.elections),
    hashesCompared: sum((checker) => checker.hashesCompared),
    ...{ undecided: 0, leasesExpired: 0, watchEvents: 0, settledReads: 0 },
  }
}

/** One simulated deployment: its objects, bucket and isolates. */
class Deployment {
  readonly objects: Objects
  readonly callers: Callers
  private readonly world: DeploymentWorld
  private readonly prng: Prng
  private readonly time: VirtualTime
  private readonly bucket: SimBucket
  private readonly ledger: Ledger
  private readonly chaos: Chaos
  private readonly isolateWorld: IsolateWorld
  private readonly isolates: Isolate[] = []

  constructor(world: DeploymentWorld) {
    const { seed, loop, faults, trace, limits } = world
    this.world = world
    const prng = new Prng(seed, 'course')
    this.prng = prng
    const net = new Network(loop, new Prng(seed, 'network'), faults, trace)
    net.latencyMs = prng.pick([1, 5, 40])
    this.time = new VirtualTime(loop)
    const { time } = this
    this.objects = new Objects({ ...world, net })
    this.bucket = new SimBucket(time, new Prng(seed, 'bucket'), faults)
    this.ledger = new Ledger(this.objects, this.bucket)
    const keep = prng.pick([0, 2, 4])
    this.bucket.onDelete = (key) => time.verify(() => this.ledger.checkRemoval(key, keep))
    this.callers = new Callers({
      ...{ time, faults, trace, ledger: this.ledger, bucket: this.bucket },
      prng: new Prng(seed, 'people'),
      names: NAMES,
      isolate: () => this.isolate(),
    })
    this.isolateWorld = {
      ...{ time, net, faults, prng: new Prng(seed, 'isolates'), limits: limitsOf(limits) },
      jitter: new Prng(seed, 'jitter'),
      loss: 0,
      env: {
        QUORATE_OPEN: 'true',
        QUORATE_MEMBERS: MEMBERS.join(),
        QUORATE_REGIONS: REGIONS.join(),
        QUORATE_BACKUP_CLUSTERS: ['default', ...NAMES].join(),
        QUORATE_BACKUP_KEEP: String(keep),
        BACKUPS: this.bucket,
      },
      object: (name, region) => this.objects.object(name, region),
      log: (line) => time.verify(() => this.callers.onLog(line)),
    }
    this.chaos = new Chaos(
      {
        ...{ loop, net, faults, nodes: this.objects.nodes, clients: this.isolateWorld },
        checker: this.objects.cluster('default').checker,
        clockJumps: [50, 1000, 10_000],
      },
      new Prng(seed, 'chaos'),
    )
  }

  /** Returns a random live isolate, and sometimes schedules its eviction. */
  private isolate(): Isolate {
    const { isolates, prng, isolateWorld, world, callers } = this
    if (isolates.length === 0 || (isolates.length < 3 && prng.chance(0.1)))
      isolates.push(new Isolate(isolateWorld))
    const isolate = prng.pick(isolates)
    if (!prng.chance(callers.stopped ? 0 : 0.02)) return isolate
    // The eviction aborts all of the isolate's calls and background work.
    world.faults.hit('isolate evicted')
    world.loop.after(prng.exponential(50), () => isolate.evict())
    isolates.splice(isolates.indexOf(isolate), 1)
    return isolate
  }

  async run(): Promise<void> {
    const { callers, time, prng, chaos, world, bucket } = this
    await this.create()
    for (let i = 0; i < 3; i++) callers.spawn(() => callers.readOrWrite())
    for (const name of NAMES) callers.spawn(() => callers.administer(name))
    const everyMs = prng.pick([2000, 6000])
    callers.spawn(() => callers.schedule(everyMs))
    chaos.start()
    if (world.seconds > 0) await time.run(world.seconds * 1000)
    else await time.runAtMost(prng.pick([6, 12, 20]) * 1000, 2 * world.limits.faultEvents)
    chaos.heal()
    bucket.failureRate = 0
    callers.stopped = true
    await time.run(DRAIN_TIMEOUT_MS, () => callers.running === 0)
    if (callers.running > 0) violated(`${callers.running} callers never received a response`)
    await this.settle()
    await this.check()
  }

  /** Creates the default cluster, which holds the list of the others. */
  private create(): Promise<void> {
    return this.eventually('could not create the default cluster', async () => {
      const reply = await this.callers.call('POST', '/clusters/default', {})
      return reply?.status === 200
    })
  }

  /** Retries `attempt`, which must succeed within a time limit because no faults are active. */
  private async eventually(failure: string, attempt: () => Promise<boolean>): Promise<void> {
    const { time } = this
    let done = false
    time.spawn(async () => {
      while (!done) {
        done = await attempt()
        if (!done) await time.sleep(500)
      }
    })
    await time.run(RECOVERY_TIMEOUT_MS, () => done)
    if (!done) violated(`${failure} within ${RECOVERY_TIMEOUT_MS / 1000} s without faults`)
  }

  private async list(): Promise<readonly ListedCluster[]> {
    let clusters: readonly ListedCluster[] = []
    await this.eventually('could not list the clusters', async () => {
      const reply = await this.callers.call('GET', '/clusters')
      clusters = (reply?.json.clusters ?? []) as ListedCluster[]
      return reply?.status === 200
    })
    return clusters
  }

  /**
   * Checks that the cluster list is consistent with the responses that the admins received, and
   * that each cluster can be read, written and backed up. Then restores a random backup into a new
   * cluster.
   */
  private async settle(): Promise<void> {
    const { callers, bucket, prng } = this
    const list = await this.list()
    for (const name of NAMES) {
      const found = list.find((c) => c.name === name && c.state !== 'deleting')
      const presence = callers.presence.get(name)
      if (presence === 'present' && found?.state !== 'ready')
        violated(`cluster ${name} was created, but is ${found?.state ?? 'missing'}`)
      if (presence === 'absent' && found !== undefined)
        violated(`cluster ${name} was deleted, but is ${found.state}`)
      // The creation was abandoned, so delete the cluster.
      if (found?.state === 'creating')
        await this.eventually(`could not delete the partly created cluster ${name}`, async () => {
          await callers.delete(name)
          return callers.presence.get(name) === 'absent'
        })
    }
    const ready = list.filter(({ state }) => state === 'ready').map(({ name }) => name)
    for (const name of ready) {
      await this.eventually(`could not write to ${name}`, () => callers.write(name))
      await this.eventually(`could not read from ${name}`, () => callers.read(name))
      await this.eventually(`could not back up ${name}`, () => callers.backUp(name))
    }
    const from = prng.pick(bucket.backups)
    await this.eventually(`could not restore ${from}`, () => callers.restore('again', from))
    await this.eventually(`could not read from the cluster restored from ${from}`, () =>
      callers.read('again'),
    )
  }

  private async check(): Promise<void> {
    await this.waitForDeletions()
    const live = new Set(
      (await this.list()).map(({ name, generation }) => objectPrefix(name, generation)),
    )
    for (const cluster of this.objects.clusters.values()) {
      if (live.has(cluster.key)) this.checkRegions(cluster)
      else this.checkWiped(cluster)
    }
    for (const [key, file] of this.bucket.allFiles)
      if (key.endsWith('.db')) await this.checkBackup(key, file)
  }

  /** Waits until all members of deleted clusters have been notified. */
  private async waitForDeletions(): Promise<void> {
    const { time } = this
    const until = time.loop.now + DELETION_TIMEOUT_MS
    while ((await this.list()).some(({ state }) => state === 'deleting')) {
      if (time.loop.now > until)
        violated(
          `members of deleted clusters were not notified within ${DELETION_TIMEOUT_MS / 1000} s`,
        )
      await time.run(POLL_MS)
    }
    // If a member restarted during its cleanup, wait for the alarm that resumes the cleanup.
    await time.run(2 * POLL_MS)
  }

  /** Checks that the cluster's objects were created in the configured regions. */
  private checkRegions({ nodes, key }: SimCluster): void {
    const { regions } = this.objects
    for (const { object } of nodes) {
      const expected = REGIONS[MEMBERS.indexOf(object.slice(key.length + 1))]
      if (regions.get(object) !== expected)
        violated(
          `${object} was created in region ${regions.get(object) || 'any'}, expected ${expected}`,
        )
    }
  }

  /** Checks that each object of a deleted cluster keeps nothing but a tombstone row. */
  private checkWiped({ nodes }: SimCluster): void {
    for (const { disk, object } of nodes) {
      const tables = [...disk.query("SELECT name FROM sqlite_master WHERE type = 'table'")].flat()
      const rows = tables.includes('member')
        ? [...disk.query('SELECT name FROM member')].flat()
        : []
      if (tables.some((name) => name !== 'member') || rows.length > 1 || disk.alarm !== null)
        violated(
          `${object} belongs to a deleted cluster but still has ${[...tables, ...rows].join(', ')}`,
        )
    }
  }

  /** Checks that a backup contains exactly its cluster's state at the backup's index. */
  private async checkBackup(key: string, file: Uint8Array): Promise<void> {
    const { index, cluster } = this.ledger.parseBackupKey(key)
    const state = stateAt(cluster.checker.committed, index)
    if (cluster.restoredFrom === '') return checkFile(key, file, state)
    const expected = new Set(await this.ledger.restoredKeys(cluster))
    for (const change of state.model.changes) expected.add(change.key)
    const found = await readBackupKeys(file)
    if ([...expected].sort().join() !== [...found].sort().join())
      violated(`${key} contains ${[...found]}, expected ${[...expected]}`)
  }
}

/** A cluster as the admin API lists it. */
interface ListedCluster {
  readonly name: string
  readonly generation: number
  readonly state: 'creating' | 'ready' | 'deleting'
}
