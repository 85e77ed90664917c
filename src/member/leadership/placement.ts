/**
 * The leader placement policy. A write submitted to a follower takes an extra round trip to the
 * leader. The best leader is therefore the member that receives the most writes, unless the
 * operator has configured a preference.
 *
 * The policy avoids flapping, and waking up does not trigger a move by itself. Before it moves, the
 * leader must have been awake for several full minutes, and the same member must have been the
 * busiest in each of them. Every move, even a failed one, doubles how long this member waits before
 * moving leadership again. The wait resets after a long enough period without moves.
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
 * Preferred leaders, as member or region names, with the most preferred first. If set, they take
 * priority over placement by write traffic. If the list is empty, leadership moves to the member
 * that receives the most writes. Null disables leader placement.
 */
export type LeaderPreference = readonly string[] | null

/** A member, as seen by the leader. */
export interface LeaderCandidate {
  readonly id: MemberId
  readonly name: string
  readonly region: string
  /**
   * True if the member is a voter, is responsive, and has the leader's log apart from entries in
   * flight. Always true for the leader.
   */
  readonly eligible: boolean
}

export interface PlacementView {
  readonly self: MemberId
  /** True if a transfer would not interrupt anything. */
  readonly stable: boolean
  /** In membership order. */
  readonly members: readonly LeaderCandidate[]
}

/** The number of writes in one minute, by the member that received them. */
export type WriteCounts = ReadonlyMap<MemberId, number>

/** Parses `QUORATE_LEADERS`, which is empty, `off`, or a comma-separated list. */
export function parseLeaderPreference(text: string | undefined): LeaderPreference {
  const names = splitCommaList(text ?? '')
  return names.length === 1 && names[0] === 'off' ? null : names
}

/**
 * Returns the member that received most of a minute's writes. Returns null if there were too few
 * writes or no member had a large enough share.
 */
export function busiestMember(minute: WriteCounts): MemberId | null {
  let total = 0
  let most = 0
  let member: MemberId | null = null
  for (const [id, writes] of minute) {
    total += writes
    if (writes > most) {
      most = writes
      member = id
    }
  }
  return total >= PLACEMENT_WRITES && most >= total * PLACEMENT_SHARE ? member : null
}

/**
 * Returns the eligible member that ranks highest in the list. Returns null if that is the leader or
 * no listed member is eligible.
 */
export function preferredMember(
  list: readonly string[],
  { self, members }: PlacementView,
): MemberId | null {
  const rank = ({ name, region }: LeaderCandidate): number => {
    const nameRank = list.indexOf(name)
    // A name shared by a member and a region refers to the member.
    const isMember = (entry: string): boolean => members.some((m) => m.name === entry)
    const regionRank = list.findIndex((entry) => entry === region && !isMember(entry))
    return Math.min(
      nameRank < 0 ? list.length : nameRank,
      regionRank < 0 ? list.length : regionRank,
    )
  }
  const leader = members.find((m) => m.id === self)
  let best = leader === undefined ? list.length : rank(leader)
  let found: MemberId | null = null
  for (const member of members) {
    if (!member.eligible || rank(member) >= best) continue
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
  preference: LeaderPreference,
  members: readonly Pick<LeaderCandidate, 'name' | 'region'>[],
): string[] {
  return (preference ?? []).filter(
    (entry) => !members.some(({ name, region }) => entry === name || entry === region),
  )
}

/**
 * Decides when to move the leader, based on the writes seen while leading. The state is in memory
 * only and resets on restart.
 */
export class Placement {
  readonly #preference: LeaderPreference
  /** The tick at which this member became leader or woke up as leader. */
  #since = 0
  #minute = new Map<MemberId, number>()
  /** The busiest member, and for how many consecutive minutes it has been the busiest. */
  #streak: { readonly member: MemberId | null; readonly minutes: number } = {
    member: null,
    minutes: 0,
  }
  /**
   * The tick of the last move that this member initiated. The next move waits `#factor` times the
   * base delay.
   */
  #movedAt = Number.NEGATIVE_INFINITY
  #factor = 1

  constructor(preference: LeaderPreference) {
    this.#preference = preference
  }

  /** Restarts the measurement when this member becomes leader or wakes up. */
  reset(tick: number): void {
    this.#since = tick
    this.#minute = new Map()
    this.#streak = { member: null, minutes: 0 }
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
    const ticksAsLeader = tick - this.#since
    if (this.#preference === null || ticksAsLeader <= 0) return null
    if (ticksAsLeader % PLACEMENT_MINUTE_TICKS === 0) this.#endMinute()
    if (ticksAsLeader % PLACEMENT_CHECK_TICKS !== 0) return null
    const byList = this.#preference.length > 0
    const baseDelay = byList ? PLACEMENT_LIST_TICKS : PLACEMENT_MINUTES * PLACEMENT_MINUTE_TICKS
    if (tick - this.#movedAt >= baseDelay * this.#factor * PLACEMENT_RESET_FACTOR) this.#factor = 1
    if (
      ticksAsLeader < baseDelay * this.#factor ||
      (!byList && this.#streak.minutes < PLACEMENT_MINUTES)
    )
      return null
    const current = view()
    const to = byList ? preferredMember(this.#preference, current) : this.#streak.member
    if (
      to === null ||
      to === current.self ||
      !current.stable ||
      !current.members.some((m) => m.id === to && m.eligible)
    )
      return null
    this.#factor = Math.min(this.#factor * 2, PLACEMENT_WAIT_FACTOR)
    this.#movedAt = tick
    this.reset(tick)
    return to
  }

  #endMinute(): void {
    const member = busiestMember(this.#minute)
    this.#minute = new Map()
    this.#streak = {
      member,
      minutes: member !== null && member === this.#streak.member ? this.#streak.minutes + 1 : 1,
    }
  }
}
