/** Warnings and options for where a cluster's members are placed. */

import type { Member } from '@quorate/client/rpc'
import { Option } from 'commander'
import {
  AUTO_REGION,
  isRegion,
  JURISDICTIONS,
  jurisdictionError,
  NO_JURISDICTION,
  type PlacementEnv,
  placementWarnings,
} from '../../../src/cluster/regions.ts'
import { isLoopback } from '../../../src/worker/http/loopback.ts'
import { warn } from './output/terminal.ts'
import { usageError } from './ranges.ts'

export function jurisdictionOption(): Option {
  const description = 'restrict where the members run and store data (cannot be changed later)'
  return new Option('--jurisdiction <name>', description).choices([
    ...JURISDICTIONS.keys(),
    NO_JURISDICTION,
  ])
}

/** Throws if one of the regions is outside the jurisdiction. */
export function checkJurisdiction(
  jurisdiction: string,
  regions: readonly string[] | undefined,
): void {
  const error = jurisdictionError(jurisdiction, regions)
  if (error !== null) throw usageError(error.message.replace('quorate: ', ''))
}

/** Warns if voters in these regions would not survive the loss of one region. */
export function warnAboutRegions(regions: readonly string[]): void {
  printWarnings({ warnings: placementWarnings(regions) })
}

/** Prints the warnings in a response of the admin API. */
export function printWarnings(response: unknown): void {
  const { warnings } = (response ?? {}) as { readonly warnings?: unknown }
  if (Array.isArray(warnings)) for (const text of warnings) warn(`Warning: ${text}\n`)
}

/** Returns the placement settings among a Worker's variables. */
export function placementEnv(vars: unknown): PlacementEnv {
  const entries = Object.entries(vars ?? {})
  return Object.fromEntries(entries.filter(([, value]) => typeof value === 'string'))
}

/**
 * Returns the region of each voter of the cluster at `url`. It is empty if the member runs on this
 * machine or is self-hosted.
 */
export function voterRegions(url: string, members: readonly Member[]): string[] {
  const voters = members.filter(({ isLearner }) => !isLearner)
  return voters.map((member) => (isLoopback(new URL(url).host) ? '' : regionOf(member)))
}

/** Returns the region in a peer URL of the form `http://<name>.<region>:2380`, if there is one. */
function regionOf({ peerURLs: [url = ''] }: Member): string {
  const [, region = ''] = /^https?:\/\/[^./]+\.([^./]+):\d+$/.exec(url) ?? []
  return isRegion(region) || region === AUTO_REGION ? region : ''
}
