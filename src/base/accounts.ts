/**
 * The accounts among which memory, call lanes and the write limit are shared. Each identity has
 * exactly one account, at the edge and in the members. A caller cannot choose its account.
 */
import type { Account } from '../ports.ts'

/** The pool of callers without an identity, if the deployment does not require authentication. */
export const ANONYMOUS_POOL = ''
/** The small pool of callers that must authenticate, until their credentials are verified. */
export const UNVERIFIED_POOL = '/unverified'

/** The account for calls that have no known caller. */
export const ANONYMOUS_ACCOUNT: Account = { pool: ANONYMOUS_POOL, name: '' }
/** The account for the members' caches and Raft's buffers. */
export const MEMBERS_ACCOUNT: Account = { pool: '/members', name: '' }
/** The account for the gRPC proxy's shared sessions. Their calls are charged to each caller. */
export const PROXY_ACCOUNT: Account = { pool: '/proxy', name: '' }
/** The account of the deployment's admin, who has presented the root password. */
export const ADMIN_ACCOUNT: Account = { pool: '/admin', name: '' }

const USER = 'user '
const READ_ONLY = 'read-only '

/** Returns the {@link Account.name} of a user. */
export function accountNameOf(user: string): string {
  return USER + user
}

/** Returns the account of a caller's read-only bindings, which must not use up its limits. */
export function readOnlyAccountName(accountName: string): string {
  return READ_ONLY + accountName
}

/** Returns the user of an {@link Account.name}, or null if the account is not a user. */
export function userOfAccount(accountName: string): string | null {
  const prefix = [USER, READ_ONLY + USER].find((start) => accountName.startsWith(start))
  return prefix === undefined ? null : accountName.slice(prefix.length)
}

export function userAccount(cluster: string, user: string): Account {
  return { pool: cluster, name: accountNameOf(user) }
}

export function isSameAccount(a: Account, b: Account): boolean {
  return a.name === b.name && a.pool === b.pool
}

/** Returns a string that identifies an account. */
export function accountKey({ pool, name: accountName }: Account): string {
  return `${pool} ${accountName}`
}
