/**
 * Hides which clusters exist from unauthenticated callers if the deployment requires
 * authentication. Their lookups also never cost a quorum round trip.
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

/** Returns the error for a cluster that is listed but not ready yet. */
export function beingMade({ name, restored }: ClusterRecord): EtcdError {
  const [what, where] = restored ? ['restored', `${name}/restore`] : ['created', name]
  const how = `Repeat POST /clusters/${where} to resume`
  return new EtcdError(
    Code.Unavailable,
    `quorate: cluster ${name} is being ${what}. ${how}`,
    'clusterCreating',
  )
}

/** Reports whether an error must be hidden because it would reveal which clusters exist. */
export function isHidden(error: EtcdError, closed: boolean): boolean {
  return closed && (error.code === Code.NotFound || error.reason === 'clusterCreating')
}

/**
 * Looks up a cluster without a quorum read, by querying the default cluster's members one by one.
 * The member that created a cluster is sure to know it. A negative result is cached briefly.
 *
 * `staleKey` is the key of a location that is known to be stale. That location is returned only if
 * no member knows another.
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
    return new EtcdError(Code.Unavailable, `quorate: failed to look up cluster ${cluster}: ${why}`)
  rememberAbsent(cluster, Date.now())
  return noSuchCluster(cluster)
}

/**
 * Replaces an error that would reveal whether a cluster exists with the error for an invalid token.
 */
export function hiding(error: EtcdError, closed: boolean): EtcdError {
  return isHidden(error, closed) ? Errors.invalidAuthToken() : error
}

/** Reports whether the method is part of a password check, which has its own rate limit. */
export function isOfPassword(method: Call['method']): boolean {
  return (
    method === Method.AUTH_RECORD ||
    method === Method.AUTHENTICATE ||
    method === Method.AUTH_RIGHT ||
    method === Method.AUTH_WRONG
  )
}

/**
 * Returns the error if the cluster does not admit the caller, or else null. It calls a single
 * member, like a call addressed to a member that exists.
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
 * Returns the response for a nonexistent cluster to a caller that must not learn that. It makes an
 * equivalent call to the default cluster, so that the timing is the same. The caller gets nothing
 * from that call, except that a login gets a record that no password matches.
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

/** Omits the fields that are undefined. */
function given(
  fields: { [K in 'token' | 'authRequired' | 'tokenSeen' | 'requireLeader']?: Call[K] | undefined },
): Partial<Call> {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined))
}

/** Converts a verified user to the form that is sent to this cluster's members. */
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
