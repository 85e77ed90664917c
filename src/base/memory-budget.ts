/**
 * The memory budget of one isolate. Everything that grows with input holds a reservation in it.
 *
 * Each account (accounts.ts) belongs to a pool with a fixed limit. An account may grow only while
 * it holds at most a multiple of what is free (Choudhury and Hahne's dynamic thresholds, 1998).
 * A lone caller can use most of the budget, and any smaller account still fits beside it. If a
 * small account does not fit even so, it evicts reservations of the largest one.
 * The interfaces are in ports.ts.
 */

import type { Account, Clock, MemberMemory, Memory, Reservation } from '../ports.ts'
import { isSameAccount, UNVERIFIED_POOL } from './accounts.ts'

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

/** The most that an account may hold, as a multiple of the free memory. */
const SHARE = { large: 4, small: 8 }
/**
 * Added to the share of a request in a member. Otherwise, requests that fill their account at the
 * edge would all be rejected by a member in the same isolate.
 */
const REQUEST_SHARE = 4

// The next four are fractions of the budget.
/** The limit of a pool. It leaves memory for others, however many users a cluster creates. */
const POOL_LIMIT = 7 / 8
const UNVERIFIED_POOL_LIMIT = 1 / 16
/** How much an account's keepalives can hold before the rest of the account counts against them. */
const KEEPALIVE_RESERVE = 1 / 32
/** An account up to this size may evict the active reservations of one that is twice as large. */
const SMALL_ACCOUNT = 1 / 16

/**
 * Waiters poll for memory, because one request cannot reliably wake another. The interval doubles
 * after each poll.
 */
const FIRST_POLL_MS = 5
const LONGEST_POLL_MS = 80
/** A waiter that has not polled for this long is assumed to be canceled, and loses its priority. */
const WAITER_LOST_MS = 250
/**
 * The minimum delay before an account searches again after an eviction search freed too little
 * memory. Each search is O(n).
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

interface PoolUsage {
  bytes: number
  /** Keyed by name. */
  readonly accounts: Map<string, AccountUsage>
}

interface AccountUsage {
  bytes: number
  /** The part of `bytes` that keepalives hold. */
  keepAliveBytes: number
  searchedAt: number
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
  open(account: Account, onEvict?: () => void, mayIdle?: boolean): Reservation {
    return this.#edge.open(account, onEvict, mayIdle)
  }

  evict(account: Account): void {
    this.#edge.evict(account)
  }

  /**
   * Returns the memory interface for a new incarnation of a member. Any reservations left over from
   * the previous incarnation are released.
   */
  forMember(object: string): MemberMemory {
    for (const entry of this.#ledger.entries) if (entry.holder.object === object) entry.release()
    // An object's name is `<cluster>[.<generation>][@<jurisdiction>]/<member>`.
    const [cluster = ''] = object.split(/[.@/]/, 1)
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
      open(account, onEvict, mayIdle = false) {
        const entry = new Entry(ledger, holder, account, mayIdle)
        if (onEvict !== undefined) callbacks.set(entry, onEvict)
        return entry
      },
      evict(account) {
        for (const entry of ledger.entries) if (isSameAccount(entry.account, account)) entry.evict()
      },
    }
  }
}

class Entry implements Reservation {
  readonly #ledger: Ledger
  readonly #mayIdle: boolean
  readonly holder: Holder
  readonly account: Account
  bytes = 0
  touchedAt = 0

  constructor(ledger: Ledger, holder: Holder, account: Account, mayIdle: boolean) {
    this.#ledger = ledger
    this.#mayIdle = mayIdle
    this.holder = holder
    this.account = account
  }

  get onEvict(): (() => void) | undefined {
    return this.holder.callbacks.deref()?.get(this)
  }

  isStalled(now: number): boolean {
    return !this.#mayIdle && now - this.touchedAt >= STALLED_MS
  }

  /** Whether the code that opened the reservation is gone. */
  isAbandoned(now: number): boolean {
    const { object, callbacks } = this.holder
    return object === null ? now - this.touchedAt >= ABANDONED_MS : !callbacks.deref()
  }

  /** Has no effect on a reservation without `onEvict`. */
  evict(): void {
    const { onEvict } = this
    if (onEvict === undefined) return
    this.release()
    onEvict()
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

/** The totals by pool and account, and the rules for admission and eviction. */
class Ledger {
  readonly clock: BudgetClock
  /** The reservations that hold any bytes. */
  readonly entries = new Set<Entry>()
  used = 0
  readonly #limit: number
  readonly #pools = new Map<string, PoolUsage>()
  /** The waiter to serve next. Priority goes to the account that would hold the least memory. */
  #waiter: { readonly entry: Entry; readonly bytes: number; readonly seenAt: number } | null = null
  #reclaimedAt = Number.NEGATIVE_INFINITY

  constructor(limit: number, clock: BudgetClock) {
    this.#limit = limit
    this.clock = clock
  }

  get spare(): number {
    this.reclaimDiscarded()
    const loneShare = (POOL_LIMIT * SHARE.large) / (SHARE.large + 1)
    return Math.max(0, loneShare * this.#limit - this.used)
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
    const { pool: name, name: accountName, priority } = entry.account
    const added = bytes - entry.bytes
    const pool = this.#pools.get(name) ?? { bytes: 0, accounts: new Map<string, AccountUsage>() }
    const usage = pool.accounts.get(accountName) ?? { bytes: 0, keepAliveBytes: 0, searchedAt: 0 }
    if (pool.bytes === 0) this.#pools.set(name, pool)
    if (usage.bytes === 0) pool.accounts.set(accountName, usage)
    if (priority === 'keepalive') usage.keepAliveBytes += added
    usage.bytes += added
    pool.bytes += added
    if (usage.bytes === 0) pool.accounts.delete(accountName)
    if (pool.bytes === 0) this.#pools.delete(name)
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

  #usage({ pool, name: accountName }: Account): AccountUsage | undefined {
    return this.#pools.get(pool)?.accounts.get(accountName)
  }

  /** Returns the bytes that would count against the entry's share if it grew to `bytes`. */
  #held({ account, bytes: before }: Entry, bytes: number): number {
    const usage = this.#usage(account)
    const keepAliveBytes = (usage?.keepAliveBytes ?? 0) + bytes - before
    return account.priority === 'keepalive' && keepAliveBytes <= KEEPALIVE_RESERVE * this.#limit
      ? keepAliveBytes
      : (usage?.bytes ?? 0) + bytes - before
  }

  #freeInPool(pool: string): number {
    const fraction = pool === UNVERIFIED_POOL ? UNVERIFIED_POOL_LIMIT : POOL_LIMIT
    return fraction * this.#limit - (this.#pools.get(pool)?.bytes ?? 0)
  }

  /** Whether growing to `bytes` keeps the entry's account within its share of `free` bytes. */
  #fitsIn(free: number, entry: Entry, bytes: number): boolean {
    const share =
      (bytes > SMALL_BYTES ? SHARE.large : SHARE.small) +
      (entry.account.priority === 'request' ? REQUEST_SHARE : 0)
    return this.#held(entry, bytes) <= share * (free - bytes + entry.bytes)
  }

  #fits(entry: Entry, bytes: number): boolean {
    const free = Math.min(this.#limit - this.used, this.#freeInPool(entry.account.pool))
    return this.#fitsIn(free, entry, bytes)
  }

  /** Whether `other` is in the way of `entry`. If a pool is full, no other pool is in its way. */
  #competes(entry: Entry, bytes: number, other: Entry): boolean {
    const { pool } = entry.account
    return other.account.pool === pool || this.#fitsIn(this.#freeInPool(pool), entry, bytes)
  }

  /**
   * Reports whether `entry` must yield to a waiting reservation. It must if its account would hold
   * at least as much memory as the waiter's account.
   */
  #mustYield(entry: Entry, bytes: number): boolean {
    const waiter = this.#waiter
    if (waiter === null || waiter.entry === entry) return false
    if (Math.abs(this.clock.now() - waiter.seenAt) > WAITER_LOST_MS) return false
    return (
      this.#competes(waiter.entry, waiter.bytes, entry) &&
      this.#held(entry, bytes) >= this.#held(waiter.entry, waiter.bytes)
    )
  }

  /** Evicts other reservations until `entry` fits, and returns whether it does. */
  #evictFor(entry: Entry, bytes: number): boolean {
    const now = this.clock.now()
    const usage = this.#usage(entry.account)
    if (usage && Math.abs(now - usage.searchedAt) < SEARCH_INTERVAL_MS) return false
    for (const other of this.#evictionOrder(entry, bytes, now)) {
      if (this.#fits(entry, bytes)) return true
      if (this.#competes(entry, bytes, other)) other.evict()
    }
    if (this.#fits(entry, bytes)) return true
    if (usage) usage.searchedAt = now
    return false
  }

  /**
   * Reclaims abandoned reservations, and returns those that `entry` may evict: first the stalled
   * ones, oldest first, and then the active ones of much larger accounts, largest first.
   */
  #evictionOrder(entry: Entry, bytes: number, now: number): Entry[] {
    const sizeOf = ({ account }: Entry): number => this.#usage(account)?.bytes ?? 0
    const held = sizeOf(entry) + bytes - entry.bytes
    const isSmall = held <= SMALL_ACCOUNT * this.#limit
    const isMuchLarger = (other: Entry): boolean => sizeOf(other) > Math.max(2 * held, SMALL_BYTES)
    const stalled: Entry[] = []
    const active: Entry[] = []
    for (const other of this.entries) {
      if (other === entry) continue
      if (other.onEvict === undefined) {
        if (other.isAbandoned(now)) other.release()
      } else if (other.isStalled(now) || other.isAbandoned(now)) stalled.push(other)
      else if (isSmall && isMuchLarger(other)) active.push(other)
    }
    stalled.sort((a, b) => a.touchedAt - b.touchedAt)
    active.sort((a, b) => sizeOf(b) - sizeOf(a) || b.bytes - a.bytes)
    return [...stalled, ...active]
  }
}
