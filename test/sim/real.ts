/** Creates the real member (src/member/) with a run's limits. Import it after `mutateSource`. */

import { parseWarmClusters } from '../../src/cluster/warm-clusters.ts'
import * as limits from '../../src/limits.ts'
import { Member } from '../../src/member/member.ts'
import * as storeLimits from '../../src/mvcc/model/limits.ts'
import type { Ports } from '../../src/ports.ts'
import { CLUSTER_FORMAT } from '../../src/version.ts'
import { recordAppendedEntries, toSimMember } from '../harness/real-member.ts'
import type { SimMember } from '../harness/sim-member.ts'
import { checkReadRounds } from './check/read-rounds.ts'
import { withFinalize } from './finalize.ts'
import { type Limits, NEXT_FORMAT } from './limits.ts'

recordAppendedEntries()
checkReadRounds()

export type CreateMember = (
  ports: Ports,
  object: string,
  limits: Limits,
  incarnation: number,
) => SimMember

type Settable = { readonly setLimits?: (to: Readonly<Record<string, number>>) => void }

/** The limits as they ship, before any run has changed them. */
export const REAL = { ...limits }

/** What `quorate deploy` sets up, at its real pace, for scenarios that need a quiet cluster. */
export const DEFAULT_SETTINGS = {
  leaders: [],
  placementTicks: REAL.PLACEMENT_MINUTE_TICKS,
  corruptCheckMs: 0,
  retention: { mode: 'revision', count: 1_000_000 },
  compactionMs: REAL.COMPACTION_REVISION_MS,
} satisfies Partial<Limits>

/** Returns the run's overrides for the constants in src/limits/. */
export function limitsOf(l: Limits): Readonly<Record<string, number>> {
  return {
    REQUEST_WINDOW_ENTRIES: l.requestWindow,
    SLICE_ROWS: l.sliceRows,
    APPLY_SLICE_ROWS: l.sliceRows,
    SLICE_BYTES: l.sliceBytes,
    PAGE_BYTES: l.pageBytes,
    SNAPSHOT_CHUNK_BYTES: l.snapshotChunkBytes,
    BACKUP_CHUNK_ROWS: l.backupRows,
    RESTORE_CHUNK_ROWS: l.sliceRows,
    TWO_STATES_BYTES: l.twoStatesBytes,
    RESTORE_CHUNK_BYTES: l.snapshotChunkBytes,
    RESTORE_BLOCK_BYTES: l.restoreBlockBytes,
    RESTORE_BLOCKS_REMOVED: 3,
    MAX_APPEND_BYTES: l.appendBytes,
    WATCH_BUFFER_BYTES: l.watchBufferBytes,
    WATCH_BATCH_REVISIONS: l.watchBatchRevisions,
    WATCH_FRAGMENT_BYTES: l.watchFragmentBytes,
    WATCH_ROW_BYTES: l.watchRowBytes,
    WATCH_TURN_BYTES: l.watchTurnBytes,
    WATCH_REQUESTS_PER_TURN: l.watchRequestsPerTurn,
    WATCH_STALL_MS: l.watchStallMs,
    WATCH_PROGRESS_MS: l.watchProgressMs,
    MAX_ATTACHMENT_BYTES: l.attachmentBytes,
    FRESH_MS: l.freshMs,
    CLOCK_STEP_MS: l.freshMs / 4,
    CLOCK_LAG_MS: l.clockLagMs,
    FRESHNESS_CHECK_MS: Math.min(REAL.FRESHNESS_CHECK_MS, l.freshMs / 5),
    FRESHNESS_WAIT_MS: Math.min(REAL.FRESHNESS_WAIT_MS, l.freshMs / 5),
    KEEP_WARM_MS: 4 * l.freshMs,
    KEEP_WARM_INTERVAL_MS: l.freshMs / 4,
    KEEP_WARM_NOTICE_MS: l.freshMs / 2,
    COMPACTION_REVISION_MS: l.compactionMs,
    HASH_SLICE_ROWS: l.sliceRows,
    HASH_TIMEOUT_TICKS: 300,
    PLACEMENT_CHECK_TICKS: 2,
    PLACEMENT_MINUTE_TICKS: l.placementTicks,
    PLACEMENT_MINUTES: 3,
    PLACEMENT_WRITES: 3,
    PLACEMENT_LIST_TICKS: 2 * l.placementTicks,
    PLACEMENT_WAIT_FACTOR: 4,
    RESERVE_ROW_BYTES: l.repeatingFault === 'full database' ? 16_384 : 262_144,
  }
}

/** Sets the limits for all members. Call before each run. */
export function applyLimits(l: Limits): void {
  set(limits, limitsOf(l))
  set(storeLimits, {
    HISTORY_ROW_BYTES: l.historyRowBytes,
    INLINE_VALUE_BYTES: l.inlineValueBytes,
    UNWRITTEN_VERSIONS: l.unwrittenVersions,
    PURGE_VERSIONS_FIRST: l.purgeVersions,
    PURGE_VERSIONS: 4 * l.purgeVersions,
    LONG_CHANGES: l.longChanges,
    BULK_DELETE_KEYS: l.longChanges,
    RECENT_DELETES: l.recentDeletes,
    TRIM_EVERY: 4,
    UNSAVED_HISTORY_ROWS: 4,
    SEGMENT_ENTRIES: 24,
    CHANGES_LINKED_KEYS: 8,
    CHANGES_SCANNED_ROWS: 4,
    BACKUP_PAGE_LEASES: l.backupLeases,
    BACKUP_SCAN_REVISIONS: 50,
  })
}

function set(module: object, to: Readonly<Record<string, number>>): void {
  const { setLimits } = module as Settable
  if (setLimits === undefined) throw new Error('setting limits requires mutateSource')
  setLimits(to)
}

/** For each run, the objects that have started with the new code. */
const upgradedObjects = new WeakMap<Limits, Set<string>>()

export function createRealMember(
  ports: Ports,
  object: string,
  l: Limits,
  incarnation: number,
): SimMember {
  const isOld = object.endsWith('/m2') && incarnation <= l.oldCodeIncarnations
  const upgraded = upgradedObjects.get(l) ?? new Set()
  upgradedObjects.set(l, upgraded)
  if (!isOld) upgraded.add(object)
  const member = new Member(ports, {
    object,
    maxFormat: isOld ? CLUSTER_FORMAT : NEXT_FORMAT,
    leaders: l.leaders,
    warmClusters: parseWarmClusters(l.keepWarm) ?? new Map(),
    corruptCheckMs: l.corruptCheckMs,
    retention: l.retention,
    quotaBytes: l.quotaBytes ?? REAL.DEFAULT_QUOTA_BYTES,
    log: { tailRows: l.logTailRows, tailBytes: l.logTailBytes, rowBytes: l.logRowBytes },
  })
  const m2 = object.replace(/\/.*/, '/m2')
  return withFinalize(toSimMember(member, ports), member, () => upgraded.has(m2))
}
