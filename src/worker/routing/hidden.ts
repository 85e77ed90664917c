/**
 * Who is let in, and what the others hear. Where the deployment is closed, a caller that has not
 * been let in learns nothing of which clusters exist. Its question does not cost a quorum round
 * either.
 */
import { type ClusterRecord, noSuchCluster } from '../../cluster/list.ts'
import { decodeList } from '../../cluster/list-wire.ts'
import { DEFAULT_CLUSTER } from '../../cluster/names.ts'
import { Code, Errors, EtcdError } from '../../errors.ts'
import { quorate } from '../../proto/generated/member.js'
import type { VerifiedUser } from '../context/contract.ts'
import type { Call, CallResponse } from '../transport/call-batcher.ts'
import { laneOf } from '../transport/lanes.ts'
import { callWithFailover } from './call-failover.ts'
import type { Caller } from './caller.ts'
import {
  type ClusterLocation,
  isAbsent,
  knownLocation,
  locationOfRecord,
  rememberAbsent,
  rememberLocation,
} from './cluster-locations.ts'
import { inOrder, presentMembers, SHORTEST_TRY_MS, sendToMember } from './member-call.ts'
import { pointOf } from './nearness.ts'

const { Method } = quorate.member
const TIMEOUT: CallResponse = Errors.timeout().fields
const NOTHING = new Uint8Array(0)

/** Why a cluster that is on record can't be asked yet. */
export function beingMade({ name, restored }: ClusterRecord): EtcdError {
  const [what, where] = restored ? ['restored', `${name}/restore`] : ['made', name]
  const how = `POST /clusters/${where} once more goes on with it`
  return new EtcdError(
    Code.Unavailable,
    `quorate: cluster ${name} is being ${what}: ${how}`,
    'clusterCreating',
  )
}

/** Whether the error would tell which clusters exist to a caller that may not know. */
export function isHidden(error: EtcdError, closed: boolean): boolean {
  return closed && (error.code === Code.NotFound || error.reason === 'clusterCreating')
}

/**
 * Where a cluster is, as far as any member of the default cluster knows by itself. Each member is
 * asked, and none asks the others. The member that made a new cluster knows it. `besides`: the key
 * of a place that is known to be a former cluster's; it is answered only if no member knows
 * another. That a cluster does not exist is remembered for a moment.
 */
export async function findQuietly(
  cluster: string,
  caller: Caller,
  deadline: number,
  besides: string | null = null,
): Promise<ClusterLocation | EtcdError> {
  const home = knownLocation(DEFAULT_CLUSTER, caller.env)
  if (home === null || isAbsent(cluster, Date.now())) return noSuchCluster(cluster)
  const body = new TextEncoder().encode(cluster)
  let unready: ClusterRecord | null = null
  let former: ClusterRecord | null = null
  let heard = false
  let why = 'etcdserver: request timed out'
  for (const address of inOrder(presentMembers(home), home.key, pointOf(caller.cf), 'local')) {
    const until = Math.min(deadline, Date.now() + SHORTEST_TRY_MS)
    const call = { method: Method.CLUSTER_FIND, body, timeoutMs: Math.max(1, until - Date.now()) }
    const outcome = await sendToMember(call, address, home, until, caller)
    if (outcome.kind !== 'answered') continue
    const { code, message, body: found } = outcome.response
    if (code) {
      why = message ?? ''
      continue
    }
    heard = true
    const [record] = decodeList(found ?? new Uint8Array(0)).clusters
    if (record === undefined) continue
    if (!record.ready) unready = record
    else if (locationOfRecord(record).key === besides) former = record
    else return rememberLocation(record)
  }
  if (former !== null) return rememberLocation(former)
  if (unready !== null) return beingMade(unready)
  if (!heard)
    return new EtcdError(Code.Unavailable, `quorate: cluster ${cluster} can't be found now: ${why}`)
  rememberAbsent(cluster, Date.now())
  return noSuchCluster(cluster)
}

/**
 * The error for a cluster that has no members. A caller that may not know which clusters there are
 * hears the same as if there were one where the token is not good.
 */
export function hiding(error: EtcdError, closed: boolean): EtcdError {
  return isHidden(error, closed) ? Errors.invalidAuthToken() : error
}

/** Whether the edge makes the call to check a password. Tries of passwords are counted there. */
export function isOfPassword(method: Call['method']): boolean {
  return (
    method === Method.AUTH_RECORD ||
    method === Method.AUTHENTICATE ||
    method === Method.AUTH_RIGHT ||
    method === Method.AUTH_WRONG
  )
}

/**
 * The reason why a caller is not let in at all, whichever member is meant; null: it is let in.
 * Asks one member, as a call to a member that is there does.
 */
export async function rejectionOf(
  { token, authRequired: closed, tokenSeen: seen, requireLeader }: Call,
  where: ClusterLocation,
  deadline: number,
  caller: Caller,
  verified: VerifiedUser | undefined,
): Promise<CallResponse | null> {
  const call: Call = {
    method: Method.AUTH_ADMIT,
    body: NOTHING,
    ...given({ token, authRequired: closed, tokenSeen: seen, requireLeader }),
  }
  if (verified) call.verified = verifiedAt(where, verified)
  const [nearest] = inOrder(presentMembers(where), where.key, pointOf(caller.cf), laneOf(call))
  const { response } = await callWithFailover(
    call,
    nearest ? [nearest] : [],
    deadline,
    where,
    caller,
  )
  return response.code ? response : null
}

/**
 * The answer for a cluster that does not exist, to a caller that may not know which clusters exist.
 * The default cluster is asked instead, as often and for as long, so that the time tells nothing.
 * The caller gets no part of its answer, except for a password: then a record that no password
 * fits.
 */
export async function pretend(
  { method, token, authRequired: closed }: Call,
  caller: Caller,
  deadline: number,
): Promise<CallResponse> {
  const home = knownLocation(DEFAULT_CLUSTER, caller.env)
  const password = method === Method.AUTH_RECORD
  const call: Call = {
    method: password ? method : Method.AUTH_ADMIT,
    body: NOTHING,
    ...given({ token, authRequired: closed }),
  }
  const addresses =
    home === null ? [] : inOrder(presentMembers(home), home.key, pointOf(caller.cf), laneOf(call))
  const response =
    home === null
      ? TIMEOUT
      : (await callWithFailover(call, addresses, deadline, home, caller)).response
  if (password) return response.code ? { body: NOTHING } : response
  return Errors.invalidAuthToken().fields
}

/** The fields that are not undefined. */
function given(
  fields: { [K in 'token' | 'authRequired' | 'tokenSeen' | 'requireLeader']?: Call[K] | undefined },
): Partial<Call> {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined))
}

/** The verified user, as the members of this very cluster are told. */
export function verifiedAt(
  { key }: ClusterLocation,
  { user, revision, expires, cluster }: VerifiedUser,
): quorate.member.IVerified {
  return {
    user,
    revision,
    ...(expires === undefined ? {} : { expires: Math.ceil(expires) }),
    cluster: cluster ?? key,
  }
}
