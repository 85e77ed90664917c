/** Snapshots between members, backups, and restores. */
import { KiB, MiB } from './units.ts'

/** Bytes: one message of a snapshot between members, about. */
export const SNAPSHOT_CHUNK_BYTES = 1 * MiB

/**
 * Bytes: of a member's database while it receives a full snapshot beside the state that it has; the
 * platform holds 10 GB. Beyond it: that state goes first, and the member has none until the
 * snapshot is whole.
 */
export const TWO_STATES_BYTES = 8704 * MiB

/**
 * Backups: that are read from one member at a time.
 * Beyond it: 503, 14 `quorate: too many requests`.
 */
export const MAX_BACKUPS = 8

/** Rows: one piece of a backup: some ten milliseconds. */
export const BACKUP_CHUNK_ROWS = 2000

/** Bytes: of a database, in one message of /v3/maintenance/snapshot (etcd's own size). */
export const SNAPSHOT_BLOB_BYTES = 32 * KiB

/** Backups: of one cluster that stay in the bucket. Beyond it: the oldest is deleted. */
export const DEFAULT_BACKUPS_KEPT = 14

/**
 * Milliseconds: the minimum time that a backup requested by a cluster's admin is kept. These
 * backups are counted separately from the owner's.
 * Beyond it: a backup that would replace it sooner gets 429, 8 `quorate: too many backups`.
 * Test: `test/worker/owner/many-backups.test.ts`
 */
export const ADMIN_BACKUP_MIN_AGE_MS = 7 * 86_400_000

/**
 * Milliseconds: the minimum time between two backups requested by a cluster's admin, if each
 * replaces an older one.
 * Beyond it: an earlier request gets 429, 8 `quorate: too many backups`.
 * Test: `test/worker/owner/many-backups.test.ts`
 */
export const ADMIN_BACKUP_INTERVAL_MS = 12 * 3_600_000

/** Bytes: of a file that is uploaded, in one row; the platform takes 2 MB. */
export const RESTORE_BLOCK_BYTES = 512 * KiB

/** Rows: of such a file that one turn removes. */
export const RESTORE_BLOCKS_REMOVED = 16

/**
 * Milliseconds: that an uploaded file stays of which no cluster is made.
 * Beyond it: it is removed.
 */
export const RESTORE_ABANDONED_MS = 600_000

/**
 * Milliseconds: since the last step of a restore, before another cluster may be made in its place.
 */
export const RESTORE_SILENCE_MS = 30_000

/**
 * Bytes: a file that is uploaded: it and what becomes of it share an object's 10 GB.
 * Beyond it: it is refused.
 */
export const RESTORE_MAX_BYTES = 4096 * MiB

/** Blocks: of the file that the edge holds in memory. */
export const RESTORE_CACHE_BLOCKS = 32

/** Rows: of the state in one step of a restore; nobody else waits for a blank member. */
export const RESTORE_CHUNK_ROWS = 2048

/** Bytes: of the state in one step of a restore; one value more. */
export const RESTORE_CHUNK_BYTES = 512 * KiB

/**
 * Revisions: with which a cluster begins, of keys or of auth. As many more can follow: a revision
 * has 40 bits where versions are numbered (mvcc/compaction/superseded.ts), and 47 in the ids of
 * rows. Beyond it: 400, before anything is made of the file.
 */
export const MAX_RESTORED_REVISION = 2 ** 39

/**
 * Bytes: one page of a file with all that belongs to it; etcd's hold four of its largest values.
 * Beyond it: 400.
 */
export const RESTORE_PAGE_BYTES = 16 * MiB

/**
 * Bytes: what a restore reserves at the edge, for its block cache, one page and one step.
 * Beyond it: 503, 14 `quorate: too many requests`.
 */
export const RESTORE_MEMORY_BYTES =
  RESTORE_CACHE_BLOCKS * RESTORE_BLOCK_BYTES + RESTORE_PAGE_BYTES + 4 * MiB

/**
 * Bytes: what a backup reserves at the edge, for two chunks and the pages made from them.
 * Beyond it: 503, 14 `quorate: too many requests`.
 */
export const BACKUP_MEMORY_BYTES = 8 * MiB

/** Buckets: of a file; etcd has eleven. Beyond it: 400. */
export const RESTORE_BUCKETS = 1000

/**
 * Milliseconds: until another member has answered one message of a snapshot.
 * Beyond it: it is sent again.
 */
export const SNAPSHOT_TIMEOUT_MS = 10_000

/** Milliseconds: until a message of a snapshot that failed is sent again. */
export const SNAPSHOT_RETRY_MS = 100

/** Failures: in a row of one snapshot between members. Beyond it: the transfer is given up. */
export const SNAPSHOT_MAX_RETRIES = 20

/** Ticks: without a message of an incremental snapshot. Beyond it: its receiver gives it up. */
export const SNAPSHOT_SILENCE_TICKS = 50
