/** Propagates a change of leader, or of this member's role, to the components of a replica. */
import { Role, type SoftState } from '../../raft/index.ts'
import { NO_MEMBER } from '../../types.ts'
import type { Replica } from './replica.ts'

export function onRoleChange(
  replica: Replica,
  { leader, role }: SoftState,
  before: SoftState,
): void {
  const { sleeper, counters, changes, reads, leases, leaderMover } = replica
  if (before.role === Role.Leader && role !== Role.Leader) replica.catchUp.stopSending()
  if (leader === before.leader && role === before.role) return
  replica.events.onRoleChange({ leader, role }, before)
  if (leader !== NO_MEMBER) {
    counters.leaderChanges++
    sleeper.onLeaderContact()
  }
  sleeper.resetIdle()
  replica.liveness.restartObservation()
  changes.proposeAgain()
  reads.restartRounds()
  leases.followLeader()
  leaderMover.reset()
  if (leader !== NO_MEMBER) {
    replica.campaignTimer.onLeaderKnown()
    replica.proposer.onLeaderKnown()
  }
  if (role === Role.Candidate) counters.elections++
  replica.logLine('info', 'leader', {
    term: replica.term,
    lead: replica.nameOf(replica.likelyLeader),
    role: roleName(role),
  })
}

/** Returns the role's name for log output. */
function roleName(role: Role): string {
  switch (role) {
    case Role.Leader:
      return 'leader'
    case Role.Candidate:
      return 'candidate'
    case Role.PreCandidate:
      return 'pre-candidate'
    default:
      return 'follower'
  }
}
