/** Users, passwords, tokens and authentication rate limits. */
import { KiB } from './units.ts'

/** How long a token stays valid after its last use (etcd's --auth-token-ttl). */
export const TOKEN_TTL_MS = 300_000

/** How long a watch waits for the member to apply the entry that created its token. */
export const TOKEN_WAIT_MS = 2000

/** How long an expired token is kept before it is deleted, to allow for clock skew. */
export const TOKEN_SKEW_MS = 60_000

/** The maximum number of tokens that one log entry deletes in a sweep. */
export const TOKEN_SWEEP_BATCH = 64

/**
 * The maximum number of tokens per cluster. If exceeded: tokens of the user who has the most are
 * revoked. Test: `test/auth/store.test.ts`
 */
export const MAX_TOKENS = 10_000

/**
 * The maximum number of API keys per cluster. If exceeded: creating one fails with
 * `tooManyApiKeys`. Test: `test/auth/api-keys.test.ts`
 */
export const MAX_API_KEYS = 1000

/**
 * The largest cached copy that an edge isolate gets in the same round trip in which it first checks
 * an API key. If exceeded: that refresh takes a second round trip. Test:
 * `test/worker/identity/api-keys.test.ts`
 */
export const ADMISSION_RESPONSE_BYTES = 4 * KiB

/**
 * The maximum number of users that a member caches. If exceeded: the others are read from SQLite.
 */
export const AUTH_CACHED_USERS = 10_000

/**
 * The maximum size of a role with its permissions, or of a user with its role names. Each is stored
 * in one row, which the platform limits to 2 MB. If exceeded: the grant fails with
 * `requestTooLarge`. Test: `test/member/access/auth.test.ts`
 */
export const AUTH_ROW_BYTES = 1_900_000

/**
 * The maximum length of a password. This is bcrypt's limit, so etcd has it too. If exceeded:
 * `passwordTooLong`. Test: `test/limits/limits.test.ts`
 */
export const MAX_PASSWORD_BYTES = 72

/**
 * The maximum length of a base64 hash that is supplied in place of a password. Supported hashes are
 * 60 to 250 bytes, and share a row with the user's role names (see AUTH_ROW_BYTES). If exceeded:
 * HTTP 400. Test: `test/worker/identity/unauthenticated.test.ts`
 */
export const MAX_HASH_CHARS = 1024

/**
 * The maximum length of a user name. If exceeded: adding the user fails with HTTP 400, and a login
 * fails with `authFailed`. Test: `test/worker/identity/unauthenticated.test.ts`
 */
export const MAX_USER_NAME_BYTES = 1024

/**
 * The maximum cost of a bcrypt hash. Verifying one takes about 0.35 s, four times as long as at
 * etcd's default of 10. If exceeded: HTTP 400. If the hash came from a snapshot, logins fail with
 * `authFailed`. Test: `test/worker/identity/unauthenticated.test.ts`
 */
export const MAX_BCRYPT_COST = 12

/**
 * The minimum length of `QUORATE_ROOT_PASSWORD`. If the password is shorter, every call fails with
 * HTTP 403. Test: `test/worker/identity/unauthenticated.test.ts`
 */
export const MIN_ROOT_PASSWORD_CHARS = 8

/**
 * The minimum length of `QUORATE_GRPC_SECRET`, an HS256 `QUORATE_JWT_KEY`, and the secret that
 * self-hosted members share. If a secret is shorter, calls that need it fail with code 13, or the
 * process does not start. Test: `test/worker/identity/certificate.test.ts`
 */
export const MIN_SECRET_CHARS = 32

/**
 * The maximum number of users or networks that a rate limiter tracks. If exceeded: the entry with
 * the most attempts left is evicted. Test: `test/base/rate-limiter.test.ts`
 */
export const MAX_RATE_LIMITED_NAMES = 10_000

/**
 * The maximum total length of the names that a rate limiter tracks. If exceeded: see
 * MAX_RATE_LIMITED_NAMES. Test: `test/base/rate-limiter.test.ts`
 */
export const MAX_RATE_LIMITED_CHARS = 1024 * KiB

/**
 * The maximum number of known networks per user. If exceeded: the least recently used network is
 * evicted. Test: `test/base/rate-limiter.test.ts`
 */
export const MAX_KNOWN_NETWORKS = 32

/**
 * How many times a login verifies the password if the auth store keeps changing. If exceeded: the
 * call fails.
 */
export const MAX_STALE_CHECKS = 8

/**
 * The burst of password attempts allowed per user, in each isolate and on each member. If exceeded:
 * `tooManyAttempts`. Test: `test/worker/identity/password-guessing.test.ts`
 */
export const USER_LOGIN_BURST = 60

/** The sustained rate of password attempts per user. */
export const USER_LOGINS_PER_SECOND = 2

/**
 * The burst of password attempts allowed for all users together, in each isolate. If exceeded:
 * `tooManyAttempts`. Test: `test/worker/identity/distributed-guessing.test.ts`
 */
export const TOTAL_LOGIN_BURST = 240

/** The sustained rate of password attempts for all users together. */
export const TOTAL_LOGINS_PER_SECOND = 8

/**
 * The credits of an address prefix. A wrong password beyond USER_LOGIN_BURST or TOTAL_LOGIN_BURST
 * costs each of the caller's three prefixes one credit.
 */
export const LOGIN_CREDIT_BURST = 3

/** How long an address prefix takes to regain one credit. */
export const LOGIN_CREDIT_MS = 600_000

/**
 * How far a caller may overdraw USER_LOGIN_BURST and TOTAL_LOGIN_BURST, for each of its prefixes
 * that has a credit. If exceeded: `tooManyAttempts`. Test: `test/base/rate-limiter.test.ts`
 */
export const LOGIN_DEBT_PER_CREDIT = 60

/**
 * The maximum number of password checks whose result an isolate or member waits for. If exceeded:
 * the oldest counts as failed. Test: `test/base/rate-limiter.test.ts`
 */
export const MAX_PENDING_LOGINS = 1000

/**
 * How long a password or token check counts as pending. If pending checks use up the rate limit of
 * a user or network, further callers wait for their results. If exceeded: the check counts as
 * failed. Test: `test/base/rate-limiter.test.ts`
 */
export const AUTH_CHECK_MS = 10_000

/**
 * The maximum number of callers per isolate that wait for pending password or token checks. If
 * exceeded: `tooManyRequests`. Test: `test/worker/identity/concurrent-logins.test.ts`
 */
export const MAX_AUTH_WAITERS = 2000

/**
 * How long a caller waits for pending password or token checks. If exceeded: `tooManyRequests`.
 * Test: `test/worker/identity/concurrent-logins.test.ts`
 */
export const AUTH_WAIT_MS = 30_000

/**
 * How long after the start of its request or session root can log in, if the deployment has a root
 * password. If exceeded: `deadlineExceeded`. A longer admin request checks this often whether the
 * password was rotated. Test: `test/worker/identity/old-root-password.test.ts`
 */
export const ROOT_LOGIN_AGE_MS = 30_000

/**
 * The number of wrong passwords that an isolate caches. Repeating one does not count against the
 * user's rate limit. If exceeded: the oldest is evicted. Test:
 * `test/worker/identity/password-guessing.test.ts`
 */
export const MAX_WRONG_PASSWORDS = 1000

/**
 * The burst of new password hashes that an isolate computes per network. If exceeded:
 * `tooManyAttempts`. Test: `test/worker/identity/password-guessing.test.ts`
 */
export const NETWORK_HASH_BURST = 300

/** The sustained rate of new password hashes per network. */
export const NETWORK_HASHES_PER_SECOND = 10

/**
 * The burst of password attempts allowed per network, in each isolate. If exceeded:
 * `tooManyAttempts`. Test: `test/worker/identity/password-guessing.test.ts`
 */
export const NETWORK_LOGIN_BURST = 120

/** The sustained rate of password attempts per network. */
export const NETWORK_LOGINS_PER_SECOND = 4

/**
 * The rate limit of an IPv6 /48, as a multiple of the limit of one network. If exceeded: the same
 * as for one network. Test: `test/base/rate-limiter.test.ts`
 */
export const SITE_RATE_FACTOR = 8

/**
 * The burst of unverified tokens that an isolate accepts per network, if the deployment requires
 * authentication. If exceeded: `tooManyAttempts`. Test:
 * `test/worker/identity/unauthenticated.test.ts`
 */
export const NETWORK_TOKEN_BURST = 120

/** The sustained rate of unverified tokens per network. */
export const NETWORK_TOKENS_PER_SECOND = 4

/** How long an isolate rejects an invalid API key before it has a member check the key again. */
export const INVALID_API_KEY_MS = 2000

/** The number of valid tokens that an isolate caches. If exceeded: the oldest is evicted. */
export const MAX_SEEN_TOKENS = 10_000

/**
 * How long an isolate caches that a cluster does not exist, if the deployment requires
 * authentication.
 */
export const ABSENT_CLUSTER_MS = 2000

/**
 * The maximum length of a field in the audit log. If exceeded: the field is truncated. Test:
 * `test/worker/identity/unauthenticated.test.ts`
 */
export const MAX_AUDIT_CHARS = 256

/**
 * The burst of rejected calls that an isolate writes to the audit log per network. If exceeded:
 * lines are suppressed and counted in `suppressed`. Test:
 * `test/worker/identity/unauthenticated.test.ts`
 */
export const AUDIT_REJECTION_BURST = 60

/** The sustained rate of audit lines for rejected calls per network. */
export const AUDIT_REJECTIONS_PER_SECOND = 1

/**
 * The burst of changes to a user's own password that each member accepts. If exceeded:
 * `tooManyPasswordChanges`. Test: `test/worker/identity/own-password.test.ts`
 */
export const OWN_PASSWORD_BURST = 3

/** After that burst, the time between two changes to a user's own password. */
export const OWN_PASSWORD_INTERVAL_MS = 600_000
