/** Sessions, which multiplex many calls over one WebSocket. */
import { KiB, MiB } from './units.ts'

/**
 * The memory charged for each session. If the budget is exhausted, the session is rejected with
 * `tooManyRequests`. Test: `test/worker/session/session.test.ts`
 */
export const SESSION_BYTES = 32 * KiB

/**
 * The memory charged for each login in a session. If the budget is exhausted, the session is closed
 * with code 1001.
 */
export const SESSION_LOGIN_BYTES = 1 * KiB

/**
 * The memory charged for each stream, lock or login that the edge runs, in addition to its
 * messages. If the budget is exhausted, the call fails with `tooManyRequests`. Test:
 * `test/worker/service/streams.test.ts`
 */
export const RUNNING_CALL_BYTES = 8 * KiB

/** How much unsent data a WebSocket can buffer before it is charged for additional memory. */
export const SOCKET_IDLE_BYTES = 4 * KiB

/** The interval at which a WebSocket's buffer is polled while it exceeds SOCKET_IDLE_BYTES. */
export const SOCKET_POLL_MS = 10

/** The interval at which a long-running request renews its memory reservation. */
export const RESERVATION_TOUCH_MS = 30_000

/**
 * The maximum number of concurrent calls in a session. If exceeded: `tooManyRequests`. Test:
 * `test/worker/session/session.test.ts`
 */
export const SESSION_CALLS = 4096

/**
 * The maximum number of locks, campaigns, observers and watch streams in a session. Each needs a
 * subrequest. If exceeded: the session is drained, and further calls use a new one. Test:
 * `test/worker/session/session.test.ts`
 */
export const SESSION_WAITING_CALLS = 250

/**
 * The maximum size of a message from a session's client. If exceeded: the session is closed with
 * code 1009. Test: `test/worker/session/session.test.ts`
 */
export const SESSION_MESSAGE_BYTES = 8 * MiB

/**
 * The maximum number of tokens registered in a session. If exceeded: the session is closed with
 * code 1002. Test: `test/worker/session/session.test.ts`
 */
export const SESSION_LOGINS = 1024

/**
 * The maximum size of the responses in a session that the client has not read yet. If exceeded:
 * streams and large responses pause, but small responses are still sent.
 */
export const SESSION_BUFFER_BYTES = 1 * MiB

/**
 * How long a session's client may go without reading while its buffer is full. If exceeded: the
 * session is closed.
 */
export const SESSION_STALL_MS = 30_000

/** The chunk size of a response in a session. */
export const SESSION_CHUNK_BYTES = 256 * KiB

/** The maximum size of one batch of a stream's messages. */
export const STREAM_BATCH_BYTES = 256 * KiB

/** The maximum number of keepalives in one call to a member. Two fit in an account's reserve. */
export const KEEPALIVE_BATCH = 256

/** The maximum lifetime of a session. If exceeded: the session is drained. */
export const SESSION_MS = 3_600_000

/**
 * The maximum number of subrequests per request, which matches the Workers Free plan. Set
 * QUORATE_SUBREQUEST_LIMIT to override it. If exceeded: at 90%, sessions are drained and keepalive
 * streams end. At 95%, all streams end with `streamExpired`. Test:
 * `test/worker/service/streams.test.ts`
 */
export const SUBREQUEST_LIMIT = 1000

/** The subrequest limit of `npm start` and `quorate etcd`, which matches the Workers Paid plan. */
export const LOCAL_SUBREQUEST_LIMIT = 10_000

/** The smallest valid QUORATE_SUBREQUEST_LIMIT. A lower setting is replaced by the default. */
export const MIN_SUBREQUEST_LIMIT = 100

/** How long a draining session stays open. If exceeded: the remaining calls are aborted. */
export const SESSION_DRAIN_MS = 30_000
