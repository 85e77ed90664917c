const BURST = 100
const RETRIES_PER_SECOND = 10

/** A token bucket for the calls to one cluster that keep losing their sessions. */
export class RetryBudget {
  #tokens = BURST
  #refilledAt = performance.now()

  /** Takes a token. Returns false if there is none, in which case the call must not be resent. */
  tryTake(): boolean {
    const now = performance.now()
    const earned = ((now - this.#refilledAt) / 1000) * RETRIES_PER_SECOND
    this.#tokens = Math.min(BURST, this.#tokens + earned)
    this.#refilledAt = now
    if (this.#tokens < 1) return false
    this.#tokens--
    return true
  }
}
