/** The leader's handling of lease requests forwarded by followers. */
import { MAX_WAITING_CALLS } from '../../limits.ts'
import type { quorate } from '../../proto/generated/member.js'
import { fromU64, toNumber, toU64 } from '../../proto/int64.ts'
import { leaseId, type MemberId } from '../../types.ts'
import type { LeaseRequest, LeaseResponse } from './requests.ts'

/** A request and its sender. `from` is null if it originated on this member. */
export interface ReceivedLeaseRequest extends LeaseRequest {
  readonly from: MemberId | null
  readonly boot: bigint
}

/**
 * The requests from one incarnation of a peer, and their responses. The responses are not delivered
 * to any other incarnation.
 */
interface PeerRequests {
  readonly boot: bigint
  readonly pending: Set<number>
  responses: quorate.member.ILeaseResponse[]
}

/** Tracks the peers' pending requests and the responses that have not been sent yet. */
export class LeaseResponses {
  readonly #peers = new Map<MemberId, PeerRequests>()

  /**
   * Returns the new requests in `list`. It skips retries of requests that are still pending, and
   * requests that exceed the per-member limit.
   */
  onRequests(
    from: MemberId,
    boot: bigint,
    list: readonly quorate.member.ILeaseRequest[],
  ): ReceivedLeaseRequest[] {
    let incarnation = this.#peers.get(from)
    if (incarnation?.boot !== boot) {
      incarnation = { boot, pending: new Set(), responses: [] }
      this.#peers.set(from, incarnation)
    }
    const requests: ReceivedLeaseRequest[] = []
    for (const r of list) {
      const sequence = toNumber(r.sequence)
      if (incarnation.pending.has(sequence) || incarnation.pending.size >= MAX_WAITING_CALLS)
        continue
      incarnation.pending.add(sequence)
      requests.push({
        sequence,
        id: leaseId(BigInt.asIntN(64, toU64(r.id))),
        renew: r.renew ?? false,
        from,
        boot,
      })
    }
    return requests
  }

  /** Drops a request without responding. The peer will retry. */
  drop(from: MemberId, { boot, sequence }: ReceivedLeaseRequest): void {
    const incarnation = this.#peers.get(from)
    if (incarnation?.boot === boot) incarnation.pending.delete(sequence)
  }

  /** Queues a response. Returns false if the peer has restarted since it sent the request. */
  add(from: MemberId, { boot, sequence }: ReceivedLeaseRequest, response: LeaseResponse): boolean {
    const incarnation = this.#peers.get(from)
    if (incarnation?.boot !== boot) return false
    incarnation.pending.delete(sequence)
    incarnation.responses.push({ sequence, ...response })
    return true
  }

  /** Removes and returns the queued responses for a member, or null if there are none. */
  take(to: MemberId): quorate.member.ILeaseMessage | null {
    const incarnation = this.#peers.get(to)
    if (incarnation === undefined || incarnation.responses.length === 0) return null
    const { responses } = incarnation
    incarnation.responses = []
    return { toBoot: fromU64(incarnation.boot), responses }
  }
}
