/**
 * Routes a call to a cluster: it finds the cluster (cluster-resolver.ts), tries the nearest member
 * first, and fails over to the others (call-failover.ts). If no member can serve the call, it
 * synthesizes an error response.
 */
import { noSuchCluster } from '../../cluster/list.ts'
import { decodeList } from '../../cluster/list-wire.ts'
import { DEFAULT_CLUSTER } from '../../cluster/names.ts'
import { type Code, Errors, EtcdError } from '../../errors/index.ts'
import { PROPOSAL_TIMEOUT_MS } from '../../limits.ts'
import { quorate } from '../../proto/generated/member.js'
import { needsUser, rememberUser } from '../context/caller-account.ts'
import type { ClientCall, MemberClient, Target, VerifiedUser } from '../context/contract.ts'
import {
  callWithKnownToken,
  callWithNewToken,
  isKnownToken,
  rememberIssued,
} from '../identity/token-rate-limit.ts'
import type { Call, CallResponse } from '../transport/call-batcher.ts'
import { isServedLocally, laneOf } from '../transport/lanes.ts'
import {
  afterUnknownAttempt,
  callWithFailover,
  type FailoverResult,
  isWrite,
} from './call-failover.ts'
import type { RoutingScope } from './caller.ts'
import { type ClusterLocation, rememberLocation } from './cluster-locations.ts'
import { type Directory, type Lookup, type Outcome, withCluster } from './cluster-resolver.ts'
import {
  admissionError,
  clusterCreatingError,
  HIDING_DIRECTORY,
  hidesClusters,
  isPasswordMethod,
  verifiedAt,
} from './hidden-clusters.ts'
import { eligibleMembers, knownVersion, type MemberAddress } from './member-addresses.ts'
import {
  currentMembers,
  likelyMembers,
  preloadPeers,
  rankMembers,
  refreshMembers,
  sendToMember,
} from './member-call.ts'
import { locate, pointOf } from './own-location.ts'
import type { Point } from './proximity.ts'
import { SettlePoll } from './settle-poll.ts'

const { Method } = quorate.member

/** Returns a client for `target`. Its calls never reject: errors are returned as responses. */
export function clusterClient(target: Target, caller: RoutingScope): MemberClient {
  const affinity: RoutingOptions['affinity'] = {}
  return {
    async call({ verified, firstSentAt = Date.now(), timeoutMs, forAll, ...fields }: ClientCall) {
      const call: Call = fields
      const { method, requestId, clientAssignedId, token, authRequired } = fields
      const trace = caller.trace?.idForCall(clientAssignedId ? undefined : requestId)
      if (trace) call.trace = trace
      const locating = target.member === null && locate(caller)
      if (locating) await locating
      const send = (): Promise<CallResponse> =>
        new ClusterCall(call, target, caller, {
          verified,
          firstSentAt,
          timeoutMs,
          forAll: forAll ?? false,
          affinity,
        }).send()
      const sendAndLearn = needsUser(target.cluster, { token, verified })
        ? () => learnUser(target.cluster, call, verified, send)
        : send
      if (authRequired && method === Method.AUTHENTICATE)
        return rememberIssued(target.cluster, await sendAndLearn())
      if (!authRequired || !token) return sendAndLearn()
      if (!isKnownToken(target.cluster, token))
        return callWithNewToken(target.cluster, token, caller, sendAndLearn)
      call.tokenSeen = true
      return callWithKnownToken(target.cluster, token, caller, sendAndLearn)
    },
  }
}

/** Asks the member for the caller's user, so that later calls are charged to that account. */
async function learnUser(
  cluster: string,
  call: Call,
  verified: VerifiedUser | undefined,
  send: () => Promise<CallResponse>,
): Promise<CallResponse> {
  call.audited = true
  const response = await send()
  // A member also names a certificate's user if the cluster has no such user.
  const isAccepted = !verified || !response.code
  if (response.user && isAccepted)
    rememberUser(cluster, { token: call.token, verified }, response.user)
  return response
}

/** The options of a call that affect routing and are not sent to the member. */
interface RoutingOptions {
  readonly verified: VerifiedUser | undefined
  /** See ClientCall. */
  readonly firstSentAt: number
  readonly timeoutMs: number
  /**
   * Whether to send the call to every member. Responses are awaited until the timeout and
   * discarded.
   */
  readonly forAll: boolean
  /** The member that served this client's previous call. */
  readonly affinity: { last?: MemberAddress }
}

type MembersResult = Pick<FailoverResult, 'response' | 'notCreated'>

/** One call to a cluster. */
class ClusterCall {
  readonly #call: Call
  readonly #target: Target
  readonly #caller: RoutingScope
  readonly #options: RoutingOptions
  readonly #startedAt = Date.now()
  readonly #deadline: number
  /**
   * Whether the call fetches the rest of an earlier response. If so, it must stay on the same
   * cluster, even if a newer cluster now has the same name.
   */
  readonly #continues: boolean
  /** Whether this is a write that an attempt may have applied. */
  #maybeApplied = false
  #firstLocation: ClusterLocation | undefined

  constructor(call: Call, target: Target, caller: RoutingScope, options: RoutingOptions) {
    this.#call = call
    this.#target = target
    this.#caller = caller
    this.#options = options
    this.#deadline = this.#startedAt + (options.timeoutMs || PROPOSAL_TIMEOUT_MS)
    const { method } = call
    this.#continues =
      (method === Method.NEXT || method === Method.SNAPSHOT) && options.affinity.last !== undefined
  }

  async send(): Promise<CallResponse> {
    const { cluster } = this.#target
    const lookup = { cluster, call: this.#call, caller: this.#caller, deadline: this.#deadline }
    const outcome = await withCluster(directoryFor(lookup), lookup, (at) => this.#attempt(at))
    const response = 'value' in outcome ? outcome.value : outcome.error
    return this.#maybeApplied ? afterUnknownAttempt(response) : response
  }

  async #attempt(location: ClusterLocation): Promise<Outcome<CallResponse>> {
    const call = this.#call
    this.#firstLocation ??= location
    // An earlier attempt may have been applied to the old cluster, so the new one must not get it.
    if (location.key !== this.#firstLocation.key && call.retry && isWrite(call))
      return { value: { ...Errors.timeout().fields, unknown: true } }
    const { response, notCreated } = await (call.method === Method.SETTLE
      ? this.#settleAt(location)
      : this.#callAt(location))
    return response.code && !this.#continues ? { error: response, notCreated } : { value: response }
  }

  async #callAt(location: ClusterLocation): Promise<MembersResult> {
    const { verified, firstSentAt, timeoutMs, forAll, affinity } = this.#options
    const call = this.#call
    const caller = this.#caller
    const deadline = this.#deadline
    const { member } = this.#target
    const isLocal = isServedLocally(call)
    const absent =
      member !== null &&
      hidesClusters(call, caller) &&
      eligibleMembers(currentMembers(location), member, isLocal).length === 0
    if (absent && !isPasswordMethod(call.method)) {
      const rejection = await admissionError(call, location, deadline, caller, verified)
      if (rejection !== null) return { response: rejection }
    }
    // A login reveals that the member does not exist only after the password has been verified.
    const isUnproven = call.method === Method.AUTH_RECORD || call.method === Method.AUTH_WRONG
    const targetMember = absent && isUnproven ? null : member
    const addresses = await resolveMembers(location, targetMember, caller, isLocal)
    if (addresses.length === 0) return { response: Errors.memberNotFound().fields }
    if (verified) call.verified = verifiedAt(location, verified)
    if (forAll) {
      const sendTo = (address: MemberAddress) =>
        sendToMember({ ...call, timeoutMs }, address, location, deadline, caller)
      await Promise.all(addresses.map(sendTo))
      return { response: {} }
    }
    const version = knownVersion(location.key)
    const point = pointOf(caller)
    const order = this.#continues
      ? continuationOrder(
          call.method ?? Method.METHOD_UNSPECIFIED,
          affinity.last,
          addresses,
          location.key,
          point,
        )
      : rankMembers(addresses, location.key, point, laneOf(call))
    const times = { startedAt: this.#startedAt, firstSentAt }
    const pending = callWithFailover(call, order, deadline, location, caller, times)
    preloadPeers(call, order.slice(1), location, caller)
    const result = await pending
    if (result.address) affinity.last = result.address
    if (result.maybeApplied && isWrite(call)) {
      this.#maybeApplied = true
      call.retry = true
    }
    // Every member that was tried has been removed. Fetch the new membership from one of them.
    const hasNewMembers = result.allStopped && (await refreshIfOlder(location, version, caller))
    return hasNewMembers && Date.now() < deadline ? this.#callAt(location) : result
  }

  /**
   * Sends SETTLE like any other call, which admits the caller, and polls all members. To save a
   * round trip, both start together unless the caller may not be a user of this cluster.
   */
  async #settleAt(location: ClusterLocation): Promise<MembersResult> {
    const { verified } = this.#options
    const identity = verified && { verified: verifiedAt(location, verified) }
    const poll = new SettlePoll({ ...this.#call, ...identity }, location, this.#caller)
    const isKnown = this.#call.tokenSeen || verified?.cluster === location.key
    try {
      const pending = this.#callAt(location)
      if (isKnown || !hidesClusters(this.#call, this.#caller)) poll.start()
      const result = await pending
      return result.response.code ? result : { response: await poll.finish(result.response) }
    } finally {
      poll.stop()
    }
  }
}

/**
 * Returns the members to try for the rest of a response, in order. A snapshot can only continue on
 * the member that sent the previous chunk. A range tries that member first, and then the others,
 * which can serve it as long as they have the history.
 */
function continuationOrder(
  method: number,
  last: MemberAddress | undefined,
  addresses: readonly MemberAddress[],
  key: string,
  point: Point | null,
): readonly MemberAddress[] {
  const first = last === undefined ? [] : [last]
  if (method === Method.SNAPSHOT) return first
  return [
    ...first,
    ...rankMembers(addresses, key, point, 'local').filter(({ object }) => object !== last?.object),
  ]
}

const PLAIN_DIRECTORY: Directory = {
  mayLookUp: () => true,
  find: findLocation,
  missing: (_, error) => error,
}

export function directoryFor({ call, caller }: Lookup): Directory {
  return hidesClusters(call, caller) ? HIDING_DIRECTORY : PLAIN_DIRECTORY
}

/**
 * Looks up a cluster in the default cluster's list, and returns its location or an error. It first
 * tries a local read on a single member, unless that may return the same `stale` location.
 */
async function findLocation(
  { cluster, caller, deadline }: Lookup,
  stale: ClusterLocation | null,
): Promise<ClusterLocation | EtcdError> {
  const client = clusterClient({ cluster: DEFAULT_CLUSTER, member: null }, caller)
  const body = new TextEncoder().encode(cluster)
  for (const method of stale ? [Method.CLUSTER_LIST] : [Method.CLUSTER_FIND, Method.CLUSTER_LIST]) {
    const timeoutMs = Math.max(1, deadline - Date.now())
    const {
      code,
      message,
      reason,
      body: found,
    } = await client.call({ method, body, timeoutMs, minRevision: 0 })
    if (reason === 'overloaded') return Errors.overloaded()
    if (reason === 'obsoleteData') return Errors.obsoleteData()
    if (code)
      return new EtcdError(
        code as Code,
        `quorate: failed to look up cluster ${cluster}: ${message}`,
      )
    const [record] = decodeList(found ?? new Uint8Array(0)).clusters
    if (record?.ready) return rememberLocation(record)
    // A lagging member may not know the cluster yet.
    if (method === Method.CLUSTER_FIND) continue
    if (record === undefined) return noSuchCluster(cluster)
    return clusterCreatingError(record)
  }
  return noSuchCluster(cluster)
}

/**
 * Returns the members that may serve a call. If `member` is not in the cached membership, the cache
 * is refreshed first, because the member may have been added recently.
 */
export async function resolveMembers(
  location: ClusterLocation,
  member: string | null,
  caller: RoutingScope,
  isLocal: boolean,
): Promise<readonly MemberAddress[]> {
  if (member === null)
    return eligibleMembers(
      isLocal ? likelyMembers(location, caller) : currentMembers(location),
      null,
      isLocal,
    )
  const addresses = eligibleMembers(currentMembers(location), member, isLocal)
  if (addresses.length > 0) return addresses
  await refreshMembers(location, currentMembers(location), caller)
  return eligibleMembers(currentMembers(location), member, isLocal)
}

/** Refreshes the membership if it is still at `version`. Returns whether it is newer now. */
async function refreshIfOlder(
  location: ClusterLocation,
  version: number,
  caller: RoutingScope,
): Promise<boolean> {
  if (knownVersion(location.key) === version)
    await refreshMembers(location, currentMembers(location), caller)
  return knownVersion(location.key) > version
}
