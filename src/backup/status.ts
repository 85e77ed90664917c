/** What `etcdutl snapshot status` says of a database. */
import { hexOf } from '../base/hex.ts'
import { type ReadAt, Reader } from '../bbolt/index.ts'
import { Fields } from '../etcd/fields.ts'
import { crc32c } from '../mvcc/read/crc32c.ts'

export interface SnapshotStatus {
  /** CRC32C of all that is in it. */
  readonly hash: number
  readonly revision: bigint
  /** Keys that were there at that revision. */
  readonly totalKeys: number
  /** Of storage, such as `3.7.0`; empty: it is of an etcd before 3.6. */
  readonly version: string
}

const TOMBSTONE_BYTES = 18

/**
 * Reads the whole database, `size` bytes without the sum at its end. Throws FormatError where it is
 * none.
 */
export async function statusOf(read: ReadAt, size: number): Promise<SnapshotStatus> {
  const reader = await Reader.open(read, size)
  const keys = new Set<string>()
  let [hash, revision, version] = [0, 0n, '']
  for (const bucket of reader.buckets) {
    hash = crc32c(hash, encoder.encode(bucket))
    for await (const { key, value } of reader.entries(bucket)) {
      hash = crc32c(crc32c(hash, key), value)
      if (bucket === 'meta' && decoder.decode(key) === 'storageVersion')
        version = decoder.decode(value)
      if (bucket !== 'key') continue
      revision = new DataView(key.buffer, key.byteOffset).getBigUint64(0)
      const name = hexOf(new Fields(value).bytes(1))
      if (key.length === TOMBSTONE_BYTES) keys.delete(name)
      else keys.add(name)
    }
  }
  return { hash, revision, totalKeys: keys.size, version }
}

const encoder = new TextEncoder()
const decoder = new TextDecoder()
