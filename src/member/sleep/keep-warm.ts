/**
 * Keeps members in memory, so that calls wait for no cold start or election. A member with cached
 * readers keeps itself warm and fresh. While an app uses the store, the leader keeps the others
 * warm with pings, which write no rows. Raft stays asleep. See docs/internals/sleep.md.
 */
import type { WarmClusters } from '../../cluster/warm-clusters.ts'
import { isStoreUse } from '../../etcd/store-use.ts'
import { KEEP_WARM_INTERVAL_MS, KEEP_WARM_MS, KEEP_WARM_NOTICE_MS } from '../../limits.ts'
import type { Clock } from '../../ports.ts'
import type { quorate } from '../../proto/generated/member.js'
import type { ConfState } from '../../raft/index.ts'
import type { MemberId } from '../../types.ts'
import type { Deadlines } from '../turn/deadlines.ts'
import type { CallResponse } from '../turn/reply.ts'

/** Calls that follow a store call this closely are not examined, which saves CPU time. */
const RESOLUTION_MS = 1000
/** A member with readers contacts the leader at every other alarm, to check its freshness. */
const PEER_READERS_MS = 2.5 * KEEP_WARM_INTERVAL_MS

/** What members tell each other in every batch and its response. */
type WarmFields = Pick<quorate.member.IPeerBatch, 'warmMs' | 'hasReaders'>

/**
 * What a member does to keep the cluster warm for store calls.
 *
 * - `awake`: nothing. Timers keep it in memory, and Raft's messages report its calls.
 * - `sleeping leader`: sets the alarm, and pings the other members.
 * - `sleeping follower`: pings the leader to report its calls.
 */
type Role = 'awake' | 'sleeping leader' | 'sleeping follower'

/** `requested` lasts from the call that needs the alarm until the later turn that sets it. */
type AlarmState = 'off' | 'requested' | 'set'

/** The parts of the member that keeping warm depends on. */
export interface KeepWarmHost {
  readonly identity: { readonly id: MemberId; readonly clusterName: string }
  readonly conf: ConfState
  readonly isLearner: boolean
  readonly likelyLeader: MemberId
  readonly asleep: boolean
  readonly deadlines: Deadlines
  readonly quota: { readonly isFull: boolean }
  readonly freshness: { extend(): boolean; ping(id: MemberId): void }
  turn(fn: () => void): void
}

/**
 * Sets an alarm before the platform would hibernate the member. A restart forgets all use. Times
 * are in epoch milliseconds.
 */
export class KeepWarm {
  readonly #host: KeepWarmHost
  readonly #clock: Clock
  readonly #selected: ReturnType<WarmClusters['get']>
  /** When this member stops staying warm for its own cached readers. */
  #readersUntil = 0
  /** When the cluster stops staying warm for store calls. */
  #storeUntil = 0
  /** The same, counting only the calls that this member has served. */
  #ownStoreUntil = 0
  /** When this member last passed a store call of its own on to the leader. */
  #noticeAt = Number.NEGATIVE_INFINITY
  /** When each peer last reported that it keeps itself warm for its readers. */
  readonly #peerReadersAt = new Map<MemberId, number>()
  #alarm: AlarmState = 'off'

  constructor(host: KeepWarmHost, clock: Clock, clusters: WarmClusters) {
    this.#host = host
    this.#clock = clock
    this.#selected = clusters.get(host.identity.clusterName)
    host.deadlines.register('keepWarm', (now) => this.#onAlarm(now))
  }

  /**
   * A member reports only its own calls, so members cannot keep each other warm. It reports a
   * duration, so their clocks need not agree.
   */
  get fields(): WarmFields {
    const now = this.#clock.now()
    const fields: WarmFields = {}
    if (now < this.#ownStoreUntil) fields.warmMs = Math.min(this.#ownStoreUntil - now, KEEP_WARM_MS)
    if (this.#alarm !== 'off' && now < this.#readersUntil) fields.hasReaders = true
    return fields
  }

  /** Called for each refresh that a reader was permitted to make, unless it is a hedge. */
  onRefresh(): void {
    this.#readersUntil = this.#clock.now() + KEEP_WARM_MS
    this.#requestAlarm()
  }

  /** Failed calls do not count. A counter at its bound is a normal result, like a false compare. */
  onResponse(call: quorate.member.ICall, { code, reason }: CallResponse): void {
    if (this.#selected === undefined || (code && reason !== 'counterOutOfBounds')) return
    const now = this.#clock.now()
    if (now + KEEP_WARM_MS < this.#ownStoreUntil + RESOLUTION_MS || !isStoreUse(call)) return
    this.#ownStoreUntil = now + KEEP_WARM_MS
    this.#extend(this.#ownStoreUntil)
    const role = this.#role
    if (role !== 'awake' && now - this.#noticeAt < KEEP_WARM_NOTICE_MS) return
    this.#noticeAt = now
    if (role === 'sleeping follower') this.#host.freshness.ping(this.#host.likelyLeader)
  }

  /** Handles a peer's `fields`. */
  onPeer(from: MemberId, { warmMs, hasReaders }: WarmFields): void {
    if (warmMs) this.#extend(this.#clock.now() + warmMs)
    if (hasReaders) this.#peerReadersAt.set(from, this.#clock.now())
    else this.#peerReadersAt.delete(from)
  }

  /** Until now, timers have kept the members in memory, so store calls needed no alarm. */
  onSleep(): void {
    if (this.#alarm === 'off') this.#setAlarm(this.#sleepingRole)
  }

  #extend(until: number): void {
    this.#storeUntil = Math.max(this.#storeUntil, until)
    if (this.#role === 'sleeping leader') this.#requestAlarm()
  }

  #onAlarm(now: number): void {
    const { conf, identity, freshness } = this.#host
    const role = this.#role
    const isChecking = now < this.#readersUntil + KEEP_WARM_INTERVAL_MS && freshness.extend()
    this.#setAlarm(role)
    if (role !== 'sleeping leader' || now >= this.#storeUntil) return
    // A freshness check already contacts the voters.
    const voters = isChecking ? [] : conf.voters.filter((id) => id !== identity.id)
    const replicas = this.#selected === 'voters and replicas' ? conf.learners : []
    for (const id of [...voters, ...replicas]) {
      const keepsItselfWarm = now < (this.#peerReadersAt.get(id) ?? 0) + PEER_READERS_MS
      if (!keepsItselfWarm) freshness.ping(id)
    }
  }

  get #role(): Role {
    return this.#host.asleep ? this.#sleepingRole : 'awake'
  }

  get #sleepingRole(): Role {
    const { likelyLeader, identity } = this.#host
    return likelyLeader === identity.id ? 'sleeping leader' : 'sleeping follower'
  }

  get #isSelected(): boolean {
    const members = this.#selected
    return this.#host.isLearner ? members === 'voters and replicas' : members !== undefined
  }

  #requestAlarm(): void {
    if (this.#alarm !== 'off' || !this.#isSelected) return
    this.#alarm = 'requested'
    // Setting the alarm is a write, which would delay this turn's response, or fail it if the
    // account may write no more rows.
    this.#clock.setTimer(0, () => this.#host.turn(() => this.#setAlarm(this.#role)))
  }

  /** Sets the next alarm, unless the member no longer needs to be warm by then. */
  #setAlarm(role: Role): void {
    const next = this.#clock.now() + KEEP_WARM_INTERVAL_MS
    const until = Math.max(this.#readersUntil, role === 'sleeping leader' ? this.#storeUntil : 0)
    const isNeeded = this.#isSelected && next <= until && !this.#host.quota.isFull
    this.#alarm = isNeeded ? 'set' : 'off'
    if (isNeeded) this.#host.deadlines.set('keepWarm', next)
  }
}
