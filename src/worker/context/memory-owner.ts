/**
 * Decides who is charged for the memory that a caller uses at the edge. Memory is normally charged
 * to the user, who may hold many tokens. A simple token does not contain a user name, so the edge
 * charges the caller's network until a member's response identifies the user.
 */
import { MAX_ROUTING_CACHE_ENTRIES } from '../../limits.ts'
import type { Owner } from '../../ports.ts'
import type { CallerIdentity, RequestScope } from './context.ts'

/** Maps a cluster and token to a user. Entries may be stale and are not used for authorization. */
const users = new Map<string, string>()

/** Returns the owner that is charged for the memory of a caller's calls. */
export function memoryOwner(
  { target, network, authRequired }: Pick<RequestScope, 'target' | 'network' | 'authRequired'>,
  { token, verified }: CallerIdentity,
): Owner {
  const { cluster } = target
  const user = verified?.user ?? (token === null ? undefined : userOfToken(cluster, token))
  if (user !== undefined) return { cluster, principal: `user ${user}` }
  // An unauthenticated caller could make up cluster names to get a separate share for each name.
  return { cluster: authRequired ? '' : cluster, principal: network ?? '' }
}

export function userOfToken(cluster: string, token: string): string | undefined {
  return users.get(`${cluster} ${token}`)
}

export function rememberUser(cluster: string, token: string, user: string): void {
  if (users.size >= MAX_ROUTING_CACHE_ENTRIES) users.clear()
  users.set(`${cluster} ${token}`, user)
}
