// Generated from src/proto/etcd.proto by `npm run generate`. Do not edit.
import type { Message } from '../base/wire.ts'

export const AlarmType = ['NONE', 'NOSPACE', 'CORRUPT'] as const
export type AlarmType = (typeof AlarmType)[number]

export const SortOrder = ['NONE', 'ASCEND', 'DESCEND'] as const
export type SortOrder = (typeof SortOrder)[number]

export const SortTarget = ['KEY', 'VERSION', 'CREATE', 'MOD', 'VALUE'] as const
export type SortTarget = (typeof SortTarget)[number]

export const CompareResult = ['EQUAL', 'GREATER', 'LESS', 'NOT_EQUAL'] as const
export type CompareResult = (typeof CompareResult)[number]

export const CompareTarget = ['VERSION', 'CREATE', 'MOD', 'VALUE', 'LEASE'] as const
export type CompareTarget = (typeof CompareTarget)[number]

export const EventType = ['PUT', 'DELETE'] as const
export type EventType = (typeof EventType)[number]

export const FilterType = ['NOPUT', 'NODELETE'] as const
export type FilterType = (typeof FilterType)[number]

export const Cause = ['REQUEST', 'LEASE_REVOKED', 'LEASE_EXPIRED', 'ROLLBACK'] as const
export type Cause = (typeof Cause)[number]

export const AlarmAction = ['GET', 'ACTIVATE', 'DEACTIVATE'] as const
export type AlarmAction = (typeof AlarmAction)[number]

export const DowngradeAction = ['VALIDATE', 'ENABLE', 'CANCEL'] as const
export type DowngradeAction = (typeof DowngradeAction)[number]

export const PermissionType = ['READ', 'WRITE', 'READWRITE'] as const
export type PermissionType = (typeof PermissionType)[number]

export interface KeyValue {
  readonly key: Uint8Array
  readonly create_revision: bigint
  readonly mod_revision: bigint
  readonly version: bigint
  readonly value: Uint8Array
  readonly lease: bigint
}
export const KeyValue: Message<KeyValue> = {
  key: [1, 'bytes'],
  create_revision: [2, 'int64'],
  mod_revision: [3, 'int64'],
  version: [4, 'int64'],
  value: [5, 'bytes'],
  lease: [6, 'int64'],
}

export interface ResponseHeader {
  readonly cluster_id: bigint
  readonly member_id: bigint
  readonly revision: bigint
  readonly raft_term: bigint
}
export const ResponseHeader: Message<ResponseHeader> = {
  cluster_id: [1, 'uint64'],
  member_id: [2, 'uint64'],
  revision: [3, 'int64'],
  raft_term: [4, 'uint64'],
}

export interface RangeRequest {
  readonly key: Uint8Array
  readonly range_end: Uint8Array
  readonly limit: bigint
  readonly revision: bigint
  readonly sort_order: SortOrder
  readonly sort_target: SortTarget
  readonly serializable: boolean
  readonly keys_only: boolean
  readonly count_only: boolean
  readonly min_mod_revision: bigint
  readonly max_mod_revision: bigint
  readonly min_create_revision: bigint
  readonly max_create_revision: bigint
  readonly quorate_cache?: CachedCopy
  readonly quorate_no_count: boolean
  readonly quorate_passive: boolean
}
export const RangeRequest: Message<RangeRequest> = {
  key: [1, 'bytes'],
  range_end: [2, 'bytes'],
  limit: [3, 'int64'],
  revision: [4, 'int64'],
  sort_order: [5, SortOrder],
  sort_target: [6, SortTarget],
  serializable: [7, 'bool'],
  keys_only: [8, 'bool'],
  count_only: [9, 'bool'],
  min_mod_revision: [10, 'int64'],
  max_mod_revision: [11, 'int64'],
  min_create_revision: [12, 'int64'],
  max_create_revision: [13, 'int64'],
  quorate_cache: [100, () => CachedCopy],
  quorate_no_count: [101, 'bool'],
  quorate_passive: [111, 'bool'],
}

export interface CachedCopy {
  readonly cluster_id: bigint
  readonly revision: bigint
  readonly count: bigint
}
export const CachedCopy: Message<CachedCopy> = {
  cluster_id: [1, 'uint64'],
  revision: [2, 'int64'],
  count: [3, 'int64'],
}

export interface CacheStatus {
  readonly lifetime_ms: bigint
  readonly unchanged: boolean
  readonly stale: boolean
}
export const CacheStatus: Message<CacheStatus> = {
  lifetime_ms: [1, 'int64'],
  unchanged: [2, 'bool'],
  stale: [3, 'bool'],
}

export interface RangeResponse {
  readonly header?: ResponseHeader
  readonly kvs: readonly KeyValue[]
  readonly more: boolean
  readonly count: bigint
  readonly quorate_cache?: CacheStatus
}
export const RangeResponse: Message<RangeResponse> = {
  header: [1, () => ResponseHeader],
  kvs: [2, () => KeyValue, 'list'],
  more: [3, 'bool'],
  count: [4, 'int64'],
  quorate_cache: [100, () => CacheStatus],
}

export interface RangeStreamResponse {
  readonly range_response?: RangeResponse
}
export const RangeStreamResponse: Message<RangeStreamResponse> = {
  range_response: [1, () => RangeResponse],
}

export interface PutRequest {
  readonly key: Uint8Array
  readonly value: Uint8Array
  readonly lease: bigint
  readonly prev_kv: boolean
  readonly ignore_value: boolean
  readonly ignore_lease: boolean
  readonly quorate_message: string
  readonly quorate_passive: boolean
}
export const PutRequest: Message<PutRequest> = {
  key: [1, 'bytes'],
  value: [2, 'bytes'],
  lease: [3, 'int64'],
  prev_kv: [4, 'bool'],
  ignore_value: [5, 'bool'],
  ignore_lease: [6, 'bool'],
  quorate_message: [110, 'string'],
  quorate_passive: [111, 'bool'],
}

export interface PutResponse {
  readonly header?: ResponseHeader
  readonly prev_kv?: KeyValue
}
export const PutResponse: Message<PutResponse> = {
  header: [1, () => ResponseHeader],
  prev_kv: [2, () => KeyValue],
}

export interface DeleteRangeRequest {
  readonly key: Uint8Array
  readonly range_end: Uint8Array
  readonly prev_kv: boolean
  readonly quorate_message: string
  readonly quorate_passive: boolean
}
export const DeleteRangeRequest: Message<DeleteRangeRequest> = {
  key: [1, 'bytes'],
  range_end: [2, 'bytes'],
  prev_kv: [3, 'bool'],
  quorate_message: [110, 'string'],
  quorate_passive: [111, 'bool'],
}

export interface DeleteRangeResponse {
  readonly header?: ResponseHeader
  readonly deleted: bigint
  readonly prev_kvs: readonly KeyValue[]
}
export const DeleteRangeResponse: Message<DeleteRangeResponse> = {
  header: [1, () => ResponseHeader],
  deleted: [2, 'int64'],
  prev_kvs: [3, () => KeyValue, 'list'],
}

export interface IncrementRequest {
  readonly key: Uint8Array
  readonly by?: bigint
  readonly min?: bigint
  readonly max?: bigint
  readonly ttl: bigint
}
export const IncrementRequest: Message<IncrementRequest> = {
  key: [1, 'bytes'],
  by: [2, 'int64', 'union'],
  min: [3, 'int64', 'union'],
  max: [4, 'int64', 'union'],
  ttl: [5, 'int64'],
}

export interface IncrementResponse {
  readonly header?: ResponseHeader
  readonly value: bigint
}
export const IncrementResponse: Message<IncrementResponse> = {
  header: [1, () => ResponseHeader],
  value: [2, 'int64'],
}

export interface RequestOp {
  readonly request_range?: RangeRequest
  readonly request_put?: PutRequest
  readonly request_delete_range?: DeleteRangeRequest
  readonly request_txn?: TxnRequest
  readonly quorate_increment?: IncrementRequest
}
export const RequestOp: Message<RequestOp> = {
  request_range: [1, () => RangeRequest],
  request_put: [2, () => PutRequest],
  request_delete_range: [3, () => DeleteRangeRequest],
  request_txn: [4, () => TxnRequest],
  quorate_increment: [110, () => IncrementRequest],
}

export interface ResponseOp {
  readonly response_range?: RangeResponse
  readonly response_put?: PutResponse
  readonly response_delete_range?: DeleteRangeResponse
  readonly response_txn?: TxnResponse
  readonly quorate_increment?: IncrementResponse
}
export const ResponseOp: Message<ResponseOp> = {
  response_range: [1, () => RangeResponse],
  response_put: [2, () => PutResponse],
  response_delete_range: [3, () => DeleteRangeResponse],
  response_txn: [4, () => TxnResponse],
  quorate_increment: [110, () => IncrementResponse],
}

export interface Compare {
  readonly result: CompareResult
  readonly target: CompareTarget
  readonly key: Uint8Array
  readonly version?: bigint
  readonly create_revision?: bigint
  readonly mod_revision?: bigint
  readonly value?: Uint8Array
  readonly lease?: bigint
  readonly range_end: Uint8Array
}
export const Compare: Message<Compare> = {
  result: [1, CompareResult],
  target: [2, CompareTarget],
  key: [3, 'bytes'],
  version: [4, 'int64', 'union'],
  create_revision: [5, 'int64', 'union'],
  mod_revision: [6, 'int64', 'union'],
  value: [7, 'bytes', 'union'],
  lease: [8, 'int64', 'union'],
  range_end: [64, 'bytes'],
}

export interface TxnRequest {
  readonly compare: readonly Compare[]
  readonly success: readonly RequestOp[]
  readonly failure: readonly RequestOp[]
  readonly quorate_message: string
  readonly quorate_passive: boolean
}
export const TxnRequest: Message<TxnRequest> = {
  compare: [1, () => Compare, 'list'],
  success: [2, () => RequestOp, 'list'],
  failure: [3, () => RequestOp, 'list'],
  quorate_message: [110, 'string'],
  quorate_passive: [111, 'bool'],
}

export interface TxnResponse {
  readonly header?: ResponseHeader
  readonly succeeded: boolean
  readonly responses: readonly ResponseOp[]
}
export const TxnResponse: Message<TxnResponse> = {
  header: [1, () => ResponseHeader],
  succeeded: [2, 'bool'],
  responses: [3, () => ResponseOp, 'list'],
}

export interface CompactionRequest {
  readonly revision: bigint
  readonly physical: boolean
}
export const CompactionRequest: Message<CompactionRequest> = {
  revision: [1, 'int64'],
  physical: [2, 'bool'],
}

export interface CompactionResponse {
  readonly header?: ResponseHeader
}
export const CompactionResponse: Message<CompactionResponse> = {
  header: [1, () => ResponseHeader],
}

export interface Event {
  readonly type: EventType
  readonly kv?: KeyValue
  readonly prev_kv?: KeyValue
}
export const Event: Message<Event> = {
  type: [1, EventType],
  kv: [2, () => KeyValue],
  prev_kv: [3, () => KeyValue],
}

export interface WatchRequest {
  readonly create_request?: WatchCreateRequest
  readonly cancel_request?: WatchCancelRequest
  readonly progress_request?: WatchProgressRequest
}
export const WatchRequest: Message<WatchRequest> = {
  create_request: [1, () => WatchCreateRequest],
  cancel_request: [2, () => WatchCancelRequest],
  progress_request: [3, () => WatchProgressRequest],
}

export interface WatchCreateRequest {
  readonly key: Uint8Array
  readonly range_end: Uint8Array
  readonly start_revision: bigint
  readonly progress_notify: boolean
  readonly filters: readonly FilterType[]
  readonly prev_kv: boolean
  readonly watch_id: bigint
  readonly fragment: boolean
}
export const WatchCreateRequest: Message<WatchCreateRequest> = {
  key: [1, 'bytes'],
  range_end: [2, 'bytes'],
  start_revision: [3, 'int64'],
  progress_notify: [4, 'bool'],
  filters: [5, FilterType, 'list'],
  prev_kv: [6, 'bool'],
  watch_id: [7, 'int64'],
  fragment: [8, 'bool'],
}

export interface WatchCancelRequest {
  readonly watch_id: bigint
}
export const WatchCancelRequest: Message<WatchCancelRequest> = {
  watch_id: [1, 'int64'],
}

export type WatchProgressRequest = Readonly<Record<never, never>>
export const WatchProgressRequest: Message<WatchProgressRequest> = {}

export interface WatchResponse {
  readonly header?: ResponseHeader
  readonly watch_id: bigint
  readonly created: boolean
  readonly canceled: boolean
  readonly compact_revision: bigint
  readonly cancel_reason: string
  readonly fragment: boolean
  readonly events: readonly Event[]
}
export const WatchResponse: Message<WatchResponse> = {
  header: [1, () => ResponseHeader],
  watch_id: [2, 'int64'],
  created: [3, 'bool'],
  canceled: [4, 'bool'],
  compact_revision: [5, 'int64'],
  cancel_reason: [6, 'string'],
  fragment: [7, 'bool'],
  events: [11, () => Event, 'list'],
}

export interface GetSchemaRequest {
  readonly prefix: Uint8Array
}
export const GetSchemaRequest: Message<GetSchemaRequest> = {
  prefix: [1, 'bytes'],
}

export interface GetSchemaResponse {
  readonly header?: ResponseHeader
  readonly schema: Uint8Array
  readonly mod_revision: bigint
  readonly prefixes: readonly Uint8Array[]
  readonly more: boolean
}
export const GetSchemaResponse: Message<GetSchemaResponse> = {
  header: [1, () => ResponseHeader],
  schema: [2, 'bytes'],
  mod_revision: [3, 'int64'],
  prefixes: [4, 'bytes', 'list'],
  more: [5, 'bool'],
}

export interface HistoryRequest {
  readonly key: Uint8Array
  readonly range_end: Uint8Array
  readonly max_revision: bigint
  readonly limit: bigint
  readonly keys_only: boolean
}
export const HistoryRequest: Message<HistoryRequest> = {
  key: [1, 'bytes'],
  range_end: [2, 'bytes'],
  max_revision: [3, 'int64'],
  limit: [4, 'int64'],
  keys_only: [5, 'bool'],
}

export interface RevisionChanges {
  readonly revision: bigint
  readonly time: bigint
  readonly user: string
  readonly message: string
  readonly cause: Cause
  readonly restored_revision: bigint
  readonly events: readonly Event[]
  readonly truncated: boolean
}
export const RevisionChanges: Message<RevisionChanges> = {
  revision: [1, 'int64'],
  time: [2, 'int64'],
  user: [3, 'string'],
  message: [4, 'string'],
  cause: [5, Cause],
  restored_revision: [6, 'int64'],
  events: [7, () => Event, 'list'],
  truncated: [8, 'bool'],
}

export interface HistoryResponse {
  readonly header?: ResponseHeader
  readonly revisions: readonly RevisionChanges[]
  readonly next_revision: bigint
  readonly compact_revision: bigint
}
export const HistoryResponse: Message<HistoryResponse> = {
  header: [1, () => ResponseHeader],
  revisions: [2, () => RevisionChanges, 'list'],
  next_revision: [3, 'int64'],
  compact_revision: [4, 'int64'],
}

export interface RollbackRequest {
  readonly key: Uint8Array
  readonly range_end: Uint8Array
  readonly revision: bigint
  readonly message: string
  readonly dry_run: boolean
  readonly if_unchanged_since: bigint
}
export const RollbackRequest: Message<RollbackRequest> = {
  key: [1, 'bytes'],
  range_end: [2, 'bytes'],
  revision: [3, 'int64'],
  message: [4, 'string'],
  dry_run: [5, 'bool'],
  if_unchanged_since: [6, 'int64'],
}

export interface RollbackResponse {
  readonly header?: ResponseHeader
  readonly changed: boolean
  readonly events: readonly Event[]
  readonly skipped: readonly Uint8Array[]
}
export const RollbackResponse: Message<RollbackResponse> = {
  header: [1, () => ResponseHeader],
  changed: [2, 'bool'],
  events: [3, () => Event, 'list'],
  skipped: [4, 'bytes', 'list'],
}

export interface LeaseGrantRequest {
  readonly TTL: bigint
  readonly ID: bigint
  readonly quorate_fixed: boolean
}
export const LeaseGrantRequest: Message<LeaseGrantRequest> = {
  TTL: [1, 'int64'],
  ID: [2, 'int64'],
  quorate_fixed: [110, 'bool'],
}

export interface LeaseGrantResponse {
  readonly header?: ResponseHeader
  readonly ID: bigint
  readonly TTL: bigint
  readonly error: string
}
export const LeaseGrantResponse: Message<LeaseGrantResponse> = {
  header: [1, () => ResponseHeader],
  ID: [2, 'int64'],
  TTL: [3, 'int64'],
  error: [4, 'string'],
}

export interface LeaseRevokeRequest {
  readonly ID: bigint
}
export const LeaseRevokeRequest: Message<LeaseRevokeRequest> = {
  ID: [1, 'int64'],
}

export interface LeaseRevokeResponse {
  readonly header?: ResponseHeader
}
export const LeaseRevokeResponse: Message<LeaseRevokeResponse> = {
  header: [1, () => ResponseHeader],
}

export interface LeaseKeepAliveRequest {
  readonly ID: bigint
}
export const LeaseKeepAliveRequest: Message<LeaseKeepAliveRequest> = {
  ID: [1, 'int64'],
}

export interface LeaseKeepAliveResponse {
  readonly header?: ResponseHeader
  readonly ID: bigint
  readonly TTL: bigint
}
export const LeaseKeepAliveResponse: Message<LeaseKeepAliveResponse> = {
  header: [1, () => ResponseHeader],
  ID: [2, 'int64'],
  TTL: [3, 'int64'],
}

export interface LeaseTimeToLiveRequest {
  readonly ID: bigint
  readonly keys: boolean
}
export const LeaseTimeToLiveRequest: Message<LeaseTimeToLiveRequest> = {
  ID: [1, 'int64'],
  keys: [2, 'bool'],
}

export interface LeaseTimeToLiveResponse {
  readonly header?: ResponseHeader
  readonly ID: bigint
  readonly TTL: bigint
  readonly grantedTTL: bigint
  readonly keys: readonly Uint8Array[]
}
export const LeaseTimeToLiveResponse: Message<LeaseTimeToLiveResponse> = {
  header: [1, () => ResponseHeader],
  ID: [2, 'int64'],
  TTL: [3, 'int64'],
  grantedTTL: [4, 'int64'],
  keys: [5, 'bytes', 'list'],
}

export type LeaseLeasesRequest = Readonly<Record<never, never>>
export const LeaseLeasesRequest: Message<LeaseLeasesRequest> = {}

export interface LeaseStatus {
  readonly ID: bigint
}
export const LeaseStatus: Message<LeaseStatus> = {
  ID: [1, 'int64'],
}

export interface LeaseLeasesResponse {
  readonly header?: ResponseHeader
  readonly leases: readonly LeaseStatus[]
}
export const LeaseLeasesResponse: Message<LeaseLeasesResponse> = {
  header: [1, () => ResponseHeader],
  leases: [2, () => LeaseStatus, 'list'],
}

export interface Member {
  readonly ID: bigint
  readonly name: string
  readonly peerURLs: readonly string[]
  readonly clientURLs: readonly string[]
  readonly isLearner: boolean
}
export const Member: Message<Member> = {
  ID: [1, 'uint64'],
  name: [2, 'string'],
  peerURLs: [3, 'string', 'list'],
  clientURLs: [4, 'string', 'list'],
  isLearner: [5, 'bool'],
}

export interface MemberAddRequest {
  readonly peerURLs: readonly string[]
  readonly isLearner: boolean
}
export const MemberAddRequest: Message<MemberAddRequest> = {
  peerURLs: [1, 'string', 'list'],
  isLearner: [2, 'bool'],
}

export interface MemberAddResponse {
  readonly header?: ResponseHeader
  readonly member?: Member
  readonly members: readonly Member[]
}
export const MemberAddResponse: Message<MemberAddResponse> = {
  header: [1, () => ResponseHeader],
  member: [2, () => Member],
  members: [3, () => Member, 'list'],
}

export interface MemberRemoveRequest {
  readonly ID: bigint
}
export const MemberRemoveRequest: Message<MemberRemoveRequest> = {
  ID: [1, 'uint64'],
}

export interface MemberRemoveResponse {
  readonly header?: ResponseHeader
  readonly members: readonly Member[]
}
export const MemberRemoveResponse: Message<MemberRemoveResponse> = {
  header: [1, () => ResponseHeader],
  members: [2, () => Member, 'list'],
}

export interface MemberUpdateRequest {
  readonly ID: bigint
  readonly peerURLs: readonly string[]
}
export const MemberUpdateRequest: Message<MemberUpdateRequest> = {
  ID: [1, 'uint64'],
  peerURLs: [2, 'string', 'list'],
}

export interface MemberUpdateResponse {
  readonly header?: ResponseHeader
  readonly members: readonly Member[]
}
export const MemberUpdateResponse: Message<MemberUpdateResponse> = {
  header: [1, () => ResponseHeader],
  members: [2, () => Member, 'list'],
}

export interface MemberListRequest {
  readonly linearizable: boolean
}
export const MemberListRequest: Message<MemberListRequest> = {
  linearizable: [1, 'bool'],
}

export interface MemberListResponse {
  readonly header?: ResponseHeader
  readonly members: readonly Member[]
}
export const MemberListResponse: Message<MemberListResponse> = {
  header: [1, () => ResponseHeader],
  members: [2, () => Member, 'list'],
}

export interface MemberPromoteRequest {
  readonly ID: bigint
}
export const MemberPromoteRequest: Message<MemberPromoteRequest> = {
  ID: [1, 'uint64'],
}

export interface MemberPromoteResponse {
  readonly header?: ResponseHeader
  readonly members: readonly Member[]
}
export const MemberPromoteResponse: Message<MemberPromoteResponse> = {
  header: [1, () => ResponseHeader],
  members: [2, () => Member, 'list'],
}

export type HashRequest = Readonly<Record<never, never>>
export const HashRequest: Message<HashRequest> = {}

export interface HashKVRequest {
  readonly revision: bigint
}
export const HashKVRequest: Message<HashKVRequest> = {
  revision: [1, 'int64'],
}

export interface HashKVResponse {
  readonly header?: ResponseHeader
  readonly hash: number
  readonly compact_revision: bigint
  readonly hash_revision: bigint
}
export const HashKVResponse: Message<HashKVResponse> = {
  header: [1, () => ResponseHeader],
  hash: [2, 'uint32'],
  compact_revision: [3, 'int64'],
  hash_revision: [4, 'int64'],
}

export interface HashResponse {
  readonly header?: ResponseHeader
  readonly hash: number
}
export const HashResponse: Message<HashResponse> = {
  header: [1, () => ResponseHeader],
  hash: [2, 'uint32'],
}

export type SnapshotRequest = Readonly<Record<never, never>>
export const SnapshotRequest: Message<SnapshotRequest> = {}

export interface SnapshotResponse {
  readonly header?: ResponseHeader
  readonly remaining_bytes: bigint
  readonly blob: Uint8Array
  readonly version: string
}
export const SnapshotResponse: Message<SnapshotResponse> = {
  header: [1, () => ResponseHeader],
  remaining_bytes: [2, 'uint64'],
  blob: [3, 'bytes'],
  version: [4, 'string'],
}

export type DefragmentRequest = Readonly<Record<never, never>>
export const DefragmentRequest: Message<DefragmentRequest> = {}

export interface DefragmentResponse {
  readonly header?: ResponseHeader
}
export const DefragmentResponse: Message<DefragmentResponse> = {
  header: [1, () => ResponseHeader],
}

export interface MoveLeaderRequest {
  readonly targetID: bigint
}
export const MoveLeaderRequest: Message<MoveLeaderRequest> = {
  targetID: [1, 'uint64'],
}

export interface MoveLeaderResponse {
  readonly header?: ResponseHeader
}
export const MoveLeaderResponse: Message<MoveLeaderResponse> = {
  header: [1, () => ResponseHeader],
}

export interface AlarmRequest {
  readonly action: AlarmAction
  readonly memberID: bigint
  readonly alarm: AlarmType
}
export const AlarmRequest: Message<AlarmRequest> = {
  action: [1, AlarmAction],
  memberID: [2, 'uint64'],
  alarm: [3, AlarmType],
}

export interface AlarmMember {
  readonly memberID: bigint
  readonly alarm: AlarmType
}
export const AlarmMember: Message<AlarmMember> = {
  memberID: [1, 'uint64'],
  alarm: [2, AlarmType],
}

export interface AlarmResponse {
  readonly header?: ResponseHeader
  readonly alarms: readonly AlarmMember[]
}
export const AlarmResponse: Message<AlarmResponse> = {
  header: [1, () => ResponseHeader],
  alarms: [2, () => AlarmMember, 'list'],
}

export interface DowngradeRequest {
  readonly action: DowngradeAction
  readonly version: string
}
export const DowngradeRequest: Message<DowngradeRequest> = {
  action: [1, DowngradeAction],
  version: [2, 'string'],
}

export interface DowngradeResponse {
  readonly header?: ResponseHeader
  readonly version: string
}
export const DowngradeResponse: Message<DowngradeResponse> = {
  header: [1, () => ResponseHeader],
  version: [2, 'string'],
}

export type StatusRequest = Readonly<Record<never, never>>
export const StatusRequest: Message<StatusRequest> = {}

export interface StatusResponse {
  readonly header?: ResponseHeader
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
  readonly downgradeInfo?: DowngradeInfo
}
export const StatusResponse: Message<StatusResponse> = {
  header: [1, () => ResponseHeader],
  version: [2, 'string'],
  dbSize: [3, 'int64'],
  leader: [4, 'uint64'],
  raftIndex: [5, 'uint64'],
  raftTerm: [6, 'uint64'],
  raftAppliedIndex: [7, 'uint64'],
  errors: [8, 'string', 'list'],
  dbSizeInUse: [9, 'int64'],
  isLearner: [10, 'bool'],
  storageVersion: [11, 'string'],
  dbSizeQuota: [12, 'int64'],
  downgradeInfo: [13, () => DowngradeInfo],
}

export interface DowngradeInfo {
  readonly enabled: boolean
  readonly targetVersion: string
}
export const DowngradeInfo: Message<DowngradeInfo> = {
  enabled: [1, 'bool'],
  targetVersion: [2, 'string'],
}

export interface UserAddOptions {
  readonly no_password: boolean
}
export const UserAddOptions: Message<UserAddOptions> = {
  no_password: [1, 'bool'],
}

export interface Permission {
  readonly permType: PermissionType
  readonly key: Uint8Array
  readonly range_end: Uint8Array
}
export const Permission: Message<Permission> = {
  permType: [1, PermissionType],
  key: [2, 'bytes'],
  range_end: [3, 'bytes'],
}

export type AuthEnableRequest = Readonly<Record<never, never>>
export const AuthEnableRequest: Message<AuthEnableRequest> = {}

export type AuthDisableRequest = Readonly<Record<never, never>>
export const AuthDisableRequest: Message<AuthDisableRequest> = {}

export type AuthStatusRequest = Readonly<Record<never, never>>
export const AuthStatusRequest: Message<AuthStatusRequest> = {}

export interface AuthenticateRequest {
  readonly name: string
  readonly password: string
}
export const AuthenticateRequest: Message<AuthenticateRequest> = {
  name: [1, 'string'],
  password: [2, 'string'],
}

export interface AuthUserAddRequest {
  readonly name: string
  readonly password: string
  readonly options?: UserAddOptions
  readonly hashedPassword: string
}
export const AuthUserAddRequest: Message<AuthUserAddRequest> = {
  name: [1, 'string'],
  password: [2, 'string'],
  options: [3, () => UserAddOptions],
  hashedPassword: [4, 'string'],
}

export interface AuthUserGetRequest {
  readonly name: string
}
export const AuthUserGetRequest: Message<AuthUserGetRequest> = {
  name: [1, 'string'],
}

export interface AuthUserDeleteRequest {
  readonly name: string
}
export const AuthUserDeleteRequest: Message<AuthUserDeleteRequest> = {
  name: [1, 'string'],
}

export interface AuthUserChangePasswordRequest {
  readonly name: string
  readonly password: string
  readonly hashedPassword: string
  readonly quorate_current_password: string
}
export const AuthUserChangePasswordRequest: Message<AuthUserChangePasswordRequest> = {
  name: [1, 'string'],
  password: [2, 'string'],
  hashedPassword: [3, 'string'],
  quorate_current_password: [110, 'string'],
}

export interface AuthUserGrantRoleRequest {
  readonly user: string
  readonly role: string
}
export const AuthUserGrantRoleRequest: Message<AuthUserGrantRoleRequest> = {
  user: [1, 'string'],
  role: [2, 'string'],
}

export interface AuthUserRevokeRoleRequest {
  readonly name: string
  readonly role: string
}
export const AuthUserRevokeRoleRequest: Message<AuthUserRevokeRoleRequest> = {
  name: [1, 'string'],
  role: [2, 'string'],
}

export interface AuthRoleAddRequest {
  readonly name: string
}
export const AuthRoleAddRequest: Message<AuthRoleAddRequest> = {
  name: [1, 'string'],
}

export interface AuthRoleGetRequest {
  readonly role: string
}
export const AuthRoleGetRequest: Message<AuthRoleGetRequest> = {
  role: [1, 'string'],
}

export type AuthUserListRequest = Readonly<Record<never, never>>
export const AuthUserListRequest: Message<AuthUserListRequest> = {}

export type AuthRoleListRequest = Readonly<Record<never, never>>
export const AuthRoleListRequest: Message<AuthRoleListRequest> = {}

export interface AuthRoleDeleteRequest {
  readonly role: string
}
export const AuthRoleDeleteRequest: Message<AuthRoleDeleteRequest> = {
  role: [1, 'string'],
}

export interface AuthRoleGrantPermissionRequest {
  readonly name: string
  readonly perm?: Permission
}
export const AuthRoleGrantPermissionRequest: Message<AuthRoleGrantPermissionRequest> = {
  name: [1, 'string'],
  perm: [2, () => Permission],
}

export interface AuthRoleRevokePermissionRequest {
  readonly role: string
  readonly key: Uint8Array
  readonly range_end: Uint8Array
}
export const AuthRoleRevokePermissionRequest: Message<AuthRoleRevokePermissionRequest> = {
  role: [1, 'string'],
  key: [2, 'bytes'],
  range_end: [3, 'bytes'],
}

export interface AuthEnableResponse {
  readonly header?: ResponseHeader
}
export const AuthEnableResponse: Message<AuthEnableResponse> = {
  header: [1, () => ResponseHeader],
}

export interface AuthDisableResponse {
  readonly header?: ResponseHeader
}
export const AuthDisableResponse: Message<AuthDisableResponse> = {
  header: [1, () => ResponseHeader],
}

export interface AuthStatusResponse {
  readonly header?: ResponseHeader
  readonly enabled: boolean
  readonly authRevision: bigint
}
export const AuthStatusResponse: Message<AuthStatusResponse> = {
  header: [1, () => ResponseHeader],
  enabled: [2, 'bool'],
  authRevision: [3, 'uint64'],
}

export interface AuthenticateResponse {
  readonly header?: ResponseHeader
  readonly token: string
}
export const AuthenticateResponse: Message<AuthenticateResponse> = {
  header: [1, () => ResponseHeader],
  token: [2, 'string'],
}

export interface AuthUserAddResponse {
  readonly header?: ResponseHeader
}
export const AuthUserAddResponse: Message<AuthUserAddResponse> = {
  header: [1, () => ResponseHeader],
}

export interface AuthUserGetResponse {
  readonly header?: ResponseHeader
  readonly roles: readonly string[]
}
export const AuthUserGetResponse: Message<AuthUserGetResponse> = {
  header: [1, () => ResponseHeader],
  roles: [2, 'string', 'list'],
}

export interface AuthUserDeleteResponse {
  readonly header?: ResponseHeader
}
export const AuthUserDeleteResponse: Message<AuthUserDeleteResponse> = {
  header: [1, () => ResponseHeader],
}

export interface AuthUserChangePasswordResponse {
  readonly header?: ResponseHeader
}
export const AuthUserChangePasswordResponse: Message<AuthUserChangePasswordResponse> = {
  header: [1, () => ResponseHeader],
}

export interface AuthUserGrantRoleResponse {
  readonly header?: ResponseHeader
}
export const AuthUserGrantRoleResponse: Message<AuthUserGrantRoleResponse> = {
  header: [1, () => ResponseHeader],
}

export interface AuthUserRevokeRoleResponse {
  readonly header?: ResponseHeader
}
export const AuthUserRevokeRoleResponse: Message<AuthUserRevokeRoleResponse> = {
  header: [1, () => ResponseHeader],
}

export interface AuthRoleAddResponse {
  readonly header?: ResponseHeader
}
export const AuthRoleAddResponse: Message<AuthRoleAddResponse> = {
  header: [1, () => ResponseHeader],
}

export interface AuthRoleGetResponse {
  readonly header?: ResponseHeader
  readonly perm: readonly Permission[]
}
export const AuthRoleGetResponse: Message<AuthRoleGetResponse> = {
  header: [1, () => ResponseHeader],
  perm: [2, () => Permission, 'list'],
}

export interface AuthRoleListResponse {
  readonly header?: ResponseHeader
  readonly roles: readonly string[]
}
export const AuthRoleListResponse: Message<AuthRoleListResponse> = {
  header: [1, () => ResponseHeader],
  roles: [2, 'string', 'list'],
}

export interface AuthUserListResponse {
  readonly header?: ResponseHeader
  readonly users: readonly string[]
}
export const AuthUserListResponse: Message<AuthUserListResponse> = {
  header: [1, () => ResponseHeader],
  users: [2, 'string', 'list'],
}

export interface AuthRoleDeleteResponse {
  readonly header?: ResponseHeader
}
export const AuthRoleDeleteResponse: Message<AuthRoleDeleteResponse> = {
  header: [1, () => ResponseHeader],
}

export interface AuthRoleGrantPermissionResponse {
  readonly header?: ResponseHeader
}
export const AuthRoleGrantPermissionResponse: Message<AuthRoleGrantPermissionResponse> = {
  header: [1, () => ResponseHeader],
}

export interface AuthRoleRevokePermissionResponse {
  readonly header?: ResponseHeader
}
export const AuthRoleRevokePermissionResponse: Message<AuthRoleRevokePermissionResponse> = {
  header: [1, () => ResponseHeader],
}

export interface LockRequest {
  readonly name: Uint8Array
  readonly lease: bigint
}
export const LockRequest: Message<LockRequest> = {
  name: [1, 'bytes'],
  lease: [2, 'int64'],
}

export interface LockResponse {
  readonly header?: ResponseHeader
  readonly key: Uint8Array
}
export const LockResponse: Message<LockResponse> = {
  header: [1, () => ResponseHeader],
  key: [2, 'bytes'],
}

export interface UnlockRequest {
  readonly key: Uint8Array
}
export const UnlockRequest: Message<UnlockRequest> = {
  key: [1, 'bytes'],
}

export interface UnlockResponse {
  readonly header?: ResponseHeader
}
export const UnlockResponse: Message<UnlockResponse> = {
  header: [1, () => ResponseHeader],
}

export interface SettleRequest {
  readonly revision: bigint
  readonly cluster_id: bigint
  readonly timeout_ms: number
}
export const SettleRequest: Message<SettleRequest> = {
  revision: [1, 'int64'],
  cluster_id: [2, 'uint64'],
  timeout_ms: [3, 'uint32'],
}

export interface SettleMember {
  readonly ID: bigint
  readonly name: string
  readonly region: string
  readonly reached: boolean
  readonly removed: boolean
}
export const SettleMember: Message<SettleMember> = {
  ID: [1, 'uint64'],
  name: [2, 'string'],
  region: [3, 'string'],
  reached: [4, 'bool'],
  removed: [5, 'bool'],
}

export interface SettleResponse {
  readonly header?: ResponseHeader
  readonly complete: boolean
  readonly wait_ms: number
  readonly members: readonly SettleMember[]
}
export const SettleResponse: Message<SettleResponse> = {
  header: [1, () => ResponseHeader],
  complete: [2, 'bool'],
  wait_ms: [3, 'uint32'],
  members: [4, () => SettleMember, 'list'],
}

export type GetCacheLifetimeRequest = Readonly<Record<never, never>>
export const GetCacheLifetimeRequest: Message<GetCacheLifetimeRequest> = {}

export interface SetCacheLifetimeRequest {
  readonly lifetime_ms?: number
}
export const SetCacheLifetimeRequest: Message<SetCacheLifetimeRequest> = {
  lifetime_ms: [1, 'uint32', 'union'],
}

export interface CacheLifetimeResponse {
  readonly header?: ResponseHeader
  readonly lifetime_ms: number
  readonly wait_ms: number
  readonly version: bigint
}
export const CacheLifetimeResponse: Message<CacheLifetimeResponse> = {
  header: [1, () => ResponseHeader],
  lifetime_ms: [2, 'uint32'],
  wait_ms: [3, 'uint32'],
  version: [4, 'uint64'],
}

export interface ApiKey {
  readonly name: string
  readonly user: string
  readonly created_ms: bigint
}
export const ApiKey: Message<ApiKey> = {
  name: [1, 'string'],
  user: [2, 'string'],
  created_ms: [3, 'int64'],
}

export interface ApiKeyCreateRequest {
  readonly name: string
  readonly user: string
}
export const ApiKeyCreateRequest: Message<ApiKeyCreateRequest> = {
  name: [1, 'string'],
  user: [2, 'string'],
}

export interface ApiKeyCreateResponse {
  readonly header?: ResponseHeader
  readonly api_key: string
}
export const ApiKeyCreateResponse: Message<ApiKeyCreateResponse> = {
  header: [1, () => ResponseHeader],
  api_key: [2, 'string'],
}

export type ApiKeyListRequest = Readonly<Record<never, never>>
export const ApiKeyListRequest: Message<ApiKeyListRequest> = {}

export interface ApiKeyListResponse {
  readonly header?: ResponseHeader
  readonly api_keys: readonly ApiKey[]
}
export const ApiKeyListResponse: Message<ApiKeyListResponse> = {
  header: [1, () => ResponseHeader],
  api_keys: [2, () => ApiKey, 'list'],
}

export interface ApiKeyRevokeRequest {
  readonly name: string
  readonly user: string
}
export const ApiKeyRevokeRequest: Message<ApiKeyRevokeRequest> = {
  name: [1, 'string'],
  user: [2, 'string'],
}

export interface ApiKeyRevokeResponse {
  readonly header?: ResponseHeader
}
export const ApiKeyRevokeResponse: Message<ApiKeyRevokeResponse> = {
  header: [1, () => ResponseHeader],
}

export interface CampaignRequest {
  readonly name: Uint8Array
  readonly lease: bigint
  readonly value: Uint8Array
}
export const CampaignRequest: Message<CampaignRequest> = {
  name: [1, 'bytes'],
  lease: [2, 'int64'],
  value: [3, 'bytes'],
}

export interface CampaignResponse {
  readonly header?: ResponseHeader
  readonly leader?: LeaderKey
}
export const CampaignResponse: Message<CampaignResponse> = {
  header: [1, () => ResponseHeader],
  leader: [2, () => LeaderKey],
}

export interface LeaderKey {
  readonly name: Uint8Array
  readonly key: Uint8Array
  readonly rev: bigint
  readonly lease: bigint
}
export const LeaderKey: Message<LeaderKey> = {
  name: [1, 'bytes'],
  key: [2, 'bytes'],
  rev: [3, 'int64'],
  lease: [4, 'int64'],
}

export interface LeaderRequest {
  readonly name: Uint8Array
}
export const LeaderRequest: Message<LeaderRequest> = {
  name: [1, 'bytes'],
}

export interface LeaderResponse {
  readonly header?: ResponseHeader
  readonly kv?: KeyValue
}
export const LeaderResponse: Message<LeaderResponse> = {
  header: [1, () => ResponseHeader],
  kv: [2, () => KeyValue],
}

export interface ResignRequest {
  readonly leader?: LeaderKey
}
export const ResignRequest: Message<ResignRequest> = {
  leader: [1, () => LeaderKey],
}

export interface ResignResponse {
  readonly header?: ResponseHeader
}
export const ResignResponse: Message<ResignResponse> = {
  header: [1, () => ResponseHeader],
}

export interface ProclaimRequest {
  readonly leader?: LeaderKey
  readonly value: Uint8Array
}
export const ProclaimRequest: Message<ProclaimRequest> = {
  leader: [1, () => LeaderKey],
  value: [2, 'bytes'],
}

export interface ProclaimResponse {
  readonly header?: ResponseHeader
}
export const ProclaimResponse: Message<ProclaimResponse> = {
  header: [1, () => ResponseHeader],
}
