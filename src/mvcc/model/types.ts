/**
 * The store's request and response types, which use bytes, branded numbers and bigint lease IDs.
 * src/etcd/convert.ts converts them to and from etcd's wire messages.
 */
import type { AuthOp } from '../../auth/types.ts'
import type { EtcdError } from '../../errors/index.ts'
import type { LeaseId, LogIndex, Revision } from '../../types.ts'
import type { VersionRef } from './older-versions.ts'

/**
 * etcd's range_end. Empty means a single key. A single zero byte means all keys ≥ `key`, or all
 * keys if `key` is also a single zero byte.
 */
export type RangeEnd = Uint8Array

export interface KeyValue {
  readonly key: Uint8Array
  readonly createRevision: Revision
  readonly modRevision: Revision
  /** The number of puts since the key was created, starting at 1. It is 0 in a delete event. */
  readonly version: number
  readonly value: Uint8Array
  readonly lease: LeaseId
}

export const SortOrder = { None: 0, Ascend: 1, Descend: 2 } as const
export type SortOrder = (typeof SortOrder)[keyof typeof SortOrder]
export const SortTarget = { Key: 0, Version: 1, Create: 2, Mod: 3, Value: 4 } as const
export type SortTarget = (typeof SortTarget)[keyof typeof SortTarget]

/** 64-bit fields are clamped to ±Number.MAX_SAFE_INTEGER, which no real revision reaches. */
export interface RangeRequest {
  readonly kind: 'range'
  readonly key: Uint8Array
  readonly rangeEnd: RangeEnd
  /** A value ≤ 0 means no limit. */
  readonly limit: number
  /** A value ≤ 0 means the latest revision. */
  readonly revision: number
  readonly sortOrder: SortOrder
  readonly sortTarget: SortTarget
  readonly serializable: boolean
  readonly keysOnly: boolean
  readonly countOnly: boolean
  /** Whether to skip counting the range, and return a count of -1. `countOnly` overrides it. */
  readonly noCount?: boolean
  /** 0 means no bound. Negative bounds are compared as is. */
  readonly minModRevision: number
  readonly maxModRevision: number
  readonly minCreateRevision: number
  readonly maxCreateRevision: number
}

/** A write that can store a message with its revision. */
interface WithMessage {
  /** In UTF-8. Absent rather than empty. */
  readonly message?: Uint8Array
}

export interface PutRequest extends WithMessage {
  readonly kind: 'put'
  readonly key: Uint8Array
  readonly value: Uint8Array
  readonly lease: LeaseId
  readonly prevKv: boolean
  readonly ignoreValue: boolean
  readonly ignoreLease: boolean
}

export interface DeleteRangeRequest extends WithMessage {
  readonly kind: 'deleteRange'
  readonly key: Uint8Array
  readonly rangeEnd: RangeEnd
  readonly prevKv: boolean
}

/** Adds to a key whose value is a decimal 64-bit integer. It only occurs in a transaction. */
export interface IncrementRequest {
  readonly kind: 'increment'
  readonly key: Uint8Array
  readonly by: bigint
  readonly min?: bigint
  readonly max?: bigint
  /** If not 0, a key that the increment creates gets a fixed lease of this many seconds. */
  readonly ttl: number
}

/**
 * A compare stores its result and target as raw numbers. etcd does not reject unknown values here,
 * and lets them fall through its switch statements.
 */
export const CompareResult = { Equal: 0, Greater: 1, Less: 2, NotEqual: 3 } as const
export const CompareTarget = { Version: 0, Create: 1, Mod: 2, Value: 3, Lease: 4 } as const

export interface Compare {
  readonly result: number
  readonly target: number
  readonly key: Uint8Array
  readonly rangeEnd: RangeEnd
  /**
   * The value to compare `target` against. If the request set the operand for a different target,
   * this is the zero value. Integers are bigints to avoid losing precision.
   */
  readonly operand: Uint8Array | bigint
}

/** An operation without a request (`{}`) has kind 'empty'. */
export type RequestOp =
  | RangeRequest
  | PutRequest
  | DeleteRangeRequest
  | IncrementRequest
  | TxnRequest
  | { readonly kind: 'empty' }

export interface TxnRequest extends WithMessage {
  readonly kind: 'txn'
  readonly compare: readonly Compare[]
  readonly success: readonly RequestOp[]
  readonly failure: readonly RequestOp[]
  /**
   * The proposer sets this on the outermost transaction if an increment has a TTL. The leases get
   * unused IDs from `firstId` up, and start at `time`, in milliseconds since the epoch.
   */
  readonly grants?: { readonly firstId: LeaseId; readonly time: number }
}

/** Restores a range to its content at `revision`. */
export interface RollbackRequest extends WithMessage {
  readonly kind: 'rollback'
  readonly key: Uint8Array
  readonly rangeEnd: RangeEnd
  readonly revision: number
  /** A dry run is a read, and never reaches the log. */
  readonly dryRun: boolean
  /** If not 0, the rollback is rejected if it would undo a change made after this revision. */
  readonly ifUnchangedSince: number
}

export interface CompactionRequest {
  readonly kind: 'compaction'
  readonly revision: number
  /** Whether to respond only after the compacted data has been removed from disk. */
  readonly physical: boolean
}

export interface LeaseGrantRequest {
  readonly kind: 'leaseGrant'
  /** Never 0, because the proposer has already assigned an ID. */
  readonly id: LeaseId
  /** The granted TTL in seconds, already raised to the minimum by the proposer. */
  readonly ttl: number
  /**
   * When the lease was requested, in milliseconds since the epoch according to the proposer's
   * clock. A fixed lease's TTL counts from then. For others, it schedules the first expiry check.
   */
  readonly time?: number
  /** Whether the lease ends at a deadline that nothing extends. */
  readonly fixed?: boolean
}

export interface LeaseRevokeRequest {
  readonly kind: 'leaseRevoke'
  readonly id: LeaseId
  /**
   * If set, the lease is revoked only if it was granted by the entry at this index. This check is
   * needed because lease IDs can be reused.
   */
  readonly granted?: LogIndex
}

/** An auth change. It does not modify keys or create a revision. */
export interface AuthRequest {
  readonly kind: 'auth'
  readonly op: AuthOp
}

/** The requests that a log entry can contain. */
export type WriteRequest =
  | PutRequest
  | DeleteRangeRequest
  | TxnRequest
  | RollbackRequest
  | CompactionRequest
  | LeaseGrantRequest
  | LeaseRevokeRequest
  | AuthRequest

/**
 * The store's responses have no header, because the caller adds it. Nested responses carry only a
 * `headerRevision`.
 */
export interface RangeResponse {
  readonly kind: 'range'
  readonly kvs: readonly KeyValue[]
  readonly more: boolean
  readonly count: number
}

export interface PutResponse {
  readonly kind: 'put'
  readonly prevKv: KeyValue | null
}

export interface DeleteRangeResponse {
  readonly kind: 'deleteRange'
  readonly deleted: number
  readonly prevKvs: readonly KeyValue[]
}

interface IncrementResponse {
  readonly kind: 'increment'
  readonly value: bigint
}

export interface TxnResponse {
  readonly kind: 'txn'
  readonly succeeded: boolean
  readonly responses: readonly OpResponse[]
}

export type OpResponse = (
  | RangeResponse
  | PutResponse
  | DeleteRangeResponse
  | IncrementResponse
  | TxnResponse
) & {
  /** The revision in the nested header, or null if etcd leaves that header empty. */
  readonly headerRevision: Revision | null
}

export interface RollbackResponse {
  readonly kind: 'rollback'
  /** Whether any key is written or deleted. */
  readonly changed: boolean
  /** The changes that a dry run would make. Empty otherwise. */
  readonly events: readonly KeyChange[]
  /** The keys that differ from the requested revision, but are skipped because of a lease. */
  readonly skipped: readonly Uint8Array[]
}

/** The following responses contain no keys. */
export interface CompactionResponse {
  readonly kind: 'compaction'
}

export interface LeaseGrantResponse {
  readonly kind: 'leaseGrant'
  readonly id: LeaseId
  /** The granted TTL in seconds. */
  readonly ttl: number
}

export interface LeaseRevokeResponse {
  readonly kind: 'leaseRevoke'
}

export interface AuthResponse {
  readonly kind: 'auth'
  /** The issued token, or null if none was requested. */
  readonly token: string | null
}

export type WriteResponse =
  | PutResponse
  | DeleteRangeResponse
  | TxnResponse
  | RollbackResponse
  | CompactionResponse
  | LeaseGrantResponse
  | LeaseRevokeResponse
  | AuthResponse

/**
 * One page of a range response. Most responses fit in a single page. Concatenating the `kvs` of all
 * pages gives the full result.
 */
export interface RangePage extends RangeResponse {
  /** The store's revision at the time of the request. It is the same on every page. */
  readonly headerRevision: Revision
  /**
   * The cursor of the next page, or null on the last page. `count` and `more` always describe the
   * full result.
   */
  readonly next: RangeCursor | null
  /** Set if the reader's copy of the range is up to date. The page then has no `kvs`. */
  readonly unchanged?: true
}

/** A reader's copy of a range: the revision that it was read at, and its number of keys. */
export interface RangeCopy {
  readonly revision: number
  readonly count: number
}

/**
 * The position in a paginated range. It is valid only with the original request. See
 * `encodeCursor`.
 */
export interface RangeCursor {
  /** The first key of the next page. */
  readonly from: Uint8Array
  /** The revision at which all pages are read. */
  readonly revision: Revision
  readonly headerRevision: Revision
  /** The number of keys returned so far. */
  readonly returned: number
  readonly count: number
  readonly more: boolean
}

/**
 * The result of applying an entry. It contains everything needed to build the response later by
 * reading from the store. Outcomes are not persisted. For a retried request, the outcome is
 * reconstructed from the history.
 */
export interface ApplyOutcome {
  /** The store's revision after the entry, used in the response header. */
  readonly revision: Revision
  /** Whether the entry created `revision`. */
  readonly wrote: boolean
  /** The reason why the entry was rejected, or null if it succeeded. */
  readonly error: EtcdError | null
  /** The branch taken by each transaction that was reached, in depth-first pre-order. */
  readonly branches: readonly boolean[]
  /** One item per executed operation, in order. Nested transactions are flattened. */
  readonly ops: readonly OpOutcome[]
  /** The token issued by an authenticate request. */
  readonly token?: string
}

/** A response and the revision for its header. */
export interface WithRevision<A> {
  readonly revision: Revision
  readonly response: A
}

export interface OpOutcome {
  /**
   * How many changes the revision contained before this operation ran. Only those changes were
   * visible to the operation.
   */
  readonly sub: number
  /** The number of keys that the operation changed. */
  readonly changed: number
  /** The result of an increment. */
  readonly value?: bigint
  /** The lease that an increment has granted. Absent if that was before a restart or a retry. */
  readonly granted?: LeaseId
}

/** A record in the deduplication window, used to respond to a retried request. */
export interface RecentEntry {
  readonly index: LogIndex
  /** The store's revision after the entry. */
  readonly revision: Revision
  readonly wrote: boolean
  /** A code from results.ts, or 0 for success. `resultToError` converts it to an error. */
  readonly result: number
}

/** An entry that takes several turns to apply. Its revision is not visible yet. */
export interface PendingJob {
  readonly index: LogIndex
  /** The revision being written, which is the current revision + 1. */
  readonly revision: Revision
  /**
   * True if the entry has changed more than LONG_CHANGES keys. Such an entry only becomes visible
   * once `mayPublish` allows it.
   */
  readonly long: boolean
}

/** A change to one key. As in etcd, a delete event's `kv` has only `key` and `modRevision`. */
export interface Event {
  readonly kv: KeyValue
  readonly deleted: boolean
  readonly sub: number
  /**
   * The key's previous version, or null if there was none. If absent, it is looked up in the key's
   * row.
   */
  readonly before?: VersionRef | null
}

/** A change to one key, with the key-value pair that it replaced. */
export interface KeyChange extends Pick<Event, 'kv' | 'deleted'> {
  readonly prevKv: KeyValue | null
}

/** When an entry was proposed, and for which user. */
export interface Stamp {
  /** In milliseconds since the epoch, on the proposer's clock. */
  readonly time: number
  /** Empty if auth was disabled. */
  readonly user: string
}

/** Why a revision was created. These numbers are stored, and are part of the API. */
export const Cause = { Request: 0, LeaseRevoked: 1, LeaseExpired: 2, Rollback: 3 } as const

/** Who created a revision, when and why. All fields are zero or empty if it was not recorded. */
export interface Origin extends Stamp {
  readonly message: string
  readonly cause: number
  /** The revision that a rollback restored, or 0. */
  readonly restored: number
}

export interface HistoryRequest {
  readonly key: Uint8Array
  readonly rangeEnd: RangeEnd
  /** The newest revision to return. A value ≤ 0 means the latest. */
  readonly maxRevision: number
  /** The maximum number of revisions. A value ≤ 0 means HISTORY_PAGE_REVISIONS. */
  readonly limit: number
  readonly keysOnly: boolean
}

/** The changes that one revision made to a range. */
export interface RevisionChanges extends Origin {
  readonly revision: Revision
  /** In the order in which they were made. */
  readonly events: readonly KeyChange[]
  /** Whether the first events were omitted because they do not fit in a page. */
  readonly truncated: boolean
}

export interface HistoryPage {
  readonly headerRevision: Revision
  /** Newest first. */
  readonly revisions: readonly RevisionChanges[]
  /** The `maxRevision` of the next page, or 0 after the last page. */
  readonly next: number
  /** The revision of the last compaction, or 0. The history is complete only after it. */
  readonly compactRevision: Revision
}

/**
 * The parameters of a watch. As in etcd's server, an empty key has been replaced by a single zero
 * byte.
 */
export interface WatchSpec {
  /** A signed 64-bit integer. */
  readonly id: bigint
  readonly key: Uint8Array
  readonly rangeEnd: Uint8Array
  /** The requested start revision. A value ≤ 0 watches future changes only. */
  readonly startRevision: number
  readonly noPut: boolean
  readonly noDelete: boolean
  readonly prevKv: boolean
  readonly fragment: boolean
  readonly progressNotify: boolean
}

/** The changes that one applied batch made visible. */
export interface AppliedBatch {
  /** The applied index after the batch. */
  readonly index: LogIndex
  /** The first revision that the batch created, or `last` + 1 if it created none. */
  readonly first: Revision
  /** The current revision after the batch. */
  readonly last: Revision
  /**
   * The events from `first` to `last`, in order. If there were too many to buffer, this is null and
   * the caller must read them with `Store.history`.
   */
  readonly events: readonly Event[] | null
}

export interface HashResponse {
  /** A CRC32C, as an unsigned 32-bit integer. */
  readonly hash: number
  readonly compactRevision: Revision
  readonly hashRevision: Revision
  /** The store's revision at the time of the request. */
  readonly headerRevision: Revision
}

/**
 * A read that may span several turns. Call `step` until it returns a non-null result. A job is
 * read-only and does not see writes made between its steps. It throws the `compacted` EtcdError if
 * physical compaction removes data that it still needs (see `Store.pin`), and ResourceExhausted if
 * the response exceeds a limit.
 */
export interface Job<T> {
  /** The lowest revision that the job reads. Pin it if the job outlives the current turn. */
  readonly pinRevision: Revision
  /** The bytes of response data collected so far. */
  readonly bytes: number
  /** The work done so far, in rows. About 1 KiB of data counts as one more row. */
  readonly cost: number
  /**
   * Advances the job by visiting up to roughly `rowBudget` rows and collecting up to roughly
   * `byteBudget` bytes. Every call makes progress.
   */
  step(rowBudget: number, byteBudget: number): T | null
}

/** An event as it is sent to watchers. */
export interface EncodedEvent {
  readonly data: string | Uint8Array
  /** The event's protobuf-encoded size, used to decide where to split a response into fragments. */
  readonly size: number
}
