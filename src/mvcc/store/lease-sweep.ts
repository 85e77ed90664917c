/**
 * Corrects due times from a fast clock. No lease has more than its TTL left, so a later due time is
 * wrong. See "Due times from a fast clock" in docs/internals/leases.md.
 */

import type { SweepCause } from '../../lease/index.ts'
import { capDueTimes, isDueTooLate, listFirst } from '../../lease/index.ts'
import { LEASE_SKEW_MS, LEASE_SWEEP_RECORD_MS, LEASE_SWEEP_ROWS } from '../../limits.ts'
import type { Sql } from '../../ports.ts'
import { readSweepTime, writeSweepTime } from '../tables/meta.ts'

/**
 * Corrects all fixed or all ordinary leases if there is a sign that any needs it, and then returns
 * true. Otherwise it reads only a few rows.
 */
export function sweepLeases(sql: Sql, fixed: boolean, now: number, cause: SweepCause): boolean {
  const recorded = cause === 'clockSetBack' ? null : readSweepTime(sql, fixed)
  const isTrusted = recorded !== null && recorded <= now + LEASE_SKEW_MS
  if (cause === 'write' && isTrusted && now - recorded < LEASE_SWEEP_RECORD_MS) return false
  const first = listFirst(sql, fixed, Number.POSITIVE_INFINITY, LEASE_SWEEP_ROWS)
  // A small table has now been read in full, and needs no record.
  const isLarge = first.length === LEASE_SWEEP_ROWS
  const corrects = (isLarge && !isTrusted) || first.some((lease) => isDueTooLate(lease, now))
  if (corrects) capDueTimes(sql, fixed, now)
  if (isLarge && (corrects || cause === 'write')) writeSweepTime(sql, fixed, now)
  return corrects
}
