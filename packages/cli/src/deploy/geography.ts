/** Chooses the voters' regions for `deploy --home`, and estimates the resulting latency. */
import {
  hostRegion,
  JURISDICTIONS,
  placementRisk,
  REGIONS,
  type Region,
} from '../../../../src/cluster/regions.ts'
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
