/** Rules of the Settlement service that the edge and the members share. */

import { invalidArgument } from '../errors/index.ts'
import { CLOCK_LAG_MS, CLOCK_STEP_MS, FRESH_MS, MAX_CACHE_LIFETIME_MS } from '../limits.ts'
import { decode } from './codec.ts'

/** Returns the lifetime in milliseconds. Throws an EtcdError if it is missing or too long. */
export function decodeSetCacheLifetime(message: Uint8Array): number {
  const { lifetimeMs } = decode('SetCacheLifetimeRequest', message)
  if (lifetimeMs !== undefined && lifetimeMs <= MAX_CACHE_LIFETIME_MS) return lifetimeMs
  throw invalidArgument(
    `the cache lifetime (lifetime_ms) must be from 0 to ${MAX_CACHE_LIFETIME_MS} ms`,
  )
}

/**
 * Returns how long to wait until every copy with this lifetime has expired, in milliseconds. A
 * reader whose clock lags keeps a copy that much longer. With a lifetime of 0, it keeps none.
 */
export function settleWaitMs(lifetimeMs: number): number {
  return lifetimeMs === 0 ? 0 : withDrift(lifetimeMs + CLOCK_LAG_MS)
}

/**
 * Returns how long a member that lacks a committed entry can still serve data as fresh, in ms. A
 * member's clock that lags is like one that was set back, so `CLOCK_STEP_MS` covers both.
 */
export function missingMemberWaitMs(): number {
  return withDrift(FRESH_MS + CLOCK_STEP_MS)
}

/**
 * Returns how long a writer must wait for `ms` to pass on another clock. That clock may run 2% slow
 * and the writer's 2% fast, and each of them can hide up to a millisecond by rounding.
 */
function withDrift(ms: number): number {
  return Math.ceil((ms * 102) / 98) + 2
}
