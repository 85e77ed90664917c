/**
 * Tracks lease expiry on the leader for one term. Leases that were granted or renewed in this term
 * are kept in a bounded in-memory set. All other leases are assumed to have been alive at the start
 * of the term. They expire one TTL after the term started or at their stored due time, whichever is
 * later. All times are in milliseconds on the lease clock. Fixed leases are not tracked here.
 */
import { LEASE_SLEEP_SLACK_MS } from '../limits.ts'
import type { LeaseId, LogIndex } from '../types.ts'
import { Heap } from './heap.ts'
import type { DueCursor, GrantedLease } from './table.ts'

/** Why due times are checked: they are about to be used, were written, or the clock jumped. */
export type SweepCause = 'start' | 'write' | 'clockSetBack'

/** The operations on the lease table that a lessor needs. */
export interface LeaseRows {
  lease(id: LeaseId): GrantedLease | null
  dueLeases(after: DueCursor | null, upTo: number, limit: number): GrantedLease[]
  firstDue(after: DueCursor | null): number | null
  setLeaseDue(id: LeaseId, due: number): void
  sweepLeases(fixed: boolean, now: number, cause: SweepCause): boolean
}

export interface LessorOptions {
  /** When the term started. */
  readonly start: number
  /**
   * True if this member wrote the due times itself before it went to sleep, so they can be trusted.
   */
  readonly resumedFromSleep: boolean
  /** The maximum number of leases in memory. */
  readonly max: number
}

interface TrackedLease {
  readonly id: LeaseId
  readonly index: LogIndex
  /** In seconds. */
  readonly ttl: number
  deadline: number
  /** The due time stored in its row. */
  due: number
  state: 'alive' | 'expiring' | 'gone'
}

/** A heap entry for a tracked lease. The lease's deadline may have been extended beyond `at`. */
interface HeapEntry {
  readonly at: number
  readonly tracked: TrackedLease
}

/** A lease whose TTL has elapsed. */
interface ExpiredLease {
  readonly id: LeaseId
  readonly index: LogIndex
}

/** Tracks lease deadlines for one leader term. */
export class Lessor {
  readonly #rows: LeaseRows
  readonly #options: LessorOptions
  /**
   * A due time that was written before a sleep may be up to this many milliseconds earlier than the
   * real deadline.
   */
  readonly #slack: number
  readonly #tracked = new Map<LeaseId, TrackedLease>()
  readonly #heap = new Heap<HeapEntry>()
  /**
   * Rows up to this position have been loaded in this term. Their leases are in memory or expired.
   */
  #cursor: DueCursor | null = null
  /** The due time of the first row after the cursor, or null if there is none. */
  #nextRowDue: number | null
  /** Null while {@link sweep} has nothing to do. */
  #sweepCause: SweepCause | null = 'start'
  #expiring = 0

  constructor(rows: LeaseRows, options: LessorOptions) {
    this.#rows = rows
    this.#options = options
    this.#slack = options.resumedFromSleep ? LEASE_SLEEP_SLACK_MS : 0
    this.#nextRowDue = rows.firstDue(null)
  }

  get start(): number {
    return this.#options.start
  }

  /** The number of leases in memory. */
  get size(): number {
    return this.#tracked.size
  }

  /** The number of leases with a pending revocation. */
  get expiring(): number {
    return this.#expiring
  }

  /** Records an applied grant. */
  onGranted(lease: GrantedLease, now: number): void {
    this.#track(lease, now + lease.ttl * 1000)
    this.#sweepCause = 'write'
    this.#nextRowDue = Math.min(this.#nextRowDue ?? lease.due, lease.due)
    // If the clock of the member that granted the lease was far behind, the row may sort before the
    // cursor and never be loaded. That is safe because the lease is now in memory.
    this.#evict()
  }

  /** Records an applied revocation, whether it was caused by expiry or by a client. */
  onRevoked(id: LeaseId): void {
    const tracked = this.#tracked.get(id)
    if (tracked === undefined) return
    if (tracked.state === 'expiring') this.#expiring--
    tracked.state = 'gone'
    this.#tracked.delete(id)
    // Stale heap entries are dropped when they reach the top, or all at once if they make up most
    // of the heap.
    if (this.#heap.size > 2 * this.#tracked.size + 1000) this.#rebuild()
  }

  /**
   * Records that the revocation of this grant was rejected. The lease is still expired, so {@link
   * expire} will return it again. Returns false if no revocation was pending.
   */
  onRevokeRejected(id: LeaseId, index: LogIndex): boolean {
    const tracked = this.#tracked.get(id)
    if (tracked?.index !== index || tracked.state !== 'expiring') return false
    tracked.state = 'alive'
    this.#expiring--
    this.#heap.push({ at: tracked.deadline, tracked })
    return true
  }

  /**
   * Renews a lease without reading its row, provided that it is in memory and has not expired.
   * Returns its TTL in seconds, or null if the caller must fall back to `renew`.
   */
  renewTracked(id: LeaseId, now: number): number | null {
    const tracked = this.#tracked.get(id)
    if (tracked?.state !== 'alive' || tracked.deadline <= now) return null
    tracked.deadline = Math.max(tracked.deadline, now + tracked.ttl * 1000)
    return tracked.ttl
  }

  /**
   * Renews a lease. Returns false if it has already expired. The caller's response then depends on
   * whether the revocation succeeds.
   */
  renew(lease: GrantedLease, now: number): boolean {
    if (this.remaining(lease, now) <= 0) return false
    const deadline = now + lease.ttl * 1000
    const tracked = this.#findTracked(lease)
    if (tracked !== undefined) tracked.deadline = Math.max(tracked.deadline, deadline)
    else {
      this.#track(lease, deadline)
      this.#evict()
    }
    return true
  }

  /** Returns the milliseconds until a lease expires, or zero or less if it has expired. */
  remaining(lease: GrantedLease, now: number): number {
    const tracked = this.#findTracked(lease)
    if (tracked?.state === 'expiring') return Math.min(tracked.deadline - now, 0)
    return (tracked?.deadline ?? this.#storedDeadline(lease)) - now
  }

  isExpiring(id: LeaseId): boolean {
    return this.#tracked.get(id)?.state === 'expiring'
  }

  /** Reads the next row's due time again, because that row's lease may have been revoked. */
  reloadNextDue(): void {
    if (this.#nextRowDue !== null) this.#nextRowDue = this.#rows.firstDue(this.#cursor)
  }

  /** Loads up to `limit` rows that have come due. Returns true if more remain. */
  loadDue(now: number, limit: number): boolean {
    if (this.#nextRowDue === null || this.#nextRowDue > now) return false
    const rows = this.#rows.dueLeases(this.#cursor, now, limit)
    for (const lease of rows) {
      this.#cursor = lease
      if (this.#findTracked(lease) === undefined) this.#track(lease, this.#storedDeadline(lease))
    }
    this.#evict()
    this.#nextRowDue = this.#rows.firstDue(this.#cursor)
    return this.#nextRowDue !== null && this.#nextRowDue <= now
  }

  /**
   * Corrects due times from a fast clock, because their rows would be loaded too late. Call it at
   * the start of the term and at the end of each turn. `now` must not be behind the lease clock.
   */
  sweep(now: number): void {
    const cause = this.#sweepCause
    this.#sweepCause = null
    if (cause === null || !this.#rows.sweepLeases(false, now, cause)) return
    for (const tracked of this.#tracked.values())
      tracked.due = Math.min(tracked.due, now + tracked.ttl * 1000)
    this.#nextRowDue = this.#rows.firstDue(this.#cursor)
  }

  /** Returns up to `limit` expired leases and marks them as expiring until they are revoked. */
  expire(now: number, limit: number): ExpiredLease[] {
    const expired: ExpiredLease[] = []
    while (expired.length < limit) {
      const tracked = this.#first()
      if (tracked === null || tracked.deadline > now) break
      this.#heap.pop()
      tracked.state = 'expiring'
      this.#expiring++
      expired.push({ id: tracked.id, index: tracked.index })
    }
    return expired
  }

  /**
   * Returns the next time that a lease may need attention, or null if there are no leases or all of
   * them are expiring.
   */
  nextDeadline(): number | null {
    const first = this.#first()?.deadline ?? null
    if (first === null || this.#nextRowDue === null) return first ?? this.#nextRowDue
    return Math.min(first, this.#nextRowDue)
  }

  /**
   * Writes up to `limit` deadlines to their rows. Returns true once every row holds its deadline or
   * a slightly earlier time.
   */
  flushDeadlines(limit: number): boolean {
    let left = limit
    for (const tracked of this.#tracked.values()) {
      if (tracked.state !== 'alive') continue
      if (tracked.due <= tracked.deadline && tracked.due >= tracked.deadline - LEASE_SLEEP_SLACK_MS)
        continue
      if (left-- === 0) return false
      this.#writeDue(tracked, tracked.deadline - LEASE_SLEEP_SLACK_MS)
    }
    return true
  }

  #writeDue(tracked: TrackedLease, due: number): void {
    tracked.due = due
    this.#rows.setLeaseDue(tracked.id, due)
    this.#sweepCause = 'write'
  }

  /** Returns the in-memory entry for this grant, ignoring an earlier grant with the same ID. */
  #findTracked(lease: GrantedLease): TrackedLease | undefined {
    const tracked = this.#tracked.get(lease.id)
    return tracked?.index === lease.index ? tracked : undefined
  }

  /** Returns the deadline of a lease that is not in memory. */
  #storedDeadline(lease: GrantedLease): number {
    return Math.max(lease.due + this.#slack, this.#options.start + lease.ttl * 1000)
  }

  #track(lease: GrantedLease, deadline: number): void {
    this.onRevoked(lease.id)
    const tracked: TrackedLease = {
      id: lease.id,
      index: lease.index,
      ttl: lease.ttl,
      deadline,
      due: lease.due,
      state: 'alive',
    }
    this.#tracked.set(lease.id, tracked)
    this.#heap.push({ at: deadline, tracked })
  }

  /** Returns the lease that expires first, correcting outdated heap entries as it finds them. */
  #first(): TrackedLease | null {
    for (;;) {
      const first = this.#heap.first
      if (first === undefined) return null
      const { tracked } = first
      if (tracked.state === 'alive' && tracked.deadline <= first.at) return tracked
      this.#heap.pop()
      if (tracked.state === 'alive') this.#heap.push({ at: tracked.deadline, tracked })
    }
  }

  #rebuild(): void {
    const entries: HeapEntry[] = []
    for (const tracked of this.#tracked.values())
      if (tracked.state === 'alive') entries.push({ at: tracked.deadline, tracked })
    this.#heap.fill(entries)
  }

  /**
   * If too many leases are in memory, evicts those that expire last and writes their deadlines to
   * their rows. It evicts a few hundred at a time so that it rarely has to run.
   */
  #evict(): void {
    if (this.#tracked.size <= this.#options.max) return
    // A row at or before the cursor would never be loaded again, so its lease must stay in memory.
    const cursorDue = this.#cursor?.due ?? 0
    const alive = [...this.#tracked.values()].filter(
      (tracked) => tracked.state === 'alive' && tracked.deadline > cursorDue,
    )
    alive.sort((a, b) => b.deadline - a.deadline)
    const evicted = alive.slice(
      0,
      this.#tracked.size - this.#options.max + (this.#options.max >> 7),
    )
    for (const tracked of evicted) {
      if (tracked.due !== tracked.deadline) this.#writeDue(tracked, tracked.deadline)
      tracked.state = 'gone'
      this.#tracked.delete(tracked.id)
    }
    this.#rebuild()
    this.#nextRowDue = this.#rows.firstDue(this.#cursor)
  }
}
