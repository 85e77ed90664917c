/** What an owner asks for when it makes a cluster, and how clusters are shown, in JSON. */
import type { ClusterRecord, DeletedCluster, InitialMember } from '../../cluster/list.ts'
import { isName } from '../../cluster/names.ts'
import { AUTO_REGION, parseRegion } from '../../cluster/regions.ts'
import { Code, EtcdError } from '../../errors.ts'
import { MAX_INITIAL_MEMBERS } from '../../limits.ts'
import {
  configuredInitialMembers,
  DEFAULT_REGION,
  type InitialMembersEnv,
} from '../routing/cluster-locations.ts'

/** What a body asks for; null: the configured value. */
export interface Wish {
  readonly members: readonly string[] | null
  readonly regions: readonly string[] | null
}

/** Reads the body of `POST /clusters/<name>`. Throws an EtcdError if it is no such request. */
export function wishFromJSON(body: Uint8Array): Wish {
  const text = new TextDecoder().decode(body).trim()
  let json: unknown
  try {
    json = text === '' ? {} : JSON.parse(text)
  } catch {
    json = null
  }
  if (typeof json !== 'object' || json === null || Array.isArray(json)) {
    throw invalid('a cluster is made by {"members":["m1",…],"regions":["wnam",…]}, or by nothing')
  }
  const { members = null, regions = null, ...rest } = json as Record<string, unknown>
  const [unknown] = Object.keys(rest)
  if (unknown !== undefined)
    throw invalid(`a cluster has members and regions, and nothing else: ${unknown.slice(0, 64)}`)
  return { members: names('members', members), regions: names('regions', regions) }
}

/** The same from a query, `?members=m1,m2,m3&regions=wnam,weur,apac`, where the body is a file. */
export function wishOf(query: URLSearchParams): Wish {
  const list = (what: string): readonly string[] | null =>
    names(what, query.get(what)?.split(',') ?? null)
  return { members: list('members'), regions: list('regions') }
}

function names(what: string, list: unknown): readonly string[] | null {
  if (list === null) return null
  if (!Array.isArray(list) || list.some((item) => typeof item !== 'string'))
    throw invalid(`${what} is a list of names`)
  if (list.length === 0 || list.length > MAX_INITIAL_MEMBERS)
    throw invalid(`a cluster is made of one to ${MAX_INITIAL_MEMBERS} ${what}`)
  return list as string[]
}

/** Throws an EtcdError for members and regions that can't be. */
export function initialMembersOf(wish: Wish, env: InitialMembersEnv): readonly InitialMember[] {
  const usual = configuredInitialMembers(env)
  const many = wish.regions?.length ?? usual.members.length
  const members =
    wish.members ??
    (many === usual.members.length ? usual.members : Array.from({ length: many }, memberName))
  const regions = wish.regions ?? members.map((_, i) => usual.regions[i] ?? DEFAULT_REGION)
  if (members.length !== regions.length) throw invalid('as many regions as members, in their order')
  const bad = members.find((name) => !isName(name))
  if (bad !== undefined) throw invalid('the name of a member is 1 to 63 of a-z, 0-9 and -')
  if (new Set(members).size !== members.length) throw invalid('two members share a name')
  return members.map((name, i) => {
    return { name, region: parseRegion(regions[i] ?? AUTO_REGION), clientUrl: '' }
  })
}

function memberName(_: unknown, i: number): string {
  return `m${i + 1}`
}

export function sameInitialMembers(
  a: readonly InitialMember[],
  b: readonly InitialMember[],
): boolean {
  return (
    a.length === b.length && a.every((f, i) => f.name === b[i]?.name && f.region === b[i]?.region)
  )
}

export function invalid(why: string): EtcdError {
  return new EtcdError(Code.InvalidArgument, `quorate: ${why}`)
}

export function shown({ name, generation, id, ready, initialMembers }: ClusterRecord): object {
  const byName = initialMembers.toSorted((a, b) => (a.name < b.name ? -1 : 1))
  const members = byName.map((f) => ({ name: f.name, region: f.region || AUTO_REGION }))
  // The first founder draws the default cluster's id; the edge that has just had it made does not
  // know it.
  const known = id === 0n ? {} : { id: String(id) }
  return { name, generation, ...known, state: ready ? 'ready' : 'creating', members }
}

/** A deleted cluster, and those of its members that do not know it yet. */
export function shownDeleted({ name, generation, id, objects }: DeletedCluster): object {
  const left = objects
    .filter((o) => !o.wiped)
    .map(({ object }) => ({ name: object.slice(object.indexOf('/') + 1) }))
  return { name, generation, id: String(id), state: 'deleting', members: left }
}
