/** Communication between members. */
import { MiB } from './units.ts'

/**
 * The maximum size of the messages queued for one peer, or the free memory budget if that is
 * smaller. All read replicas together share one such limit. If exceeded: appends are dropped and
 * resent later.
 */
export const MAX_PEER_BYTES = 16 * MiB

/**
 * How long a commit index update waits to piggyback on an append, if no caller is waiting for it.
 */
export const COMMIT_PUSH_MS = 5

/** The timeout of a request to a peer. If exceeded: the request is treated as lost. */
export const PIPELINE_TIMEOUT_MS = 2000

/**
 * The timeout for opening a stream to a peer. If exceeded: the attempt is aborted, which frees its
 * connection slot for other peers.
 */
export const STREAM_OPEN_MS = 800

/** A slow peer's timeouts are at least this multiple of its latest round trip. */
export const ROUND_TRIP_MARGIN = 1.5

/** The longest timeout that a slow peer gets. If exceeded: its requests fail. */
export const SLOW_PEER_TIMEOUT_MS = 3000

/**
 * How long a member waits before it sends another request to an overloaded peer. It is randomized
 * up to twice this value, which is still well below the election timeout.
 */
export const OVERLOADED_PEER_PAUSE_MS = 200

/** The delay before a failed stream to a peer is reopened. */
export const STREAM_RETRY_MS = 1000

/**
 * How long a peer may leave the messages on a stream unanswered. If exceeded: the stream is closed
 * and reopened.
 */
export const STREAM_SILENCE_MS = 10_000

/**
 * The maximum size of the send buffer of a stream to a peer. If exceeded: further messages wait in
 * the outbox.
 */
export const STREAM_BUFFER_BYTES = 4 * MiB

/**
 * How long a proposed write waits for its outcome. If exceeded: it is proposed again, marked as a
 * retry.
 */
export const REPROPOSE_TICKS = 10

/**
 * The maximum number of a member's ReadIndex rounds in flight. They are spaced evenly over the
 * round trip. If exceeded: new reads share the next round.
 */
export const MAX_READ_ROUNDS = 16

/** How long a ReadIndex round waits for confirmation before it is retried. */
export const READ_INDEX_RETRY_TICKS = 5

/**
 * How long the previous leader has to resume after the cluster wakes. If exceeded: another member
 * campaigns.
 */
export const WAKE_TICKS = 3

/** The maximum size of the proposals forwarded to the leader in one message. */
export const FORWARD_BYTES = 4 * MiB

/** The timeout for looking up a member's data center. */
export const COLO_TIMEOUT_MS = 2000

/**
 * The maximum number of attempts to initialize a new member's object. If exceeded: the call fails.
 */
export const INTRODUCE_ATTEMPTS = 10

/** The delay between attempts to initialize a new member's object. */
export const INTRODUCE_RETRY_MS = 200
