/**
 * Creates and deletes named clusters. Each of the edge's steps is a separate function, so that a
 * test can stop after any of them. All members live in the default cluster's `Cluster`.
 */
import type { ClusterList, ClusterRecord, ListChange } from '../../../src/cluster/list.ts'
import { decodeList, encodeListChange } from '../../../src/cluster/list-wire.ts'
import { objectPrefix } from '../../../src/cluster/names.ts'
import { quorate } from '../../../src/proto/generated/member.js'
import { fromU64 } from '../../../src/proto/int64.ts'
import { clusterId } from '../../../src/types.ts'
import { requireOk } from '../../harness/call-errors.ts'
import type { Cluster } from '../../harness/cluster.ts'
import { bytes } from '../../harness/encoding.ts'
import type { ClusterMember } from '../../harness/member.ts'
import { call, Method } from '../../harness/requests.ts'
import type { ICall } from '../../harness/sim-member.ts'

const NAMES = ['m1', 'm2', 'm3']

/** Returns the members of the default cluster, which holds the cluster list. */
export function defaultMembers(cluster: Cluster): ClusterMember[] {
  return cluster.members.filter(({ object }) => object.startsWith('default/'))
}

/** Returns the initial members of a listed cluster. */
export function membersOf(cluster: Cluster, record: ClusterRecord): ClusterMember[] {
  const key = objectPrefix(record.name, record.generation)
  return record.initialMembers.map(({ name }) => cluster.object(`${key}/${name}`))
}

/** Returns a member that was added to a listed cluster later. */
export function addedMember(
  cluster: Cluster,
  record: ClusterRecord,
  name: string,
  id: bigint,
): ClusterMember {
  const key = objectPrefix(record.name, record.generation)
  return cluster.object(`${key}/${name}.${id.toString(16).padStart(16, '0')}`)
}

/** Step 1: adds a cluster to the list. */
export function register(cluster: Cluster, name: string, names = NAMES): ClusterRecord {
  return requestList(cluster, listChange(createChange(name, names))).clusters[0] as ClusterRecord
}

/** Step 2: asks the first member to bootstrap the cluster. */
export function bootstrap(cluster: Cluster, record: ClusterRecord): void {
  membersOf(cluster, record)[0]?.call(bootstrapCall(record))
}

/** Step 3: marks the cluster as ready in the list. */
export function markReady(cluster: Cluster, { generation }: ClusterRecord): void {
  requestList(cluster, listChange({ kind: 'ready', generation }))
}

/** Runs all three steps. */
export function addCluster(cluster: Cluster, name: string, names = NAMES): ClusterRecord {
  const record = register(cluster, name, names)
  bootstrap(cluster, record)
  markReady(cluster, record)
  return record
}

/** Returns the list after the deletion. */
export function deleteCluster(cluster: Cluster, name: string): ClusterList {
  return requestList(cluster, listChange({ kind: 'remove', name }))
}

/** Returns the list, or its entry for `name`. The read is linearizable unless `at` is given. */
export function readList(cluster: Cluster, name = '', at?: ClusterMember): ClusterList {
  return at === undefined
    ? requestList(cluster, { method: Method.CLUSTER_LIST, body: bytes(name) })
    : requestList(cluster, { method: Method.CLUSTER_FIND, body: bytes(name) }, [at])
}

function requestList(cluster: Cluster, request: ICall, at = defaultMembers(cluster)): ClusterList {
  return decodeList(requireOk(cluster.callWithFailover(request, at)).body ?? bytes(''))
}

/** Returns the names of an object's tables and of the rows in its `member` table. */
export function storedNames({ disk }: ClusterMember): string[] {
  const tables = [
    ...disk.query(
      "SELECT name FROM sqlite_master WHERE type = 'table' AND name NOT LIKE 'sqlite%'",
    ),
  ]
  const names = tables.map((row) => String(row[0])).filter((name) => name !== 'member')
  const rows =
    names.length === tables.length ? [] : [...disk.query('SELECT name FROM member ORDER BY name')]
  return [...names.sort(), ...rows.map((row) => `member.${row[0]}`)]
}

export function listChange(change: ListChange, metadata: ICall = {}): ICall {
  return { ...metadata, method: Method.CLUSTER_CHANGE, body: encodeListChange(change) }
}

/** Builds the change that adds a cluster to the list. */
export function createChange(name: string, names: readonly string[] = NAMES): ListChange {
  const initialMembers = names.map((member) => ({ name: member, region: 'wnam', clientUrl: '' }))
  return {
    kind: 'create',
    name,
    id: clusterId(0n),
    restored: false,
    jurisdiction: '',
    initialMembers,
  }
}

/** Builds the call that bootstraps a cluster at its first member. */
export function bootstrapCall({
  name: cluster,
  generation,
  id,
  initialMembers,
}: ClusterRecord): ICall {
  const withObjects = initialMembers.map((f) => ({
    ...f,
    object: `${objectPrefix(cluster, generation)}/${f.name}`,
  }))
  const request = { cluster, generation, id: fromU64(id), initialMembers: withObjects }
  return call(Method.CREATE, quorate.member.CreateRequest, request, { timeoutMs: 7000 })
}
