import { LeaseClock } from '../../lease/index.ts'
import { REQUEST_WINDOW_ENTRIES } from '../../limits.ts'
import type { Clock, Sql } from '../../ports.ts'
import { type LogIndex, logIndex } from '../../types.ts'
import { loadPastCommits, type PastCommit, savePastCommits } from '../storage/member-table.ts'

const MARKS_PER_WINDOW = 20

/**
 * Samples of the commit index over time. They turn the age of a request into a log index that
 * precedes all of its attempts.
 *
 * While the member runs, time is measured as for leases, so a jump of the wall clock counts as one
 * step at most. After sleep, samples therefore look younger than they are, which is safe. Across a
 * restart there is only the wall clock.
 */
export class PastCommits {
  readonly #sql: Sql
  readonly #clock: LeaseClock
  /**
   * In ascending order. Once the log is long enough, the first sample precedes the request window.
   */
  #marks: readonly PastCommit[]

  constructor(sql: Sql, wall: Pick<Clock, 'now'>) {
    this.#sql = sql
    this.#clock = new LeaseClock(wall)
    const now = this.#clock.now()
    this.#marks = loadPastCommits(sql).map((m) => ({ ...m, time: Math.min(m.time, now) }))
  }

  /** Called in every turn. Stores a sample if the commit index has advanced far enough. */
  sample(commit: LogIndex): void {
    const time = this.#clock.now()
    const apart = REQUEST_WINDOW_ENTRIES / MARKS_PER_WINDOW
    if (commit - (this.#marks.at(-1)?.commit ?? 0) < apart) return
    const marks = [...this.#marks, { time, commit }]
    const forgotten = marks.findLastIndex((m) => m.commit < commit - REQUEST_WINDOW_ENTRIES)
    this.#marks = marks.slice(Math.max(0, forgotten))
    const { lag: behind } = this.#clock
    savePastCommits(
      this.#sql,
      this.#marks.map((m) => ({ ...m, time: m.time + behind })),
    )
  }

  /** Returns an index that was already committed `ageMs` milliseconds ago, or 0 if unknown. */
  before(ageMs: number): LogIndex {
    const then = this.#clock.now() - ageMs
    return this.#marks.findLast((m) => m.time < then)?.commit ?? logIndex(0)
  }
}
