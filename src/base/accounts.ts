/**
 * The accounts among which memory, call lanes and the write limit are shared. Each identity has
 * exactly one account, at the edge and in the members. A caller cannot choose its account.
 */
import type { Owner } from '../ports.ts'

/** The pool of callers without an identity, if the deployment does not require authentication. */
export const ANONYMOUS_POOL = ''
/** The small pool of callers that must authenticate, until their credentials are verified. */
export const UNVERIFIED_POOL = '/unverified'

/** The account for calls that have no known caller. */
export const ANONYMOUS_OWNER: Owner = { pool: ANONYMOUS_POOL, principal: '' }
/** The account for the members' caches and Raft's buffers. */
export const MEMBERS_OWNER: Owner = { pool: '/members', principal: '' }
/** The account for the gRPC proxy's shared sessions. Their calls are charged to each caller. */
export const PROXY_OWNER: Owner = { pool: '/proxy', principal: '' }
/** The account of the deployment's admin, who has presented the root password. */
export const ADMIN_OWNER: Owner = { pool: '/admin', principal: '' }

const USER = 'user '

/** Returns the {@link Owner.principal} of a user. */
export function userPrincipal(user: string): string {
  return USER + user
}

/** Returns the user of an {@link Owner.principal}, or null if the principal is not a user. */
export function userOfPrincipal(principal: string): string | null {
  return principal.startsWith(USER) ? principal.slice(USER.length) : null
}

export function userOwner(cluster: string, user: string): Owner {
  return { pool: cluster, principal: userPrincipal(user) }
}

export function isSameAccount(a: Owner, b: Owner): boolean {
  return a.principal === b.principal && a.pool === b.pool
}

/** Returns a string that identifies an account. */
export function accountKey({ pool, principal }: Owner): string {
  return `${pool} ${principal}`
}
