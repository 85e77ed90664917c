/** The access rule and handler for every method that a member serves. */
import { quorate } from '../../proto/generated/member.js'

const Method = quorate.member.Method
type Method = quorate.member.Method

/** Specifies who may make a call while auth is enabled, and where that is checked. */
export type AccessRule =
  /** No authentication is required. */
  | 'public'
  /** Only the edge makes the call, for itself or for a client that it has authorized. */
  | 'edge'
  /** Requires a user. Checked before dispatch. */
  | 'user'
  /** Requires the root role. Checked before dispatch. */
  | 'root'
  /** Depends on the request body. Checked by the handler. */
  | 'body'
  /** Requires read permission. Checked when the read is served, after any ReadIndex round. */
  | 'read'
  /** Checked against the user in the log entry when the entry is applied. */
  | 'entry'

export interface MethodRule {
  readonly access: AccessRule
  readonly handler:
    | 'write'
    | 'keys'
    | 'auth'
    | 'lease'
    | 'maintenance'
    | 'snapshot'
    | 'members'
    | 'status'
    | 'clusters'
    | 'settle'
  /**
   * The call is also served while the member is being restored from a snapshot. Such a member has
   * no users and cannot tell whether auth is enabled.
   */
  readonly withoutState?: true
  /** The call is open to unauthenticated clients even if the deployment requires authentication. */
  readonly allowUnauthenticated?: true
}

const RULES: ReadonlyMap<Method, MethodRule> = new Map<Method, MethodRule>([
  [Method.RANGE, { access: 'read', handler: 'keys' }],
  // A read-only transaction is served locally. Any other transaction is a write.
  [Method.TXN, { access: 'entry', handler: 'keys' }],
  [Method.HISTORY, { access: 'read', handler: 'keys' }],
  // A dry run is served locally, with the same permission check.
  [Method.ROLLBACK, { access: 'entry', handler: 'keys' }],
  [Method.HASH_KV, { access: 'root', handler: 'keys' }],
  [Method.PUT, { access: 'entry', handler: 'write' }],
  [Method.DELETE_RANGE, { access: 'entry', handler: 'write' }],
  [Method.COMPACT, { access: 'root', handler: 'write' }],
  [Method.LEASE_GRANT, { access: 'user', handler: 'write' }],
  [Method.LEASE_REVOKE, { access: 'user', handler: 'write' }],
  [Method.LEASE_KEEP_ALIVE, { access: 'body', handler: 'lease' }],
  [Method.LEASE_KEEP_ALIVES, { access: 'body', handler: 'lease' }],
  [Method.LEASE_TIME_TO_LIVE, { access: 'user', handler: 'lease' }],
  [Method.LEASE_LEASES, { access: 'read', handler: 'lease' }],
  [Method.ALARM, { access: 'body', handler: 'maintenance' }],
  [Method.DOWNGRADE, { access: 'root', handler: 'maintenance' }],
  [Method.RAISE_FORMAT, { access: 'edge', handler: 'maintenance' }],
  [Method.FORMAT_STATUS, { access: 'edge', handler: 'status', withoutState: true }],
  [Method.RESTART, { access: 'edge', handler: 'status' }],
  [Method.DEFRAGMENT, { access: 'root', handler: 'maintenance' }],
  [Method.HASH, { access: 'root', handler: 'maintenance' }],
  [Method.MOVE_LEADER, { access: 'root', handler: 'maintenance' }],
  [Method.SNAPSHOT, { access: 'root', handler: 'snapshot' }],
  [Method.MEMBER_ADD, { access: 'root', handler: 'members' }],
  [Method.MEMBER_PROMOTE, { access: 'root', handler: 'members' }],
  [Method.MEMBER_UPDATE, { access: 'root', handler: 'members' }],
  [Method.MEMBER_REMOVE, { access: 'root', handler: 'members' }],
  [Method.MEMBER_LIST, { access: 'read', handler: 'status', withoutState: true }],
  [Method.STATUS, { access: 'user', handler: 'status', withoutState: true }],
  [Method.MEMBER_ADDRESSES, { access: 'edge', handler: 'status', withoutState: true }],
  [
    Method.CHECK,
    { access: 'public', handler: 'status', withoutState: true, allowUnauthenticated: true },
  ],
  [
    Method.METRICS,
    { access: 'edge', handler: 'status', withoutState: true, allowUnauthenticated: true },
  ],
  [Method.EVENTS, { access: 'root', handler: 'status' }],
  [Method.SETTLE, { access: 'user', handler: 'settle' }],
  // A lagging member may not know the caller yet. The edge passes on the result only if SETTLE has
  // admitted the caller.
  [Method.SETTLE_POLL, { access: 'edge', handler: 'settle' }],
  [Method.GET_CACHE_LIFETIME, { access: 'root', handler: 'settle' }],
  [Method.SET_CACHE_LIFETIME, { access: 'root', handler: 'settle' }],
  [Method.SHORTEN_SETTLE_WAIT, { access: 'edge', handler: 'settle' }],
  [Method.MEMBER_FORGET, { access: 'root', handler: 'settle' }],
  [Method.CLUSTER_FIND, { access: 'edge', handler: 'clusters', withoutState: true }],
  [Method.CLUSTER_LIST, { access: 'edge', handler: 'clusters' }],
  [Method.CLUSTER_CHANGE, { access: 'edge', handler: 'clusters' }],
  [Method.AUTHENTICATE, { access: 'public', handler: 'auth', allowUnauthenticated: true }],
  [Method.AUTH_RECORD, { access: 'edge', handler: 'auth', allowUnauthenticated: true }],
  [Method.AUTH_RIGHT, { access: 'edge', handler: 'auth', allowUnauthenticated: true }],
  [Method.AUTH_WRONG, { access: 'edge', handler: 'auth', allowUnauthenticated: true }],
  [Method.AUTH_BOOTSTRAP, { access: 'edge', handler: 'auth', allowUnauthenticated: true }],
  [Method.AUTH_ADMIT, { access: 'body', handler: 'auth' }],
  [Method.AUTH_STATUS, { access: 'read', handler: 'auth' }],
  [Method.USER_GET, { access: 'read', handler: 'auth' }],
  [Method.USER_LIST, { access: 'read', handler: 'auth' }],
  [Method.ROLE_GET, { access: 'read', handler: 'auth' }],
  [Method.ROLE_LIST, { access: 'read', handler: 'auth' }],
  [Method.AUTH_ENABLE, { access: 'entry', handler: 'auth' }],
  [Method.AUTH_DISABLE, { access: 'entry', handler: 'auth' }],
  [Method.USER_ADD, { access: 'entry', handler: 'auth' }],
  [Method.USER_DELETE, { access: 'entry', handler: 'auth' }],
  [Method.USER_CHANGE_PASSWORD, { access: 'entry', handler: 'auth' }],
  [Method.USER_GRANT_ROLE, { access: 'entry', handler: 'auth' }],
  [Method.USER_REVOKE_ROLE, { access: 'entry', handler: 'auth' }],
  [Method.ROLE_ADD, { access: 'entry', handler: 'auth' }],
  [Method.ROLE_DELETE, { access: 'entry', handler: 'auth' }],
  [Method.ROLE_GRANT_PERMISSION, { access: 'entry', handler: 'auth' }],
  [Method.ROLE_REVOKE_PERMISSION, { access: 'entry', handler: 'auth' }],
])

/**
 * The methods that a member in safe mode may serve. It still rejects them if they write or need a
 * ReadIndex round.
 */
export const SAFE_MODE_METHODS: ReadonlySet<Method> = new Set([
  Method.RANGE,
  Method.TXN,
  Method.HASH_KV,
  Method.SNAPSHOT,
  Method.STATUS,
  Method.METRICS,
  Method.EVENTS,
  Method.MEMBER_LIST,
  Method.MEMBER_ADDRESSES,
  Method.FORMAT_STATUS,
  Method.CLUSTER_FIND,
  Method.AUTH_ADMIT,
  Method.SETTLE,
  Method.SETTLE_POLL,
])

/**
 * Returns the rule for a method, or undefined if the method is unsupported or is handled earlier
 * (by `Member.#call` or `CallDispatcher.#handleContinuation`).
 */
export function methodRule(method: Method): MethodRule | undefined {
  return RULES.get(method)
}
