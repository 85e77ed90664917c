import { MAX_CALLS_IN_FLIGHT } from '../limits.ts'

/**
 * A semaphore for an object's outbound requests that are waiting for response headers. The platform
 * allows six and queues the rest.
 */
export class ConnectionLimiter {
  readonly #queue: (() => void)[] = []
  #inFlight = 0

  /** Calls `start` once a slot is free. The caller must then call `release` exactly once. */
  acquire(start: () => void): void {
    if (this.#inFlight < MAX_CALLS_IN_FLIGHT) {
      this.#inFlight++
      start()
    } else this.#queue.push(start)
  }

  release(): void {
    const next = this.#queue.shift()
    if (next === undefined) this.#inFlight--
    else next()
  }
}
