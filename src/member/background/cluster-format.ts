/**
 * Negotiates the cluster _format_, which determines what entries and messages may contain.
 *
 * During a deployment, members run different versions for seconds to minutes, so a member cannot
 * choose the format based on its own version. Instead, the log records the highest format number
 * that every member supports. Each peer batch carries the sender's maximum format. The leader
 * proposes an upgrade once all members have reported support for a higher format.
 *
 * The format is never lowered. Older code that encounters a newer format throws NewerDataError and
 * serves no requests until newer code is deployed.
 */

import type { Membership } from '../../cluster/membership.ts'
import { ELECTION_TICKS, PROPOSAL_TIMEOUT_MS } from '../../limits.ts'
import type { Random } from '../../ports.ts'
import { quorate } from '../../proto/generated/member.js'
import { Role } from '../../raft/index.ts'
import type { MemberId, RequestId } from '../../types.ts'
import type { Flags } from '../apply/flags.ts'
import { internalWrite, type PendingWrites } from '../proposal/pending-writes.ts'

/** The parts of the member that format negotiation depends on. */
export interface FormatHost {
  readonly identity: { readonly id: MemberId }
  readonly flags: Pick<Flags, 'format' | 'maxFormat'>
  readonly membership: Membership
  readonly role: Role
  readonly ticks: number
  readonly writes: Pick<PendingWrites, 'get' | 'addInternal'>
}

/** Tracks the maximum format that each peer has reported during this incarnation. */
export class ClusterFormat {
  readonly #host: FormatHost
  readonly #random: Random
  readonly #peerFormats = new Map<MemberId, number>()
  #inFlight: RequestId | null = null
  /** The highest format seen in a peer's message. */
  #highest = 0

  constructor(host: FormatHost, random: Random) {
    this.#host = host
    this.#random = random
  }

  /** The fields that every batch carries. */
  get fields(): { readonly version: number; readonly maxFormat: number } {
    const { format, maxFormat } = this.#host.flags
    return { version: format, maxFormat }
  }

  /** Records a message's format and reports whether this code supports every format seen so far. */
  supports(format: number | null | undefined): boolean {
    this.#highest = Math.max(this.#highest, format ?? 0)
    return this.#highest <= this.#host.flags.maxFormat
  }

  /**
   * The highest format that this member has applied or seen, or null if this code supports that
   * format.
   */
  get unsupportedFormat(): number | null {
    const { format, maxFormat } = this.#host.flags
    const highest = Math.max(format, this.#highest)
    return highest > maxFormat ? highest : null
  }

  recordPeerFormat(from: MemberId, maxFormat: number | null | undefined): void {
    this.#peerFormats.set(from, maxFormat || 1)
  }

  /**
   * Returns the highest format that all members support. A member that has not reported during this
   * incarnation could be running any version, so it counts as format 1.
   */
  #commonFormat(): number {
    const { identity, membership, flags } = this.#host
    const others = membership.members.filter((m) => m.id !== identity.id)
    return Math.min(flags.maxFormat, ...others.map((m) => this.#peerFormats.get(m.id) ?? 1))
  }

  tick(now: number): void {
    const { flags, role, ticks, writes } = this.#host
    if (role !== Role.Leader || ticks % ELECTION_TICKS !== 0 || flags.maxFormat === flags.format)
      return
    if (this.#inFlight !== null && writes.get(this.#inFlight) !== undefined) return
    const format = this.#commonFormat()
    if (format <= flags.format) return
    const write = internalWrite(this.#random, {
      method: quorate.member.Method.RAISE_FORMAT,
      body: quorate.member.FormatChange.encode({ format }).finish(),
      request: { kind: 'raiseFormat', format },
      deadline: now + PROPOSAL_TIMEOUT_MS,
    })
    this.#inFlight = write.id
    writes.addInternal(write)
  }
}
