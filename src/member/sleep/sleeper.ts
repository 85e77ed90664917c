/**
 * Carries out the steps of sleeping and waking. This module determines what keeps the member awake
 * and which leader it contacts on waking. The timing is decided in member/sleep/sleep-protocol.ts.
 */

import {
  ELECTION_TICKS,
  FIRST_ENTRY_TICKS,
  SLEEP_BYTES,
  SLEEP_ENTRIES,
  SLEEP_ROWS,
  SLOW_PEER_TIMEOUT_MS,
} from '../../limits.ts'
import type { Store } from '../../mvcc/index.ts'
import { type Ports, TIMED_OUT } from '../../ports.ts'
import type { quorate } from '../../proto/generated/member.js'
import { toNumber } from '../../proto/int64.ts'
import { type ConfState, type Message, MessageType, type Raft, Role } from '../../raft/index.ts'
import { type LogIndex, logIndex, type MemberId, NO_MEMBER, type Term } from '../../types.ts'
import type { PhysicalCompaction } from '../background/physical-compaction.ts'
import type { Leases } from '../lease/leases.ts'
import { ALIVE_TICKS, type Liveness } from '../peer/liveness.ts'
import type { Peers } from '../peer/peers.ts'
import type { SqlLog } from '../storage/sql-log.ts'
import type { BusyReason, SleepReason, WakeReason } from '../turn/awake-reason.ts'
import type { Deadlines } from '../turn/deadlines.ts'
import type { Watches } from '../watch/streams.ts'
import type { AbsentMembers } from './absent-members.ts'
import { AwakeMeter } from './awake-meter.ts'
import { EvictionGuard } from './eviction-guard.ts'
import { type LogEnd, Sleep } from './sleep-protocol.ts'

/** Responses to messages that were sent before the leader went silent. */
const ACK_TYPES: ReadonlySet<MessageType> = new Set([
  MessageType.HeartbeatResp,
  MessageType.AppResp,
])
/** Messages that an idle cluster exchanges continuously. */
const ROUTINE_TYPES: ReadonlySet<MessageType> = new Set([
  MessageType.Heartbeat,
  MessageType.App,
  ...ACK_TYPES,
])

/** The parts of the member that sleeping depends on. */
export interface SleeperHost {
  readonly identity: { readonly id: MemberId }
  readonly store: Store
  readonly log: SqlLog
  readonly raft: Raft
  readonly peers: Peers
  readonly liveness: Liveness
  readonly leases: Leases
  readonly deadlines: Deadlines
  readonly watches: Watches
  readonly physical: PhysicalCompaction
  readonly absent: AbsentMembers
  readonly keepWarm: { onSleep(): void }
  readonly quota: { readonly isFull: boolean }
  readonly safeMode: { readonly isActive: boolean }
  readonly consensus: {
    /** Persists the leader and the commit index so that they survive a restart. */
    saveLastLeader(leader: MemberId): void
    readonly isCommitSaved: boolean
  }
  readonly leader: MemberId
  readonly role: Role
  readonly term: Term
  readonly vote: MemberId
  readonly commit: LogIndex
  readonly conf: ConfState
  /** The number of ticks in this incarnation. */
  readonly ticks: number
  nameOf(id: MemberId): string
  /** Returns the pending work that needs the peers, or null if there is none. */
  wakeReason(): WakeReason | null
  /** Returns any other work that keeps this member awake, or null if there is none. */
  busyReason(): BusyReason | null
  turn(fn: () => void): void
  tick(): void
}

/** Connects the sleep protocol to the member, and finds the leader after a wake. */
export class Sleeper {
  readonly meter: AwakeMeter
  readonly evictionGuard: EvictionGuard
  readonly #host: SleeperHost
  readonly #sleep: Sleep
  /** The leader at the time of the last sleep. It is contacted first if no leader is known. */
  #lastLeader: MemberId
  #leaderTick = 0
  /** True if no leader has made contact since the member woke. */
  #awaitingLeader = true
  /** The election timer stands still until this tick, unless the leader makes contact first. */
  #pausedUntil = 0
  readonly #pauseTicks: number
  #isWaking = false
  #releasePending = false

  constructor(
    host: SleeperHost,
    ports: Pick<Ports, 'sql' | 'clock' | 'host'>,
    options: { readonly tickMs: number; readonly sleepAfterTicks: number },
    lastLeader: MemberId,
  ) {
    this.#host = host
    this.meter = new AwakeMeter(ports, host.peers.sent)
    this.evictionGuard = new EvictionGuard(host)
    this.#lastLeader = lastLeader
    this.#pauseTicks = SLOW_PEER_TIMEOUT_MS / options.tickMs - ELECTION_TICKS
    const self = this
    this.#sleep = new Sleep(
      {
        isBusy: () => host.wakeReason() !== null || host.busyReason() !== null,
        wakeReason: () => host.wakeReason(),
        prepareSleep: () => this.#prepareSleep(),
        alivePeers: () => this.#alivePeers(),
        slowestRoundTripMs: () =>
          Math.max(...host.conf.voters.map((id) => host.peers.linkTo(id)?.roundTripMs ?? 0)),
        timeoutMs: (peer, usualMs) => host.peers.linkTo(peer)?.timeoutMs(usualMs) ?? usualMs,
        onSilent: () => {
          // Queued heartbeats could leave after the sleep request, and wake the peer again.
          for (const id of this.#alivePeers()) host.peers.linkTo(id)?.dropBacklog()
        },
        isQuorum: (asleep) => this.#isQuorum(asleep),
        get ticksSinceLeader() {
          return self.#ticksSinceLeader
        },
        turn: (fn) => host.turn(fn),
        tick: () => {
          this.evictionGuard.tick(ports.clock.now())
          host.tick()
        },
        requestSleep: (peer, logEnd, timeoutMs, done) =>
          this.#requestSleep(peer, logEnd, timeoutMs, done),
        beforeSleep: (reason) => this.#beforeSleep(reason),
        onWake: (reason, peer) => this.#onWake(reason, peer),
      },
      ports.clock,
      options,
    )
  }

  get asleep(): boolean {
    return this.#sleep.asleep
  }

  /** The leader at the time of the last sleep, or NO_MEMBER if none was known. */
  get lastLeader(): MemberId {
    return this.#lastLeader
  }

  /**
   * The current leader, or the last one if the member is asleep or has had no contact since waking.
   */
  get likelyLeader(): MemberId {
    const { leader } = this.#host
    return leader === NO_MEMBER && (this.asleep || this.#awaitingLeader) ? this.#lastLeader : leader
  }

  /** Whether the member has just woken and is looking for the leader. */
  get isFindingLeader(): boolean {
    return this.#awaitingLeader && this.#ticksSinceLeader < ALIVE_TICKS
  }

  /**
   * Whether the member has just woken from a cluster-wide sleep and the last leader is not known to
   * be down.
   */
  get isResuming(): boolean {
    return this.isFindingLeader && this.#lastLeader !== NO_MEMBER
  }

  wake(reason: WakeReason): void {
    this.#sleep.wake(reason)
  }

  stop(): void {
    this.#sleep.stop()
  }

  // ---- events ----

  /** Restarts the idle period after non-routine activity. */
  resetIdle(): void {
    this.#sleep.resetIdle()
  }

  onLeaderContact(): void {
    this.#leaderTick = this.#host.ticks
    this.#awaitingLeader = false
    this.#pausedUntil = 0
    this.#host.leases.onLeaderContact()
  }

  /** Called for each Raft message from a peer, before the core processes it. */
  onMessage(m: Message): void {
    if (m.from === this.#host.leader) this.onLeaderContact()
    if (m.entries.length > 0 || !ROUTINE_TYPES.has(m.type)) this.#sleep.resetIdle()
  }

  /**
   * Wakes the member for an incoming batch, unless the batch holds only responses to messages that
   * were sent before the leader went silent. An empty batch is an explicit request to wake up.
   */
  onBatch(from: MemberId, messages: readonly Message[]): void {
    if (this.#sleep.awake) return
    if (messages.length > 0 && messages.every((m) => ACK_TYPES.has(m.type) && !m.reject)) return
    this.#sleep.wake('peer', this.#host.nameOf(from) || 'unknown peer')
  }

  /**
   * Called when a request to a peer fails. If that peer is the presumed leader and has not made
   * contact since the wake, one failure is enough to start an election.
   */
  onUnreachable(id: MemberId): void {
    const { raft, role, store } = this.#host
    if (!this.#awaitingLeader || this.asleep || role === Role.Leader || store.restoring) return
    if (id !== this.likelyLeader || this.#host.wakeReason() === null) return
    this.#lastLeader = NO_MEMBER
    raft.forgetLeader()
    raft.campaign()
  }

  /** Handles a sleep request from the leader, whose log ends at `logEnd`. */
  onSleepRequest(from: MemberId, logEnd: quorate.member.ISleep): boolean {
    const { leader, term, role } = this.#host
    if (leader !== from || term !== toNumber(logEnd.term) || role !== Role.Follower) return false
    if (this.#appliedAll(logIndex(toNumber(logEnd.index))) && this.#sleep.onSleepRequest())
      return true
    // The leader is silent until it has this response, so its next heartbeat is a round trip away.
    this.#pausedUntil = this.#host.ticks + this.#pauseTicks
    return false
  }

  // ---- per-turn processing ----

  /** Wakes the member if there is work for it. Runs first at the end of a turn. */
  wakeIfNeeded(): void {
    this.#sleep.wakeIfNeeded()
  }

  /**
   * Called after the event that woke the member has been processed. Returns true if there may be
   * messages to send.
   */
  findLeader(): boolean {
    if (!this.#isWaking) return false
    this.#isWaking = false
    if (this.#awaitingLeader && !this.#host.store.restoring) this.#contactLastLeader()
    return true
  }

  /**
   * Appends the term's first entry if nothing has been written since this member woke as leader. A
   * member with a longer log than the others needs that entry to determine which of its entries are
   * committed. On a follower that has declined to sleep, restarts the election timeout.
   */
  tick(): void {
    const { role, ticks, raft } = this.#host
    if (role === Role.Leader && ticks - this.#leaderTick >= FIRST_ENTRY_TICKS)
      raft.writeFirstEntry()
    if (role === Role.Follower && ticks <= this.#pausedUntil) raft.wake()
  }

  /** Releases the resources that a sleeping member must not hold. Runs after the turn. */
  flush(): void {
    if (!this.#releasePending) return
    this.#releasePending = false
    this.#host.watches.beforeSleep()
    this.#host.peers.closeAll()
  }

  /**
   * Contacts the previous leader if no leader has made contact. If this member was the leader
   * itself, it campaigns immediately, because no other member has a reason to start an election.
   */
  #contactLastLeader(): void {
    const { identity, leader, vote, conf, raft, peers } = this.#host
    const { id } = identity
    if (leader === NO_MEMBER && conf.voters.includes(id)) {
      const wasLeader = vote === id && (this.#lastLeader === id || this.#lastLeader === NO_MEMBER)
      if (wasLeader || conf.voters.length === 1) {
        raft.campaign({ force: true })
        return
      }
    }
    const target = [leader, this.#lastLeader, vote].find((member) => member !== NO_MEMBER)
    if (target !== undefined && target !== id) peers.ping(target)
  }

  // ---- callbacks for member/sleep/sleep-protocol.ts ----

  /**
   * Returns the live peers, farthest first. An object can have only a few calls in flight
   * (MAX_CALLS_IN_FLIGHT). If some calls must wait, the total delay is lowest when those are the
   * calls to nearby peers. Read replicas come last, or their calls would be preempted.
   */
  #alivePeers(): readonly MemberId[] {
    const { peers, liveness } = this.#host
    const distance = (id: MemberId): number => peers.countsOf(id)?.shortestRoundTripMs ?? 0
    const rank = (id: MemberId): number => (this.#isReplica(id) ? 1 : 0)
    return peers
      .ids()
      .filter((id) => liveness.hasRecentContact(id))
      .sort((a, b) => rank(a) - rank(b) || distance(b) - distance(a))
  }

  #isReplica(id: MemberId): boolean {
    return this.#host.peers.address(id)?.replica === true
  }

  get #ticksSinceLeader(): number {
    return this.#host.role === Role.Leader ? 0 : this.#host.ticks - this.#leaderTick
  }

  #appliedAll(index: LogIndex): boolean {
    const { log, commit, store, safeMode, role } = this.#host
    if (log.lastIndex() !== index || commit !== index) return false
    // A follower in safe mode has applied all that it can. A leader has to step down first.
    return store.appliedIndex === index || (safeMode.isActive && role !== Role.Leader)
  }

  #prepareSleep(): LogEnd | null {
    const { role, raft, log, leases, liveness, term } = this.#host
    if (role !== Role.Leader) return null
    // Do not sleep while a write from an earlier leader could still be committed.
    if (!raft.settleTerm()) return null
    const { progress, leadTransferee } = raft.status()
    const index = log.lastIndex()
    if (leadTransferee !== NO_MEMBER || !this.#appliedAll(index)) return null
    for (const [id, { match }] of progress)
      if (liveness.hasRecentContact(id) && match !== index) return null
    return leases.beforeSleep() ? { term, index } : null
  }

  #isQuorum(asleep: ReadonlySet<MemberId>): boolean {
    const { conf, identity } = this.#host
    return (
      conf.voters.filter((id) => id === identity.id || asleep.has(id)).length * 2 >
      conf.voters.length
    )
  }

  #requestSleep(
    peer: MemberId,
    logEnd: LogEnd,
    timeoutMs: number,
    done: (response: 'asleep' | 'awake' | 'gone') => void,
  ): void {
    this.#host.peers.request(peer, { sleep: logEnd }, timeoutMs, (response) =>
      this.#host.turn(() => {
        // A member that timed out may still be awake, and would start an election. A read replica
        // cannot, and eventually sleeps by itself.
        const mayCampaign = response === TIMED_OUT && !this.#isReplica(peer)
        if (typeof response === 'string') done(mayCampaign ? 'awake' : 'gone')
        else if (response.rejection || response.uninitialized) done('gone')
        else done(response.asleep ? 'asleep' : 'awake')
      }),
    )
  }

  #beforeSleep(reason: SleepReason): void {
    const { raft, store, leader, consensus, absent, deadlines, physical, leases } = this.#host
    raft.sleep()
    // Skip the flush if only a few entries are unwritten. The next incarnation replays them from
    // the log.
    if (!store.isUnwrittenWithin(SLEEP_ENTRIES, SLEEP_BYTES, SLEEP_ROWS)) store.flush()
    physical.beforeSleep()
    const isNew = leader !== NO_MEMBER && leader !== this.#lastLeader
    if (isNew) this.#lastLeader = leader
    if (isNew || !consensus.isCommitSaved) consensus.saveLastLeader(this.#lastLeader)
    absent.beforeSleep()
    leases.onSleep()
    this.#host.keepWarm.onSleep()
    deadlines.prepareForSleep()
    this.#releasePending = true
    this.meter.onSleep(reason)
  }

  /** `reason` is null if the member had stopped sending messages but was not yet asleep. */
  #onWake(reason: WakeReason | null, peer: string | null): void {
    const { raft, leases, role, liveness, ticks } = this.#host
    raft.wake()
    if (reason === null) return
    leases.onWake()
    this.meter.onWake(reason, peer)
    this.#leaderTick = ticks
    liveness.restartObservation()
    this.#awaitingLeader = role !== Role.Leader
    this.#isWaking = true
    this.#releasePending = false
  }
}
