/**
 * What callers of several clusters were told, and what must be so then: a cluster has what was
 * written to it, and nothing of another, whatever names they have and had.
 */

import { parseVersion } from '../../../src/backup/parse.ts'
import { Reader } from '../../../src/bbolt/index.ts'
import { violated } from '../../harness/faults.ts'
import { text } from '../codec.ts'
import type { SimBucket } from './bucket.ts'
import type { Objects, SimCluster } from './objects.ts'

/** A backup ends with its SHA-256. */
const SUM_BYTES = 32
const NAME = /^(.+)\/\d{8}T\d{6}Z-r(\d+)-i(\d+)-([0-9a-f]+)\.db$/

/** A key that was to be written once, to the cluster of a name. */
interface Written {
  readonly key: string
  readonly name: string
  /** Null: nobody knows. */
  cluster: SimCluster | null
  revision: number
  /** When its caller heard that it is done; infinite: he never did. */
  returned: number
}

/** A backup, by its name. */
export interface NamedBackup {
  readonly key: string
  readonly name: string
  readonly revision: number
  readonly index: number
  readonly cluster: SimCluster
}

/** Guards all that was said to be done. */
export class Ledger {
  /** Counts up with everything that callers do and hear. */
  order = 0
  reads = 0
  private readonly written = new Map<string, Written>()
  /** By cluster: since when no member of it has anything to say. */
  private readonly gone = new Map<SimCluster, number>()
  private readonly objects: Objects
  private readonly bucket: SimBucket

  constructor(objects: Objects, bucket: SimBucket) {
    this.objects = objects
    this.bucket = bucket
  }

  /** Who answered a call to `name` that was asked at `asked`. */
  private answerer(name: string, asked: number, header: unknown): SimCluster {
    const { cluster_id: id } = header as { readonly cluster_id: string }
    const cluster = this.objects.clusterWithId(BigInt(id))
    if (cluster.name !== name)
      violated(`a call to cluster ${name} was answered by one of ${cluster.key}`)
    if ((this.gone.get(cluster) ?? asked) < asked)
      violated(`${cluster.key} was deleted, as its owner had heard, and answers`)
    return cluster
  }

  /** Nobody asks for the same key again. */
  begin(name: string): Written {
    const key = `k${this.order++}`
    const written = { key, name, cluster: null, revision: 0, returned: Number.POSITIVE_INFINITY }
    this.written.set(key, written)
    return written
  }

  done(written: Written, asked: number, header: unknown): void {
    this.found(written, this.answerer(written.name, asked, header))
    written.revision = Number((header as { readonly revision: string }).revision)
    written.returned = this.order++
  }

  private found(written: Written, cluster: SimCluster): void {
    if (written.cluster !== null && written.cluster !== cluster)
      violated(
        `${written.key}, written once to ${written.name}, is in ${written.cluster.key} and in ${cluster.key}`,
      )
    written.cluster = cluster
  }

  /** All keys of a cluster, by a linearizable read that was asked at `asked`. */
  async read(name: string, asked: number, header: unknown, keys: readonly string[]): Promise<void> {
    this.reads++
    const cluster = this.answerer(name, asked, header)
    const there = new Set(keys)
    const before = await this.restored(cluster)
    for (const key of before)
      if (!there.has(key)) violated(`${cluster.key} was restored without ${key}`)
    for (const key of keys) {
      if (before.has(key)) continue
      const written = this.written.get(key)
      if (written === undefined || written.name !== name)
        violated(`${cluster.key} has ${key}, which was written to ${written?.name ?? 'nobody'}`)
      this.found(written, cluster)
    }
    for (const written of this.written.values())
      if (written.cluster === cluster && written.returned < asked && !there.has(written.key))
        violated(`${cluster.key} has lost ${written.key} of revision ${written.revision}`)
  }

  /** The keys with which a cluster began. */
  async restored({ key, restoredFrom }: SimCluster): Promise<ReadonlySet<string>> {
    if (restoredFrom === '') return new Set()
    for (const file of this.bucket.allFiles.values())
      if (sumOf(file) === restoredFrom) return keysOf(file)
    violated(`${key} was restored from a file that was never whole`)
  }

  /** The owner heard that his cluster begins with this backup. */
  restoredFrom(name: string, from: string): void {
    const cluster = this.objects.named(name).at(-1)
    if (cluster?.restoredFrom !== sumOf(this.bucket.allFiles.get(from)))
      violated(`${cluster?.key} was to be restored from ${from}, and is of another file`)
  }

  /** The owner heard that nothing is left of what had this name. */
  deleted(name: string): void {
    for (const cluster of this.objects.named(name))
      if (!this.gone.has(cluster)) this.gone.set(cluster, this.order)
    this.order++
  }

  // ---- backups ----

  named(key: string): NamedBackup {
    const [, name = '', revision, index, id] = NAME.exec(key) ?? violated(`a backup named ${key}`)
    const cluster = this.objects.clusterWithId(BigInt(`0x${id}`))
    return { key, name, revision: Number(revision), index: Number(index), cluster }
  }

  /** The edge removes a backup, where `keep` of a name are to stay; 0: all. */
  removed(key: string, keep: number): void {
    if (!this.bucket.files.has(key)) return
    const { name, cluster, index } = this.named(key)
    const left = [...this.bucket.files.keys()].map((other) => this.named(other))
    const others = left.filter((other) => other.name === name && other.key !== key)
    if (keep === 0 || others.length < keep)
      violated(`${key} is removed, and only ${others.length} are left of ${keep || 'all'}`)
    // Of a cluster before, two that were made together may go in any order.
    const same = others.filter((other) => other.cluster === cluster)
    const isPresent = others.every((other) => other.cluster.generation <= cluster.generation)
    if (isPresent && same.length > 0 && same.every((other) => other.index < index))
      violated(`${key} is removed, and what is left of ${cluster.key} is older`)
  }

  /** Somebody who asked at `asked` heard that this is a backup of what there is. */
  backedUp(name: string, asked: number, key: string): void {
    const backup = this.named(key)
    const { cluster } = backup
    if (!this.bucket.allFiles.has(key)) violated(`${key} is said to be there, and never was`)
    if (backup.name !== name || cluster.name !== name)
      violated(`${key} is said to be a backup of ${name}, and is of ${cluster.key}`)
    for (const written of this.written.values())
      if (
        written.cluster === cluster &&
        written.returned < asked &&
        written.revision > backup.revision
      )
        violated(`${key} was asked for after ${written.key} was written at ${written.revision}`)
  }
}

function sumOf(file?: Uint8Array): string {
  return Buffer.from(file?.subarray(-SUM_BYTES) ?? []).toString('hex')
}

/** All keys that a backup holds. */
export async function keysOf(file: Uint8Array): Promise<ReadonlySet<string>> {
  const read = async (offset: number, length: number) => file.subarray(offset, offset + length)
  const reader = await Reader.open(read, file.length - SUM_BYTES)
  const keys = new Set<string>()
  for await (const entry of reader.entries('key')) keys.add(text(parseVersion(entry).key))
  return keys
}
