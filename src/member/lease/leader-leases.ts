/**
 * Lease handling on the leader. It tracks deadlines, proposes the revocation of expired leases, and
 * responds to keepalives once a quorum has confirmed its leadership.
 */
import { INTERNAL_PRINCIPAL } from '../../auth/index.ts'
import { encodeLeaseRevokeRequest } from '../../etcd/convert.ts'
import { AlarmType } from '../../etcd/maintenance.ts'
import { type GrantedLease, LeaseClock, Lessor } from '../../lease/index.ts'
import {
  LEASE_ANNOUNCE_TICKS,
  LEASE_SLICE_ROWS,
  MAX_EXPIRING,
  PROPOSAL_TIMEOUT_MS,
} from '../../limits.ts'
import { quorate } from '../../proto/generated/member.js'
import type { LeaseId, LogIndex, MemberId, RequestId, Term } from '../../types.ts'
import { internalWrite } from '../proposal/pending-writes.ts'
import type { LeaseResponse } from './requests.ts'
import { LeaseResponses, type ReceivedLeaseRequest } from './responses.ts'
import type { AppliedRevoke, LeaseMessage, LeaseParts, LeaseRole } from './role.ts'
import { lagAfterSleep } from './sleep-marker.ts'
import { UnappliedChanges } from './unapplied-changes.ts'

interface ConfirmedRequest extends ReceivedLeaseRequest {
  /** The index of the request's quorum round. It covers every write acknowledged before it. */
  readonly readIndex: LogIndex
}

/** The leader's in-memory lease state for one term. Valid until `stop` is called. */
export class LeaderLeases implements LeaseRole {
  readonly term: Term
  readonly #parts: LeaseParts
  readonly #clock: LeaseClock
  readonly #lessor: Lessor
  #stopped = false
  /** Requests confirmed in this term that are waiting for entries to be committed or applied. */
  #confirmed: ConfirmedRequest[] = []
  readonly #unapplied: UnappliedChanges
  /**
   * Keepalives for expired leases. They get a response once the revocation has been applied or
   * rejected.
   */
  readonly #awaitingRevoke = new Map<LeaseId, ReceivedLeaseRequest[]>()
  readonly #responses = new LeaseResponses()
  /**
   * The request IDs of the pending revocations. An earlier leader may have proposed revoking the
   * same grant, and its entry may be applied first.
   */
  readonly #revokes = new Set<RequestId>()
  /** The fixed leases with a pending revocation, and the log indexes of their grants. */
  readonly #expiringFixed = new Map<LeaseId, LogIndex>()
  /** The next due time announced to the peers, or null if no lease is due. */
  #announcedDue: number | null = null
  readonly #unannounced = new Set<MemberId>()
  /** True if leases were revoked in this turn, which frees capacity to expire more. */
  #hasRevoked = false

  /** Starts a term. `max` is the maximum number of leases in memory. */
  constructor(parts: LeaseParts, term: Term, max: number) {
    this.#parts = parts
    this.term = term
    const { host, ports, marker } = parts
    this.#unapplied = new UnappliedChanges(host)
    const previous = marker.value
    // No other member can have been leader between two consecutive terms.
    const resumedFromSleep = previous !== null && term === previous.term + 1
    this.#clock = new LeaseClock(ports.clock)
    this.#clock.restart(resumedFromSleep ? lagAfterSleep(previous, ports.clock.now()) : 0)
    marker.clear()
    this.#lessor = new Lessor(host.store, {
      start: resumedFromSleep ? previous.start : this.#clock.now(),
      resumedFromSleep,
      max,
    })
    this.#sweep()
    this.#announceToAll()
  }

  /**
   * Stops responding and proposing for this term. The next leader decides which leases have
   * expired.
   */
  stop(): void {
    this.#stopped = true
    const { host, requests } = this.#parts
    for (const id of this.#revokes) host.writes.take(id)
    this.#revokes.clear()
    const previous = [...this.#confirmed, ...[...this.#awaitingRevoke.values()].flat()]
    this.#confirmed = []
    this.#awaitingRevoke.clear()
    requests.retry(previous.filter((r) => r.from === null))
  }

  get busy(): boolean {
    if (this.#confirmed.length > 0) return true
    const due = this.#corrupt ? null : this.#lessor.nextDeadline()
    return this.#lessor.expiring > 0 || (due ?? Number.POSITIVE_INFINITY) <= this.#clock.now()
  }

  /**
   * Whether a CORRUPT alarm is active. Leases do not expire during the alarm, because revocations
   * are rejected, as in etcd. etcd's leader retries every three seconds. Quorate does not retry,
   * which keeps the log from growing and lets the cluster sleep. Overdue leases expire once the
   * alarm is disarmed.
   */
  get #corrupt(): boolean {
    return this.#parts.host.flags.has(AlarmType.Corrupt)
  }

  /** The number of leases in memory. */
  get size(): number {
    return this.#lessor.size
  }

  nextDue(): number | null {
    const next = this.#corrupt ? null : this.#lessor.nextDeadline()
    return next === null ? null : next + this.#clock.lag
  }

  // ---- sleep ----

  /**
   * Writes renewed deadlines to their rows, a few hundred per turn. Returns true once all of them
   * and the sleep marker have been written.
   */
  beforeSleep(): boolean {
    const { marker, ports } = this.#parts
    if (marker.value !== null || this.#lessor.nextDeadline() === null) return true
    if (!this.#lessor.flushDeadlines(LEASE_SLICE_ROWS)) return false
    const { start } = this.#lessor
    marker.set({ term: this.term, start, behind: this.#clock.lag, at: ports.clock.now() })
    // The sleep message carries the next due time, so that the peers can check then that this
    // member has expired the lease.
    this.#announcedDue = this.nextDue()
    this.#announceToAll()
    return true
  }

  /**
   * Records a wall clock jump in the sleep marker, which stays in place after a wake. Otherwise the
   * jump would count as time asleep the next time the marker is read. After a backward jump, every
   * wake would also rewind the lease clock to when the marker was written.
   */
  recordClockJump(): void {
    const { marker, ports } = this.#parts
    const { lag } = this.#clock
    if (marker.value !== null && lag !== marker.value.behind)
      marker.set({ ...marker.value, behind: lag, at: ports.clock.now() })
  }

  /** Advances the lease clock by the time spent asleep. */
  onWake(): void {
    const { marker, ports } = this.#parts
    if (marker.value !== null) this.#clock.restart(lagAfterSleep(marker.value, ports.clock.now()))
    // Otherwise, the due times of later leases would look overdue to the next term.
    else if (this.#lessor.nextDeadline() === null) this.#clock.restart(Math.min(this.#clock.lag, 0))
  }

  /** Does nothing, since this member is the leader. */
  onLeaderContact(): void {}

  // ---- per-turn processing ----

  expireDue(): void {
    if (this.#hasRevoked) this.#expire()
  }

  sendRequests(): void {
    const { requests, host } = this.#parts
    const { boot } = host
    this.#confirm(requests.take(Number.POSITIVE_INFINITY).map((r) => ({ ...r, from: null, boot })))
  }

  /**
   * Responds to the requests that a quorum has confirmed, or only to keepalives if `renewalsOnly`
   * is set.
   */
  serveConfirmed(renewalsOnly: boolean): void {
    if (this.#confirmed.length === 0) return
    const confirmed = this.#confirmed
    const { readable } = this.#parts.host.applier
    this.#unapplied.update()
    this.#confirmed = []
    for (const request of confirmed) {
      const { id, renew, readIndex } = request
      const mustWait = renew
        ? this.#unapplied.mayAffect(id, readIndex)
        : renewalsOnly || readIndex > readable
      if (mustWait) this.#confirmed.push(request)
      else this.#serve(request)
    }
  }

  /** Checks the due times that this turn wrote, and sets the alarm for the next due lease. */
  endTurn(): void {
    const { host, ports } = this.#parts
    // The lease clock is stopped during sleep, so leave the alarm as it is.
    if (host.asleep) return
    this.#sweep()
    if (this.#hasRevoked) this.#lessor.reloadNextDue()
    const next = this.nextDue()
    // While the member is awake, overdue leases are expired on each tick. The alarm is only needed
    // when ticks have stopped.
    host.deadlines.set('lease', next === null ? null : Math.max(next, ports.clock.now() + 1000))
  }

  tick(now: number, tick: number): void {
    this.recordClockJump()
    this.#expire()
    this.#announceDue(tick, now)
  }

  onAlarm(now: number): void {
    this.#expire()
    const next = this.nextDue()
    if (next !== null) this.#parts.host.deadlines.set('lease', Math.max(next, now + 1))
  }

  onGranted(grant: GrantedLease): void {
    this.#lessor.onGranted(grant, this.#clock.now())
  }

  /** Called when a revocation is applied, whichever member proposed it. */
  onRevoked({ request, id }: AppliedRevoke): void {
    this.#revokes.delete(request)
    this.#lessor.onRevoked(id)
    this.#expiringFixed.delete(id)
    this.#hasRevoked = true
    this.#respondToAwaiting(id)
  }

  /** Called when CORRUPT was raised while the revocation was pending. The lease still exists. */
  onRevokeRejected({ request, id, granted }: AppliedRevoke): void {
    this.#revokes.delete(request)
    if (granted === undefined) return
    const isFixed = this.#expiringFixed.get(id) === granted
    if (isFixed) this.#expiringFixed.delete(id)
    if (isFixed || this.#lessor.onRevokeRejected(id, granted)) this.#respondToAwaiting(id)
  }

  /** Responds to the keepalives that were waiting on an expired lease. */
  #respondToAwaiting(id: LeaseId): void {
    const awaiting = this.#awaitingRevoke.get(id)
    if (awaiting === undefined) return
    this.#awaitingRevoke.delete(id)
    for (const request of awaiting) this.#respond(request, 0, 0)
  }

  // ---- expiry ----

  /** Revokes a batch of overdue fixed leases, unless the previous batch is still pending. */
  expireFixed(): void {
    if (this.#expiringFixed.size > 0) return
    const { host, ports } = this.#parts
    for (const { id, index } of host.store.dueFixedLeases(ports.clock.now(), MAX_EXPIRING)) {
      this.#expiringFixed.set(id, index)
      this.#revoke(id, index)
    }
  }

  /** Grants write due times by the wall clock, and the lessor writes them by the lease clock. */
  #sweep(): void {
    this.#lessor.sweep(Math.max(this.#clock.now(), this.#parts.ports.clock.now()))
  }

  #expire(): void {
    this.#hasRevoked = false
    if (this.#corrupt) return
    const now = this.#clock.now()
    const expired = this.#lessor.expire(now, MAX_EXPIRING - this.#lessor.expiring)
    for (const { id, index } of expired) this.#revoke(id, index)
    // To keep memory bounded, load more rows only after all expired leases in memory have been
    // handled.
    if (expired.length > 0 || this.#lessor.expiring >= MAX_EXPIRING) return
    this.#lessor.loadDue(now, LEASE_SLICE_ROWS)
  }

  #revoke(id: LeaseId, granted: LogIndex): void {
    const { host, ports } = this.#parts
    const request = { kind: 'leaseRevoke', id, granted } as const
    const write = internalWrite(ports.random, {
      method: quorate.member.Method.LEASE_REVOKE,
      body: encodeLeaseRevokeRequest(request),
      request,
      principal: INTERNAL_PRINCIPAL,
      deadline: Number.POSITIVE_INFINITY,
    })
    host.counters.leasesExpired++
    this.#revokes.add(write.id)
    // History needs the wall clock. The lease clock ignores its jumps.
    host.writes.addInternal({ ...write, time: ports.clock.now() })
  }

  // ---- requests ----

  /**
   * Confirms leadership with a quorum. A round covers only the requests that arrived before it
   * started.
   */
  #confirm(requests: readonly ReceivedLeaseRequest[]): void {
    if (requests.length === 0) return
    const { host, ports } = this.#parts
    const drop = (): void => this.#drop(requests)
    host.reads.add({
      // The round is valid only if this member ran it as leader in this same term.
      serve: (readIndex) => {
        if (this.#stopped || this.term !== host.term) drop()
        else if (host.raft.settleTerm())
          for (const request of requests) this.#confirmed.push({ ...request, readIndex })
        // Another leader could still commit an entry that revokes the lease, so run another round.
        else this.#confirm(requests)
      },
      fail: drop,
      isRoundOnly: true,
      deadline: ports.clock.now() + PROPOSAL_TIMEOUT_MS,
    })
  }

  /** Drops requests without responding. Their senders will retry. */
  #drop(requests: readonly ReceivedLeaseRequest[]): void {
    for (const request of requests)
      if (request.from !== null) this.#responses.drop(request.from, request)
    this.#parts.requests.retry(requests.filter((r) => r.from === null))
  }

  #serve(request: ReceivedLeaseRequest): void {
    const { host } = this.#parts
    const lessor = this.#lessor
    const now = this.#clock.now()
    const renewed = request.renew ? lessor.renewTracked(request.id, now) : null
    if (renewed !== null) {
      this.#onRenewed(request, renewed)
      return
    }
    const lease = host.store.lease(request.id)
    if (lease === null) this.#respond(request, 0, 0)
    else if (lease.fixed) this.#serveFixed(request, lease)
    else if (!request.renew) this.#respond(request, lease.ttl, lessor.remaining(lease, now))
    else if (lessor.renew(lease, now)) this.#onRenewed(request, lease.ttl)
    else this.#awaitRevoke(request, lessor.isExpiring(request.id))
  }

  #serveFixed(request: ReceivedLeaseRequest, { id, ttl, due }: GrantedLease): void {
    const isExpiring = this.#expiringFixed.has(id)
    const remaining = Math.min(due - this.#parts.ports.clock.now(), isExpiring ? 0 : ttl * 1000)
    if (!request.renew) this.#respond(request, ttl, remaining)
    else if (remaining <= 0) this.#awaitRevoke(request, isExpiring)
    // A TTL of 0 would mean that the lease is gone.
    else this.#respond(request, Math.max(1, Math.floor(remaining / 1000)), remaining)
  }

  /** Holds the keepalive of an expired lease until the outcome of its revocation is known. */
  #awaitRevoke(request: ReceivedLeaseRequest, isExpiring: boolean): void {
    if (this.#corrupt && !isExpiring) {
      // The revocation may be days away. etcd would make the caller wait for it.
      this.#respond(request, 0, 0)
    } else {
      const awaiting = this.#awaitingRevoke.get(request.id)
      if (awaiting === undefined) this.#awaitingRevoke.set(request.id, [request])
      else awaiting.push(request)
    }
  }

  /** `ttl` is in seconds. */
  #onRenewed(request: ReceivedLeaseRequest, ttl: number): void {
    const { host, marker } = this.#parts
    marker.clear()
    host.counters.leasesRenewed++
    this.#respond(request, ttl, ttl * 1000)
  }

  #respond(request: ReceivedLeaseRequest, ttl: number, remaining: number): void {
    const { host, requests } = this.#parts
    const { store, peers } = host
    const response: LeaseResponse = {
      ttl,
      remaining,
      index: store.appliedIndex,
      revision: store.revision,
    }
    if (request.from === null) requests.onResponse(request.sequence, response)
    else if (this.#responses.add(request.from, request, response)) peers.touch(request.from)
  }

  // ---- peer messages ----

  messageFor(to: MemberId): LeaseMessage | null {
    const message = this.#responses.take(to)
    if (!this.#unannounced.delete(to)) return message
    if (this.#announcedDue === null) return { ...message, noLeases: true }
    return { ...message, nextDue: Math.max(0, this.#announcedDue - this.#parts.ports.clock.now()) }
  }

  onMessage(from: MemberId, boot: bigint, { requests }: LeaseMessage): void {
    if (requests?.length) this.#confirm(this.#responses.onRequests(from, boot, requests))
  }

  /**
   * Announces the next due time with the next heartbeat, if the peers' information is out of date.
   */
  #announceDue(tick: number, now: number): void {
    const next = this.nextDue()
    const known = this.#announcedDue
    const same =
      next === null || known === null ? next === known : next >= known - 1000 && known > now
    if (same && tick % LEASE_ANNOUNCE_TICKS !== 0) return
    this.#announcedDue = next
    this.#announceToAll()
  }

  #announceToAll(): void {
    for (const id of this.#parts.host.peers.ids()) this.#unannounced.add(id)
  }
}
