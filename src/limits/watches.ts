/** Watches, and the WebSockets of clients. */
import { PROPOSAL_TIMEOUT_MS } from './calls.ts'
import { ELECTION_TICKS } from './raft.ts'
import { KiB, MiB } from './units.ts'

/**
 * Bytes: what a watch stream is charged in the memory budget, apart from its watches and buffers.
 * Beyond it: a stream that exceeds its user's share ends: 14 `quorate: too many requests`.
 * Test: `test/member/watch/shares.test.ts: empty streams`
 */
export const WATCH_STREAM_BYTES = 2560

/**
 * Bytes: what a watch is charged in the memory budget, in addition to three times its key and range
 * end.
 * Beyond it: a watch that exceeds its user's share is cancelled: `etcdserver: too many requests`.
 * Test: `test/member/watch/shares.test.ts: used up their share`
 */
export const WATCH_OVERHEAD_BYTES = 768

/**
 * Bytes: what one user's watches at a member may hold before they must leave a margin of the budget
 * free for other calls.
 */
export const WATCH_UNRESTRICTED_BYTES = 4 * MiB

/**
 * Parts: the budget divided by this (16 MiB of 80) is the largest send window of a stream, and the
 * most that one revision may yield for one watch.
 * Beyond it: a revision that is too large ends the stream with code 8.
 * Test: `test/member/watch/limits.test.ts: more than a fifth`
 */
export const WATCH_BUDGET_DIVISOR = 5

/**
 * Watches: of one stream.
 * Beyond it: that watch is cancelled: `etcdserver: too many requests`.
 * Test: `test/member/watch/limits.test.ts`
 */
export const MAX_WATCHES_PER_STREAM = 10_000

/**
 * Bytes: keys and range ends that one stream watches.
 * Beyond it: that watch is cancelled: `etcdserver: too many requests`.
 * Test: `test/limits/limits.test.ts`
 */
export const MAX_WATCH_KEY_BYTES = 8 * MiB

/**
 * Bytes: the initial send window of a stream. It grows by what the reader consumed recently.
 * Beyond it: the stream's watchers and requests wait for the reader.
 * Test: `test/member/watch/window.test.ts`
 */
export const WATCH_BUFFER_BYTES = 1 * MiB

/**
 * Bytes: the events that one turn encodes and sends for all streams. It bounds the turn's duration.
 * Beyond it: the remaining watchers are served in later turns.
 * Test: `test/member/watch/limits.test.ts`
 */
export const WATCH_TURN_BYTES = 16 * MiB

/**
 * Requests: what one turn processes for all watch streams. Large requests count several times.
 * Beyond it: the next turn continues, with the next stream first.
 * Test: `test/member/watch/cost.test.ts`
 */
export const WATCH_REQUESTS_PER_TURN = 512

/**
 * Bytes: the messages of one watch stream that wait to be processed.
 * Beyond it: the next message ends the stream: 14 `quorate: too many requests`.
 * Test: `test/member/watch/limits.test.ts`
 */
export const WATCH_BACKLOG_BYTES = 4 * MiB

/** Milliseconds: between two checks of whether a blocked watch stream can proceed. */
export const WATCH_DRAIN_MS = 5

/**
 * Milliseconds: that a client takes nothing of what waits for it.
 * Beyond it: the stream ends: 14 `quorate: watch closed: …`.
 * Test: `test/member/watch/watch.test.ts: cuts off one that takes nothing`
 */
export const WATCH_STALL_MS = 30_000

/**
 * Revisions: in one response to a watcher that catches up (etcd's watchBatchMaxRevs).
 * Beyond it: the next response has the rest.
 */
export const WATCH_BATCH_REVISIONS = 1000

/** Slices: of history that a turn scans for all who catch up. Beyond it: the next turn goes on. */
export const WATCH_SLICES_PER_TURN = 2

/** Slices: the most that a turn scans in addition, to keep ahead of large writes. */
export const WATCH_EXTRA_SLICES = 8

/** Milliseconds: between two scans of history, so that those who come at once share one. */
export const WATCH_SCAN_PAUSE_MS = 5

/** Milliseconds: the same after a scan of 100,000 events or more (etcd: 100, always). */
export const WATCH_SCAN_PAUSE_MAX_MS = 1000

/**
 * Events: that a scan reads in vain, for each millisecond of the pause after it. So such reads take
 * at most a fifth of a member's time, however many watches reconnect one after another.
 */
export const WATCH_SCAN_PAUSE_EVENTS = 100

/**
 * Bytes: one fragment of a response, encoded (etcd's --max-request-bytes + 512 KiB).
 * Beyond it: the next fragment has the rest.
 */
export const WATCH_FRAGMENT_BYTES = 2 * MiB

/**
 * Bytes: what one revision may yield for a watch without `fragment`, however large the budget is. A
 * WebSocket message holds 32 MiB.
 * Beyond it: the stream ends with code 8.
 */
export const MAX_WATCH_MESSAGE_BYTES = 24 * MiB

/** Milliseconds: between two progress notifications (etcd's --watch-progress-notify-interval). */
export const WATCH_PROGRESS_MS = 600_000

/** Ticks: without a leader (etcd's maxNoLeaderCnt). Beyond it: streams that require one are cut. */
export const WATCH_NO_LEADER_TICKS = 3 * ELECTION_TICKS

/**
 * Bytes: one row of watches' definitions; the platform takes 2 MB.
 * Beyond it: the next row has the rest.
 */
export const WATCH_ROW_BYTES = 768 * KiB

/** Milliseconds: until some member has taken a stream of watches. Beyond it: the stream ends. */
export const WATCH_OPEN_MS = 7000

/**
 * Milliseconds: on a laptop, between two looks whether who has got a lock is there to hear of it.
 */
export const DEPARTURE_LOOK_MS = 2

/** Looks: of that kind. */
export const DEPARTURE_LOOKS = 3

/**
 * Milliseconds: until the caller has taken the answer that gives a lock.
 * Beyond it: he does not have the lock.
 */
export const RESPONSE_TAKEN_MS = 10_000

/**
 * Milliseconds: that other calls with the same lease wait while one's place in a queue is given up.
 */
export const GIVE_UP_MS = 3 * PROPOSAL_TIMEOUT_MS

/**
 * Calls: with one lease that wait for one lock, in an isolate. Beyond it: the oldest, whose caller
 * is thought gone, hears 500, 2 `etcdserver: too many requests`. Test:
 * `test/worker/service/lock.test.ts`
 */
export const CALLS_AT_PLACE = 100

/** Milliseconds: between two looks whether so many calls have come. */
export const PLACE_LOOK_MS = 5000

/** Milliseconds: until a watch of the edge's own that broke off is opened anew. */
export const WATCH_AGAIN_MS = 100

/** Bytes: taken by a client before its member is told. */
export const WATCH_ACK_BYTES = 64 * KiB

/**
 * Bytes: requests of one stream on their way to the member.
 * Beyond it: the rest of the body waits.
 */
export const WATCH_REQUEST_BYTES = 256 * KiB

/**
 * Milliseconds: that a stream may last by its `Grpc-Timeout`: the longest timer there is.
 * Beyond it: it lasts so long.
 */
export const MAX_STREAM_TIMEOUT_MS = 2 ** 31 - 1

/**
 * WebSockets: of one member, those too that it has closed and whose clients have not answered; the
 * platform takes 32,768.
 * Beyond it: the next is refused: 14 `quorate: too many requests`.
 */
export const MAX_CLIENT_SOCKETS = 20_000

/**
 * WebSockets: of them, of one network, without a token or a certificate.
 * Beyond it: the next of them is refused.
 */
export const MAX_NETWORK_SOCKETS = 5000

/**
 * Milliseconds: between two counts of the WebSockets that the platform holds, where there seem to
 * be too many.
 */
export const SOCKETS_COUNT_MS = 1000

/** Characters: a name that the platform keeps with a WebSocket. Beyond it: it is cut to that. */
export const MAX_SOCKET_TAG_CHARS = 256

/**
 * Bytes: what is attached to a WebSocket; the platform keeps 16,384 with its own framing.
 * Beyond it: the rest goes to rows.
 */
export const MAX_ATTACHMENT_BYTES = 16_000
