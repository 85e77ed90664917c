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
  readonly part:
    | 'write'
    | 'keys'
    | 'auth'
    | 'lease'
    | 'maintenance'
    | 'snapshot'
    | 'members'
    | 'status'
    | 'clusters'
  /**
   * The call is also served while the member is being restored from a snapshot. Such a member has
   * no users and cannot tell whether auth is enabled.
   */
  readonly withoutState?: true
  /** The call is open to unauthenticated clients even if the deployment requires authentication. */
  readonly strangers?: true
}

const RULES: ReadonlyMap<Method, MethodRule> = new Map<Method, MethodRule>([
  [Method.RANGE, { access: 'read', part: 'keys' }],
  // A read-only transaction is served locally. Any other transaction is a write.
  [Method.TXN, { access: 'entry', part: 'keys' }],
  [Method.HASH_KV, { access: 'root', part: 'keys' }],
  [Method.PUT, { access: 'entry', part: 'write' }],
  [Method.DELETE_RANGE, { access: 'entry', part: 'write' }],
  [Method.COMPACT, { access: 'root', part: 'write' }],
  [Method.LEASE_GRANT, { access: 'user', part: 'write' }],
  [Method.LEASE_REVOKE, { access: 'user', part: 'write' }],
  [Method.LEASE_KEEP_ALIVE, { access: 'body', part: 'lease' }],
  [Method.LEASE_KEEP_ALIVES, { access: 'body', part: 'lease' }],
  [Method.LEASE_TIME_TO_LIVE, { access: 'user', part: 'lease' }],
  [Method.LEASE_LEASES, { access: 'read', part: 'lease' }],
  [Method.ALARM, { access: 'body', part: 'maintenance' }],
  [Method.DOWNGRADE, { access: 'root', part: 'maintenance' }],
  [Method.DEFRAGMENT, { access: 'root', part: 'maintenance' }],
  [Method.HASH, { access: 'root', part: 'maintenance' }],
  [Method.MOVE_LEADER, { access: 'root', part: 'maintenance' }],
  [Method.SNAPSHOT, { access: 'root', part: 'snapshot' }],
  [Method.MEMBER_ADD, { access: 'root', part: 'members' }],
  [Method.MEMBER_PROMOTE, { access: 'root', part: 'members' }],
  [Method.MEMBER_UPDATE, { access: 'root', part: 'members' }],
  [Method.MEMBER_REMOVE, { access: 'root', part: 'members' }],
  [Method.MEMBER_LIST, { access: 'read', part: 'status', withoutState: true }],
  [Method.STATUS, { access: 'user', part: 'status', withoutState: true }],
  [Method.MEMBER_ADDRESSES, { access: 'edge', part: 'status', withoutState: true }],
  [Method.CHECK, { access: 'public', part: 'status', withoutState: true, strangers: true }],
  [Method.METRICS, { access: 'edge', part: 'status', withoutState: true, strangers: true }],
  [Method.EVENTS, { access: 'root', part: 'status' }],
  [Method.CLUSTER_FIND, { access: 'edge', part: 'clusters', withoutState: true }],
  [Method.CLUSTER_LIST, { access: 'edge', part: 'clusters' }],
  [Method.CLUSTER_CHANGE, { access: 'edge', part: 'clusters' }],
  [Method.AUTHENTICATE, { access: 'public', part: 'auth', strangers: true }],
  [Method.AUTH_RECORD, { access: 'edge', part: 'auth', strangers: true }],
  [Method.AUTH_RIGHT, { access: 'edge', part: 'auth', strangers: true }],
  [Method.AUTH_WRONG, { access: 'edge', part: 'auth', strangers: true }],
  [Method.AUTH_BOOTSTRAP, { access: 'edge', part: 'auth', strangers: true }],
  [Method.AUTH_ADMIT, { access: 'body', part: 'auth' }],
  [Method.AUTH_STATUS, { access: 'read', part: 'auth' }],
  [Method.USER_GET, { access: 'read', part: 'auth' }],
  [Method.USER_LIST, { access: 'read', part: 'auth' }],
  [Method.ROLE_GET, { access: 'read', part: 'auth' }],
  [Method.ROLE_LIST, { access: 'read', part: 'auth' }],
  [Method.AUTH_ENABLE, { access: 'entry', part: 'auth' }],
  [Method.AUTH_DISABLE, { access: 'entry', part: 'auth' }],
  [Method.USER_ADD, { access: 'entry', part: 'auth' }],
  [Method.USER_DELETE, { access: 'entry', part: 'auth' }],
  [Method.USER_CHANGE_PASSWORD, { access: 'entry', part: 'auth' }],
  [Method.USER_GRANT_ROLE, { access: 'entry', part: 'auth' }],
  [Method.USER_REVOKE_ROLE, { access: 'entry', part: 'auth' }],
  [Method.ROLE_ADD, { access: 'entry', part: 'auth' }],
  [Method.ROLE_DELETE, { access: 'entry', part: 'auth' }],
  [Method.ROLE_GRANT_PERMISSION, { access: 'entry', part: 'auth' }],
  [Method.ROLE_REVOKE_PERMISSION, { access: 'entry', part: 'auth' }],
])

/**
 * Returns the rule for a method, or undefined if the method is unsupported or is handled earlier
 * (by `Member.#call` or `CallDispatcher.#handleContinuation`).
 */
export function ruleOf(method: Method): MethodRule | undefined {
  return RULES.get(method)
}
