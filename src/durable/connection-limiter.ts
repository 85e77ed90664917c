import { MAX_CALLS_IN_FLIGHT } from '../limits.ts'

/** A request that needs a connection slot. */
interface SlotRequest {
  /** Sends the request. It must call `release` exactly once. */
  readonly start: (release: () => void) => void
  /** Set only for a low-priority request. Aborts it, which must lead to the call of `release`. */
  readonly preempt: (() => void) | undefined
}

/**
 * A semaphore for an object's outbound requests that are waiting for response headers. The platform
 * allows six and queues the rest.
 *
 * Requests to read replicas have low priority. They use only the slots that no other request needs,
 * so replicas that hang cannot delay a voter.
 */
export class ConnectionLimiter {
  readonly #queue: SlotRequest[] = []
  readonly #lowPriorityQueue: SlotRequest[] = []
  /** The low-priority requests that hold a slot, oldest first. */
  readonly #preemptible = new Set<SlotRequest>()
  #inFlight = 0

  /** Calls `start` once a slot is free. See {@link SlotRequest}. */
  acquire(start: SlotRequest['start'], preempt?: () => void): void {
    const request = { start, preempt }
    if (this.#inFlight < MAX_CALLS_IN_FLIGHT) {
      this.#inFlight++
      this.#start(request)
    } else if (preempt !== undefined) this.#lowPriorityQueue.push(request)
    else {
      this.#queue.push(request)
      const [oldest] = this.#preemptible
      if (oldest === undefined) return
      this.#preemptible.delete(oldest)
      oldest.preempt?.()
    }
  }

  #start(request: SlotRequest): void {
    if (request.preempt !== undefined) this.#preemptible.add(request)
    request.start(() => {
      this.#preemptible.delete(request)
      const next = this.#queue.shift() ?? this.#lowPriorityQueue.shift()
      if (next === undefined) this.#inFlight--
      else this.#start(next)
    })
  }
}
