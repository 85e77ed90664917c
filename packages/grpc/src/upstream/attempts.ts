import { setTimeout as sleep } from 'node:timers/promises'

/** How long to retry a call that has no timeout of its own. This matches etcd's write timeout. */
const DEFAULT_TIMEOUT_MS = 7000
const [FIRST_BACKOFF_MS, MAX_BACKOFF_MS] = [20, 1000]

/** The retry state of one call: its deadline, its backoff, and when it was first sent. */
export class Attempts {
  readonly #waits: boolean
  #deadline: number
  #backoffMs = FIRST_BACKOFF_MS
  /**
   * When the first attempt was sent. Underestimating a request's age could cause a write to be
   * applied twice, and neither clock is reliable alone: the wall clock may be set back, and the
   * monotonic clock stops while the machine sleeps.
   */
  #firstSent: { readonly wall: number; readonly monotonic: number } | null = null

  /** If `waits` is false, `backOff` always throws. */
  constructor(timeoutMs: number | null = null, { waits } = { waits: true }) {
    this.#waits = waits
    this.#deadline = Date.now() + (timeoutMs ?? DEFAULT_TIMEOUT_MS)
  }

  get isExpired(): boolean {
    return Date.now() > this.#deadline
  }

  /** Restarts the deadline and the backoff. */
  renew(): void {
    this.#deadline = Date.now() + DEFAULT_TIMEOUT_MS
    this.#backoffMs = FIRST_BACKOFF_MS
  }

  /**
   * Waits before the next attempt, with jitter. Throws `error` if the wait would pass the deadline.
   */
  async backOff(error: unknown, signal: AbortSignal): Promise<void> {
    const ms = this.#backoffMs
    if (!this.#waits || Date.now() + ms > this.#deadline) throw error
    this.#backoffMs = Math.min(2 * ms, MAX_BACKOFF_MS)
    await sleep(ms * (0.5 + Math.random()), undefined, { signal })
  }

  /**
   * Records an attempt. Returns the time since the first attempt in milliseconds, or 0 if this is
   * the first attempt.
   */
  onSend(): number {
    const [wall, monotonic] = [Date.now(), performance.now()]
    const first = this.#firstSent
    this.#firstSent ??= { wall, monotonic }
    if (first === null) return 0
    return Math.max(1, wall - first.wall, Math.ceil(monotonic - first.monotonic))
  }
}
