import type { Owner } from '../ports.ts'
import { quorate } from '../proto/generated/member.js'

const { Method } = quorate.member

const KEEPALIVES = '\nkeepalives'

/**
 * Returns the memory account for a call of `owner`. Keepalives have an account of their own, so
 * that a client keeps its leases when it or its cluster has used up its share.
 */
export function callOwner(owner: Owner, method: quorate.member.ICall['method']): Owner {
  const isKeepAlive = method === Method.LEASE_KEEP_ALIVE || method === Method.LEASE_KEEP_ALIVES
  if (!isKeepAlive || owner.cluster.endsWith(KEEPALIVES)) return owner
  return { cluster: owner.cluster + KEEPALIVES, principal: owner.principal }
}
