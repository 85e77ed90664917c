/** Answers: their pages, and the memory that they take at a member and at the edge. */
import { KiB, MiB } from './units.ts'

/** Bytes: one page of a range's answer, about. Beyond it: the next page has the rest. */
export const PAGE_BYTES = 1 * MiB

/**
 * Bytes: the first page of a range that comes together with other large ones, about. So each begins
 * soon, and small answers do not wait for large ones.
 * Beyond it: the next page has the rest, in its turn.
 */
export const SHORT_PAGE_BYTES = 16 * KiB

/**
 * Bytes: one page with its last value, which can be as large as a request.
 * Beyond it: the page is deferred, and the edge reserves more memory for it.
 */
export const MAX_PAGE_BYTES = 2.5 * MiB + 64 * KiB

/**
 * Bytes: a response that is not paged (a transaction, sorted, filtered, `prev_kv`), counting 200
 * bytes for each key, and at most a fifth of the memory budget: 16 MiB on Cloudflare.
 * Beyond it: 429, 8 `etcdserver: the answer is larger than …`; to a write `quorate: it was done, …`
 * and `quorate-outcome: done`.
 * Test: `test/member/turn/jobs.test.ts: too large for any`
 */
export const MAX_RESPONSE_BYTES = 32 * MiB

/** Share: of the memory budget that such a response may have. Beyond it: as of MAX_ANSWER_BYTES. */
export const MAX_RESPONSE_SHARE = 0.2

/**
 * Bytes: a response that never waits behind a larger one.
 * Beyond it: the member builds such responses one at a time, round-robin by user.
 */
export const SMALL_RESPONSE_BYTES = 64 * KiB

/**
 * Share: of its caller's timeout that a response waits for memory at a member.
 * Beyond it: 503, 14 `quorate: too many requests`.
 */
export const ROOM_WAIT_SHARE = 0.8

/**
 * Revisions: held at one member for answers in pages.
 * Beyond it: older ones hold for newer ones.
 */
export const MAX_PAGE_PINS = 256

/**
 * Milliseconds: between two messages of the edge that tell all members at which revision an answer
 * in pages is read, and its own member of which a snapshot is.
 */
export const PAGE_HOLD_MS = 5000

/** Milliseconds: until the first of those messages. */
export const PAGE_FIRST_HOLD_MS = 250

/** Milliseconds: until a page that no member gave is asked for again; twice as long each time. */
export const PAGE_AGAIN_MS = 100

/** Milliseconds: that the edge asks for the next page. Beyond it: the answer is broken off. */
export const NEXT_PAGE_TIMEOUT_MS = 30_000

/**
 * Milliseconds: until the client has taken an answer in pages, or a snapshot's MiB.
 * Beyond it: broken off.
 * Test: `test/worker/service/long-answer.test.ts`
 */
export const LONG_RESPONSE_MS = 900_000

/**
 * Bytes: the JSON of an answer in one piece.
 * Beyond it: it is given to its client piece by piece.
 */
export const LONG_RESPONSE_FROM_BYTES = 64 * KiB

/** Bytes: what such a response is charged in addition to its current page. */
export const LONG_RESPONSE_OVERHEAD_BYTES = 32 * KiB

/** Bytes: one of its pieces. */
export const LONG_RESPONSE_CHUNK_BYTES = 64 * KiB

/**
 * Milliseconds: how long the edge waits for memory before it fetches a deferred response.
 * Beyond it: 503, 14 `quorate: too many requests`; the outcome of a write is unknown.
 * Test: `test/worker/transport/continuation.test.ts`
 */
export const RESPONSE_WAIT_MS = 6000
