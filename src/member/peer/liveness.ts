import { ELECTION_TICKS } from '../../limits.ts'
import type { MemberId } from '../../types.ts'

/** A member counts as alive for this many ticks after its last message. */
export const ALIVE_TICKS = 2 * ELECTION_TICKS

/** Tracks the last contact with each member, in ticks of this incarnation. */
export class Liveness {
  readonly #host: { readonly ticks: number }
  readonly #lastContact = new Map<MemberId, number>()
  /** The start of each member's current period of uninterrupted contact. */
  readonly #steadySince = new Map<MemberId, number>()
  #observingSince = 0
  /**
   * When the longest-running period of uninterrupted contact with any peer started. Updated by
   * `restartObservation`.
   */
  #connectedSince = 0

  constructor(host: { readonly ticks: number }) {
    this.#host = host
  }

  onContact(id: MemberId): void {
    if (!this.hasRecentContact(id)) this.#steadySince.set(id, this.#host.ticks)
    this.#lastContact.set(id, this.#host.ticks)
  }

  /**
   * Starts a new observation period after a wake or a leader change. Each peer must make contact
   * again to count as alive.
   */
  restartObservation(): void {
    const { ticks } = this.#host
    this.#observingSince = ticks
    this.#connectedSince = ticks
    for (const [id, since] of this.#steadySince) {
      // Use a longer window, because an election may have taken place since the last contact with
      // the previous leader.
      const isRecent = ticks - (this.#lastContact.get(id) ?? 0) < 2 * ALIVE_TICKS
      if (isRecent) this.#connectedSince = Math.min(this.#connectedSince, since)
    }
  }

  /** Whether the observation period is long enough for every live member to have made contact. */
  get isWarmedUp(): boolean {
    return this.#host.ticks - this.#observingSince > ALIVE_TICKS
  }

  hasRecentContact(id: MemberId): boolean {
    const at = this.#lastContact.get(id)
    return at !== undefined && this.#host.ticks - at < ALIVE_TICKS
  }

  /**
   * Returns how long a member has been in uninterrupted contact, in ticks. Followers do not
   * exchange messages, so a new leader has no history for most peers. If a peer responds promptly
   * to the new leader, it is assumed to have been connected for as long as the leader itself.
   */
  steadyTicks(id: MemberId): number {
    if (!this.hasRecentContact(id)) return 0
    const since = this.#steadySince.get(id) ?? 0
    const isPrompt = since <= this.#observingSince + ALIVE_TICKS
    return this.#host.ticks - (isPrompt ? Math.min(since, this.#connectedSince) : since)
  }

  /**
   * Reports whether the member has made contact recently and within the current observation period.
   */
  isAlive(id: MemberId): boolean {
    return this.hasRecentContact(id) && (this.#lastContact.get(id) ?? 0) >= this.#observingSince
  }
}
