/**
 * How the writes and changes that wait at a member come into the log. A leader appends them,
 * another member sends them to the leader, and a new leader appends them after the first entry of
 * its term.
 */
import {
  FORWARD_BYTES,
  MAX_UNCOMMITTED_BYTES,
  PROPOSAL_TIMEOUT_MS,
  REPROPOSE_TICKS,
  REQUEST_WINDOW_ENTRIES,
} from '../../limits.ts'
import type { Store } from '../../mvcc/index.ts'
import type { Random } from '../../ports.ts'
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
import { ownWrite, type PendingWrites } from './pending-writes.ts'

/** What it needs of the member it is part of. */
export interface ProposalsHost {
  readonly identity: { readonly id: MemberId }
  readonly store: Pick<Store, 'restoring' | 'appliedIndex'>
  readonly log: Pick<SqlLog, 'mayPropose'>
  readonly raft: Pick<Raft, 'propose'>
  readonly peers: Pick<Peers, 'send'>
  readonly writes: PendingWrites
  readonly changes: { propose(): void }
  readonly flags: Pick<Flags, 'format'>
  readonly leader: MemberId
  /** Whom writes are sent to; NO_MEMBER: nobody. */
  readonly addressee: MemberId
  readonly role: Role
  readonly term: Term
  readonly ticks: number
  readonly isLearner: boolean
}

/**
 * Guards what was proposed here last beside callers' writes, so that nothing is proposed twice
 * without need.
 */
export class Proposer {
  readonly #host: ProposalsHost
  readonly #applier: Applier
  readonly #forwards: Forwards
  readonly #random: Random
  /** Who was sent all that waits here before it was known to lead, and its term; null: nobody. */
  #sentAhead: { readonly to: MemberId; readonly term: Term } | null = null
  /** What others sent to this member because they gave it their votes in `term`. */
  #kept: { readonly term: Term; bytes: number; readonly data: Uint8Array[] } | null = null
  /** The last finish proposed here; null: none was. */
  #finishing: { index: LogIndex; term: Term; tick: number } | null = null

  constructor(host: ProposalsHost, applier: Applier, forwards: Forwards, random: Random) {
    this.#host = host
    this.#applier = applier
    this.#forwards = forwards
    this.#random = random
  }

  /**
   * Keeps the writes of a member that voted for this candidate, until it is elected. The voter
   * proposes those that do not fit again.
   */
  keep(data: readonly Uint8Array[]): void {
    const { term } = this.#host
    if (this.#kept?.term !== term) this.#kept = { term, bytes: 0, data: [] }
    for (const entry of data) {
      if (this.#kept.bytes + entry.length > FORWARD_BYTES) return
      this.#kept.bytes += entry.length
      this.#kept.data.push(entry)
    }
  }

  get heldBytes(): number {
    return this.#kept?.bytes ?? 0
  }

  /**
   * The writes that wait here, and those that came with votes: they go into the log after the first
   * entry of the new term.
   */
  onElected(): readonly Uint8Array[] {
    const { writes, log, identity, term } = this.#host
    const kept = this.#kept?.term === term ? this.#kept.data : []
    this.#kept = null
    writes.proposeAgain()
    this.#sentAhead = { to: identity.id, term }
    if (!log.mayPropose) return []
    return this.#collect(MAX_UNCOMMITTED_BYTES).concat(kept)
  }

  /** Another leader is known: what was on its way to the former leader may be lost. */
  onLeaderKnown(): void {
    const { leader, term, writes } = this.#host
    if (this.#sentAhead?.to !== leader || this.#sentAhead.term !== term) writes.proposeAgain()
    this.#sentAhead = null
  }

  /** Proposes the changes and writes that wait, and the finish of a long entry. */
  propose(): void {
    this.#write()
    this.#finish()
  }

  #write(): void {
    const { changes, writes, leader, addressee } = this.#host
    changes.propose()
    if (!writes.unproposed || addressee === NO_MEMBER) return
    const { role, log, raft } = this.#host
    if (role === Role.Leader) {
      if (!log.mayPropose) return
      const entries = this.#collect(MAX_UNCOMMITTED_BYTES)
      if (entries.length > 0) raft.propose(entries)
      return
    }
    const { identity, term, peers } = this.#host
    if (leader === NO_MEMBER) this.#sentAhead = { to: addressee, term }
    while (writes.unproposed) {
      const data = this.#collect(FORWARD_BYTES)
      if (data.length === 0) return
      peers.send(this.#forwards.buildProposal(identity.id, addressee, term, data))
    }
  }

  #collect(maxBytes: number): Uint8Array[] {
    const { writes, ticks, flags, store } = this.#host
    return writes.collect(ticks, maxBytes, flags.format, store.appliedIndex)
  }

  /** A long entry whose slices are done here may show everywhere: see member/apply/applier.ts. */
  #finish(): void {
    const long = this.#applier.awaitingFinish
    if (long === null) return
    const { role, term, ticks, raft } = this.#host
    if (role !== Role.Leader) return
    const last = this.#finishing
    if (last?.index === long && last.term === term && ticks - last.tick < REPROPOSE_TICKS) return
    this.#finishing = { index: long, term, tick: ticks }
    raft.propose([encodeFinish(long)])
  }

  /**
   * Proposes the use of a token, so that the token lives on. No caller waits for that: if nothing
   * comes of it, the next use proposes it again.
   */
  proposeTokenUse(index: LogIndex, now: number, expires: number): void {
    const { isLearner, store, writes } = this.#host
    if (isLearner || store.restoring || writes.size >= REQUEST_WINDOW_ENTRIES / 2) return
    const body = quorate.member.AuthTokenUse.encode({ index, now, expires }).finish()
    const method = quorate.member.Method.AUTH_TOKEN_USE
    const request = decodeWrite(method, body)
    const deadline = now + PROPOSAL_TIMEOUT_MS
    writes.addOwn(ownWrite(this.#random, { method, body, request, deadline }))
  }
}
