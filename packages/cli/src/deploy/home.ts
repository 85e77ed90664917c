/** The part of `quorate deploy` that handles `--home`. */
import { DEFAULT_CLUSTER } from '../../../../src/cluster/names.ts'
import {
  configuredJurisdiction,
  configuredRegions,
  JURISDICTIONS,
  type PlacementEnv,
  REGIONS,
  storedJurisdiction,
} from '../../../../src/cluster/regions.ts'
import { CommandError } from '../errors.ts'
import { warn } from '../output/terminal.ts'
import { checkJurisdiction } from '../placement.ts'
import { promptLine } from '../prompt.ts'
import { usageError } from '../ranges.ts'
import { CONTINENTS, describeHome, regionsForHome } from './geography.ts'
import type { Plan } from './plan.ts'

/** Asks for a new Worker's home, unless flags place its members or no person is there to answer. */
export async function askForHome(plan: Plan): Promise<Plan> {
  const isInteractive = process.stdin.isTTY && process.stderr.isTTY && !process.env.CI
  if (!isInteractive || (plan.home ?? plan.regions) !== undefined) return plan
  const inside = JURISDICTIONS.get(plan.jurisdiction ?? '')
  const choices: readonly string[] = inside ?? REGIONS
  const fallback = inside?.[0] ?? 'worldwide'
  warn("Where do most of your app's writes come from? They will be fastest there.\n")
  for (const [continent, regions] of CONTINENTS)
    if (regions.some((region) => choices.includes(region)))
      warn(`  ${continent.padEnd(15)}${regions.join(', ')}\n`)
  if (!inside) warn(`  ${'Everywhere'.padEnd(15)}${fallback} (${configuredRegions({})})\n`)
  for (;;) {
    const answer = await promptLine(`Home region [${fallback}]: `)
    if (answer === undefined) throw new CommandError('Canceled. Nothing was deployed.')
    const home = answer.toLowerCase() || fallback
    if (choices.includes(home)) return { ...plan, home }
    if (home === fallback) return plan
    warn(`Enter one of the codes above, such as ${choices[0]}.\n`)
  }
}

/** Turns the plan's home into regions. `existing` has the Worker's variables, if it exists. */
export function placeAtHome(plan: Plan, existing?: PlacementEnv): Plan {
  const { home, cluster, replicas } = plan
  if (home === undefined) return plan
  const jurisdiction = storedJurisdiction(
    plan.jurisdiction ?? configuredJurisdiction(existing ?? {}),
  )
  checkJurisdiction(jurisdiction, [home])
  const regions = regionsForHome(home, jurisdiction)
  const placed = { ...plan, regions, estimates: describeHome(home, jurisdiction, replicas) }
  if (existing && cluster === DEFAULT_CLUSTER) checkHome(placed, configuredRegions(existing))
  return placed
}

/** Throws if `--home` asks for other regions than those of a cluster that already exists. */
export function checkHome({ home, cluster, regions }: Plan, actual: readonly string[]): void {
  if (home !== undefined && actual.join() !== regions?.join())
    throw usageError(
      `--home ${home} means the regions ${regions}, but the cluster ${cluster} is set up for ${actual}. Omit --home. To move members, use quorate member add and quorate member remove.`,
    )
}
