/**
 * Naming rules for read replicas. A read replica is a learner called `replica-<region>`. See
 * docs/internals/membership.md.
 */
import { splitCommaList } from './names.ts'
import { isRegion, jurisdictionError, REGIONS } from './regions.ts'

/** Identifies a replica's object within its cluster. */
export interface ReplicaRef {
  readonly region: string
  /** The member ID. */
  readonly id: bigint
}

const PREFIX = 'replica-'
/** The value of a `--replicas` option that lists no regions. */
const NO_REPLICAS = 'none'

export function replicaName(region: string): string {
  return `${PREFIX}${region}`
}

/** Returns the peer URL that adds a learner as the replica of a region. */
export function replicaPeerURL(region: string): string {
  return `http://${replicaName(region)}.${region}:2380`
}

/** Returns the region of a replica in etcd's member list, or null for any other member. */
export function replicaRegion(member: {
  readonly isLearner?: boolean
  readonly peerURLs: readonly string[]
}): string | null {
  if (!member.isLearner) return null
  const url = member.peerURLs[0] ?? ''
  return REGIONS.find((region) => url.includes(`://${replicaName(region)}.${region}:`)) ?? null
}

/**
 * Returns the member ID of a cluster's first replica in a region: the 64-bit FNV-1a hash of its
 * name. It is part of the object's name, so it must never change.
 */
export function firstReplicaId(region: string): bigint {
  let hash = 0xcbf2_9ce4_8422_2325n
  for (const byte of new TextEncoder().encode(replicaName(region)))
    hash = BigInt.asUintN(64, (hash ^ BigInt(byte)) * 0x100_0000_01b3n)
  return hash
}

/** Parses one item of QUORATE_REPLICAS: `<region>` or `<region>.<member ID>`. Null if invalid. */
export function parseReplica(item: string): ReplicaRef | null {
  const [, region = '', id] = /^([^.]*)(?:\.([0-9a-f]{1,16}))?$/.exec(item) ?? []
  if (!isRegion(region)) return null
  return { region, id: id === undefined ? firstReplicaId(region) : BigInt(`0x${id}`) }
}

/** Parses QUORATE_REPLICAS. The setting is only a routing hint, so invalid items are skipped. */
export function parseReplicas(text = ''): ReplicaRef[] {
  return splitCommaList(text).flatMap((item) => parseReplica(item) ?? [])
}

/** Returns the value of QUORATE_REPLICAS that lists these replicas. */
export function formatReplicas(replicas: readonly ReplicaRef[]): string {
  return replicas
    .map(({ region, id }) =>
      id === firstReplicaId(region) ? region : `${region}.${id.toString(16)}`,
    )
    .join()
}

/** Splits the value of a `--replicas` option into regions, without validating them. */
export function splitReplicaRegions(text: string): string[] {
  return text === NO_REPLICAS ? [] : text.split(',').map((item) => item.trim())
}

/** Returns the reason why replicas cannot be placed in these regions, or null if they can. */
export function replicaRegionsProblem(
  regions: readonly string[],
  jurisdiction = '',
): string | null {
  const unknown = regions.find((region) => !isRegion(region))
  if (unknown !== undefined)
    return `unknown region "${unknown}". Valid regions: ${REGIONS.join(', ')}`
  const repeated = regions.find((region, i) => regions.indexOf(region) !== i)
  if (repeated !== undefined)
    return `${repeated} is listed twice, but a region has only one replica`
  return jurisdictionError(jurisdiction, regions)?.message.replace('quorate: ', '') ?? null
}
