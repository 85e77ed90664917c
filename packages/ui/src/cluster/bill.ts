/** Estimates the members' billable usage while the dashboard is open. */

import { mapUsage, type Usage } from '../../../../src/base/billing.ts'
import type { Vitals } from '../../../../src/base/vitals.ts'

const ZERO_USAGE: Usage = { requests: 0, awakeSeconds: 0, rowsRead: 0, rowsWritten: 0 }

export interface Bill {
  /** The period covered, in milliseconds. */
  readonly ms: number
  readonly usage: Usage
  /** The number of wake-ups by cause, most frequent first. */
  readonly wakes: readonly (readonly [cause: string, count: number])[]
}

/** The part of a poll that the meter needs. */
interface MeterInput {
  readonly atMs: number
  readonly members: readonly { readonly id: bigint; readonly vitals: Vitals | null }[]
}

const HOUR_MS = 3_600_000

/** Accumulates the members' usage counters over a sliding window of one hour. */
export class Meter {
  readonly #last = new Map<bigint, Vitals>()
  #total = ZERO_USAGE
  readonly #wakes = new Map<string, number>()
  /** The running totals after each poll. */
  #past: { readonly atMs: number; readonly total: Usage; readonly wakes: Vitals['wakes'] }[] = []

  /**
   * Records a poll and returns the usage in the window, or null until there are two data points.
   */
  add({ atMs, members }: MeterInput): Bill | null {
    let isNew = false
    for (const { id, vitals } of members) {
      const last = this.#last.get(id)
      // Metrics are not fetched on every poll.
      if (vitals === null || vitals === last) continue
      isNew = true
      this.#last.set(id, vitals)
      if (last === undefined) continue
      const { boot, usage, wakes } = vitals
      // Counters reset when a member restarts. Its usage between the last poll and the restart is
      // lost.
      const before =
        last.boot === boot ? last : { usage: ZERO_USAGE, wakes: new Map<string, number>() }
      const total = this.#total
      this.#total = mapUsage((key) => total[key] + usage[key] - before.usage[key])
      for (const [cause, count] of wakes)
        this.#wakes.set(
          cause,
          (this.#wakes.get(cause) ?? 0) + count - (before.wakes.get(cause) ?? 0),
        )
    }
    if (isNew) {
      const point = { atMs, total: this.#total, wakes: new Map(this.#wakes) }
      this.#past = [...this.#past.filter((point) => point.atMs > atMs - HOUR_MS), point]
    }
    const [first] = this.#past
    const latest = this.#past.at(-1)
    if (first === undefined || latest === undefined || first === latest) return null
    return {
      ms: latest.atMs - first.atMs,
      usage: mapUsage((key) => latest.total[key] - first.total[key]),
      wakes: Array.from(
        latest.wakes,
        ([cause, count]) => [cause, count - (first.wakes.get(cause) ?? 0)] as const,
      )
        .filter(([, count]) => count > 0)
        .sort(([, a], [, b]) => b - a),
    }
  }
}
