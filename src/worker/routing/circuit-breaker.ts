/**
 * A per-isolate circuit breaker for members. A member that failed is tried last, with exponential
 * backoff. After the backoff, a single call probes it while other calls still go elsewhere. A hung
 * member therefore delays an occasional caller instead of all of them.
 */

import { MAX_ROUTING_CACHE_ENTRIES } from '../../limits.ts'

/**
 * The backoff after a member's first failure, in milliseconds. It doubles with each further
 * failure.
 */
const INITIAL_BACKOFF_MS = 1000
const MAX_BACKOFF_MS = 30_000
/** How long other calls avoid a member while one call probes it, in milliseconds. */
const PROBE_MS = 3500
/** How long a failure is remembered after its backoff ends, in milliseconds. */
const FORGET_MS = 120_000

interface Outage {
  /** The end of the backoff, in milliseconds since the epoch. */
  readonly until: number
  readonly failures: number
  /** Whether a call is probing the member. */
  readonly isProbing: boolean
}

/** Tracks failures by key. A key is an object name, optionally followed by a lane. */
export class CircuitBreaker {
  readonly #outages = new Map<string, Outage>()

  /** Whether no failures are recorded. */
  get isClosed(): boolean {
    return this.#outages.size === 0
  }

  /** Records that the member did not respond. */
  onFailure(key: string, now: number): void {
    const outage = this.#outages.get(key)
    // Concurrent calls fail together, and count as one failure.
    if (outage !== undefined && outage.until > now && !outage.isProbing) return
    if (outage === undefined && this.#outages.size >= MAX_ROUTING_CACHE_ENTRIES)
      this.#outages.clear()
    const failures = (outage?.failures ?? 0) + 1
    const ms = Math.min(INITIAL_BACKOFF_MS * 2 ** (failures - 1), MAX_BACKOFF_MS)
    this.#outages.set(key, { until: now + ms, failures, isProbing: false })
  }

  onSuccess(key: string): void {
    if (this.#outages.size > 0) this.#outages.delete(key)
  }

  /** Reports whether other members should be tried first. */
  isOpen(key: string, now: number): boolean {
    const outage = this.#outages.get(key)
    if (outage === undefined) return false
    if (now - outage.until > FORGET_MS) this.#outages.delete(key)
    return outage.until > now
  }

  /**
   * Starts a probe if the backoff has ended. Other calls avoid the member until its result is
   * known.
   */
  tryHalfOpen(key: string, now: number): void {
    const outage = this.#outages.get(key)
    if (outage !== undefined && outage.until <= now)
      this.#outages.set(key, { ...outage, until: now + PROBE_MS, isProbing: true })
  }
}
