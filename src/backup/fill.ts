/**
 * Fills a bbolt database from backup chunks as they arrive. The first pass uses only sizes, and the
 * second pass uses the data.
 */
import { type AuthRow, Kind } from '../auth/index.ts'
import type { Database, Sized } from '../bbolt/index.ts'
import { Errors } from '../errors.ts'
import { leaseIdFromBytes } from '../lease/index.ts'
import {
  BACKUP_FORMAT,
  bucketKey,
  KEY_BYTES,
  RecordReader,
  TOMBSTONE_KEY_BYTES,
} from '../mvcc/index.ts'
import { quorate } from '../proto/generated/storage.js'
import { toNumber } from '../proto/int64.ts'
import {
  authEntry,
  BUCKETS,
  type BucketEntry,
  type BucketName,
  type ClusterState,
  clusterEntries,
  leaseEntry,
} from './buckets.ts'

type Chunk = quorate.storage.BackupChunk
const NOTHING = new Uint8Array(0)

/** Adds a chunk's keys to etcd's `key` bucket. Each pass has its own implementation. */
export type PutKeys<B extends Sized> = (database: Database<B>, chunk: Chunk) => void

export const putSizes: PutKeys<Sized> = (database, { sizes }) => {
  for (const size of sizes) {
    const tombstone = size % 2 === 1
    database.put(
      { length: tombstone ? TOMBSTONE_KEY_BYTES : KEY_BYTES },
      { length: Math.floor(size / 2) },
    )
  }
}

export const putKeys: PutKeys<Uint8Array> = (database, { versions }) => {
  for (const stretch of versions) {
    const record = new RecordReader(stretch)
    while (record.next()) {
      const { messageAt, messageBytes } = record
      database.put(bucketKey(record), stretch.subarray(messageAt, messageAt + messageBytes))
    }
  }
}

/** One pass of filling the database. */
export class Filling<B extends Sized> {
  readonly #database: Database<B>
  readonly #putKeys: PutKeys<B>
  #bucket = -1
  #auth: AuthRow | null = null

  constructor(database: Database<B>, putKeys: PutKeys<B>) {
    this.#database = database
    this.#putKeys = putKeys
    this.#open('key')
  }

  /** Adds the next encoded BackupChunk. Throws an EtcdError if it has a different format. */
  take(piece: Uint8Array): void {
    const chunk = quorate.storage.BackupChunk.decode(piece)
    if (chunk.format !== BACKUP_FORMAT) throw Errors.versionMismatch()
    this.#putKeys(this.#database, chunk)
    for (const { id, ttl } of chunk.leases) {
      this.#open('lease')
      this.#database.putBytes(...leaseEntry(leaseIdFromBytes(id ?? NOTHING), toNumber(ttl)))
    }
    for (const { kind, key, data } of chunk.auth) {
      const row = { kind: kind ?? 0, key: key ?? NOTHING, data: data ?? NOTHING }
      if (row.kind === Kind.State) this.#auth = row
      const entry = authEntry(row)
      if (entry !== null) this.#put(entry)
    }
  }

  /** Finishes the pass. Call it after the last chunk. */
  end(state: Omit<ClusterState, 'auth'>): void {
    for (const entry of clusterEntries({ ...state, auth: this.#auth })) this.#put(entry)
    this.#open('meta')
  }

  #put({ bucket, key, value }: BucketEntry): void {
    this.#open(bucket)
    this.#database.putBytes(key, value)
  }

  /** Opens a bucket. Any buckets skipped on the way are created empty. */
  #open(name: BucketName): void {
    const wanted = BUCKETS.indexOf(name)
    if (wanted < this.#bucket) throw new Error(`bucket ${name} is closed`)
    while (this.#bucket < wanted) this.#database.bucket(BUCKETS[++this.#bucket] ?? '')
  }
}
