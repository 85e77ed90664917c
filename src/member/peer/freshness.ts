/**
 * Bounds how far behind a member can be when it serves a cache refresh as fresh. The member asks
 * the voters where their logs end, and applies that far. This needs no leader and wakes no member
 * that is up to date. See docs/internals/settle.md for why it is safe.
 */
import { FRESH_MS, FRESHNESS_CHECK_MS, FRESHNESS_WAIT_MS } from '../../limits.ts'
import type { Clock, Timer } from '../../ports.ts'
import { toNumber } from '../../proto/int64.ts'
import type { ConfState } from '../../raft/index.ts'
import { type LogIndex, logIndex, type MemberId } from '../../types.ts'
import type { PeerResponse } from '../storage/peer-codec.ts'
import type { WakeReason } from '../turn/awake-reason.ts'
import type { Peers } from './peers.ts'

/** The parts of the member that freshness checks depend on. */
export interface FreshnessHost {
  readonly identity: { readonly id: MemberId }
  readonly conf: ConfState
  readonly log: { lastIndex(): LogIndex }
  readonly store: { readonly restoring: boolean }
  readonly applier: { readonly readable: LogIndex }
  readonly joining: { readonly started: boolean }
  readonly safeMode: { readonly isActive: boolean }
  readonly peers: Pick<Peers, 'request'>
  readonly inbox: { onResponse(from: MemberId, response: PeerResponse): void }
  readonly sleeper: { wake(reason: WakeReason): void }
  turn(fn: () => void): void
}

/** An applied index that is beyond every log, so that reporting it wakes no voter. */
const NEVER_BEHIND = logIndex(Number.MAX_SAFE_INTEGER)

/** A check that has not succeeded yet. */
interface Check {
  /** From before the requests were sent, in milliseconds. */
  readonly startedAt: number
  readonly conf: ConfState
  /** The last log index of each voter that has responded. */
  readonly logEnds: LogIndex[]
}

/** Only refreshes and a warm member's alarms start checks. A restart forgets the last one. */
export class Freshness {
  readonly #host: FreshnessHost
  readonly #clock: Clock
  /** This member has applied everything that was committed before this time. */
  #currentAt = Number.NEGATIVE_INFINITY
  /** The last two checks, newest first. The older one may only be waiting for a slow voter. */
  #checks: readonly Check[] = []
  /** Whether refreshes have waited in vain, and checks have been failing without a break since. */
  #isFailing = false
  #waiting: ((isFresh: boolean) => void)[] = []
  #timer: Timer | null = null
  #lastReading = 0
  /** How far `#now` is ahead of the wall clock, in milliseconds. */
  #offset = 0

  constructor(host: FreshnessHost, clock: Clock) {
    this.#host = host
    this.#clock = clock
  }

  /** Calls `serve` at once, unless it is worth waiting up to FRESHNESS_WAIT_MS for a check. */
  whenKnown(serve: (isFresh: boolean) => void): void {
    const now = this.#now()
    // After a break, the voters may be back without this member having noticed.
    if (now >= this.#nextCheckAt + FRESHNESS_CHECK_MS / 4) this.#isFailing = false
    if (now - this.#currentAt >= FRESH_MS / 2) this.#renew(now)
    this.#waiting.push(serve)
    if (this.#isFresh() || this.#isFailing || this.#host.safeMode.isActive) this.#serveWaiting()
    else if (this.#timer === null) this.#wait(FRESHNESS_WAIT_MS)
  }

  /**
   * Starts the next check if it is due, for a member that stays warm. No reader waits for it, so it
   * wakes no voter, and it is not repeated if it fails. Returns whether it has started one.
   */
  extend(): boolean {
    const now = this.#now()
    const isDue = this.#checks.length === 0 && now - this.#currentAt >= FRESH_MS / 2
    if (isDue) this.#start(now, NEVER_BEHIND)
    return isDue
  }

  /** Sends a request that keeps a member in memory, without waking its Raft. */
  ping(id: MemberId): void {
    const request = { logEnd: { applied: NEVER_BEHIND } }
    this.#host.peers.request(id, request, FRESHNESS_CHECK_MS, () => {})
  }

  /**
   * Returns this member's last log index for a member that has applied up to `applied`, or null if
   * this member's log does not count. If the other member is behind, the cluster must be awake to
   * catch it up.
   */
  reportLogEnd(applied: LogIndex): LogIndex | null {
    const { store, joining, log, sleeper } = this.#host
    if (store.restoring || !joining.started) return null
    const last = log.lastIndex()
    if (last > applied) sleeper.wake('laggingMember')
    return last
  }

  /** Completes a check once this member has applied a majority's logs. Runs in every turn. */
  serve(): void {
    const now = this.#now()
    if (this.#checks.length === 0) return
    const { conf, applier } = this.#host
    // The voters that were asked may no longer overlap with every quorum.
    if (this.#checks[0]?.conf !== conf) this.#start(now)
    const check = this.#checks.find(
      ({ logEnds }) =>
        2 * logEnds.filter((end) => end <= applier.readable).length > conf.voters.length,
    )
    if (check === undefined) return
    this.#currentAt = check.startedAt
    this.#checks = []
    this.#isFailing = false
    this.#serveWaiting()
  }

  #isFresh(): boolean {
    return this.#now() - this.#currentAt < FRESH_MS
  }

  /** Returns a time that never decreases. A backward step of the clock expires every check. */
  #now(): number {
    const reading = this.#clock.now()
    if (reading < this.#lastReading) this.#offset += this.#lastReading - reading + FRESH_MS
    this.#lastReading = reading
    return reading + this.#offset
  }

  /** The earliest time for another check. It overlaps with the last, whose requests may be lost. */
  get #nextCheckAt(): number {
    return (this.#checks[0]?.startedAt ?? Number.NEGATIVE_INFINITY) + FRESHNESS_CHECK_MS / 2
  }

  #renew(now: number): void {
    if (now >= this.#nextCheckAt && !this.#host.safeMode.isActive) this.#start(now)
  }

  /** Repeats the check for the waiting refreshes, and serves them after `ms` if none succeeds. */
  #wait(ms: number): void {
    const untilNextMs = this.#nextCheckAt - this.#now()
    const delayMs = untilNextMs > 0 ? Math.min(ms, untilNextMs) : ms
    this.#timer = this.#clock.setTimer(delayMs, () =>
      this.#host.turn(() => {
        this.#renew(this.#now())
        this.#isFailing = delayMs === ms
        if (this.#isFailing) this.#serveWaiting()
        else this.#wait(ms - delayMs)
      }),
    )
  }

  #start(now: number, applied = this.#host.applier.readable): void {
    const { conf, identity, peers } = this.#host
    const check: Check = { startedAt: now, conf, logEnds: [] }
    const [last] = this.#checks
    const keepsLast = last?.conf === conf && now - last.startedAt < FRESHNESS_CHECK_MS
    this.#checks = keepsLast ? [check, last] : [check]
    for (const id of conf.voters) {
      if (id !== identity.id) {
        peers.request(id, { logEnd: { applied } }, FRESHNESS_CHECK_MS, (response) => {
          if (typeof response !== 'string')
            this.#host.turn(() => this.#onResponse(check, id, response))
        })
        continue
      }
      const own = this.reportLogEnd(applied)
      if (own !== null) check.logEnds.push(own)
    }
  }

  /** Any other response may tell this member that it was removed. */
  #onResponse({ logEnds }: Check, from: MemberId, response: PeerResponse): void {
    if (response.logEnd) logEnds.push(logIndex(toNumber(response.logEnd.index)))
    else this.#host.inbox.onResponse(from, response)
  }

  #serveWaiting(): void {
    if (this.#timer !== null) this.#clock.clearTimer(this.#timer)
    this.#timer = null
    for (const serve of this.#waiting.splice(0)) serve(this.#isFresh())
  }
}
