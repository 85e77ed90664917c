/**
 * Lease handling on a follower. It forwards requests to the leader, and sets an alarm to check that
 * there is a leader when a lease is due.
 */
import { AlarmType } from '../../etcd/maintenance.ts'
import type { GrantedLease } from '../../lease/index.ts'
import { LEASE_SEEK_BACKOFF_MAX_MS, LEASE_SLACK_MS } from '../../limits.ts'
import { fromU64, toNumber } from '../../proto/int64.ts'
import { type MemberId, NO_MEMBER } from '../../types.ts'
import type { LeaseMessage, LeaseParts, LeaseRole } from './role.ts'
import { lagAfterSleep } from './sleep-marker.ts'

/**
 * Wakes a follower to find a leader when a lease is due. The only lease state that a follower keeps
 * is the `lease` deadline.
 */
export class FollowerLeases implements LeaseRole {
  readonly #parts: LeaseParts
  /** True while a lease is due and this member is waiting for a leader. */
  #awaitingLeader = false
  /** The delay after the last check, in milliseconds. 0 before the first check. */
  #backoffMs = 0
  /** True if this turn has applied a grant. */
  #hasGranted = false

  constructor(parts: LeaseParts) {
    this.#parts = parts
  }

  get busy(): boolean {
    return this.#awaitingLeader
  }

  /**
   * Restores the deadline after a restart. The stored due times are accurate only if this member
   * went to sleep as leader. Otherwise, the alarm set by the previous incarnation is the only
   * record of when to check for a leader, and other deadlines must not postpone it. If no alarm is
   * set, it must have been lost.
   */
  onBoot(): void {
    const { host, ports, marker } = this.#parts
    if (host.store.restoring) return
    const now = ports.clock.now()
    const first = this.#firstDue(now)
    if (first === null) return
    const armed = marker.value === null ? host.deadlines.armed : null
    host.deadlines.set('lease', armed ?? Math.max(first, now))
  }

  nextDue(): number | null {
    return this.#parts.host.deadlines.get('lease')
  }

  onLeaderContact(): void {
    this.#awaitingLeader = false
    this.#backoffMs = 0
  }

  sendRequests(leader: MemberId): void {
    this.#parts.host.peers.touch(leader)
  }

  onGranted({ due }: GrantedLease): void {
    const { deadlines } = this.#parts.host
    this.#hasGranted = true
    const at = due + this.#slack
    if (at < (deadlines.get('lease') ?? Number.POSITIVE_INFINITY)) deadlines.set('lease', at)
  }

  endTurn(): void {
    const { host, ports } = this.#parts
    if (this.#hasGranted) host.store.sweepLeases(false, ports.clock.now(), 'write')
    this.#hasGranted = false
  }

  messageFor(to: MemberId, leader: MemberId, tick: number): LeaseMessage | null {
    const { requests } = this.#parts
    if (to !== leader || !requests.unsent) return null
    return {
      requests: requests
        .take(tick)
        .map(({ sequence, id, renew }) => ({ sequence, id: fromU64(id), renew })),
    }
  }

  onMessage(from: MemberId, _boot: bigint, { noLeases, nextDue }: LeaseMessage): void {
    const { host, ports } = this.#parts
    if (from !== host.leader) return
    if (noLeases) host.deadlines.set('lease', null)
    else if (nextDue !== null && nextDue !== undefined) {
      host.deadlines.set('lease', ports.clock.now() + toNumber(nextDue) + this.#slack)
    }
  }

  /**
   * How long this member waits after the due time before checking for a leader, in milliseconds.
   * The delays are staggered so that a follower acts only if the followers before it did not.
   */
  get #slack(): number {
    // The member that was leader when the cluster went to sleep checks first.
    if (this.#parts.marker.value !== null) return 0
    return LEASE_SLACK_MS * (1 + Math.max(this.#parts.host.voterIndex, 0))
  }

  /**
   * Returns the wall-clock time at which the first row is due, or null if there are no leases.
   *
   * A member that went to sleep as leader wrote its rows using its lease clock, which may be far
   * from the wall clock. A row that is due more than one TTL from now was written by a clock that
   * ran ahead. In that case the alarm time is the only reliable information.
   */
  #firstDue(now: number): number | null {
    const { host, marker } = this.#parts
    const [first] = host.store.dueLeases(null, Number.MAX_SAFE_INTEGER, 1)
    if (first === undefined) return null
    const due = first.due + (marker.value === null ? 0 : lagAfterSleep(marker.value, now))
    return due > now + first.ttl * 1000 ? now - this.#slack : due
  }

  onAlarm(now: number): void {
    const { deadlines, store, leader, voterIndex, asleep, flags } = this.#parts.host
    if (store.restoring || voterIndex < 0 || flags.has(AlarmType.Corrupt)) return
    const first = this.#firstDue(now)
    if (first === null) return
    if ((leader !== NO_MEMBER && !asleep) || first + this.#slack > now) {
      // The leader has not announced a later due time yet. If it still has not by the next alarm,
      // assume that it is down.
      deadlines.set('lease', Math.max(first, now) + this.#slack)
      return
    }
    this.#awaitingLeader = true
    // Do not set the alarm to the current time, even for the first check. It would fire repeatedly
    // until there is a leader, at the cost of one row write each time. After a restart, the initial
    // backoff equals how long the lease has been overdue.
    const backoff = this.#backoffMs > 0 ? 2 * this.#backoffMs : now - first
    this.#backoffMs = Math.min(
      Math.max(backoff, this.#slack, LEASE_SLACK_MS),
      LEASE_SEEK_BACKOFF_MAX_MS,
    )
    deadlines.set('lease', now + this.#backoffMs)
  }
}
