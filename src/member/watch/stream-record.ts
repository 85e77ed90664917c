/**
 * The part of a watch stream that survives a restart or hibernation of its member.
 *
 * The watches are stored as a log: an entry creates, moves or removes one watch. The newest entries
 * are in the socket's attachment. When they outgrow it, they are appended to the local table
 * `watch_stream`. When more than half of the log is obsolete, it is rewritten. So a change costs
 * constant time and constant bytes on average, however many watches the stream has.
 *
 * An attachment holds the StreamNumbers, the encoded identity and then the newest entries.
 */

import { concat, EMPTY } from '../../base/bytes.ts'
import { hexOf } from '../../base/hex.ts'
import { invariant } from '../../base/invariant.ts'
import { blob, hasTable } from '../../base/sql.ts'
import type { WatchEncoding } from '../../etcd/watch.ts'
import { MAX_ATTACHMENT_BYTES, WATCH_ROW_BYTES } from '../../limits.ts'
import type { WatchSpec } from '../../mvcc/index.ts'
import type { Sql } from '../../ports.ts'
import { quorate } from '../../proto/generated/storage.js'
import { fromI64, toI64, toNumber } from '../../proto/int64.ts'
import { type LogIndex, logIndex } from '../../types.ts'
import type { Credentials } from '../access/access.ts'

const wire = quorate.storage.WatchStream
const FORMAT = 2
/** The format, then the five StreamNumbers as doubles, which are exact below 2^53. */
const NUMBERS_BYTES = 1 + 5 * 8

/** The numbers that change with every response. They are overwritten in place. */
export interface StreamNumbers {
  /** Every synced watch on the stream has been sent all of its events up to this revision. */
  readonly sent: number
  /** When the next progress notification is due, in epoch milliseconds. */
  readonly progressAt: number
  readonly sentBytes: number
  readonly acknowledgedBytes: number
  /** The client would resume no watch with progress_notify below this revision. */
  readonly resumeFloor: number
}

/** The properties that are fixed when a stream is opened. */
export interface StreamIdentity {
  readonly id: Uint8Array
  readonly requireLeader: boolean
  readonly encoding: WatchEncoding
  readonly acks: boolean
  readonly credentials: Credentials
  /** The user or network that is charged for the stream's memory. */
  readonly accountName: string
}

/** A watch and its position. */
export interface WatchPosition {
  readonly spec: WatchSpec
  /** True if a compaction has ended the watch. Its ID stays in use until the client cancels it. */
  readonly gone: boolean
  /**
   * The revision to resume from if the watch is behind. 0 if it is synced or starts at a future
   * revision.
   */
  readonly next: number
}

/** A stream's state as saved by an earlier incarnation. */
export interface LoadedStream {
  readonly record: StreamRecord
  readonly positions: readonly WatchPosition[]
  readonly nextId: bigint
  readonly numbers: StreamNumbers
}

const Flag = {
  NoPut: 1,
  NoDelete: 2,
  PrevKv: 4,
  Fragment: 8,
  ProgressNotify: 16,
  Gone: 32,
  Removed: 64,
} as const

export class StreamRecord {
  readonly identity: StreamIdentity
  readonly #sql: Sql
  #user = ''
  #authorizedAt = logIndex(0)
  #nextId = 0n
  /** The live watches, each with the size of its latest entry. */
  readonly #watches = new Map<
    bigint,
    { readonly position: WatchPosition; readonly bytes: number }
  >()
  #liveBytes = 0
  /**
   * The total log size in bytes, the number of table rows that it uses, and the newest entries,
   * which are not in the table yet.
   */
  #logBytes = 0
  #rows = 0
  #tail: Uint8Array[] = []
  /** The cached attachment, or null if there are unsaved changes. */
  #attachment: Uint8Array | null = null

  constructor(sql: Sql, identity: StreamIdentity) {
    this.#sql = sql
    this.identity = identity
  }

  /** Replays a stream's log. `rows` holds the rows of all streams, from `loadRows`. */
  static load(sql: Sql, attachment: Uint8Array, rows: StreamRows): LoadedStream {
    const stream = wire.decode(attachment.subarray(NUMBERS_BYTES))
    const record = new StreamRecord(sql, decodeIdentity(stream))
    const chunks = rows.get(hexOf(stream.id)) ?? []
    const stored = concat(chunks)
    for (const entry of [...wire.decode(stored).watches, ...stream.watches]) {
      if ((entry.flags ?? 0) & Flag.Removed) record.delete(toI64(entry.id))
      else record.set(decodePosition(entry))
    }
    const tail = wire.encode({ watches: stream.watches }).finish()
    record.setUser(stream.user, logIndex(toNumber(stream.authorizedAt)))
    record.#rows = chunks.length
    record.#tail = [tail]
    record.#logBytes = stored.length + tail.length
    const positions = Array.from(record.#watches.values(), ({ position }) => position)
    return { record, positions, nextId: toI64(stream.nextId), numbers: readNumbers(attachment) }
  }

  /** The user who created the latest watch; empty if auth was off. */
  get user(): string {
    return this.#user
  }

  /** The applied index at which the credentials were accepted as those of `user`. */
  get authorizedAt(): LogIndex {
    return this.#authorizedAt
  }

  setUser(user: string, appliedIndex: LogIndex): void {
    if (user === this.#user) return
    this.#attachment = null
    this.#user = user
    this.#authorizedAt = appliedIndex
  }

  /** Records a new watch, or the new position of an existing one. */
  set(position: WatchPosition): void {
    const { id } = position.spec
    const known = this.#watches.get(id)
    if (known?.position.next === position.next && known.position.gone === position.gone) return
    const entry = encode(position)
    this.#watches.set(id, { position, bytes: entry.length })
    this.#liveBytes += entry.length - (known?.bytes ?? 0)
    this.#append(entry)
  }

  delete(id: bigint): void {
    const known = this.#watches.get(id)
    if (known === undefined) return
    this.#watches.delete(id)
    this.#liveBytes -= known.bytes
    this.#append(wire.encode({ watches: [{ id: fromI64(id), flags: Flag.Removed }] }).finish())
  }

  #append(entry: Uint8Array): void {
    this.#tail.push(entry)
    this.#logBytes += entry.length
    this.#attachment = null
  }

  /**
   * Prepares the attachment, and writes any overflow to the table in the turn's transaction.
   * `nextId` is the next automatic watch ID.
   */
  save(nextId: bigint): void {
    if (this.#attachment !== null && nextId === this.#nextId) return
    this.#nextId = nextId
    if (this.#logBytes > 2 * this.#liveBytes) {
      this.deleteRows()
      this.#tail = Array.from(this.#watches.values(), ({ position }) => encode(position))
      this.#logBytes = this.#liveBytes
    }
    const head = encodeHead(this, nextId)
    const start = NUMBERS_BYTES + head.length
    let tail = concat(this.#tail)
    if (start + tail.length > MAX_ATTACHMENT_BYTES) {
      this.#appendRows(tail)
      tail = EMPTY
    }
    this.#attachment = concat([new Uint8Array(NUMBERS_BYTES), head, tail])
    this.#tail = [this.#attachment.subarray(start)]
  }

  #appendRows(bytes: Uint8Array): void {
    this.#sql.run(
      `CREATE TABLE IF NOT EXISTS watch_stream(stream BLOB NOT NULL, chunk INTEGER NOT NULL,
       data BLOB NOT NULL, PRIMARY KEY(stream, chunk)) WITHOUT ROWID`,
    )
    const { id } = this.identity
    for (let at = 0; at < bytes.length; at += WATCH_ROW_BYTES) {
      const data = bytes.subarray(at, at + WATCH_ROW_BYTES)
      this.#sql.run('INSERT INTO watch_stream VALUES(?, ?, ?)', id, this.#rows++, data)
    }
  }

  deleteRows(): void {
    if (this.#rows > 0) deleteStreamRows(this.#sql, this.identity.id)
    this.#rows = 0
  }

  /** Returns the socket's attachment. It is valid until the next call. */
  attachment(numbers: StreamNumbers): Uint8Array {
    const bytes = this.#attachment
    invariant(bytes !== null, 'a stream must be saved before it is attached')
    const view = new DataView(bytes.buffer, bytes.byteOffset)
    bytes[0] = FORMAT
    view.setFloat64(1, numbers.sent)
    view.setFloat64(9, numbers.progressAt)
    view.setFloat64(17, numbers.sentBytes)
    view.setFloat64(25, numbers.acknowledgedBytes)
    view.setFloat64(33, numbers.resumeFloor)
    return bytes
  }
}

/** Whether an attachment describes a watch stream in this format. */
export function isStream(attachment: Uint8Array | null): attachment is Uint8Array {
  return attachment !== null && attachment.length >= NUMBERS_BYTES && attachment[0] === FORMAT
}

/** The rows of each stream in order, by stream ID in hex. */
export type StreamRows = ReadonlyMap<string, readonly Uint8Array[]>

/** Reads the rows of the streams with these attachments, and deletes all other rows. */
export function loadRows(sql: Sql, attachments: Iterable<Uint8Array>): StreamRows {
  const rows = new Map<string, Uint8Array[]>()
  if (!hasTable(sql, 'watch_stream')) return rows
  for (const attachment of attachments)
    rows.set(hexOf(wire.decode(attachment.subarray(NUMBERS_BYTES)).id), [])
  const orphans = new Map<string, Uint8Array>()
  for (const row of sql.query('SELECT stream, data FROM watch_stream ORDER BY stream, chunk')) {
    const id = blob(row[0])
    const chunks = rows.get(hexOf(id))
    if (chunks === undefined) orphans.set(hexOf(id), id)
    else chunks.push(blob(row[1]))
  }
  for (const id of orphans.values()) deleteStreamRows(sql, id)
  return rows
}

function deleteStreamRows(sql: Sql, stream: Uint8Array): void {
  sql.run('DELETE FROM watch_stream WHERE stream = +?', stream)
}

function readNumbers(attachment: Uint8Array): StreamNumbers {
  const view = new DataView(attachment.buffer, attachment.byteOffset)
  return {
    sent: view.getFloat64(1),
    progressAt: view.getFloat64(9),
    sentBytes: view.getFloat64(17),
    acknowledgedBytes: view.getFloat64(25),
    resumeFloor: view.getFloat64(33),
  }
}

function encodeHead({ identity, user, authorizedAt }: StreamRecord, nextId: bigint): Uint8Array {
  const { id, requireLeader, encoding, acks, credentials, accountName } = identity
  const { token, verified, authRequired } = credentials
  return wire
    .encode({
      id,
      requireLeader,
      protobuf: encoding === 'protobuf',
      acks,
      accountName,
      user,
      authorizedAt,
      nextId: fromI64(nextId),
      authRequired: authRequired ?? false,
      token: token ?? '',
      verifiedUser: verified?.user ?? '',
      verifiedRevision: verified?.revision ?? 0,
      verifiedExpires: verified?.expires ?? 0,
      verifiedCluster: verified?.cluster ?? '',
    })
    .finish()
}

function decodeIdentity(stream: quorate.storage.WatchStream): StreamIdentity {
  const { requireLeader, acks, accountName, token, authRequired } = stream
  const verified = {
    user: stream.verifiedUser,
    revision: stream.verifiedRevision,
    expires: stream.verifiedExpires,
    cluster: stream.verifiedCluster,
  }
  const credentials = {
    authRequired,
    ...(token ? { token } : {}),
    ...(verified.user ? { verified } : {}),
  }
  const encoding = stream.protobuf ? 'protobuf' : 'json'
  return { id: stream.id.slice(), requireLeader, encoding, acks, credentials, accountName }
}

/** Encodes one log entry. Concatenated entries decode as one WatchStream with all of them. */
function encode({ spec, gone, next }: WatchPosition): Uint8Array {
  const flags =
    (spec.noPut ? Flag.NoPut : 0) |
    (spec.noDelete ? Flag.NoDelete : 0) |
    (spec.prevKv ? Flag.PrevKv : 0) |
    (spec.fragment ? Flag.Fragment : 0) |
    (spec.progressNotify ? Flag.ProgressNotify : 0) |
    (gone ? Flag.Gone : 0)
  const { key, rangeEnd } = spec
  const watch = { id: fromI64(spec.id), key, rangeEnd, flags, start: spec.startRevision, next }
  return wire.encode({ watches: [watch] }).finish()
}

function decodePosition(w: quorate.storage.Watch.$Properties): WatchPosition {
  const flags = w.flags ?? 0
  return {
    spec: {
      id: toI64(w.id),
      key: (w.key ?? new Uint8Array(0)).slice(),
      rangeEnd: (w.rangeEnd ?? new Uint8Array(0)).slice(),
      startRevision: toNumber(w.start),
      noPut: (flags & Flag.NoPut) !== 0,
      noDelete: (flags & Flag.NoDelete) !== 0,
      prevKv: (flags & Flag.PrevKv) !== 0,
      fragment: (flags & Flag.Fragment) !== 0,
      progressNotify: (flags & Flag.ProgressNotify) !== 0,
    },
    gone: (flags & Flag.Gone) !== 0,
    next: toNumber(w.next),
  }
}
