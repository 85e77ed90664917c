/** Protobuf encoding of the cluster list and its changes. */
import { quorate } from '../proto/generated/member.js'
import { fromU64, toNumber, toU64 } from '../proto/int64.ts'
import { decodeMessage } from '../proto/wire.ts'
import { clusterId } from '../types.ts'
import type {
  ClusterList,
  ClusterRecord,
  DeletedCluster,
  InitialMember,
  ListChange,
} from './list.ts'

export function listToWire({
  lastGeneration,
  clusters,
  deleted,
}: ClusterList): quorate.member.IClusters {
  return {
    lastGeneration,
    clusters: clusters.map(recordToWire),
    deleted: deleted.map(deletedToWire),
  }
}

export function listFromWire(wire: quorate.member.IClusters): ClusterList {
  return {
    lastGeneration: toNumber(wire.lastGeneration),
    clusters: (wire.clusters ?? []).map(recordFromWire),
    deleted: (wire.deleted ?? []).map(deletedFromWire),
  }
}

export function encodeList(list: ClusterList): Uint8Array {
  return quorate.member.Clusters.encode(listToWire(list)).finish()
}

export function decodeList(bytes: Uint8Array): ClusterList {
  return listFromWire(quorate.member.Clusters.decode(bytes))
}

export function encodeListChange(change: ListChange): Uint8Array {
  return quorate.member.ClusterChange.encode(listChangeToWire(change)).finish()
}

export function decodeListChange(bytes: Uint8Array): ListChange {
  return listChangeFromWire(decodeMessage(quorate.member.ClusterChange, bytes))
}

function listChangeToWire(change: ListChange): quorate.member.IClusterChange {
  switch (change.kind) {
    case 'create': {
      const { name, id, restored, jurisdiction, initialMembers } = change
      return {
        create: {
          name,
          id: fromU64(id),
          restored,
          ...(jurisdiction !== '' && { jurisdiction }),
          initialMembers: initialMembers.map((member) => ({ ...member })),
        },
      }
    }
    case 'ready':
      return { ready: change.generation }
    case 'inherit':
      return { inherit: listToWire(change.list) }
    case 'remove':
      return { remove: change.name }
    case 'deletionRound': {
      const { generation, wiped, found, attempts, next } = change
      return {
        deletionRound: { generation, wiped: [...wiped], found: [...found], attempts, next },
      }
    }
  }
}

/**
 * Decodes a list change. An unrecognized change becomes a removal with an empty name, which has no
 * effect.
 */
export function listChangeFromWire(wire: quorate.member.IClusterChange): ListChange {
  if (wire.create) {
    const { name, id, restored, jurisdiction, initialMembers } = recordFromWire(wire.create)
    return { kind: 'create', name, id, restored, jurisdiction, initialMembers }
  }
  if (wire.deletionRound) {
    const { generation, wiped, found, attempts, next } = wire.deletionRound
    const numbers = {
      generation: toNumber(generation),
      attempts: attempts ?? 0,
      next: toNumber(next),
    }
    return { kind: 'deletionRound', ...numbers, wiped: wiped ?? [], found: found ?? [] }
  }
  if (wire.inherit) return { kind: 'inherit', list: listFromWire(wire.inherit) }
  if (wire.ready) return { kind: 'ready', generation: toNumber(wire.ready) }
  return { kind: 'remove', name: wire.remove ?? '' }
}

function recordToWire(record: ClusterRecord): quorate.member.IClusterRecord {
  const { id, jurisdiction, initialMembers, deploymentFormat, ...unchanged } = record
  return {
    ...unchanged,
    id: fromU64(id),
    ...(jurisdiction !== '' && { jurisdiction }),
    initialMembers: [...initialMembers],
    ...(deploymentFormat ? { deploymentFormat } : {}),
  }
}

function recordFromWire(wire: quorate.member.IClusterRecord): ClusterRecord {
  return {
    name: wire.name ?? '',
    generation: toNumber(wire.generation),
    id: clusterId(toU64(wire.id)),
    ready: wire.ready ?? false,
    restored: wire.restored ?? false,
    jurisdiction: wire.jurisdiction ?? '',
    initialMembers: (wire.initialMembers ?? []).map(initialMemberFromWire),
    ...(wire.deploymentFormat ? { deploymentFormat: wire.deploymentFormat } : {}),
  }
}

function initialMemberFromWire(wire: quorate.member.IInitialMember): InitialMember {
  return { name: wire.name ?? '', region: wire.region ?? '', clientUrl: wire.clientUrl ?? '' }
}

function deletedToWire(cluster: DeletedCluster): quorate.member.IDeletedCluster {
  return { ...cluster, id: fromU64(cluster.id), objects: [...cluster.objects] }
}

function deletedFromWire(wire: quorate.member.IDeletedCluster): DeletedCluster {
  return {
    name: wire.name ?? '',
    generation: toNumber(wire.generation),
    id: clusterId(toU64(wire.id)),
    objects: (wire.objects ?? []).map((o) => ({ object: o.object ?? '', wiped: o.wiped ?? false })),
    attempts: wire.attempts ?? 0,
    next: toNumber(wire.next),
  }
}
