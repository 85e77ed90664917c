// Generated from src/proto/services.proto by `npm run generate`. Do not edit.
import type { Rpc } from '../base/wire.ts'
import * as etcd from './messages.ts'

export const Range: Rpc<etcd.RangeRequest, etcd.RangeResponse> = {
  method: 1,
  path: 'kv/range',
  request: etcd.RangeRequest,
  response: etcd.RangeResponse,
}
export const Put: Rpc<etcd.PutRequest, etcd.PutResponse> = {
  method: 2,
  path: 'kv/put',
  request: etcd.PutRequest,
  response: etcd.PutResponse,
  writes: true,
}
export const DeleteRange: Rpc<etcd.DeleteRangeRequest, etcd.DeleteRangeResponse> = {
  method: 3,
  path: 'kv/deleterange',
  request: etcd.DeleteRangeRequest,
  response: etcd.DeleteRangeResponse,
  writes: true,
}
export const Txn: Rpc<etcd.TxnRequest, etcd.TxnResponse> = {
  method: 4,
  path: 'kv/txn',
  request: etcd.TxnRequest,
  response: etcd.TxnResponse,
  writes: true,
}
export const Compact: Rpc<etcd.CompactionRequest, etcd.CompactionResponse> = {
  method: 5,
  path: 'kv/compaction',
  request: etcd.CompactionRequest,
  response: etcd.CompactionResponse,
  writes: true,
}
export const Increment: Rpc<etcd.IncrementRequest, etcd.IncrementResponse> = {
  method: 94,
  path: 'kv/increment',
  request: etcd.IncrementRequest,
  response: etcd.IncrementResponse,
  writes: true,
}
export const History: Rpc<etcd.HistoryRequest, etcd.HistoryResponse> = {
  method: 85,
  path: 'history',
  request: etcd.HistoryRequest,
  response: etcd.HistoryResponse,
}
export const Rollback: Rpc<etcd.RollbackRequest, etcd.RollbackResponse> = {
  method: 86,
  path: 'rollback',
  request: etcd.RollbackRequest,
  response: etcd.RollbackResponse,
  writes: true,
}
export const GetSchema: Rpc<etcd.GetSchemaRequest, etcd.GetSchemaResponse> = {
  method: 87,
  path: 'schema',
  request: etcd.GetSchemaRequest,
  response: etcd.GetSchemaResponse,
}
export const Watch: Rpc<etcd.WatchRequest, etcd.WatchResponse> = {
  method: 10,
  path: 'watch',
  request: etcd.WatchRequest,
  response: etcd.WatchResponse,
  waits: true,
}
export const LeaseGrant: Rpc<etcd.LeaseGrantRequest, etcd.LeaseGrantResponse> = {
  method: 20,
  path: 'lease/grant',
  request: etcd.LeaseGrantRequest,
  response: etcd.LeaseGrantResponse,
  writes: true,
}
export const LeaseKeepAlive: Rpc<etcd.LeaseKeepAliveRequest, etcd.LeaseKeepAliveResponse> = {
  method: 11,
  path: 'lease/keepalive',
  request: etcd.LeaseKeepAliveRequest,
  response: etcd.LeaseKeepAliveResponse,
}
export const LeaseTimeToLive: Rpc<etcd.LeaseTimeToLiveRequest, etcd.LeaseTimeToLiveResponse> = {
  method: 22,
  path: 'lease/timetolive',
  request: etcd.LeaseTimeToLiveRequest,
  response: etcd.LeaseTimeToLiveResponse,
}
export const LeaseLeases: Rpc<etcd.LeaseLeasesRequest, etcd.LeaseLeasesResponse> = {
  method: 23,
  path: 'lease/leases',
  request: etcd.LeaseLeasesRequest,
  response: etcd.LeaseLeasesResponse,
}
export const LeaseRevoke: Rpc<etcd.LeaseRevokeRequest, etcd.LeaseRevokeResponse> = {
  method: 21,
  path: 'lease/revoke',
  request: etcd.LeaseRevokeRequest,
  response: etcd.LeaseRevokeResponse,
  writes: true,
}
export const Lock: Rpc<etcd.LockRequest, etcd.LockResponse> = {
  method: 30,
  path: 'lock/lock',
  request: etcd.LockRequest,
  response: etcd.LockResponse,
  waits: true,
}
export const Unlock: Rpc<etcd.UnlockRequest, etcd.UnlockResponse> = {
  method: 31,
  path: 'lock/unlock',
  request: etcd.UnlockRequest,
  response: etcd.UnlockResponse,
}
export const Campaign: Rpc<etcd.CampaignRequest, etcd.CampaignResponse> = {
  method: 32,
  path: 'election/campaign',
  request: etcd.CampaignRequest,
  response: etcd.CampaignResponse,
  waits: true,
}
export const Leader: Rpc<etcd.LeaderRequest, etcd.LeaderResponse> = {
  method: 34,
  path: 'election/leader',
  request: etcd.LeaderRequest,
  response: etcd.LeaderResponse,
}
export const Proclaim: Rpc<etcd.ProclaimRequest, etcd.ProclaimResponse> = {
  method: 33,
  path: 'election/proclaim',
  request: etcd.ProclaimRequest,
  response: etcd.ProclaimResponse,
  writes: true,
}
export const Observe: Rpc<etcd.LeaderRequest, etcd.LeaderResponse> = {
  method: 35,
  path: 'election/observe',
  request: etcd.LeaderRequest,
  response: etcd.LeaderResponse,
  waits: true,
}
export const Resign: Rpc<etcd.ResignRequest, etcd.ResignResponse> = {
  method: 36,
  path: 'election/resign',
  request: etcd.ResignRequest,
  response: etcd.ResignResponse,
}
export const MemberList: Rpc<etcd.MemberListRequest, etcd.MemberListResponse> = {
  method: 43,
  path: 'cluster/member/list',
  request: etcd.MemberListRequest,
  response: etcd.MemberListResponse,
}
export const MemberAdd: Rpc<etcd.MemberAddRequest, etcd.MemberAddResponse> = {
  method: 40,
  path: 'cluster/member/add',
  request: etcd.MemberAddRequest,
  response: etcd.MemberAddResponse,
  writes: true,
}
export const MemberUpdate: Rpc<etcd.MemberUpdateRequest, etcd.MemberUpdateResponse> = {
  method: 42,
  path: 'cluster/member/update',
  request: etcd.MemberUpdateRequest,
  response: etcd.MemberUpdateResponse,
  writes: true,
}
export const MemberPromote: Rpc<etcd.MemberPromoteRequest, etcd.MemberPromoteResponse> = {
  method: 44,
  path: 'cluster/member/promote',
  request: etcd.MemberPromoteRequest,
  response: etcd.MemberPromoteResponse,
  writes: true,
}
export const MemberRemove: Rpc<etcd.MemberRemoveRequest, etcd.MemberRemoveResponse> = {
  method: 41,
  path: 'cluster/member/remove',
  request: etcd.MemberRemoveRequest,
  response: etcd.MemberRemoveResponse,
  writes: true,
}
export const Settle: Rpc<etcd.SettleRequest, etcd.SettleResponse> = {
  method: 80,
  path: 'settle',
  request: etcd.SettleRequest,
  response: etcd.SettleResponse,
}
export const GetCacheLifetime: Rpc<etcd.GetCacheLifetimeRequest, etcd.CacheLifetimeResponse> = {
  method: 81,
  path: 'settle/lifetime/get',
  request: etcd.GetCacheLifetimeRequest,
  response: etcd.CacheLifetimeResponse,
}
export const SetCacheLifetime: Rpc<etcd.SetCacheLifetimeRequest, etcd.CacheLifetimeResponse> = {
  method: 82,
  path: 'settle/lifetime/set',
  request: etcd.SetCacheLifetimeRequest,
  response: etcd.CacheLifetimeResponse,
  writes: true,
  waits: true,
}
export const ApiKeyCreate: Rpc<etcd.ApiKeyCreateRequest, etcd.ApiKeyCreateResponse> = {
  method: 77,
  path: 'auth/apikey/create',
  request: etcd.ApiKeyCreateRequest,
  response: etcd.ApiKeyCreateResponse,
  writes: true,
}
export const ApiKeyList: Rpc<etcd.ApiKeyListRequest, etcd.ApiKeyListResponse> = {
  method: 78,
  path: 'auth/apikey/list',
  request: etcd.ApiKeyListRequest,
  response: etcd.ApiKeyListResponse,
}
export const ApiKeyRevoke: Rpc<etcd.ApiKeyRevokeRequest, etcd.ApiKeyRevokeResponse> = {
  method: 79,
  path: 'auth/apikey/revoke',
  request: etcd.ApiKeyRevokeRequest,
  response: etcd.ApiKeyRevokeResponse,
  writes: true,
}
export const UserAdd: Rpc<etcd.AuthUserAddRequest, etcd.AuthUserAddResponse> = {
  method: 64,
  path: 'auth/user/add',
  request: etcd.AuthUserAddRequest,
  response: etcd.AuthUserAddResponse,
  writes: true,
}
export const UserGet: Rpc<etcd.AuthUserGetRequest, etcd.AuthUserGetResponse> = {
  method: 65,
  path: 'auth/user/get',
  request: etcd.AuthUserGetRequest,
  response: etcd.AuthUserGetResponse,
}
export const UserList: Rpc<etcd.AuthUserListRequest, etcd.AuthUserListResponse> = {
  method: 66,
  path: 'auth/user/list',
  request: etcd.AuthUserListRequest,
  response: etcd.AuthUserListResponse,
}
export const UserChangePassword: Rpc<etcd.AuthUserChangePasswordRequest, etcd.AuthUserChangePasswordResponse> = {
  method: 68,
  path: 'auth/user/changepw',
  request: etcd.AuthUserChangePasswordRequest,
  response: etcd.AuthUserChangePasswordResponse,
  writes: true,
}
export const RoleAdd: Rpc<etcd.AuthRoleAddRequest, etcd.AuthRoleAddResponse> = {
  method: 71,
  path: 'auth/role/add',
  request: etcd.AuthRoleAddRequest,
  response: etcd.AuthRoleAddResponse,
  writes: true,
}
export const RoleGet: Rpc<etcd.AuthRoleGetRequest, etcd.AuthRoleGetResponse> = {
  method: 72,
  path: 'auth/role/get',
  request: etcd.AuthRoleGetRequest,
  response: etcd.AuthRoleGetResponse,
}
export const RoleList: Rpc<etcd.AuthRoleListRequest, etcd.AuthRoleListResponse> = {
  method: 73,
  path: 'auth/role/list',
  request: etcd.AuthRoleListRequest,
  response: etcd.AuthRoleListResponse,
}
export const RoleGrantPermission: Rpc<etcd.AuthRoleGrantPermissionRequest, etcd.AuthRoleGrantPermissionResponse> = {
  method: 75,
  path: 'auth/role/grant',
  request: etcd.AuthRoleGrantPermissionRequest,
  response: etcd.AuthRoleGrantPermissionResponse,
  writes: true,
}
export const RoleRevokePermission: Rpc<etcd.AuthRoleRevokePermissionRequest, etcd.AuthRoleRevokePermissionResponse> = {
  method: 76,
  path: 'auth/role/revoke',
  request: etcd.AuthRoleRevokePermissionRequest,
  response: etcd.AuthRoleRevokePermissionResponse,
  writes: true,
}
export const UserGrantRole: Rpc<etcd.AuthUserGrantRoleRequest, etcd.AuthUserGrantRoleResponse> = {
  method: 69,
  path: 'auth/user/grant',
  request: etcd.AuthUserGrantRoleRequest,
  response: etcd.AuthUserGrantRoleResponse,
  writes: true,
}
export const UserRevokeRole: Rpc<etcd.AuthUserRevokeRoleRequest, etcd.AuthUserRevokeRoleResponse> = {
  method: 70,
  path: 'auth/user/revoke',
  request: etcd.AuthUserRevokeRoleRequest,
  response: etcd.AuthUserRevokeRoleResponse,
  writes: true,
}
export const RoleDelete: Rpc<etcd.AuthRoleDeleteRequest, etcd.AuthRoleDeleteResponse> = {
  method: 74,
  path: 'auth/role/delete',
  request: etcd.AuthRoleDeleteRequest,
  response: etcd.AuthRoleDeleteResponse,
  writes: true,
}
export const UserDelete: Rpc<etcd.AuthUserDeleteRequest, etcd.AuthUserDeleteResponse> = {
  method: 67,
  path: 'auth/user/delete',
  request: etcd.AuthUserDeleteRequest,
  response: etcd.AuthUserDeleteResponse,
  writes: true,
}
export const AuthStatus: Rpc<etcd.AuthStatusRequest, etcd.AuthStatusResponse> = {
  method: 62,
  path: 'auth/status',
  request: etcd.AuthStatusRequest,
  response: etcd.AuthStatusResponse,
}
export const AuthEnable: Rpc<etcd.AuthEnableRequest, etcd.AuthEnableResponse> = {
  method: 60,
  path: 'auth/enable',
  request: etcd.AuthEnableRequest,
  response: etcd.AuthEnableResponse,
  writes: true,
}
export const Authenticate: Rpc<etcd.AuthenticateRequest, etcd.AuthenticateResponse> = {
  method: 63,
  path: 'auth/authenticate',
  request: etcd.AuthenticateRequest,
  response: etcd.AuthenticateResponse,
}
export const AuthDisable: Rpc<etcd.AuthDisableRequest, etcd.AuthDisableResponse> = {
  method: 61,
  path: 'auth/disable',
  request: etcd.AuthDisableRequest,
  response: etcd.AuthDisableResponse,
  writes: true,
}
export const Status: Rpc<etcd.StatusRequest, etcd.StatusResponse> = {
  method: 51,
  path: 'maintenance/status',
  request: etcd.StatusRequest,
  response: etcd.StatusResponse,
}
export const Alarm: Rpc<etcd.AlarmRequest, etcd.AlarmResponse> = {
  method: 50,
  path: 'maintenance/alarm',
  request: etcd.AlarmRequest,
  response: etcd.AlarmResponse,
  writes: true,
}
export const Hash: Rpc<etcd.HashRequest, etcd.HashResponse> = {
  method: 53,
  path: 'maintenance/hash',
  request: etcd.HashRequest,
  response: etcd.HashResponse,
}
export const HashKV: Rpc<etcd.HashKVRequest, etcd.HashKVResponse> = {
  method: 54,
  path: 'maintenance/hashkv',
  request: etcd.HashKVRequest,
  response: etcd.HashKVResponse,
}
export const Defragment: Rpc<etcd.DefragmentRequest, etcd.DefragmentResponse> = {
  method: 52,
  path: 'maintenance/defragment',
  request: etcd.DefragmentRequest,
  response: etcd.DefragmentResponse,
}
export const Downgrade: Rpc<etcd.DowngradeRequest, etcd.DowngradeResponse> = {
  method: 57,
  path: 'maintenance/downgrade',
  request: etcd.DowngradeRequest,
  response: etcd.DowngradeResponse,
  writes: true,
}
export const MoveLeader: Rpc<etcd.MoveLeaderRequest, etcd.MoveLeaderResponse> = {
  method: 56,
  path: 'maintenance/transfer-leadership',
  request: etcd.MoveLeaderRequest,
  response: etcd.MoveLeaderResponse,
}
export const Snapshot: Rpc<etcd.SnapshotRequest, etcd.SnapshotResponse> = {
  method: 55,
  path: 'maintenance/snapshot',
  request: etcd.SnapshotRequest,
  response: etcd.SnapshotResponse,
  waits: true,
}
