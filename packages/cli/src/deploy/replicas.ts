/** The part of `quorate deploy` that handles `--replicas`. */
import { formatReplicas, parseReplicas } from '../../../../src/cluster/replicas.ts'
import type { ListedReplica } from '../replicas.ts'

/**
 * Returns the value that QUORATE_REPLICAS will probably need for these regions, so that it can be
 * uploaded with the code. `current` is the deployed value.
 */
export function expectedReplicas(regions: readonly string[], current = ''): string {
  const listed = parseReplicas(current)
  const itemOf = (region: string): string =>
    formatReplicas(listed.filter((replica) => replica.region === region).slice(0, 1)) || region
  return regions.toSorted().map(itemOf).join()
}

export function describeReplicas(replicas: readonly ListedReplica[]): string {
  const names = replicas.map(({ region, isStarted }) =>
    isStarted ? region : `${region} (not started yet)`,
  )
  return `Read replicas: ${names.join(', ') || 'none'}`
}
