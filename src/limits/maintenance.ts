/** Background maintenance: auto compaction, corruption checks and the storage quota. */
import { MiB } from './units.ts'

/**
 * The number of revision samples per compaction period, or per hour if the period is longer, as in
 * etcd.
 */
export const COMPACTION_SAMPLES = 10

/** The interval between periodic compactions if the retention is longer than this, as in etcd. */
export const COMPACTION_PERIOD_MS = 3_600_000

/** How long a leaderless member looks for a leader when compaction is due. */
export const COMPACTION_SEEK_MS = 10_000

/** The maximum backoff between those attempts to find a leader. */
export const COMPACTION_SEEK_BACKOFF_MAX_MS = 3_600_000

/** The interval between compactions in revision mode, as in etcd. */
export const COMPACTION_REVISION_MS = 300_000

/**
 * The share by which the history may exceed its retention in revision mode. Without it, every write
 * to a quiet cluster would cause a second wake, to compact one revision.
 */
export const COMPACTION_REVISION_SLACK = 0.001

/** The maximum number of rows in one slice of a hash. */
export const HASH_SLICE_ROWS = 1000

/** The pause between slices of a hash. */
export const HASH_PAUSE_MS = 5

/** The interval at which the leader polls a member that is still computing its hash. */
export const HASH_POLL_TICKS = 5

/**
 * The maximum number of consecutive failed hash requests to one member. If exceeded: the member is
 * left out of the comparison.
 */
export const HASH_FAILURES = 3

/** How long the leader waits for all members to report their hashes. */
export const HASH_TIMEOUT_TICKS = 9000

/**
 * The maximum number of consecutive hash comparisons that a compaction may invalidate. If exceeded:
 * the check waits for its next scheduled run.
 */
export const HASH_ATTEMPTS = 3

/**
 * The default storage quota of a member's database (etcd's --quota-backend-bytes). Set
 * `QUORATE_QUOTA_BACKEND_BYTES` to override it. A Durable Object holds at most 10 GB. If exceeded:
 * writes fail with `noSpace`, and the NOSPACE alarm is raised. Test:
 * `test/member/api/maintenance.test.ts: quota`
 */
export const DEFAULT_QUOTA_BYTES = 8 * 1024 * MiB

/** How long the quota check caches the database size. */
export const QUOTA_REFRESH_MS = 100

/** The total size of the writes admitted before the quota check refreshes the database size. */
export const QUOTA_REFRESH_BYTES = 1 * MiB

/**
 * The highest storage quota in a Durable Object. It leaves room below the platform's 10 GB for the
 * reserve and for deletes. If exceeded: this quota is used instead, and an error is logged.
 */
export const MAX_QUOTA_BYTES = 9000 * MiB

/**
 * The unit of the space that a member reserves for recovering from a full database. A smaller
 * database has no reserve. Each unit costs one row write.
 */
export const RESERVE_ROW_BYTES = MiB / 4

/** The reserve is as large as the data up to this size, and then grows by 1/64 of the data. */
export const RESERVE_BASE_BYTES = 16 * MiB

/** The maximum size of the reserve. */
export const MAX_RESERVE_BYTES = 64 * MiB

/**
 * The number of times that a member may abort while it applies the same log entry. If exceeded: it
 * enters safe mode and rejects calls with `safeMode`.
 */
export const SAFE_MODE_CRASHES = 3
