/** Rules of the Settlement service that the edge and the members share. */

import { Code, EtcdError } from '../errors.ts'
import { CLOCK_STEP_MS, FRESH_MS, MAX_CACHE_LIFETIME_MS } from '../limits.ts'
import { decode } from './codec.ts'

/** Returns the lifetime in milliseconds. Throws an EtcdError if it is missing or too long. */
export function decodeSetCacheLifetime(message: Uint8Array): number {
  const { lifetimeMs } = decode('SetCacheLifetimeRequest', message)
  if (lifetimeMs !== undefined && lifetimeMs <= MAX_CACHE_LIFETIME_MS) return lifetimeMs
  throw new EtcdError(
    Code.InvalidArgument,
    `quorate: the cache lifetime (lifetime_ms) must be from 0 to ${MAX_CACHE_LIFETIME_MS} ms`,
  )
}

/**
 * Returns how long to wait until every copy with this lifetime has expired, in milliseconds. The
 * reader's clock may run 2% slow and the writer's 2% fast, which requires a factor of 1.02 / 0.98.
 * Each of the two clocks can also hide up to a millisecond by rounding.
 */
export function settleWaitMs(lifetimeMs: number): number {
  return lifetimeMs === 0 ? 0 : Math.ceil((lifetimeMs * 102) / 98) + 2
}

/** Returns how long a member that lacks a committed entry can still serve data as fresh, in ms. */
export function missingMemberWaitMs(): number {
  return settleWaitMs(FRESH_MS + CLOCK_STEP_MS)
}
