/**
 * Cheap timers for large numbers of timeouts, most of which are canceled before they fire. A
 * platform timer per call would cost more than the rest of the wait.
 */

/** How late a timer may fire, in milliseconds. */
const TICK_MS = 50

/** Multiplexes many timers onto one platform timer. */
export class SharedTimers {
  /** The deadline of each callback, in milliseconds since the epoch. */
  readonly #due = new Map<() => void, number>()
  #timer: ReturnType<typeof setTimeout> | null = null
  /** When the platform timer fires. */
  #firesAt = 0

  /** Calls `fn` once, after at least `ms` milliseconds. */
  set(fn: () => void, ms: number): void {
    const at = Date.now() + ms
    this.#due.set(fn, at)
    if (this.#timer === null || at + TICK_MS < this.#firesAt) this.#schedule(at)
  }

  clear(fn: () => void): void {
    this.#due.delete(fn)
  }

  /** Cancels all timers. */
  stop(): void {
    this.#due.clear()
    if (this.#timer !== null) clearTimeout(this.#timer)
    this.#timer = null
  }

  #schedule(earliest: number): void {
    if (this.#timer !== null) clearTimeout(this.#timer)
    this.#firesAt = earliest + TICK_MS
    this.#timer = setTimeout(() => this.#tick(), this.#firesAt - Date.now())
  }

  #tick(): void {
    this.#timer = null
    const now = Date.now()
    let earliest = Number.POSITIVE_INFINITY
    for (const [fn, at] of this.#due) {
      if (at > now) earliest = Math.min(earliest, at)
      else {
        this.#due.delete(fn)
        fn()
      }
    }
    if (this.#due.size === 0 || earliest === Number.POSITIVE_INFINITY) return
    if (this.#timer === null || earliest + TICK_MS < this.#firesAt) this.#schedule(earliest)
  }
}
