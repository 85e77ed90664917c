/** The properties of every method in member.proto, for both the edge and the members. */
import { quorate } from '../proto/generated/member.js'
import { BYTES, VARINT, WireReader } from '../proto/wire.ts'
import {
  type AuditExtractor,
  alarmFields,
  apiKeyFields,
  compactionFields,
  formatFields,
  lifetimeFields,
  listChangeFields,
  memberAddFields,
  memberFields,
  moveLeaderFields,
  nameField,
  noFields,
  permissionFields,
  revocationFields,
  roleField,
  userRoleFields,
} from './audit-fields.ts'
import { CACHE_TAG } from './cache.ts'

const Method = quorate.member.Method
type Method = quorate.member.Method

/** The code in member/api that the dispatcher passes a call to. */
type Handler =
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

/** Specifies who may make a call while auth is enabled, and where that is checked. */
type AccessRule =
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

/**
 * Only calls in the same lane share a batch. A batch returns only when its slowest call does, so
 * potentially slow calls are kept out of the `quorum` lane:
 *
 * - `local` calls need no quorum, and must not wait for one that is unavailable.
 * - `slow` calls take long by nature.
 * - `ranges` and `localRanges` read many keys. Their responses may be large and have to queue.
 * - `refreshes` of caches may wait for a freshness check.
 * - `settle` polls wait for a member to catch up.
 * - `keepalives` must not queue behind a flood of other calls, or leases would expire.
 */
export type Lane =
  | 'quorum'
  | 'ranges'
  | 'local'
  | 'localRanges'
  | 'refreshes'
  | 'slow'
  | 'keepalives'
  | 'settle'

type Flag =
  /** A member in safe mode serves it, unless the call writes or needs a ReadIndex round. */
  | 'safeMode'
  /**
   * A member serves it while being restored from a snapshot. Such a member has no users and cannot
   * tell whether auth is enabled.
   */
  | 'withoutState'
  /** It is open to unauthenticated clients even if the deployment requires authentication. */
  | 'unauthenticated'
  /** It is part of a password check, which has its own rate limit. */
  | 'password'
  /** Any member, including a learner, can serve it, unless the call's lane needs a quorum. */
  | 'anyMember'
  /** It uses neither keys nor an existing lease, so a binding with a key prefix may call it. */
  | 'keyless'
  /** It is never logged as slow, because it is internal or is expected to block. */
  | 'noSlowLog'

interface MethodSpec<H = Handler | null> {
  /** Null if the dispatcher rejects the method as unsupported. */
  readonly handler: H
  readonly access: H extends null ? null : AccessRule
  /** The lane, or a function that chooses it from a valid request. */
  readonly lane: Lane | ((body: Uint8Array) => Lane)
  /** Null if the method is not audited. */
  readonly audit: AuditExtractor | null
  readonly flags: readonly Flag[]
}

function row<H extends Handler | null>(
  handler: H,
  access: MethodSpec<H>['access'],
  lane: MethodSpec['lane'],
  audit: MethodSpec['audit'],
  ...flags: Flag[]
): MethodSpec<H> {
  return { handler, access, lane, audit, flags }
}

const METHODS = {
  [Method.RANGE]: row('keys', 'read', rangeLane, null, 'safeMode', 'anyMember'),
  // A read-only transaction is served locally. Any other transaction is a write.
  [Method.TXN]: row('keys', 'entry', 'quorum', null, 'safeMode'),
  [Method.HISTORY]: row('keys', 'read', 'ranges', null),
  // A dry run is served locally, with the same permission check.
  [Method.ROLLBACK]: row('keys', 'entry', 'ranges', null),
  [Method.GET_SCHEMA]: row('keys', 'user', 'quorum', null),
  [Method.HASH_KV]: row('keys', 'root', 'slow', null, 'safeMode'),
  [Method.PUT]: row('write', 'entry', 'quorum', null),
  [Method.DELETE_RANGE]: row('write', 'entry', 'quorum', null),
  [Method.COMPACT]: row('write', 'root', 'slow', compactionFields),
  [Method.LEASE_GRANT]: row('write', 'user', 'quorum', null, 'keyless'),
  [Method.LEASE_REVOKE]: row('write', 'user', 'quorum', null),
  [Method.LEASE_KEEP_ALIVE]: row('lease', 'body', 'keepalives', null),
  [Method.LEASE_KEEP_ALIVES]: row('lease', 'body', 'keepalives', null),
  [Method.LEASE_TIME_TO_LIVE]: row('lease', 'user', 'quorum', null),
  [Method.LEASE_LEASES]: row('lease', 'read', 'quorum', null),
  [Method.ALARM]: row('maintenance', 'body', 'quorum', alarmFields),
  [Method.DOWNGRADE]: row('maintenance', 'root', 'quorum', noFields),
  [Method.RAISE_FORMAT]: row('maintenance', 'edge', 'quorum', formatFields),
  [Method.FORMAT_STATUS]: row('status', 'edge', 'local', null, 'safeMode', 'withoutState'),
  [Method.RESTART]: row('status', 'edge', 'slow', noFields),
  [Method.DEFRAGMENT]: row('maintenance', 'root', 'quorum', null, 'noSlowLog'),
  [Method.HASH]: row('maintenance', 'root', 'quorum', null),
  [Method.MOVE_LEADER]: row('maintenance', 'root', 'quorum', moveLeaderFields),
  [Method.SNAPSHOT]: row('snapshot', 'root', 'slow', null, 'safeMode'),
  [Method.MEMBER_ADD]: row('members', 'root', 'quorum', memberAddFields),
  [Method.MEMBER_PROMOTE]: row('members', 'root', 'quorum', memberFields),
  [Method.MEMBER_UPDATE]: row('members', 'root', 'quorum', memberFields),
  [Method.MEMBER_REMOVE]: row('members', 'root', 'quorum', memberFields),
  [Method.MEMBER_LIST]: row('status', 'read', 'quorum', null, 'safeMode', 'withoutState'),
  [Method.STATUS]: row('status', 'user', 'local', null, 'safeMode', 'withoutState'),
  [Method.MEMBER_ADDRESSES]: row('status', 'edge', 'local', null, 'safeMode', 'withoutState'),
  [Method.CHECK]: row(
    'status',
    'public',
    'slow',
    null,
    'withoutState',
    'unauthenticated',
    'noSlowLog',
  ),
  [Method.METRICS]: row(
    'status',
    'edge',
    'local',
    null,
    'safeMode',
    'withoutState',
    'unauthenticated',
    'noSlowLog',
  ),
  [Method.EVENTS]: row('status', 'root', 'local', null, 'safeMode'),
  [Method.SETTLE]: row('settle', 'user', 'local', null, 'safeMode', 'keyless'),
  // A lagging member may not know the caller yet. The edge passes on the result only if SETTLE has
  // admitted the caller.
  [Method.SETTLE_POLL]: row('settle', 'edge', 'settle', null, 'safeMode'),
  [Method.GET_CACHE_LIFETIME]: row('settle', 'root', 'quorum', null),
  [Method.SET_CACHE_LIFETIME]: row('settle', 'root', 'quorum', lifetimeFields),
  [Method.SHORTEN_SETTLE_WAIT]: row('settle', 'edge', 'quorum', null),
  [Method.CLUSTER_FIND]: row(
    'clusters',
    'edge',
    'local',
    null,
    'safeMode',
    'withoutState',
    'anyMember',
  ),
  [Method.CLUSTER_LIST]: row('clusters', 'edge', 'quorum', null),
  [Method.CLUSTER_CHANGE]: row('clusters', 'edge', 'quorum', listChangeFields),
  [Method.AUTHENTICATE]: row('auth', 'public', 'quorum', nameField, 'unauthenticated', 'password'),
  [Method.AUTH_RECORD]: row('auth', 'edge', 'quorum', null, 'unauthenticated', 'password'),
  [Method.AUTH_RIGHT]: row('auth', 'edge', 'quorum', null, 'unauthenticated', 'password'),
  [Method.AUTH_WRONG]: row('auth', 'edge', 'quorum', null, 'unauthenticated', 'password'),
  [Method.AUTH_BOOTSTRAP]: row('auth', 'edge', 'quorum', null, 'unauthenticated'),
  [Method.AUTH_ADMIT]: row('auth', 'body', admitLane, null, 'safeMode', 'anyMember', 'keyless'),
  [Method.AUTH_STATUS]: row('auth', 'read', 'quorum', null),
  [Method.USER_GET]: row('auth', 'read', 'quorum', null),
  [Method.USER_LIST]: row('auth', 'read', 'quorum', null),
  [Method.ROLE_GET]: row('auth', 'read', 'quorum', null),
  [Method.ROLE_LIST]: row('auth', 'read', 'quorum', null),
  [Method.AUTH_ENABLE]: row('auth', 'entry', 'quorum', noFields),
  [Method.AUTH_DISABLE]: row('auth', 'entry', 'quorum', noFields),
  [Method.USER_ADD]: row('auth', 'entry', 'quorum', nameField),
  [Method.USER_DELETE]: row('auth', 'entry', 'quorum', nameField),
  [Method.USER_CHANGE_PASSWORD]: row('auth', 'entry', 'quorum', nameField),
  [Method.USER_CHANGE_OWN_PASSWORD]: row('auth', 'entry', 'quorum', nameField),
  [Method.USER_GRANT_ROLE]: row('auth', 'entry', 'quorum', userRoleFields),
  [Method.USER_REVOKE_ROLE]: row('auth', 'entry', 'quorum', userRoleFields),
  [Method.ROLE_ADD]: row('auth', 'entry', 'quorum', roleField),
  [Method.ROLE_DELETE]: row('auth', 'entry', 'quorum', roleField),
  [Method.ROLE_GRANT_PERMISSION]: row('auth', 'entry', 'quorum', permissionFields),
  [Method.ROLE_REVOKE_PERMISSION]: row('auth', 'entry', 'quorum', revocationFields),
  [Method.API_KEY_CREATE]: row('auth', 'entry', 'quorum', apiKeyFields),
  [Method.API_KEY_LIST]: row('auth', 'read', 'quorum', null),
  [Method.API_KEY_REVOKE]: row('auth', 'entry', 'quorum', apiKeyFields),
  // `Member.#call` handles these.
  [Method.CREATE]: row(null, null, 'slow', noFields, 'noSlowLog'),
  [Method.RESTORE]: row(null, null, 'slow', noFields),
  [Method.REPLACE]: row(null, null, 'local', null),
  [Method.RECOVER]: row(null, null, 'slow', noFields),
  // `CallDispatcher.#handleContinuation` handles these.
  [Method.NEXT]: row(null, null, 'localRanges', null, 'anyMember', 'keyless'),
  [Method.HOLD]: row(null, null, 'local', null, 'anyMember', 'keyless'),
  // Members propose these for themselves.
  [Method.AUTH_TOKEN_USE]: row(null, null, 'quorum', null),
  [Method.EXPIRE_REMOVAL]: row(null, null, 'quorum', null),
  [Method.CONFIRM_REMOVAL]: row(null, null, 'quorum', null),
  // Also stands for the methods of a newer release.
  [Method.METHOD_UNSPECIFIED]: row(null, null, 'quorum', null),
} satisfies Record<Method, MethodSpec>

/** The methods of one handler. A switch over them lets the compiler report a missing case. */
export type MethodOf<H> = {
  [M in Method]: (typeof METHODS)[M]['handler'] extends H ? M : never
}[Method]

/** A method with its handler. Narrowing the handler narrows the method. */
export type Route = { [H in Handler]: { handler: H; method: MethodOf<H> } }[Handler]

export function methodSpec(method: Method | null | undefined): MethodSpec {
  return METHODS[method ?? Method.METHOD_UNSPECIFIED] ?? METHODS[Method.METHOD_UNSPECIFIED]
}

export function hasFlag(method: Method | null | undefined, flag: Flag): boolean {
  return methodSpec(method).flags.includes(flag)
}

/** The check for root needs a quorum, unlike the check of any user's credentials. */
function admitLane(body: Uint8Array): Lane {
  return body.length > 0 ? 'quorum' : 'local'
}

/**
 * Returns the lane of a valid RangeRequest, from `range_end`, `serializable` and the cache field.
 */
function rangeLane(body: Uint8Array): Lane {
  let isRange = false
  let isLocal = false
  let isRefresh = false
  for (const reader = new WireReader(body); !reader.done; ) {
    const tag = reader.tag()
    isRefresh ||= tag === CACHE_TAG
    if (tag === ((2 << 3) | BYTES)) isRange = reader.bytes().length > 0
    else if (tag === ((7 << 3) | VARINT)) isLocal = reader.bool()
    else reader.skip(tag & 7)
  }
  if (isLocal && isRefresh) return 'refreshes'
  if (isLocal) return isRange ? 'localRanges' : 'local'
  return isRange ? 'ranges' : 'quorum'
}
