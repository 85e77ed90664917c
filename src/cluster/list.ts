/**
 * Pure functions over the cluster list. The list is replicated state of the default cluster and
 * changes only through its log. A cluster is recorded before its first member is created, and stays
 * in the list until its last member has been notified of the deletion.
 */
import { Code, EtcdError, invalidArgument } from '../errors/index.ts'
import { MAX_CLUSTER_LIST_BYTES, MAX_CLUSTERS } from '../limits.ts'
import type { ClusterId } from '../types.ts'
import { DEFAULT_CLUSTER, isName, objectName, objectPrefix } from './names.ts'

/** A member that was specified when the cluster was created. */
export interface InitialMember {
  readonly name: string
  /** The location hint for its object. If empty, the first call determines the location. */
  readonly region: string
  /** The client URL, or empty if none is configured. */
  readonly clientUrl: string
}

export interface ClusterRecord {
  readonly name: string
  /** Unique for each named cluster. The default cluster has its own counter, which starts at 0. */
  readonly generation: number
  readonly id: ClusterId
  /** True once the members have been created. Until then, creation is still in progress. */
  readonly ready: boolean
  /** Whether the cluster is initialized from a snapshot. */
  readonly restored: boolean
  /** The jurisdiction of all of its objects, or empty if there is none. It never changes. */
  readonly jurisdiction: string
  readonly initialMembers: readonly InitialMember[]
  /**
   * The default cluster's format at the time of the lookup. A named cluster starts in this format,
   * so that creating it does not prevent a rollback. It is not stored in the list, and is
   * absent once the cluster is ready.
   */
  readonly deploymentFormat?: number
}

/** A deleted cluster whose members have not all been notified yet. */
export interface DeletedCluster {
  readonly name: string
  readonly generation: number
  readonly id: ClusterId
  readonly objects: readonly { readonly object: string; readonly wiped: boolean }[]
  /** The number of notification rounds that failed to reach every member. */
  readonly attempts: number
  /** When the next round is due, in milliseconds since the epoch. */
  readonly next: number
}

export interface ClusterList {
  /** The last generation assigned. */
  readonly lastGeneration: number
  readonly clusters: readonly ClusterRecord[]
  readonly deleted: readonly DeletedCluster[]
}

/** A change to the cluster list, carried by one log entry. */
export type ListChange =
  | {
      readonly kind: 'create'
      readonly name: string
      readonly id: ClusterId
      readonly restored: boolean
      readonly jurisdiction: string
      readonly initialMembers: readonly InitialMember[]
    }
  | { readonly kind: 'ready'; readonly generation: number }
  | { readonly kind: 'remove'; readonly name: string }
  /** Takes over the list of the default cluster's previous generation. A repeat has no effect. */
  | { readonly kind: 'inherit'; readonly list: ClusterList }
  /**
   * The result of one round of deletion notices. `wiped` lists the members that acknowledged the
   * notice. `found` lists additional members that were named in their responses.
   */
  | {
      readonly kind: 'deletionRound'
      readonly generation: number
      readonly wiped: readonly string[]
      readonly found: readonly string[]
      readonly attempts: number
      readonly next: number
    }

export const NO_CLUSTERS: ClusterList = { lastGeneration: 0, clusters: [], deleted: [] }

/** Errors by code. The codes are persisted, so never reuse one. */
const LIST_ERRORS: Readonly<Record<number, (name: string) => EtcdError>> = {
  1: (name) =>
    new EtcdError(Code.AlreadyExists, `quorate: cluster ${name} already exists`, 'clusterExists'),
  2: (name) =>
    new EtcdError(
      Code.AlreadyExists,
      `quorate: cluster ${name} is being created with different members, regions or jurisdiction. Retry with the same ones or with none, or delete the cluster`,
    ),
  3: noSuchCluster,
  4: () => new EtcdError(Code.ResourceExhausted, 'quorate: too many clusters'),
  5: () =>
    new EtcdError(Code.Aborted, 'quorate: the cluster was deleted while it was being created'),
  6: () => invalidArgument('invalid change to the cluster list'),
  7: (name) =>
    new EtcdError(
      Code.AlreadyExists,
      `quorate: cluster ${name} is being restored. Repeat POST /clusters/${name}/restore to resume, or delete the cluster`,
    ),
  8: (name) =>
    new EtcdError(
      Code.AlreadyExists,
      `quorate: cluster ${name} is being created without a snapshot. Repeat POST /clusters/${name} to resume, or delete the cluster`,
    ),
}

export function noSuchCluster(name: string): EtcdError {
  return new EtcdError(
    Code.NotFound,
    `quorate: cluster ${name} does not exist. Create it with "quorate clusters create ${name}"`,
  )
}

/** Returns the error for a code from {@link checkListChange}, or null for 0. */
export function listErrorFromCode(reason: number, change: ListChange): EtcdError | null {
  const name = 'name' in change ? change.name : ''
  return reason === 0
    ? null
    : (LIST_ERRORS[reason] ?? (LIST_ERRORS[6] as (name: string) => EtcdError))(name)
}

/** Validates a change. Returns an error code, or 0 if the change can be applied. */
export function checkListChange(list: ClusterList, change: ListChange): number {
  switch (change.kind) {
    case 'create': {
      const { name, id, restored, jurisdiction, initialMembers } = change
      if (!isName(name) || name === DEFAULT_CLUSTER || initialMembers.length === 0) return 6
      const record = list.clusters.find((c) => c.name === name)
      if (record !== undefined) {
        if (record.id === id) return 0
        if (record.ready) return 1
        if (record.restored !== restored) return restored ? 8 : 7
        if (record.jurisdiction !== jurisdiction) return 2
        return sameInitialMembers(record.initialMembers, initialMembers) ? 0 : 2
      }
      if (list.deleted.some((cluster) => cluster.id === id)) return 5
      if (list.clusters.length + list.deleted.length >= MAX_CLUSTERS) return 4
      return estimateListBytes(list) + estimateRecordBytes(change) > MAX_CLUSTER_LIST_BYTES ? 4 : 0
    }
    case 'ready':
      return list.clusters.some((c) => c.generation === change.generation) ? 0 : 5
    case 'remove':
      return [...list.clusters, ...list.deleted].some((c) => c.name === change.name) ? 0 : 3
    case 'deletionRound':
    case 'inherit':
      return 0
  }
}

/**
 * Returns the list after a validated change. Creating a cluster that is already listed returns the
 * same list.
 */
export function applyListChange(list: ClusterList, change: ListChange): ClusterList {
  switch (change.kind) {
    case 'create': {
      const { name, id, restored, jurisdiction, initialMembers } = change
      if (list.clusters.some((c) => c.name === name)) return list
      const record = {
        name,
        generation: list.lastGeneration + 1,
        id,
        ready: false,
        restored,
        jurisdiction,
        initialMembers,
      }
      const clusters = [...list.clusters, record].sort((a, b) => (a.name < b.name ? -1 : 1))
      return { ...list, lastGeneration: record.generation, clusters }
    }
    case 'inherit':
      return list.lastGeneration === 0 ? change.list : list
    case 'ready': {
      const ready = (c: ClusterRecord): ClusterRecord =>
        c.generation === change.generation ? { ...c, ready: true } : c
      return { ...list, clusters: list.clusters.map(ready) }
    }
    case 'remove': {
      const record = list.clusters.find((c) => c.name === change.name)
      if (record !== undefined) {
        return {
          ...list,
          clusters: list.clusters.filter((c) => c !== record),
          deleted: [...list.deleted, toDeletedCluster(record)],
        }
      }
      // A repeated delete request restarts notification of the members that were unreachable.
      return {
        ...list,
        deleted: list.deleted.map((cluster) =>
          cluster.name === change.name ? { ...cluster, attempts: 0, next: 0 } : cluster,
        ),
      }
    }
    case 'deletionRound': {
      const deleted = list.deleted.map((cluster) =>
        cluster.generation === change.generation
          ? applyDeletionRound(cluster, change, estimateListBytes(list))
          : cluster,
      )
      return {
        ...list,
        deleted: deleted.filter((cluster) => cluster.objects.some(({ wiped }) => !wiped)),
      }
    }
  }
}

/** Returns the object names of the initial members, in order. */
function objectNames({ name, generation, jurisdiction, initialMembers }: ClusterRecord): string[] {
  const prefix = objectPrefix(name, generation)
  return initialMembers.map((member) => objectName(prefix, jurisdiction, member.name))
}

function toDeletedCluster(record: ClusterRecord): DeletedCluster {
  const { name, generation, id } = record
  return {
    name,
    generation,
    id,
    objects: objectNames(record).map((object) => ({ object, wiped: false })),
    attempts: 0,
    next: 0,
  }
}

function applyDeletionRound(
  cluster: DeletedCluster,
  change: ListChange & { kind: 'deletionRound' },
  bytes: number,
): DeletedCluster {
  const { wiped, found, attempts, next } = change
  const objects = cluster.objects.map((o) => (wiped.includes(o.object) ? { ...o, wiped: true } : o))
  let capacity = 2 * MAX_CLUSTER_LIST_BYTES - bytes
  for (const object of found) {
    // If the list has no space for a member, skip it. It will be notified of the deletion the next
    // time it contacts a peer.
    capacity -= OBJECT_BYTES + object.length
    if (capacity > 0 && !objects.some((o) => o.object === object))
      objects.push({ object, wiped: false })
  }
  return { ...cluster, objects, attempts, next }
}

export function sameInitialMembers(
  a: readonly InitialMember[],
  b: readonly InitialMember[],
): boolean {
  return (
    a.length === b.length &&
    a.every((member, i) => member.name === b[i]?.name && member.region === b[i]?.region)
  )
}

const RECORD_BYTES = 48
const INITIAL_MEMBER_BYTES = 8
const OBJECT_BYTES = 8

function estimateRecordBytes({
  name,
  jurisdiction,
  initialMembers,
}: Pick<ClusterRecord, 'name' | 'jurisdiction' | 'initialMembers'>): number {
  const bytes = (member: InitialMember): number =>
    INITIAL_MEMBER_BYTES + member.name.length + member.region.length + member.clientUrl.length
  const own = RECORD_BYTES + name.length + jurisdiction.length
  return initialMembers.reduce((sum, member) => sum + bytes(member), own)
}

/** Estimates the size of the list on disk, in bytes. */
function estimateListBytes({ clusters, deleted }: ClusterList): number {
  let sum = 0
  for (const record of clusters) sum += estimateRecordBytes(record)
  for (const { name, objects } of deleted) {
    sum += RECORD_BYTES + name.length
    for (const { object } of objects) sum += OBJECT_BYTES + object.length
  }
  return sum
}
