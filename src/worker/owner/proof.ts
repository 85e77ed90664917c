/**
 * The calls that only the deployment's owner may make. If the deployment has an owner, the root
 * password proves who that is. If it has none (open, or a developer's machine), root may make them
 * wherever auth is on: for the list of clusters the default cluster's root, for a cluster its own
 * root as well.
 */

import { textOf } from '../../base/bytes.ts'
import { DEFAULT_CLUSTER } from '../../cluster/names.ts'
import { Code, EtcdError } from '../../errors.ts'
import type { CallOptions } from '../context/context.ts'
import type { OriginalCaller } from '../context/contract.ts'
import { isCrossOrigin } from '../http/gate.ts'
import type { RequestContext } from '../http/request-context.ts'
import { readCallOptions } from '../http/request-context.ts'
import { adminChallenge, errorResponse } from '../http/response.ts'
import type { GateEnv } from '../identity/access-mode.ts'
import type { IdentityEnv } from '../identity/identity.ts'
import { type AuthMethod, authMethodOf } from '../logging/audit.ts'
import { authIsOn, isOwnersCredential } from '../service/authenticate.ts'
import { admission, errorOf } from '../service/members.ts'

/** The cluster whose root may make the call, where no password tells who the owner is. */
type Root =
  /** Of the default cluster. */
  | 'home'
  /** Of the cluster that it is about, or of the default one. */
  | 'either'
  /** Any caller that gets this far; the member checks the rest. */
  | 'anybody'

/** All owner-only calls. `POST /backup` is not one: like a snapshot, it accepts root's token. */
const OWNERS = {
  'GET /clusters': 'home',
  'GET /clusters/<name>': 'either',
  'POST /clusters/<name>': 'home',
  'DELETE /clusters/<name>': 'either',
  'POST /restore': 'home',
  'GET /backups': 'either',
  // The member that begins anew checks for root itself: no other member can be asked any more.
  'POST /recover': 'anybody',
  'GET /health': 'anybody',
  'GET /metrics': 'anybody',
  'GET /readyz': 'anybody',
  'GET /livez': 'anybody',
} as const satisfies Readonly<Record<string, Root>>

export type OwnersCall = keyof typeof OWNERS

/**
 * The calls that a closed deployment takes from a cluster's root too: they tell no more than root
 * may read there anyway.
 */
const ROOTS_TOO: readonly OwnersCall[] = ['GET /metrics', 'GET /backups']

/** A caller that may make the call. */
export interface Owner {
  /** How the caller has shown who it is. */
  readonly proof: AuthMethod
  /**
   * The same caller, as a cluster's members name it: a request's name is unique among one asker's.
   */
  readonly asker: OriginalCaller
}

/** The owner, known by the root password. It is a user of no cluster. */
const BY_PASSWORD: Owner = { proof: 'root password', asker: { cluster: '', user: 'root' } }
const ANYBODY: Owner = { proof: 'open', asker: { cluster: '', user: '' } }

/** The owner that asks; or the refusal of anybody else. */
export async function ownerOf<E extends GateEnv & IdentityEnv>(
  call: OwnersCall,
  context: RequestContext<E>,
): Promise<Owner | Response> {
  const { QUORATE_ROOT_PASSWORD: password = '' } = context.env
  if (password !== '' && (await isOwner(context, password))) return BY_PASSWORD
  if (context.authRequired)
    return ROOTS_TOO.includes(call) && (await isRootThere(context)) ? ANYBODY : adminChallenge()
  const root: Root = OWNERS[call]
  if (root === 'anybody') return ANYBODY
  try {
    const options = await readCallOptions(context)
    const verdict = await verdictIn(root, context, options)
    if (verdict instanceof EtcdError) return errorResponse(verdict)
    return verdict === 'auth is off' ? ANYBODY : { proof: authMethodOf(options), asker: verdict }
  } catch (e) {
    if (e instanceof EtcdError) return errorResponse(e)
    throw e
  }
}

/**
 * Whether the caller has a token of root in the cluster that it asks about. No member is asked
 * unless there is a token.
 */
async function isRootThere<E extends IdentityEnv>(context: RequestContext<E>): Promise<boolean> {
  try {
    const options = await readCallOptions(context)
    return isRoot(await verdictOf(context.target.cluster, context, options))
  } catch (e) {
    if (e instanceof EtcdError) return false
    throw e
  }
}

/** What a cluster says about the caller. */
type Verdict =
  /** The cluster checks nobody. */
  'auth is off' | RootUser | EtcdError

/** The caller may do everything there. */
type RootUser = OriginalCaller

async function verdictIn<E>(
  root: Root,
  context: RequestContext<E>,
  options: CallOptions,
): Promise<Verdict> {
  const { cluster } = context.target
  const home = await verdictOf(DEFAULT_CLUSTER, context, options)
  if (isRoot(home) || root === 'home' || cluster === DEFAULT_CLUSTER) return home
  // The default cluster with auth off does not outweigh the cluster's own auth.
  const own = await verdictOf(cluster, context, options)
  return own === 'auth is off' ? home : own
}

function isRoot(verdict: Verdict): verdict is RootUser {
  return verdict !== 'auth is off' && !(verdict instanceof EtcdError)
}

async function verdictOf<E>(
  cluster: string,
  context: RequestContext<E>,
  options: CallOptions,
): Promise<Verdict> {
  // Asking must not make the cluster, since a cluster that is to be restored is new.
  const asked = { ...context, autoCreate: false, target: { cluster, member: null } }
  try {
    if (!(await authIsOn(asked))) return 'auth is off'
    const response = await admission('root', context.ports.client(asked.target, asked), options)
    const key = textOf(response.body ?? new Uint8Array(0))
    return errorOf(response) ?? { cluster: key, user: response.user ?? '' }
  } catch (e) {
    if (!(e instanceof EtcdError)) throw e
    return hasNoUsers(e) ? 'auth is off' : e
  }
}

/** The cluster does not exist, is not ready, or has lost all its data: it has no root. */
function hasNoUsers(error: EtcdError): boolean {
  return (
    error.code === Code.NotFound ||
    error.reason === 'clusterCreating' ||
    error.reason === 'clusterNotCreated' ||
    error.reason === 'clusterLost'
  )
}

/**
 * Whether the request has the owner's name and password (`Authorization: Basic`). A browser resends
 * them by itself, so they do not count from a page of another origin.
 */
export async function isOwner(context: RequestContext, password: string): Promise<boolean> {
  const header = context.headers.get('authorization') ?? ''
  const sent = /^Basic ([A-Za-z0-9+/=]{1,4096})$/i.exec(header)?.[1]
  if (sent === undefined || isCrossOrigin(context)) return false
  return isOwnersCredential(sent, password, context.network)
}
