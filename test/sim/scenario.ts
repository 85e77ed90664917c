/**
 * Runs one simulation. It creates a cluster on virtual time, applies load and faults, heals the
 * cluster, and checks the history.
 */
import { LEASE_CLOCK_STEP_MS, LEASE_SLACK_MS, MAX_CALLS_IN_FLIGHT } from '../../src/limits.ts'
import { loadFlags } from '../../src/member/storage/member-table.ts'
import { quorate } from '../../src/proto/generated/member.js'
import { FaultCounts, violated } from '../harness/faults.ts'
import { Loop } from '../harness/loop.ts'
import { Network } from '../harness/network.ts'
import { INACTIVITY_MS, SimNode } from '../harness/node.ts'
import { Prng } from '../harness/prng.ts'
import { Trace } from '../harness/trace.ts'
import { corruptValue } from '../harness/versions.ts'
import { Alarms } from './alarms.ts'
import { AuthChanges, ENABLE_AUTH } from './auth.ts'
import { AutoCompactions } from './auto-compaction.ts'
import { Backups, type RecordedSnapshot } from './backups.ts'
import { Chaos } from './chaos.ts'
import { checkIdempotency, checkLogins } from './check/idempotency.ts'
import { checkLeases } from './check/leases.ts'
import { checkLinear } from './check/linear.ts'
import { checkOrigins } from './check/origins.ts'
import { checkRegisters } from './check/register.ts'
import { LONG_TTL, type State, stateAt } from './check/state.ts'
import { StepChecker } from './check/steps.ts'
import { checkWatches } from './check/watches.ts'
import { replay, witnessOf } from './check/witness.ts'
import { type ClientWorld, send } from './client.ts'
import { checkIncrementFormat, increment, txn } from './counters.ts'
import { DelayedWrites } from './delayed-writes.ts'
import { VirtualTime } from './deployment/virtual-time.ts'
import { INTERNAL_OP, type Op } from './history.ts'
import { IdempotentCalls } from './idempotent.ts'
import { catchUpClocks, checkKeepWarm } from './keep-warm.ts'
import { hasCounters, kindOf } from './kinds.ts'
import { drawLimits, isLongRun, type Limits, NEXT_FORMAT } from './limits.ts'
import { MemberChanges } from './membership.ts'
import type { Model, ModelOp } from './model.ts'
import { FIXED_TTLS } from './model.ts'
import { loseSender } from './quorum-loss.ts'
import { QUOTA_LIMITS, SmallQuota } from './quota.ts'
import { DEFAULT_SETTINGS } from './real.ts'
import { RepeatingFaults } from './repeating-faults.ts'
import { buildSnapshotFile, RestoreScenario } from './restore.ts'
import { describeFailure, type RunOptions, type RunResult } from './result.ts'
import { hasSessions, Sessions } from './sessions/sessions.ts'
import { Watchers, WOKEN_KEY } from './watchers.ts'
import { drawMix, Workload } from './workload.ts'

/**
 * Durations of the fault phase, in virtual seconds. Many short runs find more bugs than a few long
 * ones, because short histories are cheaper to check and each run has its own limits and faults.
 */
const DURATIONS = [2, 4, 4, 6, 12] as const
const LONG_DURATION = 40

/** Liveness bounds after healing, in virtual milliseconds. */
const CREATE_TIMEOUT_MS = 60_000
const PROGRESS_TIMEOUT_MS = 90_000
const LOAD_MS = 30_000
const CONVERGE_TIMEOUT_MS = 30_000
const RESPONSE_TIMEOUT_MS = 120_000
const SLEEP_TIMEOUT_MS = 200_000
const WAKE_TIMEOUT_MS = 5000
const WATCH_TIMEOUT_MS = 5000
const LEASE_TIMEOUT_MS = 120_000
const FIXED_LEASE_LATE_MS = 5000
const CORRUPTION_TIMEOUT_MS = 120_000

/** About one seed in five has fixed leases. */
const hasFixedLeases = (seed: bigint): boolean => seed % 37n >= 30n

export async function run(options: RunOptions): Promise<RunResult> {
  const { seed } = options
  const loop = new Loop()
  const faults = new FaultCounts()
  const trace = new Trace(options.print)
  const world = new World(options, loop, faults, trace, new Prng(seed, 'shape'))
  let failure: string | null = null
  try {
    await world.simulate()
    await world.restore()
  } catch (error) {
    failure = describeFailure(error)
  } finally {
    for (const node of world.nodes) node.disk.dispose()
  }
  const { history } = world
  return {
    seed,
    failure,
    hash: trace.hash,
    steps: loop.steps,
    virtualMs: loop.now,
    faults,
    ops: history.length,
    completed: history.filter((op) => op.outcome !== 'unknown').length,
    unknown: history.filter((op) => op.outcome === 'unknown').length,
    committed: world.checker.lastCommit,
    elections: world.checker.elections,
    hashesCompared: world.checker.hashesCompared,
    undecided: world.undecided,
    leasesExpired: world.leasesExpired,
    watchEvents: world.watchEvents,
    settledReads: 0,
  }
}

class World {
  readonly nodes: SimNode[] = []
  readonly history: Op[] = []
  readonly checker: StepChecker
  readonly net: Network
  undecided = 0
  private readonly restores: boolean
  leasesExpired = 0
  watchEvents = 0
  private readonly frozen = new Set<SimNode>()
  /** The extremes of all clock readings minus the virtual time. */
  private readonly clockRange = { min: Number.POSITIVE_INFINITY, max: Number.NEGATIVE_INFINITY }
  /** When each entry was first seen to be committed. */
  private readonly committedAt = new Map<number, number>()
  private readonly limits: Limits
  private readonly options: RunOptions
  private readonly loop: Loop
  private readonly time: VirtualTime
  private readonly faults: FaultCounts
  private readonly prng: Prng
  private readonly clientWorld: ClientWorld
  private readonly chaos: Chaos
  private readonly workload: Workload
  private readonly watchers: Watchers
  private readonly authChanges: AuthChanges
  private readonly alarms: Alarms
  private readonly compactions: AutoCompactions
  private readonly quota: SmallQuota | null
  private readonly memberChanges: MemberChanges | null
  private readonly idempotent: IdempotentCalls
  private readonly backups: Backups
  private readonly repeatingFaults: RepeatingFaults
  private readonly trace: Trace
  /** The final members, excluding wiped ones. */
  private healthy: readonly SimNode[] = []

  constructor(options: RunOptions, loop: Loop, faults: FaultCounts, trace: Trace, prng: Prng) {
    const { seed } = options
    this.options = options
    this.loop = loop
    this.time = new VirtualTime(loop)
    this.faults = faults
    this.trace = trace
    this.restores = new Prng(seed, 'restores').chance(0.5)
    this.prng = prng
    this.net = new Network(loop, new Prng(seed, 'network'), faults, trace)
    this.net.latencyMs = prng.pick([1, 5, 40])
    const hasQuota = kindOf(seed) === 'quota'
    const limits = { ...drawLimits(prng, seed), ...(hasQuota && QUOTA_LIMITS) }
    this.limits = limits
    options.applyLimits(limits)
    this.checker = new StepChecker()
    this.checker.keepsStateDuringSnapshot = limits.twoStatesBytes > 0
    const { checker, net } = this
    const shape = new Prng(seed, 'members')
    const changes = shape.chance(0.5) && limits.repeatingFault === null
    const addNode = (object: string): SimNode => {
      const node = new SimNode(object, {
        loop,
        prng: new Prng(seed, `node ${this.nodes.length + 1}`),
        faults,
        trace,
        createMember: (ports, object) =>
          options.createMember(ports, object, limits, node.incarnationCount),
        afterEvent: (n) => {
          checker.afterEvent(n)
          this.trackClock(n)
          this.compactions.afterEvent(n)
          while (this.committedAt.size < checker.lastCommit)
            this.committedAt.set(this.committedAt.size + 1, loop.now)
        },
        afterBoot: (n) => checker.afterBoot(n),
        afterTermination: (n) => checker.afterDeath(n),
        afterDurable: (n) => checker.afterDurable(n),
        transportOf: (n) => net.transportOf(n),
        latency: () => net.latency() * 0.4,
      })
      node.colo = new Prng(seed, `colo ${object}`).pick([null, '', 'AMS', 'AMS', 'SJC', 'NRT'])
      // A disk with a limit excludes free pages from its size, as the platform does.
      node.disk.maxBytes = Number.POSITIVE_INFINITY
      this.nodes.push(node)
      net.nodes.set(node.object, node)
      return node
    }
    const replaces = changes && shape.chance(0.2)
    const initialMembers = changes && !replaces ? shape.between(1, options.nodes) : options.nodes
    for (let i = 1; i <= initialMembers; i++) addNode(`default/m${i}`)
    net.spawn = addNode
    net.tap = { onSend: (from, to, body, kind) => checker.onSend(from, to, body, kind) }
    this.clientWorld = {
      loop,
      prng: new Prng(seed, 'clients'),
      net,
      faults,
      trace,
      nodes: this.nodes,
      history: this.history,
      renewals: [],
      leaderLags: () => checker.leaderLags,
      loss: 0,
      delayed: new DelayedWrites(loop, new Prng(seed, 'delayed writes'), faults),
      order: 0,
      authEnabled: new Prng(seed, 'secured').chance(0.5),
      root: { user: 'root', cluster: 'default' },
    }
    if (hasSessions(seed, limits))
      this.clientWorld.sessions = new Sessions(this.clientWorld, this.time, seed, limits)
    this.chaos = new Chaos(
      {
        loop,
        net,
        faults,
        nodes: this.nodes,
        clients: this.clientWorld,
        checker,
        // Disable clock jumps if the deduplication window is small, because a restarted member
        // relies on its clock to interpret a request's age.
        clockJumps: limits.requestWindow < 10_000 ? [] : [50, 1000, 10_000, 3_600_000],
      },
      new Prng(seed, 'chaos'),
    )
    this.workload = new Workload(
      this.clientWorld,
      drawMix(prng, hasFixedLeases(seed), hasCounters(seed)),
      new Prng(seed, 'workload'),
    )
    this.authChanges = new AuthChanges(
      this.clientWorld,
      new Prng(seed, 'auth'),
      new Prng(seed, 'revocations'),
    )
    this.alarms = new Alarms(this.clientWorld, new Prng(seed, 'raising'))
    this.compactions = new AutoCompactions(this.clientWorld, limits.retention)
    this.quota = hasQuota
      ? new SmallQuota(this.clientWorld, this.alarms, new Prng(seed, 'quota'))
      : null
    this.idempotent = new IdempotentCalls(
      this.clientWorld,
      checker,
      new Prng(seed, 'named'),
      hasCounters(seed),
    )
    this.backups = new Backups(this.clientWorld, new Prng(seed, 'backups'))
    const repeating = new Prng(seed, 'repeating faults')
    this.repeatingFaults = new RepeatingFaults(this.clientWorld, checker, limits, repeating)
    this.memberChanges = changes
      ? new MemberChanges(this.clientWorld, checker, shape, replaces)
      : null
    this.watchers = new Watchers(this.clientWorld, seed, () =>
      Math.max(1, ...this.workload.clients.map((c) => c.maxRevision)),
    )
  }

  /** Records a clock jump when a frozen clock resumes. */
  private trackClock(node: SimNode): void {
    const offset = node.now() - this.loop.now
    this.clockRange.min = Math.min(this.clockRange.min, offset)
    this.clockRange.max = Math.max(this.clockRange.max, offset)
    if (node.clockFrozen !== null) this.frozen.add(node)
    else if (this.frozen.delete(node))
      node.jumps.push({ at: this.loop.now, by: LEASE_CLOCK_STEP_MS, ms: LEASE_CLOCK_STEP_MS })
  }

  /**
   * The duration of the fault phase in virtual seconds, extended for faults that need more time.
   */
  private get faultSeconds(): number {
    const { seed } = this.options
    const drawn = isLongRun(seed) ? LONG_DURATION : new Prng(seed, 'lifetime').pick(DURATIONS)
    return Math.max(drawn, this.minSeconds)
  }

  private get minSeconds(): number {
    return Math.max(this.chaos.minSeconds, this.memberChanges?.minSeconds ?? 0)
  }

  /** Runs the fault phase. Faults that need more events than it has continue under a light load. */
  private async runFaults(seconds: number): Promise<void> {
    const { loop, time, limits, options } = this
    const end = loop.now + seconds * 1000
    if (options.seconds > 0 || limits.repeatingFault !== null) return time.run(seconds * 1000)
    await time.runAtMost(seconds * 1000, limits.faultEvents)
    if (loop.now >= end) return
    this.workload.slowDown()
    if (this.minSeconds > 0) await time.run(end - loop.now)
  }

  async simulate(): Promise<void> {
    const { loop, prng, options } = this
    const bootstrapUnderFaults = prng.chance(0.3)
    if (bootstrapUnderFaults) {
      this.faults.hit('bootstrap under faults')
      this.chaos.start()
    }
    this.create(bootstrapUnderFaults)
    if (this.clientWorld.authEnabled) this.enableAuth()
    this.workload.start()
    this.watchers.start()
    this.authChanges.start()
    this.alarms.start()
    this.quota?.start()
    this.idempotent.start()
    this.backups.start()
    // Delay writes only if the deduplication window is small. A run is too short to fill a
    // full-size window.
    if (this.limits.requestWindow < 10_000) this.clientWorld.delayed?.start()
    if (!bootstrapUnderFaults) this.chaos.start()
    if (this.memberChanges === null) this.chaos.allowWipe()
    else this.memberChanges.start()
    const seconds = options.seconds || this.faultSeconds
    // Add idle periods, so that the cluster sleeps and wakes while faults are active.
    const idles = prng.chance(0.6) ? prng.between(1, Math.ceil(seconds / 10)) : 0
    for (let i = 0; i < idles; i++) {
      loop.at(loop.now + prng.float() * seconds * 1000, () => {
        this.workload.quietUntil = loop.now + prng.between(1500, 8000)
      })
    }
    this.repeatingFaults.start(seconds)
    await this.runFaults(seconds)
    this.quota?.stop()
    // The clients would fill the quota again during the recovery.
    if (this.quota !== null) this.workload.stop()
    this.authChanges.stop()
    this.idempotent.stop()
    this.backups.stop()
    this.clientWorld.delayed?.stop()
    this.memberChanges?.stop()
    this.chaos.heal()
    await this.repeatingFaults.recover(this.time, this.backups)
    // Finish the sessions first. The edge runs on promises, and the rest of the run does not wait
    // for promises.
    await this.clientWorld.sessions?.finish(this.watchers.probeSessions())
    const pauseClients = () => {
      this.workload.quietUntil = loop.now + 15_000
    }
    this.alarms.disarm(pauseClients, this.limits.repeatingFault === 'full database')
    this.healthy = this.memberChanges?.settle(pauseClients) ?? this.nodes.filter((n) => !n.wiped)
    if (this.memberChanges !== null && this.memberChanges.changes > 0)
      this.faults.hit('membership changed')
    this.quota?.fillAndRecover(this.healthy)
    this.checkProgress()
    this.checkConvergence()
    if (this.restores) this.backups.takeWhenHealed(prng.pick(this.healthy))
    this.checkWatchesCatchUp()
    this.checkSleep()
    if (this.options.seed % 16n === 3n) this.checkSteadyMembers()
    const model = this.checkHistory()
    if (this.limits.corruptCheckMs > 0) this.checkCorruption()
    else if (this.checker.keepsStateDuringSnapshot) this.loseQuorum(model)
    else this.checkQuietWatches()
  }

  private loseQuorum(model: Model): void {
    const { clientWorld: clients, checker, faults, workload, healthy: members } = this
    const [client] = workload.clients
    const prng = new Prng(this.options.seed, 'lost')
    if (client === undefined) return
    const membersReturn = new Prng(this.options.seed, 'come back').chance(0.8)
    const areMuted = this.options.seed % 2n === 0n
    loseSender({ clients, client, checker, faults, prng, members, model, membersReturn, areMuted })
  }

  /** Checks every snapshot against the log, and may restore one into a new cluster. */
  async restore(): Promise<void> {
    const { options, loop, faults, trace, checker, nodes } = this
    // Stop the old cluster, because a corruption alarm would keep it sending messages.
    for (const node of nodes) {
      node.downUntil = Number.POSITIVE_INFINITY
      node.terminate('crash')
    }
    loop.clear()
    const files: {
      readonly snapshot: RecordedSnapshot
      readonly state: State
      readonly file: Uint8Array
    }[] = []
    for (const snapshot of this.backups.snapshots) {
      const state = stateAt(checker.committed, snapshot.index)
      files.push({
        snapshot,
        state,
        file: await buildSnapshotFile(snapshot, state),
      })
    }
    if (!this.restores) return
    // A cluster restored with an alarm rejects writes until it is disarmed.
    const withoutAlarms = files.filter(({ snapshot }) => !snapshot.alarmed)
    // Prefer snapshots with leases that will expire after the restore.
    const withShortLeases = withoutAlarms.filter(({ state }) =>
      [...state.model.leases.values()].some((ttl) => ttl < LONG_TTL),
    )
    const { snapshot, state, file } = new Prng(options.seed, 'what to restore').pick(
      withShortLeases.length > 0 ? withShortLeases : withoutAlarms,
    )
    // The checks read the restored revision, so the new cluster must retain it and have space.
    const limits = { ...this.limits, retention: DEFAULT_SETTINGS.retention, quotaBytes: null }
    const scenario = new RestoreScenario(
      { loop, faults, trace, createMember: options.createMember, limits, seed: options.seed },
      snapshot,
      state,
    )
    try {
      await scenario.run(file)
    } finally {
      scenario.dispose()
    }
  }

  /** Retries the create call at the first initial member until it succeeds. */
  private create(hasFaults: boolean): void {
    const { loop, nodes, clientWorld, prng } = this
    const initialMembers = nodes.map((n) => ({
      name: n.object.split('/')[1] ?? '',
      object: n.object,
      region: 'wnam',
    }))
    const body = quorate.member.CreateRequest.encode({
      cluster: 'default',
      initialMembers,
    }).finish()
    const first = nodes[0]
    if (first === undefined) return
    let created = false
    let last = 'no response'
    const attempt = () => {
      if (created) return
      send(
        clientWorld,
        first,
        { method: quorate.member.Method.CREATE, body, timeoutMs: 3000, requestId: prng.bytes(16) },
        (response) => {
          if (response === null) return
          last = `${response.code ?? 0} ${response.message ?? ''}`
          if ((response.code ?? 0) === 0) created = true
        },
      )
      loop.after(1000, attempt)
    }
    attempt()
    if (hasFaults) {
      loop.run(loop.now + 20_000, () => created)
      if (!created) this.chaos.heal()
    }
    loop.run(loop.now + CREATE_TIMEOUT_MS, () => created)
    if (!created)
      violated(
        `the cluster was not created within ${CREATE_TIMEOUT_MS / 1000} s of healing; last response: ${last}`,
      )
  }

  /** Enables auth before any client starts, and waits for the reachable members to apply it. */
  private enableAuth(): void {
    const { loop, clientWorld, prng, nodes, checker } = this
    const allApplied = () => nodes.every((n) => checker.last(n).applied === checker.lastCommit)
    for (const change of ENABLE_AUTH) {
      let requestId = prng.bytes(16)
      let startedAt = loop.now
      let done = false
      const attempt = () => {
        if (done) return
        send(
          clientWorld,
          prng.pick(nodes),
          { ...change, requestId, retry: true, ageMs: loop.now - startedAt, timeoutMs: 3000 },
          (response) => {
            done ||=
              response !== null &&
              (!response.code || response.message?.endsWith('already exists') === true)
            // The change may have been rejected by a member that had not enabled auth yet. A
            // rejection is permanent for its request ID, so retry with a new ID.
            if (!done && response !== null && !response.unknown)
              [requestId, startedAt] = [prng.bytes(16), loop.now]
          },
        )
        loop.after(1000, attempt)
      }
      attempt()
      loop.run(loop.now + CREATE_TIMEOUT_MS / 4, () => done && allApplied())
      if (done) continue
      // If the cluster was created under faults, those faults may block progress for a long time.
      this.chaos.heal()
      loop.run(loop.now + CREATE_TIMEOUT_MS, () => done)
      if (!done)
        violated(
          `an auth change did not succeed within ${CREATE_TIMEOUT_MS / 1000} s of healing\n${this.describe()}`,
        )
    }
  }

  /** Checks that every member serves writes within a bounded time after healing. */
  private checkProgress(): void {
    const { loop, workload } = this
    const until = loop.now + PROGRESS_TIMEOUT_MS
    workload.quietUntil = 0
    const waiting = new Set(this.healthy)
    const client = workload.clients[0]
    if (client === undefined) return
    for (const node of waiting) {
      const attempt = (n: number) => {
        const request = {
          kind: 'put',
          key: 'healed',
          value: `${node.object} ${n}`,
          lease: '0',
          prevKv: true,
        } as const
        client.invoke({ request, serializable: false, minRevision: 0 }, node, 1, 3000, (op) => {
          if (op.outcome === 'ok') waiting.delete(node)
          else loop.after(200, () => attempt(n + 1))
        })
      }
      attempt(0)
    }
    loop.run(loop.now + LOAD_MS, () => waiting.size === 0)
    // Stop the load. The simulator's logs are so short that, under load, they may be truncated
    // before a snapshot transfer finishes.
    workload.stop()
    this.watchers.stop()
    loop.run(until, () => waiting.size === 0)
    if (waiting.size > 0) {
      violated(
        `no write succeeded at ${[...waiting].map((n) => n.object).join(', ')} within ${PROGRESS_TIMEOUT_MS / 1000} s of healing\n${this.describe()}`,
      )
    }
    workload.stop()
    loop.run(loop.now + 60_000, () => workload.running + this.idempotent.running === 0)
    if (workload.running > 0) violated(`${workload.running} calls never finished`)
  }

  /**
   * Checks that all members serve reads and converge on the same data once the load has stopped.
   */
  private checkConvergence(): void {
    const { loop, healthy, workload } = this
    const [client] = workload.clients
    if (client === undefined) return
    let read = 0
    for (const node of healthy) {
      const attempt = () => {
        const request = {
          kind: 'range',
          key: '\0',
          end: '\0',
          limit: 0,
          revision: 0,
          order: 'none',
          keysOnly: false,
          countOnly: false,
        } as const
        client.invoke({ request, serializable: false, minRevision: 0 }, node, 1, 5000, (op) => {
          if (op.outcome === 'ok') read++
          else loop.after(200, attempt)
        })
      }
      attempt()
    }
    const applied = () => new Set(healthy.map((n) => this.checker.last(n).applied))
    const done = () =>
      read === healthy.length &&
      applied().size === 1 &&
      healthy.every((n) => this.checker.last(n).applied === this.checker.lastCommit)
    loop.run(loop.now + CONVERGE_TIMEOUT_MS, done)
    if (!done())
      violated(
        `the members did not converge within ${CONVERGE_TIMEOUT_MS / 1000} s\n${this.describe()}`,
      )
    // Each new leader resets every lease to its full TTL, and leadership may still move.
    const leasesExpired = () =>
      done() && healthy.every((n) => n.incarnation?.member?.inspect().shortLeases === 0)
    loop.run(loop.now + LEASE_TIMEOUT_MS, leasesExpired)
    if (!leasesExpired())
      violated(
        `short leases are still alive ${LEASE_TIMEOUT_MS / 1000} s after the last call\n${this.describe()}`,
      )
    const alive = healthy.map((n) => ({ node: n, seen: n.incarnation?.member?.inspect() }))
    const hashes = new Map<number, string>()
    const revisions = new Set<number>()
    for (const { node, seen } of alive) {
      if (seen === undefined) continue
      const hash = seen.hashKV()
      if (hash !== null) hashes.set(hash, node.object)
      revisions.add(seen.revision)
    }
    if (hashes.size > 1)
      violated(
        `the members ended with different data: ${[...hashes].map(([h, n]) => `${n} ${h}`).join(', ')}`,
      )
    for (const { node, seen } of alive) {
      if (seen?.alarms.some((a) => a.endsWith(':2')))
        violated(`${node.object} has a false CORRUPT alarm`)
    }
    if (revisions.size > 1)
      violated(`the members ended at different revisions: ${[...revisions].join(', ')}`)
    // Every pending call has its own deadline.
    const hasPendingCalls = () => healthy.some((n) => (n.incarnation?.pendingCalls ?? 0) > 0)
    loop.run(loop.now + 15_000, () => !hasPendingCalls())
    // A physical compaction waits for active readers, so its response may take longer.
    const withPendingCalls = () => healthy.filter((n) => (n.incarnation?.pendingCalls ?? 0) > 0)
    loop.run(loop.now + RESPONSE_TIMEOUT_MS, () => withPendingCalls().length === 0)
    for (const node of withPendingCalls())
      violated(`${node.object} never responded to ${node.incarnation?.pendingCalls} calls`)
  }

  /**
   * Writes a key and returns its revision. The write also syncs any watches that have resumed since
   * the previous write.
   */
  private write(key: string, lease: string, value: string): number {
    return this.commit({ kind: 'put', key, value, lease, prevKv: false }, `the write of "${value}"`)
  }

  /** Sends a request that must succeed, and returns the revision of its response. */
  private commit(request: ModelOp, label: string, nodes = this.healthy): number {
    const { loop, prng, workload } = this
    const [client] = workload.clients
    if (client === undefined) return 0
    let revision = 0
    client.invoke(
      { request, serializable: false, minRevision: 0 },
      prng.pick(nodes),
      1,
      5000,
      (op) => {
        if (op.outcome === 'ok') revision = op.revision
      },
    )
    loop.run(loop.now + WAKE_TIMEOUT_MS, () => revision > 0)
    if (revision === 0)
      violated(`${label} did not succeed within ${WAKE_TIMEOUT_MS / 1000} s\n${this.describe()}`)
    return revision
  }

  /** Checks that keepalives, increments, sleep and restarts do not delay the end of a fixed lease. */
  private checkFixedLease(grantedBy: 'grant' | 'increment'): void {
    const { loop, prng, healthy } = this
    const isFinalized = healthy.every(({ disk }) => loadFlags(disk).format === NEXT_FORMAT)
    if (grantedBy === 'increment' && !isFinalized) return
    for (const node of healthy) {
      node.punctualAlarms = true
      node.scheduleAlarm()
    }
    const [id, ttl] = ['901', Math.max(...FIXED_TTLS)]
    const count = txn([increment('timed counter', { ttl })])
    const isGrant = grantedBy === 'grant'
    // A slow clock would shorten the lease. The others must correct a deadline from a fast one.
    const fastest = healthy.reduce((a, b) => (b.clockOffset > a.clockOffset ? b : a))
    this.commit(isGrant ? { kind: 'grant', id, ttl } : count, 'the grant of a fixed lease', [
      fastest,
    ])
    const deadline = loop.now + ttl * 1000
    let leased = isGrant ? this.write(WOKEN_KEY, id, 'fixed') : 0
    for (let n = 0; n < 2; n++) {
      if (isGrant) this.commit({ kind: 'keepalive', id }, 'the keepalive of a fixed lease')
      else leased = this.commit(count, 'an increment')
      loop.run(loop.now + 12_000)
      for (const node of healthy)
        if (node.timers === 0 && prng.chance(0.7)) node.terminate('eviction')
    }
    const hasEnded = () =>
      healthy.some((n) => {
        const seen = n.incarnation?.member?.inspect()
        return seen?.shortLeases === 0 && seen.revision > leased
      })
    loop.run(deadline + FIXED_LEASE_LATE_MS, hasEnded)
    if (!hasEnded()) violated(`a fixed lease outlived its TTL by 5 s\n${this.describe()}`)
  }

  /** Checks that every watch catches up. */
  private checkWatchesCatchUp(): void {
    const { watchers, nodes } = this
    watchers.settle(() =>
      Math.max(...nodes.map((n) => n.incarnation?.member?.inspect().revision ?? 0)),
    )
    watchers.catchUp(this.write(WOKEN_KEY, '0', 'everybody is level'))
  }

  /**
   * Checks that an idle cluster sleeps, with no messages or timers. After that, a write to any
   * member must succeed and reach the watch streams, even if members were evicted.
   */
  private checkSleep(): void {
    const { loop, net, prng, workload, watchers, healthy } = this
    this.waitForSleep()
    // If a member's clock is or was ahead, long leases look expired to that member, and it wakes
    // the leader needlessly.
    const offsets = healthy.map((n) => n.clockOffset)
    catchUpClocks(healthy)
    offsets.push(...healthy.map((n) => n.clockOffset))
    const clocksAgree = Math.max(...offsets) - Math.min(...offsets) < LEASE_SLACK_MS
    checkKeepWarm(this.clientWorld, healthy, this.limits, () => this.write(WOKEN_KEY, '0', 'warm'))
    this.compactions.waitUntilDone(healthy)
    this.waitForSleep()
    const { messages } = net
    loop.run(loop.now + 600_000)
    // A late alarm may resume a compaction that was on hold. The compaction runs in slices, and
    // uses timers until it finishes.
    const isSilent = () => healthy.every((n) => n.timers === 0)
    if (!isSilent()) loop.run(loop.now + 5000, isSilent)
    // The leader keeps probing for missing members.
    const isComplete =
      healthy.length >= countMembers(healthy[0]?.incarnation?.member?.inspect().conf)
    if (healthy.some((n) => n.timers > 0) || (clocksAgree && isComplete && net.messages > messages))
      violated(`an idle cluster sent messages or kept timers\n${this.describe()}`)
    if (net.messages === messages) this.faults.hit('slept without messages')
    for (const node of healthy) if (prng.chance(0.5)) node.terminate('eviction')
    const woken = this.write(WOKEN_KEY, '0', 'woken')
    loop.run(loop.now + WATCH_TIMEOUT_MS, () => watchers.allReceived(woken, false))
    if (!watchers.allReceived(woken, false))
      violated(
        `some streams missed the write that woke the cluster\n${this.describe()}\n${watchers.describe()}`,
      )
    // Let a lease expire while the cluster sleeps. One member's alarm must wake the others.
    const [client] = workload.clients
    let granted = false
    const request = { kind: 'grant', id: '900', ttl: 40 } as const
    client?.invoke(
      { request, serializable: false, minRevision: 0 },
      prng.pick(healthy),
      1,
      5000,
      (op) => {
        granted = op.outcome === 'ok'
      },
    )
    loop.run(loop.now + WAKE_TIMEOUT_MS, () => granted)
    if (!granted)
      violated(`no lease was granted within ${WAKE_TIMEOUT_MS / 1000} s\n${this.describe()}`)
    const leased = this.write(WOKEN_KEY, request.id, 'leased')
    this.waitForSleep()
    for (const node of healthy) if (prng.chance(0.5)) node.terminate('eviction')
    loop.run(loop.now + LEASE_TIMEOUT_MS, () => watchers.allReceived(leased, true))
    if (!watchers.allReceived(leased, true))
      violated(
        `some streams missed a lease expiry during sleep\n${this.describe()}\n${watchers.describe()}`,
      )
    loop.run(loop.now + CONVERGE_TIMEOUT_MS, () =>
      healthy.every((n) => this.checker.last(n).applied === this.checker.lastCommit),
    )
    if (hasFixedLeases(this.options.seed)) this.checkFixedLease('grant')
    if (hasCounters(this.options.seed)) this.checkFixedLease('increment')
    watchers.catchUp(this.write(WOKEN_KEY, '0', 'the end'))
    loop.run(loop.now + CONVERGE_TIMEOUT_MS, () =>
      healthy.every((n) => this.checker.last(n).applied === this.checker.lastCommit),
    )
  }

  /**
   * Checks that no member is evicted while calls to one of them keep the cluster awake, and that
   * the cluster then sleeps even if that member has become slow.
   */
  private checkSteadyMembers(): void {
    const { loop, net, prng, healthy } = this
    const called = prng.pick(healthy)
    const incarnations = () => healthy.map((n) => n.incarnationCount).join()
    const before = incarnations()
    for (const end = loop.now + INACTIVITY_MS + 5000; loop.now < end; loop.run(loop.now + 700))
      this.commit(
        { kind: 'put', key: WOKEN_KEY, value: `${loop.now}`, lease: '0', prevKv: false },
        'a steady write',
        [called],
      )
    if (incarnations() !== before) violated(`an awake member was evicted\n${this.describe()}`)
    // A quorum that needs the slow member must respond within the election timeout.
    const oneWayMs = Math.max(prng.between(325, 400) - net.latencyMs, 0)
    net.distance = (...ends) => (ends.includes(called.object) ? oneWayMs : 0)
    this.waitForSleep()
    net.distance = () => 0
    this.watchers.catchUp(this.write(WOKEN_KEY, '0', 'steady'))
    loop.run(loop.now + CONVERGE_TIMEOUT_MS, () =>
      healthy.every((n) => this.checker.last(n).applied === this.checker.lastCommit),
    )
  }

  /** Checks that quiet watches can resume after a compaction, even if members were evicted. */
  private checkQuietWatches(): void {
    const { loop, prng, watchers, healthy } = this
    watchers.addQuiet()
    this.write(WOKEN_KEY, '0', 'compacted')
    const revision = this.write(WOKEN_KEY, '0', 'retained')
    // Periodic compaction reaches this revision by itself, so evict the members before it is due.
    const isAutomatic = this.limits.retention?.mode === 'periodic'
    if (isAutomatic)
      loop.run(loop.now + SLEEP_TIMEOUT_MS, () => healthy.every((n) => n.timers === 0))
    else this.waitForSleep()
    for (const node of healthy) if (prng.chance(0.5)) node.terminate('eviction')
    if (!isAutomatic) this.commit({ kind: 'compact', revision, physical: false }, 'the compaction')
    watchers.checkResumable(revision)
    this.waitForSleep()
  }

  /** Corrupts a value on one disk, and checks that every member raises an alarm for that member. */
  private checkCorruption(): void {
    const { loop, prng, healthy, checker } = this
    if (healthy.length < 2) return
    const victim = prng.pick(healthy)
    checker.corrupted = true
    this.faults.hit('silent corruption')
    const { disk } = victim
    loop.run(loop.now + 11_000)
    const key = new TextEncoder().encode(WOKEN_KEY)
    victim.event('rot', () =>
      disk.transaction(() => {
        victim.incarnation?.member?.inspect().flush() // The last write may be only in the log.
        corruptValue(disk, key, key)
      }),
    )
    this.write('rot', '0', 'after the rot')
    // The alarm can identify the corrupt member only if the other members form a majority.
    const members = Math.max(
      ...healthy.map((n) => countMembers(n.incarnation?.member?.inspect().conf)),
    )
    const id =
      healthy.length - 1 >= Math.floor(members / 2) + 1
        ? victim.incarnation?.member?.inspect().id
        : 0n
    const alarm = `${id}:2`
    if (prng.chance(0.5)) {
      // Whether the evictions interrupt a corruption check or the resulting alarm.
      const interrupted = healthy.some((n) => {
        const seen = n.incarnation?.member?.inspect()
        return seen !== undefined && (seen.checkingCorruption || seen.applied < seen.lastIndex)
      })
      for (const node of healthy) node.terminate('eviction')
      // An interrupted check restarts only after another write.
      if (interrupted) this.write('rot', '0', 'after a look that was cut off')
    }
    const alarmed = () =>
      healthy.filter((n) => n.incarnation?.member?.inspect().alarms.join() === alarm)
    loop.run(loop.now + CORRUPTION_TIMEOUT_MS, () => alarmed().length === healthy.length)
    if (alarmed().length === healthy.length) return
    const alarms = healthy.map(
      (n) => `${n.object} ${n.incarnation?.member?.inspect().alarms.join() ?? 'not in memory'}`,
    )
    violated(
      `corruption of ${victim.object} (${alarm}) was not reported; alarms: ${alarms.join(', ')}\n${this.describe()}`,
    )
  }

  private waitForSleep(): void {
    const { loop, net, healthy } = this
    const awake = () => healthy.filter((n) => n.timers > 0)
    loop.run(loop.now + SLEEP_TIMEOUT_MS, () => awake().length === 0 && net.heldStreams === 0)
    if (awake().length > 0 || net.heldStreams > 0) {
      violated(
        `still awake ${SLEEP_TIMEOUT_MS / 1000} s after the last call: ${awake().map((n) => n.object)}\n${this.describe()}`,
      )
    }
    // A delayed message or an expiring lease may wake a member again.
    const isEnding = () =>
      healthy.some((n) => (n.incarnation?.member?.inspect().shortLeases ?? 0) > 0)
    loop.run(loop.now + 20_000)
    loop.run(loop.now + SLEEP_TIMEOUT_MS, () => awake().length === 0 && !isEnding())
  }

  /** Runs the history checkers, and returns the model with the whole log applied. */
  private checkHistory(): Model {
    const { checker, history, healthy } = this
    const replayed = replay(checker.committed, checker.lastCommit)
    const witness = witnessOf(replayed)
    // A lease may expire at any time after its grant was invoked.
    const expiries = witness
      .filter((w) => w.internal)
      .map(({ requestId, request }): Op => {
        const granted = history.find(
          (op) => op.request.kind === 'grant' && 'id' in request && op.request.id === request.id,
        )
        return { ...INTERNAL_OP, request, requestId, invoked: granted?.invoked ?? 0 }
      })
    const otherIds = new Set(history.map((op) => op.requestId))
    const idempotent = checkIdempotency(
      this.idempotent.ops,
      replayed,
      this.clientWorld.authEnabled,
      otherIds,
    )
    checkLogins(this.idempotent.logins, checker.committed)
    checkIncrementFormat(checker, witness)
    const verdict = checkLinear([...history, ...expiries, ...idempotent], witness)
    const { model } = verdict
    this.compactions.count(witness)
    this.watchEvents = checkWatches(this.watchers.records, model)
    const revoked = new Map(
      history
        .filter((op) => op.request.kind === 'revoke' && op.outcome === 'ok')
        .map((op) => [op.requestId, op.returned]),
    )
    const jumps = this.nodes.flatMap((n) => n.jumps)
    this.leasesExpired = checkLeases(
      this.clientWorld.renewals,
      witness,
      verdict,
      this.committedAt,
      jumps,
      revoked,
      this.clockRange.max - this.clockRange.min,
    )
    for (const node of healthy) {
      const seen = node.incarnation?.member?.inspect()
      if (seen !== undefined && seen.revision !== model.revision) {
        violated(
          `${node.object} ended at revision ${seen.revision}, but the log gives ${model.revision}`,
        )
      }
    }
    checkOrigins(checker.committed, witness, healthy)
    const keys = ['k0', 'k1', 'b0000']
    const attachesKey = (request: unknown, id: string): boolean => {
      const text = JSON.stringify(request)
      return text.includes(`"lease":"${id}"`) && keys.some((key) => text.includes(`"key":"${key}"`))
    }
    const relevantExpiries = expiries.filter(
      ({ request }) => 'id' in request && history.some((op) => attachesKey(op.request, request.id)),
    )
    const rangeDeletes = idempotent.filter(
      ({ request }) => request.kind === 'delete' && request.key === 'b',
    )
    this.undecided = checkRegisters([...history, ...relevantExpiries, ...rangeDeletes], keys, model)
    return model
  }

  private describe(): string {
    const lines = this.nodes.map((n) => {
      const seen = n.incarnation?.member?.inspect()
      if (seen === undefined)
        return `  ${n.object}: ${n.wiped ? 'wiped' : 'not in memory'}, up ${n.up}`
      const { term, role, commit, applied, firstIndex, lastIndex, revision, longWork } = seen
      const text = { term, role, commit, applied, firstIndex, lastIndex, revision, longWork }
      return `  ${n.object}: ${JSON.stringify(text)} leader ${seen.leader.toString(16)} id ${seen.id.toString(16)} ${n.wiped ? 'wiped' : ''}`
    })
    return [
      ...lines,
      `  at most ${MAX_CALLS_IN_FLIGHT} calls in flight; ${this.net.heldStreams} streams`,
    ].join('\n')
  }
}

/** Counts voters and learners. */
function countMembers(
  conf: { readonly voters: readonly unknown[]; readonly learners: readonly unknown[] } | undefined,
): number {
  return (conf?.voters.length ?? 0) + (conf?.learners.length ?? 0)
}
