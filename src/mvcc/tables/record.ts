/**
 * Encodes and decodes the versions in a `history` row (HistoryVersion in storage.proto). Each
 * record consists of links to two older versions, etcd's KeyValue message, and possibly the origin
 * of its revision (origin.ts). The codec is handwritten to avoid allocating intermediate objects,
 * because every write and every history read goes through it.
 */
import { EMPTY } from '../../base/bytes.ts'
import { BYTES, VARINT, WireReader } from '../../proto/wire.ts'
import { leaseId, NO_LEASE, revision } from '../../types.ts'
import type { Links, OlderVersions, Root, VersionRef } from '../model/older-versions.ts'
import type { Version } from '../model/version.ts'

/**
 * The length of a key in etcd's `key` bucket, which consists of the main revision, a separator and
 * the sub revision. A tombstone's key is one byte longer.
 */
export const KEY_BYTES = 17
export const TOMBSTONE_KEY_BYTES = 18

/** The encoded origin of a revision that has none. */
export const NO_ORIGIN: Uint8Array = EMPTY
/** The protobuf tag of a version in a row. */
const VERSION = (1 << 3) | BYTES

/** The width of a number written by `decimals`, which is enough for any safe integer. */
export const DECIMAL_BYTES = 16

/** The maximum size of a root: three varints of ten bytes. */
const ROOT_BYTES = 30
/** The maximum size of the fields that precede a version's message. */
const NUMBERS_BYTES = 100

const Field = {
  Rev: 1,
  Sub: 2,
  Deleted: 3,
  PrevBack: 4,
  PrevSub: 5,
  JumpBack: 6,
  JumpSub: 7,
  Message: 8,
} as const

export interface StoredVersion extends VersionRef, Links {
  /** etcd's KeyValue message. For a tombstone, it has only the key. */
  readonly message: Uint8Array
  /** The whole encoded record, as stored in its row. */
  readonly encoded: Uint8Array
}

function varintSize(n: number): number {
  let size = 1
  for (let rest = n; rest >= 128; rest /= 128) size++
  return size
}

/** Returns the maximum number of bytes that `addOlder` writes. */
export function maxOlderBytes(older: OlderVersions): number {
  return older.length === 0 ? 0 : older.length * ROOT_BYTES + 4
}

/** Encodes the versions of a row into a reusable buffer. */
export class RecordWriter {
  #bytes = new Uint8Array(4096)
  length = 0

  /** Returns a copy of the written bytes and resets the writer. */
  take(): Uint8Array {
    const bytes = this.#bytes.slice(0, this.length)
    this.length = 0
    return bytes
  }

  /** Appends raw bytes, such as a key or a version from another row. */
  copy(whole: Uint8Array): void {
    this.#reserve(whole.length)
    this.#bytes.set(whole, this.length)
    this.length += whole.length
  }

  /**
   * Appends numbers as zero-padded decimal digits. SQL can only cast bytes to a number if they are
   * in decimal.
   */
  decimals(...values: readonly number[]): void {
    this.#reserve(values.length * DECIMAL_BYTES)
    for (const value of values) {
      this.length += DECIMAL_BYTES
      this.#digits(value % 1e8, this.length)
      this.#digits(Math.floor(value / 1e8), this.length - DECIMAL_BYTES / 2)
    }
  }

  /**
   * Writes eight digits, ending at offset `end`. An eight-digit number fits in a small integer,
   * which makes the division fast.
   */
  #digits(value: number, end: number): void {
    let rest = value | 0
    for (let at = end - 1; at >= end - DECIMAL_BYTES / 2; at--) {
      const next = (rest / 10) | 0
      this.#bytes[at] = 0x30 + rest - next * 10
      rest = next
    }
  }

  /** Appends the OlderVersions message of a key's row. Writes nothing if the list is empty. */
  addOlder(older: OlderVersions): void {
    if (older.length === 0) return
    this.#reserve(maxOlderBytes(older))
    const positions = this.#open((1 << 3) | BYTES)
    for (const root of older) {
      this.#varint(root.weight)
      this.#varint(root.rev)
      this.#varint(packSub(root))
    }
    this.#close(positions)
  }

  add(v: Version, { prev, jump }: Links, origin = NO_ORIGIN): void {
    this.#reserve(v.key.length + v.value.length + origin.length + 160)
    const outer = this.#open(VERSION)
    this.#number(Field.Rev, v.rev)
    this.#number(Field.Sub, v.sub)
    if (v.version === 0) this.#number(Field.Deleted, 1)
    if (prev !== null) {
      this.#number(Field.PrevBack, v.rev - prev.rev + 1)
      this.#number(Field.PrevSub, packSub(prev))
    }
    if (jump !== null) {
      this.#number(Field.JumpBack, v.rev - jump.rev + 1)
      this.#number(Field.JumpSub, packSub(jump))
    }
    const message = this.#open((Field.Message << 3) | BYTES)
    this.#field(1, v.key)
    if (v.version > 0) {
      this.#number(2, v.createRev)
      this.#number(3, v.rev)
      this.#number(4, v.version)
      this.#field(5, v.value)
      if (v.lease !== NO_LEASE) {
        this.#bytes[this.length++] = (6 << 3) | VARINT
        this.#varint64(BigInt.asUintN(64, v.lease))
      }
    }
    this.#close(message)
    if (origin.length > 0) this.copy(origin)
    this.#close(outer)
  }

  #reserve(size: number): void {
    if (this.#bytes.length >= this.length + size) return
    const grown = new Uint8Array((this.length + size) * 2)
    grown.set(this.#bytes.subarray(0, this.length))
    this.#bytes = grown
  }

  /** Starts a length-delimited field. `#close` fills in the length. */
  #open(tag: number): number {
    this.#bytes[this.length++] = tag
    return this.length++
  }

  /**
   * Fills in the field's length. `#open` reserved only one byte, so the contents are shifted if the
   * length needs more.
   */
  #close(at: number): void {
    const length = this.length - at - 1
    const extra = varintSize(length) - 1
    if (extra > 0) this.#bytes.copyWithin(at + 1 + extra, at + 1, this.length)
    const end = this.length + extra
    this.length = at
    this.#varint(length)
    this.length = end
  }

  /** As in proto3, an empty field is omitted. */
  #field(number: number, value: Uint8Array): void {
    if (value.length === 0) return
    this.#bytes[this.length++] = (number << 3) | BYTES
    this.#varint(value.length)
    this.#bytes.set(value, this.length)
    this.length += value.length
  }

  #number(number: number, value: number): void {
    if (value === 0) return
    this.#bytes[this.length++] = (number << 3) | VARINT
    this.#varint(value)
  }

  #varint(value: number): void {
    let n = value
    while (n >= 128) {
      this.#bytes[this.length++] = (n % 128) | 128
      n = Math.floor(n / 128)
    }
    this.#bytes[this.length++] = n
  }

  #varint64(value: bigint): void {
    let n = value
    while (n >= 128n) {
      this.#bytes[this.length++] = Number(n & 127n) | 128
      n >>= 7n
    }
    this.#bytes[this.length++] = Number(n)
  }
}

/** Packs a sub revision and the tombstone flag into one number. */
function packSub({ sub, deleted }: VersionRef): number {
  return sub * 2 + (deleted ? 1 : 0)
}

function decodeLink(rev: number, back: number, sub: number): VersionRef | null {
  if (back === 0) return null
  return { rev: revision(rev - back + 1), sub: Math.floor(sub / 2), deleted: sub % 2 === 1 }
}

/** Decodes the output of `addOlder`. */
export function decodeOlder(bytes: Uint8Array): OlderVersions {
  const reader = new WireReader(bytes)
  const older: Root[] = []
  while (!reader.done) {
    reader.tag()
    const end = reader.submessage()
    while (reader.pos < end) {
      const weight = reader.int64Clamped()
      const rev = revision(reader.int64Clamped())
      const sub = reader.int64Clamped()
      older.push({ weight, rev, sub: Math.floor(sub / 2), deleted: sub % 2 === 1 })
    }
  }
  return older
}

/**
 * A cursor over the versions in a row. The current version's fields are exposed on the reader
 * itself, which lets large scans avoid allocating an object per version.
 */
export class RecordReader implements VersionRef {
  rev = revision(0)
  sub = 0
  deleted = false
  /** The start and end offsets of the version in its row. */
  begin = 0
  end = 0
  /** The offset and length of its KeyValue message. */
  messageAt = 0
  messageBytes = 0
  #prevBack = 0
  #prevSub = 0
  #jumpBack = 0
  #jumpSub = 0
  readonly #reader: WireReader

  /**
   * To read a truncated row, pass the available prefix as `row` and the full row length as
   * `length`.
   */
  constructor(row: Uint8Array, begin = 0, length = row.length) {
    this.#reader = new WireReader(row, begin, length)
  }

  /** Advances to the next version. Returns false at the end. */
  next(): boolean {
    const reader = this.#reader
    while (!reader.done) {
      this.begin = reader.pos
      const tag = reader.tag()
      if (tag === VERSION) {
        this.#read(reader, reader.submessage())
        return true
      }
      reader.skip(tag & 7)
    }
    return false
  }

  #read(reader: WireReader, end: number): void {
    this.sub = 0
    this.deleted = false
    this.messageBytes = 0
    this.#prevBack = 0
    this.#prevSub = 0
    this.#jumpBack = 0
    this.#jumpSub = 0
    while (reader.pos < end) {
      const tag = reader.tag()
      switch (tag >>> 3) {
        case Field.Rev:
          this.rev = revision(reader.int64Clamped())
          break
        case Field.Sub:
          this.sub = reader.int64Clamped()
          break
        case Field.Deleted:
          this.deleted = reader.bool()
          break
        case Field.PrevBack:
          this.#prevBack = reader.int64Clamped()
          break
        case Field.PrevSub:
          this.#prevSub = reader.int64Clamped()
          break
        case Field.JumpBack:
          this.#jumpBack = reader.int64Clamped()
          break
        case Field.JumpSub:
          this.#jumpSub = reader.int64Clamped()
          break
        case Field.Message: {
          const messageEnd = reader.submessage()
          this.messageAt = reader.pos
          this.messageBytes = messageEnd - reader.pos
          // Skip the origin, which may lie beyond the end of a truncated row.
          reader.pos = end
          break
        }
        default:
          reader.skip(tag & 7)
      }
    }
    this.end = end
  }

  /** Returns the current version as an object that stays valid after the reader advances. */
  stored(): StoredVersion {
    const { rev, sub, deleted, messageAt } = this
    const { buf } = this.#reader
    return {
      rev,
      sub,
      deleted,
      prev: decodeLink(rev, this.#prevBack, this.#prevSub),
      jump: decodeLink(rev, this.#jumpBack, this.#jumpSub),
      message: buf.subarray(messageAt, messageAt + this.messageBytes),
      encoded: buf.subarray(this.begin, this.end),
    }
  }
}

/** Decodes all versions of a row, in order. Their bytes are views of the row. */
export function decodeRecords(row: Uint8Array): StoredVersion[] {
  const records: StoredVersion[] = []
  const record = new RecordReader(row)
  while (record.next()) records.push(record.stored())
  return records
}

/**
 * Searches a row for the version at (rev, sub), starting at offset `begin`. Returns null if it is
 * not found. `row` may be just a prefix of a row that is `length` bytes long. In that case, the
 * returned message may be truncated, and a null result does not prove that the version is absent.
 */
export function findRecord(
  row: Uint8Array,
  rev: number,
  sub: number,
  length = row.length,
  begin = 0,
): StoredVersion | null {
  const reader = new WireReader(row, begin, length)
  while (!reader.done) {
    const from = reader.pos
    if (length > row.length && from + NUMBERS_BYTES > row.length) return null
    const tag = reader.tag()
    if (tag !== VERSION) {
      reader.skip(tag & 7)
      continue
    }
    const end = reader.submessage()
    // The revision is the first field, so other versions can be skipped without decoding them.
    if (reader.tag() !== Field.Rev << 3 || reader.int64Clamped() === rev) {
      const record = new RecordReader(row, from, length)
      if (record.next() && record.rev === rev && record.sub === sub) return record.stored()
    }
    reader.pos = end
  }
  return null
}

/** Decodes a record's KeyValue message. The key and value are views of it. */
export function recordToVersion({ rev, sub, deleted, message }: StoredVersion): Version {
  const reader = new WireReader(message)
  let key: Uint8Array = EMPTY
  let value: Uint8Array = EMPTY
  let lease = NO_LEASE
  let [createRev, version] = [0, 0]
  while (!reader.done) {
    const tag = reader.tag()
    switch (tag >>> 3) {
      case 1:
        key = reader.bytes()
        break
      case 2:
        createRev = reader.int64Clamped()
        break
      case 4:
        version = reader.int64Clamped()
        break
      case 5:
        value = reader.bytes()
        break
      case 6:
        lease = leaseId(reader.int64())
        break
      default:
        reader.skip(tag & 7)
    }
  }
  return {
    key,
    rev,
    sub,
    createRev: revision(createRev),
    version: deleted ? 0 : version,
    lease,
    value,
  }
}

/** Returns the version's key in etcd's `key` bucket. */
export function bucketKey({ rev, sub, deleted }: VersionRef): Uint8Array {
  const key = new Uint8Array(deleted ? TOMBSTONE_KEY_BYTES : KEY_BYTES)
  writeUint64(key, 0, rev)
  key[8] = 0x5f // '_'
  writeUint64(key, 9, sub)
  if (deleted) key[KEY_BYTES] = 0x74 // 't'
  return key
}

/** Writes a big-endian uint64. A DataView and a BigInt would be ten times slower. */
function writeUint64(bytes: Uint8Array, at: number, value: number): void {
  const high = Math.floor(value / 2 ** 32)
  for (let i = 0; i < 4; i++) {
    const shift = 24 - 8 * i
    bytes[at + i] = high >>> shift
    bytes[at + 4 + i] = value >>> shift
  }
}
