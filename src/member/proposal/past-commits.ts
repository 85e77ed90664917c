import { LeaseClock } from '../../lease/index.ts'
import { REQUEST_WINDOW_ENTRIES } from '../../limits.ts'
import type { Clock, Sql } from '../../ports.ts'
import { type LogIndex, logIndex } from '../../types.ts'
import { loadPastCommits, type PastCommit, savePastCommits } from '../storage/member-table.ts'

const SAMPLES_PER_WINDOW = 20

/**
 * Samples the commit index over time. The samples are used to convert a request's age into a log
 * index that precedes all attempts of that request.
 *
 * While the member is running, time is measured with a lease clock, which advances by at most one
 * step when the wall clock jumps. As a result, samples look more recent than they really are after
 * the member has slept, which is safe. Across a restart, only the wall clock is available.
 */
export class PastCommits {
  readonly #sql: Sql
  readonly #clock: LeaseClock
  /**
   * In ascending order. Once the log is long enough, the first sample precedes the request window.
   */
  #samples: readonly PastCommit[]

  constructor(sql: Sql, wall: Pick<Clock, 'now'>) {
    this.#sql = sql
    this.#clock = new LeaseClock(wall)
    const now = this.#clock.now()
    this.#samples = loadPastCommits(sql).map((m) => ({ ...m, time: Math.min(m.time, now) }))
  }

  /** Called in every turn. Stores a sample if the commit index has advanced far enough. */
  sample(commit: LogIndex): void {
    const time = this.#clock.now()
    const interval = REQUEST_WINDOW_ENTRIES / SAMPLES_PER_WINDOW
    if (commit - (this.#samples.at(-1)?.commit ?? 0) < interval) return
    const samples = [...this.#samples, { time, commit }]
    const oldest = samples.findLastIndex((m) => m.commit < commit - REQUEST_WINDOW_ENTRIES)
    this.#samples = samples.slice(Math.max(0, oldest))
    const { lag } = this.#clock
    savePastCommits(
      this.#sql,
      this.#samples.map((m) => ({ ...m, time: m.time + lag })),
    )
  }

  /** Returns an index that was already committed `ageMs` milliseconds ago, or 0 if unknown. */
  before(ageMs: number): LogIndex {
    const then = this.#clock.now() - ageMs
    return this.#samples.findLast((m) => m.time < then)?.commit ?? logIndex(0)
  }
}
