/** The only place that turns the name of a member's object into an ID and a stub. */
import { jurisdictionOf } from '../cluster/names.ts'
import { isRegion, jurisdictionError } from '../cluster/regions.ts'
import { Errors, type EtcdError } from '../errors/index.ts'
import type { PeerAddress } from '../ports.ts'

/**
 * Returns a stub for a member's object, in the jurisdiction that its name specifies. Throws if the
 * runtime does not support that jurisdiction: it never falls back to an unrestricted object.
 */
export function memberStub(
  members: DurableObjectNamespace,
  { object, region }: PeerAddress,
): DurableObjectStub {
  const namespace = restrict(members, jurisdictionOf(object))
  // Callers manage retries and deadlines themselves, so the platform must not resend a request.
  const options = { ...(isRegion(region) && { locationHint: region }), retry: { maxRetries: 0 } }
  return namespace.get(namespace.idFromName(object), options)
}

/** Returns an error if objects cannot be addressed in this jurisdiction, or else null. */
export function unusableJurisdiction(
  members: DurableObjectNamespace,
  jurisdiction: string,
): EtcdError | null {
  const invalid = jurisdictionError(jurisdiction)
  if (invalid !== null) return invalid
  try {
    restrict(members, jurisdiction)
    return null
  } catch {
    return Errors.noJurisdictionSupport(jurisdiction)
  }
}

function restrict(members: DurableObjectNamespace, jurisdiction: string): DurableObjectNamespace {
  if (jurisdiction === '') return members
  return members.jurisdiction(jurisdiction as DurableObjectJurisdiction)
}
