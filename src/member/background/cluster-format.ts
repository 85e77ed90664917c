/**
 * Tracks the cluster _format_, which determines what entries, messages and stored data may contain.
 *
 * During a deployment, members run different versions for up to minutes, and afterward the owner
 * may roll back. So the running code cannot decide this alone. The format is a number in the log,
 * and is raised only when the owner finalizes the upgrade (worker/admin/upgrade.ts).
 *
 * The format is never lowered. Older code that encounters a newer format throws NewerDataError and
 * serves no requests until newer code is deployed.
 */

import type { Membership } from '../../cluster/membership.ts'
import { Errors } from '../../errors/index.ts'
import type { Ports } from '../../ports.ts'
import { quorate } from '../../proto/generated/member.js'
import type { MemberId } from '../../types.ts'
import type { Flags } from '../apply/flags.ts'
import { internalWrite, type PendingWrites } from '../proposal/pending-writes.ts'
import type { Reply } from '../turn/reply.ts'

/** The parts of the member that format negotiation depends on. */
export interface FormatHost {
  readonly identity: { readonly id: MemberId }
  readonly flags: Pick<Flags, 'format' | 'maxFormat'>
  readonly membership: Membership
  readonly writes: Pick<PendingWrites, 'addInternal'>
}

/** Detects formats that this code does not support, and raises the cluster's format. */
export class ClusterFormat {
  readonly #host: FormatHost
  readonly #ports: Pick<Ports, 'random'>
  /** The highest format seen in a peer's message. */
  #highest = 0

  constructor(host: FormatHost, ports: Pick<Ports, 'random'>) {
    this.#host = host
    this.#ports = ports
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

  /**
   * Raises the cluster's format, and replies once this member has applied the change. The caller
   * must have checked that the other members support the format. Throws an EtcdError if this member
   * does not.
   */
  raise(format: number, deadline: number, reply: Reply): void {
    const { flags, identity, membership, writes } = this.#host
    if (format > flags.maxFormat) {
      const name = membership.members.find((m) => m.id === identity.id)?.name ?? ''
      throw Errors.upgradeIncomplete(
        `member ${name} supports formats only up to ${flags.maxFormat}`,
      )
    }
    if (format <= flags.format) {
      reply({})
      return
    }
    const write = internalWrite(this.#ports.random, {
      method: quorate.member.Method.RAISE_FORMAT,
      body: quorate.member.FormatChange.encode({ format }).finish(),
      request: { kind: 'raiseFormat', format },
      deadline,
      reply,
    })
    writes.addInternal(write)
  }
}
