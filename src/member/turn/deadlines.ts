/**
 * Scheduled work that must run even if no calls arrive. Each kind of work has one deadline, and all
 * share the object's single alarm. The alarm survives eviction and is committed with the turn that
 * sets it.
 */
import type { Alarm } from '../../ports.ts'

const LOST_MS = 60_000
/**
 * An alarm that is early by no more than this is left alone, because correcting it costs a row
 * write.
 */
const EARLY_MS = 1000
/**
 * Caps how far ahead the alarm is set. The platform stores time as 63-bit nanoseconds, which
 * overflow in 2262, and a lease can expire later than that.
 */
const FURTHEST_MS = 10 * 365 * 86_400_000

/** The kinds of scheduled work. */
export type DeadlineKind =
  | 'lease'
  | 'fixedLease'
  | 'progress'
  | 'compaction'
  | 'corruption'
  | 'clusters'
  | 'absence'
  | 'keepWarm'

/**
 * Called in the alarm's turn once its deadline has passed. It must set its next deadline, if any.
 */
export type DeadlineHandler = (now: number) => void

/**
 * Multiplexes deadlines onto the object's alarm. After a restart, the alarm is still set, but
 * components have to set their deadlines again. Because setting the alarm costs a row write, it is
 * moved only when it has to fire earlier.
 */
export class Deadlines {
  readonly #alarm: Alarm
  readonly #handlers = new Map<DeadlineKind, DeadlineHandler>()
  readonly #at = new Map<DeadlineKind, number>()
  /** When the alarm will fire, or null if it is unset or has to be set again. */
  #armed: number | null

  constructor(alarm: Alarm) {
    this.#alarm = alarm
    this.#armed = alarm.get()
  }

  /** When the alarm will fire, in epoch milliseconds, or null if it is not known to be set. */
  get armed(): number | null {
    return this.#armed
  }

  /** Sets the handler for one kind of deadline. */
  register(kind: DeadlineKind, handler: DeadlineHandler): void {
    this.#handlers.set(kind, handler)
  }

  /**
   * Sets a deadline in epoch milliseconds, or clears it if `at` is null. Takes effect at the end of
   * the turn.
   */
  set(kind: DeadlineKind, at: number | null): void {
    if (at === null) this.#at.delete(kind)
    else this.#at.set(kind, Math.ceil(at))
  }

  get(kind: DeadlineKind): number | null {
    return this.#at.get(kind) ?? null
  }

  /** The earliest deadline, or null if there is none. */
  get earliest(): number | null {
    let first: number | null = null
    for (const at of this.#at.values()) if (first === null || at < first) first = at
    return first
  }

  /**
   * Runs the handler of every deadline that has passed. The alarm may fire early, late or twice.
   */
  fire(now: number): void {
    this.#armed = null
    for (const [kind, at] of [...this.#at]) {
      if (at > now) continue
      this.#at.delete(kind)
      this.#handlers.get(kind)?.(now)
    }
  }

  /** Makes the alarm fire at once. Its turn then sets it again for the earliest deadline. */
  triggerAlarm(now: number): void {
    // In safe mode, alarms do not reach `fire`.
    this.#armed = this.#alarm.get()
    this.#armBy(now, now)
  }

  /**
   * Called before the member sleeps. Postpones an alarm that is set too early, since it would wake
   * an evicted member for nothing.
   */
  prepareForSleep(): void {
    if (this.#armed !== null && this.earliest !== null && this.#armed < this.earliest - EARLY_MS)
      this.#armed = null
  }

  /**
   * Sets the alarm if necessary. Runs at the end of a turn, within its transaction. An alarm that
   * is a minute overdue is assumed to be lost.
   */
  armAlarm(now: number): void {
    if (this.earliest === null) return
    this.#armBy(Math.min(this.earliest, now + FURTHEST_MS), now)
  }

  #armBy(first: number, now: number): void {
    if (this.#armed !== null && this.#armed <= first && now - this.#armed < LOST_MS) return
    this.#armed = first
    this.#alarm.set(first)
  }
}
