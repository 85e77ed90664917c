// Generated from src/proto/etcd.proto by `npm run proto`. Do not edit.
/** The name of a message of etcd's API. */
export type MessageName =
  | 'KeyValue'
  | 'ResponseHeader'
  | 'RangeRequest'
  | 'CachedCopy'
  | 'CacheStatus'
  | 'RangeResponse'
  | 'RangeStreamResponse'
  | 'PutRequest'
  | 'PutResponse'
  | 'DeleteRangeRequest'
  | 'DeleteRangeResponse'
  | 'RequestOp'
  | 'ResponseOp'
  | 'Compare'
  | 'TxnRequest'
  | 'TxnResponse'
  | 'CompactionRequest'
  | 'CompactionResponse'
  | 'Event'
  | 'WatchRequest'
  | 'WatchCreateRequest'
  | 'WatchCancelRequest'
  | 'WatchProgressRequest'
  | 'WatchResponse'
  | 'HistoryRequest'
  | 'RevisionChanges'
  | 'HistoryResponse'
  | 'RollbackRequest'
  | 'RollbackResponse'
  | 'LeaseGrantRequest'
  | 'LeaseGrantResponse'
  | 'LeaseRevokeRequest'
  | 'LeaseRevokeResponse'
  | 'LeaseKeepAliveRequest'
  | 'LeaseKeepAliveResponse'
  | 'LeaseTimeToLiveRequest'
  | 'LeaseTimeToLiveResponse'
  | 'LeaseLeasesRequest'
  | 'LeaseStatus'
  | 'LeaseLeasesResponse'
  | 'Member'
  | 'MemberAddRequest'
  | 'MemberAddResponse'
  | 'MemberRemoveRequest'
  | 'MemberRemoveResponse'
  | 'MemberUpdateRequest'
  | 'MemberUpdateResponse'
  | 'MemberListRequest'
  | 'MemberListResponse'
  | 'MemberPromoteRequest'
  | 'MemberPromoteResponse'
  | 'HashRequest'
  | 'HashKVRequest'
  | 'HashKVResponse'
  | 'HashResponse'
  | 'SnapshotRequest'
  | 'SnapshotResponse'
  | 'DefragmentRequest'
  | 'DefragmentResponse'
  | 'MoveLeaderRequest'
  | 'MoveLeaderResponse'
  | 'AlarmRequest'
  | 'AlarmMember'
  | 'AlarmResponse'
  | 'DowngradeRequest'
  | 'DowngradeResponse'
  | 'StatusRequest'
  | 'StatusResponse'
  | 'DowngradeInfo'
  | 'UserAddOptions'
  | 'Permission'
  | 'AuthEnableRequest'
  | 'AuthDisableRequest'
  | 'AuthStatusRequest'
  | 'AuthenticateRequest'
  | 'AuthUserAddRequest'
  | 'AuthUserGetRequest'
  | 'AuthUserDeleteRequest'
  | 'AuthUserChangePasswordRequest'
  | 'AuthUserGrantRoleRequest'
  | 'AuthUserRevokeRoleRequest'
  | 'AuthRoleAddRequest'
  | 'AuthRoleGetRequest'
  | 'AuthUserListRequest'
  | 'AuthRoleListRequest'
  | 'AuthRoleDeleteRequest'
  | 'AuthRoleGrantPermissionRequest'
  | 'AuthRoleRevokePermissionRequest'
  | 'AuthEnableResponse'
  | 'AuthDisableResponse'
  | 'AuthStatusResponse'
  | 'AuthenticateResponse'
  | 'AuthUserAddResponse'
  | 'AuthUserGetResponse'
  | 'AuthUserDeleteResponse'
  | 'AuthUserChangePasswordResponse'
  | 'AuthUserGrantRoleResponse'
  | 'AuthUserRevokeRoleResponse'
  | 'AuthRoleAddResponse'
  | 'AuthRoleGetResponse'
  | 'AuthRoleListResponse'
  | 'AuthUserListResponse'
  | 'AuthRoleDeleteResponse'
  | 'AuthRoleGrantPermissionResponse'
  | 'AuthRoleRevokePermissionResponse'
  | 'LockRequest'
  | 'LockResponse'
  | 'UnlockRequest'
  | 'UnlockResponse'
  | 'SettleRequest'
  | 'SettleMember'
  | 'SettleResponse'
  | 'GetCacheLifetimeRequest'
  | 'SetCacheLifetimeRequest'
  | 'CacheLifetimeResponse'
  | 'MemberForgetRequest'
  | 'MemberForgetResponse'
  | 'CampaignRequest'
  | 'CampaignResponse'
  | 'LeaderKey'
  | 'LeaderRequest'
  | 'LeaderResponse'
  | 'ResignRequest'
  | 'ResignResponse'
  | 'ProclaimRequest'
  | 'ProclaimResponse'

interface DeclaredField {
  readonly name: string
  readonly number: number
  readonly type: string
  readonly repeated?: boolean
  readonly oneof?: string
}

export const MESSAGES: Readonly<Record<MessageName, readonly DeclaredField[]>> = {
  KeyValue: [
    { name: 'key', number: 1, type: 'bytes' },
    { name: 'create_revision', number: 2, type: 'int64' },
    { name: 'mod_revision', number: 3, type: 'int64' },
    { name: 'version', number: 4, type: 'int64' },
    { name: 'value', number: 5, type: 'bytes' },
    { name: 'lease', number: 6, type: 'int64' },
  ],
  ResponseHeader: [
    { name: 'cluster_id', number: 1, type: 'uint64' },
    { name: 'member_id', number: 2, type: 'uint64' },
    { name: 'revision', number: 3, type: 'int64' },
    { name: 'raft_term', number: 4, type: 'uint64' },
  ],
  RangeRequest: [
    { name: 'key', number: 1, type: 'bytes' },
    { name: 'range_end', number: 2, type: 'bytes' },
    { name: 'limit', number: 3, type: 'int64' },
    { name: 'revision', number: 4, type: 'int64' },
    { name: 'sort_order', number: 5, type: 'SortOrder' },
    { name: 'sort_target', number: 6, type: 'SortTarget' },
    { name: 'serializable', number: 7, type: 'bool' },
    { name: 'keys_only', number: 8, type: 'bool' },
    { name: 'count_only', number: 9, type: 'bool' },
    { name: 'min_mod_revision', number: 10, type: 'int64' },
    { name: 'max_mod_revision', number: 11, type: 'int64' },
    { name: 'min_create_revision', number: 12, type: 'int64' },
    { name: 'max_create_revision', number: 13, type: 'int64' },
    { name: 'quorate_cache', number: 100, type: 'CachedCopy' },
  ],
  CachedCopy: [
    { name: 'cluster_id', number: 1, type: 'uint64' },
    { name: 'revision', number: 2, type: 'int64' },
    { name: 'count', number: 3, type: 'int64' },
  ],
  CacheStatus: [
    { name: 'lifetime_ms', number: 1, type: 'int64' },
    { name: 'unchanged', number: 2, type: 'bool' },
  ],
  RangeResponse: [
    { name: 'header', number: 1, type: 'ResponseHeader' },
    { name: 'kvs', number: 2, type: 'KeyValue', repeated: true },
    { name: 'more', number: 3, type: 'bool' },
    { name: 'count', number: 4, type: 'int64' },
    { name: 'quorate_cache', number: 100, type: 'CacheStatus' },
  ],
  RangeStreamResponse: [
    { name: 'range_response', number: 1, type: 'RangeResponse' },
  ],
  PutRequest: [
    { name: 'key', number: 1, type: 'bytes' },
    { name: 'value', number: 2, type: 'bytes' },
    { name: 'lease', number: 3, type: 'int64' },
    { name: 'prev_kv', number: 4, type: 'bool' },
    { name: 'ignore_value', number: 5, type: 'bool' },
    { name: 'ignore_lease', number: 6, type: 'bool' },
    { name: 'quorate_message', number: 110, type: 'string' },
  ],
  PutResponse: [
    { name: 'header', number: 1, type: 'ResponseHeader' },
    { name: 'prev_kv', number: 2, type: 'KeyValue' },
  ],
  DeleteRangeRequest: [
    { name: 'key', number: 1, type: 'bytes' },
    { name: 'range_end', number: 2, type: 'bytes' },
    { name: 'prev_kv', number: 3, type: 'bool' },
    { name: 'quorate_message', number: 110, type: 'string' },
  ],
  DeleteRangeResponse: [
    { name: 'header', number: 1, type: 'ResponseHeader' },
    { name: 'deleted', number: 2, type: 'int64' },
    { name: 'prev_kvs', number: 3, type: 'KeyValue', repeated: true },
  ],
  RequestOp: [
    { name: 'request_range', number: 1, type: 'RangeRequest', oneof: 'request' },
    { name: 'request_put', number: 2, type: 'PutRequest', oneof: 'request' },
    { name: 'request_delete_range', number: 3, type: 'DeleteRangeRequest', oneof: 'request' },
    { name: 'request_txn', number: 4, type: 'TxnRequest', oneof: 'request' },
  ],
  ResponseOp: [
    { name: 'response_range', number: 1, type: 'RangeResponse', oneof: 'response' },
    { name: 'response_put', number: 2, type: 'PutResponse', oneof: 'response' },
    { name: 'response_delete_range', number: 3, type: 'DeleteRangeResponse', oneof: 'response' },
    { name: 'response_txn', number: 4, type: 'TxnResponse', oneof: 'response' },
  ],
  Compare: [
    { name: 'result', number: 1, type: 'CompareResult' },
    { name: 'target', number: 2, type: 'CompareTarget' },
    { name: 'key', number: 3, type: 'bytes' },
    { name: 'version', number: 4, type: 'int64', oneof: 'target_union' },
    { name: 'create_revision', number: 5, type: 'int64', oneof: 'target_union' },
    { name: 'mod_revision', number: 6, type: 'int64', oneof: 'target_union' },
    { name: 'value', number: 7, type: 'bytes', oneof: 'target_union' },
    { name: 'lease', number: 8, type: 'int64', oneof: 'target_union' },
    { name: 'range_end', number: 64, type: 'bytes' },
  ],
  TxnRequest: [
    { name: 'compare', number: 1, type: 'Compare', repeated: true },
    { name: 'success', number: 2, type: 'RequestOp', repeated: true },
    { name: 'failure', number: 3, type: 'RequestOp', repeated: true },
    { name: 'quorate_message', number: 110, type: 'string' },
  ],
  TxnResponse: [
    { name: 'header', number: 1, type: 'ResponseHeader' },
    { name: 'succeeded', number: 2, type: 'bool' },
    { name: 'responses', number: 3, type: 'ResponseOp', repeated: true },
  ],
  CompactionRequest: [
    { name: 'revision', number: 1, type: 'int64' },
    { name: 'physical', number: 2, type: 'bool' },
  ],
  CompactionResponse: [
    { name: 'header', number: 1, type: 'ResponseHeader' },
  ],
  Event: [
    { name: 'type', number: 1, type: 'EventType' },
    { name: 'kv', number: 2, type: 'KeyValue' },
    { name: 'prev_kv', number: 3, type: 'KeyValue' },
  ],
  WatchRequest: [
    { name: 'create_request', number: 1, type: 'WatchCreateRequest', oneof: 'request_union' },
    { name: 'cancel_request', number: 2, type: 'WatchCancelRequest', oneof: 'request_union' },
    { name: 'progress_request', number: 3, type: 'WatchProgressRequest', oneof: 'request_union' },
  ],
  WatchCreateRequest: [
    { name: 'key', number: 1, type: 'bytes' },
    { name: 'range_end', number: 2, type: 'bytes' },
    { name: 'start_revision', number: 3, type: 'int64' },
    { name: 'progress_notify', number: 4, type: 'bool' },
    { name: 'filters', number: 5, type: 'FilterType', repeated: true },
    { name: 'prev_kv', number: 6, type: 'bool' },
    { name: 'watch_id', number: 7, type: 'int64' },
    { name: 'fragment', number: 8, type: 'bool' },
  ],
  WatchCancelRequest: [
    { name: 'watch_id', number: 1, type: 'int64' },
  ],
  WatchProgressRequest: [
  ],
  WatchResponse: [
    { name: 'header', number: 1, type: 'ResponseHeader' },
    { name: 'watch_id', number: 2, type: 'int64' },
    { name: 'created', number: 3, type: 'bool' },
    { name: 'canceled', number: 4, type: 'bool' },
    { name: 'compact_revision', number: 5, type: 'int64' },
    { name: 'cancel_reason', number: 6, type: 'string' },
    { name: 'fragment', number: 7, type: 'bool' },
    { name: 'events', number: 11, type: 'Event', repeated: true },
  ],
  HistoryRequest: [
    { name: 'key', number: 1, type: 'bytes' },
    { name: 'range_end', number: 2, type: 'bytes' },
    { name: 'max_revision', number: 3, type: 'int64' },
    { name: 'limit', number: 4, type: 'int64' },
    { name: 'keys_only', number: 5, type: 'bool' },
  ],
  RevisionChanges: [
    { name: 'revision', number: 1, type: 'int64' },
    { name: 'time', number: 2, type: 'int64' },
    { name: 'user', number: 3, type: 'string' },
    { name: 'message', number: 4, type: 'string' },
    { name: 'cause', number: 5, type: 'Cause' },
    { name: 'restored_revision', number: 6, type: 'int64' },
    { name: 'events', number: 7, type: 'Event', repeated: true },
    { name: 'truncated', number: 8, type: 'bool' },
  ],
  HistoryResponse: [
    { name: 'header', number: 1, type: 'ResponseHeader' },
    { name: 'revisions', number: 2, type: 'RevisionChanges', repeated: true },
    { name: 'next_revision', number: 3, type: 'int64' },
    { name: 'compact_revision', number: 4, type: 'int64' },
  ],
  RollbackRequest: [
    { name: 'key', number: 1, type: 'bytes' },
    { name: 'range_end', number: 2, type: 'bytes' },
    { name: 'revision', number: 3, type: 'int64' },
    { name: 'message', number: 4, type: 'string' },
    { name: 'dry_run', number: 5, type: 'bool' },
    { name: 'if_unchanged_since', number: 6, type: 'int64' },
  ],
  RollbackResponse: [
    { name: 'header', number: 1, type: 'ResponseHeader' },
    { name: 'changed', number: 2, type: 'bool' },
    { name: 'events', number: 3, type: 'Event', repeated: true },
    { name: 'skipped', number: 4, type: 'bytes', repeated: true },
  ],
  LeaseGrantRequest: [
    { name: 'TTL', number: 1, type: 'int64' },
    { name: 'ID', number: 2, type: 'int64' },
  ],
  LeaseGrantResponse: [
    { name: 'header', number: 1, type: 'ResponseHeader' },
    { name: 'ID', number: 2, type: 'int64' },
    { name: 'TTL', number: 3, type: 'int64' },
    { name: 'error', number: 4, type: 'string' },
  ],
  LeaseRevokeRequest: [
    { name: 'ID', number: 1, type: 'int64' },
  ],
  LeaseRevokeResponse: [
    { name: 'header', number: 1, type: 'ResponseHeader' },
  ],
  LeaseKeepAliveRequest: [
    { name: 'ID', number: 1, type: 'int64' },
  ],
  LeaseKeepAliveResponse: [
    { name: 'header', number: 1, type: 'ResponseHeader' },
    { name: 'ID', number: 2, type: 'int64' },
    { name: 'TTL', number: 3, type: 'int64' },
  ],
  LeaseTimeToLiveRequest: [
    { name: 'ID', number: 1, type: 'int64' },
    { name: 'keys', number: 2, type: 'bool' },
  ],
  LeaseTimeToLiveResponse: [
    { name: 'header', number: 1, type: 'ResponseHeader' },
    { name: 'ID', number: 2, type: 'int64' },
    { name: 'TTL', number: 3, type: 'int64' },
    { name: 'grantedTTL', number: 4, type: 'int64' },
    { name: 'keys', number: 5, type: 'bytes', repeated: true },
  ],
  LeaseLeasesRequest: [
  ],
  LeaseStatus: [
    { name: 'ID', number: 1, type: 'int64' },
  ],
  LeaseLeasesResponse: [
    { name: 'header', number: 1, type: 'ResponseHeader' },
    { name: 'leases', number: 2, type: 'LeaseStatus', repeated: true },
  ],
  Member: [
    { name: 'ID', number: 1, type: 'uint64' },
    { name: 'name', number: 2, type: 'string' },
    { name: 'peerURLs', number: 3, type: 'string', repeated: true },
    { name: 'clientURLs', number: 4, type: 'string', repeated: true },
    { name: 'isLearner', number: 5, type: 'bool' },
  ],
  MemberAddRequest: [
    { name: 'peerURLs', number: 1, type: 'string', repeated: true },
    { name: 'isLearner', number: 2, type: 'bool' },
  ],
  MemberAddResponse: [
    { name: 'header', number: 1, type: 'ResponseHeader' },
    { name: 'member', number: 2, type: 'Member' },
    { name: 'members', number: 3, type: 'Member', repeated: true },
  ],
  MemberRemoveRequest: [
    { name: 'ID', number: 1, type: 'uint64' },
  ],
  MemberRemoveResponse: [
    { name: 'header', number: 1, type: 'ResponseHeader' },
    { name: 'members', number: 2, type: 'Member', repeated: true },
  ],
  MemberUpdateRequest: [
    { name: 'ID', number: 1, type: 'uint64' },
    { name: 'peerURLs', number: 2, type: 'string', repeated: true },
  ],
  MemberUpdateResponse: [
    { name: 'header', number: 1, type: 'ResponseHeader' },
    { name: 'members', number: 2, type: 'Member', repeated: true },
  ],
  MemberListRequest: [
    { name: 'linearizable', number: 1, type: 'bool' },
  ],
  MemberListResponse: [
    { name: 'header', number: 1, type: 'ResponseHeader' },
    { name: 'members', number: 2, type: 'Member', repeated: true },
  ],
  MemberPromoteRequest: [
    { name: 'ID', number: 1, type: 'uint64' },
  ],
  MemberPromoteResponse: [
    { name: 'header', number: 1, type: 'ResponseHeader' },
    { name: 'members', number: 2, type: 'Member', repeated: true },
  ],
  HashRequest: [
  ],
  HashKVRequest: [
    { name: 'revision', number: 1, type: 'int64' },
  ],
  HashKVResponse: [
    { name: 'header', number: 1, type: 'ResponseHeader' },
    { name: 'hash', number: 2, type: 'uint32' },
    { name: 'compact_revision', number: 3, type: 'int64' },
    { name: 'hash_revision', number: 4, type: 'int64' },
  ],
  HashResponse: [
    { name: 'header', number: 1, type: 'ResponseHeader' },
    { name: 'hash', number: 2, type: 'uint32' },
  ],
  SnapshotRequest: [
  ],
  SnapshotResponse: [
    { name: 'header', number: 1, type: 'ResponseHeader' },
    { name: 'remaining_bytes', number: 2, type: 'uint64' },
    { name: 'blob', number: 3, type: 'bytes' },
    { name: 'version', number: 4, type: 'string' },
  ],
  DefragmentRequest: [
  ],
  DefragmentResponse: [
    { name: 'header', number: 1, type: 'ResponseHeader' },
  ],
  MoveLeaderRequest: [
    { name: 'targetID', number: 1, type: 'uint64' },
  ],
  MoveLeaderResponse: [
    { name: 'header', number: 1, type: 'ResponseHeader' },
  ],
  AlarmRequest: [
    { name: 'action', number: 1, type: 'AlarmAction' },
    { name: 'memberID', number: 2, type: 'uint64' },
    { name: 'alarm', number: 3, type: 'AlarmType' },
  ],
  AlarmMember: [
    { name: 'memberID', number: 1, type: 'uint64' },
    { name: 'alarm', number: 2, type: 'AlarmType' },
  ],
  AlarmResponse: [
    { name: 'header', number: 1, type: 'ResponseHeader' },
    { name: 'alarms', number: 2, type: 'AlarmMember', repeated: true },
  ],
  DowngradeRequest: [
    { name: 'action', number: 1, type: 'DowngradeAction' },
    { name: 'version', number: 2, type: 'string' },
  ],
  DowngradeResponse: [
    { name: 'header', number: 1, type: 'ResponseHeader' },
    { name: 'version', number: 2, type: 'string' },
  ],
  StatusRequest: [
  ],
  StatusResponse: [
    { name: 'header', number: 1, type: 'ResponseHeader' },
    { name: 'version', number: 2, type: 'string' },
    { name: 'dbSize', number: 3, type: 'int64' },
    { name: 'leader', number: 4, type: 'uint64' },
    { name: 'raftIndex', number: 5, type: 'uint64' },
    { name: 'raftTerm', number: 6, type: 'uint64' },
    { name: 'raftAppliedIndex', number: 7, type: 'uint64' },
    { name: 'errors', number: 8, type: 'string', repeated: true },
    { name: 'dbSizeInUse', number: 9, type: 'int64' },
    { name: 'isLearner', number: 10, type: 'bool' },
    { name: 'storageVersion', number: 11, type: 'string' },
    { name: 'dbSizeQuota', number: 12, type: 'int64' },
    { name: 'downgradeInfo', number: 13, type: 'DowngradeInfo' },
  ],
  DowngradeInfo: [
    { name: 'enabled', number: 1, type: 'bool' },
    { name: 'targetVersion', number: 2, type: 'string' },
  ],
  UserAddOptions: [
    { name: 'no_password', number: 1, type: 'bool' },
  ],
  Permission: [
    { name: 'permType', number: 1, type: 'Type' },
    { name: 'key', number: 2, type: 'bytes' },
    { name: 'range_end', number: 3, type: 'bytes' },
  ],
  AuthEnableRequest: [
  ],
  AuthDisableRequest: [
  ],
  AuthStatusRequest: [
  ],
  AuthenticateRequest: [
    { name: 'name', number: 1, type: 'string' },
    { name: 'password', number: 2, type: 'string' },
  ],
  AuthUserAddRequest: [
    { name: 'name', number: 1, type: 'string' },
    { name: 'password', number: 2, type: 'string' },
    { name: 'options', number: 3, type: 'UserAddOptions' },
    { name: 'hashedPassword', number: 4, type: 'string' },
  ],
  AuthUserGetRequest: [
    { name: 'name', number: 1, type: 'string' },
  ],
  AuthUserDeleteRequest: [
    { name: 'name', number: 1, type: 'string' },
  ],
  AuthUserChangePasswordRequest: [
    { name: 'name', number: 1, type: 'string' },
    { name: 'password', number: 2, type: 'string' },
    { name: 'hashedPassword', number: 3, type: 'string' },
  ],
  AuthUserGrantRoleRequest: [
    { name: 'user', number: 1, type: 'string' },
    { name: 'role', number: 2, type: 'string' },
  ],
  AuthUserRevokeRoleRequest: [
    { name: 'name', number: 1, type: 'string' },
    { name: 'role', number: 2, type: 'string' },
  ],
  AuthRoleAddRequest: [
    { name: 'name', number: 1, type: 'string' },
  ],
  AuthRoleGetRequest: [
    { name: 'role', number: 1, type: 'string' },
  ],
  AuthUserListRequest: [
  ],
  AuthRoleListRequest: [
  ],
  AuthRoleDeleteRequest: [
    { name: 'role', number: 1, type: 'string' },
  ],
  AuthRoleGrantPermissionRequest: [
    { name: 'name', number: 1, type: 'string' },
    { name: 'perm', number: 2, type: 'Permission' },
  ],
  AuthRoleRevokePermissionRequest: [
    { name: 'role', number: 1, type: 'string' },
    { name: 'key', number: 2, type: 'bytes' },
    { name: 'range_end', number: 3, type: 'bytes' },
  ],
  AuthEnableResponse: [
    { name: 'header', number: 1, type: 'ResponseHeader' },
  ],
  AuthDisableResponse: [
    { name: 'header', number: 1, type: 'ResponseHeader' },
  ],
  AuthStatusResponse: [
    { name: 'header', number: 1, type: 'ResponseHeader' },
    { name: 'enabled', number: 2, type: 'bool' },
    { name: 'authRevision', number: 3, type: 'uint64' },
  ],
  AuthenticateResponse: [
    { name: 'header', number: 1, type: 'ResponseHeader' },
    { name: 'token', number: 2, type: 'string' },
  ],
  AuthUserAddResponse: [
    { name: 'header', number: 1, type: 'ResponseHeader' },
  ],
  AuthUserGetResponse: [
    { name: 'header', number: 1, type: 'ResponseHeader' },
    { name: 'roles', number: 2, type: 'string', repeated: true },
  ],
  AuthUserDeleteResponse: [
    { name: 'header', number: 1, type: 'ResponseHeader' },
  ],
  AuthUserChangePasswordResponse: [
    { name: 'header', number: 1, type: 'ResponseHeader' },
  ],
  AuthUserGrantRoleResponse: [
    { name: 'header', number: 1, type: 'ResponseHeader' },
  ],
  AuthUserRevokeRoleResponse: [
    { name: 'header', number: 1, type: 'ResponseHeader' },
  ],
  AuthRoleAddResponse: [
    { name: 'header', number: 1, type: 'ResponseHeader' },
  ],
  AuthRoleGetResponse: [
    { name: 'header', number: 1, type: 'ResponseHeader' },
    { name: 'perm', number: 2, type: 'Permission', repeated: true },
  ],
  AuthRoleListResponse: [
    { name: 'header', number: 1, type: 'ResponseHeader' },
    { name: 'roles', number: 2, type: 'string', repeated: true },
  ],
  AuthUserListResponse: [
    { name: 'header', number: 1, type: 'ResponseHeader' },
    { name: 'users', number: 2, type: 'string', repeated: true },
  ],
  AuthRoleDeleteResponse: [
    { name: 'header', number: 1, type: 'ResponseHeader' },
  ],
  AuthRoleGrantPermissionResponse: [
    { name: 'header', number: 1, type: 'ResponseHeader' },
  ],
  AuthRoleRevokePermissionResponse: [
    { name: 'header', number: 1, type: 'ResponseHeader' },
  ],
  LockRequest: [
    { name: 'name', number: 1, type: 'bytes' },
    { name: 'lease', number: 2, type: 'int64' },
  ],
  LockResponse: [
    { name: 'header', number: 1, type: 'ResponseHeader' },
    { name: 'key', number: 2, type: 'bytes' },
  ],
  UnlockRequest: [
    { name: 'key', number: 1, type: 'bytes' },
  ],
  UnlockResponse: [
    { name: 'header', number: 1, type: 'ResponseHeader' },
  ],
  SettleRequest: [
    { name: 'revision', number: 1, type: 'int64' },
    { name: 'cluster_id', number: 2, type: 'uint64' },
    { name: 'timeout_ms', number: 3, type: 'uint32' },
    { name: 'allow_partial', number: 4, type: 'bool' },
  ],
  SettleMember: [
    { name: 'ID', number: 1, type: 'uint64' },
    { name: 'name', number: 2, type: 'string' },
    { name: 'region', number: 3, type: 'string' },
    { name: 'reached', number: 4, type: 'bool' },
    { name: 'removed', number: 5, type: 'bool' },
  ],
  SettleResponse: [
    { name: 'header', number: 1, type: 'ResponseHeader' },
    { name: 'complete', number: 2, type: 'bool' },
    { name: 'wait_ms', number: 3, type: 'uint32' },
    { name: 'members', number: 4, type: 'SettleMember', repeated: true },
    { name: 'problem', number: 5, type: 'string' },
  ],
  GetCacheLifetimeRequest: [
  ],
  SetCacheLifetimeRequest: [
    { name: 'lifetime_ms', number: 1, type: 'uint32', oneof: 'lifetime' },
  ],
  CacheLifetimeResponse: [
    { name: 'header', number: 1, type: 'ResponseHeader' },
    { name: 'lifetime_ms', number: 2, type: 'uint32' },
    { name: 'wait_ms', number: 3, type: 'uint32' },
    { name: 'version', number: 4, type: 'uint64' },
  ],
  MemberForgetRequest: [
    { name: 'ID', number: 1, type: 'uint64' },
  ],
  MemberForgetResponse: [
    { name: 'header', number: 1, type: 'ResponseHeader' },
  ],
  CampaignRequest: [
    { name: 'name', number: 1, type: 'bytes' },
    { name: 'lease', number: 2, type: 'int64' },
    { name: 'value', number: 3, type: 'bytes' },
  ],
  CampaignResponse: [
    { name: 'header', number: 1, type: 'ResponseHeader' },
    { name: 'leader', number: 2, type: 'LeaderKey' },
  ],
  LeaderKey: [
    { name: 'name', number: 1, type: 'bytes' },
    { name: 'key', number: 2, type: 'bytes' },
    { name: 'rev', number: 3, type: 'int64' },
    { name: 'lease', number: 4, type: 'int64' },
  ],
  LeaderRequest: [
    { name: 'name', number: 1, type: 'bytes' },
  ],
  LeaderResponse: [
    { name: 'header', number: 1, type: 'ResponseHeader' },
    { name: 'kv', number: 2, type: 'KeyValue' },
  ],
  ResignRequest: [
    { name: 'leader', number: 1, type: 'LeaderKey' },
  ],
  ResignResponse: [
    { name: 'header', number: 1, type: 'ResponseHeader' },
  ],
  ProclaimRequest: [
    { name: 'leader', number: 1, type: 'LeaderKey' },
    { name: 'value', number: 2, type: 'bytes' },
  ],
  ProclaimResponse: [
    { name: 'header', number: 1, type: 'ResponseHeader' },
  ],
}

/** The names of each enum's values, indexed by number. */
export const ENUMS: Readonly<Record<string, readonly string[]>> = {
  AlarmType: [ 'NONE', 'NOSPACE', 'CORRUPT' ],
  SortOrder: [ 'NONE', 'ASCEND', 'DESCEND' ],
  SortTarget: [ 'KEY', 'VERSION', 'CREATE', 'MOD', 'VALUE' ],
  CompareResult: [ 'EQUAL', 'GREATER', 'LESS', 'NOT_EQUAL' ],
  CompareTarget: [ 'VERSION', 'CREATE', 'MOD', 'VALUE', 'LEASE' ],
  EventType: [ 'PUT', 'DELETE' ],
  FilterType: [ 'NOPUT', 'NODELETE' ],
  Cause: [ 'REQUEST', 'LEASE_REVOKED', 'LEASE_EXPIRED', 'ROLLBACK' ],
  AlarmAction: [ 'GET', 'ACTIVATE', 'DEACTIVATE' ],
  DowngradeAction: [ 'VALIDATE', 'ENABLE', 'CANCEL' ],
  Type: [ 'READ', 'WRITE', 'READWRITE' ],
}
