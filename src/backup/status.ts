/** The information that `etcdutl snapshot status` reports about a database. */
import { hexOf } from '../base/hex.ts'
import { type ReadAt, Reader } from '../bbolt/index.ts'
import { decode } from '../etcd/codec.ts'
import { crc32c } from '../mvcc/read/crc32c.ts'

export interface SnapshotStatus {
  /** The CRC32C of all bucket names, keys and values. */
  readonly hash: number
  readonly revision: bigint
  /** The number of live keys at `revision`. */
  readonly totalKeys: number
  /** The storage version, such as `3.7.0`. Empty for files written before etcd 3.6. */
  readonly version: string
}

const TOMBSTONE_BYTES = 18

/**
 * Scans a whole database and returns its status. `size` excludes the trailing checksum. Throws
 * FormatError if the file is not a database.
 */
export async function readSnapshotStatus(read: ReadAt, size: number): Promise<SnapshotStatus> {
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
      const name = hexOf(decode('KeyValue', value).key)
      if (key.length === TOMBSTONE_BYTES) keys.delete(name)
      else keys.add(name)
    }
  }
  return { hash, revision, totalKeys: keys.size, version }
}

const encoder = new TextEncoder()
const decoder = new TextDecoder()
