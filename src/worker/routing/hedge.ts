/**
 * Failover for reads that must not wait for a slow member. A late attempt keeps running while the
 * next voter gets the call too. See "Hedging" in docs/internals/edge.md.
 */
import { ANONYMOUS_ACCOUNT, accountKey } from '../../base/accounts.ts'
import { HEDGE_PAUSE_MS, HEDGE_WAIT_MS } from '../../limits.ts'
import type { RoutingScope } from './caller.ts'
import { CALL_RETRIES, type FailoverLimits, failOver, type MemberAttempt } from './failover.ts'
import type { MemberAddress } from './member-addresses.ts'
import { MIN_ATTEMPT_MS } from './member-call.ts'
import { remember } from './remember.ts'

/**
 * A member's result. A `final` one is returned at once, and the others only if no final one arrives
 * in time. After a `shed` one, no further member is called. The platform reports a stalled member
 * as `overloaded` too, so it takes two of those to show that the cluster lacks capacity.
 */
export interface Candidate<T> {
  readonly kind: 'final' | 'stale' | 'shed' | 'overloaded'
  readonly value: T
}

interface HedgeLimits extends FailoverLimits {
  readonly caller: RoutingScope
  readonly clusterKey: string
  /** When the edge began to route the call, in milliseconds since the epoch. */
  readonly startedAt: number
  /** The time between the first attempts on two voters, in milliseconds. */
  readonly delayMs: number
}

type Outcome<T> = Candidate<T> | 'lost' | 'next'

/** Calls one member. `isHedge` is false only for the first attempt. */
export type HedgedAttempt<T> = (details: MemberAttempt, isHedge: boolean) => Promise<Outcome<T>>

interface Pause {
  /** A late call is not hedged before this time, in milliseconds since the epoch. */
  readonly until: number
  /** Whether no member was fresh. If so, a stale or overloaded one is not hedged either. */
  readonly isOutage: boolean
}

/** The pauses after hedges that did not help, by cluster and account. */
const pauses = new Map<string, Pause>()

/** Like `failOver`, but the attempts overlap. Returns the best result, or null if there is none. */
export function hedge<T>(
  addresses: readonly MemberAddress[],
  limits: HedgeLimits,
  attempt: HedgedAttempt<T>,
): Promise<T | null> {
  return new HedgedCall(limits, attempt).run(addresses)
}

class HedgedCall<T> {
  readonly #limits: HedgeLimits
  readonly #attempt: HedgedAttempt<T>
  readonly #pauseKey: string
  readonly #running = new Set<Promise<void>>()
  #best: (Candidate<T> & { readonly isHedge: boolean }) | undefined
  #isShed = false
  #overloaded = 0
  #sent = 0
  #lastSentAt = 0

  constructor(limits: HedgeLimits, attempt: HedgedAttempt<T>) {
    this.#limits = limits
    this.#attempt = attempt
    this.#pauseKey = `${limits.clusterKey} ${accountKey(limits.caller.account ?? ANONYMOUS_ACCOUNT)}`
  }

  async run(addresses: readonly MemberAddress[]): Promise<T | null> {
    const { startedAt, delayMs, caller } = this.#limits
    // A replica can only be fresh if the voters are, so all but the nearest are a last resort.
    const isSpare = (address: MemberAddress) => address.learner && address !== addresses[0]
    const order = [...addresses.filter((a) => !isSpare(a)), ...addresses.filter(isSpare)]
    // If finding the cluster has made the call late already, its members may be cold too.
    const from = Date.now() - startedAt >= delayMs ? startedAt : Date.now()
    await failOver(order, CALL_RETRIES, this.#limits, async (details) => {
      if (this.#best && !this.#mayImprove(details)) return 'next'
      const attempt = this.#start(details)
      const nextMs = order[this.#sent]?.learner ? MIN_ATTEMPT_MS : this.#sent * delayMs
      await this.#wait(
        () => Math.max(from + nextMs, this.#pause?.until ?? 0),
        () => attempt.outcome !== undefined,
      )
      if (this.#best === undefined) return attempt.outcome === 'lost' ? 'lost' : 'next'
      return this.#best.kind === 'final' || this.#isShed ? this.#best : 'next'
    })
    await this.#wait(
      () => Number.POSITIVE_INFINITY,
      () => this.#running.size === 0,
    )
    // The circuit breaker learns from the attempts that are left.
    if (this.#running.size > 0) caller.waitUntil(Promise.all(this.#running))
    this.#pauseIfFutile()
    return this.#best?.value ?? null
  }

  get #pause(): Pause | undefined {
    const pause = pauses.get(this.#pauseKey)
    const leftMs = (pause?.until ?? 0) - Date.now()
    // The upper bound ends a pause if the clock is set back.
    return leftMs > 0 && leftMs <= HEDGE_PAUSE_MS ? pause : undefined
  }

  /** Reports whether an attempt is worth its load, given that there is a result to return. */
  #mayImprove({ address, losses }: MemberAttempt): boolean {
    if (this.#best?.kind === 'final' || this.#isShed) return false
    return losses === 0 && !address.learner && !this.#pause?.isOutage
  }

  #start(details: MemberAttempt): { outcome?: Outcome<T> } {
    const isHedge = this.#sent++ > 0
    this.#lastSentAt = Date.now()
    const attempt: { outcome?: Outcome<T> } = {}
    const running = this.#attempt(details, isHedge).then((outcome) => {
      this.#running.delete(running)
      attempt.outcome = outcome
      if (typeof outcome === 'string' || this.#best?.kind === 'final') return
      if (outcome.kind === 'overloaded') this.#overloaded++
      this.#isShed ||= outcome.kind === 'shed' || this.#overloaded > 1
      // Any response from a member is better than the platform's error. A shed one names a delay.
      if (outcome.kind === 'final' || !this.#best || this.#best.kind === 'overloaded')
        this.#best = { ...outcome, isHedge }
    })
    this.#running.add(running)
    return attempt
  }

  /** When to return the best result so far, in milliseconds since the epoch. */
  get #returnAt(): number {
    if (this.#best === undefined) return Number.POSITIVE_INFINITY
    if (this.#best.kind === 'final') return 0
    const { startedAt, delayMs, deadline } = this.#limits
    const at = Math.max(startedAt + HEDGE_WAIT_MS, this.#lastSentAt + delayMs)
    // The result must reach a caller with a short timeout too.
    return Math.min(at, (startedAt + deadline) / 2)
  }

  /** Waits for `isDone`, until `time`, or until there is a result to return. */
  async #wait(time: () => number, isDone: () => boolean): Promise<void> {
    for (;;) {
      const ms = Math.min(time(), this.#returnAt) - Date.now()
      if (ms <= 0 || isDone()) return
      const { promise, resolve } = Promise.withResolvers<void>()
      const timer = Number.isFinite(ms) ? setTimeout(resolve, ms) : null
      await Promise.race([promise, ...this.#running])
      if (timer !== null) clearTimeout(timer)
    }
  }

  /** Hedges that win are free. Any others only add load, so they start a pause. */
  #pauseIfFutile(): void {
    const best = this.#best
    if (best === undefined || (best.kind === 'final' && best.isHedge)) return
    if (this.#sent === 1 && !this.#isShed) return
    const until = (this.#isShed ? Date.now() : this.#lastSentAt) + HEDGE_PAUSE_MS
    const isOutage = best.kind === 'stale' || best.kind === 'overloaded'
    if (until > (this.#pause?.until ?? 0)) remember(pauses, this.#pauseKey, { until, isOutage })
  }
}
