/**
 * The migrations of the store's rows. See "Changing a format" in docs/internals/raft.md before you
 * add one.
 */
import type { Sql } from '../../ports.ts'
import type { Budget } from './scan.ts'

/** Rewrites the store's rows in a newer encoding, without changing what they mean. */
export interface StoreMigration {
  /** The cluster format that enables the migration. It also becomes the store's format. */
  readonly format: number
  /**
   * Converts the rows after `cursor` in place, until the budget is used up. Returns the cursor of
   * the next slice, or null after the last row. The first cursor is empty.
   *
   * It must skip data that is already in this encoding or a newer one. Every statement must leave
   * the store readable, because the statements before an exception are committed.
   */
  convert(sql: Sql, cursor: Uint8Array, budget: Budget): Uint8Array | null
}

/** The store format of release 0.1.0. Every store starts in it, and every release reads it. */
export const FIRST_STORE_FORMAT = 3

/** Sorted by format. Never remove one, because a cluster can sleep through many releases. */
const MIGRATIONS: readonly StoreMigration[] = []

/** Defined only by tests, to imitate newer releases (test/harness/store-migration.ts). */
declare const TEST_STORE_MIGRATIONS: readonly StoreMigration[] | undefined

export function storeMigrations(): readonly StoreMigration[] {
  if (typeof TEST_STORE_MIGRATIONS === 'undefined') return MIGRATIONS
  return [...MIGRATIONS, ...TEST_STORE_MIGRATIONS]
}

/** Returns the newest store format that this version reads. */
export function maxStoreFormat(): number {
  return storeMigrations().at(-1)?.format ?? FIRST_STORE_FORMAT
}
