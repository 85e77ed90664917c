import { ANONYMOUS_POOL } from '../base/accounts.ts'
import type { Owner } from '../ports.ts'
import type { quorate } from '../proto/generated/member.js'
import { methodSpec } from './methods.ts'

type Call = quorate.member.ICall

/**
 * Returns the owner to charge for a call by `owner`. A keepalive uses the account's reserve, so a
 * client can still renew its leases after it has used up its share of memory.
 */
export function callOwner(owner: Owner, method: Call['method']): Owner {
  return methodSpec(method).lane === 'keepalives' ? { ...owner, priority: 'keepalive' } : owner
}

/** Returns the account that the edge has named in a call. */
export function accountOf({ accountPool, accountPrincipal }: Call): Owner {
  return { pool: accountPool ?? ANONYMOUS_POOL, principal: accountPrincipal ?? '' }
}
