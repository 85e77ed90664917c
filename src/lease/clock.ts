import { LEASE_CLOCK_STEP_MS } from '../limits.ts'
import type { Clock } from '../ports.ts'

/**
 * A monotonic clock for lease deadlines. It follows the wall clock but advances by at most
 * LEASE_CLOCK_STEP_MS per reading, so it must be read on every tick. If the wall clock jumps while
 * the member is awake, a lease may expire late by the size of the jump, but it can expire early by
 * at most one step.
 */
export class LeaseClock {
  readonly #wall: Pick<Clock, 'now'>
  #last: number
  #time: number

  constructor(wall: Pick<Clock, 'now'>) {
    this.#wall = wall
    this.#last = wall.now()
    this.#time = this.#last
  }

  /** Returns the approximate time in milliseconds since the epoch. */
  now(): number {
    const wall = this.#wall.now()
    this.#time += Math.min(Math.max(wall - this.#last, 0), LEASE_CLOCK_STEP_MS)
    this.#last = wall
    return this.#time
  }

  /** How far this clock lags the wall clock, in milliseconds. Negative if it is ahead. */
  get lag(): number {
    this.now()
    return this.#last - this.#time
  }

  /**
   * Resets the clock to `lag` milliseconds behind the wall clock. Earlier readings cannot be
   * compared with later ones.
   */
  restart(lag: number): void {
    this.#last = this.#wall.now()
    this.#time = this.#last - lag
  }
}
