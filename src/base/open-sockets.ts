/** Limits on open sockets: in total, and per network for unauthenticated clients. */
import { Code, EtcdError } from '../errors/index.ts'

/**
 * Counts open sockets. Pass a null network if the client is authenticated or its address is
 * unknown.
 */
export class OpenSockets {
  readonly #max: number
  readonly #maxPerNetwork: number
  readonly #networks = new Map<string, number>()
  #total = 0

  constructor(max: number, maxPerNetwork: number) {
    this.#max = max
    this.#maxPerNetwork = maxPerNetwork
  }

  /** Whether the total limit has been reached. */
  get full(): boolean {
    return this.#total >= this.#max
  }

  /** Returns the error to reject a new socket with, or null if it is within the limits. */
  checkLimit(network: string | null): EtcdError | null {
    // Retryable, because another member or isolate may have capacity.
    if (this.full)
      return new EtcdError(
        Code.Unavailable,
        'quorate: too many open sockets: close some, or retry later',
      )
    if (network === null || (this.#networks.get(network) ?? 0) < this.#maxPerNetwork) return null
    return new EtcdError(
      Code.ResourceExhausted,
      'quorate: too many open sockets from this network: close some, or authenticate',
    )
  }

  /**
   * Reports whether `holder` has at least twice as many sockets as are still free. This caps one
   * holder at two thirds of the total and always leaves some for new clients.
   */
  hasUsedShare(holder: string): boolean {
    return (this.#networks.get(holder) ?? 0) >= 2 * (this.#max - this.#total)
  }

  add(network: string | null): void {
    this.#total++
    if (network !== null) this.#networks.set(network, (this.#networks.get(network) ?? 0) + 1)
  }

  remove(network: string | null): void {
    this.#total = Math.max(0, this.#total - 1)
    if (network === null) return
    const left = (this.#networks.get(network) ?? 0) - 1
    if (left > 0) this.#networks.set(network, left)
    else this.#networks.delete(network)
  }
}
