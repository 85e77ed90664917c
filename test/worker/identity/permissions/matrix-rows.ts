/**
 * Who may make each call. Every caller that a row does not list must be denied. matrix-world.ts
 * defines the callers, and the keys, leases and users that the requests refer to.
 */

import type { Reason } from '../../../../src/errors/index.ts'
import type { RpcName } from '../../../../src/etcd/generated/rpcs.ts'
import type { AdminCall } from '../../../../src/worker/admin/authorize.ts'
import { b64 } from '../../../harness/encoding.ts'
import { BINDINGS, type Caller, HTTP_CALLERS, LEASE, REPLICA_ID } from './matrix-world.ts'

export interface Row {
  readonly allowed: readonly Caller[]
  readonly body?: object
  /** The error that allowed callers get, if the call cannot succeed in this deployment. */
  readonly fails?: Reason
  /** The call invalidates credentials, so each allowed caller needs a new deployment. */
  readonly isFinal?: true
}

const ADMINS: readonly Caller[] = ['root', 'admin', 'accessAdmin', 'rootKey']
const ROOTS: readonly Caller[] = [...ADMINS, 'rootBinding']
/** An API key must not lead to another credential. */
const withoutKeys = (callers: readonly Caller[]) => callers.filter((name) => name !== 'rootKey')
const GRANTORS = withoutKeys(ROOTS)
/** These may read and write `a/`. */
const EDITORS: readonly Caller[] = [
  ...ROOTS,
  'editor',
  'editorKey',
  'accessEditor',
  'editorBinding',
  'prefixedBinding',
]
const READERS: readonly Caller[] = [...EDITORS, 'reader']
const WRITERS: readonly Caller[] = [...EDITORS, 'writer']
const USERS: readonly Caller[] = [...READERS, 'writer', 'noRole', 'neighbor', 'neighborBinding']
/** A binding with a prefix may only use keys and leases. */
const UNPREFIXED = USERS.filter((name) => name !== 'prefixedBinding' && name !== 'neighborBinding')

const key = b64('a/k')
const folder = { key: b64('a/'), range_end: b64('a0') }
/** One key more than `a/`. */
const wider = { key: b64('a/'), range_end: b64('a0\0') }
const counter = { key: b64('a/count'), by: 1, ttl: 3600 }
const leader = { name: b64('a/vote'), key: b64(`a/vote/${LEASE}`), rev: 2, lease: LEASE }

const row = (allowed: readonly Caller[], body: object = {}, more: Partial<Row> = {}): Row => ({
  allowed,
  body,
  ...more,
})

/** A row that also allows root's read-only binding. */
const read = (allowed: readonly Caller[], body?: object) =>
  row([...allowed, 'readOnlyBinding'], body)

/** An RPC without a row is a type error. */
export const RPC_ROWS: Readonly<Record<RpcName, readonly [Row, ...Row[]]>> = {
  Range: [
    read(READERS, folder),
    read(READERS, { ...folder, serializable: true, quorate_cache: { revision: 1 } }),
    read(ROOTS, wider),
    read(ROOTS, { ...wider, serializable: true, quorate_cache: { revision: 1 } }),
  ],
  Put: [row(WRITERS, { key }), row(EDITORS, { key, prev_kv: true })],
  DeleteRange: [row(WRITERS, { key }), row(ROOTS, wider)],
  Txn: [
    read(READERS, { success: [{ request_range: folder }] }),
    read(READERS, { success: [{ request_txn: { success: [{ request_range: folder }] } }] }),
    row(WRITERS, { success: [{ request_put: { key } }] }),
    row(ROOTS, { failure: [{ request_txn: { success: [{ request_delete_range: wider }] } }] }),
    row(EDITORS, { failure: [{ request_txn: { success: [{ quorate_increment: counter }] } }] }),
  ],
  Increment: [row(EDITORS, counter), row(ROOTS, { ...counter, key: b64('count') })],
  Compact: [row(ROOTS, { revision: 2 })],
  History: [read(READERS, folder), read(ROOTS, wider), read(ROOTS, { ...wider, keys_only: true })],
  Rollback: [
    row(EDITORS, { key, revision: 1 }),
    row(EDITORS, { key, revision: 1, dry_run: true }),
    row(ROOTS, { ...wider, revision: 2 }),
    row(ROOTS, { ...wider, revision: 2, dry_run: true }),
  ],
  GetSchema: [
    read([...UNPREFIXED, 'prefixedBinding'], { prefix: b64('a/') }),
    read(UNPREFIXED, { prefix: '' }),
  ],
  Watch: [read(READERS, { create_request: folder }), read(ROOTS, { create_request: wider })],

  LeaseGrant: [row(USERS, { TTL: 3600 }), row(USERS, { TTL: 3600, quorate_fixed: true })],
  LeaseKeepAlive: [row(WRITERS, { ID: LEASE })],
  LeaseTimeToLive: [
    // A binding with a prefix may not see a lease that has other keys.
    read([...UNPREFIXED, 'prefixedBinding'], { ID: LEASE }),
    read(READERS, { ID: LEASE, keys: true }),
  ],
  LeaseLeases: [read(READERS.filter((name) => name !== 'prefixedBinding'))],
  LeaseRevoke: [row(WRITERS, { ID: LEASE })],

  Lock: [row(EDITORS, { name: b64('a/lock'), lease: LEASE })],
  Unlock: [row(WRITERS, { key: leader.key })],
  Campaign: [row(EDITORS, { name: b64('a/other'), lease: LEASE })],
  Leader: [read(READERS, { name: leader.name })],
  Observe: [read(READERS, { name: leader.name })],
  Proclaim: [row(EDITORS, { leader, value: b64('new') })],
  Resign: [row(EDITORS, { leader })],

  MemberList: [read(UNPREFIXED)],
  MemberAdd: [row(ROOTS, { peerURLs: ['http://replica-sam.sam:2380'], isLearner: true })],
  MemberUpdate: [
    row(ROOTS, { ID: 1, peerURLs: ['http://m9.oc:2380'] }, { fails: 'memberNotFound' }),
  ],
  MemberPromote: [row(ROOTS, { ID: 1 }, { fails: 'memberNotFound' })],
  MemberRemove: [row(ROOTS, { ID: REPLICA_ID })],

  Settle: [row(USERS, { revision: 1 })],
  GetCacheLifetime: [row(ROOTS)],
  SetCacheLifetime: [row(ROOTS, { lifetime_ms: 60_000 })],

  UserAdd: [row(GRANTORS, { name: 'new', password: 'password' })],
  UserGet: [read([...ROOTS, 'reader'], { name: 'reader' })],
  UserList: [row(ROOTS)],
  UserChangePassword: [
    row(GRANTORS, { name: 'reader', password: 'other' }),
    // Being the user is not enough.
    row(GRANTORS, { name: 'editor', password: 'other' }),
    // Neither is knowing the password. An API key is denied even with both.
    row(
      ['reader'],
      { name: 'reader', password: 'other', quorate_current_password: 'password' },
      { isFinal: true },
    ),
    row(
      ['editor', 'editorBinding'],
      {
        name: 'editor',
        password: 'other',
        quorate_current_password: 'password',
      },
      { isFinal: true },
    ),
  ],
  UserGrantRole: [row(GRANTORS, { user: 'noRole', role: 'root' })],
  UserRevokeRole: [row(GRANTORS, { name: 'reader', role: 'reader' })],
  UserDelete: [row(GRANTORS, { name: 'reader' })],
  RoleAdd: [row(GRANTORS, { name: 'new' })],
  RoleGet: [row([...ROOTS, 'reader'], { role: 'reader' })],
  RoleList: [row(ROOTS)],
  RoleGrantPermission: [
    row(GRANTORS, { name: 'reader', perm: { permType: 'READWRITE', ...wider } }),
  ],
  RoleRevokePermission: [row(GRANTORS, { role: 'reader', ...folder })],
  RoleDelete: [row(GRANTORS, { role: 'reader' })],
  ApiKeyCreate: [row(GRANTORS, { name: 'new', user: 'editor' })],
  ApiKeyList: [row(ROOTS)],
  ApiKeyRevoke: [row(GRANTORS, { name: 'spare' })],
  AuthStatus: [row(UNPREFIXED)],
  AuthEnable: [row(GRANTORS)],
  AuthDisable: [row(GRANTORS, {}, { isFinal: true })],
  Authenticate: [
    row([...HTTP_CALLERS, 'rootBinding', 'editorBinding'], {
      name: 'noRole',
      password: 'password',
    }),
  ],

  Status: [read(UNPREFIXED)],
  Alarm: [
    row(UNPREFIXED, { action: 'GET' }),
    row(ROOTS, { action: 'ACTIVATE', memberID: 1, alarm: 'NOSPACE' }),
    row(ROOTS, { action: 'DEACTIVATE', memberID: 1, alarm: 'NOSPACE' }),
  ],
  Hash: [row(ROOTS)],
  HashKV: [row(ROOTS)],
  Defragment: [row(ROOTS)],
  Downgrade: [row(ROOTS, { action: 'CANCEL' })],
  MoveLeader: [row(ROOTS, { targetID: 1 }, { fails: 'badLeaderTransferee' })],
  Snapshot: [row(ROOTS)],
}

/** A row of a route that is not an RPC. Bindings cannot reach these routes. */
export interface RouteRow extends Row {
  /** Who may make the call if there is no root password, and auth is enabled in both clusters. */
  readonly withoutPassword: readonly Caller[]
}

const route = (
  allowed: readonly Caller[],
  withoutPassword: readonly Caller[],
  more: Partial<Row> = {},
): RouteRow => ({ allowed, withoutPassword, ...more })

const OWNER: readonly Caller[] = ['owner']
const TENANT: readonly Caller[] = ['tenantRoot']
const HTTP_USERS = USERS.filter((name) => !(name in BINDINGS))
const PUBLIC = route(HTTP_CALLERS, HTTP_CALLERS)
const HEALTH = route(OWNER, HTTP_CALLERS)

/** The router serves these paths without a table, so their calls come from authorize.ts. */
const CLUSTER_ROWS: Readonly<Record<Extract<AdminCall, `${string}/<name>`>, RouteRow>> = {
  'GET /clusters/<name>': route(OWNER, [...ADMINS, ...TENANT]),
  'POST /clusters/<name>': route(OWNER, ADMINS, { fails: 'clusterExists' }),
  'DELETE /clusters/<name>': route(OWNER, [...ADMINS, ...TENANT], { isFinal: true }),
}

/**
 * The rows by method and URL. `UPGRADE` opens a WebSocket, and `<name>` is the tenant's cluster.
 * matrix.test.ts fails if the router serves a method and path without a row.
 */
export const ROUTE_ROWS: Readonly<Record<string, RouteRow>> = {
  ...CLUSTER_ROWS,
  'GET /clusters/default': route(OWNER, ADMINS),
  'POST /clusters/default': route(OWNER, ADMINS),
  'POST /clusters/new': route(OWNER, ADMINS),
  'GET /clusters': route([...OWNER, ...ADMINS], ADMINS),
  'GET /clusters/<name>/clusters': route([...OWNER, ...ADMINS], ADMINS),

  'UPGRADE /v3/session': route(HTTP_USERS, [...HTTP_USERS, 'anonymous']),
  'UPGRADE /v3/lease/keepalive': route(WRITERS, WRITERS, { body: { ID: LEASE } }),
  'UPGRADE /v3/watch': route(READERS, READERS, { body: { create_request: folder } }),
  'POST /members/replica-oc/v3/kv/range': route(READERS, READERS, {
    body: { ...folder, serializable: true, quorate_cache: {} },
  }),

  'POST /members/m1/recover': route(OWNER, ADMINS, { body: { force: true }, isFinal: true }),
  'POST /members/m1/restart': route(OWNER, ADMINS),
  'POST /clusters/<name>/members/m1/restart': route(OWNER, ADMINS),
  'POST /rotation': route(OWNER, []),
  'POST /reset-root': route(OWNER, [], { isFinal: true }),
  'POST /clusters/<name>/reset-root': route(OWNER, [], { isFinal: true }),
  'POST /clusters/new/restore?from=<backup>': route(OWNER, withoutKeys(ADMINS)),
  'POST /restore?replace=true&force=true&from=<backup>': route(OWNER, withoutKeys(ADMINS), {
    isFinal: true,
  }),
  'GET /upgrade': route([...OWNER, ...ADMINS], ADMINS),
  'GET /clusters/<name>/upgrade': route([...OWNER, ...TENANT], [...ADMINS, ...TENANT]),
  'POST /upgrade/finalize': route(OWNER, ADMINS),
  'POST /clusters/<name>/upgrade/finalize': route(OWNER, ADMINS),

  'POST /backup': route([...OWNER, ...ADMINS], ADMINS),
  'POST /clusters/<name>/backup': route([...OWNER, ...TENANT], TENANT),
  'GET /backups': route([...OWNER, ...ADMINS], ADMINS),
  'GET /clusters/<name>/backups': route([...OWNER, ...TENANT], [...ADMINS, ...TENANT]),
  'GET /backups/clusters?from=<backup>': route(OWNER, ADMINS),
  'GET /snapshot': route([...OWNER, ...ADMINS], ADMINS),
  'GET /clusters/<name>/snapshot': route([...OWNER, ...TENANT], TENANT),
  'GET /events': route(ADMINS, ADMINS),
  'GET /clusters/<name>/events': route(TENANT, TENANT),
  'GET /metrics': route([...OWNER, ...ADMINS], HTTP_CALLERS),
  'GET /members/replica-oc/metrics': route([...OWNER, ...ADMINS], HTTP_CALLERS),
  'GET /clusters/<name>/metrics': route([...OWNER, ...TENANT], HTTP_CALLERS),

  'GET /version': PUBLIC,
  'GET /livez': PUBLIC,
  'GET /livez/serializable_read': PUBLIC,
  'GET /members/m1/livez': HEALTH,
  'GET /clusters/<name>/livez': HEALTH,
  'GET /health': HEALTH,
  'GET /readyz': HEALTH,
  'GET /readyz/data_corruption': HEALTH,
  'GET /readyz/serializable_read': HEALTH,
  'GET /readyz/linearizable_read': HEALTH,
  'GET /readyz/non_learner': HEALTH,
}
