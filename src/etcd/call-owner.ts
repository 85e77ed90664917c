import type { Owner } from '../ports.ts'
import { quorate } from '../proto/generated/member.js'

const { Method } = quorate.member

const KEEPALIVES = '\nkeepalives'

/**
 * Returns the memory account to charge for a call made by `owner`. Keepalives are charged to a
 * separate account. This way, a client can still renew its leases after the client or its cluster
 * has used up its share of memory.
 */
export function callOwner(owner: Owner, method: quorate.member.ICall['method']): Owner {
  const isKeepAlive = method === Method.LEASE_KEEP_ALIVE || method === Method.LEASE_KEEP_ALIVES
  if (!isKeepAlive || owner.cluster.endsWith(KEEPALIVES)) return owner
  return { cluster: owner.cluster + KEEPALIVES, principal: owner.principal }
}
