import { setTimeout as sleep } from 'node:timers/promises'
import type { RetryBudget } from './retry-budget.ts'

/** How long to retry a call that has no timeout of its own. This matches etcd's write timeout. */
const DEFAULT_TIMEOUT_MS = 7000
const [FIRST_BACKOFF_MS, MAX_BACKOFF_MS] = [20, 1000]
/** How many sessions a call may lose before it needs the retry budget. A deploy can end two. */
const FREE_LOSSES = 2
/** A session that served a call for this many milliseconds was healthy. */
const STABLE_MS = 5000

/** The retry state of one call: its deadline, its backoff, and when it was first sent. */
export class Attempts {
  readonly #waits: boolean
  #deadline: number
  #backoffMs = FIRST_BACKOFF_MS
  /** How many sessions the call has lost in quick succession, and when it lost the last. */
  #losses = 0
  #lostAt = 0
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

  /** Restarts the deadline. Also restarts the backoff, unless a session was lost only recently. */
  renew(): void {
    this.#deadline = Date.now() + DEFAULT_TIMEOUT_MS
    if (Date.now() - this.#lostAt < STABLE_MS) return
    this.#backoffMs = FIRST_BACKOFF_MS
    this.#losses = 0
  }

  /**
   * Waits until a call that has lost its session may be resent, or throws `error` if it may not.
   * The first loss is routine and causes no delay. A null `budget` exempts the call from it.
   */
  async onSessionLost(
    error: unknown,
    signal: AbortSignal,
    budget: RetryBudget | null,
  ): Promise<void> {
    this.#lostAt = Date.now()
    this.#losses++
    if (this.isExpired || (this.#losses > FREE_LOSSES && budget?.tryTake() === false)) throw error
    if (this.#losses > 1) await this.#sleep(signal).catch(() => Promise.reject(error))
  }

  /**
   * Waits before the next attempt, with jitter. Throws `error` if the wait would pass the deadline.
   */
  async backOff(error: unknown, signal: AbortSignal): Promise<void> {
    if (!this.#waits || Date.now() + this.#backoffMs > this.#deadline) throw error
    await this.#sleep(signal)
  }

  async #sleep(signal: AbortSignal): Promise<void> {
    const ms = this.#backoffMs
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
