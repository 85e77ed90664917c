/** etcd's gRPC methods, and how a session carries them. */
import { type Again, KeepAlivesAgain, ObserveAgain, WatchesAgain } from './again.ts'
import { quorate } from './generated/session.js'

const { Method } = quorate.session

/** How a method is carried. */
export interface Way {
  readonly method: quorate.session.Method
  /** One answer; a stream of them; or one answer of the session's, given in chunks. */
  readonly answers: 'one' | 'stream' | 'chunks'
  /** The client may send any number of requests. */
  readonly isDuplex?: true
  /** It may wait for other callers, as long as its caller does. */
  readonly waits?: true
  /** A stream that goes on when the client sends no more requests. */
  readonly endless?: true
  /** It has a session for itself, so that an hour is left for it. */
  readonly alone?: true
  /** A stream that can go on in another session; the others end with theirs. */
  readonly again?: () => Again
}

function one(method: quorate.session.Method): Way {
  return { method, answers: 'one' }
}
function waiting(method: quorate.session.Method): Way {
  return { method, answers: 'one', waits: true }
}
function stream(method: quorate.session.Method): Way {
  return { method, answers: 'stream', waits: true }
}

/** By service, then by method. `Auth/Authenticate` is not among them: forward.ts. */
export const METHODS: Readonly<Record<string, Readonly<Record<string, Way>>>> = {
  'etcdserverpb.KV': {
    Range: one(Method.KV_RANGE),
    RangeStream: { method: Method.KV_RANGE, answers: 'chunks' },
    Put: one(Method.KV_PUT),
    DeleteRange: one(Method.KV_DELETE_RANGE),
    Txn: one(Method.KV_TXN),
    Compact: one(Method.KV_COMPACT),
  },
  'etcdserverpb.Watch': {
    Watch: {
      ...stream(Method.WATCH_WATCH),
      isDuplex: true,
      endless: true,
      again: () => new WatchesAgain(),
    },
  },
  'etcdserverpb.Lease': {
    LeaseGrant: one(Method.LEASE_LEASE_GRANT),
    LeaseRevoke: one(Method.LEASE_LEASE_REVOKE),
    LeaseKeepAlive: {
      ...stream(Method.LEASE_LEASE_KEEP_ALIVE),
      isDuplex: true,
      again: () => new KeepAlivesAgain(),
    },
    LeaseTimeToLive: one(Method.LEASE_LEASE_TIME_TO_LIVE),
    LeaseLeases: one(Method.LEASE_LEASE_LEASES),
  },
  'etcdserverpb.Cluster': {
    MemberAdd: one(Method.CLUSTER_MEMBER_ADD),
    MemberRemove: one(Method.CLUSTER_MEMBER_REMOVE),
    MemberUpdate: one(Method.CLUSTER_MEMBER_UPDATE),
    MemberList: one(Method.CLUSTER_MEMBER_LIST),
    MemberPromote: one(Method.CLUSTER_MEMBER_PROMOTE),
  },
  'etcdserverpb.Maintenance': {
    Alarm: one(Method.MAINTENANCE_ALARM),
    Status: one(Method.MAINTENANCE_STATUS),
    Defragment: one(Method.MAINTENANCE_DEFRAGMENT),
    Hash: one(Method.MAINTENANCE_HASH),
    HashKV: one(Method.MAINTENANCE_HASH_KV),
    Snapshot: { ...stream(Method.MAINTENANCE_SNAPSHOT), alone: true },
    MoveLeader: one(Method.MAINTENANCE_MOVE_LEADER),
    Downgrade: one(Method.MAINTENANCE_DOWNGRADE),
  },
  'etcdserverpb.Auth': {
    AuthEnable: one(Method.AUTH_AUTH_ENABLE),
    AuthDisable: one(Method.AUTH_AUTH_DISABLE),
    AuthStatus: one(Method.AUTH_AUTH_STATUS),
    UserAdd: one(Method.AUTH_USER_ADD),
    UserGet: one(Method.AUTH_USER_GET),
    UserList: one(Method.AUTH_USER_LIST),
    UserDelete: one(Method.AUTH_USER_DELETE),
    UserChangePassword: one(Method.AUTH_USER_CHANGE_PASSWORD),
    UserGrantRole: one(Method.AUTH_USER_GRANT_ROLE),
    UserRevokeRole: one(Method.AUTH_USER_REVOKE_ROLE),
    RoleAdd: one(Method.AUTH_ROLE_ADD),
    RoleGet: one(Method.AUTH_ROLE_GET),
    RoleList: one(Method.AUTH_ROLE_LIST),
    RoleDelete: one(Method.AUTH_ROLE_DELETE),
    RoleGrantPermission: one(Method.AUTH_ROLE_GRANT_PERMISSION),
    RoleRevokePermission: one(Method.AUTH_ROLE_REVOKE_PERMISSION),
  },
  'v3lockpb.Lock': { Lock: waiting(Method.LOCK_LOCK), Unlock: one(Method.LOCK_UNLOCK) },
  'v3electionpb.Election': {
    Campaign: waiting(Method.ELECTION_CAMPAIGN),
    Proclaim: one(Method.ELECTION_PROCLAIM),
    Leader: one(Method.ELECTION_LEADER),
    Observe: { ...stream(Method.ELECTION_OBSERVE), again: () => new ObserveAgain() },
    Resign: one(Method.ELECTION_RESIGN),
  },
}
