/**
 * The sleep protocol. An awake member ticks, which drives heartbeats, elections and request
 * deadlines. A sleeping member has no timers, sends nothing and holds no streams, so the platform
 * can hibernate it and it is not billed.
 *
 * A leader that has been idle for a while goes silent and then sends a sleep request to every live
 * member. A member that is also idle and has applied the same log agrees and sleeps immediately. If
 * all agree, the leader sleeps too. Otherwise it resumes heartbeats before any election timeout
 * expires. Work that needs a peer wakes a member, and its messages wake the others.
 */

import { invariant } from '../../base/invariant.ts'
import {
  LEADERLESS_SLEEP_TICKS,
  SLEEP_AFTER_ROUND_TRIPS,
  SLEEP_BACKOFF_MAX,
  SLEEP_OFFER_TICKS,
  SLEEP_QUIET_TICKS,
  SLEEP_TIMEOUT_MS,
  STREAM_OPEN_MS,
} from '../../limits.ts'
import type { Clock, Timer } from '../../ports.ts'
import type { LogIndex, MemberId, Term } from '../../types.ts'
import type { SleepReason, WakeReason } from '../turn/awake-reason.ts'

/**
 * The term and index of the last log entry. Every member's log must end at this entry before the
 * cluster can sleep.
 */
export interface LogEnd {
  readonly term: Term
  readonly index: LogIndex
}

export interface SleepParent {
  /** Reports whether anything is keeping this member awake. */
  isBusy(): boolean
  /**
   * Returns the pending work that needs the peers and must wake this member, or null if there is
   * none.
   */
  wakeReason(): WakeReason | null
  /**
   * Returns the end of the log if this member is the leader and every live member has acknowledged
   * the whole log. Otherwise, returns null.
   */
  prepareSleep(): LogEnd | null
  /** Returns the recently responsive peers, in the order they should receive sleep requests. */
  alivePeers(): readonly MemberId[]
  /** Returns the round trip to the slowest voter that is not known to be down, in milliseconds. */
  slowestRoundTripMs(): number
  /** Returns a timeout of `usualMs`, or a longer one if the peer is too slow to meet that. */
  timeoutMs(peer: MemberId, usualMs: number): number
  /** Called when the leader stops sending messages. */
  onSilent(): void
  /** Reports whether these members and this one form a quorum of every voter set. */
  isQuorum(asleep: ReadonlySet<MemberId>): boolean
  /** Ticks since the last contact with the leader. 0 on the leader. */
  readonly ticksSinceLeader: number
  turn(fn: () => void): void
  tick(): void
  /** Sends a sleep request. `done` is called once, in a turn. */
  requestSleep(
    peer: MemberId,
    logEnd: LogEnd,
    timeoutMs: number,
    done: (response: 'asleep' | 'awake' | 'gone') => void,
  ): void
  /** Called just before sleeping, to close streams and persist in-memory state. */
  beforeSleep(reason: SleepReason): void
  /**
   * Called as the first step of waking. `reason` is null if the member had stopped sending messages
   * but was not yet asleep. `peer` is the name of the member that caused the wake, if any.
   */
  onWake(reason: WakeReason | null, peer: string | null): void
}

/** The sleep state machine. Its ticker runs if and only if the member is not asleep. */
export class Sleep {
  readonly #parent: SleepParent
  readonly #clock: Clock
  readonly #tickMs: number
  readonly #afterTicks: number
  #state: 'awake' | 'silent' | 'asleep' = 'asleep'
  #ticker: Timer | null = null
  /** The number of consecutive idle ticks. */
  #idleTicks = 0
  #silentTicks = 0
  #maxSilentTicks = 0
  #pending = new Set<MemberId>()
  #asleep = new Set<MemberId>()
  /**
   * The number of failed attempts since the last sleep. Each one delays the next attempt further.
   */
  #failedAttempts = 0
  /** Identifies the current attempt, so that late responses to an earlier one are ignored. */
  #attempt = 0

  constructor(
    parent: SleepParent,
    clock: Clock,
    options: { readonly tickMs: number; readonly sleepAfterTicks: number },
  ) {
    this.#parent = parent
    this.#clock = clock
    this.#tickMs = options.tickMs
    this.#afterTicks = options.sleepAfterTicks
  }

  get asleep(): boolean {
    return this.#state === 'asleep'
  }

  get awake(): boolean {
    return this.#state === 'awake'
  }

  /** Restarts the idle period after non-routine activity. */
  resetIdle(): void {
    this.#idleTicks = 0
  }

  /** Wakes the member. Must be called in a turn. */
  wake(reason: WakeReason, peer: string | null = null): void {
    this.#wake(reason, peer)
  }

  #wake(reason: WakeReason | null, peer: string | null): void {
    if (this.#state === 'awake') return
    const slept = this.#state === 'asleep'
    this.#state = 'awake'
    this.#idleTicks = 0
    if (this.#ticker === null) this.#tickLater()
    if (slept) this.#failedAttempts = 0
    this.#parent.onWake(slept ? reason : null, peer)
  }

  /** Wakes the member if there is work for it. Runs at the end of every turn. */
  wakeIfNeeded(): void {
    if (this.#state === 'awake') return
    const reason = this.#parent.wakeReason()
    if (reason !== null) this.wake(reason)
  }

  /** Stops the ticker in any state, even during a tick. Used when the incarnation ends. */
  stop(): void {
    this.#state = 'asleep'
    if (this.#ticker !== null) this.#clock.clearTimer(this.#ticker)
    this.#ticker = null
  }

  /**
   * Handles a sleep request from a leader whose log ends at the same entry. Returns false if this
   * member is busy.
   */
  onSleepRequest(): boolean {
    if (this.#state === 'asleep') return true
    if (this.#parent.isBusy()) {
      this.resetIdle()
      return false
    }
    this.#sleep('idle')
    return true
  }

  #tickLater(): void {
    this.#ticker = this.#clock.setTimer(this.#tickMs, () => {
      this.#ticker = null
      this.#parent.turn(() => this.#tick())
      if (this.#state !== 'asleep' && this.#ticker === null) this.#tickLater()
    })
  }

  #tick(): void {
    if (this.#state === 'silent') {
      this.#silentTicks++
      if (this.#silentTicks === SLEEP_QUIET_TICKS) this.#requestSleep()
      else if (this.#silentTicks > this.#maxSilentTicks) this.#abortAttempt()
      return
    }
    if (this.#state !== 'awake') return
    this.#idleTicks = this.#parent.isBusy() ? 0 : this.#idleTicks + 1
    if (this.#isIdleLongEnough && this.#parent.prepareSleep() !== null) {
      // Wait for the messages in flight to arrive. They would otherwise wake members that had just
      // agreed to sleep.
      this.#state = 'silent'
      this.#silentTicks = 0
      this.#maxSilentTicks = SLEEP_OFFER_TICKS
      this.#attempt++
      this.#parent.onSilent()
      return
    }
    this.#parent.tick()
    const { ticksSinceLeader } = this.#parent
    if (ticksSinceLeader > LEADERLESS_SLEEP_TICKS && this.#idleTicks > LEADERLESS_SLEEP_TICKS) {
      this.#sleep('leaderless')
    }
  }

  get #isIdleLongEnough(): boolean {
    const backoff = Math.min(2 ** this.#failedAttempts, SLEEP_BACKOFF_MAX)
    if (this.#idleTicks < this.#afterTicks * backoff) return false
    // Until it has a stream, a slow voter gets only one heartbeat per round trip and may campaign.
    // Members that are awake reject it, but sleeping members would elect it.
    const ms = this.#parent.slowestRoundTripMs()
    return ms < STREAM_OPEN_MS || this.#idleTicks * this.#tickMs >= SLEEP_AFTER_ROUND_TRIPS * ms
  }

  #requestSleep(): void {
    const logEnd = this.#parent.prepareSleep()
    if (logEnd === null) {
      this.#abortAttempt()
      return
    }
    const attempt = this.#attempt
    this.#asleep = new Set()
    this.#pending = new Set(this.#parent.alivePeers())
    for (const peer of [...this.#pending]) {
      // Waiting for a slow peer starts no election. Its request follows the last heartbeat as
      // closely as any other, and stops its election timer whether it accepts or declines.
      const timeoutMs = this.#parent.timeoutMs(peer, SLEEP_TIMEOUT_MS)
      const extraTicks = Math.ceil((timeoutMs - SLEEP_TIMEOUT_MS) / this.#tickMs)
      this.#maxSilentTicks = Math.max(this.#maxSilentTicks, SLEEP_OFFER_TICKS + extraTicks)
      this.#parent.requestSleep(peer, logEnd, timeoutMs, (response) => {
        if (this.#state !== 'silent' || this.#attempt !== attempt) return
        this.#pending.delete(peer)
        if (response === 'asleep') this.#asleep.add(peer)
        if (response === 'awake') this.#abortAttempt()
        else this.#sleepIfAllAgreed()
      })
    }
    this.#sleepIfAllAgreed()
  }

  #sleepIfAllAgreed(): void {
    if (this.#state !== 'silent' || this.#pending.size > 0) return
    if (this.#parent.isQuorum(this.#asleep) && !this.#parent.isBusy()) this.#sleep('idle')
    else this.#abortAttempt()
  }

  /** Abandons this attempt and resumes heartbeats before any follower times out. */
  #abortAttempt(): void {
    this.#failedAttempts++
    this.#wake(null, null)
  }

  #sleep(reason: SleepReason): void {
    invariant(this.#state !== 'asleep', 'the member must not already be asleep')
    this.stop()
    this.#parent.beforeSleep(reason)
  }
}
