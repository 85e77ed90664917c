/**
 * Polls every member of a cluster until all of them have reached a SettleGoal. No call fails over,
 * because each member can vouch only for itself. See docs/internals/settle.md.
 *
 * The isolate's cached membership only decides whom to ask first. Who counts is decided by a member
 * that has reached the goal, because its membership is at least as new as the write.
 */
import { EMPTY } from '../../base/bytes.ts'
import { MAX_MEMBERS, RETRY_AFTER_MS } from '../../limits.ts'
import { quorate } from '../../proto/generated/member.js'
import { toNumber, toU64 } from '../../proto/int64.ts'
import type { Call, CallResponse } from '../transport/call-batcher.ts'
import { pause, withJitter } from '../transport/pause.ts'
import type { RoutingScope } from './caller.ts'
import type { ClusterLocation } from './cluster-locations.ts'
import { backoffMs } from './failover.ts'
import type { MemberAddress } from './member-addresses.ts'
import { currentMembers, sendToMember } from './member-call.ts'
import { pointOf } from './own-location.ts'
import { distance } from './proximity.ts'

const { Method, SettleGoal, SettleStatus } = quorate.member
type SettleStatus = quorate.member.SettleStatus
type Member = quorate.member.IMember

/**
 * How long a member may hold a poll, in milliseconds. A request has only six connections, so
 * members that lag must not keep the others waiting for long.
 */
const POLL_MS = 1000

export class SettlePoll {
  readonly #call: Call
  readonly #location: ClusterLocation
  readonly #caller: RoutingScope
  readonly #callerSignal: AbortSignal | undefined
  readonly #controller = new AbortController()
  readonly #ended = Promise.withResolvers<void>()
  /** In milliseconds since the epoch, or null until the poll has started. */
  #deadline: number | null = null
  #timer: ReturnType<typeof setTimeout> | null = null
  /** The most advanced status of any member. */
  #best: SettleStatus | null = null
  /**
   * The members that can no longer serve an earlier state, as they identified themselves. The
   * object name is not enough, because another self-hosted member may have taken over an address.
   */
  readonly #confirmed = new Set<string>()
  /** The objects that are being polled. */
  readonly #polling = new Set<string>()
  /** The objects that have sent a confirmation. */
  readonly #done = new Set<string>()

  /** `call` is the caller's SETTLE call. Members use its credentials only to charge memory. */
  constructor(call: Call, location: ClusterLocation, caller: RoutingScope) {
    this.#call = { ...call, method: Method.SETTLE_POLL, authRequired: false, requireLeader: false }
    this.#location = location
    this.#callerSignal = caller.signal
    this.#caller = { ...caller, signal: this.#controller.signal }
  }

  /** Starts polling the members that this isolate knows. Later calls have no effect. */
  start(): void {
    if (this.#deadline !== null) return
    const { timeoutMs } = SettleGoal.decode(this.#call.body ?? EMPTY)
    this.#deadline = Date.now() + timeoutMs
    this.#timer = setTimeout(this.stop, timeoutMs)
    if (this.#callerSignal?.aborted) this.stop()
    else this.#callerSignal?.addEventListener('abort', this.stop)
    this.#pollAll(currentMembers(this.#location))
  }

  readonly stop = (): void => {
    if (this.#timer !== null) clearTimeout(this.#timer)
    this.#callerSignal?.removeEventListener('abort', this.stop)
    this.#controller.abort()
    this.#ended.resolve()
  }

  /**
   * Waits until every member has confirmed or the goal's timeout has passed. `admitted` is the
   * successful response to SETTLE. Returns the most advanced status, with `confirmed` filled in.
   */
  async finish(admitted: CallResponse): Promise<CallResponse> {
    this.start()
    const first = SettleStatus.decode(admitted.body ?? EMPTY)
    this.#onStatus(first)
    await this.#ended.promise
    const best = this.#best ?? first
    const confirmed = [...best.members, ...best.departing]
      .filter((member) => this.#isConfirmed(best, member))
      .map(({ id }) => id ?? 0)
    return { body: SettleStatus.encode({ ...best, confirmed }).finish() }
  }

  #onStatus(status: SettleStatus): void {
    if (status.reached || status.removed) this.#confirmed.add(memberKey(status, status.member))
    if (!status.removed && (this.#best === null || isAhead(status, this.#best))) this.#best = status
    if (this.#missing()?.length === 0) this.stop()
    // Polling a departing member is only a shortcut, because the leader notifies all of them.
    else this.#pollAll([...status.members, ...status.departing.slice(-MAX_MEMBERS)].map(toAddress))
  }

  #isConfirmed(best: SettleStatus, { id }: Member): boolean {
    return this.#confirmed.has(memberKey(best, id))
  }

  /** Returns the members that have yet to confirm, or null while no member has reached the goal. */
  #missing(): readonly Member[] | null {
    const best = this.#best
    if (!best?.reached) return null
    return [...best.members, ...best.departing].filter((m) => !this.#isConfirmed(best, m))
  }

  #isNeeded(object: string): boolean {
    if (this.#controller.signal.aborted) return false
    return this.#missing()?.some((m) => m.object === object) ?? !this.#done.has(object)
  }

  /** Starts with the farthest member, so that only nearby ones have to wait for a connection. */
  #pollAll(addresses: readonly MemberAddress[]): void {
    const point = pointOf(this.#caller)
    const order =
      point === null
        ? addresses
        : addresses.toSorted((a, b) => distance(point, b.region) - distance(point, a.region) || 0)
    for (const address of order) {
      const { object } = address
      if (this.#polling.has(object) || !this.#isNeeded(object)) continue
      this.#polling.add(object)
      // It rejects if the poll stops during a pause. Any other failure leaves the member missing.
      this.#poll(address).catch(() => {})
    }
  }

  async #poll(address: MemberAddress): Promise<void> {
    const { object } = address
    const deadline = this.#deadline ?? 0
    for (let attempts = 1; this.#isNeeded(object); attempts++) {
      const sentAt = Date.now()
      const call = { ...this.#call, timeoutMs: Math.max(1, Math.min(POLL_MS, deadline - sentAt)) }
      const outcome = await sendToMember(call, address, this.#location, deadline, this.#caller)
      if (outcome.kind === 'responded' && !outcome.response.code) {
        const status = SettleStatus.decode(outcome.response.body ?? EMPTY)
        if (status.reached || status.removed) this.#done.add(object)
        this.#onStatus(status)
      }
      if (!this.#isNeeded(object)) break
      // A member that has held the poll is asked again at once.
      const backoff = withJitter(Math.min(backoffMs(attempts), POLL_MS / 2)) - (Date.now() - sentAt)
      const delayMs = outcome.kind === 'overloaded' ? RETRY_AFTER_MS : backoff
      if (delayMs > 0) await pause(delayMs, this.#controller.signal)
    }
    this.#polling.delete(object)
  }
}

function memberKey({ cluster }: SettleStatus, id: Member['id']): string {
  return `${toU64(cluster)} ${toU64(id)}`
}

/** A recovered cluster is ahead of the members that it left behind, whatever their progress. */
function isAhead(a: SettleStatus, b: SettleStatus): boolean {
  const difference =
    toNumber(a.generation) - toNumber(b.generation) ||
    Number(a.reached) - Number(b.reached) ||
    toNumber(a.index) - toNumber(b.index)
  return difference > 0
}

function toAddress({ name, object, region }: Member): MemberAddress {
  const location = { name: name ?? '', object: object ?? '', region: region ?? '' }
  return { ...location, learner: false, joining: false }
}
