/**
 * Leader election (paper §5.2 and §5.4.1), PreVote (thesis §9.6), leadership transfer (thesis
 * §3.10) and the leader lease (thesis §6.2.3).
 */

import { invariant } from '../base/invariant.ts'
import { logIndex, type MemberId, term } from '../types.ts'
import {
  becomeCandidate,
  becomePreCandidate,
  type Core,
  castVote,
  NO_CONTEXT,
  promotable,
  reset,
  send,
} from './core.ts'
import { writeFirstEntry } from './replicate.ts'
import { EntryType, type Message, MessageType, Role } from './types.ts'

export type Campaign = 'pre-election' | 'election' | 'forced'

/**
 * The vote request context that overrides the leader lease. Used for leadership transfers and after
 * a wake.
 */
const FORCED = new Uint8Array([1])

export function isForced(m: Message): boolean {
  return m.context.length === FORCED.length && m.context[0] === FORCED[0]
}

/** Starts an election if this node is allowed to campaign. */
export function hup(r: Core, kind: Campaign): void {
  if (r.role === Role.Leader || !promotable(r) || hasMultipleUnappliedChanges(r)) return
  if (r.config.mayCampaign?.() === false) return
  startCampaign(r, kind)
}

/**
 * Reports whether two or more configuration changes are unapplied. If so, the node must not
 * campaign, because two candidates whose configurations differ by more than one change could both
 * win. A single unapplied change is safe, because every majority before the change overlaps every
 * majority after it. Campaigning must be allowed in that case, since a leader may be needed to
 * apply the entries before the change.
 *
 * A leader proposes a change only after it has applied the previous one. If the log has two
 * changes, the first is therefore committed, even if this node has lost its commit index.
 */
function hasMultipleUnappliedChanges(r: Core): boolean {
  const unapplied = r.config.unappliedConfChanges?.() ?? 0
  const { applied, lastIndex } = r.log
  if (applied >= lastIndex) return unapplied > 1
  let previous = 0
  let last = 0
  const page = r.config.maxCommittedBytesPerReady || r.config.maxAppendBytes
  r.log.scan(logIndex(applied + 1), logIndex(lastIndex + 1), page, (entries) => {
    for (const e of entries) if (e.type === EntryType.ConfChange) [previous, last] = [last, e.index]
    return true
  })
  if (previous > 0) r.log.commitTo(logIndex(previous))
  return previous > 0 || unapplied + (last > 0 ? 1 : 0) > 1
}

export function startCampaign(r: Core, kind: Campaign): void {
  const pre = kind === 'pre-election'
  if (pre) becomePreCandidate(r)
  else {
    becomeCandidate(r)
    r.electionReads = r.config.onCampaign?.() ?? null
  }
  const voteTerm = pre ? term(r.term + 1) : r.term
  const type = pre ? MessageType.PreVote : MessageType.Vote
  const { lastIndex, lastTerm } = r.log
  for (const id of r.tracker.voterIds()) {
    if (id === r.id) {
      // The candidate's own vote counts only once it is durable, like any other.
      send(r, voteResponse(type), id, { term: voteTerm })
    } else {
      const context = kind === 'forced' ? FORCED : NO_CONTEXT
      const incarnation = r.config.incarnationOf?.(id) ?? 0n
      send(r, type, id, {
        term: voteTerm,
        index: lastIndex,
        logTerm: lastTerm,
        context,
        incarnation,
      })
    }
  }
}

function voteResponse(type: MessageType): MessageType {
  return type === MessageType.PreVote ? MessageType.PreVoteResp : MessageType.VoteResp
}

/**
 * Reports whether the leader lease is in effect. A node that has received a message from a leader
 * within the minimum election timeout ignores vote requests for higher terms.
 */
export function inLease(r: Core): boolean {
  return (
    r.config.checkQuorum &&
    r.leader !== 0n &&
    !r.leaseExpired &&
    r.electionElapsed < r.config.electionTicks
  )
}

/**
 * Responds to a Vote or PreVote request. Learners must vote too, because they may have been
 * promoted by an entry that they do not have yet. For example, suppose that node 1 is a learner,
 * nodes 2 and 3 commit its promotion, and then node 2 fails. Node 3 now needs node 1's vote, but
 * node 1 will not receive its promotion until node 3 is the leader.
 */
export function handleVote(r: Core, m: Message): void {
  const isRealVote = m.type === MessageType.Vote
  const mayVote =
    r.vote === m.from || // a repeat of a vote already cast
    (r.vote === 0n && r.leader === 0n) || // no vote and no leader in this term
    (!isRealVote && m.term > r.term) // a pre-vote for a future term
  if (mayVote && r.log.isUpToDate({ term: m.logTerm, index: m.index })) {
    // Respond with the request's term. If the response carried this node's term, a pre-candidate
    // with a higher term would drop it as stale.
    send(r, voteResponse(m.type), m.from, { term: m.term })
    if (isRealVote) {
      r.electionElapsed = 0
      castVote(r, m.from)
    }
  } else {
    send(r, voteResponse(m.type), m.from, { term: r.term, reject: true })
  }
}

/** Records a vote and returns the current election result. */
export function poll(r: Core, from: MemberId, granted: boolean) {
  r.tracker.recordVote(from, granted)
  return r.tracker.tally()
}

export function becomeLeader(r: Core): void {
  invariant(r.role !== Role.Follower, 'a follower cannot become leader without an election')
  const { electionReads } = r
  const votes = [...r.tracker.votes]
  reset(r, r.term)
  for (const [id, granted] of votes) r.tracker.recordVote(id, granted)
  // The election confirms these reads, because a quorum voted after they started. If a leader had
  // already been elected in a later term, at least one member of that quorum would have been in
  // that term and rejected the vote. This log therefore has every entry that was committed before
  // the reads started.
  if (electionReads !== null) r.readStates.push({ index: r.log.lastIndex, context: electionReads })
  r.leader = r.id
  r.role = Role.Leader
  const own = r.tracker.progress.get(r.id)
  invariant(own !== undefined, 'a leader is a member')
  own.becomeReplicate()
  own.recentActive = true // never reset, so CheckQuorum counts the leader itself
  // The unapplied entries may include a configuration change. Rather than scan for one, wait until
  // all of them are applied.
  r.pendingConfIndex = r.log.lastIndex
  // A new leader learns the commit index by committing an entry in its own term (thesis §6.4, paper
  // §8). If it already knows that its whole log is committed, it may defer that entry until the
  // first write.
  r.firstEntryDeferred = true
  const allCommitted = r.log.committed === r.log.lastIndex
  if (!allCommitted || r.config.mayDeferFirstEntry?.() !== true) writeFirstEntry(r)
}
