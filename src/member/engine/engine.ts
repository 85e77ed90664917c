/**
 * An active member: its Raft core, log, store and peer channels. turn-order.ts defines the order in
 * which a turn runs them. Everything here runs within a turn of the owning `Member`, except
 * `flush`, which runs after it.
 */

import { invariant } from '../../base/invariant.ts'
import type { MemberInfo, Membership } from '../../cluster/membership.ts'
import { objectPrefix } from '../../cluster/names.ts'
import { ELECTION_TICKS, FLUSH_TICKS } from '../../limits.ts'
import { openStore, type Store } from '../../mvcc/index.ts'
import type { Ports } from '../../ports.ts'
import type { quorate } from '../../proto/generated/member.js'
import type { ConfState, Raft, Role } from '../../raft/index.ts'
import {
  type BootId,
  bootId,
  type ClusterId,
  type LogIndex,
  type MemberId,
  NO_MEMBER,
  type Term,
} from '../../types.ts'
import type { Access } from '../access/access.ts'
import { Schemas } from '../access/schemas.ts'
import { Applier } from '../apply/applier.ts'
import { ApplyMeter } from '../apply/apply-meter.ts'
import { Clusters } from '../apply/cluster-list.ts'
import { Flags } from '../apply/flags.ts'
import { Roster } from '../apply/roster.ts'
import { SafeMode } from '../apply/safe-mode.ts'
import { AutoCompact } from '../background/auto-compaction.ts'
import { ClusterFormat } from '../background/cluster-format.ts'
import { CorruptionCheck } from '../background/corruption-check.ts'
import { HashRuns } from '../background/hash-run.ts'
import type { PhysicalCompaction } from '../background/physical-compaction.ts'
import { Events } from '../events/events.ts'
import { CampaignTimer } from '../leadership/campaign-timer.ts'
import { Colos } from '../leadership/colos.ts'
import { LeaderMover } from '../leadership/leader-mover.ts'
import { Transfers } from '../leadership/transfers.ts'
import { Leases } from '../lease/leases.ts'
import { ClusterDeletion } from '../membership/cluster-deletion.ts'
import { ConfChanges } from '../membership/conf-changes.ts'
import { Joining } from '../membership/joining.ts'
import { RemovalNotices } from '../membership/removal-notices.ts'
import { SelfHosted } from '../membership/self-hosted.ts'
import { CatchUp } from '../peer/catch-up.ts'
import { Forwards } from '../peer/forwards.ts'
import { Freshness } from '../peer/freshness.ts'
import { Liveness } from '../peer/liveness.ts'
import type { Peers } from '../peer/peers.ts'
import { PastCommits } from '../proposal/past-commits.ts'
import { PendingReads } from '../proposal/pending-reads.ts'
import { PendingWrites } from '../proposal/pending-writes.ts'
import { Proposer } from '../proposal/proposer.ts'
import { Quota } from '../proposal/quota.ts'
import { WriteRateLimit } from '../proposal/write-rate-limit.ts'
import { AbsentMembers } from '../sleep/absent-members.ts'
import { KeepWarm } from '../sleep/keep-warm.ts'
import { Sleeper } from '../sleep/sleeper.ts'
import { type Identity, loadHardState, loadIdentity } from '../storage/member-table.ts'
import type { SqlLog } from '../storage/sql-log.ts'
import type { BusyReason, WakeReason } from '../turn/awake-reason.ts'
import { Counters } from '../turn/counters.ts'
import { Deadlines } from '../turn/deadlines.ts'
import { mintId } from '../turn/ids.ts'
import { Jobs } from '../turn/jobs.ts'
import type { LogLine } from '../turn/logger.ts'
import { Logger } from '../turn/logger.ts'
import { PagePins } from '../turn/page-pins.ts'
import { Parts } from '../turn/part.ts'
import type { Watches } from '../watch/streams.ts'
import type { Consensus } from './consensus.ts'
import { PeerInbox } from './inbox.ts'
import { applyMembershipEntry, onMembershipChange } from './membership-change.ts'
import { type EngineOptions, type EngineParent, withDefaults } from './options.ts'
import { TickTimer } from './tick-timer.ts'
import { openAccess, openConsensus, openPeers, openPhysical, openWatches } from './wiring.ts'
import { WorkingMemory } from './working-memory.ts'

/** A member's in-memory state. Rebuilt from SQLite after every restart or eviction. */
export class Engine {
  readonly identity: Identity
  readonly boot: BootId
  readonly store: Store
  readonly consensus: Consensus
  readonly log: SqlLog
  readonly raft: Raft
  readonly peers: Peers
  readonly writes = new PendingWrites()
  readonly pastCommits: PastCommits
  readonly reads: PendingReads
  readonly freshness: Freshness
  readonly keepWarm: KeepWarm
  readonly jobs: Jobs
  readonly pagePins: PagePins
  readonly hashes: HashRuns
  readonly physical: PhysicalCompaction
  readonly counters = new Counters()
  readonly deadlines: Deadlines
  readonly leases: Leases
  readonly watches: Watches
  readonly access: Access
  readonly flags: Flags
  readonly schemas: Schemas
  readonly clusters: Clusters
  readonly clusterDeletion: ClusterDeletion
  readonly quota: Quota
  readonly writeRate: WriteRateLimit
  readonly transfers: Transfers
  readonly leaderMover: LeaderMover
  readonly colos: Colos
  readonly events: Events
  readonly corruption: CorruptionCheck
  readonly absent: AbsentMembers
  readonly changes: ConfChanges
  readonly joining: Joining
  readonly selfHosted: SelfHosted
  readonly roster: Roster
  readonly removalNotices: RemovalNotices
  readonly catchUp: CatchUp
  readonly liveness = new Liveness(this)
  readonly sleeper: Sleeper
  readonly inbox: PeerInbox
  readonly #ports: Ports
  readonly #parent: EngineParent
  readonly #options: EngineOptions
  readonly applier: Applier
  readonly safeMode: SafeMode
  readonly applyMeter: ApplyMeter
  readonly #logger: Logger
  readonly autoCompact: AutoCompact
  readonly format: ClusterFormat
  readonly forwards: Forwards
  readonly proposer: Proposer
  readonly campaignTimer: CampaignTimer
  readonly #parts: Parts
  /** The parts that still tick and may keep the member awake in safe mode. */
  readonly #safeModeParts: Parts
  #ticks = 0
  #isTurnScheduled = false
  readonly #tickTimer: TickTimer
  #stopped = false
  #isCurrent = false
  readonly #logAtStart: { readonly index: LogIndex; readonly term: Term }

  constructor(ports: Ports, parent: EngineParent, options: Partial<EngineOptions> = {}) {
    this.#ports = ports
    this.#parent = parent
    this.#options = withDefaults(options)
    const { sql } = ports
    this.identity = loadIdentity(sql)
    this.boot = bootId(mintId(ports.random))
    this.roster = new Roster(sql, this.identity)
    this.store = openStore(sql)
    this.flags = new Flags(ports, this.#options.maxFormat)
    this.safeMode = new SafeMode(this, ports.crashes)
    this.consensus = openConsensus(this, ports, this.#options)
    const { log, raft } = this.consensus
    this.log = log
    this.raft = raft
    const last = log.lastIndex()
    const lastTerm = log.term(last)
    invariant(typeof lastTerm === 'number', 'the last entry must have a term')
    this.#logAtStart = { index: last, term: lastTerm }
    this.forwards = new Forwards(this.boot)
    this.pastCommits = new PastCommits(sql, ports.clock)
    this.reads = new PendingReads(this.boot, ports.clock, () => this.turn(() => {}))
    this.freshness = new Freshness(this, ports.clock)
    this.#logger = new Logger(ports.host, ports.clock)
    this.applyMeter = new ApplyMeter(this.counters, ports.clock, this.#logger)
    this.jobs = new Jobs(this.store, ports, (fn) => this.turn(fn))
    this.pagePins = new PagePins(this.store, () => ports.clock.now())
    this.hashes = new HashRuns(this.store, ports.clock, (fn) => this.turn(fn))
    this.physical = openPhysical(this, ports)
    this.deadlines = new Deadlines(ports.alarm)
    this.keepWarm = new KeepWarm(this, ports.clock, this.#options.warmClusters)
    this.access = openAccess(this, ports, this.#options.machine?.tokenTtlMs)
    this.watches = openWatches(this, ports, this.#options.watchProgressMs)
    this.peers = openPeers(this, ports)
    this.peers.update(this.membership.members)
    this.schemas = new Schemas(this.store, ports.clock)
    this.format = new ClusterFormat(this, ports)
    this.clusters = new Clusters(ports)
    this.clusterDeletion = new ClusterDeletion(this, ports)
    this.quota = new Quota(this, ports, this.#options.quotaBytes)
    this.writeRate = new WriteRateLimit(this, ports.clock, this.#options.maxWritesPerSecond)
    this.transfers = new Transfers(this)
    this.leaderMover = new LeaderMover(this, this.#options.leaders)
    this.colos = new Colos(this, ports.locator)
    this.events = new Events(this, ports)
    this.applier = new Applier(this.store, this, (...change) =>
      applyMembershipEntry(this, parent, ...change),
    )
    this.proposer = new Proposer(this, this.applier, this.forwards, ports)
    this.catchUp = new CatchUp(this, ports, this.applier)
    this.autoCompact = new AutoCompact(this, ports, this.#options.retention)
    this.leases = new Leases(this, ports, this.#options.maxRenewed)
    this.corruption = new CorruptionCheck(this, ports, this.#options.corruptCheckMs, (fn) =>
      this.turn(fn),
    )
    this.absent = new AbsentMembers(this, ports)
    this.sleeper = new Sleeper(this, ports, this.#options, loadHardState(sql).lastLeader)
    const steadyTicks = (this.#options.machine?.steadyMs ?? 0) / this.#options.tickMs
    this.changes = new ConfChanges(this, this.forwards, steadyTicks)
    this.joining = new Joining(this, ports, this.#options.clientURLs)
    this.selfHosted = new SelfHosted(this, ports.random, this.#options.machine)
    this.removalNotices = new RemovalNotices(this, ports, this.#options.tickMs)
    this.campaignTimer = new CampaignTimer(this, ports.random)
    this.inbox = new PeerInbox(this, parent, this.format, this.forwards, this.#logger)
    this.#tickTimer = new TickTimer(ports.clock, this.#options.tickMs)
    this.#parts = this.#listParts()
    this.#safeModeParts = new Parts([this.jobs, this.hashes, this.peers])
  }

  /**
   * Lists the parts in tick order. If several parts have a wake reason, the first reason is
   * reported.
   */
  #listParts(): Parts {
    return new Parts([
      this.applier,
      this.writes,
      this.proposer,
      this.jobs,
      this.reads,
      this.changes,
      this.joining,
      this.removalNotices,
      this.leases,
      this.physical,
      this.hashes,
      this.transfers,
      this.leaderMover,
      this.colos,
      this.corruption,
      this.absent,
      this.clusterDeletion,
      this.peers,
      this.watches,
      this.catchUp,
      this.autoCompact,
      this.campaignTimer,
      this.selfHosted,
      this.sleeper,
      new WorkingMemory(
        this.#ports.memory,
        [this.store, this.log],
        [this.store, this.applier, this.peers, this.proposer],
      ),
    ])
  }

  // ---- accessors ----

  get leader(): MemberId {
    return this.consensus.leader
  }
  /** The name and generation of the cluster. */
  get key(): string {
    return objectPrefix(this.identity.clusterName, this.identity.generation)
  }
  /**
   * The current leader. If Raft has no leader, this may be the member that was leading when this
   * member last went to sleep.
   */
  get likelyLeader(): MemberId {
    return this.sleeper.likelyLeader
  }
  /** The member that writes are forwarded to, or NO_MEMBER. */
  get forwardTarget(): MemberId {
    return this.consensus.forwardTarget
  }
  get asleep(): boolean {
    return this.sleeper.asleep
  }
  /**
   * Whether a leader is known or may be found shortly. This is true for a sleeping member, because
   * it has not looked for a leader yet.
   */
  get mayHaveLeader(): boolean {
    return this.likelyLeader !== NO_MEMBER || this.asleep || this.sleeper.isFindingLeader
  }
  /** The number of ticks in this incarnation. */
  get ticks(): number {
    return this.#ticks
  }
  get role(): Role {
    return this.consensus.role
  }
  get term(): Term {
    return this.consensus.term
  }
  get vote(): MemberId {
    return this.consensus.vote
  }
  get commit(): LogIndex {
    return this.consensus.commit
  }
  get membership(): Membership {
    return this.roster.membership
  }
  get conf(): ConfState {
    return this.roster.conf
  }
  get isLearner(): boolean {
    return this.conf.learners.includes(this.identity.id)
  }
  /** The number of committed entries that have not been applied. */
  get applyLag(): number {
    return this.applier.waiting
  }
  /** Returns a member's name, or the empty string if the ID is not in the cluster. */
  nameOf(id: MemberId): string {
    return this.roster.get(id)?.name ?? ''
  }
  get self(): MemberInfo | undefined {
    return this.roster.get(this.identity.id)
  }

  /** This member's position among the voters sorted by ID, or -1 if it is not a voter. */
  get voterIndex(): number {
    return this.conf.voters.toSorted((a, b) => (a < b ? -1 : 1)).indexOf(this.identity.id)
  }

  /** The number of membership changes that are committed but not yet applied. */
  get unappliedConfChanges(): number {
    return this.applier.confChanges
  }

  /**
   * Whether this member has applied everything that an earlier incarnation may have served. After a
   * restart, its log can contain entries that a client has seen but that are not yet known to be
   * committed.
   */
  get isCurrent(): boolean {
    const { index, term } = this.#logAtStart
    if (this.#isCurrent || this.store.restoring) return this.#isCurrent
    const { appliedIndex } = this.store
    const appliedTerm = this.log.term(appliedIndex)
    // The leader of a later term has every entry that was committed before it.
    this.#isCurrent =
      appliedIndex >= index || (typeof appliedTerm === 'number' && appliedTerm > term)
    return this.#isCurrent
  }

  /** Starts an election in a new cluster, so that the first write does not have to wait for one. */
  campaign(): void {
    // Otherwise a stopped engine would wake and never sleep again.
    if (this.#stopped) return
    this.sleeper.wake('created')
    this.raft.campaign()
  }

  /** Handles the platform's alarm within a turn. */
  alarm(): void {
    if (this.safeMode.isActive) return
    if (this.asleep) this.leases.onWake()
    const now = this.#ports.clock.now()
    this.leases.beforeAlarm(now)
    this.deadlines.fire(now)
  }

  // ---- operations on all parts ----

  get #runningParts(): Parts {
    return this.safeMode.isActive ? this.#safeModeParts : this.#parts
  }

  /** Returns the pending work that needs the other members, or null. */
  wakeReason(): WakeReason | null {
    return this.#runningParts.wakeReason()
  }

  /** Returns the local work that keeps this member awake, or null. */
  busyReason(): BusyReason | null {
    return this.#runningParts.busyReason()
  }

  /** Advances time by one tick, within a turn. */
  tick(): void {
    this.#ticks++
    this.#tickTimer.tick(this)
    if (this.identity.creator && this.#ticks % ELECTION_TICKS === 0) this.#pingUnseenMembers()
    const now = this.#ports.clock.now()
    if (this.#ticks % FLUSH_TICKS === 0) this.store.flush()
    this.writes.expire(now, this.#ticks, this.applier.isRunning && !this.catchUp.isReceiving)
    this.#runningParts.tick(now, this.#ticks)
    this.raft.tick()
  }

  /** Called after the turn's transaction. */
  flush(): void {
    this.#parts.flush()
  }

  stop(reason: string): void {
    this.#stopped = true
    this.#parts.stop(reason)
  }

  /** Runs `fn` as a turn, unless the engine has stopped. */
  turn(fn: () => void): void {
    if (!this.#stopped) this.#parent.turn(fn)
  }

  readonly logLine: LogLine = (level, event, fields) => {
    this.#ports.host.log(level, event, fields)
  }

  // ---- applying ----

  onMembershipChange(before: readonly MemberInfo[]): void {
    onMembershipChange(this, before)
  }

  /**
   * Returns the proof of removal for a removed member. `cluster` is either the current cluster or
   * its predecessor from before a recovery.
   */
  removalProof(cluster: ClusterId): quorate.member.IRemoval {
    return this.roster.removal(cluster, this.log, this.commit)
  }

  // ---- time ----

  /**
   * Pings the initial members that have not been seen yet. Any that report being uninitialized are
   * then initialized.
   */
  #pingUnseenMembers(): void {
    for (const { id } of this.roster.unseen) this.peers.ping(id)
  }

  /**
   * Schedules another turn for remaining work, after the events that are already queued. Only these
   * turns continue long reads. A turn's output leaves when the turn ends, so a slice in every turn
   * would delay each message of a small call.
   */
  runTurnSoon(): void {
    if (this.#isTurnScheduled) return
    this.#isTurnScheduled = true
    this.#ports.clock.setTimer(0, () => {
      this.#isTurnScheduled = false
      this.turn(() => this.jobs.run())
    })
  }
}
