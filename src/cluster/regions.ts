/**
 * Regions and jurisdictions for member placement. Cloudflare treats a region as a hint and uses it
 * only when it creates the object. A jurisdiction is a guarantee, and is part of the object's ID.
 * See https://developers.cloudflare.com/durable-objects/reference/data-location/.
 */
import { type EtcdError, invalidArgument } from '../errors/index.ts'
import { splitCommaList } from './names.ts'

/** All location hints that Cloudflare supports. */
export const REGIONS = [
  'wnam',
  'enam',
  'sam',
  'weur',
  'eeur',
  'apac',
  'apac-ne',
  'apac-se',
  'oc',
  'afr',
  'me',
] as const

export type Region = (typeof REGIONS)[number]

/** The region name for "no preference". The first call to the object determines its location. */
export const AUTO_REGION = 'auto'

export function isRegion(text: string): text is Region {
  return (REGIONS as readonly string[]).includes(text)
}

/**
 * Returns a region in its stored form, which is empty for `auto`. Throws an EtcdError for an
 * unknown region.
 */
export function parseRegion(text: string): string {
  if (text === AUTO_REGION) return ''
  if (isRegion(text)) return text
  throw invalidArgument(
    `unknown region "${text.slice(0, 64)}". Valid regions: ${REGIONS.join(', ')}, ${AUTO_REGION}`,
  )
}

/**
 * The regions that host no Durable Objects, and where their objects are created instead, most
 * likely first. Cloudflare documents this for `sam`. For the others it only says "nearby".
 */
const HOSTED_ELSEWHERE: ReadonlyMap<string, readonly Region[]> = new Map([
  ['sam', ['enam']],
  ['afr', ['weur', 'eeur']],
  ['me', ['eeur', 'weur']],
])

/** Returns the region that most likely hosts an object that was created with this hint. */
export function hostRegion(region: string): string {
  return HOSTED_ELSEWHERE.get(region)?.[0] ?? region
}

/** Returns every region that may host an object that was created with this hint. */
function possibleHosts(region: string): readonly string[] {
  if (region === 'apac') return ['apac', 'apac-ne', 'apac-se']
  return HOSTED_ELSEWHERE.get(region) ?? [region]
}

/** The jurisdictions that Cloudflare documents, and the regions that overlap each of them. */
export const JURISDICTIONS: ReadonlyMap<string, readonly Region[]> = new Map([
  ['eu', ['weur', 'eeur']],
  ['us', ['enam', 'wnam']],
  ['fedramp', ['enam', 'wnam']],
])

/** The jurisdiction name for "no restriction". Its stored form is empty. */
export const NO_JURISDICTION = 'none'

/** Returns a jurisdiction in its stored form, without validating it. */
export function storedJurisdiction(text: string): string {
  return text === NO_JURISDICTION ? '' : text
}

/**
 * Returns an error if the jurisdiction is unknown or one of the regions is outside it, or else
 * null. A member without a region may be placed anywhere within the jurisdiction.
 */
export function jurisdictionError(
  jurisdiction: string,
  regions: readonly string[] = [],
): EtcdError | null {
  if (jurisdiction === '') return null
  const inside: readonly string[] | undefined = JURISDICTIONS.get(jurisdiction)
  if (inside === undefined) {
    const valid = [...JURISDICTIONS.keys(), NO_JURISDICTION].join(', ')
    return invalidArgument(
      `unknown jurisdiction "${jurisdiction.slice(0, 64)}". Valid jurisdictions: ${valid}`,
    )
  }
  const outside = regions.find((r) => r !== '' && r !== AUTO_REGION && !inside.includes(r))
  if (outside === undefined) return null
  return invalidArgument(
    `region "${outside.slice(0, 64)}" is outside the jurisdiction ${jurisdiction}. Valid regions: ${inside.join(', ')}, ${AUTO_REGION}`,
  )
}

/** The settings that place the default cluster. They are also the defaults for other clusters. */
export interface PlacementEnv {
  readonly QUORATE_MEMBERS?: string
  readonly QUORATE_REGIONS?: string
  readonly QUORATE_JURISDICTION?: string
  /** The read replicas of the default cluster only. See cluster/replicas.ts. */
  readonly QUORATE_REPLICAS?: string
}

/**
 * The default region of each member, in order. Object names do not depend on regions, so a change
 * here neither moves nor hides an existing cluster.
 */
const DEFAULT_REGIONS: readonly Region[] = [
  'weur',
  'enam',
  'apac',
  'wnam',
  'eeur',
  'oc',
  'apac-ne',
  'apac-se',
  'sam',
]

export function configuredMembers(env: PlacementEnv): readonly string[] {
  return splitCommaList(env.QUORATE_MEMBERS ?? 'm1,m2,m3')
}

export function configuredJurisdiction(env: PlacementEnv): string {
  return storedJurisdiction(env.QUORATE_JURISDICTION ?? '')
}

/**
 * Returns the regions for `count` members. Members that have no configured region take turns among
 * the jurisdiction's regions, if there is a jurisdiction.
 */
export function configuredRegions(
  env: PlacementEnv,
  count = configuredMembers(env).length,
): readonly string[] {
  const fallback = JURISDICTIONS.get(configuredJurisdiction(env)) ?? DEFAULT_REGIONS
  const listed = splitCommaList(env.QUORATE_REGIONS ?? '')
  return Array.from({ length: count }, (_, i) => listed[i] ?? fallback[i % fallback.length] ?? '')
}

/** A placement that does not survive the loss of one region, and what to do about it. */
export interface PlacementRisk {
  readonly problem: string
  readonly advice: string
}

/**
 * Returns the risk if several voters may share a region and the others are not a quorum, or else
 * null. `regions` has the hint of each voter: a region, `auto`, or empty if it is unknown.
 */
export function placementRisk(regions: readonly string[]): PlacementRisk | null {
  const hosts = new Set([...regions.map(hostRegion), ...regions.flatMap(possibleHosts)])
  hosts.delete('')
  for (const host of hosts) {
    const hints = regions.filter((region) => possibleHosts(region).includes(host))
    if (hints.length < 2 || hints.length * 2 < regions.length) continue
    const reasons = [...new Set(hints)].flatMap((hint) => sharingReason(hint, host))
    const place = host === AUTO_REGION ? 'one region' : host
    const location = reasons.length === 0 ? `are in ${place}` : `may be in ${place}`
    const because = reasons.length === 0 ? '' : ` (${reasons.join('; ')})`
    return {
      problem: `${hints.length} of ${regions.length} voters ${location}${because}, so an outage there would stop the cluster`,
      advice:
        'To survive the loss of a region, spread the voters over three or more regions that host Durable Objects. This is not possible within a jurisdiction.',
    }
  }
  return null
}

/** Explains how a hint can lead to `host`, unless that is obvious. */
function sharingReason(hint: string, host: string): string[] {
  if (hint === AUTO_REGION) return [`${AUTO_REGION} places a member near its first caller`]
  if (hint === host) return []
  return [HOSTED_ELSEWHERE.has(hint) ? `${hint} hosts no Durable Objects` : `${hint} includes it`]
}

/** Returns the warnings for the regions of a cluster's voters. See {@link placementRisk}. */
export function placementWarnings(regions: readonly string[]): string[] {
  const risk = placementRisk(regions)
  return risk === null ? [] : [`${risk.problem}. ${risk.advice}`]
}
