/**
 * Timers for very many waits, most of which end before their time: one of the platform's own costs
 * more than all the rest of such a wait.
 */

/** Milliseconds that a timer may be late. */
const TICK_MS = 50

/** Guards the functions that are due, all on one of the platform's timers. */
export class SharedTimers {
  /** By function: when it is due, milliseconds since the epoch. */
  readonly #due = new Map<() => void, number>()
  #timer: ReturnType<typeof setTimeout> | null = null
  /** When the platform's timer goes off. */
  #at = 0

  /** Calls `fn` once, after at least `ms` milliseconds. */
  set(fn: () => void, ms: number): void {
    const at = Date.now() + ms
    this.#due.set(fn, at)
    if (this.#timer === null || at + TICK_MS < this.#at) this.#wait(at)
  }

  clear(fn: () => void): void {
    this.#due.delete(fn)
  }

  /** Nothing is due any more. */
  stop(): void {
    this.#due.clear()
    if (this.#timer !== null) clearTimeout(this.#timer)
    this.#timer = null
  }

  #wait(earliest: number): void {
    if (this.#timer !== null) clearTimeout(this.#timer)
    this.#at = earliest + TICK_MS
    this.#timer = setTimeout(() => this.#tick(), this.#at - Date.now())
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
    if (this.#timer === null || earliest + TICK_MS < this.#at) this.#wait(earliest)
  }
}
