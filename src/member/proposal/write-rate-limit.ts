/**
 * Enforces the cluster's limit on writes per second. Like the quota, it is checked before a write
 * is proposed, so it has no effect on apply.
 *
 * Each member has a token bucket that holds one second's worth of writes. It takes a token for each
 * write that it admits, and for each write from another member that it applies. Every bucket thus
 * pays for the writes of the whole cluster, without any messages, rows or timers of its own.
 *
 * If the bucket is empty, an account may borrow tokens in proportion to how much less it has
 * written than the busiest account. The busiest one cannot write until the debt is repaid, so
 * competing accounts converge to equal rates.
 */
import { userPrincipal } from '../../base/accounts.ts'
import type { Clock } from '../../ports.ts'
import type { ConfState } from '../../raft/index.ts'
import type { LogIndex } from '../../types.ts'
import { estimateCost } from '../apply/cost.ts'
import type { EntryRequest } from '../storage/log-entry.ts'

/** The parts of the replica that the limit needs. */
interface WriteRateHost {
  readonly conf: ConfState
  readonly log: { lastIndex(): LogIndex }
}

/** The interval at which each account's count of recent writes is halved, in milliseconds. */
const HALF_LIFE_MS = 5000

export class WriteRateLimit {
  readonly #host: WriteRateHost
  readonly #clock: Pick<Clock, 'now'>
  readonly #perSecond: number
  /** The end of the log when this member started. Entries up to it are replayed, not new. */
  readonly #replayEnd: LogIndex
  /** Negative if several members have spent the same tokens at once. */
  #tokens: number
  #refilledAt: number
  /** Each principal's recent writes, and the highest of these counts. */
  readonly #recent = new Map<string, number>()
  #busiest = 0
  #halvedAt: number

  /** A `perSecond` of 0 disables the limit. */
  constructor(host: WriteRateHost, clock: Pick<Clock, 'now'>, perSecond: number) {
    this.#host = host
    this.#clock = clock
    this.#perSecond = perSecond
    this.#replayEnd = host.log.lastIndex()
    this.#tokens = perSecond
    this.#refilledAt = clock.now()
    this.#halvedAt = clock.now()
  }

  /**
   * Charges a client's write, or returns false if it exceeds the limit. A duplicate of an earlier
   * attempt may borrow tokens, so that its caller gets the result. It is not free, because it also
   * writes to the log.
   */
  tryAdmit(request: EntryRequest, principal: string, isDuplicate: boolean): boolean {
    if (!this.#appliesTo(request)) return true
    this.#refill()
    const recent = this.#recent.get(principal) ?? 0
    const credit = recent < this.#busiest ? 1 - recent / this.#busiest : 0
    const allowedDebt = this.#maxDebt * Math.max(credit, isDuplicate ? 0.5 : 0)
    if (this.#tokens - 1 < -allowedDebt) return false
    this.#charge(principal)
    return true
  }

  /** Charges an applied write that another member has admitted. `user` is empty if anonymous. */
  onRemoteWrite(request: EntryRequest, user: string, index: LogIndex): void {
    if (index <= this.#replayEnd || !this.#appliesTo(request)) return
    this.#refill()
    this.#charge(user === '' ? '' : userPrincipal(user))
  }

  #charge(principal: string): void {
    this.#tokens = Math.max(-this.#maxDebt, this.#tokens - 1)
    const recent = (this.#recent.get(principal) ?? 0) + 1
    this.#recent.set(principal, recent)
    this.#busiest = Math.max(this.#busiest, recent)
  }

  /** The limit covers the same writes as the quota: those that can make the database grow. */
  #appliesTo(request: EntryRequest): boolean {
    return this.#perSecond > 0 && estimateCost(request) > 0
  }

  /**
   * Covers all voters spending a full bucket at once. The debt is capped because a member that
   * catches up applies many old writes, which the cluster has already paid for.
   */
  get #maxDebt(): number {
    return this.#perSecond * this.#host.conf.voters.length
  }

  #refill(): void {
    const now = this.#clock.now()
    const seconds = Math.max(0, now - this.#refilledAt) / 1000
    this.#tokens = Math.min(this.#perSecond, this.#tokens + seconds * this.#perSecond)
    this.#refilledAt = now
    const halvings = Math.floor(Math.abs(now - this.#halvedAt) / HALF_LIFE_MS)
    if (halvings === 0) return
    this.#halvedAt = now
    const decay = (count: number): number => Math.floor(count / 2 ** halvings)
    this.#busiest = decay(this.#busiest)
    for (const [principal, count] of this.#recent) {
      if (decay(count) > 0) this.#recent.set(principal, decay(count))
      else this.#recent.delete(principal)
    }
  }
}

/** Parses a limit on writes per second. Empty means 0. Returns null unless it is a whole number. */
export function parseWriteRate(text: string | undefined): number | null {
  return /^\s*\d{0,9}\s*$/.test(text ?? '') ? Number(text ?? '') : null
}
