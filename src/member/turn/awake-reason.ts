/**
 * Defines why a member wakes, stays awake or sleeps, and how each reason is labeled in metrics and
 * logs.
 */

/** Pending work that needs the other members, or a message from one of them. */
export type WakeReason =
  | 'created'
  | 'peer'
  | 'snapshotReceive'
  | 'halfAppliedEntry'
  | 'write'
  | 'linearizableRead'
  | 'memberChange'
  | 'memberIntroduction'
  | 'leases'
  | 'leaderTransfer'
  | 'clusterDeletion'
  | 'watchLag'
  | 'hashComparison'
  | 'absentMember'
  | 'compactionDue'
  | 'selfHosted'

/** Local work that keeps a member awake without waking the others. */
export type BusyReason =
  | 'apply'
  | 'longRead'
  | 'watches'
  | 'physicalCompaction'
  | 'snapshotSend'
  | 'formerState'

/** Why a member goes to sleep. */
export type SleepReason = 'idle' | 'leaderless'

/**
 * The values of the `why` label of `quorate_wakes_total`, also used in logs. Dashboards depend on
 * them, so do not change them.
 */
export const WAKE_LABELS: Readonly<Record<WakeReason, string>> = {
  created: 'birth',
  peer: 'a peer',
  snapshotReceive: 'a snapshot is being received',
  halfAppliedEntry: 'an entry is half applied',
  write: 'a write',
  linearizableRead: 'a linearizable read',
  memberChange: 'a change of members',
  memberIntroduction: 'a member to be introduced',
  leases: 'leases',
  leaderTransfer: 'the lead is to move',
  clusterDeletion: 'a cluster that was deleted',
  watchLag: 'a watch whose client does not read',
  hashComparison: 'hashes are compared',
  absentMember: 'a member that could not be reached',
  compactionDue: 'compaction is due',
  selfHosted: 'a machine of its own',
}

/** The text logged for each sleep reason. */
export const SLEEP_TEXTS: Readonly<Record<SleepReason, string>> = {
  idle: 'the cluster is idle',
  leaderless: 'no leader and no pending requests',
}
