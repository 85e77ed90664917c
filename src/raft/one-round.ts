/**
 * What a follower asks for in one round trip to its leader, where two are usual: a write, and a
 * linearizable read. etcd-io/raft does neither.
 *
 * **Writes.** An entry of the present term is committed once a quorum has it durably (paper
 * §5.4.2), whether or not the leader has heard so. An append leaves its leader after the leader's
 * own copy is durable. So the leader can say ahead what the receiver's copy will commit: all that a
 * quorum would have if the receiver had everything. In a group of three that is all that the append
 * brings. The leader counts, in the configuration that is in force at its side, just as it would
 * count the receiver's acknowledgement: a follower needs to know nothing of the others, and a
 * learner's copy adds nothing to any quorum.
 *
 * A change of membership, and what follows it, is committed in the usual way: its leader is the
 * first to know, since it judges the next change by the one before, and may itself be the member
 * that goes. One that is applied while the append is on its way does no harm. Before a second
 * change can be appended, the first is committed, and with it all that lies before it.
 *
 * **Reads.** Then somebody may have been answered for an entry that the leader does not yet know to
 * be committed. So a read index is the last entry of the leader's log, not its commit index.
 *
 * A follower's question names the follower's term, and leaves after the read began. If leader and
 * asker are a quorum (two of three voters), nobody was elected to a later term before the read
 * began: one of the two would have voted for him, and be in that term. So no further round is
 * needed. In a group of five they are none: the other three may have elected a leader, and have
 * written since. In a joint configuration both of its halves must say so.
 */

import { type LogIndex, logIndex, type MemberId, type Term } from '../types.ts'
import type { Core } from './core.ts'
import { jointCommitted, jointVote } from './quorum.ts'
import type { Committable } from './types.ts'

/**
 * What is committed once `to` has everything up to `last`, which this leader has; null: nothing
 * that it could count.
 */
export function committableBy(r: Core, to: MemberId, last: LogIndex): LogIndex | null {
  if (!r.config.oneRound) return null
  const { conf, progress } = r.tracker
  const index = jointCommitted(conf.voters, conf.votersOutgoing, (id) =>
    id === to || id === r.id ? last : progress.get(id)?.match,
  )
  const ordinary = r.pendingConfIndex > r.log.applied ? r.pendingConfIndex - 1 : last
  const committable = logIndex(Math.min(index, last, ordinary))
  // Entries of earlier terms are committed by one of this term alone (paper, figure 8).
  return r.log.term(committable) === r.term ? committable : null
}

/** The leader's append says that this follower's copy up to `index` completes a quorum. */
export function noteCommittable(r: Core, index: LogIndex): void {
  if (index > (r.committable?.index ?? r.log.committed)) r.committable = { index, term: r.term }
}

/** Takes for committed what this follower's copy, durable by now, completes a quorum for. */
export function commitOwnCopy(r: Core, { index, term }: Committable): void {
  if (r.term === term) r.log.maybeCommit(index, term)
}

/** Whether a leader and a follower that was in `term` when it asked are a quorum. */
export function isConfirmedBy(r: Core, asker: MemberId, term: Term): boolean {
  if (!r.config.oneRound || term !== r.term) return false
  const { conf } = r.tracker
  const there = (id: MemberId) => (id === asker || id === r.id ? true : undefined)
  return jointVote(conf.voters, conf.votersOutgoing, there) === 'won'
}
