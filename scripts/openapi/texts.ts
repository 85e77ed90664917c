/** The texts of the OpenAPI document that are not in services.proto. */

export const TAGS: Readonly<Record<string, string>> = {
  Keys: 'Keys and values are base64, numbers of 64 bits are strings.',
  Watches: 'Every change of keys, once and in order.',
  Leases: 'Keys that go when nobody keeps their lease alive.',
  'Locks and elections': 'Held as long as a lease lives.',
  Auth: 'Users, roles, and the keys that a role may read and write.',
  Members: 'Who is in the cluster.',
  Maintenance: 'State, alarms, hashes, snapshots.',
}

/** The tag of each service whose name is not its tag. */
export const SERVICE_TAGS: Readonly<Record<string, string>> = {
  KV: 'Keys',
  Watch: 'Watches',
  Lease: 'Leases',
  Lock: 'Locks and elections',
  Election: 'Locks and elections',
  Cluster: 'Members',
}

/** What a field means, where its name does not say it. `Message.field`, or `field` in all. */
export const FIELDS: Readonly<Record<string, string>> = {
  range_end:
    'The first key that is not meant. Empty: `key` alone; a zero byte (`AA==`): all from `key` on; `key` with its last byte one higher: all that begin with `key`.',
  'RangeRequest.revision': 'As it was at this revision; 0: now.',
  'RangeRequest.serializable':
    'What the asked member has, without asking the others: it may be old.',
  'RangeResponse.more': 'There are more keys than `limit`.',
  'RangeResponse.count': 'How many keys there are in the range, whatever the limit.',
  'KeyValue.version': 'How often the key was put since it was created.',
  'KeyValue.lease': 'The key goes when this lease ends; 0: it stays.',
  'PutRequest.prev_kv': 'Answer with what was there before.',
  'PutRequest.ignore_value': 'Keep the value, and change the lease alone.',
  'PutRequest.ignore_lease': 'Keep the lease, and change the value alone.',
  'CompactionRequest.physical': 'Answer only once the space is free.',
  'LeaseGrantRequest.TTL': 'Seconds that it lives without a keepalive.',
  'LeaseGrantRequest.ID': '0: the cluster chooses one.',
  'WatchCreateRequest.start_revision': 'Begin with the changes of this revision; 0: with the next.',
  'WatchCreateRequest.progress_notify': 'Say now and then up to where all is told.',
  'WatchResponse.compact_revision': 'The watch began too early: begin again at this revision.',
  'ResponseHeader.revision': 'The newest revision that the member had applied.',
}
