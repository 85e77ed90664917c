/**
 * Finds the default cluster after a restore has replaced it. The members of a retired generation
 * name its successor, and the initial members of generation 0 always name the current generation.
 */
import { DEFAULT_CLUSTER } from '../../cluster/names.ts'
import { Method } from '../context/contract.ts'
import type { RoutingScope } from './caller.ts'
import {
  type ClusterLocation,
  defaultLocation,
  defaultRecord,
  locationOfRecord,
} from './cluster-locations.ts'
import { currentMembers, MIN_ATTEMPT_MS, sendToMember } from './member-call.ts'

/** Returns the cached generation of the default cluster if it has replaced `location`, or null. */
export function knownSuccessor(
  location: ClusterLocation,
  { env }: RoutingScope,
): ClusterLocation | null {
  if (location.cluster !== DEFAULT_CLUSTER) return null
  const current = defaultLocation(env)
  return current.generation > location.generation ? current : null
}

/**
 * Returns the generation of the default cluster that has replaced `location`, or null if no object
 * knows of one. A member that was retired by a peer cannot name it, so this asks the others.
 */
export async function findSuccessor(
  location: ClusterLocation,
  caller: RoutingScope,
): Promise<ClusterLocation | null> {
  const known = knownSuccessor(location, caller)
  if (known !== null) return known
  const { initialMembers } = locationOfRecord(defaultRecord(caller.env))
  const addresses = [...initialMembers, ...currentMembers(location)]
  const call = { method: Method.MEMBER_ADDRESSES, timeoutMs: MIN_ATTEMPT_MS }
  const deadline = Date.now() + MIN_ATTEMPT_MS
  // `sendToMember` caches the successor that a response names.
  await Promise.all(
    [...new Map(addresses.map((address) => [address.object, address])).values()].map((address) =>
      sendToMember(call, address, location, deadline, caller),
    ),
  )
  return knownSuccessor(location, caller)
}
