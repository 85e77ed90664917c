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
  | 'restartedLearner'
  | 'laggingMember'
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
  | 'removedMember'

/** Why a member goes to sleep. */
export type SleepReason = 'idle' | 'leaderless'

/**
 * The values of the `reason` label of `quorate_wakes_total`, also used in logs. Dashboards depend
 * on them, so do not change them.
 */
export const WAKE_LABELS: Readonly<Record<WakeReason, string>> = {
  created: 'bootstrap',
  peer: 'peer message',
  snapshotReceive: 'incoming snapshot',
  halfAppliedEntry: 'partly applied entry',
  write: 'write',
  linearizableRead: 'linearizable read',
  memberChange: 'membership change',
  memberIntroduction: 'member initialization',
  leases: 'leases',
  leaderTransfer: 'leader transfer',
  clusterDeletion: 'cluster deletion',
  watchLag: 'slow watcher',
  hashComparison: 'corruption check',
  absentMember: 'unreachable member',
  restartedLearner: 'restarted learner',
  laggingMember: 'lagging member',
  compactionDue: 'compaction',
  selfHosted: 'self-hosted',
}

/** The text logged for each sleep reason. */
export const SLEEP_TEXTS: Readonly<Record<SleepReason, string>> = {
  idle: 'the cluster is idle',
  leaderless: 'no leader and no pending requests',
}
