/**
 * The store's tables. They have few secondary indexes, because every row written is billed and each
 * index entry counts as an extra row.
 */
import { AUTH_TABLES } from '../../auth/index.ts'
import { invariant } from '../../base/invariant.ts'
import { hasTable } from '../../base/sql.ts'
import { LEASE_TABLES } from '../../lease/index.ts'
import type { Sql } from '../../ports.ts'
import { HISTORY_TABLE } from './history-table.ts'
import { KEY_TABLE } from './key-table.ts'
import { createLiveIndex } from './live-index.ts'
import { readFormat, writeFormat } from './meta.ts'

/** The encoding of the store's rows. This version reads no other. */
export const STORE_FORMAT = 4
/** The last format that Quorate 0.4.0 or earlier wrote. */
const OBSOLETE_STORE_FORMAT = 3

const OTHER_TABLES = [
  HISTORY_TABLE,
  'CREATE TABLE IF NOT EXISTS mvcc_meta(name TEXT PRIMARY KEY, data BLOB NOT NULL) WITHOUT ROWID',
  ...LEASE_TABLES,
  ...AUTH_TABLES,
]

/** The table names. store/spare-tables.ts manages a second set of these tables. */
export const STORE_TABLES = [
  'key',
  'history',
  'mvcc_meta',
  'lease',
  'lease_key',
  'lease_stage',
  'auth',
  'auth_stage',
]

/** Thrown if the database has a newer storage format. */
export class StoreFormatError extends Error {
  constructor(format: number) {
    super(
      `quorate: the data was written by a newer version (store format ${format}, this version supports up to ${STORE_FORMAT}): deploy a newer version, because a finalized upgrade cannot be rolled back`,
    )
    this.name = 'StoreFormatError'
  }
}

/** Reports whether the database has a store that must not be opened, because it is too old. */
export function hasObsoleteTables(sql: Sql): boolean {
  return hasTable(sql, 'mvcc_meta') && readFormat(sql) <= OBSOLETE_STORE_FORMAT
}

/**
 * Creates the tables if the database is empty, and checks their format.
 * @throws StoreFormatError
 */
export function openTables(sql: Sql): void {
  if (!hasTable(sql, 'mvcc_meta')) {
    sql.run(KEY_TABLE)
    // Every start looks for the index, and reads the schema's rows up to it.
    createLiveIndex(sql)
    for (const table of OTHER_TABLES) sql.run(table)
    writeFormat(sql, STORE_FORMAT)
  }
  const format = readFormat(sql)
  if (format > STORE_FORMAT) throw new StoreFormatError(format)
  invariant(format === STORE_FORMAT, 'obsolete tables must not be opened')
}

/** Drops the tables, which must already be empty. This undoes `openTables`. */
export function dropTables(sql: Sql): void {
  for (const table of STORE_TABLES) sql.run(`DROP TABLE IF EXISTS ${table}`)
}
