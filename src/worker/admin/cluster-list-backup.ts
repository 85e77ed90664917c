/**
 * Backups of the list of clusters. etcd's snapshot format has no place for the list, so each backup
 * of the default cluster has a JSON file next to it. The list is part of that cluster's log, so a
 * change to it always leads to a new backup.
 */

import { decodeList } from '../../cluster/list-wire.ts'
import { DEFAULT_CLUSTER } from '../../cluster/names.ts'
import { Code, EtcdError } from '../../errors/index.ts'
import { type MemberClient, Method } from '../context/contract.ts'
import type { RequestContext } from '../http/request-context.ts'
import { jsonResponse } from '../http/response.ts'
import { parseQuery } from '../http/target.ts'
import { bodyOrThrow, callMember, edgeCall } from '../service/members.ts'
import { type Bucket, type BucketEnv, backupBucket, checkBackupKey } from './bucket.ts'
import { clusterToJSON } from './cluster-json.ts'

/** Returns the key of the list for a backup. No cluster name can contain an underscore. */
function listKey(backupKey: string): string {
  return `_clusters/${backupKey.slice(`${DEFAULT_CLUSTER}/`.length)}.json`
}

/**
 * Stores the list for the default cluster's backup `key`, unless an earlier attempt did, and
 * deletes the lists of the backups that were `removed`.
 */
export async function backUpClusterList(
  bucket: Bucket,
  client: MemberClient,
  { key, removed }: { readonly key: string; readonly removed: readonly string[] },
): Promise<void> {
  if (!(await bucket.size(listKey(key)))) {
    const response = await callMember(client, edgeCall(Method.CLUSTER_LIST), false)
    const clusters = decodeList(bodyOrThrow(response)).clusters.filter(({ ready }) => ready)
    const file = new TextEncoder().encode(
      JSON.stringify({ clusters: clusters.map((c) => clusterToJSON(c)) }),
    )
    async function* chunks(): AsyncGenerator<Uint8Array> {
      yield file
    }
    await bucket.put(listKey(key), chunks, file.length)
  }
  for (const old of removed) await bucket.delete(listKey(old))
}

/** `GET /backups/clusters?from=<key>`: returns the list that was stored with a backup. */
export async function backedUpClusters<E extends BucketEnv>(
  context: RequestContext<E>,
): Promise<Response> {
  const from = checkBackupKey(parseQuery(context.request.url).get('from') ?? '')
  const bucket = backupBucket(context.env)
  const size = from.startsWith(`${DEFAULT_CLUSTER}/`) ? await bucket.size(listKey(from)) : null
  if (!size)
    throw new EtcdError(
      Code.NotFound,
      `quorate: backup ${from} has no list of clusters. Name one of the owner's backups of the default cluster`,
    )
  const text = new TextDecoder().decode(await bucket.read(listKey(from), 0, size))
  try {
    return jsonResponse(JSON.parse(text))
  } catch {
    throw new EtcdError(Code.DataLoss, `quorate: the list of clusters of ${from} is damaged`)
  }
}
