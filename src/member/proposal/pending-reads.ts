/**
 * Reads that are waiting on this member. A linearizable read waits for a ReadIndex round that
 * started after it arrived, and then for that round's index to be applied. A read with a minimum
 * revision waits only for that revision.
 */
import { Pacer } from '../../base/pacer.ts'
import { Errors, type EtcdError } from '../../errors/index.ts'
import { MAX_READ_ROUNDS, READ_INDEX_RETRY_TICKS } from '../../limits.ts'
import type { Clock } from '../../ports.ts'
import type { ReadState } from '../../raft/index.ts'
import type { BootId, LogIndex, Revision } from '../../types.ts'
import type { WakeReason } from '../turn/awake-reason.ts'
import { isPastDeadline } from '../turn/caller-deadline.ts'
import type { Waits } from '../turn/waits.ts'

export interface PendingRead {
  /** Receives the index of the round, or the applied index for a read with a minimum revision. */
  readonly serve: (index: LogIndex) => void
  readonly fail: (error: EtcdError) => void
  /** In milliseconds, on the member's clock. */
  readonly deadline: number
  /** Notified when the round is confirmed. */
  readonly waits?: Pick<Waits, 'onConfirmed'>
  /** If set, the read waits only for its round. It must itself wait for the entries it needs. */
  readonly isRoundOnly?: boolean
}

interface ReadGroup {
  readonly reads: PendingRead[]
}

/** A round that has not been confirmed and has not timed out. */
interface Round {
  readonly sequence: bigint
  /** When the round started, in ticks and in milliseconds since the epoch. */
  readonly tick: number
  readonly startedAt: number
}

/**
 * Batches linearizable reads into numbered ReadIndex rounds, which are pipelined and paced. A read
 * is confirmed by the first round that starts after it arrives, or by any later round.
 */
export class PendingReads {
  /**
   * `slow` counts rounds that timed out and were retried. `failed` counts linearizable reads that
   * missed their deadline.
   */
  slow = 0
  failed = 0
  readonly #boot: BootId
  readonly #clock: Clock
  readonly #runTurn: () => void
  readonly #pacer = new Pacer()
  #isTimerSet = false
  /** The sequence number of the last round that was started. */
  #sequence = 0n
  /** In order of sequence number. */
  #inFlight: Round[] = []
  /** Reads by the first round that can confirm them, in order of sequence number. */
  #unconfirmed: (ReadGroup & { readonly sequence: bigint })[] = []
  /** Confirmed reads whose index is not applied yet, sorted by index. */
  #confirmed: (ReadGroup & { readonly index: LogIndex })[] = []
  /** Confirmed reads that do not wait for their index. */
  readonly #roundOnly: { readonly index: LogIndex; readonly read: PendingRead }[] = []
  #atRevision: { readonly revision: Revision; readonly read: PendingRead }[] = []
  #count = 0

  /** `runTurn` is called from a timer when a round is due. */
  constructor(boot: BootId, clock: Clock, runTurn: () => void) {
    this.#boot = boot
    this.#clock = clock
    this.#runTurn = runTurn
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
    const sequence = this.#sequence + 1n
    const last = this.#unconfirmed.at(-1)
    if (last?.sequence === sequence) last.reads.push(read)
    else this.#unconfirmed.push({ sequence, reads: [read] })
  }

  addAtRevision(revision: Revision, read: PendingRead): void {
    this.#count++
    this.#atRevision.push({ revision, read })
  }

  /** Starts a round and returns its context. Returns null if none is needed or due. */
  nextRound(tick: number): Uint8Array | null {
    const newest = this.#unconfirmed.at(-1)
    if (newest === undefined) return null
    if (newest.sequence <= this.#sequence && this.#inFlight.length > 0) return null
    const now = this.#clock.now()
    const delayMs = this.#pacer.delayMs(now, this.#inFlight.length, MAX_READ_ROUNDS)
    if (delayMs > 0) {
      if (Number.isFinite(delayMs)) this.#runTurnAfter(delayMs)
      return null
    }
    this.#pacer.onSent(now)
    this.#inFlight.push({ sequence: ++this.#sequence, tick, startedAt: now })
    return this.#context(this.#sequence)
  }

  #runTurnAfter(ms: number): void {
    if (this.#isTimerSet) return
    this.#isTimerSet = true
    this.#clock.setTimer(ms, () => {
      this.#isTimerSet = false
      this.#runTurn()
    })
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
    if (sequence > this.#sequence) return
    const now = this.#clock.now()
    const round = this.#inFlight.find((r) => r.sequence === sequence)
    if (round !== undefined) this.#pacer.onRoundTrip(now - round.startedAt)
    this.#inFlight = this.#inFlight.filter((r) => r.sequence > sequence)
    const reads = this.#unconfirmed.flatMap((g) => (g.sequence <= sequence ? g.reads : []))
    if (reads.length === 0) return
    this.#unconfirmed = this.#unconfirmed.filter((g) => g.sequence > sequence)
    for (const read of reads) {
      read.waits?.onConfirmed(now)
      if (read.isRoundOnly) this.#roundOnly.push({ index: state.index, read })
    }
    // A later round can have a lower index, if a new leader has a shorter log.
    const at = this.#confirmed.findLastIndex((c) => c.index <= state.index) + 1
    this.#confirmed.splice(at, 0, {
      index: state.index,
      reads: reads.filter((r) => !r.isRoundOnly),
    })
  }

  /**
   * Makes the next round due immediately, because the rounds in flight may have been lost. If one
   * of them is confirmed after all, it still counts.
   */
  restartRounds(): void {
    this.#inFlight = []
  }

  /** Serves all reads that are satisfied at this applied index and revision. */
  serve(applied: LogIndex, revision: Revision): void {
    for (const { index, read } of this.#roundOnly.splice(0)) {
      this.#count--
      read.serve(index)
    }
    while (this.#confirmed.length > 0) {
      const first = this.#confirmed[0]
      if (first === undefined || first.index > applied) break
      this.#confirmed.shift()
      for (const read of first.reads) {
        this.#count--
        read.serve(first.index)
      }
    }
    if (this.#atRevision.length === 0) return
    const due = this.#atRevision.filter((r) => r.revision <= revision)
    if (due.length === 0) return
    this.#atRevision = this.#atRevision.filter((r) => r.revision > revision)
    for (const { read } of due) {
      this.#count--
      read.serve(applied)
    }
  }

  tick(now: number, tick: number): void {
    const oldest = this.#inFlight[0]
    if (oldest !== undefined && tick - oldest.tick >= READ_INDEX_RETRY_TICKS) {
      this.slow++
      this.restartRounds()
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
    const expireGroups = <G extends ReadGroup>(groups: readonly G[]): G[] =>
      groups.map((g) => ({ ...g, reads: expire(g.reads) })).filter((g) => g.reads.length > 0)
    this.#unconfirmed = expireGroups(this.#unconfirmed)
    this.#confirmed = expireGroups(this.#confirmed)
    const late = this.#atRevision.filter((r) => isPastDeadline(r.read.deadline, now))
    if (late.length === 0) return
    this.#atRevision = this.#atRevision.filter((r) => !isPastDeadline(r.read.deadline, now))
    for (const { read } of late) {
      this.#count--
      read.fail(Errors.timeoutWaitApplied())
    }
  }
}
