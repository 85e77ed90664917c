import { failInvariant, invariant } from '../base/invariant.ts'
import { type LogIndex, logIndex } from '../types.ts'
import type { Inflights } from './inflights.ts'
import type { ProgressState, ProgressStatus } from './types.ts'

/**
 * The leader's view of one peer's log, which controls how it replicates to that peer. The states
 * are:
 *
 * - probe: one append at a time, until the leader finds where the logs match.
 * - replicate: appends are pipelined without waiting for acknowledgments.
 * - snapshot: nothing is sent until the peer's log connects to the leader's again.
 */
export class Progress {
  /**
   * The highest index at which the peer's log is known to match the leader's. Invariant: match <
   * next.
   */
  match: LogIndex = logIndex(0)
  /** The index of the next entry to send. Entries in (match, next) are in flight. */
  next: LogIndex
  /** The highest commit index sent to the peer. It decreases when messages are presumed lost. */
  sentCommit: LogIndex = logIndex(0)
  state: ProgressState = 'probe'
  /** In the snapshot state, the index of the snapshot being sent to the peer. */
  pendingSnapshot: LogIndex = logIndex(0)
  /** True if the peer has sent a message since the last CheckQuorum. */
  recentActive = false
  /**
   * True if appends are paused until the peer responds, because a probe is outstanding (one per
   * heartbeat) or the window is full.
   */
  paused = false
  isLearner: boolean
  readonly inflights: Inflights

  constructor(next: LogIndex, inflights: Inflights, isLearner: boolean) {
    this.next = next
    this.inflights = inflights
    this.isLearner = isLearner
  }

  /**
   * Returns a copy for a configuration that may still be rejected. The inflights are shared, since
   * configuration changes do not modify them.
   */
  copy(): Progress {
    const p = new Progress(this.next, this.inflights, this.isLearner)
    p.match = this.match
    p.sentCommit = this.sentCommit
    p.state = this.state
    p.pendingSnapshot = this.pendingSnapshot
    p.recentActive = this.recentActive
    p.paused = this.paused
    return p
  }

  #enter(state: ProgressState): void {
    this.paused = false
    this.pendingSnapshot = logIndex(0)
    this.state = state
    this.inflights.reset()
  }

  becomeProbe(): void {
    // After a snapshot, assume that the peer has it. Probing from match+1 would need entries that
    // may be compacted.
    const base = this.state === 'snapshot' ? Math.max(this.match, this.pendingSnapshot) : this.match
    this.#enter('probe')
    this.next = logIndex(base + 1)
    this.sentCommit = lower(this.sentCommit, this.next - 1)
    this.#check()
  }

  becomeReplicate(): void {
    this.#enter('replicate')
    this.next = logIndex(this.match + 1)
  }

  becomeSnapshot(index: LogIndex): void {
    this.#enter('snapshot')
    this.pendingSnapshot = index
    this.next = logIndex(index + 1)
    this.sentCommit = index
    // A snapshot older than the peer's log would move next to or below match.
    this.#check()
  }

  /** Records that an append with `count` entries and a total of `bytes` was sent. */
  sentEntries(count: number, bytes: number): void {
    if (this.state === 'replicate') {
      if (count > 0) {
        this.next = logIndex(this.next + count)
        this.inflights.add(logIndex(this.next - 1), bytes)
      }
      // Treat the message that fills the window like a probe, and pause after it.
      this.paused = this.inflights.full()
    } else if (this.state === 'probe') {
      if (count > 0) this.paused = true
    } else {
      failInvariant('no append is sent to a peer that waits for a snapshot')
    }
  }

  /**
   * Reports whether an empty append could raise the peer's commit index. The peer caps its commit
   * index at next-1. Once that value has been sent, another empty append has no effect.
   */
  canBumpCommit(commit: LogIndex): boolean {
    return commit > this.sentCommit && this.sentCommit < this.next - 1
  }

  /** Records the peer's acknowledgment of the log up to `index`. Returns false if it is stale. */
  maybeUpdate(index: LogIndex): boolean {
    if (index <= this.match) return false
    this.match = index
    if (this.next <= index) this.next = logIndex(index + 1)
    this.paused = false
    return true
  }

  /**
   * Handles a rejected append. `rejected` is the index that preceded the append's entries, and
   * `hint` is the peer's estimate of where the logs match. If the rejection is stale, returns false
   * and changes nothing.
   */
  maybeDecrease(rejected: LogIndex, hint: LogIndex): boolean {
    if (this.state === 'replicate') {
      if (rejected <= this.match) return false
      this.next = logIndex(this.match + 1)
      this.sentCommit = lower(this.sentCommit, this.next - 1)
      return true
    }
    // Only one probe is in flight, and it was sent for next-1. Any other rejection is stale.
    if (this.next - 1 !== rejected) return false
    this.next = logIndex(Math.max(Math.min(rejected, hint + 1), this.match + 1))
    this.sentCommit = lower(this.sentCommit, this.next - 1)
    this.paused = false
    this.#check()
    return true
  }

  isPaused(): boolean {
    return this.state === 'snapshot' || this.paused
  }

  status(): ProgressStatus {
    return {
      match: this.match,
      next: this.next,
      state: this.state,
      pendingSnapshot: this.pendingSnapshot,
      recentActive: this.recentActive,
      isLearner: this.isLearner,
      paused: this.isPaused(),
      inflightCount: this.inflights.count,
      inflightBytes: this.inflights.bytes,
    }
  }

  #check(): void {
    invariant(this.match < this.next, 'match < next', this.match, this.next)
  }
}

function lower(a: LogIndex, b: number): LogIndex {
  return a < b ? a : logIndex(b)
}
