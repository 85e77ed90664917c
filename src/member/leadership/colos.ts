/**
 * Tracks the data center (colo) of each member. A region is only a hint that applies at creation,
 * so an external request is the only way to find out where an object was placed or has moved after
 * a failure. Each member checks once per incarnation and includes the result in everything it
 * sends, so the leader learns every location. Nothing is persisted.
 */

import type { Membership } from '../../cluster/membership.ts'
import type { Place } from '../../ports.ts'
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
  readonly #place: Place
  readonly #colos = new Map<MemberId, string>()
  #asked = false
  /** The text of the last warning. */
  #warned = ''

  constructor(host: ColosHost, place: Place) {
    this.#host = host
    this.#place = place
  }

  /** This member's data center, or empty if it is unknown. */
  get own(): string {
    return this.of(this.#host.identity.id)
  }

  /** Returns a member's data center, or an empty string if it is unknown. */
  of(id: MemberId): string {
    return this.#colos.get(id) ?? ''
  }

  /** The voters that share a data center with another voter, grouped by data center. */
  get shared(): ReadonlyMap<string, readonly MemberId[]> {
    const all = new Map<string, MemberId[]>()
    for (const id of this.#host.conf.voters) {
      const colo = this.of(id)
      if (colo !== '') all.set(colo, [...(all.get(colo) ?? []), id])
    }
    return new Map([...all].filter(([, ids]) => ids.length > 1))
  }

  /** Looks up this member's data center on the first tick of an incarnation, without blocking. */
  tick(): void {
    if (this.#asked) return
    this.#asked = true
    this.#place.colo((colo) => {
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
    if (text === this.#warned) return
    this.#warned = text
    if (text !== '') this.#host.logLine('warn', 'voters share a data center', { shared: text })
  }
}
