/**
 * Reads that are waiting on this member. A linearizable read waits for a ReadIndex round that
 * started after it arrived, and then for that round's index to be applied. All waiting reads share
 * one round. A read with a minimum revision waits only for that revision.
 */
import { Errors, type EtcdError } from '../../errors.ts'
import { READ_INDEX_RETRY_TICKS } from '../../limits.ts'
import type { ReadState } from '../../raft/index.ts'
import type { BootId, LogIndex, Revision } from '../../types.ts'
import type { WakeReason } from '../turn/awake-reason.ts'
import { isPastDeadline } from '../turn/caller-deadline.ts'
import type { Waits } from '../turn/waits.ts'

export interface PendingRead {
  readonly serve: () => void
  readonly fail: (error: EtcdError) => void
  /** In milliseconds, on the member's clock. */
  readonly deadline: number
  /** Notified when the round is confirmed. */
  readonly waits?: Pick<Waits, 'onConfirmed'>
}

/**
 * The maximum number of timed-out rounds that can still be confirmed. This is more than the number
 * of rounds that can be in flight, even if the leader is very far away.
 */
const MAX_LATE_ROUNDS = 16

/** Batches linearizable reads into ReadIndex rounds, with one active round at a time. */
export class PendingReads {
  /**
   * `slow` counts rounds that timed out and were retried. `failed` counts linearizable reads that
   * missed their deadline.
   */
  slow = 0
  failed = 0
  readonly #boot: BootId
  readonly #now: () => number
  #sequence = 0n
  #waiting: PendingRead[] = []
  #round: { readonly sequence: bigint; readonly reads: PendingRead[]; startedAt: number } | null =
    null
  /** Timed-out rounds and their reads. A late confirmation is still valid for those reads. */
  readonly #late = new Map<bigint, ReadonlySet<PendingRead>>()
  /** Confirmed reads whose index is not applied yet, sorted by index. */
  #confirmed: { readonly index: LogIndex; readonly reads: PendingRead[] }[] = []
  #atRevision: { readonly revision: Revision; readonly read: PendingRead }[] = []
  #count = 0

  /** `now` returns the time in milliseconds, for latency metrics. */
  constructor(boot: BootId, now: () => number) {
    this.#boot = boot
    this.#now = now
  }

  get size(): number {
    return this.#count
  }

  wakeReason(): WakeReason | null {
    return this.#count > 0 ? 'linearizableRead' : null
  }

  /** Queues a linearizable read. Memory reservations bound the queue (see api/admission.ts). */
  add(read: PendingRead): void {
    this.#count++
    this.#waiting.push(read)
  }

  addAtRevision(revision: Revision, read: PendingRead): void {
    this.#count++
    this.#atRevision.push({ revision, read })
  }

  /**
   * Starts a round and returns its context, or returns null if one is active or no reads are
   * waiting.
   */
  nextRound(tick: number): Uint8Array | null {
    if (this.#round !== null || this.#waiting.length === 0) return null
    this.#sequence++
    this.#round = { sequence: this.#sequence, reads: this.#waiting, startedAt: tick }
    this.#waiting = []
    return this.#context(this.#sequence)
  }

  #context(sequence: bigint): Uint8Array {
    const bytes = new Uint8Array(16)
    const view = new DataView(bytes.buffer)
    view.setBigUint64(0, this.#boot)
    view.setBigUint64(8, sequence)
    return bytes
  }

  /** Handles the confirmation of a round, which may already have timed out. */
  onConfirmed(state: ReadState): void {
    if (state.context.length !== 16) return
    const view = new DataView(state.context.buffer, state.context.byteOffset, 16)
    if (view.getBigUint64(0) !== this.#boot) return
    const sequence = view.getBigUint64(8)
    const round = this.#round
    if (round?.sequence === sequence) {
      this.#round = null
      this.#confirm(state.index, round.reads)
      return
    }
    const late = this.#late.get(sequence)
    if (late === undefined) return
    this.#late.delete(sequence)
    const [done, waiting] = partition(this.#waiting, late)
    this.#waiting = waiting
    if (round === null) this.#confirm(state.index, done)
    else {
      const [more, remaining] = partition(round.reads, late)
      this.#round = remaining.length > 0 ? { ...round, reads: remaining } : null
      this.#confirm(state.index, done.concat(more))
    }
  }

  /** Rounds can be confirmed out of order, so each read waits for the index of its own round. */
  #confirm(index: LogIndex, reads: PendingRead[]): void {
    if (reads.length === 0) return
    const now = this.#now()
    for (const read of reads) read.waits?.onConfirmed(now)
    const at = this.#confirmed.findIndex((c) => c.index > index)
    if (at < 0) this.#confirmed.push({ index, reads })
    else this.#confirmed.splice(at, 0, { index, reads })
  }

  /**
   * Requeues the reads of the active round, because its request may have been lost. Either the old
   * round or the next round can then confirm them.
   */
  restartRound(): void {
    const round = this.#round
    if (round === null) return
    this.#late.set(round.sequence, new Set(round.reads))
    for (const oldest of this.#late.keys()) {
      if (this.#late.size <= MAX_LATE_ROUNDS) break
      this.#late.delete(oldest)
    }
    this.#waiting = round.reads.concat(this.#waiting)
    this.#round = null
  }

  /** Serves all reads that are satisfied at this applied index and revision. */
  serve(applied: LogIndex, revision: Revision): void {
    while (this.#confirmed.length > 0) {
      const first = this.#confirmed[0]
      if (first === undefined || first.index > applied) break
      this.#confirmed.shift()
      for (const read of first.reads) {
        this.#count--
        read.serve()
      }
    }
    if (this.#atRevision.length === 0) return
    const due = this.#atRevision.filter((r) => r.revision <= revision)
    if (due.length === 0) return
    this.#atRevision = this.#atRevision.filter((r) => r.revision > revision)
    for (const { read } of due) {
      this.#count--
      read.serve()
    }
  }

  tick(now: number, tick: number): void {
    if (this.#round !== null && tick - this.#round.startedAt >= READ_INDEX_RETRY_TICKS) {
      this.slow++
      this.restartRound()
    }
    if (this.#count === 0) return
    const expire = (reads: PendingRead[]): PendingRead[] => {
      if (!reads.some((r) => isPastDeadline(r.deadline, now))) return reads
      for (const r of reads) {
        if (!isPastDeadline(r.deadline, now)) continue
        this.#count--
        this.failed++
        r.fail(Errors.timeout())
      }
      return reads.filter((r) => !isPastDeadline(r.deadline, now))
    }
    this.#waiting = expire(this.#waiting)
    if (this.#round !== null) this.#round = { ...this.#round, reads: expire(this.#round.reads) }
    this.#confirmed = this.#confirmed.map((c) => ({ ...c, reads: expire(c.reads) }))
    const late = this.#atRevision.filter((r) => isPastDeadline(r.read.deadline, now))
    if (late.length === 0) return
    this.#atRevision = this.#atRevision.filter((r) => !isPastDeadline(r.read.deadline, now))
    for (const { read } of late) {
      this.#count--
      read.fail(Errors.timeoutWaitApplied())
    }
  }
}

/** Splits `reads` into those that are in `set` and those that are not. */
function partition(
  reads: readonly PendingRead[],
  set: ReadonlySet<PendingRead>,
): [PendingRead[], PendingRead[]] {
  const inside: PendingRead[] = []
  const outside: PendingRead[] = []
  for (const read of reads) (set.has(read) ? inside : outside).push(read)
  return [inside, outside]
}
