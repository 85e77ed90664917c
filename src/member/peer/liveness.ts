import { ELECTION_TICKS } from '../../limits.ts'
import type { MemberId } from '../../types.ts'

/** A member that was heard of within this many ticks is alive. */
export const ALIVE_TICKS = 2 * ELECTION_TICKS

/** Guards when each member was last heard of, in ticks of this life. */
export class Liveness {
  readonly #host: { readonly ticks: number }
  readonly #heardAt = new Map<MemberId, number>()
  /** Since when each has been heard of without a gap. */
  readonly #steadySince = new Map<MemberId, number>()
  #listeningSince = 0
  /** Since when this member had been in touch with another, when it began to listen. */
  #inTouchSince = 0

  constructor(host: { readonly ticks: number }) {
    this.#host = host
  }

  onHeard(id: MemberId): void {
    if (!this.isHeardLately(id)) this.#steadySince.set(id, this.#host.ticks)
    this.#heardAt.set(id, this.#host.ticks)
  }

  /** This member woke, or another member leads: who lives has yet to say so. */
  listenAnew(): void {
    const { ticks } = this.#host
    this.#listeningSince = ticks
    this.#inTouchSince = ticks
    for (const [id, since] of this.#steadySince) {
      // An election may have passed since the last leader was heard of.
      const isRecent = ticks - (this.#heardAt.get(id) ?? 0) < 2 * ALIVE_TICKS
      if (isRecent) this.#inTouchSince = Math.min(this.#inTouchSince, since)
    }
  }

  /** It has listened for long enough to have heard of every member that lives. */
  get hasListened(): boolean {
    return this.#host.ticks - this.#listeningSince > ALIVE_TICKS
  }

  isHeardLately(id: MemberId): boolean {
    const at = this.#heardAt.get(id)
    return at !== undefined && this.#host.ticks - at < ALIVE_TICKS
  }

  /**
   * For how many ticks the member has been heard of without a gap. Followers do not hear of each
   * other: who answers a new leader at once counts as there for as long as that one was.
   */
  steadyTicks(id: MemberId): number {
    if (!this.isHeardLately(id)) return 0
    const since = this.#steadySince.get(id) ?? 0
    const isPrompt = since <= this.#listeningSince + ALIVE_TICKS
    return this.#host.ticks - (isPrompt ? Math.min(since, this.#inTouchSince) : since)
  }

  /** The member was heard of lately, and since this one began to listen. */
  isAlive(id: MemberId): boolean {
    return this.isHeardLately(id) && (this.#heardAt.get(id) ?? 0) >= this.#listeningSince
  }
}
