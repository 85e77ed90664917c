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

/** Calls: that wait at one member. Beyond it: 503, 14 `quorate: too many requests`. */
export const MAX_WAITING_CALLS = 10_000

/**
 * Bytes: bodies that are being read in an isolate; the same of calls that wait at a member.
 * Beyond it: 503, 14 `quorate: too many requests`.
 * Test: `test/integration/workerd/memory-limits.test.ts`
 */
export const MAX_WAITING_BYTES = 64 * MiB

/**
 * Bytes: bodies that are being read from one network, in an isolate.
 * Beyond it: 503, 14 `quorate: too many requests`.
 * Test: `test/limits/limits.test.ts`
 */
export const MAX_NETWORK_BYTES = 16 * MiB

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

/** Milliseconds: that the answers of a list which are there wait for the others. */
export const DOOR_LINGER_MS = 50

/** Bytes: answers in one list of several. Beyond it: a large one is asked for by itself. */
export const DOOR_LIST_BYTES = 1 * MiB

/** Bytes: one piece of a large answer. */
export const DOOR_PIECE_BYTES = 1 * MiB

/**
 * Bytes: a late answer that is kept for as long as DOOR_TICKET_MS.
 * Beyond it: it is let go after DOOR_UNCLAIMED_MS.
 */
export const DOOR_TICKET_BYTES = 512

/**
 * Milliseconds: that a late answer above DOOR_TICKET_BYTES is kept where nobody asks for it.
 * Beyond it: it is let go.
 */
export const DOOR_UNCLAIMED_MS = 5000

/** Milliseconds: in which nobody takes anything of a large answer. Beyond it: it is let go. */
export const DOOR_STALL_MS = 10_000

/** Milliseconds: that an answer is kept where nobody asks for it. Beyond it: it is let go. */
export const DOOR_TICKET_MS = 120_000

/** Milliseconds: that who asks for an answer under way waits before he is told so again. */
export const DOOR_WORKING_MS = 5000
