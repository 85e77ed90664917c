/** A token bucket, which starts full. Times are in milliseconds, and may move backward. */
export class TokenBucket {
  readonly #burst: number
  readonly #perSecond: number
  /** The tokens as of the last refill. Negative if the bucket is in debt. */
  tokens: number
  refilledAt: number

  constructor(burst: number, perSecond: number, now: number) {
    this.#burst = burst
    this.#perSecond = perSecond
    this.tokens = burst
    this.refilledAt = now
  }

  tokensAt(now: number): number {
    const seconds = Math.max(0, now - this.refilledAt) / 1000
    return Math.min(this.#burst, this.tokens + seconds * this.#perSecond)
  }

  refill(now: number): this {
    this.tokens = this.tokensAt(now)
    this.refilledAt = now
    return this
  }

  /** Takes one token, or returns false if there is none. */
  tryTake(): boolean {
    if (this.tokens < 1) return false
    this.tokens--
    return true
  }

  /** Takes tokens even if there are none. Any debt beyond `maxDebt` is forgiven. */
  take(tokens: number, maxDebt = Number.POSITIVE_INFINITY): void {
    this.tokens = Math.max(-maxDebt, this.tokens - tokens)
  }

  refund(tokens: number): void {
    this.tokens = Math.min(this.#burst, this.tokens + tokens)
  }
}
