/** Descriptions for the OpenAPI document that do not come from services.proto. */

export const TAGS: Readonly<Record<string, string>> = {
  Keys: 'Read, write and delete keys.',
  Watches: 'Stream changes to keys. Each change is delivered once, in revision order.',
  Leases:
    'Leases have a time to live (TTL). When a lease expires or is revoked, its keys are deleted.',
  'Locks and elections':
    'Distributed locks and leader election. A lock or leadership is released when its lease ends.',
  'Settled writes':
    'Wait until a write is in effect for every reader. These calls are extensions to etcd’s API.',
  Auth: 'Manage users, API keys, roles and the key ranges that each role can read and write.',
  Members: 'List and change the members of the cluster.',
  Maintenance: 'Member status, alarms, hashes and snapshots.',
}

/** Maps service names to tags. A service that is not listed uses its own name as the tag. */
export const SERVICE_TAGS: Readonly<Record<string, string>> = {
  KV: 'Keys',
  Counters: 'Keys',
  Revisions: 'Keys',
  Watch: 'Watches',
  Lease: 'Leases',
  Lock: 'Locks and elections',
  Election: 'Locks and elections',
  Cluster: 'Members',
  Settlement: 'Settled writes',
  ApiKeys: 'Auth',
}

/**
 * Descriptions of fields that are not self-explanatory. Use `Message.field` as the key to describe
 * one message's field, or just `field` to describe that field in every message.
 */
export const FIELDS: Readonly<Record<string, string>> = {
  range_end:
    'The exclusive end of the range. If empty, the range is just `key`. A zero byte (`AA==`) selects all keys from `key` on. For a prefix, use `key` with its last byte incremented.',
  'RangeRequest.revision': 'The revision to read at. If 0, the latest revision is used.',
  'RangeRequest.serializable':
    'Read from the member’s local state without contacting a quorum. The result may be stale.',
  'RangeRequest.quorate_cache':
    'Quorate only. Marks a read that fills a cache, and describes the copy that the cache already has. Pass `{}` if it has none. Ignored in a transaction.',
  'RangeRequest.quorate_no_count':
    'Quorate only. Allows the server to return a `count` of -1 instead of reading the keys beyond `limit`. `more` stays exact. Ignored with `count_only`.',
  'CachedCopy.cluster_id': 'The `header.cluster_id` of the response that the copy came from.',
  'CachedCopy.revision': 'The `header.revision` of that response.',
  'CachedCopy.count': 'The number of keys in the copy.',
  'CacheStatus.lifetime_ms':
    'How long the copy may be used, in milliseconds from before the request was sent.',
  'CacheStatus.unchanged': 'Whether the copy is up to date. If so, the response has no `kvs`.',
  'RangeResponse.more': 'Whether the range has more keys than `limit`.',
  'RangeResponse.count': 'The total number of keys in the range, regardless of `limit`.',
  'KeyValue.version': 'The number of times that the key has been written since it was created.',
  'KeyValue.lease':
    'The ID of the attached lease, or 0 for none. The key is deleted when the lease ends.',
  'PutRequest.prev_kv': 'Return the previous key-value pair.',
  'PutRequest.ignore_value': 'Keep the current value and update only the lease.',
  'PutRequest.ignore_lease': 'Keep the current lease and update only the value.',
  quorate_current_password:
    "The caller's current password. With it, a user needs no role to change their own password.",
  quorate_passive: 'Quorate only. The call does not keep members warm.',
  quorate_message:
    'Quorate only. Stored with the revision. At most 1,024 bytes, and only at a transaction’s top level.',
  'IncrementRequest.by': 'The amount to add. The default is 1.',
  'IncrementRequest.min': 'A negative `by` fails if the result is lower.',
  'IncrementRequest.max': 'A positive `by` fails if the result is higher.',
  'IncrementRequest.ttl': 'If this call creates the key, it expires after this many seconds.',
  'IncrementResponse.value': 'The result.',
  'GetSchemaRequest.prefix': 'The prefix. It is empty or ends with a slash.',
  'GetSchemaResponse.schema':
    'The prefix’s JSON Schema, without the fields that the caller may not read. Empty if it has none.',
  'GetSchemaResponse.mod_revision': 'The revision at which the schema was last written.',
  'GetSchemaResponse.prefixes': 'The prefixes that start with the requested one and have a schema.',
  'GetSchemaResponse.more': 'Whether the cluster has too many schemas to list them all.',
  'HistoryRequest.max_revision':
    'The newest revision to return. If 0, the latest revision is used.',
  'HistoryRequest.limit': 'The maximum number of revisions to return. If 0, the limit is 100.',
  'HistoryRequest.keys_only': 'Omit values and previous key-value pairs.',
  'HistoryResponse.next_revision':
    'The `max_revision` of the next page, or 0 after the last page. A page can be short or empty even if more follow.',
  'HistoryResponse.compact_revision':
    'The history is complete only after this revision. Up to it, only the puts that were still current at this revision are listed, without `prev_kv`.',
  'RevisionChanges.time':
    'Milliseconds since the epoch, on the clock of the member that received the write. 0 if it was not recorded.',
  'RevisionChanges.user': 'The user who made the change. Empty if auth was disabled.',
  'RevisionChanges.restored_revision': 'For a rollback, the revision that it restored.',
  'RevisionChanges.truncated':
    'Whether some events were omitted because they do not fit in a page. Request a smaller range to see them.',
  'RollbackRequest.revision': 'The revision to restore.',
  'RollbackRequest.dry_run': 'Return the changes in `events` without making them.',
  'RollbackRequest.if_unchanged_since':
    'If not 0, fail instead of undoing a change that was made after this revision. Pass the revision in the header of a dry run.',
  'RollbackResponse.changed':
    'Whether any key is written or deleted. If not, no revision is created.',
  'RollbackResponse.skipped':
    'The keys that differ from that revision, but are left unchanged because they have a lease or had one then.',
  'CompactionRequest.physical':
    'Wait until the compacted revisions have been removed from storage.',
  'LeaseGrantRequest.TTL': 'The time to live in seconds. Each keepalive resets it.',
  'LeaseGrantRequest.quorate_fixed':
    'If true, the lease ends `TTL` seconds after its grant, and a keepalive only returns the time left.',
  'LeaseGrantRequest.ID': 'The lease ID. If 0, the cluster chooses one.',
  'WatchCreateRequest.start_revision':
    'The revision to start watching from, inclusive. If 0, the watch starts with the next change.',
  'WatchCreateRequest.progress_notify':
    'Send periodic progress notifications with the revision that the watch has reached.',
  'WatchResponse.compact_revision':
    'Set if the watch’s revision has been compacted. Create a new watch from this revision.',
  'ApiKeyCreateRequest.name': 'Unique in the cluster: 1 to 64 letters, digits, `.`, `_` or `-`.',
  'ApiKeyCreateRequest.user': 'The user whose permissions apply.',
  'ApiKeyCreateResponse.api_key':
    'The cluster stores only a hash, so it cannot show the key again.',
  'ApiKeyRevokeRequest.name': 'The key to revoke.',
  'ApiKeyRevokeRequest.user': 'Without a name, revokes all keys of this user.',
  'SettleRequest.revision': 'The revision in the header of the write’s response.',
  'SettleRequest.cluster_id':
    'The cluster ID in the same header. If set, the call fails if the cluster was recovered or replaced.',
  'SettleRequest.timeout_ms':
    'How long to wait for the members. The default and the limit is the call’s timeout.',
  'SettleResponse.complete': 'Whether every member serves the revision.',
  'SettleResponse.wait_ms':
    'How long to wait until the revision is settled. It is longer if a member is missing.',
  'SetCacheLifetimeRequest.lifetime_ms':
    'How long a client may serve a cached copy, from 0 to 300,000 milliseconds.',
  'CacheLifetimeResponse.wait_ms': 'How long a settled write waits for cached copies to expire.',
  'CacheLifetimeResponse.version': 'The number of times that the lifetime was set.',
  'ResponseHeader.revision':
    'The latest revision that the member had applied when it served the request.',
}
