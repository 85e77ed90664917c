/**
 * The options that a replica begins with, and the owner that it tells what becomes of it
 * (member/replica/replica.ts).
 */
import type { Machine } from '../../cluster/machine.ts'
import type { MemberInfo } from '../../cluster/membership.ts'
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

/** What the deployment configures, and the intervals and bounds that a test may change. */
export interface ReplicaOptions {
  readonly tickMs: number
  /** Ticks without anything to do before a leader asks the members to sleep. */
  readonly sleepAfterTicks: number
  readonly log: Partial<LogLimits>
  /** The most leases in a leader's memory. */
  readonly maxRenewed: number
  /** The revisions that automatic compaction leaves; null: it is off. */
  readonly retention: Retention | null
  readonly watchProgressMs: number
  /** Bytes of the database above which this member raises the alarm; negative: never. */
  readonly quotaBytes: number
  /** The members or regions that should lead. */
  readonly leaders: LeaderPreference
  /** How long after a write the members' data is compared; 0: never. */
  readonly corruptCheckMs: number
  /** What is asked at a follower takes one round trip to the leader (raft/one-round.ts). */
  readonly oneRound: boolean
  /** The highest format of entries and messages that this member takes part in. */
  readonly maxFormat: number
  /**
   * Where clients reach each member, by its name: a member that was added tells the others its own.
   */
  readonly clientURLs: ReadonlyMap<string, string>
  /** The machine that the member has for itself; null: it has none, as on Cloudflare. */
  readonly machine: Machine | null
}

export interface ReplicaOwner {
  /** Runs `fn` as one turn: one transaction, then what it sends. */
  turn(fn: () => void): void
  /** A peer says that it is blank. */
  uninitializedPeer(peer: MemberInfo, known: boolean): void
  /** This member was removed, or its cluster deleted. Runs within the turn. */
  onRemoved(why: RemovalReason): void
}

/** An option that is not given has its default from limits.ts. */
export function withDefaults(options: Partial<ReplicaOptions>): ReplicaOptions {
  return {
    tickMs: TICK_MS,
    sleepAfterTicks: SLEEP_AFTER_TICKS,
    log: {},
    watchProgressMs: WATCH_PROGRESS_MS,
    maxRenewed: MAX_RENEWED,
    retention: null,
    quotaBytes: DEFAULT_QUOTA_BYTES,
    leaders: [],
    corruptCheckMs: 0,
    oneRound: true,
    maxFormat: CLUSTER_FORMAT,
    clientURLs: new Map(),
    machine: null,
    ...options,
  }
}
