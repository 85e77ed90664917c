/** What a client may ask. */
import { KiB, MiB } from './units.ts'

/**
 * Bytes: a write, encoded, with etcd's 18 bytes of envelope (etcd's --max-request-bytes).
 * Beyond it: 400, 3 `etcdserver: request is too large`.
 * Test: `test/limits/limits.test.ts`
 */
export const MAX_REQUEST_BYTES = 1.5 * MiB

/**
 * Bytes: a request, encoded, or a message on a watch's WebSocket (etcd's gRPC receive limit:
 * --max-request-bytes + 512 KiB).
 * Beyond it: 429, 8 `grpc: received message larger than max (N vs. 2097152)`; on a WebSocket
 * `request is too large`.
 * Test: `test/limits/limits.test.ts`
 */
export const MAX_BODY_BYTES = 2 * MiB

/**
 * Bytes: the JSON of a request's body: enough for a message of MAX_BODY_BYTES, since base64 takes
 * four bytes for three.
 * Beyond it: 429, 8 `grpc: received message larger than max (N vs. 2861739)`.
 * Test: `test/worker/http/edge.test.ts`
 */
export const MAX_JSON_BYTES = Math.ceil((MAX_BODY_BYTES * 4) / 3) + 64 * KiB

/**
 * Levels: objects and arrays within each other in a request's JSON (etcd: 10,000).
 * Beyond it: 400, 3 `invalid character '{' exceeded max depth`.
 * Test: `test/limits/limits.test.ts`
 */
export const MAX_JSON_DEPTH = 100

/**
 * Milliseconds: until the whole body of a request is there, but for one that says that it has at
 * most 4 KiB: a timer for each would slow all calls down.
 * Beyond it: 504, 4 `context deadline exceeded`.
 * Test: `test/limits/limits.test.ts`
 */
export const BODY_TIMEOUT_MS = 30_000

/**
 * Characters: a token.
 * Beyond it: 401, 16 `etcdserver: invalid auth token`.
 * Test: `test/limits/limits.test.ts`
 */
export const MAX_TOKEN_CHARS = 8192

/**
 * Bytes: one message on a keepalive WebSocket.
 * Beyond it: 14 `quorate: too many requests`, closed.
 * Test: `test/worker/http/edge.test.ts`
 */
export const KEEPALIVE_SOCKET_BYTES = 256 * KiB

/**
 * Seconds: the TTL that a lease has at least (etcd: 1.5 election timeouts).
 * Beyond it: a shorter one is raised to it.
 * Test: `test/limits/limits.test.ts`
 */
export const MIN_LEASE_TTL = 2

/**
 * Seconds: the TTL of a lease (etcd's lease.MaxLeaseTTL).
 * Beyond it: 400, 11 `etcdserver: too large lease TTL`.
 * Test: `test/limits/limits.test.ts`
 */
export const MAX_LEASE_TTL = 9_000_000_000

/**
 * Operations: operations of a branch of a transaction, or its compares, those of nested ones
 * counted as etcd does (etcd's --max-txn-ops).
 * Beyond it: 400, 3 `etcdserver: too many operations in txn request`.
 * Test: `test/limits/limits.test.ts`
 */
export const MAX_TXN_OPS = 128

/**
 * Operations: operations and compares of a transaction and all that are nested in it, of which etcd
 * bounds each path alone.
 * Beyond it: 400, 3 `etcdserver: too many operations in txn request`.
 * Test: `test/mvcc/validate.test.ts`
 */
export const MAX_NESTED_OPS = 10_000
