/** Sessions: many calls on one WebSocket. */
import { KiB, MiB } from './units.ts'

/**
 * Bytes: charged to the memory budget for each session.
 * Beyond it: the session is rejected: 14 `quorate: too many requests`.
 * Test: `test/worker/session/session.test.ts`
 */
export const SESSION_BYTES = 32 * KiB

/** Bytes: charged for each login of a session. Beyond it: the session is closed: 1001. */
export const SESSION_LOGIN_BYTES = 1 * KiB

/**
 * Bytes: charged for each stream, lock or login that the edge runs, besides its messages.
 * Beyond it: the call is rejected: 14 `quorate: too many requests`.
 * Test: `test/worker/service/streams.test.ts`
 */
export const RUNNING_CALL_BYTES = 8 * KiB

/** Bytes: unsent in a WebSocket's buffer, covered by the fixed charge for the socket. */
export const SOCKET_IDLE_BYTES = 4 * KiB

/** Milliseconds: between two checks of a WebSocket's buffer while it holds more than that. */
export const SOCKET_POLL_MS = 10

/** Milliseconds: between two signs to the memory budget that a long request is still running. */
export const RESERVATION_TOUCH_MS = 30_000

/**
 * Calls: that are open in a session at a time.
 * Beyond it: the next is refused: 14 `quorate: too many requests`.
 * Test: `test/worker/session/session.test.ts`
 */
export const SESSION_CALLS = 4096

/**
 * Calls: locks, campaigns, observers and watch streams in one session. Each needs a subrequest.
 * Beyond it: the session is drained, and further calls go to another one.
 * Test: `test/worker/session/session.test.ts`
 */
export const SESSION_WAITING_CALLS = 250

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
export const SESSION_CHUNK_BYTES = 256 * KiB

/** Bytes: in one batch of a stream's messages. Beyond it: the next batch has the rest. */
export const STREAM_BATCH_BYTES = 256 * KiB

/** Keepalives: in one call to a member. Beyond it: the next call has the rest. */
export const KEEPALIVE_BATCH = 512

/** Milliseconds: that a session is open. Beyond it: it is drained. */
export const SESSION_MS = 3_600_000

/**
 * Subrequests: of one request, unless QUORATE_SUBREQUEST_LIMIT is set. The free plan allows 1,000.
 * Beyond it: at 90% a session is drained and a keepalive stream ends, at 95% all streams end: 14
 * `quorate: the stream has expired`.
 * Test: `test/worker/service/streams.test.ts`
 */
export const SUBREQUEST_LIMIT = 1000

/** Subrequests: of one request under `npm start` and `quorate etcd`, as on the paid plan. */
export const LOCAL_SUBREQUEST_LIMIT = 10_000

/** Subrequests: the lowest QUORATE_SUBREQUEST_LIMIT. Beyond it: the default applies. */
export const MIN_SUBREQUEST_LIMIT = 100

/** Milliseconds: from the word that a session ends to its end. Beyond it: open calls are cut. */
export const SESSION_DRAIN_MS = 30_000
