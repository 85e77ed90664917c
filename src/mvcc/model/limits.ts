/**
 * The store's own limits, in bytes or counts, as the name or comment says. Limits that callers meet
 * are in src/limits.ts.
 */
const KiB = 1024

/**
 * A row of `history` is closed above this. Whoever wants one version reads the whole row; whoever
 * reads them all wants few rows.
 */
export const HISTORY_ROW_BYTES = 16 * KiB
/**
 * Behind so many rows of one revision its rows are closed above that: they are enough for a delete
 * of all the keys that a database holds.
 */
export const LONG_REVISION_ROWS = 4096
export const LONG_REVISION_ROW_BYTES = 256 * KiB
/**
 * Once the newest revision has so many rows, its entries are packed, so many into each. To those of
 * the receiver a snapshot may add as many.
 */
export const PACKED_FROM_ROWS = 32 * KiB
export const ENTRIES_PER_ROW = 512
/**
 * A value up to this size lies in its key's row, too, so that a range reads no history. A row of
 * more than some 1,000 bytes SQLite would read from further pages, even to compare its key.
 */
export const INLINE_VALUE_BYTES = 768
/**
 * How many versions one pass of physical compaction removes, about: their numbers are in memory, 8
 * bytes each.
 */
export const PURGE_VERSIONS = 256 * KiB
/** The same for the first pass in a life of the member, which is not interrupted. */
export const PURGE_VERSIONS_FIRST = 256
/** So many versions that are read from one row of history cost as much as a row of its own. */
export const VERSIONS_PER_ROW = 8
/** How many rows one statement of a scan asks for, at first and at most. */
export const SCAN_FIRST_ROWS = 8
export const SCAN_PAGE_ROWS = 1024
/** How many rows one statement goes past that has deleted keys left out. */
export const SCAN_SKIPPED_ROWS = 10_000
/** So many rows that a statement goes past cost as much as one that it hands out. */
export const SKIPPED_PER_ROW = 25
/** How many counted intervals are remembered: of the current revision, and of past ones. */
export const COUNTS_LIVE = 32
export const COUNTS_PINNED = 128
/** Of both ends of such an interval: longer ones are counted each time. */
export const COUNTED_SPAN_BYTES = 4096
/** How many counts under way can be shared. */
export const COUNTS_SHARED = 32
/**
 * Memory for the keys whose newest version is known to the next put, about, and how long such a key
 * may be: some 65,536 keys.
 */
export const KNOWN_BYTES = 16 * KiB * KiB
export const KNOWN_KEY_BYTES = 128
/** The approximate memory of one entry in the deduplication window. */
export const REQUEST_ENTRY_BYTES = 150
/**
 * A write that changes more keys than this may take several turns on some member. So it shows on no
 * member before all know of it. The number is part of what an entry means: never change it without
 * a new cluster version.
 */
export const LONG_CHANGES = 1024
/**
 * What entries did to keys is in memory until it is one of these: so many versions, so many bytes
 * of keys and values, so many entries, or so many rows that these have visited. More of them are
 * written in fewer rows; a new life has as many to apply again, in one turn.
 */
export const UNWRITTEN_VERSIONS = 2048
export const UNWRITTEN_BYTES = KiB * KiB
export const UNWRITTEN_ENTRIES = 4096
export const UNWRITTEN_ROWS = 64 * KiB
/**
 * So many keys that go at once are written to the tables at once: there is little that their rows
 * would wait for.
 */
export const DELETED_TOGETHER = 256
/** How many events of one batch are handed to subscribers; beyond, they read the history. */
export const APPLIED_EVENTS = 4096
/**
 * How many revoked leases are remembered for a snapshot that is being sent; beyond, the snapshot is
 * given up.
 */
export const EXPORT_REVOKED_LEASES = 50_000
/**
 * Through how many revisions a backup looks at a time for what is compacted and still on the disk.
 */
export const BACKUP_LOOK_REVISIONS = 64 * KiB
/** So many versions that a backup takes as they stand cost as much as the row that they are in. */
export const BACKUP_VERSIONS_PER_ROW = 32
/** How many rows of history a backup reads by one statement, at most: each may have 2 MB. */
export const BACKUP_ROWS_AT_ONCE = 8
/** How many leases a backup reads at a time. */
export const BACKUP_PAGE_LEASES = 1000
/** Rows without a revision that left the request window are removed once in so many batches. */
export const TRIM_EVERY = 64
