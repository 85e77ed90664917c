import { ELECTION_TICKS } from '../../limits.ts'
import type { MemberId } from '../../types.ts'

/** A member counts as alive for this many ticks after its last message. */
export const ALIVE_TICKS = 2 * ELECTION_TICKS

/** Tracks the last contact with each member, in ticks of this incarnation. */
export class Liveness {
  readonly #host: { readonly ticks: number }
  readonly #heardAt = new Map<MemberId, number>()
  /** The start of each member's current period of uninterrupted contact. */
  readonly #steadySince = new Map<MemberId, number>()
  #listeningSince = 0
  /**
   * The start of this member's longest uninterrupted contact with any peer, as of the last reset.
   */
  #inTouchSince = 0

  constructor(host: { readonly ticks: number }) {
    this.#host = host
  }

  onHeard(id: MemberId): void {
    if (!this.isHeardLately(id)) this.#steadySince.set(id, this.#host.ticks)
    this.#heardAt.set(id, this.#host.ticks)
  }

  /**
   * Starts a new observation period after a wake or a leader change. Each peer must make contact
   * again to count as alive.
   */
  listenAnew(): void {
    const { ticks } = this.#host
    this.#listeningSince = ticks
    this.#inTouchSince = ticks
    for (const [id, since] of this.#steadySince) {
      // Allow for an election since the last contact with the previous leader.
      const isRecent = ticks - (this.#heardAt.get(id) ?? 0) < 2 * ALIVE_TICKS
      if (isRecent) this.#inTouchSince = Math.min(this.#inTouchSince, since)
    }
  }

  /** Whether the observation period is long enough for every live member to have made contact. */
  get hasListened(): boolean {
    return this.#host.ticks - this.#listeningSince > ALIVE_TICKS
  }

  isHeardLately(id: MemberId): boolean {
    const at = this.#heardAt.get(id)
    return at !== undefined && this.#host.ticks - at < ALIVE_TICKS
  }

  /**
   * Returns the number of ticks of uninterrupted contact with a member. Followers do not talk to
   * each other, so a member that responds promptly to a new leader is credited with the time for
   * which that leader was connected.
   */
  steadyTicks(id: MemberId): number {
    if (!this.isHeardLately(id)) return 0
    const since = this.#steadySince.get(id) ?? 0
    const isPrompt = since <= this.#listeningSince + ALIVE_TICKS
    return this.#host.ticks - (isPrompt ? Math.min(since, this.#inTouchSince) : since)
  }

  /**
   * Reports whether the member has made contact recently and within the current observation period.
   */
  isAlive(id: MemberId): boolean {
    return this.isHeardLately(id) && (this.#heardAt.get(id) ?? 0) >= this.#listeningSince
  }
}
