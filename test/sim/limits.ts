/**
 * Small limits for a simulation run, so that even a short run exercises sliced work, snapshots, log
 * truncation and stalled watches.
 */

import type { Retention } from '../../src/member/index.ts'
import { CLUSTER_FORMAT } from '../../src/version.ts'
import { Prng } from '../harness/prng.ts'
import { REPEATING_FAULT_EVERY } from './kinds.ts'

/**
 * Once in this many seeds, the database is too small to hold both the current state and an incoming
 * snapshot.
 */
const SINGLE_STATE_EVERY = 11n

export interface Limits {
  readonly sliceRows: number
  readonly sliceBytes: number
  /**
   * A write that changes more keys than this becomes a long entry, which waits for a finish marker
   * in the log.
   */
  readonly longChanges: number
  /** The size of the deduplication window for retries, in log entries. */
  readonly requestWindow: number
  readonly logTailRows: number
  readonly logTailBytes: number
  readonly snapshotChunkBytes: number
  readonly pageBytes: number
  readonly logRowBytes: number
  readonly historyRowBytes: number
  readonly inlineValueBytes: number
  readonly unwrittenVersions: number
  readonly purgeVersions: number
  readonly appendBytes: number
  readonly watchBufferBytes: number
  readonly watchBatchRevisions: number
  readonly watchFragmentBytes: number
  readonly watchRowBytes: number
  readonly watchStallMs: number
  readonly watchProgressMs: number
  readonly attachmentBytes: number
  readonly watchTurnBytes: number
  readonly watchRequestsPerTurn: number
  /** The delay between a write and the hash comparison, or 0 to disable the comparison. */
  readonly corruptCheckMs: number
  /** The preferred leaders, or null to disable leader placement. */
  readonly leaders: readonly string[] | null
  /** The length of the window that leader placement uses to count writes, in ticks. */
  readonly placementTicks: number
  /** How many rows a backup chunk may touch, and how many leases it reads at a time. */
  readonly backupRows: number
  readonly backupLeases: number
  /** The block size for uploading a file to restore. */
  readonly restoreBlockBytes: number
  /** The second member runs older code, without the newest format, for this many incarnations. */
  readonly oldCodeIncarnations: number
  /**
   * The size limit for keeping the current state alongside an incoming snapshot. If 0, a member
   * drops its state when the snapshot starts.
   */
  readonly twoStatesBytes: number
  /** How many deletes a read can be behind and still use the live index. */
  readonly recentDeletes: number
  /** How long a freshness check is valid. The other limits of these checks are derived from it. */
  readonly freshMs: number
  /** How far a reader's clock lags. Usually 0, because the margin for lag hides smaller errors. */
  readonly clockLagMs: number
  /** The value of `QUORATE_KEEP_WARM`. */
  readonly keepWarm: '' | 'default+replicas' | 'off'
  /** The history that automatic compaction retains. If null, only clients compact, as in etcd. */
  readonly retention: Retention | null
  /** The interval between compactions in revision mode. */
  readonly compactionMs: number
  /** The storage quota, or null for the default. See quota.ts. */
  readonly quotaBytes: number | null
  /** The fault phase ends early after this many events. */
  readonly faultEvents: number
  /** See repeating-faults.ts. */
  readonly repeatingFault: 'full database' | 'bug in apply' | null
}

/** An occasional run is long, for bugs that need a long history. */
export const isLongRun = (seed: bigint): boolean => seed % 29n === 21n

export function drawLimits(prng: Prng, seed: bigint): Limits {
  const watch = new Prng(seed, 'watch limits')
  const placement = new Prng(seed, 'placement')
  const compaction = new Prng(seed, 'compaction')
  const backup = new Prng(seed, 'backup limits')
  const requestWindow = new Prng(seed, 'request window').pick([10_000, 10_000, 10_000, 100])
  return {
    sliceRows: prng.pick([20, 60, 200]),
    longChanges: prng.pick([3, 12, 1024]),
    sliceBytes: prng.pick([2_000, 50_000]),
    requestWindow,
    logTailRows: prng.pick([8, 30, 200]),
    logTailBytes: prng.pick([20_000, 200_000]),
    snapshotChunkBytes: prng.pick([2_000, 20_000, 200_000]),
    pageBytes: prng.pick([1_000, 20_000, 1_000_000]),
    logRowBytes: prng.pick([2_000, 1_000_000]),
    historyRowBytes: prng.pick([100, 1000, 16_384]),
    inlineValueBytes: prng.pick([0, 4, 1024]),
    unwrittenVersions: prng.pick([1, 10, 2048]),
    purgeVersions: prng.pick([2, 20, 256]),
    appendBytes: prng.pick([200, 2_000, 1_000_000]),
    watchBufferBytes: watch.pick([1_000, 10_000, 1_000_000]),
    watchBatchRevisions: watch.pick([1, 3, 1_000]),
    watchFragmentBytes: watch.pick([300, 3_000, 2_000_000]),
    watchRowBytes: watch.pick([50, 700_000]),
    watchStallMs: watch.pick([2_000, 30_000]),
    watchProgressMs: watch.pick([60_000, 120_000, 600_000]),
    attachmentBytes: watch.pick([200, 16_000]),
    watchTurnBytes: watch.pick([2_000, 16_000_000]),
    watchRequestsPerTurn: watch.pick([2, 512]),
    corruptCheckMs: new Prng(seed, 'corruption').pick([0, 1500, 6000]),
    leaders: placement.pick([null, [], [], ['m2', 'm1'], ['m3']]),
    placementTicks: placement.pick([4, 10]),
    backupRows: backup.pick([3, 15, 2000]),
    backupLeases: backup.pick([1, 3, 1000]),
    restoreBlockBytes: backup.pick([8_192, 524_288]),
    oldCodeIncarnations: requestWindow < 10_000 ? 0 : new Prng(seed, 'old code').pick([0, 1, 2, 4]),
    twoStatesBytes: seed % SINGLE_STATE_EVERY === 0n ? 0 : 1e9,
    recentDeletes: new Prng(seed, 'recent deletes').pick([1, 8, 1024]),
    freshMs: new Prng(seed, 'freshness').pick([2000, 4000]),
    clockLagMs: new Prng(seed, 'clock lag').pick([0, 0, 200]),
    keepWarm: new Prng(seed, 'keep warm').pick([
      '',
      '',
      '',
      'default+replicas',
      'default+replicas',
      'off',
    ]),
    retention: compaction.pick<Retention | null>([
      { mode: 'revision', count: 5 },
      { mode: 'revision', count: 30 },
      { mode: 'revision', count: 100 },
      { mode: 'periodic', ms: compaction.pick([1500, 6000]) },
      null,
    ]),
    compactionMs: compaction.pick([700, 3000]),
    quotaBytes: null,
    faultEvents: isLongRun(seed)
      ? Number.POSITIVE_INFINITY
      : new Prng(seed, 'events').pick([1500, 1500, 4000]),
    repeatingFault:
      seed % REPEATING_FAULT_EVERY === 0n
        ? new Prng(seed, 'repeating fault').pick(['full database', 'bug in apply'])
        : null,
  }
}

/** The format that the new code imitates. Calls with an increment need it (finalize.ts). */
export const NEXT_FORMAT = CLUSTER_FORMAT + 1
