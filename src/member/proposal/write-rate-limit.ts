/**
 * Enforces the cluster's limit on writes per second. Like the quota, it is checked before a write
 * is proposed, so it has no effect on apply.
 *
 * Each member has a token bucket that holds one second's worth of writes. It takes a token for each
 * write that it admits, and for each write from another member that it applies. Every bucket thus
 * pays for the writes of the whole cluster, without any messages, rows or timers of its own.
 */
import { accountNameOf } from '../../base/accounts.ts'
import { FairRateLimit } from '../../base/fair-rate-limit.ts'
import type { Clock } from '../../ports.ts'
import type { ConfState } from '../../raft/index.ts'
import type { LogIndex } from '../../types.ts'
import { estimateCost } from '../apply/cost.ts'
import type { EntryRequest } from '../storage/log-entry.ts'

/** The parts of the engine that the limit needs. */
interface WriteRateHost {
  readonly conf: ConfState
  readonly log: { lastIndex(): LogIndex }
}

export class WriteRateLimit {
  /** Null if there is no limit. */
  readonly #bucket: FairRateLimit | null
  /** The end of the log when this member started. Entries up to it are replayed, not new. */
  readonly #replayEnd: LogIndex

  /** A `perSecond` of 0 disables the limit. */
  constructor(host: WriteRateHost, clock: Pick<Clock, 'now'>, perSecond: number) {
    // The debt covers all voters spending a full bucket at once. It is capped because a member that
    // catches up applies many old writes, which the cluster has already paid for.
    const maxDebt = (): number => perSecond * host.conf.voters.length
    this.#bucket = perSecond > 0 ? new FairRateLimit(clock, perSecond, maxDebt) : null
    this.#replayEnd = host.log.lastIndex()
  }

  /**
   * Charges a client's write, or returns false if it exceeds the limit. A duplicate of an earlier
   * attempt may borrow tokens, so that its caller gets the result. It is not free, because it also
   * writes to the log.
   */
  tryAdmit(request: EntryRequest, accountName: string, isDuplicate: boolean): boolean {
    return this.#bucketFor(request)?.tryTake(accountName, isDuplicate ? 0.5 : 0) ?? true
  }

  /** Charges an applied write that another member has admitted. `user` is empty if anonymous. */
  onRemoteWrite(request: EntryRequest, user: string, index: LogIndex): void {
    if (index > this.#replayEnd)
      this.#bucketFor(request)?.take(user === '' ? '' : accountNameOf(user))
  }

  /** The limit covers the same writes as the quota: those that can make the database grow. */
  #bucketFor(request: EntryRequest): FairRateLimit | null {
    return this.#bucket !== null && estimateCost(request) > 0 ? this.#bucket : null
  }
}

/** Parses a limit on writes per second. Empty means 0. Returns null unless it is a whole number. */
export function parseWriteRate(text: string | undefined): number | null {
  return /^\s*\d{0,9}\s*$/.test(text ?? '') ? Number(text ?? '') : null
}
