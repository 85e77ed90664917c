/**
 * Caches cluster locations. The default cluster's initial members come from the configuration, and
 * its generation is 0 until a retired member names a later one. All other clusters are looked up in
 * the default cluster's list. Object names are never reused, so a cached location stays valid until
 * its members report otherwise.
 */

import { parseClientURLs } from '../../cluster/address.ts'
import type { ClusterRecord } from '../../cluster/list.ts'
import { addedObjectName, DEFAULT_CLUSTER, objectName, objectPrefix } from '../../cluster/names.ts'
import {
  AUTO_REGION,
  configuredJurisdiction,
  configuredMembers,
  configuredRegions,
  type PlacementEnv,
} from '../../cluster/regions.ts'
import { parseReplicas, replicaName } from '../../cluster/replicas.ts'
import { ABSENT_CLUSTER_MS } from '../../limits.ts'
import { clusterId } from '../../types.ts'
import type { MemberAddress } from './member-addresses.ts'
import { remember } from './remember.ts'

/** The configuration of the default cluster's initial members. */
export interface InitialMembersEnv extends PlacementEnv {
  /** The members' client URLs, as `name=url,name=url`. By default, members have none. */
  readonly QUORATE_CLIENT_URLS?: string
}

/**
 * Identifies a cluster by its initial members. The edge queries them for the current membership.
 */
export interface ClusterLocation {
  /** The cluster's name. */
  readonly cluster: string
  /** The cluster's name and generation. All other caches use it as the cluster's key. */
  readonly key: string
  readonly generation: number
  /** The jurisdiction of its objects, or empty if there is none. */
  readonly jurisdiction: string
  /** The first member in this list bootstraps the cluster. */
  readonly initialMembers: readonly MemberAddress[]
}

/** Locations by cluster name. */
const locations = new Map<string, ClusterLocation>()
/**
 * A negative cache of cluster names that do not exist. Each value is an expiry time in milliseconds
 * since the epoch.
 */
const absent = new Map<string, number>()
/** The default cluster's location, by configuration. */
const defaultLocations = new Map<string, ClusterLocation>()

/** Returns the cached location, or null if it must be looked up in the default cluster. */
export function knownLocation(cluster: string, env: InitialMembersEnv): ClusterLocation | null {
  return cluster === DEFAULT_CLUSTER ? defaultLocation(env) : (locations.get(cluster) ?? null)
}

export function rememberLocation(record: ClusterRecord): ClusterLocation {
  const location = locationOfRecord(record)
  absent.delete(record.name)
  if (record.name !== DEFAULT_CLUSTER) remember(locations, record.name, location)
  return location
}

/** Records that no cluster had this name at time `now`. */
export function rememberAbsent(cluster: string, now: number): void {
  remember(absent, cluster, now + ABSENT_CLUSTER_MS)
}

/** Reports whether a recent lookup found no cluster with this name. */
export function isAbsent(cluster: string, now: number): boolean {
  const until = absent.get(cluster)
  return until !== undefined && now < until && until - now <= ABSENT_CLUSTER_MS
}

/** Drops `location` from the cache, unless another request has already cached a newer one. */
export function forgetLocation(cluster: string, location: ClusterLocation | null): void {
  if (cluster === DEFAULT_CLUSTER) defaultLocations.clear()
  else if (location === null || locations.get(cluster) === location) locations.delete(cluster)
}

/** Caches the default cluster's generation, unless a later one is already known. */
export function rememberDefaultGeneration(env: InitialMembersEnv, generation: number): void {
  if (generation <= defaultLocation(env).generation) return
  const location = locationOfRecord({ ...defaultRecord(env), generation })
  remember(defaultLocations, configurationKey(env), location)
}

function configurationKey(env: InitialMembersEnv): string {
  return `${env.QUORATE_MEMBERS} ${env.QUORATE_REGIONS} ${env.QUORATE_JURISDICTION}`
}

/** Returns the location of the newest generation of the default cluster that this isolate knows. */
export function defaultLocation(env: InitialMembersEnv): ClusterLocation {
  const key = configurationKey(env)
  const cached = defaultLocations.get(key)
  if (cached !== undefined) return cached
  const location = locationOfRecord(defaultRecord(env))
  remember(defaultLocations, key, location)
  return location
}

/**
 * Returns the default cluster's record before bootstrap. Its first initial member chooses the ID.
 */
export function defaultRecord(env: InitialMembersEnv): ClusterRecord {
  const urls = parseClientURLs(env.QUORATE_CLIENT_URLS ?? '')
  const regions = configuredRegions(env)
  const initialMembers = configuredMembers(env).map((name, i) => {
    const region = regions[i] ?? AUTO_REGION
    return { name, region: region === AUTO_REGION ? '' : region, clientUrl: urls.get(name) ?? '' }
  })
  return {
    name: DEFAULT_CLUSTER,
    generation: 0,
    id: clusterId(0n),
    ready: false,
    restored: false,
    jurisdiction: configuredJurisdiction(env),
    initialMembers,
  }
}

/**
 * Returns the read replicas that an isolate tries before it knows the membership. They are only a
 * hint: an object may not have joined yet, or may have been removed.
 */
export function configuredReplicas(
  { cluster, key, jurisdiction }: ClusterLocation,
  env: InitialMembersEnv,
): readonly MemberAddress[] {
  if (cluster !== DEFAULT_CLUSTER || !env.QUORATE_REPLICAS) return []
  return parseReplicas(env.QUORATE_REPLICAS).map(({ region, id }) => {
    const name = replicaName(region)
    const object = addedObjectName(key, jurisdiction, name, id)
    return { name, object, region, learner: true, joining: false }
  })
}

export function locationOfRecord({
  name: cluster,
  generation,
  jurisdiction,
  initialMembers,
}: ClusterRecord): ClusterLocation {
  const key = objectPrefix(cluster, generation)
  const addresses = initialMembers.map(({ name, region }) => ({
    name,
    object: objectName(key, jurisdiction, name),
    region,
    learner: false,
    joining: false,
  }))
  return { cluster, key, generation, jurisdiction, initialMembers: addresses }
}
