import type { Owner } from '../ports.ts'
import { quorate } from '../proto/generated/member.js'

const { Method } = quorate.member

/**
 * Returns the memory account for a call of `owner`. Keepalives have an account of their own, so
 * that a client that has used up its share does not lose its leases.
 */
export function callOwner(owner: Owner, method: quorate.member.ICall['method']): Owner {
  if (method !== Method.LEASE_KEEP_ALIVE && method !== Method.LEASE_KEEP_ALIVES) return owner
  return { cluster: owner.cluster, principal: `${owner.principal}\nkeepalive` }
}
