/** The round trip that is assumed until one has been measured, in milliseconds. */
const INITIAL_ROUND_TRIP_MS = 60

/**
 * The longest interval between two batches, in milliseconds. It keeps one slow response from
 * delaying the batches after it.
 */
export const MAX_PACING_MS = 100

/**
 * The second batch in flight waits for only this fraction of the interval. Calls that are issued
 * together arrive within a few milliseconds: the first is sent alone, and the rest follow it.
 */
const SECOND_BATCH_SHARE = 1 / 4

/**
 * Spaces pipelined batches evenly over the measured round trip.
 *
 * A limit on the batches in flight is not enough. Under load they would all leave at the start of a
 * round trip, and a call that missed them would wait for the rest of it.
 */
export class Pacer {
  #roundTripMs = INITIAL_ROUND_TRIP_MS
  #lastSentAt = 0

  /** Records that a batch was sent at `now`, in milliseconds since the epoch. */
  onSent(now: number): void {
    this.#lastSentAt = now
  }

  /** Records how long a batch took, in milliseconds. */
  onRoundTrip(ms: number): void {
    this.#roundTripMs = ms
  }

  /**
   * Returns how many milliseconds the next batch has to wait, or infinity if it has to wait for a
   * response. `window` is the maximum number of batches in flight. `minIntervalMs` lengthens the
   * interval while a batch is in flight.
   */
  delayMs(now: number, inFlight: number, window: number, minIntervalMs = 0): number {
    if (inFlight === 0) return 0
    if (inFlight >= window) return Number.POSITIVE_INFINITY
    const share = inFlight === 1 ? SECOND_BATCH_SHARE : 1
    const interval = Math.max((share * this.#roundTripMs) / window, minIntervalMs)
    // The absolute value ends the wait if the clock is set back.
    const elapsed = Math.abs(now - this.#lastSentAt)
    return Math.max(0, Math.ceil(Math.min(interval, MAX_PACING_MS) - elapsed))
  }
}
