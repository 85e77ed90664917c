/**
 * Safe mode: a member that keeps aborting on the same log entry stops applying before that entry.
 * Apply is deterministic, so a bug in it would otherwise take down all members for good.
 *
 * Failures are counted in `Ports.crashes`, which outlives an incarnation but not a deploy. After an
 * abort, the next incarnation applies and flushes one entry at a time. This finds the entry that is
 * at fault even if the exception came from a batch or from a later flush.
 *
 * In safe mode, the member still votes and appends entries. The others may need its acknowledgments
 * to commit the entries before the failing one.
 */
import { invariant } from '../../base/invariant.ts'
import { isDatabaseFull, isPlatformError } from '../../base/platform-errors.ts'
import { Errors, type EtcdError } from '../../errors/index.ts'
import { ELECTION_TICKS, SAFE_MODE_CRASHES } from '../../limits.ts'
import { crc32c, type Store } from '../../mvcc/index.ts'
import type { ApplyFailure, Crashes } from '../../ports.ts'
import { type ConfState, type Entry, type Raft, Role } from '../../raft/index.ts'
import type { LogIndex, MemberId, Term } from '../../types.ts'
import type { SqlLog } from '../storage/sql-log.ts'
import type { LogLine } from '../turn/logger.ts'

/** The maximum length of the exception's text in responses. */
const ERROR_CHARS = 200

/** The parts of the engine that safe mode needs. */
export interface SafeModeHost {
  readonly identity: { readonly id: MemberId }
  readonly store: Pick<Store, 'appliedIndex'>
  readonly log: Pick<SqlLog, 'mayPropose'>
  readonly raft: Pick<Raft, 'role' | 'status' | 'transferLeadership' | 'stepDown'>
  readonly catchUp: { canLead(id: MemberId): boolean }
  readonly conf: Pick<ConfState, 'voters'>
  readonly term: Term
  readonly ticks: number
  readonly logLine: LogLine
}

/** Attributes exceptions to log entries, and decides whether an entry may be applied. */
export class SafeMode {
  readonly #host: SafeModeHost
  readonly #crashes: Crashes
  /** If the last incarnation did not abort, this one retries the entry. */
  readonly #followsAbort: boolean
  /** The entry that an exception would be attributed to. */
  #applying: Entry | null = null
  #failure: ApplyFailure | null = null
  /** The last term in which this member rejected a candidate while in safe mode. */
  #rejectedInTerm: Term | null = null
  #needsSnapshot = false
  /** The tick at which this member found itself to be the leader in safe mode. */
  #leaderSince: number | null = null

  constructor(host: SafeModeHost, crashes: Crashes) {
    this.#host = host
    this.#crashes = crashes
    this.#followsAbort = crashes.hasAborted
    crashes.hasAborted = false
  }

  /** The entry that this member has stopped at, or null if it is not in safe mode. */
  get failure(): ApplyFailure | null {
    return this.#failure
  }

  get isActive(): boolean {
    return this.#failure !== null
  }

  /** Whether an entry has failed and this member has not got past it yet. */
  get hasFailedEntry(): boolean {
    return this.#crashes.apply !== null
  }

  /** Whether entries must be applied and flushed one at a time. */
  get isStepping(): boolean {
    return this.#host.store.appliedIndex < this.#crashes.stepUntil
  }

  /** Returns the error for a rejected call. Pass false if the caller may be unauthenticated. */
  error(withCause: boolean): EtcdError {
    invariant(this.#failure !== null, 'the member must be in safe mode')
    return Errors.safeMode(this.#failure.index, withCause ? this.#failure.error : null)
  }

  // ---- applying ----

  /** Called before each entry or slice is applied. Returns false if apply must stop here. */
  admit(entry: Entry): boolean {
    const { apply } = this.#crashes
    const mustStop = this.#followsAbort && apply !== null && apply.count >= SAFE_MODE_CRASHES
    if (!mustStop || !isSameEntry(apply, entry)) {
      this.#applying = entry
      return true
    }
    this.#failure = apply
    this.#host.logLine('error', 'safe mode', { entry: apply.index, error: apply.error })
    return false
  }

  /** Called after a batch. Later exceptions in the turn are not the fault of its entries. */
  onApplied(): void {
    this.#applying = null
    const { apply } = this.#crashes
    if (apply !== null && this.#host.store.appliedIndex >= apply.index) this.#crashes.apply = null
  }

  /** Records the exception that aborts this incarnation. */
  onAbort(error: unknown): void {
    const crashes = this.#crashes
    const entry = this.#applying
    crashes.hasAborted = true
    if (isPlatformError(error)) return
    // Flushing early makes a full database fail on entries that still fit into memory. Such a
    // failure must not replace the one that is being traced.
    const isSideEffect = isDatabaseFull(error) && this.isStepping
    const index: LogIndex = entry?.index ?? this.#host.store.appliedIndex
    crashes.stepUntil = isDatabaseFull(error) ? 0 : Math.max(crashes.stepUntil, index)
    if (entry === null || isSideEffect) return
    const { apply } = crashes
    crashes.apply = {
      index,
      checksum: crc32c(0, entry.data),
      count: apply !== null && isSameEntry(apply, entry) ? apply.count + 1 : 1,
      error: String(error).slice(0, ERROR_CHARS),
    }
  }

  // ---- Raft ----

  /**
   * In safe mode, a member campaigns only after it has rejected a candidate. It may then have the
   * only complete log, and has to pass it on before another member can be elected.
   */
  get mayCampaign(): boolean {
    return !this.isActive || this.#rejectedInTerm === this.#host.term
  }

  onCandidateRejected(): void {
    if (this.isActive) this.#rejectedInTerm = this.#host.term
  }

  /** Called when the leader offers a snapshot, which would skip the failing entry. */
  onSnapshotOffered(): void {
    this.#needsSnapshot = this.isActive
  }

  /**
   * Whether this member can no longer follow the log. It then rejects its peers, so that they treat
   * it as down and do not stay awake to catch it up.
   */
  get hasWithdrawn(): boolean {
    return this.isActive && (this.#needsSnapshot || !this.#host.log.mayPropose)
  }

  /**
   * Runs in every turn in safe mode. A leader transfers leadership, which also brings the target's
   * log up to date. It steps down if that has not worked within an election timeout.
   */
  resign(): void {
    const { raft, ticks, conf, identity, catchUp } = this.#host
    if (raft.role !== Role.Leader) {
      this.#leaderSince = null
      return
    }
    this.#leaderSince ??= ticks
    if (ticks - this.#leaderSince >= ELECTION_TICKS) {
      raft.stepDown()
      return
    }
    const { progress } = raft.status()
    const match = (id: MemberId): number => progress.get(id)?.match ?? 0
    const [target] = conf.voters
      .filter((id) => id !== identity.id && catchUp.canLead(id))
      .sort((a, b) => match(b) - match(a))
    if (target !== undefined) raft.transferLeadership(target)
  }
}

/** Records the exception of a turn for the next incarnation. Returns the reason for the abort. */
export function recordAbort(error: unknown, crashes: Crashes, safeMode?: SafeMode): string {
  if (isDatabaseFull(error)) crashes.full++
  safeMode?.onAbort(error)
  return error instanceof Error ? (error.stack ?? error.message) : String(error)
}

/**
 * The index alone is not enough. The turn that failed may also have appended the entry, and then
 * another entry can take its place.
 */
function isSameEntry({ index, checksum }: ApplyFailure, entry: Entry): boolean {
  return index === entry.index && checksum === crc32c(0, entry.data)
}
