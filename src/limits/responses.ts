/** Response sizes, paging and buffering. */
import { KiB, MiB } from './units.ts'

/** The target size of one page of a range response. Larger responses are split into pages. */
export const PAGE_BYTES = 1 * MiB

/**
 * The target size of the first page when several large ranges arrive together. A short first page
 * lets each one start promptly and keeps small responses from waiting.
 */
export const SHORT_PAGE_BYTES = 16 * KiB

/**
 * The maximum size of a page including its last value, which can be as large as a request. If
 * exceeded: the page is deferred until the edge has reserved more memory.
 */
export const MAX_PAGE_BYTES = 2.5 * MiB + 64 * KiB

/**
 * The maximum size of a response that cannot be paged (transactions, sorted or filtered ranges,
 * `prev_kv`), counting 200 bytes of overhead per key. It is also capped at a fifth of the memory
 * budget, which is 16 MiB on Cloudflare. If exceeded: `responseTooLarge`, or
 * `writeResponseTooLarge` for a write, which is still applied. Test:
 * `test/member/turn/jobs.test.ts: the response exceeds`
 */
export const MAX_RESPONSE_BYTES = 32 * MiB

/**
 * The fraction of the memory budget that one unpaged response may use. If exceeded: see
 * MAX_RESPONSE_BYTES.
 */
export const MAX_RESPONSE_SHARE = 0.2

/**
 * The maximum size of a small response, which does not have to wait behind larger responses. If
 * exceeded: the member builds one such response at a time for each user.
 */
export const SMALL_RESPONSE_BYTES = 64 * KiB

/**
 * The fraction of the caller's timeout that a response may spend waiting for memory on a member. If
 * exceeded: `tooManyRequests`.
 */
export const MEMORY_WAIT_SHARE = 0.8

/**
 * The maximum number of revisions that a member pins for paged responses. If exceeded: newer
 * revisions share the pin of an older one.
 */
export const MAX_PAGE_PINS = 256

/**
 * How often the edge renews a pin, which keeps compaction from deleting data that is still being
 * read. A paged response is pinned on all members, and a snapshot only on the member that serves
 * it.
 */
export const PAGE_HOLD_MS = 5000

/** The delay before the edge first renews the pin of a paged response. */
export const PAGE_FIRST_HOLD_MS = 250

/** The initial backoff when no member could serve a page. It doubles with each retry. */
export const PAGE_RETRY_MS = 100

/** How long the edge keeps trying to fetch the next page. If exceeded: the response is aborted. */
export const NEXT_PAGE_TIMEOUT_MS = 30_000

/**
 * How long a client may take to read a paged response, or each MiB of a snapshot. If exceeded: the
 * response is aborted. Test: `test/worker/service/long-response.test.ts`
 */
export const LONG_RESPONSE_MS = 900_000

/**
 * The maximum size of a JSON response that is sent in one chunk. If exceeded: the response is
 * streamed.
 */
export const LONG_RESPONSE_FROM_BYTES = 64 * KiB

/** The memory charged for a streamed response in addition to its current page. */
export const LONG_RESPONSE_OVERHEAD_BYTES = 32 * KiB

/**
 * The size of the stream responses that the edge converts to JSON for one account at a time. If
 * exceeded: other requests run before the conversion continues. Test:
 * `test/worker/gateway/fair-time.test.ts`
 */
export const JSON_SLICE_BYTES = 128 * KiB

/** The chunk size of a streamed response. */
export const LONG_RESPONSE_CHUNK_BYTES = 64 * KiB

/**
 * How long the edge waits for memory before it fetches a deferred response. If exceeded:
 * `tooManyRequests`, and the outcome of a write is unknown. Test:
 * `test/worker/transport/continuation.test.ts`
 */
export const RESPONSE_WAIT_MS = 6000

/** The number of revisions in a page of history, unless the request sets a limit. */
export const HISTORY_PAGE_REVISIONS = 100

/**
 * The maximum number of events in a page of history. A page also ends when it reaches PAGE_BYTES.
 * If exceeded: a revision that does not fit in a page of its own is marked as `truncated`. Test:
 * `test/mvcc/changes.test.ts`
 */
export const HISTORY_PAGE_EVENTS = 1000
