/**
 * Lease expiry, as tracked by the leader during one term. A bounded in-memory set holds the leases
 * that were granted or renewed in this term. Any other lease is assumed to have been alive when the
 * term started, so it expires one TTL after that or at the due time in its row, whichever is later.
 * Times are milliseconds on the lease clock.
 */
import { LEASE_REST_SLACK_MS } from '../limits.ts'
import { type LeaseId, type LogIndex, NO_LEASE } from '../types.ts'
import { Heap } from './heap.ts'
import type { DueCursor, GrantedLease } from './table.ts'

/** The operations on the lease table that a lessor needs. */
export interface LeaseRows {
  lease(id: LeaseId): GrantedLease | null
  dueLeases(after: DueCursor | null, upTo: number, limit: number): GrantedLease[]
  firstDue(after: DueCursor | null): number | null
  setLeaseDue(id: LeaseId, due: number): void
}

export interface LessorOptions {
  /** When the term started. */
  readonly start: number
  /**
   * True if this member wrote the due times itself before it went to sleep, so they can be trusted.
   */
  readonly rested: boolean
  /** The maximum number of leases in memory. */
  readonly max: number
}

interface Held {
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
  readonly held: Held
}

/** A lease whose TTL has elapsed. */
export interface Expired {
  readonly id: LeaseId
  readonly index: LogIndex
}

/** Tracks lease deadlines for one leader term. */
export class Lessor {
  readonly #rows: LeaseRows
  readonly #options: LessorOptions
  /** How much too early a due time written before a sleep can be. */
  readonly #slack: number
  readonly #held = new Map<LeaseId, Held>()
  readonly #heap = new Heap<HeapEntry>()
  /**
   * Rows up to this position have been loaded in this term. Their leases are in memory or expired.
   */
  #cursor: DueCursor | null = null
  /** The due time of the first row after the cursor, or null if there is none. */
  #nextRow: number | null
  /** The position of {@link sweep}, or null once it has checked every row. */
  #swept: DueCursor | null
  #expiring = 0

  constructor(rows: LeaseRows, options: LessorOptions) {
    this.#rows = rows
    this.#options = options
    this.#slack = options.rested ? LEASE_REST_SLACK_MS : 0
    this.#nextRow = rows.firstDue(null)
    this.#swept = { due: options.start, id: NO_LEASE }
  }

  get start(): number {
    return this.#options.start
  }

  /** The number of leases in memory. */
  get size(): number {
    return this.#held.size
  }

  /** The number of leases with a pending revocation. */
  get expiring(): number {
    return this.#expiring
  }

  /** Records an applied grant. */
  granted(lease: GrantedLease, now: number): void {
    this.#hold(lease, now + lease.ttl * 1000)
    this.#nextRow = Math.min(this.#nextRow ?? lease.due, lease.due)
    // If the granting clock was far behind, the row may sort before the cursor and will never be
    // loaded. That is safe because the lease is now in memory.
    this.#trim()
  }

  /** Records an applied revocation, whether it was caused by expiry or by a client. */
  revoked(id: LeaseId): void {
    const held = this.#held.get(id)
    if (held === undefined) return
    if (held.state === 'expiring') this.#expiring--
    held.state = 'gone'
    this.#held.delete(id)
    // Stale heap entries are dropped when they reach the top, or all at once if they make up most
    // of the heap.
    if (this.#heap.size > 2 * this.#held.size + 1000) this.#rebuild()
  }

  /**
   * Records that the revocation of this grant was rejected. The lease is still expired, so {@link
   * expire} will return it again. Returns false if no revocation was pending.
   */
  kept(id: LeaseId, index: LogIndex): boolean {
    const held = this.#held.get(id)
    if (held?.index !== index || held.state !== 'expiring') return false
    held.state = 'alive'
    this.#expiring--
    this.#heap.push({ at: held.deadline, held })
    return true
  }

  /**
   * Renews a lease without reading its row, provided that it is in memory and has not expired.
   * Returns its TTL in seconds, or null if the caller must fall back to `renew`.
   */
  renewHeld(id: LeaseId, now: number): number | null {
    const held = this.#held.get(id)
    if (held?.state !== 'alive' || held.deadline <= now) return null
    held.deadline = Math.max(held.deadline, now + held.ttl * 1000)
    return held.ttl
  }

  /**
   * Renews a lease. Returns false if it has expired, in which case the outcome depends on its
   * revocation.
   */
  renew(lease: GrantedLease, now: number): boolean {
    if (this.remaining(lease, now) <= 0) return false
    const deadline = now + lease.ttl * 1000
    const held = this.#of(lease)
    if (held !== undefined) held.deadline = Math.max(held.deadline, deadline)
    else {
      this.#hold(lease, deadline)
      this.#trim()
    }
    return true
  }

  /** Returns the milliseconds until a lease expires, or zero or less if it has expired. */
  remaining(lease: GrantedLease, now: number): number {
    const held = this.#of(lease)
    if (held?.state === 'expiring') return Math.min(held.deadline - now, 0)
    return (held?.deadline ?? this.#deadline(lease)) - now
  }

  isExpiring(id: LeaseId): boolean {
    return this.#held.get(id)?.state === 'expiring'
  }

  /** Loads up to `limit` rows that have come due. Returns true if more remain. */
  look(now: number, limit: number): boolean {
    if (this.#nextRow === null || this.#nextRow > now) return false
    const rows = this.#rows.dueLeases(this.#cursor, now, limit)
    for (const lease of rows) {
      this.#cursor = lease
      if (this.#of(lease) === undefined) this.#hold(lease, this.#deadline(lease))
    }
    this.#trim()
    this.#nextRow = this.#rows.firstDue(this.#cursor)
    return this.#nextRow !== null && this.#nextRow <= now
  }

  /**
   * Checks up to `limit` rows that are due in the future, in a scan that runs once per term. A
   * lease never has more than its TTL left. A later due time was written by a clock that ran ahead
   * and is corrected, because the row would otherwise be loaded too late.
   */
  sweep(now: number, limit: number): void {
    if (this.#swept === null) return
    const rows = this.#rows.dueLeases(this.#swept, Number.MAX_SAFE_INTEGER, limit)
    this.#swept = rows.length < limit ? null : (rows.at(-1) ?? null)
    for (const lease of rows) {
      const latest = now + lease.ttl * 1000
      if (lease.due <= latest || this.#of(lease) !== undefined) continue
      this.#rows.setLeaseDue(lease.id, latest)
      this.#nextRow = Math.min(this.#nextRow ?? latest, latest)
    }
  }

  /** Returns up to `limit` expired leases and marks them as expiring until they are revoked. */
  expire(now: number, limit: number): Expired[] {
    const over: Expired[] = []
    while (over.length < limit) {
      const held = this.#first()
      if (held === null || held.deadline > now) break
      this.#heap.pop()
      held.state = 'expiring'
      this.#expiring++
      over.push({ id: held.id, index: held.index })
    }
    return over
  }

  /**
   * Returns the next time at which there may be work, or null if there are no leases or all are
   * expiring.
   */
  next(): number | null {
    const first = this.#first()?.deadline ?? null
    if (first === null || this.#nextRow === null) return first ?? this.#nextRow
    return Math.min(first, this.#nextRow)
  }

  /**
   * Writes up to `limit` deadlines to their rows. Returns true once every row holds its deadline or
   * a slightly earlier time.
   */
  rest(limit: number): boolean {
    let left = limit
    for (const held of this.#held.values()) {
      if (held.state !== 'alive') continue
      if (held.due <= held.deadline && held.due >= held.deadline - LEASE_REST_SLACK_MS) continue
      if (left-- === 0) return false
      held.due = held.deadline - LEASE_REST_SLACK_MS
      this.#rows.setLeaseDue(held.id, held.due)
    }
    return true
  }

  /** Returns the in-memory entry for this grant, ignoring an earlier grant with the same ID. */
  #of(lease: GrantedLease): Held | undefined {
    const held = this.#held.get(lease.id)
    return held?.index === lease.index ? held : undefined
  }

  /** Returns the deadline of a lease that is not in memory. */
  #deadline(lease: GrantedLease): number {
    return Math.max(lease.due + this.#slack, this.#options.start + lease.ttl * 1000)
  }

  #hold(lease: GrantedLease, deadline: number): void {
    this.revoked(lease.id)
    const held: Held = {
      id: lease.id,
      index: lease.index,
      ttl: lease.ttl,
      deadline,
      due: lease.due,
      state: 'alive',
    }
    this.#held.set(lease.id, held)
    this.#heap.push({ at: deadline, held })
  }

  /** Returns the lease that expires first, correcting outdated heap entries as it finds them. */
  #first(): Held | null {
    for (;;) {
      const first = this.#heap.first
      if (first === undefined) return null
      const { held } = first
      if (held.state === 'alive' && held.deadline <= first.at) return held
      this.#heap.pop()
      if (held.state === 'alive') this.#heap.push({ at: held.deadline, held })
    }
  }

  #rebuild(): void {
    const entries: HeapEntry[] = []
    for (const held of this.#held.values())
      if (held.state === 'alive') entries.push({ at: held.deadline, held })
    this.#heap.fill(entries)
  }

  /**
   * If too many leases are in memory, evicts those that expire last and writes their deadlines to
   * their rows. It evicts a few hundred at a time so that it rarely has to run.
   */
  #trim(): void {
    if (this.#held.size <= this.#options.max) return
    // A row at or before the cursor would never be loaded again, so its lease must stay in memory.
    const looked = this.#cursor?.due ?? 0
    const alive = [...this.#held.values()].filter((h) => h.state === 'alive' && h.deadline > looked)
    alive.sort((a, b) => b.deadline - a.deadline)
    const leaving = alive.slice(0, this.#held.size - this.#options.max + (this.#options.max >> 7))
    for (const held of leaving) {
      if (held.due !== held.deadline) this.#rows.setLeaseDue(held.id, held.deadline)
      held.state = 'gone'
      this.#held.delete(held.id)
    }
    this.#rebuild()
    this.#nextRow = this.#rows.firstDue(this.#cursor)
  }
}
