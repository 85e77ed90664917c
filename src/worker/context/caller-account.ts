/**
 * Finds a caller's account (base/accounts.ts). A JWT or a binding names its cluster and user. A
 * simple token, a certificate or an Access identity counts only after a member of the target
 * cluster has accepted it, because a caller can invent tokens and cluster names. Until then, its
 * network is charged.
 */
import { ANONYMOUS_POOL, UNVERIFIED_POOL, userAccount } from '../../base/accounts.ts'
import { clusterOfPrefix } from '../../cluster/names.ts'
import { MAX_SEEN_TOKENS, TOKEN_TTL_MS } from '../../limits.ts'
import type { Account } from '../../ports.ts'
import type { RequestScope } from './context.ts'
import type { VerifiedUser } from './contract.ts'

/** How often a call asks the member to confirm the user of its credential, in milliseconds. */
const CONFIRM_INTERVAL_MS = 30_000

interface Credentials {
  readonly token?: string | null | undefined
  readonly verified?: VerifiedUser | null | undefined
}

/**
 * The user of each credential, and when a member confirmed it. Entries expire, so that a revoked
 * token cannot keep using its user's account. They are not used for authorization.
 */
const users = new Map<string, { readonly account: Account; readonly confirmedAt: number }>()

/** Returns the account that is charged for a caller's calls. */
export function callerAccount(
  scope: Pick<RequestScope, 'target' | 'network' | 'authRequired' | 'bindingAccount'>,
  credentials: Credentials,
): Account {
  const { target, network, authRequired, bindingAccount } = scope
  if (bindingAccount !== undefined) return bindingAccount
  const { verified } = credentials
  if (verified && !needsAdmission(verified))
    return userAccount(clusterOfPrefix(verified.cluster ?? target.cluster), verified.user)
  const key = credentialKey(target.cluster, credentials)
  const known = key === null ? undefined : users.get(key)
  if (known !== undefined && Date.now() - known.confirmedAt < TOKEN_TTL_MS) return known.account
  return { pool: authRequired ? UNVERIFIED_POOL : ANONYMOUS_POOL, name: network ?? '' }
}

/** Reports whether a member should be asked for the user of these credentials. */
export function needsUser(cluster: string, credentials: Credentials): boolean {
  const key = credentialKey(cluster, credentials)
  return key !== null && Date.now() - (users.get(key)?.confirmedAt ?? 0) >= CONFIRM_INTERVAL_MS
}

/** Records that a member of `cluster` has accepted the credentials of `user`. */
export function rememberUser(cluster: string, credentials: Credentials, user: string): void {
  const key = credentialKey(cluster, credentials)
  if (key === null) return
  if (users.size >= MAX_SEEN_TOKENS) users.clear()
  users.set(key, { account: userAccount(cluster, user), confirmedAt: Date.now() })
}

function credentialKey(cluster: string, { token, verified }: Credentials): string | null {
  if (token) return `${cluster} token ${token}`
  return verified && needsAdmission(verified) ? `${cluster} user ${verified.user}` : null
}

/** Reports whether the identity comes from a third party, so that the cluster may not know it. */
function needsAdmission({ by }: VerifiedUser): boolean {
  return by === 'certificate' || by === 'access'
}
