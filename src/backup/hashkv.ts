/**
 * Computes the HashKV of a database file at its latest revision (see src/mvcc/read/hash.ts). Use it
 * to check that a restored cluster matches its snapshot.
 */
import { textOf } from '../base/bytes.ts'
import { hexOf } from '../base/hex.ts'
import { type ReadAt, Reader } from '../bbolt/index.ts'
import { decode } from '../etcd/codec.ts'
import { crc32c } from '../mvcc/read/crc32c.ts'

const BUCKET = new TextEncoder().encode('key')
const TOMBSTONE_BYTES = 18
const COMPACTION_KEYS = ['scheduledCompactRev', 'finishedCompactRev']

function mainRevision(bytes: Uint8Array): bigint {
  return new DataView(bytes.buffer, bytes.byteOffset).getBigUint64(0)
}

/**
 * Returns the HashKV of a file. `size` excludes the trailing checksum. Throws FormatError if the
 * file is not a database.
 */
export async function hashSnapshotKV(read: ReadAt, size: number): Promise<number> {
  const reader = await Reader.open(read, size)
  let compacted = 0n
  for await (const { key, value } of reader.entries('meta'))
    if (COMPACTION_KEYS.includes(textOf(key)) && mainRevision(value) > compacted)
      compacted = mainRevision(value)
  const kept = compacted === 0n ? null : await keptVersions(reader, compacted)
  let hash = crc32c(0, BUCKET)
  for await (const { key, value } of reader.entries('key'))
    if (kept === null || mainRevision(key) > compacted || kept.has(hexOf(key)))
      hash = crc32c(crc32c(hash, key), value)
  return hash
}

/**
 * Returns the versions that would survive a compaction at the latest revision. If no keys are live
 * at that revision, it returns the versions that survived the last compaction instead.
 */
async function keptVersions(reader: Reader, compacted: bigint): Promise<ReadonlySet<string>> {
  const [atLatest, atCompaction] = [new Map<string, string>(), new Map<string, string>()]
  for await (const { key, value } of reader.entries('key')) {
    const name = hexOf(decode('KeyValue', value).key)
    for (const versions of mainRevision(key) > compacted ? [atLatest] : [atLatest, atCompaction])
      if (key.length === TOMBSTONE_BYTES) versions.delete(name)
      else versions.set(name, hexOf(key))
  }
  return new Set((atLatest.size > 0 ? atLatest : atCompaction).values())
}
