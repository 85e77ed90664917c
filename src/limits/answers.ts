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
 * Bytes: an answer that is not cut into pages (a transaction, sorted, filtered, `prev_kv`), with
 * 200 bytes for each key; gRPC's limit is 2 GiB.
 * Beyond it: 429, 8 `etcdserver: the answer is larger than …`; to a write `quorate: it was done, …`
 * and `quorate-outcome: done`.
 * Test: `test/member/turn/answer-room.test.ts: too large for any`
 */
export const MAX_ANSWER_BYTES = 32 * MiB

/**
 * Bytes: an answer that never waits behind a larger one.
 * Beyond it: it has the room of ANSWERS_BYTES.
 */
export const SMALL_ANSWER_BYTES = 64 * KiB

/**
 * Bytes: answers above SMALL_ANSWER_BYTES that a member makes, or that nobody has taken from it.
 * Beyond it: the next waits, for `ROOM_WAIT_SHARE` of its time, then 503, 14 `quorate: too many
 * requests`; a write's outcome is unknown.
 * Test: `test/member/turn/answer-room.test.ts: where there is no room`
 */
export const ANSWERS_BYTES = 32 * MiB

/**
 * Bytes: answers up to SMALL_ANSWER_BYTES that a member makes, or that nobody has taken from it.
 * Beyond it: as of ANSWERS_BYTES.
 * Test: `test/member/turn/answer-room.test.ts: very many small answers`
 */
export const SMALL_ANSWERS_BYTES = 8 * MiB

/**
 * Share: of its caller's time that an answer waits for room at most.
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
 * Pages: of answers that an isolate has made at once.
 * Beyond it: the next waits for its turn, caller by caller.
 * Test: `test/worker/transport/page-turns.test.ts`
 */
export const PAGES_AT_ONCE = 4
/** Milliseconds: that a page keeps others waiting. Beyond it: the next is made beside it. */
export const PAGE_TURN_MS = 1000
/**
 * Milliseconds: until the client has taken an answer in pages, or a snapshot's MiB.
 * Beyond it: broken off.
 * Test: `test/worker/service/long-answer.test.ts`
 */
export const LONG_ANSWER_MS = 900_000

/**
 * Bytes: the JSON of an answer in one piece.
 * Beyond it: it is given to its client piece by piece.
 */
export const LONG_ANSWER_FROM_BYTES = 64 * KiB

/** Bytes: one of those pieces. */
export const LONG_ANSWER_PIECE_BYTES = 64 * KiB

/**
 * Bytes: large answers that come, or that clients have not taken, in an isolate.
 * Beyond it: who takes nothing for `LONG_ANSWER_STALL_MS` is broken off; else the next waits, and
 * in the end 503, 14 `quorate: too many requests`.
 * Test: `test/worker/service/long-answer.test.ts`
 */
export const LONG_ANSWER_BYTES = 64 * MiB

/**
 * Bytes: those of one network.
 * Beyond it: as of LONG_ANSWER_BYTES.
 * Test: `test/worker/service/long-answer.test.ts`
 */
export const LONG_ANSWER_NETWORK_BYTES = 32 * MiB

/**
 * Answers: large ones that come, or that clients have not taken whole, in an isolate. One network
 * has half of them.
 * Beyond it: as of LONG_ANSWER_BYTES.
 * Test: `test/worker/service/long-answer.test.ts`
 */
export const LONG_ANSWERS = 256

/**
 * Milliseconds: between two looks whether there is room for an answer that found none; then it is
 * asked for anew.
 */
export const LONG_ANSWER_ROOM_MS = 50

/**
 * Milliseconds: that a large answer waits at its member for room in an isolate.
 * Beyond it: 503, 14; a write's outcome is unknown.
 * Test: `test/worker/transport/arriving-answers.test.ts`
 */
export const ARRIVAL_WAIT_MS = 6000

/**
 * Milliseconds: that the client of a large answer takes nothing, where others need the room.
 * Beyond it: broken off.
 * Test: `test/worker/service/long-answer.test.ts`
 */
export const LONG_ANSWER_STALL_MS = 5000
