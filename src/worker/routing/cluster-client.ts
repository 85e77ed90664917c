/**
 * Decides which member a call goes to: the nearest first, the next one if that fails. If no member
 * can serve the call, this answers in their place. A write goes to another member with the same
 * request id, marked as a second try, so it is done once. If its outcome stays unknown, the answer
 * says so.
 */
import { noSuchCluster } from '../../cluster/list.ts'
import { decodeList } from '../../cluster/list-wire.ts'
import { DEFAULT_CLUSTER } from '../../cluster/names.ts'
import { Code, Errors, EtcdError } from '../../errors.ts'
import { PROPOSAL_TIMEOUT_MS } from '../../limits.ts'
import { quorate } from '../../proto/generated/member.js'
import type { ClientCall, MemberClient, Target, VerifiedUser } from '../context/contract.ts'
import { rememberUser, userOfToken } from '../context/memory-owner.ts'
import { reasonOf } from '../context/reason.ts'
import {
  callWithKnownToken,
  callWithNewToken,
  isKnownToken,
  rememberIssued,
  takeNetworkAttempt,
} from '../identity/token-rate-limit.ts'
import type { Call, CallResponse } from '../transport/call-batcher.ts'
import { laneOf, servedAlone } from '../transport/lanes.ts'
import { callWithFailover, type FailoverResult } from './call-failover.ts'
import type { Caller } from './caller.ts'
import { CREATION_POLL_MS, createDefaultCluster, notCreated } from './cluster-creation.ts'
import {
  type ClusterLocation,
  forgetLocation,
  knownLocation,
  rememberLocation,
} from './cluster-locations.ts'
import {
  beingMade,
  findQuietly,
  isHidden,
  isOfPassword,
  pretend,
  rejectionOf,
  verifiedAt,
} from './hidden.ts'
import { askable, knownVersion, type MemberAddress } from './member-addresses.ts'
import { inOrder, presentMembers, refresh, SHORTEST_TRY_MS, sendToMember } from './member-call.ts'
import { pointOf } from './nearness.ts'
import { remember } from './remember.ts'

const { Method } = quorate.member

/**
 * How often, in milliseconds, the default cluster is asked where a cluster is that does not answer.
 */
const LOOK_AGAIN_MS = 2000

const TIMEOUT: CallResponse = Errors.timeout().fields

/** By cluster: when the default cluster was last asked where it is. */
const lookedAgain = new Map<string, number>()
/**
 * The client of `target`. Its calls always resolve with an answer and never throw: a refusal is an
 * answer too.
 */
export function clusterClient(target: Target, caller: Caller): MemberClient {
  const way: Wanted['way'] = {}
  return {
    async call({ verified, firstSentAt = Date.now(), timeoutMs, forAll, ...fields }: ClientCall) {
      const call: Call = fields
      const { method, requestId, clientAssignedId: named, token, authRequired: closed } = fields
      const trace = caller.trace?.idForCall(named ? undefined : requestId)
      if (trace) call.trace = trace
      const carry = (): Promise<CallResponse> =>
        new ClusterCall(call, target, caller, {
          verified,
          firstSentAt,
          timeoutMs,
          forAll: forAll ?? false,
          way,
        }).carry()
      const isNewToken = token && userOfToken(target.cluster, token) === undefined
      const asking = isNewToken ? () => learnUser(target.cluster, token, call, carry) : carry
      if (closed && method === Method.AUTHENTICATE)
        return rememberIssued(target.cluster, await asking())
      if (!closed || !token) return asking()
      if (!isKnownToken(target.cluster, token))
        return callWithNewToken(target.cluster, token, caller, asking)
      call.tokenSeen = true
      return callWithKnownToken(target.cluster, token, caller, asking)
    },
  }
}

/** Has the member name the token's user, whose share of memory later calls will use. */
async function learnUser(
  cluster: string,
  token: string,
  call: Call,
  carry: () => Promise<CallResponse>,
): Promise<CallResponse> {
  call.audited = true
  const response = await carry()
  if (response.user) rememberUser(cluster, token, response.user)
  return response
}

/** What a caller wants of one call, beside what its member is told. */
interface Wanted {
  readonly verified: VerifiedUser | undefined
  /** See ClientCall. */
  readonly firstSentAt: number
  readonly timeoutMs: number
  /**
   * Every member gets the call. The answers are waited for no longer than the call's time, and
   * dropped.
   */
  readonly forAll: boolean
  /** The member that answered last. */
  readonly way: { last?: MemberAddress }
}

/** An answer for the caller, or the place where the call is tried next. */
type Step = { readonly response: CallResponse } | { readonly next: ClusterLocation | EtcdError }

/** Guards one call until it is answered: its cluster may turn out to be somewhere else. */
class ClusterCall {
  readonly #call: Call
  readonly #target: Target
  readonly #caller: Caller
  readonly #wanted: Wanted
  /** Which clusters there are is a secret. */
  readonly #closed: boolean
  readonly #deadline: number
  /**
   * The call asks for the rest of an answer of this very cluster, and not of a later cluster of the
   * same name.
   */
  readonly #continues: boolean

  constructor(call: Call, target: Target, caller: Caller, wanted: Wanted) {
    this.#call = call
    this.#target = target
    this.#caller = caller
    this.#wanted = wanted
    this.#closed = call.authRequired === true && caller.authRequired !== false
    this.#deadline = Date.now() + (wanted.timeoutMs || PROPOSAL_TIMEOUT_MS)
    const { method } = call
    this.#continues =
      (method === Method.NEXT || method === Method.SNAPSHOT) && wanted.way.last !== undefined
  }

  /** Carries the call to the place where the cluster is, or turns out to be. */
  async carry(): Promise<CallResponse> {
    let place: ClusterLocation | EtcdError | null = knownLocation(
      this.#target.cluster,
      this.#caller.env,
    )
    if (place === null && !this.#maySearch()) return Errors.tooManyAttempts().fields
    for (;;) {
      place ??= await this.#find()
      if (place instanceof EtcdError)
        return isHidden(place, this.#closed) ? this.#pretend() : place.fields
      const step = await this.#askAt(place)
      if ('response' in step) return step.response
      place = step.next
    }
  }

  /** A call with a token was already counted against its network (askStranger). */
  #maySearch(): boolean {
    const { token, method } = this.#call
    return (
      !this.#closed ||
      !!token ||
      isOfPassword(method) ||
      takeNetworkAttempt(this.#caller.network ?? null)
    )
  }

  /** `former`: the place where the cluster was, and is no more. */
  #find(former: ClusterLocation | null = null): Promise<ClusterLocation | EtcdError> {
    const { cluster } = this.#target
    return this.#closed
      ? findQuietly(cluster, this.#caller, this.#deadline, former?.key ?? null)
      : findLocation(cluster, this.#caller, this.#deadline, former !== null)
  }

  /** What a caller hears that may not know whether there is such a cluster. */
  #pretend(): Promise<CallResponse> {
    return pretend(this.#call, this.#caller, this.#deadline)
  }

  async #askAt(place: ClusterLocation): Promise<Step> {
    const { verified, firstSentAt, timeoutMs, forAll, way } = this.#wanted
    const call = this.#call
    const caller = this.#caller
    const deadline = this.#deadline
    const { member } = this.#target
    const alone = servedAlone(call)
    const absent =
      this.#closed && member !== null && askable(presentMembers(place), member, alone).length === 0
    if (absent && !isOfPassword(call.method)) {
      const rejection = await rejectionOf(call, place, deadline, caller, verified)
      if (rejection !== null) return { response: rejection }
    }
    // A caller with a password hears that the member is absent only when the password was right.
    const isUnproven = call.method === Method.AUTH_RECORD || call.method === Method.AUTH_WRONG
    const asked = absent && isUnproven ? null : member
    const addresses = await askableMembers(place, asked, caller, alone)
    if (addresses.length === 0) return { response: Errors.memberNotFound().fields }
    if (verified) call.verified = verifiedAt(place, verified)
    if (forAll) {
      const tell = (address: MemberAddress) =>
        sendToMember({ ...call, timeoutMs }, address, place, deadline, caller)
      await Promise.all(addresses.map(tell))
      return { response: {} }
    }
    const version = knownVersion(place.key)
    const point = pointOf(caller.cf)
    const order = this.#continues
      ? continuing(call.method ?? Method.METHOD_UNSPECIFIED, way.last, addresses, place.key, point)
      : inOrder(addresses, place.key, point, laneOf(call))
    const result = await callWithFailover(call, order, deadline, place, caller, firstSentAt)
    if (result.address) way.last = result.address
    return this.#after(place, version, result)
  }

  /** `version`: how new this isolate's knowledge of the members was when they were asked. */
  async #after(place: ClusterLocation, version: number, result: FailoverResult): Promise<Step> {
    const { cluster } = this.#target
    const { response } = result
    const deleted = reasonOf(response) === 'clusterDeleted'
    if (hasMoved(cluster, deleted, result.notCreated ?? false) && !this.#continues)
      return this.#afterMove(place, deleted, result)
    // None of the members that were asked is a member any more, and one of them knew the new
    // members.
    const { allStopped: gone } = result
    if (gone && (await refreshIfOlder(place, version, this.#caller)) && this.#hasTime) {
      if (response.unknown) this.#call.retry = true
      return { next: place }
    }
    if (response.code === Code.Unavailable)
      this.#caller.waitUntil(lookAgain(cluster, place, this.#caller, this.#closed))
    return result.notCreated ? this.#whereNotCreated(place, response) : { response }
  }

  get #hasTime(): boolean {
    return Date.now() < this.#deadline
  }

  async #afterMove(
    place: ClusterLocation,
    deleted: boolean,
    result: FailoverResult,
  ): Promise<Step> {
    const { cluster } = this.#target
    forgetLocation(cluster, place)
    // The old cluster is gone, and the write with it. The caller did not ask for the write to be
    // done in another cluster.
    if (result.maybeApplied && this.#call.requestId)
      return { response: { ...TIMEOUT, unknown: true } }
    const next = await this.#find(place)
    if (next instanceof EtcdError || next.key !== place.key) return { next }
    if (this.#isHidden) return { response: await this.#pretend() }
    return { response: deleted ? result.response : notCreated(cluster).fields }
  }

  /** Nobody has created the cluster. On a developer's machine its first call does. */
  async #whereNotCreated(place: ClusterLocation, response: CallResponse): Promise<Step> {
    const { cluster } = this.#target
    if (this.#isHidden) return { response: await this.#pretend() }
    if (!(this.#caller.autoCreate && cluster === DEFAULT_CLUSTER))
      return { response: notCreated(cluster).fields }
    if (Date.now() + CREATION_POLL_MS >= this.#deadline) return { response }
    await createDefaultCluster(this.#deadline, this.#caller)
    return { next: place }
  }

  /** Whether there is such a cluster is a secret. */
  get #isHidden(): boolean {
    return this.#closed && this.#target.cluster !== DEFAULT_CLUSTER
  }
}

/**
 * The members that may have the rest of an answer, in the order in which they are asked. Only the
 * member that gave the previous piece of a snapshot can give the next piece. A page is asked for
 * first at the member that gave the page before it, then at all others, as long as they have the
 * history.
 */
function continuing(
  method: number,
  last: MemberAddress | undefined,
  addresses: readonly MemberAddress[],
  key: string,
  point: ReturnType<typeof pointOf>,
): readonly MemberAddress[] {
  const first = last === undefined ? [] : [last]
  if (method === Method.SNAPSHOT) return first
  return [
    ...first,
    ...inOrder(addresses, key, point, 'local').filter(({ object }) => object !== last?.object),
  ]
}

/**
 * Where a cluster is, or why that can't be said. `fresh`: one member's own knowledge is not enough,
 * since it may be old. The default cluster is asked only for a cluster that this isolate does not
 * know, or that has changed.
 */
export async function findLocation(
  cluster: string,
  caller: Caller,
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
      body: found,
    } = await client.call({ method, body, timeoutMs, minRevision: 0 })
    if (code)
      return new EtcdError(
        code as Code,
        `quorate: cluster ${cluster} can't be found now: ${message}`,
      )
    const [record] = decodeList(found ?? new Uint8Array(0)).clusters
    if (record?.ready) return rememberLocation(record)
    // A member that is behind may not know the cluster yet.
    if (method === Method.CLUSTER_FIND) continue
    if (record === undefined) return noSuchCluster(cluster)
    return beingMade(record)
  }
  return noSuchCluster(cluster)
}

/**
 * Called after a call that no member served: the cluster's members may be gone for good, and its
 * name may belong to another cluster. The next call uses what this finds.
 */
export async function lookAgain(
  cluster: string,
  location: ClusterLocation,
  caller: Caller,
  closed: boolean,
): Promise<void> {
  const now = Date.now()
  if (cluster === DEFAULT_CLUSTER || (lookedAgain.get(cluster) ?? 0) > now - LOOK_AGAIN_MS) return
  remember(lookedAgain, cluster, now)
  const until = now + SHORTEST_TRY_MS
  const found = await (closed
    ? findQuietly(cluster, caller, until)
    : findLocation(cluster, caller, until))
  if (found instanceof EtcdError && found.code === Code.NotFound) forgetLocation(cluster, location)
}

/**
 * The members that a call may go to. A name that this isolate does not know may belong to a member
 * that was added since.
 */
export async function askableMembers(
  location: ClusterLocation,
  member: string | null,
  caller: Caller,
  alone: boolean,
): Promise<readonly MemberAddress[]> {
  const addresses = askable(presentMembers(location), member, alone)
  if (addresses.length > 0 || member === null) return addresses
  await refresh(location, presentMembers(location), caller)
  return askable(presentMembers(location), member, alone)
}

/** Whether this isolate now knows more of the cluster's members than `version`. */
async function refreshIfOlder(
  location: ClusterLocation,
  version: number,
  caller: Caller,
): Promise<boolean> {
  if (knownVersion(location.key) === version)
    await refresh(location, presentMembers(location), caller)
  return knownVersion(location.key) > version
}

/**
 * Whether the cluster may be somewhere else by now: its members were never created, or it was
 * deleted.
 */
export function hasMoved(cluster: string, deleted: boolean, notCreated: boolean): boolean {
  return deleted || (notCreated && cluster !== DEFAULT_CLUSTER)
}
