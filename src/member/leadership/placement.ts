/**
 * The leader placement policy. A write submitted to a follower pays an extra round trip to the
 * leader, so the best leader is the member that receives the most writes, unless the operator has
 * configured a preference.
 *
 * The policy avoids flapping, and waking up never triggers a move by itself. The leader must have
 * been awake for several full minutes, all with the same busiest member. Each move doubles the wait
 * before this member's next one, until there has been a long enough period without moves. A failed
 * move counts as a move.
 */
import { splitCommaList } from '../../cluster/names.ts'
import {
  PLACEMENT_CHECK_TICKS,
  PLACEMENT_LIST_TICKS,
  PLACEMENT_MINUTE_TICKS,
  PLACEMENT_MINUTES,
  PLACEMENT_RESET_FACTOR,
  PLACEMENT_SHARE,
  PLACEMENT_WAIT_FACTOR,
  PLACEMENT_WRITES,
} from '../../limits.ts'
import type { MemberId } from '../../types.ts'

/**
 * Member or region names in order of preference, which override traffic. If the list is empty, the
 * leader follows the writes. Null disables leader placement.
 */
export type Preference = readonly string[] | null

/** A member, as seen by the leader. */
export interface Candidate {
  readonly id: MemberId
  readonly name: string
  readonly region: string
  /**
   * True if the member is a voter, is responsive, and has the leader's log apart from entries in
   * flight. Always true for the leader.
   */
  readonly fit: boolean
}

export interface PlacementView {
  readonly self: MemberId
  /** True if a transfer would not interrupt anything. */
  readonly calm: boolean
  /** In membership order. */
  readonly members: readonly Candidate[]
}

/** The number of writes in one minute, by the member that received them. */
export type Minute = ReadonlyMap<MemberId, number>

/** Parses `QUORATE_LEADERS`, which is empty, `off`, or a comma-separated list. */
export function parsePreference(text: string | undefined): Preference {
  const names = splitCommaList(text ?? '')
  return names.length === 1 && names[0] === 'off' ? null : names
}

/**
 * Returns the member that received most of a minute's writes. Returns null if there were too few
 * writes or no member had a large enough share.
 */
export function busiest(minute: Minute): MemberId | null {
  let all = 0
  let most = 0
  let who: MemberId | null = null
  for (const [id, writes] of minute) {
    all += writes
    if (writes > most) {
      most = writes
      who = id
    }
  }
  return all >= PLACEMENT_WRITES && most >= all * PLACEMENT_SHARE ? who : null
}

/**
 * Returns the eligible member that ranks highest in the list. Returns null if that is the leader or
 * no listed member is eligible.
 */
export function preferred(
  list: readonly string[],
  { self, members }: PlacementView,
): MemberId | null {
  const rank = ({ name, region }: Candidate): number => {
    const named = list.indexOf(name)
    // A name shared by a member and a region refers to the member.
    const isMember = (word: string): boolean => members.some((m) => m.name === word)
    const placed = list.findIndex((word) => word === region && !isMember(word))
    return Math.min(named < 0 ? list.length : named, placed < 0 ? list.length : placed)
  }
  const leader = members.find((m) => m.id === self)
  let best = leader === undefined ? list.length : rank(leader)
  let found: MemberId | null = null
  for (const member of members) {
    if (!member.fit || rank(member) >= best) continue
    best = rank(member)
    found = member.id
  }
  return found
}

/**
 * Returns the listed names that match no member or region. They are typos, or members that have not
 * been added yet.
 */
export function unknownNames(
  preference: Preference,
  members: readonly Pick<Candidate, 'name' | 'region'>[],
): string[] {
  return (preference ?? []).filter(
    (word) => !members.some(({ name, region }) => word === name || word === region),
  )
}

/**
 * Decides when to move the leader, based on the writes seen while leading. The state is in memory
 * only and resets on restart.
 */
export class Placement {
  readonly #preference: Preference
  /** The tick at which this member became leader or woke up as leader. */
  #since = 0
  #minute = new Map<MemberId, number>()
  /** The busiest member, and for how many consecutive minutes it has been the busiest. */
  #run: { readonly who: MemberId | null; readonly minutes: number } = { who: null, minutes: 0 }
  /**
   * The tick of the last move that this member initiated. The next move waits `#factor` times the
   * base delay.
   */
  #movedAt = Number.NEGATIVE_INFINITY
  #factor = 1

  constructor(preference: Preference) {
    this.#preference = preference
  }

  /** Restarts the measurement when this member becomes leader or wakes up. */
  begin(tick: number): void {
    this.#since = tick
    this.#minute = new Map()
    this.#run = { who: null, minutes: 0 }
  }

  /** Counts writes that were submitted to the member `from`. */
  onWrites(from: MemberId, writes: number): void {
    this.#minute.set(from, (this.#minute.get(from) ?? 0) + writes)
  }

  /**
   * Runs on each leader tick. Returns the member to transfer leadership to, or null to stay. Every
   * non-null result counts as a move.
   */
  tick(tick: number, view: () => PlacementView): MemberId | null {
    const led = tick - this.#since
    if (this.#preference === null || led <= 0) return null
    if (led % PLACEMENT_MINUTE_TICKS === 0) this.#endMinute()
    if (led % PLACEMENT_CHECK_TICKS !== 0) return null
    const byList = this.#preference.length > 0
    const usual = byList ? PLACEMENT_LIST_TICKS : PLACEMENT_MINUTES * PLACEMENT_MINUTE_TICKS
    if (tick - this.#movedAt >= usual * this.#factor * PLACEMENT_RESET_FACTOR) this.#factor = 1
    if (led < usual * this.#factor || (!byList && this.#run.minutes < PLACEMENT_MINUTES))
      return null
    const seen = view()
    const to = byList ? preferred(this.#preference, seen) : this.#run.who
    if (
      to === null ||
      to === seen.self ||
      !seen.calm ||
      !seen.members.some((m) => m.id === to && m.fit)
    )
      return null
    this.#factor = Math.min(this.#factor * 2, PLACEMENT_WAIT_FACTOR)
    this.#movedAt = tick
    this.begin(tick)
    return to
  }

  #endMinute(): void {
    const who = busiest(this.#minute)
    this.#minute = new Map()
    this.#run = { who, minutes: who !== null && who === this.#run.who ? this.#run.minutes + 1 : 1 }
  }
}
