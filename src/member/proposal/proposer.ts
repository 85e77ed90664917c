/**
 * Moves pending writes and membership changes into the log. A leader appends them, a follower
 * forwards them to the leader, and a new leader appends them after the first entry of its term.
 */
import {
  FORWARD_BYTES,
  GROUP_COMMIT_MS,
  MAX_UNCOMMITTED_BYTES,
  PROPOSAL_TIMEOUT_MS,
  REPROPOSE_TICKS,
  REQUEST_WINDOW_ENTRIES,
} from '../../limits.ts'
import type { Store } from '../../mvcc/index.ts'
import type { Ports, Timer } from '../../ports.ts'
import { quorate } from '../../proto/generated/member.js'
import type { Raft } from '../../raft/index.ts'
import { Role } from '../../raft/index.ts'
import { type LogIndex, type MemberId, NO_MEMBER, type Term } from '../../types.ts'
import { type Applier, encodeFinish } from '../apply/applier.ts'
import type { Flags } from '../apply/flags.ts'
import type { Forwards } from '../peer/forwards.ts'
import type { Peers } from '../peer/peers.ts'
import { decodeWrite } from '../storage/log-entry.ts'
import type { SqlLog } from '../storage/sql-log.ts'
import { ApplyShare, type ApplyShareHost } from './apply-share.ts'
import { internalWrite, type PendingWrites, type ProposedEntry } from './pending-writes.ts'

/** The parts of the engine that the proposer needs. */
export interface ProposerHost extends ApplyShareHost {
  readonly identity: { readonly id: MemberId; readonly clusterName: string }
  readonly store: Store
  readonly log: Pick<SqlLog, 'mayPropose' | 'lastIndex'>
  readonly raft: Pick<Raft, 'propose'>
  readonly peers: Pick<Peers, 'send'>
  readonly writes: PendingWrites
  readonly changes: { propose(): void }
  readonly flags: Pick<Flags, 'format'>
  readonly leader: MemberId
  /** The member that writes are forwarded to, or NO_MEMBER. */
  readonly forwardTarget: MemberId
  readonly role: Role
  readonly term: Term
  readonly commit: LogIndex
  readonly isLearner: boolean
  turn(fn: () => void): void
}

/**
 * Proposes pending work. It tracks what has already been sent in order to avoid needless
 * duplicates.
 */
export class Proposer {
  readonly #host: ProposerHost
  readonly #applier: Applier
  readonly #forwards: Forwards
  readonly #ports: Ports
  #share: ApplyShare
  /** When this leader last appended writes, or null if the next group need not wait for those. */
  #appendedAt: number | null = null
  /** Set while a group is held. */
  #groupTimer: Timer | null = null
  /**
   * Set if all pending writes were sent to a candidate before it was confirmed as the leader.
   * Records that candidate and its term.
   */
  #sentAhead: { readonly to: MemberId; readonly term: Term } | null = null
  /** Writes forwarded by the members that voted for this one in `term`. */
  #buffered: { readonly term: Term; bytes: number; readonly data: Uint8Array[] } | null = null
  /** The last finish marker that this member proposed. */
  #lastFinish: { index: LogIndex; term: Term; tick: number } | null = null

  constructor(host: ProposerHost, applier: Applier, forwards: Forwards, ports: Ports) {
    this.#host = host
    this.#applier = applier
    this.#forwards = forwards
    this.#ports = ports
    this.#share = new ApplyShare(host, ports)
  }

  /**
   * Buffers a voter's writes until this candidate is elected. Any that exceed the buffer are
   * dropped, and the voter proposes them again.
   */
  buffer(data: readonly Uint8Array[]): void {
    const { term } = this.#host
    if (this.#buffered?.term !== term) this.#buffered = { term, bytes: 0, data: [] }
    for (const entry of data) {
      if (this.#buffered.bytes + entry.length > FORWARD_BYTES) return
      this.#buffered.bytes += entry.length
      this.#buffered.data.push(entry)
    }
  }

  get heldBytes(): number {
    return this.#buffered?.bytes ?? 0
  }

  /** Returns the local and buffered writes to append after the first entry of the new term. */
  onElected(): readonly Uint8Array[] {
    const { writes, log, identity, term } = this.#host
    const buffered = this.#buffered?.term === term ? this.#buffered.data : []
    this.#buffered = null
    // A term that began and ended within one turn was never reported. If its writes were appended
    // now, they could follow their own retries.
    this.stop()
    writes.proposeAgain()
    this.#sentAhead = { to: identity.id, term }
    if (!log.mayPropose) return []
    this.#share.admit(
      this.#collect(MAX_UNCOMMITTED_BYTES).concat(buffered.map((data) => ({ data }))),
    )
    return this.#share.take()
  }

  /** Accepts a follower's writes as the leader. `propose` appends them with the local ones. */
  onForwarded(entries: readonly ProposedEntry[]): void {
    this.#share.admit(entries)
  }

  /** Called once everything that was proposed has been written to the log. */
  onAppended(): void {
    this.#share.onAppended(this.#host.log.lastIndex())
  }

  /** Drops the entries that this member held back while it was the leader. */
  stop(): void {
    this.#clearGroupTimer()
    this.#share.stop()
    this.#share = new ApplyShare(this.#host, this.#ports)
  }

  /**
   * Handles a new leader. Writes that were sent to any other member may be lost, and are resent.
   */
  onLeaderKnown(): void {
    const { leader, term, writes } = this.#host
    if (this.#sentAhead?.to !== leader || this.#sentAhead.term !== term) writes.proposeAgain()
    this.#sentAhead = null
  }

  /** Proposes pending membership changes and writes, and the finish marker of a long entry. */
  propose(): void {
    this.#proposePending()
    this.#proposeFinish()
  }

  #proposePending(): void {
    const { changes, writes, leader, forwardTarget } = this.#host
    changes.propose()
    const { role, log } = this.#host
    if (role === Role.Leader) {
      if (log.mayPropose)
        this.#append(writes.unproposed ? this.#collect(MAX_UNCOMMITTED_BYTES) : [])
      return
    }
    if (!writes.unproposed || forwardTarget === NO_MEMBER) return
    const { identity, term, peers } = this.#host
    if (leader === NO_MEMBER) this.#sentAhead = { to: forwardTarget, term }
    while (writes.unproposed) {
      const data = this.#collect(FORWARD_BYTES).map((entry) => entry.data)
      if (data.length === 0) return
      peers.send(this.#forwards.buildProposal(identity.id, forwardTarget, term, data))
    }
  }

  #append(entries: readonly ProposedEntry[]): void {
    this.#share.admit(entries)
    if (!this.#share.hasAdmitted || this.#holdGroup()) return
    this.#clearGroupTimer()
    this.#appendedAt = this.#ports.clock.now()
    this.#host.raft.propose(this.#share.take())
  }

  /**
   * Group commit: while the last append is recent and uncommitted, later writes wait, so that they
   * share one log row and one commit at each member. Returns whether they wait.
   */
  #holdGroup(): boolean {
    if (this.#appendedAt === null || this.#host.commit >= this.#host.log.lastIndex()) return false
    const { clock } = this.#ports
    const age = Math.abs(clock.now() - this.#appendedAt)
    if (age >= GROUP_COMMIT_MS || !this.#share.hold()) return false
    this.#groupTimer ??= clock.setTimer(GROUP_COMMIT_MS - age, () => {
      this.#groupTimer = null
      this.#appendedAt = null
      this.#host.turn(() => {})
    })
    return true
  }

  #clearGroupTimer(): void {
    if (this.#groupTimer !== null) this.#ports.clock.clearTimer(this.#groupTimer)
    this.#groupTimer = null
  }

  #collect(maxBytes: number): ProposedEntry[] {
    const { writes, ticks, flags, store } = this.#host
    return writes.collect(ticks, maxBytes, flags.format, store.appliedIndex)
  }

  /** Proposes the finish marker of a completed long entry. See apply/applier.ts. */
  #proposeFinish(): void {
    const long = this.#applier.awaitingFinish
    if (long === null) return
    const { role, term, ticks, raft } = this.#host
    if (role !== Role.Leader) return
    const last = this.#lastFinish
    if (last?.index === long && last.term === term && ticks - last.tick < REPROPOSE_TICKS) return
    this.#lastFinish = { index: long, term, tick: ticks }
    raft.propose([encodeFinish(long)])
  }

  /**
   * Proposes a token renewal. This is best effort: if it is lost, the token's next use proposes it
   * again.
   */
  proposeTokenUse(index: LogIndex, now: number, expires: number): void {
    const { isLearner, store, writes } = this.#host
    if (isLearner || store.restoring || writes.size >= REQUEST_WINDOW_ENTRIES / 2) return
    const body = quorate.member.AuthTokenUse.encode({ index, now, expires }).finish()
    const method = quorate.member.Method.AUTH_TOKEN_USE
    const request = decodeWrite(method, body)
    const deadline = now + PROPOSAL_TIMEOUT_MS
    writes.addInternal(internalWrite(this.#ports.random, { method, body, request, deadline }))
  }
}
