/** The Raft log, and Raft itself. It counts in ticks of TICK_MS. */
import { MiB } from './units.ts'

/**
 * Entries: the deduplication window, in which a retry is recognized by its request ID.
 * Beyond it: an older attempt is dropped and its outcome is unknown; an ID that is reused without
 * its age is applied again.
 */
export const REQUEST_WINDOW_ENTRIES = 10_000

/** Rows: the log that is kept for members that are behind. Beyond it: they get a snapshot. */
export const LOG_TAIL_ROWS = 4096

/**
 * Ticks: how long what entries did to keys may be in memory alone. Beyond it: it is written into
 * the tables.
 */
export const FLUSH_TICKS = 100
/** Bytes: the same log. Beyond it: they get a snapshot. */
export const LOG_TAIL_BYTES = 8 * MiB

/**
 * Bytes: the entries of one row of the log; one entry alone may be larger, up to MAX_REQUEST_BYTES.
 * Beyond it: the next row begins.
 */
export const LOG_ROW_BYTES = 1 * MiB

/** Milliseconds: one tick, in which Raft and all that waits count. */
export const TICK_MS = 100

/** Ticks: between two heartbeats of a leader (etcd's --heartbeat-interval). */
export const HEARTBEAT_TICKS = 1

/**
 * Ticks: without a word from the leader, at least; at most twice as long (etcd's
 * --election-timeout).
 * Beyond it: a member campaigns.
 */
export const ELECTION_TICKS = 10

/**
 * Bytes: the entries of one append message; one entry alone may be larger.
 * Beyond it: the next message has the rest.
 */
export const MAX_APPEND_BYTES = 1 * MiB

/**
 * Messages: appends on their way to one member.
 * Beyond it: no more are sent to it until one is acknowledged.
 */
export const MAX_INFLIGHT_APPENDS = 64

/**
 * Bytes: the entries of those appends.
 * Beyond it: no more are sent to it until one is acknowledged.
 */
export const MAX_INFLIGHT_BYTES = 8 * MiB

/**
 * Bytes: entries that a leader has proposed and that are not applied yet.
 * Beyond it: a proposal is dropped, and made again later.
 */
export const MAX_UNCOMMITTED_BYTES = 32 * MiB

/**
 * Bytes: committed entries that wait in memory to be applied.
 * Beyond it: their data is read from the log again.
 */
export const APPLY_BACKLOG_BYTES = 2 * MiB
