/**
 * Sequence numbers for proposals that are forwarded to the leader. The leader drops a proposal that
 * arrives after a later one or belongs to another term, so a delayed first attempt can never be
 * appended after its own retry.
 */
import { ELECTION_TICKS } from '../../limits.ts'
import { EntryType, type Message, MessageType } from '../../raft/index.ts'
import {
  type BootId,
  type LogIndex,
  logIndex,
  type MemberId,
  type Term,
  term,
} from '../../types.ts'
import { raftMessage } from '../storage/peer-codec.ts'

/** The term, boot ID and sequence number, 8 bytes each. */
const CONTEXT_BYTES = 24

/** Assigns sequence numbers to outgoing proposals and checks them on incoming ones. */
export class Forwards {
  readonly #boot: BootId
  #sequence = 0n
  /**
   * The last sequence number accepted from each sender's incarnation. Older proposals are dropped.
   */
  readonly #last = new Map<MemberId, { boot: bigint; sequence: bigint }>()
  /**
   * When each member last forwarded a write or read, in ticks. A member that did so recently may
   * have clients waiting.
   */
  readonly #requestedAt = new Map<MemberId, number>()

  constructor(boot: BootId) {
    this.#boot = boot
  }

  buildProposal(from: MemberId, to: MemberId, at: Term, data: readonly Uint8Array[]): Message {
    return this.#build(from, to, at, EntryType.Normal, data)
  }

  /**
   * Builds the message for a membership change, which is never batched. Its `index` carries
   * `PendingChange.since`.
   */
  buildConfChange(
    from: MemberId,
    to: MemberId,
    at: Term,
    data: Uint8Array,
    since: LogIndex,
  ): Message {
    return { ...this.#build(from, to, at, EntryType.ConfChange, [data]), index: since }
  }

  #build(
    from: MemberId,
    to: MemberId,
    at: Term,
    type: EntryType,
    data: readonly Uint8Array[],
  ): Message {
    const context = new Uint8Array(CONTEXT_BYTES)
    const view = new DataView(context.buffer)
    view.setBigUint64(0, BigInt(at))
    view.setBigUint64(8, this.#boot)
    view.setBigUint64(16, ++this.#sequence)
    const entries = data.map((d) => ({ term: term(0), index: logIndex(0), type, data: d }))
    return raftMessage({ type: MessageType.Prop, to, from, entries, context })
  }

  /**
   * Reports whether this member, as leader or candidate in term `at`, may accept a proposal. If it
   * may, the sequence number is recorded so that duplicates and older proposals are rejected from
   * then on.
   */
  accept(m: Message, at: Term): boolean {
    if (m.context.length !== CONTEXT_BYTES) return false
    const view = new DataView(m.context.buffer, m.context.byteOffset, CONTEXT_BYTES)
    if (view.getBigUint64(0) !== BigInt(at)) return false
    const boot = view.getBigUint64(8)
    const sequence = view.getBigUint64(16)
    const last = this.#last.get(m.from)
    if (last !== undefined && last.boot === boot && sequence <= last.sequence) return false
    this.#last.set(m.from, { boot, sequence })
    return true
  }

  onRequest(from: MemberId, tick: number): void {
    this.#requestedAt.set(from, tick)
  }

  /** Reports whether clients may be waiting on the member `id`. */
  hasWaitingClients(id: MemberId, tick: number): boolean {
    return tick - (this.#requestedAt.get(id) ?? -ELECTION_TICKS) < ELECTION_TICKS
  }
}
