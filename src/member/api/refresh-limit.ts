/**
 * Limits the cache refreshes that a member serves, and tells each shed reader when to return.
 *
 * A shed refresh is still a request, so rejecting it is not enough to protect the member. If one
 * account alone exceeds the limit, its readers get consecutive slots to return in. They then arrive
 * at a fixed rate, however many there are. Other readers wait only briefly.
 */
import { FairRateLimit } from '../../base/fair-rate-limit.ts'
import { TokenBucket } from '../../base/token-bucket.ts'
import { Errors, type EtcdError } from '../../errors/index.ts'
import { MAX_REFRESH_DELAY_MS, MAX_REFRESHES_PER_SECOND, RETRY_AFTER_MS } from '../../limits.ts'

/** The rate at which an account's shed readers return, as a share of the limit. */
const RETURN_SHARE = 1 / 3
/**
 * The tokens that a shed refresh takes from its account. The further a fleet is over the limit, the
 * fewer of its refreshes are served, so the sooner all of its readers have a slot.
 */
const SHED_TOKENS = 3 / 4
/**
 * How far shed refreshes can overdraw an account, as a share of the limit. Without a debt, each
 * short gap in a flood would let a refresh through, whose reader would then return without a slot.
 */
const MAX_DEBT_SHARE = 1 / 10
/** The interval at which idle accounts are forgotten, in milliseconds. */
const SWEEP_MS = 5000

/** A token bucket that holds one second's worth of tokens. Times are in milliseconds. */
class Usage extends TokenBucket {
  /** The latest time at which a shed reader was told to return. */
  lastSlot = 0
}

export class RefreshLimit {
  readonly #clock: { now(): number }
  readonly #perSecond: number
  readonly #total: FairRateLimit
  readonly #accounts = new Map<string, Usage>()
  #sweptAt = 0

  constructor(clock: { now(): number }, perSecond = MAX_REFRESHES_PER_SECOND) {
    this.#clock = clock
    this.#perSecond = perSecond
    this.#total = new FairRateLimit(clock, perSecond)
  }

  /** Counts a refresh. Returns the error to shed it with, or null to serve it. */
  admit(accountName: string): EtcdError | null {
    const now = this.#clock.now()
    const usage = this.#usage(accountName, now)
    if (usage.tryTake())
      return this.#total.tryTake(accountName) ? null : Errors.refreshShed(RETRY_AFTER_MS)
    usage.take(SHED_TOKENS, MAX_DEBT_SHARE * this.#perSecond)
    const slot =
      Math.max(usage.lastSlot, now + RETRY_AFTER_MS) + 1000 / (RETURN_SHARE * this.#perSecond)
    usage.lastSlot = Math.min(slot, now + MAX_REFRESH_DELAY_MS)
    return Errors.tooManyRefreshes(this.#perSecond, Math.ceil(usage.lastSlot - now))
  }

  #usage(accountName: string, now: number): Usage {
    if (Math.abs(now - this.#sweptAt) >= SWEEP_MS) this.#sweep(now)
    const perSecond = this.#perSecond
    const usage = this.#accounts.get(accountName) ?? new Usage(perSecond, perSecond, now)
    this.#accounts.set(accountName, usage)
    return usage.refill(now)
  }

  /** Forgets the idle accounts. Their slots have gone unused, so their readers have stopped. */
  #sweep(now: number): void {
    this.#sweptAt = now
    for (const [accountName, { refilledAt }] of this.#accounts)
      if (Math.abs(now - refilledAt) >= SWEEP_MS) this.#accounts.delete(accountName)
  }
}
