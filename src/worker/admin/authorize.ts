/**
 * Authorizes calls to the admin API. If the deployment has a root password, the admin authenticates
 * with that password. Otherwise (in an open deployment or in local development), the caller must be
 * root if auth is enabled. Calls on the cluster list require the default cluster's root user. Calls
 * on a single cluster also accept that cluster's own root user.
 */

import { ADMIN_ACCOUNT } from '../../base/accounts.ts'
import { textOf } from '../../base/bytes.ts'
import { DEFAULT_CLUSTER } from '../../cluster/names.ts'
import { Code, EtcdError } from '../../errors/index.ts'
import type { CallOptions } from '../context/context.ts'
import { Method, type OriginalCaller } from '../context/contract.ts'
import { isCrossOrigin } from '../http/gate.ts'
import type { RequestContext } from '../http/request-context.ts'
import { readCallOptions } from '../http/request-context.ts'
import { adminChallenge, httpErrorResponse } from '../http/response.ts'
import type { GateEnv } from '../identity/access-mode.ts'
import type { IdentityEnv } from '../identity/identity.ts'
import { type AuthMethod, authMethodOf } from '../logging/audit.ts'
import { checkRootCredential, isAuthEnabled } from '../service/authenticate.ts'
import {
  bodyOrThrow,
  buildCall,
  callMember,
  requestAdmission,
  responseError,
} from '../service/members.ts'

/** Which root user may make a call if the deployment has no root password. */
type RequiredRoot =
  /** The default cluster's root. */
  | 'default'
  /** The root of the target cluster or of the default cluster. */
  | 'either'
  /** Any caller. The member performs any further checks. */
  | 'anyone'
  /** No user. The call only makes sense with the root password. */
  | 'none'

/**
 * The root user that each admin call requires. `POST /backup` is not listed because, like a
 * snapshot, it accepts root's token.
 */
const ADMIN_CALLS = {
  'GET /clusters': 'default',
  'GET /clusters/<name>': 'either',
  'POST /clusters/<name>': 'default',
  'DELETE /clusters/<name>': 'either',
  'POST /restore': 'default',
  'GET /backups': 'either',
  'GET /backups/clusters': 'default',
  'GET /upgrade': 'either',
  // Finalizing one cluster prevents a rollback of the whole deployment, so its root is not enough.
  'POST /upgrade/finalize': 'default',
  // A restart is an operation on the deployment, which a cluster's root does not control.
  'POST /restart': 'default',
  'POST /rotation': 'none',
  'POST /reset-root': 'none',
  // The recovering member checks for root itself, because there is no quorum to consult.
  'POST /recover': 'anyone',
  'GET /health': 'anyone',
  'GET /metrics': 'anyone',
  'GET /readyz': 'anyone',
  'GET /livez': 'anyone',
} as const satisfies Readonly<Record<string, RequiredRoot>>

export type AdminCall = keyof typeof ADMIN_CALLS

/**
 * Admin calls that a cluster's root user may also make when the deployment requires authentication.
 * The dashboard and a cluster admin's `quorate backup --list` need them, and have only a token.
 * They change nothing and reveal no keys or credentials. Only the default cluster's root may list
 * clusters, and its events already name them.
 */
const CLUSTER_ROOT_CALLS: readonly AdminCall[] = [
  'GET /metrics',
  'GET /backups',
  'GET /upgrade',
  'GET /clusters',
]

/** A caller that is authorized to make an admin call. */
export interface Admin {
  /** How the caller authenticated. */
  readonly proof: AuthMethod
  /** The caller's identity as members see it. Idempotency keys are scoped to this identity. */
  readonly caller: OriginalCaller
}

/**
 * The identity of an admin who authenticated with the root password. It does not belong to any
 * cluster.
 */
const PASSWORD_ADMIN: Admin = { proof: 'root password', caller: { cluster: '', user: 'root' } }
export const ANONYMOUS: Admin = { proof: 'open', caller: { cluster: '', user: '' } }

/** Returns the authorized caller, or the error response for an unauthorized one. */
export async function authorizeAdmin<E extends GateEnv & IdentityEnv>(
  call: AdminCall,
  context: RequestContext<E>,
): Promise<Admin | Response> {
  const { QUORATE_ROOT_PASSWORD: password = '' } = context.env
  if (password !== '' && (await presentsRootPassword(context, password))) return PASSWORD_ADMIN
  if (context.authRequired)
    return CLUSTER_ROOT_CALLS.includes(call)
      ? authorizeClusterRoot(call, context)
      : adminChallenge(context.headers)
  const root: RequiredRoot = ADMIN_CALLS[call]
  if (root === 'anyone') return ANONYMOUS
  if (root === 'none') return adminChallenge(context.headers)
  try {
    const options = await readCallOptions(context)
    const result = await checkRequiredRoot(root, context, options)
    if (result instanceof EtcdError) return httpErrorResponse(result)
    return result === 'authDisabled' ? ANONYMOUS : { proof: authMethodOf(options), caller: result }
  } catch (e) {
    if (e instanceof EtcdError) return httpErrorResponse(e)
    throw e
  }
}

/** Admits the root of the cluster that a call reads. Anonymous callers never reach a member. */
async function authorizeClusterRoot<E extends IdentityEnv>(
  call: AdminCall,
  context: RequestContext<E>,
): Promise<Admin | Response> {
  const target =
    ADMIN_CALLS[call] === 'default' ? { cluster: DEFAULT_CLUSTER, member: null } : context.target
  try {
    // EVENTS checks for root on one member. AUTH_ADMIT needs a quorum, so the dashboard's polls
    // would keep the cluster awake, and fail during an outage.
    const scope = { ...context, target }
    const events = buildCall(Method.EVENTS, new Uint8Array(0), false, await readCallOptions(scope))
    context.account = scope.account
    bodyOrThrow(await callMember(context.ports.client(target, context), events, false))
    return ANONYMOUS
  } catch (e) {
    if (!(e instanceof EtcdError)) throw e
    return e.code === Code.Unavailable ? httpErrorResponse(e) : adminChallenge(context.headers)
  }
}

/** The result of asking a cluster whether the caller is its root. */
type RootCheck =
  /** Auth is disabled, the caller is root, or the caller was rejected. */
  'authDisabled' | RootUser | EtcdError

/** A caller with the root role. */
type RootUser = OriginalCaller

async function checkRequiredRoot<E>(
  root: RequiredRoot,
  context: RequestContext<E>,
  options: CallOptions,
): Promise<RootCheck> {
  const { cluster } = context.target
  const inDefault = await checkRoot(DEFAULT_CLUSTER, context, options)
  if (isRoot(inDefault) || root === 'default' || cluster === DEFAULT_CLUSTER) return inDefault
  // If the default cluster has auth disabled, the target cluster's own auth still applies.
  const inTarget = await checkRoot(cluster, context, options)
  return inTarget === 'authDisabled' ? inDefault : inTarget
}

function isRoot(result: RootCheck): result is RootUser {
  return result !== 'authDisabled' && !(result instanceof EtcdError)
}

async function checkRoot<E>(
  cluster: string,
  context: RequestContext<E>,
  options: CallOptions,
): Promise<RootCheck> {
  // This check must not auto-create the cluster, because a restore needs a new one.
  const scope = { ...context, autoCreate: false, target: { cluster, member: null } }
  try {
    if (!(await isAuthEnabled(scope))) return 'authDisabled'
    const response = await requestAdmission(
      'root',
      context.ports.client(scope.target, scope),
      options,
    )
    const key = textOf(response.body ?? new Uint8Array(0))
    return responseError(response) ?? { cluster: key, user: response.user ?? '' }
  } catch (e) {
    if (!(e instanceof EtcdError)) throw e
    return hasNoUsers(e) ? 'authDisabled' : e
  }
}

/** Reports whether the cluster is missing, not ready, or has lost its data, and so has no root. */
function hasNoUsers(error: EtcdError): boolean {
  return (
    error.code === Code.NotFound ||
    error.reason === 'clusterCreating' ||
    error.reason === 'clusterNotCreated' ||
    error.reason === 'clusterLost'
  )
}

/**
 * Reports whether the request has the root password in `Authorization: Basic`. Browsers resend
 * these credentials automatically, so they are ignored in cross-origin requests. If it has, the
 * request moves to the admin's account.
 */
export async function presentsRootPassword(
  context: RequestContext,
  password: string,
): Promise<boolean> {
  const header = context.headers.get('authorization') ?? ''
  const sent = /^Basic ([A-Za-z0-9+/=]{1,4096})$/i.exec(header)?.[1]
  if (sent === undefined || isCrossOrigin(context)) return false
  const isAdmin = await checkRootCredential(sent, password, context.network)
  if (isAdmin) context.account = ADMIN_ACCOUNT
  return isAdmin
}
