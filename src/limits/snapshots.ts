/** Raft snapshots, backups and restores. */
import { KiB, MiB } from './units.ts'

/** The target size of one snapshot message between members. */
export const SNAPSHOT_CHUNK_BYTES = 1 * MiB

/**
 * The maximum database size of a member that receives a full snapshot alongside its current state.
 * The platform's limit is 10 GB. If exceeded: the current state is deleted first, and the member
 * has no state until the snapshot is complete.
 */
export const TWO_STATES_BYTES = 8704 * MiB

/** The maximum number of concurrent backups from one member. If exceeded: `tooManyRequests`. */
export const MAX_BACKUPS = 8

/** The number of rows in one chunk of a backup, which takes about ten milliseconds to read. */
export const BACKUP_CHUNK_ROWS = 2000

/** The size of the blob in one /v3/maintenance/snapshot message, as in etcd. */
export const SNAPSHOT_BLOB_BYTES = 32 * KiB

/** The default number of backups retained per cluster. If exceeded: the oldest is deleted. */
export const DEFAULT_BACKUPS_KEPT = 14

/**
 * The minimum retention of a backup requested by a cluster's admin. These backups are counted
 * separately from the account owner's. A request that would replace a more recent backup fails with
 * HTTP 429. Test: `test/worker/admin/many-backups.test.ts`
 */
export const ADMIN_BACKUP_MIN_AGE_MS = 7 * 86_400_000

/**
 * The minimum interval between backups requested by a cluster's admin, if each replaces an older
 * one. An earlier request fails with HTTP 429. Test: `test/worker/admin/many-backups.test.ts`
 */
export const ADMIN_BACKUP_INTERVAL_MS = 12 * 3_600_000

/**
 * The size of the blocks in which an uploaded snapshot is stored. Each is one row, which the
 * platform limits to 2 MB.
 */
export const RESTORE_BLOCK_BYTES = 512 * KiB

/** The number of blocks of an uploaded snapshot that one turn deletes. */
export const RESTORE_BLOCKS_REMOVED = 16

/** How long an uploaded snapshot is kept if no cluster is created from it. */
export const RESTORE_ABANDONED_MS = 600_000

/** How long a restore must be stalled before another cluster can be created in its place. */
export const RESTORE_SILENCE_MS = 30_000

/**
 * The maximum size of an uploaded snapshot. The file and the restored data share one object's 10
 * GB. If exceeded: the upload is rejected.
 */
export const RESTORE_MAX_BYTES = 4096 * MiB

/** The number of blocks of an uploaded snapshot that the edge caches. */
export const RESTORE_CACHE_BLOCKS = 32

/**
 * The number of rows in one step of a restore. It can be large because an uninitialized member has
 * no other callers.
 */
export const RESTORE_CHUNK_ROWS = 2048

/** The size of one step of a restore, which may be exceeded by one value. */
export const RESTORE_CHUNK_BYTES = 512 * KiB

/**
 * The maximum key or auth revision of a restored cluster. It is half of the available range, which
 * leaves room for new writes: a revision has 40 bits in version numbers
 * (mvcc/compaction/superseded.ts) and 47 bits in row IDs. If exceeded: HTTP 400, before anything is
 * restored. Test: `test/backup/restore.test.ts`
 */
export const MAX_RESTORED_REVISION = 2 ** 39

/**
 * The maximum size of a page in a snapshot file, including its overflow pages. etcd's pages hold up
 * to four of its largest values. If exceeded: HTTP 400. Test: `test/backup/restore.test.ts`
 */
export const RESTORE_PAGE_BYTES = 16 * MiB

/**
 * The memory that a restore reserves at the edge for its block cache, one page and one step. If the
 * budget is exhausted, the restore fails with `tooManyRequests`.
 */
export const RESTORE_MEMORY_BYTES =
  RESTORE_CACHE_BLOCKS * RESTORE_BLOCK_BYTES + RESTORE_PAGE_BYTES + 4 * MiB

/**
 * The memory that a backup reserves at the edge for two chunks and the pages built from them. If
 * the budget is exhausted, the backup fails with `tooManyRequests`.
 */
export const BACKUP_MEMORY_BYTES = 8 * MiB

/**
 * The maximum number of bbolt buckets in a snapshot file. etcd uses eleven. If exceeded: HTTP 400.
 * Test: `test/backup/restore.test.ts`
 */
export const RESTORE_BUCKETS = 1000

/** The timeout of one snapshot message to a peer. If exceeded: the message is resent. */
export const SNAPSHOT_TIMEOUT_MS = 10_000

/** The delay before a failed snapshot message is resent. */
export const SNAPSHOT_RETRY_MS = 100

/**
 * The maximum number of consecutive failures in a snapshot transfer. If exceeded: the transfer is
 * aborted.
 */
export const SNAPSHOT_MAX_RETRIES = 20

/**
 * How long the receiver of an incremental snapshot waits for the next message. If exceeded: it
 * aborts the transfer.
 */
export const SNAPSHOT_SILENCE_TICKS = 50
