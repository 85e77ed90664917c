import {
  APPLY_SLICE_ROWS,
  COMPACTION_GRACE_MS,
  COMPACTION_HELD_MS,
  COMPACTION_PAUSE_MS,
} from '../../limits.ts'
import type { Store } from '../../mvcc/index.ts'
import type { Clock, Timer } from '../../ports.ts'
import type { Revision } from '../../types.ts'
import type { BusyReason } from '../turn/awake-reason.ts'

/** A caller that is waiting for compacted revisions to be deleted from disk. */
interface CompactionWaiter {
  readonly revision: Revision
  readonly done: () => void
  /** Notifies the caller that the deletion is still in progress. */
  readonly working: (() => void) | undefined
}

export interface PhysicalParent {
  /** Runs `fn` as one turn. */
  turn(fn: () => void): void
  /**
   * Called when all compacted rows up to `revision` have been deleted. `ms` is how long the
   * deletion took.
   */
  onFinished(revision: Revision, ms: number): void
}

/** Deletes compacted rows in slices and notifies the callers that are waiting for that. */
export class PhysicalCompaction {
  readonly #store: Store
  readonly #clock: Clock
  readonly #parent: PhysicalParent
  #waiters: CompactionWaiter[] = []
  #timer: Timer | null = null
  /** True if the last slice could delete nothing because a read or snapshot still pins the rows. */
  #blocked = false
  /** When this incarnation started working on the current deletion. */
  #startedAt: number | null = null
  #lastAttemptAt = Number.NEGATIVE_INFINITY
  /**
   * Readers have until this time to renew the pins (holds on old revisions) that were lost in the
   * restart.
   */
  readonly #unknownPinsUntil: number

  constructor(store: Store, clock: Clock, parent: PhysicalParent) {
    this.#store = store
    this.#clock = clock
    this.#parent = parent
    // A member with an empty store had no readers, and therefore no pins.
    this.#unknownPinsUntil =
      store.appliedIndex === 0 ? Number.NEGATIVE_INFINITY : clock.now() + COMPACTION_GRACE_MS
  }

  /** Whether all compacted rows have been deleted. */
  get done(): boolean {
    return this.#store.physicalDone(this.#store.compactRevision)
  }

  /**
   * Whether rows are being deleted or a caller is waiting. Rows that are merely pinned by a read do
   * not keep the member awake.
   */
  get busy(): boolean {
    return !this.done && (!this.#blocked || this.#waiters.length > 0)
  }

  busyReason(): BusyReason | null {
    return this.busy ? 'physicalCompaction' : null
  }

  /**
   * Calls `done` once the compacted rows have been deleted from this member's disk. There is no
   * timeout.
   */
  wait(waiter: CompactionWaiter): void {
    if (this.#store.physicalDone(waiter.revision)) waiter.done()
    else {
      this.#waiters.push(waiter)
      if (this.#timer !== null) this.#clock.clearTimer(this.#timer)
      this.#timer = null
      this.#blocked = false
    }
  }

  tick(): void {
    this.#notifyWaiters()
    for (const { working } of this.#waiters) working?.()
  }

  #notifyWaiters(): void {
    const waiters = this.#waiters
    this.#waiters = []
    for (const waiter of waiters) {
      if (this.#store.physicalDone(waiter.revision)) waiter.done()
      else this.#waiters.push(waiter)
    }
  }

  /**
   * Cancels the timer, since a sleeping member must have none. Pinned rows are deleted in a later
   * turn.
   */
  beforeSleep(): void {
    if (this.busy || this.#timer === null) return
    this.#clock.clearTimer(this.#timer)
    this.#timer = null
  }

  /** Runs at the end of each turn and schedules the next slice, if any. */
  endTurn(asleep: boolean): void {
    if (this.#timer !== null || !this.#store.isWritable || this.done) return
    const now = this.#clock.now()
    if (asleep && !this.busy && now - this.#lastAttemptAt < COMPACTION_GRACE_MS / 2) return
    if (!this.#blocked) this.#startedAt ??= now
    this.#timer = this.#clock.setTimer(this.#pause, () =>
      this.#parent.turn(() => {
        this.#timer = null
        if (!this.#store.isWritable) return
        const now = this.#clock.now()
        this.#lastAttemptAt = now
        this.#blocked =
          this.#store.compactSlice(APPLY_SLICE_ROWS, now, this.#graceMs(now)) && !this.done
        if (this.#blocked) this.#startedAt = null
        else this.#startedAt ??= now
        if (this.done && this.#startedAt !== null) {
          this.#parent.onFinished(this.#store.compactRevision, now - this.#startedAt)
          this.#startedAt = null
        }
        this.#notifyWaiters()
      }),
    )
  }

  #graceMs(now: number): number {
    const pinsUnknown =
      now < this.#unknownPinsUntil && this.#unknownPinsUntil <= now + COMPACTION_GRACE_MS
    return pinsUnknown && this.#waiters.length === 0 ? COMPACTION_GRACE_MS : 0
  }

  /**
   * The delay before the next slice. It is capped at half the grace period, which leaves an active
   * reader the other half to renew its pin on the rows.
   */
  get #pause(): number {
    if (!this.#blocked) return COMPACTION_PAUSE_MS
    if (this.#waiters.length > 0) return COMPACTION_HELD_MS
    const left = this.#store.compactionWaitsUntil - this.#clock.now()
    return Math.max(COMPACTION_HELD_MS, Math.min(left, COMPACTION_GRACE_MS / 2))
  }
}
