/**
 * Keeps an awake member in memory. The platform evicts an object that receives no request or alarm
 * for 70 seconds, whatever its timers and streams are doing. See docs/internals/sleep.md.
 */
import { EVICTION_GUARD_MS } from '../../limits.ts'
import { type MemberId, NO_MEMBER } from '../../types.ts'
import type { Deadlines } from '../turn/deadlines.ts'

/** The parts of the member that the guard depends on. */
export interface EvictionGuardHost {
  readonly leader: MemberId
  readonly deadlines: Deadlines
  readonly quota: { readonly isFull: boolean }
}

/** Triggers the alarm if no request has arrived for a while. It only runs on ticks. */
export class EvictionGuard {
  readonly #host: EvictionGuardHost
  /** The time of the first tick after the last request, in epoch milliseconds. */
  #since: number | null = null

  constructor(host: EvictionGuardHost) {
    this.#host = host
  }

  /** Called for each call and each request from a peer. */
  onRequest(): void {
    this.#since = null
  }

  tick(now: number): void {
    this.#since ??= now
    // The clock may have been set back.
    if (Math.abs(now - this.#since) < EVICTION_GUARD_MS) return
    // Work that waits for a lost quorum would keep the member awake, and billed, forever.
    if (this.#host.leader === NO_MEMBER || this.#host.quota.isFull) return
    this.#since = now
    this.#host.deadlines.triggerAlarm(now)
  }
}
