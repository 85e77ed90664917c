/** Chooses the voters' regions for `deploy --home`, and estimates the resulting latency. */
import {
  hostRegion,
  JURISDICTIONS,
  placementRisk,
  REGIONS,
  type Region,
} from '../../../../src/cluster/regions.ts'
import { distance, regionPoint } from '../../../../src/worker/routing/proximity.ts'
import { roundTrip } from '../../../../src/worker/routing/round-trips.ts'

/** The regions of each continent. The first one represents it in estimates. */
export const CONTINENTS: ReadonlyMap<string, readonly string[]> = new Map<string, Region[]>([
  ['Europe', ['weur', 'eeur']],
  ['North America', ['enam', 'wnam']],
  ['Asia', ['apac', 'apac-ne', 'apac-se']],
  ['Oceania', ['oc']],
  ['South America', ['sam']],
  ['Africa', ['afr']],
  ['Middle East', ['me']],
])

/** How much time a replica must save per read to be worth suggesting. */
const MIN_REPLICA_GAIN_MS = 50

/**
 * Returns the regions of three voters: the first leader at home, the nearest region that fails
 * independently, and the nearest one on a continent that has neither. A jurisdiction has only two
 * regions, so its third voter is at home too. `home` must be inside the jurisdiction.
 */
export function regionsForHome(home: string, jurisdiction = ''): readonly string[] {
  const hosts = hostsIn(jurisdiction)
  const first = hostRegion(home)
  const independent = hosts.filter((region) => placementRisk([first, region]) === null)
  const second = lowest(independent, (region) => roundTrip(first, region)) ?? first
  const taken = [first, second].map(continentOf)
  const distant = hosts.filter((region) => !taken.includes(continentOf(region)))
  // The third voter forms the quorum with whichever of the others survives.
  const third = lowest(distant, (region) => roundTrip(first, region) + roundTrip(second, region))
  return [first, second, third ?? first]
}

/** Returns lines that describe the placement for a home, and its latency on each continent. */
export function describeHome(
  home: string,
  jurisdiction = '',
  replicas: readonly string[] = [],
): string[] {
  const voters = regionsForHome(home, jurisdiction)
  const [leader = home, ...followers] = voters
  const quorumMs = Math.min(...followers.map((region) => roundTrip(leader, region)))
  const lines = [
    `Voters: ${leader} (the first leader), ${followers.join(', ')}.`,
    ...(leader === home ? [] : [`${home} hosts no Durable Objects, so ${leader} takes its place.`]),
    `Estimated network time, ${replicas.length > 0 ? 'with' : 'without'} read replicas:`,
    tableRow('From', 'Write or read', 'Serializable read'),
  ]
  const suggested: string[] = []
  for (const [continent, regions] of CONTINENTS) {
    const from = regions.includes(home) ? home : (regions[0] ?? home)
    const voter = nearestMember(from, voters)
    // A follower and the leader are a quorum, so a follower needs only one round trip too.
    const writeMs =
      roundTrip(from, voter) + (voter === leader ? quorumMs : roundTrip(voter, leader))
    const readMs = roundTrip(from, nearestMember(from, [...voters, ...replicas]))
    lines.push(tableRow(`${continent} (${from})`, `${writeMs} ms`, `${readMs} ms`))
    const isDistant = readMs - roundTrip(from, from) >= MIN_REPLICA_GAIN_MS
    if (isDistant && hostsIn(jurisdiction).includes(from)) suggested.push(from)
  }
  if (suggested.length > 0)
    lines.push(`For faster serializable and cached reads far away, add ${suggested} to --replicas.`)
  if (followers.map(continentOf).includes(continentOf(leader)))
    lines.push(
      `${continentOf(leader)} holds the majority, so an outage of that continent stops the cluster.`,
    )
  return lines
}

function tableRow(from: string, write: string, read: string): string {
  return `  ${from.padEnd(22)}${write.padStart(13)}${read.padStart(20)}`
}

/** Returns the region of the member that the edge calls first. */
function nearestMember(from: string, members: readonly string[]): string {
  const point = regionPoint(from) ?? [0, 0]
  return hostRegion(lowest(members, (region) => distance(point, region)) ?? from)
}

/** Returns the regions in which a member can be placed. */
function hostsIn(jurisdiction: string): readonly string[] {
  return JURISDICTIONS.get(jurisdiction) ?? REGIONS.filter((r) => hostRegion(r) === r)
}

function continentOf(region: string): string | undefined {
  return [...CONTINENTS].find(([, regions]) => regions.includes(region))?.[0]
}

function lowest(regions: readonly string[], cost: (region: string) => number): string | undefined {
  return regions.toSorted((a, b) => cost(a) - cost(b))[0]
}
