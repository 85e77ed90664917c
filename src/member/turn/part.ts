import type { BusyReason, WakeReason } from './awake-reason.ts'

/**
 * A part of a living member. Calls that concern every part go over all of them (`Parts`), inside a
 * turn unless said otherwise. Calls whose order has a meaning are written out in
 * member/replica/turn-order.ts.
 */
export interface Part {
  /**
   * Time passes while the member is awake. `now`: on the member's clock, milliseconds; `tick`: the
   * ticks of this life.
   */
  tick?(now: number, tick: number): void
  /**
   * What waits here and needs the other members: it wakes this member, and keeps it awake. Null:
   * nothing.
   */
  wakeReason?(): WakeReason | null
  /** What is being done here, and keeps the member awake. Null: nothing. */
  busyReason?(): BusyReason | null
  /**
   * Sends what the turn has queued, after its transaction. `Peers` sends Raft messages, and
   * `Watches` sends watch responses.
   */
  flush?(): void
  /** This life ends. `reason`: for everything that is connected. */
  stop?(reason: string): void
}

/** Guards the order of a member's parts: ticks reach them in it. */
export class Parts {
  readonly #parts: readonly Part[]

  constructor(parts: readonly Part[]) {
    this.#parts = parts
  }

  /** The reason of the first part that has one; null: none has. */
  wakeReason(): WakeReason | null {
    for (const part of this.#parts) {
      const reason = part.wakeReason?.() ?? null
      if (reason !== null) return reason
    }
    return null
  }

  /** The reason of the first part that has one; null: none has. */
  busyReason(): BusyReason | null {
    for (const part of this.#parts) {
      const reason = part.busyReason?.() ?? null
      if (reason !== null) return reason
    }
    return null
  }

  tick(now: number, tick: number): void {
    for (const part of this.#parts) part.tick?.(now, tick)
  }

  flush(): void {
    for (const part of this.#parts) part.flush?.()
  }

  stop(reason: string): void {
    for (const part of this.#parts) part.stop?.(reason)
  }
}
