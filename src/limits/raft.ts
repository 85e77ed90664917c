/** Raft and its log. A tick lasts TICK_MS. */
import { KiB, MiB } from './units.ts'

/**
 * The size of the window for deduplicating retries by request ID, in log entries. If exceeded: an
 * attempt older than the window is dropped and its outcome is unknown. If a client reuses an ID
 * without reporting the request's age, the request is applied again.
 */
export const REQUEST_WINDOW_ENTRIES = 10_000

/**
 * The number of log rows retained for members that are behind. If exceeded: they receive a
 * snapshot.
 */
export const LOG_TAIL_ROWS = 4096

/** The interval at which applied changes are flushed from memory to the tables. */
export const FLUSH_TICKS = 100
/**
 * The size of the log retained for members that are behind. If exceeded: they receive a snapshot.
 */
export const LOG_TAIL_BYTES = 8 * MiB

/**
 * The maximum size of the entries in one log row. A single entry may be larger, up to
 * MAX_REQUEST_BYTES.
 */
export const LOG_ROW_BYTES = 1 * MiB

/** The duration of a tick, the unit of time for Raft and for a member's timeouts. */
export const TICK_MS = 100

/** The leader's heartbeat interval (etcd's --heartbeat-interval). */
export const HEARTBEAT_TICKS = 1

/**
 * The election timeout (etcd's --election-timeout). It is randomized up to twice this value. If
 * exceeded: the member campaigns.
 */
export const ELECTION_TICKS = 10

/** The maximum size of the entries in one append message. A single entry may be larger. */
export const MAX_APPEND_BYTES = 1 * MiB

/**
 * The maximum number of appends in flight to one member. If exceeded: the leader waits for an
 * acknowledgment.
 */
export const MAX_INFLIGHT_APPENDS = 64

/**
 * The maximum size of the appends in flight to one member. If exceeded: the leader waits for an
 * acknowledgment.
 */
export const MAX_INFLIGHT_BYTES = 8 * MiB

/**
 * The maximum size of the entries that a leader has proposed but not yet applied. If exceeded:
 * proposals are dropped and retried later.
 */
export const MAX_UNCOMMITTED_BYTES = 32 * MiB

/** How long after an append the leader holds later writes, unless that append commits sooner. */
export const GROUP_COMMIT_MS = 5

/** The most memory that those held writes use. If exceeded: the leader appends them at once. */
export const GROUP_COMMIT_BYTES = 256 * KiB

/**
 * The maximum size of the committed entries held in memory until they are applied. If exceeded:
 * their data is read back from the log.
 */
export const APPLY_BACKLOG_BYTES = 2 * MiB
