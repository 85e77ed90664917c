/**
 * Tracks the data center (colo) of each member. A region is only a hint, and it applies only when
 * the object is created. The only way to find out where an object was placed, or where it moved
 * after a failure, is to make an external request. Each member does this once per incarnation and
 * includes the result in every message, which gives the leader all the locations. Nothing is
 * persisted.
 */

import type { Membership } from '../../cluster/membership.ts'
import type { Locator } from '../../ports.ts'
import type { ConfState } from '../../raft/index.ts'
import type { MemberId } from '../../types.ts'
import type { LogLine } from '../turn/logger.ts'

/** Cloudflare data center codes have three letters. Anything else is ignored. */
const COLO = /^[A-Z]{3}$/

/** The parts of the member that data center tracking depends on. */
export interface ColosHost {
  readonly identity: { readonly id: MemberId }
  readonly membership: Membership
  readonly conf: Pick<ConfState, 'voters'>
  nameOf(id: MemberId): string
  readonly logLine: LogLine
}

/** The data centers that members have reported during this incarnation. */
export class Colos {
  readonly #host: ColosHost
  readonly #locator: Locator
  readonly #colos = new Map<MemberId, string>()
  #requested = false
  /** The text of the last warning. */
  #lastWarning = ''

  constructor(host: ColosHost, locator: Locator) {
    this.#host = host
    this.#locator = locator
  }

  /** This member's data center, or empty if it is unknown. */
  get own(): string {
    return this.coloOf(this.#host.identity.id)
  }

  /** Returns a member's data center, or an empty string if it is unknown. */
  coloOf(id: MemberId): string {
    return this.#colos.get(id) ?? ''
  }

  /** The voters that share a data center with another voter, grouped by data center. */
  get shared(): ReadonlyMap<string, readonly MemberId[]> {
    const byColo = new Map<string, MemberId[]>()
    for (const id of this.#host.conf.voters) {
      const colo = this.coloOf(id)
      if (colo !== '') byColo.set(colo, [...(byColo.get(colo) ?? []), id])
    }
    return new Map([...byColo].filter(([, ids]) => ids.length > 1))
  }

  /** Looks up this member's data center on the first tick of an incarnation, without blocking. */
  tick(): void {
    if (this.#requested) return
    this.#requested = true
    this.#locator.colo((colo) => {
      if (colo !== null) this.onColo(this.#host.identity.id, colo)
    })
  }

  /** Records the data center that a member reported. An empty or missing value is ignored. */
  onColo(id: MemberId, colo: string | null | undefined): void {
    if (!colo || this.#colos.get(id) === colo || !COLO.test(colo)) return
    if (!this.#host.membership.members.some((m) => m.id === id)) return
    this.#colos.set(id, colo)
    this.#warn()
  }

  #warn(): void {
    const shared = [...this.shared].map(
      ([colo, ids]) => `${colo}: ${ids.map((id) => this.#host.nameOf(id)).join(', ')}`,
    )
    const text = shared.join('; ')
    if (text === this.#lastWarning) return
    this.#lastWarning = text
    if (text !== '') this.#host.logLine('warn', 'voters share a data center', { shared: text })
  }
}
