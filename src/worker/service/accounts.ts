/** Admits callers to their accounts (base/accounts.ts), and notices when they lose access. */

import {
  ADMIN_ACCOUNT,
  accountKey,
  isSameAccount,
  UNVERIFIED_POOL,
  userAccount,
  userOfAccount,
} from '../../base/accounts.ts'
import { isApiKey } from '../../base/api-key.ts'
import { Code, Errors } from '../../errors/index.ts'
import { decodeCachedCopy } from '../../etcd/cache.ts'
import { decode, encode } from '../../etcd/codec.ts'
import { checkRange } from '../../etcd/rpcs.ts'
import { MAX_ROUTING_CACHE_ENTRIES, RESERVATION_TOUCH_MS } from '../../limits.ts'
import type { Account } from '../../ports.ts'
import { authRevision } from '../../types.ts'
import { callerAccount } from '../context/caller-account.ts'
import type { CallOptions, RequestScope } from '../context/context.ts'
import { DEFAULT_OPTIONS } from '../context/context.ts'
import { type CallResponse, type MemberClient, Method } from '../context/contract.ts'
import { reasonOf } from '../context/reason.ts'
import { audit, authMethodOf } from '../logging/audit.ts'
import { bodyOrThrow, buildCall, callMember, requestAdmission } from './members.ts'

/** When this isolate last checked that each account's user, or each API key, exists. */
const checkedAt = new Map<string, number>()

/**
 * Returns the caller's account. If the deployment requires authentication and this isolate does not
 * know the credentials, a member checks them first. Throws an EtcdError if it rejects them.
 */
export async function admitCaller(scope: RequestScope, options: CallOptions): Promise<Account> {
  const account = callerAccount(scope, options)
  if (account.pool !== UNVERIFIED_POOL) return account
  // One member alone cannot tell a forged API key from one that is newer than its log.
  const target = isApiKey(options.token) ? { ...scope.target, member: null } : scope.target
  const client = scope.ports.client(target, { ...scope, account })
  const response = await requestAdmission('anyone', client, { ...options, minRevision: 0 })
  await throwIfRejected(scope, options, response)
  return userAccount(scope.target.cluster, response.user ?? '')
}

/** Reports whether `refreshAsAdmission` may apply, before the request has been read. */
export function isNewApiKey(scope: RequestScope, options: CallOptions): boolean {
  return (
    isApiKey(options.token) &&
    scope.target.member === null &&
    options.minRevision === 0 &&
    callerAccount(scope, options).pool === UNVERIFIED_POOL
  )
}

/**
 * Lets a cache refresh admit its caller, which saves a new isolate one round trip. Returns the
 * RangeResponse, or null if the request must be sent in the usual way. Throws the member's error.
 */
export async function refreshAsAdmission(
  scope: RequestScope,
  options: CallOptions,
  request: Uint8Array,
): Promise<Uint8Array | null> {
  checkRange(request)
  if (decodeCachedCopy(request) === null) return null
  const client = scope.ports.client(scope.target, {
    ...scope,
    account: callerAccount(scope, options),
  })
  const call = { ...buildCall(Method.RANGE, request, false, options), isAdmission: true }
  const response = await callMember(client, call, options.ownTimeout)
  await throwIfRejected(scope, options, response)
  return response.body?.length ? response.body : null
}

/** Throws the error in the response to an admission, and logs rejected credentials. */
async function throwIfRejected(
  scope: RequestScope,
  options: CallOptions,
  response: CallResponse,
): Promise<void> {
  const isFromAccess = options.verified?.by === 'access'
  // Only lookups of unknown clusters are rate limited, so that error would show which names exist.
  const isUnknown =
    isFromAccess &&
    (response.code === Code.PermissionDenied || reasonOf(response) === 'tooManyAttempts')
  if (response.code === Code.Unauthenticated || isUnknown) {
    await audit(scope, { change: 'check_credentials' }, authMethodOf(options), async () => response)
    // A person without a user gets the same error as an anonymous caller, in any cluster.
    if (isFromAccess) throw Errors.userEmpty()
  }
  bodyOrThrow(response)
}

/**
 * Ends this isolate's connections of the user that an AuthUserDeleteRequest has deleted. Users who
 * delete themselves are left to `checkUserExists`, so that they get their response.
 */
export function onUserDeleted(
  request: Uint8Array,
  { target, memory, account }: RequestScope,
): void {
  const deleted = userAccount(target.cluster, decode('AuthUserDeleteRequest', request).name)
  if (!isSameAccount(deleted, account)) memory.evict(deleted)
}

/**
 * Ends a connection whose user or API key is gone. A long-lived connection calls this periodically,
 * unless it has a watch socket, which its member would close. While the caller has access, the
 * check is a local read, so it does not wake the cluster.
 */
export function checkCaller(scope: RequestScope, token: string | null, end: () => void): void {
  if (isApiKey(token)) checkApiKey(scope, token, end)
  else checkUserExists(scope)
}

/** Ends the connections of the scope's user if another isolate has deleted it. */
function checkUserExists(scope: RequestScope): void {
  const { account, memory } = scope
  const user = userOfAccount(account.name)
  const key = accountKey(account)
  if (user === null || Date.now() - (checkedAt.get(key) ?? 0) < RESERVATION_TOUCH_MS / 2) return
  void isDeleted(scope, user).then((deleted) => {
    recordCheck(key)
    if (deleted) memory.evict(account)
  })
}

async function isDeleted(scope: RequestScope, user: string): Promise<boolean> {
  const client = checkingClient(scope)
  // Name the user instead of sending its token, which may have expired and must not be renewed.
  const verified = { user, revision: authRevision(0), cluster: null, by: 'schedule' as const }
  const options = { ...DEFAULT_OPTIONS, verified }
  const local = await requestAdmission('anyone', client, { ...options, authRequired: true })
  if (local.reason !== 'permissionDenied') return false
  // That member may not have applied the user's creation yet, so confirm with a linearizable read.
  const body = encode('AuthUserGetRequest', { name: user })
  const get = buildCall(Method.USER_GET, body, false, options)
  const { reason } = await callMember(client, get, false)
  return reason === 'userNotFound' || reason === 'permissionDenied'
}

/** Calls `onRevoked` if the key is invalid. The user's other connections may have other keys. */
function checkApiKey(scope: RequestScope, token: string | null, onRevoked: () => void): void {
  const key = `${scope.target.cluster} ${token}`
  if (Date.now() - (checkedAt.get(key) ?? 0) < RESERVATION_TOUCH_MS / 2) return
  const options = { ...DEFAULT_OPTIONS, token, authRequired: scope.authRequired }
  void requestAdmission('anyone', checkingClient(scope), options).then(({ code }) => {
    if (code === Code.Unauthenticated) onRevoked()
    else if (!code) recordCheck(key)
  })
}

function recordCheck(key: string): void {
  if (checkedAt.size >= MAX_ROUTING_CACHE_ENTRIES) checkedAt.clear()
  checkedAt.set(key, Date.now())
}

/** The user must not be able to make a check fail, by using up its limits or choosing a member. */
function checkingClient(scope: RequestScope): MemberClient {
  const target = { cluster: scope.target.cluster, member: null }
  return scope.ports.client(target, {
    ...scope,
    account: ADMIN_ACCOUNT,
    network: null,
    signal: undefined,
  })
}
