/** Users, passwords and tokens, and callers who try them. */
import { KiB } from './units.ts'

/** Milliseconds: since a token was used last (etcd's --auth-token-ttl). Beyond it: it is void. */
export const TOKEN_TTL_MS = 300_000

/** Milliseconds: that a watch waits for the entry that made its token. */
export const TOKEN_WAIT_MS = 2000

/** Milliseconds: after its end until a token is removed: clocks differ. */
export const TOKEN_SKEW_MS = 60_000

/** Tokens: removed by one entry. */
export const TOKENS_SWEPT = 64

/**
 * Tokens: of one cluster.
 * Beyond it: those of the user who has most go.
 * Test: `test/auth/store.test.ts`
 */
export const MAX_TOKENS = 10_000

/** Users: in a member's memory. Beyond it: the rest are read from their rows. */
export const AUTH_CACHED_USERS = 10_000

/**
 * Bytes: a role with its permissions, or a user with the names of the user's roles: one row, of
 * which the platform takes 2 MB.
 * Beyond it: a grant: 400, 3 `etcdserver: request is too large`.
 * Test: `test/member/access/auth.test.ts`
 */
export const AUTH_ROW_BYTES = 1_900_000

/**
 * Bytes: a password (bcrypt's limit, and so etcd's).
 * Beyond it: 500, 2 `bcrypt: password length exceeds 72 bytes`.
 * Test: `test/limits/limits.test.ts`
 */
export const MAX_PASSWORD_BYTES = 72

/**
 * Characters: a hash in base64 that is given instead of a password; those that are checked have 60
 * to 250 bytes. Its row has the names of the user's roles, too (`AUTH_ROW_BYTES`).
 * Beyond it: 400, 3.
 * Test: `test/worker/identity/unauthenticated.test.ts`
 */
export const MAX_HASH_CHARS = 1024

/**
 * Bytes: the name of a user.
 * Beyond it: a new user: 400, 3; who logs in: as by a wrong password.
 * Test: `test/worker/identity/unauthenticated.test.ts`
 */
export const MAX_USER_NAME_BYTES = 1024

/**
 * Cost: of a bcrypt hash that is set or checked: some 0.35 s, four times as long as etcd's default
 * of 10.
 * Beyond it: 400, 3 `quorate: a bcrypt hash of cost N takes too long to check`; one that a snapshot
 * brought: as a wrong password.
 * Test: `test/worker/identity/unauthenticated.test.ts`
 */
export const MAX_BCRYPT_COST = 12

/**
 * Characters: of `QUORATE_ROOT_PASSWORD`, at least.
 * Beyond it: with fewer every call: 403, 7 `quorate: this deployment is closed: …`.
 * Test: `test/worker/identity/unauthenticated.test.ts`
 */
export const MIN_ROOT_PASSWORD_CHARS = 8

/**
 * Characters: of `QUORATE_GRPC_SECRET`, a `QUORATE_JWT_KEY` of HS256, and the secret that members
 * on machines of one's own share, at least.
 * Beyond it: with fewer every call that needs it: 13, or no start.
 * Test: `test/worker/identity/certificate.test.ts`
 */
export const MIN_SECRET_CHARS = 32

/**
 * Names: of users and networks whose tries are counted, or that are remembered as known.
 * Beyond it: the one that has the most tries left is forgotten.
 * Test: `test/base/rate-limiter.test.ts`
 */
export const MAX_TRIED_NAMES = 10_000

/**
 * Characters: of all those names together.
 * Beyond it: as of MAX_TRIED_NAMES.
 * Test: `test/base/rate-limiter.test.ts`
 */
export const MAX_TRIED_CHARS = 1024 * KiB

/**
 * Networks: where one user is known.
 * Beyond it: the one where the user was longest ago is forgotten.
 * Test: `test/base/rate-limiter.test.ts`
 */
export const MAX_KNOWN_NETWORKS = 32

/** Checks: of one password, where auth changed meanwhile. Beyond it: the call fails. */
export const MAX_STALE_CHECKS = 8

/**
 * Tries: of passwords for one user at once, in an isolate and at a member.
 * Beyond it: 429, 8 `quorate: too many tries to authenticate`.
 * Test: `test/worker/identity/password-guessing.test.ts`
 */
export const TRIES_PER_USER = 60

/** Tries: by which those of a user grow again each second. */
export const TRIES_PER_USER_AND_SECOND = 2

/**
 * Milliseconds: how long a password or token check counts as running. If running checks use up the
 * rate limit of a user or network, further callers wait for their results.
 * Beyond it: the check counts as failed.
 * Test: `test/base/rate-limiter.test.ts`
 */
export const AUTH_CHECK_MS = 10_000

/**
 * Callers: the queue for running password or token checks, per isolate.
 * Beyond it: 503, 14 `quorate: too many requests`.
 * Test: `test/worker/identity/concurrent-logins.test.ts`
 */
export const MAX_AUTH_WAITERS = 2000

/**
 * Milliseconds: how long a caller waits for running password or token checks.
 * Beyond it: 503, 14 `quorate: too many requests`.
 * Test: `test/worker/identity/concurrent-logins.test.ts`
 */
export const AUTH_WAIT_MS = 30_000

/**
 * Passwords: wrong ones that an isolate remembers. To say one again uses up none of its user's
 * tries.
 * Beyond it: the one that was wrong first is forgotten.
 * Test: `test/worker/identity/password-guessing.test.ts`
 */
export const MAX_WRONG_PASSWORDS = 1000

/**
 * Hashes: of passwords made for one network at once, in an isolate.
 * Beyond it: as of TRIES_PER_USER.
 * Test: `test/worker/identity/password-guessing.test.ts`
 */
export const HASHES_PER_CALLER = 300

/** Hashes: by which those of a network grow again each second. */
export const HASHES_PER_CALLER_AND_SECOND = 10

/**
 * Tries: of passwords from one network at once, in an isolate.
 * Beyond it: as of TRIES_PER_USER.
 * Test: `test/worker/identity/password-guessing.test.ts`
 */
export const TRIES_PER_CALLER = 120

/** Tries: by which those of a network grow again each second. */
export const TRIES_PER_CALLER_AND_SECOND = 4

/**
 * Factor: by which all networks of IPv6 in one /48 have more tries than one of them.
 * Beyond it: as for one network.
 * Test: `test/base/rate-limiter.test.ts`
 */
export const TRIES_PER_SITE_FACTOR = 8

/**
 * Tries: of tokens from one network that nobody in the isolate has seen to be good, at once, where
 * the deployment is closed.
 * Beyond it: 429, 8 `quorate: too many tries to authenticate`.
 * Test: `test/worker/identity/unauthenticated.test.ts`
 */
export const REJECTIONS_PER_CALLER = 120

/** Tries: by which those of a network grow again each second. */
export const REJECTIONS_PER_CALLER_AND_SECOND = 4

/** Tokens: that were good, in an isolate's memory. Beyond it: the oldest is forgotten. */
export const MAX_SEEN_TOKENS = 10_000

/**
 * Milliseconds: that an isolate remembers that a cluster is not there, where the deployment is
 * closed.
 */
export const ABSENT_CLUSTER_MS = 2000

/**
 * Characters: each field of an audit line.
 * Beyond it: cut to it.
 * Test: `test/worker/identity/unauthenticated.test.ts`
 */
export const MAX_AUDIT_CHARS = 256

/**
 * Calls: refused of one network that leave an audit line each, at once, in an isolate.
 * Beyond it: the next line says how many were `left_out`.
 * Test: `test/worker/identity/unauthenticated.test.ts`
 */
export const AUDITED_REJECTIONS = 60

/** Calls: by which those of a network grow again each second. */
export const AUDITED_REJECTIONS_AND_SECOND = 1
