/** Encodes the contents of etcd's buckets other than `key`. parse.ts decodes them. */

import {
  type AuthRow,
  AuthRowKind,
  decodeAuthState,
  decodeRole,
  decodeUser,
  type Permission,
  type User,
} from '../auth/index.ts'
import { compareBytes, textOf } from '../base/bytes.ts'
import { hexOf } from '../base/hex.ts'
import type { MemberInfo, Membership } from '../cluster/membership.ts'
import { fromPermission } from '../etcd/auth.ts'
import { encode } from '../etcd/codec.ts'
import type { ClusterAlarm } from '../etcd/maintenance.ts'
import { leaseBytes } from '../lease/index.ts'
import type { LeaseId, LogIndex, Revision, Term } from '../types.ts'

/** A key in the `cluster` bucket that etcd ignores. Its value is in decimal milliseconds. */
export const CACHE_LIFETIME_KEY = 'quorateCacheLifetime'

/** In the `cluster` bucket, an API key's row is stored under this prefix and its hash. */
export const API_KEY_PREFIX = 'quorateApiKey/'

const encoder = new TextEncoder()

/**
 * All of etcd's buckets, in the order that a backup fills them. A backup file includes every
 * bucket, even the empty ones.
 */
export const BUCKETS = [
  'key',
  'lease',
  'authUsers',
  'authRoles',
  'auth',
  'alarm',
  'cluster',
  'members',
  'members_removed',
  'meta',
] as const
export type BucketName = (typeof BUCKETS)[number]

/** Encodes a number as etcd does: eight bytes, big-endian. */
export function uint64Bytes(n: bigint): Uint8Array {
  const bytes = new Uint8Array(8)
  new DataView(bytes.buffer).setBigUint64(0, n)
  return bytes
}

/** Encodes a revision as etcd does: main revision, underscore, sub revision. */
export function revisionBytes(main: Revision, sub = 0): Uint8Array {
  const bytes = new Uint8Array(17)
  const view = new DataView(bytes.buffer)
  view.setBigUint64(0, BigInt(main))
  bytes[8] = 0x5f
  view.setBigUint64(9, BigInt(sub))
  return bytes
}

/** Encodes a lease as its ID and a leasepb.Lease. `deadline` is 0 unless the lease is fixed. */
export function leaseEntry(
  id: LeaseId,
  ttl: number,
  deadline: number,
): readonly [Uint8Array, Uint8Array] {
  return [leaseBytes(id), encode('StoredLease', { ID: id, TTL: ttl, quorateDeadline: deadline })]
}

/** Encodes an authpb.User. Like etcd, it writes `options` even if none are set. */
function userValue({ name, password, roles, noPassword }: User): Uint8Array {
  return encode('StoredUser', { name, password, roles, options: { noPassword } })
}

/** Encodes an authpb.Role. */
function roleValue(name: string, permissions: readonly Permission[]): Uint8Array {
  return encode('StoredRole', { name, permissions: permissions.map(fromPermission) })
}

export interface BucketEntry {
  readonly bucket: BucketName
  readonly key: Uint8Array
  readonly value: Uint8Array
}

function entry(bucket: BucketName, key: string, value: Uint8Array | string): BucketEntry {
  return {
    bucket,
    key: encoder.encode(key),
    value: typeof value === 'string' ? encoder.encode(value) : value,
  }
}

/** Returns the bucket entry for a user or role row, or null for any other row. */
export function authEntry({ kind, key, data }: AuthRow): BucketEntry | null {
  const name = textOf(key)
  if (kind === AuthRowKind.User)
    return { bucket: 'authUsers', key, value: userValue(decodeUser(name, data)) }
  return kind === AuthRowKind.Role
    ? { bucket: 'authRoles', key, value: roleValue(name, decodeRole(data)) }
    : null
}

/** Cluster-wide metadata that a backup stores alongside keys, leases, users and roles. */
export interface ClusterState {
  readonly membership: Membership
  readonly voters: readonly bigint[]
  readonly learners: readonly bigint[]
  readonly alarms: readonly ClusterAlarm[]
  /** The target version of a downgrade in progress, or empty if there is none. */
  readonly downgrade: string
  /** The cache lifetime, if the cluster's owner has set one. */
  readonly cacheLifetimeMs?: number | null | undefined
  readonly index: LogIndex
  readonly term: Term
  /** −1 if the store has never been compacted. */
  readonly compacted: Revision
  /** The auth state row, or null if auth was never changed. */
  readonly auth: AuthRow | null
  readonly apiKeys: readonly AuthRow[]
  readonly clusterVersion: string
  readonly storageVersion: string
}

/** Returns the entries of the small buckets, sorted by bucket and then by key. */
export function clusterEntries(state: ClusterState): BucketEntry[] {
  const { membership } = state
  const list = [
    ...authState(state.auth),
    ...state.alarms.map(alarmEntry),
    entry('cluster', 'clusterVersion', state.clusterVersion),
    ...state.apiKeys.map(({ key, data }) => entry('cluster', API_KEY_PREFIX + hexOf(key), data)),
    ...membership.members.map((m) => entry('members', hexId(m.id), memberJson(m))),
    ...membership.removed.map((id) => entry('members_removed', hexId(id), 'removed')),
    entry('meta', 'confState', confJson(state)),
    entry('meta', 'consistent_index', uint64Bytes(BigInt(state.index))),
    entry('meta', 'storageVersion', state.storageVersion),
    entry('meta', 'term', uint64Bytes(BigInt(state.term))),
  ]
  if (state.downgrade !== '') {
    const info = { 'target-version': state.downgrade, enabled: true }
    list.push(entry('cluster', 'downgrade', JSON.stringify(info)))
  }
  if (typeof state.cacheLifetimeMs === 'number')
    list.push(entry('cluster', CACHE_LIFETIME_KEY, String(state.cacheLifetimeMs)))
  if (state.compacted >= 0) {
    for (const mark of ['scheduledCompactRev', 'finishedCompactRev'])
      list.push(entry('meta', mark, revisionBytes(state.compacted)))
  }
  return list.sort(
    (a, b) => BUCKETS.indexOf(a.bucket) - BUCKETS.indexOf(b.bucket) || compareKeys(a, b),
  )
}

function compareKeys(a: BucketEntry, b: BucketEntry): number {
  return compareBytes(a.key, b.key)
}

function authState(row: AuthRow | null): BucketEntry[] {
  const { enabled, revision } = decodeAuthState(row?.data ?? null)
  return [
    entry('auth', 'authEnabled', new Uint8Array([enabled ? 1 : 0])),
    entry('auth', 'authRevision', uint64Bytes(BigInt(revision))),
  ]
}

/** etcd encodes an alarm entirely in the key and leaves the value empty. */
function alarmEntry({ member, type }: ClusterAlarm): BucketEntry {
  const key = encode('AlarmMember', { memberID: member, alarm: type })
  return { bucket: 'alarm', key, value: new Uint8Array(0) }
}

function hexId(id: bigint): string {
  return id.toString(16)
}

/** Builds the JSON by hand, because JSON.stringify cannot write 64-bit IDs. */
function memberJson({ id, peerURLs, learner, clientURLs, ...info }: MemberInfo): string {
  const name = info.label ?? info.name
  const { peers, ...rest } = {
    peers: peerURLs,
    ...(learner ? { isLearner: true } : {}),
    ...(name === '' ? {} : { name }),
    ...(clientURLs.length === 0 ? {} : { clientURLs }),
  }
  const extra = JSON.stringify(rest).slice(1, -1)
  return `{"id":${id},"peerURLs":${JSON.stringify(peers)}${extra === '' ? '' : `,${extra}`}}`
}

function confJson({ voters, learners }: ClusterState): string {
  const extra = learners.length === 0 ? '' : `"learners":[${learners.join(',')}],`
  return `{"voters":[${voters.join(',')}],${extra}"auto_leave":false}`
}
