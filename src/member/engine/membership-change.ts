/** Propagates a membership change to the components of an engine. */
import { type MemberInfo, membershipChanges } from '../../cluster/membership.ts'
import type { RecentEntry } from '../../mvcc/index.ts'
import { type ConfChange, Role } from '../../raft/index.ts'
import type { LogIndex, RequestId } from '../../types.ts'
import type { Engine } from './engine.ts'
import type { EngineParent } from './options.ts'

/** Applies a membership change for the applier. Returns 0 on success, or the rejection reason. */
export function applyMembershipEntry(
  engine: Engine,
  parent: EngineParent,
  entry: ConfChange,
  id: RequestId,
  index: LogIndex,
  before: RecentEntry | null,
): number {
  const { roster, raft, identity } = engine
  const { members } = roster.membership
  const { reason, removed } = roster.apply(raft, entry, index, before)
  onMembershipChange(engine, members)
  engine.joining.onMembershipChange()
  if (removed?.id === identity.id) parent.onRemoved(engine.removalProof(identity.cluster))
  else if (removed !== null) engine.removalNotices.onRemoved(removed)
  engine.changes.onApplied(id, reason)
  return reason
}

/** Updates the peer list and logs each changed member. The leader also counts promotions. */
export function onMembershipChange(engine: Engine, before: readonly MemberInfo[]): void {
  const { members } = engine.membership
  for (const { change, member } of membershipChanges(before, members)) {
    if (change === 'promoted' && engine.role === Role.Leader) engine.counters.learnersPromoted++
    const { name, id, region } = member
    engine.logLine('info', 'membership', { change, name, id: id.toString(16), region })
  }
  engine.peers.update(members)
}
