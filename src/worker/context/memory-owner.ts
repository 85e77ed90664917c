/**
 * Decides whose share of the memory budget a caller uses at the edge. A simple token does not name
 * its user, and one user can hold many. So the edge learns each token's user from a member's
 * response, and charges the caller's network until then.
 */
import { MAX_ROUTING_CACHE_ENTRIES } from '../../limits.ts'
import type { Owner } from '../../ports.ts'
import type { CallerIdentity, RequestScope } from './context.ts'

/** Users by cluster and token. An entry may be stale, and grants nothing. */
const users = new Map<string, string>()

/** Returns the owner that is charged for the memory of a caller's calls. */
export function memoryOwner(
  { target, network, authRequired }: Pick<RequestScope, 'target' | 'network' | 'authRequired'>,
  { token, verified }: CallerIdentity,
): Owner {
  const { cluster } = target
  const user = verified?.user ?? (token === null ? undefined : userOfToken(cluster, token))
  if (user !== undefined) return { cluster, principal: `user ${user}` }
  // An unknown caller can invent cluster names, and must not get a share for each.
  return { cluster: authRequired ? '' : cluster, principal: network ?? '' }
}

export function userOfToken(cluster: string, token: string): string | undefined {
  return users.get(`${cluster} ${token}`)
}

export function rememberUser(cluster: string, token: string, user: string): void {
  if (users.size >= MAX_ROUTING_CACHE_ENTRIES) users.clear()
  users.set(`${cluster} ${token}`, user)
}
