/**
 * The memory budget of one isolate. Everything that grows with input holds a reservation in it.
 *
 * Shares are dynamic thresholds (Choudhury and Hahne, 1998): a principal or a cluster may grow only
 * while it holds at most a multiple of what is still free. A lone caller can use most of the
 * budget, competing callers converge to equal shares, and some memory is left for a newcomer.
 * The interfaces are in ports.ts.
 */

import type { Clock, MemberMemory, Memory, Owner, Reservation } from '../ports.ts'

type BudgetClock = Pick<Clock, 'now' | 'setTimer'>

/**
 * How long a reservation with `onEvict` can stay idle before it may be evicted, in milliseconds.
 */
export const STALLED_MS = 5000

/**
 * How long an edge reservation can stay idle before it may be reclaimed, in milliseconds. This is
 * needed because the platform can cancel a request at any `await` without running its `finally`
 * blocks. A request that runs longer must call `touch` from a timer, which stops when the request
 * ends.
 */
export const ABANDONED_MS = 90_000

/** Reservations up to this size get a larger share, so bulk transfers never block small calls. */
const SMALL_BYTES = 64 * 1024

/** The most that a principal or a cluster may hold, as a multiple of the free memory. */
const LARGE_SHARE = { principal: 4, cluster: 8 }
const SMALL_SHARE = { principal: 8, cluster: 16 }
/**
 * A larger share for a principal that holds almost nothing. It lets the principal in even if others
 * have used up the cluster's normal share.
 */
const NEWCOMER_SHARE = { principal: 8, cluster: 64 }

/**
 * Waiters poll for memory, because one request cannot reliably wake another. The interval doubles
 * after each poll.
 */
const FIRST_POLL_MS = 5
const LONGEST_POLL_MS = 80
/** A waiter that has not polled for this long is assumed to be canceled, and loses its priority. */
const WAITER_LOST_MS = 250
/**
 * The minimum delay before searching again after an eviction search freed too little memory. Each
 * search is O(n).
 */
const SEARCH_INTERVAL_MS = 100

/** The eviction callbacks of one holder. */
type Callbacks = WeakMap<Reservation, () => void>

/** The code that opened a reservation: either the edge or one incarnation of a member. */
interface Holder {
  /** The member's object; null for the edge. */
  readonly object: string | null
  /**
   * This is a weak reference because the platform discards idle objects without notice, and the
   * budget must not keep them alive. Once an object has been garbage collected, the budget reclaims
   * its reservations.
   */
  readonly callbacks: WeakRef<Callbacks>
}

interface ClusterUsage {
  bytes: number
  readonly principals: Map<string, number>
}

export class MemoryBudget implements Memory {
  readonly limit: number
  readonly #ledger: Ledger
  readonly #edge: Memory

  constructor(limit: number, clock: BudgetClock) {
    this.limit = limit
    this.#ledger = new Ledger(limit, clock)
    this.#edge = this.#createMemory(null)
  }

  get used(): number {
    return this.#ledger.used
  }

  get spare(): number {
    return this.#ledger.spare
  }

  /** Opens an edge reservation. See {@link ABANDONED_MS}. */
  open(owner: Owner, onEvict?: () => void): Reservation {
    return this.#edge.open(owner, onEvict)
  }

  /**
   * Returns the memory interface for a new incarnation of a member. Any reservations left over from
   * the previous incarnation are released.
   */
  forMember(object: string): MemberMemory {
    for (const entry of this.#ledger.entries) if (entry.holder.object === object) entry.release()
    // An object's name is `<cluster>[.<generation>][@<jurisdiction>]/<member>`.
    const cluster = `${object.split(/[.@/]/, 1)[0]}/members`
    return Object.assign(this.#createMemory(object), { cluster })
  }

  #createMemory(object: string | null): Memory {
    const ledger = this.#ledger
    const callbacks: Callbacks = new WeakMap()
    const holder = { object, callbacks: new WeakRef(callbacks) }
    return {
      limit: this.limit,
      get used() {
        ledger.reclaimDiscarded()
        return ledger.used
      },
      get spare() {
        return ledger.spare
      },
      open(owner, onEvict) {
        const entry = new Entry(ledger, holder, owner)
        if (onEvict !== undefined) callbacks.set(entry, onEvict)
        return entry
      },
    }
  }
}

class Entry implements Reservation {
  readonly #ledger: Ledger
  readonly holder: Holder
  readonly owner: Owner
  bytes = 0
  touchedAt = 0

  constructor(ledger: Ledger, holder: Holder, owner: Owner) {
    this.#ledger = ledger
    this.holder = holder
    this.owner = owner
  }

  tryResize(bytes: number): boolean {
    if (bytes > this.bytes && !this.#ledger.admits(this, bytes)) return false
    this.resize(bytes)
    return true
  }

  async waitResize(bytes: number, deadline: number, signal?: AbortSignal): Promise<boolean> {
    const { clock } = this.#ledger
    try {
      for (let ms = FIRST_POLL_MS; !this.tryResize(bytes); ms = Math.min(2 * ms, LONGEST_POLL_MS)) {
        const left = deadline - clock.now()
        if (left <= 0) return false
        this.#ledger.startWaiting(this, bytes)
        await new Promise<void>((resolve) => clock.setTimer(Math.min(ms, left), resolve))
        if (signal?.aborted) return false
      }
      return true
    } finally {
      this.#ledger.stopWaiting(this)
    }
  }

  resize(bytes: number): void {
    if (bytes === this.bytes) return
    if (this.bytes === 0) this.touch()
    this.#ledger.charge(this, bytes)
  }

  touch(): void {
    this.touchedAt = this.#ledger.clock.now()
  }

  release(): void {
    this.resize(0)
  }
}

/** The totals by cluster and principal, and the rules for admission and eviction. */
class Ledger {
  readonly clock: BudgetClock
  /** The reservations that hold any bytes. */
  readonly entries = new Set<Entry>()
  used = 0
  readonly #limit: number
  readonly #clusters = new Map<string, ClusterUsage>()
  /** The waiter to serve next. Priority goes to the owner that would hold the least memory. */
  #waiter: { readonly entry: Entry; readonly bytes: number; readonly seenAt: number } | null = null
  #searchedAt = Number.NEGATIVE_INFINITY
  #reclaimedAt = Number.NEGATIVE_INFINITY

  constructor(limit: number, clock: BudgetClock) {
    this.#limit = limit
    this.clock = clock
  }

  get spare(): number {
    this.reclaimDiscarded()
    return Math.max(0, 0.75 * this.#limit - this.used)
  }

  /** Releases the reservations of discarded members before they crowd out caches. */
  reclaimDiscarded(): void {
    if (this.used < this.#limit / 4) return
    const now = this.clock.now()
    if (Math.abs(now - this.#reclaimedAt) < STALLED_MS) return
    this.#reclaimedAt = now
    for (const entry of this.entries) if (!entry.holder.callbacks.deref()) entry.release()
  }

  charge(entry: Entry, bytes: number): void {
    const { cluster, principal } = entry.owner
    const added = bytes - entry.bytes
    const usage = this.#clusters.get(cluster) ?? { bytes: 0, principals: new Map<string, number>() }
    if (usage.bytes === 0) this.#clusters.set(cluster, usage)
    const held = (usage.principals.get(principal) ?? 0) + added
    if (held > 0) usage.principals.set(principal, held)
    else usage.principals.delete(principal)
    usage.bytes += added
    if (usage.bytes === 0) this.#clusters.delete(cluster)
    this.used += added
    entry.bytes = bytes
    if (bytes > 0) this.entries.add(entry)
    else this.entries.delete(entry)
  }

  /** Whether `entry` may grow to `bytes`. Evicts other reservations if that is necessary. */
  admits(entry: Entry, bytes: number): boolean {
    if (bytes > SMALL_BYTES && this.#mustYield(entry, bytes)) return false
    return this.#fits(entry, bytes) || this.#evictFor(entry, bytes)
  }

  startWaiting(entry: Entry, bytes: number): void {
    if (!this.#mustYield(entry, bytes)) this.#waiter = { entry, bytes, seenAt: this.clock.now() }
  }

  stopWaiting(entry: Entry): void {
    if (this.#waiter?.entry === entry) this.#waiter = null
  }

  /**
   * Returns the totals of the entry's cluster and principal if the entry were resized to `bytes`.
   */
  #totals({ owner, bytes: before }: Entry, bytes: number): { cluster: number; principal: number } {
    const usage = this.#clusters.get(owner.cluster)
    return {
      cluster: (usage?.bytes ?? 0) + bytes - before,
      principal: (usage?.principals.get(owner.principal) ?? 0) + bytes - before,
    }
  }

  #fits(entry: Entry, bytes: number): boolean {
    const free = this.#limit - (this.used + bytes - entry.bytes)
    const { cluster, principal } = this.#totals(entry, bytes)
    const share =
      bytes > SMALL_BYTES ? LARGE_SHARE : principal > SMALL_BYTES ? SMALL_SHARE : NEWCOMER_SHARE
    return principal <= share.principal * free && cluster <= share.cluster * free
  }

  /**
   * Reports whether `entry` must yield to a waiting reservation. It must if its owner would hold at
   * least as much memory as the waiter's owner.
   */
  #mustYield(entry: Entry, bytes: number): boolean {
    const waiter = this.#waiter
    if (waiter === null || waiter.entry === entry) return false
    if (Math.abs(this.clock.now() - waiter.seenAt) > WAITER_LOST_MS) return false
    const level = waiter.entry.owner.cluster === entry.owner.cluster ? 'principal' : 'cluster'
    return this.#totals(entry, bytes)[level] >= this.#totals(waiter.entry, waiter.bytes)[level]
  }

  /**
   * Reclaims abandoned reservations, then evicts stalled ones, oldest first, until `entry` fits.
   */
  #evictFor(entry: Entry, bytes: number): boolean {
    const now = this.clock.now()
    if (Math.abs(now - this.#searchedAt) < SEARCH_INTERVAL_MS) return false
    const stalled: { readonly other: Entry; readonly onEvict: () => void }[] = []
    for (const other of this.entries) {
      const idleMs = now - other.touchedAt
      if (other === entry || idleMs < STALLED_MS) continue
      const callbacks = other.holder.callbacks.deref()
      const onEvict = callbacks?.get(other)
      if (onEvict !== undefined) stalled.push({ other, onEvict })
      else if (other.holder.object === null ? idleMs >= ABANDONED_MS : callbacks === undefined)
        other.release()
    }
    stalled.sort((a, b) => a.other.touchedAt - b.other.touchedAt)
    for (const { other, onEvict } of stalled) {
      if (this.#fits(entry, bytes)) return true
      other.release()
      onEvict()
    }
    if (this.#fits(entry, bytes)) return true
    this.#searchedAt = now
    return false
  }
}
