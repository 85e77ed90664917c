import { REQUEST_WINDOW_ENTRIES, TICK_MS } from '../../limits.ts'
import type { Sql } from '../../ports.ts'
import { type LogIndex, logIndex } from '../../types.ts'
import { loadPastCommits, savePastCommits } from '../storage/member-table.ts'

const MARKS_PER_WINDOW = 20

interface Mark {
  /** Of this life; negative: before it. */
  readonly tick: number
  readonly commit: LogIndex
}

/**
 * Guards what was committed how long ago, so that the age of a request says where in the log its
 * first try can't be. In a life, time is counted in ticks, since a clock may be set: a member that
 * was busy or asleep takes its marks for younger than they are, which is safe. Between lives
 * there is only the clock.
 */
export class PastCommits {
  readonly #sql: Sql
  /** Ascending. The first is beyond the request window, once there have been so many entries. */
  #marks: readonly Mark[]

  /** `now`: milliseconds since the epoch. */
  constructor(sql: Sql, now: number) {
    this.#sql = sql
    this.#marks = loadPastCommits(sql).map(({ time, commit }) => ({
      tick: Math.min(0, Math.floor((time - now) / TICK_MS)),
      commit,
    }))
  }

  tick(tick: number, commit: LogIndex, now: number): void {
    const apart = REQUEST_WINDOW_ENTRIES / MARKS_PER_WINDOW
    if (commit - (this.#marks.at(-1)?.commit ?? 0) < apart) return
    const marks = [...this.#marks, { tick, commit }]
    const forgotten = marks.findLastIndex((m) => m.commit < commit - REQUEST_WINDOW_ENTRIES)
    this.#marks = marks.slice(Math.max(0, forgotten))
    savePastCommits(
      this.#sql,
      this.#marks.map((m) => ({ time: now - (tick - m.tick) * TICK_MS, commit: m.commit })),
    )
  }

  /** An entry that was committed `ageMs` milliseconds ago, as this member knew then; 0: none. */
  before(tick: number, ageMs: number): LogIndex {
    const then = tick - Math.ceil(ageMs / TICK_MS) - 1
    return this.#marks.findLast((m) => m.tick <= then)?.commit ?? logIndex(0)
  }
}
