/** Runs the store's migrations (tables/migrations.ts) in order, one slice at a time. */
import { EMPTY, equalBytes } from '../../base/bytes.ts'
import { invariant } from '../../base/invariant.ts'
import { isDatabaseFull, isPlatformError } from '../../base/platform-errors.ts'
import type { StoreState } from '../state/store-state.ts'
import { type StoreMigration, storeMigrations } from '../tables/migrations.ts'
import type { Budget } from '../tables/scan.ts'

/** The maximum length of the stored text of an exception. */
const ERROR_CHARS = 200

/** Returns the first unfinished migration that the cluster's format enables, or null. */
export function pendingMigration(store: StoreState, clusterFormat: number): StoreMigration | null {
  const { converted } = store.format
  const next = storeMigrations().find(({ format }) => format > converted)
  return next !== undefined && next.format <= clusterFormat ? next : null
}

/**
 * Runs one slice in the caller's transaction, and stores where the next one starts. If the
 * migration throws, this stores the error instead. Aborting the member would not help, because the
 * same slice would throw again.
 */
export function migrateSlice(store: StoreState, migration: StoreMigration, budget: Budget): void {
  const { converted, cursor } = store.format
  const version = Math.max(store.format.version, migration.format)
  let next: Uint8Array | null
  try {
    next = migration.convert(store.sql, cursor, budget)
    invariant(next === null || !equalBytes(next, cursor), 'a migration must advance its cursor')
  } catch (e) {
    // After these errors, SQLite may have rolled back the whole transaction.
    if (isDatabaseFull(e) || isPlatformError(e)) throw e
    const error = String(e).slice(0, ERROR_CHARS) || 'unknown error'
    store.setFormat({ version, converted, cursor, error })
    return
  }
  if (next === null)
    store.setFormat({ version, converted: migration.format, cursor: EMPTY, error: '' })
  else store.setFormat({ version, converted, cursor: next, error: '' })
}
