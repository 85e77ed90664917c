import { type LogIndex, logIndex, type MemberId } from '../types.ts'
import { Inflights } from './inflights.ts'
import { Progress } from './progress.ts'
import { jointCommitted, jointVote, type VoteResult } from './quorum.ts'
import type { ConfState } from './types.ts'

export const NO_CONF: ConfState = {
  voters: [],
  votersOutgoing: [],
  learners: [],
  learnersNext: [],
  autoLeave: false,
}

export type ProgressMap = ReadonlyMap<MemberId, Progress>

/**
 * Tracks the active configuration, the progress of each member, and the votes in the current
 * election.
 */
export class Tracker {
  /** All lists are sorted in ascending order. */
  conf: ConfState = NO_CONF
  progress: ProgressMap = new Map()
  /**
   * The keys of `progress` in ascending order, so that iteration over peers is deterministic on
   * every node.
   */
  ids: readonly MemberId[] = []
  votes = new Map<MemberId, boolean>()
  readonly #maxInflight: number
  readonly #maxInflightBytes: number
  readonly #matchOf = (id: MemberId): number | undefined => this.progress.get(id)?.match

  constructor(maxInflight: number, maxInflightBytes: number) {
    this.#maxInflight = maxInflight
    this.#maxInflightBytes = maxInflightBytes
  }

  newProgress(next: LogIndex, isLearner: boolean): Progress {
    return new Progress(next, new Inflights(this.#maxInflight, this.#maxInflightBytes), isLearner)
  }

  use(conf: ConfState, progress: ProgressMap): void {
    this.conf = conf
    this.progress = progress
    this.ids = sortedIds(progress.keys())
  }

  /**
   * Returns the highest index that a quorum of voters has acknowledged, or 0 if there are no
   * voters.
   */
  committed(): LogIndex {
    const index = jointCommitted(this.conf.voters, this.conf.votersOutgoing, this.#matchOf)
    return logIndex(Number.isFinite(index) ? index : 0)
  }

  isVoter(id: MemberId): boolean {
    return this.conf.voters.includes(id) || this.conf.votersOutgoing.includes(id)
  }

  /** Reports whether `id` is a quorum by itself. */
  isOnlyVoter(id: MemberId): boolean {
    return (
      this.conf.voters.length === 1 &&
      this.conf.voters[0] === id &&
      this.conf.votersOutgoing.length === 0
    )
  }

  /** Returns the voters of both halves in ascending order. */
  voterIds(): MemberId[] {
    return this.ids.filter((id) => this.isVoter(id))
  }

  quorumActive(): boolean {
    const active = (id: MemberId) => this.progress.get(id)?.recentActive
    return jointVote(this.conf.voters, this.conf.votersOutgoing, active) === 'won'
  }

  resetVotes(): void {
    this.votes.clear()
  }

  /** Records a member's first vote. Any later one is a delayed or duplicate message. */
  recordVote(id: MemberId, granted: boolean): void {
    if (!this.votes.has(id)) this.votes.set(id, granted)
  }

  /** Whether every voter has granted its vote. */
  get isUnanimous(): boolean {
    return this.voterIds().every((id) => this.votes.get(id) === true)
  }

  tally(): VoteResult {
    return jointVote(this.conf.voters, this.conf.votersOutgoing, (id) => this.votes.get(id))
  }
}

export function sortedIds(ids: Iterable<MemberId>): MemberId[] {
  return [...ids].sort((a, b) => (a < b ? -1 : a > b ? 1 : 0))
}
