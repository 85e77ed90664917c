/** Counters for the snapshots sent and received during one incarnation. */
import { exponential, Histogram } from '../../base/exposition.ts'
import type { Clock, Host } from '../../ports.ts'
import type { MemberId } from '../../types.ts'

const SECONDS = exponential(0.1, 2, 10) // etcd's buckets

/** The counters for one peer in one direction. */
export interface TransferCount {
  successes: number
  failures: number
  inFlight: number
  readonly seconds: Histogram
}

/** Tracks transfers in one direction. At most one is in progress per peer. */
class DirectionCounts {
  readonly #direction: string
  readonly #ports: { readonly clock: Clock; readonly host: Host }
  readonly #nameOf: (id: MemberId) => string
  readonly #since = new Map<MemberId, number>()
  readonly peers = new Map<MemberId, TransferCount>()

  constructor(
    direction: string,
    ports: { readonly clock: Clock; readonly host: Host },
    nameOf: (id: MemberId) => string,
  ) {
    this.#direction = direction
    this.#ports = ports
    this.#nameOf = nameOf
  }

  onStart(id: MemberId): void {
    // A new transfer replaces an unfinished one.
    if (this.#since.has(id)) this.onEnd(id, false)
    this.#since.set(id, this.#ports.clock.now())
    this.#countOf(id).inFlight = 1
    this.#ports.host.log('info', `snapshot ${this.#direction}`, { peer: this.#nameOf(id) })
  }

  onEnd(id: MemberId, ok: boolean): void {
    const count = this.#countOf(id)
    const now = this.#ports.clock.now()
    const ms = now - (this.#since.get(id) ?? now)
    this.#since.delete(id)
    count.inFlight = 0
    if (ok) {
      count.successes++
      count.seconds.observe(ms / 1000)
    } else count.failures++
    this.#ports.host.log(
      ok ? 'info' : 'warn',
      `snapshot ${this.#direction} ${ok ? 'done' : 'failed'}`,
      {
        peer: this.#nameOf(id),
        ms,
      },
    )
  }

  /** Counts all transfers in progress as failed. */
  abortAll(): void {
    for (const id of [...this.#since.keys()]) this.onEnd(id, false)
  }

  #countOf(id: MemberId): TransferCount {
    let count = this.peers.get(id)
    if (count === undefined) {
      count = { successes: 0, failures: 0, inFlight: 0, seconds: new Histogram(SECONDS) }
      this.peers.set(id, count)
    }
    return count
  }
}

/** The counters for both directions. */
export class TransferCounts {
  readonly sends: DirectionCounts
  readonly receives: DirectionCounts

  constructor(
    ports: { readonly clock: Clock; readonly host: Host },
    nameOf: (id: MemberId) => string,
  ) {
    this.sends = new DirectionCounts('send', ports, nameOf)
    this.receives = new DirectionCounts('receive', ports, nameOf)
  }
}
