/**
 * Measures how long a call waits at each stage on a member. The clock does not advance within a
 * turn, so only waits for external events are visible.
 */

import type { CallCounts, Counters } from './counters.ts'
import type { CallResponse } from './reply.ts'

/**
 * The wait times of one call in milliseconds. A negative value means that it skipped that stage.
 */
export class Waits {
  /** When the call arrived, in epoch milliseconds. */
  readonly at: number
  /** The metrics of the call's method. */
  readonly counts: CallCounts
  #commit = -1
  #readIndex = -1
  #apply = -1
  #minRevision = -1
  #confirmedAt = 0

  constructor(at: number, counts: CallCounts) {
    this.at = at
    this.counts = counts
  }

  /** Records that the call's entry was seen as committed at `committedAt` and applied at `now`. */
  onApplied(committedAt: number, now: number): void {
    const committed = Math.max(committedAt, this.at)
    this.#commit = committed - this.at
    this.#apply = Math.max(0, now - committed)
  }

  /** Records that the ReadIndex round was confirmed. */
  onConfirmed(now: number): void {
    this.#confirmedAt = now
  }

  /** Records that the read index has been applied. */
  onReadable(now: number): void {
    this.#readIndex = this.#confirmedAt - this.at
    this.#apply = now - this.#confirmedAt
  }

  /** Records that the call's minimum revision has been applied. */
  onReached(now: number): void {
    this.#minRevision = now - this.at
  }

  count({ waitSeconds }: Counters): void {
    if (this.#commit >= 0) waitSeconds.commit.observe(this.#commit / 1000)
    if (this.#readIndex >= 0) waitSeconds.read_index.observe(this.#readIndex / 1000)
    if (this.#apply >= 0) waitSeconds.apply.observe(this.#apply / 1000)
    if (this.#minRevision >= 0) waitSeconds.min_revision.observe(this.#minRevision / 1000)
  }

  /** Adds the wait times to `response`. Mutating it is safe because responses are not shared. */
  annotate(response: CallResponse): void {
    if (this.#commit > 0) response.commitMs = this.#commit
    if (this.#readIndex > 0) response.readIndexMs = this.#readIndex
    if (this.#apply > 0) response.applyMs = this.#apply
    if (this.#minRevision > 0) response.minRevisionMs = this.#minRevision
  }

  /** The wait times as log fields. */
  get fields(): Readonly<Record<string, number>> {
    const all = {
      commit: this.#commit,
      readIndex: this.#readIndex,
      apply: this.#apply,
      minRevision: this.#minRevision,
    }
    return Object.fromEntries(Object.entries(all).filter(([, ms]) => ms >= 0))
  }
}
