import { ANONYMOUS_POOL } from '../base/accounts.ts'
import type { Account } from '../ports.ts'
import type { quorate } from '../proto/generated/member.js'
import { methodSpec } from './methods.ts'

type Call = quorate.member.ICall

/**
 * Returns `account` as charged for this method. A keepalive uses the account's reserve, so a
 * client can still renew its leases after it has used up its share of memory.
 */
export function accountForMethod(account: Account, method: Call['method']): Account {
  return methodSpec(method).lane === 'keepalives' ? { ...account, priority: 'keepalive' } : account
}

/** Returns the account that the edge has named in a call. */
export function accountOf({ accountPool, accountName }: Call): Account {
  return { pool: accountPool ?? ANONYMOUS_POOL, name: accountName ?? '' }
}
