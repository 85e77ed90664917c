/**
 * Schedules the expiry of fixed leases. Their deadlines are wall-clock times that every member has
 * in its rows, so they depend on no term, lease clock or message from the leader.
 */
import { AlarmType } from '../../etcd/maintenance.ts'
import type { GrantedLease, SweepCause } from '../../lease/index.ts'
import {
  FIXED_LEASE_SLACK_MS,
  FIXED_LEASE_STAGGER_MS,
  LEASE_SEEK_BACKOFF_MAX_MS,
  LEASE_SKEW_MS,
} from '../../limits.ts'
import { Role } from '../../raft/index.ts'
import { type LeaseId, NO_MEMBER } from '../../types.ts'
import type { LeaseParts } from './role.ts'

/** Wakes a member in any role when a fixed lease is due. `LeaderLeases` revokes the lease. */
export class FixedLeases {
  readonly #parts: LeaseParts
  /** The lease with the earliest deadline, or undefined if it has to be read again. */
  #first: GrantedLease | null | undefined
  #sweepCause: SweepCause | null = 'start'
  /** The wall-clock time of the previous turn. */
  #lastTurnAt = 0
  /** True while a lease is due and this member is waiting for a leader. */
  #awaitingLeader = false
  /** When to check the first lease again, or 0 if no alarm has found it overdue. */
  #retryAt = 0

  constructor(parts: LeaseParts) {
    this.#parts = parts
  }

  /** The earliest deadline that this member can act on, or null if there is none. */
  get #deadline(): number | null {
    const { store, flags, voterIndex } = this.#parts.host
    if (this.#first === null || store.restoring) return null
    if (voterIndex < 0 || flags.has(AlarmType.Corrupt)) return null
    this.#first ??= store.dueFixedLeases(Number.POSITIVE_INFINITY, 1)[0] ?? null
    return this.#first?.due ?? null
  }

  get isDue(): boolean {
    const deadline = this.#deadline
    return deadline !== null && deadline <= this.#parts.ports.clock.now()
  }

  get busy(): boolean {
    return (this.#awaitingLeader || this.#parts.host.role === Role.Leader) && this.isDue
  }

  onGranted({ due }: GrantedLease): void {
    this.#sweepCause = 'write'
    if (!this.#first || due < this.#first.due) this.#forgetFirst()
  }

  onRevoked(id: LeaseId): void {
    if (id === this.#first?.id) this.#forgetFirst()
  }

  onSnapshot(): void {
    this.#sweepCause = 'start'
    this.#forgetFirst()
  }

  onLeaderContact(): void {
    this.#awaitingLeader = false
  }

  /** Handles every alarm, since an earlier incarnation may have set it as the leader. */
  onAlarm(now: number): void {
    const deadline = this.#deadline
    if (deadline === null || Math.max(deadline, this.#retryAt) > now) return
    const { leader, asleep } = this.#parts.host
    if (leader === NO_MEMBER || asleep) this.#awaitingLeader = true
    // There may be no quorum, or this member's clock may be ahead of the leader's.
    const backoff = Math.max(now - deadline, FIXED_LEASE_SLACK_MS)
    this.#retryAt = now + Math.min(backoff, LEASE_SEEK_BACKOFF_MAX_MS)
  }

  /** Corrects deadlines from a fast clock, and sets the alarm. */
  endTurn(): void {
    const { host, ports } = this.#parts
    const now = ports.clock.now()
    const cause = now < this.#lastTurnAt - LEASE_SKEW_MS ? 'clockSetBack' : this.#sweepCause
    this.#lastTurnAt = now
    this.#sweepCause = null
    if (cause !== null && (host.store.sweepLeases(true, now, cause) || cause === 'clockSetBack'))
      this.#forgetFirst()
    const deadline = this.#deadline
    host.deadlines.set('fixedLease', deadline === null ? null : this.#alarmTime(deadline, now))
  }

  #alarmTime(deadline: number, now: number): number {
    const { host, marker } = this.#parts
    // An awake leader expires leases on each tick, and needs the alarm only if it restarts.
    if (host.role === Role.Leader) return Math.max(deadline, host.asleep ? now : now + 1000)
    // The member that was leader when the cluster went to sleep checks first.
    const slack =
      marker.value === null ? FIXED_LEASE_SLACK_MS + FIXED_LEASE_STAGGER_MS * host.voterIndex : 0
    return Math.max(deadline + slack, this.#retryAt, now)
  }

  #forgetFirst(): void {
    this.#first = undefined
    this.#retryAt = 0
  }
}
