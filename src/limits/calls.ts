/** How long calls wait, how many, and the lists in which they travel from the edge to a member. */
import { MiB } from './units.ts'

/**
 * Milliseconds: until the work of a call begins whose caller names no time (etcd: 5 s + 2 election
 * timeouts).
 * Beyond it: 503, 14 `etcdserver: request timed out`.
 * Test: `test/worker/http/edge.test.ts`
 */
export const PROPOSAL_TIMEOUT_MS = 7000

/**
 * Milliseconds: that a call's work takes.
 * Beyond it: its caller is told that it goes on, and no deadline counts but the caller's own.
 */
export const WORKING_MS = 500

/**
 * Revisions: whose hashes callers of HashKV wait for, at one member; those who ask for the same
 * share it.
 * Beyond it: 503, 14 `quorate: too many requests`.
 * Test: `test/worker/service/long-running.test.ts`
 */
export const MAX_HASHES = 8

/**
 * Milliseconds: until the work of a call begins at one member, whatever time its caller names.
 * Beyond it: as of PROPOSAL_TIMEOUT_MS.
 */
export const MAX_CALL_TIMEOUT_MS = 60_000

/**
 * Milliseconds: that a read waits at each member for its `Quorate-Min-Revision`.
 * Beyond it: 503, 14 `… waiting for the applied index took too long`.
 * Test: `test/limits/limits.test.ts`
 */
export const MIN_REVISION_WAIT_MS = 5000

/**
 * Entries: committed and not applied at one member (etcd's maxGapBetweenApplyAndCommitIndex).
 * Beyond it: 500, 2 `etcdserver: too many requests`.
 */
export const MAX_APPLY_LAG = 5000

/**
 * Requests: about leases that wait at one member for the leader.
 * Beyond it: 503, 14 `quorate: too many requests`.
 */
export const MAX_WAITING_CALLS = 10_000

/**
 * Calls: of a member to others that wait for response headers: the platform queues the seventh.
 * Beyond it: the next waits.
 */
export const MAX_CALLS_IN_FLIGHT = 5

/**
 * Names: of clusters, members and leaders that an isolate of the edge remembers, of each kind.
 * Beyond it: one of them is forgotten.
 */
export const MAX_REMEMBERED = 1000

/**
 * Milliseconds: how long the ready responses of a batch wait for the others.
 * Beyond it: the others are deferred.
 */
export const BATCH_LINGER_MS = 50

/** Bytes: the requests in one batch. Beyond it: the next batch has the rest. */
export const BATCH_REQUEST_BYTES = 4 * MiB

/**
 * Bytes: the responses in one batch, or less if the edge is short of memory.
 * Beyond it: the others are deferred.
 */
export const BATCH_RESPONSE_BYTES = 1.5 * MiB

/**
 * Milliseconds: how long a member keeps a deferred response that the edge does not fetch.
 * Beyond it: the response is dropped.
 */
export const UNCLAIMED_RESPONSE_MS = 10_000

/** Milliseconds: how long a poll for a running call blocks before the member replies. */
export const WORKING_POLL_MS = 5000
