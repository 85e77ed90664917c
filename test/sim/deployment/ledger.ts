/**
 * Records and checks the responses that callers received. A cluster must contain all of its own
 * writes and no writes from another cluster, even if cluster names are reused.
 */

import { parseVersion } from '../../../src/backup/parse.ts'
import { Reader } from '../../../src/bbolt/index.ts'
import { violated } from '../../harness/faults.ts'
import { text } from '../codec.ts'
import type { SimBucket } from './bucket.ts'
import type { Objects, SimCluster } from './objects.ts'

/** A backup ends with its SHA-256. */
const CHECKSUM_BYTES = 32
const NAME = /^(.+)\/\d{8}T\d{6}Z-r(\d+)-i(\d+)-([0-9a-f]+)\.db$/

/** A write of a unique key to the cluster with a given name. */
interface TrackedWrite {
  readonly key: string
  readonly name: string
  /** Null until a response or a read shows which cluster applied the write. */
  cluster: SimCluster | null
  revision: number
  /** The logical time of the acknowledgment, or Infinity if there was none. */
  returned: number
}

/** The parts of a backup's key. */
export interface BackupInfo {
  readonly key: string
  readonly name: string
  readonly revision: number
  readonly index: number
  readonly cluster: SimCluster
}

export class Ledger {
  /** A logical clock that orders all caller events. */
  order = 0
  reads = 0
  private readonly written = new Map<string, TrackedWrite>()
  /** When each cluster's deletion was confirmed, in logical time. */
  private readonly deletedAt = new Map<SimCluster, number>()
  private readonly objects: Objects
  private readonly bucket: SimBucket

  constructor(objects: Objects, bucket: SimBucket) {
    this.objects = objects
    this.bucket = bucket
  }

  /** Returns the cluster that served a call to `name`, and checks that it was the right one. */
  private checkResponder(name: string, invoked: number, header: unknown): SimCluster {
    const { cluster_id: id } = header as { readonly cluster_id: string }
    const cluster = this.objects.clusterWithId(BigInt(id))
    if (cluster.name !== name)
      violated(`a call to cluster ${name} was served by a member of ${cluster.key}`)
    if ((this.deletedAt.get(cluster) ?? invoked) < invoked)
      violated(`${cluster.key} served a call after its deletion was confirmed`)
    return cluster
  }

  /** Starts a write with a new unique key. */
  startWrite(name: string): TrackedWrite {
    const key = `k${this.order++}`
    const written = { key, name, cluster: null, revision: 0, returned: Number.POSITIVE_INFINITY }
    this.written.set(key, written)
    return written
  }

  finishWrite(written: TrackedWrite, invoked: number, header: unknown): void {
    this.assignCluster(written, this.checkResponder(written.name, invoked, header))
    written.revision = Number((header as { readonly revision: string }).revision)
    written.returned = this.order++
  }

  private assignCluster(written: TrackedWrite, cluster: SimCluster): void {
    if (written.cluster !== null && written.cluster !== cluster)
      violated(
        `${written.key} was written once to ${written.name}, but is in both ${written.cluster.key} and ${cluster.key}`,
      )
    written.cluster = cluster
  }

  /** Checks the result of a linearizable read of all keys, invoked at logical time `invoked`. */
  async checkRead(
    name: string,
    invoked: number,
    header: unknown,
    keys: readonly string[],
  ): Promise<void> {
    this.reads++
    const cluster = this.checkResponder(name, invoked, header)
    const present = new Set(keys)
    const before = await this.restoredKeys(cluster)
    for (const key of before)
      if (!present.has(key)) violated(`${cluster.key} was restored without ${key}`)
    for (const key of keys) {
      if (before.has(key)) continue
      const written = this.written.get(key)
      if (written === undefined || written.name !== name)
        violated(`${cluster.key} has ${key}, which was written to ${written?.name ?? 'no cluster'}`)
      this.assignCluster(written, cluster)
    }
    for (const written of this.written.values())
      if (written.cluster === cluster && written.returned < invoked && !present.has(written.key))
        violated(`${cluster.key} lost ${written.key}, written at revision ${written.revision}`)
  }

  /** Returns the keys that the cluster was restored with, if any. */
  async restoredKeys({ key, restoredFrom }: SimCluster): Promise<ReadonlySet<string>> {
    if (restoredFrom === '') return new Set()
    for (const file of this.bucket.allFiles.values())
      if (checksumOf(file) === restoredFrom) return readBackupKeys(file)
    violated(`${key} was restored from a file that was never stored in the bucket`)
  }

  /** Checks a successful restore of cluster `name` from the backup `from`. */
  checkRestore(name: string, from: string): void {
    const cluster = this.objects.generations(name).at(-1)
    if (cluster?.restoredFrom !== checksumOf(this.bucket.allFiles.get(from)))
      violated(`${cluster?.key} was restored from a file other than ${from}`)
  }

  /** Records that the deletion of every cluster with this name was confirmed. */
  recordDeletion(name: string): void {
    for (const cluster of this.objects.generations(name))
      if (!this.deletedAt.has(cluster)) this.deletedAt.set(cluster, this.order)
    this.order++
  }

  // ---- backups ----

  parseBackupKey(key: string): BackupInfo {
    const [, name = '', revision, index, id] =
      NAME.exec(key) ?? violated(`invalid backup name: ${key}`)
    const cluster = this.objects.clusterWithId(BigInt(`0x${id}`))
    return { key, name, revision: Number(revision), index: Number(index), cluster }
  }

  /** Checks the edge's removal of a backup. `keep` is the number to retain, or 0 for all. */
  checkRemoval(key: string, keep: number): void {
    if (!this.bucket.backups.includes(key)) return
    const { name, cluster, index } = this.parseBackupKey(key)
    const stored = this.bucket.backups.map((other) => this.parseBackupKey(other))
    const others = stored.filter((other) => other.name === name && other.key !== key)
    if (keep === 0 || others.length < keep)
      violated(`${key} was removed, leaving ${others.length} backups instead of ${keep || 'all'}`)
    // Concurrent backups of an earlier generation may be removed in any order.
    const same = others.filter((other) => other.cluster === cluster)
    const isLatest = others.every((other) => other.cluster.generation <= cluster.generation)
    if (isLatest && same.length > 0 && same.every((other) => other.index < index))
      violated(`${key} was removed although the remaining backups of ${cluster.key} are older`)
  }

  /** Checks a successful backup that was requested at logical time `invoked`. */
  checkBackup(name: string, invoked: number, key: string): void {
    const backup = this.parseBackupKey(key)
    const { cluster } = backup
    if (!this.bucket.allFiles.has(key)) violated(`backup ${key} was reported but never stored`)
    if (backup.name !== name || cluster.name !== name)
      violated(`${key} was reported as a backup of ${name}, but is from ${cluster.key}`)
    for (const written of this.written.values())
      if (
        written.cluster === cluster &&
        written.returned < invoked &&
        written.revision > backup.revision
      )
        violated(
          `backup ${key} lacks ${written.key}, which was written at revision ${written.revision} before the backup was requested`,
        )
  }
}

function checksumOf(file?: Uint8Array): string {
  return Buffer.from(file?.subarray(-CHECKSUM_BYTES) ?? []).toString('hex')
}

/** Returns all keys in a backup. */
export async function readBackupKeys(file: Uint8Array): Promise<ReadonlySet<string>> {
  const read = async (offset: number, length: number) => file.subarray(offset, offset + length)
  const reader = await Reader.open(read, file.length - CHECKSUM_BYTES)
  const keys = new Set<string>()
  for await (const entry of reader.entries('key')) keys.add(text(parseVersion(entry).key))
  return keys
}
