/**
 * What a member does to fall asleep and to wake up; member/sleep/sleep-protocol.ts decides when.
 * Here is what keeps the member awake, and which leader it asks when it wakes.
 */

import { FIRST_ENTRY_TICKS, SLEEP_BYTES, SLEEP_ENTRIES } from '../../limits.ts'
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
import { type LogEnd, Sleep } from './sleep-protocol.ts'

/** Answers to messages sent before the silence. */
const ACKNOWLEDGEMENTS: ReadonlySet<MessageType> = new Set([
  MessageType.HeartbeatResp,
  MessageType.AppResp,
])
/** Messages that a quiet cluster sends all the time. */
const ROUTINE: ReadonlySet<MessageType> = new Set([
  MessageType.Heartbeat,
  MessageType.App,
  ...ACKNOWLEDGEMENTS,
])

/** What sleep needs of the member it is part of. */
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
  readonly consensus: {
    /** Writes down which member leads, and what is committed, for after a loss of memory. */
    saveLastLeader(leader: MemberId): void
    readonly isCommitSaved: boolean
  }
  readonly leader: MemberId
  readonly role: Role
  readonly term: Term
  readonly vote: MemberId
  readonly commit: LogIndex
  readonly conf: ConfState
  /** Ticks of this life. */
  readonly ticks: number
  nameOf(id: MemberId): string
  /** What waits here and needs the other members; null: nothing. */
  wakeReason(): WakeReason | null
  /** What else keeps this member awake; null: nothing. */
  busyReason(): BusyReason | null
  turn(fn: () => void): void
  tick(): void
}

/** Guards whether one life of a member is awake, and which leader it looks for when it wakes. */
export class Sleeper {
  readonly meter: AwakeMeter
  readonly #host: SleeperHost
  readonly #sleep: Sleep
  /** The leader when this member last fell asleep: it is asked first if no leader is known. */
  #lastLeader: MemberId
  #leaderTick = 0
  /** The member is awake, and has not heard of a leader yet. */
  #unheard = true
  #isWaking = false
  #mustLetGo = false

  constructor(
    host: SleeperHost,
    ports: Pick<Ports, 'sql' | 'clock' | 'host'>,
    options: { readonly tickMs: number; readonly sleepAfterTicks: number },
    lastLeader: MemberId,
  ) {
    this.#host = host
    this.meter = new AwakeMeter(ports, host.peers.sent)
    this.#lastLeader = lastLeader
    const self = this
    this.#sleep = new Sleep(
      {
        isBusy: () => host.wakeReason() !== null || host.busyReason() !== null,
        wakeReason: () => host.wakeReason(),
        prepareSleep: () => this.#prepareSleep(),
        alivePeers: () => this.#alivePeers(),
        isQuorum: (asleep) => this.#isQuorum(asleep),
        get ticksSinceLeader() {
          return self.#silence
        },
        turn: (fn) => host.turn(fn),
        tick: () => host.tick(),
        requestSleep: (peer, logEnd, timeoutMs, done) => this.#ask(peer, logEnd, timeoutMs, done),
        beforeSleep: (why) => this.#beforeSleep(why),
        onWake: (why, peer) => this.#onWake(why, peer),
      },
      ports.clock,
      options,
    )
  }

  get asleep(): boolean {
    return this.#sleep.asleep
  }

  /** The leader when this member last fell asleep; NO_MEMBER: none was known. */
  get lastLeader(): MemberId {
    return this.#lastLeader
  }

  /** The leader; if none is known and none could be heard of yet, the last one. */
  get likelyLeader(): MemberId {
    const { leader } = this.#host
    return leader === NO_MEMBER && (this.asleep || this.#unheard) ? this.#lastLeader : leader
  }

  /** The member is only just awake, and looks for the leader. */
  get seeking(): boolean {
    return this.#unheard && this.#silence < ALIVE_TICKS
  }

  /** The member is only just awake, all have slept, and the last leader is not known to be gone. */
  get isResuming(): boolean {
    return this.seeking && this.#lastLeader !== NO_MEMBER
  }

  wake(why: WakeReason): void {
    this.#sleep.wake(why)
  }

  stop(): void {
    this.#sleep.stop()
  }

  // ---- what happens to it ----

  /** Something happened that does not happen in a quiet cluster. */
  resetIdle(): void {
    this.#sleep.resetIdle()
  }

  onLeaderHeard(): void {
    this.#leaderTick = this.#host.ticks
    this.#unheard = false
    this.#host.leases.onLeaderContact()
  }

  /** A message was taken in. */
  onMessage(m: Message): void {
    if (m.from === this.#host.leader) this.onLeaderHeard()
    if (m.entries.length > 0 || !ROUTINE.has(m.type)) this.#sleep.resetIdle()
  }

  /**
   * A batch came. Answers to messages sent before the silence wake nobody. An empty batch does: to
   * wake is all that it asks.
   */
  onBatch(from: MemberId, messages: readonly Message[]): void {
    if (this.#sleep.awake) return
    if (messages.length > 0 && messages.every((m) => ACKNOWLEDGEMENTS.has(m.type) && !m.reject))
      return
    this.#sleep.wake('peer', this.#host.nameOf(from) || 'somebody')
  }

  /**
   * A call to a member broke. A leader that has not been heard of since this member woke is taken
   * for gone by that alone.
   */
  onUnreachable(id: MemberId): void {
    const { raft, role, store } = this.#host
    if (!this.#unheard || this.asleep || role === Role.Leader || store.restoring) return
    if (id !== this.likelyLeader || this.#host.wakeReason() === null) return
    this.#lastLeader = NO_MEMBER
    raft.forgetLeader()
    raft.campaign()
  }

  /** The leader asks this member to sleep; the leader's own log ends at `logEnd`. */
  onSleepRequest(from: MemberId, logEnd: quorate.member.ISleep): boolean {
    const { leader, term, role } = this.#host
    if (leader !== from || term !== toNumber(logEnd.term) || role !== Role.Follower) return false
    return this.#appliedAll(logIndex(toNumber(logEnd.index))) && this.#sleep.onSleepRequest()
  }

  // ---- a turn ----

  /** When a turn begins to end: wakes the member, if something needs it. */
  wakeIfNeeded(): void {
    this.#sleep.wakeIfNeeded()
  }

  /**
   * Called once the event that woke the member has been taken in. True: there may be something to
   * send.
   */
  lookForLeader(): boolean {
    if (!this.#isWaking) return false
    this.#isWaking = false
    if (this.#unheard && !this.#host.store.restoring) this.#seek()
    return true
  }

  /**
   * Nothing was written since this member woke to lead. A member whose log is longer than all
   * others needs an entry, so that it knows what is committed.
   */
  tick(): void {
    const { role, ticks, raft } = this.#host
    if (role === Role.Leader && ticks - this.#leaderTick >= FIRST_ENTRY_TICKS)
      raft.writeFirstEntry()
  }

  /** Lets go, after the turn, of what must not outlive it. */
  flush(): void {
    if (!this.#mustLetGo) return
    this.#mustLetGo = false
    this.#host.watches.beforeSleep()
    this.#host.peers.closeAll()
  }

  /**
   * No leader has spoken: asks the one that led before. If that is this member, it leads again, in
   * a new term and at once: no other member has reason to.
   */
  #seek(): void {
    const { identity, leader, vote, conf, raft, peers } = this.#host
    const { id } = identity
    if (leader === NO_MEMBER && conf.voters.includes(id)) {
      const led = vote === id && (this.#lastLeader === id || this.#lastLeader === NO_MEMBER)
      if (led || conf.voters.length === 1) {
        raft.campaign({ force: true })
        return
      }
    }
    const asked = [leader, this.#lastLeader, vote].find((member) => member !== NO_MEMBER)
    if (asked !== undefined && asked !== id) peers.ping(asked)
  }

  // ---- for member/sleep/sleep-protocol.ts ----

  /**
   * The farthest first: an object has only some calls under way at once (MAX_CALLS_IN_FLIGHT), and
   * the near ones that wait for them take little longer.
   */
  #alivePeers(): readonly MemberId[] {
    const { peers, liveness } = this.#host
    const distance = (id: MemberId): number => peers.countsOf(id)?.shortestRoundTripMs ?? 0
    return peers
      .ids()
      .filter((id) => liveness.hasRecentContact(id))
      .sort((a, b) => distance(b) - distance(a))
  }

  get #silence(): number {
    return this.#host.role === Role.Leader ? 0 : this.#host.ticks - this.#leaderTick
  }

  #appliedAll(index: LogIndex): boolean {
    const { log, commit, store } = this.#host
    return log.lastIndex() === index && commit === index && store.appliedIndex === index
  }

  #prepareSleep(): LogEnd | null {
    const { role, conf, raft, log, leases, liveness, term } = this.#host
    if (role !== Role.Leader || conf.votersOutgoing.length > 0) return null
    // The outcome of a write that was lost with another leader must not stay open over a sleep.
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

  #ask(
    peer: MemberId,
    logEnd: LogEnd,
    timeoutMs: number,
    done: (response: 'asleep' | 'awake' | 'gone') => void,
  ): void {
    this.#host.peers.request(peer, { sleep: logEnd }, timeoutMs, (response) =>
      this.#host.turn(() => {
        // A member that does not answer may be awake all the same.
        if (typeof response === 'string') done(response === TIMED_OUT ? 'awake' : 'gone')
        else if (response.rejection || response.uninitialized) done('gone')
        else done(response.asleep ? 'asleep' : 'awake')
      }),
    )
  }

  #beforeSleep(why: SleepReason): void {
    const { raft, store, leader, consensus, absent, deadlines, physical, leases } = this.#host
    raft.sleep()
    // What few entries did is left to the log: a new life applies them again.
    if (!store.isUnwrittenWithin(SLEEP_ENTRIES, SLEEP_BYTES)) store.flush()
    physical.beforeSleep()
    const isNew = leader !== NO_MEMBER && leader !== this.#lastLeader
    if (isNew) this.#lastLeader = leader
    if (isNew || !consensus.isCommitSaved) consensus.saveLastLeader(this.#lastLeader)
    absent.beforeSleep()
    leases.onSleep()
    deadlines.rest()
    this.#mustLetGo = true
    this.meter.onSleep(why)
  }

  /** `why` is null if the member has only been silent. */
  #onWake(why: WakeReason | null, peer: string | null): void {
    const { raft, leases, role, liveness, ticks } = this.#host
    raft.wake()
    if (why === null) return
    leases.onWake()
    this.meter.onWake(why, peer)
    this.#leaderTick = ticks
    liveness.restartObservation()
    this.#unheard = role !== Role.Leader
    this.#isWaking = true
    this.#mustLetGo = false
  }
}
