/** The JSON formats of the admin API for clusters. */
import type { ClusterRecord, DeletedCluster } from '../../cluster/list.ts'
import { isName } from '../../cluster/names.ts'
import {
  AUTO_REGION,
  configuredJurisdiction,
  configuredMembers,
  configuredRegions,
  jurisdictionError,
  NO_JURISDICTION,
  type PlacementEnv,
  parseRegion,
  placementWarnings,
  storedJurisdiction,
} from '../../cluster/regions.ts'
import { invalidArgument } from '../../errors/index.ts'
import { MAX_INITIAL_MEMBERS } from '../../limits.ts'

/** The placement requested for a new cluster. Null selects the configured value. */
export interface ClusterSpec {
  /** Empty for no jurisdiction. */
  readonly jurisdiction: string | null
  readonly members: readonly string[] | null
  readonly regions: readonly string[] | null
}

/** Parses the body of `POST /clusters/<name>`. Throws an EtcdError if it is invalid. */
export function specFromJSON(body: Uint8Array): ClusterSpec {
  const text = new TextDecoder().decode(body).trim()
  let json: unknown
  try {
    json = text === '' ? {} : JSON.parse(text)
  } catch {
    json = null
  }
  if (typeof json !== 'object' || json === null || Array.isArray(json)) {
    throw invalidArgument(
      'the body must be empty or a JSON object like {"members":["m1",…],"regions":["wnam",…]}',
    )
  }
  const {
    members = null,
    regions = null,
    jurisdiction = null,
    ...rest
  } = json as Record<string, unknown>
  const [unknown] = Object.keys(rest)
  if (unknown !== undefined)
    throw invalidArgument(
      `unknown field "${unknown.slice(0, 64)}". Valid fields: members, regions, jurisdiction`,
    )
  return {
    members: parseNames('members', members),
    regions: parseNames('regions', regions),
    jurisdiction: parseJurisdiction(jurisdiction),
  }
}

/** Parses `?members=m1,m2,m3&regions=weur,enam,apac`, for requests whose body is a file. */
export function specFromQuery(query: URLSearchParams): ClusterSpec {
  const list = (field: string): readonly string[] | null =>
    parseNames(field, query.get(field)?.split(',') ?? null)
  return {
    members: list('members'),
    regions: list('regions'),
    jurisdiction: parseJurisdiction(query.get('jurisdiction')),
  }
}

function parseJurisdiction(value: unknown): string | null {
  if (value === null) return null
  // An empty value is more likely an unset shell variable than a decision to drop the restriction.
  if (typeof value !== 'string' || value === '')
    throw invalidArgument(`jurisdiction must be a name such as "eu", or "${NO_JURISDICTION}"`)
  return storedJurisdiction(value)
}

/** Reports whether the request leaves the whole placement to the configuration. */
export function isEmptySpec({ members, regions, jurisdiction }: ClusterSpec): boolean {
  return members === null && regions === null && jurisdiction === null
}

function parseNames(field: string, list: unknown): readonly string[] | null {
  if (list === null) return null
  if (!Array.isArray(list) || list.some((item) => typeof item !== 'string'))
    throw invalidArgument(`${field} must be an array of strings`)
  if (list.length === 0 || list.length > MAX_INITIAL_MEMBERS)
    throw invalidArgument(`a new cluster must have 1 to ${MAX_INITIAL_MEMBERS} ${field}`)
  return list as string[]
}

/** Fills in the defaults. Throws an EtcdError if the placement is invalid. */
export function resolvePlacement(
  spec: ClusterSpec,
  env: PlacementEnv,
): Pick<ClusterRecord, 'jurisdiction' | 'initialMembers'> {
  const jurisdiction = spec.jurisdiction ?? configuredJurisdiction(env)
  const configured = configuredMembers(env)
  const count = spec.regions?.length ?? configured.length
  const members =
    spec.members ??
    (count === configured.length ? configured : Array.from({ length: count }, memberName))
  // QUORATE_REGIONS was chosen for the configured jurisdiction, so it does not apply to another.
  const defaults =
    jurisdiction === configuredJurisdiction(env) ? env : { QUORATE_JURISDICTION: jurisdiction }
  const regions = spec.regions ?? configuredRegions(defaults, members.length)
  if (members.length !== regions.length)
    throw invalidArgument('members and regions must have the same length')
  const bad = members.find((name) => !isName(name))
  if (bad !== undefined)
    throw invalidArgument('a member name must be 1 to 63 characters of a-z, 0-9 and -')
  if (new Set(members).size !== members.length) throw invalidArgument('member names must be unique')
  const initialMembers = members.map((name, i) => {
    return { name, region: parseRegion(regions[i] ?? AUTO_REGION), clientUrl: '' }
  })
  const outside = jurisdictionError(jurisdiction, regions)
  if (outside !== null) throw outside
  return { jurisdiction, initialMembers }
}

function memberName(_: unknown, i: number): string {
  return `m${i + 1}`
}

/** `learners` names the members that do not vote, which include read replicas. */
export function clusterToJSON(
  { name, generation, id, ready, jurisdiction, initialMembers }: ClusterRecord,
  learners: readonly string[] = [],
): object {
  const byName = initialMembers.toSorted((a, b) => (a.name < b.name ? -1 : 1))
  const members = byName.map((member) => ({
    name: member.name,
    region: member.region || AUTO_REGION,
    ...(learners.includes(member.name) && { learner: true }),
  }))
  // The default cluster's ID is chosen by its first initial member, so it is not available yet if
  // the edge has just created the cluster.
  const known = id === 0n ? {} : { id: String(id) }
  return {
    name,
    generation,
    ...known,
    state: ready ? 'ready' : 'creating',
    ...(jurisdiction !== '' && { jurisdiction }),
    members,
  }
}

/**
 * Returns the `warnings` field for the response that creates a cluster. Regions mean nothing in
 * local development, so a request to a loopback address gets only the `others`.
 */
export function warningsToJSON(
  { initialMembers }: ClusterRecord,
  isLoopback: boolean,
  others: readonly string[] = [],
): object {
  const regions = initialMembers.map(({ region }) => region || AUTO_REGION)
  const warnings = [...others, ...(isLoopback ? [] : placementWarnings(regions))]
  return warnings.length === 0 ? {} : { warnings }
}

/** Returns the JSON for a deleted cluster, listing the members that have not been wiped yet. */
export function deletedClusterToJSON({ name, generation, id, objects }: DeletedCluster): object {
  const remaining = objects
    .filter((o) => !o.wiped)
    .map(({ object }) => ({ name: object.slice(object.indexOf('/') + 1) }))
  return { name, generation, id: String(id), state: 'deleting', members: remaining }
}
