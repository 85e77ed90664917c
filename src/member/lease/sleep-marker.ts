/**
 * The marker that a leader writes before it sleeps, so that leases keep their remaining TTLs if it
 * is re-elected.
 */
import type { Sql } from '../../ports.ts'
import {
  type LeaseSleepMarker,
  loadLeaseSleepMarker,
  removeLeaseSleepMarker,
  saveLeaseSleepMarker,
} from '../storage/member-table.ts'

/**
 * Returns how far the lease clock lags the wall clock after a sleep, in milliseconds. If the wall
 * clock was set back during the sleep, leases are extended only by the length of the sleep, not by
 * the size of the jump.
 */
export function lagAfterSleep(marker: LeaseSleepMarker, now: number): number {
  return marker.behind - Math.max(0, marker.at - now)
}

/**
 * The stored sleep marker. It is valid until this member changes a lease or another member becomes
 * leader.
 */
export class SleepMarker {
  readonly #sql: Sql
  #value: LeaseSleepMarker | null

  constructor(sql: Sql) {
    this.#sql = sql
    this.#value = loadLeaseSleepMarker(sql)
  }

  /** Null unless this member went to sleep as leader and no other member has been leader since. */
  get value(): LeaseSleepMarker | null {
    return this.#value
  }

  set(value: LeaseSleepMarker): void {
    this.#value = value
    saveLeaseSleepMarker(this.#sql, value)
  }

  /** Deletes the marker once it is no longer valid. */
  clear(): void {
    if (this.#value === null) return
    this.#value = null
    removeLeaseSleepMarker(this.#sql)
  }
}
