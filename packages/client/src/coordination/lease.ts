import { CALL_OPTIONS, check } from '../base/check.ts'
import { QuorateError, serverError, toError } from '../base/errors.ts'
import { sleep, stopwatch } from '../base/time.ts'
import { LeaseGrant, LeaseKeepAlive, LeaseRevoke } from '../generated/rpcs.ts'
import type { Caller, CallOptions, Context } from '../transport/caller.ts'

/** The default time to live of a lease, in seconds. */
const DEFAULT_TTL = 30

/** For each lease, a function that renews it now, unless it has just been renewed. */
const earlyRenewals = new WeakMap<Lease, () => void>()

/** For each lease, a function that returns the milliseconds since its last renewal was sent. */
const ages = new WeakMap<Lease, () => number>()

/** Reports whether a lease may have expired. After a pause, `lost` fires later than this. */
export function isOverdue(lease: Lease): boolean {
  return (ages.get(lease)?.() ?? 0) >= lease.ttl * 1000
}

/** For a held lock's lease, a check that runs with each renewal. If it throws, both are lost. */
export const renewalChecks = new WeakMap<Lease, (context: Context) => Promise<void>>()

/** Renews a lease early if needed, and returns for how many milliseconds no renewal is due. */
export function startRenewalGap(lease: Lease): number {
  earlyRenewals.get(lease)?.()
  // Slightly less than the interval of a third of the TTL.
  return lease.ttl * 300
}

/** Grants a lease and starts renewing it. If `id` is omitted, the cluster chooses the ID. */
export async function grantLease(
  caller: Caller,
  ttl = DEFAULT_TTL,
  options?: CallOptions,
  id?: bigint,
): Promise<Lease> {
  const age = stopwatch()
  const { ID, TTL } = await caller.call(LeaseGrant, { ID: id, TTL: BigInt(ttl) }, options)
  return new Lease(caller, ID, Number(TTL), age)
}

/**
 * A lease, returned by `q.lease`. The client renews it in the background until it is revoked. The
 * keys attached to it are deleted when it is revoked, or when it has not been renewed for `ttl`
 * seconds. `await using` revokes it at the end of the block.
 */
export class Lease {
  /** The lease ID. */
  readonly id: bigint
  /** The time to live that the cluster granted, in seconds. */
  readonly ttl: number
  /**
   * Aborted when the lease is lost: it has expired, it may have expired because the cluster was
   * unreachable for `ttl` seconds, or the client was closed. Do not rely on the lease's keys after
   * that. Calling `revoke` does not abort this signal.
   */
  readonly lost: AbortSignal
  readonly #caller: Caller
  readonly #lost = new AbortController()
  /** Aborted to stop the keepalive loop. */
  readonly #ended = new AbortController()

  /** `age` returns the time since the grant was requested, in milliseconds. */
  constructor(caller: Caller, id: bigint, ttl: number, age: () => number) {
    this.#caller = caller
    this.id = id
    this.ttl = ttl
    this.lost = this.#lost.signal
    const unregister = caller.onClose(() => {
      this.#lost.abort(new QuorateError('CANCELLED', 'the client was closed'))
      this.#ended.abort()
    })
    this.#ended.signal.addEventListener('abort', unregister)
    void this.#keepAlive(age)
  }

  /**
   * Revokes the lease and deletes its keys. Succeeds even if the lease has already expired.
   *
   * ```ts
   * const lease = await q.lease(10)
   * await q.put('servers/a', url, { lease })
   * await lease.revoke() // deletes servers/a
   * ```
   */
  async revoke(options?: CallOptions): Promise<void> {
    check('revoke', arguments, { options: CALL_OPTIONS })
    this.#ended.abort()
    try {
      await this.#caller.call(LeaseRevoke, { ID: this.id }, options)
    } catch (thrown) {
      // The lease has already expired or been revoked.
      if (toError(thrown).reason !== 'leaseNotFound') throw thrown
    }
  }

  /**
   * Returns the lease's TTL, and its ID as a decimal string, for `JSON.stringify`.
   *
   * ```ts
   * JSON.stringify(await q.lease(10)) // {"id":"7587869165532041223","ttl":10}
   * ```
   */
  toJSON(): { readonly id: string; readonly ttl: number } {
    return { id: String(this.id), ttl: this.ttl }
  }

  /**
   * Like `revoke`, but ignores errors. If the cluster is unreachable, the lease expires instead.
   */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.revoke({ timeout: this.ttl * 1000 }).catch(() => {})
  }

  async #keepAlive(age: () => number): Promise<void> {
    const { signal } = this.#ended
    const ms = this.ttl * 1000
    ages.set(this, () => age())
    try {
      for (;;) {
        await new Promise<void>((renew) => {
          earlyRenewals.set(this, () => age() > ms / 60 && renew())
          void sleep(ms / 3 - age(), signal).then(renew)
        })
        if (signal.aborted) return
        const request = { ID: this.id }
        const sinceRenewal = stopwatch()
        const context = { signal, timeout: ms - age(), isRenewal: true }
        const renewal = this.#caller.call(LeaseKeepAlive, request, context).then(({ TTL }) => {
          if (TTL <= 0n) throw serverError('NOT_FOUND', 'etcdserver: requested lease not found')
        })
        await Promise.all([renewal, renewalChecks.get(this)?.(context)])
        age = sinceRenewal
      }
    } catch (thrown) {
      if (!signal.aborted) this.#lost.abort(thrown)
      this.#ended.abort()
    }
  }
}
