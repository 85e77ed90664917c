/**
 * Writes a key with a new lease in one round trip. The client chooses the lease's ID, so it can
 * send the write without waiting for the response to the grant.
 *
 * The ID has 63 random bits and cannot be predicted. If it is taken nevertheless, the grant fails,
 * and so does the call. A lease is renewed or revoked only after its grant has succeeded.
 */

import { invalid } from '../base/check.ts'
import { QuorateError, toError } from '../base/errors.ts'
import { abortable, createDeadline, stopwatch } from '../base/time.ts'
import { LeaseGrant, LeaseRevoke } from '../generated/rpcs.ts'
import type { Caller, CallOptions } from '../transport/caller.ts'
import type { PutOptions } from './operations.ts'

/** Call options for cleaning up. If the call times out, the lease expires instead. */
export const CLEANUP_OPTIONS = { timeout: 5000 } as const

/** Returns a random, positive lease ID. */
export function randomLeaseId(): bigint {
  const [bits = 0n] = crypto.getRandomValues(new BigUint64Array(1))
  return bits >> 1n || 1n
}

/**
 * Sends a write that uses a lease whose `grant` is still in flight. If the write overtakes the
 * grant, it is sent again after the grant has succeeded. `signal` stops the wait for the grant.
 */
export async function writeDuringGrant<T>(
  grant: Promise<unknown>,
  signal: AbortSignal,
  write: () => Promise<T>,
): Promise<T> {
  try {
    return await write()
  } catch (thrown) {
    // This rejection also covers earlier attempts whose responses were lost. Only Quorate gets such
    // retries, and it returns the same result for every attempt with the same request ID.
    if (toError(thrown).reason !== 'leaseNotFound') throw thrown
  }
  await abortable(signal, grant)
  return write()
}

/**
 * Runs `put` with a new lease of `ttl` seconds, which is not renewed. `put` receives the lease's ID
 * and the remaining time in milliseconds.
 */
export async function putWithTTL<T>(
  caller: Pick<Caller, 'call' | 'timeout'>,
  ttl: number | bigint,
  options: CallOptions & PutOptions,
  put: (lease: bigint, timeout: number) => Promise<T>,
): Promise<T> {
  if (options.lease !== undefined) invalid('put: pass either ttl or lease')
  const { timeout = caller.timeout } = options
  const age = stopwatch()
  const { signal, release } = createDeadline(timeout, options.signal)
  try {
    signal.throwIfAborted()
    const ID = randomLeaseId()
    // Do not abort the grant, because the lease can only be revoked if its response arrives.
    const grant = caller.call(LeaseGrant, { ID, TTL: BigInt(ttl) }, { timeout })
    grant.catch(() => {})
    const revoke = () => caller.call(LeaseRevoke, { ID }, CLEANUP_OPTIONS)
    const result = await writeDuringGrant(grant, signal, () => put(ID, timeout - age())).catch(
      async (thrown: unknown) => {
        // If the put may have been applied, revoking the lease would delete the key. Otherwise wait
        // for the revoke, because a Worker cancels pending calls when its request ends.
        if (toError(thrown, 'unknown').outcome === 'not done')
          await abortable(signal, grant.then(revoke)).catch(() => {})
        throw thrown
      },
    )
    await abortable(signal, grant).catch((cause: QuorateError) => {
      // The key was written, but its lease is not confirmed to be the one that was requested.
      throw new QuorateError(cause.code, cause.message, { ...cause, outcome: 'unknown', cause })
    })
    return result
  } finally {
    release()
  }
}
