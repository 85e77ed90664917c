/**
 * The interface shared by the two lease roles. The leader expires leases. Followers forward
 * requests to it and check that it is still there when a lease is due.
 */
import type { GrantedLease } from '../../lease/index.ts'
import type { Store } from '../../mvcc/index.ts'
import type { Ports } from '../../ports.ts'
import type { quorate } from '../../proto/generated/member.js'
import type { Raft, Role } from '../../raft/index.ts'
import type { LeaseId, LogIndex, MemberId, RequestId, Term } from '../../types.ts'
import type { Applier } from '../apply/applier.ts'
import type { Flags } from '../apply/flags.ts'
import type { Peers } from '../peer/peers.ts'
import type { PendingReads } from '../proposal/pending-reads.ts'
import type { PendingWrites } from '../proposal/pending-writes.ts'
import type { Counters } from '../turn/counters.ts'
import type { Deadlines } from '../turn/deadlines.ts'
import type { LeaseRequests } from './requests.ts'
import type { SleepMarker } from './sleep-marker.ts'

/** A lease message between members. */
export type LeaseMessage = quorate.member.ILeaseMessage

export type LeasePorts = Pick<Ports, 'sql' | 'clock' | 'random'>

/** The parts of the member that lease handling depends on. */
export interface LeaseHost {
  readonly identity: { readonly id: MemberId }
  readonly boot: bigint
  readonly store: Store
  /** The cluster's flags. Their alarms determine whether leases can expire. */
  readonly flags: Flags
  readonly raft: Pick<Raft, 'settleTerm'>
  readonly applier: Pick<Applier, 'readable' | 'lastCommitted' | 'leaseChanges'>
  readonly reads: PendingReads
  readonly writes: PendingWrites
  readonly peers: Peers
  readonly deadlines: Deadlines
  readonly role: Role
  readonly leader: MemberId
  readonly term: Term
  /** This member's position among the voters, or -1 if it is not a voter. */
  readonly voterIndex: number
  readonly asleep: boolean
  readonly counters: Counters
}

/** The state shared by a member's two lease roles. */
export interface LeaseParts {
  readonly host: LeaseHost
  readonly ports: LeasePorts
  /** The requests from this member's own clients. */
  readonly requests: LeaseRequests
  readonly marker: SleepMarker
}

/** A revocation that was applied or rejected. */
export interface AppliedRevoke {
  readonly request: RequestId
  readonly id: LeaseId
  /** The log index of the grant being revoked. Set only if the leader expired the lease. */
  readonly granted?: LogIndex
}

/** The lease operations that differ between the leader and a follower. */
export interface LeaseRole {
  /** True if a lease is due, in which case the member must not sleep. */
  readonly busy: boolean
  /**
   * Returns this member's next lease deadline in milliseconds since the epoch, or null if there is
   * none.
   */
  nextDue(): number | null
  /** Called on contact with a leader. */
  onLeaderContact(): void
  /** Sends this member's pending requests to `leader`. */
  sendRequests(leader: MemberId): void
  /** Called when the grant of an ordinary lease is applied. */
  onGranted(grant: GrantedLease): void
  /** Called once the due times of all the turn's grants have been corrected. */
  endTurn(): void
  /** Returns the lease message for the next batch to `to`, or null if there is none. */
  messageFor(to: MemberId, leader: MemberId, tick: number): LeaseMessage | null
  /**
   * Handles the requests and announcements in a peer's message. Responses are handled separately.
   * `boot` is the sender's boot ID.
   */
  onMessage(from: MemberId, boot: bigint, message: LeaseMessage): void
  onAlarm(now: number): void
}
