/** Keepalive and time-to-live requests that are waiting for the leader's response. */
import { Errors, type EtcdError } from '../../errors/index.ts'
import { LEASE_RETRY_TICKS } from '../../limits.ts'
import type { LeaseId, LogIndex, Revision } from '../../types.ts'
import { isPastDeadline } from '../turn/caller-deadline.ts'

/** The leader's response to a lease request. */
export interface LeaseResponse {
  /**
   * The granted TTL in seconds, or 0 if the lease does not exist. For the keepalive of a fixed
   * lease, the seconds that it has left.
   */
  readonly ttl: number
  /** In milliseconds. Negative if the lease has expired but has not been revoked yet. */
  readonly remaining: number
  /** The leader's applied index and revision. */
  readonly index: LogIndex
  readonly revision: Revision
}

/** A caller that is waiting for a response. Exactly one of `done` and `fail` is called, once. */
export interface LeaseCall {
  readonly id: LeaseId
  /** Whether to renew the lease. */
  readonly renew: boolean
  readonly done: (response: LeaseResponse) => void
  readonly fail: (error: EtcdError) => void
  /** In milliseconds on the member's clock. */
  readonly deadline: number
}

/** A request as it is sent to the leader. */
export interface LeaseRequest {
  /** Unique within this incarnation, and unchanged across retries. */
  readonly sequence: number
  readonly id: LeaseId
  readonly renew: boolean
}

interface PendingRequest extends LeaseRequest {
  readonly call: LeaseCall
  /**
   * The tick of the last attempt, or null if the request is waiting to be sent. Infinity if this
   * member is the leader, since a local request cannot be lost.
   */
  sentAt: number | null
  response: LeaseResponse | null
}

/** This member's pending lease requests. Memory reservations bound them (api/admission.ts). */
export class LeaseRequests {
  readonly #pending = new Map<number, PendingRequest>()
  readonly #responded = new Set<PendingRequest>()
  #sequence = 0
  #unsent = false

  get size(): number {
    return this.#pending.size
  }

  /** Whether any request is waiting to be sent. */
  get unsent(): boolean {
    return this.#unsent
  }

  add(call: LeaseCall): void {
    const sequence = ++this.#sequence
    this.#pending.set(sequence, {
      sequence,
      id: call.id,
      renew: call.renew,
      call,
      sentAt: null,
      response: null,
    })
    this.#unsent = true
  }

  /** Returns the unsent requests and marks them as sent at `tick`. */
  take(tick: number): LeaseRequest[] {
    if (!this.#unsent) return []
    this.#unsent = false
    const requests = [...this.#pending.values()].filter(
      (w) => w.sentAt === null && w.response === null,
    )
    for (const pending of requests) pending.sentAt = tick
    return requests
  }

  /** Schedules a retry of requests that will not get a response. */
  retry(requests: Iterable<LeaseRequest>): void {
    for (const { sequence } of requests) {
      const pending = this.#pending.get(sequence)
      if (pending === undefined || pending.response !== null) continue
      pending.sentAt = null
      this.#unsent = true
    }
  }

  /** Schedules a retry of all requests after a leader change. */
  retryAll(): void {
    this.retry(this.#pending.values())
  }

  onResponse(sequence: number, response: LeaseResponse): void {
    const pending = this.#pending.get(sequence)
    // The first response wins. Any later one belongs to a retry.
    if (pending === undefined || pending.response !== null) return
    pending.response = response
    this.#responded.add(pending)
  }

  /**
   * Delivers each response once this member has applied the log up to the index in that response.
   * A successful renewal depends on no local state, so it is delivered at once. If `renewalsOnly`
   * is true, only keepalive responses are delivered.
   */
  serve(applied: LogIndex, renewalsOnly: boolean): void {
    for (const pending of this.#responded) {
      if (renewalsOnly && !pending.renew) continue
      const { response, call, sequence } = pending
      if (response === null) continue
      const isRenewed = pending.renew && response.ttl > 0
      if (!isRenewed && response.index > applied) continue
      this.#responded.delete(pending)
      this.#pending.delete(sequence)
      call.done(response)
    }
  }

  tick(now: number, tick: number): void {
    for (const pending of this.#pending.values()) {
      if (isPastDeadline(pending.call.deadline, now)) {
        this.#pending.delete(pending.sequence)
        this.#responded.delete(pending)
        pending.call.fail(Errors.timeout())
      } else if (
        pending.response === null &&
        pending.sentAt !== null &&
        tick - pending.sentAt >= LEASE_RETRY_TICKS
      ) {
        pending.sentAt = null
        this.#unsent = true
      }
    }
  }
}
