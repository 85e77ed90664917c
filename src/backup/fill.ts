/**
 * Fills a bbolt database from backup chunks as they arrive. The first pass uses only sizes, and the
 * second pass uses the data.
 */

import { type AuthRow, AuthRowKind } from '../auth/index.ts'
import { EMPTY } from '../base/bytes.ts'
import type { Database, Sized } from '../bbolt/index.ts'
import { Errors } from '../errors/index.ts'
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
  for (const run of versions) {
    const record = new RecordReader(run)
    while (record.next()) {
      const { messageAt, messageBytes } = record
      database.put(bucketKey(record), run.subarray(messageAt, messageAt + messageBytes))
    }
  }
}

/** One pass of filling the database. */
export class FillPass<B extends Sized> {
  readonly #database: Database<B>
  readonly #putKeys: PutKeys<B>
  #bucket = -1
  #auth: AuthRow | null = null
  readonly #apiKeys: AuthRow[] = []

  constructor(database: Database<B>, putKeys: PutKeys<B>) {
    this.#database = database
    this.#putKeys = putKeys
    this.#open('key')
  }

  /**
   * Adds the next encoded BackupChunk. Throws an EtcdError if the chunk's format version does not
   * match.
   */
  add(data: Uint8Array): void {
    const chunk = quorate.storage.BackupChunk.decode(data)
    if (chunk.format !== BACKUP_FORMAT) throw Errors.versionMismatch()
    this.#putKeys(this.#database, chunk)
    for (const { id, ttl, fixed, due } of chunk.leases) {
      this.#open('lease')
      const deadline = fixed ? toNumber(due) : 0
      this.#database.putBytes(...leaseEntry(leaseIdFromBytes(id ?? EMPTY), toNumber(ttl), deadline))
    }
    for (const { kind, key, data } of chunk.auth) {
      const row = { kind: kind ?? 0, key: key ?? EMPTY, data: data ?? EMPTY }
      if (row.kind === AuthRowKind.State) this.#auth = row
      if (row.kind === AuthRowKind.ApiKey) this.#apiKeys.push(row)
      const entry = authEntry(row)
      if (entry !== null) this.#put(entry)
    }
  }

  /** Finishes the pass. Call it after the last chunk. */
  end(state: Omit<ClusterState, 'auth' | 'apiKeys'>): void {
    for (const entry of clusterEntries({ ...state, auth: this.#auth, apiKeys: this.#apiKeys }))
      this.#put(entry)
    this.#open('meta')
  }

  #put({ bucket, key, value }: BucketEntry): void {
    this.#open(bucket)
    this.#database.putBytes(key, value)
  }

  /** Advances to the named bucket. Any buckets in between are created empty. */
  #open(name: BucketName): void {
    const target = BUCKETS.indexOf(name)
    if (target < this.#bucket) throw new Error(`bucket ${name} is closed`)
    while (this.#bucket < target) this.#database.bucket(BUCKETS[++this.#bucket] ?? '')
  }
}
