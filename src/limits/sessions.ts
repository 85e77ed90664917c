/** Sessions: many calls on one WebSocket. */
import { KiB, MiB } from './units.ts'

/** WebSockets: of sessions, in one isolate of the edge. Beyond it: the next is refused. */
export const MAX_SESSIONS = 2000

/**
 * WebSockets: of them, of one network, without a token or a certificate.
 * Beyond it: the next of them is refused.
 */
export const MAX_NETWORK_SESSIONS = 500

/**
 * Calls: that are open in a session at a time.
 * Beyond it: the next is refused: 14 `quorate: too many requests`.
 * Test: `test/worker/session/session.test.ts`
 */
export const SESSION_CALLS = 4096

/**
 * Bytes: one message of a session's client.
 * Beyond it: the session is closed: 1009.
 * Test: `test/worker/session/session.test.ts`
 */
export const SESSION_MESSAGE_BYTES = 8 * MiB

/**
 * Tokens: that a session has named for its calls.
 * Beyond it: the session is closed: 1002.
 * Test: `test/worker/session/session.test.ts`
 */
export const SESSION_LOGINS = 1024

/**
 * Bytes: answers that a session has sent and its client has not taken.
 * Beyond it: streams and long answers wait; short ones do not.
 */
export const SESSION_BUFFER_BYTES = 1 * MiB

/** Milliseconds: in which a client with so much untaken takes nothing. Beyond it: closed. */
export const SESSION_STALL_MS = 30_000

/** Bytes: one piece of an answer. Beyond it: the answer comes in several. */
export const SESSION_PIECE_BYTES = 256 * KiB

/**
 * Bytes: requests of a stream that has not begun yet.
 * Beyond it: it ends: 14 `quorate: too many requests`.
 */
export const SESSION_REQUEST_BYTES = 2 * MiB

/** Keepalives: of one stream that are asked at a time. Beyond it: the next wait. */
export const SESSION_KEEPALIVES = 512

/** Milliseconds: that a session is open. Beyond it: it is drained. */
export const SESSION_MS = 3_600_000

/**
 * Lists: of calls that a session has sent to members, and what the platform counts like one; it
 * takes 10,000 (a paid plan's subrequests).
 * Beyond it: the session is drained.
 */
export const SESSION_LISTS = 9000

/** Milliseconds: from the word that a session ends to its end. Beyond it: open calls are cut. */
export const SESSION_DRAIN_MS = 30_000
