/**
 * Internal limits of the store, in bytes or counts. Limits that affect clients are in
 * src/limits.ts.
 */
const KiB = 1024

/**
 * The size at which a `history` row is closed. Point lookups read a whole row and favor small rows,
 * while scans favor large ones.
 */
export const HISTORY_ROW_BYTES = 16 * KiB
/**
 * After a revision has this many rows, its rows grow to LONG_REVISION_ROW_BYTES. That leaves enough
 * rows to delete every key in a full database.
 */
export const LONG_REVISION_ROWS = 4096
export const LONG_REVISION_ROW_BYTES = 256 * KiB
/**
 * When the newest revision reaches this many rows, its entries are repacked at ENTRIES_PER_ROW per
 * row. A snapshot may add as many rows again on the receiver.
 */
export const PACKED_FROM_ROWS = 32 * KiB
export const ENTRIES_PER_ROW = 512
/**
 * Values up to this size are also stored in the key's row, so that a range need not read the
 * history. Above about 1,000 bytes, SQLite spills a row to overflow pages and reads them even to
 * compare its key.
 */
export const INLINE_VALUE_BYTES = 768
/** Roughly how many versions one compaction pass removes. Each takes 8 bytes of memory. */
export const PURGE_VERSIONS = 256 * KiB
/** The same limit for the first pass after a restart, which runs without yielding. */
export const PURGE_VERSIONS_FIRST = 256
/** Reading this many versions from a history row costs as much as reading one row. */
export const VERSIONS_PER_ROW = 8
/** The initial and the maximum number of rows per query in a scan. */
export const SCAN_FIRST_ROWS = 8
export const SCAN_PAGE_ROWS = 1024
/** The maximum number of rows examined by a query that filters out deleted keys. */
export const SCAN_SKIPPED_ROWS = 10_000
/** Skipping this many rows in a query costs as much as returning one. */
export const SKIPPED_PER_ROW = 25
/** The number of cached range counts, for the current revision and for past revisions. */
export const COUNTS_LIVE = 32
export const COUNTS_PINNED = 128
/** A range's count is cached only if its start and end keys together fit in this many bytes. */
export const COUNTED_SPAN_BYTES = 4096
/** The maximum number of in-progress counts that readers can share. */
export const COUNTS_SHARED = 32
/**
 * The approximate size of the cache of newest versions (about 65,536 keys), and the length of the
 * longest key that it holds.
 */
export const KEY_CACHE_BYTES = 16 * KiB * KiB
export const MAX_CACHED_KEY_BYTES = 128
/** The approximate memory of one entry in the deduplication window. */
export const REQUEST_ENTRY_BYTES = 150
/**
 * A write that changes more keys than this may take several turns on some members, so it becomes
 * visible on none until all members have learned of it. This number is part of the meaning of a log
 * entry: never change it without a new cluster version.
 */
export const LONG_CHANGES = 1024
/**
 * Applied changes are buffered in memory until they reach one of these limits: versions, bytes of
 * keys and values, entries, or rows visited. Higher limits mean fewer rows written, but more
 * entries to reapply in a single turn after a restart.
 */
export const UNWRITTEN_VERSIONS = 2048
export const UNWRITTEN_BYTES = KiB * KiB
export const UNWRITTEN_ENTRIES = 4096
export const UNWRITTEN_ROWS = 64 * KiB
/**
 * A delete of at least this many keys is written to the tables immediately, because buffering it
 * would gain little.
 */
export const BULK_DELETE_KEYS = 256
/**
 * The maximum number of events passed to subscribers per batch. If there are more, subscribers read
 * the history instead.
 */
export const APPLIED_EVENTS = 4096
/**
 * The maximum number of revoked leases tracked for an outgoing snapshot. Exceeding it aborts the
 * snapshot.
 */
export const EXPORT_REVOKED_LEASES = 50_000
/**
 * How many revisions a backup scans at a time for versions that are compacted but not yet purged.
 */
export const BACKUP_SCAN_REVISIONS = 64 * KiB
/** Copying this many versions into a backup costs as much as reading their row. */
export const BACKUP_VERSIONS_PER_ROW = 32
/** The maximum number of history rows that a backup reads per query. Each may be up to 2 MB. */
export const BACKUP_ROWS_PER_QUERY = 8
/** How many leases a backup reads at a time. */
export const BACKUP_PAGE_LEASES = 1000
/** Every this many batches, entry-only rows that have left the deduplication window are removed. */
export const TRIM_EVERY = 64
