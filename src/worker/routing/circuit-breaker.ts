/**
 * A per-isolate circuit breaker for members. A member that failed is tried last, with exponential
 * backoff. After the backoff, a single call probes it while other calls still go elsewhere. A hung
 * member therefore delays an occasional caller instead of all of them.
 */

import { MAX_ROUTING_CACHE_ENTRIES } from '../../limits.ts'

/**
 * How long a member is tried last after its first failure, in milliseconds. Each further failure
 * doubles it.
 */
const FIRST_MS = 1000
const LONGEST_MS = 30_000
/** How long other calls avoid a member while one call probes it, in milliseconds. */
const LOOK_MS = 3500
/** How long after the end of its backoff a failure is forgotten, in milliseconds. */
const FORGET_MS = 120_000

interface Outage {
  /** The end of the backoff, in milliseconds since the epoch. */
  readonly until: number
  readonly failures: number
  /** Whether a call is probing the member. */
  readonly looking: boolean
}

/** Tracks failures by key, which is an object's name with or without a lane. */
export class CircuitBreaker {
  readonly #known = new Map<string, Outage>()

  /** Whether no failures are recorded. */
  get isClosed(): boolean {
    return this.#known.size === 0
  }

  /** Records that the member did not respond. */
  onFailure(key: string, now: number): void {
    const known = this.#known.get(key)
    // Concurrent calls fail together, and count as one failure.
    if (known !== undefined && known.until > now && !known.looking) return
    if (known === undefined && this.#known.size >= MAX_ROUTING_CACHE_ENTRIES) this.#known.clear()
    const failures = (known?.failures ?? 0) + 1
    const ms = Math.min(FIRST_MS * 2 ** (failures - 1), LONGEST_MS)
    this.#known.set(key, { until: now + ms, failures, looking: false })
  }

  onSuccess(key: string): void {
    if (this.#known.size > 0) this.#known.delete(key)
  }

  /** Reports whether other members should be tried first. */
  isOpen(key: string, now: number): boolean {
    const known = this.#known.get(key)
    if (known === undefined) return false
    if (now - known.until > FORGET_MS) this.#known.delete(key)
    return known.until > now
  }

  /**
   * Starts a probe if the backoff has ended. Other calls avoid the member until its result is
   * known.
   */
  tryHalfOpen(key: string, now: number): void {
    const known = this.#known.get(key)
    if (known !== undefined && known.until <= now)
      this.#known.set(key, { ...known, until: now + LOOK_MS, looking: true })
  }
}
