/** Traffic counters for one peer, covering one incarnation of this member. */
import { exponential, Histogram } from '../../base/exposition.ts'

const ROUND_TRIP_SECONDS = exponential(0.0001, 2, 16) // etcd's buckets

/** Monotonic counters for one peer, and whether it is reachable. */
export class PeerCounts {
  sentBytes = 0
  receivedBytes = 0
  failures = 0
  /** The number of broken streams. */
  disconnects = 0
  /** True if the last request failed or timed out and the peer has not made contact since. */
  down = false
  /** Request round-trip times, including the peer's turn and its storage commit. */
  readonly roundTrip = new Histogram(ROUND_TRIP_SECONDS)
  /**
   * The fastest round trip in milliseconds, which estimates the distance to the peer. Slower
   * requests may have queued behind calls to other members. Infinity before the first response.
   */
  shortestRoundTripMs = Number.POSITIVE_INFINITY

  onSent(bytes: number): void {
    this.sentBytes += bytes
  }

  onReceived(bytes: number): void {
    this.receivedBytes += bytes
    this.down = false
  }

  onResponse(bytes: number, ms: number): void {
    this.onReceived(bytes)
    this.roundTrip.observe(ms / 1000)
    this.shortestRoundTripMs = Math.min(ms, this.shortestRoundTripMs)
  }

  onFailure(): void {
    this.failures++
    this.down = true
  }
}
