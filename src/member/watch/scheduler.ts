/**
 * Decides which watch streams get work done in a turn. A stream has work if requests are waiting in
 * its inbox, or if its watchers are stalled or need progress after a compaction. No turn visits
 * more than a fixed number of streams.
 */
import { WATCH_DRAIN_MS, WATCH_REQUESTS_PER_TURN } from '../../limits.ts'
import type { Clock } from '../../ports.ts'
import type { WatchStream } from './stream.ts'

/** How many blocked streams one poll checks. */
const POLLED_STREAMS = 256

export class Scheduler {
  readonly #clock: Clock
  readonly #turn: () => void
  /** Streams whose work can proceed, in round-robin order. */
  readonly #ready = new Set<WatchStream>()
  /**
   * Streams that are waiting for the reader to catch up, for memory, for their token to become
   * verifiable, or for more input.
   */
  readonly #blocked = new Set<WatchStream>()
  #isPollScheduled = false

  /** `turn` must run a member turn, which then calls `run`. */
  constructor(clock: Clock, turn: () => void) {
    this.#clock = clock
    this.#turn = turn
  }

  get hasReady(): boolean {
    return this.#ready.size > 0
  }

  get hasBlocked(): boolean {
    return this.#blocked.size > 0
  }

  /** Moves a stream to the set that matches its current state. Returns whether it is ready. */
  update(stream: WatchStream): boolean {
    if (!stream.hasWork) this.delete(stream)
    else if (this.#ready.has(stream) || stream.canProceed()) {
      this.#blocked.delete(stream)
      this.#ready.add(stream)
      return true
    } else {
      this.#blocked.add(stream)
      this.#schedulePoll()
    }
    return false
  }

  /** Does one turn's share of the work. The caller must `update` the streams that it touched. */
  run(): void {
    let allowance = WATCH_REQUESTS_PER_TURN
    for (const stream of this.#ready) {
      if (allowance <= 0) return
      this.#ready.delete(stream)
      allowance -= stream.proceed(allowance)
    }
  }

  delete(stream: WatchStream): void {
    this.#ready.delete(stream)
    this.#blocked.delete(stream)
  }

  /** Checks the streams that have been blocked longest, and moves them to the back. */
  poll(): void {
    let left = Math.min(this.#blocked.size, POLLED_STREAMS)
    for (const stream of this.#blocked) {
      if (left-- === 0) return
      this.#blocked.delete(stream)
      this.update(stream)
    }
  }

  /**
   * Schedules a poll. Polling is needed because no event fires when a socket's buffer drains or
   * memory is freed. The timer also keeps the platform from evicting the member while an inbox
   * holds messages.
   */
  #schedulePoll(): void {
    if (this.#isPollScheduled) return
    this.#isPollScheduled = true
    this.#clock.setTimer(WATCH_DRAIN_MS, () => {
      this.#isPollScheduled = false
      this.poll()
      if (this.hasBlocked) this.#schedulePoll()
      if (this.hasReady) this.#turn()
    })
  }
}
