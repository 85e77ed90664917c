/**
 * Routes a call to a cluster: it finds the cluster, tries the nearest member first, and fails over
 * to the others (call-failover.ts). If no member can serve the call, it synthesizes an error
 * response.
 */
import { noSuchCluster } from '../../cluster/list.ts'
import { decodeList } from '../../cluster/list-wire.ts'
import { DEFAULT_CLUSTER } from '../../cluster/names.ts'
import { Code, Errors, EtcdError, errorFields, isLoadShedding } from '../../errors.ts'
import { PROPOSAL_TIMEOUT_MS } from '../../limits.ts'
import { quorate } from '../../proto/generated/member.js'
import type { ClientCall, MemberClient, Target, VerifiedUser } from '../context/contract.ts'
import { needsUser, rememberUser } from '../context/memory-owner.ts'
import { reasonOf } from '../context/reason.ts'
import {
  callWithKnownToken,
  callWithNewToken,
  isKnownToken,
  rememberIssued,
  takeNetworkAttempt,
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
import { CREATION_POLL_MS, createDefaultCluster, notCreatedError } from './cluster-creation.ts'
import {
  type ClusterLocation,
  forgetLocation,
  knownLocation,
  rememberLocation,
} from './cluster-locations.ts'
import { findSuccessor, knownSuccessor } from './default-generation.ts'
import {
  admissionError,
  clusterCreatingError,
  decoyResponse,
  findWithoutQuorum,
  isPasswordMethod,
  revealsClusters,
  verifiedAt,
} from './hidden-clusters.ts'
import { eligibleMembers, knownVersion, type MemberAddress } from './member-addresses.ts'
import {
  currentMembers,
  likelyMembers,
  MIN_ATTEMPT_MS,
  preloadPeers,
  rankMembers,
  refreshMembers,
  sendToMember,
} from './member-call.ts'
import { needsOwnLocation, withOwnLocation } from './own-location.ts'
import { callerPoint } from './proximity.ts'
import { remember } from './remember.ts'
import { SettlePoll } from './settle-poll.ts'

const { Method } = quorate.member

/** The minimum interval between lookups of an unresponsive cluster, in milliseconds. */
const RECHECK_INTERVAL_MS = 2000

const TIMEOUT: CallResponse = errorFields('timeout')

/** When each cluster's location was last looked up again in the default cluster. */
const lastRecheck = new Map<string, number>()
/** Returns a client for `target`. Its calls never reject: errors are returned as responses. */
export function clusterClient(target: Target, caller: RoutingScope): MemberClient {
  const affinity: RoutingOptions['affinity'] = {}
  return {
    async call({ verified, firstSentAt = Date.now(), timeoutMs, forAll, ...fields }: ClientCall) {
      const call: Call = fields
      const { method, requestId, clientAssignedId, token, authRequired } = fields
      const trace = caller.trace?.idForCall(clientAssignedId ? undefined : requestId)
      if (trace) call.trace = trace
      const located = needsOwnLocation(call, caller) ? await withOwnLocation(caller) : caller
      const send = (): Promise<CallResponse> =>
        new ClusterCall(call, target, located, {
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

/** Either the final response, or the location to try next. */
type Step = { readonly response: CallResponse } | { readonly next: ClusterLocation | EtcdError }

/** One call to a cluster. It follows the cluster if the cached location turns out to be stale. */
class ClusterCall {
  readonly #call: Call
  readonly #target: Target
  readonly #caller: RoutingScope
  readonly #options: RoutingOptions
  /** Whether the caller must not learn which clusters exist. */
  readonly #hidesClusters: boolean
  readonly #deadline: number
  /**
   * Whether the call fetches the rest of an earlier response. If so, it must stay on the same
   * cluster, even if a newer cluster now has the same name.
   */
  readonly #continues: boolean
  /** Whether this is a write that an attempt may have applied. */
  #maybeApplied = false

  constructor(call: Call, target: Target, caller: RoutingScope, options: RoutingOptions) {
    this.#call = call
    this.#target = target
    this.#caller = caller
    this.#options = options
    this.#hidesClusters = call.authRequired === true && caller.authRequired !== false
    this.#deadline = Date.now() + (options.timeoutMs || PROPOSAL_TIMEOUT_MS)
    const { method } = call
    this.#continues =
      (method === Method.NEXT || method === Method.SNAPSHOT) && options.affinity.last !== undefined
  }

  async send(): Promise<CallResponse> {
    const response = await this.#findAndSend()
    return this.#maybeApplied ? afterUnknownAttempt(response) : response
  }

  /** Finds the cluster and sends the call, repeating both if the cluster has moved. */
  async #findAndSend(): Promise<CallResponse> {
    let location: ClusterLocation | EtcdError | null = knownLocation(
      this.#target.cluster,
      this.#caller.env,
    )
    if (location === null && !this.#mayLookUp()) return Errors.tooManyAttempts().fields
    for (;;) {
      location ??= await this.#find()
      if (location instanceof EtcdError)
        return revealsClusters(location, this.#hidesClusters)
          ? this.#decoyResponse()
          : this.#lookupFailed(location)
      const step = await this.#sendTo(location)
      if ('next' in step) location = step.next
      else {
        const { response } = step
        location = response.code ? await this.#successorOf(location, response) : null
        if (location === null) return response
        // An earlier attempt may have been applied to the old generation.
        if (this.#call.retry && this.#call.requestId) return { ...TIMEOUT, unknown: true }
      }
    }
  }

  /** Returns the default cluster's new location if the call failed because it was replaced. */
  async #successorOf(
    location: ClusterLocation,
    response: CallResponse,
  ): Promise<ClusterLocation | null> {
    if (this.#continues) return null
    const reason = reasonOf(response)
    if (reason === 'clusterReplacing') return findSuccessor(location, this.#caller)
    return reason === 'memberNotFound' ? knownSuccessor(location, this.#caller) : null
  }

  /**
   * Applies the network rate limit to a cluster lookup. Calls with a token are exempt, because
   * `callWithNewToken` has already counted them.
   */
  #mayLookUp(): boolean {
    const { token, method } = this.#call
    return (
      !this.#hidesClusters ||
      !!token ||
      isPasswordMethod(method) ||
      takeNetworkAttempt(this.#caller.network ?? null)
    )
  }

  /** Looks up the cluster. `former` is a location that is known to be stale. */
  #find(former: ClusterLocation | null = null): Promise<ClusterLocation | EtcdError> {
    const { cluster } = this.#target
    return this.#hidesClusters
      ? findWithoutQuorum(cluster, this.#caller, this.#deadline, former?.key ?? null)
      : findLocation(cluster, this.#caller, this.#deadline, former !== null)
  }

  /** Returns a response that does not reveal whether the cluster exists. */
  #decoyResponse(): Promise<CallResponse> {
    return decoyResponse(this.#call, this.#caller, this.#deadline)
  }

  #sendTo(location: ClusterLocation): Promise<Step> {
    return this.#call.method === Method.SETTLE ? this.#settleAt(location) : this.#callAt(location)
  }

  async #callAt(location: ClusterLocation): Promise<Step> {
    const { verified, firstSentAt, timeoutMs, forAll, affinity } = this.#options
    const call = this.#call
    const caller = this.#caller
    const deadline = this.#deadline
    const { member } = this.#target
    const isLocal = isServedLocally(call)
    const absent =
      this.#hidesClusters &&
      member !== null &&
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
    const point = callerPoint(caller.cf)
    const order = this.#continues
      ? continuationOrder(
          call.method ?? Method.METHOD_UNSPECIFIED,
          affinity.last,
          addresses,
          location.key,
          point,
        )
      : rankMembers(addresses, location.key, point, laneOf(call))
    const pending = callWithFailover(call, order, deadline, location, caller, firstSentAt)
    preloadPeers(call, order.slice(1), location, caller)
    const result = await pending
    if (result.address) affinity.last = result.address
    if (result.maybeApplied && isWrite(call)) {
      this.#maybeApplied = true
      call.retry = true
    }
    return this.#onResult(location, version, result)
  }

  /**
   * Sends SETTLE like any other call, which admits the caller, and polls all members. To save a
   * round trip, both start together unless the caller may not be a user of this cluster.
   */
  async #settleAt(location: ClusterLocation): Promise<Step> {
    const { verified } = this.#options
    const identity = verified && { verified: verifiedAt(location, verified) }
    const poll = new SettlePoll({ ...this.#call, ...identity }, location, this.#caller)
    const isKnown = this.#call.tokenSeen || verified?.cluster === location.key
    try {
      const pending = this.#callAt(location)
      if (isKnown || !this.#hidesClusters) poll.start()
      const step = await pending
      if ('next' in step || step.response.code) return step
      return { response: await poll.finish(step.response) }
    } finally {
      poll.stop()
    }
  }

  /** Handles a result. `version` is this isolate's membership version when the call was sent. */
  async #onResult(
    location: ClusterLocation,
    version: number,
    result: FailoverResult,
  ): Promise<Step> {
    const { cluster } = this.#target
    const { response } = result
    const deleted = reasonOf(response) === 'clusterDeleted'
    if (hasMoved(cluster, deleted, result.notCreated ?? false) && !this.#continues)
      return this.#onMoved(location, deleted, result)
    // Every member that was tried has been removed. Fetch the new membership from one of them and
    // retry.
    const { allStopped } = result
    if (allStopped && (await refreshIfOlder(location, version, this.#caller)) && this.#hasTime)
      return { next: location }
    if (response.code === Code.Unavailable && !isLoadShedding(reasonOf(response)))
      this.#caller.waitUntil(recheckLocation(cluster, location, this.#caller, this.#hidesClusters))
    return result.notCreated ? this.#onNotCreated(location, response) : { response }
  }

  get #hasTime(): boolean {
    return Date.now() < this.#deadline
  }

  async #onMoved(
    location: ClusterLocation,
    deleted: boolean,
    result: FailoverResult,
  ): Promise<Step> {
    const { cluster } = this.#target
    forgetLocation(cluster, location)
    // The write may have been applied to the old cluster. It must not be repeated in the new one.
    if (this.#maybeApplied) return { response: result.response }
    const next = await this.#find(location)
    if (next instanceof EtcdError || next.key !== location.key) return { next }
    if (this.#isHidden) return { response: await this.#decoyResponse() }
    return { response: deleted ? result.response : notCreatedError(location).fields }
  }

  /**
   * Handles a cluster that has not been created. In local development, its first call creates it.
   */
  async #onNotCreated(location: ClusterLocation, response: CallResponse): Promise<Step> {
    if (this.#isHidden) return { response: await this.#decoyResponse() }
    if (!(this.#caller.autoCreate && location.key === DEFAULT_CLUSTER))
      return { response: notCreatedError(location).fields }
    if (Date.now() + CREATION_POLL_MS >= this.#deadline) return { response }
    const failure = await createDefaultCluster(this.#deadline, this.#caller)
    return failure === null ? { next: location } : { response: failure }
  }

  /** The client's own earlier attempt may have been applied, even if the lookup fails now. */
  #lookupFailed({ code, fields }: EtcdError): CallResponse {
    return this.#call.retry && code === Code.Unavailable ? { ...fields, unknown: true } : fields
  }

  /** Whether the existence of this cluster must be hidden from the caller. */
  get #isHidden(): boolean {
    return this.#hidesClusters && this.#target.cluster !== DEFAULT_CLUSTER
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
  point: ReturnType<typeof callerPoint>,
): readonly MemberAddress[] {
  const first = last === undefined ? [] : [last]
  if (method === Method.SNAPSHOT) return first
  return [
    ...first,
    ...rankMembers(addresses, key, point, 'local').filter(({ object }) => object !== last?.object),
  ]
}

/**
 * Looks up a cluster in the default cluster's list, and returns its location or an error. It first
 * tries a local read on a single member. That read may be stale, so it is skipped if `fresh` is
 * set. This function is only called for clusters that are not cached or have changed.
 */
export async function findLocation(
  cluster: string,
  caller: RoutingScope,
  deadline: number,
  fresh = false,
): Promise<ClusterLocation | EtcdError> {
  const client = clusterClient({ cluster: DEFAULT_CLUSTER, member: null }, caller)
  const body = new TextEncoder().encode(cluster)
  for (const method of fresh ? [Method.CLUSTER_LIST] : [Method.CLUSTER_FIND, Method.CLUSTER_LIST]) {
    const timeoutMs = Math.max(1, deadline - Date.now())
    const {
      code,
      message,
      reason,
      body: found,
    } = await client.call({ method, body, timeoutMs, minRevision: 0 })
    if (reason === 'overloaded') return Errors.overloaded()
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
 * Refreshes a cluster's cached location after a call has failed on every member. The members may be
 * gone permanently, and the name may now belong to a new cluster.
 */
export async function recheckLocation(
  cluster: string,
  location: ClusterLocation,
  caller: RoutingScope,
  hidesClusters: boolean,
): Promise<void> {
  const now = Date.now()
  // The members of the original default cluster are themselves the authority on its successor.
  if (location.key === DEFAULT_CLUSTER) return
  if ((lastRecheck.get(cluster) ?? 0) > now - RECHECK_INTERVAL_MS) return
  remember(lastRecheck, cluster, now)
  if (cluster === DEFAULT_CLUSTER) {
    await findSuccessor(location, caller)
    return
  }
  const until = now + MIN_ATTEMPT_MS
  const found = await (hidesClusters
    ? findWithoutQuorum(cluster, caller, until)
    : findLocation(cluster, caller, until))
  if (found instanceof EtcdError && found.code === Code.NotFound) forgetLocation(cluster, location)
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

/**
 * Reports whether the cached location may be stale, because its members are deleted or
 * uninitialized.
 */
export function hasMoved(cluster: string, deleted: boolean, notCreated: boolean): boolean {
  return deleted || (notCreated && cluster !== DEFAULT_CLUSTER)
}
