/** Propagates a membership change to the components of a replica. */
import { type MemberInfo, membershipChanges } from '../../cluster/membership.ts'
import type { RecentEntry } from '../../mvcc/index.ts'
import { type ConfChange, Role } from '../../raft/index.ts'
import type { LogIndex, RequestId } from '../../types.ts'
import type { ReplicaOwner } from './options.ts'
import type { Replica } from './replica.ts'

/** Applies a membership change for the applier. Returns 0 on success, or the rejection reason. */
export function applyMembershipEntry(
  replica: Replica,
  owner: ReplicaOwner,
  entry: ConfChange,
  id: RequestId,
  index: LogIndex,
  before: RecentEntry | null,
): number {
  const { roster, raft, identity } = replica
  const { members } = roster.membership
  const { reason, removed } = roster.apply(raft, entry, index, before)
  onMembershipChange(replica, members)
  replica.joining.onMembershipChange()
  if (removed?.id === identity.id) owner.onRemoved(replica.removalProof(identity.cluster))
  else if (removed !== null) replica.removalNotices.onRemoved(removed)
  replica.changes.onApplied(id, reason)
  return reason
}

/** Updates the peer list and logs each changed member. The leader also counts promotions. */
export function onMembershipChange(replica: Replica, before: readonly MemberInfo[]): void {
  const { members } = replica.membership
  for (const { change, member } of membershipChanges(before, members)) {
    if (change === 'promoted' && replica.role === Role.Leader) replica.counters.learnersPromoted++
    const { name, id, region } = member
    replica.logLine('info', 'membership', { change, name, id: id.toString(16), region })
  }
  replica.peers.update(members)
}
