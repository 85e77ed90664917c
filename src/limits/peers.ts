/** Messages between members, and what waits for another member. */
import { MiB } from './units.ts'

/**
 * Bytes: what waits for one other member, or what is free in the memory budget if that is less.
 * Beyond it: appends to it are dropped, and sent again later.
 */
export const MAX_PEER_BYTES = 16 * MiB

/**
 * Milliseconds: that the news of a commit waits for an append to ride with, where nobody waits for
 * it.
 */
export const COMMIT_PUSH_MS = 5

/** Milliseconds: until another member has answered a request. Beyond it: it counts as lost. */
export const PIPELINE_TIMEOUT_MS = 2000

/**
 * Milliseconds: until a stream to another member is open.
 * Beyond it: it is given up for now, and requests to others get its place.
 */
export const STREAM_OPEN_MS = 800

/** Milliseconds: until a stream to another member that broke is opened again. */
export const STREAM_RETRY_MS = 1000

/**
 * Milliseconds: in which a member says nothing to what a stream brings it.
 * Beyond it: the stream is given up, and another opened.
 */
export const STREAM_SILENCE_MS = 10_000

/** Bytes: unsent on a stream to another member. Beyond it: what comes waits in the outbox. */
export const STREAM_BUFFER_BYTES = 4 * MiB

/**
 * Ticks: without an outcome of a write.
 * Beyond it: it is proposed again, marked as a second try.
 */
export const REPROPOSE_TICKS = 10

/** Ticks: until a ReadIndex round without a confirmation is begun again. */
export const READ_INDEX_RETRY_TICKS = 5

/** Ticks: after a wake that the last leader has to itself. Beyond it: another campaigns. */
export const WAKE_TICKS = 3

/**
 * Bytes: proposals forwarded to the leader in one message.
 * Beyond it: the next message has the rest.
 */
export const FORWARD_BYTES = 4 * MiB

/** Milliseconds: for a look in which data centre this member is. */
export const COLO_TIMEOUT_MS = 2000

/** Tries: to introduce a new member to its object. Beyond it: the call fails. */
export const INTRODUCE_TRIES = 10

/** Milliseconds: between two of those tries. */
export const INTRODUCE_RETRY_MS = 200
