/**
 * Where clusters are. The configuration names the default cluster's founders. The default cluster's
 * list names the founders of every other cluster, and an isolate remembers them. What it remembers
 * is right until the members themselves say otherwise, since no object's name is used twice.
 */

import { parseClientURLs } from '../../cluster/address.ts'
import type { ClusterRecord } from '../../cluster/list.ts'
import { DEFAULT_CLUSTER, objectPrefix, splitCommaList } from '../../cluster/names.ts'
import { AUTO_REGION } from '../../cluster/regions.ts'
import { ABSENT_CLUSTER_MS } from '../../limits.ts'
import { clusterId } from '../../types.ts'
import type { MemberAddress } from './member-addresses.ts'
import { remember } from './remember.ts'

/** The Worker's configuration: the default cluster's founders. */
export interface InitialMembersEnv {
  readonly QUORATE_MEMBERS?: string
  readonly QUORATE_REGIONS?: string
  /**
   * Where clients reach each member, as `name=url,name=url`. Without it, members have no client
   * URLs.
   */
  readonly QUORATE_CLIENT_URLS?: string
}

/** A cluster as its members are found at first. The members themselves say who is a member now. */
export interface ClusterLocation {
  /** Name of the cluster. */
  readonly cluster: string
  /**
   * Name of the cluster and of its generation. Everything else that is remembered of the cluster is
   * remembered under this key.
   */
  readonly key: string
  /** The first one makes the cluster. */
  readonly initialMembers: readonly MemberAddress[]
}

/** The region of a founder for which the configuration names none. */
export const DEFAULT_REGION = 'wnam'

/** By the name of the cluster. */
const locations = new Map<string, ClusterLocation>()
/** By name: until when no cluster is taken to have that name, milliseconds since the epoch. */
const absent = new Map<string, number>()
/** By configuration. */
const homes = new Map<string, ClusterLocation>()

/** Null: the default cluster has to be asked. */
export function knownLocation(cluster: string, env: InitialMembersEnv): ClusterLocation | null {
  return cluster === DEFAULT_CLUSTER ? homeOf(env) : (locations.get(cluster) ?? null)
}

export function rememberLocation(record: ClusterRecord): ClusterLocation {
  const location = locationOfRecord(record)
  absent.delete(record.name)
  if (record.name !== DEFAULT_CLUSTER) remember(locations, record.name, location)
  return location
}

/** There was no cluster of that name at `now`. */
export function rememberAbsent(cluster: string, now: number): void {
  remember(absent, cluster, now + ABSENT_CLUSTER_MS)
}

/** Whether no cluster had that name a moment ago. */
export function isAbsent(cluster: string, now: number): boolean {
  const until = absent.get(cluster)
  return until !== undefined && now < until && until - now <= ABSENT_CLUSTER_MS
}

/**
 * Forgets the location only if it is still this one: another request may have learnt a newer one.
 */
export function forgetLocation(cluster: string, location: ClusterLocation | null): void {
  if (location === null || locations.get(cluster) === location) locations.delete(cluster)
}

function homeOf(env: InitialMembersEnv): ClusterLocation {
  const key = `${env.QUORATE_MEMBERS} ${env.QUORATE_REGIONS}`
  const known = homes.get(key)
  if (known !== undefined) return known
  const made = locationOfRecord(homeRecord(env))
  remember(homes, key, made)
  return made
}

/** The default cluster's record before it is made: the founder that makes it draws its id. */
export function homeRecord(env: InitialMembersEnv): ClusterRecord {
  const urls = parseClientURLs(env.QUORATE_CLIENT_URLS ?? '')
  const { members, regions } = configuredInitialMembers(env)
  const initialMembers = members.map((name, i) => {
    const region = regions[i] ?? DEFAULT_REGION
    return { name, region: region === AUTO_REGION ? '' : region, clientUrl: urls.get(name) ?? '' }
  })
  return {
    name: DEFAULT_CLUSTER,
    generation: 0,
    id: clusterId(0n),
    ready: false,
    restored: false,
    initialMembers,
  }
}

/** Members of a new cluster and their regions, where the caller names none. */
export function configuredInitialMembers(env: InitialMembersEnv): {
  readonly members: readonly string[]
  readonly regions: readonly string[]
} {
  return {
    members: splitCommaList(env.QUORATE_MEMBERS ?? 'm1,m2,m3'),
    regions: splitCommaList(env.QUORATE_REGIONS ?? 'wnam,weur,apac'),
  }
}

export function locationOfRecord({
  name: cluster,
  generation,
  initialMembers,
}: ClusterRecord): ClusterLocation {
  const key = objectPrefix(cluster, generation)
  const addresses = initialMembers.map(({ name, region }) => ({
    name,
    object: `${key}/${name}`,
    region,
    learner: false,
    joining: false,
  }))
  return { cluster, key, initialMembers: addresses }
}
