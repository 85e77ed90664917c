/**
 * Stores who created a revision, when and why.
 *
 * The origin is appended to a version's record, after its KeyValue message. It therefore needs no
 * row of its own, and is not part of HashKV. To keep large revisions small, a row needs it only on
 * the first of its versions from that revision. Reading the row of any version finds its origin.
 */
import { concat } from '../../base/bytes.ts'
import { ReverseWriter, WireReader } from '../../proto/wire.ts'
import { Cause, type Origin, type Stamp, type WriteRequest } from '../model/types.ts'
import { messageOf } from '../model/validate.ts'
import { decodeRecords, NO_ORIGIN, type StoredVersion } from './record.ts'

/** The fields of HistoryVersion in storage.proto. */
const Field = { Time: 9, User: 10, Message: 11, Cause: 12, Restored: 13 } as const
/** The field of HistoryVersions that holds a record. */
const RECORD_FIELD = 1
/** The size of an origin that has only a time. */
const USUAL_BYTES = 7

/** Encodes the origin of the revision that a request creates. */
export function encodeOrigin(request: WriteRequest, stamp: Stamp | null): Uint8Array {
  if (stamp === null) return NO_ORIGIN
  const cause = causeOf(request)
  const w = new ReverseWriter(USUAL_BYTES)
  if (request.kind === 'rollback') w.number(Field.Restored, request.revision)
  w.number(Field.Cause, cause)
  w.bytes(Field.Message, messageOf(request) ?? NO_ORIGIN)
  // The leader expires leases in root's name, but no user asked for it.
  if (cause !== Cause.LeaseExpired) w.string(Field.User, stamp.user)
  w.number(Field.Time, stamp.time)
  return w.finish()
}

function causeOf(request: WriteRequest): number {
  if (request.kind === 'rollback') return Cause.Rollback
  if (request.kind !== 'leaseRevoke') return Cause.Request
  return request.granted === undefined ? Cause.LeaseRevoked : Cause.LeaseExpired
}

export function decodeOrigin(encoded: Uint8Array): Origin {
  const origin = { time: 0, user: '', message: '', cause: 0, restored: 0 }
  for (const reader = new WireReader(encoded); !reader.done; ) {
    const tag = reader.tag()
    const field = tag >>> 3
    if (field === Field.Time) origin.time = reader.int64Clamped()
    else if (field === Field.User) origin.user = reader.string()
    else if (field === Field.Message) origin.message = reader.string()
    else if (field === Field.Cause) origin.cause = reader.int64Clamped()
    else if (field === Field.Restored) origin.restored = reader.int64Clamped()
    else reader.skip(tag & 7)
  }
  return origin
}

/** Returns the size of the origin that the record itself holds, or 0. */
function ownOriginBytes({ encoded, message }: StoredVersion): number {
  return encoded.byteOffset + encoded.length - message.byteOffset - message.length
}

/** Returns the encoded origin of `records[i]`. `records` are all versions of one row. */
export function originAt(records: readonly StoredVersion[], i: number): Uint8Array {
  const rev = records[i]?.rev
  // A binary search, because a row can hold thousands of versions from one revision.
  let [first, end] = [0, i]
  while (first < end) {
    const middle = (first + end) >> 1
    if (records[middle]?.rev === rev) end = middle
    else first = middle + 1
  }
  const record = records[first] as StoredVersion
  const bytes = ownOriginBytes(record)
  return bytes === 0 ? NO_ORIGIN : record.encoded.subarray(-bytes)
}

/**
 * Filters the versions of a row. If that removes the record that holds a revision's origin, the
 * origin moves to the first remaining version of that revision.
 */
export function filterRecords(
  records: readonly StoredVersion[],
  keep: (record: StoredVersion) => boolean,
): StoredVersion[] {
  const kept: StoredVersion[] = []
  for (const [i, record] of records.entries()) {
    if (!keep(record)) continue
    const isBare = kept.at(-1)?.rev !== record.rev && ownOriginBytes(record) === 0
    kept.push(isBare ? withOrigin(record, originAt(records, i)) : record)
  }
  return kept
}

function withOrigin(record: StoredVersion, origin: Uint8Array): StoredVersion {
  if (origin.length === 0) return record
  const reader = new WireReader(record.encoded)
  reader.tag()
  const w = new ReverseWriter()
  w.bytes(RECORD_FIELD, concat([reader.bytes(), origin]))
  return decodeRecords(w.finish())[0] as StoredVersion
}
