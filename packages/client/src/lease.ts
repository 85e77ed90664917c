import type { Caller, CallOptions } from './caller.ts'
import { CALL_OPTIONS, check } from './check.ts'
import { QuorateError, serverError, toError } from './errors.ts'
import { LeaseGrant, LeaseKeepAlive, LeaseRevoke } from './rpc.ts'
import { pause, stopwatch } from './time.ts'

/** Seconds that keys outlive whoever holds their lease, unless he says otherwise. */
export const DEFAULT_TTL = 30

export async function grant(caller: Caller, ttl: number, options?: CallOptions): Promise<Lease> {
  const age = stopwatch()
  const { ID, TTL } = await caller.call(LeaseGrant, { TTL: BigInt(ttl) }, options)
  return new Lease(caller, ID, Number(TTL), age)
}

/**
 * A lease that is kept alive until it is revoked. Keys that are put with it go with it, and so they
 * do some seconds (`ttl`) after their owner is gone.
 */
export class Lease {
  readonly id: bigint
  /** Seconds that it lasts without being kept alive. */
  readonly ttl: number
  /**
   * Aborted when the lease has ended, or may have, since the cluster was out of reach for so long:
   * its keys are not to be relied on any more; and when the client is closed, which keeps it alive
   * no longer. Not aborted by `revoke`.
   */
  readonly lost: AbortSignal
  readonly #caller: Caller
  readonly #lost = new AbortController()
  /** Aborted when there is nothing more to keep alive. */
  readonly #ended = new AbortController()

  /** `age`: milliseconds since the cluster was asked for it. */
  constructor(caller: Caller, id: bigint, ttl: number, age: () => number) {
    this.#caller = caller
    this.id = id
    this.ttl = ttl
    this.lost = this.#lost.signal
    const forget = caller.onClose(() => {
      this.#lost.abort(new QuorateError('CANCELLED', 'the client was closed'))
      this.#ended.abort()
    })
    this.#ended.signal.addEventListener('abort', forget)
    void this.#keepAlive(age)
  }

  /**
   * Ends it, and its keys.
   *
   * ```ts
   * const lease = await q.lease(10)
   * await q.put('servers/a', url, { lease })
   * await lease.revoke() // servers/a is gone
   * ```
   */
  async revoke(options?: CallOptions): Promise<void> {
    check('revoke', arguments, { options: CALL_OPTIONS })
    this.#ended.abort()
    try {
      await this.#caller.call(LeaseRevoke, { ID: this.id }, options)
    } catch (thrown) {
      // It has ended already.
      if (toError(thrown).code !== 'NOT_FOUND') throw thrown
    }
  }

  /** As `revoke`; but if the cluster can't be reached, it ends by itself. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.revoke({ timeout: this.ttl * 1000 }).catch(() => {})
  }

  async #keepAlive(age: () => number): Promise<void> {
    const { signal } = this.#ended
    const ms = this.ttl * 1000
    try {
      for (;;) {
        await pause(ms / 3 - age(), signal)
        if (signal.aborted) return
        const request = { ID: this.id }
        const asked = stopwatch()
        const { TTL } = await this.#caller.call(LeaseKeepAlive, request, {
          signal,
          timeout: ms - age(),
        })
        if (TTL <= 0n)
          throw serverError('NOT_FOUND', 'etcdserver: requested lease not found', 'leaseNotFound')
        age = asked
      }
    } catch (thrown) {
      if (!signal.aborted) this.#lost.abort(thrown)
      this.#ended.abort()
    }
  }
}
