/** Entry points of the state machine: messages and ticks. */
import { NO_MEMBER } from '../types.ts'
import { becomeFollower, type Core, promotable, send } from './core.ts'
import { handleVote, hup, inLease, isForced } from './election.ts'
import { checkQuorum, proposeToLeader, stepLeader } from './leader.ts'
import { abortTransfer, broadcastHeartbeat } from './replicate.ts'
import { stepCandidate, stepFollower } from './roles.ts'
import { EntryType, type Message, MessageType, Role, type StepError } from './types.ts'

/** Processes a message. The term is 0 for local messages and for forwarded proposals and reads. */
export function step(r: Core, m: Message): StepError | null {
  const vote = m.type === MessageType.Vote || m.type === MessageType.PreVote
  // Ignore a vote request that is addressed to another incarnation of this member. This incarnation
  // may have no record of the votes and acknowledgments that the other one sent.
  if (vote && (m.incarnation ?? 0n) !== (r.config.incarnation ?? 0n)) return null
  if (m.term > r.term) {
    if (vote && !isForced(m) && inLease(r)) return null
    handleHigherTerm(r, m)
  } else if (m.term < r.term && m.term !== 0) {
    handleLowerTerm(r, m)
    return null
  }
  if (vote) {
    handleVote(r, m)
    return null
  }
  switch (r.role) {
    case Role.Leader:
      return stepLeader(r, m)
    case Role.Follower:
      return stepFollower(r, m)
    default:
      return stepCandidate(r, m)
  }
}

function handleHigherTerm(r: Core, m: Message): void {
  // A pre-vote request and a granted pre-vote carry a future term, so do not adopt it. Only a
  // rejection carries the sender's actual term.
  if (m.type === MessageType.PreVote || (m.type === MessageType.PreVoteResp && !m.reject)) return
  const leader =
    m.type === MessageType.App || m.type === MessageType.Heartbeat || m.type === MessageType.Snap
  becomeFollower(r, m.term, leader ? m.from : NO_MEMBER)
}

function handleLowerTerm(r: Core, m: Message): void {
  const { checkQuorum, preVote } = r.config
  if (
    (checkQuorum || preVote) &&
    (m.type === MessageType.Heartbeat || m.type === MessageType.App)
  ) {
    // Either the message was delayed, or this node advanced its term while it was partitioned. In
    // the second case, the node is stuck. It cannot win an election because the leader lease makes
    // the other nodes ignore it, and it cannot follow a leader with an older term. Responding with
    // the newer term makes that leader step down, which resolves this.
    send(r, MessageType.AppResp, m.from, {})
  } else if (m.type === MessageType.PreVote) {
    // Without this rejection, a candidate with an older term but a longer log would never learn the
    // newer term and would retry forever.
    send(r, MessageType.PreVoteResp, m.from, { term: r.term, reject: true })
  }
}

export function tick(r: Core): void {
  if (r.role === Role.Leader) tickLeader(r)
  else tickElection(r)
}

function tickElection(r: Core): void {
  r.electionElapsed++
  if (!promotable(r) || r.electionElapsed < r.electionTimeout) return
  r.electionElapsed = 0
  // Expire the lease even if this node cannot campaign, for example because of unapplied
  // configuration changes, so that it can vote for another candidate.
  r.leaseExpired = true
  hup(r, r.config.preVote ? 'pre-election' : 'election')
}

function tickLeader(r: Core): void {
  r.heartbeatElapsed++
  r.electionElapsed++
  if (r.electionElapsed >= r.config.electionTicks) {
    r.electionElapsed = 0
    if (r.config.checkQuorum) checkQuorum(r)
    if (r.role === Role.Leader) abortTransfer(r)
  }
  if (r.role !== Role.Leader || r.heartbeatElapsed < r.config.heartbeatTicks) return
  r.heartbeatElapsed = 0
  broadcastHeartbeat(r)
}

/**
 * Resumes after a sleep. A leader that has lost its quorum in the meantime steps down within an
 * election timeout, as usual.
 */
export function wake(r: Core): void {
  r.electionElapsed = 0
  if (r.role !== Role.Leader) return
  r.leaseExpired = false
  r.heartbeatElapsed = 0
  broadcastHeartbeat(r)
}

/** Records that all entries up to `index` have been applied. */
export function appliedTo(r: Core, index: Core['log']['applied']): void {
  r.log.appliedTo(index > r.log.applied ? index : r.log.applied)
  if (r.role === Role.Leader && r.tracker.conf.autoLeave && r.log.applied >= r.pendingConfIndex) {
    // Leave the joint configuration. The entry is empty, so the uncommitted size limit does not
    // apply. If it is dropped because of a leadership transfer, this leader or its successor
    // retries after applying the next entry.
    proposeToLeader(r, [{ type: EntryType.ConfChange, data: new Uint8Array(0) }])
  }
}
