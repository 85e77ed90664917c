/** Call timeouts, queue lengths, and batching between the edge and members. */
import { MiB } from './units.ts'

/**
 * How long a call may wait for its work to start if the caller sets no timeout (in etcd, 5 s plus
 * two election timeouts). If exceeded: `timeout`. Test: `test/worker/http/edge.test.ts`
 */
export const PROPOSAL_TIMEOUT_MS = 7000

/**
 * How long a call runs before the member reports that it is still working. From then on, only the
 * caller's own deadline applies.
 */
export const WORKING_MS = 500

/** How long a read runs before it counts toward `MAX_LONG_READS`. */
export const LONG_READ_MS = 30_000

/**
 * The maximum number of one account's reads on a member that run for more than 30 seconds. The
 * runtime does not report every disconnect, so their callers may have left. If exceeded:
 * `tooManyRequests`. Test: `test/worker/service/long-running.test.ts`
 */
export const MAX_LONG_READS = 1

/**
 * The maximum number of revisions with pending HashKV calls on one member. Calls for the same
 * revision share the work. If exceeded: `tooManyRequests`. Test:
 * `test/worker/service/long-running.test.ts`
 */
export const MAX_HASHES = 8

/**
 * How long a call may wait on one member for its work to start, regardless of the caller's timeout.
 * If exceeded: `timeout`.
 */
export const MAX_CALL_TIMEOUT_MS = 60_000

/**
 * How long a read waits on each member for its `Quorate-Min-Revision`. If exceeded: `timeout`.
 * Test: `test/limits/limits.test.ts`
 */
export const MIN_REVISION_WAIT_MS = 5000

/**
 * The maximum number of committed but unapplied entries on a member (etcd's
 * maxGapBetweenApplyAndCommitIndex). If exceeded: writes fail with `etcdserver: too many requests`.
 * Test: `test/limits/limits.test.ts`
 */
export const MAX_APPLY_LAG = 5000

/**
 * The maximum number of lease requests on one member that are waiting for the leader. Each is
 * charged to its caller's share of memory. If exceeded: `tooManyRequests`. Test:
 * `test/member/lease/overload.test.ts`
 */
export const MAX_WAITING_CALLS = 20_000

/**
 * The maximum number of a member's outbound requests that are waiting for response headers. The
 * platform allows six. If exceeded: further requests are queued, and a request to a read replica
 * gives up its place to any other.
 */
export const MAX_CALLS_IN_FLIGHT = 5

/**
 * The maximum number of entries in each of the edge's caches of clusters, members and leaders. If
 * exceeded: an entry is evicted.
 */
export const MAX_ROUTING_CACHE_ENTRIES = 1000

/**
 * How long the finished responses in a batch wait for the others. If exceeded: the others are
 * deferred.
 */
export const BATCH_LINGER_MS = 50

/**
 * The maximum total size of the requests in a batch. If exceeded: the rest go in the next batch.
 */
export const BATCH_REQUEST_BYTES = 4 * MiB

/**
 * The maximum total size of the responses in a batch. It is lower if the edge is short of memory.
 * If exceeded: the rest are deferred.
 */
export const BATCH_RESPONSE_BYTES = 1.5 * MiB

/**
 * How long a member keeps a deferred response for the edge to fetch. If exceeded: the response is
 * dropped, even if it is still being built.
 */
export const UNCLAIMED_RESPONSE_MS = 10_000

/** How long a poll for a running call blocks before the member replies "still running". */
export const WORKING_POLL_MS = 5000

/**
 * How long a client may serve a cached copy of keys, unless the cluster's owner has set another
 * lifetime. If exceeded: the client reads the keys again.
 */
export const DEFAULT_CACHE_LIFETIME_MS = 5000

/**
 * The longest cache lifetime that a cluster can have. Every settled write waits out the lifetime.
 * If exceeded: `invalidArgument`. Test: `test/worker/service/settle.test.ts`
 */
export const MAX_CACHE_LIFETIME_MS = 300_000

/**
 * How long a member serves cache refreshes as fresh after it has checked that it has every
 * committed write. A refresh starts the next check after half of this time. If exceeded: another
 * member serves the refresh, or the response is marked stale. Test:
 * `test/member/peer/freshness.test.ts`
 */
export const FRESH_MS = 20_000

/**
 * How far a member's clock may be set back without the member noticing. Settled writes add it to
 * `FRESH_MS` when they wait for a missing member. If exceeded: that member may serve older data as
 * fresh, for as long as the excess.
 */
export const CLOCK_STEP_MS = 5000

/**
 * How far a reader's clock may lag behind real time, which happens in a busy isolate. Settled
 * writes add it to the cache lifetime. If exceeded: that reader may miss a settled write, for as
 * long as the excess. Test: `test/worker/service/settle.test.ts`
 */
export const CLOCK_LAG_MS = 2000

/**
 * How long a member waits for the voters in a freshness check. After half of this time, a refresh
 * starts another.
 */
export const FRESHNESS_CHECK_MS = 2000

/**
 * How long a refresh waits for a freshness check, which may have to start other members. If
 * exceeded: the member's response is marked stale.
 */
export const FRESHNESS_WAIT_MS = 2000

/**
 * How long the edge waits for a member to serve a cache refresh or to look up a cluster. It exceeds
 * a round trip between continents. If exceeded: the next voter gets the call too. Test:
 * `test/worker/routing/hedge.test.ts`
 */
export const HEDGE_AFTER_MS = 400

/** Replaces `HEDGE_AFTER_MS` for a linearizable refresh, which takes up to three round trips. */
export const HEDGE_LINEARIZABLE_AFTER_MS = 1000

/**
 * How long the edge waits for a fresh response if it has a stale one. A reader waits 3 seconds. If
 * exceeded: the reader gets the stale response.
 */
export const HEDGE_WAIT_MS = 2500

/** How long an isolate holds back an account's hedges after a futile one or a shed call. */
export const HEDGE_PAUSE_MS = 1000

/**
 * How many cache refreshes a member serves per second. It leaves a quarter of a Durable Object's
 * 1,000 requests per second for writes, keepalives and Raft. If exceeded: `tooManyRequests` for the
 * busiest users, with a delay for their readers. Test: `test/member/api/refresh-limit.test.ts`
 */
export const MAX_REFRESHES_PER_SECOND = 750

/**
 * The longest delay that a member names when it sheds a refresh. It names more than a second only
 * if that user alone exceeds `MAX_REFRESHES_PER_SECOND`.
 */
export const MAX_REFRESH_DELAY_MS = 300_000

/** How long the `Retry-After` header tells a client to wait if the cluster is shedding load. */
export const RETRY_AFTER_MS = 1000

/**
 * How many times an isolate may resend calls to the unresponsive members of one cluster before it
 * has to earn more retries. If exceeded for `RETRY_GRACE_MS`: a call tries each member only once.
 * Test: `test/worker/routing/overload.test.ts`
 */
export const RETRY_BUDGET = 20

/** The fraction of a retry that each response from a member adds to `RETRY_BUDGET`. */
export const RETRY_REFILL = 0.1

/** How long retries may exceed `RETRY_BUDGET`, so that all calls survive a deploy. */
export const RETRY_GRACE_MS = 3000
