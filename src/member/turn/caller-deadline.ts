import { MAX_CALL_TIMEOUT_MS } from '../../limits.ts'

/**
 * Reports whether a call's deadline has passed. Both times are in milliseconds on the member's
 * clock.
 *
 * No finite timeout exceeds `MAX_CALL_TIMEOUT_MS`, so a deadline much further away means that the
 * clock was set back, and also counts as expired. The threshold is twice the maximum, so that small
 * clock corrections do not fail calls.
 */
export function isPastDeadline(deadline: number, now: number): boolean {
  const left = deadline - now
  return left <= 0 || (left > 2 * MAX_CALL_TIMEOUT_MS && Number.isFinite(left))
}
