/** The options of an engine, and its callbacks to the `Member` that owns it. */
import type { Machine } from '../../cluster/machine.ts'
import type { MemberInfo } from '../../cluster/membership.ts'
import type { WarmClusters } from '../../cluster/warm-clusters.ts'
import {
  DEFAULT_QUOTA_BYTES,
  MAX_RENEWED,
  SLEEP_AFTER_TICKS,
  TICK_MS,
  WATCH_PROGRESS_MS,
} from '../../limits.ts'
import { CLUSTER_FORMAT } from '../../version.ts'
import type { Retention } from '../background/retention.ts'
import type { LeaderPreference } from '../leadership/placement.ts'
import type { RemovalReason } from '../storage/removal.ts'
import type { LogLimits } from '../storage/sql-log.ts'

/** Deployment settings, plus the intervals and limits that tests override. */
export interface EngineOptions {
  readonly tickMs: number
  /** How many ticks a leader must be idle before it asks the members to sleep. */
  readonly sleepAfterTicks: number
  readonly log: Partial<LogLimits>
  /** The maximum number of leases that a leader keeps in memory. */
  readonly maxRenewed: number
  /** The history that auto compaction retains, or null to disable it. */
  readonly retention: Retention | null
  readonly watchProgressMs: number
  /** The database size at which this member raises NOSPACE. A negative value disables the quota. */
  readonly quotaBytes: number
  /** The cluster's limit on writes per second. 0 disables it. */
  readonly maxWritesPerSecond: number
  /** The members that stay in memory while they have readers. */
  readonly warmClusters: WarmClusters
  /** The preferred leaders, by member or region. */
  readonly leaders: LeaderPreference
  /** How long after a write the members compare their data. 0 disables the check. */
  readonly corruptCheckMs: number
  /**
   * If true, a follower can serve a request with a single round trip to the leader. See
   * raft/one-round.ts.
   */
  readonly oneRound: boolean
  /** The highest format of entries and messages that this member supports. */
  readonly maxFormat: number
  /** Client URLs by member name. A member that is added later publishes its own. */
  readonly clientURLs: ReadonlyMap<string, string>
  /** The settings of a member that runs on its own machine. Null on Cloudflare. */
  readonly machine: Machine | null
}

export interface EngineParent {
  /** Runs `fn` as one turn: a transaction, followed by sending its output. */
  turn(fn: () => void): void
  /** Called when a peer reports that it is uninitialized. */
  onUninitializedPeer(peer: MemberInfo, known: boolean): void
  /** Called within a turn when this member is removed or its cluster is deleted. */
  onRemoved(reason: RemovalReason): void
}

/** Fills in missing options with the defaults from limits.ts. */
export function withDefaults(options: Partial<EngineOptions>): EngineOptions {
  return {
    tickMs: TICK_MS,
    sleepAfterTicks: SLEEP_AFTER_TICKS,
    log: {},
    watchProgressMs: WATCH_PROGRESS_MS,
    maxRenewed: MAX_RENEWED,
    retention: null,
    quotaBytes: DEFAULT_QUOTA_BYTES,
    maxWritesPerSecond: 0,
    warmClusters: new Map(),
    leaders: [],
    corruptCheckMs: 0,
    oneRound: true,
    maxFormat: CLUSTER_FORMAT,
    clientURLs: new Map(),
    machine: null,
    ...options,
  }
}
