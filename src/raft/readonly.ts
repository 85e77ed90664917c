import { invariant } from '../base/invariant.ts'
import type { LogIndex, MemberId } from '../types.ts'
import { jointCommitted } from './quorum.ts'
import type { ConfState, Message } from './types.ts'

interface PendingReadIndex {
  readonly request: Message
  readonly index: LogIndex
}

/**
 * The ReadIndex requests that are waiting for the leader to confirm its leadership (thesis §6.4).
 *
 * Requests are numbered in order of arrival, and each heartbeat carries the latest number. A quorum
 * of responses proves that this node was still the leader after every request up to that number
 * arrived, so one round confirms all pending reads.
 *
 * The heartbeat's nonce is the boot nonce followed by that number, which never decreases within an
 * incarnation. If the callers' contexts were used instead, a delayed response to a first attempt
 * could confirm a retry that arrived after the leader was deposed (etcd #20418, etcd-io/raft#397).
 * Restarting the numbers in each term or incarnation would be safe, because responses carry a term
 * and no node leads the same term in two incarnations. Not restarting them is a second line of
 * defense.
 */
export class ReadOnly {
  readonly #boot: Uint8Array
  readonly #acks = new Map<MemberId, number>()
  #pending: PendingReadIndex[] = []
  #confirmed = 0
  readonly #acked = (id: MemberId): number | undefined => this.#acks.get(id)

  constructor(bootNonce: Uint8Array) {
    this.#boot = bootNonce
  }

  /** Drops all pending reads on a change of term or role. Their numbers are not reused. */
  reset(): void {
    this.#confirmed += this.#pending.length
    this.#pending = []
    this.#acks.clear()
  }

  /** Queues a request. `index` is the read index at the time it arrived. */
  add(request: Message, index: LogIndex): void {
    this.#pending.push({ request, index })
  }

  /** Returns the heartbeat nonce that covers all pending reads, or null if there are none. */
  nonce(): Uint8Array | null {
    if (this.#pending.length === 0) return null
    const out = new Uint8Array(this.#boot.length + 8)
    out.set(this.#boot)
    new DataView(out.buffer).setFloat64(
      this.#boot.length,
      this.#confirmed + this.#pending.length,
      true,
    )
    return out
  }

  /**
   * Records the nonce in a heartbeat response. Nonces from other incarnations and malformed ones
   * are ignored.
   */
  ack(from: MemberId, nonce: Uint8Array): void {
    const n = this.#boot.length
    if (nonce.length !== n + 8) return
    for (let i = 0; i < n; i++) if (nonce[i] !== this.#boot[i]) return
    const number = new DataView(nonce.buffer, nonce.byteOffset, nonce.byteLength).getFloat64(
      n,
      true,
    )
    invariant(
      number <= this.#confirmed + this.#pending.length,
      'no read is confirmed before it is requested',
      number,
    )
    if (number > (this.#acks.get(from) ?? 0)) this.#acks.set(from, number)
  }

  /** Records the leader's own acknowledgment of all pending reads. */
  ackSelf(id: MemberId): void {
    this.#acks.set(id, this.#confirmed + this.#pending.length)
  }

  /** Removes and returns the reads that a quorum of `conf` has confirmed. */
  advance(conf: ConfState): PendingReadIndex[] {
    const upTo = jointCommitted(conf.voters, conf.votersOutgoing, this.#acked)
    if (!Number.isFinite(upTo) || upTo <= this.#confirmed) return []
    const done = this.#pending.splice(0, upTo - this.#confirmed)
    this.#confirmed = upTo
    return done
  }
}
