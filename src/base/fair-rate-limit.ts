/**
 * A token bucket that holds one second's worth of tokens, and that no account can use up for the
 * others. If it is empty, an account may borrow tokens in proportion to how much less it has taken
 * than the busiest account. The busiest one gets nothing until the debt is repaid, so competing
 * accounts converge to equal rates.
 */
import { TokenBucket } from './token-bucket.ts'

/** The interval at which each account's count of recent tokens is halved, in milliseconds. */
const HALF_LIFE_MS = 5000

export class FairRateLimit {
  readonly #clock: { now(): number }
  readonly #bucket: TokenBucket
  readonly #maxDebt: () => number
  /** Each account's recent tokens, and the highest of these counts. */
  readonly #recent = new Map<string, number>()
  #busiest = 0
  #halvedAt: number

  /** `maxDebt` returns how many tokens may be borrowed in total. */
  constructor(clock: { now(): number }, perSecond: number, maxDebt = () => perSecond) {
    this.#clock = clock
    this.#bucket = new TokenBucket(perSecond, perSecond, clock.now())
    this.#maxDebt = maxDebt
    this.#halvedAt = clock.now()
  }

  /** Takes a token, or returns false. Even the busiest may borrow `minCredit` of the debt. */
  tryTake(accountName: string, minCredit = 0): boolean {
    this.#refill()
    const recent = this.#recent.get(accountName) ?? 0
    const credit = recent < this.#busiest ? 1 - recent / this.#busiest : 0
    if (this.#bucket.tokens - 1 < -this.#maxDebt() * Math.max(credit, minCredit)) return false
    this.take(accountName)
    return true
  }

  /** Takes tokens even if there are none. */
  take(accountName: string, tokens = 1): void {
    this.#refill()
    this.#bucket.take(tokens, this.#maxDebt())
    const recent = (this.#recent.get(accountName) ?? 0) + tokens
    this.#recent.set(accountName, recent)
    this.#busiest = Math.max(this.#busiest, recent)
  }

  #refill(): void {
    const now = this.#clock.now()
    this.#bucket.refill(now)
    const halvings = Math.floor(Math.abs(now - this.#halvedAt) / HALF_LIFE_MS)
    if (halvings === 0) return
    this.#halvedAt = now
    const decay = (count: number): number => Math.floor(count / 2 ** halvings)
    this.#busiest = decay(this.#busiest)
    for (const [accountName, count] of this.#recent) {
      if (decay(count) > 0) this.#recent.set(accountName, decay(count))
      else this.#recent.delete(accountName)
    }
  }
}
