// Generated from src/proto/services.proto by `npm run generate`. Do not edit.
export type RpcName =
  | 'Range'
  | 'Put'
  | 'DeleteRange'
  | 'Txn'
  | 'Compact'
  | 'Increment'
  | 'History'
  | 'Rollback'
  | 'GetSchema'
  | 'Watch'
  | 'LeaseGrant'
  | 'LeaseKeepAlive'
  | 'LeaseTimeToLive'
  | 'LeaseLeases'
  | 'LeaseRevoke'
  | 'Lock'
  | 'Unlock'
  | 'Campaign'
  | 'Leader'
  | 'Proclaim'
  | 'Observe'
  | 'Resign'
  | 'MemberList'
  | 'MemberAdd'
  | 'MemberUpdate'
  | 'MemberPromote'
  | 'MemberRemove'
  | 'Settle'
  | 'GetCacheLifetime'
  | 'SetCacheLifetime'
  | 'ApiKeyCreate'
  | 'ApiKeyList'
  | 'ApiKeyRevoke'
  | 'UserAdd'
  | 'UserGet'
  | 'UserList'
  | 'UserChangePassword'
  | 'RoleAdd'
  | 'RoleGet'
  | 'RoleList'
  | 'RoleGrantPermission'
  | 'RoleRevokePermission'
  | 'UserGrantRole'
  | 'UserRevokeRole'
  | 'RoleDelete'
  | 'UserDelete'
  | 'AuthStatus'
  | 'AuthEnable'
  | 'Authenticate'
  | 'AuthDisable'
  | 'Status'
  | 'Alarm'
  | 'Hash'
  | 'HashKV'
  | 'Defragment'
  | 'Downgrade'
  | 'MoveLeader'
  | 'Snapshot'

/** An RPC of etcd's API. */
export interface Rpc {
  readonly name: RpcName
  /** The RPC's method number in the session protocol. */
  readonly id: number
  readonly grpcPath: string
  /** The RPC's HTTP paths, starting with the canonical one. */
  readonly paths: readonly [string, ...string[]]
  readonly requestStream: boolean
  readonly responseStream: boolean
  /** Whether the RPC is a write, which carries a request ID and is applied at most once. */
  readonly write: boolean
  /** Whether the RPC may block while another client holds a lock or leads an election. */
  readonly blocking: boolean
}

export const RPCS = {
  Range: {
    name: 'Range',
    id: 1,
    grpcPath: '/etcdserverpb.KV/Range',
    paths: [ '/v3/kv/range' ],
    requestStream: false,
    responseStream: false,
    write: false,
    blocking: false,
  },
  Put: {
    name: 'Put',
    id: 2,
    grpcPath: '/etcdserverpb.KV/Put',
    paths: [ '/v3/kv/put' ],
    requestStream: false,
    responseStream: false,
    write: true,
    blocking: false,
  },
  DeleteRange: {
    name: 'DeleteRange',
    id: 3,
    grpcPath: '/etcdserverpb.KV/DeleteRange',
    paths: [ '/v3/kv/deleterange' ],
    requestStream: false,
    responseStream: false,
    write: true,
    blocking: false,
  },
  Txn: {
    name: 'Txn',
    id: 4,
    grpcPath: '/etcdserverpb.KV/Txn',
    paths: [ '/v3/kv/txn' ],
    requestStream: false,
    responseStream: false,
    write: true,
    blocking: false,
  },
  Compact: {
    name: 'Compact',
    id: 5,
    grpcPath: '/etcdserverpb.KV/Compact',
    paths: [ '/v3/kv/compaction' ],
    requestStream: false,
    responseStream: false,
    write: true,
    blocking: false,
  },
  Increment: {
    name: 'Increment',
    id: 94,
    grpcPath: '/quoratepb.Counters/Increment',
    paths: [ '/v3/kv/increment' ],
    requestStream: false,
    responseStream: false,
    write: true,
    blocking: false,
  },
  History: {
    name: 'History',
    id: 85,
    grpcPath: '/quoratepb.Revisions/History',
    paths: [ '/v3/history' ],
    requestStream: false,
    responseStream: false,
    write: false,
    blocking: false,
  },
  Rollback: {
    name: 'Rollback',
    id: 86,
    grpcPath: '/quoratepb.Revisions/Rollback',
    paths: [ '/v3/rollback' ],
    requestStream: false,
    responseStream: false,
    write: true,
    blocking: false,
  },
  GetSchema: {
    name: 'GetSchema',
    id: 87,
    grpcPath: '/quoratepb.Revisions/GetSchema',
    paths: [ '/v3/schema' ],
    requestStream: false,
    responseStream: false,
    write: false,
    blocking: false,
  },
  Watch: {
    name: 'Watch',
    id: 10,
    grpcPath: '/etcdserverpb.Watch/Watch',
    paths: [ '/v3/watch' ],
    requestStream: true,
    responseStream: true,
    write: false,
    blocking: false,
  },
  LeaseGrant: {
    name: 'LeaseGrant',
    id: 20,
    grpcPath: '/etcdserverpb.Lease/LeaseGrant',
    paths: [ '/v3/lease/grant' ],
    requestStream: false,
    responseStream: false,
    write: true,
    blocking: false,
  },
  LeaseKeepAlive: {
    name: 'LeaseKeepAlive',
    id: 11,
    grpcPath: '/etcdserverpb.Lease/LeaseKeepAlive',
    paths: [ '/v3/lease/keepalive' ],
    requestStream: true,
    responseStream: true,
    write: false,
    blocking: false,
  },
  LeaseTimeToLive: {
    name: 'LeaseTimeToLive',
    id: 22,
    grpcPath: '/etcdserverpb.Lease/LeaseTimeToLive',
    paths: [ '/v3/lease/timetolive', '/v3/kv/lease/timetolive' ],
    requestStream: false,
    responseStream: false,
    write: false,
    blocking: false,
  },
  LeaseLeases: {
    name: 'LeaseLeases',
    id: 23,
    grpcPath: '/etcdserverpb.Lease/LeaseLeases',
    paths: [ '/v3/lease/leases', '/v3/kv/lease/leases' ],
    requestStream: false,
    responseStream: false,
    write: false,
    blocking: false,
  },
  LeaseRevoke: {
    name: 'LeaseRevoke',
    id: 21,
    grpcPath: '/etcdserverpb.Lease/LeaseRevoke',
    paths: [ '/v3/lease/revoke', '/v3/kv/lease/revoke' ],
    requestStream: false,
    responseStream: false,
    write: true,
    blocking: false,
  },
  Lock: {
    name: 'Lock',
    id: 30,
    grpcPath: '/v3lockpb.Lock/Lock',
    paths: [ '/v3/lock/lock' ],
    requestStream: false,
    responseStream: false,
    write: false,
    blocking: true,
  },
  Unlock: {
    name: 'Unlock',
    id: 31,
    grpcPath: '/v3lockpb.Lock/Unlock',
    paths: [ '/v3/lock/unlock' ],
    requestStream: false,
    responseStream: false,
    write: false,
    blocking: false,
  },
  Campaign: {
    name: 'Campaign',
    id: 32,
    grpcPath: '/v3electionpb.Election/Campaign',
    paths: [ '/v3/election/campaign' ],
    requestStream: false,
    responseStream: false,
    write: false,
    blocking: true,
  },
  Leader: {
    name: 'Leader',
    id: 34,
    grpcPath: '/v3electionpb.Election/Leader',
    paths: [ '/v3/election/leader' ],
    requestStream: false,
    responseStream: false,
    write: false,
    blocking: false,
  },
  Proclaim: {
    name: 'Proclaim',
    id: 33,
    grpcPath: '/v3electionpb.Election/Proclaim',
    paths: [ '/v3/election/proclaim' ],
    requestStream: false,
    responseStream: false,
    write: true,
    blocking: false,
  },
  Observe: {
    name: 'Observe',
    id: 35,
    grpcPath: '/v3electionpb.Election/Observe',
    paths: [ '/v3/election/observe' ],
    requestStream: false,
    responseStream: true,
    write: false,
    blocking: false,
  },
  Resign: {
    name: 'Resign',
    id: 36,
    grpcPath: '/v3electionpb.Election/Resign',
    paths: [ '/v3/election/resign' ],
    requestStream: false,
    responseStream: false,
    write: false,
    blocking: false,
  },
  MemberList: {
    name: 'MemberList',
    id: 43,
    grpcPath: '/etcdserverpb.Cluster/MemberList',
    paths: [ '/v3/cluster/member/list' ],
    requestStream: false,
    responseStream: false,
    write: false,
    blocking: false,
  },
  MemberAdd: {
    name: 'MemberAdd',
    id: 40,
    grpcPath: '/etcdserverpb.Cluster/MemberAdd',
    paths: [ '/v3/cluster/member/add' ],
    requestStream: false,
    responseStream: false,
    write: true,
    blocking: false,
  },
  MemberUpdate: {
    name: 'MemberUpdate',
    id: 42,
    grpcPath: '/etcdserverpb.Cluster/MemberUpdate',
    paths: [ '/v3/cluster/member/update' ],
    requestStream: false,
    responseStream: false,
    write: true,
    blocking: false,
  },
  MemberPromote: {
    name: 'MemberPromote',
    id: 44,
    grpcPath: '/etcdserverpb.Cluster/MemberPromote',
    paths: [ '/v3/cluster/member/promote' ],
    requestStream: false,
    responseStream: false,
    write: true,
    blocking: false,
  },
  MemberRemove: {
    name: 'MemberRemove',
    id: 41,
    grpcPath: '/etcdserverpb.Cluster/MemberRemove',
    paths: [ '/v3/cluster/member/remove' ],
    requestStream: false,
    responseStream: false,
    write: true,
    blocking: false,
  },
  Settle: {
    name: 'Settle',
    id: 80,
    grpcPath: '/quoratepb.Settlement/Settle',
    paths: [ '/v3/settle' ],
    requestStream: false,
    responseStream: false,
    write: false,
    blocking: false,
  },
  GetCacheLifetime: {
    name: 'GetCacheLifetime',
    id: 81,
    grpcPath: '/quoratepb.Settlement/GetCacheLifetime',
    paths: [ '/v3/settle/lifetime/get' ],
    requestStream: false,
    responseStream: false,
    write: false,
    blocking: false,
  },
  SetCacheLifetime: {
    name: 'SetCacheLifetime',
    id: 82,
    grpcPath: '/quoratepb.Settlement/SetCacheLifetime',
    paths: [ '/v3/settle/lifetime/set' ],
    requestStream: false,
    responseStream: false,
    write: true,
    blocking: true,
  },
  ApiKeyCreate: {
    name: 'ApiKeyCreate',
    id: 77,
    grpcPath: '/quoratepb.ApiKeys/ApiKeyCreate',
    paths: [ '/v3/auth/apikey/create' ],
    requestStream: false,
    responseStream: false,
    write: true,
    blocking: false,
  },
  ApiKeyList: {
    name: 'ApiKeyList',
    id: 78,
    grpcPath: '/quoratepb.ApiKeys/ApiKeyList',
    paths: [ '/v3/auth/apikey/list' ],
    requestStream: false,
    responseStream: false,
    write: false,
    blocking: false,
  },
  ApiKeyRevoke: {
    name: 'ApiKeyRevoke',
    id: 79,
    grpcPath: '/quoratepb.ApiKeys/ApiKeyRevoke',
    paths: [ '/v3/auth/apikey/revoke' ],
    requestStream: false,
    responseStream: false,
    write: true,
    blocking: false,
  },
  UserAdd: {
    name: 'UserAdd',
    id: 64,
    grpcPath: '/etcdserverpb.Auth/UserAdd',
    paths: [ '/v3/auth/user/add' ],
    requestStream: false,
    responseStream: false,
    write: true,
    blocking: false,
  },
  UserGet: {
    name: 'UserGet',
    id: 65,
    grpcPath: '/etcdserverpb.Auth/UserGet',
    paths: [ '/v3/auth/user/get' ],
    requestStream: false,
    responseStream: false,
    write: false,
    blocking: false,
  },
  UserList: {
    name: 'UserList',
    id: 66,
    grpcPath: '/etcdserverpb.Auth/UserList',
    paths: [ '/v3/auth/user/list' ],
    requestStream: false,
    responseStream: false,
    write: false,
    blocking: false,
  },
  UserChangePassword: {
    name: 'UserChangePassword',
    id: 68,
    grpcPath: '/etcdserverpb.Auth/UserChangePassword',
    paths: [ '/v3/auth/user/changepw' ],
    requestStream: false,
    responseStream: false,
    write: true,
    blocking: false,
  },
  RoleAdd: {
    name: 'RoleAdd',
    id: 71,
    grpcPath: '/etcdserverpb.Auth/RoleAdd',
    paths: [ '/v3/auth/role/add' ],
    requestStream: false,
    responseStream: false,
    write: true,
    blocking: false,
  },
  RoleGet: {
    name: 'RoleGet',
    id: 72,
    grpcPath: '/etcdserverpb.Auth/RoleGet',
    paths: [ '/v3/auth/role/get' ],
    requestStream: false,
    responseStream: false,
    write: false,
    blocking: false,
  },
  RoleList: {
    name: 'RoleList',
    id: 73,
    grpcPath: '/etcdserverpb.Auth/RoleList',
    paths: [ '/v3/auth/role/list' ],
    requestStream: false,
    responseStream: false,
    write: false,
    blocking: false,
  },
  RoleGrantPermission: {
    name: 'RoleGrantPermission',
    id: 75,
    grpcPath: '/etcdserverpb.Auth/RoleGrantPermission',
    paths: [ '/v3/auth/role/grant' ],
    requestStream: false,
    responseStream: false,
    write: true,
    blocking: false,
  },
  RoleRevokePermission: {
    name: 'RoleRevokePermission',
    id: 76,
    grpcPath: '/etcdserverpb.Auth/RoleRevokePermission',
    paths: [ '/v3/auth/role/revoke' ],
    requestStream: false,
    responseStream: false,
    write: true,
    blocking: false,
  },
  UserGrantRole: {
    name: 'UserGrantRole',
    id: 69,
    grpcPath: '/etcdserverpb.Auth/UserGrantRole',
    paths: [ '/v3/auth/user/grant' ],
    requestStream: false,
    responseStream: false,
    write: true,
    blocking: false,
  },
  UserRevokeRole: {
    name: 'UserRevokeRole',
    id: 70,
    grpcPath: '/etcdserverpb.Auth/UserRevokeRole',
    paths: [ '/v3/auth/user/revoke' ],
    requestStream: false,
    responseStream: false,
    write: true,
    blocking: false,
  },
  RoleDelete: {
    name: 'RoleDelete',
    id: 74,
    grpcPath: '/etcdserverpb.Auth/RoleDelete',
    paths: [ '/v3/auth/role/delete' ],
    requestStream: false,
    responseStream: false,
    write: true,
    blocking: false,
  },
  UserDelete: {
    name: 'UserDelete',
    id: 67,
    grpcPath: '/etcdserverpb.Auth/UserDelete',
    paths: [ '/v3/auth/user/delete' ],
    requestStream: false,
    responseStream: false,
    write: true,
    blocking: false,
  },
  AuthStatus: {
    name: 'AuthStatus',
    id: 62,
    grpcPath: '/etcdserverpb.Auth/AuthStatus',
    paths: [ '/v3/auth/status' ],
    requestStream: false,
    responseStream: false,
    write: false,
    blocking: false,
  },
  AuthEnable: {
    name: 'AuthEnable',
    id: 60,
    grpcPath: '/etcdserverpb.Auth/AuthEnable',
    paths: [ '/v3/auth/enable' ],
    requestStream: false,
    responseStream: false,
    write: true,
    blocking: false,
  },
  Authenticate: {
    name: 'Authenticate',
    id: 63,
    grpcPath: '/etcdserverpb.Auth/Authenticate',
    paths: [ '/v3/auth/authenticate' ],
    requestStream: false,
    responseStream: false,
    write: false,
    blocking: false,
  },
  AuthDisable: {
    name: 'AuthDisable',
    id: 61,
    grpcPath: '/etcdserverpb.Auth/AuthDisable',
    paths: [ '/v3/auth/disable' ],
    requestStream: false,
    responseStream: false,
    write: true,
    blocking: false,
  },
  Status: {
    name: 'Status',
    id: 51,
    grpcPath: '/etcdserverpb.Maintenance/Status',
    paths: [ '/v3/maintenance/status' ],
    requestStream: false,
    responseStream: false,
    write: false,
    blocking: false,
  },
  Alarm: {
    name: 'Alarm',
    id: 50,
    grpcPath: '/etcdserverpb.Maintenance/Alarm',
    paths: [ '/v3/maintenance/alarm' ],
    requestStream: false,
    responseStream: false,
    write: true,
    blocking: false,
  },
  Hash: {
    name: 'Hash',
    id: 53,
    grpcPath: '/etcdserverpb.Maintenance/Hash',
    paths: [ '/v3/maintenance/hash' ],
    requestStream: false,
    responseStream: false,
    write: false,
    blocking: false,
  },
  HashKV: {
    name: 'HashKV',
    id: 54,
    grpcPath: '/etcdserverpb.Maintenance/HashKV',
    paths: [ '/v3/maintenance/hashkv' ],
    requestStream: false,
    responseStream: false,
    write: false,
    blocking: false,
  },
  Defragment: {
    name: 'Defragment',
    id: 52,
    grpcPath: '/etcdserverpb.Maintenance/Defragment',
    paths: [ '/v3/maintenance/defragment' ],
    requestStream: false,
    responseStream: false,
    write: false,
    blocking: false,
  },
  Downgrade: {
    name: 'Downgrade',
    id: 57,
    grpcPath: '/etcdserverpb.Maintenance/Downgrade',
    paths: [ '/v3/maintenance/downgrade' ],
    requestStream: false,
    responseStream: false,
    write: true,
    blocking: false,
  },
  MoveLeader: {
    name: 'MoveLeader',
    id: 56,
    grpcPath: '/etcdserverpb.Maintenance/MoveLeader',
    paths: [ '/v3/maintenance/transfer-leadership' ],
    requestStream: false,
    responseStream: false,
    write: false,
    blocking: false,
  },
  Snapshot: {
    name: 'Snapshot',
    id: 55,
    grpcPath: '/etcdserverpb.Maintenance/Snapshot',
    paths: [ '/v3/maintenance/snapshot' ],
    requestStream: false,
    responseStream: true,
    write: false,
    blocking: false,
  },
} as const satisfies Record<RpcName, Rpc>
