/**
 * Decodes the contents of etcd's buckets: key versions, leases, users, roles and alarms. The file
 * is untrusted, so anything that etcd would not write is an error.
 */

import { type ApiKey, type AuthRow, decodeApiKey, encodeRoleRow, type User } from '../auth/index.ts'
import { isApiKeyName } from '../base/api-key.ts'
import { EMPTY, textOf } from '../base/bytes.ts'
import { bytesOfHex } from '../base/hex.ts'
import type { BucketEntry } from '../bbolt/index.ts'
import { EtcdError } from '../errors/index.ts'
import { toPermission } from '../etcd/auth.ts'
import { decode } from '../etcd/codec.ts'
import {
  MAX_CACHE_LIFETIME_MS,
  MAX_LEASE_TTL,
  MAX_REQUEST_BYTES,
  MAX_RESTORED_REVISION,
  MAX_USER_NAME_BYTES,
} from '../limits.ts'
import type { quorate } from '../proto/generated/member.js'
import { fromU64 } from '../proto/int64.ts'
import { BYTES, VARINT, WireReader } from '../proto/wire.ts'
import { type LeaseId, type LogIndex, leaseId, type Revision, revision } from '../types.ts'

/** Thrown if a database is not an etcd snapshot or cannot be restored. */
export class SnapshotError extends Error {
  constructor(detail: string) {
    super(`cannot restore the snapshot: ${detail}`)
    this.name = 'SnapshotError'
  }
}

/** A version of a key. `version` is 0 for a tombstone. */
export interface SnapshotVersion {
  readonly main: Revision
  readonly sub: number
  readonly key: Uint8Array
  readonly createRev: Revision
  readonly version: number
  readonly value: Uint8Array
  readonly lease: LeaseId
}

/** The maximum sub revision. A request with this many changes would far exceed the size limit. */
const MAX_SUB = 2 ** 31 - 1
const TOMBSTONE = 0x74

/** Runs `read` and turns decoding errors into a SnapshotError. */
function decodeOrThrow<T>(read: () => T): T {
  try {
    return read()
  } catch (e) {
    if (e instanceof EtcdError) throw new SnapshotError(e.message)
    throw e
  }
}

/** Rejects a row that is larger than any Quorate request could have written. */
function checkRow(detail: string, bytes: number): void {
  if (bytes > MAX_REQUEST_BYTES)
    throw new SnapshotError(`${detail} is ${bytes} bytes, the limit is ${MAX_REQUEST_BYTES}`)
}

/**
 * Validates a revision. Throws SnapshotError if it is so high that later revisions would lose
 * precision.
 */
export function checkRevision(n: number): Revision {
  if (n > MAX_RESTORED_REVISION)
    throw new SnapshotError(`revision ${n} exceeds the maximum of ${MAX_RESTORED_REVISION}`)
  return revision(n)
}

/**
 * Reads a big-endian uint64 by hand. Creating a DataView for every number would be five times
 * slower.
 */
function readUint64(bytes: Uint8Array, at: number): number {
  let n = 0
  for (let i = at; i < at + 8; i++) n = n * 256 + (bytes[i] ?? 0)
  if (n > Number.MAX_SAFE_INTEGER) throw new SnapshotError(`number ${n} is out of range`)
  return n
}

function toSafeNumber(n: bigint): number {
  if (n < 0n || n > BigInt(Number.MAX_SAFE_INTEGER))
    throw new SnapshotError(`number ${n} is out of range`)
  return Number(n)
}

/**
 * Decodes an entry of the `key` bucket. An entry with an empty key is the marker left by `etcdutl
 * snapshot restore --bump-revision`.
 */
export function parseVersion({ key, value }: BucketEntry): SnapshotVersion {
  const tombstone = key.length === 18 && key[17] === TOMBSTONE
  if ((key.length !== 17 && !tombstone) || key[8] !== 0x5f)
    throw new SnapshotError('malformed revision in the key bucket')
  const [main, sub] = [checkRevision(readUint64(key, 0)), readUint64(key, 9)]
  if (sub > MAX_SUB) throw new SnapshotError(`sub revision ${sub} is out of range`)
  const kv = decodeOrThrow(() => parseKeyValue(value))
  checkRow('a key-value pair', kv.key.length + kv.value.length)
  if (tombstone) return { ...DELETED, main, sub, key: kv.key }
  if (kv.key.length > 0) {
    if (kv.version < 1 || kv.modRev !== main)
      throw new SnapshotError('a key has an invalid version or mod revision')
    // A revision changes a key at most once.
    if (kv.createRev < 1 || kv.createRev > main || kv.version > main)
      throw new SnapshotError(
        "a key's create revision or version is inconsistent with its mod revision",
      )
  }
  const { key: name, version, value: content, lease } = kv
  return { main, sub, key: name, createRev: revision(kv.createRev), version, value: content, lease }
}

const DELETED = { createRev: revision(0), version: 0, value: EMPTY, lease: leaseId(0n) }

interface KeyValue {
  key: Uint8Array
  createRev: number
  modRev: number
  version: number
  value: Uint8Array
  lease: LeaseId
}

/**
 * Decodes an mvccpb.KeyValue. It avoids allocating intermediate objects because it runs for every
 * version in the file.
 */
function parseKeyValue(message: Uint8Array): KeyValue {
  const kv: KeyValue = {
    key: EMPTY,
    createRev: 0,
    modRev: 0,
    version: 0,
    value: EMPTY,
    lease: DELETED.lease,
  }
  const reader = new WireReader(message)
  while (!reader.done) {
    const tag = reader.tag()
    if (tag === ((1 << 3) | BYTES)) kv.key = reader.bytes()
    else if (tag === ((2 << 3) | VARINT)) kv.createRev = reader.int64Clamped()
    else if (tag === ((3 << 3) | VARINT)) kv.modRev = reader.int64Clamped()
    else if (tag === ((4 << 3) | VARINT)) kv.version = reader.int64Clamped()
    else if (tag === ((5 << 3) | BYTES)) kv.value = reader.bytes()
    else if (tag === ((6 << 3) | VARINT)) kv.lease = leaseId(reader.int64())
    else reader.skip(tag & 7)
  }
  return kv
}

/** Decodes a compaction revision from the `meta` bucket. Returns −1 if it is absent. */
export function parseCompactRevision(value: Uint8Array | undefined): Revision {
  if (value === undefined) return revision(-1)
  if (value.length < 17) throw new SnapshotError('malformed compaction revision')
  return revision(readUint64(value, 0))
}

export function parseUint64(value: Uint8Array | undefined): number {
  return value === undefined || value.length !== 8 ? 0 : readUint64(value, 0)
}

export interface ParsedLease {
  readonly id: LeaseId
  readonly ttl: number
  /** The time left in seconds. It is the full TTL if the file does not record it. */
  readonly remaining: number
  /** When a fixed lease ends, in milliseconds since the epoch. 0 for other leases. */
  readonly deadline: number
}

/** Decodes a leasepb.Lease. */
export function parseLease({ value }: BucketEntry): ParsedLease {
  const lease = decodeOrThrow(() => decode('StoredLease', value))
  const [ttl, remaining] = [toSafeNumber(lease.TTL), toSafeNumber(lease.remainingTTL)]
  if (ttl > MAX_LEASE_TTL) throw new SnapshotError(`lease TTL of ${ttl} seconds is too large`)
  return {
    id: leaseId(lease.ID),
    ttl,
    remaining: remaining > 0 ? Math.min(remaining, ttl) : ttl,
    deadline: toSafeNumber(lease.quorateDeadline),
  }
}

/** Decodes an authpb.User. Tokens issued up to log index `since` are invalid. */
export function parseUser({ value }: BucketEntry, since: LogIndex): User {
  checkRow('a user', value.length)
  const { options, ...user } = decodeOrThrow(() => decode('StoredUser', value))
  return { ...user, noPassword: options?.noPassword ?? false, since }
}

/** Converts an authpb.Role to an auth row. */
export function parseRole({ value }: BucketEntry): AuthRow {
  checkRow('a role', value.length)
  const { name, permissions } = decodeOrThrow(() => decode('StoredRole', value))
  return decodeOrThrow(() => encodeRoleRow(name, permissions.map(toPermission)))
}

/** Decodes an API key from its hash in hexadecimal, and its row. */
export function parseApiKeyRow(hash: string, value: Uint8Array): ApiKey {
  try {
    const key = decodeApiKey(bytesOfHex(hash), value)
    const isValid = isApiKeyName(key.name) && key.user.length <= MAX_USER_NAME_BYTES
    if (isValid && /^[0-9a-f]{64}$/.test(hash) && Number.isSafeInteger(key.created)) return key
  } catch {
    // Reported below.
  }
  throw new SnapshotError('malformed API key')
}

export function parseAlarm({ key }: BucketEntry): quorate.member.IAlarm {
  const { memberID, alarm } = decodeOrThrow(() => decode('AlarmMember', key))
  return { member: fromU64(memberID), type: alarm }
}

/** Returns the cache lifetime in milliseconds, or null if the file has none. */
export function parseCacheLifetime(value: Uint8Array | undefined): number | null {
  if (value === undefined) return null
  const text = new TextDecoder().decode(value)
  const ms = Number(text)
  if (!/^\d+$/.test(text) || ms > MAX_CACHE_LIFETIME_MS)
    throw new SnapshotError('invalid cache lifetime')
  return ms
}

/** Returns the target version of a downgrade in progress, or '' if there is none. */
export function parseDowngrade(value: Uint8Array | undefined): string {
  if (value === undefined) return ''
  let info: { 'target-version'?: unknown; enabled?: unknown } | null
  try {
    info = JSON.parse(textOf(value)) as typeof info
  } catch {
    throw new SnapshotError('the downgrade record is not valid JSON')
  }
  const target = info?.['target-version']
  if (info?.enabled !== true || typeof target !== 'string') return ''
  if (!/^\d{1,9}(\.\d{1,9}){1,2}$/.test(target))
    throw new SnapshotError('invalid downgrade target version')
  return target
}

/**
 * Throws if the file was written by a newer etcd than `supported`. etcd versions before 3.6 write
 * no storage version.
 */
export function checkVersion(value: Uint8Array | undefined, supported: string): void {
  if (value === undefined) return
  const version = textOf(value)
  const [major = 0, minor = 0] = version.split('.').map(Number)
  const [supportedMajor = 0, supportedMinor = 0] = supported.split('.').map(Number)
  if (major !== supportedMajor || !(minor <= supportedMinor))
    throw new SnapshotError(
      `unsupported storage version ${version} (the newest supported is ${supported})`,
    )
}
