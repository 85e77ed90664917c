/**
 * Sends a call to a single member. This module also tracks member health, and the leader and
 * membership of each cluster, to decide which member to try first.
 */
import { ANONYMOUS_ACCOUNT, accountKey } from '../../base/accounts.ts'
import { EDGE_ORIGIN } from '../../cluster/names.ts'
import { isolateMemory } from '../../durable/memory.ts'
import { memberStub, unusableJurisdiction } from '../../durable/stub.ts'
import { Code } from '../../errors/index.ts'
import { accountForMethod } from '../../etcd/call-account.ts'
import type { Lane } from '../../etcd/methods.ts'
import { MAX_ROUTING_CACHE_ENTRIES, PRELOAD_AFTER_MS } from '../../limits.ts'
import type { Account, Memory } from '../../ports.ts'
import { quorate } from '../../proto/generated/member.js'
import {
  type BatchSender,
  type Call,
  CallBatcher,
  type SendOutcome,
} from '../transport/call-batcher.ts'
import { fetchDeferred } from '../transport/continuation.ts'
import { countLimited, type EdgeCounts, takeCounts } from '../transport/edge-counts.ts'
import { isServedLocally, laneOf, needsQuorum } from '../transport/lanes.ts'
import type { RoutingScope } from './caller.ts'
import { CircuitBreaker } from './circuit-breaker.ts'
import {
  type ClusterLocation,
  configuredReplicas,
  rememberDefaultGeneration,
} from './cluster-locations.ts'
import { knownMembers, knownVersion, learnMembers, type MemberAddress } from './member-addresses.ts'
import { distance, type Point } from './proximity.ts'
import { remember } from './remember.ts'
import { refillRetries } from './retry-budget.ts'

const { Method } = quorate.member

/** The minimum time to wait for an unresponsive member before failing over, in milliseconds. */
export const MIN_ATTEMPT_MS = 2000

/** Leaves two of a request's six connections for the call itself and for a failover. */
const MAX_PRELOADS = 4

/**
 * One batcher per object, lane and account. An account's slow or numerous calls thus never delay
 * those of another.
 */
const batchers = new Map<string, CallBatcher>()
/** The last known leader of each cluster. */
const leaders = new Map<string, string>()
/**
 * The clock offset of each object (see `BatchSender.clockOffset`). It is assumed to be 0 until the
 * member responds.
 */
const clockOffsets = new Map<string, number>()
/** When this isolate last sent each cluster a call that needs a quorum. */
const lastQuorumCall = new Map<string, number>()
/** The clusters that have responded to this isolate. */
const contacted = new Map<string, true>()
/** Tracks failures both per object and per lane of an object. */
const breaker = new CircuitBreaker()

/**
 * Sorts members by distance. Ties go to the leader of the cluster `key`, and then keep their
 * order. Members that failed recently, in general or in `lane`, come last.
 */
export function rankMembers(
  addresses: readonly MemberAddress[],
  key: string,
  point: Point | null,
  lane: Lane | null = null,
): readonly MemberAddress[] {
  const leader = leaders.get(key)
  // Fast path for local development, where the leader is nearly always the first member.
  if (point === null && breaker.isClosed && addresses[0]?.name === leader) return addresses
  const rank = (address: MemberAddress): number[] => [
    hasFailedRecently(address, lane) ? 1 : 0,
    point ? distance(point, address.region) : 0,
    address.name === leader || address.object === leader ? 0 : 1,
  ]
  const order = addresses
    .map((address) => ({ address, rank: rank(address) }))
    .sort((a, b) => {
      for (let i = 0; i < a.rank.length; i++) {
        const [x, y] = [a.rank[i] ?? 0, b.rank[i] ?? 0]
        if (x !== y) return x - y
      }
      return 0
    })
    .map(({ address }) => address)
  if (order[0])
    for (const name of breakerKeys(order[0], lane)) breaker.tryHalfOpen(name, Date.now())
  return order
}

/** Reports whether a member's backoff is still running, in general or in `lane`. */
function hasFailedRecently(address: MemberAddress, lane: Lane | null): boolean {
  return breakerKeys(address, lane).some((name) => breaker.isOpen(name, Date.now()))
}

function breakerKeys({ object }: MemberAddress, lane: Lane | null): string[] {
  return lane === null ? [object] : [object, laneKey(object, lane)]
}

/** Makes one attempt and returns its outcome. `unbatched` sends the call in its own batch. */
export async function sendToMember(
  call: Call,
  address: MemberAddress,
  location: ClusterLocation,
  deadline: number,
  caller: RoutingScope,
  unbatched = false,
): Promise<SendOutcome> {
  const { cluster, key } = location
  const lane = laneKey(address.object, laneOf(call))
  const startedAt = Date.now()
  const unusable = unusableJurisdiction(caller.env.MEMBERS, location.jurisdiction)
  if (unusable !== null) {
    const response = unusable.fields
    return {
      kind: 'responded',
      response,
      sentAt: startedAt,
      leader: '',
      boot: 0n,
      membersVersion: 0,
    }
  }
  const sender = new RequestSender(address, cluster, caller, call)
  const isAlone = unbatched || call.method === Method.NEXT
  const batcher = isAlone ? new CallBatcher() : getBatcher(`${lane} ${accountKey(sender.account)}`)
  const first = await batcher.send(call, deadline, sender)
  const outcome =
    first.kind === 'responded' && first.response.deferred
      ? await fetchDeferred(call, first, deadline, sender)
      : first
  if (outcome.kind === 'responded') {
    caller.trace?.recordCall(
      address.name,
      outcome.sentAt - startedAt,
      Date.now() - outcome.sentAt,
      outcome.response,
    )
    refillRetries(key)
    const { successor } = outcome.response
    if (successor) rememberDefaultGeneration(caller.env, successor)
    if (outcome.leader !== '') remember(leaders, key, outcome.leader)
    // Many isolates only ever make one local read, so the membership can wait for a second call.
    const isFirstRead = !contacted.has(key) && isServedLocally(call) && !outcome.response.code
    remember(contacted, key, true)
    const isOutdated = outcome.membersVersion > knownVersion(key)
    if (isOutdated && !isFirstRead && call.method !== Method.MEMBER_ADDRESSES)
      caller.waitUntil(refreshMembers(location, [address], caller))
  } else if (outcome.kind === 'rejected' || outcome.kind === 'overloaded') countLimited(cluster)
  recordHealth(outcome, address, lane, startedAt, deadline)
  return outcome
}

/**
 * Starts the objects of `peers` in the background, if `call` needs a quorum and they may have been
 * evicted. Otherwise the member that receives the call would start them only after its own cold
 * start. An empty batch loads a member without waking it.
 */
export function preloadPeers(
  call: Call,
  peers: readonly MemberAddress[],
  { cluster, key }: ClusterLocation,
  caller: RoutingScope,
): void {
  if (peers.length === 0 || !needsQuorum(laneOf(call))) return
  const now = Date.now()
  const last = lastQuorumCall.get(key)
  remember(lastQuorumCall, key, now)
  if (last !== undefined && now - last < PRELOAD_AFTER_MS) return
  // A peer that hangs must not keep one of the request's connections.
  const signal = AbortSignal.timeout(MIN_ATTEMPT_MS)
  const preload = (peer: MemberAddress) =>
    new RequestSender(peer, cluster, caller, call).post(new Uint8Array(0), signal)
  const voters = peers.filter(({ learner }) => !learner)
  caller.waitUntil(Promise.allSettled(voters.slice(0, MAX_PRELOADS).map(preload)))
}

/** Updates the circuit breaker. A timeout is ignored if the call had little time to begin with. */
function recordHealth(
  outcome: SendOutcome,
  address: MemberAddress,
  lane: string,
  startedAt: number,
  deadline: number,
): void {
  const now = Date.now()
  const hadEnoughTime = deadline - startedAt >= MIN_ATTEMPT_MS
  if (outcome.kind === 'lost') {
    // A failure before the deadline means that the member is down for all calls. A timeout may
    // affect only this lane.
    if (now < deadline) breaker.onFailure(address.object, now)
    else if (hadEnoughTime) breaker.onFailure(lane, now)
  } else if (outcome.kind === 'overloaded') {
    breaker.onFailure(address.object, now)
  } else if (outcome.kind === 'responded') {
    if (address.learner && outcome.response.reason === 'uninitialized') {
      // A configured replica that has not been added would otherwise be tried by every read.
      breaker.onFailure(address.object, now)
      return
    }
    breaker.onSuccess(address.object)
    // A partitioned member waits for its peers until the timeout, and then reports an error.
    const isUnavailable = outcome.response.unknown || outcome.response.code === Code.Unavailable
    if (outcome.response.stale) breaker.onFailure(lane, now)
    else if (!isUnavailable) breaker.onSuccess(lane)
    else if (hadEnoughTime && now - startedAt >= MIN_ATTEMPT_MS / 2) breaker.onFailure(lane, now)
  }
}

function laneKey(object: string, lane: Lane): string {
  return `${object} ${lane}`
}

function getBatcher(key: string): CallBatcher {
  const cached = batchers.get(key)
  if (cached !== undefined) return cached
  // Keep idle batchers until the cache is full, because they store how many callers to expect in
  // the next batch.
  if (batchers.size >= MAX_ROUTING_CACHE_ENTRIES)
    for (const [other, batcher] of batchers) if (batcher.idle) batchers.delete(other)
  const created = new CallBatcher()
  batchers.set(key, created)
  return created
}

/**
 * Lets a member's batcher send batches in the context of one request. A stub belongs to a single
 * request, so each batch gets a new stub and a new HTTP request. That request contains nothing from
 * the client that the edge has not parsed.
 */
class RequestSender implements BatchSender {
  readonly memory: Memory
  readonly account: Account
  readonly #address: MemberAddress
  readonly #cluster: string
  readonly #caller: RoutingScope
  readonly #allCounts: boolean
  /** When to abort a request, in milliseconds, or null for never. */
  readonly #abortAfterMs: number | null

  constructor(address: MemberAddress, cluster: string, caller: RoutingScope, call: Call) {
    this.memory = caller.memory ?? isolateMemory(caller.env)
    this.account = accountForMethod(caller.account ?? ANONYMOUS_ACCOUNT, call.method)
    this.#address = address
    this.#cluster = cluster
    this.#caller = caller
    this.#allCounts = call.method === Method.METRICS
    // Polls ignore the circuit breaker, so a member that hangs would take every connection.
    this.#abortAfterMs =
      call.method === Method.SETTLE_POLL ? (call.timeoutMs ?? 0) + MIN_ATTEMPT_MS : null
  }

  get signal() {
    return this.#caller.signal
  }

  get timers() {
    return this.#caller.timers
  }

  get clockOffset(): number {
    return clockOffsets.get(this.#address.object) ?? 0
  }

  set clockOffset(ms: number) {
    remember(clockOffsets, this.#address.object, ms)
  }

  counts(now: number): EdgeCounts | null {
    return takeCounts(this.#cluster, now, this.#allCounts)
  }

  waitUntil(promise: Promise<unknown>): void {
    this.#caller.waitUntil(promise)
  }

  async post(body: Uint8Array<ArrayBuffer>, signal?: AbortSignal): Promise<Uint8Array> {
    const { object } = this.#address
    const { MEMBERS } = this.#caller.env
    this.#caller.subrequests?.add()
    if (this.#abortAfterMs !== null) signal ??= AbortSignal.timeout(this.#abortAfterMs)
    const response = await memberStub(MEMBERS, this.#address).fetch(`${EDGE_ORIGIN}/${object}`, {
      method: 'POST',
      body,
      ...(signal && { signal }),
    })
    if (response.status !== 200) {
      await response.body?.cancel()
      throw new Error(`member ${object} responded with HTTP status ${response.status}`)
    }
    return new Uint8Array(await response.arrayBuffer())
  }
}

/** Returns the cached membership, or the initial members if there is none. */
export function currentMembers({ key, initialMembers }: ClusterLocation): readonly MemberAddress[] {
  return knownMembers(key) ?? initialMembers
}

/** Like `currentMembers`, but adds the configured read replicas until the membership is known. */
export function likelyMembers(
  location: ClusterLocation,
  { env }: RoutingScope,
): readonly MemberAddress[] {
  return (
    knownMembers(location.key) ?? [...location.initialMembers, ...configuredReplicas(location, env)]
  )
}

/** Fetches the membership from the first of `addresses` that responds. */
export async function refreshMembers(
  location: ClusterLocation,
  addresses: readonly MemberAddress[],
  caller: RoutingScope,
): Promise<void> {
  const call: Call = { method: Method.MEMBER_ADDRESSES, timeoutMs: MIN_ATTEMPT_MS }
  for (const address of addresses) {
    const outcome = await sendToMember(call, address, location, Date.now() + MIN_ATTEMPT_MS, caller)
    if (outcome.kind !== 'responded' || outcome.response.code) continue
    learnMembers(location.key, outcome.response.body ?? new Uint8Array(0))
    return
  }
}

/** Marks a member as unreachable, so that it is tried last for a while. */
export function markDown(address: MemberAddress): void {
  breaker.onFailure(address.object, Date.now())
}
