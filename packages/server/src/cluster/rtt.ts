/**
 * Parses `npm start --rtt`: the round-trip times between regions, and the region of the clients.
 */
import { readFileSync } from 'node:fs'
import { hostRegion } from '../../../../src/cluster/regions.ts'
import { regionPoint } from '../../../../src/worker/routing/proximity.ts'
import { roundTrip } from '../../../../src/worker/routing/round-trips.ts'
import type { Distances } from './distances.ts'

const MAX_RTT_MS = 10_000

export class DistancesError extends Error {}

/**
 * Parses the value of --rtt. `world:<region>` uses Cloudflare's latencies, with the clients in that
 * region. Any other value is the path of a JSON file.
 */
export function readDistances(text: string, regions: readonly string[]): Distances {
  const world = /^world:([a-z-]+)$/.exec(text)
  if (world) return worldDistances(world[1] ?? '', regions)
  let json: unknown
  try {
    json = JSON.parse(readFileSync(text, 'utf8'))
  } catch (error) {
    throw new DistancesError(`${text}: ${error instanceof Error ? error.message : String(error)}`)
  }
  return validateDistances(json, text, regions)
}

function worldDistances(caller: string, regions: readonly string[]): Distances {
  if (regionPoint(caller) === null) throw new DistancesError(`world:${caller}: unknown region`)
  const all = [...new Set([caller, ...regions])]
  const unknown = regions.find((region) => regionPoint(region) === null)
  if (unknown !== undefined) throw new DistancesError(`unknown region ${unknown}`)
  const rowOf = (from: string) =>
    Object.fromEntries(
      all.map((to) => [to, roundTrip(from === caller ? from : hostRegion(from), hostRegion(to))]),
    )
  return { caller, rtt: Object.fromEntries(all.map((from) => [from, rowOf(from)])) }
}

function validateDistances(json: unknown, from: string, regions: readonly string[]): Distances {
  const { caller, rtt } = (json ?? {}) as { caller?: unknown; rtt?: unknown }
  if (typeof caller !== 'string') throw new DistancesError(`${from}: "caller" must name a region`)
  if (typeof rtt !== 'object' || rtt === null)
    throw new DistancesError(`${from}: "rtt" must be an object of regions`)
  const known = new Set([caller, ...regions])
  for (const [a, row] of Object.entries(rtt)) {
    for (const [b, ms] of Object.entries((row ?? {}) as object)) {
      for (const region of [a, b]) {
        if (!known.has(region))
          throw new DistancesError(
            `${from}: region ${region} is not used by any member or by "caller"`,
          )
      }
      if (typeof ms !== 'number' || !(ms >= 0 && ms <= MAX_RTT_MS))
        throw new DistancesError(
          `${from}: ${a} to ${b}: ${JSON.stringify(ms)} is not a number of milliseconds from 0 to ${MAX_RTT_MS}`,
        )
    }
  }
  return { caller, rtt: rtt as Distances['rtt'] }
}
