/** The part of `quorate deploy` that handles `--replicas`. */
import type { Client } from '@quorate/client'
import { DEFAULT_CLUSTER } from '../../../../src/cluster/names.ts'
import { formatReplicas, parseReplicas } from '../../../../src/cluster/replicas.ts'
import { changeReplicas } from '../replicas.ts'
import { deployedVersion, updateWorker, type Worker } from './worker.ts'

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

/** Gives the cluster replicas in exactly these regions. Returns a note for the output. */
export async function deployReplicas(
  worker: Worker,
  client: Client,
  cluster: string,
  regions: readonly string[],
): Promise<string> {
  const replicas = await changeReplicas(client, () => regions)
  const actual = formatReplicas(replicas)
  // A replica gets an unpredictable ID if its region has had one before.
  const deployed = cluster === DEFAULT_CLUSTER ? await deployedVersion(worker) : null
  const uploaded = deployed?.bindings.find(({ name }) => name === 'QUORATE_REPLICAS')?.text ?? ''
  if (deployed !== null && actual !== uploaded)
    await updateWorker(worker, deployed, { QUORATE_REPLICAS: actual })
  const names = replicas.map(({ region, isStarted }) =>
    isStarted ? region : `${region} (not started yet)`,
  )
  return `Read replicas: ${names.join(', ') || 'none'}`
}
