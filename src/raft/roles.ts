/** Message handling on candidates and followers. */
import { type MemberId, NO_MEMBER } from '../types.ts'
import { becomeFollower, type Core, send, ZERO_TERM } from './core.ts'
import { becomeLeader, hup, poll, startCampaign } from './election.ts'
import { handleAppend, handleHeartbeat, handleSnapshot } from './receive.ts'
import { appendEntries, broadcastAppend, writeFirstEntry } from './replicate.ts'
import {
  EntryType,
  type Message,
  MessageType,
  ReadOnlyOption,
  Role,
  type StepError,
} from './types.ts'

/**
 * Shared by candidates and pre-candidates. Each counts only the responses to its own type of
 * request.
 */
export function stepCandidate(r: Core, m: Message): StepError | null {
  switch (m.type) {
    case MessageType.Prop:
    case MessageType.ReadIndex:
      return 'proposal dropped'
    case MessageType.App:
    case MessageType.Heartbeat:
    case MessageType.Snap:
      // The message is from the current term, so another node won the election.
      becomeFollower(r, m.term, m.from)
      return stepFollower(r, m)
    case MessageType.VoteResp:
      if (r.role === Role.Candidate) handleVoteResponse(r, m)
      return null
    case MessageType.PreVoteResp:
      if (r.role === Role.PreCandidate) handleVoteResponse(r, m)
      return null
  }
  return null
}

function handleVoteResponse(r: Core, m: Message): void {
  const result = poll(r, m.from, !m.reject)
  if (result === 'lost') {
    // Keep the current term. A pre-vote response may carry a future term that this node never
    // entered.
    becomeFollower(r, r.term, NO_MEMBER)
  } else if (result === 'won') {
    if (r.role === Role.PreCandidate) {
      startCampaign(r, 'election')
    } else {
      becomeLeader(r)
      // Each peer gets only one append until its probe succeeds. Including the pending proposals in
      // that append saves a round trip.
      const waiting = r.config.onElected?.() ?? []
      if (waiting.length > 0) {
        writeFirstEntry(r)
        appendEntries(
          r,
          waiting.map((data) => ({ type: EntryType.Normal, data })),
        )
      }
      broadcastAppend(r)
    }
  }
}

export function stepFollower(r: Core, m: Message): StepError | null {
  switch (m.type) {
    case MessageType.Prop:
      if (r.leader === NO_MEMBER || r.config.disableProposalForwarding) return 'proposal dropped'
      send(r, m.type, r.leader, { from: m.from, entries: m.entries })
      return null
    case MessageType.ReadIndex: {
      const target = r.leader !== NO_MEMBER ? r.leader : votedFor(r)
      if (target === NO_MEMBER) return 'proposal dropped'
      send(r, m.type, target, {
        from: m.from,
        context: m.context,
        logTerm: r.config.oneRound ? r.term : ZERO_TERM,
      })
      return null
    }
    case MessageType.TransferLeader:
      if (r.leader !== NO_MEMBER) send(r, m.type, r.leader, { from: m.from })
      return null
    case MessageType.App:
      onLeaderMessage(r, m)
      handleAppend(r, m)
      return null
    case MessageType.Heartbeat:
      onLeaderMessage(r, m)
      handleHeartbeat(r, m)
      return null
    case MessageType.Snap:
      onLeaderMessage(r, m)
      handleSnapshot(r, m)
      return null
    case MessageType.TimeoutNow:
      // A leadership transfer skips PreVote and overrides the leader lease.
      hup(r, 'forced')
      return null
    case MessageType.ReadIndexResp:
      r.readStates.push({ index: m.index, context: m.context })
      return null
  }
  return null
}

/**
 * Returns the candidate that this node voted for in the current term. While there is no known
 * leader, requests can be sent to that candidate. They arrive after the vote, so if the candidate
 * wins, they reach the new leader.
 */
function votedFor(r: Core): MemberId {
  return r.vote === r.id ? NO_MEMBER : r.vote
}

function onLeaderMessage(r: Core, m: Message): void {
  r.electionElapsed = 0
  r.leaseExpired = false
  r.leader = m.from
}

/**
 * Forgets the leader so that this node can vote and campaign immediately. Call it if the leader is
 * believed to be down. It has no effect with lease-based reads.
 */
export function forgetLeader(r: Core): void {
  if (r.role === Role.Follower && r.config.readOnly !== ReadOnlyOption.LeaseBased)
    r.leader = NO_MEMBER
}
