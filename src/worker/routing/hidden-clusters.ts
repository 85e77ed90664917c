/**
 * Keeps unauthenticated callers from finding out which clusters exist when the deployment requires
 * authentication. It also ensures that their lookups do not cost a quorum round trip.
 */
import { EMPTY } from '../../base/bytes.ts'
import { type ClusterRecord, noSuchCluster } from '../../cluster/list.ts'
import { decodeList } from '../../cluster/list-wire.ts'
import { DEFAULT_CLUSTER } from '../../cluster/names.ts'
import { Code, Errors, EtcdError, errorFields } from '../../errors/index.ts'
import { hasFlag } from '../../etcd/methods.ts'
import { HEDGE_AFTER_MS } from '../../limits.ts'
import { quorate } from '../../proto/generated/member.js'
import type { VerifiedUser } from '../context/contract.ts'
import { takeNetworkAttempt } from '../identity/token-rate-limit.ts'
import type { Call, CallResponse } from '../transport/call-batcher.ts'
import { laneOf } from '../transport/lanes.ts'
import { callWithFailover } from './call-failover.ts'
import type { RoutingScope } from './caller.ts'
import {
  type ClusterLocation,
  isAbsent,
  knownLocation,
  locationOfRecord,
  rememberAbsent,
  rememberLocation,
} from './cluster-locations.ts'
import type { Directory } from './cluster-resolver.ts'
import { findSuccessor } from './default-generation.ts'
import { type HedgedAttempt, hedge } from './hedge.ts'
import { eligibleMembers } from './member-addresses.ts'
import {
  currentMembers,
  likelyMembers,
  MIN_ATTEMPT_MS,
  rankMembers,
  sendToMember,
} from './member-call.ts'
import { pointOf } from './own-location.ts'

const { Method } = quorate.member
const TIMEOUT: CallResponse = errorFields('timeout')

/** Returns the error for a cluster that is listed but not ready yet. */
export function clusterCreatingError({ name, restored }: ClusterRecord): EtcdError {
  const [verb, path] = restored ? ['restored', `${name}/restore`] : ['created', name]
  const hint = `Repeat POST /clusters/${path} to resume`
  return new EtcdError(
    Code.Unavailable,
    `quorate: cluster ${name} is being ${verb}. ${hint}`,
    'clusterCreating',
  )
}

/** The directory for a caller that must not learn which clusters exist. */
export const HIDING_DIRECTORY: Directory = {
  // `callWithNewToken` has already counted a call with a token, and logins have their own limit.
  mayLookUp: ({ call, caller }) =>
    !!call.token || isPasswordMethod(call.method) || takeNetworkAttempt(caller.network ?? null),
  find: ({ cluster, caller, deadline }, stale) =>
    findWithoutQuorum(cluster, caller, deadline, stale?.key),
  missing: ({ cluster, call, caller, deadline }, error) =>
    cluster === DEFAULT_CLUSTER ? error : decoyResponse(call, caller, deadline),
}

export function hidesClusters({ authRequired }: Call, caller: RoutingScope): boolean {
  return authRequired === true && caller.authRequired !== false
}

/**
 * Looks up a cluster without a quorum read, by querying the default cluster's members in turn.
 * At least the member that created the cluster has its record. A negative result is cached briefly.
 *
 * `staleKey` identifies a location that is known to be stale. That location is only returned if no
 * member reports a different one.
 */
async function findWithoutQuorum(
  cluster: string,
  caller: RoutingScope,
  deadline: number,
  staleKey: string | undefined,
): Promise<ClusterLocation | EtcdError> {
  const defaultCluster = knownLocation(DEFAULT_CLUSTER, caller.env)
  if (defaultCluster === null || isAbsent(cluster, Date.now())) return noSuchCluster(cluster)
  const body = new TextEncoder().encode(cluster)
  const records: ClusterRecord[] = []
  let hasResponse = false
  let lastError = 'etcdserver: request timed out'
  const ask: HedgedAttempt<ClusterRecord | EtcdError> = async (
    { address, remainingMs },
    isHedge,
  ) => {
    const timeoutMs = Math.min(remainingMs, MIN_ATTEMPT_MS)
    const call = { method: Method.CLUSTER_FIND, body, timeoutMs, hedge: isHedge }
    const outcome = await sendToMember(
      call,
      address,
      defaultCluster,
      Date.now() + timeoutMs,
      caller,
    )
    if (outcome.kind === 'overloaded') return { kind: 'overloaded', value: Errors.overloaded() }
    if (outcome.kind !== 'responded') return 'next'
    const { code, message, reason, body: found } = outcome.response
    if (reason === 'clusterReplacing') return { kind: 'final', value: Errors.clusterReplacing() }
    if (reason === 'obsoleteData') return { kind: 'final', value: Errors.obsoleteData() }
    if (code) {
      lastError = message ?? ''
      return 'next'
    }
    hasResponse = true
    const [record] = decodeList(found ?? EMPTY).clusters
    if (record === undefined) return 'next'
    records.push(record)
    const isCurrent = record.ready && locationOfRecord(record).key !== staleKey
    return isCurrent ? { kind: 'final', value: record } : 'next'
  }
  const { key } = defaultCluster
  const members = likelyMembers(defaultCluster, caller)
  const order = rankMembers(members, key, pointOf(caller), 'local')
  const timing = { startedAt: Date.now(), delayMs: HEDGE_AFTER_MS, deadline }
  const limits = { ...timing, caller, clusterKey: key, budgetKey: key }
  const found =
    (await hedge(order, limits, ask)) ?? records.findLast(({ ready }) => ready) ?? records.at(-1)
  if (found instanceof EtcdError) {
    const hasMoved =
      found.reason === 'clusterReplacing' && (await findSuccessor(defaultCluster, caller)) !== null
    return hasMoved ? findWithoutQuorum(cluster, caller, deadline, staleKey) : found
  }
  if (found !== undefined)
    return found.ready ? rememberLocation(found) : clusterCreatingError(found)
  if (!hasResponse)
    return new EtcdError(
      Code.Unavailable,
      `quorate: failed to look up cluster ${cluster}: ${lastError}`,
    )
  rememberAbsent(cluster, Date.now())
  return noSuchCluster(cluster)
}

/** Reports whether the method is part of a password check, which has its own rate limit. */
export function isPasswordMethod(method: Call['method']): boolean {
  return hasFlag(method, 'password')
}

/**
 * Returns an error if the cluster does not admit the caller, or null otherwise. It calls only one
 * member, to mimic a call addressed to an existing member.
 */
export async function admissionError(
  { token, authRequired, tokenSeen, requireLeader }: Call,
  location: ClusterLocation,
  deadline: number,
  caller: RoutingScope,
  verified: VerifiedUser | undefined,
): Promise<CallResponse | null> {
  const call: Call = {
    method: Method.AUTH_ADMIT,
    body: EMPTY,
    ...definedFields({ token, authRequired, tokenSeen, requireLeader }),
  }
  if (verified) call.verified = verifiedAt(location, verified)
  const [nearest] = rankMembers(
    eligibleMembers(currentMembers(location), null, false),
    location.key,
    pointOf(caller),
    laneOf(call),
  )
  const { response } = await callWithFailover(
    call,
    nearest ? [nearest] : [],
    deadline,
    location,
    caller,
  )
  return response.code ? response : null
}

/**
 * Builds the response for a nonexistent cluster without revealing that the cluster is missing. To
 * make the timing match, it sends an equivalent call to the default cluster. The result is
 * discarded unless the call is a login, which gets an auth record that no password matches.
 */
async function decoyResponse(
  { method, token, authRequired }: Call,
  caller: RoutingScope,
  deadline: number,
): Promise<CallResponse> {
  const defaultCluster = knownLocation(DEFAULT_CLUSTER, caller.env)
  const isLogin = method === Method.AUTH_RECORD
  const call: Call = {
    method: isLogin ? method : Method.AUTH_ADMIT,
    body: EMPTY,
    ...definedFields({ token, authRequired }),
  }
  const addresses =
    defaultCluster === null
      ? []
      : rankMembers(
          eligibleMembers(currentMembers(defaultCluster), null, false),
          defaultCluster.key,
          pointOf(caller),
          laneOf(call),
        )
  const response =
    defaultCluster === null
      ? TIMEOUT
      : (await callWithFailover(call, addresses, deadline, defaultCluster, caller)).response
  if (isLogin) return response.code ? { body: EMPTY } : response
  return Errors.invalidAuthToken().fields
}

/** Omits the fields that are undefined. */
function definedFields(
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
