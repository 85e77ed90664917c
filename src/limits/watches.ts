/** Watches, locks and client WebSockets. */
import { PROPOSAL_TIMEOUT_MS } from './calls.ts'
import { ELECTION_TICKS } from './raft.ts'
import { KiB, MiB } from './units.ts'

/**
 * The memory charged for a watch stream, excluding its watches and buffers. A stream that exceeds
 * its user's share of the budget ends with `tooManyRequests`. Test:
 * `test/member/watch/shares.test.ts: empty streams`
 */
export const WATCH_STREAM_BYTES = 2560

/**
 * The memory charged for a watch, plus three times the length of its key and range end. A watch
 * that exceeds its user's share of the budget is canceled with `etcdserver: too many requests`.
 * Test: `test/member/watch/shares.test.ts: used up their share`
 */
export const WATCH_OVERHEAD_BYTES = 768

/**
 * The memory that one user's watches on a member may use before they must leave part of the budget
 * free for other calls.
 */
export const WATCH_UNRESTRICTED_BYTES = 4 * MiB

/**
 * Divide the memory budget by this value to get the maximum size of a stream's send window (16 MiB
 * by default). The same limit applies to the events that one revision produces for one watch. If
 * exceeded: the stream ends with `responseTooLarge`. Test: `test/member/watch/limits.test.ts`
 */
export const WATCH_BUDGET_DIVISOR = 5

/**
 * The maximum number of watches per stream. If exceeded: the new watch is canceled with
 * `etcdserver: too many requests`. Test: `test/member/watch/limits.test.ts`
 */
export const MAX_WATCHES_PER_STREAM = 10_000

/**
 * The maximum total size of the keys and range ends that one stream watches. If exceeded: the new
 * watch is canceled with `etcdserver: too many requests`. Test: `test/limits/limits.test.ts`
 */
export const MAX_WATCH_KEY_BYTES = 8 * MiB

/**
 * The initial send window of a watch stream. It grows with the client's recent read rate. If
 * exceeded: the stream pauses until the client catches up. Test: `test/member/watch/window.test.ts`
 */
export const WATCH_BUFFER_BYTES = 1 * MiB

/**
 * The maximum size of the events that one turn encodes and sends across all streams. It bounds the
 * turn's duration. If exceeded: the remaining watchers are served in later turns. Test:
 * `test/member/watch/limits.test.ts`
 */
export const WATCH_TURN_BYTES = 16 * MiB

/**
 * The maximum number of watch requests that one turn processes across all streams. Large requests
 * count several times. If exceeded: the next turn continues with the next stream. Test:
 * `test/member/watch/cost.test.ts`
 */
export const WATCH_REQUESTS_PER_TURN = 512

/**
 * The maximum size of the unprocessed messages on one watch stream. If exceeded: the stream ends
 * with `tooManyRequests`. Test: `test/member/watch/limits.test.ts`
 */
export const WATCH_BACKLOG_BYTES = 4 * MiB

/** The interval at which a blocked watch stream checks whether it can proceed. */
export const WATCH_DRAIN_MS = 5

/**
 * How long a client may go without reading its pending watch events. If exceeded: the stream ends
 * with `watchStalled`. Test: `test/member/watch/window.test.ts`
 */
export const WATCH_STALL_MS = 30_000

/**
 * The maximum number of revisions in one response to a watcher that is catching up (etcd's
 * watchBatchMaxRevs).
 */
export const WATCH_BATCH_REVISIONS = 1000

/** The number of history slices that a turn scans for all watchers that are catching up. */
export const WATCH_SLICES_PER_TURN = 2

/** The maximum number of additional slices that a turn scans to keep up with large writes. */
export const WATCH_EXTRA_SLICES = 8

/**
 * The minimum pause between history scans, which lets watchers that arrive together share a scan.
 */
export const WATCH_SCAN_PAUSE_MS = 5

/**
 * The maximum pause between history scans, reached after a scan of 100,000 events. etcd always
 * pauses for 100 ms.
 */
export const WATCH_SCAN_PAUSE_MAX_MS = 1000

/**
 * The pause after a history scan grows by one millisecond for every this many scanned events that
 * matched no watch. This limits wasted scanning to a fifth of a member's time, no matter how many
 * watches reconnect.
 */
export const WATCH_SCAN_PAUSE_EVENTS = 100

/**
 * The maximum encoded size of one fragment of a watch response (etcd's --max-request-bytes + 512
 * KiB).
 */
export const WATCH_FRAGMENT_BYTES = 2 * MiB

/**
 * The maximum size of one revision's events for a watch without `fragment`, regardless of the
 * memory budget. A WebSocket message is limited to 32 MiB. If exceeded: the stream ends with
 * `responseTooLarge`. Test: `test/member/watch/memory.test.ts`
 */
export const MAX_WATCH_MESSAGE_BYTES = 24 * MiB

/**
 * The default interval between progress notifications (etcd's --watch-progress-notify-interval).
 * Set `QUORATE_WATCH_PROGRESS_NOTIFY_INTERVAL` to override it.
 */
export const WATCH_PROGRESS_MS = 600_000

/** The shortest interval between progress notifications. As in etcd, a shorter one is raised. */
export const MIN_WATCH_PROGRESS_MS = 100

/**
 * How long a member may be without a leader before it closes the streams that require one (etcd's
 * maxNoLeaderCnt).
 */
export const WATCH_NO_LEADER_TICKS = 3 * ELECTION_TICKS

/** The maximum size of one row of stored watch definitions. The platform limits a row to 2 MB. */
export const WATCH_ROW_BYTES = 768 * KiB

/** The timeout for opening a watch stream on any member. If exceeded: the stream ends. */
export const WATCH_OPEN_MS = 7000

/**
 * The interval between checks that a local client is still connected to receive the lock that it
 * acquired.
 */
export const DISCONNECT_CHECK_MS = 2

/** How many times to check that a local client is still connected to receive its lock. */
export const DISCONNECT_CHECKS = 3

/**
 * How long a client has to read the response that grants it a lock. If exceeded: the client does
 * not get the lock.
 */
export const LOCK_DELIVERY_MS = 10_000

/** How long other calls with the same lease wait while a position in a lock's queue is released. */
export const LOCK_RELEASE_WAIT_MS = 3 * PROPOSAL_TIMEOUT_MS

/**
 * The maximum number of calls per isolate that wait for the same lock with the same lease. If
 * exceeded: the oldest call is assumed to be abandoned and fails with `etcdserver: too many
 * requests`. Test: `test/worker/service/lock.test.ts`
 */
export const MAX_LOCK_CALLS_PER_LEASE = 100

/** The interval at which a waiting lock call checks MAX_LOCK_CALLS_PER_LEASE. */
export const LOCK_CALLS_CHECK_MS = 5000

/** The delay before the edge reopens one of its own watches after a failure. */
export const WATCH_RETRY_MS = 100

/** The amount of data that a client reads before the edge acknowledges it to the member. */
export const WATCH_ACK_BYTES = 64 * KiB

/**
 * The maximum size of one watch stream's requests in flight to the member. If exceeded: the edge
 * pauses reading the request body.
 */
export const WATCH_REQUEST_BYTES = 256 * KiB

/**
 * The maximum `Grpc-Timeout` of a stream, which is the longest delay that a timer supports. Longer
 * timeouts are capped.
 */
export const MAX_STREAM_TIMEOUT_MS = 2 ** 31 - 1

/**
 * The maximum number of client WebSockets per member, including half-closed ones. The platform
 * allows 32,768. If exceeded: new sockets are rejected with code 14. Test:
 * `test/worker/transport/client-sockets.test.ts`
 */
export const MAX_CLIENT_SOCKETS = 20_000

/**
 * The maximum number of WebSockets per member from one network without a token or certificate. If
 * exceeded: new sockets from that network are rejected. Test:
 * `test/worker/transport/client-sockets.test.ts`
 */
export const MAX_NETWORK_SOCKETS = 5000

/**
 * The minimum interval between recounts of a member's WebSockets when a limit appears to be
 * reached.
 */
export const SOCKETS_COUNT_MS = 1000

/** The maximum length of a WebSocket tag. Longer tags are truncated. */
export const MAX_SOCKET_TAG_CHARS = 256

/**
 * The maximum size of a WebSocket attachment. The platform allows 16,384 bytes including its own
 * framing. If exceeded: the rest is stored in SQLite.
 */
export const MAX_ATTACHMENT_BYTES = 16_000
