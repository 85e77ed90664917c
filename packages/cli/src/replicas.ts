/** Lists, adds and removes the read replicas of a cluster. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { Client } from '@quorate/client'
import { MemberAdd, MemberList, MemberRemove } from '@quorate/client/rpc'
import {
  type ReplicaRef,
  replicaPeerURL,
  replicaRegion,
  replicaRegionsProblem,
} from '../../../src/cluster/replicas.ts'
import { usageError } from './ranges.ts'

export interface ListedReplica extends ReplicaRef {
  /** False until the replica has received the cluster's data. */
  readonly isStarted: boolean
}

/** How often to check whether new replicas have started. A large cluster can take longer. */
const START_POLLS = 40
const POLL_MS = 250

export function checkReplicaRegions(regions: readonly string[], jurisdiction = ''): void {
  const problem = replicaRegionsProblem(regions, jurisdiction)
  if (problem !== null) throw usageError(problem)
}

/** Returns the replicas, sorted by region. */
export async function listReplicas(client: Client): Promise<ListedReplica[]> {
  const { members } = await client.call(MemberList, { linearizable: true })
  const replicas = members.flatMap((member) => {
    const region = replicaRegion(member)
    return region === null ? [] : [{ region, id: member.ID, isStarted: member.name !== '' }]
  })
  return replicas.sort((a, b) => (a.region < b.region ? -1 : 1))
}

/**
 * Adds and removes replicas until they are in exactly the regions that `choose` returns, given the
 * current ones. Returns the resulting replicas, after waiting briefly for new ones to start.
 */
export async function changeReplicas(
  client: Client,
  choose: (current: readonly string[]) => readonly string[],
): Promise<ListedReplica[]> {
  const before = await listReplicas(client)
  const current = before.map(({ region }) => region)
  const wanted = choose(current)
  // Remove first, to stay within the limit on members.
  for (const { region, id } of before)
    if (!wanted.includes(region)) await client.call(MemberRemove, { ID: id })
  const added = wanted.filter((region) => !current.includes(region))
  for (const region of added)
    await client.call(MemberAdd, { peerURLs: [replicaPeerURL(region)], isLearner: true })
  for (let polls = 1; ; polls++) {
    const replicas = await listReplicas(client)
    const isDone = replicas.every(({ region, isStarted }) => isStarted || !added.includes(region))
    if (isDone || polls === START_POLLS) return replicas
    await sleep(POLL_MS)
  }
}
