/**
 * Authentication and authorization of incoming calls, following etcd. A failed check throws an
 * EtcdError, unless the method is declared to return one.
 */
import {
  ANONYMOUS_PRINCIPAL,
  type AuthResult,
  authResultToError,
  type Principal,
  parseTokenIndex,
  type ValidToken,
} from '../../auth/index.ts'
import { parseApiKey } from '../../base/api-key.ts'
import { DEFAULT_CLUSTER, isDefaultPrefix } from '../../cluster/names.ts'
import { Code, Errors, EtcdError } from '../../errors/index.ts'
import { TOKEN_TTL_MS } from '../../limits.ts'
import type { Store } from '../../mvcc/index.ts'
import type { quorate } from '../../proto/generated/member.js'
import { toNumber } from '../../proto/int64.ts'
import type { LeaseId, LogIndex } from '../../types.ts'
import { permitsLease } from './permissions.ts'

/** The fields of a call that identify its caller. A watch stream keeps them until it closes. */
export type Credentials = Pick<quorate.member.ICall, 'token' | 'verified' | 'authRequired'>

/**
 * Staggers token renewals, because several members may be serving the same token. Each member waits
 * this much longer than the previous member, so usually only the first has to propose a renewal.
 */
const STAGGER_MS = 5000
/** How long to wait before proposing a token renewal again. */
const RENEW_RETRY_MS = 5000
/** The maximum number of tokens whose last renewal is remembered. */
const MAX_CACHED_TOKENS = 1000

export interface AccessHost {
  /** The cluster's name and generation. A token that the edge verified must match it. */
  readonly cluster: string
  readonly store: Store
  readonly now: () => number
  /** The lifetime of a simple token, in milliseconds. Defaults to TOKEN_TTL_MS. */
  readonly tokenTtlMs?: number | undefined
  /** Returns this member's position in the member list. */
  readonly position: () => number
  /** Called when a token is used in the second half of its lifetime. */
  readonly onTokenUse: (use: ValidToken, now: number, expires: number) => void
}

/** Checks calls against the auth store, and renews the tokens that are in use. */
export class Access {
  readonly #host: AccessHost
  /** When each token's renewal was last proposed, keyed by the token's log index. */
  readonly #renewals = new Map<number, number>()
  /** The lifetime of a simple token, in milliseconds. */
  readonly tokenTtlMs: number
  /** Shortens STAGGER_MS and RENEW_RETRY_MS for a short TTL, so that tokens are renewed in time. */
  readonly #scale: number

  constructor(host: AccessHost) {
    this.#host = host
    this.tokenTtlMs = host.tokenTtlMs ?? TOKEN_TTL_MS
    this.#scale = Math.min(1, this.tokenTtlMs / TOKEN_TTL_MS)
  }

  /**
   * Reports whether the token refers to a log index or auth revision that this member has not
   * applied yet. If so, the call must wait for a ReadIndex round.
   */
  isBehind(call: Credentials): boolean {
    const { store } = this.#host
    if (call.verified) return toNumber(call.verified.revision) > store.auth.revision
    if (!call.token) return false
    const key = parseApiKey(call.token)
    if (key !== null) return key.revision > store.auth.revision
    const index = parseTokenIndex(call.token)
    return index !== null && index > store.appliedIndex
  }

  /**
   * Throws if the call has an API key that is newer than this member's state. The key may be valid,
   * so the error makes the edge try another member. It also reports whether the log, which ends at
   * `lastIndex`, may hold the key: each entry raises the auth revision by at most one.
   */
  deferNewApiKey({ token }: Credentials, lastIndex: LogIndex): void {
    const { auth, appliedIndex } = this.#host.store
    const ahead = (parseApiKey(token)?.revision ?? 0) - auth.revision
    if (ahead <= 0) return
    throw ahead > lastIndex - appliedIndex ? Errors.apiKeyNotInLog() : Errors.catchingUp()
  }

  /**
   * Returns the error to end an open stream with if its user is deleted, its API key is revoked, or
   * its login is older than the password. `authorizedAt` is a log index at which the credentials
   * were valid, or 0. It dates a JWT, which has no index of its own.
   */
  recheckStream(call: Credentials, name: string | null, authorizedAt: LogIndex): EtcdError | null {
    const { auth } = this.#host.store
    if (!auth.enabled || this.isBehind(call)) return null
    const user = name === null ? undefined : auth.user(name)
    if (user === null) return Errors.permissionDenied()
    const key = parseApiKey(call.token)
    if (key !== null) return auth.apiKeyUser(key) === null ? Errors.invalidAuthToken() : null
    const isJwt = toNumber(call.verified?.revision) > 0
    const loginIndex = isJwt ? authorizedAt : parseTokenIndex(call.token ?? '')
    return user && loginIndex && loginIndex < user.since ? Errors.invalidAuthToken() : null
  }

  /**
   * Reports whether the member may run a ReadIndex round before it has authenticated the call. If
   * the deployment requires authentication, a possibly forged token must not trigger a round.
   * Instead, the edge queries all members and sets `tokenSeen` if any of them recognizes the token.
   */
  mayConfirmToken(
    call: Pick<quorate.member.ICall, 'verified' | 'authRequired' | 'tokenSeen'>,
  ): boolean {
    return !call.authRequired || call.verified != null || call.tokenSeen === true
  }

  /**
   * Returns the caller's identity, or null if auth is disabled or the call has no token (etcd's
   * AuthInfoFromCtx). Throws if the token is invalid or has an old auth revision.
   */
  identify(call: Credentials): Principal | null {
    const { auth } = this.#host.store
    if (!auth.enabled) return null
    const { verified } = call
    if (verified) {
      // Reject a token that was verified for another cluster, or an earlier generation of this one.
      if ((verified.cluster || DEFAULT_CLUSTER) !== this.#host.cluster)
        throw Errors.invalidAuthToken()
      const expires = toNumber(verified.expires)
      if (expires !== 0 && this.#host.now() >= expires) throw Errors.invalidAuthToken()
      const verifiedRevision = toNumber(verified.revision)
      // Any auth change invalidates credentials that the edge verified earlier, even for root-only
      // calls. etcd compares the revision only for key operations.
      if (verifiedRevision !== 0 && verifiedRevision !== auth.revision)
        throw Errors.authOldRevision()
      return { user: verified.user ?? '', revision: auth.revision }
    }
    if (!call.token) return null
    const key = parseApiKey(call.token)
    if (key !== null) {
      const user = auth.apiKeyUser(key)
      if (user === null) throw Errors.invalidAuthToken()
      return { user, revision: auth.revision }
    }
    const now = this.#host.now()
    const use = auth.token(call.token, now)
    if (use === null) throw Errors.invalidAuthToken()
    const half = use.expires - this.tokenTtlMs / 2
    if (now > half && now > half + this.#host.position() * STAGGER_MS * this.#scale)
      this.#renew(use, now)
    return { user: use.user, revision: auth.revision }
  }

  /**
   * Returns the caller's user name: null if auth is disabled, and empty if the call has no token.
   * Throws like `identify`.
   */
  userName(call: Credentials): string | null {
    return this.#host.store.auth.enabled ? (this.identify(call)?.user ?? '') : null
  }

  /** Returns the caller's user name, or the empty string if the caller cannot be identified. */
  userNameOrEmpty(call: Credentials): string {
    try {
      return this.identify(call)?.user ?? ''
    } catch (e) {
      if (!(e instanceof EtcdError)) throw e
      return ''
    }
  }

  /**
   * Returns the user to charge for a watch stream, or the empty string. It checks less than
   * `identify`, so it must not be used to grant access. It is safe to call outside a turn.
   */
  userToCharge({ token, verified }: Credentials): string {
    const { auth, restoring } = this.#host.store
    if (verified) return verified.user ?? ''
    if (!token || restoring || !auth.enabled) return ''
    const key = parseApiKey(token)
    return (key === null ? auth.token(token, this.#host.now())?.user : auth.apiKeyUser(key)) ?? ''
  }

  #renew(use: ValidToken, now: number): void {
    if (
      now - (this.#renewals.get(use.index) ?? Number.NEGATIVE_INFINITY) <
      RENEW_RETRY_MS * this.#scale
    )
      return
    if (this.#renewals.size >= MAX_CACHED_TOKENS) this.#renewals.clear()
    this.#renewals.set(use.index, now)
    this.#host.onTokenUse(use, now, now + this.tokenTtlMs)
  }

  /**
   * If the deployment requires authentication, rejects callers that are not users of this cluster,
   * even while the cluster's auth is disabled.
   */
  admit(call: Credentials): void {
    if (!call.authRequired) return
    const { store, cluster } = this.#host
    if (!store.auth.enabled) {
      // Do not reveal to an unauthenticated client which named clusters exist.
      if (!isDefaultPrefix(cluster)) throw Errors.invalidAuthToken()
      const hint = 'to enable it, POST /clusters/<name> with the root password'
      throw new EtcdError(
        Code.PermissionDenied,
        `quorate: this deployment requires authentication, but the cluster has auth disabled: ${hint}`,
      )
    }
    const principal = this.identify(call)
    if (principal === null) throw Errors.userEmpty()
    // A certificate may name a user that this cluster does not have.
    if (store.auth.user(principal.user) === null) throw Errors.permissionDenied()
  }

  /** Requires an authenticated user if auth is enabled (etcd's requireAuthInfo). */
  requireUser(call: Credentials): void {
    if (this.#host.store.auth.enabled && this.identify(call) === null) throw Errors.userEmpty()
  }

  /** Requires the root role if auth is enabled (etcd's IsAdminPermitted). */
  requireRoot(call: Credentials): void {
    const { auth } = this.#host.store
    if (auth.enabled) throwIfDenied(auth.checkAdmin(this.identify(call) ?? ANONYMOUS_PRINCIPAL))
  }

  /** Requires read permission for a key range. */
  requireRange(call: Credentials, key: Uint8Array, rangeEnd: Uint8Array): void {
    this.check(call, (principal) =>
      this.#host.store.auth.checkRange(principal, key, rangeEnd, 'read'),
    )
  }

  /**
   * Requires permission to watch a key range. Returns the user name, or empty if auth is disabled.
   */
  requireWatch(call: Credentials, key: Uint8Array, rangeEnd: Uint8Array): string {
    this.requireRange(call, key, rangeEnd)
    return this.identify(call)?.user ?? ''
  }

  /**
   * Returns the error to cancel an existing watch with, or null if the user still has permission.
   */
  recheckWatch(user: string, key: Uint8Array, rangeEnd: Uint8Array): EtcdError | null {
    const { auth } = this.#host.store
    if (!auth.enabled) return null
    return authResultToError(
      auth.checkRange({ user, revision: auth.revision }, key, rangeEnd, 'read'),
    )
  }

  /** Requires permission for all keys attached to these leases. Root is exempt. */
  requireLeases(call: Credentials, ids: Iterable<LeaseId>, type: 'read' | 'write'): void {
    const { store } = this.#host
    if (!store.auth.enabled) return
    const principal = this.identify(call)
    if (principal === null) throw Errors.userEmpty()
    for (const id of ids) throwIfDenied(permitsLease(store, principal, id, type))
  }

  /** Runs a custom permission check if auth is enabled. */
  check(call: Credentials, permits: (principal: Principal) => AuthResult): void {
    if (this.#host.store.auth.enabled)
      throwIfDenied(permits(this.identify(call) ?? ANONYMOUS_PRINCIPAL))
  }

  /**
   * Returns a check to run before each slice of a read that spans turns. The check returns an
   * error if the auth revision has changed in the meantime, and null otherwise (etcd's
   * doSerialize).
   */
  revisionCheck(call: Credentials): () => EtcdError | null {
    const { auth } = this.#host.store
    if (!auth.enabled) return () => null
    const revision = this.identify(call)?.revision ?? 0
    return () => (revision !== 0 && revision !== auth.revision ? Errors.authOldRevision() : null)
  }
}

export function throwIfDenied(result: AuthResult): void {
  const error = authResultToError(result)
  if (error !== null) throw error
}
