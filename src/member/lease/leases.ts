/**
 * Lease expiry and keepalives. The leader tracks deadlines (lease/lessor.ts), proposes revocations,
 * and responds to keepalives once a quorum has confirmed its leadership (leader-leases.ts).
 * Followers forward requests to the leader, and their alarms ensure that leases expire even if
 * there is no traffic (follower-leases.ts). See docs/internals/leases.md.
 */
import { isDueTooLate } from '../../lease/index.ts'
import { MAX_RENEWED } from '../../limits.ts'
import type { ApplyOutcome, WriteRequest } from '../../mvcc/index.ts'
import { toNumber, toU64 } from '../../proto/int64.ts'
import { Role } from '../../raft/index.ts'
import {
  type LeaseId,
  type LogIndex,
  logIndex,
  type MemberId,
  NO_MEMBER,
  type RequestId,
  revision,
} from '../../types.ts'
import type { WakeReason } from '../turn/awake-reason.ts'
import { FixedLeases } from './fixed-leases.ts'
import { FollowerLeases } from './follower-leases.ts'
import { LeaderLeases } from './leader-leases.ts'
import { type LeaseCall, LeaseRequests } from './requests.ts'
import type { LeaseHost, LeaseMessage, LeaseParts, LeasePorts, LeaseRole } from './role.ts'
import { SleepMarker } from './sleep-marker.ts'

/**
 * Switches between the leader and follower lease roles, and queues this member's lease requests.
 */
export class Leases {
  readonly #host: LeaseHost
  readonly #parts: LeaseParts
  readonly #max: number
  readonly #requests = new LeaseRequests()
  readonly #fixed: FixedLeases
  /** The behavior for this member's current Raft role. */
  #role: LeaseRole
  /** The same object as `#role` while this member is the leader, otherwise null. */
  #leaderLeases: LeaderLeases | null = null
  #leader: MemberId = NO_MEMBER
  #ticks = 0

  /** `max` is the maximum number of leases that a leader keeps in memory. */
  constructor(host: LeaseHost, ports: LeasePorts, max = MAX_RENEWED) {
    this.#host = host
    this.#max = max
    this.#parts = { host, ports, requests: this.#requests, marker: new SleepMarker(ports.sql) }
    this.#fixed = new FixedLeases(this.#parts)
    host.deadlines.register('lease', (now) => this.#onAlarm(now))
    const follower = new FollowerLeases(this.#parts)
    follower.onBoot()
    this.#role = follower
  }

  /** Whether a lease is due or a request is pending. */
  get busy(): boolean {
    return this.#requests.size > 0 || this.#role.busy || this.#fixed.busy
  }

  wakeReason(): WakeReason | null {
    return this.busy ? 'leases' : null
  }

  /** The number of leases in the leader's memory. */
  get trackedCount(): number {
    return this.#leaderLeases?.size ?? 0
  }

  /**
   * Returns this member's next lease deadline in milliseconds since the epoch, or null if there is
   * none.
   */
  nextDue(): number | null {
    return this.#role.nextDue()
  }

  /**
   * Prepares the leader for sleep by writing renewed deadlines to their rows, a few hundred per
   * turn. Returns true once all are written. Remaining TTLs then survive the sleep if this member
   * is the next leader.
   */
  beforeSleep(): boolean {
    return this.#leaderLeases?.beforeSleep() ?? true
  }

  /**
   * Called when the member goes to sleep. Checks for a clock jump, because lease ticks stopped when
   * the member stopped sending messages.
   */
  onSleep(): void {
    this.#leaderLeases?.recordClockJump()
  }

  /** Called after a sleep without a restart. The time spent asleep counts against leases. */
  onWake(): void {
    this.#leaderLeases?.onWake()
  }

  /**
   * Called on contact with a leader. From then on, the leader is responsible for expiring due
   * leases.
   */
  onLeaderContact(): void {
    this.#role.onLeaderContact()
    this.#fixed.onLeaderContact()
  }

  /** Called once a snapshot is installed. Its due times come from another member's clock. */
  onSnapshot(): void {
    const { host, ports, marker } = this.#parts
    marker.clear()
    host.store.sweepLeases(false, ports.clock.now(), 'start')
    this.#fixed.onSnapshot()
  }

  /**
   * Submits a request to the leader. `call` receives the response.
   *
   * @throws EtcdError too many requests
   */
  submit(call: LeaseCall): void {
    this.#requests.add(call)
  }

  // ---- per-turn processing ----

  /** Called at the start of each turn and whenever the leader may have changed. */
  followLeader(): void {
    this.#syncRole()
    if (this.#fixed.isDue) this.#leaderLeases?.expireFixed()
    this.#leaderLeases?.expireDue()
    if (this.#requests.unsent && this.#leader !== NO_MEMBER) this.#role.sendRequests(this.#leader)
  }

  /** Called after entries have been applied and reads confirmed. */
  serve(): void {
    const { store } = this.#host
    if (store.restoring) return
    // A large revocation deletes its keys in slices, and clients must not see it half done.
    // Keepalives are still served: they reveal no keys, and delaying them would let leases expire.
    const renewalsOnly = store.pendingJob !== null
    this.#leaderLeases?.serveConfirmed(renewalsOnly)
    this.#requests.serve(store.appliedIndex, renewalsOnly)
    this.#role.endTurn()
    this.#fixed.endTurn()
  }

  tick(now: number, tick: number): void {
    this.#ticks = tick
    this.#requests.tick(now, tick)
    this.#syncRole()
    this.#leaderLeases?.tick(now, tick)
  }

  /** Called for each write applied in this turn. Only grants and revocations are relevant. */
  onApplied(
    requestId: RequestId,
    request: WriteRequest,
    outcome: ApplyOutcome,
    index: LogIndex,
  ): void {
    const { counters } = this.#host
    const done = outcome.error === null
    for (const { granted } of outcome.ops) if (granted) this.#onGranted(granted, index)
    if (request.kind === 'leaseGrant' && done) this.#onGranted(request.id, index)
    else if (request.kind === 'leaseRevoke') {
      const revoke = { ...request, request: requestId }
      if (done) {
        counters.leasesRevoked++
        this.#fixed.onRevoked(request.id)
        this.#leaderLeases?.onRevoked(revoke)
      } else this.#leaderLeases?.onRevokeRejected(revoke)
    }
  }

  /** Starts to track the lease that the entry at `index` has granted. */
  #onGranted(id: LeaseId, index: LogIndex): void {
    const { host, ports, marker } = this.#parts
    host.counters.leasesGranted++
    let lease = host.store.lease(id)
    // A later entry of the same turn has revoked it.
    if (lease?.index !== index) return
    const now = ports.clock.now()
    if (isDueTooLate(lease, now)) {
      lease = { ...lease, due: now + lease.ttl * 1000 }
      host.store.setLeaseDue(id, lease.due, lease.fixed)
    }
    if (lease.fixed) this.#fixed.onGranted(lease)
    else {
      marker.clear()
      this.#role.onGranted(lease)
    }
  }

  // ---- leader changes ----

  #syncRole(): void {
    const { role, term, leader, identity } = this.#host
    const isLeader = role === Role.Leader
    if (this.#leaderLeases !== null && (!isLeader || this.#leaderLeases.term !== term)) {
      this.#leaderLeases.stop()
      this.#leaderLeases = null
      this.#role = new FollowerLeases(this.#parts)
    }
    if (isLeader && this.#leaderLeases === null) {
      this.#leaderLeases = new LeaderLeases(this.#parts, term, this.#max)
      this.#role = this.#leaderLeases
    }
    if (leader === this.#leader) return
    this.#leader = leader
    if (leader === NO_MEMBER) return
    this.onLeaderContact()
    this.#requests.retryAll()
    if (leader !== identity.id) this.#parts.marker.clear()
  }

  // ---- peer messages ----

  /** Returns the lease message for the next batch to `to`, or null if there is none. */
  messageFor(to: MemberId): LeaseMessage | null {
    return this.#role.messageFor(to, this.#leader, this.#ticks)
  }

  /** Handles a message from the peer incarnation with the boot ID `boot`. */
  onMessage(from: MemberId, boot: bigint, message: LeaseMessage): void {
    if (message.responses?.length && toU64(message.toBoot) === this.#host.boot) {
      for (const r of message.responses) {
        this.#requests.onResponse(toNumber(r.sequence), {
          ttl: toNumber(r.ttl),
          remaining: toNumber(r.remaining),
          index: logIndex(toNumber(r.index)),
          revision: revision(toNumber(r.revision)),
        })
      }
    }
    this.#role.onMessage(from, boot, message)
  }

  // ---- alarm ----

  /**
   * Called when the Durable Object alarm fires. If this incarnation has no lease deadline, it
   * assumes that an earlier incarnation set the alarm for a lease.
   */
  beforeAlarm(now: number): void {
    const { deadlines } = this.#host
    if (deadlines.get('lease') === null) deadlines.set('lease', Math.floor(now))
    this.#fixed.onAlarm(now)
  }

  #onAlarm(now: number): void {
    this.#syncRole()
    this.#role.onAlarm(now)
  }
}
