/**
 * Scheduled and on-demand backups to a bucket. A backup is skipped if the state has not changed
 * since the last one. Backups beyond the retention count are deleted, oldest first.
 */

import { DEFAULT_CLUSTER, splitCommaList } from '../../cluster/names.ts'
import { isolateMemory, type MemoryEnv } from '../../durable/memory.ts'
import { Code, EtcdError } from '../../errors/index.ts'
import {
  ADMIN_BACKUP_INTERVAL_MS,
  ADMIN_BACKUP_MIN_AGE_MS,
  DEFAULT_BACKUPS_KEPT,
} from '../../limits.ts'
import type { Memory } from '../../ports.ts'
import { logIndex } from '../../types.ts'
import type { CallOptions } from '../context/context.ts'
import { AS_ADMIN } from '../context/context.ts'
import type { MemberClient, Target } from '../context/contract.ts'
import type { RequestContext } from '../http/request-context.ts'
import { readCallOptions } from '../http/request-context.ts'
import { jsonResponse } from '../http/response.ts'
import type { GateEnv } from '../identity/access-mode.ts'
import type { JwtEnv } from '../identity/jwt.ts'
import { log } from '../logging/log.ts'
import {
  checkMayBackUp,
  FILE_CHUNK_BYTES,
  isUnchanged,
  type PinnedSnapshot,
  pinSnapshot,
  planBackup,
  SHA_BYTES,
} from '../service/backup.ts'
import { presentsRootPassword } from './authorize.ts'
import { type Bucket, type BucketEnv, backupBucket } from './bucket.ts'
import { backUpClusterList } from './cluster-list-backup.ts'
import { hasTrailingHash } from './source.ts'

export interface BackupsEnv extends BucketEnv {
  /** The number of backups to keep per cluster. "0" keeps all of them. */
  readonly QUORATE_BACKUP_KEEP?: string
  /** The comma-separated names of the clusters to back up on schedule. */
  readonly QUORATE_BACKUP_CLUSTERS?: string
}

export interface BackupResult {
  readonly key: string
  /** False if nothing has changed since the last backup. `key` then refers to that backup. */
  readonly created: boolean
  readonly revision: string
  /** The keys of the backups that were deleted because they exceeded the retention count. */
  readonly removed: readonly string[]
}

const DAY_MS = 86_400_000

/** Matches a backup's file name, and captures its time, revision, log index and cluster ID. */
const BACKUP_NAME = /\/(\d{8}T\d{6}Z)-r(\d+)-i(\d+)-([0-9a-f]+)(?:\.admin)?\.db$/

/** The suffix of a backup requested by a cluster's admin instead of the deployment's admin. */
const CLUSTER_ADMIN_SUFFIX = '.admin.db'

const isByClusterAdmin = (key: string): boolean => key.endsWith(CLUSTER_ADMIN_SUFFIX)

/** Orders keys by time, then by log index. Keys that are not backups come first. */
function byAge(a: string, b: string): number {
  const [, timeA = '', , indexA] = BACKUP_NAME.exec(a) ?? []
  const [, timeB = '', , indexB] = BACKUP_NAME.exec(b) ?? []
  return timeA === timeB ? Number(indexA) - Number(indexB) : timeA < timeB ? -1 : 1
}

function backupName(
  { revision, index, cluster }: PinnedSnapshot,
  now: Date,
  byClusterAdmin: boolean,
): string {
  const time = `${now.toISOString().replace(/[-:]/g, '').slice(0, 15)}Z`
  return `${time}-r${revision}-i${index}-${cluster.toString(16)}${byClusterAdmin ? CLUSTER_ADMIN_SUFFIX : '.db'}`
}

/** Returns a backup's creation time in milliseconds since the epoch. */
function backupTime(key: string): number {
  const time = BACKUP_NAME.exec(key)?.[1] ?? ''
  return Date.parse(time.replace(/(....)(..)(..T..)(..)/, '$1-$2-$3:$4:'))
}

/**
 * Throws if a cluster admin is making backups so often that older ones would be deleted too
 * quickly. Without this limit, an admin could delete the data and then rotate out every good
 * backup. `keys` lists the backups made by cluster admins, oldest first.
 */
function checkTurnover(keys: readonly string[], keep: number, now: Date): void {
  // If all backups are kept, the same rate limit bounds the storage cost.
  const limit = keep || DEFAULT_BACKUPS_KEPT
  const [oldest, newest] = [keys.at(-limit), keys.at(-1)]
  if (oldest === undefined || newest === undefined) return
  const earliest = Math.max(
    backupTime(oldest) + ADMIN_BACKUP_MIN_AGE_MS,
    backupTime(newest) + ADMIN_BACKUP_INTERVAL_MS,
  )
  if (now.getTime() >= earliest) return
  throw new EtcdError(
    Code.ResourceExhausted,
    `quorate: too many backups: this cluster's admins have made ${limit}. Retry after ${new Date(earliest).toISOString()}, take a snapshot, or use the root password`,
  )
}

/**
 * Returns the backup with the highest log index. If two backups ran concurrently, this is not
 * necessarily the backup with the latest timestamp.
 */
function latestBackup(keys: readonly string[], cluster: bigint): string | undefined {
  const indexOf = (key: string): number => Number(BACKUP_NAME.exec(key)?.[3])
  return keys
    .filter((key) => BACKUP_NAME.exec(key)?.[4] === cluster.toString(16))
    .sort((a, b) => indexOf(a) - indexOf(b))
    .at(-1)
}

/**
 * Backs up a cluster. The backup is linearizable, so it includes every acknowledged write. A
 * cluster that has not changed since its last backup is not woken.
 *
 * Backups by the deployment's admin and by cluster admins (`byClusterAdmin`) are counted
 * separately, and neither kind replaces the other.
 *
 * Throws if the member or the bucket fails. The bucket is then unchanged, unless deleting an old
 * backup failed, in which case the new one exists.
 */
async function backUp(
  bucket: Bucket,
  clientFor: (member: string | null) => MemberClient,
  cluster: string,
  {
    options,
    keep,
    now,
    byClusterAdmin,
    memory,
  }: {
    readonly memory: Memory
    readonly options: CallOptions
    readonly keep: number
    readonly now: Date
    readonly byClusterAdmin: boolean
  },
): Promise<BackupResult> {
  const existing = (await bucket.list(`${cluster}/`))
    .filter((key) => BACKUP_NAME.test(key) && isByClusterAdmin(key) === byClusterAdmin)
    .sort(byAge)
  const newest = existing.at(-1)
  const isTruncated = newest !== undefined && !hasTrailingHash((await bucket.size(newest)) ?? 0)
  if (newest !== undefined && !isTruncated) {
    const [, , lastRevision = '', index, clusterHex] = BACKUP_NAME.exec(newest) ?? []
    const state = { index: logIndex(Number(index)), cluster: BigInt(`0x${clusterHex}`) }
    if (await isUnchanged(clientFor, options, state))
      return { key: newest, created: false, revision: lastRevision, removed: [] }
  }
  if (byClusterAdmin) checkTurnover(isTruncated ? existing.slice(0, -1) : existing, keep, now)
  const snapshot = await pinSnapshot(clientFor(null), { ...options, minRevision: 0 }, true)
  const revision = String(snapshot.revision)
  const backup = await planBackup(snapshot, {
    memory,
    account: { pool: cluster, name: 'backups' },
  })
  const key = `${cluster}/${backupName(snapshot, now, byClusterAdmin)}`
  await bucket.put(key, () => backup.chunks(FILE_CHUNK_BYTES), backup.databaseBytes + SHA_BYTES)
  const truncated = existing.filter((other) => isTruncated && other === newest)
  const all = [
    ...existing.filter((other) => other !== key && !truncated.includes(other)),
    key,
  ].sort(byAge)
  const old = keep === 0 ? [] : all.slice(0, Math.max(0, all.length - keep))
  const latest = latestBackup(all, snapshot.cluster)
  const removed = [...old, ...truncated].filter((other) => other !== key && other !== latest)
  for (const other of removed) await bucket.delete(other)
  return { key, created: true, revision, removed }
}

/**
 * Returns the retention count. If the setting is invalid, all backups are kept, because deletion
 * cannot be undone.
 */
export function retentionCount({ QUORATE_BACKUP_KEEP: keep = '' }: BackupsEnv): number {
  if (keep === '') return DEFAULT_BACKUPS_KEPT
  return /^\d+$/.test(keep) ? Number(keep) : 0
}

/**
 * `POST /clusters/<name>/backup`: creates a backup now, for the deployment's or the cluster's
 * admin.
 */
export async function backupNow<E extends BackupsEnv & JwtEnv & GateEnv>(
  context: RequestContext<E>,
): Promise<Response> {
  const { QUORATE_ROOT_PASSWORD: password = '' } = context.env
  const byDeploymentAdmin = password !== '' && (await presentsRootPassword(context, password))
  const options = byDeploymentAdmin ? AS_ADMIN : await readCallOptions(context)
  const { cluster } = context.target
  const clientFor = (member: string | null) => context.ports.client({ cluster, member }, context)
  // Every access to the bucket is billed, so the caller is checked first.
  await checkMayBackUp(clientFor(null), options)
  // Without a root password, the deployment's admin is the default cluster's root, or anyone if
  // auth is disabled.
  const hasIdentity = options.token !== null || options.verified !== null
  const byClusterAdmin =
    !byDeploymentAdmin && (context.authRequired || (hasIdentity && cluster !== DEFAULT_CLUSTER))
  const keep = retentionCount(context.env)
  const bucket = backupBucket(context.env)
  const result = await backUp(bucket, clientFor, cluster, {
    options,
    keep,
    now: new Date(),
    memory: context.memory,
    byClusterAdmin,
  })
  if (cluster === DEFAULT_CLUSTER && !byClusterAdmin)
    await backUpClusterList(bucket, clientFor(null), result)
  return jsonResponse({ cluster, ...result })
}

/**
 * `GET /clusters/<name>/backups`: lists the keys of the backups, oldest first. A cluster admin can
 * destroy the data and then back it up, so those backups are in a list of their own. A client that
 * takes the newest of `backups` therefore always gets the owner's.
 */
export async function listBackups<E extends BackupsEnv>(
  context: RequestContext<E>,
): Promise<Response> {
  const { cluster } = context.target
  const keys = (await backupBucket(context.env).list(`${cluster}/`)).sort(byAge)
  const backups = keys.filter((key) => !isByClusterAdmin(key))
  return jsonResponse({ cluster, backups, admin_backups: keys.filter(isByClusterAdmin) })
}

/**
 * Rotates the clusters so that a different one comes first each day. The platform stops a scheduled
 * run after 15 minutes, so large clusters could otherwise starve the ones after them.
 */
function rotateDaily(clusters: readonly string[], now: Date): readonly string[] {
  const first = Math.floor(now.getTime() / DAY_MS) % clusters.length
  return [...clusters.slice(first), ...clusters.slice(0, first)]
}

export function scheduledClusters(env: BackupsEnv): readonly string[] {
  return splitCommaList(env.QUORATE_BACKUP_CLUSTERS ?? DEFAULT_CLUSTER)
}

/**
 * Runs the scheduled backups (`triggers` in wrangler.toml). It tries every cluster, and then throws
 * if any of them failed.
 */
export async function scheduledBackups(
  env: BackupsEnv & MemoryEnv,
  clientFor: (target: Target) => MemberClient,
  now: Date,
): Promise<void> {
  const bucket = backupBucket(env)
  const failed: string[] = []
  for (const cluster of rotateDaily(scheduledClusters(env), now)) {
    try {
      const result = await backUp(bucket, (member) => clientFor({ cluster, member }), cluster, {
        options: AS_ADMIN,
        byClusterAdmin: false,
        keep: retentionCount(env),
        memory: isolateMemory(env),
        now,
      })
      if (cluster === DEFAULT_CLUSTER)
        await backUpClusterList(bucket, clientFor({ cluster, member: null }), result)
      log('info', 'backup', { cluster, ...result })
    } catch (e) {
      const reason = e instanceof Error ? e.message : String(e)
      log('error', 'backup failed', { cluster, reason })
      failed.push(cluster)
    }
  }
  if (failed.length > 0) throw new Error(`backup failed for ${failed.join(', ')}`)
}
