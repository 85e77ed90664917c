/** Limits on client requests. */
import { KiB, MiB } from './units.ts'

/**
 * The maximum encoded size of a write, including keys, values and etcd's 18-byte envelope (etcd's
 * --max-request-bytes). If exceeded: `requestTooLarge`. Test: `test/limits/limits.test.ts`
 */
export const MAX_REQUEST_BYTES = 1.5 * MiB

/**
 * The maximum encoded size of any request or watch WebSocket message (etcd's gRPC receive limit,
 * --max-request-bytes + 512 KiB). If exceeded: `messageTooLarge`, or `requestTooLarge` on a
 * WebSocket. Test: `test/limits/limits.test.ts`
 */
export const MAX_BODY_BYTES = 2 * MiB

/**
 * The maximum size of a JSON request body. It fits a message of MAX_BODY_BYTES after base64
 * encoding. If exceeded: `messageTooLarge`. Test: `test/worker/http/edge.test.ts`
 */
export const MAX_JSON_BYTES = Math.ceil((MAX_BODY_BYTES * 4) / 3) + 64 * KiB

/**
 * The maximum nesting depth of a JSON request (10,000 in etcd). If exceeded: HTTP 400, `exceeded
 * max depth`. Test: `test/limits/limits.test.ts`
 */
export const MAX_JSON_DEPTH = 100

/**
 * The timeout for receiving a request body. Bodies that declare a length of at most 4 KiB are
 * exempt, because a timer for each would slow down all calls. If exceeded: `deadlineExceeded`.
 * Test: `test/limits/limits.test.ts`
 */
export const BODY_TIMEOUT_MS = 30_000

/**
 * The maximum length of an auth token. If exceeded: `invalidAuthToken`. Test:
 * `test/limits/limits.test.ts`
 */
export const MAX_TOKEN_CHARS = 8192

/**
 * The maximum size of a message on a keepalive WebSocket, or on a watch WebSocket of a binding with
 * a prefix. If exceeded: the socket is closed with `tooManyRequests`.
 * Test: `test/worker/http/edge.test.ts`
 */
export const KEEPALIVE_SOCKET_BYTES = 256 * KiB

/**
 * The minimum lease TTL in seconds (in etcd, 1.5 election timeouts). A shorter TTL is raised to
 * this value. Test: `test/limits/limits.test.ts`
 */
export const MIN_LEASE_TTL = 2

/**
 * The maximum lease TTL in seconds (etcd's lease.MaxLeaseTTL). If exceeded: `leaseTTLTooLarge`.
 * Test: `test/limits/limits.test.ts`
 */
export const MAX_LEASE_TTL = 9_000_000_000

/**
 * The maximum number of comparisons in a transaction, or of operations in one branch. Nested
 * transactions count as they do in etcd (--max-txn-ops). If exceeded: `tooManyOps`. Test:
 * `test/limits/limits.test.ts`
 */
export const MAX_TXN_OPS = 128

/**
 * The maximum total number of operations and comparisons in a transaction and all its nested
 * transactions. etcd only limits each path. If exceeded: `tooManyOps`. Test:
 * `test/mvcc/validate.test.ts`
 */
export const MAX_NESTED_OPS = 10_000

/**
 * The maximum number of rows that one write scans for its compares, its range deletes or its
 * rollback. A key counts as one row, and so does each KiB that is read. A lease revocation and a
 * write's only range delete do not count. If exceeded: `scanTooLarge`. Test:
 * `test/member/proposal/apply-share.test.ts`
 */
export const MAX_SCAN_ROWS = 50_000

/**
 * The maximum length of a key that a user without the root role can put. SQLite reads a key in full
 * whenever a search passes it, so longer keys would slow down every other user. If exceeded:
 * `keyTooLong`. Test: `test/member/proposal/apply-share.test.ts`
 */
export const MAX_USER_KEY_BYTES = 8 * KiB

/**
 * The work that one user may have in the log before it is applied, in the rows of MAX_SCAN_ROWS. If
 * exceeded: that user's further writes wait, unless they are small. Test:
 * `test/member/proposal/apply-share.test.ts`
 */
export const UNAPPLIED_ROWS = 10_000

/**
 * The maximum number of operations and compares in a small write, which must also scan nothing. If
 * exceeded: the write counts toward UNAPPLIED_ROWS.
 */
export const SMALL_WRITE_OPS = 8

/**
 * The small writes that one user may have in the log before they are applied. It keeps one user's
 * burst well below MAX_APPLY_LAG. If exceeded: that user's further small writes wait. Test:
 * `test/member/proposal/apply-share.test.ts`
 */
export const UNAPPLIED_SMALL_WRITES = 1000

/**
 * The maximum size of the message that a write stores with its revision, in UTF-8. If exceeded:
 * `invalidMessage`. Test: `test/worker/service/history.test.ts`
 */
export const MAX_REVISION_MESSAGE_BYTES = 1 * KiB

/**
 * The maximum number of keys in the range of a rollback that have been written or deleted since its
 * revision. It is checked during apply, so changing it requires a new cluster format. If exceeded:
 * `rollbackTooLarge`. Test: `test/mvcc/rollback.test.ts`
 */
export const MAX_ROLLBACK_KEYS = 10_000

/**
 * The maximum total size of the keys and values that a rollback writes, and of the keys that it
 * skips. It is checked during apply, so changing it requires a new cluster format. If exceeded:
 * `rollbackTooLarge`. Test: `test/mvcc/rollback.test.ts`
 */
export const MAX_ROLLBACK_BYTES = 1.5 * MiB
