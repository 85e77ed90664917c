import type { Membership } from '../../cluster/membership.ts'
import type { Store } from '../../mvcc/index.ts'
import type { quorate } from '../../proto/generated/member.js'
import type { Raft, Role } from '../../raft/index.ts'
import type { BootId, ClusterId, LogIndex, MemberId, Term } from '../../types.ts'
import type { Access } from '../access/access.ts'
import type { Applier } from '../apply/applier.ts'
import type { ApplyMeter } from '../apply/apply-meter.ts'
import type { Flags } from '../apply/flags.ts'
import type { Roster } from '../apply/roster.ts'
import type { SafeMode } from '../apply/safe-mode.ts'
import type { ClusterFormat } from '../background/cluster-format.ts'
import type { CorruptionCheck } from '../background/corruption-check.ts'
import type { Events } from '../events/events.ts'
import type { CampaignTimer } from '../leadership/campaign-timer.ts'
import type { Colos } from '../leadership/colos.ts'
import type { LeaderMover } from '../leadership/leader-mover.ts'
import type { Leases } from '../lease/leases.ts'
import type { ConfChanges } from '../membership/conf-changes.ts'
import type { Joining } from '../membership/joining.ts'
import type { RemovalNotices } from '../membership/removal-notices.ts'
import type { CatchUp } from '../peer/catch-up.ts'
import type { Forwards } from '../peer/forwards.ts'
import type { Liveness } from '../peer/liveness.ts'
import type { Peers } from '../peer/peers.ts'
import type { PendingReads } from '../proposal/pending-reads.ts'
import type { PendingWrites } from '../proposal/pending-writes.ts'
import type { Proposer } from '../proposal/proposer.ts'
import type { Quota } from '../proposal/quota.ts'
import type { Sleeper } from '../sleep/sleeper.ts'
import type { Identity } from '../storage/member-table.ts'
import type { SqlLog } from '../storage/sql-log.ts'
import type { Counters } from '../turn/counters.ts'
import type { Deadlines } from '../turn/deadlines.ts'
import type { LogLine } from '../turn/logger.ts'
import type { Watches } from '../watch/streams.ts'

/** The view of `Replica` that the inbox, the wiring and the change handlers depend on. */
export interface ReplicaHost {
  readonly identity: Identity
  readonly boot: BootId
  readonly store: Store
  readonly log: SqlLog
  readonly raft: Raft
  readonly peers: Peers
  readonly writes: PendingWrites
  readonly reads: PendingReads
  readonly counters: Counters
  readonly deadlines: Deadlines
  readonly leases: Leases
  readonly watches: Watches
  readonly access: Access
  readonly flags: Flags
  readonly leaderMover: LeaderMover
  readonly colos: Colos
  readonly events: Events
  readonly corruption: CorruptionCheck
  readonly changes: ConfChanges
  readonly joining: Joining
  readonly roster: Roster
  readonly removalNotices: RemovalNotices
  readonly catchUp: CatchUp
  readonly liveness: Liveness
  readonly sleeper: Sleeper
  readonly applier: Applier
  readonly safeMode: SafeMode
  readonly leader: MemberId
  readonly quota: Quota
  readonly applyMeter: ApplyMeter
  readonly format: ClusterFormat
  readonly forwards: Forwards
  readonly proposer: Proposer
  readonly campaignTimer: CampaignTimer

  readonly key: string
  readonly asleep: boolean
  readonly mayHaveLeader: boolean
  readonly isCurrent: boolean
  readonly ticks: number
  readonly role: Role
  readonly term: Term
  readonly commit: LogIndex
  readonly membership: Membership
  readonly leaderName: string
  readonly unappliedConfChanges: number
  readonly logLine: LogLine
  isKnown(id: MemberId): boolean
  nameOf(id: MemberId): string
  removalProof(cluster: ClusterId): quorate.member.IRemoval
  turn(fn: () => void): void
}
