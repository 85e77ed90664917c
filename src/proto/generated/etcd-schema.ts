// Generated from src/proto/{etcd,snapshot}.proto by `npm run generate`. Do not edit.
/** etcd's messages, as `decode` in etcd/codec.ts returns them. */
export interface Messages {
  KeyValue: {
    readonly key: Uint8Array
    readonly createRevision: bigint
    readonly modRevision: bigint
    readonly version: bigint
    readonly value: Uint8Array
    readonly lease: bigint
  }
  ResponseHeader: {
    readonly clusterId: bigint
    readonly memberId: bigint
    readonly revision: bigint
    readonly raftTerm: bigint
  }
  RangeRequest: {
    readonly key: Uint8Array
    readonly rangeEnd: Uint8Array
    readonly limit: bigint
    readonly revision: bigint
    readonly sortOrder: number
    readonly sortTarget: number
    readonly serializable: boolean
    readonly keysOnly: boolean
    readonly countOnly: boolean
    readonly minModRevision: bigint
    readonly maxModRevision: bigint
    readonly minCreateRevision: bigint
    readonly maxCreateRevision: bigint
    readonly quorateCache?: Messages['CachedCopy']
    readonly quorateNoCount: boolean
    readonly quoratePassive: boolean
  }
  CachedCopy: {
    readonly clusterId: bigint
    readonly revision: bigint
    readonly count: bigint
  }
  CacheStatus: {
    readonly lifetimeMs: bigint
    readonly unchanged: boolean
    readonly stale: boolean
  }
  RangeResponse: {
    readonly header?: Messages['ResponseHeader']
    readonly kvs: readonly Messages['KeyValue'][]
    readonly more: boolean
    readonly count: bigint
    readonly quorateCache?: Messages['CacheStatus']
  }
  RangeStreamResponse: {
    readonly rangeResponse?: Messages['RangeResponse']
  }
  PutRequest: {
    readonly key: Uint8Array
    readonly value: Uint8Array
    readonly lease: bigint
    readonly prevKv: boolean
    readonly ignoreValue: boolean
    readonly ignoreLease: boolean
    readonly quorateMessage: string
    readonly quoratePassive: boolean
  }
  PutResponse: {
    readonly header?: Messages['ResponseHeader']
    readonly prevKv?: Messages['KeyValue']
  }
  DeleteRangeRequest: {
    readonly key: Uint8Array
    readonly rangeEnd: Uint8Array
    readonly prevKv: boolean
    readonly quorateMessage: string
    readonly quoratePassive: boolean
  }
  DeleteRangeResponse: {
    readonly header?: Messages['ResponseHeader']
    readonly deleted: bigint
    readonly prevKvs: readonly Messages['KeyValue'][]
  }
  IncrementRequest: {
    readonly key: Uint8Array
    readonly by?: bigint
    readonly min?: bigint
    readonly max?: bigint
    readonly ttl: bigint
  }
  IncrementResponse: {
    readonly header?: Messages['ResponseHeader']
    readonly value: bigint
  }
  RequestOp: {
    readonly requestRange?: Messages['RangeRequest']
    readonly requestPut?: Messages['PutRequest']
    readonly requestDeleteRange?: Messages['DeleteRangeRequest']
    readonly requestTxn?: Messages['TxnRequest']
    readonly quorateIncrement?: Messages['IncrementRequest']
  }
  ResponseOp: {
    readonly responseRange?: Messages['RangeResponse']
    readonly responsePut?: Messages['PutResponse']
    readonly responseDeleteRange?: Messages['DeleteRangeResponse']
    readonly responseTxn?: Messages['TxnResponse']
    readonly quorateIncrement?: Messages['IncrementResponse']
  }
  Compare: {
    readonly result: number
    readonly target: number
    readonly key: Uint8Array
    readonly version?: bigint
    readonly createRevision?: bigint
    readonly modRevision?: bigint
    readonly value?: Uint8Array
    readonly lease?: bigint
    readonly rangeEnd: Uint8Array
  }
  TxnRequest: {
    readonly compare: readonly Messages['Compare'][]
    readonly success: readonly Messages['RequestOp'][]
    readonly failure: readonly Messages['RequestOp'][]
    readonly quorateMessage: string
    readonly quoratePassive: boolean
  }
  TxnResponse: {
    readonly header?: Messages['ResponseHeader']
    readonly succeeded: boolean
    readonly responses: readonly Messages['ResponseOp'][]
  }
  CompactionRequest: {
    readonly revision: bigint
    readonly physical: boolean
  }
  CompactionResponse: {
    readonly header?: Messages['ResponseHeader']
  }
  Event: {
    readonly type: number
    readonly kv?: Messages['KeyValue']
    readonly prevKv?: Messages['KeyValue']
  }
  WatchRequest: {
    readonly createRequest?: Messages['WatchCreateRequest']
    readonly cancelRequest?: Messages['WatchCancelRequest']
    readonly progressRequest?: Messages['WatchProgressRequest']
  }
  WatchCreateRequest: {
    readonly key: Uint8Array
    readonly rangeEnd: Uint8Array
    readonly startRevision: bigint
    readonly progressNotify: boolean
    readonly filters: readonly number[]
    readonly prevKv: boolean
    readonly watchId: bigint
    readonly fragment: boolean
  }
  WatchCancelRequest: {
    readonly watchId: bigint
  }
  WatchProgressRequest: {
  }
  WatchResponse: {
    readonly header?: Messages['ResponseHeader']
    readonly watchId: bigint
    readonly created: boolean
    readonly canceled: boolean
    readonly compactRevision: bigint
    readonly cancelReason: string
    readonly fragment: boolean
    readonly events: readonly Messages['Event'][]
  }
  GetSchemaRequest: {
    readonly prefix: Uint8Array
  }
  GetSchemaResponse: {
    readonly header?: Messages['ResponseHeader']
    readonly schema: Uint8Array
    readonly modRevision: bigint
    readonly prefixes: readonly Uint8Array[]
    readonly more: boolean
  }
  HistoryRequest: {
    readonly key: Uint8Array
    readonly rangeEnd: Uint8Array
    readonly maxRevision: bigint
    readonly limit: bigint
    readonly keysOnly: boolean
  }
  RevisionChanges: {
    readonly revision: bigint
    readonly time: bigint
    readonly user: string
    readonly message: string
    readonly cause: number
    readonly restoredRevision: bigint
    readonly events: readonly Messages['Event'][]
    readonly truncated: boolean
  }
  HistoryResponse: {
    readonly header?: Messages['ResponseHeader']
    readonly revisions: readonly Messages['RevisionChanges'][]
    readonly nextRevision: bigint
    readonly compactRevision: bigint
  }
  RollbackRequest: {
    readonly key: Uint8Array
    readonly rangeEnd: Uint8Array
    readonly revision: bigint
    readonly message: string
    readonly dryRun: boolean
    readonly ifUnchangedSince: bigint
  }
  RollbackResponse: {
    readonly header?: Messages['ResponseHeader']
    readonly changed: boolean
    readonly events: readonly Messages['Event'][]
    readonly skipped: readonly Uint8Array[]
  }
  LeaseGrantRequest: {
    readonly TTL: bigint
    readonly ID: bigint
    readonly quorateFixed: boolean
  }
  LeaseGrantResponse: {
    readonly header?: Messages['ResponseHeader']
    readonly ID: bigint
    readonly TTL: bigint
    readonly error: string
  }
  LeaseRevokeRequest: {
    readonly ID: bigint
  }
  LeaseRevokeResponse: {
    readonly header?: Messages['ResponseHeader']
  }
  LeaseKeepAliveRequest: {
    readonly ID: bigint
  }
  LeaseKeepAliveResponse: {
    readonly header?: Messages['ResponseHeader']
    readonly ID: bigint
    readonly TTL: bigint
  }
  LeaseTimeToLiveRequest: {
    readonly ID: bigint
    readonly keys: boolean
  }
  LeaseTimeToLiveResponse: {
    readonly header?: Messages['ResponseHeader']
    readonly ID: bigint
    readonly TTL: bigint
    readonly grantedTTL: bigint
    readonly keys: readonly Uint8Array[]
  }
  LeaseLeasesRequest: {
  }
  LeaseStatus: {
    readonly ID: bigint
  }
  LeaseLeasesResponse: {
    readonly header?: Messages['ResponseHeader']
    readonly leases: readonly Messages['LeaseStatus'][]
  }
  Member: {
    readonly ID: bigint
    readonly name: string
    readonly peerURLs: readonly string[]
    readonly clientURLs: readonly string[]
    readonly isLearner: boolean
  }
  MemberAddRequest: {
    readonly peerURLs: readonly string[]
    readonly isLearner: boolean
  }
  MemberAddResponse: {
    readonly header?: Messages['ResponseHeader']
    readonly member?: Messages['Member']
    readonly members: readonly Messages['Member'][]
  }
  MemberRemoveRequest: {
    readonly ID: bigint
  }
  MemberRemoveResponse: {
    readonly header?: Messages['ResponseHeader']
    readonly members: readonly Messages['Member'][]
  }
  MemberUpdateRequest: {
    readonly ID: bigint
    readonly peerURLs: readonly string[]
  }
  MemberUpdateResponse: {
    readonly header?: Messages['ResponseHeader']
    readonly members: readonly Messages['Member'][]
  }
  MemberListRequest: {
    readonly linearizable: boolean
  }
  MemberListResponse: {
    readonly header?: Messages['ResponseHeader']
    readonly members: readonly Messages['Member'][]
  }
  MemberPromoteRequest: {
    readonly ID: bigint
  }
  MemberPromoteResponse: {
    readonly header?: Messages['ResponseHeader']
    readonly members: readonly Messages['Member'][]
  }
  HashRequest: {
  }
  HashKVRequest: {
    readonly revision: bigint
  }
  HashKVResponse: {
    readonly header?: Messages['ResponseHeader']
    readonly hash: number
    readonly compactRevision: bigint
    readonly hashRevision: bigint
  }
  HashResponse: {
    readonly header?: Messages['ResponseHeader']
    readonly hash: number
  }
  SnapshotRequest: {
  }
  SnapshotResponse: {
    readonly header?: Messages['ResponseHeader']
    readonly remainingBytes: bigint
    readonly blob: Uint8Array
    readonly version: string
  }
  DefragmentRequest: {
  }
  DefragmentResponse: {
    readonly header?: Messages['ResponseHeader']
  }
  MoveLeaderRequest: {
    readonly targetID: bigint
  }
  MoveLeaderResponse: {
    readonly header?: Messages['ResponseHeader']
  }
  AlarmRequest: {
    readonly action: number
    readonly memberID: bigint
    readonly alarm: number
  }
  AlarmMember: {
    readonly memberID: bigint
    readonly alarm: number
  }
  AlarmResponse: {
    readonly header?: Messages['ResponseHeader']
    readonly alarms: readonly Messages['AlarmMember'][]
  }
  DowngradeRequest: {
    readonly action: number
    readonly version: string
  }
  DowngradeResponse: {
    readonly header?: Messages['ResponseHeader']
    readonly version: string
  }
  StatusRequest: {
  }
  StatusResponse: {
    readonly header?: Messages['ResponseHeader']
    readonly version: string
    readonly dbSize: bigint
    readonly leader: bigint
    readonly raftIndex: bigint
    readonly raftTerm: bigint
    readonly raftAppliedIndex: bigint
    readonly errors: readonly string[]
    readonly dbSizeInUse: bigint
    readonly isLearner: boolean
    readonly storageVersion: string
    readonly dbSizeQuota: bigint
    readonly downgradeInfo?: Messages['DowngradeInfo']
  }
  DowngradeInfo: {
    readonly enabled: boolean
    readonly targetVersion: string
  }
  UserAddOptions: {
    readonly noPassword: boolean
  }
  Permission: {
    readonly permType: number
    readonly key: Uint8Array
    readonly rangeEnd: Uint8Array
  }
  AuthEnableRequest: {
  }
  AuthDisableRequest: {
  }
  AuthStatusRequest: {
  }
  AuthenticateRequest: {
    readonly name: string
    readonly password: string
  }
  AuthUserAddRequest: {
    readonly name: string
    readonly password: string
    readonly options?: Messages['UserAddOptions']
    readonly hashedPassword: string
  }
  AuthUserGetRequest: {
    readonly name: string
  }
  AuthUserDeleteRequest: {
    readonly name: string
  }
  AuthUserChangePasswordRequest: {
    readonly name: string
    readonly password: string
    readonly hashedPassword: string
    readonly quorateCurrentPassword: string
  }
  AuthUserGrantRoleRequest: {
    readonly user: string
    readonly role: string
  }
  AuthUserRevokeRoleRequest: {
    readonly name: string
    readonly role: string
  }
  AuthRoleAddRequest: {
    readonly name: string
  }
  AuthRoleGetRequest: {
    readonly role: string
  }
  AuthUserListRequest: {
  }
  AuthRoleListRequest: {
  }
  AuthRoleDeleteRequest: {
    readonly role: string
  }
  AuthRoleGrantPermissionRequest: {
    readonly name: string
    readonly perm?: Messages['Permission']
  }
  AuthRoleRevokePermissionRequest: {
    readonly role: string
    readonly key: Uint8Array
    readonly rangeEnd: Uint8Array
  }
  AuthEnableResponse: {
    readonly header?: Messages['ResponseHeader']
  }
  AuthDisableResponse: {
    readonly header?: Messages['ResponseHeader']
  }
  AuthStatusResponse: {
    readonly header?: Messages['ResponseHeader']
    readonly enabled: boolean
    readonly authRevision: bigint
  }
  AuthenticateResponse: {
    readonly header?: Messages['ResponseHeader']
    readonly token: string
  }
  AuthUserAddResponse: {
    readonly header?: Messages['ResponseHeader']
  }
  AuthUserGetResponse: {
    readonly header?: Messages['ResponseHeader']
    readonly roles: readonly string[]
  }
  AuthUserDeleteResponse: {
    readonly header?: Messages['ResponseHeader']
  }
  AuthUserChangePasswordResponse: {
    readonly header?: Messages['ResponseHeader']
  }
  AuthUserGrantRoleResponse: {
    readonly header?: Messages['ResponseHeader']
  }
  AuthUserRevokeRoleResponse: {
    readonly header?: Messages['ResponseHeader']
  }
  AuthRoleAddResponse: {
    readonly header?: Messages['ResponseHeader']
  }
  AuthRoleGetResponse: {
    readonly header?: Messages['ResponseHeader']
    readonly perm: readonly Messages['Permission'][]
  }
  AuthRoleListResponse: {
    readonly header?: Messages['ResponseHeader']
    readonly roles: readonly string[]
  }
  AuthUserListResponse: {
    readonly header?: Messages['ResponseHeader']
    readonly users: readonly string[]
  }
  AuthRoleDeleteResponse: {
    readonly header?: Messages['ResponseHeader']
  }
  AuthRoleGrantPermissionResponse: {
    readonly header?: Messages['ResponseHeader']
  }
  AuthRoleRevokePermissionResponse: {
    readonly header?: Messages['ResponseHeader']
  }
  LockRequest: {
    readonly name: Uint8Array
    readonly lease: bigint
  }
  LockResponse: {
    readonly header?: Messages['ResponseHeader']
    readonly key: Uint8Array
  }
  UnlockRequest: {
    readonly key: Uint8Array
  }
  UnlockResponse: {
    readonly header?: Messages['ResponseHeader']
  }
  SettleRequest: {
    readonly revision: bigint
    readonly clusterId: bigint
    readonly timeoutMs: number
  }
  SettleMember: {
    readonly ID: bigint
    readonly name: string
    readonly region: string
    readonly reached: boolean
    readonly removed: boolean
  }
  SettleResponse: {
    readonly header?: Messages['ResponseHeader']
    readonly complete: boolean
    readonly waitMs: number
    readonly members: readonly Messages['SettleMember'][]
  }
  GetCacheLifetimeRequest: {
  }
  SetCacheLifetimeRequest: {
    readonly lifetimeMs?: number
  }
  CacheLifetimeResponse: {
    readonly header?: Messages['ResponseHeader']
    readonly lifetimeMs: number
    readonly waitMs: number
    readonly version: bigint
  }
  ApiKey: {
    readonly name: string
    readonly user: string
    readonly createdMs: bigint
  }
  ApiKeyCreateRequest: {
    readonly name: string
    readonly user: string
  }
  ApiKeyCreateResponse: {
    readonly header?: Messages['ResponseHeader']
    readonly apiKey: string
  }
  ApiKeyListRequest: {
  }
  ApiKeyListResponse: {
    readonly header?: Messages['ResponseHeader']
    readonly apiKeys: readonly Messages['ApiKey'][]
  }
  ApiKeyRevokeRequest: {
    readonly name: string
    readonly user: string
  }
  ApiKeyRevokeResponse: {
    readonly header?: Messages['ResponseHeader']
  }
  CampaignRequest: {
    readonly name: Uint8Array
    readonly lease: bigint
    readonly value: Uint8Array
  }
  CampaignResponse: {
    readonly header?: Messages['ResponseHeader']
    readonly leader?: Messages['LeaderKey']
  }
  LeaderKey: {
    readonly name: Uint8Array
    readonly key: Uint8Array
    readonly rev: bigint
    readonly lease: bigint
  }
  LeaderRequest: {
    readonly name: Uint8Array
  }
  LeaderResponse: {
    readonly header?: Messages['ResponseHeader']
    readonly kv?: Messages['KeyValue']
  }
  ResignRequest: {
    readonly leader?: Messages['LeaderKey']
  }
  ResignResponse: {
    readonly header?: Messages['ResponseHeader']
  }
  ProclaimRequest: {
    readonly leader?: Messages['LeaderKey']
    readonly value: Uint8Array
  }
  ProclaimResponse: {
    readonly header?: Messages['ResponseHeader']
  }
  StoredLease: {
    readonly ID: bigint
    readonly TTL: bigint
    readonly remainingTTL: bigint
    readonly quorateDeadline: bigint
  }
  StoredUser: {
    readonly name: string
    readonly password: Uint8Array
    readonly roles: readonly string[]
    readonly options?: Messages['UserAddOptions']
  }
  StoredRole: {
    readonly name: string
    readonly permissions: readonly Messages['Permission'][]
  }
}

export type MessageName = keyof Messages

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
    { name: 'quorate_no_count', number: 101, type: 'bool' },
    { name: 'quorate_passive', number: 111, type: 'bool' },
  ],
  CachedCopy: [
    { name: 'cluster_id', number: 1, type: 'uint64' },
    { name: 'revision', number: 2, type: 'int64' },
    { name: 'count', number: 3, type: 'int64' },
  ],
  CacheStatus: [
    { name: 'lifetime_ms', number: 1, type: 'int64' },
    { name: 'unchanged', number: 2, type: 'bool' },
    { name: 'stale', number: 3, type: 'bool' },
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
    { name: 'quorate_passive', number: 111, type: 'bool' },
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
    { name: 'quorate_passive', number: 111, type: 'bool' },
  ],
  DeleteRangeResponse: [
    { name: 'header', number: 1, type: 'ResponseHeader' },
    { name: 'deleted', number: 2, type: 'int64' },
    { name: 'prev_kvs', number: 3, type: 'KeyValue', repeated: true },
  ],
  IncrementRequest: [
    { name: 'key', number: 1, type: 'bytes' },
    { name: 'by', number: 2, type: 'int64', oneof: '_by' },
    { name: 'min', number: 3, type: 'int64', oneof: '_min' },
    { name: 'max', number: 4, type: 'int64', oneof: '_max' },
    { name: 'ttl', number: 5, type: 'int64' },
  ],
  IncrementResponse: [
    { name: 'header', number: 1, type: 'ResponseHeader' },
    { name: 'value', number: 2, type: 'int64' },
  ],
  RequestOp: [
    { name: 'request_range', number: 1, type: 'RangeRequest', oneof: 'request' },
    { name: 'request_put', number: 2, type: 'PutRequest', oneof: 'request' },
    { name: 'request_delete_range', number: 3, type: 'DeleteRangeRequest', oneof: 'request' },
    { name: 'request_txn', number: 4, type: 'TxnRequest', oneof: 'request' },
    { name: 'quorate_increment', number: 110, type: 'IncrementRequest', oneof: 'request' },
  ],
  ResponseOp: [
    { name: 'response_range', number: 1, type: 'RangeResponse', oneof: 'response' },
    { name: 'response_put', number: 2, type: 'PutResponse', oneof: 'response' },
    { name: 'response_delete_range', number: 3, type: 'DeleteRangeResponse', oneof: 'response' },
    { name: 'response_txn', number: 4, type: 'TxnResponse', oneof: 'response' },
    { name: 'quorate_increment', number: 110, type: 'IncrementResponse', oneof: 'response' },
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
    { name: 'quorate_passive', number: 111, type: 'bool' },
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
  GetSchemaRequest: [
    { name: 'prefix', number: 1, type: 'bytes' },
  ],
  GetSchemaResponse: [
    { name: 'header', number: 1, type: 'ResponseHeader' },
    { name: 'schema', number: 2, type: 'bytes' },
    { name: 'mod_revision', number: 3, type: 'int64' },
    { name: 'prefixes', number: 4, type: 'bytes', repeated: true },
    { name: 'more', number: 5, type: 'bool' },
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
    { name: 'quorate_fixed', number: 110, type: 'bool' },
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
    { name: 'quorate_current_password', number: 110, type: 'string' },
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
  ApiKey: [
    { name: 'name', number: 1, type: 'string' },
    { name: 'user', number: 2, type: 'string' },
    { name: 'created_ms', number: 3, type: 'int64' },
  ],
  ApiKeyCreateRequest: [
    { name: 'name', number: 1, type: 'string' },
    { name: 'user', number: 2, type: 'string' },
  ],
  ApiKeyCreateResponse: [
    { name: 'header', number: 1, type: 'ResponseHeader' },
    { name: 'api_key', number: 2, type: 'string' },
  ],
  ApiKeyListRequest: [
  ],
  ApiKeyListResponse: [
    { name: 'header', number: 1, type: 'ResponseHeader' },
    { name: 'api_keys', number: 2, type: 'ApiKey', repeated: true },
  ],
  ApiKeyRevokeRequest: [
    { name: 'name', number: 1, type: 'string' },
    { name: 'user', number: 2, type: 'string' },
  ],
  ApiKeyRevokeResponse: [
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
  StoredLease: [
    { name: 'ID', number: 1, type: 'int64' },
    { name: 'TTL', number: 2, type: 'int64' },
    { name: 'remainingTTL', number: 3, type: 'int64' },
    { name: 'quorate_deadline', number: 110, type: 'int64' },
  ],
  StoredUser: [
    { name: 'name', number: 1, type: 'string' },
    { name: 'password', number: 2, type: 'bytes' },
    { name: 'roles', number: 3, type: 'string', repeated: true },
    { name: 'options', number: 4, type: 'UserAddOptions' },
  ],
  StoredRole: [
    { name: 'name', number: 1, type: 'string' },
    { name: 'permissions', number: 2, type: 'Permission', repeated: true },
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
