/**
 * Majority and joint quorums (thesis §3.3 and §4.3), as pure functions over lists of voters. A
 * joint configuration requires a majority of both halves. An empty half defers to the other.
 */
import type { MemberId } from '../types.ts'

export type VoteResult = 'pending' | 'lost' | 'won'

/** Returns the index that a voter has acknowledged, or undefined if it is unknown. */
export type Acked = (voter: MemberId) => number | undefined
/** Returns a voter's vote, or undefined if it has not voted. */
export type Voted = (voter: MemberId) => boolean | undefined

/**
 * Returns the highest index that a majority of `voters` has acknowledged. Returns Infinity if there
 * are no voters, so that the minimum over a joint configuration is the other half's result.
 */
export function majorityCommitted(voters: readonly MemberId[], acked: Acked): number {
  const n = voters.length
  if (n === 0) return Number.POSITIVE_INFINITY
  // Insertion sort, ascending. n is small, and this runs for every acknowledgment.
  const sorted: number[] = []
  for (const id of voters) {
    const index = acked(id) ?? 0
    let at = sorted.length
    while (at > 0 && (sorted[at - 1] ?? 0) > index) at--
    if (at === sorted.length) sorted.push(index)
    else sorted.splice(at, 0, index)
  }
  // The (floor(n/2)+1)th highest index has been acknowledged by a majority.
  return sorted[n - (Math.floor(n / 2) + 1)] ?? 0
}

/**
 * Returns the result of an election among `voters`. An empty set wins, so that a joint election is
 * decided by the other half.
 */
export function majorityVote(voters: readonly MemberId[], voted: Voted): VoteResult {
  if (voters.length === 0) return 'won'
  const quorum = Math.floor(voters.length / 2) + 1
  let yes = 0
  let missing = 0
  for (const id of voters) {
    const vote = voted(id)
    if (vote === undefined) missing++
    else if (vote) yes++
  }
  if (yes >= quorum) return 'won'
  return yes + missing >= quorum ? 'pending' : 'lost'
}

/** Returns the highest index that is committed in both halves. */
export function jointCommitted(
  incoming: readonly MemberId[],
  outgoing: readonly MemberId[],
  acked: Acked,
): number {
  const first = majorityCommitted(incoming, acked)
  return outgoing.length === 0 ? first : Math.min(first, majorityCommitted(outgoing, acked))
}

/**
 * Returns the result of a joint election. It is won if both halves are won, and lost if either is
 * lost.
 */
export function jointVote(
  incoming: readonly MemberId[],
  outgoing: readonly MemberId[],
  voted: Voted,
): VoteResult {
  const a = majorityVote(incoming, voted)
  const b = majorityVote(outgoing, voted)
  if (a === b) return a
  return a === 'lost' || b === 'lost' ? 'lost' : 'pending'
}
