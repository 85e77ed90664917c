/**
 * Internal limits of the store, in bytes or counts. Limits that affect clients are in
 * src/limits.ts.
 */
const KiB = 1024

/**
 * Start a new `history` row when the current row reaches this size. The size is a trade-off: point
 * lookups read a whole row and are faster with small rows, while scans are faster with large rows.
 */
export const HISTORY_ROW_BYTES = 16 * KiB

/**
 * Once a revision spans this many rows, its remaining rows use the larger size
 * LONG_REVISION_ROW_BYTES. This ensures that one revision has enough rows to delete every key in a
 * full database.
 */
export const LONG_REVISION_ROWS = 4096
export const LONG_REVISION_ROW_BYTES = 256 * KiB
/**
 * When the newest revision reaches this many rows, its entries are repacked into rows of
 * ENTRIES_PER_ROW entries. The limit leaves headroom because importing a snapshot can double the
 * number of rows.
 */
export const PACKED_FROM_ROWS = 32 * KiB
export const ENTRIES_PER_ROW = 512
/**
 * Values up to this size are also stored in the key's row, which lets range reads skip the history.
 * The limit keeps rows under about 1,000 bytes. SQLite spills larger rows to overflow pages, and
 * has to read those pages even to compare keys.
 */
export const INLINE_VALUE_BYTES = 768
/** Roughly how many versions one compaction pass removes. Each takes 8 bytes of memory. */
export const PURGE_VERSIONS = 256 * KiB
/** Like PURGE_VERSIONS, but for the first pass after a restart, which runs without yielding. */
export const PURGE_VERSIONS_FIRST = 256
/** Reading this many versions from a history row costs as much as reading one row. */
export const VERSIONS_PER_ROW = 8
/** Comparing this many keys in memory, or this many of their bytes, costs as much as one row. */
export const COMPARED_KEYS_PER_ROW = 32
export const COMPARED_BYTES_PER_ROW = 4 * KiB
/** Starting a scan costs as much as reading this many rows, even if its range is empty. */
export const QUERY_ROWS = 8
/** Following a link to a key's older version costs as much as reading this many rows. */
export const LINK_ROWS = 8
/** The initial and the maximum number of rows per query in a scan. */
export const SCAN_FIRST_ROWS = 8
export const SCAN_PAGE_ROWS = 1024
/**
 * A scan can use the live index if it is at most this many deletes behind, and their keys fit in
 * RECENT_DELETE_BYTES. Up to twice as much is kept in memory.
 */
export const RECENT_DELETES = 1024
export const RECENT_DELETE_BYTES = 256 * KiB
/**
 * How many history rows a store reads to find the deletes from before its restart: in total, and
 * for each tombstone that a scan had to read.
 */
export const LOOK_BACK_ROWS = 10_000
export const LOOK_BACK_PER_TOMBSTONE = 2
/**
 * The changes to a range with up to this many keys are found through the keys' links. For a larger
 * range, the history is scanned instead. A long key counts as several.
 */
export const CHANGES_LINKED_KEYS = 10_000
/** After scanning this many history rows, a page of changes ends with the current revision. */
export const CHANGES_SCANNED_ROWS = 1024
/** How many range counts to cache at the current revision and at past revisions, respectively. */
export const COUNTS_LIVE = 32
export const COUNTS_PINNED = 128
/** A range's count is cached only if its start and end keys together fit in this many bytes. */
export const COUNTED_SPAN_BYTES = 4096
/** The maximum number of in-progress counts that readers can share. */
export const COUNTS_SHARED = 32
/**
 * The approximate size of the cache that holds each key's newest version (about 65,536 keys). Keys
 * longer than MAX_CACHED_KEY_BYTES are not cached.
 */
export const KEY_CACHE_BYTES = 16 * KiB * KiB
export const MAX_CACHED_KEY_BYTES = 128
/**
 * The deduplication window is saved, in one row, after this many history rows. A restart reads the
 * rows since the last save.
 */
export const UNSAVED_HISTORY_ROWS = 64
/** A saved segment of the window is extended until it covers this many entries. */
export const SEGMENT_ENTRIES = 1024
/**
 * A write that changes more keys than this may take several turns to apply on some members. For
 * that reason, no member makes such a write visible until every member has received it. This
 * threshold affects how log entries are interpreted, so do not change it without a new cluster
 * version.
 */
export const LONG_CHANGES = 1024
/**
 * Applied changes are buffered in memory and flushed when any of these limits is reached. They
 * limit the number of versions, the bytes of keys and values, the number of entries, and the number
 * of rows visited. Higher limits reduce the number of rows written, but leave more entries to
 * reapply in a single turn after a restart.
 */
export const UNWRITTEN_VERSIONS = 2048
export const UNWRITTEN_BYTES = KiB * KiB
export const UNWRITTEN_ENTRIES = 4096
export const UNWRITTEN_ROWS = 64 * KiB
/**
 * Once the unflushed entries have cost this many rows, a scan flushes even if they changed none of
 * its keys. This bounds the search for such keys.
 */
export const UNWRITTEN_ROWS_AT_SCAN = 256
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
 * How many revisions a backup scans at a time when it looks for versions that are compacted but not
 * yet purged.
 */
export const BACKUP_SCAN_REVISIONS = 64 * KiB
/** Copying this many versions into a backup costs as much as reading their row. */
export const BACKUP_VERSIONS_PER_ROW = 32
/** The maximum number of history rows that a backup reads per query. Each may be up to 2 MB. */
export const BACKUP_ROWS_PER_QUERY = 8
/** How many leases a backup reads at a time. */
export const BACKUP_PAGE_LEASES = 1000
/**
 * How often to remove history rows that contain only entries and have left the deduplication
 * window, measured in batches.
 */
export const TRIM_EVERY = 64
