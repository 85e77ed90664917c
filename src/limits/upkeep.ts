/** Work that a member does by itself: compaction, comparing hashes, looking at its size. */
import { MiB } from './units.ts'

/**
 * Samples: of the revision in one period of compaction, or in an hour of a longer one (etcd's own
 * number).
 */
export const COMPACTION_SAMPLES = 10

/** Milliseconds: between two compactions where the retention is longer (etcd's own number). */
export const COMPACTION_PERIOD_MS = 3_600_000

/** Milliseconds: that a member without a leader looks for one, to compact. */
export const COMPACTION_SEEK_MS = 10_000

/** Milliseconds: that it waits, at most, before it looks again. */
export const COMPACTION_SEEK_BACKOFF_MAX_MS = 3_600_000

/** Milliseconds: between two compactions by revision (etcd's own number). */
export const COMPACTION_REVISION_MS = 300_000

/** Rows: of one slice of a hash. Beyond it: the next slice goes on. */
export const HASH_SLICE_ROWS = 1000

/** Milliseconds: between two slices of a hash. */
export const HASH_PAUSE_MS = 5

/** Ticks: between two questions to a member that is still at its hash. */
export const HASH_ASK_TICKS = 5

/** Questions: to one member that break, in a row. Beyond it: it is left out of the comparison. */
export const HASH_FAILURES = 3

/** Ticks: until all members must have answered with their hashes. */
export const HASH_TIMEOUT_TICKS = 9000

/**
 * Comparisons: in a row that a compaction overtakes.
 * Beyond it: the next is made at its own time.
 */
export const HASH_TRIES = 3

/**
 * Bytes: the database of one member, unless `QUORATE_QUOTA_BACKEND_BYTES` says so (etcd's
 * --quota-backend-bytes); an object holds 10 GB.
 * Beyond it: 429, 8 `etcdserver: mvcc: database space exceeded`, and an alarm.
 * Test: `test/member/api/maintenance.test.ts: quota`
 */
export const DEFAULT_QUOTA_BYTES = 8 * 1024 * MiB

/**
 * Milliseconds: how old the size of the database may be that a write is measured by.
 * Beyond it: it is looked at again.
 */
export const QUOTA_LOOK_MS = 100

/** Bytes: let in since the size was looked at. Beyond it: it is looked at again. */
export const QUOTA_LOOK_BYTES = 1 * MiB
